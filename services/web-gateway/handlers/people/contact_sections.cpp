#include "handlers/people/contact_sections.hpp"

#include "coursegate/site/plain_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t open_activity_rows = 5; // of a section; the others are folded
constexpr std::size_t max_activity_rows = 100;

nlohmann::json activity_row_json(const page_translator& tr, const activity_row& row)
{
    auto facts = row.detail.value_or("");
    if (row.at)
        facts += (facts.empty() ? "" : " · ") +
                 (row.time_zone ? tr.format_event_time(*row.at, {*row.time_zone, row.is_at_venue})
                                : tr.format_time(*row.at));
    nlohmann::json out{{"path", row.path}, {"row_title", row.title}, {"facts", facts},
        {"number", row.number ? std::to_string(*row.number) : ""},
        {"status", row.note ? tr.text(*row.note) : ""}};
    if (row.amount)
        out["amount"] = base::format_money(
            {*row.amount, base::parse_currency(row.currency.value()).value()}, tr.language());
    return out;
}

} // namespace

nlohmann::json contact_activity_json(const page_translator& tr, const std::vector<activity_section>& sections)
{
    auto out = nlohmann::json::object();
    for (const auto& [kind, rows] : sections) {
        nlohmann::json item{{"kind", kind.name}, {"section_title", tr.text(kind.title)}};
        for (std::size_t i = 0; i < std::min(rows.size(), max_activity_rows); ++i)
            (i < open_activity_rows ? item["rows"] : item["older"]["rows"])
                .push_back(activity_row_json(tr, rows[i]));
        if (rows.size() > open_activity_rows) {
            item["count"] = tr.number(std::ssize(rows));
            item["older"]["is_cut"] = rows.size() > max_activity_rows;
        }
        out["sections"].push_back(std::move(item));
    }
    std::string total;
    for (const auto& sum : total_paid(sections))
        total += (total.empty() ? "" : " + ") + base::format_money(sum, tr.language());
    out["total_paid"] = total;
    return out;
}

nlohmann::json contact_notes_json(const page_translator& tr, const staff_rights& rights,
    const std::vector<contact_note>& notes, const std::vector<site::course_title>& courses)
{
    nlohmann::json out{{"shows_notes", !notes.empty() || !courses.empty()}};
    for (const auto& note : notes) {
        const bool is_only_course = courses.size() == 1 && courses.front().course_id == note.course_id;
        out["notes"].push_back(
            {{"note_id", base::to_string(note.note_id)}, {"html", site::plain_text_to_html(note.text)},
                {"writer", note.writer}, {"when", tr.format_time(note.written_at)},
                {"course_title", is_only_course ? "" : note.course_title},
                {"may_delete", rights.can_edit(note.course_id)}});
    }
    if (!courses.empty())
        out["new_note"] = {
            {"note_id", base::to_string(base::new_uuid())}, {"has_choice", courses.size() > 1}};
    for (const auto& c : courses)
        out["new_note"]["courses"].push_back({{"course_id", c.course_id}, {"course_title", c.title}});
    return out;
}

} // namespace coursegate::web_gateway
