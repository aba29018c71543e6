# yaml-language-server: $schema=lab.schema.json
#
# A new join token, autolock, a new certificate authority, and an encrypted network. encrypted-network.yaml proves what the last one hides.
name: security
description:
  en: Replace tokens and certificates, lock the managers, and encrypt a network.
  fr: Renouveler jetons et certificats, verrouiller les managers, et chiffrer un réseau.
lesson:
  title: {en: Security, fr: La sécurité}
  part: operations
  picture: diagrams/security.svg
  order: 210
  level: advanced
  duration: 20m
  restartable: true
  goals:
    en: |
      * React to a leaked token and to a leaked key.
      * Protect the swarm's secrets on a stolen disk.
      * Know what is encrypted, and what is not.
    fr: |
      * Réagir à la fuite d'un jeton, et à celle d'une clé.
      * Protéger les secrets du swarm sur un disque volé.
      * Savoir ce qui est chiffré, et ce qui ne l'est pas.
  summary:
    en: |
      | danger | remedy |
      |---|---|
      | a leaked token | `docker swarm join-token --rotate` |
      | a stolen disk | `docker swarm update --autolock` |
      | a leaked key of the authority | `docker swarm ca --rotate` |
      | a listener between the nodes | `--opt encrypted` |
    fr: |
      | danger | remède |
      |---|---|
      | un jeton divulgué | `docker swarm join-token --rotate` |
      | un disque volé | `docker swarm update --autolock` |
      | la clé de l'autorité divulguée | `docker swarm ca --rotate` |
      | une écoute entre les nœuds | `--opt encrypted` |

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: the token leaks
    on: manager-1
    run: docker swarm join-token --quiet worker
    capture: {leaked: {whole: true}}

  - name: rotate the token
    text:
      en: |
        # A token in a chat
        ![A token lets a node in. Certificates protect the nodes' connections, the unlock key the managers' disks](diagrams/security.svg)

        A colleague has pasted this into a public chat:

        ```
        ${leaked}
        ```

        Make it worthless.
      fr: |
        # Un jeton divulgué
        ![Un jeton fait entrer un nœud. Les certificats protègent les connexions des nœuds, la clé de déverrouillage les disques des managers](diagrams/security.svg)

        Un collègue a collé ceci dans une discussion publique :

        ```
        ${leaked}
        ```

        Rendez-le inutilisable.
    hint:
      en: ["Which of the two tokens is it? `docker swarm join-token --help`", "It has to be *rotated*."]
      fr: ["Duquel des deux jetons s'agit-il ? `docker swarm join-token --help`", "Il faut le renouveler (*rotate*)."]
    on: manager-1
    run: docker swarm join-token --rotate worker
    check:
      on: manager-1
      run: docker swarm join-token --quiet worker
      expect: {stdout: {lacks: "${leaked}"}}
      missing: {en: Workers can still join with this token., fr: Des workers peuvent encore entrer avec ce jeton.}
    alternatives:
      - run: docker swarm join-token --rotate manager && docker swarm join-token --quiet --rotate worker
    mistakes:
      - {run: docker swarm join-token --rotate manager, says: Workers can still join}
    afterwards:
      en: "`worker-1` stays in the swarm. A token only opens the door; afterwards, a node has its certificate."
      fr: "`worker-1` reste dans le swarm. Un jeton ne fait qu'ouvrir la porte ; ensuite, un nœud a son certificat."

  - name: note the authority
    on: manager-1
    run: docker swarm ca | sha256sum
    capture: {authority: '^([0-9a-f]{64})'}

  - name: rotate the authority
    text:
      en: |
        # New certificates for all
        The swarm's own **authority** signs the certificates of all nodes. Its key was in a backup that has gone missing. Replace the
        authority, while the swarm runs.
      fr: |
        # De nouveaux certificats pour tous
        L'**autorité** du swarm signe les certificats de tous les nœuds. Sa clé figurait dans une sauvegarde qui a disparu. Remplacez
        l'autorité, sans arrêter le swarm.
    hint: "`docker swarm ca --help`"
    on: manager-1
    run: docker swarm ca --rotate --quiet
    check:
      - on: manager-1
        run: docker swarm ca | sha256sum
        expect: {stdout: {lacks: "${authority}"}}
        missing: {en: The swarm still has its old authority., fr: Le swarm a toujours son ancienne autorité.}
      - {node: worker-1}
    alternatives:
      - run: docker swarm ca --rotate --detach --cert-expiry 720h
    mistakes:
      - {run: docker swarm update --cert-expiry 720h, says: still has its old authority}
    afterwards:
      en: That backup also had all secrets of the swarm. Replace those, too, because a new authority does not change them.
      fr: Cette sauvegarde contenait aussi tous les secrets du swarm. Remplacez-les également, car une nouvelle autorité ne les change pas.

  - name: lock the swarm
    text:
      en: |
        # The key under the mat
        A manager keeps the swarm's secrets encrypted on its disk, and the key beside them. With **autolock**, you keep the key instead.
        Switch it on.
      fr: |
        # La clé sous le paillasson
        Un manager garde les secrets du swarm chiffrés sur son disque, et la clé juste à côté. Avec **autolock**, c'est vous qui gardez
        la clé. Activez-le.
    hint: "`docker swarm update --help`"
    on: manager-1
    run: docker swarm update --autolock
    check:
      on: manager-1
      run: docker swarm unlock-key --quiet
      capture: {unlockKey: '(SWMKEY-1-\S+)'}
      missing: {en: The swarm has no unlock key., fr: Le swarm n'a pas de clé de déverrouillage.}
    alternatives:
      - run: docker swarm update --autolock=true && docker swarm unlock-key --rotate
        undo: docker swarm update --autolock=false
    afterRestart: &unlock {on: manager-1, run: docker swarm unlock, input: "${unlockKey}", until: 1m}
    mistakes:
      - {on: worker-1, run: docker swarm update --autolock, says: has no unlock key}

  - {name: the manager loses its power, fault: {kill: manager-1}}
  - {name: the manager starts, fault: {start: manager-1}}

  - name: unlock the manager
    text:
      en: |
        # After a power failure
        `manager-1` has just restarted, and `docker node ls` refuses. Luckily, you have noted the key:

        ```
        ${unlockKey}
        ```

        Bring the manager back.
      fr: |
        # Après une panne de courant
        `manager-1` vient de redémarrer, et `docker node ls` refuse de répondre. Par chance, vous avez noté la clé :

        ```
        ${unlockKey}
        ```

        Remettez le manager en service.
    hint: {en: The error names the command., fr: L'erreur indique la commande.}
    on: manager-1
    run: echo ${unlockKey} | docker swarm unlock
    until: 1m
    check: {node: manager-1, role: manager}
    alternatives:
      - run: for _ in $(seq 30); do docker swarm unlock <<<${unlockKey} && break; sleep 1; done
        undo: sudo systemctl restart docker
    afterRestart: *unlock
    mistakes:
      - {run: "echo ${leaked} | docker swarm unlock", says: is locked}
    afterwards:
      en: "That is the price: after each restart, a person has to unlock the manager. Without the key, nobody can."
      fr: "C'est le prix à payer : après chaque redémarrage, quelqu'un doit déverrouiller le manager. Sans la clé, personne ne le peut."

  - name: what is not encrypted
    text:
      en: |
        # A question
        A stranger listens on the cable between two nodes. What can they read?
      fr: |
        # Une question
        Un inconnu écoute le câble entre deux nœuds. Que peut-il lire ?
    answers:
      - text: {en: The secrets that a manager sends to a worker., fr: Les secrets qu'un manager envoie à un worker.}
        why: {en: "No. Nodes always talk through TLS.", fr: "Non. Les nœuds communiquent toujours par TLS."}
      - text: {en: The requests between two containers., fr: Les requêtes entre deux conteneurs.}
        right: true
        why: {en: "Yes. Overlay networks only wrap packets, unless you ask for more.", fr: "Oui. Les réseaux overlay ne font qu'emballer les paquets, sauf si vous en demandez plus."}
      - text: {en: Nothing., fr: Rien.}
        why: {en: "No. One kind of traffic is open by default.", fr: "Non. Un type de trafic circule en clair par défaut."}

  - name: an encrypted network
    text:
      en: |
        # A sealed network
        Create the overlay network `payments`, in which the packets between nodes are encrypted.
      fr: |
        # Un réseau scellé
        Créez le réseau overlay `payments`, dans lequel les paquets entre les nœuds sont chiffrés.
    hint: {en: "`encrypted` is an option of the driver: `--opt`.", fr: "`encrypted` est une option du pilote : `--opt`."}
    on: manager-1
    run: docker network create --driver overlay --opt encrypted payments
    check:
      - on: manager-1
        run: docker network inspect --format '{{.Driver}}' payments
        expect: {stdout: overlay}
        missing: {en: There is no overlay network `payments` yet., fr: Il n'y a pas encore de réseau overlay `payments`.}
      - on: manager-1
        run: docker network inspect --format '{{json .Options}}' payments
        expect: {stdout: {contains: '"encrypted"'}}
        missing:
          en: "`payments` is not encrypted. A network cannot be changed: remove it, and create it again."
          fr: "`payments` n'est pas chiffré. Un réseau ne se modifie pas : supprimez-le, et recréez-le."
    alternatives:
      - run: docker network create -d overlay -o encrypted=true --attachable payments
    mistakes:
      - {run: docker network create --driver overlay payments, says: is not encrypted, undo: docker network rm payments}
