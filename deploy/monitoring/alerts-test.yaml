# For `promtool test rules`. Every series is healthy for seven hours, and then faulty for seven.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'skein_namespace_shards_without_leader{namespace="chat", job="skein", instance="a"}'
        values: 0+0x420 2+0x420
      - series: 'skein_namespace_goal_met{namespace="chat", job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'up{job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'skein_node_healthy{job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'skein_node_ready{job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'skein_shard_role{shard="chat/0", job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'skein_link_up{peer="b", job="skein", instance="a"}'
        values: 1+0x420 0+0x420
      - series: 'skein_gateway_control_age_seconds{job="skein", instance="a"}'
        values: 1+0x420 90+0x420
      - series: 'skein_disk_stalls{job="skein", instance="a"}'
        values: 3+0x420 4+1x420
      - series: 'skein_disk_free_bytes{job="skein", instance="a"}'
        values: -1+0x420 250+0x420
      - series: 'skein_disk_free_min_bytes{job="skein", instance="a"}'
        values: 100+0x420 100+0x420
      - series: 'skein_disk_reserve_bytes{job="skein", instance="a"}'
        values: 100+0x420 100+0x420
      - series: 'skein_erasure_lag_seconds{job="skein", instance="a"}'
        values: 600+0x420 601+0x420
      - series: 'skein_scrub_waiting{job="skein", instance="a"}'
        values: 0+0x420 1+0x420
      - series: 'skein_link_answer_millis{job="skein", instance="a"}'
        values: 400+0x420 420+0x420
      - series: 'skein_router_rtt_micros{to="ap", job="skein", instance="a"}'
        values: 215000+0x420 215000+0x420
      - series: 'skein_node_utilization{job="skein", instance="a"}'
        values: 0.6+0x420 0.95+0x420
      - series: 'skein_balancer_moves_blocked{job="skein", instance="a"}'
        values: 0+0x420 1+0x420
      - series: 'skein_balancer_dead_nodes{job="skein", instance="a"}'
        values: 0+0x420 1+0x420
      - series: 'skein_balancer_paused{job="skein", instance="a"}'
        values: 0+0x420 1+0x420
      - series: 'skein_group_lag_seconds{group="archive", namespace="chat", job="skein", instance="a"}'
        values: 2+0x420 400+60x420
      - series: 'skein_group_dead_letters{group="archive", namespace="chat", job="skein", instance="a"}'
        values: 3+0x420 4+1x420
      # A shard with old dead letters changes its leader shortly before the first check.
      - series: 'skein_group_dead_letters{group="archive", namespace="chat", job="skein", instance="b"}'
        values: 5+0x400 0+0x9 5+0x430
      - series: 'skein_group_lost_messages{group="archive", namespace="chat", job="skein", instance="a"}'
        values: 7+0x420 8+1x420
      - series: 'skein_tls_certificate_seconds_left{job="skein", instance="a"}'
        values: 700000+0x420 600000+0x420
      - series: 'skein_edge_certificate_seconds_left{job="skein", instance="a"}'
        values: 700000+0x420 600000+0x420
      - series: 'skein_auth_jwks_consecutive_failures{issuer="i", job="skein", instance="a"}'
        values: 0+0x420 4+0x420
      - series: 'skein_namespace_backup_age_seconds{job="skein", instance="a", namespace="chat"}'
        values: 61200+60x841
      - series: 'skein_clock_offset_millis{job="skein", instance="a"}'
        values: 0+0x420 -900+0x420
    promql_expr_test:
      - {expr: ALERTS, eval_time: 7h, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14h
        exp_samples:
          - {labels: '{alertname="SkeinShardsWithoutLeader"}', value: 1}
          - {labels: '{alertname="SkeinSurvivalGoalNotMet"}', value: 1}
          - {labels: '{alertname="SkeinNodeDown"}', value: 1}
          - {labels: '{alertname="SkeinNodeUnhealthy"}', value: 1}
          - {labels: '{alertname="SkeinNodeNotReady"}', value: 1}
          - {labels: '{alertname="SkeinReplicaFenced"}', value: 1}
          - {labels: '{alertname="SkeinPeerUnreachable"}', value: 1}
          - {labels: '{alertname="SkeinGatewayOutOfDate"}', value: 1}
          - {labels: '{alertname="SkeinDiskStalls"}', value: 1}
          - {labels: '{alertname="SkeinDiskNearlyFull"}', value: 1}
          - {labels: '{alertname="SkeinErasureBehind"}', value: 1}
          - {labels: '{alertname="SkeinCorruptionNotRepaired"}', value: 1}
          - {labels: '{alertname="SkeinNodeOverloaded"}', value: 1}
          - {labels: '{alertname="SkeinUtilizationHigh"}', value: 1}
          - {labels: '{alertname="SkeinMovesBlocked"}', value: 1}
          - {labels: '{alertname="SkeinDeadNode"}', value: 1}
          - {labels: '{alertname="SkeinBalancerPaused"}', value: 1}
          - {labels: '{alertname="SkeinGroupBehind"}', value: 1}
          - {labels: '{alertname="SkeinGroupDeadLetters"}', value: 1}
          - {labels: '{alertname="SkeinGroupLostMessages"}', value: 1}
          - {labels: '{alertname="SkeinCertificateExpiring"}', value: 1}
          - {labels: '{alertname="SkeinEdgeCertificateExpiring"}', value: 1}
          - {labels: '{alertname="SkeinKeySetUnreachable"}', value: 1}
          - {labels: '{alertname="SkeinBackupTooOld"}', value: 1}
          - {labels: '{alertname="SkeinClockWrong"}', value: 1}
  # Only the namespace that exists and has never had a backup, and only after 25 hours.
  - interval: 1m
    input_series:
      - series: 'skein_namespace_goal_met{namespace="never", job="skein", instance="a"}'
        values: 1+0x1560
      - series: 'skein_namespace_goal_met{namespace="saved", job="skein", instance="a"}'
        values: 1+0x1560
      - series: 'skein_namespace_backup_age_seconds{namespace="saved", job="skein", instance="a"}'
        values: 60+0x1560
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 24h, exp_samples: []}
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 26h
        exp_samples:
          - {labels: '{alertname="SkeinBackupMissing", namespace="never"}', value: 1}
