"""An operator follows "With Docker Compose" in backups.md: backs up to S3, restores to a point in time, loses the
server, and restores on a new one from a copy of one file. Only the bucket and the time are filled in."""
import html
import re
import ssl

import pytest
from visitor import Visitor

from support.compose_servers import IMAGE, compose_server
from support.documented_commands import commands_after
from support.external_commands import run
from support.s3_server import s3_server
from support.world import eventually

pytestmark = [pytest.mark.long("compose-operations"), pytest.mark.optimised, pytest.mark.timeout(60 * 60)]

OLDEST_GRANT = """select grant_id, email, lesson_id from access.grants join accounts.users on id = user_id
    where access.grants.state = 'confirmed' and cause = 'on_pass' order by confirmed_at limit 1"""


def list_users(server):
    return set(server.sql("select split_part(email, '@', 1) from accounts.users where email ~ '@backup'").split())


def assert_video_plays(server, grant):
    _, email, lesson = grant.split("|")
    site = f"https://localhost:{server.https_port}"
    student = Visitor(site, site + re.search(r"/login/link\S+", server.ctl(f"link {email}"))[0])
    page = student.send(f"/lessons/{lesson}", f"/lessons/{lesson}/watch")
    assert 'data-state="plays"' in student.get(html.unescape(re.search(r'<iframe[^>]* src="([^"]+)', page)[1]))


def diagnosis(server):
    return server.attempt("docker compose run --rm --no-deps ctl doctor").stdout


def follow_the_advice_of_doctor(server, folder):
    assert "Fix: ./backup list" in server.attempt("docker compose run --rm --no-deps ctl backup list").stderr
    advice = re.search(r"no backup exists.* Fix: (.*) /mnt/backups ", diagnosis(server))[1]
    assert "lost with this server" in server.run(f"{advice} {folder}")
    assert "NOT OK  backup" not in diagnosis(server)  # It is a warning if Docker's volumes are on this disk, too.


def back_up_to(s3, server):
    """Returns the file that the operator keeps elsewhere."""
    secret = f"S3RVER repo1-storage-port={s3.port} repo1-s3-uri-style=path repo1-storage-verify-tls=n"
    commands = commands_after("backups.md", "**Enable backups**").replace("…", "{}")
    before = server.run("cat .env backups/config/coursegate.conf")
    assert server.attempt(commands.format("no-such-bucket", s3.address, "eu-1", "S3RVER", secret)).returncode != 0
    assert server.run("cat .env backups/config/coursegate.conf") == before
    server.run(commands.format("backups", s3.address, "eu-1", "S3RVER", secret))
    return (server.home / "coursegate.conf").read_text()


def restore_across_a_rotation(server):
    server.ctl("users add anna@backup.example")
    moment = server.sql("select now()")
    server.ctl("users add boris@backup.example")
    login = server.run("grep ^AMQP_URL_STEPIK_SYNC= .env")
    server.run(commands_after("rotating-secrets.md", "**With Compose**, one procedure"))
    assert server.run("grep ^AMQP_URL_STEPIK_SYNC= .env") != login

    preview, restore = commands_after("backups.md", "**Restore to a").replace("14:05", f"'{moment}'").splitlines()
    assert " new users 1," in server.run(preview)
    assert list_users(server) == {"anna", "boris"}
    server.run(restore)
    assert list_users(server) == {"anna"}
    server.assert_videos_open()


def wait_for_scheduled_backups(server):
    def has_logged(text):
        return lambda: text in server.run("docker compose logs backup")

    server.sql("update accounts.backups set last_attempt_at = now() - interval '1 day' where kind = 'proof'")
    eventually(300, "the nightly backup", has_logged("test restore succeeded"), every=3)
    server.run("docker compose up -d --no-deps --force-recreate backup && echo LOG_LEVEL=warning >>.env")
    eventually(300, "a backup of the settings", has_logged("changed settings are backed up"), every=3)
    server.ctl("users add clara@backup.example")  # only the WAL has her
    segment = server.sql("select pg_walfile_name(pg_switch_wal())")
    is_archived = f"select last_archived_wal >= '{segment}' from pg_stat_archiver"
    eventually(90, "the WAL is archived", lambda: server.sql(is_archived) == "t", every=1)


def replace_server(server, copy):
    server.destroy()
    server.copy_files()
    (server.home / "coursegate.conf").write_text(copy)


def assert_preview_misses_the_image(server, commands):
    run("docker", "tag", IMAGE, f"{IMAGE}-hidden")
    run("docker", "rmi", IMAGE)
    refused = server.attempt(commands.replace("--yes", ""))
    run("docker", "tag", f"{IMAGE}-hidden", IMAGE)
    run("docker", "rmi", f"{IMAGE}-hidden")
    assert refused.returncode != 0 and f"the image {IMAGE} is missing" in refused.stderr, refused.stderr
    assert not (server.folder / ".env").exists()


def assert_school_works(server, grant):
    assert list_users(server) == {"anna", "clara"}
    assert server.sql(OLDEST_GRANT) == grant
    assert_video_plays(server, grant)
    server.assert_videos_open()
    assert {"backup", "guest-list"} <= set(server.run("docker compose ps --services").split())


def test_school_survives_a_restore_and_the_loss_of_its_server(tmp_path, monkeypatch):
    monkeypatch.setattr(ssl, "_create_default_https_context", ssl._create_unverified_context)  # Caddy's own authority
    with s3_server(tmp_path) as s3, compose_server(tmp_path / "home") as server:
        server.assert_videos_open()
        grant = server.sql(OLDEST_GRANT)
        follow_the_advice_of_doctor(server, tmp_path / "disk")
        copy = back_up_to(s3, server)
        assert "ok      backup" in diagnosis(server)
        restore_across_a_rotation(server)
        wait_for_scheduled_backups(server)
        settings = server.run("cat .env")

        commands = commands_after("backups.md", "**Restore on a new server.**")
        replace_server(server, copy)
        assert_preview_misses_the_image(server, commands)
        server.run(commands)
        assert server.run("cat .env") == settings and server.run("stat -c %a .env") == "600"
        assert_school_works(server, grant)
        server.run("./backup verify")

        # This operator has gone on with the installation, and has new secrets, no modules and an empty database.
        replace_server(server, copy)
        server.write_env()
        server.run("docker compose up --wait")
        assert "Will be lost: everything" in server.run(commands)
        assert_school_works(server, grant)
