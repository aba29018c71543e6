services:
  web:
    image: nginx
    ports: ["8080:80"]
    healthcheck: {test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 1s, retries: 3, start_period: 4s}
    deploy:
      replicas: 2
      update_config:
        order: start-first
        failure_action: rollback
      rollback_config: {order: start-first}
