#include "handlers/people/import_formatter.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/site/page_form.hpp"

#include <nlohmann/json.hpp>

#include <sstream>

namespace coursegate::web_gateway {
namespace {

std::string_view state_label(import_state state)
{
    switch (state) {
    case import_state::previewed:
        return msg("previewed, not imported");
    case import_state::running:
        return msg("importing");
    case import_state::done:
        break;
    }
    return msg("import completed");
}

} // namespace

std::string import_page_path(const base::uuid& id)
{
    return "/admin/students/imports/" + base::to_string(id);
}

std::string import_formatter::format_row_count(std::int64_t count) const
{
    return plural(msg("{n} row"), msg("{n} rows"), count);
}

std::string import_formatter::format_row_error(const row_error& error) const
{
    if (error.column == "line")
        return text(msg("This row has more cells than there are columns. A cell may contain the delimiter."));
    if (error.reason == duplicate_in_file)
        return text(msg("{field}: duplicate of another row."),
            {{"field", field_label(pages_, language(), error.column)}});
    return error.detail.empty() ? form_error_text(pages_, language(), error.reason, error.column)
                                : translate_error(pages_, language(), error.detail);
}

std::string import_formatter::format_row_note(const import_row& row) const
{
    auto problem = *row.error;
    if (row.outcome == import_outcome::refused)
        return format_row_error(problem);
    if (problem.column == "line")
        return format_row_error(problem) + " " + text(msg("Only the email address is imported."));
    std::istringstream fields(problem.column);
    std::string labels;
    for (std::string field; std::getline(fields, field, ',');)
        labels += (labels.empty() ? "" : ", ") + field_label(pages_, language(), field);
    const auto comma = problem.column.find(',');
    problem.column = problem.column.substr(0, comma);
    // The detail explains only the first of the fields.
    const bool names_field = comma != std::string::npos && !problem.detail.empty();
    return text(msg("Left out: {fields}."), {{"fields", labels}}) + " " +
           (names_field ? field_label(pages_, language(), problem.column) + ": " : "") +
           format_row_error(problem);
}

std::string import_formatter::format_outcome(const import_row& row) const
{
    switch (row.outcome) {
    case import_outcome::new_:
        return text(msg("New student"));
    case import_outcome::created:
        return text(msg("Account created"));
    case import_outcome::known:
        return text(msg("Existing account, no changes"));
    case import_outcome::fills:
        return text(msg("Account will be updated"));
    case import_outcome::filled:
        return text(msg("Missing details added"));
    case import_outcome::refused:
        break;
    }
    return text(msg("Row skipped"));
}

std::string import_formatter::format_table_error(const input::table_error& error) const
{
    return translate_error(pages_, language(), error.message());
}

std::string import_formatter::format_stepik_status(std::optional<stepik_link_status> status) const
{
    switch (status.value_or(stepik_link_status::linked)) {
    case stepik_link_status::awaited:
        return text(msg("Searching Stepik by email."));
    case stepik_link_status::not_found:
        return text(
            msg("No student in your Stepik courses has this email address. Ask which address they use on "
                "Stepik, or have them sign in with Stepik."));
    case stepik_link_status::unclear:
        return text(
            msg("Stepik found a student, but may have matched a similar address or a name. Confirm the "
                "match on the student page, or have the student sign in with Stepik."));
    case stepik_link_status::several:
        return text(
            msg("Several Stepik users match this email address. Select the right one on the student page."));
    case stepik_link_status::linked_to_other_user:
        return text(msg("Their Stepik account is already linked to another account."));
    case stepik_link_status::student_of_other_author:
        return text(
            msg("This student is also enrolled with another author. They can link Stepik by signing in "
                "with it, or an admin can link it."));
    case stepik_link_status::linked:
        break;
    }
    return {};
}

std::string import_formatter::delimiter_name(const std::string& mark) const
{
    if (mark.empty())
        return text(msg("none (single column)"));
    return mark == ","    ? text(msg("comma"))
           : mark == ";"  ? text(msg("semicolon"))
           : mark == "\t" ? text(msg("tab"))
                          : mark;
}

nlohmann::json import_formatter::summary_json(const import_view& upload) const
{
    return {{"path", import_page_path(upload.import_id)},
        {"file", upload.file_name.empty() ? text(msg("Pasted table")) : upload.file_name},
        {"when", time_ago(upload.created_at)}, {"rows", format_row_count(upload.total)},
        {"state", text(state_label(upload.state))}};
}

// "Phone, Last name"
std::string import_formatter::format_filled_fields(const import_row& row) const
{
    std::string out;
    for (const auto& field : row.fills)
        out += (out.empty() ? "" : ", ") + field_label(pages_, language(), field);
    return out;
}

nlohmann::json import_formatter::rows_json(const std::vector<import_row>& list) const
{
    auto out = nlohmann::json::array();
    for (const auto& row : list) {
        auto reason = row.outcome == import_outcome::fills ? format_filled_fields(row) : std::string();
        if (row.error)
            reason += (reason.empty() ? "" : ". ") + format_row_note(row);
        out.push_back({{"line", row.line}, {"email", row.email},
            {"student", row.first_name + (row.last_name.empty() ? "" : " ") + row.last_name},
            {"reason", reason.empty() ? format_stepik_status(row.link_status) : reason}});
        if (row.user_id)
            out.back()["student_path"] = student_page_path(*row.user_id);
    }
    return out;
}

} // namespace coursegate::web_gateway
