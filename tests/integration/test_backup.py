"""deploy/package/backup with a PostgreSQL server of its own: backups, their verification, and point-in-time recovery of
the database and the settings."""
import os
import shutil

import pytest

from support.backups import (
    AS_POSTGRES,
    BACKUP,
    add_person,
    archive_segment,
    backed_up_installation,
    list_users,
    migrated_database,
    past_moment,
    postgres,
    refusal,
    sql,
)
from support.external_commands import attempt, run
from support.programs import program
from support.world import wait

pytestmark = [
    pytest.mark.long("operations"),
    pytest.mark.newest_servers,
    pytest.mark.optimised,
    pytest.mark.timeout(10 * 60),
]

core_only = pytest.mark.parametrize("installation", [()], indirect=True, ids=["core"])
# As if a part of the database had been lost.
INCONSISTENT_ROWS = """
insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, cause, priority)
  values (gen_random_uuid(), gen_random_uuid(), 5, 6, 'x', 'x', 'confirmed', 'on_pass', 'fresh');
with d as (insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role)
    values (gen_random_uuid(), '{5}', 'en', '', '', '', '') returning template_id)
  insert into rewards.certificates (certificate_id, template_id, user_id, code, state, earned_at, version)
  select gen_random_uuid(), template_id, gen_random_uuid(), 'UNSIGNED', 'issued', now(), 1 from d;
insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online)
  values (gen_random_uuid(), 5, '', now(), now() + interval '1 day', 'UTC', true);
insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount)
  select show_id, show_id, 5, 1, '', 'RUB', 0 from tickets.shows;
insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal)
  select show_id, show_id, show_id, show_id, 1 from tickets.shows;
"""
# Completes those rows, with keys as discard-secrets leaves them.
DISCARDED_KEYS = """
delete from access.grants;
insert into tickets.keys (number, public_key, private_key_ciphertext) values (1, 'public', '');
insert into rewards.keys (number, public_pem, private_key_ciphertext) values (1, 'public', '');
insert into rewards.certificate_versions (certificate_id, version, document, credential_id, key_number, jws)
  select certificate_id, 1, '{}', gen_random_uuid(), 1, 'signed' from rewards.certificates;
"""
SUBSCRIPTION = """
set local session_replication_role = replica; -- without its order and its payment
insert into billing.subscriptions (subscription_id, payment_id, paid_until, renews_at)
  values (gen_random_uuid(), gen_random_uuid(), now(), now());
"""


@pytest.fixture
def installation(monkeypatch, request):
    with backed_up_installation(monkeypatch, getattr(request, "param", None)) as new:
        yield new


def test_unwritable_storage_is_refused_and_backups_continue(installation):
    before = sql("show archive_command"), installation.config.read_text()
    assert attempt(BACKUP, "setup", "/nobody-may-write-here", "repo1-type=posix").returncode != 0
    assert "not supported" in attempt(BACKUP, "setup", installation.repository, "archive-push-queue-max=1GB").stderr
    assert (sql("show archive_command"), installation.config.read_text()) == before
    run(BACKUP)
    assert sql("show coursegate.backups_on_database_disk") == "true"


def test_a_step_that_hangs_is_ended(installation, monkeypatch):
    stuck = installation.folder / "pgbackrest"
    stuck.write_text("#!/bin/sh\nexec tail -f /dev/null\n")
    stuck.chmod(0o755)
    monkeypatch.setenv("PATH", str(installation.folder), prepend=os.pathsep)
    monkeypatch.setenv("BACKUP_STEP_SECONDS", "5")
    failed = attempt(BACKUP)
    assert failed.returncode != 0 and "pgbackrest" in failed.stderr
    assert sql("select problem <> '' from accounts.backups where kind = 'backup'") == "t"
    assert "pgbackrest" in refusal("--yes")


@core_only
def test_backups_need_no_module(installation):
    moment = sql("select now()")
    add_person("anna")
    assert "certificates: 1 0 0 0" in run(BACKUP, "verify")
    assert "new users 1, orders 0," in run(BACKUP, "restore", "--to", moment)


def assert_verification_finds_inconsistent_rows():
    sql(INCONSISTENT_ROWS)
    verified = attempt(BACKUP, "verify")
    assert verified.returncode != 0
    assert "is confirmed without a pass" in verified.stderr
    assert "tickets lack their signing key" in verified.stderr
    assert "UNSIGNED lacks its signed version" in verified.stderr
    states = sql(
        "select kind, problem = '', succeeded_at is not null from accounts.backups where kind <> 'archive' order by kind"
    )
    # kind|has no problem|has ever succeeded. "proof" is the test restore.
    assert states.split() == ["backup|t|t", "proof|f|t"]


def test_verification_accepts_discarded_private_keys(installation):
    sql(INCONSISTENT_ROWS + DISCARDED_KEYS)
    assert "certificates: 0 0 0 1" in run(BACKUP, "verify")
    sql("update tickets.keys set public_key = ''; update rewards.keys set public_pem = ''")
    errors = attempt(BACKUP, "verify").stderr
    assert "tickets lack their signing key" in errors and "UNSIGNED lacks" in errors


