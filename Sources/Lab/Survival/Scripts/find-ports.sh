# shellcheck shell=bash
# find-ports CONTAINER: prints "image ID", "exposed PORT/PROTOCOL" for each port of the image, and "listening PORT PROGRAM FOLDER" for each
# TCP port that others can reach. FOLDER is the program's working directory. It prints "udp" if there is such a UDP port, and
# "checked" if the container has a health check.
set -e
pid=$(docker inspect --format '{{.State.Pid}}' "$1")
docker inspect --format 'image {{println .Image}}{{if .State.Health}}{{println "checked"}}{{end}}{{range $port, $_ := .Config.ExposedPorts}}exposed {{println $port}}{{end}}' "$1"
sudo nsenter --target "$pid" --net ss --listening --tcp --numeric --processes --no-header | while read -r _ _ _ address _ users; do
    [[ $address != 127.* && $address != '[::1]'* && $address != '[::ffff:127.'* && $users =~ \"([^\" ]+)[^\"]*\",pid=([0-9]+) ]] || continue
    echo "listening ${address##*:} ${BASH_REMATCH[1]} $(sudo readlink "/proc/${BASH_REMATCH[2]}/cwd")"
done
sudo nsenter --target "$pid" --net ss --listening --udp --numeric --no-header 'sport < :32768' | awk '$4 !~ /^(127\.|\[::1\])/ { print "udp" }'
