"""Each kind of person gets in by each entrance and sign-in method, and ends with one account on the wanted page.
Merges without two fresh proofs do not happen, forwarded links give nothing away, and videos follow the Stepik account."""
import concurrent.futures
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest

from support import box_office
from support.entrances import open_entrances
from support.person import Person
from support.tickets import create_transfer_link, find_notifications
from support.world import COURSE, eventually, wait

pytestmark = pytest.mark.modules("billing", "box-office", "guest-list")


@pytest.fixture(scope="module")
def school():
    with open_entrances("entrances") as opened:
        yield opened


def profile_link_to_bot(person):
    person.open("/profile/identities")
    person.press(person.form("/profile/identities/telegram/bot"))
    return person.find("Open in Telegram").target


def link_telegram(person):
    person.open(profile_link_to_bot(person))
    person.press(person.find("Yes, this is me"))


def merge_from_profile(person, email):
    person.method, person.email = "email", email
    person.open("/profile/merge")
    person.press(person.find("Sign in to my other account"))
    person.press(person.go_to_button("Merge accounts"))


def watch_by_lesson_link(school, person):
    person.open(school.lesson_link)
    person.go_until(lambda p: p.sees_video(school.earned))


# ---- Kinds of people: what happened before they came ----


def new(school, person, uses_telegram):
    pass


def matched_by_email(school, person, uses_telegram, **known):
    known |= {"email": person.email, "boom_code": str(person.stepik_id), "phone": f"+{person.phone_number}"}
    school.world.gateway("POST", "/v1/users", {**known, "locale": "en"})


def imported(school, person, uses_telegram):
    matched_by_email(school, person, uses_telegram, stepik_user_id=person.stepik_id)


def has_bought(school, person, uses_telegram):
    needs_password = person.method == "password"
    person.sign_in("email")
    school.buy(person, school.bought)
    if needs_password:
        person.set_password()


def has_another_account(school, person, uses_telegram):
    """The progress is in one account. The purchase is in the account of the identity that the person comes with."""
    method = person.method
    person.sign_in("stepik")
    if method == "stepik" and not uses_telegram:
        school.buy(person, school.bought)
        return
    person.method, person.email = method, person.other_email
    has_bought(school, person, uses_telegram)
    if uses_telegram and method in ("stepik", "telegram"):
        link_telegram(person)


# ---- Entrances: each ends on the page that the person wanted ----


def site(school, person):
    person.open("/library")
    person.go_until(lambda p: p.path == "/library")


def lesson_link(school, person):
    watch_by_lesson_link(school, person)


def bot(school, person):
    person.say("/start")
    person.go_until(Person.sees_video)


def mini_app(school, person):
    person.open_app()
    person.go_until(Person.sees_video)


def checkout(school, person):
    product = school.products[school.on_sale]
    person.open(product)
    person.go_until(lambda p: p.form(f"{product}/order"))
    school.buy(person, school.on_sale)


def invitation(school, person):
    person.open(school.invitation)
    person.press(person.go_to_button("Accept invitation"))
    assert person.status == 200


def ticket(school, person):
    friend = box_office.add_person(school)
    (person.ticket,) = box_office.buy(school, friend, school.show)
    person.open(create_transfer_link(friend, person.ticket))
    person.go_until(lambda p: p.path.startswith("/tickets"))
    person.ticket_page = person.url


ADDED_BY_STAFF, BUYERS = (imported, matched_by_email), (has_bought, has_another_account)
EVERYBODY = (new, *ADDED_BY_STAFF, *BUYERS)
# Who can use each method. Google needs an OpenID provider, and is in tests/e2e/test_identities.py.
METHODS = {
    "stepik": EVERYBODY,
    "email": EVERYBODY,
    "telegram": EVERYBODY,
    "email_in_chat": EVERYBODY,
    "password": BUYERS,
    "access_code": ADDED_BY_STAFF,
    "phone": ADDED_BY_STAFF,
}
ON_SITE = ("stepik", "email", "telegram", "password", "access_code")
IN_TELEGRAM = ("stepik", "email", "email_in_chat", "password", "access_code", "phone")
ENTRANCES = {
    site: ON_SITE,
    lesson_link: ON_SITE,
    bot: IN_TELEGRAM,
    mini_app: IN_TELEGRAM,
    checkout: ON_SITE,
    invitation: ON_SITE,
    ticket: ON_SITE,
}


