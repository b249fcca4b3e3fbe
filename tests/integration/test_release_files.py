"""deploy/release builds what the docs name, and the workflow publishes all of it, but only for a pushed tag.
Docker and GitHub are simulated."""
import os
import re
import shutil

import pytest
import yaml

from support.external_commands import attempt, run
from support.world import ROOT

VERSION = "7.8.9"
PACKAGES = re.findall(r"(?m)^package=(\S+)", (ROOT / "deploy/package/make").read_text())
WORKFLOW = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())
STEPS = [step for job in WORKFLOW["jobs"].values() for step in job["steps"]]
FAKE_TOOL = rf"""#!/bin/bash
echo "$*" >>calls
[[ $* =~ DEBIAN_RELEASE=([0-9]+).*--output\ (.+)\ \. ]] || exit 0
mkdir "${{BASH_REMATCH[2]}}/packages" && cd "$_" || exit 1
for name in {" ".join(PACKAGES)}; do
  [[ $name == *-media ]] && processor=all || processor=amd64
  touch "${{name}}_{VERSION}+deb${{BASH_REMATCH[1]}}_$processor.deb"
done
"""


def run_with_fakes(tree, script):
    env = {"PATH": f"{tree}/bin:{os.defpath}", "GITHUB_REPOSITORY": "Owner/School", "GITHUB_REF_NAME": f"v{VERSION}"}
    run("bash", "-ec", script, cwd=tree, env=env)


@pytest.fixture(scope="module")
def tree(tmp_path_factory):
    """A repository in which deploy/release has run. Its Compose files are unpacked in `coursegate`."""
    tree = tmp_path_factory.mktemp("release")
    shutil.copytree(ROOT / "deploy", tree / "deploy")
    shutil.copy(ROOT / ".gitignore", tree)
    (tree / "CMakeLists.txt").write_text(f"project(coursegate VERSION {VERSION} LANGUAGES CXX)\n")
    (tree / "deploy/production/.env").write_text("SECRET_KEY=private\n")
    (tree / "bin").mkdir()
    for tool in (tree / "bin/docker", tree / "bin/gh"):
        tool.write_text(FAKE_TOOL)
        tool.chmod(0o755)
    run_with_fakes(tree, "git init; git add deploy; deploy/release; tar -xf dist/docker/coursegate-compose_*")
    return tree


def built_files(tree):
    return set((tree / "dist/SHA256SUMS").read_text().split()[1::2])


def built_images(tree):
    return set((tree / "dist/images").read_text().split())


def test_the_installation_page_lists_exactly_the_built_files(tree):
    listed = re.findall(r"(?m)^\| `(\S+VERSION\S+)` \|", (ROOT / "docs/operations/installation.md").read_text())
    names = {
        name.replace("VERSION", VERSION).replace("debN", debian) for name in listed for debian in ("deb12", "deb13")
    }
    assert names == built_files(tree)


def test_each_package_and_image_in_the_docs_is_built(tree):
    text = "".join(page.read_text() for page in [ROOT / "README.md", *ROOT.glob("docs/operations/*.md")])
    packages = set(re.findall(r"(coursegate[a-z-]*)_\S*\.deb", text))
    images = set(re.findall(r"(?<=-t )coursegate[a-z-]*|coursegate[a-z-]*(?=:\d+\.|_\S*\.image)", text))
    assert packages == set(PACKAGES)
    assert images == {image.split(":")[0] for image in built_images(tree)}


def test_the_compose_files_need_only_the_release(tree):
    deploy = tree / "coursegate/deploy"
    files = [*deploy.glob("production/*.yaml"), *deploy.glob("monitoring/*.yaml"), deploy / "production/write-env"]
    text = re.sub(r"(?m)^ *#.*", "", "".join(file.read_text() for file in files))
    images = set(re.findall(r"image:.*?(coursegate[\w:.-]*)", text))
    assert images == built_images(tree) - {f"coursegate-one-container:{VERSION}"}
    paths = re.findall(r"\.\./[\w./-]+", text)
    assert paths and [path for path in paths if not (deploy / "production" / path).exists()] == []
    assert set(re.findall(r"newTag: ([^}]*)", (deploy / "kubernetes/kustomization.yaml").read_text())) == {VERSION}
    assert not (deploy / "production/.env").exists()


def test_the_workflow_publishes_everything(tree):
    for step in STEPS:
        if re.search("docker push|gh release create", step.get("run", "")):
            run_with_fakes(tree, step["run"].replace("${{ github.token }}", "token"))
    calls = (tree / "calls").read_text().splitlines()
    assert {os.path.basename(word) for word in calls[-1].split()} >= built_files(tree) | {"SHA256SUMS"}
    for image in built_images(tree):
        address = image.replace("coursegate", "ghcr.io/owner/school")
        assert f"tag {image} {address}" in calls and f"push --all-tags {address.split(':')[0]}" in calls
        assert address in (tree / "notes.md").read_text()


def test_only_a_pushed_tag_publishes():
    """A run by hand can be on a tag, too. Without the guard, a step may use no action, and may only read releases."""
    assert "workflow_dispatch" in WORKFLOW[True]  # YAML reads the key `on` as true
    guard = "github.event_name == 'push' && github.ref_type == 'tag'"
    checkout, *others = [step for step in STEPS if step.get("if") != guard]
    assert checkout["with"] == {"persist-credentials": False}
    for step in others:
        assert "uses" not in step, step
        commands = re.sub(r"gh api --paginate \S+ --jq|gh release download", "", step["run"])
        assert not re.search(r"\b(gh|push|login|token|GH_TOKEN|secrets)\b", commands), step


@pytest.mark.parametrize(
    "kind, name, is_accepted", [("tag", f"v{VERSION}", True), ("tag", "v7.8.0", False), ("branch", "main", True)]
)
def test_the_workflow_checks_the_version_first(tree, kind, name, is_accepted):
    env = {"PATH": os.defpath, "GITHUB_REF_TYPE": kind, "GITHUB_REF_NAME": name, "GITHUB_ENV": os.devnull}
    assert (attempt("bash", "-ec", STEPS[1]["run"], cwd=tree, env=env).returncode == 0) == is_accepted
