"""deploy/demo, started in the background by a script, with secrets from before one of its daemons existed.

The long form repeats every test while another demo runs from its own folder."""
import contextlib
import datetime
import html
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import urllib.parse
import zoneinfo

import pytest
from languages import language_of
from support import monitoring
from support.node import SCREENSHOTS, run_node
from support.programs import all_programs
from support.world import COURSE, ROOT, Failed, Visitor, call, eventually, services
from visitor import Refused

NEW_DAEMON = "telegram-bot"


def secrets_without(newcomer):
    """The secrets file of a demo that last ran before this daemon existed."""
    names = [
        "ADMIN_API_TOKEN",
        *(
            f"{kind}_PASSWORD_{services.env_var_name(daemon)}"
            for kind in ("DATABASE", "AMQP")
            for daemon in services.daemons()
            if daemon != newcomer
        ),
    ]
    return "".join(f"{name}=kept-{number}-0123456789abcdef\n" for number, name in enumerate(names))


class Demo:
    def __init__(self, folder, secrets="", **settings):
        self.folder = folder
        self.secrets = folder / ".local" / "demo" / "secrets"
        self.secrets.parent.mkdir(parents=True)
        self.secrets.write_text(secrets)
        shutil.copytree(ROOT / "deploy", folder / "deploy")
        for file in (ROOT / "services").glob("*/*"):
            if file.name in ("slice.json", "demo.env"):
                (folder / "services" / file.parent.name).mkdir(parents=True, exist_ok=True)
                shutil.copy(file, folder / "services" / file.parent.name)
        shutil.copytree(ROOT / "services/stage/media", folder / "services/stage/media")
        self.output = folder / "output"
        # a shell that runs a script switches SIGINT off for what it starts in the background
        started = subprocess.run(
            ["bash", "-c", 'deploy/demo >"$0" 2>&1 & echo $!', self.output],
            cwd=folder,
            env={**os.environ, "COURSEGATE_BIN": str(all_programs()), "LC_ALL": "C.UTF-8", **settings},
            timeout=60,
            check=True,
            stdout=subprocess.PIPE,
            text=True,
        )
        self.pid = int(started.stdout)

    def has_ended(self):
        return not pathlib.Path(f"/proc/{self.pid}").exists()

    def wait_for_output(self, pattern, limit=900):
        """Returns the first match. Raises Failed with the whole output if the demo exits or never prints it."""

        def poll():
            has_ended = self.has_ended()
            found = re.search(pattern, self.output.read_text())
            if not found and has_ended:
                raise Failed(f"the demo ended:\n{self.output.read_text()}")
            return found

        try:
            return eventually(limit, f"the demo says {pattern}", poll)
        except Failed as failure:
            raise Failed(f"{failure}\n{self.output.read_text()}") from None

    def leftover_processes(self):
        leftovers = []
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                args = (process / "cmdline").read_bytes() + (process / "environ").read_bytes()
            except OSError:
                continue
            if f"{self.folder}/".encode() in args:
                leftovers.append(f"{process.name} {args[:100]!r}")
        return leftovers

    def stop(self, stop_signal):
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pid, stop_signal)
        eventually(60, f"nothing of {self.folder.name} runs any more", lambda: not self.leftover_processes())

    def save_logs(self):
        kept = ROOT / ".local" / "log" / f"demo_{self.folder.name}"
        shutil.rmtree(kept, ignore_errors=True)
        kept.mkdir(parents=True)
        for log in (self.output, *self.folder.rglob("*.log")):
            shutil.copy(log, kept)
        print(f"logs: {kept}")


def ctl(demo, *args):
    return subprocess.run(["deploy/demo", "ctl", *args], cwd=demo.folder, capture_output=True, text=True, timeout=180)


