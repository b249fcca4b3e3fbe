// The SQL functions that issue viewing tokens, and that authorise the edges' requests.
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/sql_cases.hpp"

#include <catch2/catch.hpp>

#include <string>

using namespace coursegate;

namespace {

// A live stream, for which Anna has one ticket. Each id is the MD5 of a name.
struct live_stream : testkit::database
{
    live_stream()
    {
        sql("insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state)"
            " values (md5('show')::uuid, 5, 'Lesson', now(), now() + interval '2 hours', 'UTC', true, true, 'announced');"
            "insert into stage.streams (show_id, state) values (md5('show')::uuid, 'live');"
            "create table tickets.test_rights as select * from tickets.v_stream_rights;"
            "create or replace view tickets.v_stream_rights as select * from tickets.test_rights;"
            "insert into tickets.test_rights values (md5('show')::uuid, md5('anna')::uuid, 'ticket', 7)");
    }
};

// Anna watches on her phone, with the token "old". `changes` is SQL; the default changes nothing.
std::string insert_viewing_sql(const std::string& changes = "ended = null")
{
    return "insert into stage.viewing_sessions (token_hash, show_id, user_id, session_id, device, recording_days)"
           " values ('old', md5('show')::uuid, md5('anna')::uuid, md5('phone')::uuid, 'phone', 7);"
           "update stage.viewing_sessions set " +
           changes + ";";
}

std::string time_ago_sql(const std::string& interval)
{
    return "now() - interval '" + interval + "'";
}

std::string end_stream_sql(const std::string& interval)
{
    return "update stage.streams set state = 'ended', ended_at = " + time_ago_sql(interval) + ";";
}

std::string issue_token_sql(const std::string& session, const std::string& old_token, bool takes_over)
{
    return "select * from stage.issue_playback_token(md5('show')::uuid, md5('anna')::uuid, md5('" + session +
           "')::uuid, '" + old_token + "', 'new', " + (takes_over ? "true" : "false") + ", 1)";
}

std::string edge_request_sql(const std::string& purpose, const std::string& network = "192.0.2.1",
    const std::string& program = "Firefox")
{
    return "select is_open from stage.authorize_edge_requests('{old}', array[md5('show')::uuid], '{" +
           purpose + "}', '{" + network + "}', '{" + program + "}')";
}

} // namespace

TEST_CASE("issue_playback_token admits one device for each ticket", "[gate]")
{
    live_stream stream;
    const auto on_laptop = issue_token_sql("laptop", "", /*takes_over=*/false);
    const auto renew = issue_token_sql("phone", "old", /*takes_over=*/false);
    const auto tokens = [](int count, const std::string& age) {
        return "insert into stage.token_counts (user_id, show_id, issued_token_count, since) values (md5('anna')::uuid, md5('show')::uuid, " +
               std::to_string(count) + ", " + time_ago_sql(age) + ")";
    };
    const std::string no_ticket = "delete from tickets.test_rights";
    const std::string no_recording = "update tickets.test_rights set recording_days = 0";

    testkit::check_sql_cases(stream, "stage",
        "select encode(token_hash, 'escape'), ended from stage.viewing_sessions order by 1",
        {
            {"a first device", "", on_laptop, "(watch,)", "(new,)"},
            {"no ticket", no_ticket, on_laptop, "(no_ticket,)", ""},
            {"a returned ticket", insert_viewing_sql() + no_ticket, renew, "(returned,)", "(old,)"},
            {"a renewal", insert_viewing_sql(), renew, "(watch,)", "(new,)"},
            {"a second device", insert_viewing_sql(), on_laptop, "(elsewhere,phone)", "(old,)"},
            {"a token copied to another session", insert_viewing_sql(),
                issue_token_sql("laptop", "old", /*takes_over=*/false), "(elsewhere,phone)", "(old,)"},
            {"a takeover", insert_viewing_sql(), issue_token_sql("laptop", "", /*takes_over=*/true),
                "(watch,)", "(new,) (old,moved)"},
            {"a second tab", insert_viewing_sql(), issue_token_sql("phone", "", /*takes_over=*/false),
                "(watch,)", "(new,) (old,moved)"},
            {"an idle first device", insert_viewing_sql("seen_at = " + time_ago_sql("15 s")), on_laptop,
                "(watch,)", "(new,) (old,moved)"},
            {"a displaced page cannot renew", insert_viewing_sql("ended = 'moved'"), renew, "(moved,)",
                "(old,moved)"},
            {"a displaced page can take over", insert_viewing_sql("ended = 'moved'"),
                issue_token_sql("phone", "old", /*takes_over=*/true), "(watch,)", "(new,) (old,moved)"},
            {"two tickets",
                insert_viewing_sql() + "insert into tickets.test_rights table tickets.test_rights", on_laptop,
                "(watch,)", "(new,) (old,)"},
            {"staff", insert_viewing_sql() + "update tickets.test_rights set why = 'staff'", on_laptop,
                "(watch,)", "(new,) (old,)"},
            {"a recording", end_stream_sql("167 hours"), on_laptop, "(watch,)", "(new,)"},
            {"an expired recording", end_stream_sql("168 hours"), on_laptop, "(ended,)", ""},
            {"the chat outlasts the video", end_stream_sql("14 min") + no_recording, on_laptop, "(watch,)",
                "(new,)"},
            {"the chat has closed", end_stream_sql("15 min") + no_recording, on_laptop, "(ended,)", ""},
        });
    testkit::check_sql_cases(stream, "stage", "select issued_token_count from stage.token_counts",
        {
            {"the last token within the rate limit", tokens(59, "9 min"), on_laptop, "(watch,)", "(60)"},
            {"above the rate limit", tokens(60, "9 min"), on_laptop, "(too_often,)", "(60)"},
            {"a new period", tokens(60, "10 min"), on_laptop, "(watch,)", "(1)"},
        });
    testkit::check_sql_cases(stream, "stage", "select allows_any_client from stage.viewing_sessions",
        {
            {"a renewal soon after a refusal", insert_viewing_sql("refused_at = " + time_ago_sql("14 s")),
                renew, "(watch,)", "(t)"},
            {"a later renewal", insert_viewing_sql("refused_at = " + time_ago_sql("15 s")), renew, "(watch,)",
                "(f)"},
        });
}

