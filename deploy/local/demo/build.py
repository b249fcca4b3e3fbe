"""Builds programs in the background, unless COURSEGATE_BIN names a folder that has them."""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import time

import build_estimate
import services
from processes import DemoError, spawn_process

IS_PREBUILT = "COURSEGATE_BIN" in os.environ
FOLDER = services.ROOT / "build"
PROGRAMS = pathlib.Path(os.environ.get("COURSEGATE_BIN", FOLDER / "bin")).resolve()
# The first argument is the file for the steps that the build will run.
PLAN_AND_BUILD = 'deploy/local/build --dry-run debug "$@" >"$0" && exec deploy/local/build debug "$@"'


def check_disk_space():
    needed = 1 if (PROGRAMS / "coursegate-ctl").exists() else 4
    free = shutil.disk_usage(services.ROOT).free / 1e9
    if free < needed and not IS_PREBUILT:
        raise DemoError(f"only {free:.1f} GB are free on the disk of {services.ROOT}; the demo needs {needed} GB")


class Build:
    """Starts to build the programs `names`, and writes the compiler's output to the file `log`."""

    def __init__(self, names, log):
        self.names, self.log, self.plan = names, log, log.with_suffix(".plan")
        self.plan.touch()
        with open(log, "wb") as out:
            command = ["true"] if IS_PREBUILT else ["sh", "-c", PLAN_AND_BUILD, self.plan, *names]
            self.process = spawn_process(command, cwd=services.ROOT, stdout=out, stderr=out)

    def progress(self) -> str:
        planned = build_estimate.objects_in(self.plan.read_text(errors="replace"))
        compiled = set(planned).intersection(build_estimate.objects_in(self.log.read_text(errors="replace")))
        seconds = build_estimate.step_seconds(FOLDER) if compiled else {}
        # The short steps are mostly data, and say nothing about the compiler's speed.
        finished = {name: seconds[name] for name in compiled if seconds.get(name, 0) >= 1}
        if not finished:
            return "estimating the time left"
        work = {name: build_estimate.work_of(FOLDER, name) for name in planned}
        total = build_estimate.total_seconds(work, finished, build_estimate.compiler_count(FOLDER))
        return build_estimate.describe_time_left(total - (time.time() - self.plan.stat().st_mtime))

    def finished(self):
        """The programs that can be started by now. Raises DemoError if the build has failed."""
        code = self.process.poll()
        output = self.log.read_text(errors="replace")
        if code:
            lines = output.splitlines()
            first = next((i for i, line in enumerate(lines) if "rror" in line or "FAILED" in line), 0)
            raise DemoError("\n".join(["the build failed:", *lines[first : first + 30], f"Full log: {self.log}"]))
        # Ninja prints a step when it has ended.
        linked = re.findall(r"Linking CXX executable bin/(\S+)\n(?!FAILED)", output)
        return [name for name in self.names if code == 0 or name in linked]

    def wait_for(self, name: str) -> None:
        while name not in self.finished():
            time.sleep(0.2)

    def wait(self):
        self.process.wait()
        self.finished()

    def stop(self):
        if self.process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)
            self.process.wait()
