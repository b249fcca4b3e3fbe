#include "coursegate/site/pages.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;

namespace {

// The tabs of a student who is staff, with a star before the marked one.
std::string tab_bar_at(const site::pages& all, const std::string& path)
{
    site::reader anna;
    anna.language = "en";
    anna.name = "Anna";
    anna.is_staff = true;
    anna.path = path;
    const auto html = all.wrap_in_layout({}, {}, anna).body;
    std::string out;
    for (auto at = html.find("<a ", html.find("<nav")); at < html.find("</nav>");
        at = html.find("<a ", at + 1))
    {
        const auto link = html.substr(at, html.find("</a>", at) - at);
        out += (link.find("aria-current") == link.npos ? " " : " *") + link.substr(link.rfind('>') + 1);
    }
    return out.substr(1);
}

} // namespace

TEST_CASE("every page has the same five tabs, and marks the one that it lies below")
{
    const site::pages all;
    for (const auto* path : {"/dashboard", "/lessons/5"})
        CHECK(tab_bar_at(all, path) == "*Home Library Catalog Help Profile");
    for (const auto* path :
        {"/library", "/tickets", "/purchases/1", "/exams/1", "/homework", "/channels", "/live/1"})
        CHECK(tab_bar_at(all, path) == "Home *Library Catalog Help Profile");
    for (const auto* path : {"/shop", "/shop/1", "/shops/1/terms", "/events/1"})
        CHECK(tab_bar_at(all, path) == "Home Library *Catalog Help Profile");
    CHECK(tab_bar_at(all, "/help/ask") == "Home Library Catalog *Help Profile");
    CHECK(tab_bar_at(all, "/helpless") == "Home Library Catalog Help Profile");

    const slices::scoped_modules core_only({});
    CHECK(tab_bar_at(site::pages(), "/profile/email") == "Home Help *Profile");
}
