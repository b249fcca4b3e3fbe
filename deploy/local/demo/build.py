"""The programs: built, or there already."""
import os
import pathlib
import re
import shutil

import services
from processes import Trouble, done, step


def progress_in(log):
    """From Ninja's last "[12/80]". One step compiles many files, so the number may stand for a minute."""
    counts = re.findall(r"(?m)^\[(\d+)/(\d+)\]", log.read_text(errors="replace"))
    return "{} of {} steps done".format(*counts[-1]) if counts else ""


def build(log):
    """The folder with the programs."""
    if "COURSEGATE_BIN" in os.environ:
        return pathlib.Path(os.environ["COURSEGATE_BIN"]).resolve()
    folder = services.ROOT / os.environ.get("DEMO_BUILD_DIR", "build")
    is_first = not (folder / "bin" / "coursegate-ctl").exists()
    free = shutil.disk_usage(services.ROOT).free / 1e9
    if free < (4 if is_first else 1):
        raise Trouble(f"only {free:.1f} GB are free on the disk of {services.ROOT}; building and running needs {4 if is_first else 1} GB")
    os.environ.setdefault("CCACHE_DIR", str(services.ROOT / ".local" / "ccache"))
    steps = [(f"building{' (about 15 minutes on two cores)' if is_first else ' what has changed'}; log: {log}",
              ["cmake", "--build", folder, "--target", *services.programs(), "coursegate-ctl"])]
    if not (folder / "build.ninja").exists():
        steps.insert(0, ("configuring the build",
                         ["cmake", "-S", services.ROOT, "-B", folder, "-G", "Ninja", "-DBUILD_TESTING=OFF", "-DBATCHES=ON"]))
    for what, words in steps:
        with open(log, "wb") as out, step(what, lambda: progress_in(log)):
            code = done(words, stdout=out, stderr=out)
        if code != 0:
            lines = log.read_text(errors="replace").splitlines()
            first = next((i for i, line in enumerate(lines) if "rror" in line or "FAILED" in line), 0)
            raise Trouble("\n".join(["the build failed:", *lines[first:first + 30], f"All of it is in {log}"]))
    return folder / "bin"
