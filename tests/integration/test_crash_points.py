"""A daemon dies at one socket call after another, and nothing is lost or done twice. See support/crash_points.py."""
import os
import random

import pytest
from support.crash_points import STRIDE, run_crash_points

pytestmark = pytest.mark.modules()

GRANT_STRIDE, SWEEP_PAGE_STRIDE = 4, 36


@pytest.mark.exclusive  # six systems run side by side
def test_a_sample_of_crash_points():
    """All points take too long for CI. Each run takes a random sample, so that many runs cover them all."""
    first = int(os.environ.get("CRASH_FIRST", random.randint(1, SWEEP_PAGE_STRIDE)))
    when = os.environ.get("CRASH_WHEN", random.choice(("before", "after")))
    print(f"CRASH_WHEN={when} CRASH_FIRST={first} repeats this run", flush=True)
    grant = ("boomstream-grant", 1 + first % GRANT_STRIDE, GRANT_STRIDE)
    assert run_crash_points(when, grant, ("stepik-sync", first, SWEEP_PAGE_STRIDE)) > 0


@pytest.mark.long("crash grant")
@pytest.mark.parametrize("when", ["before", "after"])
@pytest.mark.parametrize("daemon", ["boomstream-grant", "stepik-sync", "web-gateway"])
def test_every_crash_point(daemon, when):
    assert run_crash_points(when, (daemon, 1, STRIDE)) > 0
