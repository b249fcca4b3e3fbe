#include "coursegate/http/message.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/http/sse.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <random>
#include <stdexcept>
#include <string>
#include <vector>

using namespace coursegate::http;

TEST_CASE("header names compare without case, set replaces, add repeats")
{
    headers fields;
    fields.add("Set-Cookie", "a=1");
    fields.add("set-cookie", "b=2");
    fields.set("X-One", "1");
    CHECK(fields.get("SET-COOKIE") == "a=1");
    CHECK(fields.all().size() == 3);
    fields.set("SET-COOKIE", "c=3");
    CHECK(fields.all().size() == 2);
    CHECK(fields.get("Set-Cookie") == "c=3");
    fields.remove("x-one");
    CHECK_FALSE(fields.get("X-One"));
    CHECK_FALSE(fields.has("X-One"));
    CHECK(fields.has("set-cookie"));
}

TEST_CASE("header injection is rejected")
{
    headers fields;
    CHECK_THROWS_AS(fields.set("X", "a\r\nEvil: 1"), std::invalid_argument);
    CHECK_THROWS_AS(fields.add("X", "a\nb"), std::invalid_argument);
    CHECK_THROWS_AS(fields.add("X", std::string("a\0b", 3)), std::invalid_argument);
    CHECK_THROWS_AS(fields.add("X: y", "a"), std::invalid_argument);
    CHECK_THROWS_AS(fields.add("", "a"), std::invalid_argument);
    try {
        fields.set("Authorization", "Bearer topsecret\n");
        FAIL("accepted");
    }
    catch (const std::invalid_argument& e) {
        CHECK(std::string(e.what()).find("topsecret") == std::string::npos);
    }
    CHECK(fields.all().empty());
}

TEST_CASE("queries are decoded, and never throw")
{
    const auto parsed = query::parse("a=1&b=%20x+y&c&=d&e=f=g&a=2&%D1%8F=%zz&h=%&&i=%4");
    CHECK(parsed.get("a") == "1");
    CHECK(parsed.get_all("a") == std::vector<std::string>{"1", "2"});
    CHECK(parsed.get("b") == " x y");
    CHECK(parsed.get("c") == "");
    CHECK(parsed.get("") == "d");
    CHECK(parsed.get("e") == "f=g");
    CHECK(parsed.get("я") == "%zz");
    CHECK(parsed.get("h") == "%");
    CHECK(parsed.get("i") == "%4");
    CHECK_FALSE(parsed.get("nothing"));
    CHECK(query::parse("").all().empty());
}

TEST_CASE("response helpers set their status and headers")
{
    const auto reply = response::error(409, "duplicate", "There is one already.", "email");
    CHECK(reply.status == 409);
    CHECK(reply.headers.get("Content-Type") == "application/json; charset=utf-8");
    CHECK(nlohmann::json::parse(reply.body) ==
          nlohmann::json({{"error", "duplicate"}, {"message", "There is one already."}, {"field", "email"}}));
    CHECK_FALSE(nlohmann::json::parse(response::error(400, "x", "y").body).contains("field"));
    CHECK(response::redirect("/there").status == 303);
    CHECK(response::redirect("/there").headers.get("Location") == "/there");
    CHECK(response::html(200, "<p>").headers.get("Content-Type") == "text/html; charset=utf-8");
    CHECK(response::json(200, {{"title", "broken \xff utf-8"}}).body.contains("broken"));
}

namespace {

std::vector<sse_event> parse_in_chunks(const std::string& text, std::size_t chunk, sse_parser& parser)
{
    std::vector<sse_event> out;
    for (std::size_t at = 0; at < text.size(); at += chunk)
        parser.parse_chunk(std::string_view(text).substr(at, chunk), [&](const sse_event& event) {
            out.push_back(event);
            return true;
        });
    return out;
}

} // namespace

TEST_CASE("an event is written as the standard has it")
{
    CHECK(format_sse({"7.1", "grant_issued", "{\"a\":1}"}) ==
          "id: 7.1\nevent: grant_issued\ndata: {\"a\":1}\n\n");
    CHECK(format_sse({"", "", "one\ntwo\r\nthree\rfour\n"}) ==
          "data: one\ndata: two\ndata: three\ndata: four\ndata: \n\n");
    CHECK(format_sse({"1\nevent: evil", "a\r\nb", ""}) == "id: 1 event: evil\nevent: a  b\ndata: \n\n");
}

TEST_CASE("events are read back the same however they are cut")
{
    std::mt19937 random(20260101);
    std::string text = "\xEF\xBB\xBF: hello\n\n";
    std::vector<sse_event> sent;
    for (int i = 0; i < 200; ++i) {
        sse_event event;
        event.id = std::to_string(i) + "." + std::to_string(random() % 1000);
        event.event = i % 3 ? "kind" + std::to_string(i % 5) : "";
        for (unsigned n = random() % 40; n > 0; --n)
            event.data += "ab \n:я{}"[random() % 8];
        sent.push_back(event);
        text += format_sse(event) + (i % 7 ? "" : ": \n\n");
    }
    for (const std::size_t chunk : {1U, 2U, 3U, 7U, 100U, 100'000U}) {
        sse_parser parser;
        const auto received = parse_in_chunks(text, chunk, parser);
        REQUIRE(received.size() == sent.size());
        for (std::size_t i = 0; i < sent.size(); ++i) {
            CHECK(received[i].id == sent[i].id);
            CHECK(received[i].event == sent[i].event);
            CHECK(received[i].data == sent[i].data);
        }
        CHECK(parser.last_id() == sent.back().id);
        CHECK(parser.dropped_count() == 0);
    }
}

TEST_CASE("edge cases of the event stream format")
{
    sse_parser parser;
    const auto received =
        parse_in_chunks("data:no space\r\rdata\ndata\n\nid: 5\n\nevent: lost\n\ndata: kept id\r\n\r\n"
                        "unknown: x\nretry: 10\ndata:  two spaces\n\ndata: unfinished",
            5, parser);
    REQUIRE(received.size() == 4);
    CHECK(received[0].data == "no space");
    CHECK(received[1].data == "\n");
    CHECK(received[2].data == "kept id");
    CHECK(received[2].id == "5");
    CHECK(received[2].event.empty());
    CHECK(received[3].data == " two spaces");
}

TEST_CASE("an event or line without an end is dropped, and what follows is read")
{
    for (const std::size_t chunk : {1U, 64U, 100'000U}) {
        sse_parser parser(100);
        std::string many;
        for (int i = 0; i < 50; ++i)
            many += "data: 12345\n";
        const auto received = parse_in_chunks(
            "data: " + std::string(5000, 'x') + "\n\ndata: good\n\n" + many + "\ndata: fine\n\n", chunk,
            parser);
        REQUIRE(received.size() == 2);
        CHECK(received[0].data == "good");
        CHECK(received[1].data == "fine");
        CHECK(parser.dropped_count() == 2);
    }
}

TEST_CASE("a reader may stop the parser")
{
    sse_parser parser;
    int count = 0;
    CHECK_FALSE(parser.parse_chunk(
        "data: 1\n\ndata: 2\n\ndata: 3\n\n", [&](const sse_event&) { return ++count < 2; }));
    CHECK(count == 2);
}