TEST_CASE("authorize_edge_requests authorises requests and counts the seconds watched", "[gate]")
{
    live_stream stream;
    const auto video = edge_request_sql("picture");
    const auto recording = edge_request_sql("recording");
    const std::string rehearsal = "update stage.streams set state = 'rehearsal'";

    testkit::check_sql_cases(stream, "stage",
        "select coalesce(sum(seconds), 0)::int from stage.viewed_minutes",
        {
            {"a first request", insert_viewing_sql(), video, "(t)", "(2)"},
            {"a duplicate request", insert_viewing_sql() + video, video, "(t)", "(2)"},
            {"a later request", insert_viewing_sql("counted_at = " + time_ago_sql("4 s")), video, "(t)",
                "(4)"},
            {"a long gap", insert_viewing_sql("counted_at = " + time_ago_sql("50 s")), video, "(t)", "(10)"},
            {"the chat is not counted", insert_viewing_sql(), edge_request_sql("chat"), "(t)", "(0)"},
            {"staff are not counted", insert_viewing_sql("is_staff = true"), video, "(t)", "(0)"},
            {"an interruption is not counted",
                insert_viewing_sql() + "update stage.streams set state = 'interrupted'", video, "(t)", "(0)"},
            {"an ended viewing", insert_viewing_sql("ended = 'returned'"), video, "", "(0)"},
            {"an expired token", insert_viewing_sql("seen_at = " + time_ago_sql("61 s")), video, "", "(0)"},
            {"a rehearsal is hidden", insert_viewing_sql() + rehearsal, video, "(f)", "(0)"},
            {"staff see a rehearsal", insert_viewing_sql("is_staff = true") + rehearsal, video, "(t)", "(0)"},
            {"the last seconds", insert_viewing_sql() + end_stream_sql("4 s"), video, "(t)", "(0)"},
            {"after the end", insert_viewing_sql() + end_stream_sql("5 s"), video, "(f)", "(0)"},
            {"a batch with an unknown token and a wrong show", insert_viewing_sql(),
                "select ordinal, is_open from stage.authorize_edge_requests('{unknown,old,old}', array[md5('show'), md5('other'), md5('show')]::uuid[],"
                " '{picture,picture,picture}', '{a,a,a}', '{b,b,b}')",
                "(3,t)", "(2)"},
        });
    const std::string first_segment = "select first_segment from stage.authorize_edge_requests('{old}',"
                                      " array[md5('show')::uuid], '{picture}', '{a}', '{b}')";
    testkit::check_sql_cases(stream, "stage", "select state from stage.streams",
        {
            {"viewers begin at “Go live”",
                insert_viewing_sql() + "update stage.streams set started_at = to_timestamp(1800000000.0005)",
                first_segment, "(1800000000001)", "(live)"},
            {"a preview that is ended shows no last seconds",
                insert_viewing_sql() + rehearsal + ";update stage.streams set state = 'ended'", first_segment,
                "(9999999999999)", "(ended)"},
        });
    const auto paused = insert_viewing_sql() + end_stream_sql("2 hours") + recording +
                        ";update stage.viewing_sessions set seen_at = ";
    testkit::check_sql_cases(stream, "stage", "select count(*) from stage.replays",
        {
            {"a recording", insert_viewing_sql() + end_stream_sql("167 hours"), recording, "(t)", "(1)"},
            {"an expired recording", insert_viewing_sql() + end_stream_sql("168 hours"), recording, "",
                "(0)"},
            {"no recording before the end", insert_viewing_sql(), recording, "", "(0)"},
            {"a pause of an hour", paused + time_ago_sql("60 min"), recording, "(t)", "(1)"},
            {"a longer pause", paused + time_ago_sql("61 min"), recording, "", "(1)"},
        });
}