def test_restore_repeats_the_cancellation_of_a_subscription(installation):
    sql(SUBSCRIPTION)
    run(BACKUP)
    moment = sql("select now()")
    sql(
        "update billing.subscriptions set state = 'cancelled', cancel_reason = 'buyer', cancelled_at = now(), period = 2"
    )
    wait(1)  # the script compares whole seconds, and refuses a moment in the future
    installation.restore(moment)
    cancellation = "select state, pending_cancel_reason, pending_cancel_period from billing.subscriptions"
    assert sql(cancellation) == "active||0"
    assert "Subscriptions that stay cancelled: 1" in run(BACKUP, "cancellations")
    assert sql(cancellation) == "active|buyer|2"
    assert run(BACKUP, "cancellations") == ""


def test_damaged_database_is_detected_and_restored_to_any_moment(installation):
    settings = installation.settings
    add_person("anna")
    run(BACKUP)
    add_person("boris")
    run(BACKUP, "verify")
    before_clara = sql("select now()")
    add_person("clara")
    after_clara = sql("select now()")
    assert_verification_finds_inconsistent_rows()

    archive_segment()
    assert " new users 1, orders 0, payments 0, refunds 0," in run(BACKUP, "restore", "--to", before_clara)
    assert list_users() == ["anna", "boris", "clara"]

    installation.stop()
    shutil.rmtree(installation.data)
    settings.unlink()
    installation.restore(before_clara)
    assert list_users() == ["anna", "boris"]
    assert settings.read_text().strip() == "SECRET_KEY=of-this-installation"
    assert (
        attempt("grep", "-rla", "of-this-installation", installation.repository).returncode == 1
    ), "the key is not encrypted"
    add_person("dmitry")
    after_dmitry = sql("select now()")
    add_person("emil")
    run(BACKUP)

    # Both timelines can still be reached, and the restored key is added only once.
    settings.write_text("SECRET_KEY=of-today,of-yesterday\n")
    for moment, third_person in ((after_clara, "clara"), (after_dmitry, "dmitry")):
        installation.stop()
        installation.restore(moment)
        assert settings.read_text().strip() == "SECRET_KEY=of-today,of-yesterday,of-this-installation"
        assert list_users() == ["anna", "boris", third_person]
    run(BACKUP, "verify")  # needs a backup that leads to this timeline, which the newest does not


@core_only
def test_a_target_that_cannot_be_reached_is_refused(installation):
    add_person("anna")
    before_gap = past_moment()
    add_person("boris")
    archive_segment()
    add_person("clara")
    (segment,) = installation.repository.rglob(f"{archive_segment()}-*")
    after_gap = past_moment()
    sql("checkpoint")  # the server drops its own copy of the segment
    assert "there is no backup from before" in refusal("--to", "yesterday", "--yes")

    intact = segment.read_bytes()
    segment.write_bytes(intact[:100])
    assert "damaged" in refusal("--yes")
    segment.unlink()
    assert "has a gap" in refusal("--yes")
    assert "The last transaction that can be restored" in refusal("--to", after_gap, "--yes")
    assert "has a gap" in attempt(BACKUP, "verify").stderr
    assert "new users 2," in run(BACKUP, "restore", "--to", before_gap)
    segment.write_bytes(intact)

    installation.stop()
    assert "ends before that time" in refusal("--to", run("sh", "-c", "date -Ins; sleep 1"), "--yes")
    next(installation.repository.glob("backup/coursegate/*F/bundle/1")).write_bytes(b"damaged")
    refusal("--yes")
    installation.repository.chmod(0)
    assert "unreadable" in refusal("--yes")
    installation.repository.chmod(0o750)
    installation.start()
    assert list_users() == ["anna", "boris", "clara"]
    add_person("dmitry")
    archive_segment()  # the refusals have archived no incomplete segment


@core_only
def test_changes_made_with_archiving_switched_off_are_kept(installation, monkeypatch):
    installation.stop()
    with open(installation.data / "postgresql.auto.conf", "a") as config:
        config.write("archive_mode = off\n")
    installation.start()
    add_person("anna")
    assert "not archived" in refusal("--yes")
    monkeypatch.setenv("BACKUP_SERVER_HOST", str(installation.folder))  # as with Compose
    assert "still running" in refusal("--yes")
    installation.stop()
    installation.restore()
    assert list_users() == ["anna"]


