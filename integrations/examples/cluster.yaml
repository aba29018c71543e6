name: examples
strict: true
faithful: true
managers: 1
workers: 1
