"""Each dry run of coursegate-ctl fails where its real run would, and changes nothing.

test_upgrade_checks.py and test_backup.py cover `upgrade` and `restore`. Without --yes, `probe` is no preview."""
import contextlib
import re

import pytest

from support.api_keys import create_api_keys
from support.hosted_school import HostedSchool
from support.world import COURSE, ROOT, eval_on_broker

pytestmark = pytest.mark.long("managed")

ANN, BOB, OLGA = "ann@example.org", "bob@example.org", "olga@example.org"
LESSON = f"{COURSE} 1855603"
LEGACY = ROOT / "services/coursegate-ctl/tests"
QUEUE = "boomstream-grant.passes"
# For each command, valid arguments, and arguments that only the server can reject.
API_COMMANDS = {
    "admin": ("--email new@example.org", "--email new@"),
    "link": (ANN, "nobody@example.org"),
    "move-in": [f"{LEGACY}/legacy_export.json --as {OLGA} --course {course}" for course in (COURSE, 1)],
    "dead-letters": (f"drop {QUEUE} --reason test", f"redrive {QUEUE} --reason {'x' * 5000}"),
    "users add": ("new@example.org", ANN),
    "users update": (f"{ANN} --first-name Anna", f"{ANN} --email {BOB}"),
    "users add-role": (f"{ANN} support", f"{ANN} king"),
    "users remove-role": (f"{BOB} support", f"{BOB} king"),
    "users rotate-code": (ANN, "nobody@example.org"),
    "users merge": (f"{ANN} twin@example.org --reason test", f"{ANN} {ANN} --reason test"),
    "users erase": (f"{ANN} --reason test", f"{OLGA} --reason test"),
    "reset-2fa": (f"{OLGA} --reason test", f"{ANN} --reason test"),
    "courses sync": (COURSE, 1),
    "courses reconcile": (COURSE, 1),
    "courses pause": (COURSE, 1),
    "courses resume": (COURSE, 1),
    "grants unlock": (f"{ANN} {LESSON} --reason test", f"{ANN} {COURSE} 1 --reason test"),
    "grants lock": (f"{ANN} {LESSON} --reason test", f"{ANN} 1 1 --reason test"),
    "sync": (f"{ANN} {COURSE}", f"{BOB} {COURSE}"),
    "signing-key rotate": ("", None),
    "signing-key revoke-all": ("", None),
    "boomstream pause": ("--reason test", f"--reason {'x' * 5000}"),
    "boomstream resume": ("--reason test", f"--reason {'x' * 5000}"),
}
SERVER_COMMANDS = {"migrate", "load", "rotate-keys", "rotate-logins", "discard-secrets", "scale"}
MIGRATING = {"migrate", "load", "rotate-logins"}
ROTATING = {"rotate-keys", "rotate-logins"}


@pytest.mark.modules("rewards")
def test_previews_through_the_api(world):
    usages = re.findall(r"^  ([a-z][\w-]*(?: [a-z][\w-]*)?).*--(?:dry-run|yes|check)", world.ctl("--help").stdout, re.M)
    others = {"setup", "probe", "upgrade", "restore"}
    assert {name.removesuffix(" list") for name in usages} == {*API_COMMANDS, *SERVER_COMMANDS, *others}
    world.start_all()
    world.start("rewards", APP_URL=world.gateway_url)
    world.connect_course()
    world.attach_videos([1855603])
    for command in f"{ANN} --stepik-user-id 7", BOB, "twin@example.org":
        world.ctl("users", "add", *command.split())
    world.ctl("users", "add-role", BOB, "support")
    world.ctl("admin", "--email", OLGA)
    ((olga,),) = world.sql("select id::text from accounts.users where email = %s", OLGA)
    world.pass_second_factor(olga)
    (read_only,) = create_api_keys(world, olga, ["read"])
    # A comparison with Boomstream and the upload of a table are logged, although they only report.
    changes = "select action from accounts.audit_log where action !~ 'audit|import.upload' order by id"
    before, wrong = world.sql(changes), []

    def expect(code, name, arguments, **env):
        done = world.ctl(*f"{name} {arguments} --dry-run".split(), check=False, env=env)
        if done.returncode != code:
            wrong.append(f"{name} {str(arguments)[:80]} {list(env)}: {done.returncode} {done.stderr}")

    for name, (valid, invalid) in API_COMMANDS.items():
        expect(0, name, valid)
        expect(1, name, valid, GATEWAY_URL="http://127.0.0.1:1")
        expect(1, name, valid, GATEWAY_TOKEN=read_only)
        if invalid:
            expect(1, name, invalid)
    assert not wrong, "\n".join(wrong)
    assert world.sql(changes) == before


@contextlib.contextmanager
def changed_settings(school, pattern, replacement):
    text = school.file.read_text()
    school.file.write_text(re.sub(pattern, replacement, text, flags=re.M))
    yield
    school.file.write_text(text)


def set_broker_permissions(school, *patterns):
    arguments = ", ".join(f'<<"{argument}">>' for argument in (school.database, school.database, *patterns, "tests"))
    eval_on_broker(f"rabbit_auth_backend_internal:set_permissions({arguments}).")


def test_previews_that_need_the_servers():
    with HostedSchool("previews", modules=[]) as school:
        school.install()
        dump = school.log_dir / "dump.jsonl"
        dump.write_text(school.ctl("dump").stdout)
        arguments = {"load": [dump], "scale": ["stepik-sync", "2"]}
        school.servers.limit_database(60)
        before = school.settings(), school.servers.queues()

        def expect(commands, reason=None):
            for name in commands:
                done = school.ctl(name, *arguments.get(name, []), "--dry-run", check=False)
                assert done.returncode != 0 and reason in done.stderr if reason else done.returncode == 0, done

        expect(SERVER_COMMANDS)
        with changed_settings(school, r"(postgres.*@[^:]+):\d+", r"\1:1"):
            expect(SERVER_COMMANDS, "refused")
        with changed_settings(school, r"(amqp.*@[^:]+):\d+", r"\1:1"):
            expect(MIGRATING | ROTATING, "127.0.0.1:1")
        with changed_settings(school, r"^(DATABASE_URL_STEPIK_SYNC=\w+://)\w+", r"\1absent"):
            expect(MIGRATING | ROTATING, "absent")
        with changed_settings(school, r"^PORT=.*", "PORT=many"):
            expect(ROTATING, "PORT")
        with changed_settings(school, r"^SECRET_KEY=.*", f"SECRET_KEY={'A' * 43}="):
            expect({"rotate-keys", "load"}, "SECRET_KEY")
        for patterns in ("", ".*", ".*"), (".*", "", ".*"), (".*", ".*", ""):
            set_broker_permissions(school, *patterns)
            expect(MIGRATING, "ACCESS_REFUSED")
        set_broker_permissions(school, ".*", ".*", ".*")
        school.sql(f"alter role {school.database} set default_transaction_read_only = on")
        expect(MIGRATING | ROTATING, "read-only")
        school.sql(f"alter role {school.database} reset all")
        school.sql("alter table accounts.users owner to current_user")
        expect(MIGRATING, "does not own accounts.users")
        school.sql(f"alter table accounts.users owner to {school.database}")
        school.file.with_suffix(".env.trial.new").mkdir()  # Root ignores permissions, but cannot write here either.
        expect(ROTATING | {"scale"}, "could not write")
        assert (school.settings(), school.servers.queues()) == before
        assert school.ctl("dump").stdout == dump.read_text()
