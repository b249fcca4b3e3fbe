#include "coursegate/courses/home_view.hpp"

#include "coursegate/courses/access_explanation.hpp"

#include <algorithm>
#include <iterator>

namespace coursegate::courses {
namespace {

using texts::msg;

course_action main_action_of(const course_view& course)
{
    if (course.card &&
        (course.card->lesson.state == display_state::open || !course.card->lesson.link.empty()))
        return course_action::lesson;
    if (course.certificate && course.certificate->is_reached())
        return course_action::certificate;
    if (course.lapse && !course.lapse->link.empty())
        return course_action::renewal;
    return course.progress.is_complete() ? course_action::results : course_action::none;
}

void move_recordings(const texts::localizer& tr, std::vector<library_item>& items, course_view& into)
{
    const auto belongs = [&](const library_item& i) {
        return i.kind == "recording" && i.course_id == into.course_id; // open set
    };
    std::vector<library_item> own;
    std::ranges::copy_if(items, std::back_inserter(own), belongs);
    if (std::erase_if(items, belongs) > 0)
        into.recordings = library_sections(tr, std::move(own)).front().items;
}

} // namespace

void select_course(dashboard_view& home, std::optional<std::int64_t> course_id)
{
    home.requested_course_id = course_id;
    const auto requested =
        std::ranges::find_if(home.courses, [&](const auto& c) { return c.course_id == course_id; });
    if (requested != home.courses.end())
        requested->is_selected = true;
    else if (!home.courses.empty())
        home.courses.front().is_selected = true;
}

void arrange_home(const texts::localizer& tr, std::vector<library_item> items, dashboard_view& home)
{
    // A person who came for a ticket or a channel may never have heard of Stepik.
    if (home.courses.empty() && !items.empty()) {
        home.may_miss_courses = home.link == connect_stepik_path;
        home.sentence = tr.text(msg("Everything you own is in your library."));
        home.action = tr.text(msg("Open library"));
        home.link = "/library";
    }
    for (auto& c : home.courses)
        move_recordings(tr, items, c);
    home.now = now_and_next(tr, std::move(items));
    const auto selected = std::ranges::find(home.courses, true, &course_view::is_selected);
    if (selected != home.courses.end() && selected->next.is_studying()) {
        const auto can_wait = std::ranges::find(home.now, false, &item_view::is_urgent);
        home.later.assign(can_wait, home.now.end());
        home.now.erase(can_wait, home.now.end());
    }
    if (!home.now.empty())
        home.now.front().is_primary = true;
    else if (selected != home.courses.end())
        selected->primary = main_action_of(*selected);
}

} // namespace coursegate::courses
