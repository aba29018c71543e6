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
  api:
    image: whoami
    deploy:
      mode: global
      update_config: {order: start-first, failure_action: rollback}
      rollback_config: {order: start-first}
      labels:
        traefik.http.routers.api.rule: Host(`api.example.com`) && PathPrefix(`/api`)
        traefik.http.services.api.loadbalancer.server.port: 80
    healthcheck: {test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 1s, retries: 3, start_period: 4s}
  db:
    image: busybox
    init: true
    command: sh -c 'date >>/data/log; exec httpd -f -h /data'
    volumes: ["data:/data"]
    deploy:
      update_config: {failure_action: rollback}
      placement: {constraints: [node.labels.db == true]}
  migrate:
    image: busybox
    command: "true"
    deploy: {mode: replicated-job}
volumes:
  data:
