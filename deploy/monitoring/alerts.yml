# Alert rules, tested by alerts.test.yml (tests/lint/monitoring).
#
# severity: page    users or payments are affected now, and someone must act
#           ticket  it can wait until tomorrow morning
#
# Each alert has a section in docs/operations/runbook.md. Transient problems and those that only an author can fix are
# not alerts; the bot notifies authors. Nor are the problems on Health (coursegate_problems), which administrators get
# as messages.
groups:
  - name: people
    rules:
      - alert: GrantsDelayed
        expr: max(coursegate_grants_oldest_seconds) > 120
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A lesson was passed {{ $value | humanizeDuration }} ago, and its video is still locked
          runbook: docs/operations/runbook.md#grantsdelayed
      - alert: CanaryBroken # monitor has tried it twice
        expr: max by (component) (coursegate_canary_broken) == 1
        labels: {severity: page}
        annotations:
          summary: The canary check from Stepik to an unlocked video is failing at {{ $labels.component }}
          runbook: docs/operations/runbook.md#canarybroken
      # The objective is that 95% of videos unlock within the target. Fires when the error budget burns at six times
      # the allowed rate, or at twice that rate for half a day. The second, short window clears the alert soon after
      # recovery.
      - alert: VideosLate
        expr: >-
          (sum(rate(coursegate_access_late_total[1h])) / sum(rate(coursegate_access_videos_total[1h])) > 6 * 0.05
          and sum(rate(coursegate_access_late_total[5m])) / sum(rate(coursegate_access_videos_total[5m])) > 6 * 0.05
          and sum(increase(coursegate_access_videos_total[1h])) > 10)
          or (sum(rate(coursegate_access_late_total[12h])) / sum(rate(coursegate_access_videos_total[12h])) > 2 * 0.05
          and sum(rate(coursegate_access_late_total[1h])) / sum(rate(coursegate_access_videos_total[1h])) > 2 * 0.05
          and sum(increase(coursegate_access_videos_total[12h])) > 50)
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of videos unlock later than the latency target"
          runbook: docs/operations/runbook.md#videoslate
      - alert: SweepsLate # sweeps normally run every five minutes; fires after ten
        expr: max(coursegate_stepik_sweep_overdue_seconds) > 300
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Stepik progress sync is overdue by {{ $value | humanizeDuration }}
          runbook: docs/operations/runbook.md#sweepslate
      - alert: ProviderCircuitOpen # the circuit closes for occasional trials, and keeps its state when there are no requests
        expr: >-
          max by (host) (max_over_time(coursegate_upstream_circuit{host!~"webhooks|.+-posters|.+-covers"}[1m]) == 2
          and on (instance, host) sum by (instance, host) (increase(coursegate_upstream_seconds_count[3m])) > 0)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.host }} is not responding"
          runbook: docs/operations/runbook.md#providercircuitopen
      - alert: BotLagging
        expr: >-
          max(coursegate_telegram_oldest_update_seconds) > 60
          or max(coursegate_telegram_oldest_message_seconds{priority!="broadcast"}) > 300
          or max by (bot) (coursegate_telegram_poll_age_seconds) > 120
        for: 1m
        labels: {severity: page}
        annotations:
          summary: The bot is {{ $value | humanizeDuration }} behind
          runbook: docs/operations/runbook.md#botlagging
      - alert: EmailBudgetUsed
        expr: sum(increase(coursegate_emails_deferred_total[30m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: Emails to unverified addresses are waiting, because their daily budget is used up
          runbook: docs/operations/runbook.md#emailbudgetused
      - alert: CertificatesDelayed
        expr: max(coursegate_certificates_due_seconds) > 300
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: A certificate has been waiting to be issued for {{ $value | humanizeDuration }}
          runbook: docs/operations/runbook.md#certificatesdelayed
      - alert: SiteDown
        expr: probe_success{job="site"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          runbook: docs/operations/runbook.md#sitedown
      - alert: SiteErrorRateHigh
        expr: >-
          sum(rate(coursegate_http_requests_seconds_count{server="api",status=~"5.."}[5m]))
          / sum(rate(coursegate_http_requests_seconds_count{server="api"}[5m])) > 0.05
          and sum(increase(coursegate_http_requests_seconds_count{server="api",status=~"5.."}[5m])) > 5
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The site returns a server error for {{ $value | humanizePercentage }} of requests
          runbook: docs/operations/runbook.md#siteerrorratehigh

  - name: money
    rules:
      - alert: LedgerUnbalanced
        expr: max(coursegate_ledger_errors) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Payments and ledger entries do not match for {{ $value }} orders
          runbook: docs/operations/runbook.md#ledgerunbalanced
      - alert: PaymentsUnsettled # refunds take a bank some hours
        expr: max(coursegate_oldest_pending_payment_seconds{kind="payments"}) > 600 or max(coursegate_oldest_pending_payment_seconds{kind="refunds"}) > 86400
        for: 1m
        labels: {severity: page}
        annotations:
          summary: A payment status has been unknown for {{ $value | humanizeDuration }}
          runbook: docs/operations/runbook.md#paymentsunsettled
      - alert: GiftOutcomesUnknown # the list of transactions settles a gift within 15 minutes
        expr: max(coursegate_gifts_unknown) > 0
        for: 20m
        labels: {severity: ticket}
        annotations:
          summary: The payment status of {{ $value }} Telegram gifts is unknown
          runbook: docs/operations/runbook.md#giftoutcomesunknown

  - name: daemons
    rules:
      - alert: DaemonDown # no instance responds; a daemon unseen for an hour is assumed to be removed on purpose
        # An enabled module is expected even if it has never run, and a disabled one is not expected.
        expr: >-
          group by (daemon) (last_over_time(up{job="coursegate"}[1h])
          or label_replace(max by (module) (coursegate_module_enabled) == 1, "daemon", "$1", "module", "(.+)"))
          unless on (daemon) (up{job="coursegate"} == 1
          or label_replace(max by (module) (coursegate_module_enabled) == 0, "daemon", "$1", "module", "(.+)"))
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} is down"
          runbook: docs/operations/runbook.md#daemondown
      - alert: DaemonsAbsent # without daemon targets, no daemon alert can fire
        expr: absent(up{job="coursegate"}) and on () count(up) > 0
        for: 30m
        labels: {severity: page}
        annotations:
          summary: Prometheus has no daemon targets
          runbook: docs/operations/runbook.md#daemonsabsent
      - alert: ModulesDiffer # they differ for a moment in each rolling restart
        expr: max by (module) (coursegate_module_enabled) != min by (module) (coursegate_module_enabled)
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: The {{ $labels.module }} module is enabled in some daemons and disabled in others
          runbook: docs/operations/runbook.md#modulesdiffer
      - alert: DaemonNotReady
        expr: max by (daemon) (coursegate_ready) == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.daemon }} is running but not ready"
          runbook: docs/operations/runbook.md#daemonnotready
      - alert: DaemonRestarts
        expr: sum by (daemon) (changes(process_start_time_seconds{job="coursegate"}[30m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.daemon }} restarted {{ $value }} times in 30 minutes"
          runbook: docs/operations/runbook.md#daemonrestarts
      - alert: OutboxDelayed
        expr: max by (daemon) (coursegate_outbox_oldest_seconds) > 60
        for: 1m
        labels: {severity: page}
        annotations:
          summary: An event of {{ $labels.daemon }} has waited {{ $value | humanizeDuration }} for the broker
          runbook: docs/operations/runbook.md#outboxdelayed
      - alert: DeadLetters
        expr: max by (queue) (coursegate_queue_ready{queue=~".+[.]dead"}) > 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.queue }} has {{ $value }} dead letters"
          runbook: docs/operations/runbook.md#deadletters
      - alert: UnroutedEvents # keep-queues brings them back within a minute
        expr: max(coursegate_queue_ready{queue=~".+[.]unrouted"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} events were not routed to any queue"
          runbook: docs/operations/runbook.md#unroutedevents
      - alert: WritesPaused
        expr: min_over_time(coursegate_boomstream_writes_paused[4h]) == 1 and coursegate_boomstream_writes_paused offset 4h == 1
        labels: {severity: ticket}
        annotations:
          summary: Boomstream writes have been paused for over four hours, so no videos are being unlocked
          runbook: docs/operations/runbook.md#writespaused

  - name: machine
    rules:
      - alert: DatabaseDown
        expr: pg_up == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: PostgreSQL is not responding
          runbook: docs/operations/runbook.md#databasedown
      - alert: DatabaseConnectionsHigh
        expr: sum(pg_stat_activity_count) / max(pg_settings_max_connections) > 0.9
        for: 5m
        labels: {severity: page}
        annotations:
          summary: PostgreSQL has {{ $value | humanizePercentage }} of its connections in use
          runbook: docs/operations/runbook.md#databaseconnectionshigh
      - alert: DatabaseLocked # migrations lock tables briefly
        expr: max by (datname) (pg_locks_count{mode="accessexclusivelock"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: A table lock in {{ $labels.datname }} is blocking other queries
          runbook: docs/operations/runbook.md#databaselocked
      - alert: BrokerBlocked
        expr: max(coursegate_amqp_blocked) == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: RabbitMQ is blocking publishers because memory or disk space is low
          runbook: docs/operations/runbook.md#brokerblocked
      - alert: DiskFillingUp
        expr: >-
          node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|squashfs|fuse.*"} / node_filesystem_size_bytes < 0.07
          or (node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|squashfs|fuse.*"} / node_filesystem_size_bytes < 0.25
          and predict_linear(node_filesystem_avail_bytes[3h], 12 * 3600) < 0)
        for: 20m # each night a backup is restored for some minutes
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.mountpoint }} has {{ $value | humanizePercentage }} free space left"
          runbook: docs/operations/runbook.md#diskfillingup
      - alert: StorageFillingUp
        expr: sum(max by (kind) (coursegate_stored_bytes)) / min(coursegate_stored_limit_bytes) > 0.8
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Buyers' files and texts use {{ $value | humanizePercentage }} of MAX_STORAGE_MB
          runbook: docs/operations/runbook.md#storagefillingup
      - alert: DatabaseGrowingFast # long before DiskFillingUp, and without an exporter on the database's machine
        expr: max(coursegate_database_bytes) - max(min_over_time(coursegate_database_bytes[6h])) > 2e9
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The database has grown by {{ $value | humanize }}B in six hours
          runbook: docs/operations/runbook.md#databasegrowingfast
      - alert: MemoryLow
        expr: node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes < 0.05
        for: 10m
        labels: {severity: page}
        annotations:
          summary: The host has {{ $value | humanizePercentage }} of its memory available
          runbook: docs/operations/runbook.md#memorylow
      - alert: ClockSkew # sign-ins and codes depend on it
        expr: min_over_time(node_timex_sync_status[10m]) == 0 and node_timex_maxerror_seconds >= 16
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: The system clock is not synchronized
          runbook: docs/operations/runbook.md#clockskew
      - alert: TlsCertificateExpiring # Caddy and certbot renew a month ahead
        expr: min by (instance) (probe_ssl_earliest_cert_expiry{job="site"}) - time() < 14 * 86400
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          runbook: docs/operations/runbook.md#tlscertificateexpiring
      - alert: WalArchiveFailing # the WAL that waits can fill the disk within a day
        expr: max(coursegate_backup_failed{kind="archive"}) == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Database changes are not being archived
          runbook: docs/operations/runbook.md#walarchivefailing
      - alert: BackupOld # a backup and a test restore run each night
        expr: >-
          max by (kind) (coursegate_backup_age_seconds{kind!="archive"}) > 26 * 3600
          or max by (kind) (coursegate_backup_failed{kind!="archive"}) == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ if eq $labels.kind "proof" }}The last backup has not been verified by a test restore{{ else }}There is no
            recent backup{{ end }}
          runbook: docs/operations/runbook.md#backupold
      - alert: BackupMissing # the age appears with the first try; a new installation has one night for it
        expr: absent(coursegate_backup_age_seconds{kind="backup"}) or on () absent(coursegate_backup_age_seconds{kind="proof"})
        for: 26h
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ if eq $labels.kind "proof" }}No backup has ever been verified by a test restore{{ else }}There has never
            been a backup{{ end }}
          runbook: docs/operations/runbook.md#backupmissing
      - alert: ApiKeyExpiring
        expr: max(coursegate_api_keys_expiring) > 0
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} API keys in daily use expire within three days"
          runbook: docs/operations/runbook.md#apikeyexpiring
      - alert: ExporterDown
        expr: up{job!="coursegate"} == 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: No metrics from {{ $labels.job }} ({{ $labels.instance }})
          runbook: docs/operations/runbook.md#exporterdown
  - name: lost
    interval: 5s # monitor has checked twice
    rules:
      - alert: EventsLost
        # while a daemon waits for PostgreSQL it holds messages that no queue shows
        expr: max by (queue) (coursegate_remainder) > 0 unless on () max(max_over_time(coursegate_consumer_paused[30s])) == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} events routed to {{ $labels.queue }} are neither processed nor queued"
          runbook: docs/operations/runbook.md#eventslost
