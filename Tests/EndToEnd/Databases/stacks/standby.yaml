# Read-only servers with and without a primary, and a cache that hides its password and its settings.
services:
  cache:
    image: trial/redis:7
    command: [sh, -c, 'exec redis-server --requirepass "$${CACHE_KEY}" --rename-command CONFIG ""']
    environment: {CACHE_KEY: two words}
  orphan:
    image: trial/redis:7
    command: --replicaof 127.0.0.1 1
  primary:
    image: trial/postgres:15
    command: -c hba_file=/access
    configs: [access]
    environment: {POSTGRES_PASSWORD: example}
    volumes: [primary:/var/lib/postgresql/data]
  standby:
    image: trial/postgres:15
    command:
      - sh
      - -c
      - |
        until [ -s $$PGDATA/PG_VERSION ]; do pg_basebackup -h primary -U postgres -D $$PGDATA -R -c fast || sleep 1; done
        exec docker-entrypoint.sh postgres
    environment: {POSTGRES_PASSWORD: example}
    volumes: [standby:/var/lib/postgresql/data]
volumes: {primary: {}, standby: {}}
configs:
  access:
    content: host all,replication all all trust
