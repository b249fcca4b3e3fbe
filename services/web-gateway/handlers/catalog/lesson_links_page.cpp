#include "handlers/catalog/lesson_links_page.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

nlohmann::json links_by_module(db::transaction& tx, const gateway& g, const course& c)
{
    const auto syllabus = courses::read_syllabus(tx, c, "");
    auto modules = nlohmann::json::array();
    for (const auto& entry : syllabus->lessons) {
        const auto& l = entry.lesson;
        if (l.is_removed)
            continue;
        if (modules.empty() || modules.back()["module_id"] != l.module_id)
            modules.push_back({{"module_id", l.module_id}, {"module_title", l.module_title}});
        modules.back()["lessons"].push_back({{"lesson_id", l.id}, {"lesson_title", l.name()},
            {"has_video", !entry.media.empty()}, {"on_stepik", courses::stepik_step_url(l.id, {})},
            {"link", g.urls.site + lesson_link_path(c.id, l.id)}});
    }
    return modules;
}

} // namespace

async::task<http::response> lesson_links_page(gateway& g, http::request& request, const visitor& who)
{
    const auto course_id = path_id(request, "course_id");
    require_can_view(who, course_id);
    auto body = [&](db::transaction& tx) {
        const auto c = require_course(tx, course_id, "course");
        auto out = course_header_json(g, c, "links", who);
        out["modules"] = links_by_module(tx, g, c);
        return out;
    };
    auto data = co_await g.db.snapshot(body);
    co_return render_admin_page(g, who, "/admin/courses", "course_links", std::move(data));
}

} // namespace coursegate::web_gateway
