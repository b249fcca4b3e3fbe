"""Tells the lints which files are new or changed. Uncommitted and untracked files count."""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Release 1.0.0. ESLint and the type checkers skip its files.
EXEMPT_COMMIT = "46f6d525c"


def git(*arguments, env=None):
    result = subprocess.run(
        ["git", "-c", "core.quotePath=false", *arguments], cwd=ROOT, env=env, stdout=subprocess.PIPE, text=True
    )
    if result.returncode != 0:
        sys.exit(f"`git {' '.join(arguments)}` failed. This lint needs a Git clone with its whole history.")
    return result.stdout.splitlines()


def is_test(path):
    return "tests" in path.split("/")[:-1]


def all_files():
    return sorted(path for path in set(git("ls-files", "-co", "--exclude-standard")) if (ROOT / path).is_file())


def differences(commit):
    """How the working tree differs from `commit`: [status, path], or [status, old path, path] for a move."""
    # Git sees a move to an untracked file only if the index lists that file, so a copy of the index does.
    with tempfile.TemporaryDirectory() as folder:
        index = shutil.copy2(ROOT / git("rev-parse", "--git-path", "index")[0], folder)
        env = {**os.environ, "GIT_INDEX_FILE": index}
        git("add", "--intent-to-add", "--ignore-removal", ".", env=env)
        return [line.split("\t") for line in git("diff", "--name-status", "-M", "-l0", commit, "--", env=env)]


def changed_files(commit):
    """The files that were added or edited since `commit`. A pure move is no change."""
    return [paths[-1] for status, *paths in differences(commit) if status not in ("D", "R100")]


def new_files(suffixes, interpreter):
    """The files of one language that EXEMPT_COMMIT does not have, under this name or another."""
    old = set(git("ls-tree", "-r", "--name-only", EXEMPT_COMMIT))
    # Each commit's moves are followed, because later edits can leave a file with little likeness to its first form.
    log = git("log", "--reverse", "--topo-order", "--format=", "--name-status", "-M", "-l0", f"{EXEMPT_COMMIT}..")
    for status, *paths in [line.split("\t") for line in log] + differences("HEAD") + differences(EXEMPT_COMMIT):
        if status.startswith("R") and paths[0] in old:
            old.remove(paths[0])
            old.add(paths[1])

    def is_script(path):
        with open(ROOT / path, errors="replace") as file:
            return re.match(f"#!.*{interpreter}", file.readline(200))

    return [path for path in all_files() if path not in old and (path.endswith(suffixes) or is_script(path))]


def npm_tool(name):
    path = ROOT / "tests/lint/node_modules/.bin" / name
    if not path.exists():
        sys.exit(f"{name} is missing. Install it with: npm ci --prefix tests/lint")
    return path
