name: cluster
strict: true
faithful: true
managers: 1
workers: 2
