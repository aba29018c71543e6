// @ts-check
// The words of the page, by language. Languages other than English may lack some.

const english = {
  leader: "leader", manager: "manager", worker: "worker", none: "machine",
  off: "Cut the power", start: "Start", drain: "Drain", activate: "Use again", cut: "Cut the network", heal: "Restore connections",
  checkpoint: "Checkpoint", rewind: "Go back", cancel: "Cancel", close: "Close", all: "All", one: "One",
  offLoses: "{} stops at once, as after a power failure. Its containers end, and what it has not written to disk is lost.",
  drainLoses: "The containers on {} stop, and start on other machines. Data in them is lost, volumes stay on {}.",
  cutLoses: "{} and the other machines cannot reach each other for 10 minutes, or until you restore the connections. Nothing on {} is lost.",
  rewindLoses: "All machines return to the checkpoint “{}”. Everything done since then is lost.",
  checkpointName: "Name of the checkpoint",
  waiting: "waiting for a machine", withoutQuorum: "{} of {} managers are gone, so nothing can be changed. Services go on.",
  withoutQuorumOne: "{} of {} managers is gone, so nothing can be changed. Services go on.",
  about: "{}: {}", costsQuorum: "Without it, there is no majority of managers: the swarm can then neither be changed nor replace containers.",
  offShort: "Power off", startShort: "Start", drainShort: "Drain", activateShort: "Use", cutShort: "Cut off", ownSwarm: "a swarm of its own",
  legend: "Each block is a request to that node, in the colour of the task that answered. An empty one has failed.", openPort: "Open port {} in a new tab",
  unreachable: "No manager answers. This is the last known state.",
  lost: "The connection to lab is lost. Waiting for it to return…",
  refused: "This address is no longer valid. “lab open” prints the current one.",
  httpError: "error {}", errorNodes: "error {} from {} of {}",
  outage: "longest outage {}", steady: "always answered", silent: "no answer", silentNodes: "no answer from {} of {}", answers: "answers", isCut: "cut off",
  log: "Show its log", since: "since {}", exercise: "Exercise {} of {}", hint: "Hint", solution: "Show me", next: "Next", undo: "Undo", undoTitle: "Undo",
  skip: "Skip", skipExercise: "lab does this exercise for you, and goes on.", run: "Run", runOn: "Run on {}", done: "Done.",
  finished: "This was the last exercise. Well done!", preparing: "Preparing the exercise…", preparingStep: "Preparing the exercise: {}…",
  stuck: "lab cannot prepare the exercise, and tries again. You can undo, or skip this.", skipPreparation: "lab goes on without this preparation. The exercise may not work then.",
  goals: "In this lesson", wasShown: "shown by lab", dotsLegend: "● by you   ○ shown by lab", edit: "Edit {}", smaller: "Smaller text", larger: "Larger text",
  secondTerminal: "+ Terminal", editor: "Editor", file: "File", save: "Save", saved: "Saved {}", unsaved: "{} is not saved", fileError: "{}",
  losesEdits: "Your changes to {} are not saved, and will be lost.",
  courseTitle: "Learn Docker Swarm", courseLead: "Each lesson gives you machines of your own. Break them as you like: you can always go back.",
  allLessons: "All lessons", backToLesson: "Back to the lesson", begin: "Begin", resume: "Continue", removeMachines: "Remove its machines",
  removesLesson: "The machines of this lesson are removed, with everything on them.", nextLesson: "Next lesson: {}", anotherPuzzle: "Another puzzle",
  workingOnMachines: "One moment, please…", exercises: "{} exercises", beginner: "Beginner", intermediate: "Intermediate", advanced: "Advanced",
  help: "I need help", helpAsked: "The trainer knows that you need help.", helped: "Cancel the request", helpGiven: "Help given", needsHelp: "needs help",
  shownExercises: "Shown by lab: {}", saveResults: "Save as CSV",
  undoLoses: "All machines return to the start of this exercise. Everything done since then is lost.",
  undoRestarts: "The machines restart as you left them after an earlier exercise. If an exercise does not survive that, lab repeats its own solution.",
  undoRepeats: "The machines are created again, and lab repeats its own solutions of the earlier exercises. That can take minutes.",
  beginWith: "Begin here: {}", goOnWith: "Go on: {}",
  basicsTitle: "First steps", basicsAbout: "You need only know what a container is.",
  applicationsTitle: "Running an application", applicationsAbout: "Where tasks run, what they keep, and who reaches them.",
  operationsTitle: "Operating a swarm", operationsAbout: "Watch it, protect it, and bring it back.",
  practiceTitle: "On your own", practiceAbout: "A task, and no instructions.",
  tutorialsTitle: "The classic tutorials", tutorialsAbout: "Each stands alone. The course needs none of them.",
  exam: "Exam", examSection: "Exam, section {} of {}", points: "Points", hints: "Hints", marksLegend: "✓ passed   ✗ wrong answer   ○ skipped or shown",
  skipInExam: "You get no point for this exercise.", resetInExam: "The current section of the exam begins again. Its results so far remain.",
  back: "Back to exercise {}", terminals: "Terminals", host: "this computer",
  keys: "Alt+1 to Alt+9: terminals. Alt+L: lesson. Ctrl+Shift+C and Ctrl+Shift+V: copy and paste.",
  yourKey: "Your key", keyHelp: "It is on the sheet that you got from your trainer. Capitals, spaces and hyphens do not matter.",
  enter: "Enter", wrongKey: "This class does not know the key “{}”. Compare it with your sheet.",
  waitingForLab: "Your lab is waiting for its turn", ahead: "Labs that come first: {}", preparingLab: "Your lab is being prepared",
  failedLab: "Your lab could not be prepared", retry: "Try again", otherHosts: "If this takes long, your lab may have moved. Try:",
  isWatched: "The trainer is watching.", mayTrainerType: "May the trainer type here?",
  guestHelp: "The trainer could use your terminals and buttons until you end it.", wasReset: "The trainer returns your lab to its beginning.",
  allow: "Allow", refuse: "No", trainerTypes: "The trainer may type.", end: "End", watching: "You are watching {}.", student: "student {}",
  askToType: "Ask to type", asked: "Waiting for the student's answer…", youType: "You may type.", isOffline: "The student is not here.",
  byNumber: "By number", byTime: "By time", open: "Open", reset: "Reset", resetAll: "Reset all",
  resetLoses: "The lab of {} returns to its first exercise, and its machines are created again. Everything done in it is lost.",
  resetAllLoses: "The labs of all {} students return to their first exercise, and their machines are created again. Everything done in them is lost.",
  phaseWaiting: "waiting", phasePreparing: "being prepared", phaseFailed: "failed", phaseReady: "ready", finishedLesson: "finished",
  online: "online", offline: "offline", silentHost: "{} has not answered for {}. Its students are shown as last known.", neverHost: "{} does not answer.",
  wrongTrainerKey: "This address is no longer valid. “lab class open” prints the current one.", longest: "much longer than the others",
};

