"""Builds programs in the background, unless COURSEGATE_BIN names a folder that has them."""
import contextlib
import os
import pathlib
import re
import shutil
import signal

import services
from processes import DemoError, spawn_process

IS_PREBUILT = "COURSEGATE_BIN" in os.environ
PROGRAMS = pathlib.Path(os.environ.get("COURSEGATE_BIN", services.ROOT / "build" / "bin")).resolve()


def check_disk_space():
    needed = 1 if (PROGRAMS / "coursegate-ctl").exists() else 4
    free = shutil.disk_usage(services.ROOT).free / 1e9
    if free < needed and not IS_PREBUILT:
        raise DemoError(f"only {free:.1f} GB are free on the disk of {services.ROOT}; the demo needs {needed} GB")


class Build:
    """Starts to build the programs `names`, and writes the compiler's output to the file `log`."""

    def __init__(self, names, log):
        self.names, self.log = names, log
        with open(log, "wb") as out:
            command = [services.ROOT / "deploy/local/build", "debug", *names]
            self.process = spawn_process(["true"] if IS_PREBUILT else command, stdout=out, stderr=out)

    def progress(self):
        """From Ninja's last "[12/80]". One step compiles many files, so the number may stay for half a minute."""
        counts = re.findall(r"(?m)^\[(\d+)/(\d+)\]", self.log.read_text(errors="replace"))
        return "{} of {} steps done".format(*counts[-1]) if counts else "configuring"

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

    def wait(self):
        self.process.wait()
        self.finished()

    def stop(self):
        if self.process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)
            self.process.wait()
