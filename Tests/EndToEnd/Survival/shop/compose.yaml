services:
  web:
    image: nginx
    ports: ["8080:80"]
  api:
    image: traefik/whoami
    ports: ["8081:80"]
    healthcheck: {test: wget -qO- 127.0.0.1/health, interval: 2s}
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
  db:
    image: busybox
    init: true
    command: sh -c 'date >>/data/log; exec httpd -f -h /data'
    volumes: ["data:/data"]
volumes:
  data:
