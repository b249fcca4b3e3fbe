#include "handlers/middleware/admin_menu.hpp"

#include "handlers/middleware/health_metrics.hpp"
#include "storage/operations/agenda_items.hpp"

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace coursegate::web_gateway {

struct menu_state
{
    std::vector<faults::fault> problems; // of all readers
    std::vector<agenda_item> rows;       // of the kinds that entries name as `only_with`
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
    const char* icon; // the `d` of an SVG path in a 24×24 square
};

constexpr std::array<menu_group, 5> menu_groups{{
    {menu_location::today,
        "M8 12a4 4 0 1 0 8 0 4 4 0 1 0-8 0M12 3v2m0 14v2M3 12h2m14 0h2M5.6 5.6 7 7m10 10 1.4 1.4M5.6 18.4 7 17M17 7l1.4-1.4"},
    {menu_location::contacts,
        "M5 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M2 20c1-4 3-5 7-5s6 1 7 5M16 4a4 4 0 0 1 0 8M18 15c2 .5 3.5 2 4 5"},
    {menu_location::courses, "M4 5h16v14H4zM10 9v6l5-3z"},
    {menu_location::sales, "M3 6h18v12H3zM3 10h18M7 14.5h3"},
    {menu_location::analytics, "M5 20v-7m7 7V4m7 16v-10"},
}};

navigation_entry builtin_entry(std::string_view path, std::string_view title, site::right needs,
    menu_location place, audience open_to = audience::staff)
{
    return {std::string(path), std::string(title), open_to, needs, place};
}

bool entry_has_content(const gateway& g, const site::visitor& who, const navigation_entry& e)
{
    const auto permissions = rights_of(who, e.needs);
    return g.menu && std::ranges::any_of(g.menu->rows, [&](const agenda_item& r) {
        return r.kind == e.only_with && r.is_visible_to(permissions, e.open_to != audience::staff);
    });
}

bool has_visible_problems(const gateway& g, const site::visitor& who)
{
    const auto readers = faults::readers_for_rights(rights_of(who, site::right::students));
    const auto is_read = [&](const faults::fault& f) { return faults::is_visible_to(f, readers); };
    const auto matches = [&](const navigation_entry& e) {
        return e.place == menu_location::health && may_open_menu_entry(who, e) &&
               entry_has_content(g, who, e);
    };
    return g.menu &&
           (std::ranges::any_of(g.menu->problems, is_read) || std::ranges::any_of(g.navigation, matches));
}

bool is_active_entry(std::string_view here, std::string_view path)
{
    return here == path || (path != "/admin" && here.starts_with(path) && here[path.size()] == '/');
}

nlohmann::json entry_link(
    const gateway& g, const site::visitor& who, const navigation_entry& e, const std::string& query)
{
    return {{"link_path", e.path + query}, {"link_title", g.pages.text(who.language, e.title)}};
}

} // namespace

std::vector<navigation_entry> all_menu_entries(const gateway& g)
{
    using site::right;
    using enum menu_location;
    std::vector<navigation_entry> out{builtin_entry("/admin", say("Today"), right::member, today),
        builtin_entry("/admin/grants", say("Video unlocks"), right::students, today),
        builtin_entry("/admin/students", say("Contacts"), right::students, contacts),
        builtin_entry("/admin/questions", say("Questions"), right::students, contacts),
        builtin_entry("/admin/courses", say("Courses"), right::member, courses),
        builtin_entry("/admin/analytics", say("Analytics"), right::students, analytics),
        builtin_entry("/admin/school", say("School"), right::owner, settings, audience::authors),
        builtin_entry("/admin/faq", say("FAQ"), right::course, settings, audience::authors),
        builtin_entry("/profile/api-keys", say("API keys"), right::owner, settings)};
    out.insert(out.end(), g.navigation.begin(), g.navigation.end());
    out.push_back(builtin_entry("/admin/calendar", say("Access expiry"), right::students, contacts));
    out.push_back(builtin_entry("/admin/audit-log", say("Audit log"), right::owner, settings));
    out.push_back(builtin_entry(health_path, say("Health"), right::students, settings));
    return out;
}

bool may_open_menu_entry(const site::visitor& who, const navigation_entry& entry)
{
    switch (entry.open_to) {
    case audience::staff:
        return rights_of(who, entry.needs).is_staff();
    case audience::authors:
        return rights_of(who, entry.needs).can_edit_any();
    case audience::admins:
        return who.has_role(site::role::admin);
    default:
        return false;
    }
}

nlohmann::json admin_layout_data(const gateway& g, const site::visitor& who, std::string_view here)
{
    if (g.menu)
        g.menu->was_shown = true;
    std::map<menu_location, nlohmann::json> links;
    std::optional<menu_location> current_place;
    for (const auto& e : all_menu_entries(g)) {
        if (!may_open_menu_entry(who, e))
            continue;
        const bool is_alarm = e.path == health_path && has_visible_problems(g, who);
        const auto place = is_alarm ? menu_location::today : e.place;
        const bool is_here =
            place != menu_location::create && place != menu_location::course && is_active_entry(here, e.path);
        if (is_here)
            current_place = place;
        links[place].push_back({{"path", e.path}, {"name", g.pages.text(who.language, e.title)},
            {"chosen", is_here}, {"is_alarm", is_alarm}});
    }
    nlohmann::json out{{"wide", true}, {"in_settings", current_place == menu_location::settings},
        {"settings_entries", links[menu_location::settings]},
        {"create_entries", links[menu_location::create]},
        {"can_create", !links[menu_location::create].empty()}};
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
        if (pages.size() > 1 && std::ranges::any_of(pages, [&](const auto& p) { return p["path"] == here; }))
            out["section_links"] = {{"section_pages", pages}};
    }
    return out;
}

nlohmann::json course_tabs(const gateway& g, const site::visitor& who, std::int64_t course_id)
{
    auto out = nlohmann::json::array();
    for (const auto& e : g.navigation) {
        if (e.place != menu_location::course || !may_open_menu_entry(who, e))
            continue;
        const auto permissions = rights_of(who, e.needs);
        if (e.open_to == audience::staff ? permissions.can_view(course_id) : permissions.can_edit(course_id))
            out.push_back(entry_link(g, who, e, "?course=" + std::to_string(course_id)));
    }
    return out;
}

async::task<void> refresh_menu_state(gateway& g)
{
    std::vector<std::string> kinds;
    for (const auto& e : g.navigation)
        if (!e.only_with.empty())
            kinds.push_back(e.only_with);
    auto read = [&](db::transaction& tx) {
        auto problems = faults::read_by_course(tx, faults::everybody);
        update_health_metrics(problems, faults::load_readiness(tx));
        return menu_state{std::move(problems), find_agenda_items(tx, site::all_rights(), kinds, {}, {})};
    };
    auto found = co_await g.db.snapshot(read);
    g.menu = std::make_shared<const menu_state>(std::move(found));
}

async::task<void> refresh_menu_state_if_used(gateway& g)
{
    constexpr std::chrono::seconds max_age{30};
    if (!g.menu || g.menu->was_shown || std::chrono::steady_clock::now() - g.menu->read_at >= max_age)
        co_await refresh_menu_state(g);
}

} // namespace coursegate::web_gateway
