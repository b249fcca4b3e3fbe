"""A year of subscribers at YooKassa, Stripe and Telegram, in which the seller and the buyers make random changes. Daemons
are killed, responses are lost, webhooks are repeated, a backup is restored, and everything is down for over a week. The
four invariants of support/renewal_year/oracle.py hold after each step, and the ledger equals the providers'.

FAULT_SEED draws another year. YEAR_SIZE multiplies the subscribers and the changes."""
import os

import pytest

from support.renewal_year.changes import CHANGES
from support.renewal_year.runner import Year
from support.renewal_year.shop import YearShop
from support.renewals import DAEMONS, PRICES
from support.simulated_time import world_with_clock

pytestmark = [pytest.mark.long("renewals"), pytest.mark.modules("billing")]

SEEDS = [int(os.environ["FAULT_SEED"])] if "FAULT_SEED" in os.environ else [1, 2, 3]
SIZE = int(os.environ.get("YEAR_SIZE", 1))


def print_counts(counts):
    print(" " * 30, *(f"{provider:>8}" for provider in PRICES))
    for name in sorted({name for name, _ in counts}):
        print(f"{name:30}", *(f"{counts[name, provider] or '-':>8}" for provider in PRICES))


@pytest.mark.parametrize("seed", SEEDS)
def test_subscriptions_survive_a_year_of_changes(seed):
    with world_with_clock(f"renewal_year_{seed}", DAEMONS) as (world, clock):
        year = Year(YearShop(world, clock), seed, SIZE)
        year.run()
        assert "could not advance" not in world.log("billing")
    outcomes = year.oracle.counts
    print_counts(year.counts)
    print_counts(outcomes)
    print(f"{len(year.model.subscriptions)} subscriptions, {year.counts.total()} changes, {world.kills} kills")
    assert year.counts == {(change.__name__, provider): SIZE for change in CHANGES for provider in change.providers}
    assert outcomes["unusable period refunded", "stars"] and world.kills
    assert outcomes["unusable period not charged", "yookassa"] and outcomes["unusable period not charged", "stripe"]
