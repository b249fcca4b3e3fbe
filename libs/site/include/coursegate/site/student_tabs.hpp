// The students' navigation, which the site, the Mini App and the bot share. It depends on the enabled modules, never on
// the person, so showing it needs no query.
#pragma once

#include "coursegate/slices/routes.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

struct student_tab
{
    std::string_view name;  // also the bot's command
    std::string_view title; // a translatable text
    std::string path;
    std::set<std::string, std::less<>> sections; // the section_of() of each page below this tab
    std::string_view icon;                       // as in slices::navigation_entry
};

// Home, Library, Catalog, Help and Profile. A school without a shop has no Catalog.
std::vector<student_tab> student_tabs();

// The enabled slices' entries of `navigation`: those for `students` are in Library, those for `anybody` in Catalog.
std::vector<slices::navigation_entry> student_pages(slices::audience open_to);

// "/events/5?from=bot" → "/events"
std::string_view section_of(std::string_view path);

} // namespace coursegate::site
