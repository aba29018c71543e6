name: cluster
standIns: true
managers: 1
steps:
  - {on: host, run: echo building}
