#include "sample_course.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("after_days returns its unlock date, so that a recheck is scheduled")
{
    world w;
    w.course.add_rule("lesson", 13, courses::rule_kind::after_days, 5);
    const auto day = w.done.enrolled->joined_at + 120h;
    CHECK(w.decision_for(13).opens_at == day);
    CHECK(w.decision_for(13).detail.find(base::to_iso8601(day)) != std::string::npos);
    CHECK(w.decision_for(21).opens_at == day); // dependent lessons unlock at the same time
}

TEST_CASE("a manual lock reports its actor and reason")
{
    world w;
    w.manual[12] = make_manual_decision(false);
    CHECK(w.decision_for(12).detail == "revoked by anna: because");
}

TEST_CASE("a purchased grant names its entitling slice, and ends only with that entitlement")
{
    world w;
    w.done.entitlements = {gift_entitlement(12, t0 + 1h), gift_entitlement(12)};
    w.done.entitlements[1].slice = "shop"; // lasts longer
    const auto d = w.decision_for(12);
    CHECK(d.detail == "unlocked by shop: 17");
    REQUIRE(d.grants.size() == 1);
    CHECK(d.grants[0].cause == grant_cause::entitled);
    CHECK(d.grants[0].entitled_by == "shop");
    CHECK(d.grants[0].priority == call_priority::fresh);

    w.done.entitlements.clear();
    w.held[12] = {true, t0 - 1h, false, true};
    CHECK(w.decision_for(12).has_lost_access);
    CHECK(w.decision_for(12).detail ==
          "The entitlement that granted access has ended. Unlocks when all tasks in the lesson are passed "
          "on Stepik.");
    w.held[12].is_bought = false; // reset
    CHECK(w.decision_for(12).detail == "Unlocks when all tasks in the lesson are passed on Stepik.");
    pass_lesson(w, 12);
    CHECK_FALSE(w.decision_for(12).grants.at(0).entitled_by);
    CHECK_FALSE(w.decision_for(12).has_lost_access);
}

TEST_CASE("a closure outweighs passes, purchases and manual grants, but locks and lapses still revoke")
{
    world w;
    w.done.closed_at = t0;
    pass_lesson(w, 12);
    w.done.entitlements = {gift_entitlement(12)};
    w.manual[12] = make_manual_decision(true);
    CHECK(w.decision_for(12).reason == reason::course_closed);
    CHECK(w.decision_for(12).grants.empty());
    w.manual[12] = make_manual_decision(false);
    CHECK(w.decision_for(12).reason == reason::locked_manually);
    w.held[13] = {true, t0 - 1h, false, true};
    CHECK(w.decision_for(13).has_lost_access);
}

TEST_CASE("in a paid course a pass keeps its timestamps, and its grant ends with the purchase")
{
    world w;
    require_purchase_since(w);
    w.done.entitlements = {purchase_entitlement(0)}; // two hours ago
    pass_lesson(w, 12);
    auto d = w.decision_for(12);
    REQUIRE(d.grants.size() == 1);
    CHECK(d.grants[0].cause == grant_cause::on_pass);
    CHECK(d.grants[0].entitled_by == "shop");
    CHECK(d.grants[0].seen_at == t0 - 1h);

    pass_lesson(w, 12, t0 - 3h); // and waited for the purchase, not for us
    d = w.decision_for(12);
    CHECK_FALSE(d.grants.at(0).seen_at);
    CHECK(d.grants.at(0).priority == call_priority::fresh);

    w.manual[12] = make_manual_decision(true); // lasts longer
    CHECK_FALSE(w.decision_for(12).grants.at(0).entitled_by);

    w.manual.clear();
    w.done.entitlements.clear();
    w.held[12] = {true, t0 - 1h, false, true};
    CHECK(w.decision_for(12).has_lost_access);
    CHECK(w.decision_for(12).reason == reason::purchase_required);
}

