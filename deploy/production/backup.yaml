# Backups by pgBackRest, beside compose.yaml. In .env: COMPOSE_FILE=compose.yaml:backup.yaml. Then
#
#   docker compose up -d --build postgres
#   docker compose exec postgres backup setup /backups      # asks for `docker compose restart postgres` once; then run it again
#   docker compose exec -T postgres backup nightly          # each night, by the machine's cron
#
# Point-in-time restore, by the container's clock (UTC). The first line says what is lost, and changes nothing. The
# second saves the cancellations of subscriptions once nobody can add one, and the fifth repeats them. The fourth prints
# the .env of that time, if yours has changed since: if its SECRET_KEY differs, append it (SECRET_KEY=current,old) before
# the last line. If PostgreSQL does not start, begin with the third line.
#   docker compose exec postgres backup restore --to 14:05
#   docker compose stop && docker compose up -d --wait postgres && docker compose exec postgres backup restore --to 14:05
#   docker compose stop && docker compose run --rm postgres backup restore --to 14:05 --yes
#   docker compose run --rm postgres cat /etc/pgbackrest/settings.restored
#   docker compose up -d --wait postgres && docker compose exec postgres backup cancellations
#   docker compose up -d
services:
  postgres:
    image: coursegate-postgres
    build:
      context: ../package
      dockerfile_inline: |
        FROM postgres:18.6
        RUN apt-get update && apt-get install -y --no-install-recommends pgbackrest && rm -rf /var/lib/apt/lists/*
        COPY --chmod=755 backup /usr/local/bin/backup
    environment: {PGUSER: coursegate, BACKUP_SCRATCH: /backups, BACKUP_SERVER_HOST: postgres, COURSEGATE_SETTINGS: /production/.env}
    volumes:
      - backups:/backups
      - backup-settings:/etc/pgbackrest
      - .:/production:ro # mount the folder: a mounted file would go stale when replaced

volumes:
  backups:
  backup-settings:
