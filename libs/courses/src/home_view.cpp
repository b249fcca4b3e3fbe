#include "coursegate/courses/home_view.hpp"

#include "coursegate/courses/access_explanation.hpp"

#include <algorithm>
#include <iterator>

namespace coursegate::courses {
namespace {

using texts::say;

item_view lesson_row(const texts::localizer& tr, const course_view& c)
{
    const auto& l = c.card->lesson;
    if (!c.next.has_video())
        return {"tasks", c.course_id, c.title, l.title, c.card->label, l.button.empty() ? l.action : l.button,
            l.link};
    const auto resume =
        tr.text(say("Resume from {position}"), {{"position", format_video_time(l.video.position)}});
    return {"lesson", c.course_id, c.title, l.title, l.video.position > 0 ? resume : "",
        tr.text(say("Watch")), l.path};
}

// The lesson needs no row while its course's card is the top of the page.
void add_lesson_row(const texts::localizer& tr, dashboard_view& home)
{
    if (!home.now.empty() && !home.courses.empty() && home.courses.front().next.is_studying())
        home.now.insert(
            std::ranges::find(home.now, false, &item_view::is_urgent), lesson_row(tr, home.courses.front()));
}

course_action main_action_of(const course_view& c)
{
    if (c.card && (c.card->lesson.state == display_state::open || !c.card->lesson.link.empty()))
        return course_action::lesson;
    if (c.certificate && c.certificate->is_reached())
        return course_action::certificate;
    if (c.lapse && !c.lapse->link.empty())
        return course_action::renewal;
    return c.progress.is_complete() ? course_action::results : course_action::none;
}

void move_recordings(const texts::localizer& tr, std::vector<library_item>& items, course_view& into)
{
    const auto belongs = [&](const library_item& i) {
        return i.kind == "recording" && i.course_id == into.course_id;
    };
    std::vector<library_item> own;
    std::ranges::copy_if(items, std::back_inserter(own), belongs);
    if (std::erase_if(items, belongs) > 0)
        into.recordings = library_sections(tr, std::move(own)).front().items;
}

} // namespace

void arrange_home(const texts::localizer& tr, std::vector<library_item> items, dashboard_view& home)
{
    // A person who came for a ticket or a channel may never have heard of Stepik.
    if (home.courses.empty() && !items.empty()) {
        home.may_miss_courses = home.link == connect_stepik_path;
        home.sentence = tr.text(say("Everything you own is in your library."));
        home.action = tr.text(say("Open library"));
        home.link = "/library";
    }
    for (auto& c : home.courses)
        move_recordings(tr, items, c);
    home.now = now_and_next(tr, std::move(items));
    add_lesson_row(tr, home);
    const auto has_action = [](course_action a) { return a != course_action::none; };
    const auto first = std::ranges::find_if(home.courses, has_action, main_action_of);
    if (!home.now.empty())
        home.now.front().is_primary = true;
    else if (first != home.courses.end())
        first->primary = main_action_of(*first);
}

} // namespace coursegate::courses
