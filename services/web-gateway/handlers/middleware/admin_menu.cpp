#include "handlers/middleware/admin_menu.hpp"

#include "domain/initials.hpp"
#include "handlers/middleware/health_metrics.hpp"
#include "storage/operations/agenda_items.hpp"

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace coursegate::web_gateway {

struct menu_state
{
    std::vector<faults::fault> problems; // not filtered by permission
    std::vector<agenda_item> rows;       // questions, and the kinds that entries name as `only_with`
    std::chrono::steady_clock::time_point read_at = std::chrono::steady_clock::now();
    mutable bool was_shown = false;
};

namespace {

using slices::audience;
using slices::menu_location;
using slices::navigation_entry;

struct menu_group
{
    menu_location place;
    const char* icon; // a symbol of icons.svg
};

constexpr std::array<menu_group, 6> menu_groups{{
    {menu_location::today, "sun"},
    {menu_location::contacts, "people"},
    {menu_location::courses, "video"},
    {menu_location::sales, "card"},
    {menu_location::channels, "channel"},
    {menu_location::analytics, "chart"},
}};

navigation_entry builtin_entry(std::string_view path, std::string_view title, site::right needs,
    menu_location place, audience open_to = audience::staff)
{
    return {std::string(path), std::string(title), open_to, needs, place};
}

constexpr std::string_view questions_entry_path = "/admin/questions";
constexpr std::string_view questions_kind = "questions"; // in accounts.v_today

std::int64_t count_agenda_items(
    const menu_state& state, std::string_view kind, const site::staff_rights& rights, bool to_change)
{
    std::int64_t count = 0;
    for (const auto& row : state.rows)
        if (row.kind == kind && row.is_visible_to(rights, to_change))
            count += row.count;
    return count;
}

struct menu_badge
{
    std::int64_t count = 0;
    bool is_critical = false;
};

menu_badge badge_of(const gateway& app, const site::visitor& viewer, std::string_view path)
{
    if (!app.menu || (path != questions_entry_path && path != health_path))
        return {};
    const auto rights = rights_of(viewer, site::right::students);
    if (path == questions_entry_path)
        return {count_agenda_items(*app.menu, questions_kind, rights, /*to_change=*/true)};
    menu_badge out;
    for (const auto& entry : app.navigation)
        if (entry.place == menu_location::health && may_open_menu_entry(viewer, entry))
            out.count += count_agenda_items(
                *app.menu, entry.only_with, rights_of(viewer, entry.needs), entry.open_to != audience::staff);
    out.is_critical = out.count > 0;
    const auto readers = faults::readers_for_rights(rights);
    std::vector<faults::fault> visible;
    for (const auto& problem : app.menu->problems)
        if (faults::is_visible_to(problem, readers))
            visible.push_back(problem);
    for (const auto& problem : faults::merge_by_key(std::move(visible))) {
        out.count += problem.rows;
        out.is_critical = out.is_critical || problem.is_critical();
    }
    return out;
}

bool is_active_entry(std::string_view current_path, std::string_view path)
{
    return current_path == path ||
           (path != "/admin" && current_path.starts_with(path) && current_path[path.size()] == '/');
}

nlohmann::json entry_link(
    const gateway& app, const site::visitor& viewer, const navigation_entry& entry, const std::string& query)
{
    return {{"link_path", entry.path + query}, {"link_title", app.pages.text(viewer.language, entry.title)}};
}

} // namespace

std::vector<navigation_entry> all_menu_entries(const gateway& app)
{
    using site::right;
    using enum menu_location;
    std::vector<navigation_entry> out{builtin_entry("/admin", msg("Today"), right::member, today),
        builtin_entry("/admin/grants", msg("Video unlocks"), right::students, today),
        builtin_entry("/admin/students", msg("Contacts"), right::students, contacts),
        builtin_entry(questions_entry_path, msg("Questions"), right::students, contacts),
        builtin_entry("/admin/courses", msg("Courses"), right::member, courses),
        builtin_entry("/admin/analytics", msg("Analytics"), right::students, analytics),
        builtin_entry("/admin/school", msg("School"), right::owner, settings, audience::authors),
        builtin_entry("/admin/faq", msg("FAQ"), right::course, settings, audience::authors),
        builtin_entry("/profile/api-keys", msg("API keys"), right::owner, settings)};
    out.insert(out.end(), app.navigation.begin(), app.navigation.end());
    out.push_back(builtin_entry("/admin/audit-log", msg("Audit log"), right::owner, settings));
    out.push_back(builtin_entry(health_path, msg("Health"), right::students, today));
    return out;
}

bool may_open_menu_entry(const site::visitor& viewer, const navigation_entry& entry)
{
    switch (entry.open_to) {
    case audience::staff:
        return rights_of(viewer, entry.needs).is_staff();
    case audience::authors:
        return rights_of(viewer, entry.needs).can_edit_any();
    case audience::admins:
        return viewer.has_role(site::role::admin);
    default:
        return false;
    }
}

nlohmann::json admin_layout_data(
    const gateway& app, const site::visitor& viewer, std::string_view current_path)
{
    if (app.menu)
        app.menu->was_shown = true;
    std::map<menu_location, nlohmann::json> links;
    std::optional<menu_location> current_place;
    for (const auto& entry : all_menu_entries(app)) {
        if (!may_open_menu_entry(viewer, entry))
            continue;
        const auto badge = badge_of(app, viewer, entry.path);
        const bool is_alarm = entry.path == health_path && badge.count > 0;
        const bool is_current = entry.place != menu_location::create &&
                                entry.place != menu_location::course &&
                                is_active_entry(current_path, entry.path);
        if (is_current)
            current_place = entry.place;
        links[entry.place].push_back({{"path", entry.path},
            {"name", app.pages.text(viewer.language, entry.title)}, {"chosen", is_current},
            {"is_alarm", is_alarm}, {"count", badge.count > 0 ? std::to_string(badge.count) : ""},
            {"tone", badge.is_critical ? "bad"
                     : is_alarm        ? "warning"
                                       : ""}});
    }
    nlohmann::json out{{"wide", true}, {"in_settings", current_place == menu_location::settings},
        {"settings_entries", links[menu_location::settings]},
        {"create_entries", links[menu_location::create]},
        {"can_create", !links[menu_location::create].empty()}};
    out["initials"] =
        initials_of(viewer.first_name.empty() ? site::name_or_email(viewer.last_name, viewer.email)
                                              : viewer.first_name + " " + viewer.last_name);
    for (const auto& [place, icon] : menu_groups) {
        const auto& pages = links[place];
        if (pages.empty())
            continue;
        auto group = pages[0];
        group["icon"] = icon;
        group["is_current_group"] = place == current_place;
        group["has_alarm"] = std::ranges::any_of(pages, [](const auto& p) { return p["is_alarm"] == true; });
        group["group_pages"] = nlohmann::json(pages.begin() + 1, pages.end());
        out["menu_entries"].push_back(std::move(group));
        // Deeper pages have tabs or a link back of their own.
        if (pages.size() > 1 &&
            std::ranges::any_of(pages, [&](const auto& p) { return p["path"] == current_path; }))
            out["section_links"] = {{"section_pages", pages}};
    }
    return out;
}

nlohmann::json course_tabs(const gateway& app, const site::visitor& viewer, std::int64_t course_id)
{
    auto out = nlohmann::json::array();
    for (const auto& entry : app.navigation) {
        if (entry.place != menu_location::course || !may_open_menu_entry(viewer, entry))
            continue;
        const auto permissions = rights_of(viewer, entry.needs);
        if (entry.open_to == audience::staff ? permissions.can_view(course_id)
                                             : permissions.can_edit(course_id))
            out.push_back(entry_link(app, viewer, entry, "?course=" + std::to_string(course_id)));
    }
    return out;
}

const std::vector<faults::fault>* cached_problems(const gateway& app)
{
    return app.menu ? &app.menu->problems : nullptr;
}

async::task<void> refresh_menu_state(gateway& app)
{
    std::vector<std::string> kinds{std::string(questions_kind)};
    for (const auto& e : app.navigation)
        if (!e.only_with.empty())
            kinds.push_back(e.only_with);
    auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        auto problems = faults::read_by_course(tx, faults::everybody);
        update_health_metrics(problems, faults::load_readiness(tx));
        return menu_state{std::move(problems), find_agenda_items(tx, site::all_rights(), kinds, {}, {})};
    });
    app.menu = std::make_shared<const menu_state>(std::move(found));
}

async::task<void> refresh_menu_state_if_used(gateway& app)
{
    constexpr std::chrono::seconds max_age{30};
    if (!app.menu || app.menu->was_shown || std::chrono::steady_clock::now() - app.menu->read_at >= max_age)
        co_await refresh_menu_state(app);
}

} // namespace coursegate::web_gateway
