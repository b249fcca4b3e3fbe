"""A school with the sandbox and a live show, for the SCHOOL_ATTACKS of attacks.py."""
import contextlib
import re
import uuid

from support.api_keys import create_api_keys
from support.attacks import Target
from support.box_office import buy
from support.check_in import add_entrance
from support.media import Encoder
from support.media_attacks import viewer_paths
from support.stage import add_live_show, ingest_url, live_school, token_of
from support.studio import Studio
from support.viewers import create_viewers
from support.world import COURSE, cookie_of, eventually


class AttackedSchool:
    """`cookies` are those of the students who do not attack."""

    def __init__(self, world, students):
        self.world, self.school = world, live_school(world)
        for daemon in ("rewards", "guest-list", "publisher"):
            world.start(daemon, APP_URL=world.gateway_url)
        world.attach_videos(self.school.lessons[:1])
        self.show = add_live_show(
            self.school, ticket_types=(("Free", "0", None),), is_online=False, venue="Main Street 1"
        )
        self.scanner_path = add_entrance(world, self.show, "Main entrance")
        invitation = world.gateway("POST", "/v1/guest-links", {"course_id": COURSE, "usage_limit": 1})
        self.invitation_path = invitation["url"].removeprefix(world.gateway_url)
        self.cookies = [cookie_of(world.visitor(self.school.enrol()["email"])) for _ in range(students)]
        design = {"courses": [COURSE], "signer": "Boris", "is_enabled": True}
        world.gateway("PUT", f"/v1/certificate-templates/{uuid.uuid4()}", design)
        self.school.finish(self.school.enrol("Anna", "Petrova"))
        share = "update rewards.certificates set shared_at = now() where state = 'issued' returning code"
        self.certificate_code = eventually(120, "a certificate is issued", lambda: world.sql(share))[0][0]

    @contextlib.contextmanager
    def streaming(self):
        with Encoder(ingest_url(self.school, self.show), size="160x90") as encoder:
            Studio(self.school, self.show).start()
            yield
            assert encoder.process.poll() is None, "an attack has cut off the encoder"

    def new_target(self):
        """With a new student and author, so that quotas used up by one attack do not weaken the next."""
        world, school = self.world, self.school
        student, author = school.enrol(), school.add_author(f"author-{uuid.uuid4().hex}@example.org")
        visitor = world.visitor(student["email"])
        buy(school, visitor, self.show)
        world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
        enrolled = "select 1 from learning.enrollments where stepik_user_id = %s"
        eventually(120, "the student is in the course", lambda: world.sql(enrolled, student["user"]))
        return Target(
            port=int(world.gateway_url.rsplit(":", 1)[1]),
            student_cookie=cookie_of(visitor),
            student_key=create_api_keys(world, student["id"], ["me"])[0],
            author_key=create_api_keys(world, author["id"], ["people", "grants", "sales"])[0],
            student_email=student["email"],
            course=COURSE,
            lesson=school.lessons[0],
            show=self.show["show_id"],
            ticket_code=re.search(r"/T/(\w+)", visitor.get("/tickets"))[1],
            certificate_code=self.certificate_code,
            scanner_path=self.scanner_path,
            invitation_path=self.invitation_path,
            rtmp_port=school.media.rtmp_port,
            edge_port=int(school.media.edge_url.rsplit(":", 1)[1]),
            media_paths=viewer_paths(school, self.show, token_of(visitor, self.show)),
        )

    def new_viewers(self):
        """Enough that none reaches the rate limit of a token. Call new_target() first, which buys a ticket."""
        viewers = create_viewers(self.school, self.show, 5)
        eventually(120, "the stream has a playlist", lambda: viewers[0].status() == 200)
        return viewers
