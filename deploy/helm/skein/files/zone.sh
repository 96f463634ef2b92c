#!/bin/sh
# Writes the zone of this pod's Kubernetes node to /run/skein/zone. The downward API cannot read a node's labels.
set -eu

api=$KUBERNETES_SERVICE_HOST
case $api in *:*) api="[$api]" ;; esac
account=/run/kubernetes

node=$(curl --fail --silent --show-error --max-time 10 --retry 5 --retry-connrefused \
  --cacert "$account/ca.crt" --oauth2-bearer "$(cat "$account/token")" \
  --header 'Accept: application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1' \
  "https://$api:$KUBERNETES_SERVICE_PORT/api/v1/nodes/$NODE_NAME")
zone=$(printf '%s\n' "$node" | sed -n "s|.*\"$ZONE_LABEL\": *\"\([^\"]*\)\".*|\1|p" | head -n 1)

if [ -z "$zone" ]; then
  echo "storage.zoneLabel: $ZONE_LABEL (expected: a label of the Kubernetes node $NODE_NAME)" >&2
  exit 2
fi
printf '%s' "$zone" > /run/skein/zone
