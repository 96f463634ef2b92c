# Prometheus alerts for one Skein cluster. They expect the job `skein`. alerts-test.yaml tests each of them.
groups:
  - name: skein-availability
    rules:
      - alert: SkeinShardsWithoutLeader
        expr: max by (job, namespace) (skein_namespace_shards_without_leader) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Shards of {{ $labels.namespace }} have no leader, so publishes to them fail."
          description: "Run `skein status --shards`, and bring back the nodes that are down."
      - alert: SkeinSurvivalGoalNotMet
        expr: min by (job, namespace) (skein_namespace_goal_met) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next failure may stop shards of {{ $labels.namespace }}."
          description: "Run `skein status` for the reason. Do not restart further nodes."
      - alert: SkeinNodeDown
        expr: up{job="skein"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: "Start the node, or remove it with `skein remove`."
      - alert: SkeinNodeUnhealthy
        expr: skein_node_healthy == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is quarantined, or its disk is stalled."
          description: "/health on its metrics port names the cause. A restart does not help."
      - alert: SkeinNodeNotReady
        expr: skein_node_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes no clients."
          description: "/ready on its metrics port names the cause."
      - alert: SkeinReplicaFenced
        expr: skein_shard_role == 0
        labels: {severity: critical}
        annotations:
          summary: "The replica of {{ $labels.shard }} on {{ $labels.instance }} is fenced."
          description: "Keep a copy of the node's data directory, then empty it."
      - alert: SkeinPeerUnreachable
        expr: skein_link_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.peer }}."
          description: "Check the peer, the network between them and their certificates."
      - alert: SkeinGatewayOutOfDate
        expr: skein_gateway_control_age_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The gateway {{ $labels.instance }} does not learn of new namespaces or revoked keys."
          description: "Check that it reaches storage nodes, and that the control group has a leader."
  - name: skein-storage
    rules:
      - alert: SkeinDiskStalls
        expr: delta(skein_disk_stalls[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has stalled."
          description: "Replace the disk, or set node.diskStall above its longest normal pause."
      - alert: SkeinDiskNearlyFull
        expr: (skein_disk_free_bytes >= 0) < 2 * skein_disk_free_min_bytes + skein_disk_reserve_bytes
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full."
          description: "Add space or nodes, or shorten retention."
      - alert: SkeinErasureBehind
        expr: skein_erasure_lag_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Deleted data is still on the disk of {{ $labels.instance }}."
          description: "Check the node's log and its free space."
      - alert: SkeinCorruptionNotRepaired
        expr: skein_scrub_waiting > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "A corrupt record on {{ $labels.instance }} has no reachable healthy replica."
          description: "Bring back the other replicas before you empty any node."
  - name: skein-capacity
    rules:
      - alert: SkeinNodeOverloaded
        expr: skein_link_answer_millis > on (instance) 200 + max by (instance) (skein_router_rtt_micros) / 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Other nodes respond slowly to {{ $labels.instance }}."
          description: "Add storage nodes, or reduce the load."
      - alert: SkeinUtilizationHigh
        expr: skein_node_utilization > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is near its limit of sessions or CPU."
          description: "Add gateways, or raise the autoscaler's maximum."
      - alert: SkeinMovesBlocked
        expr: max by (job) (skein_balancer_moves_blocked) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Replica moves wait for an unreachable node or for a leader."
          description: "Run `skein balancer status`."
      - alert: SkeinDeadNode
        expr: max by (job) (skein_balancer_dead_nodes) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The balancer has declared a node dead, and replaces its replicas where it can."
          description: "Start the node, or remove it with `skein remove`."
      - alert: SkeinBalancerPaused
        expr: max by (job) (skein_balancer_paused) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The balancer is paused, so it does not replace the replicas of dead nodes."
          description: "Run `skein balancer resume`."
  - name: skein-consumers
    rules:
      - alert: SkeinGroupBehind
        expr: max by (job, namespace, group) (skein_group_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Consumer group {{ $labels.group }} has a message that is unacknowledged after more than 5 minutes."
          description: "Run `skein groups describe {{ $labels.group }}`. It may be paused, failing or short of workers."
      # The sum dips while a shard changes its leader, so it is compared with its earlier maximum.
      - alert: SkeinGroupDeadLetters
        expr: >-
          sum by (job, namespace, group) (skein_group_dead_letters)
          > max_over_time(sum by (job, namespace, group) (skein_group_dead_letters)[1h:1m] offset 15m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Consumer group {{ $labels.group }} has moved messages to its dead-letter channel."
          description: "Read that channel in the console, or with `skein history`."
      - alert: SkeinGroupLostMessages
        expr: >-
          sum by (job, namespace, group) (skein_group_lost_messages)
          > max_over_time(sum by (job, namespace, group) (skein_group_lost_messages)[1h:1m] offset 15m)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Retention has removed messages that consumer group {{ $labels.group }} had not acknowledged."
          description: "Extend the retention of {{ $labels.namespace }}, and find out why the group is behind."
  - name: skein-backups
    rules:
      # Suits daily backups. Lower the age if they are more frequent.
      - alert: SkeinBackupTooOld
        expr: min by (job, namespace) (skein_namespace_backup_age_seconds) > 25 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} has no complete backup from the last 25 hours."
          description: "Read the output of the last `skein backup create`."
      # A job that never reaches the cluster, or that the cluster refuses, leaves no series. `>= 0` drops NaN.
      - alert: SkeinBackupMissing
        expr: >-
          max by (job, namespace) (skein_namespace_goal_met >= 0)
          unless max by (job, namespace) (skein_namespace_backup_age_seconds >= 0)
        for: 25h
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} has never been backed up."
          description: "Check that `skein backup create` runs and may connect. Silence this if it needs no backup."
  - name: skein-security
    rules:
      - alert: SkeinCertificateExpiring
        expr: skein_tls_certificate_seconds_left < 604800
        labels: {severity: warning}
        annotations:
          summary: "The node certificate of {{ $labels.instance }} expires within a week."
          description: "Replace the files; the node reloads them."
      - alert: SkeinEdgeCertificateExpiring
        expr: skein_edge_certificate_seconds_left < 604800
        labels: {severity: warning}
        annotations:
          summary: "The browser-facing certificate of {{ $labels.instance }} expires within a week."
          description: "Replace the files; the node reloads them."
      - alert: SkeinKeySetUnreachable
        expr: skein_auth_jwks_consecutive_failures > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the JWKS URL of {{ $labels.issuer }}."
          description: "Check the identity provider. After a restart, the node would refuse its tokens."
      - alert: SkeinClockWrong
        expr: abs(skein_clock_offset_millis) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The wall clock of {{ $labels.instance }} is wrong."
          description: "Check NTP."
