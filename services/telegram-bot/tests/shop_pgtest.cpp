// The shop in the bot: offers for a new user, and payment support.
#include "student_fixture.hpp"

#include "handlers/students/account_linked.hpp"
#include "integrations/billing/handlers/screens.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

const std::string product_on_sale = "0197a1b2-7088-7008-8033-200000000000";

// The course costs 250 Stars, and its second lesson is free.
void seed_star_shop(student_fixture& fixture)
{
    fixture.sql(R"(
    with s as (insert into billing.sellers (seller_id, name, contact)
        values (gen_random_uuid(), 'A & B', 'help@example.org') returning seller_id),
      a as (insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
        select gen_random_uuid(), seller_id, 'stars', '{}', '{XTR}', '30 min', 'x' from s),
      p as (insert into billing.products (product_id, seller_id, title, term, state)
        select '0197a1b2-7088-7008-8033-200000000000', seller_id, 'All of it', 'forever', 'on_sale' from s returning product_id),
      c as (insert into billing.product_contents (product_id, course_id) select product_id, 5 from p)
    insert into billing.prices (product_id, currency, amount) select product_id, 'XTR', 250 from p;
    create or replace view access.v_free_lessons as select 5::bigint as course_id, 502::bigint as lesson_id)");
}

} // namespace

TEST_CASE("a new user is greeted with the offers, also after opening the Mini App", "[telegram][with-all]")
{
    student_fixture fixture;
    seed_star_shop(fixture);
    const auto buy_button = "[Buy for 250 ⭐](https://site.example/app/shop/" + product_on_sale + ")";
    const auto hello = render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user)));
    CHECK_THAT(hello, Contains("📚 <b>C++ from the start</b>\nFree to watch: “Loops”\nAll of it · 250 ⭐"));
    CHECK_THAT(hello, Contains("[▶️ Watch a free lesson](https://site.example/app/free/5/502)\n" + buy_button +
                               "\n[I already have an account](link)"));
    for (const auto* data : {"courses", "back_5", "lesson_5_504"})
        CHECK_THAT(render_as_text(fixture.press_button(data, fixture.make_update(unlinked_user))),
            Contains(buy_button));
    CHECK_THAT(render_as_text(fixture.run_command(handle_start)), !Contains("⭐"));
    CHECK(std::ranges::count(hello, '[') == 3);
    fixture.sql("update billing.products set capacity = 3");
    CHECK_THAT(render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user))),
        Contains("All of it · 250 ⭐ · 3 seats left"));
    fixture.sql("update billing.products set capacity = 0");
    CHECK_THAT(render_as_text(fixture.press_button("lesson_5_504", fixture.make_update(unlinked_user))),
        Contains("[Buy for 250 ⭐ · Sold out]"));
    fixture.sql("update billing.products set capacity = null");
    fixture.sql(
        "update billing.products set term = 'month'; update billing.provider_accounts set renewal = 'on'");
    for (const auto* data : {"courses", "back_5", "lesson_5_504"})
        CHECK_THAT(render_as_text(fixture.press_button(data, fixture.make_update(unlinked_user))),
            Contains("[Subscribe: ⭐ 250 every 30 days]"));
    fixture.sql("update billing.products set term = 'forever'");

    fixture.sql(
        "insert into accounts.users (id, email, created_by, telegram_id, telegram_verified_at, locale)"
        " values (gen_random_uuid(), 'telegram-701@no-mail.invalid', 'sign-in/mini_app', 701, now(), 'en')");
    CHECK(render_as_text(fixture.run_command(handle_start, fixture.make_update(unlinked_user))) == hello);
    fixture.sql(
        "insert into guests.guests (guest_id, course_id, email, user_id) select gen_random_uuid(), 5, email, id"
        " from accounts.users where telegram_id = 701");
    CHECK(fixture.make_update(unlinked_user).account.has_value());

    fixture.main.courses = {6}; // another seller's bot
    CHECK_THAT(render_as_text(fixture.press_button("courses", fixture.make_update(4711))), !Contains("⭐"));
}

TEST_CASE("/paysupport names the order and its seller, to the buyer and the payer alone",
    "[telegram][with-billing]")
{
    student_fixture fixture;
    seed_star_shop(fixture);
    fixture.ctx->app_pages = {"/purchases/{order}"};
    fixture.sql(R"(
    insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency, full_price, total,
        expires_at)
      select product_id, seller_id, product_id, id, '', title, term, '[]', 'XTR', 250, 250, now() + interval '30 min'
      from billing.products, accounts.users;
    insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key)
      select order_id, order_id, account_id, 'XTR', 250, 'open', order_id from billing.orders, billing.provider_accounts)");
    CHECK_THAT(render_as_text(fixture.run_command(show_payment_support)),
        Contains("(https://site.example/app/purchases/" + product_on_sale));
    CHECK_THAT(render_as_text(fixture.run_command(show_payment_support)),
        Contains("Order #" + fixture.query_value("select number from billing.orders")) &&
            Contains("All of it · 250 ⭐") && Contains("Seller: A &amp; B\nhelp@example.org"));
    CHECK_THAT(render_as_text(fixture.run_command(show_payment_support, fixture.make_update(unlinked_user))),
        Contains("No orders") && Contains("help@example.org") && !Contains("Order #"));

    fixture.sql("insert into telegram.star_payments (charge_id, bot, telegram_id, payment_id, stars, paid_at)"
                " select 'c', 'main', 701, payment_id, 250, now() from billing.payments");
    const auto to_payer =
        render_as_text(fixture.run_command(show_payment_support, fixture.make_update(unlinked_user)));
    CHECK_THAT(to_payer, Contains("Order #") && !Contains("/purchases/"));
    auto in_group = fixture.make_update(anna);
    in_group.update.is_group = true;
    CHECK_THAT(
        render_as_text(fixture.run_command(show_payment_support, std::move(in_group))), !Contains("Order #"));
}

TEST_CASE(
    "a person who has linked Telegram on the site is greeted once, with a video", "[telegram][with-billing]")
{
    student_fixture fixture;
    fixture.ctx->bots = {fixture.main};
    const auto greet_and_count = [&] {
        auto body = [&](db::transaction& tx) { greet_linked_user(tx, *fixture.ctx, fixture.anna_id); };
        fixture.run_on_loop([&]() -> async::task<void> { co_await fixture.ctx->db.transact(body); });
        return fixture.query_number("select count(*) from telegram.messages");
    };
    const auto link_through = [&](const std::string& daemon) {
        fixture.sql(
            "insert into accounts.audit_log (actor, action, target, after, request_id, via_daemon) select 'user/' || id,"
            " 'identity.link', 'user/' || id, '{\"method\": \"telegram\"}', 'r', " +
            daemon + " from accounts.users");
    };
    fixture.sql("insert into telegram.chats (bot, chat_id) values ('main', 700)");
    fixture.sql("update access.grants set confirmed_at = now() - interval '2 days' where lesson_id = 501");
    link_through("'telegram-bot'"); // the update handler has already replied
    CHECK(greet_and_count() == 0);
    link_through("null");
    CHECK(greet_and_count() == 1);
    CHECK(greet_and_count() == 1);
    CHECK_THAT(fixture.query_value("select body from telegram.messages"),
        Contains("Your account is linked, Anna") && Contains("/app/watch/502/next"));
}
