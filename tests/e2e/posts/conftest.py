"""One running school for the tests of private channels and posts."""
import pytest

from support.box_office import seller
from support.publisher import posting_school
from support.world import World


@pytest.fixture(scope="package")
def school():
    with World("e2e_posts") as world:
        school = posting_school(world)
        seller(school)  # opens the shop
        yield school
        world.assert_no_crashes()


@pytest.fixture(autouse=True)
def clean_up(school):
    yield
    school.world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next test would count


@pytest.fixture(scope="package")
def all_goods(school):
    """Also starts the daemons of certificates and homework."""
    for daemon in ("rewards", "fulfilment"):
        school.world.start(daemon, APP_URL=school.world.gateway_url)
