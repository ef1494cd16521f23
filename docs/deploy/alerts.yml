# Prometheus alert rules for Attestry. Add this file to rule_files, and name the scrape job "attestry".
groups:
  - name: attestry
    rules:
      - alert: AttestryDown
        expr: up{job="attestry"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer. Read its service log."

      - alert: AttestryNotReady
        expr: attestry_ready == 0
        for: 6m  # longer than any shutdown delay
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not ready. GET /health/ready gives the reason."

      - alert: AttestryLogStopped
        expr: attestry_log_stopped == 1
        labels: { severity: critical }
        annotations:
          summary: "The log has stopped on {{ $labels.instance }}. GET /health/live gives the reason."

      - alert: AttestryDependencyDown
        expr: attestry_dependency_up == 0 unless attestry_dependency_up{dependency="disk"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot use its {{ $labels.dependency }}. Its service log has the cause."

      - alert: AttestryDiskFull
        expr: attestry_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The data disk of {{ $labels.instance }} is full. Free space; no restart is needed."

      # An idle log commits nothing either, so this needs a batch that is waiting.
      - alert: AttestryAppendsStalled
        expr: >-
          attestry_batch_pending_entries > 0
          unless ignoring (outcome) increase(attestry_batches_total{outcome="committed"}[2m]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Entries are waiting on {{ $labels.instance }}, and none are committed. Check the database and the guard's disk."

      - alert: AttestryAppendsFailing
        expr: increase(attestry_batches_total{outcome="failed"}[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not commit a batch. Read its service log."

      - alert: AttestryCheckpointsStalled
        expr: attestry_checkpoint_waiting_entries > 0 and changes(attestry_checkpoint_timestamp_seconds[2m]) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} signs no checkpoint for new entries. Read its service log."

      - alert: AttestryWitnessConflict
        expr: attestry_witness_conflict == 1
        labels: { severity: critical }
        annotations:
          summary: "The witness {{ $labels.witness }} contradicts the log. See docs/operations/witnesses.md."

      # The value is 0 until the first backup.
      - alert: AttestryBackupOverdue
        expr: time() - max by (job) (attestry_backup_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "No backup has succeeded for over a day, so no expired keys were deleted either. See docs/operations/backup-and-restore.md."

      # A replica that fails raises AttestryDependencyDown. Remove this rule if you run SQLite without a replica on purpose.
      - alert: AttestryReplicaUnprotected
        expr: attestry_replica_state == 1 unless on (instance) (attestry_replica_state{state="ok"} == 1 or attestry_replica_state{state="failing"} == 1)
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The replica of {{ $labels.instance }} is {{ $labels.state }}, so losing the machine may lose data. Run attestry doctor."

      - alert: AttestryReplicaBehind
        expr: attestry_replica_lag_seconds > 5
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The replica of {{ $labels.instance }} is behind, and writes wait for it. Check its disk or bucket."

      - alert: AttestryErasuresStuck
        expr: max by (job) (attestry_erasure_waiting_seconds) > 900
        labels: { severity: critical }
        annotations:
          summary: "An erasure has waited for {{ $value | humanizeDuration }}. Check the key service, the vault and every node's service log."

      # Some jobs run on one node at a time, so the newest success of any node counts. The slowest runs hourly.
      - alert: AttestryJobStalled
        expr: time() - max by (job, name) (attestry_job_last_success_timestamp_seconds) > 2 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.name }} job has not succeeded on any node. Read the service log."

      - alert: AttestryJobFailing
        expr: increase(attestry_job_runs_total{outcome="failed"}[15m]) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.name }} job keeps failing on {{ $labels.instance }}. Read its service log."

      - alert: AttestryCasesOverdue
        expr: max by (job) (attestry_cases_overdue) > 0
        labels: { severity: warning }
        annotations:
          summary: "Open cases past a deadline: {{ $value }}. Tell the legal officers."

      - alert: AttestryMailFailed
        expr: increase(attestry_messages_total{channel="mail", outcome="failed"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gave up on an e-mail. Find it in the service log, and reach the recipient another way."

      # Retries are up to an hour apart. A single one leaves the window before the alert fires.
      - alert: AttestryMailDelayed
        expr: increase(attestry_messages_total{channel="mail", outcome="deferred"}[70m]) > 0
        for: 90m
        labels: { severity: warning }
        annotations:
          summary: "E-mail from {{ $labels.instance }} keeps being deferred. Check the mail server."

      - alert: AttestrySecurityEventsLost
        expr: increase(attestry_security_events_lost_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Security events could not be written. Check their file and its disk."
