# Two servers that acknowledge a write before it is on the disk. power-safe.yaml corrects them.
services:
  redis:
    image: trial/redis:7
    command: --appendonly yes --appendfsync everysec
    volumes: [redis:/data]
  postgres:
    image: trial/postgres:15
    command: -c synchronous_commit=off
    environment: {POSTGRES_PASSWORD: example}
    volumes: [postgres:/var/lib/postgresql/data]
volumes: {redis: {}, postgres: {}}
