"""Broadcast recipients and API checks for tests/e2e/test_staff.py."""
import datetime

from support.phone import OFFSET, Phone, link_account
from support.world import COURSE, Failed, eventually

NAMES = {"olga": "en", "petro": "uk", "rita": "en", "sam": "en", "tom": "en", "ulla": "en"}
FIRST = 900_001  # the Stepik ID of the first recipient


def add_recipients(world, lesson):
    """Four students who are stuck at `lesson` and two who are inactive, as stepik-sync would have written them.
    Returns their ids, and Olga's phone."""
    ids = {}
    for number, (name, locale) in enumerate(NAMES.items(), FIRST):
        ids[name] = world.gateway(
            "POST",
            "/v1/users",
            {
                "email": f"{name}@example.org",
                "first_name": name.title(),
                "locale": locale,
                "stepik_user_id": number,
                "boom_code": f"777{number}",
            },
        )["id"]
        days = {"tom": 20, "ulla": 730}.get(name, 1)
        world.sql(
            """insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_viewed, last_read_at, first_seen_at,
                in_first_sweep, discovery_source)
            values (%(course)s, %(student)s, now() - interval '3 years', now() - %(days)s * interval '1 day', now(), now(), true, gen_random_uuid());
            insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total, missing_steps, backfill)
            values (%(course)s, %(student)s, %(lesson)s, false, 1, 2, '{}', false);
            insert into accounts.at_risk_students values ('%(risk)s', %(course)s, %(student)s, now()) on conflict do nothing"""
            % {
                "course": COURSE,
                "student": number,
                "days": days,
                "lesson": lesson,
                "risk": "stuck" if days == 1 else "away",
            }
        )
    world.sql("update accounts.users set notify_by_email = false where id = %s", ids["sam"])
    owner = world.control("POST", "/students", {"count": 1})["students"][0][
        "user"
    ]  # the sandbox gives phones to its own people
    link_account(world, owner, ids["olga"])
    olga = Phone(world, owner + OFFSET)
    olga.send("/help")
    olga.wait_for_message()
    return ids, olga


def expect(description, actual, expected):
    if actual != expected:
        raise Failed(f"{description}: {actual}, not {expected}")


def check_api(world, ids):
    """After the browser's four broadcasts, with the mail server gone."""
    expect(
        "the history",
        [b["audience"].partition(":")[0] for b in world.gateway("GET", "/v1/broadcasts")["broadcasts"]],
        ["unpassed", "away", "one", "stuck"],
    )
    payload = {"course_id": COURSE, "audience": "stuck"}
    expect(
        "the preview",
        world.gateway("POST", "/v1/broadcast-previews", payload)["reach"],
        {"by_telegram": 1, "by_email": 1, "unreachable": 2, "limited": 0},
    )
    for wrong, field in (
        ({"audience": "one"}, "audience"),
        ({"audience": "everybody"}, "text"),
        ({"user_id": ids["tom"]}, "audience"),
        ({"send_at": "2020-01-01T00:00:00Z"}, "send_at"),
    ):
        expect(
            f"the fault of {wrong}",
            world.gateway("POST", "/v1/broadcasts", {**payload, **wrong}, expect=(400, 422))["field"],
            field,
        )

    to_tom = {"course_id": COURSE, "user_id": ids["tom"], "text": "Oops"}
    sent = {world.gateway("POST", "/v1/broadcasts", to_tom, idempotency_key="to-tom")["broadcast_id"] for _ in range(2)}
    expect("broadcasts of one key", len(sent), 1)
    path = f"/v1/broadcasts/{sent.pop()}"
    world.gateway("POST", f"{path}/stop")
    eventually(30, "the broadcast is stopped", lambda: world.gateway("GET", path)["state"] == "stopped")
    expect("its readers", world.gateway("GET", path)["recipients"], [{"user_id": ids["tom"], "outcome": "stopped"}])

    tomorrow = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)).isoformat()
    later = world.gateway("POST", "/v1/broadcasts", {"audience": "contacts,-away", "text": "Hi", "send_at": tomorrow})
    expect("a scheduled broadcast", (later["state"], later["recipient_count"]), ("scheduled", 0))
    expect(
        "its cancellation", world.gateway("POST", f"/v1/broadcasts/{later['broadcast_id']}/stop")["state"], "stopped"
    )

    rules = f"/v1/automated-messages/{COURSE}"
    world.gateway("PUT", rules, {"occasion": "finishing", "is_enabled": False, "text": "Nearly!"})
    expect(
        "the automated messages",
        [(a["is_enabled"], a["text"]) for a in world.gateway("GET", rules)["messages"]],
        [(False, None), (True, None), (False, "Nearly!")],
    )
    expect(
        "the consent",
        world.sql(
            "select marketing_consent_text, marketing_consent_changed_at is not null from accounts.users where marketing_consent_text is not null"
        ),
        [("I agree to receive offers and discounts by email from the authors of my courses", True)],
    )
