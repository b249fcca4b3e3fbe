#include "domain/link_validation.hpp"
#include "domain/package.hpp"
#include "handlers/pages/formatting.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/testkit/deceptive_links.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;

namespace {

// Empty: rejected.
std::string normalize_or_empty(const std::string& text, link_type allowed)
{
    try {
        return validate_link(text, {allowed}, "address");
    }
    catch (const site::request_error& error) {
        CHECK(error.field() == "address");
        return {};
    }
}

} // namespace

TEST_CASE("links are normalized, whatever was pasted with them")
{
    const auto [kind, written, expected] = GENERATE(table<link_type, std::string, std::string>({
        {link_type::telegram, " @coursegate ", "https://t.me/coursegate"},
        {link_type::telegram, "t.me/coursegate/15?single", "https://t.me/coursegate/15"},
        {link_type::telegram, "https://t.me/joinchat/AAAAAEzX-1_w", "https://t.me/+AAAAAEzX-1_w"},
        {link_type::telegram, "https://t.me/c/1234567890/12", "https://t.me/c/1234567890/12"},
        {link_type::telegram, "https://t.me/a b", ""},
        {link_type::telegram, "https://t.me.evil.example/coursegate", ""},
        {link_type::youtube, "https://youtu.be/dQw4w9WgXcQ?si=trace",
            "https://www.youtube.com/watch?v=dQw4w9WgXcQ"},
        {link_type::youtube, "m.youtube.com/watch?app=desktop&v=dQw4w9WgXcQ&t=3",
            "https://www.youtube.com/watch?v=dQw4w9WgXcQ"},
        {link_type::youtube, "https://www.youtube.com/shorts/dQw4w9WgXcQ",
            "https://www.youtube.com/shorts/dQw4w9WgXcQ"},
        {link_type::youtube, "https://www.youtube.com/watch?v=short", ""},
        {link_type::youtube, "https://vimeo.com/1", ""},
        {link_type::instagram, "https://www.instagram.com/p/CxYz_12abc/?igsh=trace",
            "https://www.instagram.com/p/CxYz_12abc/"},
        {link_type::instagram, "instagram.com/some.one", "https://www.instagram.com/some.one/"},
        {link_type::tiktok, "https://www.tiktok.com/@some.one/video/7234567890123456789?lang=en",
            "https://www.tiktok.com/@some.one/video/7234567890123456789"},
        {link_type::tiktok, "https://www.tiktok.com/explore", ""},
        {link_type::github, "https://github.com/someone/homework/pull/3",
            "https://github.com/someone/homework/pull/3"},
        {link_type::github, "https://github.com", ""},
        {link_type::any, "example.org/page?x=1#part", "https://example.org/page?x=1#part"},
        {link_type::any, "https://m.me/page", "https://m.me/page"},
        {link_type::any, "WWW.Example.org/Page", "https://www.example.org/Page"},
        {link_type::any, "javascript://example.org/%0aalert(1)", ""},
        {link_type::any, "https://example.org/\"><script>", ""},
        {link_type::any, "https://user@example.org/", ""},
        {link_type::any, "localhost", ""},
        {link_type::any, "", ""},
    }));
    INFO(written);
    CHECK(normalize_or_empty(written, kind) == expected);
}

TEST_CASE("a package accepts each of its link types, and lists them when it rejects a link")
{
    const std::vector<link_type> allowed{link_type::telegram, link_type::github};
    CHECK(validate_link("github.com/someone/homework", allowed, "address") ==
          "https://github.com/someone/homework");
    CHECK_THROWS_WITH(validate_link("https://example.org", allowed, "address"),
        "Enter a link such as t.me/channel/15, github.com/name/project");
}

TEST_CASE("a submission requires exactly what its package asks for")
{
    package package;
    package.link_types = {link_type::github};
    package.accepts_file = true;
    package.fields = {{"Group", true}, {"Deadline", false}};
    const auto wrong_field = [&](const submission& content) {
        try {
            validate_input(content, package);
            return std::string();
        }
        catch (const site::request_error& error) {
            return error.slug() + " " + error.field();
        }
    };
    submission content;
    content.fields = {{"Group", "B2"}};
    CHECK(wrong_field(content) == "missing_field address");
    content.file_name = "homework.pdf";
    content.file = "%PDF";
    CHECK(wrong_field(content) == "");
    content.fields = {{"Deadline", "Monday"}};
    CHECK(wrong_field(content) == "missing_field Group");
    content.fields = {{"Group", "B2"}, {"Grade", "5"}};
    CHECK(wrong_field(content) == "unknown_field Grade");
    content.fields.erase("Grade");
    content.file.assign(max_file_bytes + 1, 'x');
    CHECK(wrong_field(content) == "invalid_value file");
}

TEST_CASE("a deceptive link is rejected in a submission, and is not linked in a comment or result")
{
    for (const auto* link : testkit::deceptive_links) {
        INFO(link);
        CHECK_THROWS_AS(validate_link(link, all_link_types(), "address"), site::request_error);
        CHECK(text_lines_json(link).at(0).at("link") == "");
    }
    CHECK_THROWS_AS(validate_link("example.org:x@evil.example", all_link_types(), "a"), site::request_error);
    CHECK(validate_link("example.org:8443/@a", all_link_types(), "a") == "https://example.org:8443/@a");
    task sent;
    sent.address = "https://example.org." + std::string(100, 'a') + ".evil.example/page";
    CHECK(submission_summary(sent).ends_with(".evil.example…"));
}
