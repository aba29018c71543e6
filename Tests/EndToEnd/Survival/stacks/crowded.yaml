# On two nodes, a second replica would leave no room for an update that starts first.
services:
  web:
    image: nginx
    ports: ["8080:80"]
    healthcheck: {test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 1s, retries: 3, start_period: 4s}
    deploy:
      replicas: 1
      placement: {max_replicas_per_node: 1, constraints: [node.hostname != manager-3]}
      update_config:
        order: start-first
        failure_action: rollback
      rollback_config: {order: start-first}
