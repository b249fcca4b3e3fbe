#include "handlers/search/searchable_pages.hpp"

#include "handlers/middleware/admin_menu.hpp"
#include "handlers/proxy/upstream_client.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/search/search.hpp"

#include "coursegate/site/pages.hpp"

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

struct builtin_page
{
    std::string_view path;
    std::string_view title;
    site::right needs;
};

constexpr auto builtin_subpages = std::to_array<builtin_page>({
    {"/admin/students/import", msg("Import students"), site::right::owner},
    {"/profile", msg("Profile"), site::right::member},
    {"/profile/second-factor", msg("Two-factor authentication"), site::right::member},
});

// Their paths are relative to /admin/courses/{course_id}.
constexpr auto builtin_course_tabs = std::to_array<builtin_page>({
    {"", msg("Lessons"), site::right::member},
    {"#lessons", msg("Videos"), site::right::course},
    {"#links", msg("Links for Stepik"), site::right::course},
    {"/rules", msg("Access rules"), site::right::course},
    {"/settings", msg("Course settings"), site::right::member},
    {"/settings#subscription", msg("Subscription"), site::right::course},
    {"#lessons", msg("Free lessons"), site::right::course},
    {"/team", msg("Team"), site::right::member},
});

bool may_open_daemon_page(const gateway& app, const site::visitor& viewer, const std::string& path)
{
    if (app.upstreams != nullptr)
        for (const auto& daemon : app.upstreams->daemons())
            for (const auto& r : daemon.routes)
                if (r.method == "GET" && r.path == path)
                    return may_open_menu_entry(viewer, {path, {}, r.open_to, r.needs});
    return false;
}

} // namespace

std::vector<searchable_page> list_searchable_pages(
    db::transaction& tx, const gateway& app, const site::visitor& viewer)
{
    std::vector<searchable_page> out;
    const auto page_titled = [&](std::string_view english) {
        const auto title = app.pages.text(viewer.language, english);
        return searchable_page{title, title + " " + std::string(english), {}};
    };
    const auto add_page = [&](std::string_view english, std::string_view path) {
        out.emplace_back(page_titled(english)).links.push_back({std::string(path), {}});
    };
    const auto courses = list_courses(tx);
    const auto add_course_tab = [&](const slices::navigation_entry& tab, const std::string& after_id) {
        const auto may = rights_of(viewer, tab.needs);
        auto& page = out.emplace_back(page_titled(tab.title));
        for (const auto& c : courses)
            if (tab.open_to == slices::audience::staff ? may.can_view(c.id) : may.can_edit(c.id))
                page.links.push_back({tab.path + std::to_string(c.id) + after_id, c.name()});
    };

    for (auto entry : all_menu_entries(app)) {
        if (!may_open_menu_entry(viewer, entry) || entry.place == slices::menu_location::health)
            continue;
        if (entry.place == slices::menu_location::course) {
            entry.path += "?course=";
            add_course_tab(entry, "");
            continue;
        }
        add_page(entry.title, entry.path);
        if (entry.place == slices::menu_location::create) {
            const auto create = page_titled(msg("Create"));
            out.back().title = create.title + " › " + out.back().title;
            out.back().words += " " + create.words;
        }
    }
    for (const auto& page : builtin_subpages)
        if (rights_of(viewer, page.needs).is_staff())
            add_page(page.title, page.path);
    for (const auto& page : list_staff_subpages(tx))
        if (may_open_daemon_page(app, viewer, page.path))
            add_page(page.page_name, page.path);
    for (const auto& tab : builtin_course_tabs)
        add_course_tab({"/admin/courses/", std::string(tab.title), slices::audience::staff, tab.needs},
            std::string(tab.path));
    return out;
}

} // namespace coursegate::web_gateway
