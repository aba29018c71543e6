services:
  db:
    image: busybox
    init: true
    command: sh -c 'date >>/data/log; exec httpd -f -h /data'
    volumes: ["data:/data"]  # flaw: can move to another node, but its data cannot
    deploy:
      update_config: {failure_action: rollback}
volumes:
  data:
