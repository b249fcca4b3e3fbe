"""The last pass on Stepik gives a certificate, and other people's programs accept its signature and see when it no longer holds.
tests/integration/long/rewards_issuing does the same with 100 papers of each kind."""
import json

from support.certificates import Graduation, expect
from support.world import call, eventually


def check(school):
    graduation = Graduation(school)
    students = graduation.enrol(3)
    for student in students:
        graduation.finish(student)
    print(graduation.tell_papers_apart(students))

    # The runbook's way after a theft.
    world = school.world
    key = json.loads(world.ctl("signing-key", "list", "--json").stdout)["keys"][0]["number"]
    for words, status in ((["stolen"], 200), (["new"], 200), (["stolen", "--yes"], 410)):
        world.ctl("signing-key", *words)
        expect(call(world.gateway_url, "GET", f"/certificates/keys/{key}")[0], status, f"the old key after {words}")
    eventually(
        120,
        "the certificate is signed anew",
        lambda: world.gateway("POST", "/v1/certificate-checks", {"jws": students[0]["jws"]})["verdict"] == "replaced",
    )
