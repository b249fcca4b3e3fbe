"""Shared benchmark helpers: threshold checks, process resource usage, and response diffs."""
import math
import os
import pathlib
import re

TICKS = os.sysconf("SC_CLK_TCK")
SHORT = bool(os.environ.get("BENCH_SHORT"))  # tests/bench/run --short: small inputs, and thresholds are not checked
misses = []
CORE_ALONE, ALL_MODULES = [], None  # for World(modules=)


def full_or_short(full, short):
    """Selects the value for a full or a --short run."""
    return short if SHORT else full


def ratio(figure, other):
    """NaN, which meets no bound, where `other` is 0: in the short form a busy machine may get nothing done in a round."""
    return figure / other if other else math.nan


def report_figure(label, value, unit=""):
    """For a figure that has no target."""
    print(f"  {label}: {value:.2f}{unit}", flush=True)


def check_threshold(label, value, bound, unit="", at_least=False):
    good = SHORT or (value >= bound if at_least else value <= bound)
    print(
        f"  {label}: {value:.2f}{unit} ({'floor' if at_least else 'ceiling'} {bound}{unit})"
        f"{', not judged' if SHORT else '' if good else '   MISSED'}",
        flush=True,
    )
    if not good:
        misses.append(label)


def first_difference(ours, theirs, where="the answer"):
    """Where two responses (texts, lists, parsed JSON) differ first, in words; nothing when they are the same."""
    if isinstance(ours, dict) and isinstance(theirs, dict):
        for key in dict.fromkeys((*ours, *theirs)):
            if key not in ours or key not in theirs:
                return f"{where} has {key!r} only {'here' if key in ours else 'at the peer'}"
            if found := first_difference(ours[key], theirs[key], f"{where}.{key}"):
                return found
    elif isinstance(ours, list) and isinstance(theirs, list):
        for n, (one, other) in enumerate(zip(ours, theirs)):
            if found := first_difference(one, other, f"{where}[{n}]"):
                return found
        if len(ours) != len(theirs):
            more = (ours if len(ours) > len(theirs) else theirs)[min(len(ours), len(theirs))]
            return f"{where} has {len(ours)} entries, the peer's {len(theirs)}; the first one too many is {more!r}"
    elif ours != theirs:
        return f"{where} is {ours!r}, at the peer {theirs!r}"
    return None


def proc_status_mb(pid, key):
    text = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(re.search(rf"{key}:\s+(\d+) kB", text).group(1)) / 1024


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def memory_of(pid):
    """MB of the process and its children; what several share counts once."""
    pids = [pid, *map(int, pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split())]
    try:
        return (
            sum(
                int(re.search(r"^Pss: +(\d+)", pathlib.Path(f"/proc/{p}/smaps_rollup").read_text(), re.M).group(1))
                for p in pids
            )
            / 1024
        )
    except PermissionError:  # our daemons' mappings need ptrace permission; the resident size is an upper bound
        return sum(proc_status_mb(p, "VmRSS") for p in pids)
