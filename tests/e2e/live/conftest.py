"""One running school for the tests of live streams, with real nginx, ffmpeg and Chromium."""
import pytest

from support.box_office import seller
from support.stage import live_school
from support.world import World


@pytest.fixture(scope="package")
def school():
    with World("e2e_live") as world:
        school = live_school(world)
        seller(school)  # opens the shop
        yield school
        world.assert_no_crashes()


@pytest.fixture(scope="package")
def publisher(school):
    school.world.start("publisher", APP_URL=school.world.gateway_url)


@pytest.fixture(autouse=True)
def clean_up(school):
    yield
    school.world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next test would count