TEST_CASE("a lesson has one grant per subscription, however many parts it has")
{
    world w;
    pass_lesson(w, 12);
    w.course.media.erase(12);
    w.course.add_part(12, "PARTONE1");
    w.course.add_part(12, "PARTTWO2", "SUB");
    w.course.add_part(12, "PARTTHR3", "OTHER");
    w.course.media_first_seen[{12, "OTHER"}] = t0 - 1000h;
    const auto d = w.decision_for(12);
    REQUIRE(d.grants.size() == 2);
    CHECK(d.grants[0].subscription_code == "SUB");
    CHECK(d.grants[0].boom_media == "PARTONE1");
    CHECK(d.grants[1].subscription_code == "OTHER");
    CHECK(d.grants[1].boom_media == "PARTTHR3");
}

TEST_CASE("a new pass has fresh priority and keeps its timestamps")
{
    world w;
    pass_lesson(w, 12);
    const auto d = w.decision_for(12);
    REQUIRE(d.grants.size() == 1);
    CHECK(d.grants[0].priority == call_priority::fresh);
    CHECK(d.grants[0].cause == grant_cause::on_pass);
    CHECK(d.grants[0].seen_at == t0 - 1h);
}

TEST_CASE("backfill: found by the first sweep, or older than the account or the video")
{
    const auto priority_of = [](const world& w, std::int64_t id) {
        const auto d = w.decision_for(id);
        REQUIRE(d.grants.size() == 1);
        CHECK((d.grants[0].priority == call_priority::backfill) ==
              (d.grants[0].cause == grant_cause::backfill));
        return d.grants[0].priority;
    };
    world w;
    w.done.passed[12] = passed_at(t0 - 1h, true);
    CHECK(priority_of(w, 12) == call_priority::backfill);

    w = world{};
    pass_lesson(w, 12);
    w.account.linked_at = t0 - 30min;
    CHECK(priority_of(w, 12) == call_priority::backfill);

    w = world{};
    pass_lesson(w, 12);
    w.course.media_first_seen[{12, "SUB"}] = t0 - 30min;
    CHECK(priority_of(w, 12) == call_priority::backfill);

    w = world{};
    pass_lesson(w, 12);
    w.course.media_first_seen.clear(); // never seen before: it is new
    CHECK(priority_of(w, 12) == call_priority::backfill);

    w = world{};
    w.done.passed[13] = passed_at(t0 - 1h, true);
    CHECK(priority_of(w, 21) == call_priority::backfill); // a lesson unlocked by an old pass is backfill too

    w = world{};
    w.account.linked_at = t0;
    w.manual[12] = make_manual_decision(true);
    const auto d = w.decision_for(12);
    CHECK(d.grants[0].cause == grant_cause::manual); // a manual grant is never backfill
    CHECK(d.grants[0].priority == call_priority::fresh);
}

TEST_CASE("decisions come in course order, and every lesson has one")
{
    world w;
    std::vector<std::int64_t> ids;
    for (const auto& d : w.decide_all())
        ids.push_back(d.key.lesson_id);
    CHECK(ids == std::vector<std::int64_t>{11, 12, 13, 21, 22, 23});
}

TEST_CASE("a date delays the rule of its lesson and of the lessons that follow it, and nothing else")
{
    world w;
    const auto date = t0 + 48h;
    std::ranges::find(w.course.lessons, 13, &courses::lesson::id)->module_date = date;
    CHECK(w.decision_for(13).reason == reason::not_passed);
    pass_lesson(w, 13);
    for (const std::int64_t lesson_id : {13, 21, 22}) {
        CHECK(w.decision_for(lesson_id).reason == reason::scheduled);
        CHECK(w.decision_for(lesson_id).opens_at == date);
    }
    SECTION("a purchase that follows the rules waits, too")
    {
        require_purchase_since(w);
        w.done.entitlements.push_back(purchase_entitlement(0));
        CHECK(w.decision_for(13).reason == reason::scheduled);
        w.done.entitlements = {gift_entitlement(0)};
    }
    SECTION("the date comes")
    {
        w.now = date;
    }
    SECTION("a manual grant")
    {
        w.manual[13] = make_manual_decision(true);
    }
    SECTION("a free lesson")
    {
        std::ranges::find(w.course.lessons, 13, &courses::lesson::id)->is_free = true;
    }
    SECTION("a lesson that was unlocked before it got its date")
    {
        w.held[13].confirmed = true;
    }
    CHECK(w.decision_for(13).open);
}
