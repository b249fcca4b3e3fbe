// Course staff are notified once when something breaks, and once when it is over.
#include "staff_fixture.hpp"

#include "handlers/staff/incident_alerts.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

std::int64_t count_messages(staff_fixture& fixture, const std::string& where = "true")
{
    return fixture.query_number("select count(*) from telegram.messages where " + where);
}

// Simulates elapsed time by aging the stored rows.
void advance_time(staff_fixture& fixture, const std::string& interval)
{
    const auto older = " - interval '" + interval + "'";
    fixture.sql("update telegram.incidents set started_at = started_at" + older +
                ", notified_at = notified_at" + older + ", recovered_at = recovered_at" + older);
}

} // namespace

TEST_CASE("course staff are notified once of a problem and once of its resolution")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    fixture.add_staff(12, "author", 6);
    fixture.add_staff(13, "admin", 0, "ru");
    fixture.add_staff(15, "author", 5);
    fixture.sql("delete from telegram.chats where chat_id = 15"); // has never written to a bot
    fixture.add_staff(14, "support");
    fixture.sql(R"(
    insert into access.provider_health (course_id, ok, problem) values (5, false, 'Wrong <key>.'),
      (6, true, null);
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,
        cause,
        priority) select gen_random_uuid(), gen_random_uuid(), 5, 501, 's', 'm', 'pending', 'on_pass', 'fresh'
    from generate_series(1, 3))");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 0); // it may be over in a moment
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 2);
        CHECK(
            fixture.query_number(
                "select count(*) from telegram.notification_requests where payload like '%Boomstream is rejecting requests to unlock%'") ==
            1);
        const auto text = fixture.query_value("select body from telegram.messages where chat_id = 11");
        INFO(text);
        CHECK(text.contains("Python &lt;3"));
        CHECK(text.contains("3 videos are waiting to be unlocked"));
        CHECK(text.contains("Wrong &lt;key&gt;."));
        CHECK(fixture.query_value("select body from telegram.messages where chat_id = 13")
                .contains("ждут 3 видео"));
        fixture.sql(
            "update telegram.messages set state = 'sent', done_at = now(), message_id = 900 + chat_id");

        // Its button leaves the incident message alone, because that updates itself.
        fixture.responses["GET /v1/failures"]["failures"] = nlohmann::json::array();
        const auto stuck = co_await fixture.press_button(11, "staff_incident");
        CHECK(stuck.replies.at(0).edited_message_id == 0);
        CHECK(staff_fixture::text_of(stuck).contains("Boomstream is rejecting"));
        CHECK(!staff_fixture::text_of(stuck).contains("No problems found"));

        // More students are affected: the same message is edited, at most once a minute.
        fixture.sql(
            "update access.grants set user_id = gen_random_uuid(), state = 'confirmed' where grant_id in"
            " (select grant_id from access.grants limit 1)");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 2);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 4);
        CHECK(count_messages(fixture,
                  "chat_id = 11 and edited_message_key = 'incident/' || (select min(incident_id) from "
                  "telegram.incidents) ||"
                  " '/11'") == 1);

        // It comes and goes: still the same incident.
        fixture.sql("update access.provider_health set ok = true");
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        fixture.sql("update access.provider_health set ok = false where course_id = 5");
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        fixture.sql("update access.provider_health set ok = true");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 4);

        advance_time(fixture, "121 seconds");
        co_await watch_incidents(*fixture.ctx);
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 6);
        const auto end = fixture.query_value(
            "select body from telegram.messages where chat_id = 11 order by id desc limit 1");
        CHECK(end.contains("Resolved after"));
        CHECK(fixture.query_number(
                  "select (body::jsonb #>> '{reply_parameters,message_id}')::bigint from telegram.messages"
                  " where chat_id = 11 order by id desc limit 1") == 911);
        CHECK(fixture.query_number("select count(*) from telegram.incidents where ended_at is null") == 0);
    });
}

