"""The probe names each false assumption, leaks nothing, and leaves nothing behind."""
import itertools
import json
import os
import random
import re
import signal

import pytest

from support.probe import NO_STEPIK, Probe, intercepting_proxy
from support.world import COURSE, World, eventually

pytestmark = pytest.mark.modules()

ASSUMPTIONS = [f"S{n}" for n in range(16)] + [f"B{n}" for n in range(1, 17)]
NEED_MANUAL_CHECK = {"S2", "S6", "S7", "S8", "S13", "B9"}
HAVE_A_FALLBACK = {
    "S1",
    "S2",
    "S4",
    "S5",
    "S6",
    "S7",
    "S8",
    "S9",
    "S10",
    "S12",
    "S13",
    "S14",
    "S15",
    "B2",
    "B10",
    "B12",
    "B13",
    "B15",
    "B16",
}
# The sandbox breaks these assumptions by calls of their own, and the others by its setting `false_assumption`.
OWN_SWITCHES = {
    "S1": ("POST", "/course/plan", {"free": True}),
    "S2": ("PUT", "/settings", {"staleness_ms": 3_600_000}),
    "S4": ("PUT", "/settings", {"shuffle_pages": True}),
    "S10": ("PUT", "/settings", {"order_by_last_viewed": False}),
    "B10": ("PUT", "/settings", {"same_email": "replaced"}),
}
KEYS = {
    "stepik_client_id": "sandbox-client",
    "stepik_client_secret": "sandbox-secret",
    "boomstream_api_key": "sandbox-key",
}


@pytest.fixture(scope="module")
def world():
    with World("probe") as shared:
        shared.start("sandbox")
        shared.start("web-gateway", STEPIK_URL=shared.sandbox_url, BOOMSTREAM_URL=shared.sandbox_url)
        yield shared
        shared.assert_no_crashes()


@pytest.fixture
def probe(world, tmp_path):
    return Probe(world, tmp_path)


def names_with_verdict(verdict, verdicts):
    return {name for name in verdicts if verdicts[name] == verdict}


@pytest.mark.main_path
def test_every_assumption_holds_in_the_sandbox(probe):
    assert probe.run("--yes", "--person") == dict.fromkeys(ASSUMPTIONS, "holds"), probe.output
    assert probe.exit_code == 0
    assert probe.project() == probe.before


@pytest.mark.parametrize("assumption", ASSUMPTIONS)
def test_a_false_assumption_is_named_and_no_other(world, probe, assumption):
    world.control(*OWN_SWITCHES.get(assumption, ("PUT", "/settings", {"false_assumption": assumption})))
    flags = ["--yes"] if assumption.startswith("B") else []
    if assumption in NEED_MANUAL_CHECK | {"S1"}:
        flags += ["--person", "--max-delay", "1"]
    verdicts = probe.run(*flags)
    assert names_with_verdict("fails", verdicts) == {assumption}, probe.output
    assert re.search(rf"^{assumption} +fails .*\] \w", probe.output, re.M)
    assert probe.exit_code == (0 if assumption in HAVE_A_FALLBACK else 3)
    assert assumption != "S1" or names_with_verdict("holds", verdicts) >= {"S2", "S6", "S7", "S8", "S9", "S13"}
    assert assumption != "B1" or "GET works" in probe.output
    world.control("PUT", "/settings", {"false_assumption": ""})
    assert (probe.project() == probe.before) == (assumption != "B14")


@pytest.mark.parametrize(
    "mode, detail",
    [("refused", "HTTP 403"), ("filtered", "not listed"), ("delayed", "not listed"), ("misordered", "listed first")],
)
def test_unusable_submissions_are_named(world, probe, mode, detail):
    world.pass_lesson(probe.student["user"] - 1, probe.lessons[1]["lesson"])
    world.control("PUT", "/settings", {"submissions": mode})
    assert names_with_verdict("fails", probe.run("--person", "--max-delay", "1")) == {"S13"}, probe.output
    assert detail in probe.output


def test_what_the_daemons_tolerate_is_no_failure(world, probe):
    quirks = {"list_shape": "rotating", "buyers_begin_without_devices": True, "repeat_listed_buyers": True}
    world.control("PUT", "/settings", {**quirks, "config_spends_activation": True, "same_email": "kept"})
    assert names_with_verdict("fails", probe.run("--yes")) == {"B10"}, probe.output
    assert probe.exit_code == 0


