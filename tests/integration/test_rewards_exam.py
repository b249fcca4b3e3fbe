"""500 students take an exam concurrently, and each answers every three seconds. An answer is confirmed within a
second, 99 % within 200 ms. While rewards (two instances), web-gateway and the database are killed, no confirmed
answer is lost, no repeated request restores an older one, and each outage extends the time once. All attempts are
submitted within 5 s after their grace period.

TAKERS sets another size. A build with sanitizers prints the latencies and does not check them."""
import concurrent.futures
import contextlib
import http.client
import json
import os
import random
import re
import signal
import threading
import time
import urllib.parse

import pytest

from support.exam_rows import add_exam
from support.phone import insert_enrollments
from support.programs import is_sanitized
from support.world import COURSE, World, eventually, control_servers, wait

pytestmark = [pytest.mark.long("rewards"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]

TAKERS = int(os.environ.get("TAKERS", "500"))
QUESTIONS, SECONDS_BETWEEN_TAPS, OUTAGE, GRACE = 40, 3, 6, 5


class ExamParticipant:
    """Sends what exam.js sends. The text of an answer is "yes" if its version is even, so the database shows whether
    the two belong together."""

    def __init__(self, world, stepik_id, exam):
        visitor = world.visitor(f"{stepik_id}@example.org")
        page = visitor.send(f"/exams/{exam}", f"/exams/{exam}/start")
        self.attempt_id = re.search(r'data-attempt="/attempts/([^"]+)"', page)[1]
        self.csrf = re.search(r'name="csrf" value="([^"]+)"', page)[1]
        self.cookie = "; ".join(f"{cookie.name}={cookie.value}" for cookie in visitor.cookies)
        self.connection = http.client.HTTPConnection(urllib.parse.urlsplit(world.gateway_url).netloc, timeout=8)
        self.version = 0
        self.confirmed = {}  # question's ordinal -> version

    def send(self, ordinal, version, dies=False):
        body = urllib.parse.urlencode(
            {"csrf": self.csrf, "ordinal": ordinal, "version": version, "text": "no" if version % 2 else "yes"}
        )
        try:
            self.connection.request(
                "POST",
                f"/attempts/{self.attempt_id}/answers",
                body,
                {
                    "Cookie": self.cookie,
                    "Accept": "application/json",
                    "Content-Type": "application/x-www-form-urlencoded",
                },
            )
            if not dies:
                response = self.connection.getresponse()
                text = response.read()
                return response.status == 200 and json.loads(text)["is_open"]
        except (OSError, http.client.HTTPException):
            pass
        self.connection.close()
        return False

    def tap_until(self, stop, with_faults):
        """Returns the seconds that each tap took; None for a tap that failed. With faults, the browser dies in
        mid-request, and repeats old requests."""
        elapsed = []
        self.connection.close()
        stop.wait(random.uniform(0, SECONDS_BETWEEN_TAPS))
        while not stop.is_set():
            self.version += 1
            ordinal, started_at = random.randrange(QUESTIONS), time.monotonic()
            is_saved = self.send(ordinal, self.version, dies=with_faults and random.random() < 0.1)
            elapsed.append(time.monotonic() - started_at if is_saved else None)
            if is_saved:
                self.confirmed[ordinal] = self.version
                if with_faults and self.version > 1:
                    self.send(ordinal, self.version - 1)
            stop.wait(SECONDS_BETWEEN_TAPS * random.uniform(0.5, 1.5))
        return elapsed


@contextlib.contextmanager
def answering_in_background(participants, with_faults):
    """All takers tap inside the block. Afterwards the list holds what tap_until() returned."""
    stop, elapsed = threading.Event(), []
    with concurrent.futures.ThreadPoolExecutor(len(participants)) as threads:
        futures = [threads.submit(taker.tap_until, stop, with_faults) for taker in participants]
        try:
            yield elapsed
        finally:
            stop.set()
    elapsed.extend(seconds for future in futures for seconds in future.result())


def start_attempts(world):
    world.start_all()
    world.connect_course()
    for daemon in ("stepik-sync", "boomstream-grant"):  # Stepik does not know these students
        world.stop(daemon)
    people = list(range(7_000_000, 7_000_000 + TAKERS))
    insert_enrollments(world, people)
    world.sql(
        "insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,"
        " steps_total, missing_steps, "
        "latest_passed_at, seen_at, backfill) select course_id, person, lesson_id, true, 1, 1, '{}', now(), now(), false "
        "from learning.v_structure, unnest(%s::bigint[]) person where course_id = %s",
        people,
        COURSE,
    )
    exam = add_exam(world, [("text", f"Question {n}", ["yes"], []) for n in range(QUESTIONS)])
    world.sql(
        "insert into rewards.issuance_queue (template_id, user_id, is_bulk) select template_id, id, true from rewards.certificate_templates,"
        " accounts.users "
        "where stepik_user_id = any (%s)",
        people,
    )
    for instance in ("rewards", "rewards-2"):
        world.start("rewards", instance)
    eventually(
        180, "all may take the exam", lambda: world.sql("select count(*) from rewards.certificates")[0][0] == TAKERS
    )
    return [ExamParticipant(world, person, exam) for person in people]


def assert_nothing_lost(world, participants):
    stored = {
        (attempt_id, ordinal): (version, given)
        for attempt_id, ordinal, version, given in world.sql(
            "select attempt_id::text, ordinal, version, given from rewards.answers"
        )
    }
    for taker in participants:
        for ordinal, confirmed in taker.confirmed.items():
            version, given = stored.get((taker.attempt_id, ordinal), (0, None))
            assert version >= confirmed and given == (
                "no" if version % 2 else "yes"
            ), f"version {confirmed} was confirmed, and {version} is stored with {given!r}"


def measure_latency(participants):
    """Returns the p99 and the maximum, in seconds."""
    with answering_in_background(participants, with_faults=False) as elapsed:
        wait(20)
    assert None not in elapsed, f"{elapsed.count(None)} of {len(elapsed)} answers were not saved"
    elapsed.sort()
    p99 = elapsed[int(len(elapsed) * 0.99) - 1]
    print(
        f"{TAKERS} participants, {len(elapsed)} answers: median {elapsed[len(elapsed) // 2] * 1000:.0f} ms, p99 {p99 * 1000:.0f} ms,"
        f" slowest {elapsed[-1] * 1000:.0f} ms"
    )
    return p99, elapsed[-1]


def survive_outage(world, participants, name, kill, start):
    def attempt_length_range():
        return [
            float(value)
            for value in world.sql(
                "select min(s), max(s) from (select extract(epoch from ends_at - started_at) s "
                "from rewards.exam_attempts) t"
            )[0]
        ]

    before = attempt_length_range()[0]
    with answering_in_background(participants, with_faults=True):
        wait(SECONDS_BETWEEN_TAPS + random.random())
        killed_at = time.monotonic()
        kill()
        dead_at = time.monotonic()
        wait(OUTAGE)
    down = time.monotonic() - dead_at
    start()
    eventually(60, "the attempts are extended", lambda: attempt_length_range()[0] > before)
    longest = time.monotonic() - killed_at + 1.5  # the last heartbeat was up to a second before the kill
    for instance in ("web-gateway", "rewards", "rewards-2"):
        world.wait_ready(instance)
    wait(3)  # both instances have sent a heartbeat
    minimum, maximum = (seconds - before for seconds in attempt_length_range())
    print(f"{name} was killed: down between {down:.1f} and {longest:.1f} s, {minimum:.1f} s given back")
    assert down - 0.5 <= minimum <= maximum <= longest, f"between {minimum:.1f} and {maximum:.1f} s were given back"
    assert_nothing_lost(world, participants)


def survive_kills(world, participants):
    for names in (("rewards", "rewards-2"), ("web-gateway",)):
        survive_outage(
            world,
            participants,
            names[0],
            lambda names=names: [world.stop(name, signal.SIGKILL) for name in names],
            lambda names=names: [world.start(names[0], name, ready=False) for name in names],
        )
    survive_outage(
        world,
        participants,
        "the database",
        lambda: control_servers("kill-database"),
        lambda: control_servers("start-database"),
    )
    with answering_in_background(participants, with_faults=True):
        for _ in range(8):
            wait(random.uniform(0.5, 3))
            world.kill_and_restart(random.choice(("rewards", "web-gateway")))
    for instance in ("web-gateway", "rewards"):
        world.wait_ready(instance)
    assert_nothing_lost(world, participants)
    print(
        f"{world.kills} further kills: none of {sum(len(taker.confirmed) for taker in participants)} confirmed answers is"
        " lost"
    )


def run_out_of_time(world):
    wait(2)
    world.sql("update rewards.exam_attempts set ends_at = now() + interval '1 second'")
    eventually(
        60,
        "all attempts are submitted",
        lambda: not world.sql("select 1 from rewards.exam_attempts where submitted_at is null"),
    )
    first, last, misgraded = world.sql(
        "select extract(epoch from min(submitted_at - ends_at)), extract(epoch from max(submitted_at - ends_at)),"
        " count(*) filter (where "
        "correct_count <> (select count(*) from rewards.answers a where a.attempt_id = s.attempt_id"
        " and a.version % 2 = 0)) from rewards.exam_attempts s"
    )[0]
    print(f"submitted between {first - GRACE:.1f} and {last - GRACE:.1f} s after the grace")
    assert (
        first >= GRACE and last <= GRACE + 5 and not misgraded
    ), f"too early or too late, or {misgraded} attempts are graded wrongly"
    eventually(
        60,
        "one event for each attempt",
        lambda: world.sql(
            "select count(*), count(distinct event->'data'->>'attempt_id') from accounts.v_event_log"
            " where event->>'type' = 'exam_finished'"
        )
        == [(TAKERS, TAKERS)],
    )


def test_exam_loses_no_answer_and_no_time_in_outages():
    with World("rewards_exam") as world:
        participants = start_attempts(world)
        p99, slowest = measure_latency(participants)
        survive_kills(world, participants)
        run_out_of_time(world)
        world.assert_no_crashes()
        # Speed is judged last, so that a slow machine does not hide a lost answer.
        if not is_sanitized("rewards"):
            assert p99 <= 0.2 and slowest <= 1, "answers are confirmed too slowly"
