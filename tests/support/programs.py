"""The paths of the built programs.

COURSEGATE_BIN names their folder. If COURSEGATE_BUILD_DIR is set, a program is built there before its first use, so
that `tests/run --only` builds only what it runs.
"""
import fcntl
import functools
import os
import pathlib
import subprocess


def program(name):
    """The path of a program such as "billing", or of a library to preload such as "libcrashpoint.so"."""
    _build(name.removeprefix("lib").removesuffix(".so") if name.endswith(".so") else name)
    return _folder() / name


def all_programs():
    """The folder with all daemons and tools."""
    _build("programs")
    return _folder()


def is_sanitized(name):
    """Goals of time and memory do not hold for such a program."""
    return b"__asan_init" in program(name).read_bytes()


def _folder():
    return pathlib.Path(os.environ["COURSEGATE_BIN"]).resolve()


@functools.cache
def _build(target):
    if folder := os.environ.get("COURSEGATE_BUILD_DIR"):
        with open(pathlib.Path(folder) / "tests.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # ninja does not lock its folder
            subprocess.run(["cmake", "--build", folder, "--target", target], check=True, timeout=3600)
