name: lesson
machines:
  one: none
steps:
  - name: write
    text: |
      # Write a file

      ${run}
    on: one
    run: touch written
    check: {on: one, run: ls, expect: {stdout: {contains: written}}, missing: There is no file `written` yet.}
  - name: read
    text: |
      # Read it

      ${run}
    on: one
    run: cat written && touch read
    check: {on: one, run: ls, expect: {stdout: {contains: read}}, missing: Nobody has read the file yet.}
