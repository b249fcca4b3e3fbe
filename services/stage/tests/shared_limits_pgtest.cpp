// What all events or all viewers share: the origin, the ffmpeg processes and a chat's messages.
#include "storage/browser_stream/ingest_sessions.hpp"

#include "coursegate/testkit/sql_cases.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

// "a" and "b" belong to one course, and "c" to another. Each id is the MD5 of a name.
struct three_streams : testkit::database
{
    three_streams()
    {
        sql("insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state)"
            " select md5(t)::uuid, course, t, now(), now() + interval '2 hours', 'UTC', true, true, 'announced'"
            " from (values ('a', 5), ('b', 5), ('c', 6)) s (t, course);"
            "insert into stage.streams (show_id, state) select show_id, 'live' from tickets.shows");
    }
};

} // namespace

TEST_CASE("a new worker of the origin is a crash, unless the origin was restarted")
{
    three_streams data;
    data.sql("update stage.streams set encoder_connected_at = now() where show_id = md5('a')::uuid");
    const std::string known =
        "update stage.origin_health set worker_pid = 7, worker_seen_at = now() - interval '10 s';";
    const auto record_worker_sql = [](const std::string& values) {
        return "select stage.record_origin_worker(" + values + ")";
    };
    const std::string nothing = R"((""))";
    testkit::check_sql_cases(data, "stage",
        "select title from stage.origin_crashes join tickets.v_shows on show_id = any (show_ids) order by 1",
        {
            {"the first response", "", record_worker_sql("7, 600, now()"), nothing, ""},
            {"the same worker", known, record_worker_sql("7, 600, now()"), nothing, ""},
            {"a restart", known, record_worker_sql("8, 10, now()"), nothing, ""},
            {"an outdated response", known, record_worker_sql("6, 600, now() - interval '11 s'"), nothing,
                ""},
            {"a crash", known, record_worker_sql("8, 600, now()"), nothing, "(a)"},
            {"a crash before nginx reports the encoder",
                known + "update stage.streams set key_accepted_at = now() where show_id = md5('c')::uuid",
                record_worker_sql("8, 600, now()"), nothing, "(a) (c)"},
        });
}

TEST_CASE("the last slot for browser streams goes to a course that has none")
{
    three_streams data;
    data.sql(
        "insert into stage.ingest_sessions (show_id, browser_stream_id, sequence_number, container, is_h264, last_chunk_at)"
        " select show_id, show_id, 0, 'mp4', true, now() + ascii(title) * interval '1 minute' from tickets.shows");
    std::vector<base::uuid> fed;
    const auto claim = [&](bool is_last_slot) {
        std::optional<stage::claimed_session> session;
        data.owner().transact(
            [&](db::transaction& tx) { session = stage::claim_ingest_session(tx, fed, is_last_slot); });
        if (session)
            fed.push_back(session->show_id);
        return session.has_value();
    };
    CHECK(claim(/*is_last_slot=*/true));
    CHECK(claim(/*is_last_slot=*/true));
    CHECK_FALSE(claim(/*is_last_slot=*/true));
    CHECK(claim(/*is_last_slot=*/false));
}

TEST_CASE("the last fifth of a chat is for staff and for viewers who have written little")
{
    three_streams data;
    const auto chat = [](int all, int own) {
        return "insert into stage.chats (show_id, last_message_number) values (md5('a')::uuid, " +
               std::to_string(all) +
               "); insert into stage.messages (show_id, number, batch, user_id, speaker, is_staff, text, sent_at)"
               " select md5('a')::uuid, n, 0, md5('anna')::uuid, 1, false, 'Hi', now() - interval '1 hour'"
               " from generate_series(1, " +
               std::to_string(own) + ") n";
    };
    const auto post = [](const std::string& is_staff) {
        return "select refusal from stage.post_chat_message(md5('a')::uuid, md5('anna')::uuid, " + is_staff +
               ", 'Hi', null)";
    };
    testkit::check_sql_cases(data, "stage", "select last_message_number from stage.chats",
        {
            {"before the last fifth", chat(39'999, 10), post("false"), "()", "(40000)"},
            {"a talkative viewer", chat(40'000, 10), post("false"), "(full)", "(40000)"},
            {"a quiet viewer", chat(40'000, 9), post("false"), "()", "(40001)"},
            {"staff", chat(40'000, 10), post("true"), "()", "(40001)"},
        });
}
