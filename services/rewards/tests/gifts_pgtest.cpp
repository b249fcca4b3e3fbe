// Gifts from the page and by rules. The tests write what telegram-bot would: its readings and its calls' outcomes.
#include "storage/account_merge_and_deletion.hpp"
#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/purchases.hpp"
#include "storage/gifts/rule_processing.hpp"
#include "tests/fixture.hpp"

#include "coursegate/events/enums.hpp"
#include "coursegate/events/gift_status_changed.hpp"
#include "coursegate/site/mustache.hpp"
#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <atomic>
#include <map>
#include <set>
#include <thread>

namespace coursegate::rewards::gifts {
namespace {

using Catch::Contains;

// Clara's bot "own" has 100 Stars. The school's bot "all" serves both courses.
struct gift_fixture : tests::school
{
    gift_fixture()
    {
        sql("insert into telegram.bots (name, bot_id, username, courses) values ('own', 1, 'own_bot', '{5}'), ('all', 2, 'all_bot', '{}');"
            "insert into telegram.gift_lists values ('own', null, 100, now())");
        add_template();
        set_catalog({{"1", 15}, {"2", 50}});
    }
    void run_gift_worker()
    {
        transact([](db::transaction& tx) { process_bot_gifts(tx, list_bots(tx).at(0), 500); });
    }
    void set_catalog(const std::map<std::string, int>& prices)
    {
        auto all = nlohmann::json::array();
        for (const auto& [id, stars] : prices)
            all.push_back({{"gift_id", id}, {"stars", stars}, {"emoji", "💝"}});
        sql("update telegram.gift_lists set read_at = now(), gifts = '" + all.dump() + "'");
        run_gift_worker();
    }
    tests::student add_graduate(bool has_started_bot = true, const std::string& at = "now()")
    {
        const auto learner = add_student();
        const auto id = std::to_string(learner.stepik_user_id);
        if (has_started_bot)
            sql("update accounts.users set telegram_id = " + id +
                ", telegram_verified_at = now() where stepik_user_id = " + id +
                "; insert into telegram.chats (bot, chat_id) values ('own', " + id + ")");
        finish_course(learner, 5, at);
        return learner;
    }
    // Gives every requested purchase this outcome.
    void set_pending_purchase_outcomes(const std::string& state, const std::string& code = "")
    {
        sql("insert into telegram.gift_calls (purchase_id, bot, gift_id, stars, message, state, reason) select purchase_id,"
            " bot, gift_id, stars, '', '" +
            state + "', '" + code + "' from rewards.gift_purchases where state = 'requested'");
        run_gift_worker();
    }
    std::int64_t count_rows(const std::string& from_clause)
    {
        return query_number("select count(*) from rewards." + from_clause);
    }
    std::int64_t count_notifications(const std::string& text)
    {
        return count_rows("outbox where body like '%" + text + "%'");
    }
    std::string gifts_page_html() { return gateway.get(clara, "/admin/gifts").text; }
    // "for-<certificate>_<gift id>_<price in Stars>"
    std::string checkbox_name(const tests::student& learner)
    {
        return "for-" + base::to_string(certificate_of(learner).certificate_id) + "_1_15";
    }
};

TEST_CASE("a manual gift is sent once per student, at the displayed price, from the author's own Stars")
{
    gift_fixture school;
    const auto anna = school.add_graduate(), boris = school.add_graduate(), vera = school.add_graduate();
    school.add_graduate(/*has_started_bot=*/false);
    school.add_graduate(/*has_started_bot=*/true, "now() - interval '31 days'");
    school.sql("insert into accounts.course_closures values (" +
               school.sql_quoted(school.add_graduate().user_id) + ", 5)");
    const auto veteran = school.add_graduate(); // found by the course's first sweep
    school.sql("update learning.lesson_progress set backfill = true where stepik_user_id = " +
               std::to_string(veteran.stepik_user_id) +
               "; update rewards.certificates set is_past_graduate = true");
    school.run_gift_worker();
    CHECK(school.query_number(
              "select sum(amount) from rewards.v_today where kind = 'gift_finishers' and courses = '{5}'") ==
          45);
    CHECK_THAT(school.gifts_page_html(), Contains("3 students completed a course") &&
                                             Contains("has not started the bot") && !Contains("all_bot"));

    const testkit::fake_gateway::fields form{
        {"bot", "own"}, {school.checkbox_name(anna), "on"}, {school.checkbox_name(boris), "on"}};
    auto rival = school.clara;
    rival.authors_of = {6};
    CHECK(school.gateway.post(rival, "/admin/gifts", form).status == 404);
    CHECK(school.gateway.get(school.clara, "/admin/gifts?bot=all").status == 404);
    CHECK_THAT(school.gateway.get(rival, "/admin/gifts").text,
        Contains("only an admin can spend") && !Contains("100"));
    school.set_catalog({{"1", 25}});
    CHECK_THAT(school.gateway.post(school.clara, "/admin/gifts", form).text,
        Contains("now costs 25 ⭐ instead of 15 ⭐"));
    school.set_catalog({{"1", 15}, {"2", 50}});
    school.sql("update telegram.gift_lists set balance = 29");
    CHECK_THAT(
        school.gateway.post(school.clara, "/admin/gifts", form).text, Contains("the bot has 14 ⭐ left"));
    CHECK(school.count_rows("gift_purchases") == 0);
    school.sql("update telegram.gift_lists set balance = 44");
    for (int press = 0; press < 2; ++press)
        CHECK(school.gateway.post(school.clara, "/admin/gifts", form).status == 303);
    CHECK(school.count_events("gift_requested") == 2);

    // Unknown counts as spent, and the page and the API say so in the same words.
    school.set_pending_purchase_outcomes("unknown", "unknown");
    const auto skip_reason = nlohmann::json::parse(
        school.gateway.get(school.clara, "/v1/gifts/plan").text)["decisions"][0]["skip_reason"];
    CHECK(skip_reason["code"] == "not_enough_stars");
    CHECK(skip_reason["allowed"] == 14);
    CHECK_THAT(school.gifts_page_html(), Contains(skip_reason["message"].get<std::string>()));
    school.sql("update telegram.gift_calls set state = 'done'; update telegram.gift_lists set balance = 100");
    school.run_gift_worker();

    school.sql(
        "update rewards.certificate_templates set courses = '{6}'; update telegram.bots set courses = '{5,6}' where name = 'own'");
    school.run_gift_worker();
    // Only Vera, also after the template has moved.
    CHECK(school.count_rows("v_today where kind = 'gift_finishers'") == 1);
    school.sql(
        "update rewards.certificate_templates set courses = '{5}'; update telegram.bots set courses = '{5}' where name = 'own'");

    // A second template, a merged account, and leaving and coming back give nothing more.
    const auto second_template = school.add_template();
    school.reconcile_student(anna);
    school.transact([&](db::transaction& tx) { rewards::merge_accounts(tx, boris.user_id, vera.user_id); });
    school.transact([&](db::transaction& tx) { rewards::delete_account_data(tx, anna.user_id); });
    CHECK(school.count_rows("v_personal_data where user_id = " + school.sql_quoted(anna.user_id)) == 0);
    school.reconcile_student(anna);
    CHECK(school.certificate_of(anna).code != "");
    CHECK_THAT(school.gifts_page_html(), !Contains("name=\"for-") && Contains("Gift sent"));

    // Two instances give to different students at once, and the balance has room for one.
    school.sql(
        "update telegram.gift_lists set balance = 15; update rewards.certificate_templates set is_enabled = false where template_id = " +
        school.sql_quoted(second_template));
    std::atomic<int> inside = 0, refusals = 0;
    const auto press = [&](const base::uuid& certificate_id) {
        db::session own(school.settings_as("rewards"));
        for (++inside; inside < 2;)
            std::this_thread::yield();
        try {
            own.transact([&](db::transaction& tx) {
                send_gifts(tx, school.staff_actor(), list_bots(tx).at(0), 500,
                    {.selections = {{base::to_string(certificate_id), "1", 15}}});
                tx.exec_script("select pg_sleep(0.3)");
            });
        }
        catch (const site::request_error&) {
            ++refusals;
        }
    };
    const auto first_certificate = school.certificate_of(school.add_graduate()).certificate_id,
               other = school.certificate_of(school.add_graduate()).certificate_id;
    std::thread second(press, other);
    press(first_certificate);
    second.join();
    CHECK(refusals == 1);
    CHECK(school.count_events("gift_requested") == 3);
}

TEST_CASE("a gift counts for the next account of its recipient")
{
    gift_fixture school;
    const auto first = school.add_graduate();
    school.gateway.post(school.clara, "/admin/gifts", {{"bot", "own"}, {school.checkbox_name(first), "on"}});
    school.set_pending_purchase_outcomes("done");
    REQUIRE(school.count_rows("gift_purchases where state = 'done'") == 1);
    school.sql(
        "update accounts.users set deleted_at = now(), stepik_user_id = null, telegram_id = null where id = " +
        school.sql_quoted(first.user_id));
    school.transact([&](db::transaction& tx) { rewards::delete_account_data(tx, first.user_id); });

    const auto second = school.add_graduate();
    CHECK_THAT(school.gifts_page_html(), Contains(school.checkbox_name(second)));
    school.sql("update accounts.users set telegram_id = " + std::to_string(first.stepik_user_id) +
               " where id = " + school.sql_quoted(second.user_id));
    CHECK_THAT(school.gifts_page_html(), !Contains(school.checkbox_name(second)));
    const auto input =
        school.transact([](db::transaction& tx) { return load_planner_input(tx, list_bots(tx).at(0), 500); });
    CHECK(input.spent.gifts_sent_by_rule({}, base::to_string(second.user_id)) == 1);
}

TEST_CASE("an automatic rule gives one gift at a time, keeps the reserve, and stops when it fails")
{
    gift_fixture school;
    school.add_graduate();
    const auto path = "/admin/gifts/rules/" + base::to_string(base::new_uuid());
    testkit::fake_gateway::fields form{{"bot", "own"}, {"occasion", "certificate"}, {"gift_id", "1_15"}};
    const auto make_automatic = [&](const char* version) {
        return school.gateway.post(school.clara, path + "/automatic", {{"version", version}});
    };
    CHECK(std::ranges::any_of(slices::find("rewards").routes,
        [](const auto& r) { return r.fresh && r.path == "/admin/gifts/rules/{id}/automatic"; }));
    CHECK(school.gateway.post(school.clara, path, form).status == 303);
    CHECK_THAT(make_automatic("1").text, Contains("requires both a daily limit") &&
                                             Contains("1 course completion in the last 30 days: 15 ⭐"));
    form.insert(form.end(), {{"max_stars_per_day", "200"}, {"max_total_stars", "200"}});
    school.gateway.post(school.clara, path, form);
    CHECK_THAT(make_automatic("1").text, Contains("has changed since you opened it"));
    for (int n = 0; n < 6; ++n)
        school.add_graduate(n > 0);
    school.run_gift_worker();
    CHECK(school.count_rows("gift_purchases") == 0);

    school.sql("insert into telegram.star_payments (charge_id, bot, telegram_id, payment_id, stars, paid_at)"
               " values ('c', 'own', 1, gen_random_uuid(), 90, now())");
    CHECK(make_automatic("2").status == 303);
    for (int pass = 0; pass < 2; ++pass)
        school.run_gift_worker();
    CHECK_THAT(school.gateway.get(school.clara, path).text,
        Contains("can spend only 10 ⭐. The rest is reserved") && Contains("before the rule"));
    CHECK(school.count_notifications("is running low") == 1);
    school.sql("update accounts.users set telegram_id = 1, telegram_verified_at = now() where id = " +
               school.sql_quoted(school.clara.user_id));
    for (int pass = 0; pass < 2; ++pass)
        school.run_gift_worker();
    CHECK(school.count_rows("gift_purchases") == 1); // Clara's own payment is no reserve
    CHECK(school.count_notifications("would like to send you a gift") == 1);
    for (int refusal = 0; refusal < 4; ++refusal)
        school.set_pending_purchase_outcomes("refused", "sold_out");
    CHECK(school.count_rows("gift_purchases") == 3);
    CHECK(school.count_notifications("has stopped%This Telegram gift is sold out.") +
              school.count_notifications("This Telegram gift is sold out.%has stopped") ==
          1);
    CHECK(school.count_rows("v_today where kind = 'gift_rules'") == 1);

    make_automatic("2");
    school.run_gift_worker();
    school.set_pending_purchase_outcomes("unknown", "unknown");
    CHECK(school.count_rows("gift_purchases") == 4);
    CHECK(school.count_rows("gift_rules where stop_reason = 'unknown'") == 1);
    make_automatic("2");
    school.sql("update telegram.bots set courses = '{5,6}' where name = 'own'");
    school.run_gift_worker();
    CHECK(school.count_rows("gift_purchases") == 4);
    CHECK(school.count_rows("gift_rules where stop_reason = 'not_your_stars'") == 1);

    // A request that never reaches the bot does not stay in progress, and is not made again.
    school.sql("delete from telegram.gift_calls; update rewards.gift_purchases set state = 'requested',"
               " requested_at = now() - interval '49 hours' where state = 'unknown'");
    school.run_gift_worker();
    CHECK(school.count_rows("gift_purchases where state = 'not_completed' and blocks_repeat_gift") == 1);
}

TEST_CASE("a gift counts as new only once: not in the first catalog, after a failed fetch, or when it is "
          "relisted")
{
    gift_fixture school;
    const auto saved =
        school.gateway.call(school.clara, "PUT", "/v1/gifts/rules/" + base::to_string(base::new_uuid()),
            R"({"occasion": "new_gift", "channel": "t.me/School", "max_price_stars": 30})");
    CHECK_THAT(saved.text, Contains(R"("requires_approval":true)") && Contains("@school"));
    school.set_catalog({{"1", 15}, {"3", 99}});
    CHECK(school.count_notifications("New Telegram gift") == 0);
    school.gateway.post(
        school.clara, "/admin/gifts/new-gift-notifications", {{"bot", "own"}, {"is_enabled", "on"}});
    school.sql("update telegram.gift_lists set gifts = null");
    school.run_gift_worker();
    for (int pass = 0; pass < 2; ++pass)
        school.set_catalog({{"1", 15}, {"2", 50}, {"3", 99}, {"4", 25}});
    CHECK(school.count_rows("gift_catalog_changes") == 6);
    CHECK(school.count_rows("gift_catalog_changes where is_new") == 2);
    CHECK(school.count_notifications("New Telegram gift") == 1);
    CHECK(school.query_number("select sum(amount) from rewards.v_today where kind = 'gift_news'") == 25);
    const auto rule_id = nlohmann::json::parse(saved.text)["rule_id"].get<std::string>();
    for (int press = 0; press < 2; ++press)
        school.gateway.post(
            school.clara, "/admin/gifts", {{"bot", "own"}, {"rule_id", rule_id}, {"for-4_4_25", "on"}});
    CHECK(school.count_rows("gift_purchases where channel = '@school' and stars = 25") == 1);

    // Each of telegram-bot's reasons has its own sentence, the same on the page and in the API.
    std::set<std::string> sentences;
    for (const auto& code : base::enumerators<events::gift_reason>) {
        school.sql(
            "update rewards.gift_purchases set state = 'refused', reason = '" + std::string(code.name) + "'");
        const auto skip_reason = nlohmann::json::parse(
            school.gateway.get(school.clara, "/v1/gifts/purchases").text)["purchases"][0]["reason"];
        const auto message = skip_reason["message"].get<std::string>();
        std::string in_html;
        site::append_html(in_html, message);
        CHECK(sentences.insert(message).second);
        CHECK_THAT(school.gateway.get(school.clara, "/admin/gifts/history").text, Contains(in_html));
    }
}

} // namespace
} // namespace coursegate::rewards::gifts
