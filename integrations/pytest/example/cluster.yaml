name: cluster
strict: true
managers: 1
workers: 2