def enter(school, entrance, method, kind):
    person, is_in_telegram = school.person(), entrance in (bot, mini_app)
    person.method = method
    kind(school, person, is_in_telegram or method == "telegram")
    person.method, person.trail = method, []
    person.new_browser()

    entrance(school, person)
    # Not every entrance needs Stepik. The passed lesson does.
    if is_in_telegram:
        person.open_app(f"/lessons/{school.earned}")
        person.go_until(lambda p: p.place == "app" and p.sees_video(school.earned))
    else:
        if entrance is invitation:  # a guest sees every video, and is not asked
            person.open("/connect/stepik?next=/library")
            person.go_until(lambda p: p.path == "/library")
        watch_by_lesson_link(school, person)

    accounts = school.accounts_of(person)
    assert len(accounts) == 1, f"{len(accounts)} accounts after {person.trail}"
    assert sum("Merge accounts" in tap for tap in person.trail) <= 1, person.trail
    videos = {checkout: [school.on_sale], invitation: [school.bought, school.on_sale]}.get(entrance, [])
    school.await_videos(accounts[0], school.earned, *videos, *[school.bought] * (kind in BUYERS))
    if entrance is ticket:
        eventually(30, "the ticket is in that account", lambda: person.open(person.ticket_page) or person.status == 200)


@pytest.mark.parametrize(
    "entrance",
    [
        one if one in (lesson_link, mini_app) else pytest.param(one, marks=pytest.mark.long("scenarios"))
        for one in ENTRANCES
    ],
)
def test_everybody_ends_with_one_account_on_the_wanted_page(school, entrance):
    cases = [(method, kind) for method in ENTRANCES[entrance] for kind in METHODS[method]]
    with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:  # people mostly wait for emails and the bot
        results = {
            (method, kind.__name__): pool.submit(enter, school, entrance, method, kind) for method, kind in cases
        }
    if failures := [f"{case}: {result.exception()!r}" for case, result in results.items() if result.exception()]:
        pytest.fail("\n".join(failures), pytrace=False)


@pytest.mark.parametrize("has_chosen", [False, True])
def test_a_sign_in_keeps_the_bots_language_unless_the_account_has_chosen_one(school, has_chosen):
    person = school.person()
    if has_chosen:
        imported(school, person, True)
    person.say("/start")
    back = person.go_to_button("Return to Telegram")
    person.say("/lang")
    person.press(person.find("Українська"))
    person.press(back)
    locale = school.world.sql("select locale from accounts.users where telegram_id = %s", person.phone.id)
    assert locale == [("en" if has_chosen else "uk",)]


def test_a_sign_in_keeps_the_settings_from_the_mini_app(school):
    person = school.person()
    person.open_app()
    school.world.sql(
        "update accounts.users set quiet_from = '21:15', quiet_to = '07:00' where telegram_id = %s", person.phone.id
    )
    bot(school, person)
    quiet = school.world.sql("select quiet_from::text from accounts.users where telegram_id = %s", person.phone.id)
    assert quiet == [("21:15:00",)]


def test_the_bot_takes_a_corrected_address_and_resends_its_code(school):
    person = school.person()
    person.say("/link")
    by_email = person.find("Get a code by email")
    person.press(by_email)
    person.say(person.other_email)
    person.say(person.email)
    assert "on its way" in person.text
    person._mailed_code()
    person.press(person.find("Resend code"))
    code = person._mailed_code()
    person.say("/link")
    person.press(by_email)
    person.say(code)
    assert "Your account is linked" in person.text


def test_the_greeting_leads_with_stepik(school):
    person = school.person()
    person.say("/start")
    assert person.controls[0].label == "Sign in with Stepik"


