"""Response times do not reveal accounts. An author sends the same requests about another author's students and about
nonexistent users, in random order. For each request the script prints how often the slower of two responses is
the one about the student: 50 % reveals nothing. A control, about the author's own student, shows that the script
detects a real difference."""
import contextlib
import random
import statistics
import time

import pytest

from support.other_author import OTHER_AUTHORS_COURSE, create_other_author
from support.world import COURSE, World, call, eventually
from visitor import Refused, Visitor

pytestmark = [pytest.mark.long("faults"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

PEOPLE = 150  # of each kind
WITH_PASSWORD = 20  # of each kind: more than 50 wrong passwords slow the network down
MAX_GUESS_RATE = 0.75  # the share of right guesses, each from one pair of responses
CODE = "777777777"


def make_identity(name, n, stepik_user_id):
    return {
        "email": f"{name}{n:03}@example.org",
        "phone": f"+38050{stepik_user_id % 10**7:07}",
        "stepik_user_id": stepik_user_id,
    }


def measure_guess_rate(name, send_request, existing, missing):
    """Times one request for each person. Returns how often the time tells the two groups apart, 0.5 to 1."""
    times = ([], [])
    turns = [(0, person) for person in existing] + [(1, person) for person in missing]
    for kind, person in random.sample(turns, len(turns)):
        started_at = time.perf_counter()
        send_request(person)
        times[kind].append(1000 * (time.perf_counter() - started_at))
    slower = statistics.fmean(a > b for a in times[0] for b in times[1])
    print(
        f"{name:28} {statistics.median(times[0]):7.2f} ms here, {statistics.median(times[1]):7.2f} ms nobody,"
        f" slower in {slower:.0%}"
    )
    return max(slower, 1 - slower)


def add_hidden_students(world):
    """Students of the world's course who have verified their email addresses and phone numbers."""
    students = world.enrol(PEOPLE)
    eventually(
        120,
        "Stepik lists the students",
        lambda: world.sql("select count(*) from learning.v_enrollments where course_id = %s", COURSE)[0][0] >= PEOPLE,
    )
    hidden = [make_identity("here", n, number) for n, (number, _) in enumerate(students)]
    for person, (_, user_id) in zip(hidden, students):
        world.sql(
            "update accounts.users set email = %s, phone = %s, email_verified_at = now(), stepik_verified_at = now()"
            " where id = %s",
            person["email"],
            person["phone"][1:],
            user_id,
        )
    return hidden


def set_passwords(world, hidden, nobodies):
    """Bob signs in to the accounts that he created, and sets a password. The hidden people have one, too."""
    password = "quite another phrase"
    for person in hidden + nobodies:
        bob = Visitor(world.gateway_url)
        bob.send("/login", "/login", email=person["email"], code=CODE)
        bob.send("/profile/password", "/profile/password", password=password, again=password)
    world.sql(
        "insert into accounts.password_hashes (user_id, hash) select id, (select min(hash)"
        " from accounts.password_hashes) "
        "from accounts.users where email_verified_at is not null"
    )


def test_response_times_do_not_reveal_accounts():
    with World("timing") as world:
        world.start("sandbox")
        world.start("web-gateway", API_REQUESTS_PER_MINUTE="0")
        for daemon in ("stepik-sync", "guest-list"):
            world.start(daemon, STEPIK_SWEEP_SECONDS="10")
        world.connect_course()
        key = create_other_author(world)
        hidden = add_hidden_students(world)
        world.stop("stepik-sync")
        nobodies = [make_identity("none", n, person["stepik_user_id"] + 100_000) for n, person in enumerate(hidden)]

        def api(method, path, body=None, status=(200, 201)):
            response = call(world.gateway_url, method, path, body, key)
            assert response[0] in status, f"{method} {path}: {response}"

        def wrong_password(person):
            with contextlib.suppress(Refused):
                Visitor(world.gateway_url).send(
                    "/login/password", "/login/password", email=person["email"], password="wrong, of course"
                )

        def dry_run(field):
            return lambda person: api(
                "POST", "/v1/users", {"email": "x@a.io", field: person[field], "dry_run": True}, (200, 201, 409)
            )

        requests = {
            "search by email": lambda person: api("GET", f"/v1/users?email={person['email']}"),
            "search by Stepik number": lambda person: api(
                "GET", f"/v1/users?stepik_user_id={person['stepik_user_id']}"
            ),
            "access explanation": lambda person: api(
                "GET",
                f"/v1/access-explanation?user={person['email']}&course={OTHER_AUTHORS_COURSE}&lesson=1",
                status=(404,),
            ),
            **{f"dry run, {field}": dry_run(field) for field in ("email", "phone", "stepik_user_id")},
            "import": lambda person: api(
                "POST", "/v1/imports", {"table": ",".join(person) + "\n" + ",".join(map(str, person.values()))}
            ),
            "guest": lambda person: api(
                "POST", "/v1/guests", {"course_id": OTHER_AUTHORS_COURSE, "email": person["email"]}
            ),
            "new student": lambda person: api("POST", "/v1/users", {**person, "boom_code": CODE}),
        }
        guess_rates = {
            name: measure_guess_rate(name, send_request, hidden, nobodies) for name, send_request in requests.items()
        }
        set_passwords(world, hidden[:WITH_PASSWORD], nobodies[:WITH_PASSWORD])
        guess_rates["wrong password"] = measure_guess_rate(
            "wrong password", wrong_password, hidden[:WITH_PASSWORD], nobodies[:WITH_PASSWORD]
        )

        strangers = [make_identity("else", n, n) for n in range(PEOPLE)]
        assert (
            measure_guess_rate("control: Bob's own students", dry_run("email"), nobodies, strangers) > MAX_GUESS_RATE
        ), "the control shows no difference, so this machine is too noisy for the test"
        leaking = [name for name, share in guess_rates.items() if share > MAX_GUESS_RATE]
        assert not leaking, f"timing reveals which accounts exist: {', '.join(leaking)}"
    print(f"{len(guess_rates)} requests take the same time for a hidden person and for nobody")
