#include "handlers/people/former_students.hpp"

#include "domain/errors.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/people/former_students.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {
namespace {

// The lessons that are open to the former students in `ids`; without `ids`, to all former students.
std::vector<user_lesson> unlocked_lessons_of(
    const std::vector<former_student>& all, const std::optional<std::set<base::uuid>>& ids = {})
{
    std::vector<user_lesson> out;
    for (const auto& student : all)
        if (!ids || ids->contains(student.user_id))
            for (const auto lesson_id : student.lessons)
                out.push_back({student.user_id, lesson_id});
    return out;
}

// Parses "id,id": the people that the page showed.
std::set<base::uuid> parse_user_ids(const std::string& list)
{
    std::set<base::uuid> out;
    for (std::size_t start = 0; start < list.size();) {
        const auto end = std::min(list.find(',', start), list.size());
        out.insert(validate_uuid(std::string_view(list).substr(start, end - start), "people"));
        start = end + 1;
    }
    return out;
}

} // namespace

async::task<http::response> former_students_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    course course;
    nlohmann::json actions;
    const auto all = co_await app.db.snapshot([&](db::transaction& tx) {
        course = require_course(tx, id, "course");
        actions = site::audience_actions(tx, viewer, "former", id);
        return list_former_students(tx, id);
    });
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, course, "left", viewer);
    if (request.query.get("done"))
        data["done"] = tr.text(msg("Their videos are being locked."));
    data["audience_actions"] = actions;
    data["from"] = unenrolled_page_path(id);
    data["none"] = all.empty();
    data["rows"] = nlohmann::json::array();
    std::string people;
    for (const auto& student : all) {
        people += (people.empty() ? "" : ",") + base::to_string(student.user_id);
        data["rows"].push_back({{"path", student_page_path(student.user_id)},
            {"student", name_or_email(student.name, student.email)}, {"email", display_email(student.email)},
            {"left_at", tr.format_time(student.left_at)},
            {"lesson_count", tr.plural(msg("{n} lesson"), msg("{n} lessons"),
                                 static_cast<std::int64_t>(student.lessons.size()))}});
    }
    data["people"] = people;
    data["is_truncated"] = all.size() == static_cast<std::size_t>(max_former_students);
    if (!all.empty()) {
        data["sentence"] = unenrolled_summary(tr, static_cast<int>(all.size()));
        data["lock_button_label"] = tr.plural(msg("Lock {n} lesson"), msg("Lock {n} lessons"),
            static_cast<std::int64_t>(unlocked_lessons_of(all).size()));
    }
    data["nonce"] = base::to_string(base::new_uuid());
    co_return render_admin_page(app, viewer, "/admin/courses", "unenrolled_students", std::move(data));
}

// Resets the lessons to the course's rules instead of locking them manually, so a student who enrols again gets them
// back. All requests are one transaction: a crash before COMMIT locks nothing. The form's idempotency key makes a
// repeat harmless.
async::task<http::response> revoke_former_students_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto submitted = submitted_form(request, form::signed_in_limits);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    const auto people = parse_user_ids(submitted.text("people"));
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    co_await app.db.transact([&](db::transaction& tx) {
        return run_idempotent(tx, app.keys, idempotency, [&] {
            if (const auto lessons = unlocked_lessons_of(list_former_students(tx, id), people);
                !lessons.empty())
                reset_to_rules(tx, by, id, lessons);
            return stored_response{200, "{}"};
        });
    });
    co_return http::response::redirect(unenrolled_page_path(id) + "?done=closed");
}

async::task<http::response> former_students_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto all = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, id, "course_id");
        return list_former_students(tx, id);
    });
    nlohmann::json out;
    out["people"] = nlohmann::json::array();
    for (const auto& student : all)
        out["people"].push_back({{"user_id", base::to_string(student.user_id)}, {"email", student.email},
            {"left_at", base::to_iso8601(student.left_at)}, {"lessons", student.lessons}});
    co_return http::response::json(200, out);
}

async::task<http::response> revoke_former_students_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    std::optional<std::set<base::uuid>> people;
    if (const auto named = body.optional_texts("people")) {
        people.emplace();
        for (const auto& user_id : *named)
            people->insert(validate_uuid(user_id, "people"));
    }
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_course(tx, id, "course_id");
        const auto lessons = unlocked_lessons_of(list_former_students(tx, id), people);
        if (!lessons.empty())
            reset_to_rules(tx, call.by, id, lessons);
        return json_response(202, {{"lessons", lessons.size()}});
    });
}

} // namespace coursegate::web_gateway
