"""A failing WAL archive, with real PostgreSQL and pgBackRest. The rarer cases are in test_backup.py, a long test."""
import pytest

from support.backups import add_person, backed_up_installation, list_users, past_moment, refusal
from support.external_commands import run

pytestmark = pytest.mark.newest_servers


@pytest.fixture
def installation(monkeypatch):
    with backed_up_installation(monkeypatch) as new:
        yield new


def test_restore_never_destroys_unarchived_changes(installation, monkeypatch):
    run("chmod", "-R", "a-w", installation.repository)
    add_person("anna")
    moment = past_moment()
    add_person("boris")
    with monkeypatch.context() as patch:
        patch.setenv("PGBACKREST_ARCHIVE_TIMEOUT", "1")
        assert "not archived" in refusal("--to", moment, "--yes")
    add_person("clara")  # in a segment that stays incomplete

    lock = installation.data / "postmaster.pid"
    left_by_a_crash = lock.read_text()
    installation.stop()
    lock.write_text(left_by_a_crash)
    assert "cannot be archived" in refusal("--yes")

    run("chmod", "-R", "u+w", installation.repository)
    installation.restore()
    assert list_users() == ["anna", "boris", "clara"]