@pytest.fixture(
    scope="module",
    params=[
        pytest.param(1, id="alone"),
        pytest.param(2, id="two_demos", marks=[pytest.mark.long("operations"), pytest.mark.optimised]),
    ],
)
def demos(request):
    """In the end the first demo gets Ctrl-C and the other one is killed. Neither may leave a process behind."""
    with tempfile.TemporaryDirectory(prefix="coursegate-demo-") as parent:
        os.chmod(parent, 0o711)  # the database's user must be able to enter it
        with contextlib.ExitStack() as stack:

            def start(name, stop_signal, secrets=""):
                new = Demo(pathlib.Path(parent) / name, secrets)
                stack.callback(new.save_logs)
                stack.callback(new.stop, stop_signal)
                return new

            started = [start("one", signal.SIGINT, secrets_without(NEW_DAEMON))]
            started += [start(f"other{number}", signal.SIGKILL) for number in range(1, request.param)]
            for demo in started:
                demo.wait_for_output("The demo is running")
            sites = [site_of(demo) for demo in started]
            assert len(set(sites)) == len(sites), "several demos show the same site"
            yield started
            os.kill(started[0].pid, 0)  # raises if the demo has already ended
        assert ctl(started[0], "status").returncode == 1, "deploy/demo ctl finds a demo that has ended"


def site_of(demo):
    return demo.wait_for_output(r"(http://\S+)/v1/courses")[1]


@pytest.fixture
def demo(demos):
    return demos[0]


@pytest.fixture
def site(demo):
    return site_of(demo)


@pytest.mark.long("browser")
@pytest.mark.optimised
@pytest.mark.parametrize("engine", ["chromium", "firefox", "webkit"])
def test_each_engine_gets_through_the_first_day_and_a_checkout(engine):
    with tempfile.TemporaryDirectory(prefix="coursegate-demo-") as parent, contextlib.ExitStack() as stack:
        os.chmod(parent, 0o711)  # the database's user must be able to enter it
        demo = Demo(pathlib.Path(parent) / engine)
        stack.callback(demo.save_logs)
        stack.callback(demo.stop, signal.SIGINT)
        demo.wait_for_output("The demo is running")
        links, sandbox = (demo.wait_for_output(rf"(http://\S+)/{path}")[1] for path in ("author", "phone"))
        print(run_node("demo_tour.mjs", engine, links, sandbox, SCREENSHOTS))


@pytest.mark.parametrize("modules, reason", [("shop", "'shop' is not a module"), ("fulfilment", "requires billing")])
def test_wrong_modules_end_the_demo_before_it_builds(tmp_path, modules, reason):
    Demo(tmp_path, MODULES=modules).wait_for_output(f"demo: MODULES: .*{reason}")
    assert not (tmp_path / ".local/demo/log").exists()


@pytest.mark.parametrize(
    "environment, code",
    [
        ({}, "en"),
        ({"LANG": "de_DE.UTF-8"}, "en"),
        ({"LANG": "ru_UA.UTF-8", "LC_ALL": ""}, "ru"),
        ({"LANG": "ru_RU", "LC_MESSAGES": "uk_UA"}, "uk"),
        ({"LC_MESSAGES": "uk_UA", "LC_ALL": "C"}, "en"),
    ],
)
def test_the_locale_selects_the_language(environment, code):
    assert language_of(environment).code == code


@pytest.mark.long("operations")
@pytest.mark.parametrize(
    "modules, locale, title",
    [([], "uk_UA", "Python з нуля"), (["billing", "box-office", "publisher"], "ru_RU", "Python с нуля")],
    ids=["core", "without_rewards"],
)
def test_the_demo_follows_modules_and_locale(modules, locale, title):
    with tempfile.TemporaryDirectory(prefix="coursegate-demo-") as parent, contextlib.ExitStack() as stack:
        os.chmod(parent, 0o711)
        demo = Demo(
            pathlib.Path(parent) / "modules", MODULES=",".join(modules), LC_ALL="", LC_MESSAGES=f"{locale}.UTF-8"
        )
        stack.callback(demo.save_logs)
        stack.callback(demo.stop, signal.SIGINT)
        pids = {
            name: int(pid)
            for pid, name in re.findall(r"(\d+) ([a-z-]+)", demo.wait_for_output("kill -9 a daemon(.*)")[1])
        }
        assert set(pids) == {*services.core(), *modules, "sandbox"}
        assert ("/shop" in demo.output.read_text()) == ("billing" in modules)
        assert "/live" not in demo.output.read_text()
        assert title in sign_in_by_demo_link(demo, site_of(demo), "student").first_page
        os.kill(pids["sandbox"], signal.SIGKILL)
        demo.wait_for_output(r"lost its state; restored [^~]*lost: nothing", 120)
        assert ctl(demo, "status").returncode == 0