@pytest.mark.parametrize("typed", [None, "", "yes"])
def test_nothing_is_written_without_consent(world, probe, typed):
    """None: there is no terminal to ask at."""
    world.control("DELETE", "/counters")
    keyboard, terminal = os.openpty()
    os.write(keyboard, f"{typed}\n".encode())
    verdicts = probe.run(**NO_STEPIK, **({} if typed is None else {"stdin": terminal}))
    os.close(keyboard)
    os.close(terminal)
    assert verdicts["B3"] == ("holds" if typed else "not_tested")
    assert (world.calls("boomstream") > world.calls("boomstream", "ppv/list")) == bool(typed)


def test_the_person_overrules_the_players_config(world, probe):
    with intercepting_proxy(world.sandbox_url, lambda path, body: b'{"mediaData": null}') as player:
        assert probe.run("--yes", BOOMSTREAM_PLAY_URL=player, **NO_STEPIK)["B8"] == "not_tested"
        assert names_with_verdict("holds", probe.run("--yes", "--person", BOOMSTREAM_PLAY_URL=player, **NO_STEPIK)) >= {
            "B7",
            "B8",
            "B11",
        }

    def fails_in_telegram(question):
        return "no" if "Mini App" in question else probe.act(question)

    assert probe.run("--yes", "--person", reply=fails_in_telegram, **NO_STEPIK)["B8"] == "fails"


def test_the_player_is_asked_with_the_sites_referer(world, probe):
    world.control("PUT", "/settings", {"allowed_domain": "school.example"})
    assert probe.run("--yes", APP_URL="https://school.example", **NO_STEPIK)["B8"] == "holds", probe.output


def test_a_gradebook_that_shows_less_is_not_available(world, probe):
    world.control("PUT", "/settings", {"grade_book_empty": True})
    assert names_with_verdict("fails", probe.run()) == {"S0", "S1"}, probe.output
    world.control("PUT", "/settings", {"grade_book_empty": False, "refuses_quietly": True})
    world.control("POST", "/course/plan", {"free": True})
    assert names_with_verdict("fails", probe.run()) == {"S1"}, probe.output


def test_planted_secrets_never_reach_the_report(world, probe):
    """Each response also carries a copy of itself with a secret in every field, so that the run still completes."""
    # The copy is unknown data, beside which a missing list does not count as empty.
    world.control("PUT", "/settings", {"omit_empty_lists": False})
    private = {
        "hunter",
        "7654321",
        "sandbox-",
        "example",
        "127.0.0.1",
        str(COURSE),
        ".invalid",
        "RequestURI",
        "lti_secret_key",
    }

    def planted(value):
        if isinstance(value, dict):
            return {"hunter2": 1, "sandbox-key": 1, **{key: planted(inner) for key, inner in value.items()}}
        if isinstance(value, list):
            return [planted(inner) for inner in value]
        if re.fullmatch(r"(?=.*\d)\w{8,}", str(value)):  # the sandbox's own ids, codes and tokens
            private.add(str(value))
        return 7654321 if isinstance(value, (int, float)) else "hunter"

    def plant(path, body):
        content = json.loads(body)
        return json.dumps({**content, "planted": planted(content), "detail": f"Invalid hunter {path}"}).encode()

    with intercepting_proxy(world.sandbox_url, plant) as url:
        verdicts = probe.run("--yes", "--person", STEPIK_URL=url, BOOMSTREAM_URL=url, BOOMSTREAM_PLAY_URL=url)
    assert names_with_verdict("holds", verdicts) == set(ASSUMPTIONS), probe.output
    report = probe.report.read_text()
    assert all("planted" in call["response"] for call in json.loads(report)["calls"])
    assert [secret for secret in private if secret in report] == []


def signal_at_call(world, probe, number, signal_number):
    """The call takes effect, and the signal arrives before its response. False: the run had fewer calls."""
    calls = itertools.count(1)

    def count(path, body):
        if next(calls) == number:
            probe.process.send_signal(signal_number)
        return body

    with intercepting_proxy(world.sandbox_url, count) as url:
        probe.start("--yes", BOOMSTREAM_URL=url, **NO_STEPIK)
        probe.process.communicate(timeout=120)
    return next(calls) > number


