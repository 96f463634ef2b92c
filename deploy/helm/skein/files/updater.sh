#!/bin/sh
# Looks after one StatefulSet: restarts outdated pods when that is safe, grows their volumes, and records how far it
# may be scaled down. Each round starts from the present state, so the script can be stopped at any time.
# shellcheck disable=SC2016 # jq has its own variables
set -u

if ! command -v jq > /dev/null; then
  echo "jq: missing (expected: an image of this chart's release). Outdated pods are not restarted." >&2
  exit 1
fi

account=/run/kubernetes
core=api/v1/namespaces/$NAMESPACE
set_path=apis/apps/v1/namespaces/$NAMESPACE/statefulsets/$STATEFUL_SET
selector="labelSelector=app.kubernetes.io/instance%3D$STATEFUL_SET,app.kubernetes.io/component%3Dstorage"

host() {
  case $1 in
    *:*) echo "[$1]" ;;
    *) echo "$1" ;;
  esac
}

# query JSON [OPTION...] FILTER
query() {
  json=$1
  shift
  printf '%s' "$json" | jq --raw-output "$@"
}

# api METHOD PATH [BODY]: prints the response, or else the reason for a failure.
api() {
  type=json
  [ "$1" != PATCH ] || type=merge-patch+json
  if response=$(curl --fail-with-body --silent --max-time 20 --request "$1" ${3:+--data "$3"} \
    --cacert "$account/ca.crt" --oauth2-bearer "$(cat "$account/token")" --header "Content-Type: application/$type" \
    "https://$(host "$KUBERNETES_SERVICE_HOST"):$KUBERNETES_SERVICE_PORT/$2"); then
    printf '%s' "$response"
  else
    echo "$1 ${2%%\?*}: $(query "${response:-null}" '.message // "no response"')" >&2
    return 1
  fi
}

# ask IP [QUERY]: sets status and reason from a node's /safe-to-stop.
ask() {
  answer=$(curl --silent --noproxy '*' --max-time 5 --write-out '%{http_code}' \
    "http://$(host "$1"):7202/safe-to-stop${2:-}")
  status=$(printf '%s\n' "$answer" | tail -n 1)
  reason=$(printf '%s\n' "$answer" | sed '$d')
}

# may_stop NAME IP. 409: the cluster is too small to restart without an outage. 404: an earlier release.
may_stop() {
  ask "$2"
  case $status in
    200 | 404 | 409) return 0 ;;
  esac
  echo "Waiting, because $1 is not safe to stop: ${reason:-it does not respond}"
  return 1
}

# Sets stateful_set, replicas, and pods, with the highest ordinal first.
observe() {
  stateful_set=$(api GET "$set_path") && listed=$(api GET "$core/pods?$selector") || return
  [ "$(query "$stateful_set" '.status.observedGeneration == .metadata.generation')" = true ] || return
  replicas=$(query "$stateful_set" .spec.replicas)
  pods=$(query "$listed" --arg revision "$(query "$stateful_set" .status.updateRevision)" '[.items[]
    | select(.metadata.deletionTimestamp | not)
    | ([.status.conditions[]? | select(.type == "Ready" and .status == "True")][0].lastTransitionTime) as $since
    | { name: .metadata.name, uid: .metadata.uid, ip: .status.podIP,
        outdated: (.metadata.labels["controller-revision-hash"] != $revision),
        running: any(.status.containerStatuses[]?; .name == "skein" and .state.running != null),
        ready: ($since != null),
        settled: ($since != null and now - ($since | fromdate) >= (env.MIN_READY_SECONDS | tonumber)) }]
    | sort_by(.name | split("-")[-1] | -tonumber)')
}

# The disruption budget already counts these as down. Replacing them lets a rollback repair a failed update.
replace_unready_pod() {
  query "$pods" '.[] | select(.outdated and (.ready | not)) | "\(.name) \(.uid) \(.running) \(.ip)"' |
    while read -r name uid running ip; do
      if [ "$running" = false ] || may_stop "$name" "$ip"; then
        api DELETE "$core/pods/$name" "{\"preconditions\":{\"uid\":\"$uid\"}}" > /dev/null && echo "Replacing $name"
        break
      fi
    done
}

# An eviction passes through the disruption budget, so regions that are upgraded together take turns.
restart_next_pod() {
  next=$(query "$pods" 'map(select(.outdated))[0] // empty | "\(.name) \(.uid) \(.ip)"')
  if [ -z "$next" ]; then
    echo "No pod is outdated"
  elif [ "$(query "$pods" 'map(select(.settled)) | length')" != "$replicas" ]; then
    echo "Waiting until all $replicas pods have been ready for $MIN_READY_SECONDS s"
    [ "$(query "$listed" 'any(.items[]; .metadata.deletionTimestamp)')" = true ] || replace_unready_pod
  else
    # shellcheck disable=SC2086 # three words
    set -- $next
    eviction=$(query null --arg name "$1" --arg uid "$2" \
      '{apiVersion: "policy/v1", kind: "Eviction", metadata: {$name}, deleteOptions: {preconditions: {$uid}}}')
    may_stop "$1" "$3" && api POST "$core/pods/$1/eviction" "$eviction" > /dev/null && echo "Restarting $1"
  fi
}

grow_volumes() {
  claims=$(api GET "$core/persistentvolumeclaims?$selector") || return
  query "$claims" 'def bytes: capture("(?<n>[0-9.]+)(?<unit>[kKMGTP]?)(?<binary>i?)")
      | ({K: 1, M: 2, G: 3, T: 4, P: 5}[.unit | ascii_upcase] // 0) as $power
      | (.n | tonumber) * pow(if .binary == "i" then 1024 else 1000 end; $power);
    .items[] | select(.status.phase == "Bound")
    | select((.spec.resources.requests.storage | bytes) < (env.VOLUME_SIZE | bytes)) | .metadata.name' |
    while read -r claim; do
      api PATCH "$core/persistentvolumeclaims/$claim" \
        "$(query null '.spec.resources.requests.storage = env.VOLUME_SIZE')" > /dev/null &&
        echo "Growing $claim to $VOLUME_SIZE"
    done
}

# The annotation exists only while the last pods are no members. Without a ready pod it is left as it is.
record_removed_nodes() {
  ip=$(query "$pods" 'map(select(.ready))[-1].ip // empty')
  [ -n "$ip" ] || return 0
  needed=$replicas
  while [ "$needed" -gt 0 ] && ask "$ip" "?node=$STATEFUL_SET-$((needed - 1))" && [ "$status" = 410 ]; do
    needed=$((needed - 1))
  done
  [ "$needed" != "$replicas" ] || needed=null
  [ "$(query "$stateful_set" '.metadata.annotations["skein.dev/replicas-min"]')" != "$needed" ] || return 0
  api PATCH "$set_path" "$(query null --argjson n "$needed" \
    '.metadata.annotations["skein.dev/replicas-min"] = if $n then "\($n)" else null end')" > /dev/null
}

trap 'exit 0' TERM
logged=''
while :; do
  report=$(
    exec 2>&1
    observe || exit
    restart_next_pod
    grow_volumes
    record_removed_nodes
  )
  [ -z "$report" ] || [ "$report" = "$logged" ] || printf '%s\n' "$report"
  logged=$report
  sleep 5
done
