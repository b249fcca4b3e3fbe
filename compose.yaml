# docker compose up: the whole system with the sample course, the same as deploy/demo.
#
#   the site         http://127.0.0.1:8080        signed in by a link: docker compose exec demo coursegate-ctl link author@example.org
#                                                 (or ann@example.org, a student)
#   a live lesson    http://127.0.0.1:8080/live   signed in as ann@example.org
#   play a student   http://127.0.0.1:8090
#   API              http://127.0.0.1:8080/v1/…   (token: ADMIN_API_TOKEN below)
#   scale            docker compose up --scale stepik-sync=3 --scale edge=2
#   operate          docker compose exec demo coursegate-ctl status
#
# The passwords here are for a machine of your own: every port is published on loopback only. For a real course put your
# own values into a .env file (all of them have the form ${NAME:-…} or ${NAME-…}): SECRET_KEY, the passwords, ADMIN_API_TOKEN,
# MEDIA_TOKEN, GATEWAY_TOKEN_TELEGRAM_BOT (24 characters or more; the daemons refuse those that stand here), and
#
#   STEPIK_URL=https://stepik.org              STEPIK_COURSE_ID, STEPIK_CLIENT_ID, STEPIK_CLIENT_SECRET
#   STEPIK_REQUESTS_PER_SECOND=2 STEPIK_CONCURRENCY=2 STEPIK_SWEEP_SECONDS=0
#   BOOMSTREAM_URL=https://boomstream.com      BOOMSTREAM_API_KEY, BOOMSTREAM_SUBSCRIPTION
#   BOOMSTREAM_PLAY_URL=https://play.boomstream.com
#   BOOMSTREAM_REQUESTS_PER_SECOND=5 BOOMSTREAM_CONCURRENCY=4
#   TELEGRAM_API_URL=https://api.telegram.org  TELEGRAM_WEB_URL=https://web.telegram.org
#   TELEGRAM_BOT_TOKEN, TELEGRAM_BOT_USERNAME  (both empty: no bot)
#   MODEL_URL, MODEL_KEY, MODEL_NAME           (all empty: no model drafts posts), MODEL_PICTURE_NAME
#   APP_URL=https://…                          TRUSTED_PROXIES, behind a proxy
#
# (the budgets below are the sandbox's, far above what the real services should be asked), and start only what you need:
# docker compose up web-gateway stepik-sync boomstream-grant telegram-bot
#
# After a reboot everything comes back by itself, in any order: a daemon that finds no database or broker yet tries again. The sandbox
# begins anew, and the demo with new students.

x-common: &common
  image: coursegate:local
  build:
    context: .
    dockerfile: deploy/docker/Dockerfile
    network: host
  restart: unless-stopped
  # Our programs write nothing but to their database and broker, and need no rights of the system's.
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${PROGRAM_MEMORY:-1g}
  pids_limit: 256
  ulimits: {core: 0}

# stage and its nginx have a whole Debian, with ffmpeg, and share the folder of segments and recordings.
x-media: &media
  <<: *common
  image: coursegate-media:local
  build:
    context: .
    dockerfile: deploy/docker/Dockerfile
    target: media
    network: host
  volumes: ["media:/media"]

# Both begin as root, to give their volume to a user of their own.
x-server: &server
  cap_drop: [ALL]
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${SERVER_MEMORY:-2g}
  pids_limit: 1024
  ulimits: {core: 0}

# A server's health check tells `migrate` when to begin. Once it has passed, the next one rests for five minutes first, because each check
# costs the engine 150 ms of processor time. A server that fails meanwhile makes every daemon unhealthy.
x-server-check:
  times: &seldom {interval: 2s, timeout: 6m, start_period: 3m, retries: 3}
  script: &after_a_rest 'rm /dev/shm/healthy 2>/dev/null && sleep 300; eval "$$1" && touch /dev/shm/healthy'

