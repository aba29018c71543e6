name: cluster
managers: 1
workers: 2
