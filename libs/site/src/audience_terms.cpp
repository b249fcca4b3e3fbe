// Audiences as text: in a URL, in the database and in words.
#include "coursegate/site/audience.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/slices/row_kinds.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace coursegate::site {
namespace {

constexpr std::int64_t max_days = 3650;

bool is_positive_number(std::string_view text, std::int64_t max)
{
    std::int64_t number = 0;
    const auto* const end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, number);
    return read.ec == std::errc() && read.ptr == end && number > 0 && number <= max && text.front() != '0';
}

std::optional<audience_term> parse_audience_term(std::string_view text)
{
    audience_term out;
    out.is_negated = text.starts_with('-');
    text.remove_prefix(out.is_negated ? 1 : 0);
    const bool is_older_name =
        text.starts_with("quiet_") || text.starts_with("passed_") || text.starts_with("unpassed_");
    const auto end = text.find(is_older_name ? '_' : ':');
    out.kind = text == "everybody" ? "students" : text.substr(0, end);
    const auto kinds = slices::row_kinds("accounts.v_audiences");
    const auto kind = std::ranges::find(kinds, out.kind, &slices::row_kind::name);
    if (kind == kinds.end())
        return std::nullopt;
    // The placeholder in a kind's title says what its subject is.
    const bool takes_days = kind->title.contains("{days}");
    if (!takes_days && !kind->title.contains("{title}"))
        return end == std::string_view::npos ? std::optional(out) : std::nullopt;
    if (end == std::string_view::npos)
        return std::nullopt;
    const auto subject = text.substr(end + 1);
    if (is_positive_number(subject, takes_days ? max_days : INT64_MAX))
        out.subject = subject;
    else if (const auto id = base::parse_uuid(subject); id && !takes_days)
        out.subject = base::to_string(id.value());
    else
        return std::nullopt;
    return out;
}

} // namespace

std::vector<audience_term> parse_audience_terms(std::string_view text, const std::string& field)
{
    std::vector<audience_term> out;
    while (!text.empty()) {
        const auto end = std::min(text.find(','), text.size());
        const auto term = parse_audience_term(text.substr(0, end));
        if (!term)
            throw invalid(field, "Must be filters separated by commas, such as stuck,-passed:501.");
        if (std::ranges::find(out, *term) == out.end())
            out.push_back(*term);
        if (out.size() > max_audience_terms)
            throw invalid(field, "Must have at most five filters.");
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out;
}

std::string to_string(const std::vector<audience_term>& terms)
{
    std::string out;
    for (const auto& t : terms)
        out += std::string(out.empty() ? "" : ",") + (t.is_negated ? "-" : "") + t.kind +
               (t.subject.empty() ? "" : ":") + t.subject;
    return out;
}

std::string to_query_string(const audience_filter& filter)
{
    return "audience=" + (filter.terms.empty() ? "contacts" : to_string(filter.terms)) +
           (filter.course_id ? "&course=" + std::to_string(*filter.course_id) : "");
}

nlohmann::json audience_to_json(const audience& selection)
{
    nlohmann::json out{{"is_whole_school", selection.is_whole_school}, {"creator", selection.creator},
        {"required", selection.required}};
    for (const auto& p : selection.parts)
        out["parts"].push_back({{"kind", p.term.kind}, {"subject", p.term.subject},
            {"is_negated", p.term.is_negated}, {"title", p.title}, {"courses", p.courses}});
    return out;
}

audience audience_from_json(const nlohmann::json& stored)
{
    audience out;
    stored.at("is_whole_school").get_to(out.is_whole_school);
    stored.at("creator").get_to(out.creator);
    stored.at("required").get_to(out.required);
    for (const auto& stored_part : stored.at("parts")) {
        auto& part = out.parts.emplace_back();
        stored_part.at("kind").get_to(part.term.kind);
        stored_part.at("subject").get_to(part.term.subject);
        stored_part.at("is_negated").get_to(part.term.is_negated);
        stored_part.at("title").get_to(part.title);
        stored_part.at("courses").get_to(part.courses);
    }
    return out;
}

std::string describe_audience_part(const texts::localizer& tr, const audience::part& part)
{
    const auto kinds = slices::row_kinds("accounts.v_audiences");
    const auto kind = std::ranges::find(kinds, part.term.kind, &slices::row_kind::name);
    if (kind == kinds.end()) // the kind's module was removed after the message was sent
        return part.term.kind;
    const auto days =
        is_positive_number(part.term.subject, max_days)
            ? tr.plural(texts::msg("{n} day"), texts::msg("{n} days"), std::stoi(part.term.subject))
            : std::string();
    return tr.text(kind->title, {{"title", part.title}, {"days", days}});
}

std::string describe_audience(const texts::localizer& tr, const audience& selection)
{
    std::string out;
    for (const auto& part : selection.parts) {
        const auto words = describe_audience_part(tr, part);
        out += out.empty() ? "" : " · ";
        out += part.term.is_negated ? tr.text(texts::msg("Except: {people}"), {{"people", words}}) : words;
    }
    return out;
}

} // namespace coursegate::site
