#include "clients/url_credentials.hpp"
#include "commands/command.hpp"
#include "commands/dead_letters.hpp"
#include "commands/demo.hpp"
#include "commands/unrouted_events.hpp"
#include "domain/usage_parser.hpp"

#include "coursegate/amqp/queue_inspector.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace coursegate;
using namespace coursegate::ctl;

namespace {

base::result<login> login_of(const std::string& url)
{
    return parse_login(base::secret{url});
}

std::string usage_error_of(const std::vector<std::string>& argv)
{
    try {
        const arguments args{argv, {"--limit", "--id"}, {"--yes"}};
        args.number("--limit", 20, 1);
        return "(none)";
    }
    catch (const usage_error& e) {
        return e.what();
    }
}

amqp::dead_letter unrouted_event(const std::string& schema)
{
    amqp::dead_letter message;
    message.type = "lesson_passed";
    message.body = schema.empty() ? "no event" : R"({"dataschema": ")" + schema + "\"}";
    return message;
}

} // namespace

TEST_CASE("user and password are read out of a connection URL")
{
    const auto plain = login_of("postgresql://anna:secret@db.example:5433/coursegate?sslmode=require");
    REQUIRE(plain.has_value());
    CHECK(plain->user == "anna");
    CHECK(plain->password.expose() == "secret");
    const auto escaped = login_of("amqp://a%2Fb:p%40ss%3a%25word@rabbit//vhost");
    REQUIRE(escaped.has_value());
    CHECK(escaped->user == "a/b");
    CHECK(escaped->password.expose() == "p@ss:%word");
    CHECK(login_of("amqp://u:p%40@h")->password.expose() == "p@");       // at the very end
    CHECK(login_of("amqp://u:p@ss:w@h")->password.expose() == "p@ss:w"); // written as it is
    CHECK(login_of("amqp://u:50%@h")->password.expose() == "50%");
    CHECK(login_of("amqp://u:%zz@h")->password.expose() == "%zz");
}

TEST_CASE("a URL without user or password is rejected without being shown")
{
    for (const auto* url : {"secret", "amqp://host", "amqp://user@host", "amqp://user:@host",
             "amqp://:secret@host", "postgresql://host/db?u=a:secret@b"})
    {
        INFO(url);
        const auto login = login_of(url);
        REQUIRE_FALSE(login.has_value());
        CHECK(login.error().code == base::errc::malformed);
        CHECK(!login.error().detail.contains("secret"));
    }
}

TEST_CASE("arguments are parsed into options, switches and positionals")
{
    const arguments args{
        {"show", "--limit", "3", "queue", "--yes", "--id", "a", "--id", "b"}, {"--limit", "--id"}, {"--yes"}};
    CHECK(args.positional() == std::vector<std::string>{"show", "queue"});
    CHECK(args.number("--limit", 20, 1) == 3);
    CHECK(args.number("--count", 7) == 7);
    CHECK(args.has("--yes"));
    CHECK_FALSE(args.has("--no"));
    CHECK(args.value("--id") == "a");
    CHECK(args.values("--id") == std::vector<std::string>{"a", "b"});
    CHECK(args.value("--lang", "en") == "en");
}

TEST_CASE("invalid arguments are rejected by name")
{
    CHECK(usage_error_of({"--limit"}) == "--limit requires a value");
    CHECK(usage_error_of({"--once"}) == "unknown option --once");
    CHECK(usage_error_of({"--limit", "many"}) == "--limit must be an integer, not 'many'");
    CHECK(usage_error_of({"--limit", "3x"}) == "--limit must be an integer, not '3x'");
    CHECK(usage_error_of({"--limit", "99999999999999999999"}).contains("an integer"));
    CHECK(usage_error_of({"--limit", "0"}) == "--limit must be at least 1, not 0");
    CHECK(usage_error_of({"--limit", "1"}) == "(none)");
}

