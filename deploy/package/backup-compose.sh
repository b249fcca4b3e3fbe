# shellcheck shell=bash disable=SC2154 # `backup` sets the variables
# The part of `backup` that only Compose needs. It has no timers, and a container cannot stop or start another. So
# deploy/production/backup does that between the steps of a restore: restore, before-stop, overwrite and after-start.

# Saves the target that the test restore has reached, and the settings with which the system will start.
save_plan() { # FOLDER that was saved with the database
  [[ -s $settings || -s $1/coursegate.env ]] || die "the backup has no settings: put your copy of .env beside compose.yaml"
  [[ ! -s $settings ]] || install -m 600 "$settings" "$plan/settings"
  [[ ! -s $1/coursegate.env ]] || settings=$plan/settings restore_settings "$1" >/dev/null
  applied_migrations "$1/coursegate.env" >"$plan/migrations"
  declare -p to data timeline chosen_timeline archive from system_id >"$plan/target"
  chown -R --reference="$plan" "$plan"
}

before_stop() {
  # shellcheck source=/dev/null
  source "$plan/target"
  save_cancellations
}

overwrite() {
  # shellcheck source=/dev/null
  source "$plan/target"
  lock_restore
  require_stopped_container
  install -d -o postgres -g postgres -m 700 "$data" # a new volume belongs to root
  overwrite_data
  rm -rf "$data/coursegate"
}

after_start() {
  local silent_turns=0
  SECONDS=0
  until [[ $(query -c 'select pg_is_in_recovery()' 2>/dev/null) == f ]]; do
    is_container_running || ((++silent_turns < 60)) || die "PostgreSQL does not start: see docker compose logs postgres"
    wait_for_replay
  done
  # .env may be newer than the backup. `migrate` sets the daemons' passwords.
  query <<'SQL'
\getenv password POSTGRES_PASSWORD
alter role current_user password :'password';
SQL
  apply_cancellations
}

# The database knows the last runs, so a night that was missed is made up for.
due_backup() {
  query -v changed="$(stat -c %Y "$settings")" <<'SQL'
select case
  when not exists (select from accounts.backups where kind = 'proof'
    and last_attempt_at >= date_bin('1 day', now(), '2000-01-01 03:00Z')) then 'nightly'
  when exists (select from accounts.backups where kind = 'backup'
    and to_timestamp(:changed) between succeeded_at and now()) then 'settings'
end where not pg_is_in_recovery();
SQL
}
schedule() {
  rm -rf "$(scratch_parent)"/proof.* # of a run that was killed
  while sleep 60; do
    case $(due_backup) in
      nightly) "$0" nightly ;;
      settings) "$0" && echo "the changed settings are backed up" ;;
    esac || sleep 3600 # the failure is recorded, and Health reports it
  done
}