@pytest.mark.parametrize("sample", [3, pytest.param(None, marks=pytest.mark.long("crash probe"))])
def test_a_kill_at_any_call_leaves_nothing_after_the_next_run(world, probe, sample):
    for number in [2, *random.sample(range(3, 40), sample)] if sample else itertools.count(1):
        if not signal_at_call(world, probe, number, signal.SIGKILL):
            assert number > 40
            break
        assert not 2 <= number < 40 or probe.project() != probe.before
        probe.run(**NO_STEPIK)
        assert probe.project() == probe.before, f"killed at call {number}"


def test_a_foreign_code_in_the_response_of_create_is_never_used(world, probe):
    with intercepting_proxy(
        world.sandbox_url, lambda path, body: b'{"Code": "SBXVIDEO"}' if "create" in path else body
    ) as url:
        assert probe.run("--yes", BOOMSTREAM_URL=url, **NO_STEPIK)["B14"] == "holds"
    assert probe.project() == probe.before


def test_ctrl_c_cleans_up(world, probe):
    assert signal_at_call(world, probe, 10, signal.SIGINT)
    assert "cancelled" in probe.report.read_text()
    assert probe.project() == probe.before


@pytest.mark.parametrize("method", ["create", "addbuyer", "delete"])
def test_a_lost_response_disproves_nothing_and_leaves_nothing(world, probe, method):
    world.control(
        "POST", "/faults", {"target": "boomstream", "kind": "drop_after", "path": f"/api/ppv/{method}", "count": 3}
    )
    assert names_with_verdict("fails", probe.run("--yes")) == set(), probe.output
    assert probe.exit_code == 3
    assert probe.project() == probe.before


def test_the_button_survives_a_crash_and_the_last_result_is_shown(world, probe):
    world.gateway("PUT", f"/v1/courses/{COURSE}", {**KEYS, "title": "Sample", "default_subscription": "SBXVIDEO"})
    user = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})["id"]
    world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "author", "course_id": COURSE})
    author, page = world.visitor("author@example.org"), f"/admin/courses/{COURSE}"
    hang = {"target": "boomstream", "kind": "timeout_after", "path": "/api/ppv/addbuyer", "count": 1}
    world.control("POST", "/faults", hang)
    assert "is running" in author.send(page, page + "/probe")
    eventually(120, "a test buyer exists", lambda: probe.project()[1] != probe.before[1], every=0.2)
    world.kill_and_restart("web-gateway")
    world.wait_ready("web-gateway")
    world.control("PUT", "/settings", {"false_assumption": "B7"})
    assert world.sql("update catalog.probes set due_at = now() where due_at > now() returning 1")  # the lease ends
    eventually(120, "the course's page has the result", lambda: ": failed" in author.get(page), every=0.5)
    assert "A video may still play after access is revoked." in author.get(page + "/probe")
    assert json.loads(author.get(page + "/probe?format=json"))["calls"]
    assert probe.project() == probe.before
    probe.run(MIGRATE_DATABASE_URL=world.database_url())  # it only reads, so the failure stays
    assert f"NOT OK  probe: course {COURSE}: B7 fails" in world.ctl("doctor", check=False).stdout

    world.control("PUT", "/settings", {"false_assumption": ""})
    probe.run("--yes", MIGRATE_DATABASE_URL=world.database_url())
    assert re.search(r"^S13 .*Requires a manual test", probe.output, re.M)
    assert ": passed" in author.get(page)
    assert f"ok      probe\n        course {COURSE}: 26 passed, 0 failed" in world.ctl("doctor", check=False).stdout


def test_the_key_check_is_not_good_if_a_needed_call_is_refused(world, probe):
    def reported_problems():
        check = world.gateway("POST", f"/v1/courses/{COURSE}/key-checks", {**KEYS, "default_subscription": "SBXVIDEO"})
        assert check["is_valid"] == (not check["problems"])
        return [entry["problem"] for entry in check["problems"]]

    assert reported_problems() == []
    assert probe.project() == probe.before
    cases = [
        ("stepik", "status_403", "course-grades", "grade_book_refused"),
        ("stepik", "status_403", "members", "learner_search_refused"),
    ]
    cases += [("stepik", "status_403", path, "lessons_refused") for path in ("sections", "units", "lessons", "steps")]
    for method in "listbuyers", "addbuyer", "updatebuyer", "deletebuyer":
        cases += [
            ("boomstream", kind, f"ppv/{method}", "buyer_calls_refused")
            for kind in ("status_403", "status_404", "failed_200")
        ]
    for target, kind, path, expected in cases:
        world.control("POST", "/faults", {"target": target, "kind": kind, "path": f"/api/{path}", "count": 1})
        assert reported_problems() == [expected], (kind, path)