@pytest.mark.parametrize("has_account", [False, True], ids=["new", "has_another_account"])
def test_a_purchase_with_stars_and_the_progress_end_in_one_account(school, has_account):
    person = school.person()
    if has_account:
        person.sign_in("stepik")
        person.new_browser()
    school.buy_with_stars(person, school.bought)
    school.await_videos(school.accounts_of(person)[-1], school.bought)
    person.open_app()
    person.press(person.find("Connect Stepik"))
    person.go_until(Person.sees_video)
    (account,) = school.accounts_of(person)
    school.await_videos(account, school.earned, school.bought)


# ---- Merges that must not happen. The browser is signed in to `account`. ----


def no_obstacle(school, person, account):
    pass


def role(school, person, account):
    school.world.gateway("PUT", f"/v1/users/{account}/roles", {"role": "author", "course_id": COURSE})


def different_stepik_id(school, person, account):
    query = "update accounts.users set stepik_user_id = %s, stepik_verified_at = now() where id = %s"
    school.world.sql(query, school.person().stepik_id, account)


def staff_link(school, person, account):
    person.visitor = school.world.visitor(person.email)


def staff_code(school, person, account):
    school.world.sql("update accounts.sessions set signed_in_by = 'code' where user_id = %s", account)


def stale_sign_in(school, person, account):
    school.world.sql("update accounts.sessions set created_at = now() - interval '11 min' where user_id = %s", account)


@pytest.mark.parametrize("place", ["site", "bot"])
@pytest.mark.parametrize("obstacle", [no_obstacle, role, different_stepik_id, staff_link, staff_code, stale_sign_in])
def test_only_two_fresh_sign_ins_of_one_student_merge(school, obstacle, place):
    person = school.person()
    if place == "bot":
        person.say("/link")
        connect_telegram = person.find("Sign in on the site").target
    person.sign_in("stepik")
    if place == "bot":
        link_telegram(person)
    person.sign_in("email", person.other_email)
    obstacle(school, person, school.accounts_of(person)[1])

    if place == "bot":
        person.open(connect_telegram)
    else:
        person.open("/profile")
        person.open("/profile/identities/stepik/link", {"csrf": person.form("/profile").fields["csrf"]})
    if person.path == "/oauth2/authorize/":
        person.consent_on_stepik()
    while button := person.find("Return to Telegram", "Yes, this is me", "Merge accounts"):
        person.press(button)
    assert len(school.accounts_of(person)) == (1 if obstacle is no_obstacle else 2), person.text


# ---- Links that an attacker forwards ----


def bots_link(school, attacker):
    attacker.say("/start")
    return attacker.find("Sign in with Stepik").target


def mini_apps_link(school, attacker):
    attacker.open_app()
    return attacker.app["connect_stepik"]


def return_link(school, attacker):
    attacker.say("/start")
    return attacker.go_to_button("Return to Telegram").target


def profiles_link(school, attacker):
    attacker.sign_in("stepik")
    return profile_link_to_bot(attacker)


def consent_page(school, attacker):
    attacker.sign_in("email", attacker.other_email)
    attacker.open("/connect/stepik")
    attacker.press(attacker.find("Continue on Stepik"))
    return attacker.url


def oauth_callback(school, attacker):
    consent_page(school, attacker)
    return attacker.consent_on_stepik(stop_at="/callback")


def merge_page(school, attacker):
    attacker.sign_in("stepik")
    consent_page(school, attacker)
    attacker.go_to_button("Merge accounts")
    return attacker.url


