#include "sample_course.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("after_days returns its unlock date, so that a recheck is scheduled")
{
    world world;
    world.course.add_rule(courses::rule_scope::lesson, 13, courses::rule_kind::after_days, 5);
    const auto day = world.progress.enrolled->joined_at + 120h;
    CHECK(world.decision_for(13).opens_at == day);
    CHECK(world.decision_for(13).detail.contains(base::to_iso8601(day)));
    CHECK(world.decision_for(21).opens_at == day); // dependent lessons unlock at the same time
}

TEST_CASE("a manual lock reports its actor and reason")
{
    world world;
    world.manual[12] = manual_lock();
    CHECK(world.decision_for(12).detail == "revoked by anna: because");
}

TEST_CASE("a purchased grant names its entitling slice, and ends only with that entitlement")
{
    world world;
    world.progress.entitlements = {gift_entitlement(12, t0 + 1h), gift_entitlement(12)};
    world.progress.entitlements[1].slice = "shop"; // lasts longer
    const auto decision = world.decision_for(12);
    CHECK(decision.detail == "unlocked by shop: 17");
    REQUIRE(decision.grants.size() == 1);
    CHECK(decision.grants[0].cause == grant_cause::entitled);
    CHECK(decision.grants[0].entitled_by == "shop");
    CHECK(decision.grants[0].priority == call_priority::fresh);

    world.progress.entitlements.clear();
    world.held[12] = held_by_purchase;
    CHECK(world.decision_for(12).has_lost_access);
    CHECK(world.decision_for(12).detail ==
          "The entitlement that granted access has ended. Unlocks when all tasks in the lesson are passed "
          "on Stepik.");
    world.held[12].is_bought = false; // reset
    CHECK(world.decision_for(12).detail == "Unlocks when all tasks in the lesson are passed on Stepik.");
    pass_lesson(world, 12);
    CHECK_FALSE(world.decision_for(12).grants.at(0).entitled_by);
    CHECK_FALSE(world.decision_for(12).has_lost_access);
}

TEST_CASE("a closure outweighs passes, purchases and manual grants, but locks and lapses still revoke")
{
    world world;
    world.progress.closed_at = t0;
    pass_lesson(world, 12);
    world.progress.entitlements = {gift_entitlement(12)};
    world.manual[12] = manual_grant();
    CHECK(world.decision_for(12).reason == reason::course_closed);
    CHECK(world.decision_for(12).grants.empty());
    world.manual[12] = manual_lock();
    CHECK(world.decision_for(12).reason == reason::locked_manually);
    world.held[13] = held_by_purchase;
    CHECK(world.decision_for(13).has_lost_access);
}

TEST_CASE("in a paid course a pass keeps its timestamps, and its grant ends with the purchase")
{
    world world;
    require_purchase_since(world);
    world.progress.entitlements = {purchase_entitlement(every_lesson)}; // two hours ago
    pass_lesson(world, 12);
    auto decision = world.decision_for(12);
    REQUIRE(decision.grants.size() == 1);
    CHECK(decision.grants[0].cause == grant_cause::on_pass);
    CHECK(decision.grants[0].entitled_by == "shop");
    CHECK(decision.grants[0].seen_at == t0 - 1h);

    pass_lesson(world, 12, t0 - 3h); // and waited for the purchase, not for us
    decision = world.decision_for(12);
    CHECK_FALSE(decision.grants.at(0).seen_at);
    CHECK(decision.grants.at(0).priority == call_priority::fresh);

    world.manual[12] = manual_grant(); // lasts longer
    CHECK_FALSE(world.decision_for(12).grants.at(0).entitled_by);

    world.manual.clear();
    world.progress.entitlements.clear();
    world.held[12] = held_by_purchase;
    CHECK(world.decision_for(12).has_lost_access);
    CHECK(world.decision_for(12).reason == reason::purchase_required);
}

TEST_CASE("a lesson has one grant per subscription, however many parts it has")
{
    world world;
    pass_lesson(world, 12);
    world.course.media.erase(12);
    world.course.add_part(12, "PARTONE1");
    world.course.add_part(12, "PARTTWO2", "SUB");
    world.course.add_part(12, "PARTTHR3", "OTHER");
    world.course.media_first_seen[{12, "OTHER"}] = t0 - 1000h;
    const auto decision = world.decision_for(12);
    REQUIRE(decision.grants.size() == 2);
    CHECK(decision.grants[0].subscription_code == "SUB");
    CHECK(decision.grants[0].boom_media == "PARTONE1");
    CHECK(decision.grants[1].subscription_code == "OTHER");
    CHECK(decision.grants[1].boom_media == "PARTTHR3");
}

