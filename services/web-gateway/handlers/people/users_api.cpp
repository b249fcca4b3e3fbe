#include "handlers/people/users_api.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/people/student_account_permissions.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/users.hpp"
#include "storage/lesson_access_batches.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_lessons_per_request = 1000;

// A generated code appears only in this response.
nlohmann::json created_user_json(const created_user& created)
{
    auto out = json_of(created.user);
    if (created.generated_code)
        out["boom_code"] = created.generated_code->expose();
    return out;
}

nlohmann::json student_json(const student_record& student)
{
    auto out = json_of(student.user);
    out["telegram_username"] = student.telegram_username;
    out["created_by"] = student.created_by.empty() ? nlohmann::json() : nlohmann::json(student.created_by);
    out["courses"] = student.courses;
    return out;
}

nlohmann::json lessons_json(const student_snapshot& snapshot, const student_course& enrolled_course,
    const texts::localizer& tr, const site::reader& student)
{
    const auto day = [&](base::time_point at) { return site::format_iso_date(at, student); };
    nlohmann::json out;
    out["course_id"] = enrolled_course.course.id;
    out["title"] = enrolled_course.course.name();
    out["lessons"] = nlohmann::json::array();
    for_each_lesson(snapshot, enrolled_course, [&](const visible_lesson& lesson) {
        out["lessons"].push_back({{"lesson_id", lesson.trail.lesson.id}, {"title", lesson.trail.lesson.title},
            {"state", json_of(lesson.state)}, {"stage", to_string(lesson.stage)},
            {"unlock_not_before", json_of(lesson.trail.verdict.not_before)},
            {"sentence", explain_access(tr, lesson.trail, lesson.stage, day).sentence}});
    });
    return out;
}

nlohmann::json timeline_entry_json(const timeline_item& item)
{
    return {{"at", base::to_iso8601(item.at)}, {"action", item.action},
        {"actor", item.is_audit_row ? nlohmann::json(item.actor) : nlohmann::json()}, {"reason", item.reason},
        {"course_id", json_of(item.course_id)}, {"lesson_id", json_of(item.lesson_id)}};
}

// "1767323045678901.1.4711"
std::string encode_timeline_cursor(const timeline_item& item)
{
    return std::to_string(item.at.time_since_epoch().count()) + (item.is_audit_row ? ".1." : ".0.") +
           std::to_string(item.id);
}

std::optional<timeline_cursor> parse_timeline_cursor(const std::optional<std::string>& cursor)
{
    if (!cursor)
        return std::nullopt;
    const auto first = cursor->find('.');
    const auto second = cursor->find('.', first + 1);
    if (first == cursor->npos || second == cursor->npos)
        throw invalid_cursor_error();
    const auto number = [](std::string_view text) { return validate_number(text, "cursor", 0, INT64_MAX); };
    timeline_cursor out;
    out.at = base::time_point(base::duration(number(std::string_view(*cursor).substr(0, first))));
    out.is_audit_row = std::string_view(*cursor).substr(first + 1, second - first - 1) == "1";
    out.id = number(std::string_view(*cursor).substr(second + 1));
    return out;
}

} // namespace

async::task<http::response> create_user_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    new_user params;
    params.email = validate_email(body.text("email"), "email");
    params.first_name = validate_line(body.optional_text("first_name").value_or(""), "first_name", 100);
    params.last_name = validate_line(body.optional_text("last_name").value_or(""), "last_name", 100);
    if (const auto id = body.optional_integer("stepik_user_id"))
        params.stepik_user_id = validate_id(*id, "stepik_user_id");
    if (const auto phone = body.optional_text("phone"))
        params.phone = validate_phone(*phone, "phone");
    if (const auto code = body.optional_text("boom_code"))
        params.first_code = base::secret(validate_boom_code(*code, "boom_code"));
    if (const auto locale = body.optional_text("locale")) {
        params.locale = validate_locale(*locale, "locale");
        params.is_locale_given = true;
    }
    body.reject_unread_fields();
    if (!call.staff.may_create_people())
        throw request_error(
            error_kind::forbidden, slug::forbidden, "You do not have permission to create users.");

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(201, created_user_json(create_user(tx, app.keys, call.by, params)));
    });
}

async::task<http::response> list_users_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    student_filter filter;
    filter.email = query.text("email", validate_email);
    filter.stepik_user_id = query.id("stepik_user_id");
    filter.search = query.text("q").value_or("");
    filter.before = query.cursor();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();

    filter.limit = limit + 1;
    auto body = [&](db::transaction& tx) { return search_students(tx, scope_of(call.staff), filter); };
    const auto searcher = filter.search.empty() ? std::string() : caller_limit_key(call);
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(searcher);
    const auto found = co_await app.db.transact(body);
    const auto cursor = [](const student_record& student) { return cursor_after(student.user.id); };
    co_return http::response::json(200, list_response("users", found, limit, student_json, cursor));
}

