"""The Debian packages are made with only CPack and the tools that `deploy/local/install build` brings to a bare Debian,
whatever else this machine has."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

import pytest
from support.programs import all_programs, program
from support.world import ROOT, services

pytestmark = pytest.mark.long("packages")


def command_output(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True, timeout=300).stdout


def parse_dependencies(field):
    """[[a package, its alternatives…]] of a field such as Depends."""
    return [
        [re.match(r"[\w.+-]+", name.strip())[0] for name in choice.split("|")]
        for choice in field.split(",")
        if choice.strip()
    ]


class InstalledPackages:
    """The Debian packages of this machine."""

    def __init__(self):
        self.depends, self.providers, self.essential = {}, {}, []
        fields = "${db:Status-Status};${Package};${Essential};${Provides};${Pre-Depends},${Depends}\n"
        for line in command_output("dpkg-query", "--show", "--showformat", fields).splitlines():
            status, name, essential, provides, depends = line.split(";")
            if status != "installed":
                continue
            self.depends[name] = parse_dependencies(depends)
            for (virtual,) in parse_dependencies(provides):
                self.providers.setdefault(virtual, name)
            if essential == "yes":
                self.essential.append(name)

    def files_after_install(self, packages):
        """Real paths of the files that a bare Debian has once these packages are installed."""
        found, wanted = set(), [[name] for name in (*self.essential, *packages)]
        while wanted:
            candidates = [name if name in self.depends else self.providers.get(name) for name in wanted.pop()]
            name = next(filter(None, candidates), None)
            if name and name not in found:
                found.add(name)
                wanted += self.depends[name]
        return {
            os.path.realpath(path)
            for path in command_output("dpkg-query", "--listfiles", *found).splitlines()
            if re.search(r"bin/|\.so", path)
        }


def build_section():
    section = re.search(r"^\[build\]\n(.*?)^\[", (ROOT / "deploy/local/packages").read_text(), re.M | re.S)[1]
    return re.findall(r"^[a-z][\w.+-]*$", section, re.M)


def build_packages(programs, tools, dist):
    return subprocess.run(
        [ROOT / "deploy/package/make", programs, dist],
        env={**os.environ, "PATH": str(tools)},
        capture_output=True,
        text=True,
        timeout=900,
    )


def is_program(path):
    return path.is_file() and path.read_bytes().startswith(b"\x7fELF")


def check_libraries(installed, package, folder, more_depends=()):
    """Asks the loader, not the check that `make` runs."""
    depends = [choice[0] for choice in parse_dependencies(command_output("dpkg-deb", "--field", package, "Depends"))]
    command_output("dpkg-deb", "--extract", package, folder)
    if "coursegate" in depends:
        (main,) = package.parent.glob("coursegate_*.deb")
        return check_libraries(installed, main, folder, depends)
    brought = installed.files_after_install([*depends, *more_depends]) | set(map(str, folder.rglob("*.so.*")))
    programs = [path for path in (folder / "usr/lib/coursegate").iterdir() if is_program(path)]
    loaded = set(re.findall(r"=> (/\S+)", command_output("ldd", *programs)))
    lacking = sorted(path for path in loaded if os.path.realpath(path) not in brought)
    assert not lacking and loaded, f"{package.name}: of {len(loaded)} libraries its Depends do not bring {lacking}"


@pytest.fixture(scope="module")
def installed():
    return InstalledPackages()


@pytest.fixture(scope="module")
def work():
    with tempfile.TemporaryDirectory() as folder:  # pytest's own folders outlive the run, and packages are large
        yield pathlib.Path(folder)


def link_build_tools(installed, folder):
    folder.mkdir()
    build_files = installed.files_after_install(build_section())
    for tool in pathlib.Path("/usr/bin").iterdir():
        if os.path.realpath(tool) in build_files:
            (folder / tool.name).symlink_to(tool)
    (folder / "cpack").symlink_to(shutil.which("cpack"))
    return folder


@pytest.fixture(scope="module")
def dist(installed, work):
    """The folder with the packages."""
    built = build_packages(all_programs(), link_build_tools(installed, work / "tools"), work / "dist")
    assert built.returncode == 0, f"with the tools of [build] in deploy/local/packages:\n{built.stdout}{built.stderr}"
    return work / "dist"


def test_depends_bring_every_library_that_is_loaded(installed, work, dist):
    packages = list(dist.iterdir())
    assert len(packages) == 3
    with_programs = [package for package in packages if not package.name.endswith("_all.deb")]
    assert with_programs
    for package in with_programs:
        check_libraries(installed, package, work / package.name)


def test_no_package_is_made_without_dpkg_shlibdeps(installed, dist, tmp_path):
    before = {path: path.stat().st_mtime_ns for path in dist.iterdir()}
    tools = link_build_tools(installed, tmp_path / "tools")
    (tools / "dpkg-shlibdeps").unlink()
    small = tmp_path / "bin"  # one real program is enough here, and each costs seconds
    small.mkdir()
    for name in services.programs():
        (small / name).symlink_to("/usr/bin/true")
    (small / "coursegate-ctl").symlink_to(program("coursegate-ctl"))
    refused = build_packages(small, tools, dist)
    assert refused.returncode != 0
    assert "Depends lacks librabbitmq4" in refused.stderr
    assert {path: path.stat().st_mtime_ns for path in dist.iterdir()} == before, "a good package was replaced"
