"""Scripted viewers of a real stream, through two edges with a stage each. Measures the seconds until an edge denies
access, for each cause; the minutes of 200 viewers, while stage is restarted and killed and PostgreSQL is down; a
flood of invented tokens; and tokens a second. VIEWERS and WATCHED_SECONDS set another size. A build with
sanitizers prints the times and does not check them."""
import asyncio
import concurrent.futures
import contextlib
import os
import random
import threading
import time
import uuid

import pytest

from support.box_office import add_person, buy, pay
from support.media import Encoder
from support.programs import is_sanitized
from support.stage import add_live_show, go_live, live_school, ingest_url, token_of
from support.tickets import return_ticket, create_transfer_link
from support.viewers import BROWSER, Viewer, create_viewers, new_token, run_concurrently
from support.world import COURSE, World, eventually, free_port, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

VIEWERS = int(os.environ.get("VIEWERS", 200))
SECONDS = int(os.environ.get("WATCHED_SECONDS", 45))
AUTHORIZATIONS_METRIC = "coursegate_playback_authorizations_total"


def order_id_of(world, person):
    return world.sql("select order_id::text from billing.orders where user_id = %s", person.id)[0][0]


def access_loss_scenarios(school, show, course_show):
    """{cause: (the person, the show, what ends the viewing)}"""
    world, scenarios = school.world, {}

    def transfer_ticket(person, ticket):
        offer = create_transfer_link(person, ticket)
        add_person(school).send(offer, offer)

    def refund(person, _=None):
        world.gateway("POST", f"/v1/orders/{order_id_of(world, person)}/refund", {"amount": "500", "reason": "a test"})

    paused = add_live_show(school, (("Free", "0", None),))
    go_live(school, paused, "interrupted")  # a holder who has watched the live video can't give up the ticket
    for cause, watched_show, ticket_type, action in (
        ("given back", paused, 0, return_ticket),
        ("handed over", paused, 0, transfer_ticket),
        ("refunded", show, 1, refund),
        ("signed out", show, 0, lambda person, _: person.send("/profile", "/logout")),
        (
            "erased",
            show,
            0,
            lambda person, _: world.gateway(
                "DELETE", f"/v1/users/{person.id}", {"reason": "a test"}, expect=(200, 204)
            ),
        ),
        ("second device", show, 0, lambda person, _: token_of(world.visitor(person.email), show)),
    ):
        person = add_person(school)
        (ticket,) = buy(school, person, watched_show, ticket_type)
        scenarios[cause] = (
            person,
            watched_show,
            lambda action=action, person=person, ticket=ticket: action(person, ticket),
        )

    holder, season = add_person(school), uuid.uuid4()
    world.gateway(
        "PUT",
        f"/v1/season-passes/{season}",
        {
            "course_id": COURSE,
            "title": "Season",
            "term": "month",
            "covers": "course",
            "currency": "RUB",
            "amount": "500",
        },
    )
    eventually(120, "the season is offered", lambda: f"/shop/{season}" in holder.get("/events"))
    holder.send(f"/shop/{season}", f"/shop/{season}/order", payment_method="yookassa RUB 50000")
    pay(school, order_id_of(world, holder))
    scenarios["season refunded"] = (holder, show, lambda: refund(holder))

    students = [school.enrol() for _ in range(2)]
    for student in students:
        world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
        eventually(
            120,
            "the student is admitted",
            lambda student=student: world.sql(
                "select 1 from stage.viewer_access(%s, %s)", course_show["show_id"], student["id"]
            ),
        )
    leaver, remaining = (world.visitor(student["email"]) for student in students)
    has_left = threading.Event()

    def leave():
        """Counts from the moment at which stepik-sync knows."""
        world.control("PUT", f"/students/{students[0]['user']}", {"course": COURSE, "enrolled": False})
        world.sql("update learning.enrollments set left_at = now() where stepik_user_id = %s", students[0]["user"])
        has_left.set()

    def cancel():
        has_left.wait(120)
        wait(7)  # else this would end the other student's viewing, too
        world.gateway("POST", f"/v1/shows/{course_show['show_id']}/cancellation", {"refund": False})

    scenarios["left the course"] = (leaver, course_show, leave)
    scenarios["cancelled"] = (remaining, course_show, cancel)
    return scenarios


