#include "handlers/catalog/rule_pages.hpp"

#include "domain/catalog/rule_impact.hpp"
#include "domain/catalog/rule_validation.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/catalog/unlock_preview.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/access_rules.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/rule_impact.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// A rule as typed in the form: its scope and its name. Without `rule`, the scope inherits the rule of the enclosing
// scope.
struct rule_input : rule_place
{
    std::string name{}; // "default", or the name of a courses::rule_kind
    std::string days{};
    std::string reason{};
    std::optional<access_rule> rule{};
};

void validate_rule_input(rule_input& out, std::int64_t course_id)
{
    out.reason = validate_line(out.reason, "reason", 500);
    if (out.name == "default")
        return;
    std::optional<std::int64_t> days;
    if (properties_of(validate_rule_kind(out.name)).needs_days) // the form always sends the field
        days = validate_number(out.days, "days", 0, 3650);
    const auto id = out.scope == rule_scope::course ? std::nullopt : std::optional(out.scope_id);
    out.rule = validate_rule(course_id, out.scope, id, out.name, days);
}

struct rules_view
{
    web_gateway::course course;
    media_catalog media;
    std::vector<access_rule> rules;
    course_summary summary;
};

rules_view load_rules_view(db::transaction& tx, std::int64_t course_id)
{
    rules_view out;
    out.course = require_course(tx, course_id, "course");
    out.media = load_media_catalog(tx, out.course);
    out.summary = load_course_summary(tx, course_id);
    out.rules = load_access_rules(tx, course_id);
    return out;
}

nlohmann::json select_option(const std::string& value, const std::string& name, bool is_chosen)
{
    return {{"value", value}, {"name", name}, {"chosen", is_chosen}};
}

void add_rule_form_data(nlohmann::json& data, const page_translator& tr, const rules_view& view,
    const rule_input& entered, const staff_rights& rights)
{
    data["place"] = entered.scope_key;
    data["where"] = scope_label(tr, view.media, entered.scope, entered.scope_id);
    data["rules"] = nlohmann::json::array();
    data["rules"].push_back(
        select_option("default", tr.text(msg("use the inherited rule")), entered.name == "default"));
    for (const auto rule : courses::rule_kinds) {
        const std::string name(to_string(rule));
        if (rights.changes_all || !properties_of(rule).is_admin_only || entered.name == name)
            data["rules"].push_back(
                select_option(name, rule_label(tr, rule, std::nullopt), entered.name == name));
    }
    data["days"] = entered.days;
    data["reason"] = entered.reason;
}

http::response render_rule_form(gateway& app, const visitor& viewer, const rules_view& view,
    const rule_input& entered, const std::string& error)
{
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["back_path"] = path_of_rule_place(view.course.id, view.media, entered, "");
    data["form_error"] = error;
    add_rule_form_data(data, page_translator(app.pages, viewer), view, entered, rights_of(viewer));
    return render_admin_page(
        app, viewer, courses_path, "course_rule", std::move(data), error.empty() ? 200 : 422);
}

// Call it before the rule changes, in the same transaction.
void lock_lessons_unlocked_by_rule(
    db::transaction& tx, const actor& by, std::int64_t course_id, const rule_input& entered)
{
    lock_course(tx, course_id);
    const auto stored = load_rules_view(tx, course_id);
    const auto after = replace_rule(stored.rules, entered.scope, entered.scope_id, entered.rule);
    lock_lessons(tx, by, course_id,
        compute_rule_impact(
            tx, stored.course, stored.media, stored.rules, after, /*sees_everybody=*/false, /*limit=*/0));
}

http::response render_rule_impact(gateway& app, const visitor& viewer, const rules_view& view,
    const rule_input& entered, const rule_impact& gains, const site::contact_links& links)
{
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, view.course, view.summary, "lessons", viewer);
    data["back_path"] = path_of_rule_place(view.course.id, view.media, entered, "");
    data["place"] = entered.scope_key;
    data["rule"] = entered.name;
    data["days"] = entered.days;
    data["reason"] = entered.reason;
    const auto rule_text = entered.rule ? rule_label(tr, entered.rule->rule, entered.rule->days)
                                        : tr.text(msg("use the inherited rule"));
    data["change"] = tr.text(msg("{where}: {rule}"),
        {{"where", scope_label(tr, view.media, entered.scope, entered.scope_id)}, {"rule", rule_text}});
    data["has_future_dates"] = std::ranges::any_of(
        view.media.structure, [](const lesson& listed) { return listed.not_before() > base::now(); });
    add_lock_offer(data, tr, viewer, view.course.id, gains);
    add_impact_data(data, tr, view.media, gains, links, visible_names_limit(viewer, view.course.id) > 0);
    return render_admin_page(app, viewer, courses_path, "rule_impact", std::move(data));
}

