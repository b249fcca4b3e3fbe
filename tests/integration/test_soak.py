"""A soak test with mixed load for SOAK_MINUTES (60): people pass lessons, read pages, write to the bot, buy and
refund, take tickets, watch a live lesson, join a private channel and schedule posts. In the end every daemon is
at most 5 % larger than after the first ten minutes, in which it has done all of it once."""
import itertools
import os
import random
import threading
import time

import pytest

from support import channels as tg
from support.background import in_background
from support.box_office import add_person, add_show, buy as buy_ticket
from support.private_channel import PrivateChannel
from support.media import Encoder, Media
from support.phone import OFFSET, link_account
from support.publisher import add_post
from support.purchases import PurchaseScenario
from support.school import School
from support.stage import add_live_show, go_live, ingest_url
from support.viewers import create_viewers, run_concurrently
from support.world import COURSE, World, eventually, free_port, services

pytestmark = [pytest.mark.long("soak"), pytest.mark.optimised]

MINUTES, MAX_GROWTH = float(os.environ.get("SOAK_MINUTES", "60")), 0.05
WARM_UP_MINUTES = min(10, MINUTES / 2)  # after which memory should be stable
MEASURED_EVERY = 5  # seconds
PAGES = (
    "/admin",
    "/admin/students",
    "/admin/grants",
    "/admin/analytics",
    "/admin/sales",
    f"/admin/courses/{COURSE}",
    "/admin/problems",
    "/admin/events",
    "/admin/posts",
    "/admin/posts/results",
    "/admin/channels",
)


def private_memory_mb(process):
    """The private memory of the process, in MB."""
    with open(f"/proc/{process.pid}/status", encoding="ascii") as status:
        return next(int(line.split()[1]) for line in status if line.startswith("RssAnon")) / 1024


