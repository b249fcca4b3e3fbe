"""10,000 dead letters, of which 2,000 were already handled: all are redriven within 60 s, and the database has each
effect once. Then 10,000 more, and their consumer is killed during the redrive."""
import json
import time

import pytest

from support.background import in_background
from support.world import World, eventually, eval_on_broker, wait

pytestmark = [pytest.mark.long("faults"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

QUEUE, COUNT, HANDLED, LIMIT_SECONDS = "web-gateway.audit", 10_000, 2_000, 60
HEADERS = {
    "x-reason": "retry limit reached (8): the disk was full",
    "x-last-error": "the disk was full",
    "x-attempts": "8",
    "x-handler": "web_gateway.on_audit_entry_created",
    "x-first-failed-at": "2026-01-02T03:04:05.000000Z",
}


def publish_dead_letters(world, queue, first, last):
    """Each message writes one audit row, so a duplicate row shows a double effect."""
    event = json.dumps(
        {
            "specversion": "1.0",
            "id": "00000000-0000-7000-8000-0000@N@",
            "source": "/guest-list",
            "type": "audit_entry_created",
            "time": "2026-01-02T03:04:05Z",
            "dataschema": "urn:coursegate:event:audit_entry_created:v1",
            "datacontenttype": "application/json",
            "data": {"actor": "test", "action": "guest.note", "target": "test/@N@", "done_at": "2026-01-02T03:04:05Z"},
        }
    ).replace('"', '\\"')
    headers = ", ".join(f'{{<<"{name}">>, longstr, <<"{value}">>}}' for name, value in HEADERS.items())
    eval_on_broker(
        'X = rabbit_misc:r(<<"/">>, exchange, <<>>), lists:foreach(fun(I) -> N ='
        ' iolist_to_binary(io_lib:format("~8..0B", [I])), '
        f'rabbit_basic:publish(X, <<"{world.prefix}.{queue}">>,'
        f' [{{message_id, <<"00000000-0000-7000-8000-0000", N/binary>>}}, '
        f'{{type, <<"audit_entry_created">>}}, {{headers, [{headers}]}}], binary:replace(<<"{event}">>, <<"@N@">>, N,'
        " [global])) end, "
        f"lists:seq({first}, {last}))."
    )


def count_audit_rows(world):
    rows, distinct = world.sql(
        "select count(*), count(distinct target) from accounts.audit_log where action = 'guest.note'"
    )[0]
    assert rows == distinct, f"{rows - distinct} audit rows are duplicates"
    return rows


def count_dead_letters(world):
    return sum(q["dead_letter_count"] for q in world.gateway("GET", "/v1/dead-letters")["queues"])


def test_redrive_applies_each_message_once():
    with World("long_dead_letters") as world:
        world.start("web-gateway")
        publish_dead_letters(world, QUEUE, 1, HANDLED)
        eventually(60, "the first are handled", lambda: count_audit_rows(world) == HANDLED)
        publish_dead_letters(world, f"{QUEUE}.dead", 1, COUNT)
        eventually(60, "the others are dead letters", lambda: count_dead_letters(world) == COUNT)

        started_at = time.monotonic()
        plan = json.loads(world.ctl("dead-letters", "redrive", QUEUE, "--json").stdout)
        inspect_seconds = time.monotonic() - started_at
        assert (plan["found"], plan["already_processed"]) == (
            COUNT,
            HANDLED,
        ), f"the preview says {plan['found']}, {plan['already_processed']} done already"
        started_at = time.monotonic()
        result = json.loads(
            world.ctl("dead-letters", "redrive", QUEUE, "--yes", "--reason", "there is room again", "--json").stdout
        )
        elapsed = time.monotonic() - started_at
        outcomes = {name: result[name] for name in ("done", "previously_processed", "failed_again", "in_queue")}
        assert outcomes == {
            "done": COUNT - HANDLED,
            "previously_processed": HANDLED,
            "failed_again": 0,
            "in_queue": 0,
        }, f"after {elapsed:.0f} s: {outcomes}"
        assert count_audit_rows(world) == COUNT, f"{count_audit_rows(world)} effects of {COUNT}"
        assert elapsed < LIMIT_SECONDS, f"it took {elapsed:.0f} s"
        print(
            f"{COUNT} dead letters: inspected in {inspect_seconds:.1f} s, redriven in {elapsed:.1f} s, each effect once",
            flush=True,
        )

        publish_dead_letters(world, f"{QUEUE}.dead", COUNT + 1, 2 * COUNT)
        eventually(60, "more are dead letters", lambda: count_dead_letters(world) == COUNT)
        for _ in range(3):
            redrive = in_background(
                lambda: world.ctl("dead-letters", "redrive", QUEUE, "--yes", "--reason", "again", check=False)
            )
            wait(3)
            world.kill_and_restart("web-gateway")
            redrive.result(600)
            eventually(60, "the next redrive can reach the gateway", lambda: count_dead_letters(world) >= 0)
        world.ctl("dead-letters", "redrive", QUEUE, "--yes", "--reason", "the rest", check=False)
        eventually(120, "all are handled", lambda: count_audit_rows(world) == 2 * COUNT)
        eventually(60, "none is left", lambda: count_dead_letters(world) == 0)
        print(f"{COUNT} more, their consumer killed {world.kills} times meanwhile: each effect once")
