"""The implementation of deploy/demo: runs one demo per folder, from startup to shutdown.

Nothing outlives this process, even after kill -9: children get a signal when it dies, and a guard process stops
the servers (start_cleanup_guard).
"""
import contextlib
import fcntl
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from build import PROGRAMS, Build, check_disk_space  # noqa: E402
from supervisor import Supervisor  # noqa: E402
from channels import NEWS  # noqa: E402
from container import reserve_public_port, shell_hints  # noqa: E402
from courses import say  # noqa: E402
from sign_in_links import serve_sign_in_links  # noqa: E402
from fault_drill import FaultDrill  # noqa: E402
from history import add_history  # noqa: E402
from module_samples import seed_modules  # noqa: E402
from people import ANN, AUTHOR, MARIA  # noqa: E402
from processes import DemoError, print_line, step  # noqa: E402
from school import set_up_school  # noqa: E402
from system import System  # noqa: E402
import services  # noqa: E402
from visitor import Refused  # noqa: E402

FOLDER = services.ROOT / ".local/demo"
LOGS = FOLDER / "log"
CTL = FOLDER / "ctl.json"  # settings for `deploy/demo ctl`; exists while the demo runs
PEOPLE = {"author": AUTHOR, "student": ANN, "graduate": MARIA}

CORE_PROGRAMS = ["sandbox", "web-gateway", "stepik-sync", "boomstream-grant"]

FIRST_LINKS = """
The core is running. The bot and the enabled modules start next. Meanwhile, open {entrance}/author
"""

# A line that ends with [module] is printed only if that module is enabled.
ALL_LINKS = """
All links, as described in docs/development/demo.md:
  as a student       {entrance}/student    Ann takes both courses; open her link in a private window
  as a graduate      {entrance}/graduate   Maria has finished the course: her certificate, an exam, her rank [rewards]
                     {site}/admin/gifts   the author can thank her with a gift in Telegram [rewards]
  as a buyer         {site}/shop          Ann buys a course, and its videos unlock immediately [billing]
                     {site}/homework          homework reviews; the author does them in {site}/admin/homework [fulfilment]
                     {entrance}/student/club    a private channel on sale: Ann buys it, and the bot lets her in [billing]
  at an event        {site}{show} [box-office]
                     three seats left. Maria has two tickets; the author sets up check-in in {site}/admin/events [box-office]
  at a webinar       {entrance}/student/live    live now, with a chat and the course's offer [stage]
                     {entrance}/author/studio   its studio, as the author sees it [stage]
  in Telegram        {sandbox}/{news}   a public channel with a post about the event [publisher]
                     {entrance}/author/posts    the calendar of posts [publisher]
  email              {mailbox}
  simulator          {sandbox}/          pass a step or a lesson by clicking
  on their phones    {sandbox}/phone     send /start to the bot, pass a lesson, and see the notification arrive

For developers:
  fault injection             {sandbox}/#tab=world   break a component, and watch the alerts and recovery
  deploy/demo ctl status      and the rest of the commands in docs/operations/commands.md
  kill -9 a daemon            {kill}{daemons}
  the API                     curl -H "Authorization: Bearer {token}" {site}/v1/courses
  metrics, readiness          http://127.0.0.1:PORT/metrics, /ready: {metrics}
  logs                        {logs}

The demo is running, and prints each grant. Ctrl-C or `{stop}` stops it. Try these three things:

  1. See the school as its author:          {entrance}/author
  2. Be Ann, in a private window:           {entrance}/student
  3. Pass her next lesson, and watch it:    {sandbox}/
"""


class Stopped(Exception):
    """Raised on a termination signal."""


def stop(number, _):
    raise Stopped(number)


def lock_folder():
    """The guard has the lock, too: it is free when the servers have stopped."""
    lock = open(FOLDER / "lock", "a+", encoding="ascii")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        lock.seek(0)
        pid = lock.read()
        with contextlib.suppress(OSError):
            if "deploy/local/demo" in pathlib.Path(f"/proc/{pid}/cmdline").read_text():
                raise DemoError(f"another deploy/demo is running from this folder; `kill {pid}` stops it") from None
        with step("waiting for the previous demo to stop its servers"):
            fcntl.flock(lock, fcntl.LOCK_EX)
    lock.truncate(0)
    lock.write(str(os.getpid()))
    lock.flush()
    return lock


def start_cleanup_guard(lock, system):
    """Stops the servers as soon as our end of its pipe is closed: by us, or by our death."""
    with open(LOGS / "servers.log", "ab") as log:
        return subprocess.Popen(
            ["bash", "-c", 'cat; exec "$0" down "$1"', system.servers_program, system.servers_folder],
            stdin=subprocess.PIPE,
            stdout=log,
            stderr=log,
            start_new_session=True,
            pass_fds=[lock.fileno()],
        )


def serve_links(system, pages):
    """Returns the base URL of the sample users' sign-in links. No module runs yet, so every start checks that the people
    whom the modules' samples use exist without any module."""
    accounts = {name: system.find_user(person["email"]) for name, person in PEOPLE.items()}
    port = reserve_public_port(8070)
    serve_sign_in_links(port, accounts, system.sign_in_link, pages)
    return f"http://127.0.0.1:{port}"


