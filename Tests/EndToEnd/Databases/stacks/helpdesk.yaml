# Django, Celery, PostgreSQL, Redis and nginx, with four planted flaws: the volume uploads is local, gunicorn gets no stop signal, the
# health check of web asks the database, and Redis only takes snapshots. helpdesk-by-hand.yaml mends those that no override can.
x-app: &app
  image: trial/helpdesk:1
  environment: {POSTGRES_USER: helpdesk, POSTGRES_DB: helpdesk}
  secrets: [password]
  networks: [back]
services:
  nginx:
    image: trial/nginx:1.22
    ports: ["8080:80"]
    configs: [{source: site, target: /etc/nginx/conf.d/site.conf}]
    volumes: ["uploads:/srv/uploads:ro"]
    networks: [front]
    healthcheck: {test: [CMD, curl, -fsS, "http://127.0.0.1/nginx-health"], interval: 5s}
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
  web:
    <<: *app
    volumes: ["uploads:/srv/uploads"]
    networks: [front, back]
    healthcheck: {test: [CMD, curl, -fsS, "http://127.0.0.1:8000/healthz"], interval: 5s, timeout: 3s, retries: 2, start_period: 60s}
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
  worker:
    <<: *app
    command: python3 -m celery -A helpdesk worker --pool=solo --loglevel=info --without-mingle --without-gossip
    volumes: ["uploads:/srv/uploads"]
  migrate:
    <<: *app
    command: python3 helpdesk.py
    deploy:
      restart_policy: {condition: on-failure}
  db:
    image: trial/postgres:15
    environment: {POSTGRES_USER: helpdesk, POSTGRES_DB: helpdesk, POSTGRES_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    volumes: ["db:/var/lib/postgresql/data"]
    networks: [back]
    healthcheck: {test: [CMD-SHELL, "pg_isready -U $$POSTGRES_USER"], interval: 5s, start_period: 60s}
    deploy:
      placement: {constraints: [node.labels.db == true]}
  redis:
    image: trial/redis:7
    volumes: ["redis:/data"]
    networks: [back]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 5s}
    deploy:
      placement: {constraints: [node.labels.db == true]}
networks: {front: {}, back: {}}
volumes: {db: {}, redis: {}, uploads: {}}
secrets:
  password: {file: ./password.txt}
configs:
  site:
    content: |
      server {
        listen 80;
        resolver 127.0.0.11 valid=5s ipv6=off;
        location = /nginx-health { return 200; }
        location /media/ { alias /srv/uploads/; }
        location / { set $$web http://web:8000; proxy_pass $$web; proxy_set_header Host $$http_host; }
      }
