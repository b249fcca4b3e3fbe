"""Students who are one lesson short of a certificate, and checks of what is issued to them."""
import base64
import json
import pathlib
import subprocess
import tempfile
import time

from support.world import COURSE, ROOT, Failed, call, eventually

VERDICTS = ("genuine", "forged", "edited", "revoked", "replaced")


def expect(actual, expected, description):
    if actual != expected:
        raise Failed(f"{description}: {actual!r}, and not {expected!r}")


def base64url_encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def base64url_decode(part):
    return base64.urlsafe_b64decode(part + "==")


def openssl(*args, stdin=None):
    return subprocess.run(["openssl", *args], input=stdin, capture_output=True)


class Graduation:
    def __init__(self, school):
        self.school, self.world = school, school.world
        self.design = self.world.sql(
            "insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_enabled, since) values"
            " (gen_random_uuid(), %s, 'ru', 'Python с нуля', 'за прохождение курса', 'Клара Орлова', 'Автор', true, now())"
            " returning template_id::text",
            [COURSE],
        )[0][0]

    def enrol(self, count):
        """All lessons but the last are inserted as passed; the last one goes the whole way from Stepik."""
        students = [self.school.enrol("Анна", "Петрова") for _ in range(count)]
        self.world.sql(
            "insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,"
            " missing_steps, latest_passed_at, seen_at, backfill) select %s, s, l, true, 1, 1, '{}', now(), now(), false"
            " from unnest(%s::bigint[]) s, unnest(%s::bigint[]) l on conflict (course_id, stepik_user_id, lesson_id)"
            " do update set passed = true",
            COURSE,
            [s["user"] for s in students],
            self.school.lessons[:-1],
        )
        return students

    def pass_last_lesson(self, student):
        self.world.pass_lesson(student["user"], self.school.lessons[-1])

    def finish(self, student):
        """Stores the certificate's id, code and file in `student`. Returns the seconds from the pass being seen to
        the holder's page."""
        browser = self.world.visitor(student["email"])
        self.pass_last_lesson(student)
        self.world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
        student["certificate"], student["code"] = eventually(
            60,
            "the certificate is issued",
            lambda: self.world.sql(
                "select certificate_id::text, code from rewards.certificates where template_id = %s and user_id = %s and state = 'issued'",
                self.design,
                student["id"],
            ),
            every=0.01,
        )[0]
        expect("Анна Петрова" in browser.get(f"/certificates/{student['code']}"), True, "the page has the name")
        shown_at = time.time()
        student["jws"] = browser.get(f"/certificates/{student['code']}/credential.jws")
        return (
            shown_at
            - self.world.sql(
                "select date_part('epoch', max(seen_at)) from learning.v_lesson_state where stepik_user_id = %s",
                student["user"],
            )[0][0]
        )

    def count_events(self, event):
        """Returns the number of feed events for this template, and of distinct certificates in them."""
        return self.world.sql(
            "select count(*), count(distinct event #>> '{data,certificate_id}') from accounts.v_event_log"
            " where event ->> 'type' = %s and event #>> '{data,template_id}' = %s",
            event,
            self.design,
        )[0]

    def check_with_openssl(self, certificates):
        """Returns each credential signed by a forger's key."""
        with tempfile.TemporaryDirectory() as name:
            key, signature, forger = (pathlib.Path(name) / file for file in ("key.pem", "signature", "forger.pem"))
            key.write_text(self.world.gateway("GET", "/v1/certificate-keys")["keys"][0]["pem"])
            openssl("genrsa", "-out", forger, "2048").check_returncode()
            forged = []
            for jws in certificates:
                signed, tail = jws.rsplit(".", 1)
                signature.write_bytes(base64url_decode(tail))
                expect(
                    openssl("dgst", "-sha256", "-verify", key, "-signature", signature, stdin=signed.encode()).stdout,
                    b"Verified OK\n",
                    "openssl",
                )
                forged.append(
                    signed
                    + "."
                    + base64url_encode(openssl("dgst", "-sha256", "-sign", forger, stdin=signed.encode()).stdout)
                )
        return forged

    def check_verification_results(self, students):
        """A third of the students keep their certificates, a third lose them, a third get another name. The site and
        a validator made of third-party libraries must both classify each credential correctly."""
        count, files = len(students) // 3, [s["jws"] for s in students]
        for student in students[count : 2 * count]:
            self.world.gateway("POST", f"/v1/certificates/{student['certificate']}/revoke", {"reason": "Списано"})
        for student in students[2 * count :]:
            self.world.gateway("PUT", f"/v1/certificates/{student['certificate']}/name", {"name": "Анна Сидорова"})
        edited = [
            ".".join(
                (
                    header,
                    base64url_encode(base64url_decode(payload).replace("Анна".encode(), "Вера".encode())),
                    signature,
                )
            )
            for header, payload, signature in (jws.split(".") for jws in files[:count])
        ]
        certificates = dict(
            zip(
                VERDICTS,
                (
                    files[:count],
                    self.check_with_openssl(files)[:count],
                    edited,
                    files[count : 2 * count],
                    files[2 * count :],
                ),
            )
        )
        done = subprocess.run(
            ["node", ROOT / "tests/e2e/badge_validator.mjs"],
            input=json.dumps(certificates),
            capture_output=True,
            text=True,
        )
        expect(done.returncode, 0, f"the validator's exit status ({done.stderr})")
        for kind, theirs in json.loads(done.stdout).items():
            wanted = ["forged" if kind == "edited" else kind] * count
            expect(theirs, wanted, f"the validator's verdicts on {kind} credentials")
            ours = [
                self.world.gateway("POST", "/v1/certificate-checks", {"jws": jws})["verdict"]
                for jws in certificates[kind]
            ]
            expect(ours, wanted, f"the site's verdicts on {kind} credentials")
        expect(
            call(self.world.gateway_url, "GET", f"/certificates/{students[0]['code']}/credential.jws")[0],
            404,
            "a file that is not shared",
        )
        eventually(
            30,
            "each certificate is announced once",
            lambda: (self.count_events("certificate_issued"), self.count_events("certificate_revoked"))
            == ((3 * count,) * 2, (count,) * 2),
        )
        return f"{count} each of {', '.join(VERDICTS)} credentials are classified correctly; jose and openssl accept all {len(files)} signatures"