def seconds_until_denied(school, person, show, action):
    """Measured from the end of the action, which directly follows a fresh authorization: the worst case."""
    viewer = Viewer(school.media.edge_url, show, token_of(person, show))
    assert viewer.status() in (200, 404)
    with concurrent.futures.ThreadPoolExecutor() as thread:
        done = thread.submit(lambda: (action(), time.monotonic())[1])
        eventually(120, "the edge refuses", lambda: viewer.status() == 403, 0.1)
        return max(0, time.monotonic() - done.result(300))


def inject_outages(world, seconds):
    """Within `seconds`, restarts stage, kills it, refuses database connections, and locks the viewing sessions."""

    def allow_connections(allowed):
        with world.connect_to_server("postgres") as server:
            server.cursor().execute(f'alter database "{world.database}" allow_connections {allowed}')
            server.cursor().execute(
                "select pg_terminate_backend(pid) from pg_stat_activity where datname = %s and not %s",
                (world.database, allowed),
            )

    wait(6)
    settings = world.started["stage"][1]
    world.stop("stage")
    wait(seconds / 15)
    world.start("stage", **settings)
    wait(seconds / 15)
    world.kill_and_restart("stage")
    world.wait_ready("stage")
    wait(seconds / 10)
    allow_connections(False)
    wait(seconds / 10)
    allow_connections(True)
    wait(seconds / 10)
    with world.connect_to_server(world.database) as server:
        server.cursor().execute("begin; lock stage.viewing_sessions; select pg_sleep(%s); commit", (seconds / 15,))


def watch_during_outages(school, show, edges):
    """Returns the largest error of one viewer's seconds, the error of the sum, and the longest wait for a response."""
    viewers = create_viewers(school, show, VIEWERS, edges)

    async def watch(viewer):
        await asyncio.sleep(random.uniform(0, 4))
        return await viewer.watch(SECONDS + random.uniform(0, 4))

    school.world._connection = None  # PostgreSQL will end it
    *watched, _ = run_concurrently(*map(watch, viewers), asyncio.to_thread(inject_outages, school.world, SECONDS))
    statuses = sum((viewer.statuses for viewer in viewers[1:]), viewers[0].statuses)
    counted = dict(
        school.world.sql(
            "select user_id::text, sum(seconds) from stage.viewed_minutes where user_id = any(%s::uuid[]) group by 1",
            [viewer.user_id for viewer in viewers],
        )
    )
    worst = max(abs(counted[viewer.user_id] - seconds) for viewer, seconds in zip(viewers, watched))
    error, longest = abs(sum(counted.values()) / sum(watched) - 1), max(viewer.longest_wait for viewer in viewers)
    print(
        f"{VIEWERS} viewers under a restart, a kill and two outages of PostgreSQL: statuses {dict(statuses)},"
        f" longest wait {longest:.2f} s; "
        f"watched {sum(watched) / 60:.1f} minutes, counted {sum(counted.values()) / 60:.1f} ({error:.2%} off),"
        f" one viewer at most {worst:.1f} s off",
        flush=True,
    )
    assert set(statuses) == {200}, "a viewer got an error"
    return worst, error, longest


@pytest.fixture(scope="module")
def school():
    with World("live_gate") as world:
        yield live_school(world)
        assert world.sql("select deadlocks from pg_stat_database where datname = current_database()") == [(0,)]
        world.assert_no_crashes()


