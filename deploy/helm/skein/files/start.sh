#!/bin/sh
# Sets the variables of node.yaml that Kubernetes does not provide in the right form, and starts the node.
set -eu

case $POD_IP in
  *:*) POD_HOST="[$POD_IP]" LISTEN_HOST='[::]' ;;
  *) POD_HOST=$POD_IP LISTEN_HOST=0.0.0.0 ;;
esac
POD_IP_DASHED=$(printf '%s' "$POD_IP" | tr '.:' '--')

# A zone has at most 32 lower-case letters, digits or '-'. A checksum keeps shortened names distinct.
[ ! -f /run/skein/zone ] || POD_ZONE=$(cat /run/skein/zone)
POD_ZONE=$(printf '%s' "${POD_ZONE:-}" | tr '[:upper:]' '[:lower:]' | tr -c 'a-z0-9-' '-')
if [ "${#POD_ZONE}" -gt 32 ]; then
  POD_ZONE=$(printf '%.21s-%s' "$POD_ZONE" "$(printf '%s' "$POD_ZONE" | cksum | cut -d ' ' -f 1)")
fi

export POD_HOST LISTEN_HOST POD_IP_DASHED POD_ZONE
exec skein server --config /etc/skein/config/node.yaml "$@"
