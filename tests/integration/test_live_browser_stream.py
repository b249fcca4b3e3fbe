"""A page films a clock, and a viewer's page reads it. The chunks reach one instance of stage, and another instance
runs ffmpeg. That instance is killed, the author's network drops for 7 s, the author's page is closed and opened,
and the uplink falls to 0.5 Mbit/s.

Goals: glass to glass p50 <= 3 s; the viewer has a new frame <= 15 s after each break; <= 8 s behind on the slow
uplink (the page lets 5 s wait before it drops them). SECONDS_MEASURED sets another length. A build with
sanitizers prints the times and does not check them."""
import concurrent.futures
import json
import os

import pytest

from support import box_office
from support.programs import is_sanitized
from support.stage import add_live_show, live_school
from support.world import World, free_port, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]

GOALS = {
    "glass_to_glass": 3,
    "after_killed_stage": 15,
    "after_no_network": 15,
    "after_closed_page": 15,
    "behind_on_slow_uplink": 8,
}


def test_browser_stream_recovers_from_interruptions():
    with World("live_film") as world:
        school = live_school(world, stage={"MEDIA_DIR": ""})
        world.start("stage", "feeder", **{**school.media.for_stage, "MEDIA_CALLBACK_PORT": str(free_port())})
        show, viewer = add_live_show(school), box_office.add_person(school)
        box_office.buy(school, viewer, show)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            browsing = pool.submit(
                school.browse,
                "browser_stream_latency.mjs",
                show=show["show_id"],
                feeder=world.processes["feeder"].pid,
                author=school.sign_in_link(box_office.SELLER),
                viewer=school.sign_in_link(viewer.email),
                seconds=int(os.environ.get("SECONDS_MEASURED", 12)),
            )
            while not browsing.done():
                if world.processes["feeder"].poll() is not None:
                    world.start("stage", "feeder", **world.started["feeder"][1])
                wait(0.1)
        figures = json.loads(browsing.result())
        print("live_film, seconds:", ", ".join(f"{name} {value:.1f}" for name, value in figures.items()))
        missed = [name for name, goal in GOALS.items() if figures[name] > goal]
        world.assert_no_crashes()
        if not is_sanitized("stage"):
            assert not missed, f"above the goal: {', '.join(missed)}"
