# MariaDB with a replica that accepts writes, as in the example of its image. A job starts the replication.
x-server: &server
  image: trial/mariadb:10
  environment: {MARIADB_ROOT_PASSWORD: example}
services:
  primary: {<<: *server, command: --log-bin=log --server-id=1, volumes: ["primary:/var/lib/mysql"]}
  replica: {<<: *server, command: --server-id=2 --relay-log=relay, volumes: ["replica:/var/lib/mysql"]}
  init:
    image: trial/mariadb:10
    command:
      - sh
      - -ec
      - |
        position=$$(mariadb -h primary -pexample -Ne 'select @@gtid_binlog_pos')
        mariadb -h replica -pexample -e "set global gtid_slave_pos = '$$position';
          change master to master_host = 'primary', master_user = 'root', master_password = 'example', master_use_gtid = slave_pos;
          start replica"
    deploy: {restart_policy: {condition: on-failure, delay: 2s}}
volumes: {primary: {}, replica: {}}
