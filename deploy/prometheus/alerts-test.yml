# SPDX-License-Identifier: Apache-2.0
#
#   promtool test rules *-test.yml
#
# Each test looks twice: no alert fires yet, then exactly one does. Instance b is always just healthy enough.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: VarveBrokerDown
    interval: 1m
    input_series:
      - { series: 'up{job="varve",instance="a"}', values: 1x4 0x10 }
      - { series: 'varve_ready{job="varve",instance="a"}', values: 1x4 stale }
      - { series: 'up{job="varve",instance="b"}', values: 1x15 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x15 }
      - { series: 'up{job="other",instance="c"}', values: 0x15 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 6m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 8m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveBrokerDown",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveNoMetrics
    interval: 1m
    input_series:
      - { series: 'varve_ready{job="varve",instance="a"}', values: 1x4 stale }
      - { series: 'varve_ready{job="healthy",instance="b"}', values: 1x15 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 11m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveNoMetrics",alertstate="firing",severity="critical",job="varve"}' }

  - name: VarveBrokerNotReady
    interval: 1m
    input_series:
      - { series: 'varve_ready{job="varve",instance="a"}', values: 0x15 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 0x5 1x10 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 11m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveBrokerNotReady",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveBrokerSilent
    interval: 1m
    input_series:
      - { series: 'varve_cluster_brokers_silent{job="varve",instance="a"}', values: 0 1x15 }
      - { series: 'varve_cluster_brokers_silent{job="varve",instance="b"}', values: 0 1x15 }
      - { series: 'varve_cluster_brokers_silent{job="healthy",instance="b"}', values: 0 1 0x14 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveBrokerSilent",alertstate="firing",severity="warning",job="varve"}' }

  - name: VarveNoController
    interval: 1m
    input_series:
      - { series: 'varve_controller_active{job="varve",instance="a"}', values: 1 0x10 }
      - { series: 'varve_controller_active{job="varve",instance="b"}', values: 0x11 }
      - { series: 'varve_controller_active{job="healthy",instance="b"}', values: 1 0 1x9 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 4m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveNoController",alertstate="firing",severity="critical",job="varve"}' }

  - name: VarveShardWithoutLeader
    interval: 1m
    input_series:
      - { series: 'varve_cluster_shards_without_leader{job="varve",instance="a"}', values: 0 1x15 }
      - { series: 'varve_cluster_shards_without_leader{job="varve",instance="b"}', values: 0 1x15 }
      - { series: 'varve_cluster_shards_without_leader{job="healthy",instance="b"}', values: 0 1 0x14 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveShardWithoutLeader",alertstate="firing",severity="critical",job="varve"}' }

  - name: VarveShardUnderReplicated
    interval: 1m
    input_series:
      - { series: 'varve_cluster_shards_under_replicated{job="varve",instance="a"}', values: 0 1x15 }
      - { series: 'varve_cluster_shards_under_replicated{job="varve",instance="b"}', values: 0 1x15 }
      - { series: 'varve_cluster_shards_under_replicated{job="healthy",instance="b"}', values: 0 1 0x14 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 7m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveShardUnderReplicated",alertstate="firing",severity="warning",job="varve"}' }

  - name: VarveReplicaDiverged
    interval: 1m
    input_series:
      - { series: 'varve_replicas_diverged{job="varve",instance="a"}', values: 0 0 1x15 }
      - { series: 'varve_replicas_diverged{job="varve",instance="b"}', values: 0x17 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveReplicaDiverged",alertstate="firing",severity="critical",job="varve",instance="a"}' }

  - name: VarveRequestsFail
    interval: 1m
    input_series:
      - { series: 'varve_request_errors_total{job="varve",instance="a",api="Fetch",code="KAFKA_STORAGE_ERROR"}', values: 0+1x15 }
      - { series: 'varve_request_errors_total{job="varve",instance="a",api="Fetch",code="UNKNOWN_SERVER_ERROR"}', values: 0 9x14 }
      - { series: 'varve_request_errors_total{job="varve",instance="b",api="Fetch",code="NOT_LEADER_OR_FOLLOWER"}', values: 0+99x15 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveRequestsFail",alertstate="firing",severity="warning",job="varve",instance="a",api="Fetch",code="KAFKA_STORAGE_ERROR"}' }

  - name: VarveDiskFilling
    interval: 1m
    input_series:
      - { series: 'varve_disk_pressure_level{job="varve",instance="a"}', values: 1 2x20 }
      - { series: 'varve_disk_pressure_level{job="healthy",instance="b"}', values: 1x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 3m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveDiskFilling",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveDiskFull
    interval: 1m
    input_series:
      - { series: 'varve_disk_pressure_level{job="varve",instance="a"}', values: 1 3x20 }
      - { series: 'varve_disk_pressure_level{job="healthy",instance="b"}', values: 1x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 0m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveDiskFull",alertstate="firing",severity="critical",job="varve",instance="a"}' }

  - name: VarveCertificateExpires
    interval: 1m
    input_series:
      - { series: 'varve_certificate_expiry_timestamp_seconds{job="varve",instance="a",listener="raft",kind="own"}', values: 2592300x10 }
      - { series: 'varve_certificate_expiry_timestamp_seconds{job="varve",instance="a",listener="raft",kind="authority"}', values: 99999999x10 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveCertificateExpires",alertstate="firing",severity="warning",job="varve",instance="a",listener="raft",kind="own"}' }

  - name: VarveArchiveLags
    interval: 1m
    input_series:
      - { series: 'varve_archive_lag_seconds{job="varve",instance="a",shard="1"}', values: 60 61x20 }
      - { series: 'varve_archive_lag_seconds{job="healthy",instance="b",shard="1"}', values: 60x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 2m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveArchiveLags",alertstate="firing",severity="critical",job="varve",instance="a",shard="1"}' }

  - name: VarveFloorStandsStill
    interval: 1m
    input_series:
      - { series: 'varve_archive_floor_lag_seconds{job="varve",instance="a",shard="1"}', values: 1200 1201x20 }
      - { series: 'varve_archive_floor_lag_seconds{job="healthy",instance="b",shard="1"}', values: 1200x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveFloorStandsStill",alertstate="firing",severity="warning",job="varve",instance="a",shard="1"}' }

  - name: VarveSegmentsDamaged
    interval: 1m
    input_series:
      - { series: 'varve_archive_damaged_segments{job="varve",instance="a",shard="1"}', values: 0 1x20 }
      - { series: 'varve_archive_damaged_segments{job="healthy",instance="b",shard="1"}', values: 0x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 0m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveSegmentsDamaged",alertstate="firing",severity="critical",job="varve",instance="a",shard="1"}' }

  - name: VarveAuditFindings
    interval: 1m
    input_series:
      - { series: 'varve_audit_findings{job="varve",instance="a",severity="corrupt"}', values: 0 1x5 }
      - { series: 'varve_audit_findings{job="healthy",instance="b",severity="warning"}', values: 3x6 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 0m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveAuditFindings",alertstate="firing",severity="critical",job="varve"}' }

  - name: VarveJobFailing
    interval: 1m
    input_series:
      - { series: 'varve_job_failing{job="varve",instance="a",exported_job="merger",shard="1"}', values: 0 1x20 }
      - { series: 'varve_job_failing{job="healthy",instance="b",exported_job="merger",shard="1"}', values: 0x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 3m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveJobFailing",alertstate="firing",severity="warning",job="varve",instance="a",exported_job="merger",shard="1"}' }

  - name: VarveBucketRequestsFail
    interval: 1m
    input_series:
      - { series: 'varve_bucket_requests_total{job="varve",instance="a",code="200"}', values: 0+80x15 }
      - { series: 'varve_bucket_requests_total{job="varve",instance="a",code="none"}', values: 0+20x15 }
      - { series: 'varve_bucket_requests_total{job="varve",instance="b",code="200"}', values: 0+60x15 }
      - { series: 'varve_bucket_requests_total{job="varve",instance="b",code="404"}', values: 0+35x15 }
      - { series: 'varve_bucket_requests_total{job="varve",instance="b",code="503"}', values: 0+5x15 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 9m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveBucketRequestsFail",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveJournalsWait
    interval: 1m
    input_series:
      - { series: 'varve_bucket_calls_refused_total{job="varve",instance="a",priority="journal"}', values: 0x4 1x5 }
      - { series: 'varve_bucket_calls_refused_total{job="varve",instance="a",priority="background"}', values: 0+1x10 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 4m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveJournalsWait",alertstate="firing",severity="warning",job="varve",instance="a",priority="journal"}' }

  - name: VarveObjectsUnlocked
    interval: 1m
    input_series:
      - { series: 'varve_bucket_objects_unlocked{job="varve",instance="a"}', values: 0 3x20 }
      - { series: 'varve_bucket_objects_unlocked{job="healthy",instance="b"}', values: 0x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveObjectsUnlocked",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveCopyBehind
    interval: 1m
    input_series:
      - { series: 'varve_bucket_copy_lag_seconds{job="varve",instance="a"}', values: 300 301x20 }
      - { series: 'varve_bucket_copy_lag_seconds{job="healthy",instance="b"}', values: 300x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 10m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 11m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveCopyBehind",alertstate="firing",severity="warning",job="varve"}' }

  - name: VarveRehearsalFailed
    interval: 1m
    input_series:
      - { series: 'varve_rehearsal_passed{job="varve",instance="a"}', values: 1 0x20 }
      - { series: 'varve_rehearsal_passed{job="healthy",instance="b"}', values: 1x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 0m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveRehearsalFailed",alertstate="firing",severity="critical",job="varve"}' }

  - name: VarveLinkHasProblem
    interval: 1m
    input_series:
      - { series: 'varve_link_problems{job="varve",instance="a",link="l"}', values: 0 1x20 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveLinkHasProblem",alertstate="firing",severity="critical",job="varve",link="l"}' }

  - name: VarveLinkFallsBehind
    interval: 1m
    input_series:
      - { series: 'varve_link_lag_seconds{job="varve",instance="a",link="l"}', values: 300 301x20 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveLinkFallsBehind",alertstate="firing",severity="warning",job="varve",link="l"}' }

  - name: VarveMountFails
    interval: 1m
    input_series:
      - { series: 'varve_mounts_failing{job="varve",instance="a"}', values: 0 1x10 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveMountFails",alertstate="firing",severity="warning",job="varve",instance="a"}' }

  - name: VarveGroupFallsBehind
    interval: 1m
    input_series:
      - { series: 'varve_group_lag_seconds{job="varve",instance="a",group="g"}', values: 900 901x20 }
      - { series: 'varve_group_lag_seconds{job="healthy",instance="b",group="g"}', values: 900x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveGroupFallsBehind",alertstate="firing",severity="warning",job="varve",group="g"}' }

  - name: VarveGroupLosesRecords
    interval: 1m
    input_series:
      - { series: 'varve_group_retention_left_seconds{job="varve",instance="a",group="g"}', values: 3600 3599x20 }
      - { series: 'varve_group_retention_left_seconds{job="healthy",instance="b",group="g"}', values: 3600x21 }
      - { series: 'varve_ready{job="varve",instance="b"}', values: 1x30 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 5m, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveGroupLosesRecords",alertstate="firing",severity="critical",job="varve",group="g"}' }

  - name: a Prometheus that has never reached a broker
    interval: 1m
    input_series:
      - { series: 'up{job="varve",instance="a"}', values: 0x10 }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - { value: 1, labels: 'ALERTS{alertname="VarveNoMetrics",alertstate="firing",severity="critical"}' }
