"""A PostgreSQL server of its own, which deploy/package/backup backs up with pgBackRest."""
import contextlib
import functools
import os
import pathlib
import shutil
import tempfile

from support.external_commands import attempt, run
from support.world import ROOT, World, eventually, wait

BACKUP = ROOT / "deploy/package/backup"
AS_POSTGRES = ("runuser", "-u", "postgres", "--") if os.geteuid() == 0 else ()


def postgres(tool, *arguments, **options):
    return run(*AS_POSTGRES, tool, *arguments, cwd="/", **options)


def sql(script):
    return postgres("psql", "-XqAt1", "-v", "ON_ERROR_STOP=1", "-d", "coursegate", "-f", "-", input=script)


def add_person(name):
    sql(f"insert into accounts.users (id, email) values (gen_random_uuid(), '{name}@example.org')")


def list_users():
    return sql("select email from accounts.users order by email").replace("@example.org", "").split()


def archive_segment():
    """Ends the current WAL segment, and returns its name once it is archived."""
    name = sql("select pg_walfile_name(pg_switch_wal())")
    unarchived = "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'"
    eventually(90, "the WAL is archived", lambda: sql(unarchived) == "0")
    return name


def past_moment():
    """Now, but it returns in the next second: the script compares whole seconds, and refuses the future."""
    moment = sql("select now()")
    wait(1)
    return moment


def refusal(*options):
    """The error of a restore that must change nothing."""
    done = attempt(BACKUP, "restore", *options)
    assert done.returncode != 0 and "Nothing was changed" in done.stderr, done
    assert "will be restored" not in done.stdout
    return done.stderr


@functools.cache
def migrated_database(modules):
    with World(f"backup-{os.getpid()}", modules=modules) as world:
        return run("pg_dump", "--no-owner", "--no-privileges", world.database_url())


class Installation:
    def __init__(self, folder):
        self.folder, self.data, self.repository = folder, folder / "data", folder / "repository"
        self.settings, self.config = folder / "coursegate.env", folder / "backup.conf"

    def start_new_server(self):
        if AS_POSTGRES:
            shutil.chown(self.folder, "postgres", "postgres")
        self.folder.chmod(0o755)
        postgres("initdb", "-D", self.data, "--auth=trust", "--no-sync", "--locale=C.UTF-8")
        with open(self.data / "postgresql.conf", "a") as config:
            config.write(f"listen_addresses = ''\nunix_socket_directories = '{self.folder}'\n")
            config.write("archive_mode = on\narchive_command = 'false'\nfsync = off\n")
        self.start()

    def create(self, dump):
        self.start_new_server()
        postgres("createuser", "owner")  # no superuser, as with the package
        postgres("createdb", "--owner=owner", "coursegate")
        sql(f"set role owner;\n{dump}")
        self.settings.write_text("SECRET_KEY=of-this-installation\n")
        run(BACKUP, "setup", self.repository, "repo1-retention-diff=3")

    def start(self):
        log = self.folder / "log"
        started = attempt(*AS_POSTGRES, "pg_ctl", "-D", self.data, "-swt", 60, "-l", log, "start", cwd="/")
        assert started.returncode == 0, log.read_text()[-2000:]

    def stop(self):
        postgres("pg_ctl", "-D", self.data, "-s", "-m", "immediate", "stop")

    def restore(self, moment=None, options=()):
        run(BACKUP, "restore", *(("--to", moment) if moment else ()), *options, "--yes")
        self.start()
        eventually(120, "the recovery has ended", lambda: sql("select pg_is_in_recovery()") == "f", every=0.1)


def memory_folder():
    """pgBackRest syncs each file, which takes most of a test's time on a disk. None: use the disk."""
    memory = os.statvfs("/dev/shm")
    return "/dev/shm" if memory.f_bavail * memory.f_frsize > 2 << 30 and not memory.f_flag & os.ST_NOEXEC else None


@contextlib.contextmanager
def backed_up_installation(monkeypatch, modules=()):
    monkeypatch.setenv("PATH", os.environ["TEST_POSTGRES_BIN"], prepend=os.pathsep)
    dump = migrated_database(modules)
    with tempfile.TemporaryDirectory(dir=memory_folder()) as folder:  # the user postgres cannot enter tmp_path
        new = Installation(pathlib.Path(folder))
        for name in ("PGUSER", "PGPASSWORD", "PGDATABASE"):  # tests/run has set them for its own server
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv("PGHOST", folder)
        monkeypatch.setenv("PGPORT", "5432")
        monkeypatch.setenv("PGBACKREST_JOB_RETRY", "0")  # it would wait 15 s for a damaged file
        monkeypatch.setenv("BACKUP_CONFIG", str(new.config))
        monkeypatch.setenv("COURSEGATE_SETTINGS", str(new.settings))
        monkeypatch.setenv("COURSEGATE_CTL", "/bin/echo")
        monkeypatch.setenv("MIGRATE_DATABASE_URL", "postgresql:///coursegate")
        try:
            new.create(dump)
            yield new
        finally:
            attempt(*AS_POSTGRES, "pg_ctl", "-D", new.data, "-m", "immediate", "stop", cwd="/")
