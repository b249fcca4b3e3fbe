#include "domain/catalog/media_map.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::web_gateway;

namespace {

lesson make_lesson(std::int64_t id, bool is_removed = false)
{
    lesson out;
    out.id = id;
    out.is_removed = is_removed;
    return out;
}

media_part make_part(
    std::int64_t lesson_id, int part, std::string media, std::optional<std::string> code = {})
{
    media_part out;
    out.lesson_id = lesson_id;
    out.part = part;
    out.boom_media = std::move(media);
    out.subscription_code = std::move(code);
    return out;
}

media_catalog make_media_catalog()
{
    media_catalog catalog;
    catalog.structure = {make_lesson(1), make_lesson(2), make_lesson(3), make_lesson(9, /*is_removed=*/true)};
    catalog.existing = {
        make_part(1, 1, "AAAAAAAA"), make_part(1, 2, "BBBBBBBB"), make_part(2, 1, "CCCCCCCC")};
    catalog.default_subscription = "DEFAULT";
    return catalog;
}

const request_error& error_of(const media_plan& plan, std::size_t row)
{
    REQUIRE(plan.rows.at(row).outcome == media_outcome::refused);
    return *plan.rows[row].reason;
}

} // namespace

TEST_CASE("the same media again changes nothing")
{
    const auto catalog = make_media_catalog();
    const auto plan = plan_media_changes(catalog, {catalog.existing[0], catalog.existing[1]}, 1);
    CHECK_FALSE(plan.first_refused());
    CHECK(plan.rows[0].outcome == media_outcome::unchanged);
    CHECK(plan.changed_lessons.empty());
    CHECK(plan.to_write.empty());
    CHECK(plan.to_remove.empty());
}

TEST_CASE("a whole lesson is replaced, another lesson stays")
{
    const auto plan = plan_media_changes(make_media_catalog(), {make_part(1, 1, "DDDDDDDD")}, 1);
    CHECK(plan.rows[0].outcome == media_outcome::changed);
    CHECK(plan.changed_lessons == std::vector<std::int64_t>{1});
    CHECK(plan.to_remove.size() == 2);
    CHECK(plan.to_write.size() == 1);
}

TEST_CASE("an empty list takes a lesson's videos away")
{
    const auto plan = plan_media_changes(make_media_catalog(), {}, 1);
    CHECK(plan.to_remove.size() == 2);
    CHECK(plan.changed_lessons == std::vector<std::int64_t>{1});
}

TEST_CASE("rows of a bulk change leave what they do not name")
{
    const auto plan =
        plan_media_changes(make_media_catalog(), {make_part(3, 1, "DDDDDDDD"), make_part(1, 2, "EEEEEEEE")});
    CHECK(plan.rows[0].outcome == media_outcome::added);
    CHECK(plan.rows[1].outcome == media_outcome::changed);
    CHECK(plan.changed_lessons == std::vector<std::int64_t>{1, 3});
    CHECK(plan.to_remove == std::vector<media_part>{make_part(1, 2, "BBBBBBBB")});
}

TEST_CASE("two lessons exchange their videos in one request")
{
    const auto plan =
        plan_media_changes(make_media_catalog(), {make_part(1, 1, "CCCCCCCC"), make_part(2, 1, "AAAAAAAA")});
    CHECK_FALSE(plan.first_refused());
    CHECK(plan.changed_lessons == std::vector<std::int64_t>{1, 2});
}

TEST_CASE("an unknown or vanished lesson is rejected")
{
    const auto plan =
        plan_media_changes(make_media_catalog(), {make_part(7, 1, "DDDDDDDD"), make_part(9, 1, "EEEEEEEE")});
    CHECK(error_of(plan, 0).slug() == "lesson_not_found");
    CHECK(error_of(plan, 0).field() == "lesson_id");
    CHECK(error_of(plan, 1).slug() == "lesson_not_found");
    CHECK(plan.first_refused() == 0);
}

TEST_CASE("a video that is attached elsewhere is rejected, saying where")
{
    const auto plan = plan_media_changes(make_media_catalog(), {make_part(3, 1, "CCCCCCCC")});
    CHECK(error_of(plan, 0).slug() == "duplicate");
    CHECK(error_of(plan, 0).field() == "boom_media");
    CHECK(error_of(plan, 0).message().contains("lesson 2, part 1"));
}

TEST_CASE("one video in two rows, and one part in two rows, are rejected")
{
    const auto plan = plan_media_changes(make_media_catalog(),
        {make_part(3, 1, "DDDDDDDD"), make_part(3, 2, "DDDDDDDD"), make_part(3, 1, "EEEEEEEE")});
    CHECK(plan.rows[0].outcome == media_outcome::added);
    CHECK(error_of(plan, 1).field() == "boom_media");
    CHECK(error_of(plan, 2).field() == "part");
}

TEST_CASE("a single subscription holds many lessons and exposes none")
{
    auto catalog = make_media_catalog();
    catalog.kinds["DEFAULT"] = subscription_type::single;
    const auto plan = plan_media_changes(catalog, {make_part(3, 1, "DDDDDDDD")});
    CHECK_FALSE(plan.first_refused());
    CHECK(subscriptions_exposed_by(catalog, plan).empty());
}

TEST_CASE("a group exposes all its lessons, a single one and a group of one expose none")
{
    auto catalog = make_media_catalog();
    catalog.kinds["ONE"] = subscription_type::single;
    catalog.kinds["DEFAULT"] = catalog.kinds["NOBODY"] = subscription_type::group;
    catalog.existing.push_back(make_part(3, 1, "DDDDDDDD", "ONE"));
    catalog.existing.push_back(make_part(3, 2, "EEEEEEEE", "LONE"));
    const auto uses = subscription_uses(catalog);
    REQUIRE(uses.size() == 4);
    CHECK(uses[0].code == "DEFAULT");
    CHECK(uses[0].is_default);
    CHECK(uses[0].kind == subscription_type::group);
    CHECK(uses[0].exposed_lesson_count == 2);
    CHECK(uses[0].videos == 3);
    CHECK(uses[1].code == "LONE");
    CHECK(uses[1].exposed_lesson_count == 0);
    CHECK(uses[2].code == "NOBODY");
    CHECK(uses[2].lessons.empty());
    CHECK(uses[3].code == "ONE");
    CHECK(uses[3].kind == subscription_type::single);
    CHECK(uses[3].exposed_lesson_count == 0);
    for (const auto& u : uses)
        CHECK_FALSE(u.sentence.empty());
}

TEST_CASE("a plan that puts more lessons behind one code says so")
{
    auto catalog = make_media_catalog();
    catalog.existing = {make_part(1, 1, "AAAAAAAA", "ONE"), make_part(2, 1, "BBBBBBBB", "TWO")};
    CHECK(subscriptions_exposed_by(
        catalog, plan_media_changes(catalog, catalog.existing, {}, /*whole_course=*/true))
            .empty());
    const auto shared = subscriptions_exposed_by(
        catalog, plan_media_changes(catalog, {make_part(1, 1, "AAAAAAAA"), make_part(2, 1, "BBBBBBBB")}));
    REQUIRE(shared.size() == 1);
    CHECK(shared[0].code == "DEFAULT");
    CHECK(shared[0].exposed_lesson_count == 2);
}
