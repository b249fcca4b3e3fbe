"""The last pass on Stepik gives a certificate, and other people's programs accept its signature and see when it no longer holds.
tests/integration/long/rewards_issuing does the same with 100 papers of each kind."""
from certificates import Graduation


def check(school):
    graduation = Graduation(school)
    students = graduation.enrol(3)
    for student in students:
        graduation.finish(student)
    print(graduation.tell_papers_apart(students))
