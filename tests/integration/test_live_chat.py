"""2,000 scripted viewers follow a chat with 4 messages a second through the real edge: first with one stage, then
with two, which are killed in turn. Every viewer gets every message once and in order, and the sums of reactions
equal the taps. In the calm round 95 % of the messages arrive within 1.2 s; in both rounds the daemons get at most
5 requests a second. A tenth of the viewers needs 600 ms for a request, which is longer than a batch: their limit
is 3 s, so they don't fall behind batch by batch. VIEWERS and ROUND_SECONDS set another size. A build with
sanitizers prints the times and does not check them."""
import asyncio
import concurrent.futures
import functools
import gc
import json
import os
import random
import re
import resource
import signal
import time
import uuid

import pytest

from support import chat
from support.programs import is_sanitized
from support.stage import add_live_show, go_live, live_school
from support.viewers import create_viewers
from support.world import Failed, World, call, eventually, free_port, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

VIEWERS, SECONDS = int(os.environ.get("VIEWERS", 2000)), int(os.environ.get("ROUND_SECONDS", 20))
WRITERS = 16  # each stays below a viewer's limits
parsed = functools.cache(json.loads)  # one thread simulates all viewers, and its own work counts as delay


class ChatViewer:
    def __init__(self, viewer, delay):
        self.viewer, self.delay, self.next, self.sums = viewer, delay, 0, None
        self.received = []  # (number, text, when)

    async def follow(self):
        while True:
            status, body = await self.viewer.get(f"batch/{self.next}")
            if status != 200:
                await asyncio.sleep(0.5 + random.random() / 2)
                continue
            batch, now = parsed(body), time.monotonic()
            self.received += [(m["number"], m["text"], now) for m in batch["messages"]]
            self.next, self.sums = batch["n"] + 1, batch["reactions"]
            if self.delay:
                await asyncio.sleep(self.delay)


def submit_with_retries(work, *args, **fields):
    """Sends a form again under the same key while stage is down, as the page does."""
    idempotency_key = str(uuid.uuid4())
    for _ in range(240):
        try:
            if "error" not in work(*args, idempotency_key=idempotency_key, **fields):
                return
        except ConnectionError:
            pass
        wait(0.5)
    raise Failed("a form was never accepted")


