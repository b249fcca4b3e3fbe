"""Students pass lessons while daemons are killed and a fifth of the calls to Stepik and Boomstream fail.

In the end each passed lesson has exactly one confirmed grant, one buyer at the provider and one grant_issued event,
and no dead letter or outbox row is left. The seed is printed, and FAULT_SEED repeats a run."""
import pytest
from support.fault_injection import random_kills, run_with_faults

pytestmark = pytest.mark.modules()


@pytest.mark.main_path
def test_100_passes_survive_6_kills():
    run_with_faults("kills_and_faults", passes=100, seconds=12, disrupt=random_kills(6))


@pytest.mark.long("faults")
@pytest.mark.newest_servers
def test_500_passes_survive_24_kills_and_every_kind_of_fault():
    run_with_faults(
        "long_kills_and_faults",
        passes=500,
        seconds=45,
        disrupt=random_kills(24),
        limit=600,
        confirmed_share=1,
        all_kinds=True,
    )