@pytest.mark.parametrize("has_telegram", [False, True], ids=["without_telegram", "with_telegram"])
@pytest.mark.parametrize(
    "link", [bots_link, mini_apps_link, return_link, profiles_link, consent_page, oauth_callback, merge_page]
)
def test_a_forwarded_link_gives_the_attacker_nothing(school, link, has_telegram):
    attacker, victim = school.person(), school.person()
    victim.sign_in("stepik")
    if has_telegram:
        link_telegram(victim)
    (account,) = school.accounts_of(victim)
    identities = "select email, stepik_user_id, telegram_id, deleted_at from accounts.users where id = %s"
    before = school.world.sql(identities, account)

    victim.open(link(school, attacker))
    victim.confirm_everything()
    attacker.confirm_everything()

    assert school.world.sql(identities, account) == before
    assert account not in school.accounts_of(attacker)
    for person in (attacker, victim):
        assert (victim.email in person.visitor.get("/profile")) == (person is victim)


@pytest.mark.parametrize("then", ["stays_in_the_bot", "signs_in_with_telegram", "links_telegram"])
def test_a_victim_who_was_lured_into_the_attackers_account_does_not_merge_the_attacker_in(school, then):
    attacker, victim = school.person(), school.person()
    attacker.sign_in("email", attacker.other_email)
    victim.sign_in("stepik")
    victim.open(profile_link_to_bot(attacker))
    victim.press(victim.find("Yes, this is me"))
    if then == "signs_in_with_telegram":
        victim.sign_in("telegram")
        victim.open(school.lesson_link)
    elif then == "links_telegram":
        victim.open(f"/login/add-method?method=telegram&next={school.lesson_link}")
        victim.press(victim.find("Link Telegram"))
    victim.go_until(lambda p: p.sees_video(school.earned))
    assert len(school.accounts_of(victim)) == 1

    attacker.open("/profile")
    assert attacker.path == "/login"
    attacker.sign_in("email")
    assert school.accounts_of(attacker) != school.accounts_of(victim)


def test_stepiks_code_works_only_in_the_browser_that_asked_for_it(school):
    attacker, victim = school.person(), school.person()
    callbacks = []
    for person in (attacker, victim):
        person.open("/login/stepik")
        callbacks.append(dict(parse_qsl(urlsplit(person.consent_on_stepik(stop_at="/callback")).query)))
    attacker.open("/login/stepik/callback?" + urlencode(callbacks[0] | {"code": callbacks[1]["code"]}))
    assert attacker.status == 403 and not school.accounts_of(victim)


def test_no_stepik_token_is_kept_where_every_course_has_a_gradebook(school):
    school.person().sign_in("stepik")
    assert not school.world.sql("select 1 from accounts.v_stepik_connections")


def test_matching_by_email_does_not_undo_unlinking(school):
    person = school.person()
    person.sign_in("stepik")
    person.visitor.send("/profile/identities", "/profile/identities/stepik/unlink")
    match = "select 1 from learning.v_email_lookups where stepik_user_id = %s"
    eventually(90, "the match", lambda: school.world.sql(match, person.stepik_id))
    wait(3)  # an ignored match leaves no trace
    assert not school.world.sql("select 1 from accounts.users where stepik_user_id = %s", person.stepik_id)


def try_stepik(person):
    person.open("/login/stepik")
    person.consent_on_stepik()


def test_replacing_stepik_warns_of_the_old_email_and_tells_the_old_stepik_account(school):
    person, other = school.person(), school.person()
    other.sign_in("stepik")
    person.visitor = other.visitor
    person.open("/profile/identities?next=/library")
    assert "stay unlocked until" in person.text
    person.press(person.find("Link the other account"))
    person.consent_on_stepik()
    assert "has not changed" in person.text and other.email in person.text and person.find("Change email")
    assert person.find("Continue").target == "/library"

    other.new_browser()
    try_stepik(other)
    assert "linked to a different Stepik account" in other.text and "once with" not in other.text
    assert other.find("Send code") and other.find("Create a new account")


def test_the_duplicate_prompt_does_not_loop_and_ends_with_the_account(school):
    person, other = school.person(), school.person()
    person.sign_in("stepik")
    other.visitor = person.visitor
    try_stepik(other)
    assert "different Stepik account before" in other.text and not other.find("Sign in with Stepik")
    person.visitor.send("/profile", "/profile/delete", email=person.email)
    try_stepik(person)
    assert person.path == "/dashboard"


