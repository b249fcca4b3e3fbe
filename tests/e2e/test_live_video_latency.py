"""The live video with real ffmpeg, nginx and Chromium, and the wall clock in each frame. From glass to glass it
takes 3 s at most (p50 of WATCH_SECONDS, 20). Viewers are unaffected by a restart of stage or a new token. After a
break of the encoder, the network or the edge the video resumes within 3 s. Taken over, copied or returned, it
stops within 10 s. A build with sanitizers prints the times and does not check them."""
import json
import os
import time

import pytest

from support.stream_controller import StreamController, refund
from support.box_office import add_person, buy
from support.stage import add_live_show, live_school

MAX_MS = {
    "glass to glass, p50": 3000,
    "longest frame while stage restarts": 500,
    "longest frame while the address changes": 500,
    "encoder back, until the picture moves": 3000,
    "glass to glass after that, p50": 3000,
    "network back, until the picture moves": 3000,
    "edge back, until the picture moves": 3000,
    "pause ended, until the picture is live": 3000,
    "taken over, until the picture stands": 10000,
    "copied, until the copy is refused": 10000,
    "returned, until the picture stands": 10000,
}


@pytest.mark.long("browser")
@pytest.mark.optimised
def test_latency_and_recovery_of_the_live_video(world):
    school = live_school(world)
    show = add_live_show(school)
    anna = add_person(school)
    (ticket,) = buy(school, anna, show)

    def start_edge():
        school.media.start_edge(port=int(school.media.edge_url.rsplit(":", 1)[1]))
        return time.time() * 1000

    actions = {
        "restart_stage": lambda: world.kill_and_restart("stage"),
        "kill_edge": lambda: school.media.kill("edge"),
        "start_edge": start_edge,
        "refund": lambda: refund(world, ticket),
    }
    figures = json.loads(
        StreamController(school, show).browse(
            "live_video_latency.mjs",
            actions,
            seconds=int(os.environ.get("WATCH_SECONDS", 20)),
            links=[school.sign_in_link(anna.email) for _ in range(2)],
        )
    )
    for name, ms in figures.items():
        print(f"{name}: {ms:.0f} ms", flush=True)
    missed = {name: figures[name] for name, limit in MAX_MS.items() if figures[name] > limit}
    if b"__asan_init" not in world.program("stage").read_bytes():
        assert not missed
