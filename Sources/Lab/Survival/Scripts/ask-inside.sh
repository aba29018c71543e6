# shellcheck shell=bash
# ask-inside CONTAINER tcp|http ADDRESS TIMEOUT PORT...: prints the ports that answer a client in the network namespace of the container.
pid=$(docker inspect --format '{{.State.Pid}}' "$1") && [ "$pid" != 0 ] || exit
inside=(sudo nsenter --target "$pid" --net timeout "$4") scheme=$2 address=$3
shift 4
for port; do
    if [ "$scheme" = tcp ]; then
        "${inside[@]}" bash -c ": </dev/tcp/$address/$port"
    else
        request=("${inside[@]}" curl --silent --insecure --noproxy '*' --output /dev/null --write-out '%{http_code}')
        [[ $("${request[@]}" "http://$address:$port/") == [1-5]* || $("${request[@]}" "https://$address:$port/") == [1-5]* ]]
    fi && echo "$port"
done
exit 0
