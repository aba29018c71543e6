name: page-exam
machines:
  one: none
steps:
  - name: prepare
    text: Write a file.
    on: one
    run: echo $RANDOM >number
    check: {on: one, run: cat number, capture: {number: {whole: true}}, missing: There is no number.}
  - name: copy
    text: {en: "# Copy\nWrite ${number} into `copy`.", fr: "# Copier\nÉcrivez ${number} dans `copy`."}
    hint: {en: cp, fr: cp}
    on: one
    run: cp number copy
    check: {on: one, run: cmp number copy, missing: {en: There is no copy., fr: Il n'y a pas de copie.}}
  - name: ask
    text: "# A question"
    answers: [{text: Right, right: true}, {text: Wrong}]
  - name: remove
    text: "# Remove the copy"
    on: one
    run: rm copy
    check: {on: one, run: test ! -e copy, missing: The copy is still there.}
