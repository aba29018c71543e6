name: examples
managers: 1
workers: 1
