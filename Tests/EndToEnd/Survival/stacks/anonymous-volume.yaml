services:
  db:
    image: busybox
    init: true
    command: sh -c 'date >>/data/log; exec httpd -f -h /data'
    volumes: [/data]  # flaw: in a volume without a name
    deploy:
      update_config: {failure_action: rollback}
      placement: {constraints: [node.labels.db == true]}
