#include "handlers/student/front_page.hpp"

#include "handlers/help/help_template_data.hpp"
#include "handlers/middleware/site_urls.hpp"
#include "handlers/middleware/tracking_source.hpp"
#include "storage/student/public_courses.hpp"

#include "coursegate/courses/student_facts.hpp"
#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {
namespace {

constexpr int faq_on_front_page = 10;

// "24 lessons · 4 h 30 min"
std::string course_size_text(const texts::localizer& tr, const courses::syllabus& outline)
{
    std::int64_t lessons = 0, seconds = 0;
    for (const auto& entry : outline.lessons) {
        if (entry.lesson.is_removed)
            continue;
        ++lessons;
        for (const auto& part : entry.media)
            seconds += part.seconds.value_or(0);
    }
    seconds += 30; // rounds to the nearest minute, as the shop does
    auto out = tr.plural(msg("{n} lesson"), msg("{n} lessons"), lessons) + (seconds >= 60 ? " ·" : "");
    if (const auto hours = seconds / 3600; hours > 0)
        out += " " + tr.text(msg("{n} h"), {{"n", tr.number(hours)}});
    if (const auto minutes = seconds / 60 % 60; minutes > 0)
        out += " " + tr.text(msg("{n} min"), {{"n", tr.number(minutes)}});
    return out;
}

// Empty if the course has no free lesson.
std::string first_free_lesson_path(const public_course& course)
{
    for (const auto& entry : course.syllabus->lessons)
        if (std::ranges::count(course.free_lessons, entry.lesson.id) > 0)
            return "/free/" + std::to_string(course.course_id) + "/" + std::to_string(entry.lesson.id);
    return {};
}

// A cover leads to the visitor's own lessons, else to a free lesson, else to where one buys or joins the course.
nlohmann::json course_cover_json(
    const texts::localizer& tr, const http::request& request, const public_course& course, bool is_own)
{
    nlohmann::json out{{"course_title", course.title}, {"cover", course.syllabus->cover},
        {"size", course_size_text(tr, *course.syllabus)}};
    if (is_own)
        out["path"] = "/dashboard?course=" + std::to_string(course.course_id);
    else if (const auto path = first_free_lesson_path(course); !path.empty())
        out.update({{"path", with_tracking_source(path, request)}, {"has_free_lesson", true}});
    else if (!course.offer_path.empty())
        out["path"] = with_tracking_source(course.offer_path, request);
    else
        out.update({{"path", courses::stepik_course_link(course.course_id)}, {"is_on_stepik", true}});
    return out;
}

std::set<std::int64_t> own_course_ids(db::transaction& tx, const std::optional<visitor>& viewer)
{
    std::set<std::int64_t> out;
    if (const auto facts = viewer
                               ? courses::load_student_facts(tx, viewer->user_id, /*without_snapshot=*/false)
                               : std::nullopt)
        for (const auto& own : facts->courses)
            out.insert(own.course.id);
    return out;
}

// Whether the shop's HTML already shows the course. There, the card of a course has the attribute data-course.
bool is_in_storefront(const public_course& course, std::string_view storefront_html)
{
    return (!storefront_html.empty() && course.is_for_buyers) ||
           storefront_html.find("data-course=\"" + std::to_string(course.course_id) + "\"") !=
               storefront_html.npos;
}

// While the database is down, the page goes without the courses and the school's own answers.
async::task<nlohmann::json> front_page_data(gateway& app, const http::request& request,
    const std::optional<visitor>& viewer, std::string_view storefront_html)
{
    const auto page_reader = viewer ? reader_of(*viewer) : reader_of(request);
    const texts::localizer tr(app.pages.translations(), page_reader);
    auto body = [&](db::transaction& tx) {
        auto out = faq_data(tx, list_question_courses(tx, {}), faq_on_front_page);
        const auto own = own_course_ids(tx, viewer);
        for (const auto& listed : list_public_courses(tx)) {
            if (listed.offer_path.empty())
                out["has_stepik_courses"] = true;
            if (is_in_storefront(listed, storefront_html) || listed.syllabus->lessons.empty())
                continue;
            out["courses"].push_back(course_cover_json(tr, request, listed, own.contains(listed.course_id)));
            out["has_courses"] = true;
        }
        return out;
    };
    nlohmann::json data;
    try {
        data = co_await app.db.snapshot(body);
    }
    catch (const base::dependency_down&) {
        log::warning("could not load the courses and the FAQ for the front page");
    }
    data["has_stepik_sign_in"] = app.urls.has_stepik_sign_in;
    data["has_bot"] = !app.urls.telegram_bot.empty();
    co_return data;
}

} // namespace

async::task<http::response> home_page(gateway& app, http::request& request)
{
    const auto viewer = co_await find_viewer(app, request);
    const auto data = co_await front_page_data(app, request, viewer, {});
    co_return app.pages.render("home", data, viewer ? reader_of(*viewer) : reader_of(request));
}

async::task<http::response> storefront_page(
    gateway& app, const http::request& request, const std::string& storefront_html)
{
    const std::optional<visitor> nobody;
    auto data = co_await front_page_data(app, request, nobody, storefront_html);
    data.update({{"shelf", storefront_html}, {"blank_player", app.urls.player_frame_json("", "")}});
    auto out = app.pages.render("storefront", data, reader_of(request));
    app.urls.allow_player(out);
    co_return out;
}

} // namespace coursegate::web_gateway
