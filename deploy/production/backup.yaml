# Adds pgBackRest to compose.yaml. `./backup setup` enables this file: see docs/operations/backups.md.
# It must also be valid alone, because a new server has no .env until that is read from a backup.
services:
  postgres:
    image: &image coursegate-postgres:18.6
    pull_policy: never
    build:
      context: ../package
      dockerfile_inline: |
        FROM postgres:18.6
        RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates pgbackrest && rm -rf /var/lib/apt/lists/*
    environment: &environment
      PGUSER: coursegate
      BACKUP_SERVER_HOST: postgres
      BACKUP_STEP_SECONDS: ${BACKUP_STEP_SECONDS-}
      COURSEGATE_SETTINGS: /production/.env
    volumes:
      - /var/lib/postgresql # for the test restore; only images from version 18 on declare this volume
      - postgres:/var/lib/postgresql/data
      - postgres-socket:/var/run/postgresql
      - ./backups/config:/etc/pgbackrest
      - ${BACKUP_FOLDER:-./backups/unused}:${BACKUP_FOLDER:-/unused}
      # These are folders, because a mounted file would go stale when it is replaced.
      - .:/production:ro
      - ../package:/scripts:ro

  # backs up each night, and after each change of .env
  backup:
    image: *image
    pull_policy: never
    command: ["/scripts/backup", "schedule"]
    environment: *environment
    volumes_from: [postgres]
    init: true
    stop_signal: SIGTERM
    restart: unless-stopped
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
    security_opt: ["no-new-privileges:true"]
    cpu_shares: 256 # the site has priority
    mem_limit: ${SERVER_MEMORY:-2g}
    pids_limit: 1024
    ulimits: {core: 0}
    logging: {driver: local}

volumes:
  postgres:
  postgres-socket:
