"""What an operator omits or mistypes is filled in or reported."""
import re

import pytest

from support.free_courses import allow_access, enable_sign_in
from support.world import COURSE, ROOT, eventually
from visitor import Visitor

pytestmark = pytest.mark.modules()


def test_a_course_without_a_title_gets_the_one_from_stepik(world):
    world.start("sandbox")
    world.start("web-gateway")
    path = f"/v1/courses/{COURSE}"
    world.gateway("PUT", path, {"stepik_client_id": "sandbox-client", "stepik_client_secret": "sandbox-secret"})
    eventually(30, "the course has a title", lambda: world.gateway("GET", path)["title"])


def test_a_wrong_sign_in_secret_is_not_reported_as_a_timeout(world):
    enable_sign_in(world)
    world.start("sandbox")
    world.start("web-gateway", STEPIK_LOGIN_CLIENT_SECRET="a-mistyped-secret")
    ((stepik_id, _),) = world.enrol(1, accounts=False)
    student = Visitor(world.gateway_url)
    with pytest.raises(ConnectionError) as failure:
        allow_access(world, student, student.get("/login/stepik"), stepik_id)
    assert re.search("is not set up correctly|настроен неверно", failure.value.__cause__.read().decode())


def test_doctor_names_only_unknown_settings(world, tmp_path):
    settings = tmp_path / "coursegate.env"
    documented = re.findall(r"^\| `(\w+)` \|", (ROOT / "docs/reference/settings.md").read_text("utf-8"), re.M)
    assert "SMTP_URL" in documented
    others = "SMPT_URL=x\nADMIN_PORT_STEPIK_SYNC_2=1\nCANARY_SECONDS=9\nDEVICES_PER_TICKET=2\n"
    settings.write_text("".join(f"{name}=\n" for name in set(documented)) + others)
    report = world.ctl("doctor", check=False, env={"COURSEGATE_SETTINGS": str(settings)}).stdout
    assert re.findall(r"warning: unknown setting (\w+)", report) == ["DEVICES_PER_TICKET", "SMPT_URL"]
