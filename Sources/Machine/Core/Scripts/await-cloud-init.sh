# shellcheck shell=sh
# await-cloud-init [user-data]: prints the warnings of cloud-init once it has finished. Exit status 75 if it has not, 65 if it has failed.
result=/run/cloud-init/result.json log=/var/log/cloud-init.log
# Each further login would slow the boot down.
for _ in $(seq 300); do [ -s $result ] || sleep 1; done
[ -s $result ] || exit 75
# The user data may ask for a reboot, which begins when cloud-init has ended.
if grep -qs 'will execute: shutdown' $log && [ "$(grep -c "running 'modules:final'" $log)" = 1 ]; then exit 75; fi

warnings=$(sed -n 's/^.*\[WARNING\]: //p' $log | grep -iv deprecated | sort -u)
# cloud-init only warns of user data that it ignores. A warning about the schema may also be about the image's own settings.
if [ -n "${1:-}" ]; then
    if echo "$warnings" | grep -Eq 'loading yaml|^Unhandled'; then echo "$warnings"; exit 65; fi
    if echo "$warnings" | grep -q cloud-config && head -n 1 /var/lib/cloud/instance/user-data.txt | grep -q cloud-config; then
        reason=$(cloud-init schema --system 2>&1) || { echo "$reason" | tail -n 15; exit 65; }
    fi
fi
if ! grep -q '"errors": \[\]' $result; then
    sed -n '/"errors"/,/^ *\]/p' $result | sed '1d; $d'
    echo 'The end of /var/log/cloud-init-output.log:'
    # The report about new host keys may come last.
    grep -Ev '^(ci-info: |[|+].*[|+]$|Generating public|Your (identification|public key)|The key|SHA256:)' /var/log/cloud-init-output.log | tail -n 12
    exit 65
fi
echo "$warnings"
sync
