# shellcheck shell=bash
# The beginning of the scripts that download large files.
set -euo pipefail
fail() { echo "$*" >&2; exit 1; }

# Continues an incomplete FILE, and tries again as long as each connection brings a part.
fetch() { # URL FILE LIMIT
    local status size=-1
    until curl --fail --silent --show-error --location --connect-timeout 20 --speed-limit 1 --speed-time 60 --max-filesize "$3" --retry 2 \
        --continue-at - --dump-header "$2.headers" --output "$2" "$1" 2>"$2.errors"; do
        status=$?
        # The server sends only whole files.
        if [[ $status == 33 && $size == -1 ]]; then rm "$2" && size=0 && continue; fi
        [[ $status != 63 && -s $2 && $(stat -c %s "$2") -gt $size ]] || fail "$1: $(tail -n 1 "$2.errors")"
        size=$(stat -c %s "$2")
    done
}
