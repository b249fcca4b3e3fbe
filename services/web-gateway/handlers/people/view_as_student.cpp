#include "handlers/people/student_page.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/student/dashboard.hpp"
#include "handlers/student/dashboard_html.hpp"
#include "handlers/student/lesson.hpp"
#include "storage/audit_log.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/home_view.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

// A POST, because the view is audited. The page's own forms are left out; they would not work, because they
// carry no session of the student.
async::task<http::response> view_as_student_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto course_id =
        submitted.text_if_sent("course") ? std::optional(submitted.id("course")) : std::nullopt;
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto found = co_await app.db.transact([&](db::transaction& tx) {
        auto out = require_student(tx, scope_of(staff_member_of(viewer)), id);
        write_audit(tx, by, "user.impersonate", audit_user_name(id), nullptr, nullptr);
        return out;
    });
    auto page_reader = reader_of(viewer);
    page_reader.language = found.user.locale;
    auto course_views = co_await load_dashboard(app, id, page_reader);
    const viewed_student student{student_page_path(id), name_or_email("", found.user.email)};
    const auto link_stepik_url = app.urls.link_stepik_url(); // would link the viewer's own account
    course_views.link.clear();
    std::erase_if(course_views.courses,
        [&](const course_view& course) { return !rights_of(viewer).can_view(course.course_id); });
    select_course(course_views, course_id);
    const auto show_to_staff = [&](lesson_view& lesson) {
        lesson.path = lesson_path(student, lesson.course_id, lesson.lesson_id);
        if (lesson.link == link_stepik_url || lesson.link == courses::connect_stepik_path)
            lesson.link.clear();
    };
    for (auto& course : course_views.courses) {
        course.can_refresh_progress = false;
        if (course.card)
            show_to_staff(course.card->lesson);
        for (auto& m : course.modules)
            std::for_each(m.lessons.begin(), m.lessons.end(), show_to_staff);
    }
    course_views.next.reset();
    course_views.in_progress = false;
    co_return render_courses(app.pages, course_views, page_reader, &student);
}

} // namespace coursegate::web_gateway
