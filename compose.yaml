# `docker compose up` builds and starts the core, with a sandbox that simulates Stepik, Boomstream and Telegram.
#
#   the site         http://127.0.0.1:8080
#   sign in          docker compose exec demo coursegate-ctl link author@example.org    (a student: ann@example.org)
#   pass a lesson    http://127.0.0.1:8090
#   scale            docker compose up --scale stepik-sync=3
#   add modules      cat deploy/modules.env >>.env, then `up` again; until then MODULES is ignored
#
# This is for development: the image is unoptimised and the secrets are public. Real courses use deploy/production.
# A .env file overrides each ${NAME}; docs/reference/settings.md explains them.

x-daemon: &daemon
  extends: {file: deploy/docker/common.yaml, service: program}
  depends_on: {migrate: {condition: service_completed_successfully}}

# Written by deploy/docker/write-compose, until "by hand".
# Settings of every daemon.
x-shared: &shared
  SECRET_KEY: "${SECRET_KEY:-ZGV2ZWxvcG1lbnQtb25seS1zZWNyZXQta2V5LTAwMDE=}"
  STEPIK_URL: "${STEPIK_URL-http://sandbox.localhost:8090}"
  LOG_LEVEL: "${LOG_LEVEL:-info}"

# Each daemon has its own logins. Only the tools know all of them.
x-logins: &logins
  MIGRATE_DATABASE_URL: "postgresql://coursegate:${POSTGRES_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL: "amqp://coursegate_admin:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_BOOMSTREAM_GRANT: "postgresql://coursegate_boomstream_grant:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_BOOMSTREAM_GRANT: "amqp://coursegate_boomstream_grant:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_STEPIK_SYNC: "postgresql://coursegate_stepik_sync:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_STEPIK_SYNC: "amqp://coursegate_stepik_sync:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_TELEGRAM_BOT: "postgresql://coursegate_telegram_bot:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_TELEGRAM_BOT: "amqp://coursegate_telegram_bot:${AMQP_PASSWORD:-development}@rabbitmq"
  DATABASE_URL_WEB_GATEWAY: "postgresql://coursegate_web_gateway:${DATABASE_PASSWORD:-development}@postgres/coursegate"
  AMQP_URL_WEB_GATEWAY: "amqp://coursegate_web_gateway:${AMQP_PASSWORD:-development}@rabbitmq"

services:
  # The site, accounts, the admin area and the JSON API.
  web-gateway:
    <<: *daemon
    command: ["web-gateway"]
    environment:
      <<: *shared
      DATABASE_URL: "postgresql://coursegate_web_gateway:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_web_gateway:${AMQP_PASSWORD:-development}@rabbitmq"
      PORT: "8080"
      ADMIN_API_TOKEN: "${ADMIN_API_TOKEN:-development-token-0123456789}"
      DAEMON_TOKENS: "telegram-bot:${GATEWAY_TOKEN_TELEGRAM_BOT:-development-gateway-token-telegram-bot}"
      DAEMON_URLS: "telegram-bot=http://telegram-bot:8094"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-http://sandbox.localhost:8090}"
      BOOMSTREAM_PLAY_URL: "${BOOMSTREAM_PLAY_URL-http://localhost:8090}"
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
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-http://127.0.0.1:8090}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      TELEGRAM_LOGIN_CLIENT_ID: "${TELEGRAM_LOGIN_CLIENT_ID-}"
      TELEGRAM_LOGIN_CLIENT_SECRET: "${TELEGRAM_LOGIN_CLIENT_SECRET-}"
      GOOGLE_CLIENT_ID: "${GOOGLE_CLIENT_ID-}"
      GOOGLE_CLIENT_SECRET: "${GOOGLE_CLIENT_SECRET-}"
      DISABLED_SIGN_IN_METHODS: "${DISABLED_SIGN_IN_METHODS-}"
      TRUSTED_PROXIES: "${TRUSTED_PROXIES-}"
      SMTP_URL: "${SMTP_URL-}"
      MAIL_FROM: "${MAIL_FROM-}"
    ports: ["127.0.0.1:${GATEWAY_PORT:-8080}:8080"]

  # The Telegram bot, notifications, broadcasts and channels.
  telegram-bot:
    <<: *daemon
    command: ["telegram-bot"]
    environment:
      <<: *shared
      DATABASE_URL: "postgresql://coursegate_telegram_bot:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_telegram_bot:${AMQP_PASSWORD:-development}@rabbitmq"
      INTERNAL_PORT: "8094"
      TELEGRAM_API_URL: "${TELEGRAM_API_URL-http://sandbox.localhost:8090}"
      TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-8090000001:sandbox-bot-token-known-to-everyone}"
      GATEWAY_URL: "http://web-gateway:8080"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_TELEGRAM_BOT:-development-gateway-token-telegram-bot}"
      APP_URL: "${APP_URL-http://127.0.0.1:8080}"
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-http://127.0.0.1:8090}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      SMTP_URL: "${SMTP_URL-}"
      MAIL_FROM: "${MAIL_FROM-}"

  # Syncs courses, enrollments and progress from Stepik.
  stepik-sync:
    <<: *daemon
    command: ["stepik-sync"]
    environment:
      <<: *shared
      DATABASE_URL: "postgresql://coursegate_stepik_sync:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_stepik_sync:${AMQP_PASSWORD:-development}@rabbitmq"
      STEPIK_LOGIN_CLIENT_ID: "${STEPIK_LOGIN_CLIENT_ID-sandbox-client}"
      STEPIK_LOGIN_CLIENT_SECRET: "${STEPIK_LOGIN_CLIENT_SECRET-sandbox-secret}"
      STEPIK_REQUESTS_PER_SECOND: "${STEPIK_REQUESTS_PER_SECOND-20}"
      STEPIK_CONCURRENCY: "${STEPIK_CONCURRENCY-4}"
      STEPIK_SWEEP_SECONDS: "${STEPIK_SWEEP_SECONDS-2}"

  # Grants and revokes video access in Boomstream.
  boomstream-grant:
    <<: *daemon
    command: ["boomstream-grant"]
    environment:
      <<: *shared
      DATABASE_URL: "postgresql://coursegate_boomstream_grant:${DATABASE_PASSWORD:-development}@postgres/coursegate"
      AMQP_URL: "amqp://coursegate_boomstream_grant:${AMQP_PASSWORD:-development}@rabbitmq"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-http://sandbox.localhost:8090}"
      BOOMSTREAM_REQUESTS_PER_SECOND: "${BOOMSTREAM_REQUESTS_PER_SECOND-50}"
      BOOMSTREAM_CONCURRENCY: "${BOOMSTREAM_CONCURRENCY-8}"

  sandbox:
    <<: *daemon
    command: ["sandbox"]
    environment:
      PORT: "8090"
    ports: ["127.0.0.1:${SANDBOX_PORT:-8090}:8090"]
    networks: {default: {aliases: [sandbox.localhost]}}

