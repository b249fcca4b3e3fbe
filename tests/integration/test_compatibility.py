"""tests/lint/compatibility on a copy of the files that it reads, frozen as version 1.0.0."""
import re
import shutil
import subprocess

import pytest

from support.world import ROOT

COPIED = (
    "CMakeLists.txt",
    "tests/lint/compatibility",
    "tests/contract/sql-signatures.txt",
    "proto-schemas/*/*",
    "deploy/monitoring/alerts.yml",
    "deploy/package/make",
    "deploy/production/compose.yaml",
    "docs/reference/settings.md",
    "libs/runtime/src/daemon.cpp",
    "libs/slices/migrations/*",
    "services/*/*.json",
    "services/*/openapi.yaml",
    "services/*/events/*.json",
    "services/*/migrations/*/*",
)
API = "services/guest-list/openapi.yaml"
EVENT = "services/billing/events/refund_succeeded.v1.schema.json"
MIGRATIONS = "services/guest-list/migrations/guests"
SIGNATURES = "tests/contract/sql-signatures.txt"
SLICE = "services/box-office/slice.json"
GRANT_SLICE = "services/boomstream-grant/slice.json"
GUEST_SLICE = "services/guest-list/slice.json"
COURSE_FIELD = "course_id: {type: integer, format: int64, minimum: 1}"


def lint(tree, *options):
    return subprocess.run([tree / "tests/lint/compatibility", *options], capture_output=True, text=True)


def set_version(tree, version):
    file = tree / "CMakeLists.txt"
    file.write_text(re.sub(r"(coursegate VERSION) \S+", rf"\1 {version}", file.read_text()))


def edit(tree, path, old, new):
    """Replaces the first `old`. Without `old` it creates the file, and without `new` it deletes it."""
    file = tree / path
    if new is None:
        return file.unlink()
    text = file.read_text() if old else ""
    assert old in text
    file.write_text(text.replace(old, new, 1))


@pytest.fixture(scope="module")
def frozen(tmp_path_factory):
    tree = tmp_path_factory.mktemp("frozen")
    for path in (path for pattern in COPIED for path in ROOT.glob(pattern)):
        (tree / path.relative_to(ROOT)).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, tree / path.relative_to(ROOT))
    stable = (tree / API).read_text().replace("x-stability: beta", "x-stability: stable")
    (tree / API).write_text(stable)
    assert "GET /v1/guests is a stable list" in lint(tree).stderr
    (tree / API).write_text(stable.replace("x-stability: stable", "x-stability: stable\n      x-bound: Few."))
    set_version(tree, "1.0.0")
    assert "is not frozen" in lint(tree).stderr
    assert lint(tree, "--freeze").returncode == 0
    return tree


@pytest.fixture
def tree(frozen, tmp_path):
    return shutil.copytree(frozen, tmp_path / "tree")