def test_a_new_daemon_gets_a_login_and_a_queue(demo):
    demo.wait_for_output(rf"\d+ {NEW_DAEMON}")
    before, added = demo.secrets.read_text().split(secrets_without(NEW_DAEMON))
    assert before == ""
    assert f"AMQP_PASSWORD_{services.env_var_name(NEW_DAEMON)}=" in added
    assert f"queue {NEW_DAEMON}." in ctl(demo, "status").stdout


def test_alerts_and_dashboards_find_their_metrics(demo, site):
    listed = re.findall(r":(\d+) ([a-z-]+)", demo.wait_for_output("metrics, readiness .*")[0])
    ports = {name: port for port, name in listed if name in services.daemons()}
    print(monitoring.check_metrics_exist(demo.folder / ".local/demo/servers", ports, site, demo.folder))


def test_doctor_finds_nothing(demo):
    findings = json.loads(ctl(demo, "doctor", "--json").stdout)["findings"]
    assert [f for f in findings if f["part"] not in ("machine", "backup")] == []  # a disk may be full


def test_the_audit_log_names_the_writing_daemon(demo, site):
    """Only here each daemon has a broker login of its own, by which the audit log names the writer of a row."""
    token = re.search(r"(?m)^ADMIN_API_TOKEN=(.*)", demo.secrets.read_text())[1]
    status, response = call(
        site, "POST", "/v1/guests", {"course_id": COURSE, "email": "guest@example.org"}, token=token
    )
    assert status == 201, f"no guest is invited: {status} {response}"
    (row,) = eventually(
        60,
        "the invitation is in the audit log",
        lambda: json.loads(ctl(demo, "audit-log", "--action", "guest.invite", "--json").stdout)["rows"],
    )
    assert (
        row["daemon"] == "guest-list" and row["received_at"]
    ), f"the audit log does not name guest-list as the writer of {row}"


def test_videos_open_before_the_other_daemons_start(demo):
    output = demo.output.read_text()
    assert output.index("10 videos unlocked") < output.index("month of history") < output.index("started billing")


def test_the_school_has_a_month_of_history_in_english(demo, site):
    author = sign_in_by_demo_link(demo, site, "author")
    for path, min_days in (("/admin", 25), ("/admin/sales", 6)):
        table = re.search(r'(?s)<figure class="chart".*?</table>', author.get(path))[0]
        assert len(re.findall(r'</th><td class="number">(?:<a [^>]*>)?\$?[1-9]', table)) >= min_days, table
    eventually(180, "Health is green", lambda: "All systems operational" in author.get("/admin/problems"))
    for path in (
        "/admin",
        "/admin/students",
        f"/admin/courses/{COURSE}",
        "/admin/sales/orders",
        "/admin/posts",
        "/shop",
    ):
        content = re.search(r"(?s)<main.*</main>", author.get(path))[0]
        assert set(re.findall("[\u0400-\u04ff]+", content)) <= {"Русский", "Українська"}, path


def test_a_video_from_the_history_plays(demo, site):
    ann = sign_in_by_demo_link(demo, site, "student")
    lesson = re.findall(r'(?s)href="(/lessons/\d+)(?:(?!</a>).)*Your first query', ann.get("/dashboard?course=251870"))[
        0
    ]
    frame = re.search(r'<iframe class="player" src="([^"]+)"', ann.send(lesson, f"{lesson}/watch"))[1]
    assert 'data-state="plays"' in ann.get(html.unescape(frame))


def wait_for_email(demo, address, subject):
    mailbox = Visitor(demo.wait_for_output(r"email +(http://\S+)/")[1])
    pattern = rf"<h2>[^<]*{subject}[^<]*</h2><p>To {address}"
    eventually(120, f"the mailbox shows {pattern}", lambda: re.search(pattern, mailbox.get("/")))


def test_the_mailbox_shows_sign_in_codes(demo, site):
    Visitor(site).send("/login", "/login/email", email="reader@example.org")
    wait_for_email(demo, "reader@example.org", r"\d{8}")