TEST_CASE("a queue is found by any of its names")
{
    for (const auto* word : {"stepik-sync.requests", "stepik-sync.requests.dead",
             "school.one.stepik-sync.requests", "school.one.stepik-sync.requests.dead"})
        CHECK(resolve_queue_name(word) == "stepik-sync.requests");
    CHECK_THROWS_WITH(resolve_queue_name("sync.requests"),
        Catch::Contains("unknown queue 'sync.requests'") && Catch::Contains("web-gateway.event-log"));
}

TEST_CASE("a dead letter shows our reason, or else the broker's")
{
    amqp::dead_letter message;
    CHECK(message.reason() == "unknown");
    message.headers["x-first-death-reason"] = "delivery_limit";
    CHECK(message.reason() == "broker: delivery_limit");
    message.headers["x-reason"] = "attempts ran out";
    CHECK(message.reason() == "attempts ran out");
}

TEST_CASE("an undelivered event is distinguished from one without subscribers")
{
    amqp::topology topology;
    topology.queues.resize(2);
    topology.queues[0].bindings = {"lesson_passed.v1", "grant_issued.v1"};
    topology.queues[1].bindings = {"lesson_passed.v1"};
    const auto missed = count_undelivered_events(
        {unrouted_event("urn:coursegate:event:lesson_passed:v1"),
            unrouted_event("urn:coursegate:event:lesson_passed:v2"),
            unrouted_event("urn:coursegate:event:course_closed:v1"),
            unrouted_event("urn:other:lesson_passed:v1"),
            unrouted_event("urn:coursegate:event:lesson_passed:v1"), unrouted_event("")},
        topology);
    CHECK(missed == std::map<std::string, int>{{"lesson_passed.v1", 2}});
}

TEST_CASE("a demo that is run again enrols other students")
{
    const auto now = base::now();
    const auto first = new_student_ids(now, 5);
    const auto second = new_student_ids(now + std::chrono::seconds(1), 5);
    REQUIRE(first.size() == 5);
    CHECK(std::adjacent_find(first.begin(), first.end()) == first.end());
    for (const auto id : second)
        CHECK(std::find(first.begin(), first.end(), id) == first.end());
}

TEST_CASE("a usage line says what a command takes")
{
    const auto usage =
        parse_usage("grants unlock USER LESSON --message-to-student TEXT [--course ID] [--limit N] [--yes]");
    CHECK(usage.name == "grants unlock");
    // "!" marks a required argument, and "?" a switch.
    std::string all;
    for (const auto& w : usage.args)
        all += w.field + (w.flag.empty() ? "" : " by " + w.flag) + (w.is_required ? "!" : "") +
               (w.is_switch ? "?" : "") + ", ";
    CHECK(
        all ==
        "user!, lesson!, message_to_student by --message-to-student!, course by --course, limit by --limit, yes by --yes?, ");
    CHECK(parse_usage("users [WORDS]").args.at(0).field == "words");
    CHECK(parse_usage("users rotate-code USER").name == "users rotate-code");
}

TEST_CASE("the command with the longest matching name is chosen")
{
    std::vector<std::string> argv{"users", "add", "anna@example.org"};
    CHECK(match_command(argv)->name == "users add");
    CHECK(argv == std::vector<std::string>{"anna@example.org"});
    argv = {"users", "anna"};
    CHECK(match_command(argv)->name == "users");
    argv = {"user"};
    CHECK(match_command(argv) == nullptr);
}

TEST_CASE("--help leaves out the commands for programs, which still run")
{
    for (const std::string name : {"split-settings", "should-start", "container-setup", "ready"}) {
        CHECK(std::ranges::count(commands_for_people(), name, &command::name) == 0);
        std::vector argv{name};
        CHECK(match_command(argv) != nullptr);
    }
}

TEST_CASE("--help names what a command takes")
{
    for (const auto& command : all_commands()) {
        CHECK(command.usage.starts_with(command.name));
        if (command.name == "dead-letters")
            CHECK(command.usage.contains("dead-letters show QUEUE [--limit N]"));
        if (command.name == "demo")
            CHECK(!command.usage.contains("--once"));
    }
}
