"""deploy/package/backup with a PostgreSQL server of its own: backups, their verification, and point-in-time recovery of
the database and the settings."""
import os
import pathlib
import shutil
import tempfile

import pytest

from support.external_commands import attempt, run
from support.world import ROOT, World, eventually, wait

pytestmark = [
    pytest.mark.long("operations"),
    pytest.mark.newest_servers,
    pytest.mark.optimised,
    pytest.mark.timeout(10 * 60),
]

BACKUP = ROOT / "deploy/package/backup"
AS_POSTGRES = ("runuser", "-u", "postgres", "--") if os.geteuid() == 0 else ()
# As if a part of the database had been lost.
INCONSISTENT_ROWS = """
insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state, cause, lane)
  values (gen_random_uuid(), gen_random_uuid(), 5, 6, 'x', 'x', 'confirmed', 'on_pass', 'fresh');
with d as (insert into rewards.designs (design_id, courses, language, title, text, signer, signer_role)
    values (gen_random_uuid(), '{5}', 'en', '', '', '', '') returning design_id)
  insert into rewards.certificates (certificate_id, design_id, user_id, code, state, earned_at, version)
  select gen_random_uuid(), design_id, gen_random_uuid(), 'UNSIGNED', 'issued', now(), 1 from d;
insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online)
  values (gen_random_uuid(), 5, '', now(), now() + interval '1 day', 'UTC', true);
insert into tickets.kinds (kind_id, show_id, course_id, number, title, currency, amount)
  select show_id, show_id, 5, 1, '', 'RUB', 0 from tickets.shows;
insert into tickets.tickets (ticket_id, show_id, kind_id, order_id, nth)
  select show_id, show_id, show_id, show_id, 1 from tickets.shows;
"""
SUBSCRIPTION = """
set local session_replication_role = replica; -- without its order and its payment
insert into billing.subscriptions (subscription_id, payment_id, paid_until, renews_at)
  values (gen_random_uuid(), gen_random_uuid(), now(), now());
"""


def postgres(tool, *arguments, **options):
    return run(*AS_POSTGRES, tool, *arguments, cwd="/", **options)


def sql(script):
    return postgres("psql", "-XqAt1", "-v", "ON_ERROR_STOP=1", "-d", "coursegate", "-f", "-", input=script)


def add_person(name):
    sql(f"insert into accounts.users (id, email) values (gen_random_uuid(), '{name}@example.org')")


def list_users():
    return sql("select email from accounts.users order by email").replace("@example.org", "").split()


def migrated_database(modules):
    with World("backup", modules=modules) as world:
        return run("pg_dump", "--no-owner", "--no-privileges", world.database_url())


class Installation:
    def __init__(self, folder):
        self.folder, self.data, self.repository = folder, folder / "data", folder / "repository"
        self.settings, self.config = folder / "coursegate.env", folder / "backup.conf"

    def create(self, dump):
        if AS_POSTGRES:
            shutil.chown(self.folder, "postgres", "postgres")
        self.folder.chmod(0o755)
        postgres("initdb", "-D", self.data, "--auth=trust", "--locale=C.UTF-8")
        with open(self.data / "postgresql.conf", "a") as config:
            config.write(f"listen_addresses = ''\nunix_socket_directories = '{self.folder}'\n")
            config.write("archive_mode = on\narchive_command = 'false'\n")
        self.start()
        postgres("createdb", "coursegate")
        sql(dump)
        self.settings.write_text("SECRET_KEY=of-this-installation\n")
        run(BACKUP, "setup", self.repository, "repo1-retention-diff=3")

    def start(self):
        log = self.folder / "log"
        started = attempt(*AS_POSTGRES, "pg_ctl", "-D", self.data, "-swt", 60, "-l", log, "start", cwd="/")
        assert started.returncode == 0, log.read_text()[-2000:]

    def stop(self):
        postgres("pg_ctl", "-D", self.data, "-s", "-m", "immediate", "stop")

    def restore(self, moment):
        run(BACKUP, "restore", "--to", moment, "--yes")
        self.start()
        eventually(120, "the recovery has ended", lambda: sql("select pg_is_in_recovery()") == "f", every=0.1)


