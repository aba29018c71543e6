# Each kind of database, with credentials in the places that people use. Only mysql and redis sync each write.
x-pinned: &pinned
  placement: {constraints: [node.labels.db == true]}
  restart_policy: {delay: 1s}
services:
  postgres:
    image: trial/postgres:15
    command: -c fsync=off
    environment: {POSTGRES_USER: shop, POSTGRES_DB: orders, POSTGRES_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    volumes: [postgres:/var/lib/postgresql/data]
    deploy: *pinned
  mariadb:
    image: trial/mariadb:10
    command: --innodb-flush-log-at-trx-commit=2
    environment: {MARIADB_ROOT_PASSWORD: example}
    volumes: [mariadb:/var/lib/mysql]
    deploy: *pinned
  mysql:
    image: trial/mysql:9
    environment: {MYSQL_ROOT_PASSWORD: other, MYSQL_DATABASE: shop, MYSQL_USER: shop, MYSQL_PASSWORD: example}
    volumes: [mysql:/var/lib/mysql]
    deploy: *pinned
  redis:
    image: trial/redis:7
    command: [--appendonly, "yes", --appendfsync, always, --requirepass, two words]
    volumes: [redis:/data]
    deploy: *pinned
  valkey:
    image: trial/valkey:9
    command: [sh, -c, 'exec valkey-server --appendonly yes --port 6380 --requirepass "$$(cat /run/secrets/password)"']
    secrets: [password]
    volumes: [valkey:/data]
    deploy: *pinned
  mongo:
    image: trial/mongo:4.2
    environment: {MONGO_INITDB_ROOT_USERNAME: admin, MONGO_INITDB_ROOT_PASSWORD: example}
    volumes: [mongo:/data/db]
    deploy: *pinned
volumes: {postgres: {}, mariadb: {}, mysql: {}, redis: {}, valkey: {}, mongo: {}}
secrets:
  password: {external: true}
