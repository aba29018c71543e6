services:
  db:  # flaw: ignores the signal to stop
    image: busybox
    command: sh -c 'echo ok >/data/index.html; httpd -h /data; sleep 86400; true'
    ports: ["8080:80"]
    volumes: ["data:/data"]
    healthcheck: {test: [CMD, wget, -qO/dev/null, "http://127.0.0.1/"], interval: 1s, retries: 3, start_period: 4s}
    deploy:
      update_config: {failure_action: rollback}
      placement: {constraints: [node.labels.db == true]}
volumes:
  data:
