// The pages and the JSON API of letters to students, behind web-gateway.
#pragma once

#include "handlers/conversation/turn.hpp"

#include "coursegate/site/inner_server.hpp"

#include <nlohmann/json.hpp>

#include <vector>

namespace coursegate::telegram_bot {

// Outlives the routes.
struct letter_context
{
    const tools& with;
    const site::pages& pages;

    // Renders templates/<page>.html as a page of the admin area.
    http::response show(
        std::string_view page, nlohmann::json data, const site::visitor& who, int status = 200) const
    {
        data["wide"] = true;
        return site::answer_of(pages.draw(page, data, reader_of(who)), status);
    }
};

std::vector<site::inner_route> write_page(const letter_context& d);     // /admin/write
std::vector<site::inner_route> history_pages(const letter_context& d);  // /admin/letters
std::vector<site::inner_route> automatic_page(const letter_context& d); // /admin/automatic-letters
std::vector<site::inner_route> broadcasts_api(const letter_context& d);

} // namespace coursegate::telegram_bot
