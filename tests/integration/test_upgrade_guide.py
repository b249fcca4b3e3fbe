"""The commands of docs/operations/upgrading.md upgrade, roll back and upgrade again, between the two versions of
support/versions.py. Only versions, the names of images and containers, and a port are replaced."""
import os
import re
import shutil

import pytest

from support.debian_machines import SANDBOX, bare_machines
from support.external_commands import attempt, require_compose, require_docker, run
from support.one_container import Platform
from support.packages import build_image, debian_release
from support.versions import PREVIOUS_PACKAGE, consecutive_packages
from support.world import COURSE, ROOT, eventually, free_port

pytestmark = [pytest.mark.long("upgrade"), pytest.mark.timeout(40 * 60)]

NAME = f"coursegate-upgrade-{os.getpid()}"
SELECT_GRANTS = "select grant_id from access.v_grants where state = 'confirmed'"
COURSE_SETTINGS = {
    "STEPIK_COURSE_ID": COURSE,
    "STEPIK_CLIENT_ID": "sandbox-client",
    "STEPIK_CLIENT_SECRET": "sandbox-secret",
    "BOOMSTREAM_API_KEY": "sandbox-key",
    "BOOMSTREAM_SUBSCRIPTION": "SBXVIDEO",
}


class Release:
    def __init__(self, packages):
        (self.package,) = packages.glob("coursegate_*.deb")
        self.packages, self.version = packages, re.search(r"_(.*)\+", self.package.name)[1]


@pytest.fixture(scope="module")
def releases():
    """The older and the newer one."""
    require_docker()
    return tuple(map(Release, consecutive_packages()))


@pytest.fixture
def images(request, releases, monkeypatch):
    """Builds that stage of the Dockerfile for both releases, as NAME:VERSION."""
    tags = [f"{NAME}:{release.version}" for release in releases]
    for tag, release in zip(tags, releases):
        monkeypatch.setenv("COURSEGATE_PACKAGES", str(release.packages))
        build_image(tag, request.param)
    yield tags
    attempt("docker", "rmi", *tags)