async::task<http::response> get_user_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    const auto found = co_await app.db.transact(
        [&](db::transaction& tx) { return require_student(tx, scope_of(call.staff), id); });
    co_return http::response::json(200, student_json(found));
}

async::task<http::response> user_lessons_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    query_reader query(call.request);
    const auto requested_language = query.language();
    query.reject_unread_fields();
    student_record student;
    site::reader student_reader;
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        student = require_student(tx, scope_of(call.staff), id);
        if (const auto profile = load_profile(tx, id))
            student_reader.time_zone = profile->time_zone;
        return load_scoped_student_view(tx, call.staff.rights, id);
    });
    const texts::localizer tr(app.pages.translations(),
        {response_language(call.request, requested_language, student.user.locale), student_reader.time_zone});
    nlohmann::json out;
    out["courses"] = nlohmann::json::array();
    for (const auto& course : view.courses)
        out["courses"].push_back(lessons_json(view, course, tr, student_reader));
    co_return http::response::json(200, out);
}

async::task<http::response> request_lesson_access_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    lesson_access_input params;
    params.course_id = validate_id(body.integer("course"), "course");
    params.unlocks = site::validate_one_of(body.text("action"), "action", {"open", "close"}) == "open";
    params.all = body.optional_flag("all").value_or(false);
    for (const auto lesson : body.optional_integers("lessons", max_lessons_per_request))
        params.lessons.insert(validate_id(lesson, "lessons"));
    call.by.reason = body.reason();
    call.by.message_to_student = body.note_for_student();
    body.reject_unread_fields();
    if (params.all == !params.lessons.empty())
        throw request_error(
            error_kind::invalid, slug::missing_field, "Provide lessons, or set all to true.", "lessons");

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_can_edit(call.staff.rights, params.course_id);
        require_student(tx, scope_of(call.staff), id);
        const auto batch = request_lesson_access(tx, call.by, id, params);
        nlohmann::json out;
        out["undo"] = "/v1/undo/" + base::to_string(batch.batch_id);
        out["requests"] = nlohmann::json::array();
        for (const auto& [lesson_id, request_id] : batch.requests) {
            nlohmann::json item;
            item["lesson_id"] = lesson_id;
            item["request_id"] = base::to_string(request_id);
            out["requests"].push_back(std::move(item));
        }
        return json_response(202, out);
    });
}

async::task<http::response> undo_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader(call.request).reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        nlohmann::json out;
        out["lessons"] = undo_access_batch(tx, call.by, call.staff.rights, id);
        return json_response(202, out);
    });
}

async::task<http::response> user_timeline_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    query_reader query(call.request);
    const auto before = parse_timeline_cursor(query.text("cursor"));
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        const auto scope = scope_of(call.staff);
        return load_student_timeline(tx, scope, require_student(tx, scope, id), before, limit + 1);
    });
    co_return http::response::json(
        200, list_response("timeline", found, limit, timeline_entry_json, encode_timeline_cursor));
}

async::task<http::response> update_user_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    user_changes changes;
    changes.email = body.optional_text("email", validate_email);
    if (const auto name = body.optional_text("first_name"))
        changes.first_name = validate_line(*name, "first_name", 100);
    if (const auto name = body.optional_text("last_name"))
        changes.last_name = validate_line(*name, "last_name", 100);
    changes.stepik_user_id = body.nullable_integer("stepik_user_id");
    if (changes.stepik_user_id && *changes.stepik_user_id)
        validate_id(**changes.stepik_user_id, "stepik_user_id");
    changes.telegram_id = body.nullable_integer("telegram_id");
    if (changes.telegram_id && *changes.telegram_id)
        validate_id(**changes.telegram_id, "telegram_id");
    changes.phone = body.nullable_text("phone");
    if (changes.phone && *changes.phone)
        **changes.phone = validate_phone(**changes.phone, "phone");
    changes.locale = body.optional_text("locale", validate_locale);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    if (changes.empty())
        throw request_error(error_kind::invalid, slug::missing_field,
            "Nothing to update. Provide email, first_name, last_name, stepik_user_id, telegram_id, phone or "
            "locale.",
            "email");

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        authorize_account_edit(tx, call.staff, id, changes);
        return json_response(200, json_of(apply_user_changes(tx, call.by, id, changes)));
    });
}

async::task<http::response> rotate_access_code_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        authorize_code_reset(tx, call.staff, id);
        return json_response(200, created_user_json(rotate_access_code(tx, app.keys, call.by, id)));
    });
}

} // namespace coursegate::web_gateway
