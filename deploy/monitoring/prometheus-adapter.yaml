# Values for the prometheus-adapter chart. They offer skein_node_utilization to the gateways' HorizontalPodAutoscaler.
rules:
  custom:
    - seriesQuery: skein_node_utilization{namespace!="", pod!=""}
      resources:
        overrides:
          namespace: {resource: namespace}
          pod: {resource: pod}
      metricsQuery: max by (<<.GroupBy>>) (<<.Series>>{<<.LabelMatchers>>})
