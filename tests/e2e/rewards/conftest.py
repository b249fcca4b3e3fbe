"""One running school for the tests of certificates, exams, gifts and the leaderboard."""
import pytest

from support.clock import use_midday_time_zone
from support.school import School
from support.world import World


@pytest.fixture(scope="package")
def school():
    with World("e2e_rewards") as world:
        use_midday_time_zone(world)
        yield School(world, telegram_bot={"GIFTS_POLL_SECONDS": "1"})
        world.assert_no_crashes()


@pytest.fixture(autouse=True)
def clean_up(school):
    yield
    school.world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next test would count
    school.world.sql(
        "update rewards.certificate_templates set is_enabled = false"
    )  # or the next test's students would earn these, too