@pytest.fixture
def installation(monkeypatch, request):
    monkeypatch.setenv("PATH", os.environ["TEST_POSTGRES_BIN"], prepend=os.pathsep)
    dump = migrated_database(modules=getattr(request, "param", None))
    with tempfile.TemporaryDirectory() as folder:  # the user postgres cannot enter tmp_path
        new = Installation(pathlib.Path(folder))
        for name in ("PGUSER", "PGPASSWORD", "PGDATABASE"):  # tests/run has set them for its own server
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv("PGHOST", folder)
        monkeypatch.setenv("PGPORT", "5432")
        monkeypatch.setenv("BACKUP_CONFIG", str(new.config))
        monkeypatch.setenv("COURSEGATE_SETTINGS", str(new.settings))
        monkeypatch.setenv("COURSEGATE_CTL", "/bin/echo")
        monkeypatch.setenv("MIGRATE_DATABASE_URL", "postgresql:///coursegate")
        try:
            new.create(dump)
            yield new
        finally:
            if (new.data / "postmaster.pid").exists():
                new.stop()


def test_unwritable_storage_is_refused_and_backups_continue(installation):
    before = sql("show archive_command"), installation.config.read_text()
    assert attempt(BACKUP, "setup", "/nobody-may-write-here", "repo1-type=posix").returncode != 0
    assert (sql("show archive_command"), installation.config.read_text()) == before
    run(BACKUP)


def test_a_step_that_hangs_is_ended(installation, monkeypatch):
    stuck = installation.folder / "pgbackrest"
    stuck.write_text("#!/bin/sh\nexec tail -f /dev/null\n")
    stuck.chmod(0o755)
    monkeypatch.setenv("PATH", str(installation.folder), prepend=os.pathsep)
    monkeypatch.setenv("BACKUP_STEP_SECONDS", "5")
    failed = attempt(BACKUP)
    assert failed.returncode != 0 and "pgbackrest" in failed.stderr
    assert sql("select problem <> '' from accounts.backups where what = 'backup'") == "t"


@pytest.mark.parametrize("installation", [[]], indirect=True, ids=["core"])
def test_backups_need_no_module(installation):
    moment = sql("select now()")
    add_person("anna")
    assert "certificates: 1 0 0 0" in run(BACKUP, "prove")
    assert "new users 1, orders 0," in run(BACKUP, "restore", "--to", moment)


def assert_verification_finds_inconsistent_rows():
    sql(INCONSISTENT_ROWS)
    verified = attempt(BACKUP, "prove")
    assert verified.returncode != 0
    assert "is confirmed without a pass" in verified.stderr
    assert "tickets lack their signing key" in verified.stderr
    assert "UNSIGNED lacks its signed version" in verified.stderr
    states = sql("select what, problem = '', succeeded_at is not null from accounts.backups order by what")
    assert states.split() == ["backup|t|t", "proof|f|t"]


def test_restore_repeats_the_cancellation_of_a_subscription(installation):
    sql(SUBSCRIPTION)
    run(BACKUP)
    moment = sql("select now()")
    sql(
        "update billing.subscriptions set state = 'cancelled', cancel_reason = 'buyer', cancelled_at = now(), period = 2"
    )
    wait(1)  # the script compares whole seconds, and refuses a moment in the future
    installation.restore(moment)
    lost = "select state, lost_cancel_reason, lost_period from billing.subscriptions"
    assert sql(lost) == "active||0"
    assert "Subscriptions that stay cancelled: 1" in run(BACKUP, "cancellations")
    assert sql(lost) == "active|buyer|2"
    assert run(BACKUP, "cancellations") == ""


def test_damaged_database_is_detected_and_restored_to_any_moment(installation):
    settings = installation.settings
    add_person("anna")
    run(BACKUP)
    add_person("boris")
    run(BACKUP, "prove")
    before_clara = sql("select now()")
    add_person("clara")
    after_clara = sql("select now()")
    assert_verification_finds_inconsistent_rows()

    sql("select pg_switch_wal()")
    unarchived = "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'"
    eventually(60, "the log is archived", lambda: sql(unarchived) == "0", every=0.1)
    assert " new users 1," in run(BACKUP, "restore", "--to", before_clara)
    assert list_users() == ["anna", "boris", "clara"]

    installation.stop()
    shutil.rmtree(installation.data)
    settings.unlink()
    installation.restore(before_clara)
    assert list_users() == ["anna", "boris"]
    assert settings.read_text().strip() == "SECRET_KEY=of-this-installation"
    assert attempt("grep", "-rla", "of-this-installation", installation.repository).returncode == 1, "not encrypted"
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
    run(BACKUP, "prove")  # needs a backup that leads to this timeline, which the newest does not
