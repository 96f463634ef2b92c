#!/bin/sh
# The preStop hook of a storage pod: waits up to $1 seconds while stopping would cost a quorum. It covers what the
# disruption budget cannot see, such as a node that is down in another Kubernetes cluster.
set -u

case $POD_IP in
  *:*) host="[$POD_IP]" ;;
  *) host=$POD_IP ;;
esac

# Services drop the pod before its drain begins, so that redirected clients do not come back to it.
sleep 5
deadline=$(($(date +%s) + $1))
while [ "$(date +%s)" -lt "$deadline" ]; do
  status=$(curl --silent --noproxy '*' --max-time 5 --output /dev/null --write-out '%{http_code}' \
    "http://$host:7202/safe-to-stop")
  [ "$status" = 503 ] || break
  echo "Waiting until it is safe to stop"
  sleep 1
done