@pytest.fixture(scope="module", autouse=True)
def second_gate_port(school):
    port = free_port()
    school.world.start(
        "stage", "stage-2", **{**school.world.started["stage"][1], "MEDIA_CALLBACK_PORT": str(port), "MEDIA_DIR": ""}
    )
    return port


@pytest.fixture(scope="module")
def show(school):
    """A show that is being streamed."""
    show = add_live_show(school, (("Free", "0", None), ("Paid", "500", None)))
    buy(school, add_person(school), show)
    with streaming(school, show):
        yield show


@contextlib.contextmanager
def streaming(school, show):
    go_live(school, show)
    with Encoder(ingest_url(school, show)):
        eventually(
            120,
            "the video is available",
            lambda: Viewer(school.media.edge_url, show, token_of(school.seller, show)).status() == 200,
            1,
        )
        yield


def test_edge_refuses_soon_after_access_ends(school, show):
    course_show = add_live_show(school, (), audience="course")
    scenarios = access_loss_scenarios(school, show, course_show)
    with streaming(school, course_show), concurrent.futures.ThreadPoolExecutor(len(scenarios)) as threads:
        rejections = dict(
            zip(scenarios, threads.map(lambda scenario: seconds_until_denied(school, *scenario), scenarios.values()))
        )
    print(
        "seconds until the edge refuses: "
        + ", ".join(f"{cause} {seconds:.1f}" for cause, seconds in rejections.items()),
        flush=True,
    )
    if not is_sanitized("stage"):
        assert max(rejections.values()) <= 5.5


def test_forged_tokens_do_not_reach_stage(school, show):
    invented = Viewer(school.media.edge_url, show, "")
    before = school.world.metric("stage", AUTHORIZATIONS_METRIC)

    async def send():
        for _ in range(5000):
            invented.token = new_token(school, {"show_id": "another"})
            await invented.get("index.m3u8")

    run_concurrently(send())
    authorizations = school.world.metric("stage", AUTHORIZATIONS_METRIC) - before
    print(
        f"5000 invented tokens: statuses {dict(invented.statuses)}, {authorizations:.0f} requests at stage", flush=True
    )
    assert not authorizations and invented.statuses[403] == 5000, "invented tokens reach stage"


def test_viewers_do_not_notice_outages(school, show, second_gate_port):
    second_edge = school.media.start_edge("edge-2", GATE_ADDRESS=f"127.0.0.1:{second_gate_port}")
    worst, error, longest = watch_during_outages(school, show, [school.media.edge_url, second_edge])
    if not is_sanitized("stage"):
        assert worst <= 15, "the error of one viewer's seconds"
        assert error <= 0.02, "the relative error of the sum"
        assert longest <= 2, "the longest wait for a response"


def test_two_instances_authorise_the_same_tokens(school, show, second_gate_port):
    """Both instances are asked about the same tokens, in different orders."""
    viewers, ports = create_viewers(school, show, 5 * VIEWERS), (school.media.gate_port, second_gate_port)
    ends_at = time.monotonic() + SECONDS / 9

    async def request_authorizations(port):
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        responses = 0
        while time.monotonic() < ends_at:
            viewer = random.choice(viewers)
            writer.write(
                f"GET /may-watch HTTP/1.1\r\nHost: gate\r\nX-Media-Token: {school.media.token}\r\nX-Token:"
                f" {viewer.token}\r\nX-Show: {viewer.show_id}\r\n"
                f"X-Purpose: picture\r\nX-Address: {viewer.address}\r\nUser-Agent: {BROWSER}\r\n\r\n".encode()
            )
            head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), 60)
            assert head.startswith(b"HTTP/1.1 204"), head
            responses += 1
        writer.close()
        return responses

    started_at = time.monotonic()
    rate = sum(run_concurrently(*(request_authorizations(ports[n % 2]) for n in range(2 * VIEWERS)))) / (
        time.monotonic() - started_at
    )
    print(f"{rate:.0f} tokens a second by two instances, which serve {rate * 4:.0f} viewers", flush=True)
