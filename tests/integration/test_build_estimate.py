"""The demo's estimate of the time that its build has left."""
import subprocess

import pytest
from demo import build_estimate

WORK = {"common.gch": 1000, "small": 2000, "middle": 6000, "large": 8000}


@pytest.mark.parametrize("compilers, seconds", [(1, 170), (2, 90), (16, 90)])
@pytest.mark.parametrize("finished", [{"common.gch": 10}, {"common.gch": 10, "small": 20}])
def test_the_total_follows_the_work_and_is_never_less_than_the_largest_step(finished, compilers, seconds):
    assert build_estimate.total_seconds(WORK, finished, compilers) == pytest.approx(seconds)


def test_the_steps_and_their_times_are_read_from_ninja(tmp_path):
    unit = "gateway.dir/Unity/group.cxx.o"
    (tmp_path / unit).parent.mkdir(parents=True)
    (tmp_path / "a source.cpp").write_text("\n" * 700)
    (tmp_path / unit.removesuffix(".o")).write_text(f'#include "{tmp_path}/a source.cpp"\n' * 2)
    rule = "rule cxx\n  command = touch $out\n  description = Building CXX object $out\n"
    (tmp_path / "build.ninja").write_text(f"{rule}build {unit}: cxx\n")
    output = subprocess.check_output(["ninja", "-C", tmp_path], text=True)

    assert build_estimate.objects_in(output) == list(build_estimate.step_seconds(tmp_path)) == [unit]
    assert build_estimate.work_of(tmp_path, unit) == 1400 + build_estimate.UNIT_OVERHEAD_LINES


def test_an_overdue_build_is_not_given_a_negative_time():
    assert build_estimate.describe_time_left(-20) == "less than a minute left"
    assert build_estimate.describe_time_left(230) == "about 4 minutes left"