@core_only
def test_an_interrupted_restore_can_be_repeated(installation, monkeypatch):
    add_person("anna")
    installation.stop()
    wrapper, real = installation.folder / "pgbackrest", shutil.which("pgbackrest")
    kill = f"kill -9 $(cat {installation.folder}/pid); exit 1"
    for step, fault in (
        ("archive-push", "exit 1"),
        ("archive-push", kill),
        ("--delta", f"rm -r {installation.data}/pg_wal {installation.data}/base; {kill}"),
    ):
        wrapper.write_text(f'#!/bin/sh\ncase "$*" in *{step}*) {fault} ;; esac\nexec {real} "$@"\n')
        wrapper.chmod(0o755)
        with monkeypatch.context() as patch:
            patch.setenv("PATH", str(installation.folder), prepend=os.pathsep)
            # As the server's user, so that the wrapper may kill the script.
            script = f"echo $$ >{installation.folder}/pid; exec bash {shutil.copy(BACKUP, installation.folder)} restore --yes"
            assert attempt(*AS_POSTGRES, "sh", "-c", script, cwd="/").returncode != 0
        assert (installation.data / "global/pg_control").exists() == (fault == "exit 1")
    installation.restore()
    assert list_users() == ["anna"]


@core_only
def test_a_dropped_database_and_a_new_server_are_restored(installation):
    add_person("anna")
    moment = past_moment()
    add_person("boris")
    postgres("dropdb", "coursegate")
    installation.restore(moment)
    assert list_users() == ["anna"]
    add_person("clara")
    archive_segment()

    installation.stop()
    shutil.rmtree(installation.data)
    installation.start_new_server()
    postgres("createdb", "coursegate")
    sql(migrated_database(()))
    for command in ("setup", installation.repository), ("nightly",):
        assert "the backups of another server" in attempt(BACKUP, *command).stderr
    assert "another PostgreSQL server" in run(BACKUP, "restore")
    installation.restore()
    assert list_users() == ["anna", "clara"]


@core_only
def test_a_rehearsal_on_another_server_does_not_replace_the_live_database(installation):
    live = installation.folder / "live"
    installation.stop()
    installation.data.rename(live)
    installation.restore()
    archive_segment()
    installation.stop()
    shutil.rmtree(installation.data)
    live.rename(installation.data)
    installation.start()
    add_person("anna")

    assert "two servers" in attempt(BACKUP, "nightly").stderr
    assert "two servers" in refusal("--yes")
    installation.stop()
    assert "two servers" in refusal("--yes")
    shutil.rmtree(installation.data)
    assert "the original (timeline 1)" in refusal("--yes")
    installation.restore(options=("--timeline", "1"))
    assert list_users() == ["anna"]
    archive_segment()
    run(BACKUP, "verify")


@core_only
def test_a_repository_that_was_set_up_after_a_restore_can_be_restored(installation):
    assert attempt(BACKUP, "restore", "--to", "", "--yes").returncode == 2
    installation.restore()
    archive_segment()
    add_person("anna")
    run(BACKUP, "setup", installation.folder / "second")
    installation.stop()
    shutil.rmtree(installation.data)
    installation.restore()
    assert list_users() == ["anna"]


@core_only
def test_a_new_key_is_backed_up_before_it_encrypts(installation, monkeypatch):
    shutil.copy(BACKUP, installation.folder)  # beside the program, as in the package
    ctl = shutil.copy(program("coursegate-ctl"), installation.folder)
    monkeypatch.setenv("MIGRATE_DATABASE_URL", f"postgresql:///coursegate?host={installation.folder}&user=owner")
    installation.settings.write_text(f"SECRET_KEY={'A' * 43}=\n")
    run(ctl, "rotate-keys")
    run(ctl, "rotate-keys", "--dry-run")
    with_both_keys = installation.settings.read_text()
    installation.repository.chmod(0)
    for options in ["--dry-run"], []:
        assert "could not be backed up" in attempt(ctl, "rotate-keys", *options).stderr
    assert installation.settings.read_text() == with_both_keys
    installation.repository.chmod(0o750)
    run(ctl, "rotate-keys")
    assert installation.settings.read_text() != with_both_keys

    installation.stop()
    shutil.rmtree(installation.data)
    installation.settings.unlink()
    installation.restore()
    assert installation.settings.read_text() == with_both_keys


@core_only
@pytest.mark.parametrize(
    "change, error", [("version = '99.0.0'", "Install 99.0.0 for the restore"), ("sha256 = 'other'", "was edited")]
)
def test_restore_refuses_a_backup_that_this_version_cannot_migrate(installation, monkeypatch, change, error):
    monkeypatch.setenv("COURSEGATE_CTL", str(program("coursegate-ctl")))
    wait(1)  # the script compares whole seconds with the end of the backup
    before = past_moment()
    sql(f"update learning.schema_migrations set {change}")
    assert error in refusal()
    assert error in refusal("--yes")
    assert "will be restored" in run(BACKUP, "restore", "--to", before)


@core_only
def test_preview_names_the_deleted_accounts_that_will_return(installation):
    add_person("anna")
    wait(1)  # the script compares whole seconds with the end of the backup
    before = past_moment()
    user = sql("update accounts.users set deleted_at = now() returning id")
    columns = "actor, action, target, request_id"
    sql(f"insert into accounts.audit_log ({columns}) values ('environment', 'user.delete', 'user/{user}', '')")
    assert f"users erase {user} " in run(BACKUP, "restore", "--to", before)
