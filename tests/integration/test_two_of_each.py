"""Two instances of stepik-sync and two of boomstream-grant run at once."""

from support.faults import nothing, run_with


def test_instances_share_the_work_and_repeat_no_call():
    run_with(
        "two_of_each",
        passes=60,
        seconds=6,
        bad_days=nothing,
        share=0,
        instances=[("stepik-sync", "stepik-sync-2"), ("boomstream-grant", "boomstream-grant-2")],
    )
