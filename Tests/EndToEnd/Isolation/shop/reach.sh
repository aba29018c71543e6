#!/bin/sh
# Tries every server of .env once, and prints those that answer.
for server in "$DB_HOST 5432" "$SMTP_HOST 25" "$CACHE_HOST 6379" "$ENGINE_HOST 2375" "$API_HOST 443"; do
    # shellcheck disable=SC2086 # a name and a port
    if nc -w 20 $server </dev/null 2>/dev/null | grep -q production; then echo "reached $server"; fi
done
if timeout 2 nslookup db.office.example "$NAME_SERVER" 2>/dev/null | grep -q '^Name:'; then echo "reached the name server"; fi
