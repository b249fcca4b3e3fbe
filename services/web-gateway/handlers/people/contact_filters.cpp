#include "handlers/people/contact_filters.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

std::string contact_list_path(const contact_filter& filter)
{
    return "/admin/students" + contact_filter_query(filter);
}

nlohmann::json usual_filter_chips(
    const texts::localizer& tr, const contact_filter& current, const segment_counts& counts)
{
    auto out = nlohmann::json::array();
    const auto add = [&](std::string_view title, const contact_filter& chip_filter,
                         std::optional<int> count) {
        const bool is_chosen = chip_filter.audience.terms == current.audience.terms &&
                               chip_filter.is_without_account == current.is_without_account;
        if (count == 0 && !is_chosen)
            return;
        const auto shown = count.value_or(0) == 0        ? std::string()
                           : *count >= max_segment_count ? std::to_string(max_segment_count - 1) + "+"
                                                         : std::to_string(*count);
        out.push_back({{"path", contact_list_path(chip_filter)}, {"name", tr.text(title)}, {"count", shown},
            {"chosen", is_chosen}});
    };
    const auto of_kind = [](const char* kind) {
        contact_filter kind_filter;
        kind_filter.audience.terms.push_back({kind});
        return kind_filter;
    };
    add(msg("All"), {}, {});
    add(msg("Students"), of_kind("students"), {});
    add(msg("Stuck"), of_kind("stuck"), counts.stuck);
    add(msg("Inactive"), of_kind("away"), counts.away);
    add(msg("No account"), {.is_without_account = true}, counts.without_account);
    return out;
}

// The options of the form: first those without a title, then a group for each kind. Lessons are many, and come last.
nlohmann::json filter_option_groups(const texts::localizer& tr, std::vector<site::audience::part> choices)
{
    std::ranges::stable_sort(choices, {}, [](const site::audience::part& p) {
        return p.title.empty() ? 0 : base::parse_uuid(p.term.subject) ? 1 : 2;
    });
    auto out = nlohmann::json::array();
    for (const auto& choice : choices) {
        if (choice.term.kind == "contacts") // open set
            continue;
        const auto label = choice.title.empty() ? tr.text(msg("General"))
                                                : site::describe_audience_part(tr, {choice.term, "…"});
        if (out.empty() || out.back()["group"] != label)
            out.push_back({{"group", label}});
        out.back()["options"].push_back({{"value", site::to_string(std::vector{choice.term})},
            {"label", site::describe_audience_part(tr, choice)}});
    }
    return out;
}

} // namespace

contact_filter parse_contact_filter(site::query_reader& query)
{
    contact_filter out;
    out.search = site::validate_line(query.text("q").value_or(""), "q", 100);
    const auto shown = query.text("show").value_or("");
    out.is_without_account = shown == "no-account";
    const auto named = query.text("audience");
    if (named && !shown.empty())
        throw site::invalid("show", "Specify either audience or show.");
    if (!out.is_without_account)
        out.audience.terms = site::parse_audience_terms(named.value_or(shown), named ? "audience" : "show");
    std::erase(out.audience.terms, site::audience_term{"contacts"});
    out.audience.course_id = query.id("course");
    return out;
}

bool add_submitted_filter(site::query_reader& query, site::audience_filter& filter)
{
    const auto match = query.text("match").value_or("is");
    const auto added = query.text("filter");
    site::validate_one_of(match, "match", {"is", "is_not"});
    if (!added)
        return false;
    const auto before = site::to_string(filter.terms);
    filter.terms = site::parse_audience_terms(
        before + (before.empty() ? "" : ",") + (match == "is" ? "" : "-") + *added, "filter");
    return true;
}

std::string contact_filter_query(const contact_filter& filter)
{
    if (filter.is_without_account)
        return "?show=no-account" +
               (filter.audience.course_id ? "&course=" + std::to_string(*filter.audience.course_id) : "");
    return "?" + site::to_query_string(filter.audience) +
           (filter.search.empty() ? "" : "&q=" + base::percent_encode(filter.search));
}

nlohmann::json contact_filters_json(const texts::localizer& tr, const contact_filter& filter,
    const site::audience& selected, const segment_counts& counts, std::vector<site::audience::part> choices)
{
    nlohmann::json out{{"chips", usual_filter_chips(tr, filter, counts)}};
    if (filter.is_without_account)
        return out;
    const auto& terms = filter.audience.terms;
    for (const auto& part : selected.parts) {
        auto without = filter;
        if (std::erase(without.audience.terms, part.term) > 0)
            out["applied"]["terms"].push_back(
                {{"description", site::describe_audience(tr, {{part}, false, {}, {}})},
                    {"path", contact_list_path(without)}});
    }
    if (!filter.search.empty())
        out["applied"]["terms"].push_back(
            {{"description", "“" + filter.search + "”"}, {"path", contact_list_path({filter.audience})}});
    if (terms.size() < site::max_audience_terms)
        out["adding"] = {{"audience", site::to_string(terms)},
            {"course", filter.audience.course_id ? std::to_string(*filter.audience.course_id) : ""},
            {"groups", filter_option_groups(tr, std::move(choices))}};
    return out;
}

} // namespace coursegate::web_gateway
