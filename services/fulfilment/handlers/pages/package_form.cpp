// The author's pages of packages: the list, and the form with a preview of what buyers see.
#include "domain/multiline_text.hpp"
#include "domain/url_paths.hpp"
#include "handlers/pages/formatting.hpp"
#include "handlers/pages/staff.hpp"
#include "storage/packages.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace coursegate::fulfilment {
namespace {

using texts::msg;
using namespace std::chrono_literals;

constexpr std::string_view packages_tab = "/packages";

// The form's inputs by name, as entered, to fill the form in again after an error.
using package_fields = std::map<std::string, std::string>;

constexpr std::array<std::string_view, 12> package_inputs{"course", "title", "description",
    "submissions_per_day", "due_hours", "needed_fields", "other_fields", "features", "size_limits",
    "category", "lease_minutes", "max_attempts"};

// An error in one of these inputs is shown beside the input.
constexpr std::array<std::string_view, 5> validated_inputs{
    "title", "submissions_per_day", "due_hours", "lease_minutes", "max_attempts"};

std::string path_of_package_form(const base::uuid& package_id)
{
    return path_of_tasks().append(packages_tab) + "/" + base::to_string(package_id);
}

std::string link_type_label(const site::page_translator& tr, link_type type)
{
    switch (type) {
    case link_type::telegram:
        return "Telegram";
    case link_type::youtube:
        return "YouTube";
    case link_type::instagram:
        return "Instagram";
    case link_type::tiktok:
        return "TikTok";
    case link_type::github:
        return "GitHub";
    case link_type::any:
        break;
    }
    return tr.text(msg("any other site"));
}

std::string join_lines(const std::vector<std::string>& lines)
{
    std::string out;
    for (const auto& line : lines)
        out += (out.empty() ? "" : "\n") + line;
    return out;
}

package_fields to_form_fields(const package& package)
{
    package_fields out{{"course", std::to_string(package.course_id)}, {"title", package.title},
        {"description", package.description},
        {"submissions_per_day", std::to_string(package.submissions_per_day)}, {"category", package.category},
        {"features", join_lines(package.features)}, {"size_limits", join_lines(package.size_limits)},
        {"lease_minutes", std::to_string(std::chrono::ceil<std::chrono::minutes>(package.lease).count())},
        {"max_attempts", std::to_string(package.max_attempts)}};
    if (package.due)
        out["due_hours"] = std::to_string(std::chrono::ceil<std::chrono::hours>(*package.due).count());
    std::vector<std::string> required_names, optional_names;
    for (const auto& field : package.fields)
        (field.is_required ? required_names : optional_names).push_back(field.name);
    out["needed_fields"] = join_lines(required_names);
    out["other_fields"] = join_lines(optional_names);
    for (const auto kind : package.link_types)
        out["kind-" + std::string(to_string(kind))] = "on";
    if (package.accepts_file)
        out["accepts_file"] = "on";
    return out;
}

package_fields read_package_fields(site::form& form)
{
    package_fields out;
    for (const auto input : package_inputs)
        out[std::string(input)] = form.text_or(input.data(), "");
    for (const auto& kind : form.checked_boxes("kind-"))
        out["kind-" + kind] = "on";
    if (form.text_or("accepts_file", "") == "on")
        out["accepts_file"] = "on";
    return out;
}

int parse_number_field(
    const package_fields& form_values, const std::string& input, int min_value, int max_value)
{
    const auto& text = form_values.at(input);
    if (text.size() < 10 && !text.empty() && text.find_first_not_of("0123456789") == text.npos)
        if (const int n = std::stoi(text); n >= min_value && n <= max_value)
            return n;
    throw site::invalid(input,
        input::error_message{std::string(msg("“{typed}”: enter a number from {least} to {max}.")),
            {{"typed", text}, {"least", std::to_string(min_value)}, {"max", std::to_string(max_value)}}});
}

// Returns `package` updated with the entered fields.
package parse_package_fields(package package, const package_fields& form_values)
{
    package.course_id = site::validate_stepik_id(form_values.at("course"), "course");
    package.title = form_values.at("title");
    package.description = form_values.at("description");
    package.category = form_values.at("category");
    package.submissions_per_day = parse_number_field(form_values, "submissions_per_day", 1, 1000);
    package.features = non_empty_lines(form_values.at("features"));
    package.size_limits = non_empty_lines(form_values.at("size_limits"));
    package.lease = std::chrono::minutes(parse_number_field(form_values, "lease_minutes", 1, 7 * 24 * 60));
    package.max_attempts = parse_number_field(form_values, "max_attempts", 1, 100);
    package.due.reset();
    if (!form_values.at("due_hours").empty())
        package.due = std::chrono::hours(parse_number_field(form_values, "due_hours", 1, 365 * 24));
    package.link_types.clear();
    for (const auto kind : all_link_types())
        if (form_values.contains("kind-" + std::string(to_string(kind))))
            package.link_types.push_back(kind);
    package.accepts_file = form_values.contains("accepts_file");
    package.fields.clear();
    for (const auto& name : non_empty_lines(form_values.at("needed_fields")))
        package.fields.push_back({.name = name, .is_required = true});
    for (const auto& name : non_empty_lines(form_values.at("other_fields")))
        package.fields.push_back({.name = name, .is_required = false});
    return package;
}

std::string format_daily_limit(const site::page_translator& tr, const package& package)
{
    return tr.plural(
        msg("{n} submission per day"), msg("{n} submissions per day"), package.submissions_per_day);
}

// Empty while both quotas are less than half full.
std::string format_storage_usage(
    const site::page_translator& tr, const storage_usage& stored, const storage_limits& limits)
{
    if (stored.package_bytes * 2 < limits.package * bytes_in_mb &&
        stored.author_bytes * 2 < limits.author * bytes_in_mb)
        return {};
    const auto in_mb = [](std::int64_t bytes) {
        return std::to_string((bytes + bytes_in_mb - 1) / bytes_in_mb);
    };
    return tr.text(msg("This package uses {used} of {max} MB. All packages by this author use {all_used} of "
                       "{max_total} MB."),
        {{"used", in_mb(stored.package_bytes)}, {"max", std::to_string(limits.package)},
            {"all_used", in_mb(stored.author_bytes)}, {"max_total", std::to_string(limits.author)}});
}

struct package_view
{
    std::vector<site::course_title> courses;
    std::optional<package> saved;
    storage_usage stored;
};

page_response render_package_form(const context& ctx, const visitor& viewer, base::uuid package_id,
    std::optional<package_fields> sent, site::form_error error)
{
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) {
        package_view out;
        out.saved = find_package(tx, package_id);
        const auto editable_courses = site::rights_of(viewer).editable_courses();
        out.courses = out.saved ? site::course_titles(tx, editable_courses)
                                : site::active_course_titles(tx, editable_courses);
        if (out.saved) {
            site::require_can_edit(viewer, out.saved->course_id);
            out.stored = load_storage_usage(tx, package_id);
        }
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    package defaults;
    defaults.link_types = {link_type::any};
    const auto form_values = sent ? *sent : to_form_fields(view.saved.value_or(defaults));

    nlohmann::json data{{"action", path_of_package_form(package_id)},
        {"package_id", base::to_string(package_id)}, {"is_saved", view.saved.has_value()},
        {"heading", view.saved ? view.saved->title : tr.text(msg("New package"))},
        {"no_course", view.courses.empty()}, {"accepts_file", form_values.contains("accepts_file")}};
    for (const auto& [input, text] : form_values)
        data["typed_" + input] = text;
    const bool is_field_error = std::ranges::find(validated_inputs, error.field) != validated_inputs.end();
    if (is_field_error)
        data["wrong"][error.field] = true;
    data["is_field_error"] = is_field_error;
    for (const auto& course : view.courses)
        if (!view.saved || view.saved->course_id == course.course_id) // a package can't change its course
            data["courses"].push_back({{"id", course.course_id}, {"course_title", course.title},
                {"chosen", form_values.at("course") == std::to_string(course.course_id)}});
    for (const auto kind : all_link_types()) {
        const std::string type_name(to_string(kind));
        data["kinds"].push_back({{"kind", type_name}, {"label", link_type_label(tr, kind)},
            {"ticked", form_values.contains("kind-" + type_name)}});
    }
    if (view.saved)
        data["preview"].push_back(
            {{"package_title", view.saved->title}, {"amount", format_daily_limit(tr, *view.saved)},
                {"about_html", site::markdown_to_html(view.saved->description, 3)},
                {"inputs", form_inputs_json(tr, *view.saved, {})}});
    data["storage_usage"] = format_storage_usage(tr, view.stored, ctx.limits);
    co_return render_staff_page(ctx, viewer, "package_form", packages_tab, std::move(data), error.sentence);
}

} // namespace

page_response packages_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_packages(tx, site::rights_of(viewer)); });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"none", found.empty()}, {"packages", nlohmann::json::array()}};
    for (const auto& p : found)
        data["packages"].push_back({{"path", path_of_package_form(p.package_id)}, {"package_title", p.title},
            {"amount", format_daily_limit(tr, p)}});
    co_return render_staff_page(ctx, viewer, "package_list", packages_tab, std::move(data));
}

page_response new_package_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    return render_package_form(ctx, viewer, base::new_uuid(), std::nullopt, {});
}

page_response edit_package_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    return render_package_form(ctx, viewer, id, std::nullopt, {});
}

// Idempotent: a resent form saves the same values.
page_response save_package_form(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const auto form_values = read_package_fields(form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            auto p = find_package(tx, id).value_or(package{});
            p.package_id = id;
            save_package(tx, by, viewer, parse_package_fields(std::move(p), form_values));
        }));
    if (!error.empty())
        co_return co_await render_package_form(ctx, viewer, id, form_values, error);
    co_return http::response::redirect(path_of_package_form(id));
}

} // namespace coursegate::fulfilment
