"""Runs an end-to-end test that consists of parts: the modules tests/e2e/NAME_PART.py, each with `check(school)`."""
import importlib
import sys
import time

from support.school import School
from support.world import ROOT, World


def check_parts(name, make_school, after_each=lambda world: None):
    """Checks the parts that the command line names, or all, in one school that `make_school(world)` starts."""
    parts = [word for word in sys.argv[1:] if word != "--docs"] or sorted(
        path.stem.removeprefix(f"{name}_") for path in (ROOT / "tests" / "e2e").glob(f"{name}_*.py")
    )
    with World(f"e2e_{name}") as world:
        school = make_school(world)
        for part in parts:
            began = time.monotonic()
            importlib.import_module(f"{name}_{part}").check(school)
            after_each(world)
            world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next part would count
            print(f"{part}: {time.monotonic() - began:.0f} s", flush=True)
        world.assert_no_surprises()
    print(f"{name}: {', '.join(parts)}; pictures in {School.PICTURES}")