# ---- Videos follow the Stepik account ----


def earn_and_unlink(school, person):
    """Returns the account, which keeps the earned video."""
    person.sign_in("email", person.other_email)
    watch_by_lesson_link(school, person)
    person.visitor.send("/profile/identities", "/profile/identities/stepik/unlink")
    (account,) = school.accounts_of(person)
    assert school.world.sql("select stepik_user_id from accounts.users where id = %s", account) == [(None,)]
    return account


@pytest.mark.parametrize("is_merged", [False, True], ids=["unlinked", "merged_into_a_friends_account"])
def test_earned_videos_move_while_purchases_and_manual_grants_stay(school, is_merged):
    person, friend = school.person(), school.person()
    friend.sign_in("email", friend.other_email)  # the older account stays in a merge
    account = earn_and_unlink(school, person)
    school.buy(person, school.bought)
    grant = {"user": account, "course": COURSE, "lesson": school.on_sale, "reason": "a prize"}
    school.world.gateway("POST", "/v1/grants", grant)
    school.await_videos(account, school.earned, school.bought, school.on_sale)
    if is_merged:
        person.sign_in("email")  # a sign-in from before the unlinking no longer counts
        merge_from_profile(person, friend.email)
        (account,) = school.accounts_of(friend)
        school.await_videos(account, school.earned, school.bought, school.on_sale)

    person.sign_in("email", f"third.{person.stepik_email}")
    watch_by_lesson_link(school, person)

    school.await_videos(account, school.bought, school.on_sale)
    eventually(
        30, "the notification", lambda: account in [n[0] for n in find_notifications(school.world, "%stepik-moved/%")]
    )


def test_a_student_who_unlinks_and_leaves_is_listed_as_having_left(school):
    person = school.person()
    account = earn_and_unlink(school, person)
    school.world.control("PUT", f"/students/{person.stepik_id}", {"enrolled": False})
    eventually(
        30,
        "the list has the account",
        lambda: account in str(school.world.gateway("GET", f"/v1/courses/{COURSE}/former-students")),
    )


def test_the_shop_leads_a_second_account_to_what_was_bought_in_telegram(school):
    person, product = school.person(), school.products[school.bought]
    has_another_account(school, person, True)
    person.new_browser()
    person.sign_in("stepik")
    person.open(product)
    assert "Already bought in Telegram?" in person.text
    person.press(person.find("Bring your purchases here"))
    person.press(person.find("Link Telegram with the bot"))
    person.press(person.find("Open in Telegram"))
    person.press(person.find("Merge my accounts"))
    person.press(person.go_to_button("Yes, this is me"))
    eventually(30, "the product is owned", lambda: person.open(product) or "Purchased" in person.text)
    person.open("/purchases")
    assert person.status == 200 and "Already bought in Telegram?" not in person.text


def test_a_sign_in_may_begin_on_a_second_host_name(school):
    person = school.person()
    person.open(school.world.gateway_url.replace("127.0.0.1", "localhost") + "/login/stepik?next=/library")
    person.go_until(lambda p: p.path == "/library" or p.status >= 400)
    assert person.url == f"{school.world.gateway_url}/library", person.text


def test_a_person_who_declines_the_merge_stays_in_their_account(school):
    person = school.person()
    merge_page(school, person)
    person.press(person.find("Keep unchanged"))
    person.open("/profile")
    assert person.other_email in person.text and len(school.accounts_of(person)) == 2


def test_no_merge_is_offered_after_a_forwarded_sign_in_link(school):
    attacker, victim = school.person(), school.person()
    attacker.sign_in("email", attacker.other_email)
    attacker.open(profile_link_to_bot(attacker))
    attacker.press(attacker.find("Yes, this is me"))
    attacker.say("/site")
    victim.sign_in("stepik")
    victim.open(attacker.find("Open website").target + "&next=/connect/stepik")
    victim.press(victim.form("/login/link"))
    victim.confirm_everything()
    assert victim.status == 409 and "Merge accounts" not in str(victim.trail), victim.trail
