// The bot without modules, and with fewer modules than its database has.
#include "student_fixture.hpp"

#include "handlers/notifications/channel_membership.hpp"
#include "storage/membership_queue.hpp"

#include "coursegate/slices/extension_views.hpp"
#include "coursegate/slices/installed_modules.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

// A private channel that comes with the course.
void add_course_channel(student_fixture& fixture)
{
    fixture.sql(R"(
    insert into telegram.channels (bot, chat_id, kind, title, course_id, can_invite, can_restrict, is_included_with_course)
    values ('main', -1, 'channel', 'Club', 5, true, true, true))");
}

// Sweeps the channel, and returns the Telegram ids of its members who have a right to it.
std::string entitled_members(student_fixture& fixture)
{
    fixture.sql("update telegram.channel_invite_links set sweep_due_at = '-infinity'");
    db::session(fixture.settings_as("telegram-bot")).transact([](db::transaction& tx) {
        reconcile_channel_members(tx);
    });
    return fixture.query_value(
        "select string_agg(telegram_id::text, ' ') from telegram.channel_members where has_access");
}

} // namespace

TEST_CASE("without modules the bot has no shop, and old buttons lead to help", "[modules]")
{
    const slices::scoped_modules core_only({});
    student_fixture fixture;
    CHECK_THAT(render_as_text(fixture.run_command(show_help)),
        Contains("/home") && !Contains("Library") && !Contains("Catalog") && !Contains("Tickets") &&
            !Contains("/paysupport"));
    auto update = fixture.make_update(anna);
    update.update.kind = update_kind::message;
    update.update.text = "/paysupport";
    CHECK(handler_for(*fixture.ctx, update) == show_help);
    CHECK_THAT(render_as_text(fixture.press_button("buy_" + encode_short_uuid(base::new_uuid()) + "_250")),
        Contains("from an old menu"));
    CHECK(fixture.calls.empty());
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user))),
        Contains("C++ from the start"));
    CHECK_THAT(
        render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user), "lesson_502")),
        Contains("Loops"));
    fixture.sql(
        "create or replace view access.v_free_lessons as select 5::bigint as course_id, 502::bigint as lesson_id");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user))),
        Contains("Watch a free lesson") && !Contains("pay twice"));
}

TEST_CASE("without modules a channel admits students, and offers help to unlinked users", "[modules]")
{
    const slices::scoped_modules core_only({});
    student_fixture fixture;
    fixture.ctx->bots = {fixture.main};
    add_course_channel(fixture);
    fixture.sql(R"(
    insert into telegram.channel_members (channel_id, telegram_id, requested_at, joined_by_invite_link, due_at)
    select channel_id, unnest(array[700, 701]), now(), true, now() from telegram.channels)");
    CHECK(entitled_members(fixture) == "700");
    db::session(fixture.settings_as("telegram-bot")).transact([&](db::transaction& tx) {
        for (const auto& step : claim_member_steps(tx, {"main"}, 10))
            if (step.step == member_step_kind::notify_waiting)
                notify_member(tx, *fixture.ctx, step);
    });
    CHECK_THAT(fixture.query_value("select body from telegram.messages where chat_id = 701"),
        Contains("https://site.example/help") && !Contains("/shop"));
}

TEST_CASE("omitting billing from MODULES neither removes a buyer nor admits a student who has not paid",
    "[modules][with-billing]")
{
    student_fixture fixture;
    add_course_channel(fixture);
    fixture.sql(R"(
    insert into accounts.users (id, email, telegram_id, telegram_verified_at)
      values (gen_random_uuid(), 'buyer@example.org', 702, now());
    insert into telegram.channel_members (channel_id, telegram_id)
      select channel_id, unnest(array[700, 702]) from telegram.channels)");
    REQUIRE(entitled_members(fixture) == "700");
    fixture.sql(R"(
    with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School') returning seller_id),
      c as (insert into billing.seller_courses (seller_id, course_id, purchase_required_since)
        select seller_id, 5, '2000-01-01' from s)
    insert into billing.products (product_id, seller_id, title, term) select seller_id, seller_id, 'Club', 'forever' from s;
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency,
        full_price, total, expires_at, state, paid_at, begins_at)
      select product_id, seller_id, product_id, id, '', p.title, term,
        jsonb_build_array(jsonb_build_object('course_id', 5, 'item_id', channel_id)), 'XTR', 250, 250, now(), 'paid', now(), now()
      from billing.products p, telegram.channels, accounts.users where telegram_id = 702)");
    REQUIRE(entitled_members(fixture) == "702");

    const slices::scoped_modules core_only({});
    CHECK_THROWS_WITH(slices::remove_disabled_modules(fixture.owner()), Contains("billing"));
    CHECK_THROWS_WITH(slices::rebuild_extension_views(fixture.owner()), Contains("billing"));
    CHECK(entitled_members(fixture) == "702");
}
