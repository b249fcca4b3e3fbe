#include "coursegate/site/student_tabs.hpp"

#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/page_roles.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::site {
namespace {

// What anybody may browse belongs to Catalog, and the modules' other pages for students to Library.
void add_module_sections(student_tab& library, student_tab& catalog, std::string_view shop_service)
{
    using slices::audience;
    for (const auto& page : student_pages(audience::anybody))
        catalog.sections.emplace(section_of(page.path));
    for (const auto& slice : slices::enabled_slices())
        for (const auto& route : slice.routes)
            if (route.method == "GET" && (route.app || route.open_to == audience::students)) {
                const bool is_shop = slice.service == shop_service && route.open_to == audience::anybody;
                (is_shop ? catalog : library).sections.emplace(section_of(route.path));
            }
    for (const auto& section : catalog.sections)
        library.sections.erase(section);
}

} // namespace

std::vector<student_tab> student_tabs()
{
    using texts::msg;
    const auto shop = slices::find_page_by_role(slices::page_role::shop);
    student_tab library{"library", msg("Library"), "/library", {"/library"}, "M5 4h14v16l-7-4-7 4z"};
    student_tab catalog{
        "catalog", msg("Catalog"), shop.path, {"/free"}, "M6 9h12l1 11H5zM9 9V7a3 3 0 0 1 6 0v2"};
    add_module_sections(library, catalog, shop.service);
    if (slices::enabled_modules().empty())
        library.path.clear(); // it would only repeat the courses and channel invitations of Home
    std::vector<student_tab> out{
        {"home", msg("Home"), "/dashboard", {"/dashboard", "/lessons", "/finished"},
            "M4 11l8-7 8 7v9h-5v-6H9v6H4z"},
        library,
        catalog,
        {"help", msg("Help"), "/help", {"/help"},
            "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M9.5 10a2.5 2.5 0 1 1 2.5 2.5v1m0 3v.1"},
        {"profile", msg("Profile"), "/profile", {"/profile"},
            "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 20c1-4 4-5 8-5s7 1 8 5"},
    };
    std::erase_if(out, [](const student_tab& tab) { return tab.path.empty(); });
    return out;
}

std::vector<slices::navigation_entry> student_pages(slices::audience open_to)
{
    std::vector<slices::navigation_entry> out;
    for (const auto& s : slices::enabled_slices())
        for (const auto& entry : s.navigation)
            if (entry.open_to == open_to)
                out.push_back(entry);
    return out;
}

std::string_view section_of(std::string_view path)
{
    return path.substr(0, path.find_first_of("/?#", 1));
}

} // namespace coursegate::site