# Written by deploy/docker/write-compose, until "by hand".
x-logins: &logins
  MIGRATE_DATABASE_URL: "postgresql://coursegate:${POSTGRES_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL: "amqp://coursegate_admin:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_BILLING: "postgresql://coursegate_billing:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_BILLING: "amqp://coursegate_billing:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_BOOMSTREAM_GRANT: "postgresql://coursegate_boomstream_grant:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_BOOMSTREAM_GRANT: "amqp://coursegate_boomstream_grant:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_BOX_OFFICE: "postgresql://coursegate_box_office:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_BOX_OFFICE: "amqp://coursegate_box_office:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_FULFILMENT: "postgresql://coursegate_fulfilment:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_FULFILMENT: "amqp://coursegate_fulfilment:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_GUEST_LIST: "postgresql://coursegate_guest_list:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_GUEST_LIST: "amqp://coursegate_guest_list:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_MONITOR: "postgresql://coursegate_monitor:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_MONITOR: "amqp://coursegate_monitor:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_PUBLISHER: "postgresql://coursegate_publisher:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_PUBLISHER: "amqp://coursegate_publisher:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_REWARDS: "postgresql://coursegate_rewards:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_REWARDS: "amqp://coursegate_rewards:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_STAGE: "postgresql://coursegate_stage:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_STAGE: "amqp://coursegate_stage:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_STEPIK_SYNC: "postgresql://coursegate_stepik_sync:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_STEPIK_SYNC: "amqp://coursegate_stepik_sync:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_TELEGRAM_BOT: "postgresql://coursegate_telegram_bot:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_TELEGRAM_BOT: "amqp://coursegate_telegram_bot:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_WEB_GATEWAY: "postgresql://coursegate_web_gateway:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_WEB_GATEWAY: "amqp://coursegate_web_gateway:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_WEBHOOK_SENDER: "postgresql://coursegate_webhook_sender:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_WEBHOOK_SENDER: "amqp://coursegate_webhook_sender:${AMQP_PASSWORD:-development}@rabbitmq"
  AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"

