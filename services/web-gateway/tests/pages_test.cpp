#include "handlers/middleware/public_routes.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/site/pages.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

const pages& test_pages()
{
    static const pages instance;
    return instance;
}

reader reader_in_language(const std::string& language)
{
    reader out;
    out.language = language;
    return out;
}

bool has(const std::string& text, std::string_view part)
{
    return text.contains(part);
}

http::request request_with_header(const std::string& header, const std::string& value)
{
    http::request out;
    out.headers.set(header, value);
    return out;
}

// The error of loading the site without the file `name`, or with `instead` as its content; "(none)" if it loads.
std::string load_error_without(const std::string& name, std::optional<std::string_view> instead = {})
{
    auto all = built_in_files();
    if (instead)
        all[name] = *instead;
    else
        all.erase(name);
    try {
        const pages broken(all);
    }
    catch (const base::bad_configuration& e) {
        return e.what();
    }
    return "(none)";
}

} // namespace

TEST_CASE("whatever is put into a page is escaped")
{
    nlohmann::json data;
    data["error"] = "<script>alert(1)</script>";
    data["email"] = "\"><script>alert(2)</script>";
    data["next"] = "/x' onfocus='alert(3)";
    auto anna = reader_in_language("en");
    anna.name = "<b>An\u202Ena</b> & \u2067\"co\"";
    const auto page = test_pages().render("login", data, anna);
    CHECK(page.status == 200);
    CHECK_FALSE(has(page.body, "<script>alert"));
    CHECK(has(page.body, "&lt;script&gt;alert(1)&lt;/script&gt;"));
    CHECK(has(page.body, "value=\"&quot;&gt;&lt;script&gt;alert(2)"));
    CHECK(has(page.body, "/x&apos; onfocus=&apos;alert(3)"));
    CHECK(has(page.body, "&lt;b&gt;Anna&lt;/b&gt; &amp; &quot;co&quot;"));
    CHECK_FALSE(has(page.body, "<b>Anna"));
}

TEST_CASE("a page speaks the reader's language from its first line on")
{
    const auto ru = test_pages().render("login", {}, reader_in_language("ru"));
    CHECK(has(ru.body, "<html lang=\"ru\">"));
    CHECK(has(ru.body, "<title>Войти · Coursegate</title>"));
    CHECK(has(ru.body, "<h1>Войти</h1>"));
    CHECK(ru.headers.get("Content-Language") == "ru");
    CHECK(has(test_pages().render("login", {}, reader_in_language("uk")).body, "<h1>Увійти</h1>"));
    CHECK(has(test_pages().render("login", {}, reader_in_language("en")).body, "<h1>Sign in</h1>"));
    // Not one of ours.
    CHECK(has(test_pages().render("login", {}, reader_in_language("fr")).body, "<h1>Войти</h1>"));
    CHECK_FALSE(has(ru.body, "{{"));
}

TEST_CASE("signed-in pages are never cached, and anonymous pages vary by cookie and language")
{
    CHECK(test_pages().render("home", {}, reader_in_language("en")).headers.get("Vary") ==
          "Accept-Language, Cookie");
    auto anna = reader_in_language("en");
    anna.name = "Anna";
    CHECK(test_pages().render("home", {}, anna).headers.get("Cache-Control") == "no-store");
}

TEST_CASE("forms include their CSRF token")
{
    auto anna = reader_in_language("en");
    anna.name = "Anna";
    anna.csrf = "0123abcd";
    CHECK(has(test_pages().render("home", {}, anna).body,
        "<input type=\"hidden\" name=\"csrf\" value=\"0123abcd\">"));
}

TEST_CASE("nothing in a page is inline, so the strict Content-Security-Policy holds")
{
    for (const auto& [name, content] : built_in_files()) {
        if (!name.ends_with(".html"))
            continue;
        INFO(name);
        for (const auto* forbidden : {"<style", " style=", " onclick=", " onload=", "javascript:"})
            CHECK_FALSE(has(std::string(content), forbidden));
        for (auto from = content.find("<script"); from != content.npos;
            from = content.find("<script", from + 1))
            CHECK(content.substr(from, content.find('>', from) - from).find(" src=") != content.npos);
    }
}

TEST_CASE("missing site resources are reported at startup")
{
    CHECK(load_error_without("live_updates.js") == "(none)"); // an asset is missed by the page that names it
    CHECK(has(load_error_without("courses.part.html"), "template app_courses.part.html is missing"));
    CHECK(has(load_error_without("home.html", "{{#t}}never ends"), "home.html is invalid"));
    CHECK(has(load_error_without("home.html", "{{#section}}"), "home.html is invalid"));
    CHECK(has(load_error_without("courses.part.html", "{{> courses}}"), "is invalid"));
    CHECK_THROWS_AS(test_pages().render("nowhere", {}, reader_in_language("en")), std::logic_error);
}

