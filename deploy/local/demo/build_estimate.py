"""Estimates how long a build takes. Ninja's count of steps cannot, because a few steps are most of the work."""
import os
import pathlib
import re

# What these cost the compiler, in lines of an ordinary source.
PRECOMPILED_HEADER_LINES = 4000
UNIT_OVERHEAD_LINES = 400


def objects_in(output: str) -> list[str]:
    """The files that Ninja's output names as compiled."""
    return re.findall(r"Building CXX object (\S+)\n", output)


def work_of(folder: pathlib.Path, name: str) -> int:
    """The work of compiling the object `name` of the build `folder`, in lines."""
    if name.endswith(".gch"):
        return PRECOMPILED_HEADER_LINES
    group = (folder / name.removesuffix(".o")).read_text("utf-8") if "/Unity/" in name else ""
    sources = map(pathlib.Path, re.findall(r'#include "(.+)"', group))
    return UNIT_OVERHEAD_LINES + sum(source.read_bytes().count(b"\n") for source in sources)


def step_seconds(folder: pathlib.Path) -> dict[str, float]:
    """How long each step took when it last ran."""
    steps = re.findall(r"(?m)^(\d+)\t(\d+)\t\d+\t(.+)\t", (folder / ".ninja_log").read_text("utf-8"))
    return {name: (int(end) - int(start)) / 1000 for start, end, name in steps}


def compiler_count(folder: pathlib.Path) -> int:
    """How many compilers run at once. CMakeLists.txt limits them by the memory."""
    limits = re.findall(r"pool compilers\s+depth = (\d+)", (folder / "CMakeFiles/rules.ninja").read_text("utf-8"))
    return min([int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or len(os.sched_getaffinity(0))), *map(int, limits)])


def total_seconds(work: dict[str, int], finished: dict[str, float], compilers: int) -> float:
    """The time of the whole build, if the rest of `work` goes as fast as the steps that have `finished`."""
    seconds_per_line = sum(finished.values()) / sum(work[name] for name in finished)
    alone = sum(lines for name, lines in work.items() if name.endswith(".gch"))  # All others wait for it.
    return seconds_per_line * (alone + max((sum(work.values()) - alone) / compilers, *work.values()))


def describe_time_left(seconds: float) -> str:
    if seconds < 45:
        return "less than a minute left"
    return "about a minute left" if seconds < 90 else f"about {round(seconds / 60)} minutes left"
