"""One running school for the tests of limited seats, shows, tickets and check-in."""
import pytest

from support.box_office import seller
from support.school import School
from support.world import World


@pytest.fixture(scope="package")
def school():
    with World("e2e_shows") as world:
        school = School(world, daemons=("box-office", "billing", "telegram-bot", "guest-list"))
        seller(school)  # opens the shop
        yield school
        world.assert_no_crashes()


@pytest.fixture(autouse=True)
def clean_up(school):
    yield
    school.world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next test would count
