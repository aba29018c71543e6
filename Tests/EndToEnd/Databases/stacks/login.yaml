# The application redirects to HTTPS (as Django's SECURE_SSL_REDIRECT does) before it asks the database.
services:
  web:
    image: trial/app:1
    ports: ["8000:8000"]
    environment: {DB_PASSWORD: example, FORCE_HTTPS: "yes"}
  db:
    image: trial/postgres:15
    environment: {POSTGRES_PASSWORD: example}
    volumes: [rows:/var/lib/postgresql/data]
    deploy:
      placement: {constraints: [node.labels.db == true]}
      restart_policy: {delay: 20s}
volumes: {rows: {}}
