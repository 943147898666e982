# SPDX-License-Identifier: Apache-2.0
#
# Alert rules for Prometheus: see docs/alerts.md. The labels job and namespace tell clusters apart.
# Each rule has a test in deploy/prometheus.
groups:
  - name: varve-cluster
    rules:
      # A target is a broker if it has shown varve_ready within a day.
      - alert: VarveBrokerDown
        expr: up == 0 and on (job, instance) last_over_time(varve_ready[1d])
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Broker {{ $labels.instance }} gives no metrics."
          remedy: "Run `varve cluster health`. Start the broker again, or replace it."
          docs: docs/brokers.md#replace-a-broker
      - alert: VarveNoMetrics
        expr: >-
          count by (job, namespace) (last_over_time(varve_ready[1d])) unless count by (job, namespace) (varve_ready)
          or on () absent(varve_ready)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "No broker of a cluster gives metrics, so no other alert can fire."
          remedy: "Run `varve cluster health`. If it is healthy, check the target in Prometheus and http.anonymous."
          docs: docs/monitoring.md#scrape-the-brokers
      - alert: VarveBrokerNotReady
        expr: varve_ready == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Broker {{ $labels.instance }} runs, but serves no clients."
          remedy: "Ask it for /health/ready, which gives the reason, and run `varve cluster health`."
          docs: docs/brokers.md#start-after-a-power-cut
      - alert: VarveBrokerSilent
        expr: max by (job, namespace) (varve_cluster_brokers_silent) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} brokers do not answer the controller."
          remedy: "`varve cluster health` names them. Start them, or give one up with `varve cluster replace ID`."
          docs: docs/brokers.md#replace-a-broker
      - alert: VarveNoController
        expr: sum by (job, namespace) (varve_controller_active) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No broker that gives metrics is the controller."
          remedy: "Run `varve cluster health`, and start brokers until a majority runs."
          docs: docs/lost-disks.md#the-metadata-shard
      - alert: VarveShardWithoutLeader
        expr: max by (job, namespace) (varve_cluster_shards_without_leader) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} shards take no writes."
          remedy: "`varve cluster health` names them. Start their brokers. If the disks are lost, see `varve cluster rebuild-shard SHARD --dry-run`."
          docs: docs/lost-disks.md#most-replicas-are-lost
      - alert: VarveShardUnderReplicated
        expr: max by (job, namespace) (varve_cluster_shards_under_replicated) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} shards lack a replica: one more failure may stop writes."
          remedy: "`varve cluster health` names the brokers. Restart no other broker until it exits with 0."
          docs: docs/brokers.md#replace-a-broker
      - alert: VarveReplicaDiverged
        expr: varve_replicas_diverged > 0
        labels: { severity: critical }
        annotations:
          summary: "A replica on {{ $labels.instance }} had committed entries that its leader lacks: acknowledged records may be lost."
          remedy: "`varve cluster health` names the shard, and says whether the replica was rebuilt. Keep the logs of all brokers."
          docs: docs/lost-disks.md#a-replica-differs-from-its-leader
      # Only errors that are the broker's fault, and only when they go on.
      - alert: VarveRequestsFail
        expr: rate(varve_request_errors_total{code=~"UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Broker {{ $labels.instance }} keeps answering {{ $labels.api }} with {{ $labels.code }}."
          remedy: "The broker's log has the cause. `varve cluster health` names a full disk or a bucket that fails."
          docs: docs/full-disk.md#a-disk-is-full-or-the-bucket-is-unavailable
      - alert: VarveDiskFilling
        expr: varve_disk_pressure_level == 2
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The disk of broker {{ $labels.instance }} is nearly full: producers may be slowed down."
          remedy: "If `varve archive status` shows an error, bring the bucket back. Otherwise enlarge the disk."
          docs: docs/full-disk.md#a-disk-is-full-or-the-bucket-is-unavailable
      - alert: VarveDiskFull
        expr: varve_disk_pressure_level >= 3
        labels: { severity: critical }
        annotations:
          summary: "The disk of broker {{ $labels.instance }} is full: producers are refused."
          remedy: "If `varve archive status` shows an error, bring the bucket back. Otherwise enlarge the disk. Delete no files."
          docs: docs/full-disk.md#a-disk-is-full-or-the-bucket-is-unavailable
      - alert: VarveCertificateExpires
        expr: varve_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A certificate ({{ $labels.kind }}) of listener {{ $labels.listener }} on broker {{ $labels.instance }} expires within 30 days."
          remedy: "Renew it, for example with `varve cert broker NAME --host HOST`. No restart is needed."
          docs: docs/certificates.md#renew-certificates

  - name: varve-bucket
    rules:
      - alert: VarveArchiveLags
        expr: varve_archive_lag_seconds > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Shard {{ $labels.shard }}: a disaster would now cost the last {{ $value | humanizeDuration }}."
          remedy: "`varve archive status` shows the error or a pause. `varve bucket verify-access --bucket URL` tries the bucket."
          docs: docs/full-disk.md#a-disk-is-full-or-the-bucket-is-unavailable
      - alert: VarveFloorStandsStill
        expr: varve_archive_floor_lag_seconds > 1200
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Shard {{ $labels.shard }}: local files cannot be freed, so the disk will fill up."
          remedy: "`varve archive status` shows the last error of each job."
          docs: docs/full-disk.md#local-files-are-not-freed
      - alert: VarveSegmentsDamaged
        expr: varve_archive_damaged_segments > 0
        labels: { severity: critical }
        annotations:
          summary: "Shard {{ $labels.shard }}: {{ $value }} segments in the bucket are damaged or gone."
          remedy: "`varve audit --level bytes --bucket URL` names all damage. `varve bucket repair --bucket URL` says what can come back."
          docs: docs/repair-bucket.md#repair-the-bucket
      - alert: VarveAuditFindings
        expr: max by (job, namespace) (varve_audit_findings{severity=~"lost|corrupt"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "The last audit found objects of the bucket lost or corrupt."
          remedy: "The console's bucket page lists them. `varve bucket repair --bucket URL` says what can come back. Then audit again."
          docs: docs/reference/findings.md#reference-findings
      # Prometheus keeps the label job for itself, and renames the broker's to exported_job.
      - alert: VarveJobFailing
        expr: varve_job_failing > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Job {{ $labels.exported_job }} on broker {{ $labels.instance }} has stopped or keeps failing."
          remedy: "`varve cluster health` shows its error."
          docs: docs/troubleshooting.md#failing-jobs
      - alert: VarveBucketRequestsFail
        expr: >-
          sum by (job, namespace, instance) (rate(varve_bucket_requests_total{code=~"5..|429|none"}[5m]))
          / sum by (job, namespace, instance) (rate(varve_bucket_requests_total[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests of broker {{ $labels.instance }} to the bucket fail."
          remedy: "Run `varve bucket verify-access --bucket URL`. If the store throttles, lower object-store.requests-per-second."
          docs: docs/reference/object-stores.md#load-on-the-store
      - alert: VarveJournalsWait
        expr: increase(varve_bucket_calls_refused_total{priority="journal"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Journals of broker {{ $labels.instance }} waited more than 30 s for their turn at the bucket."
          remedy: "Watch the lag in `varve archive status`. Raise the limits of requests and bytes if the store can take more."
          docs: docs/reference/object-stores.md#load-on-the-store
      - alert: VarveObjectsUnlocked
        expr: varve_bucket_objects_unlocked > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The locks of {{ $value }} objects have ended: they can be destroyed."
          remedy: "The controller's log says why locks are not extended. `varve bucket verify-access --bucket URL` tries the credentials."
          docs: docs/reference/object-stores.md#versions-and-locks

  - name: varve-recovery
    rules:
      - alert: VarveCopyBehind
        expr: max by (job, namespace) (varve_bucket_copy_lag_seconds) > 300
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The second bucket is more than 5 minutes behind."
          remedy: "Run `varve cluster health`, and read the controller's log."
          docs: docs/second-site.md#as-a-job-of-the-cluster
      - alert: VarveRehearsalFailed
        expr: min by (job, namespace) (varve_rehearsal_passed) == 0
        labels: { severity: critical }
        annotations:
          summary: "The last rehearsal of a restore failed."
          remedy: "Read the controller's log, or run `varve recover rehearse --bucket URL`."
          docs: docs/rehearse.md#on-a-schedule
      # For one rehearsal a day.
      - alert: VarveRehearsalOverdue
        expr: time() - (max by (job, namespace) (varve_rehearsal_last_success_timestamp_seconds) > 0) > 26 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "No rehearsal of a restore has passed for {{ $value | humanizeDuration }}."
          remedy: "Check rehearse.cron on all brokers, and run `varve recover rehearse --bucket URL`."
          docs: docs/rehearse.md#on-a-schedule
      - alert: VarveNeverRehearsed
        expr: max by (job, namespace) (varve_rehearsal_last_success_timestamp_seconds) == 0
        for: 26h
        labels: { severity: info }
        annotations:
          summary: "No scheduled rehearsal has ever shown that this cluster can be restored."
          remedy: "Set rehearse.cron on all brokers. `varve recover rehearse --bucket URL` tries it now."
          docs: docs/rehearse.md#on-a-schedule

  - name: varve-links
    rules:
      - alert: VarveLinkHasProblem
        expr: max by (job, namespace, link) (varve_link_problems) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Link {{ $labels.link }} does not copy all that its source has."
          remedy: "`varve link status` names each problem, and what to do."
          docs: docs/reference/links.md#problems
      - alert: VarveLinkFallsBehind
        expr: max by (job, namespace, link) (varve_link_lag_seconds) > 300
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Link {{ $labels.link }} is {{ $value | humanizeDuration }} behind."
          remedy: "`varve link status` shows the topics, and whether the link is paused. Keep the source's retention above the lag."
          docs: docs/reference/links.md#lag
      - alert: VarveMountFails
        expr: varve_mounts_failing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A mounted topic on {{ $labels.instance }} does not follow its writer."
          remedy: "`varve mounts` names the topic and the cause."
          docs: docs/mounts.md#what-happens-at-the-writer

  - name: varve-groups
    rules:
      - alert: VarveGroupFallsBehind
        expr: max by (job, namespace, group) (varve_group_lag_seconds) > 900
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind."
          remedy: "`varve group describe GROUP` shows members and partitions. Start or add consumers, or delete a group that is not used."
          docs: docs/groups.md#lag-of-groups
      - alert: VarveGroupLosesRecords
        expr: min by (job, namespace, group) (varve_group_retention_left_seconds) < 3600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Within an hour, retention deletes records that group {{ $labels.group }} has not read."
          remedy: "`varve group describe GROUP` names the topics. Gain time with `varve topic alter TOPIC --config retention.ms=MS`."
          docs: docs/groups.md#lag-of-groups
