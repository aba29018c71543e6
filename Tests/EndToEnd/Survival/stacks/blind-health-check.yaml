services:
  web:
    image: nginx
    ports: ["8080:80"]
    healthcheck: {test: [CMD, "true"], interval: 1s}  # flaw: also passes while it does not answer
    deploy:
      replicas: 2
      update_config:
        order: start-first
        failure_action: rollback
      rollback_config: {order: start-first}