TEST_CASE("an asset's name changes with its content, and it may be kept forever")
{
    const auto path = test_pages().asset_path("site.css");
    CHECK(path.starts_with("/assets/"));
    CHECK(path.ends_with(".site.css"));
    const auto name = path.substr(std::string("/assets/").size());
    const auto asset = test_pages().find_asset(name);
    REQUIRE(asset);
    CHECK(asset->headers.get("Content-Type") == "text/css; charset=utf-8");
    CHECK(asset->headers.get("Cache-Control") == "public, max-age=31536000, immutable");
    CHECK_FALSE(test_pages().find_asset("site.css"));
    CHECK(has(test_pages().render("home", {}, reader_in_language("en")).body, "href=\"" + path + "\""));

    auto other = built_in_files();
    other["site.css"] = "body{}";
    CHECK(pages(other).asset_path("site.css") != path);
}

TEST_CASE("every font that the stylesheet names is served")
{
    const std::string css(built_in_files().at("site.css"));
    constexpr std::string_view opening = "font-display: swap; src: url(/assets/";
    int fonts = 0;
    for (auto at = css.find(opening); at != css.npos; at = css.find(opening, at), ++fonts) {
        at += opening.size();
        const auto font = test_pages().find_asset(css.substr(at, css.find(')', at) - at));
        REQUIRE(font);
        CHECK(font->headers.get("Content-Type") == "font/woff2");
    }
    CHECK(fonts == 3);
}

TEST_CASE("an anonymous visitor's language is their choice, else their browser's, else Russian")
{
    CHECK(reader_of(request_with_header("Accept-Language", "uk-UA,uk;q=0.9,en;q=0.8")).language == "uk");
    CHECK(reader_of(request_with_header("Accept-Language", "de")).language == "ru");
    CHECK(reader_of(http::request()).language == "ru");
    auto both = request_with_header("Accept-Language", "uk");
    both.headers.set("Cookie", "a=b; lang=en");
    CHECK(reader_of(both).language == "en");
    CHECK(reader_of(request_with_header("Cookie", "lang=xx")).language == "ru");
    CHECK(reader_of(request_with_header("Cookie", "slang=en; language=en")).language == "ru");
}

TEST_CASE("a form leads back to pages of this site only")
{
    CHECK(safe_local_path("/login?next=%2Fdashboard") == "/login?next=%2Fdashboard");
    for (const auto* elsewhere : {"//evil.example", "https://evil.example", "/\\evil.example", "", "evil",
             "/a\r\nSet-Cookie: x=y", "/\tx"})
        CHECK(safe_local_path(elsewhere) == "/");
}

TEST_CASE("server errors are pages for browsers and JSON for API clients")
{
    const auto content_type_of_error = [](const std::string& path, const std::string& accept) {
        auto request = request_with_header("Accept", accept);
        request.path = path;
        auto response = http::response::error(405, "method_not_allowed", "No.");
        response.headers.set("Allow", "GET");
        render_server_error(test_pages(), request, response);
        CHECK(response.status == 405);
        CHECK(response.headers.get("Allow") == "GET");
        return response.headers.get("Content-Type").value_or("");
    };
    CHECK(content_type_of_error("/nowhere", "text/html,*/*") == "text/html; charset=utf-8");
    CHECK(content_type_of_error("/nowhere", "*/*") == "application/json; charset=utf-8");
    CHECK(content_type_of_error("/v1/users", "text/html") == "application/json; charset=utf-8");
}

TEST_CASE("each error status has its own message, and only unknown ones are server errors")
{
    const auto page_for_status = [](int status) {
        return test_pages().error_page(status, reader_in_language("en"));
    };
    CHECK(has(page_for_status(400).body, "Check your input"));
    CHECK(has(page_for_status(422).body, "Check your input"));
    CHECK(has(page_for_status(429).body, "Too many requests"));
    CHECK(page_for_status(429).status == 429);
    CHECK(has(page_for_status(418).body, "Something went wrong on our end"));
}

TEST_CASE("the button on an error page names its destination")
{
    const std::pair<std::string, std::string> methods[] = {{"/", "Go to home page"},
        {"/dashboard", "Go to my courses"}, {"/login?next=%2Fshop", "Sign in"},
        {"/shop/7", "Back to purchase"}, {"/profile/identities", "Go to profile"}};
    for (const auto& [path, name] : methods)
        CHECK(has(test_pages().message_page("No", "No.", path, reader_in_language("en")).body,
            path + "\">" + name + "</a>"));
}
