"""Selects, groups and orders the tests, and keeps the logs of a failed test's system.

A test takes the `world` fixture to get a system of its own. Tests share one through a fixture of their module:

    @pytest.fixture(scope="module")
    def school():
        with World("shop") as world:
            yield School(world)
            world.assert_no_crashes()

A suite is a folder that has such a fixture in its conftest.py, with scope="package". That scope needs an
__init__.py.

A system has the modules of the test's `modules` marker, and without a marker all of them. Tests that share a system
must share the marker, too: a file sets `pytestmark`, and a suite has an entry in SUITE_MODULES.
"""
import contextlib
import pathlib
import re

import pytest

pytest.register_assert_rewrite("support")  # before the first import from it

from support import slices, telegram_contract
from support.external_commands import require_docker, run
from support.queue_pool import spare_queue_folder
from support.world import World, remove_queues

TESTS = pathlib.Path(__file__).resolve().parent
LONG_TIMEOUT_SECONDS = 90 * 60
# These groups start first, so that none of them is still running when the other workers have finished.
SLOWEST_GROUPS = (
    "e2e/live",
    "e2e/posts",
    "e2e/shows",
    "e2e/rewards",
    "e2e/renewals",
    "e2e/every_page",
    "integration/histories",
    "e2e/site",
    "e2e/course",
    "e2e/password",
    "integration/demo",
    "integration/telegram_bot",
    "integration/stored_schools",
)
SUITE_MODULES = {
    "e2e/live": ("stage", "publisher", "guest-list", "rewards"),
    "e2e/posts": ("publisher", "fulfilment", "guest-list", "rewards", "stage"),
    "e2e/rewards": ("rewards", "billing"),
    "e2e/shows": ("box-office", "billing", "guest-list", "rewards", "stage"),
}


def pytest_addoption(parser):
    parser.addoption("--long", metavar="PART", help="run only the long tests of this part, or of all parts with 'all'")
    parser.addoption("--only", metavar="WORD", default="", help="run only the tests with WORD in their path or name")
    parser.addoption("--module", choices=slices.MODULES, help="run only the tests whose marker names this module")
    parser.addoption("--all-telegram-methods", action="store_true", help="fail if a method in the code is never called")
    parser.addoption("--write-signatures", action="store_true", help="write contract/sql-signatures.txt again")
    parser.addoption("--write-conversations", action="store_true", help="write integration/conversations again")


def pytest_configure(config):
    # The workers inherit the folders. The other long parts get none: they stop or reconfigure the broker, or measure speed.
    if not hasattr(config, "workerinput") and config.getoption("long") in (None, "scenarios"):
        stack = contextlib.ExitStack()
        stack.enter_context(spare_queue_folder(remove_queues))
        stack.enter_context(telegram_contract.recording())
        config.add_cleanup(stack.close)


def pytest_sessionfinish(session):
    """Checks the Telegram requests of all scenarios together, because the compiler takes seconds to start."""
    if hasattr(session.config, "workerinput"):
        return
    requests, needs_all = telegram_contract.recorded_requests(), session.config.getoption("all_telegram_methods")
    if not requests and not needs_all:
        return
    problems = telegram_contract.problems_in(requests)
    methods = {request["method"] for request in requests}
    if needs_all:
        problems += [f"no scenario calls {name}" for name in sorted(telegram_contract.methods_in_code() - methods)]
    print(f"\nTelegram: {len(requests)} kinds of requests of {len(methods)} methods, {len(problems)} problems")
    if problems:
        print(*problems, sep="\n")
        session.exitstatus = pytest.ExitCode.TESTS_FAILED


def group_of(item):
    """The test's suite or module, such as e2e/shows or integration/subscriptions. One worker runs a whole group."""
    kind, name, *_ = item.path.relative_to(TESTS).with_suffix("").parts
    return f"{kind}/{name.removeprefix('test_')}"


def long_parts():
    """Yields the parts of long-parts.txt. One that takes an argument comes once with each value: "crash grant"."""
    for part, arguments in re.findall(r"^(\S+).*\n((?: .*\n)*)", (TESTS / "long-parts.txt").read_text(), re.MULTILINE):
        yield from [f"{part} {argument}" for argument in arguments.split()] or [part]


def check_long_part(part, where):
    parts = list(long_parts())
    if part not in parts:
        raise pytest.UsageError(f"{where}: {part} is not a part of the long tests ({', '.join(parts)})")


def marked_modules(item):
    """The modules that the test's marker or suite names, or None for a test of all modules together."""
    marker = item.get_closest_marker("modules")
    return marker.args if marker else SUITE_MODULES.get(group_of(item))


def is_selected(item):
    if (module := item.config.getoption("module")) and module not in (marked_modules(item) or ()):
        return False
    part, word = item.config.getoption("long"), item.config.getoption("only")
    long = item.get_closest_marker("long")
    is_in_tier = part in ("all", long.args[0]) if long else not part
    if part == "newest-servers" and item.get_closest_marker("newest_servers"):
        is_in_tier = True
    if part == "scenarios" or not part and (module or word):  # Only CI has no time for these.
        is_in_tier = not long or long.args[0] == "scenarios"
    return is_in_tier and (word in item.nodeid or word in item.nodeid.replace("/test_", "/"))


@pytest.hookimpl(tryfirst=True)  # xdist reads the groups in the same hook
def pytest_collection_modifyitems(config, items):
    if config.getoption("long") not in (None, "all"):
        check_long_part(config.getoption("long"), "--long")
    for item in items:
        item.add_marker(pytest.mark.xdist_group(group_of(item)))
        if item.get_closest_marker("main_path") and marked_modules(item) != ():
            raise pytest.UsageError(f"{item.nodeid}: a main path needs the marker modules(), without any module")
        if long := item.get_closest_marker("long"):
            check_long_part(long.args[0], item.nodeid)
            if not item.get_closest_marker("timeout"):
                item.add_marker(pytest.mark.timeout(LONG_TIMEOUT_SECONDS))
    config.hook.pytest_deselected(items=[item for item in items if not is_selected(item)])
    ranks = {group: rank for rank, group in enumerate(SLOWEST_GROUPS)}
    items[:] = sorted(filter(is_selected, items), key=lambda item: ranks.get(group_of(item), len(ranks)))


@pytest.hookimpl(tryfirst=True)  # before the fixtures
def pytest_runtest_setup(item):
    modules = marked_modules(item)
    World.default_modules = slices.MODULES if modules is None else slices.with_required(modules)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    """A fixture never sees the exception of its test, so the running systems learn of the failure here."""
    report = (yield).get_result()
    if report.failed:
        for running in World.running:
            running.failed = True
            report.sections.append((f"logs of {running.name}", str(running.log_dir)))


@pytest.fixture
def clone(tmp_path):
    """A fresh clone of HEAD, to be built in a container."""
    require_docker()
    run("git", "clone", "--quiet", ".", tmp_path / "clone")
    return tmp_path / "clone"


@pytest.fixture
def world(request):
    """A migrated system for this test alone, in which no daemon runs yet."""
    with World(re.sub(r"\W+", "_", f"{group_of(request.node)}_{request.node.name}").strip("_")) as new:
        yield new
