#!/bin/sh
# Prepares nginx as the public image does: fills in the variables of /etc/nginx/templates, and runs the scripts of /docker-entrypoint.d.
set -eu
[ "${1:-}" = nginx ] || exec "$@"

# The page names the container that answered, which makes load balancing visible.
page=/usr/share/nginx/html/index.html mark='<!-- version and host -->'
if grep -qs "$mark" $page; then sed -i "s/$mark/ $NGINX_VERSION on $(hostname)/" $page 2>/dev/null || :; fi

for template in /etc/nginx/templates/*.template; do
    [ -f "$template" ] || continue
    # nginx has variables of its own, which remain.
    envsubst "$(awk 'BEGIN { for (name in ENVIRON) printf "${%s} ", name }')" <"$template" \
        >"${NGINX_ENVSUBST_OUTPUT_DIR:-/etc/nginx/conf.d}/$(basename "$template" .template)"
done
for script in /docker-entrypoint.d/*.sh; do
    [ ! -x "$script" ] || "$script"
done
exec "$@"