def test_each_incompatible_change_is_named(tree):
    changes = [
        (
            f"{MIGRATIONS}/0001_guests.sql",
            "create",
            "-- A comment.\ncreate",
            "0001_guests.sql was released, and is now edited",
        ),
        (f"{MIGRATIONS}/0002_links.sql", "", None, "0002_links.sql was released, and is now missing"),
        (f"{MIGRATIONS}/0000_early.sql", "", "select 1;", "0000_early.sql sorts before a released migration"),
        (SIGNATURES, "accounts.v_roles: user_id", "accounts.v_roles: id", "view accounts.v_roles was changed"),
        (SIGNATURES, "has_signed_in(person uuid)", "has_signed_in(id uuid)", "has_signed_in(person uuid) was removed"),
        (f"{MIGRATIONS}/9000_drop.sql", "", "drop view if exists v_guests cascade;", "no `cascade`"),
        (SLICE, '"order_id uuid"]', '"order_id uuid", "note text"]', "extension point tickets.v_tips was changed"),
        (SLICE, '"view": "tickets.v_streams"', '"view": "tickets.v_live"', "point tickets.v_streams was removed"),
        (SLICE, '"schemas": [', '"schemas": ["seats", ', "the first schema of box-office was changed"),
        (GRANT_SLICE, '"boomstream-grant.passes"', '"boomstream-grant.a"', "queue boomstream-grant.passes was removed"),
        (GUEST_SLICE, "account_linked.v1", "order_paid.v1", "binding of guest-list.accounts to account_linked.v1"),
        (GUEST_SLICE, '"entitlement_changed.v1", ', "", "right of guest-list to publish entitlement_changed.v1"),
        (GUEST_SLICE, '"accounts.v_emails", ', "", "right of guest-list to read accounts.v_emails"),
        ("services/monitor/slice.json", '"service": "monitor"', '"service": "watch"', "the daemon monitor was removed"),
        ("docs/reference/settings.md", "| `LOG_LEVEL`", "| `VERBOSITY`", "the setting LOG_LEVEL was removed"),
        ("libs/runtime/src/daemon.cpp", "_build_info", "_version", "the metric coursegate_build_info was removed"),
        ("deploy/monitoring/alerts.yml", "alert: DaemonDown", "alert: Down", "the alert DaemonDown was removed"),
        ("deploy/package/make", "/coursegate-backup.timer", "/nightly.timer", "the unit coursegate-backup.timer was"),
        ("deploy/production/compose.yaml", "\nvolumes:\n  postgres:", "\nvolumes:\n  db:", "Compose volume postgres"),
        ("services/billing/events/order_paid.v1.schema.json", "", None, "order_paid.v1.schema.json was removed"),
        (EVENT, '"required": ["refund_id", ', '"required": [', "refund_succeeded.v1: `required`"),
        (EVENT, '"currency": {', '"unit": {', "refund_succeeded.v1.currency was removed"),
        (EVENT, '"type": "integer"', '"type": "string"', "refund_succeeded.v1.number: `type`"),
        (EVENT, '"minLength": 1', '"minLength": 0', "refund_succeeded.v1.title: `minLength`"),
        ("proto-schemas/events/undo_requested.v1.schema.json", '"reset"]', '"reset", "skip"]', "`enum`"),
        (API, "  /v1/guest-links:", "  /v1/links:", "GET /v1/guest-links was removed"),
        (API, "operationId: listGuests", "operationId: getGuests", "GET /v1/guests: `operationId`"),
        (API, "x-stability: stable", "x-stability: beta", "GET /v1/guests is no longer stable"),
        (API, "x-scope: grants", "x-scope: none", "GET /v1/guests no longer accepts the same credentials"),
        (API, "required: [guests]", "required: []", "GET /v1/guests 200.application/json: `required`"),
        (API, "guests: {type: array,", "guests: {nullable: true, type: array,", "200.application/json.guests: `type`"),
        (
            API,
            "[course_id, email]",
            "[course_id, email, until]",
            "POST /v1/guests request.application/json: `required`",
        ),
        (API, COURSE_FIELD, COURSE_FIELD.replace("1}", "2}"), "request.application/json.course_id: `minimum`"),
        (API, "format: uuid}}", "format: uuid, maxLength: 9}}", "DELETE /v1/guests/{id} request.path.id: `maxLength`"),
        (API, "'204':", "'200':", "DELETE /v1/guests/{id} 204 was removed"),
        (API, "invited_at: {", "invited_on: {", "200.application/json.guests[].invited_at was removed"),
    ]
    for path, old, new, _ in changes:
        edit(tree, path, old, new)
    result = lint(tree, "--freeze")
    assert result.returncode == 1
    for *_, expected in changes:
        assert expected in result.stderr
    assert lint(tree).stderr == result.stderr, "freezing must not record an incompatible tree"


def test_additions_pass_and_must_be_frozen_for_a_release(tree):
    assert lint(tree, "--release").returncode == 0
    edit(tree, f"{MIGRATIONS}/9999_notes.sql", "", "alter table guests add note text;")
    edit(tree, SLICE, '"order_id uuid"]', '"order_id uuid"], "optional_columns": ["note text"]')
    tips = "view tickets.v_tips: slice text, show_id uuid, order_id uuid"
    edit(tree, SIGNATURES, tips, f"{tips}, note text")
    edit(tree, SIGNATURES, "has_signed_in(person uuid)", "has_signed_in(id uuid)")
    edit(tree, f"{MIGRATIONS}/9000_drop.sql", "", "drop function if exists accounts.has_signed_in;")
    edit(tree, SLICE, '"extension_points": [', '"extension_points": [{"view": "tickets.v_new", "columns": ["a int"]},')
    edit(tree, EVENT, '"properties": {', '"properties": {"reason": {"type": "string"},')
    edit(tree, API, COURSE_FIELD, f"{COURSE_FIELD.replace('1}', '0}')}\n                note: {{type: string}}")
    edit(tree, API, "required: [course_id, email]", "required: [email]")
    edit(tree, "services/stage/openapi.yaml", "  peak_db:", "  loudest_db:")  # a field of a beta operation
    edit(tree, GUEST_SLICE, '"queues": [', '"queues": [{"name": "guest-list.orders", "bindings": ["order_paid.v1"]}, ')
    edit(tree, API, "summary: List guests", "summary: List all guests")
    result = lint(tree)
    assert result.returncode == 0, result.stderr
    assert "is not frozen" in lint(tree, "--release").stderr

    set_version(tree, "1.1.0")
    assert "is not frozen" in lint(tree).stderr
    assert lint(tree, "--freeze").returncode == 0
    assert lint(tree, "--release").returncode == 0


def test_the_record_has_only_stable_operations_and_what_they_refer_to(tree):
    record = (tree / "tests/contract/released/openapi.yaml").read_text()
    assert set(re.findall(r"x-stability: (\w+)", record)) == {"stable"}
    assert "operationId: listGuests" in record
    assert "peak_db" not in record, "only beta operations have this field"
    referred = set(re.findall(r"#/components/\w+/(\w+)", record))
    assert referred and referred <= set(re.findall(r"^    (\w+):", record.split("\ninfo:")[0], re.M))

    edit(tree, "services/stage/openapi.yaml", "  peak_db:", "  loudest_db:")
    assert lint(tree, "--release").returncode == 0