const french = {
  leader: "leader", manager: "manager", worker: "worker", none: "machine",
  off: "Couper le courant", start: "Démarrer", drain: "Vider", activate: "Réutiliser", cut: "Couper le réseau", heal: "Rétablir les connexions",
  checkpoint: "Point de reprise", rewind: "Revenir", cancel: "Annuler", close: "Fermer", all: "Tous", one: "Un seul",
  offLoses: "{} s'arrête tout de suite, comme après une panne de courant. Ses conteneurs se terminent, et ce qui n'est pas écrit sur le disque est perdu.",
  drainLoses: "Les conteneurs de {} s'arrêtent, et démarrent sur d'autres machines. Leurs données sont perdues, les volumes restent sur {}.",
  cutLoses: "{} et les autres machines ne peuvent plus communiquer pendant 10 minutes, ou jusqu'à ce que vous rétablissiez les connexions. Rien n'est perdu sur {}.",
  rewindLoses: "Toutes les machines reviennent au point « {} ». Tout ce qui a été fait depuis est perdu.",
  checkpointName: "Nom du point de reprise",
  waiting: "attend une machine", withoutQuorum: "{} managers sur {} ont disparu : rien ne peut être changé. Les services continuent.",
  withoutQuorumOne: "{} manager sur {} a disparu : rien ne peut être changé. Les services continuent.",
  about: "{} : {}", costsQuorum: "Sans cette machine, il n'y a plus de majorité de managers : le swarm ne pourra plus être modifié, ni remplacer de conteneurs.",
  offShort: "Éteindre", startShort: "Démarrer", drainShort: "Vider", activateShort: "Utiliser", cutShort: "Isoler", ownSwarm: "son propre swarm",
  legend: "Chaque bloc est une requête à ce nœud, dans la couleur de la tâche qui a répondu. Un bloc vide a échoué.", openPort: "Ouvrir le port {} dans un nouvel onglet",
  unreachable: "Aucun manager ne répond. Voici le dernier état connu.",
  lost: "La connexion à lab est perdue. En attente de son retour…",
  refused: "Cette adresse n'est plus valable. « lab open » affiche l'actuelle.",
  httpError: "erreur {}", errorNodes: "erreur {} : {} sur {}",
  outage: "plus longue panne {}", steady: "a toujours répondu", silent: "aucune réponse", silentNodes: "sans réponse : {} sur {}", answers: "répond", isCut: "isolée",
  log: "Voir son journal", since: "depuis {}", exercise: "Exercice {} sur {}", hint: "Indice", solution: "Montrer", next: "Suite", undo: "Revenir", undoTitle: "Revenir en arrière",
  skip: "Passer", skipExercise: "lab fait cet exercice à votre place, et continue.", run: "Exécuter", runOn: "Exécuter sur {}", done: "C'est fait.",
  finished: "C'était le dernier exercice. Bravo !", preparing: "Préparation de l'exercice…", preparingStep: "Préparation de l'exercice : {}…",
  stuck: "lab ne peut pas préparer l'exercice, et réessaie. Vous pouvez revenir en arrière, ou passer.",
  skipPreparation: "lab continue sans cette préparation. L'exercice risque alors de ne pas fonctionner.",
  goals: "Dans cette leçon", wasShown: "montré par lab", dotsLegend: "● par vous   ○ montré par lab", edit: "Modifier {}", smaller: "Texte plus petit", larger: "Texte plus grand",
  secondTerminal: "+ Terminal", editor: "Éditeur", file: "Fichier", save: "Enregistrer", saved: "{} est enregistré", unsaved: "{} n'est pas enregistré",
  losesEdits: "Vos modifications de {} ne sont pas enregistrées, et seront perdues.",
  courseTitle: "Apprendre Docker Swarm", courseLead: "Chaque leçon vous donne vos propres machines. Cassez-les à loisir : vous pouvez toujours revenir en arrière.",
  allLessons: "Toutes les leçons", backToLesson: "Retour à la leçon", begin: "Commencer", resume: "Continuer", removeMachines: "Supprimer ses machines",
  removesLesson: "Les machines de cette leçon sont supprimées, avec tout ce qu'elles contiennent.", nextLesson: "Leçon suivante : {}", anotherPuzzle: "Une autre panne",
  workingOnMachines: "Un instant…", exercises: "{} exercices", beginner: "Débutant", intermediate: "Intermédiaire", advanced: "Avancé",
  help: "J'ai besoin d'aide", helpAsked: "Le formateur sait que vous avez besoin d'aide.", helped: "Annuler la demande", helpGiven: "Aide apportée", needsHelp: "a besoin d'aide",
  shownExercises: "Montré par lab : {}", saveResults: "Enregistrer en CSV",
  undoLoses: "Toutes les machines reviennent au début de cet exercice. Tout ce qui a été fait depuis est perdu.",
  undoRestarts: "Les machines redémarrent telles que vous les avez laissées après un exercice précédent. Si un exercice n'y survit pas, lab rejoue sa propre solution.",
  undoRepeats: "Les machines sont recréées, et lab rejoue ses propres solutions des exercices précédents. Cela peut prendre plusieurs minutes.",
  beginWith: "Commencez ici : {}", goOnWith: "Continuer : {}",
  basicsTitle: "Premiers pas", basicsAbout: "Il suffit de savoir ce qu'est un conteneur.",
  applicationsTitle: "Faire tourner une application", applicationsAbout: "Où tournent les tâches, ce qu'elles gardent, et qui les atteint.",
  operationsTitle: "Exploiter un swarm", operationsAbout: "Le surveiller, le protéger, et le rétablir.",
  practiceTitle: "À vous de jouer", practiceAbout: "Une mission, et pas de mode d'emploi.",
  tutorialsTitle: "Les tutoriels classiques", tutorialsAbout: "Chacun se suffit à lui-même. Le cours n'en exige aucun.",
  exam: "Examen", examSection: "Examen, partie {} sur {}", points: "Points", hints: "Indices", marksLegend: "✓ réussi   ✗ mauvaise réponse   ○ passé ou montré",
  skipInExam: "Cet exercice ne vous rapportera pas de point.", resetInExam: "La partie en cours de l'examen recommence. Les résultats déjà obtenus restent acquis.",
  back: "Revenir à l'exercice {}", terminals: "Terminaux", host: "cet ordinateur",
  keys: "Alt+1 à Alt+9 : terminaux. Alt+L : leçon. Ctrl+Maj+C et Ctrl+Maj+V : copier et coller.",
  yourKey: "Votre clé", keyHelp: "Elle est sur la feuille que votre formateur vous a donnée. Majuscules, espaces et tirets ne comptent pas.",
  enter: "Entrer", wrongKey: "Ce cours ne connaît pas la clé « {} ». Comparez-la avec votre feuille.",
  waitingForLab: "Votre lab attend son tour", ahead: "Labs qui passent avant : {}", preparingLab: "Votre lab est en préparation",
  failedLab: "Votre lab n'a pas pu être préparé", retry: "Réessayer", otherHosts: "Si cela dure, votre lab a peut-être déménagé. Essayez :",
  isWatched: "Le formateur regarde.", mayTrainerType: "Le formateur peut-il écrire ici ?",
  guestHelp: "Il pourrait utiliser vos terminaux et vos boutons jusqu'à ce que vous y mettiez fin.", wasReset: "Le formateur ramène votre lab à son début.",
  allow: "Autoriser", refuse: "Non", trainerTypes: "Le formateur peut écrire.", end: "Terminer", watching: "Vous regardez {}.", student: "l'élève {}",
  askToType: "Demander à écrire", asked: "En attente de la réponse de l'élève…", youType: "Vous pouvez écrire.", isOffline: "L'élève n'est pas là.",
  byNumber: "Par numéro", byTime: "Par durée", open: "Ouvrir", reset: "Réinitialiser", resetAll: "Tout réinitialiser",
  resetLoses: "Le lab de {} revient à son premier exercice, et ses machines sont créées de nouveau. Tout ce qui y a été fait est perdu.",
  resetAllLoses: "Les labs des {} élèves reviennent à leur premier exercice, et leurs machines sont créées de nouveau. Tout ce qui y a été fait est perdu.",
  phaseWaiting: "en attente", phasePreparing: "en préparation", phaseFailed: "a échoué", phaseReady: "prêt", finishedLesson: "terminé",
  online: "connecté", offline: "absent", silentHost: "{} ne répond plus depuis {}. Ses élèves sont affichés dans leur dernier état connu.", neverHost: "{} ne répond pas.",
  wrongTrainerKey: "Cette adresse n'est plus valable. « lab class open » affiche l'actuelle.", longest: "bien plus longtemps que les autres",
};

// The states of machines and nodes. In English, they are Docker's own words.
const frenchStates = {
  Stopped: "éteinte", Starting: "démarre", Stopping: "s'éteint", Paused: "en pause", Saved: "suspendue", Error: "en erreur", "Not created": "pas encore créée",
  "Not Found": "introuvable", down: "en panne", unknown: "état inconnu", disconnected: "déconnectée", unreachable: "injoignable", drain: "vidée", pause: "en pause",
};

let phrases = english;

export function speak(language) {
  phrases = language?.startsWith("fr") ? { ...english, ...french } : english;
  document.documentElement.lang = phrases === english ? "en" : "fr";
}

/** Returns a phrase with its gaps filled. The last value fills all remaining ones. */
export function say(name, ...values) {
  let next = 0;
  return phrases[name].replaceAll("{}", () => values[Math.min(next++, values.length - 1)]);
}

/** Returns the state of a machine or node in the reader's language. */
export function sayState(state) {
  return (phrases !== english && frenchStates[state]) || (["isCut", "ownSwarm"].includes(state) ? say(state) : state);
}
