# shellcheck shell=sh
# database-client KIND PORT ACTION ARGUMENT...: runs the statements of its input with the client of a database's image, and stops at the
# first error. It finds the credentials where the official images and Bitnami's do. The arguments are those of the server.
kind=$1 port=$2 action=$3
shift 3

# Prints the first variable that is set, directly or as NAME_FILE.
setting() {
    value='' file=''
    for name; do
        eval "value=\${$name:-} file=\${${name}_FILE:-}"
        [ -z "$file" ] || value=$(cat "$file")
        [ -z "$value" ] || break
    done
    printf %s "$value"
}

find_client() { command -v "$1" || command -v "$2" || { echo "the image has no $1" >&2 && return 1; }; }

# Redis has no variable for its password.
redis_passwords() {
    echo
    setting REDIS_PASSWORD VALKEY_PASSWORD && echo
    previous=
    for word; do
        [ "$previous" != --requirepass ] || printf '%s\n' "$word"
        previous=$word
    done
    for word in "$@" "${REDIS_ARGS:-}" "${VALKEY_EXTRA_FLAGS:-}"; do
        printf '%s\n' "$word"
        case $word in *.conf) cat "$word" ;; esac
    done 2>/dev/null | sed -n "s/^[^#]*requirepass  *[\"']\{0,1\}\([^\"' ]*\).*/\1/p"
    # A shell in the command may take it from any variable.
    for variable in $(printf '%s\n' "$@" | sed -n 's/.*requirepass  *"\{0,1\}[$]{\{0,1\}\([A-Za-z_][A-Za-z0-9_]*\).*/\1/p'); do
        setting "$variable" && echo
    done
    for file in /run/secrets/*; do [ ! -r "$file" ] || printf '%s\n' "$(head -n 1 "$file")"; done
}

case $kind in
    postgres)
        client=$(find_client psql psql) || exit
        user=$(setting POSTGRES_USER POSTGRESQL_USERNAME POSTGRESQL_USER POSTGRES_USERNAME)
        database=$(setting POSTGRES_DB POSTGRESQL_DATABASE POSTGRES_DATABASE)
        # The official image names its database after the user, and Bitnami's does not.
        [ -n "$database" ] || [ -d /opt/bitnami ] || database=$user
        PGPASSWORD=$(setting POSTGRES_PASSWORD POSTGRESQL_PASSWORD) exec "$client" --no-psqlrc --quiet --no-align --tuples-only \
            --no-password --set ON_ERROR_STOP=1 --host 127.0.0.1 --port "$port" --username "${user:-postgres}" "${database:-postgres}"
        ;;
    mysql)
        client=$(find_client mysql mariadb) || exit
        client=$(command -v mariadb || echo "$client")
        ask() {
            MYSQL_PWD=$password "$client" --batch --skip-column-names --unbuffered --skip-reconnect --host 127.0.0.1 --port "$port" \
                --user "$user" "$@"
        }
        user=root password=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD) start='use swarmlab;'
        [ "$action" = peek ] || start="create database if not exists swarmlab; $start"
        account=$(setting MARIADB_USER MYSQL_USER) database=$(setting MARIADB_DATABASE MYSQL_DATABASE)
        if [ -n "$account" ] && [ -n "$database" ] && ask --execute 'select 1' 2>&1 </dev/null | grep -q 'denied\|not allowed'; then
            user=$account password=$(setting MARIADB_PASSWORD MYSQL_PASSWORD) start="use \`$database\`;"
        fi
        # A replica may accept writes, and root may write to a read-only server. Versions differ in their word for the status.
        for question in 'show replica status' 'show slave status' "show variables where variable_name = 'read_only' and value <> 'OFF'"; do
            [ "$action" = write ] && [ -n "$(ask --execute "$question" 2>/dev/null </dev/null)" ] || continue
            echo "the server is a replica" >&2
            exit 1
        done
        { echo "$start" && cat; } | ask
        ;;
    redis)
        client=$(find_client redis-cli valkey-cli) || exit
        ask() { env ${password:+"REDISCLI_AUTH=$password"} "$client" -p "$port" "$@"; }
        password=$(redis_passwords "$@" | while IFS= read -r password; do
            [ "$(ask PING 2>/dev/null </dev/null)" != PONG ] || { printf %s "$password" && break; }
        done)
        answer=$(ask PING 2>&1 </dev/null)
        [ "$answer" = PONG ] || { echo "$answer" >&2 && exit 1; }
        # The client goes on after an error, even if nobody reads its output. The caller ends it when this shell has ended.
        ask | while IFS= read -r line; do
            case $line in
                end | appendonly | yes | no | appendfsync | always | everysec) ;;
                *[!0-9]*) echo "$line" >&2 && kill $$ && exit 1 ;;
            esac
            echo "$line"
        done
        ;;
    mongo)
        client=$(find_client mongosh mongo) || exit
        user=$(setting MONGO_INITDB_ROOT_USERNAME MONGODB_ROOT_USER) password=$(setting MONGO_INITDB_ROOT_PASSWORD MONGODB_ROOT_PASSWORD)
        exec "$client" --quiet --port "$port" ${password:+--username "${user:-root}" --password "$password" --authenticationDatabase admin} \
            --eval "$(cat)"
        ;;
esac
