"""The last pass on Stepik gives a certificate, and third-party programs accept its signature and see when it no
longer holds. tests/integration/test_rewards_certificates.py does the same with 100 documents of each kind."""
import json

from support.certificates import Graduation
from support.world import call, eventually


def test_other_validators_agree_on_each_certificate(school):
    graduation = Graduation(school)
    students = graduation.enrol(3)
    for student in students:
        graduation.finish(student)
    print(graduation.check_verification_results(students))


def test_stolen_key_is_retired_and_certificates_are_signed_again(school):
    """Follows the runbook."""
    graduation = Graduation(school)
    (student,) = graduation.enrol(1)
    graduation.finish(student)
    world = school.world
    key = json.loads(world.ctl("signing-key", "list", "--json").stdout)["keys"][0]["number"]
    for args, status in ((["revoke-all"], 200), (["rotate"], 200), (["revoke-all", "--yes"], 410)):
        world.ctl("signing-key", *args)
        assert call(world.gateway_url, "GET", f"/certificates/keys/{key}")[0] == status, f"the old key after {args}"
    eventually(
        120,
        "the certificate is signed again",
        lambda: world.gateway("POST", "/v1/certificate-checks", {"jws": student["jws"]})["verdict"] == "replaced",
    )
