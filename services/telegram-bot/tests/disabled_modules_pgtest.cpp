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
void add_course_channel(student_fixture& s)
{
    s.sql(R"(
    insert into telegram.channels (bot, chat_id, kind, title, course_id, can_invite, can_restrict, is_included_with_course)
    values ('main', -1, 'channel', 'Club', 5, true, true, true))");
}

// Sweeps the channel, and returns the Telegram ids of its members who have a right to it.
std::string entitled_members(student_fixture& s)
{
    s.sql("update telegram.channel_invite_links set sweep_due_at = '-infinity'");
    db::session(s.settings_as("telegram-bot")).transact([](db::transaction& tx) {
        reconcile_channel_members(tx);
    });
    return s.query_value(
        "select string_agg(telegram_id::text, ' ') from telegram.channel_members where has_access");
}

} // namespace

TEST_CASE("without modules the bot has no shop, and old buttons lead to help", "[modules]")
{
    const slices::scoped_modules core_only({});
    student_fixture s;
    CHECK_THAT(render_as_text(s.run_command(show_help)), Contains("/home") && !Contains("Library") &&
                                                             !Contains("Catalog") && !Contains("Tickets") &&
                                                             !Contains("/paysupport"));
    auto t = s.make_update(anna);
    t.update.kind = update_kind::message;
    t.update.text = "/paysupport";
    CHECK(handler_for(*s.ctx, t) == show_help);
    CHECK_THAT(render_as_text(s.press_button("buy_" + encode_short_uuid(base::new_uuid()) + "_250")),
        Contains("from an old menu"));
    CHECK(s.calls.empty());
    CHECK_THAT(render_as_text(s.run_command(handle_start, s.make_update(unlinked_user))),
        Contains("C++ from the start"));
    CHECK_THAT(render_as_text(s.run_command(handle_start, s.make_update(unlinked_user), "lesson_502")),
        Contains("Loops"));
    s.sql(
        "create or replace view access.v_free_lessons as select 5::bigint as course_id, 502::bigint as lesson_id");
    CHECK_THAT(render_as_text(s.run_command(handle_start, s.make_update(unlinked_user))),
        Contains("Watch a free lesson") && !Contains("pay twice"));
}

TEST_CASE("without modules a channel admits students, and offers help to unlinked users", "[modules]")
{
    const slices::scoped_modules core_only({});
    student_fixture s;
    s.ctx->bots = {s.main};
    add_course_channel(s);
    s.sql(R"(
    insert into telegram.channel_members (channel_id, telegram_id, requested_at, joined_by_invite_link, due_at)
    select channel_id, unnest(array[700, 701]), now(), true, now() from telegram.channels)");
    CHECK(entitled_members(s) == "700");
    db::session(s.settings_as("telegram-bot")).transact([&](db::transaction& tx) {
        for (const auto& step : claim_member_steps(tx, {"main"}, 10))
            if (step.step == "tell_wait")
                notify_member(tx, *s.ctx, step);
    });
    CHECK_THAT(s.query_value("select body from telegram.messages where chat_id = 701"),
        Contains("https://site.example/help") && !Contains("/shop"));
}

TEST_CASE("omitting billing from MODULES neither removes a buyer nor admits a student who has not paid",
    "[modules][with-billing]")
{
    student_fixture s;
    add_course_channel(s);
    s.sql(R"(
    insert into accounts.users (id, email, telegram_id, telegram_verified_at)
      values (gen_random_uuid(), 'buyer@example.org', 702, now());
    insert into telegram.channel_members (channel_id, telegram_id)
      select channel_id, unnest(array[700, 702]) from telegram.channels)");
    REQUIRE(entitled_members(s) == "700");
    s.sql(R"(
    with s as (insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School') returning seller_id),
      c as (insert into billing.seller_courses (seller_id, course_id, purchase_required_since)
        select seller_id, 5, '2000-01-01' from s)
    insert into billing.products (product_id, seller_id, title, term) select seller_id, seller_id, 'Club', 'forever' from s;
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency,
        full_price, total, expires_at, state, paid_at, begins_at)
      select product_id, seller_id, product_id, id, '', p.title, term,
        jsonb_build_array(jsonb_build_object('course_id', 5, 'item_id', channel_id)), 'XTR', 250, 250, now(), 'paid', now(), now()
      from billing.products p, telegram.channels, accounts.users where telegram_id = 702)");
    REQUIRE(entitled_members(s) == "702");

    const slices::scoped_modules core_only({});
    CHECK_THROWS_WITH(slices::remove_disabled_modules(s.owner()), Contains("billing"));
    CHECK_THROWS_WITH(slices::rebuild_extension_views(s.owner()), Contains("billing"));
    CHECK(entitled_members(s) == "702");
}
