"""`upgrade --check` refuses what `upgrade` refuses, and neither changes anything then."""
import base64
import os

import pytest

from support.hosted_school import HostedSchool
from support.versions import consecutive_programs

pytestmark = [pytest.mark.long("upgrade"), pytest.mark.modules()]

# A checksum that differs makes `upgrade` apply these files again.
MAKE_PENDING = "update access.schema_migrations set sha256 = '' where name ~ '^sql/'"


@pytest.fixture
def school():
    with HostedSchool("upgrade_checks") as school:
        yield school


def assert_refused(school, reason, *options):
    settings = school.file.read_text()
    for preview in ["--check"], []:
        done = school.ctl("upgrade", *preview, *options, check=False)
        assert done.returncode != 0 and reason in done.stderr, done.stdout + done.stderr
    assert school.file.read_text() == settings
    assert school.sql("select from access.schema_migrations where sha256 = ''")


def test_migrations_need_a_working_backup(school):
    school.install()
    assert "has made no backup" in school.ctl("upgrade").stdout  # Nothing is pending.
    school.sql(MAKE_PENDING)
    assert_refused(school, "has made no backup")
    for change, reason in (
        ("insert into accounts.backups values ('backup', now(), now(), 'no space')", "or its test restore failed"),
        ("update accounts.backups set problem = '', succeeded_at = now() - interval '2 days'", "more than a day old"),
        ("insert into accounts.backups values ('archive', now(), now(), '')", "the WAL archive is failing"),
    ):
        school.sql(change)
        assert_refused(school, reason)
    school.sql("delete from accounts.backups where kind = 'archive'; update accounts.backups set succeeded_at = now()")
    time = school.ctl("upgrade").stdout.split("restore the database to ")[1].split()[0]
    first_change = "select min(applied_at) from access.schema_migrations where name ~ '^sql/'"
    assert school.sql(f"select from accounts.backups where %s between succeeded_at and ({first_change})", time)


def test_settings_logins_limits_and_privileges_are_checked_first(school):
    school.install()
    school.sql(MAKE_PENDING)
    servers, settings, skip = school.servers, school.file.read_text(), "--skip-backup-check"
    for name, value in (
        ("STEPIK_CONCURRENCY", "many"),
        ("DATABASE_URL_STEPIK_SYNC", servers.database_url.replace(servers.password, "mistyped-0123456789")),
        ("AMQP_URL_STEPIK_SYNC", servers.amqp_url.replace(servers.password, "mistyped-0123456789")),
    ):
        school.file.write_text(f"{settings}{name}={value}\n")
        assert_refused(school, name, skip)
    school.file.write_text(settings)

    servers.limit_database(6)
    assert_refused(school, "6 are allowed", skip)
    servers.limit_database(22)
    school.sql("alter view access.v_grants owner to current_user")
    assert_refused(school, "does not own access.v_grants", skip)
    school.sql(f"alter database {servers.name} set default_transaction_read_only = on")
    assert_refused(school, "read-only", skip)


def test_the_older_container_starts_on_the_newer_database(school, tmp_path):
    school.file.write_text("")
    settings = {"DATABASE_URL": school.servers.database_url, "AMQP_URL": school.servers.amqp_url}
    settings |= {"APP_URL": school.gateway_url, "STEPIK_URL": school.sandbox_url}
    settings |= {name: base64.b64encode(os.urandom(32)).decode() for name in ("SECRET_KEY", "TOKEN_SECRET")}
    states = []
    for programs in consecutive_programs() * 2:
        school.bin = programs
        school.ctl("container-setup", tmp_path, env=settings)
        states.append((school.dump_schema(), school.servers.queues()))
    assert states[1] == states[2] == states[3]