std::string_view rule_error_message(const request_error& error)
{
    if (error.field() == "rule" && error.kind() == error_kind::forbidden)
        return msg("Only an admin can unlock lessons for everyone with an account.");
    if (error.field() == "days")
        return msg("Enter the number of days, from 0 to 3650.");
    if (error.slug() == slug::rule_not_found)
        return msg("There is no custom rule to remove.");
    if (error.slug() == slug::structure_unknown)
        return msg("The lessons of this course have not been synced from Stepik yet. Try again in a minute.");
    return msg("This module or lesson was not found in the course.");
}

} // namespace

std::string rule_label(const page_translator& tr, courses::rule_kind rule, const std::optional<int>& days)
{
    if (rule == courses::rule_kind::after_days && days)
        return tr.plural(msg("{n} day after enrollment"), msg("{n} days after enrollment"), *days);
    return tr.text(properties_of(rule).label);
}

async::task<http::response> rules_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) { return load_rules_view(tx, id); });
    rule_input current{parse_rule_place(std::string(request.query.get("place").value_or("course")), id)};
    current.name = current.scope == rule_scope::course ? "on_pass" : "default";
    for (const auto& rule : view.rules)
        if (rule.scope == current.scope && rule.scope_id == current.scope_id) {
            current.name = to_string(rule.rule);
            current.days = rule.days ? std::to_string(*rule.days) : "";
        }
    co_return render_rule_form(app, viewer, view, current, "");
}

// The preview only reads. Saving is one transaction. A crash before COMMIT changes nothing; after COMMIT the
// rule is stored and its event is in the outbox.
async::task<http::response> rule_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request);
    const bool saves = submitted.text("step") == "save";
    const bool locks = read_lock_option(submitted, viewer, id);
    rule_input entered{parse_rule_place(submitted.text("place"), id)};
    entered.reason = submitted.text_or("reason", "");
    entered.name = submitted.text("rule");
    entered.days = submitted.text("days");
    std::optional<request_error> rejection;
    try {
        validate_rule_input(entered, id);
        if (saves && entered.rule)
            require_rule_permission(rights_of(viewer), entered.rule->rule);
    }
    catch (const request_error& error) {
        rejection = error;
    }
    submitted.reject_unread_fields();
    auto load = [&](db::transaction& tx) { return load_rules_view(tx, id); };
    if (!rejection && !saves) {
        const bool sees_everybody = rights_of(viewer).sees_all;
        rules_view view;
        rule_impact gains;
        site::contact_links links;
        co_await app.db.snapshot([&](db::transaction& tx) {
            view = load_rules_view(tx, id);
            const auto after = replace_rule(view.rules, entered.scope, entered.scope_id, entered.rule);
            gains = compute_rule_impact(tx, view.course, view.media, view.rules, after, sees_everybody,
                visible_names_limit(viewer, id));
            links = {tx, viewer, gains.people, &affected_person::user_id};
        });
        co_return render_rule_impact(app, viewer, view, entered, gains, links);
    }
    if (!rejection) {
        auto by = viewer.as_actor(request);
        if (!entered.reason.empty())
            by.reason = entered.reason;
        auto body = [&](db::transaction& tx) {
            const auto course = require_course(tx, id, "course");
            if (locks)
                lock_lessons_unlocked_by_rule(tx, by, id, entered);
            if (entered.rule)
                put_rule(tx, by, course, *entered.rule);
            else
                remove_rule(tx, by, course, entered.scope, entered.scope_id);
        };
        try {
            co_await app.db.transact(body);
        }
        catch (const request_error& error) {
            rejection = error;
        }
    }
    const auto view = co_await app.db.snapshot(load);
    if (!rejection)
        co_return http::response::redirect(path_of_rule_place(view.course.id, view.media, entered, "rule"));
    viewer.refused_field = rejection->field();
    const auto sentence = page_translator(app.pages, viewer).text(rule_error_message(*rejection));
    co_return render_rule_form(app, viewer, view, entered, sentence);
}

async::task<http::response> rule_impact_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader query(call.request);
    const auto scope_name = query.required_text("scope");
    const auto scope_id = query.id("scope_id");
    const auto name = query.text("rule");
    std::optional<std::int64_t> days;
    if (const auto text = query.text("days"))
        days = validate_number(*text, "days", 0, 3650);
    query.reject_unread_fields();
    require_can_edit(call.staff.rights, id, "course_id"); // the response names people
    const auto scope = validate_rule_scope(scope_name);
    const auto validated_id = validate_scope_id(id, scope, scope_id);
    const auto rule = name ? std::optional(validate_rule(id, scope, scope_id, *name, days)) : std::nullopt;
    site::contact_links links;
    const auto gains = co_await app.db.snapshot([&](db::transaction& tx) {
        const auto stored = load_rules_view(tx, id);
        auto impact = compute_rule_impact(tx, stored.course, stored.media, stored.rules,
            replace_rule(stored.rules, scope, validated_id, rule), call.staff.rights.sees_all,
            visible_names_limit(call.viewer, id));
        links = {tx, call.viewer, impact.people, &affected_person::user_id};
        return impact;
    });
    co_return http::response::json(200, impact_json(gains, links));
}

} // namespace coursegate::web_gateway
