services:
  web:
    image: nginx
    ports: ["8080:80"]
    healthcheck: {test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 1s, retries: 3, start_period: 4s}
    deploy:
      replicas: 3
      update_config:
        order: start-first  # flaw: no node has room
        failure_action: rollback
      placement: {max_replicas_per_node: 1}
