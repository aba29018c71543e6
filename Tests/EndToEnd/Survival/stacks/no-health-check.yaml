services:
  web:  # flaw: has no health check
    image: nginx
    ports: ["8080:80"]
    deploy:
      replicas: 2
      update_config:
        order: start-first
        failure_action: rollback
      rollback_config: {order: start-first}
