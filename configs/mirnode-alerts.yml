# Prometheus alert rules for a node. When an alert fires, `mir status` says what to do.
# The scrape job must be named mirnode. If yours has another name, change it in MirDown, or that alert never fires.
groups:
  - name: mirnode
    rules:
      - alert: MirDown
        expr: up{job="mirnode"} == 0
        for: 2m
        annotations: {summary: "The node does not answer"}
      - alert: MirStorageBudgetUsedUp
        expr: mir_budget_strangers_bytes > 0.75 * (mir_budget_strangers_limit_bytes > 0)
        for: 15m
        annotations: {summary: "Strangers have used most of today's storage budget; mir status shows who"}

      # These rules watch the traffic. Adjust their thresholds to what your users expect.
      # The count of failures leaves out what a shop has to cure itself, such as a key that has vanished from its DNS.
      - alert: MirErrors
        expr: >-
          rate(mir_http_failures_total[5m])
          > 0.01 * sum without (method, route, status) (rate(mir_http_requests_total[5m]))
        for: 10m
        annotations: {summary: "The node fails more than 1 % of its requests; its log says why"}
      - alert: MirSlow
        expr: >-
          histogram_quantile(0.95, rate(mir_http_request_duration_seconds_bucket{
          route=~"(/v1)?/(events|resolve)|/history|/claims|/assertions|/assertions/lookup"}[5m])) > 1
        for: 10m
        annotations: {summary: "More than 5 % of the requests to {{ $labels.route }} take over a second"}
      - alert: MirEventsRefused
        expr: >-
          sum without (outcome) (rate(mir_events_total{outcome=~"refused|waiting|failed"}[10m]))
          > 0.1 * sum without (outcome) (rate(mir_events_total[10m]))
        for: 15m
        annotations: {summary: "More than 10 % of the shops' events are refused; mir admin audit tail shows whose"}
      - alert: MirWebhooksFailing
        expr: mir_webhooks{state="failing"} > 0
        for: 30m
        annotations: {summary: "Events cannot be delivered to some webhooks"}

      # The other rules follow the node's own list, which /manual/reference/problems explains. The node has already
      # waited for each trouble to pass, and each problem fires exactly one alert.
      - alert: MirNotReady
        expr: mir_problem{name=~"database|resolver|key-revoked|not-ready"} == 1
        for: 2m
        annotations: {summary: "The node cannot accept new records ({{ $labels.name }})"}
      - alert: MirReadOnly
        expr: mir_problem{name="read-only"} == 1
        for: 2m
        annotations: {summary: "The store cannot write"}
      - alert: MirDamage
        expr: mir_problem{name="damage"} == 1
        for: 2m
        annotations: {summary: "The node's data has damage"}
      - alert: MirDiskLow
        expr: mir_problem{name=~"disk-full|disk-low"} == 1
        for: 2m
        annotations: {summary: "Little or none of the disk is free"}
      - alert: MirDiskFilling
        expr: mir_problem{name="disk-filling"} == 1
        for: 2m
        annotations: {summary: "The node will refuse strangers within a week, because its disk is filling up"}
      - alert: MirCertificateEnds
        expr: mir_problem{name=~"no-certificate|certificate-expiring"} == 1
        for: 2m
        annotations: {summary: "The certificate is missing, has expired, or expires soon"}
      - alert: MirNoBackup
        expr: mir_problem{name=~"backup-failed|backup-overdue"} == 1
        for: 2m
        annotations: {summary: "The scheduled backup has failed, or is overdue"}
      - alert: MirRevocationsFileFailing
        expr: mir_problem{name="revocations-file"} == 1
        for: 2m
        annotations: {summary: "The revocations file cannot be written, so a restore could undo them"}
      - alert: MirRestoreUnreviewed
        expr: mir_problem{name="restore-unreviewed"} == 1
        for: 2m
        annotations: {summary: "The data was restored, and nobody has reviewed what that undid"}
      - alert: MirMailFailing
        expr: mir_problem{name="mail"} == 1
        for: 2m
        annotations: {summary: "Log-in links and security alerts cannot be sent"}
      - alert: MirPeerAway
        expr: mir_problem{name=~"peer-not-found|peer-silent"} == 1
        for: 2m
        annotations: {summary: "A named peer does not answer; mir status says which"}
      - alert: MirCoverageIncomplete
        expr: mir_problem{name=~"cut-off|incomplete"} == 1
        for: 2m
        annotations: {summary: "This node is cut off or lacks records, and its answers say so"}
      - alert: MirLogFrozen
        expr: mir_problem{name="fork"} == 1
        for: 2m
        annotations: {summary: "Answers are partial, because a log has shown two histories; mir status says which"}
      - alert: MirUnpublished
        expr: mir_problem{name="unpublished"} == 1
        for: 2m
        annotations: {summary: "No peer has the node's newest records; mir status says why"}
      - alert: MirWitnessAlarm
        expr: mir_problem{name="witness-alarm"} == 1
        for: 2m
        annotations: {summary: "A witness has cosigned more than the log holds, or another history"}
      - alert: MirWitnessFailing
        expr: mir_problem{name="witness-failing"} == 1
        for: 2m
        annotations: {summary: "A witness has not cosigned the log for an hour"}
      # A node that keeps crashing misses scrapes, and each gap would otherwise begin the two minutes again.
      - alert: MirCrashes
        expr: last_over_time(mir_problem{name="crashes"}[5m]) == 1
        for: 2m
        annotations: {summary: "The node keeps crashing"}
      # If you give another problem a rule of its own, add its name here.
      - alert: MirProblem
        expr: mir_problem{name!~"database|resolver|key-revoked|not-ready|read-only|damage|disk-full|disk-low|disk-filling|no-certificate|certificate-expiring|backup-failed|backup-overdue|revocations-file|restore-unreviewed|mail|peer-not-found|peer-silent|cut-off|incomplete|fork|unpublished|witness-alarm|witness-failing|crashes"} == 1
        for: 2m
        annotations: {summary: "The node has the problem {{ $labels.name }}; mir status says what to do"}
