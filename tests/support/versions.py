"""Two consecutive versions for the tests of upgrades.

If COURSEGATE_BEFORE names the package of the previous release, they are that release and this tree. Otherwise they are
this tree and an imitation of the next release, with a higher version, a new column, a view that gains it and a new queue.
"""
import atexit
import functools
import json
import os
import pathlib
import re
import shutil
import tempfile

from support.external_commands import run
from support.packages import ready_packages
from support.programs import all_programs
from support.world import ROOT

PREVIOUS_PACKAGE = os.environ.get("COURSEGATE_BEFORE")
NEW_MIGRATION, NEW_COLUMN, NEW_QUEUE = "access/9000_next.sql", "next_note", "boomstream-grant.next"


def version_of(programs):
    return run(programs / "coursegate-ctl", "--version").split()[1]


@functools.cache
def consecutive_programs():
    """The folders with the programs of the older and of the newer version."""
    folder = _scratch_folder()
    if PREVIOUS_PACKAGE:
        run("dpkg", "-x", PREVIOUS_PACKAGE, folder)
        return folder / "usr/lib/coursegate", all_programs()
    return all_programs(), build_next_version(all_programs().parent, folder)


@functools.cache
def consecutive_packages():
    """The folders with the packages of the older and of the newer version."""
    if not PREVIOUS_PACKAGE:
        return tuple(map(_make_packages, consecutive_programs()))
    older, newer = _scratch_folder(), ready_packages() or _make_packages(all_programs())
    name = run("dpkg-deb", "--show", "--showformat=${Package}_${Version}_${Architecture}.deb", PREVIOUS_PACKAGE)
    shutil.copy(ROOT / PREVIOUS_PACKAGE, older / name)
    shutil.copy(*newer.glob("coursegate-sandbox_*.deb"), older)
    return older, newer


def build_next_version(build, folder):
    """Repeats those commands of the finished `build` that the changes affect, with their outputs in `folder`. That
    takes a tenth of a whole build. Returns the folder with the programs."""
    major, minor, _ = version_of(build / "bin").split(".")
    replaced = {str(build / "libs/slices/embedded.cpp"): str(_embed_next_slices(build, folder))}
    for command in run("ninja", "-t", "commands", "programs", cwd=build).splitlines():
        changed = re.sub(r"(-DCOURSEGATE_VERSION=\D+)[\d.]+", rf"\g<1>{major}.{int(minor) + 1}.0", command)
        if changed == command and not replaced.keys() & set(command.split()):
            continue
        outputs = re.findall(r" (?:-o|-MF|qc) (\S+)", command)  # of the compiler, the linker and ar
        assert outputs, f"this command would write into the build: {command}"
        for output in outputs:
            (folder / output).parent.mkdir(parents=True, exist_ok=True)
            replaced[output] = str(folder / output)
        run("sh", "-c", " ".join(replaced.get(word, word) for word in changed.split(" ")), cwd=build)
    return folder / "bin"


def _embed_next_slices(build, folder):
    """Returns the source file that holds the next version's declarations and SQL."""
    tree, listing, source = folder / "tree", folder / "embedded.list", folder / "embedded.cpp"
    for path in map(pathlib.Path, (build / "libs/slices/embedded.list").read_text().strip().split(";")):
        (tree / path.relative_to(ROOT)).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, tree / path.relative_to(ROOT))
    service = tree / "services/boomstream-grant"
    (service / "migrations" / NEW_MIGRATION).write_text(f"alter table grants add {NEW_COLUMN} text;\n")
    for path in service.glob("sql/access/*.sql"):
        path.write_text(re.sub(r"(?s)view v_grants as.*?(?=\n    from )", rf"\g<0>, {NEW_COLUMN}", path.read_text()))
    declared = json.loads((service / "slice.json").read_text())
    declared["queues"].append({"name": NEW_QUEUE, "bindings": ["lesson_passed.v1"]})  # Nobody consumes it.
    (service / "slice.json").write_text(json.dumps(declared))
    listing.write_text(";".join(str(path) for path in tree.rglob("*") if path.is_file()))
    run("cmake", f"-DLIST={listing}", f"-DROOT={tree}", f"-DOUTPUT={source}", "-P", "libs/slices/embed.cmake")
    return source


def _make_packages(programs):
    folder = _scratch_folder()
    run("deploy/package/make", programs, folder)
    return folder


def _scratch_folder():
    folder = tempfile.mkdtemp(prefix="coursegate-version-")
    atexit.register(shutil.rmtree, folder)
    return pathlib.Path(folder)
