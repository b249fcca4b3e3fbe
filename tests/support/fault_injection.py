"""Fault injection: nothing may be lost or duplicated while daemons are killed and upstream services fail.
integration/test_game_day.py covers other failures.

There is one function per kind of disruption, and each run ends with the same invariants (World.assert_settled).
The seed is printed, and FAULT_SEED repeats a run: it determines the kills and the failing calls.
"""
import math
import os
import random
import threading
import time

from support.world import DAEMONS, Failed, World, eventually, wait

# Together these hit a fixed share of all calls.
TRANSIENT_FAULTS = {
    "stepik": [
        "status_429",
        "status_500",
        "bad_gateway_html",
        "timeout_before",
        "timeout_after",
        "drop",
        "drop_after",
        "truncated",
        "empty_body",
    ],
    "boomstream": [
        "status_429",
        "status_500",
        "bad_gateway_html",
        "timeout_before",
        "timeout_after",
        "drop",
        "drop_after",
        "truncated",
        "failed_200",
        "empty_body",
    ],
}
# These report invalid keys or a course problem, and pause the whole course for a while. So each hits only twice.
PAUSING_FAULTS = {
    "stepik": ["status_401", "status_403", "status_404"],
    "boomstream": ["status_401", "status_403", "status_404"],
}
SILENCE_MS = 3000  # outlasts boomstream-grant's deadline of 2 s in these tests


def inject_faults(world, share, seed, all_kinds):
    """`all_kinds`: each kind hits at least once. Chance alone would sometimes leave one out."""
    world.control("DELETE", "/counters")
    for target in TRANSIENT_FAULTS:
        world.control(
            "POST", "/faults", {"target": target, "kind": "latency", "share": 0.05, "millis": 300, "seed": seed}
        )
        for kind in PAUSING_FAULTS[target]:
            world.control("POST", "/faults", {"target": target, "kind": kind, "share": 0.1, "count": 2})
        for kind in TRANSIENT_FAULTS[target]:
            if all_kinds:
                world.control(
                    "POST", "/faults", {"target": target, "kind": kind, "share": 0.1, "count": 1, "millis": SILENCE_MS}
                )
            world.control(
                "POST",
                "/faults",
                {"target": target, "kind": kind, "share": share / len(TRANSIENT_FAULTS[target]), "millis": SILENCE_MS},
            )


def injected_fault_report(world, share, all_kinds):
    """Returns a summary of the injected failures, and the requested faults that have not occurred yet."""
    parts, missing = [], []
    for target in TRANSIENT_FAULTS:
        rows = [c for c in world.control("GET", "/counters")["calls"] if c["target"] == target]
        calls = sum(c["calls"] for c in rows)
        hits = {}
        for c in rows:
            if c["fault"]:
                hits[c["fault"]] = hits.get(c["fault"], 0) + c["calls"]
        part = sum(hits.values()) / max(calls, 1)
        parts.append(f"{sum(hits.values())} of {calls} calls to {target} failed on purpose")
        if part < share / 2:
            missing.append(f"{parts[-1]}: too few for a share of {share}")
        missed = [k for k in TRANSIENT_FAULTS[target] + PAUSING_FAULTS[target] if k not in hits]
        if all_kinds and missed:
            missing.append(f"{target} never failed with {', '.join(missed)}")
    return ", ".join(parts), "; ".join(missing)


def wait_for_injected_faults(world, share, all_kinds, limit):
    deadline = time.monotonic() + limit
    while True:
        parts, missing = injected_fault_report(world, share, all_kinds)
        if not missing:
            return parts
        if time.monotonic() > deadline:
            raise Failed(missing)
        wait(0.2)


def prepare(world, passes):
    """Students, accounts, videos; returns the (student, lesson) pairs to be passed."""
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
    per_student = 10
    students = world.enrol(math.ceil(passes / per_student))
    world.attach_videos(lessons[:per_student])
    pairs = [(student, lesson) for lesson in lessons[:per_student] for student, _ in students][:passes]
    return pairs