TEST_CASE("authors are notified once of students without devices and of external buyers, and once of the "
          "resolution")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    fixture.sql(R"(
    insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
        hash_ciphertext, ends_at, activations_exhausted_at) values ('00000000-0000-7000-8000-000000000001',
      '00000000-0000-7000-8000-000000000002', 5, 's', 'm', 'live', 'fresh', 'x', now(), now());
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,
        cause, priority) values (gen_random_uuid(), '00000000-0000-7000-8000-000000000002', 5, 501, 's', 'm',
      'confirmed', 'on_pass', 'fresh');
    insert into access.external_buyers (external_buyer_id, course_id, subscription_code, hash_hmac, hash_ciphertext, email)
    select gen_random_uuid(), 5, 's', n::text::bytea, 'x', n || '@example.org' from generate_series(1, 12) n)");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 2);
        CHECK(
            count_messages(fixture,
                "body like '%reached their Boomstream device limit%' and body like '%1 student is affected.%'") ==
            1);
        CHECK(count_messages(fixture,
                  "body like '%12 buyers created outside Coursegate%' and body like '%import them%'") == 1);
        fixture.sql(
            "update access.buyers set activations_exhausted_at = null; update access.external_buyers set is_ignored = true");
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "121 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture, "body like '%Resolved after%'") == 2);
    });
}

TEST_CASE("an email has the alert's headline and count, and is sent only if the author can act")
{
    staff_fixture fixture;
    fixture.add_staff(15, "author", 5);
    fixture.add_staff(11, "author", 5);
    fixture.sql(R"(
    delete from telegram.chats where chat_id = 15;
    insert into learning.stepik_modules values (5, 1, 1, 'Basics') on conflict do nothing;
    insert into learning.stepik_lessons values (5, 77, 1, 77, 'Loops', 1, 1, '2020-01-01');
    insert into catalog.lesson_media values (5, 77, 1, 'VIDEO077');
    insert into access.media (course_id, boom_media, status, earned_count) values (5, 'VIDEO077', 'processing', 3))");
    const auto emails = [&] {
        return fixture.query_value(
            "select coalesce(string_agg(payload, ' '), '') from telegram.notification_requests");
    };
    const auto watch_for_a_minute = [&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
    };
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_for_a_minute();
        CHECK(emails().empty());
        CHECK(count_messages(fixture) == 0);
        fixture.sql("update access.media set status = 'missing'");
        co_await watch_for_a_minute();
        CHECK_THAT(emails(), Catch::Contains("The video of “Loops” is missing") &&
                                 Catch::Contains("At least 3 students") &&
                                 Catch::Contains("Upload the video again"));
        CHECK(count_messages(fixture) == 1);
        fixture.sql(R"(
    insert into learning.stepik_lessons values (5, 78, 1, 78, 'Lists', 2, 1, '2020-01-01');
    insert into catalog.lesson_media values (5, 78, 1, 'VIDEO078');
    insert into access.media (course_id, boom_media, status, earned_count) values (5, 'VIDEO078', 'missing', 1))");
        co_await watch_for_a_minute();
        CHECK_THAT(emails(), Catch::Contains("Lessons: Lists; Loops."));
        CHECK(count_messages(fixture) == 2);
    });
}

TEST_CASE("an admin without Telegram gets the operators' problems by email, and no others")
{
    staff_fixture fixture;
    fixture.add_staff(13, "admin");
    fixture.add_staff(14, "support");
    fixture.sql(R"(
    delete from telegram.chats;
    insert into accounts.backups values ('backup', now(), null, 'failed');
    insert into access.external_buyers (external_buyer_id, course_id, subscription_code, hash_hmac, hash_ciphertext, email)
    values (gen_random_uuid(), 5, 's', 'x', 'x', 'x@example.org'))");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
    });
    CHECK(fixture.query_number("select count(*) from telegram.notification_requests") == 1);
    CHECK_THAT(fixture.query_value("select payload from telegram.notification_requests"),
        Catch::Contains("Backups are failing"));
}

TEST_CASE("the problem of a key counts the waiting students of all its courses")
{
    const auto waiting = [](const std::string& students, const std::string& lesson) {
        faults::fault out;
        out.kind = &faults::kinds().front();
        out.key_id = 5;
        out.reasons = {{"Students who wait: {count}.", {{"count", students}}},
            {"Lessons: {lessons}.", {{"lessons", lesson}}}};
        return out;
    };
    const auto merged = faults::merge_by_key({waiting("1", "Loops"), waiting("3", "Lists")});
    CHECK(in_english(merged.at(0).reasons) == "Students who wait: 4. Lessons: Loops; Lists.");
}