def code_blocks(heading):
    section = (ROOT / "docs/operations/upgrading.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"^```sh\n(.*?)^```", section, re.M | re.S)


def env_text(settings):
    return "".join(f"{name}={value}\n" for name, value in settings.items())


class Grants:
    """`ctl` runs a command of coursegate-ctl, and `sql` returns a query's rows."""

    def __init__(self, ctl, sql):
        self.ctl, self.sql, self.known = ctl, sql, set()

    def assert_kept_and_issued_by(self, release):
        states = re.findall(r"^(not running|running version \S+):", self.ctl("upgrade --check"), re.M)
        assert states == [f"running version {release.version}"]
        assert "videos unlocked" in self.ctl("demo").splitlines()[-1]
        earlier, self.known = self.known, set(self.sql(SELECT_GRANTS))
        assert earlier < self.known


def test_package(releases):
    (older, newer), (upgrade, roll_back) = releases, code_blocks("With the package")
    with bare_machines() as boot:
        machine = boot("learn", debian_release(newer.packages))

        def sql(query):
            return machine.run("runuser -u postgres -- psql -qAt coursegate", input=query).splitlines()

        def follow(commands, release):
            commands = re.sub(r"coursegate_\S+\.deb", release.package.name, commands)
            print(output := machine.run(f"set -e; cd /root\n{commands}", input="y\n"))
            assert output.endswith(f"all daemons are ready with version {release.version}")
            grants.assert_kept_and_issued_by(release)
            return output

        machine.upload(f"{older.packages}/.", "/root/")
        machine.install()
        machine.start_sandbox()
        machine.set_up()
        machine.run("coursegate-ctl backup setup /var/lib/pgbackrest")
        machine.wait_ready()
        grants = Grants(lambda command: machine.run(f"SANDBOX_URL={SANDBOX} coursegate-ctl {command}"), sql)
        grants.assert_kept_and_issued_by(older)

        machine.upload(newer.package, "/root/")
        output = follow(upgrade, newer)
        follow(roll_back, older)
        follow(upgrade, newer)

        time = re.search(r"restore the database to (\S+)", output)
        if time or not PREVIOUS_PACKAGE:  # A real release may have no migration.
            follow(roll_back, older)
            machine.run(code_blocks("Undoing a migration")[0].replace("TIME", time[1]))
            machine.wait_ready()
            assert sql("select distinct version from access.schema_migrations") == [older.version]
            assert sql(SELECT_GRANTS)


@pytest.mark.parametrize("images", ["with-sandbox"], indirect=True)
def test_compose(releases, images, tmp_path):
    if require_compose() != ["docker", "compose"]:
        pytest.skip("the page needs Docker Compose 2 or later")
    (older, newer), (upgrade, roll_back) = releases, code_blocks("With Compose")
    folder = shutil.copytree(ROOT / "deploy", tmp_path / "deploy", ignore=shutil.ignore_patterns(".env")) / "production"
    env = {name: value for name, value in os.environ.items() if re.match(r"PATH$|HOME$|DOCKER_", name)}

    def shell(script, **options):
        return run("sh", "-ec", script, cwd=folder, env={**env, "COMPOSE_PROJECT_NAME": NAME}, **options)

    sandbox = "http://sandbox:8090"
    settings = {"COURSEGATE_IMAGE": images[0], "COURSEGATE_PROXY": "none", "STEPIK_SWEEP_SECONDS": 2}
    settings |= {"STEPIK_URL": sandbox, "BOOMSTREAM_URL": sandbox, "STEPIK_REQUESTS_PER_SECOND": 20}
    (folder / ".env").write_text(env_text(settings | COURSE_SETTINGS))
    grants = Grants(
        lambda command: shell(f"docker compose run --rm --no-deps -e SANDBOX_URL={sandbox} ctl {command}"),
        lambda query: shell("docker compose exec -T postgres psql -qAtU coursegate", input=query).splitlines(),
    )
    shell("./write-env https://learn.example.org")
    try:
        shell("docker compose up --no-start")
        network = f"--network {NAME}_default --network-alias sandbox"
        shell(f"docker run -d --name {NAME} {network} -e PORT=8090 {images[0]} sandbox; docker compose up --wait")
        grants.assert_kept_and_issued_by(older)
        # Other tests make real backups with Compose.
        grants.sql("insert into accounts.backups values ('backup', now(), now(), '')")
        for commands, release in (upgrade, newer), (roll_back, older), (upgrade, newer):
            print(shell(re.sub(r"coursegate:[\d.]+", f"{NAME}:{release.version}", commands)))
            grants.assert_kept_and_issued_by(release)
    finally:
        attempt("docker", "rm", "-f", NAME)
        shell("docker compose down -v --remove-orphans")


@pytest.mark.parametrize("images", ["one-container"], indirect=True)
def test_one_container(releases, images, tmp_path):
    (older, newer), (commands,) = releases, code_blocks("With one container")
    commands = re.sub(r"(stop|rm|--name) coursegate\b", rf"\1 {NAME}", commands).replace(":8080:", f":{free_port()}:")
    with Platform("upgrade_guide") as platform:
        settings = platform.settings | COURSE_SETTINGS | {"PORT": 8080, "SANDBOX_URL": platform.settings["STEPIK_URL"]}
        (tmp_path / "coursegate.env").write_text(env_text(settings))
        ctl = "docker", "exec", NAME, "coursegate-ctl"
        grants = Grants(lambda command: run(*ctl, *command.split()), platform.sql)

        def is_running():
            done = attempt(*ctl, "upgrade", "--check")
            return done.returncode == 0 and not re.search("not running|unknown", done.stdout)

        run("docker", "create", "--name", NAME, images[0])  # for the first round to replace
        try:
            for release in older, newer, older, newer:
                run("sh", "-c", re.sub(r"image=\S+", f"image={NAME}:{release.version}", commands), cwd=tmp_path)
                eventually(180, "the daemons run", is_running, every=5)
                grants.assert_kept_and_issued_by(release)
        finally:
            attempt("docker", "rm", "-f", NAME)
