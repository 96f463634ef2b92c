#!/bin/sh
# The preStop hook of a storage pod: waits up to $1 seconds while stopping would cost a quorum. It covers what the
# disruption budget cannot see, such as a node that is down in another Kubernetes cluster.
# $2 is the index of this region, and $3 the number of regions.
set -u

case $POD_IP in
  *:*) host="[$POD_IP]" ;;
  *) host=$POD_IP ;;
esac

# Two pods that ask together are both told that it is safe. So regions take turns by the clock, far enough apart for
# gossip to tell the next one that a drain has begun.
turn_seconds=6

# Services drop the pod before its drain begins, so that redirected clients do not come back to it.
sleep 5
deadline=$(($(date +%s) + $1))
while [ "$(date +%s)" -lt "$deadline" ]; do
  status=$(curl --silent --noproxy '*' --max-time 5 --output /dev/null --write-out '%{http_code}' \
    "http://$host:7202/safe-to-stop")
  case $status in
    200) [ $((($(date +%s) - $2 * turn_seconds) % ($3 * turn_seconds))) -ge 2 ] || break ;;
    503) echo "Waiting until it is safe to stop" ;;
    *) break ;;
  esac
  sleep 1
done