TEST_CASE("devices that play at the same time use a ticket each", "[gate]")
{
    live_stream stream;
    const auto other = [](const std::string& session, const std::string& played_ago) {
        return "insert into stage.viewing_sessions (token_hash, show_id, user_id, session_id, played_at) values"
               " (gen_random_uuid()::text::bytea, md5('show')::uuid, md5('anna')::uuid, md5('" +
               session + "')::uuid, " + time_ago_sql(played_ago) + ");";
    };
    const auto phone = insert_viewing_sql();
    const auto laptop = other("laptop", "2 s");
    const auto play = edge_request_sql("picture");
    testkit::check_sql_cases(stream, "stage", "select max(tickets) from stage.v_watchers",
        {
            {"one device", phone, play, "(t)", "(1)"},
            {"two devices", phone + laptop, play, "(t)", "(2)"},
            {"three devices", phone + laptop + other("tablet", "1 s"), play, "(t)", "(3)"},
            {"one device after the other", phone + other("laptop", "1 min"), play, "(t)", "(1)"},
            {"a reloaded page", phone + other("phone", "2 s"), play, "(t)", "(1)"},
            {"two players that share a session",
                insert_viewing_sql("played_at = " + time_ago_sql("4 s")) + other("phone", "2 s"), play, "(t)",
                "(2)"},
            {"two devices are allowed per ticket", insert_viewing_sql("devices_per_ticket = 2") + laptop,
                play, "(t)", "(1)"},
            {"the second device has left",
                phone + laptop + play + "; delete from stage.viewing_sessions where token_hash <> 'old'",
                play, "(t)", "(2)"},
            {"a recording", phone + laptop + end_stream_sql("1 h"), edge_request_sql("recording"), "(t)",
                "(2)"},
        });
}

TEST_CASE("authorize_edge_requests binds a token to its first client", "[gate]")
{
    live_stream stream;
    const auto strict = insert_viewing_sql() + edge_request_sql("picture");
    const auto loose = insert_viewing_sql("allows_any_client = true") + edge_request_sql("picture");
    const auto by_ipv6 = edge_request_sql("picture", "2001:db8::/64");

    // A rejection is recorded only where a loose token would have avoided it.
    testkit::check_sql_cases(stream, "stage", "select refused_at is not null from stage.viewing_sessions",
        {
            {"another address", strict, edge_request_sql("picture", "192.0.2.2"), "", "(f)"},
            {"another program", strict, edge_request_sql("picture", "192.0.2.1", "VLC"), "", "(f)"},
            {"another program for the chat", strict, edge_request_sql("chat", "192.0.2.1", "Safari"), "(t)",
                "(f)"},
            {"another address for the chat", strict, edge_request_sql("chat", "192.0.2.2"), "", "(t)"},
            {"IPv6 after IPv4", strict, by_ipv6, "", "(t)"},
            {"a loose token allows both", loose, by_ipv6, "(t)", "(f)"},
            {"a loose token allows no second IPv4 address", loose, edge_request_sql("picture", "192.0.2.2"),
                "", "(f)"},
        });
}

TEST_CASE("end_invalid_viewings changes a whole audience in linear time", "[gate]")
{
    live_stream stream;
    const std::string audience =
        "insert into stage.viewing_sessions (token_hash, show_id, user_id)"
        " select n::text::bytea, md5('show')::uuid, md5(n::text)::uuid from generate_series(1, 2000) n;"
        "insert into tickets.test_rights select show_id, user_id, 'ticket', 7 from stage.viewing_sessions";

    testkit::check_sql_cases(stream, "stage",
        "select count(*), pg_stat_get_xact_numscans('stage.viewing_sessions_pkey'::regclass) < 10000"
        " from stage.viewing_sessions where recording_days = 7 and ended is null",
        {{"the author has added a recording", audience,
            "select count(*) from stage.end_invalid_viewings(md5('show')::uuid, 1)", "(1)", "(2000,t)"}});
}
