#include "handlers/buyer_pages/catalog_sections.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;

TEST_CASE("the catalog groups courses, events and channels, and always leads to the list of events")
{
    const texts::catalogue translations;
    texts::user_locale english;
    english.language = "en";
    // Returns "<section>:<number of products> " for each section, followed by the paths of the section links.
    const auto catalog_of = [&](std::initializer_list<const char*> paths) {
        auto cards = nlohmann::json::array();
        for (const auto* path : paths)
            cards.push_back({{"goods_path", path}});
        const auto data = billing::catalog_sections_json(texts::localizer(translations, english), cards);
        std::string out;
        for (const auto& s : data["sections"])
            out += s.value("section", "") + ":" + std::to_string(s["products"].size()) + " ";
        for (const auto& link : data["section_links"])
            out += link.value("path", "");
        return out;
    };
    CHECK(catalog_of({"/exams/1", "/channels", "/events/1", "", "/events"}) ==
          "Courses:1 Events:2 Channels:1 More:1 #section-0/events#section-2#section-3");
    CHECK(catalog_of({"", ""}) == ":2 /events");
    CHECK(catalog_of({}) == "/events");
}
