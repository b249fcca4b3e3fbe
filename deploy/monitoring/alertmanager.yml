# An example of alert routing. Put yours in /etc/prometheus/alertmanager.yml or, with Compose, beside .env. Pages go
# to Telegram and email immediately; tickets go to email only.
global:
  smtp_smarthost: mail.example.org:587
  smtp_from: coursegate@example.org
  smtp_auth_username: coursegate
  smtp_auth_password: the mail server's

route:
  receiver: by mail
  group_by: [alertname]
  group_wait: 10s
  group_interval: 5m
  repeat_interval: 24h
  routes:
    - matchers: [severity="page"]
      receiver: at once
      repeat_interval: 2h

receivers:
  - name: by mail
    email_configs: [&mail {to: operators@example.org, send_resolved: true}]
  - name: at once
    email_configs: [*mail]
    telegram_configs:
      # Use a separate bot, which must work when ours does not. chat_id is the operators' group.
      - bot_token: 1234567890:the-token-from-BotFather
        chat_id: -1001234567890
        parse_mode: ""
        message: |-
          {{ range .Alerts }}{{ if eq .Status "firing" }}🔴{{ else }}🟢 over:{{ end }} {{ .Annotations.summary }}
          {{ .Annotations.runbook }}
          {{ end }}

# Suppress alerts that are consequences of another alert.
inhibit_rules:
  - source_matchers: ['alertname=~"DatabaseDown|BrokerBlocked"']
    target_matchers: ['alertname=~"DaemonNotReady|OutboxDelayed|GrantsDelayed|SweepsLate|BotLagging|SiteErrorRateHigh"']
  - source_matchers: ['alertname="ProviderCircuitOpen"', 'host="boomstream.com"']
    target_matchers: ['alertname="GrantsDelayed"']
  - source_matchers: ['alertname="ProviderCircuitOpen"', 'host="stepik.org"']
    target_matchers: ['alertname="SweepsLate"']
  - source_matchers: ['alertname="ProviderCircuitOpen"', 'host="api.telegram.org"']
    target_matchers: ['alertname="BotLagging"']
  - source_matchers: ['alertname="DaemonDown"']
    target_matchers: ['alertname=~"DaemonNotReady|DaemonRestarts|OutboxDelayed"']
    equal: [daemon]
