#include "handlers/operations/grant_list_api.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Rejects an unknown course or lesson: an empty list would wrongly say that nobody has a grant there.
void require_course_and_lesson(db::transaction& tx, const staff_rights& rights, const grant_filter& filter)
{
    if (filter.course_id) {
        require_can_view(rights, *filter.course_id);
        require_course(tx, *filter.course_id, "course");
    }
    if (!filter.lesson_id)
        return;
    auto matching_courses = courses_with_lesson(tx, *filter.lesson_id);
    std::erase_if(matching_courses, [&](std::int64_t id) { return !rights.can_view(id); });
    const bool known = filter.course_id ? std::binary_search(matching_courses.begin(), matching_courses.end(),
                                              *filter.course_id)
                                        : !matching_courses.empty();
    if (!known)
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "No lesson " + std::to_string(*filter.lesson_id) + " was found.", "lesson");
}

nlohmann::json grant_json(const listed_grant& grant)
{
    auto out = json_of(grant.grant);
    out.update(json_of(grant));
    out["email"] = grant.email;
    out["boom_media"] = grant.boom_media;
    return out;
}

} // namespace

async::task<http::response> list_grants_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    grant_filter filter;
    filter.course_id = query.id("course");
    const auto id_or_email = query.text("user");
    filter.lesson_id = query.id("lesson");
    filter.state = query.choice<grant_state>("state");
    filter.cause = query.choice<events::grant_cause>("cause");
    filter.provider_reason = query.text("provider_reason");
    filter.from = query.text("from", validate_time);
    filter.to = query.text("to", validate_time);
    filter.before = query.cursor();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();

    filter.visible_courses = call.staff.rights.viewable_courses();
    filter.limit = limit + 1;
    const auto grants = co_await app.db.transact([&](db::transaction& tx) {
        require_course_and_lesson(tx, call.staff.rights, filter);
        auto wanted = filter;
        if (id_or_email)
            wanted.user_id = require_student(tx, scope_of(call.staff), *id_or_email, "user").id;
        return list_grants(tx, wanted);
    });
    const auto cursor = [](const listed_grant& l) { return cursor_after(l.grant.id); };
    co_return http::response::json(200, list_response("grants", grants, limit, grant_json, cursor));
}

} // namespace coursegate::web_gateway