def test_the_mailbox_shows_notifications(demo):
    """telegram-bot sends these. Ann has never written to the bot, so she gets hers by email."""
    wait_for_email(demo, "ann@example.org", "Homework review")


def test_a_visitor_watches_the_free_lesson(site):
    """A visitor goes from the front page to the course's product, whose poster leads to a player that admits the
    visitor."""
    stranger = Visitor(site)
    product = re.search(r'href="(/shop/[0-9a-f-]{36})">Python from', stranger.get("/"))[1]
    free = eventually(
        60,
        "the product's page has a free lesson",
        lambda: re.search(r'href="([^"]+)" data-plays="free"', stranger.get(product)),
    )[1]
    frame = html.unescape(re.search(r'<iframe class="player" src="([^"]+)"', stranger.get(free))[1])
    player = stranger.get(frame)
    assert 'data-state="plays"' in player, f"the free lesson does not play:\n{player}"


def sign_in_by_demo_link(demo, site, path):
    """Follows the link that the demo prints, and signs in."""
    entrance = urllib.parse.urlsplit(demo.wait_for_output(rf"http://\S+/{path}")[0])
    connection = http.client.HTTPConnection(entrance.netloc, timeout=30)
    connection.request("GET", entrance.path)
    link = connection.getresponse().getheader("Location")
    person = Visitor(site)
    person.first_page = person.send(link, urllib.parse.urlsplit(link).path)
    return person


def test_the_live_lesson_plays(demo, site):
    """The student's link leads to a page with chat and offer, whose token gets a playlist from the edge."""
    ann = sign_in_by_demo_link(demo, site, "student/live")
    assert (
        "Can you see and hear me?" in ann.first_page and "Python from Scratch: all videos at once" in ann.first_page
    ), f"the live lesson lacks its chat or its offer:\n{ann.first_page}"
    show, csrf = (re.search(pattern, ann.first_page)[1] for pattern in ('data-live="([^"]+)"', 'data-csrf="([^"]+)"'))
    base = json.loads(ann.get(f"/live/{show}/token", {"csrf": csrf}))["base"]

    def has_segments():
        with contextlib.suppress(Refused, OSError):
            return ".ts" in ann.get(f"{base}index.m3u8")

    eventually(120, "the edge has the lesson's video", has_segments)


def test_the_graduate_has_her_rewards(demo, site):
    """The graduate's first page leads to her certificate and to the exam, she has points, and a gift for her waits
    for the author."""
    maria, author = sign_in_by_demo_link(demo, site, "graduate"), sign_in_by_demo_link(demo, site, "author")
    printed = demo.wait_for_output(r"her certificate is http://[^/]+(/certificates/\w+)")[1]
    assert f'href="{printed}"' in maria.get("/dashboard") and "Maria Sokolova" in maria.get(
        printed
    ), f"the graduate's dashboard does not lead to {printed}"
    exam = eventually(
        60,
        "the graduate is offered the exam",
        lambda: re.search(r'href="(/exams/[0-9a-f-]{36})"', maria.get("/certificates")),
    )[1]
    assert "Number of questions</dt><dd><strong>5<" in maria.get(exam), f"the exam lacks questions:\n{maria.get(exam)}"
    eventually(
        60,
        "the graduate has points",
        lambda: re.search(r"total points</dt><dd><strong>[1-9][0-9,]+<", maria.get("/leaderboard")),
    )
    eventually(120, "a gift waits for the author", lambda: "/admin/gifts?" in author.get("/admin"))


def test_the_show_has_seats_on_sale(demo, site):
    """A visitor can buy one of the three seats of a show that begins on the next evening."""
    page = Visitor(site).get(demo.wait_for_output(r"at an event +http://[^/]+(/events/\S+)")[1])
    start = datetime.datetime.fromisoformat(re.search(r'itemprop="startDate" datetime="([^"]+)"', page)[1])
    local = start.astimezone(zoneinfo.ZoneInfo("Europe/London"))
    hours_ahead = (start - datetime.datetime.now(datetime.timezone.utc)) / datetime.timedelta(hours=1)
    assert (
        "Осталось 3 места" in page and ">Купить за " in page and local.hour == 19 and 0 < hours_ahead <= 26
    ), f"the demo's show is not on the next evening, or does not have three seats on sale:\n{page}"