def start_passing_lessons(world, pairs, seconds):
    """Passes lessons evenly over `seconds` from a thread of its own."""

    def run():
        started_at = time.monotonic()
        for n, (student, lesson) in enumerate(pairs):
            ahead = started_at + seconds * n / len(pairs) - time.monotonic()
            if ahead > 0:
                wait(ahead)
            world.pass_lesson(student, lesson)

    thread = threading.Thread(target=run)
    thread.start()
    return thread


def run_with_faults(
    name, passes, seconds, disrupt, share=0.2, instances=(), limit=240, confirmed_share=0.9, all_kinds=False
):
    """Upstream services fail from the first pass until `confirmed_share` of the grants are confirmed and enough calls
    were hit. Meanwhile disrupt(world, rng, thread) runs. `instances` are further (daemon, instance name) to start."""
    seed = int(os.environ.get("FAULT_SEED", time.time_ns() % 1_000_000))
    rng = random.Random(seed)
    print(f"{name}: {passes} passes over {seconds} s, seed {seed}", flush=True)
    with World(name) as world:
        world.start_all()
        for daemon, instance in instances:
            world.start(daemon, instance)
        pairs = prepare(world, passes)
        if share:
            inject_faults(world, share, seed, all_kinds)
        thread = start_passing_lessons(world, pairs, seconds)
        summary = disrupt(world, rng, thread)
        thread.join()
        if share:
            eventually(
                limit,
                f"{confirmed_share:.0%} of the grants confirmed while the providers fail",
                lambda: world.grants() >= passes * confirmed_share,
                every=0.2,
            )
            summary = f"{summary or ''}, {wait_for_injected_faults(world, share, all_kinds, limit)}"
            world.control("DELETE", "/faults")
        world.assert_settled(expected=passes, subscriptions=passes, limit=limit, pairs=pairs)
        print(
            f"{name}: {passes} passes, {passes} grants, {world.kills} kills, {world.calls('boomstream', 'addbuyer')} "
            f"addbuyer calls (failed ones included){summary or ''}",
            flush=True,
        )
        if not share:
            assert_work_was_shared(world, instances)


def assert_work_was_shared(world, instances):
    """Nothing failed: then no call was made twice, and every instance did part of the work."""
    grants = world.grant_calls()
    if grants != world.grants():
        raise Failed(f"{grants} addbuyer calls for {world.grants()} grants")

    def pages():
        for instance in [i for _, i in instances] + list({d for d, _ in instances}):
            if world.metric(instance, "coursegate_handler_total") == 0:
                raise Failed(f"{instance} never handled a message")
        # the sweeps continue: both sides are counted when none is under way
        done, running = world.sql(
            "select coalesce(sum(pages_done), 0), count(*) filter (where finished_at is null) " "from learning.sweeps"
        )[0]
        syncs = [name for name, (daemon, _) in world.started.items() if daemon == "stepik-sync"]
        polls = sum(world.metric(name, "coursegate_stepik_polls_total") for name in syncs)
        counted.append((done + polls, world.calls("stepik", "course-grades")))
        return running == 0 and counted[-1][0] == counted[-1][1]

    counted = []
    try:
        eventually(30, "one grades call per page or planned student, none twice", pages, every=0.02)
    except Failed as fault:
        raise Failed(f"{fault}; (pages, calls) at last: {counted[-3:]}") from fault


def random_kills(count):
    """SIGKILL to a random daemon at random moments, `count` times in all; every daemon at least once."""

    def disrupt(world, rng, thread):
        victims = list(DAEMONS) + [rng.choice(DAEMONS) for _ in range(count - len(DAEMONS))]
        rng.shuffle(victims)
        for victim in victims:
            wait(rng.uniform(0.3, 2.0))
            world.kill_and_restart(victim)
        return ""

    return disrupt


def no_disruption(world, rng, thread):
    return ""
