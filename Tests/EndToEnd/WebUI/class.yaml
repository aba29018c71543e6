name: page-class
machines:
  one: none
steps:
  - name: write
    text: |
      # Write a file

      ${run}
    on: one
    run: touch done
    check: {on: one, run: ls, expect: {stdout: {contains: done}}, missing: There is no file `done` yet.}
  - name: read
    text: |
      # Read it

      The file is empty. It is in [your folder](http://${machine.one.ip}:8000/).

      ```bash on=host
      eval $(docker-machine env one) && docker info --format 'engine-{{.Name}}'; docker-machine create --share /:/host two
      ```