def retained_memory_mb(sizes, minutes):
    """The memory retained at that time: the minimum over the previous three minutes."""
    end = round(minutes * 60 / MEASURED_EVERY)
    return min(sizes[max(0, end - 180 // MEASURED_EVERY) : end])


class Load:
    """Repeats each activity in its own thread."""

    def __init__(self):
        self.is_over, self.faults, self.counts, self.threads = threading.Event(), [], {}, []

    def every(self, seconds, name, steps):
        """Advances the generator `steps` by one step, and pauses for `seconds`, until the load ends."""

        def run():
            try:
                for _ in steps:
                    self.counts[name] = self.counts.get(name, 0) + 1
                    if self.is_over.wait(seconds):
                        break
            except Exception as error:  # the main thread raises it
                self.faults.append(error)
            finally:
                steps.close()  # ends the encoder

        self.threads.append(in_background(run))

    def end(self):
        self.is_over.set()
        for thread in self.threads:
            thread.result(300)


def run_mixed_load(world, minutes, activities):
    """Runs the load, and returns {daemon: MB, sampled every few seconds}."""
    load, sizes = Load(), {name: [] for name in world.processes if name in services.daemons()}
    for seconds, name, steps in activities:
        load.every(seconds, name, steps)
    ends_at = time.monotonic() + minutes * 60
    try:
        while time.monotonic() < ends_at and not load.faults:
            for name, samples in sizes.items():
                samples.append(private_memory_mb(world.processes[name]))
            if len(samples) * MEASURED_EVERY % 600 == 0:
                print(
                    f"after {len(samples) * MEASURED_EVERY // 60} minutes: "
                    + ", ".join(
                        f"{name} {retained_memory_mb(series, len(series) * MEASURED_EVERY / 60):.1f} MB"
                        for name, series in sizes.items()
                    ),
                    flush=True,
                )
            load.is_over.wait(MEASURED_EVERY)
    finally:
        load.end()
    if load.faults:
        raise load.faults[0]
    print(", ".join(f"{count} {name}" for name, count in load.counts.items()), flush=True)
    return sizes


def buy_tickets(school):
    show = add_show(school, ticket_types=(("Партер", "0", None),))
    while True:
        yield buy_ticket(school, add_person(school), show)


def watch_live(school):
    """Twenty viewers, ten seconds a step."""
    show = add_live_show(school, ticket_types=(("Эфир", "0", None),))
    buy_ticket(school, add_person(school), show)
    go_live(school, show)
    with Encoder(ingest_url(school, show)):
        eventually(
            60, "the stream has a playlist", (school.media.folder / "hls" / show["show_id"] / "index.m3u8").exists
        )
        viewers = create_viewers(school, show, 20)
        while True:
            run_concurrently(*(viewer.watch(10) for viewer in viewers))
            assert not any(viewer.statuses[403] for viewer in viewers), "a viewer with a ticket was refused"
            yield


def join_and_leave_channel(school):
    club = PrivateChannel(school)
    while True:
        person = add_person(school)
        phone, order = tg.link_telegram(school, {"id": person.id}), club.give(person.email)
        club.ask(phone)
        eventually(120, "the buyer is admitted", lambda: club.status(phone) == "member")
        yield club.revoke_order(order)


def write_posts(school):
    chat, channel_id = tg.connect_channel(school, title="News")
    for count in itertools.count(1):
        add_post(school, [channel_id])
        eventually(120, "the post is there once", lambda: len(tg.posts_in(school, chat)) == count)
        yield


@pytest.mark.timeout((MINUTES + 15) * 60)
def test_memory_does_not_grow_under_mixed_load(monkeypatch):
    # Freed memory that the sanitizer keeps is no growth of ours. Each thread keeps a megabyte, which a quiet daemon
    # fills for an hour.
    monkeypatch.setenv(
        "ASAN_OPTIONS", os.environ.get("ASAN_OPTIONS", "") + ":quarantine_size_mb=0:thread_local_quarantine_size_kb=0"
    )
    with World("soak") as world:
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        school = School.from_world(world)
        school.media = Media(world)
        world.start_all(web_gateway={"APP_URL": world.gateway_url, **school.media.for_gateway})
        for daemon in services.daemons():
            if daemon not in world.processes:
                world.start(daemon, **(school.media.for_stage if daemon == "stage" else {}))
        lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
        world.attach_videos(lessons)
        students = world.enrol(100)
        for student in students:
            link_account(world, *student)
        market = PurchaseScenario(world, buyers=60, products=20)
        author = school.seller = world.visitor("author@example.org")
        readers = [world.visitor(f"student.{student}@example.org") for student, _ in students[:10]]
        passed = []

        def study():
            for lesson, (student, _) in itertools.product(lessons, students):
                world.pass_lesson(student, lesson)
                passed.append((student, lesson))
                yield

        def read():
            while True:
                yield random.choice(readers).get(
                    random.choice(
                        (
                            "/dashboard",
                            "/profile",
                            "/shop",
                            "/status",
                            "/certificates",
                            f"/lessons/{random.choice(lessons)}",
                        )
                    )
                )

        def browse_staff_pages():
            for page in itertools.cycle(PAGES):
                yield author.get(page)

        def write():
            while True:
                yield world.control(
                    "POST",
                    "/telegram/send-many",
                    {"users": [student + OFFSET for student, _ in random.sample(students, 2)], "text": "/start"},
                )

        def buy():
            for number, (product, buyer) in enumerate(itertools.product(market.products, market.buyers)):
                order = market.order(buyer, product)
                market.wait_until_paid(order)
                if number % 2:
                    market.refund(order, market.orders[order][1])
                yield

        activities = (
            (1, "lessons passed", study()),
            (0.25, "pages read by students", read()),
            (1, "by the author", browse_staff_pages()),
            (1, "messages to the bot", write()),
            (3, "purchases", buy()),
            (5, "tickets", buy_tickets(school)),
            (0, "times ten seconds of a live lesson", watch_live(school)),
            (10, "members of a channel", join_and_leave_channel(school)),
            (10, "posts", write_posts(school)),
        )
        growing = []
        for name, sizes in run_mixed_load(world, MINUTES, activities).items():
            settled, final = retained_memory_mb(sizes, WARM_UP_MINUTES), retained_memory_mb(sizes, MINUTES)
            print(
                f"{name:<17} {settled:6.1f} MB after {WARM_UP_MINUTES:g} minutes, {final:.1f} after {MINUTES:g}",
                flush=True,
            )
            if final > settled * (1 + MAX_GROWTH):
                growing.append(name)
        assert not growing, f"memory grows: {', '.join(growing)}"
        eventually(
            120,
            "each passed lesson is open",
            lambda: set(passed)
            <= set(
                world.sql(
                    "select u.stepik_user_id, g.lesson_id from access.v_grants g"
                    " join accounts.v_users u using (user_id) where g.state = 'confirmed'"
                )
            ),
        )
        market.assert_settled(
            free=[
                order
                for order, in world.sql(
                    "select order_id::text from billing.orders where product_id <> all (%s::uuid[])", market.products
                )
            ]
        )
    print(f"{MINUTES:g} minutes of mixed load: no daemon's memory grows by more than {MAX_GROWTH:.0%}")
