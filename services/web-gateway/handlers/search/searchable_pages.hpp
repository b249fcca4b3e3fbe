// The staff pages that a search can find: the menu's entries, the pages below them, and the tabs of each course.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct searchable_page
{
    // Where the page is. A tab has one link for each course.
    struct link
    {
        std::string path;
        std::string course; // its title; may be empty
    };

    std::string title; // in the reader's language
    std::string words; // that find it: the title, also in English
    std::vector<link> links;
};

// Only those that the reader may open.
std::vector<searchable_page> list_searchable_pages(
    db::transaction& tx, const gateway& app, const site::visitor& viewer);

} // namespace coursegate::web_gateway