def enable_ctl(system):
    with open(os.open(CTL, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="ascii") as file:
        json.dump({"pid": os.getpid(), "program": str(system.ctl_program), "environment": system.ctl_settings()}, file)


def print_links(system, links_url, pages):
    text = re.sub(r"(.*) \[([a-z-]+)\]\n", lambda line: f"{line[1]}\n" if line[2] in system.modules else "", ALL_LINKS)
    print_line(
        text.format(
            entrance=links_url,
            sandbox=system.resolve_placeholder("url", "sandbox"),
            site=system.resolve_placeholder("url", "web-gateway"),
            mailbox=system.mailbox,
            token=system.secret("ADMIN_API_TOKEN"),
            **shell_hints(LOGS),
            show=pages["show"]() if "show" in pages else None,
            news=NEWS,
            daemons=", ".join(f"{d.process.pid} {d.name}" for d in system.daemons),
            metrics=", ".join(f":{d.admin_port} {d.name}" for d in system.daemons if d.name in services.programs()),
        )
    )


def install(section):
    """Keeps the terminal, where sudo may ask for a password. A signal does not leave the packages half installed."""
    with subprocess.Popen([services.ROOT / "deploy/local/install", section]) as process:
        if process.wait():
            raise DemoError("the packages could not be installed; see the error above")


def start_when_built(system, supervisor, build):
    """Starts each program of `build` as soon as it is linked, and supervises the running ones meanwhile."""
    waiting = set(build.names)
    while waiting:
        supervisor.poll()
        ready = waiting.intersection(build.finished())
        if ready != waiting:
            ready.discard("monitor")  # it would report the daemons that are still being built
        if ready:
            system.start_daemons(sorted(ready))
            enable_ctl(system)
            print_line(f"  started {', '.join(sorted(ready))}")
        waiting -= ready
        time.sleep(0.2)


def read_modules():
    """The programs check MODULES, too, but only after minutes of building."""
    try:
        return services.enabled_modules(os.environ.get("MODULES", "all"))
    except ValueError as error:
        raise DemoError(f"MODULES: {error}") from None


def run(exits_after_first_grants, cleanup):
    started_at = time.monotonic()
    modules = read_modules()
    FOLDER.mkdir(parents=True, exist_ok=True)
    lock = lock_folder()
    CTL.unlink(missing_ok=True)
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir()
    check_disk_space()
    build = Build([*CORE_PROGRAMS, "coursegate-ctl"], LOGS / "build.log")
    cleanup.callback(build.stop)
    system = System(PROGRAMS, FOLDER, LOGS, modules)
    with step(f"building the core; log: {build.log}", build.progress):
        install("run")
        build.wait_for("coursegate-ctl")  # It writes the broker's users and the schemas.
        cleanup.callback(start_cleanup_guard(lock, system).communicate)  # closes the pipe and waits
        cleanup.callback(system.stop_daemons)
        cleanup.callback(CTL.unlink, missing_ok=True)
        print_line(f"  starting PostgreSQL and RabbitMQ under {system.servers_folder}")
        system.start_servers()
        print_line("  creating the database: schemas, logins, queues")
        system.create_database()
        build.wait()
    if not exits_after_first_grants:
        others = [name for name in services.programs_with(modules) if name not in CORE_PROGRAMS]
        build = Build(others, LOGS / "build-modules.log")
        cleanup.callback(build.stop)

    with step(f"starting {', '.join(CORE_PROGRAMS)}", system.describe_pending):
        system.configure_daemons()
        system.start_daemons(CORE_PROGRAMS)
    with step("connecting the sample course, whose students pass their first lessons"):
        if system.ctl("demo", "--no-modules", "--language", say.code):
            raise DemoError(f"the first grants were not confirmed; logs are in {LOGS}")
    if exits_after_first_grants:
        return

    with step("adding a second course and a month of history"):
        set_up_school(system)
        history = add_history(system)
    pages = {}
    links_url = serve_links(system, pages)
    enable_ctl(system)
    print_line(FIRST_LINKS.format(entrance=links_url))
    supervisor = Supervisor(system)
    supervisor.poll()
    with step(f"building the other daemons; log: {build.log}", build.progress):
        if "stage" in modules:
            install("media")
        start_when_built(system, supervisor, build)
    print_line(f"everything is up after {time.monotonic() - started_at:.0f} s")
    supervisor.mute()  # the past orders are about to unlock their videos
    try:
        pages.update(seed_modules(system, history, cleanup))
    except (Refused, OSError) as error:
        raise DemoError(f"could not add the sample content: {error}") from None
    print_links(system, links_url, pages)
    FaultDrill(system, supervisor)
    supervisor.run_forever()


def main(exits_after_first_grants):
    received = [
        signal.SIGINT,
        signal.SIGTERM,
    ]  # SIGINT even where a shell switched it off, as it does for what runs in the background
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup
        received.append(signal.SIGHUP)
    for number in received:
        signal.signal(number, stop)
    with contextlib.ExitStack() as cleanup:
        try:
            run(exits_after_first_grants, cleanup)
            return 0
        except Stopped:
            print_line("\nstopping …")
            return 130 if exits_after_first_grants else 0  # asked for the first grants, and did not see them
        except DemoError as error:
            print_line(f"demo: {error}", sys.stderr)
        except OSError as error:  # disk full, or no write permission
            print_line(f"demo: {error.strerror}: {error.filename or FOLDER}", sys.stderr)
        finally:
            for number in received:  # a second Ctrl-C changes nothing: all of this ends by itself
                signal.signal(number, signal.SIG_IGN)
    return 1


def ctl(args):
    try:
        known = json.loads(CTL.read_text())
        os.kill(known["pid"], 0)
    except OSError:
        print_line(
            "demo: no demo is running from this folder, or it is not up yet; `deploy/demo` starts one", sys.stderr
        )
        return 1
    os.execve(known["program"], ["coursegate-ctl", *args], {**os.environ, **known["environment"]})


if sys.argv[1:2] == ["ctl"]:
    sys.exit(ctl(sys.argv[2:]))
sys.exit(main("--once" in sys.argv))
