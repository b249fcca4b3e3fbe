#include "handlers/student/lesson_search.hpp"

#include "handlers/student/dashboard.hpp"
#include "handlers/student/lesson_panels.hpp"

#include "coursegate/input/search.hpp"
#include "coursegate/site/text_validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

async::task<http::response> lesson_search_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto query = validate_form_line(request.query.get("q").value_or(""), "q", 100);
    const auto page_reader = reader_of(viewer);
    const auto dashboard = co_await load_dashboard(app, viewer.user_id, page_reader);
    const texts::localizer tr(app.pages.translations(), page_reader);
    nlohmann::json data{{"search_query", query}};
    for (const auto& course : dashboard.courses)
        for (const auto& section : course.modules) {
            auto found = nlohmann::json::array();
            for (const auto& l : section.lessons)
                if (input::matches_search(l.title, query))
                    found.push_back(lesson_list_item(tr, l));
            if (!found.empty())
                data["modules"].push_back({{"lessons", found},
                    {"heading", dashboard.courses.size() > 1 ? course.title + " · " + section.title
                                                             : section.title}});
        }
    if (request.path.starts_with("/app/"))
        co_return http::response::html(
            200, app.pages.render_content("found_lessons", data, page_reader).body);
    co_return app.pages.render("found_lessons", data, page_reader);
}

} // namespace coursegate::web_gateway
