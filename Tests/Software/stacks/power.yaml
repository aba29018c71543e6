# Two servers that acknowledge a write before it is on the disk, and the same two with safe settings.
services:
  redis-everysec:
    image: trial/redis:7
    command: --appendonly yes --appendfsync everysec
    volumes: [a:/data]
  redis-always:
    image: trial/redis:7
    command: --appendonly yes --appendfsync always
    volumes: [b:/data]
  postgres-off:
    image: trial/postgres:15
    command: -c synchronous_commit=off
    environment: {POSTGRES_PASSWORD: example}
    volumes: [c:/var/lib/postgresql/data]
  postgres-on:
    image: trial/postgres:15
    environment: {POSTGRES_PASSWORD: example}
    volumes: [d:/var/lib/postgresql/data]
volumes: {a: {}, b: {}, c: {}, d: {}}