TEST_CASE("a brief problem is not reported, and each kind of problem is a separate incident")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    fixture.sql(R"(
    insert into learning.courses (course_id, students) values (5, 40);
    insert into learning.course_health (course_id, ok, problems) values (5, false, '{"The key is refused."}'))");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        fixture.sql("update learning.course_health set ok = true, problems = '{}'");
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 0);
        CHECK(fixture.query_number("select count(*) from telegram.incidents") == 0);

        fixture.sql(R"(
    update learning.course_health set ok = false, problems = '{"The key is refused."}';
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,
        cause, priority, provider_reason) values (gen_random_uuid(), gen_random_uuid(), 5, 501, 's', 'm',
        'failed',
        'on_pass', 'fresh', 'No such subscription'))");
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture) == 2);
        CHECK(count_messages(fixture, "body like '%40 students%' and body like '%The key is refused%'") == 1);
        CHECK(count_messages(
                  fixture, "body like '%1 person is waiting%' and body like '%No such subscription%'") == 1);
    });
}

TEST_CASE("a student whose grants failed for two reasons counts as one waiting person")
{
    staff_fixture fixture;
    fixture.add_staff(11, "author", 5);
    fixture.sql(R"(
    insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,
        cause, priority, provider_reason)
    select gen_random_uuid(), md5(student)::uuid, 5, lesson, 's', 'm', 'failed', 'on_pass', 'fresh', reason
    from (values ('ann', 501, 'No such video'), ('ann', 502, 'No such subscription'),
      ('bob', 501, 'No such video')) as refusals (student, lesson, reason))");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        const auto text = fixture.query_value("select body from telegram.messages");
        CHECK_THAT(text, Catch::Contains("3 videos could not") && Catch::Contains("2 people are waiting"));

        // The site still has one problem for each reason, and the metric counts those.
        const auto found = co_await fixture.ctx->db.transact([](db::transaction& tx) {
            return std::pair(faults::load_faults(tx, faults::everybody, 10),
                faults::read_by_course(tx, faults::everybody));
        });
        std::vector<std::string> by_reason;
        for (const auto& f : found.first)
            if (f.kind->name == "refused" && !f.user_id)
                by_reason.push_back(f.detail + ": " + std::to_string(f.people));
        const std::vector<std::string> expected{"No such subscription: 1", "No such video: 2"};
        CHECK(by_reason == expected);
        CHECK(found.second.at(0).rows == 2);
    });
}

TEST_CASE("a key that several courses hold is one problem and one alert for each person")
{
    staff_fixture fixture;
    const auto owner = base::to_string(fixture.add_staff(11, "author", 5));
    const auto without_chat = base::to_string(fixture.add_staff(15, "author", 5));
    fixture.add_staff(12, "author", 6);
    fixture.sql("delete from telegram.chats where chat_id = 15;"
                "insert into accounts.user_roles (user_id, role, course_id) values ('" +
                owner + "', 'author', 6), ('" + without_chat + "', 'author', 6);" +
                "update catalog.courses set boomstream_key_hmac = 'k', boomstream_key_owner_id = '" + owner +
                "';" + "insert into access.provider_health (course_id, ok) values (5, false), (6, false)");
    const auto titles_for = [&](std::vector<std::int64_t> course_ids) {
        faults::readers readers;
        readers.authors_of = std::move(course_ids);
        std::string out;
        fixture.owner().transact([&](db::transaction& tx) {
            for (const auto& f : faults::load_faults(tx, readers, 10))
                out += f.course_title + ";";
        });
        return out;
    };
    CHECK(titles_for({5, 6}) == "Python <3, Another;");
    CHECK(titles_for({6}) == "Another;");
    fixture.run_scenario([&]() -> async::task<void> {
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "61 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture, "chat_id = 11") == 1);
        CHECK(count_messages(fixture, "chat_id = 12 and body like '%Another%'") == 1);
        CHECK(fixture.query_number("select count(*) from telegram.notification_requests") == 1);

        // The second course has kept the old key.
        fixture.sql("update catalog.courses set boomstream_key_hmac = 'new' where course_id = 5;"
                    "update access.provider_health set ok = true where course_id = 5");
        co_await watch_incidents(*fixture.ctx);
        advance_time(fixture, "121 seconds");
        co_await watch_incidents(*fixture.ctx);
        CHECK(count_messages(fixture, "chat_id = 11 and body like '%Another%'") == 1);
        CHECK(count_messages(fixture, "chat_id = 12 and edited_message_key is null") == 1);
    });
}
