# shellcheck shell=sh
# Prints the response from LAB_URL, then a line with its status. The URL may contain text from a machine, so it cannot name a file or
# several addresses. Proxies cannot reach the machines.
curl --silent --show-error --noproxy '*' --proto '=http,https' --globoff --max-time "$LAB_TIMEOUT" \
    ${LAB_HOST_HEADER:+--header "Host: $LAB_HOST_HEADER"} --write-out '\n%{http_code}' --url "$LAB_URL"
