"""Two instances of stepik-sync and two of boomstream-grant run at once."""

import pytest

from support.fault_injection import no_disruption, run_with_faults

pytestmark = pytest.mark.modules()


def test_instances_share_the_work_and_repeat_no_call():
    run_with_faults(
        "two_of_each",
        passes=60,
        seconds=6,
        disrupt=no_disruption,
        share=0,
        instances=[("stepik-sync", "stepik-sync-2"), ("boomstream-grant", "boomstream-grant-2")],
    )
