services:
  web:
    command: python3 -m gunicorn --bind 0.0.0.0:8000 --threads 8 helpdesk
    healthcheck: {test: [CMD, curl, -fsS, "http://127.0.0.1:8000/"]}
  redis:
    command: --appendonly yes --appendfsync always
x-swarmlab:
  accept:
    - {finding: inconclusive, reason: "The worker has no port, and light machines cannot judge a power failure."}
