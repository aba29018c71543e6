services:
  redis:
    command: --appendonly yes --appendfsync always
  postgres:
    command: -c synchronous_commit=on
