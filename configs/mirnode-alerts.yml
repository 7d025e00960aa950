# Prometheus alert rules for a node. When an alert fires, `mir status` says what to do.
# The scrape job must be named mirnode. If yours has another name, change it in MirDown, or that alert never fires.
groups:
  - name: mirnode
    rules:
      - alert: MirDown
        expr: up{job="mirnode"} == 0
        for: 2m
        annotations: {summary: "The node does not answer"}
      - alert: MirNotReady
        expr: mir_ready == 0
        for: 5m
        annotations: {summary: "The node is not accepting claims"}
      - alert: MirReadOnly
        expr: mir_store_read_only == 1
        for: 1m
        annotations: {summary: "The store cannot write"}
      - alert: MirLogFrozen
        expr: mir_log_frozen == 1
        for: 0m
        annotations: {summary: "{{ $labels.origin }} showed two histories"}
      - alert: MirDamage
        expr: mir_store_damaged_records > 0 or mir_scrub_damage > 0
        for: 1h
        annotations: {summary: "The node's data has damage"}
      - alert: MirDiskLow
        expr: mir_disk_free_bytes < 0.1 * mir_disk_bytes
        for: 15m
        annotations: {summary: "Less than a tenth of the disk is free"}
      - alert: MirDiskFilling
        expr: mir_disk_days_left < 7
        for: 1h
        annotations: {summary: "The node will refuse strangers within a week, because its disk is filling up"}
      - alert: MirStorageBudgetUsedUp
        expr: mir_budget_strangers_bytes > 0.75 * (mir_budget_strangers_limit_bytes > 0)
        for: 15m
        annotations: {summary: "Strangers have used most of today's storage budget; mir status shows who"}
      - alert: MirCertificateEnds
        expr: >-
          (mir_certificate_end_timestamp_seconds > 0) - time() <
          clamp_max((mir_certificate_end_timestamp_seconds - mir_certificate_start_timestamp_seconds) / 6, 14 * 86400)
        for: 1h
        annotations: {summary: "The certificate expires soon, and its renewal is overdue"}
      - alert: MirNoBackup
        expr: time() - mir_backup_timestamp_seconds > 2 * 86400
        for: 1h
        annotations: {summary: "There has been no backup in the last two days"}
      - alert: MirPeerAway
        expr: mir_peer_failures > 0 or mir_peer_lag_seconds > 600
        for: 30m
        annotations: {summary: "The mirror of {{ $labels.peer }} is falling behind"}
      - alert: MirCoverageIncomplete
        expr: mir_coverage_out_of_date == 1
        for: 15m
        annotations: {summary: "This node is cut off or lacks records, and its answers say so"}
      - alert: MirMailFailing
        expr: mir_mail_failing == 1
        for: 15m
        annotations: {summary: "Log-in links and security alerts cannot be sent"}
      - alert: MirRevocationsFileFailing
        expr: mir_revocations_file_failing == 1
        for: 5m
        annotations: {summary: "The revocations file cannot be written, so a restore could undo them"}
      - alert: MirUnpublished
        expr: mir_unpublished_records > 0
        for: 15m
        annotations: {summary: "No peer has the node's newest records; mir status says why"}
      - alert: MirWitnessAlarm
        expr: mir_witness_alarms > 0
        annotations: {summary: "A witness has cosigned more than the log holds, or another history"}
      - alert: MirWitnessFailing
        expr: mir_witnesses_failing > 0
        for: 1h
        annotations: {summary: "A witness has not cosigned the log for an hour"}
      - alert: MirRestoreUnreviewed
        expr: mir_restore_unreviewed == 1
        for: 15m
        annotations: {summary: "The data was restored, and nobody has reviewed what that undid"}
      # This covers every problem in /manual/reference/problems that has no rule above. The node has already waited for it to pass.
      - alert: MirProblem
        expr: mir_problem{name!~"not-ready|read-only|disk-low|disk-filling|certificate-expiring|mail|revocations-file|unpublished|witness-alarm|witness-failing|restore-unreviewed|cut-off|incomplete|fork"} == 1
        for: 2m
        annotations: {summary: "The node has the problem {{ $labels.name }}; mir status says what to do"}