def list_channels(sandbox):
    """The posts and links of the sandbox's channels, by title."""
    chats = [
        call(sandbox, "GET", f"/control/telegram/chats/{chat['id']}")[1]
        for chat in call(sandbox, "GET", "/control/telegram/chats")[1]["chats"]
    ]
    return {
        chat["title"]: {
            "id": chat["id"],
            "links": [link["invite_link"] for link in chat["links"]],
            "posts": [
                (m["message_id"], m["link_preview_options"]["url"]) for m in chat["messages"] if "reply_markup" in m
            ],
        }
        for chat in chats
    }


def wait_for_channels(sandbox):
    def poll():
        channels = list_channels(sandbox)
        return channels["School News"]["posts"] and channels["Python Club"]["links"] and channels

    return eventually(120, "the post is out, and the closed channel has a link", poll)


def test_the_closed_channel_is_on_sale(demo, site):
    page = sign_in_by_demo_link(demo, site, "student/club").first_page
    assert "/order" in page
    assert "Python Club" in page


def test_the_public_channel_has_a_post_with_a_poster(demo, site):
    sandbox, name = demo.wait_for_output(r"in Telegram +(http://[^/]+)/(\w+)").groups()
    assert "phone.js" in Visitor(sandbox).get(f"/{name}")
    Visitor(site).get(wait_for_channels(sandbox)["School News"]["posts"][0][1])


def test_killed_daemons_come_back_and_nothing_is_lost(demos):
    demo, *others = demos
    sandbox = demo.wait_for_output(r"in Telegram +(http://[^/]+)/")[1]
    before = wait_for_channels(sandbox)

    def post_ids(channels):
        return [(channel["id"], [post[0] for post in channel["posts"]]) for channel in channels.values()]

    def are_channels_restored():
        current = list_channels(sandbox)
        return len(current) == 2 and current["Python Club"]["links"] and post_ids(current) == post_ids(before)

    for name in ("boomstream-grant", "sandbox"):
        os.kill(int(demo.wait_for_output(rf"(\d+) {name}")[1]), signal.SIGKILL)
        demo.wait_for_output(
            rf"{name} was killed \(SIGKILL\); restarting[^~]*\n"
            r"lost: nothing. Passed on Stepik: [2-5][0-9][0-9] lessons"  # the history depends on the weekday
        )
    eventually(60, "the sandbox has its channels again", are_channels_restored)
    for other in others:
        assert "killed" not in other.output.read_text()
    status = json.loads(ctl(demo, "status", "--json").stdout)
    assert status["ok"], status
    link = urllib.parse.urlsplit(demo.wait_for_output(r"http://\S+/author")[0])
    assert call(link.geturl(), "GET", link.path)[0] == 303


def test_the_documented_commands_work(demo):
    """Every command in docs/operations/commands.md works as written."""
    lines = re.findall(r"(?m)^deploy/demo ctl .*", (ROOT / "docs/operations/commands.md").read_text())
    assert len(lines) >= 10
    for line in lines:
        done = subprocess.run(line, shell=True, cwd=demo.folder, capture_output=True, text=True, timeout=180)
        assert done.returncode == 0, f"{line}\n{done.stdout}{done.stderr}"
        if " why " in line:
            shown = done.stdout.splitlines()
            assert 6 < len(shown) <= 24 and max(map(len, shown)) <= 160 and "{" not in done.stdout, done.stdout


def test_errors_of_commands_are_sentences_without_addresses(demo):
    for args, expected in (
        (["reset-2fa", "ann@example.org", "--reason", "lost"], "two-factor authentication"),
        (["courses", "sync", "1"], "course"),
        (["why", "ann@example.org", "1"], "lesson 1"),
        (["backup", "list"], "docs/operations/backups.md"),
    ):
        done = ctl(demo, *args)
        assert (
            done.returncode == 1 and expected in done.stderr and not re.search(r"http:|/v1/|127\.0", done.stderr)
        ), f"deploy/demo ctl {' '.join(args)} ends with {done.returncode}: {done.stderr}"