class ChatLoadTest:
    def __init__(self, school, show, writers, viewers):
        self.school, self.world, self.show, self.writers, self.viewers = school, school.world, show, writers, viewers
        self.sent, self.taps, self.instances, self.requests_of_killed = {}, 0, ["stage"], 0
        self.threads = concurrent.futures.ThreadPoolExecutor(WRITERS + 1)

    def count_batch_requests(self, instance):
        text = call(f"http://127.0.0.1:{self.world.admin_ports[instance]}", "GET", "/metrics")[1]
        return sum(
            float(count)
            for count in re.findall(r"^coursegate_http_requests_seconds_count\{.*/batches/.*\} (\S+)$", text, re.M)
        )

    def total_batch_requests(self):
        return self.requests_of_killed + sum(map(self.count_batch_requests, self.instances))

    def add_instance(self):
        """As after `--scale`: the edge finds a second address for stage, and reloads."""
        port = free_port()
        self.world.start(
            "stage", "stage-2", **{**self.school.media.for_stage, "MEDIA_CALLBACK_PORT": str(port), "MEDIA_DIR": ""}
        )
        self.instances.append("stage-2")
        upstreams = self.world.log_dir / "edge.run" / "upstreams.conf"
        upstreams.write_text(upstreams.read_text().replace("\n", f"\n  server 127.0.0.1:{port} max_fails=0;\n", 1))
        self.world.processes["edge"].send_signal(signal.SIGHUP)

    def kill_in_turn(self):
        for instance in 2 * self.instances:
            wait(SECONDS / 6)
            self.requests_of_killed += self.count_batch_requests(instance)
            self.world.kill_and_restart(instance)
            self.world.wait_ready(instance)

    def write(self, person, texts, started_at):
        for text, at in texts:
            wait(max(0, started_at + at - time.monotonic()))
            self.sent[text] = time.monotonic()
            submit_with_retries(chat.send_message, person, self.show, text)
            submit_with_retries(chat.send_reactions, person, self.show, heart="3")

    async def wait_for_viewers(self, description, holds):
        await asyncio.to_thread(
            eventually, 120, f"every viewer has {description}", lambda: all(map(holds, self.viewers)), 0.2
        )

    async def run_round(self, name, *meanwhile):
        """Returns the 95th percentiles of the delays of near and far viewers in seconds, and the requests a second."""
        run, earlier_count = asyncio.get_running_loop().run_in_executor, len(self.sent)
        texts = [(f"{name} {ordinal}", ordinal / 4) for ordinal in range(4 * SECONDS)]
        requests_before, started_at, cpu_before = self.total_batch_requests(), time.monotonic(), time.thread_time()
        await asyncio.gather(
            *(run(self.threads, work) for work in meanwhile),
            *(
                run(self.threads, self.write, person, texts[ordinal::WRITERS], started_at)
                for ordinal, person in enumerate(self.writers)
            ),
        )
        request_rate = (self.total_batch_requests() - requests_before) / (time.monotonic() - started_at)
        busy = (time.thread_time() - cpu_before) / (time.monotonic() - started_at)
        self.taps += 3 * len(texts)
        await self.wait_for_viewers(
            "all messages, and sums that equal the taps",
            lambda v: len(v.received) >= len(self.sent) and v.sums["heart"] == self.taps,
        )
        for viewer in self.viewers:
            assert [number for number, _, _ in viewer.received] == list(range(1, len(self.sent) + 1)) and {
                text for _, text, _ in viewer.received
            } == set(self.sent), f"a message is lost, doubled or out of order: {viewer.received}"
        near, far = (
            sorted(
                when - self.sent[text]
                for viewer in self.viewers
                if bool(viewer.delay) == is_far
                for _, text, when in viewer.received[earlier_count:]
            )
            for is_far in (False, True)
        )
        p95, far_p95 = near[len(near) * 95 // 100], far[len(far) * 95 // 100]
        print(
            f"{name}: {len(self.viewers)} viewers, {len(texts)} messages, p50 {near[len(near) // 2]:.2f} s,"
            f" p95 {p95:.2f} s "
            f"(far viewers {far_p95:.2f} s), {request_rate:.1f} requests/s, {self.taps} taps = sums;"
            f" the viewers took {busy:.0%} of a core"
        )
        return p95, far_p95, request_rate

    async def run_both_rounds(self):
        following = [asyncio.create_task(viewer.follow()) for viewer in self.viewers]
        await self.wait_for_viewers("a first batch", lambda viewer: viewer.sums)
        baseline = await self.run_round("calm")
        await asyncio.to_thread(self.add_instance)
        killed = await self.run_round("killed", self.kill_in_turn)
        for task in following:
            task.cancel()
        return baseline, killed


@pytest.fixture
def load_generator():
    """This process needs a socket for each viewer, and a garbage collection would count as latency."""
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    gc.disable()
    yield
    gc.enable()
    gc.collect()  # closes the viewers' sockets
    resource.setrlimit(resource.RLIMIT_NOFILE, limits)


def test_every_viewer_gets_every_message_in_time(load_generator):
    with World("live_chat") as world:
        school = live_school(world)
        show = add_live_show(school, ticket_types=(("Эфир", "0", None),))
        go_live(school, show)
        writers = [chat.add_viewer(school, show) for _ in range(WRITERS)]
        viewers = [
            ChatViewer(viewer, 0.6 if ordinal % 10 == 0 else 0)
            for ordinal, viewer in enumerate(create_viewers(school, show, VIEWERS))
        ]
        (p95, far_p95, calm_rate), (_, _, rate_under_kills) = asyncio.run(
            ChatLoadTest(school, show, writers, viewers).run_both_rounds()
        )
        assert 0 < calm_rate <= 5 and rate_under_kills <= 5, "the daemons got more than 5 requests a second"
        world.assert_no_crashes()
        if not is_sanitized("stage"):
            assert p95 <= 1.2 and far_p95 <= 3, "messages took too long"
