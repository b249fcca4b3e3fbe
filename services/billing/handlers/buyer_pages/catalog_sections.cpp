#include "handlers/buyer_pages/catalog_sections.hpp"

#include "coursegate/site/student_tabs.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

struct catalog_section
{
    std::string title;
    std::string path{};
    bool has_own_page = false; // which also lists what is not for sale, such as a course's live lessons
    std::vector<nlohmann::json> cards{};
};

std::vector<catalog_section> group_into_sections(const texts::localizer& tr, const nlohmann::json& cards)
{
    using slices::audience;
    std::vector<catalog_section> out;
    out.push_back({tr.text(texts::msg("Courses"))});
    for (const auto open_to : {audience::anybody, audience::students})
        for (const auto& page : site::student_pages(open_to))
            out.push_back({tr.text(page.title), page.path, open_to == audience::anybody});
    out.push_back({tr.text(texts::msg("More"))}); // takes what matches no other
    for (const auto& card : cards) {
        const auto section_key = site::section_of(card.at("goods_path").get_ref<const std::string&>());
        const auto matches = [&](const catalog_section& s) {
            return site::section_of(s.path) == section_key;
        };
        std::find_if(out.begin(), out.end() - 1, matches)->cards.push_back(card);
    }
    return out;
}

} // namespace

nlohmann::json catalog_sections_json(const texts::localizer& tr, const nlohmann::json& cards)
{
    const auto all = group_into_sections(tr, cards);
    const bool has_several = std::ranges::count_if(all, [](const auto& s) { return !s.cards.empty(); }) > 1;
    auto sections = nlohmann::json::array();
    auto links = nlohmann::json::array();
    for (const auto& section : all) {
        const auto id = "section-" + std::to_string(sections.size());
        if (!section.cards.empty())
            sections.push_back({{"section", has_several ? section.title : ""}, {"section_id", id},
                {"products", section.cards}});
        if (section.has_own_page || (has_several && !section.cards.empty()))
            links.push_back(
                {{"label", section.title}, {"path", section.has_own_page ? section.path : "#" + id}});
    }
    return {{"sections", sections}, {"section_links", links}};
}

} // namespace coursegate::billing