TEST_CASE("a new pass has fresh priority and keeps its timestamps")
{
    world world;
    pass_lesson(world, 12);
    const auto decision = world.decision_for(12);
    REQUIRE(decision.grants.size() == 1);
    CHECK(decision.grants[0].priority == call_priority::fresh);
    CHECK(decision.grants[0].cause == grant_cause::on_pass);
    CHECK(decision.grants[0].seen_at == t0 - 1h);
}

TEST_CASE("backfill: found by the first sweep, or older than the account or the video")
{
    const auto priority_of = [](const world& world, std::int64_t id) {
        const auto decision = world.decision_for(id);
        REQUIRE(decision.grants.size() == 1);
        CHECK((decision.grants[0].priority == call_priority::backfill) ==
              (decision.grants[0].cause == grant_cause::backfill));
        return decision.grants[0].priority;
    };
    world sample;
    sample.progress.passed[12] = passed_at(t0 - 1h, /*backfill=*/true);
    CHECK(priority_of(sample, 12) == call_priority::backfill);

    sample = world{};
    pass_lesson(sample, 12);
    sample.account.linked_at = t0 - 30min;
    CHECK(priority_of(sample, 12) == call_priority::backfill);

    sample = world{};
    pass_lesson(sample, 12);
    sample.course.media_first_seen[{12, "SUB"}] = t0 - 30min;
    CHECK(priority_of(sample, 12) == call_priority::backfill);

    sample = world{};
    pass_lesson(sample, 12);
    sample.course.media_first_seen.clear(); // never seen before: it is new
    CHECK(priority_of(sample, 12) == call_priority::backfill);

    sample = world{};
    sample.progress.passed[13] = passed_at(t0 - 1h, /*backfill=*/true);
    // A lesson unlocked by an old pass is backfill too.
    CHECK(priority_of(sample, 21) == call_priority::backfill);

    sample = world{};
    sample.account.linked_at = t0;
    sample.manual[12] = manual_grant();
    const auto d = sample.decision_for(12);
    CHECK(d.grants[0].cause == grant_cause::manual); // a manual grant is never backfill
    CHECK(d.grants[0].priority == call_priority::fresh);
}

TEST_CASE("decisions come in course order, and every lesson has one")
{
    world world;
    std::vector<std::int64_t> ids;
    for (const auto& d : world.decide_all())
        ids.push_back(d.key.lesson_id);
    CHECK(ids == std::vector<std::int64_t>{11, 12, 13, 21, 22, 23});
}

TEST_CASE("a date delays its lesson and those that follow it, unless the lesson is given, free or unlocked")
{
    world world;
    const auto date = t0 + 48h;
    std::ranges::find(world.course.lessons, 13, &courses::lesson::id)->module_date = date;
    CHECK(world.decision_for(13).reason == reason::not_passed);
    pass_lesson(world, 13);
    for (const std::int64_t lesson_id : {13, 21, 22}) {
        CHECK(world.decision_for(lesson_id).reason == reason::scheduled);
        CHECK(world.decision_for(lesson_id).opens_at == date);
    }
    SECTION("a purchase that follows the rules waits, too")
    {
        require_purchase_since(world);
        world.progress.entitlements.push_back(purchase_entitlement(every_lesson));
        CHECK(world.decision_for(13).reason == reason::scheduled);
        world.progress.entitlements = {gift_entitlement(every_lesson)};
    }
    SECTION("the date comes")
    {
        world.now = date;
    }
    SECTION("a manual grant")
    {
        world.manual[13] = manual_grant();
    }
    SECTION("a free lesson")
    {
        std::ranges::find(world.course.lessons, 13, &courses::lesson::id)->is_free = true;
    }
    SECTION("a lesson that was unlocked before it got its date")
    {
        world.held[13].confirmed = true;
    }
    // Each section ends with a change that unlocks the lesson.
    CHECK(world.decision_for(13).open);
}
