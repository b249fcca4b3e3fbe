# promtool test rules alerts.test.yml: for each alert a moment at which it fires, and one at which it must not.
# tests/lint/monitoring finds untested alerts.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: no alert fires in a healthy system
    interval: 1m
    input_series:
      - {series: 'up{job="coursegate",daemon="billing",instance="a"}', values: '1x90'}
      - {series: 'up{job="coursegate",daemon="billing",instance="b"}', values: '1x9 0x80'} # the other one does its work
      - {series: 'up{job="coursegate",daemon="old"}', values: '1x5 stale _x90'}
      - {series: 'coursegate_ready{daemon="billing",instance="a"}', values: '0 1x90'}
      - {series: 'coursegate_grants_oldest_seconds', values: '3 60 119x90'}
      - {series: 'coursegate_upstream_circuit{host="stepik.org"}', values: '0 0 2 1 0x90'}
      - {series: 'coursegate_upstream_circuit{host="webhooks"}', values: '2x90'}
      - {series: 'coursegate_telegram_oldest_message_seconds{priority="broadcast"}', values: '9000x90'}
      - {series: 'coursegate_queue_ready{queue="coursegate.billing.sales"}', values: '10000x90'}
      - {series: 'coursegate_queue_ready{queue="coursegate.billing.sales.dead"}', values: '0x90'}
      - {series: 'coursegate_queue_ready{queue="coursegate.unrouted"}', values: '0 5 5 0x90'}
      - {series: 'coursegate_emails_total{outcome="later"}', values: '0+1x90'}
      - {series: 'coursegate_http_requests_seconds_count{server="api",status="200"}', values: '0 1x90'}
      - {series: 'coursegate_http_requests_seconds_count{server="api",status="500"}', values: '0x9 1 2 3x90'}
      - {series: 'coursegate_emails_total{outcome="accepted"}', values: '0+1x90'}
      - {series: 'coursegate_boomstream_writes_paused', values: '1x90'}
      - {series: 'node_filesystem_avail_bytes{mountpoint="/",fstype="ext4"}', values: '24x90'}
      - {series: 'node_filesystem_size_bytes{mountpoint="/",fstype="ext4"}', values: '100x90'}
      - {series: 'node_filesystem_avail_bytes{mountpoint="/run",fstype="tmpfs"}', values: '0x90'}
      - {series: 'node_filesystem_size_bytes{mountpoint="/run",fstype="tmpfs"}', values: '100x90'}
      - {series: 'probe_ssl_earliest_cert_expiry{job="site"}', values: '1728000x90'} # twenty days
    promql_expr_test:
      - {eval_time: 4m, expr: &ringing 'count by (alertname) (ALERTS{alertstate="firing"})'}
      - {eval_time: 70m, expr: *ringing}

  - name: a disabled module is not missed, but an enabled one that never started is
    interval: 1m
    input_series:
      - {series: 'up{job="coursegate",daemon="web-gateway"}', values: '1x20'}
      - {series: 'up{job="coursegate",daemon="billing"}', values: '1x2 stale'}
      - {series: 'coursegate_module_enabled{daemon="web-gateway",module="billing"}', values: '1x2 0x18'}
      - {series: 'coursegate_module_enabled{daemon="web-gateway",module="rewards"}', values: '0x10 1x10'}
    promql_expr_test:
      - {eval_time: 9m, expr: *ringing}
      - {eval_time: 13m, expr: 'count by (alertname, daemon) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{alertname="DaemonDown",daemon="rewards"}', value: 1}]}

  - name: a daemon was not restarted after a module was enabled
    interval: 1m
    input_series:
      - {series: 'up{job="coursegate",daemon="billing"}', values: '1x20'}
      - {series: 'coursegate_module_enabled{daemon="billing",module="billing"}', values: '1x20'}
      - {series: 'coursegate_module_enabled{daemon="web-gateway",module="billing"}', values: '0x20'}
    promql_expr_test:
      - {eval_time: 10m, expr: *ringing}
      - {eval_time: 16m, expr: *ringing, exp_samples: [{labels: '{alertname="ModulesDiffer"}', value: 1}]}

  - name: a video does not unlock
    interval: 1m
    input_series: [{series: 'coursegate_grants_oldest_seconds', values: '0 60 121x9'}]
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - {eval_time: 3m, expr: *ringing, exp_samples: [{labels: '{alertname="GrantsDelayed"}', value: 1}]}

  - name: the canary finds Boomstream down
    interval: 1m
    input_series:
      - {series: 'coursegate_canary_broken{component="boomstream"}', values: '0 1x9'}
      - {series: 'coursegate_canary_broken{component="stepik"}', values: '0x9'}
    promql_expr_test:
      - {eval_time: 0m, expr: *ringing}
      - {eval_time: 1m, expr: *ringing, exp_samples: [{labels: '{alertname="CanaryBroken"}', value: 1}]}

  - name: videos unlock late, then on time again
    interval: 1m
    input_series:
      - {series: 'coursegate_access_videos_total{course="1"}', values: '0+1x200'}
      - {series: 'coursegate_access_late_total{course="1"}', values: '0x60 0+1x40 40x100'}
    promql_expr_test:
      - {eval_time: 65m, expr: *ringing}
      - {eval_time: 95m, expr: *ringing, exp_samples: [{labels: '{alertname="VideosLate"}', value: 1}]}
      - {eval_time: 170m, expr: *ringing}

  - name: two of three were late, which is too few to page
    interval: 1m
    input_series:
      - {series: 'coursegate_access_videos_total{course="1"}', values: '0x9 1 2 3x60'}
      - {series: 'coursegate_access_late_total{course="1"}', values: '0x9 1 2 2x60'}
    promql_expr_test:
      - {eval_time: 14m, expr: *ringing}

  - name: a pass got lost
    interval: 1m
    input_series: [{series: 'coursegate_remainder{queue="boomstream-grant.passes"}', values: '0 1 0 1x9'}]
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - {eval_time: 3m, expr: *ringing, exp_samples: [{labels: '{alertname="EventsLost"}', value: 1}]}

  - name: a daemon waits for its database, holding unacknowledged messages
    interval: 1m
    input_series:
      - {series: 'coursegate_remainder{queue="billing.sales"}', values: '1x9'}
      - {series: 'coursegate_consumer_paused', values: '1 1 0x9'}
    promql_expr_test:
      - {eval_time: 1m, expr: *ringing}
      - {eval_time: 3m, expr: *ringing, exp_samples: [{labels: '{alertname="EventsLost"}', value: 1}]}

  - name: the Stepik sync stops
    interval: 1m
    input_series: [{series: 'coursegate_stepik_sweep_overdue_seconds', values: '0+60x9'}]
    promql_expr_test:
      - {eval_time: 6m, expr: *ringing}
      - {eval_time: 7m, expr: *ringing, exp_samples: [{labels: '{alertname="SweepsLate"}', value: 1}]}

  - name: Boomstream is down, and occasional retries fail
    interval: 1m
    input_series:
      - {series: 'coursegate_upstream_circuit{host="boomstream.com"}', values: '0 2 1 2 2 1 2x9'}
      - {series: 'coursegate_upstream_seconds_count{host="boomstream.com",outcome="error"}', values: '0+1x15'}
      - {series: 'coursegate_upstream_circuit{host="accounts.google.com"}', values: '2x15'} # no requests to this host
      - {series: 'coursegate_upstream_seconds_count{host="accounts.google.com",outcome="error"}', values: '5x15'}
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - {eval_time: 5m, expr: *ringing, exp_samples: [{labels: '{alertname="ProviderCircuitOpen"}', value: 1}]}

  - name: the bot falls behind on replies, sending and polling
    interval: 1m
    input_series:
      - {series: 'coursegate_telegram_oldest_update_seconds', values: '0x9 61x5 0x20'}
      - {series: 'coursegate_telegram_oldest_message_seconds{priority="notice"}', values: '0x19 301x5 0x20'}
      - {series: 'coursegate_telegram_poll_age_seconds{bot="main"}', values: '0x29 121x5 0x20'}
    promql_expr_test:
      - {eval_time: 5m, expr: *ringing}
      - {eval_time: 12m, expr: *ringing, exp_samples: [{labels: '{alertname="BotLagging"}', value: 1}]}
      - {eval_time: 22m, expr: *ringing, exp_samples: [{labels: '{alertname="BotLagging"}', value: 1}]}
      - {eval_time: 32m, expr: *ringing, exp_samples: [{labels: '{alertname="BotLagging"}', value: 1}]}

  - name: emails wait for their budget
    interval: 1m
    input_series:
      - {series: 'coursegate_emails_deferred_total', values: '0x20 40x60'}
    promql_expr_test:
      - {eval_time: 20m, expr: *ringing}
      - {eval_time: 25m, expr: *ringing, exp_samples: [{labels: '{alertname="EmailBudgetUsed"}', value: 1}]}
      - {eval_time: 60m, expr: *ringing}

  - name: the site can't be reached, and its certificate is old
    interval: 1m
    input_series:
      - {series: 'probe_success{job="site",instance="https://a"}', values: '1 0x99'}
      - {series: 'probe_ssl_earliest_cert_expiry{job="site",instance="https://a"}', values: '864000x99'}
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - {eval_time: 3m, expr: *ringing, exp_samples: [{labels: '{alertname="SiteDown"}', value: 1}]}
      - eval_time: 61m
        expr: *ringing
        exp_samples: [{labels: '{alertname="SiteDown"}', value: 1}, {labels: '{alertname="TlsCertificateExpiring"}', value: 1}]

  - name: one page in ten fails
    interval: 1m
    input_series:
      - {series: 'coursegate_http_requests_seconds_count{server="api",status="200"}', values: '0+90x30'}
      - {series: 'coursegate_http_requests_seconds_count{server="api",status="500"}', values: '0x9 10+10x20'}
    promql_expr_test:
      - {eval_time: 9m, expr: *ringing}
      - {eval_time: 20m, expr: *ringing, exp_samples: [{labels: '{alertname="SiteErrorRateHigh"}', value: 1}]}

  - name: money
    interval: 1m
    input_series:
      - {series: 'coursegate_ledger_errors', values: '0 0 1x20'}
      - {series: 'coursegate_oldest_pending_payment_seconds{kind="refunds"}', values: '7200x20'}
      - {series: 'coursegate_oldest_pending_payment_seconds{kind="payments"}', values: '0+60x20'}
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - {eval_time: 3m, expr: *ringing, exp_samples: [{labels: '{alertname="LedgerUnbalanced"}', value: 1}]}
      - eval_time: 12m
        expr: *ringing
        exp_samples: [{labels: '{alertname="LedgerUnbalanced"}', value: 1}, {labels: '{alertname="PaymentsUnsettled"}', value: 1}]

  - name: a gift is unknown for a quarter of an hour, and then another for longer
    interval: 1m
    input_series:
      - {series: 'coursegate_gifts_unknown', values: '1x15 0x3 1x30'}
    promql_expr_test:
      - {eval_time: 15m, expr: *ringing}
      - {eval_time: 35m, expr: *ringing}
      - {eval_time: 42m, expr: *ringing, exp_samples: [{labels: '{alertname="GiftOutcomesUnknown"}', value: 1}]}

  - name: a container that dies has no address any more, a program that dies keeps it
    interval: 1m
    input_series:
      - {series: 'up{job="coursegate",daemon="billing"}', values: '1x5 stale _x90'}
      - {series: 'up{job="coursegate",daemon="monitor"}', values: '1x5 0x90'}
    promql_expr_test:
      - {eval_time: 6m, expr: *ringing}
      - {eval_time: 8m, expr: *ringing, exp_samples: [{labels: '{alertname="DaemonDown"}', value: 2}]}

  - name: a daemon can't work, and one dies again and again
    interval: 1m
    input_series:
      - {series: 'coursegate_ready{daemon="billing"}', values: '1 0x20'}
      - {series: 'process_start_time_seconds{job="coursegate",daemon="monitor"}', values: '1x9 2 3 4 5x20'}
    promql_expr_test:
      - {eval_time: 2m, expr: *ringing}
      - eval_time: 15m
        expr: *ringing
        exp_samples: [{labels: '{alertname="DaemonNotReady"}', value: 1}, {labels: '{alertname="DaemonRestarts"}', value: 1}]

  - name: events are stuck
    interval: 1m
    input_series:
      - {series: 'coursegate_outbox_oldest_seconds{daemon="billing"}', values: '0+30x20'}
      - {series: 'coursegate_queue_ready{queue="coursegate.billing.sales.dead"}', values: '0x9 1x20'}
      - {series: 'coursegate_queue_ready{queue="coursegate.unrouted",daemon="billing"}', values: '0x9 1x20'}
      - {series: 'coursegate_queue_ready{queue="coursegate.unrouted",daemon="monitor"}', values: '0x9 1x20'}
    promql_expr_test:
      - {eval_time: 3m, expr: *ringing}
      - {eval_time: 4m, expr: *ringing, exp_samples: [{labels: '{alertname="OutboxDelayed"}', value: 1}]}
      - eval_time: 12m
        expr: *ringing
        exp_samples: [{labels: '{alertname="OutboxDelayed"}', value: 1}, {labels: '{alertname="DeadLetters"}', value: 1}]
      - eval_time: 16m
        expr: *ringing
        exp_samples:
          - {labels: '{alertname="OutboxDelayed"}', value: 1}
          - {labels: '{alertname="DeadLetters"}', value: 1}
          - {labels: '{alertname="UnroutedEvents"}', value: 1}

  - name: nobody issues certificates
    interval: 1m
    input_series:
      - {series: 'coursegate_certificates_due_seconds', values: '0+60x10'}
    promql_expr_test:
      - {eval_time: 7m, expr: *ringing}
      - {eval_time: 9m, expr: *ringing, exp_samples: [{labels: '{alertname="CertificatesDelayed"}', value: 1}]}

  - name: a night without a backup, and one whose backup was broken
    interval: 1m
    input_series:
      - {series: 'coursegate_backup_age_seconds{kind="backup"}', values: '93000+60x60'}
      - {series: 'coursegate_backup_failed{kind="backup"}', values: '0x60'}
      - {series: 'coursegate_backup_age_seconds{kind="proof"}', values: '3600x60'}
      - {series: 'coursegate_backup_failed{kind="proof"}', values: '0x30 1x30'}
    promql_expr_test:
      - {eval_time: 15m, expr: *ringing}
      - {eval_time: 25m, expr: *ringing, exp_samples: [{labels: '{alertname="BackupOld"}', value: 1}]}
      - {eval_time: 45m, expr: *ringing, exp_samples: [{labels: '{alertname="BackupOld"}', value: 2}]}

  - name: the WAL archive fails for twenty minutes
    interval: 1m
    input_series:
      - {series: 'coursegate_backup_failed{kind="archive"}', values: '0x5 1x20 0x10'}
    promql_expr_test:
      - {eval_time: 9m, expr: *ringing}
      - {eval_time: 25m, expr: *ringing, exp_samples: [{labels: '{alertname="WalArchiveFailing"}', value: 1}]}
      - {eval_time: 30m, expr: *ringing}

  - name: no backups, then unverified backups, then verified ones
    interval: 1m
    input_series:
      - {series: 'up{job="coursegate",daemon="web-gateway"}', values: '1x3600'}
      - {series: 'coursegate_backup_age_seconds{kind="backup"}', values: '_x1800 60x1800'}
      - {series: 'coursegate_backup_age_seconds{kind="proof"}', values: '_x3500 60x100'}
    promql_expr_test:
      - {eval_time: 25h, expr: *ringing}
      - {eval_time: 27h, expr: &never 'count by (alertname, kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{alertname="BackupMissing",kind="backup"}', value: 1}]}
      - {eval_time: 31h, expr: *never}
      - {eval_time: 57h, expr: *never, exp_samples: [{labels: '{alertname="BackupMissing",kind="proof"}', value: 1}]}
      - {eval_time: 59h, expr: *never}

  - name: Prometheus has no daemon targets
    interval: 1m
    input_series:
      - {series: 'up{job="postgres"}', values: '1x60'}
      - {series: 'up{job="coursegate",daemon="billing"}', values: '_x40 1x20'}
    promql_expr_test:
      - {eval_time: 29m, expr: *ringing}
      - {eval_time: 31m, expr: *ringing, exp_samples: [{labels: '{alertname="DaemonsAbsent"}', value: 1}]}
      - {eval_time: 41m, expr: *ringing}

  - name: Boomstream writes stay paused
    interval: 1m
    input_series: [{series: 'coursegate_boomstream_writes_paused', values: '0x30 1x300'}]
    promql_expr_test:
      - {eval_time: 4h, expr: *ringing}
      - {eval_time: 5h, expr: *ringing, exp_samples: [{labels: '{alertname="WritesPaused"}', value: 1}]}

  - name: servers
    interval: 1m
    input_series:
      - {series: 'pg_up', values: '1 0x20'}
      - {series: 'pg_stat_activity_count{state="idle"}', values: '60x9 91x20'}
      - {series: 'pg_settings_max_connections', values: '100x30'}
      - {series: 'pg_locks_count{datname="coursegate",mode="accessexclusivelock"}', values: '0 1 0x5 1x20'}
      - {series: 'coursegate_amqp_blocked{role="publisher"}', values: '0x5 1x20'}
    promql_expr_test:
      - {eval_time: 1m, expr: *ringing}
      - {eval_time: 2m, expr: *ringing, exp_samples: [{labels: '{alertname="DatabaseDown"}', value: 1}]}
      - eval_time: 16m
        expr: *ringing
        exp_samples:
          - {labels: '{alertname="DatabaseDown"}', value: 1}
          - {labels: '{alertname="DatabaseConnectionsHigh"}', value: 1}
          - {labels: '{alertname="DatabaseLocked"}', value: 1}
          - {labels: '{alertname="BrokerBlocked"}', value: 1}

  - name: what buyers store
    interval: 1m
    input_series:
      - {series: 'coursegate_stored_bytes{kind="files",instance="a"}', values: '60x29 75x30'}
      - {series: 'coursegate_stored_bytes{kind="files",instance="b"}', values: '60x29 75x30'}
      - {series: 'coursegate_stored_bytes{kind="texts",instance="a"}', values: '10x60'}
      - {series: 'coursegate_stored_limit_bytes{instance="a"}', values: '100x60'}
    promql_expr_test:
      - {eval_time: 29m, expr: 'count by (alertname) (ALERTS{alertname="StorageFillingUp",alertstate="firing"})'}
      - eval_time: 45m
        expr: 'count by (alertname) (ALERTS{alertname="StorageFillingUp",alertstate="firing"})'
        exp_samples: [{labels: '{alertname="StorageFillingUp"}', value: 1}]

  - name: the database grows
    interval: 1m
    input_series:
      - {series: 'coursegate_database_bytes', values: '9000000000+25000000x120'}
    promql_expr_test:
      - {eval_time: 75m, expr: *ringing}
      - {eval_time: 100m, expr: *ringing, exp_samples: [{labels: '{alertname="DatabaseGrowingFast"}', value: 1}]}

  - name: the machine
    interval: 1m
    input_series:
      - {series: 'node_filesystem_avail_bytes{mountpoint="/",fstype="ext4"}', values: '24-0.1x200'}
      - {series: 'node_filesystem_size_bytes{mountpoint="/",fstype="ext4"}', values: '100x200'}
      - {series: 'node_memory_MemAvailable_bytes', values: '10x99 4x100'}
      - {series: 'node_memory_MemTotal_bytes', values: '100x200'}
      - {series: 'node_timex_sync_status', values: '1x99 0x100'}
      - {series: 'node_timex_maxerror_seconds', values: '16x200'}
      - {series: 'coursegate_api_keys_expiring', values: '0x99 1x100'}
      - {series: 'up{job="machine",instance="a"}', values: '1x99 0x100'}
      - {series: 'up{job="coursegate",daemon="billing"}', values: '1x200'}
    promql_expr_test:
      - {eval_time: 9m, expr: *ringing}
      - {eval_time: 30m, expr: *ringing, exp_samples: [{labels: '{alertname="DiskFillingUp"}', value: 1}]}
      - eval_time: 190m
        expr: *ringing
        exp_samples:
          - {labels: '{alertname="DiskFillingUp"}', value: 1}
          - {labels: '{alertname="MemoryLow"}', value: 1}
          - {labels: '{alertname="ClockSkew"}', value: 1}
          - {labels: '{alertname="ApiKeyExpiring"}', value: 1}
          - {labels: '{alertname="ExporterDown"}', value: 1}