# by hand
  postgres:
    extends: {file: deploy/docker/common.yaml, service: postgres}
    image: postgres:18.6
    environment:
      LANG: C.UTF-8 # the encoding and locale of a new database, as with the Debian package
      POSTGRES_USER: coursegate
      POSTGRES_PASSWORD: "${POSTGRES_PASSWORD:-development}"
      PGDATA: /var/lib/postgresql/data # the volume; from version 18 on, the image's default is outside it
    volumes: ["postgres:/var/lib/postgresql/data"]

  rabbitmq:
    extends: {file: deploy/docker/common.yaml, service: rabbitmq}
    image: rabbitmq:4.2.5
    volumes: ["rabbitmq:/var/lib/rabbitmq", "broker-config:/broker:ro"]
    depends_on: {broker-config: {condition: service_completed_successfully}}

  # Writes the broker's users and their permissions. It runs first, so it also builds the image of all our programs.
  broker-config:
    extends: &tool {file: deploy/docker/common.yaml, service: tool}
    build: {context: ., dockerfile: deploy/docker/development.Dockerfile, target: core, network: host}
    command: ["write-broker-config"]
    restart: on-failure:3
    environment: *logins
    volumes: ["broker-config:/broker"]

  # Creates the schemas, roles and queues.
  migrate:
    extends: *tool
    command: ["coursegate-ctl", "migrate"]
    restart: on-failure:3
    environment: *logins
    depends_on: {postgres: {condition: service_healthy}, rabbitmq: {condition: service_healthy}}

  # Restores lost queues and bindings, which the daemons lack permission to do.
  keep-queues:
    extends: *tool
    command: ["coursegate-ctl", "keep-queues"]
    environment: {AMQP_URL: "amqp://coursegate_admin:${AMQP_PASSWORD:-development}@rabbitmq"}
    depends_on: {migrate: {condition: service_completed_successfully}}

  # Sample students pass lessons, and this log shows each video that unlocks.
  demo:
    extends: *tool
    command: ["sh", "-c", "coursegate-ctl demo && while :; do coursegate-ctl watch || sleep 5; done"]
    stop_grace_period: 1s
    environment:
      <<: *logins
      GATEWAY_URL: http://web-gateway:8080
      GATEWAY_TOKEN: ${ADMIN_API_TOKEN:-development-token-0123456789}
      SANDBOX_URL: http://sandbox:8090
    depends_on: [sandbox, web-gateway, stepik-sync, boomstream-grant]

volumes: {postgres: {}, rabbitmq: {}, broker-config: {}}
