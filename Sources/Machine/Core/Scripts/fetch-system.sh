# shellcheck shell=bash
# fetch-system URL DIGEST FILE: downloads a cloud image, or its rest, and prints the progress. DIGEST is a SHA-256 or a SHA-512.
# It follows download.sh.
url=$1 digest=$2 file=$3

report() {
    local total
    while sleep 5 >/dev/null 2>&1; do
        [[ -s $file ]] || continue
        # The header of a range has the whole size, and that of a length only the rest.
        total=$(tr -d '\r' <"$file.headers" | awk -F '[ /]' '/^HTTP/ { range = all = "" }
            tolower($1) == "content-range:" { range = $NF } tolower($1) == "content-length:" { all = $2 }
            END { size = range ? range : all; if (size) printf " of %d", size / 1048576 }')
        echo "Downloaded $(($(stat -c %s "$file") >> 20))$total MiB"
    done
}

report &
reporter=$!
trap 'kill $reporter 2>/dev/null || :; rm -f "$file".{headers,errors}' EXIT
[[ ! -s $file ]] || echo "Continuing after $(($(stat -c %s "$file") >> 20)) MiB"
fetch "$url" "$file" 100G
kill $reporter
read -r found _ < <("sha$((${#digest} * 4))sum" <"$file")
if [[ $found != "$digest" ]]; then
    rm "$file"
    fail "the download has the digest $found, not $digest, and was deleted: check the address and the digest, and try again"
fi
sync "$file"