services:
  billing:
    <<: *common
    command: ["billing"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_billing:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_billing:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8097"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_BILLING:-development-gateway-token-billing}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      YOOKASSA_URL: "${YOOKASSA_URL-http://sandbox.localhost:8090/yookassa/v3}"
      STRIPE_URL: "${STRIPE_URL-http://sandbox.localhost:8090/stripe/v1}"
      CRYPTO_PAY_URL: "${CRYPTO_PAY_URL-http://sandbox.localhost:8090/crypto-pay/api}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  boomstream-grant:
    <<: *common
    command: ["boomstream-grant"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_boomstream_grant:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_boomstream_grant:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-http://sandbox.localhost:8090}"
      BOOMSTREAM_REQUESTS_PER_SECOND: "${BOOMSTREAM_REQUESTS_PER_SECOND-50}"
      BOOMSTREAM_CONCURRENCY: "${BOOMSTREAM_CONCURRENCY-8}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  box-office:
    <<: *common
    command: ["box-office"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_box_office:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_box_office:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8101"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_BOX_OFFICE:-development-gateway-token-box-office}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  fulfilment:
    <<: *common
    command: ["fulfilment"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_fulfilment:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_fulfilment:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8098"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_FULFILMENT:-development-gateway-token-fulfilment}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  guest-list:
    <<: *common
    command: ["guest-list"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_guest_list:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_guest_list:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8096"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_GUEST_LIST:-development-gateway-token-guest-list}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      MAIL_FROM: "${MAIL_FROM-}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  monitor:
    <<: *common
    command: ["monitor"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_monitor:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_monitor:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8099"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_MONITOR:-development-gateway-token-monitor}"
      GATEWAY_URL: "http://web-gateway:8080"
      CANARY_STUDENT: "${CANARY_STUDENT-canary@example.org}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  publisher:
    <<: *common
    command: ["publisher"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_publisher:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_publisher:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8106"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_PUBLISHER:-development-gateway-token-publisher}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      MODEL_URL: "${MODEL_URL-http://sandbox.localhost:8090/model/v1}"
      MODEL_KEY: "${MODEL_KEY-sandbox-model-key-known-to-everyone}"
      MODEL_NAME: "${MODEL_NAME-sandbox}"
      MODEL_PICTURE_NAME: "${MODEL_PICTURE_NAME-sandbox}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  rewards:
    <<: *common
    command: ["rewards"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_rewards:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_rewards:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8100"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_REWARDS:-development-gateway-token-rewards}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  sandbox:
    <<: *common
    command: ["sandbox"]
    environment:
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      PORT: "8090"
    ports: ["127.0.0.1:${SANDBOX_PORT:-8090}:8090"]
    networks: {default: {aliases: [sandbox.localhost]}}

  stage:
    <<: *media
    command: ["stage"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_stage:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_stage:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8102"
      GATE_PORT: "8103"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_STAGE:-development-gateway-token-stage}"
      MEDIA_TOKEN: "${MEDIA_TOKEN:-development-media-token}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
      MEDIA_URL: "${MEDIA_URL-http://127.0.0.1:8105}"
      ORIGIN_URL: "http://origin:8104"
      MEDIA_DIR: "/media"
    depends_on: {migrate: {condition: service_completed_successfully}}

  stepik-sync:
    <<: *common
    command: ["stepik-sync"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_stepik_sync:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_stepik_sync:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
      STEPIK_LOGIN_CLIENT_ID: "${STEPIK_LOGIN_CLIENT_ID-sandbox-client}"
      STEPIK_LOGIN_CLIENT_SECRET: "${STEPIK_LOGIN_CLIENT_SECRET-sandbox-secret}"
      STEPIK_REQUESTS_PER_SECOND: "${STEPIK_REQUESTS_PER_SECOND-20}"
      STEPIK_CONCURRENCY: "${STEPIK_CONCURRENCY-4}"
      STEPIK_SWEEP_SECONDS: "${STEPIK_SWEEP_SECONDS-2}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  telegram-bot:
    <<: *common
    command: ["telegram-bot"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_telegram_bot:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_telegram_bot:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8094"
      TELEGRAM_API_URL: "${TELEGRAM_API_URL-http://sandbox.localhost:8090}"
      TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-8090000001:sandbox-bot-token-known-to-everyone}"
      GATEWAY_URL: "http://web-gateway:8080"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_TELEGRAM_BOT:-development-gateway-token-telegram-bot}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-http://127.0.0.1:8090}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      SMTP_URL: "${SMTP_URL-}"
      MAIL_FROM: "${MAIL_FROM-}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  web-gateway:
    <<: *common
    command: ["web-gateway"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_web_gateway:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_web_gateway:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      PORT: "8080"
      ADMIN_API_TOKEN: "${ADMIN_API_TOKEN:-development-token-0123456789}"
      DAEMON_TOKENS: "billing:${GATEWAY_TOKEN_BILLING:-development-gateway-token-billing},box-office:${GATEWAY_TOKEN_BOX_OFFICE:-development-gateway-token-box-office},fulfilment:${GATEWAY_TOKEN_FULFILMENT:-development-gateway-token-fulfilment},guest-list:${GATEWAY_TOKEN_GUEST_LIST:-development-gateway-token-guest-list},monitor:${GATEWAY_TOKEN_MONITOR:-development-gateway-token-monitor},publisher:${GATEWAY_TOKEN_PUBLISHER:-development-gateway-token-publisher},rewards:${GATEWAY_TOKEN_REWARDS:-development-gateway-token-rewards},stage:${GATEWAY_TOKEN_STAGE:-development-gateway-token-stage},telegram-bot:${GATEWAY_TOKEN_TELEGRAM_BOT:-development-gateway-token-telegram-bot},webhook-sender:${GATEWAY_TOKEN_WEBHOOK_SENDER:-development-gateway-token-webhook-sender}"
      DAEMON_URLS: "billing=http://billing:8097,box-office=http://box-office:8101,fulfilment=http://fulfilment:8098,guest-list=http://guest-list:8096,monitor=http://monitor:8099,publisher=http://publisher:8106,rewards=http://rewards:8100,stage=http://stage:8102,telegram-bot=http://telegram-bot:8094,webhook-sender=http://webhook-sender:8095"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-http://sandbox.localhost:8090}"
      BOOMSTREAM_PLAY_URL: "${BOOMSTREAM_PLAY_URL-http://127.0.0.1:8090}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      CANARY_STUDENT: "${CANARY_STUDENT-canary@example.org}"
      STEPIK_COURSE_ID: "${STEPIK_COURSE_ID-247644}"
      STEPIK_CLIENT_ID: "${STEPIK_CLIENT_ID-sandbox-client}"
      STEPIK_CLIENT_SECRET: "${STEPIK_CLIENT_SECRET-sandbox-secret}"
      BOOMSTREAM_API_KEY: "${BOOMSTREAM_API_KEY-sandbox-key}"
      BOOMSTREAM_SUBSCRIPTION: "${BOOMSTREAM_SUBSCRIPTION-SBXVIDEO}"
      STEPIK_LOGIN_CLIENT_ID: "${STEPIK_LOGIN_CLIENT_ID-sandbox-client}"
      STEPIK_LOGIN_CLIENT_SECRET: "${STEPIK_LOGIN_CLIENT_SECRET-sandbox-secret}"
      TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-8090000001:sandbox-bot-token-known-to-everyone}"
      TELEGRAM_BOT_USERNAME: "${TELEGRAM_BOT_USERNAME-sandbox_bot}"
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-http://127.0.0.1:8090}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      TELEGRAM_LOGIN_CLIENT_ID: "${TELEGRAM_LOGIN_CLIENT_ID-}"
      TELEGRAM_LOGIN_CLIENT_SECRET: "${TELEGRAM_LOGIN_CLIENT_SECRET-}"
      GOOGLE_CLIENT_ID: "${GOOGLE_CLIENT_ID-}"
      GOOGLE_CLIENT_SECRET: "${GOOGLE_CLIENT_SECRET-}"
      SIGN_IN_WAYS_OFF: "${SIGN_IN_WAYS_OFF-}"
      TRUSTED_PROXIES: "${TRUSTED_PROXIES-}"
      SMTP_URL: "${SMTP_URL-}"
      MAIL_FROM: "${MAIL_FROM-}"
      MEDIA_URL: "${MEDIA_URL-http://127.0.0.1:8105}"
    ports: ["127.0.0.1:${GATEWAY_PORT:-8080}:8080"]
    depends_on: {migrate: {condition: service_completed_successfully}}

  webhook-sender:
    <<: *common
    command: ["webhook-sender"]
    environment:
      SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
      DATABASE_URL: "postgresql://coursegate_webhook_sender:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_webhook_sender:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
      LOG_LEVEL: "${LOG_LEVEL:-info}"
      INNER_PORT: "8095"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_WEBHOOK_SENDER:-development-gateway-token-webhook-sender}"
      WEBHOOK_PRIVATE_ADDRESSES: "${WEBHOOK_PRIVATE_ADDRESSES-false}"
      STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
    depends_on: {migrate: {condition: service_completed_successfully}}

  # by hand
  postgres:
    image: postgres:15.10
    restart: unless-stopped
    read_only: true
    tmpfs: [/tmp, /var/run/postgresql]
    <<: *server
    environment:
      POSTGRES_USER: coursegate
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-development}
      POSTGRES_DB: coursegate
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", "pg_isready -h 127.0.0.1 -U coursegate -d coursegate"]

  # users with least rights, loaded by the broker at boot
  broker-config:
    <<: *common
    restart: on-failure
    environment: *logins
    command: ["write-broker-config"]
    healthcheck: {disable: true}
    volumes: ["broker-config:/broker"]

  rabbitmq:
    image: rabbitmq:3.13.7 # writes its own configuration: not read_only
    restart: unless-stopped
    <<: *server
    hostname: rabbitmq
    depends_on:
      broker-config: {condition: service_completed_successfully}
    environment:
      # outside /etc/rabbitmq, whose owner an image may change: broker-config writes there again at the next start
      RABBITMQ_CONFIG_FILES: "/broker/*.conf"
      # Each queue reports every 30 s, nobody collects the charts of a management page, and there is no other node to greet (decision 52).
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: >-
        -rabbit quorum_tick_interval 30000 -rabbitmq_management_agent disable_metrics_collector true -aten heartbeat_interval 5000
    volumes: ["rabbitmq:/var/lib/rabbitmq", "broker-config:/broker:ro"]
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", ": </dev/tcp/127.0.0.1/5672"] # the port opens last

  # may run any number of times; cut off in the middle, it goes on
  migrate:
    <<: *common
    restart: on-failure
    environment: *logins
    command: ["coursegate-ctl", "migrate"]
    healthcheck: {disable: true}
    depends_on:
      postgres: {condition: service_healthy}
      rabbitmq: {condition: service_healthy}

  # puts back what gets lost of exchanges, queues and bindings: the daemons' logins may not
  keep-queues:
    <<: *common
    environment:
      AMQP_URL: "amqp://coursegate_admin:${AMQP_PASSWORD:-development}@rabbitmq"
      AMQP_PREFIX: "${AMQP_PREFIX:-coursegate}"
    command: ["coursegate-ctl", "keep-queues"]
    healthcheck: {disable: true}
    depends_on: {migrate: {condition: service_completed_successfully}}

  # live streams: takes them from encoders, cuts and records them
  origin:
    <<: *media
    command: ["origin"]
    environment:
      MEDIA_TOKEN: ${MEDIA_TOKEN:-development-media-token}
      MEDIA_DIR: /media
      GATE_ADDRESS: stage:8103
    ports: ["127.0.0.1:${RTMP_PORT:-1935}:1935"]
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", ": </dev/tcp/127.0.0.1/8104"]

  # checks viewers and sends to them: --scale edge=3
  edge:
    <<: *media
    command: ["edge"]
    environment:
      MEDIA_TOKEN: ${MEDIA_TOKEN:-development-media-token}
      GATE_ADDRESS: stage:8103
      ORIGIN_ADDRESS: origin:8104
      TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    volumes: []
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", ": </dev/tcp/127.0.0.1/8105"]

  edge-proxy:
    <<: *media
    command: ["nginx", "-e", "stderr", "-c", "/etc/nginx/edges.conf"]
    volumes: ["./deploy/docker/edges.conf:/etc/nginx/edges.conf:ro"]
    ports: ["127.0.0.1:${EDGE_PORT:-8105}:8105"]
    healthcheck: {disable: true}

  # a live lesson with a clock, for the students of the sample course: /live
  demo-stream:
    <<: *media
    command: ["/usr/lib/coursegate/media/demo-stream"]
    volumes: []
    healthcheck: {disable: true}
    environment:
      GATEWAY_URL: http://web-gateway:8080
      GATEWAY_TOKEN: ${ADMIN_API_TOKEN:-development-token-0123456789}
      RTMP_URL: rtmp://origin/live
    depends_on: [web-gateway, box-office, stage, origin, edge, edge-proxy]

  # invented students pass lessons of the sample course; then its log shows each grant
  demo:
    <<: *common
    command: ["sh", "-c", "coursegate-ctl demo && while :; do coursegate-ctl watch || sleep 5; done"]
    stop_grace_period: 1s
    healthcheck: {disable: true}
    environment:
      <<: *logins
      GATEWAY_URL: http://web-gateway:8080
      GATEWAY_TOKEN: ${ADMIN_API_TOKEN:-development-token-0123456789}
      SANDBOX_URL: http://sandbox:8090
    depends_on: [sandbox, web-gateway, stepik-sync, boomstream-grant] # it waits for them by itself

volumes:
  postgres:
  rabbitmq:
  broker-config:
  media:
