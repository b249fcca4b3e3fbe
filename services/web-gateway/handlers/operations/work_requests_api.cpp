#include "handlers/operations/work_requests_api.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/accounts/users.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/people/student_search_and_timeline.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/courses/sync_requests.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

nlohmann::json accepted_json(const base::uuid& request_id)
{
    const auto id = base::to_string(request_id);
    nlohmann::json out;
    out["request_id"] = id;
    out["poll_path"] = "/v1/requests/" + id;
    return out;
}

void require_lesson(db::transaction& tx, const course& course, std::int64_t lesson_id)
{
    const auto media = load_media_catalog(tx, course);
    require_structure(tx, media, course, "course");
    const auto found = std::find_if(media.structure.begin(), media.structure.end(),
        [&](const lesson& lesson) { return lesson.id == lesson_id; });
    if (found == media.structure.end())
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "The course has no lesson " + std::to_string(lesson_id) + ".", "lesson");
}

using lesson_request_fn = base::uuid (*)(
    db::transaction&, const actor&, const base::uuid&, std::int64_t, std::int64_t);

async::task<http::response> handle_lesson_request(gateway& app, api_call& call, lesson_request_fn submit)
{
    body_reader body(call.request);
    const auto id_or_email = body.text("user");
    const auto course_id = validate_id(body.integer("course"), "course");
    const auto lesson_id = validate_id(body.integer("lesson"), "lesson");
    call.by.reason = body.reason();
    call.by.message_to_student = body.note_for_student();
    body.reject_unread_fields();

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_can_edit(call.staff.rights, course_id);
        const auto user = require_student(tx, scope_of(call.staff), id_or_email, "user");
        const auto course = require_course(tx, course_id, "course");
        require_lesson(tx, course, lesson_id);
        return json_response(202, accepted_json(submit(tx, call.by, user.id, course_id, lesson_id)));
    });
}

void describe_progress(const std::optional<request_progress>& found, nlohmann::json& out)
{
    const auto progress = found.value_or(request_progress{});
    out["state"] = json_of(progress.state);
    out["detail"] = json_of(progress.detail);
    out["finished_at"] = is_finished(progress.state) ? json_of(progress.at) : nlohmann::json();
}

void describe_sync(db::transaction& tx, const work_request& request, nlohmann::json& out)
{
    const auto sync = find_sync_request(tx, request.request_id);
    out["state"] = json_of(sync && sync->finished_at ? request_state::done : request_state::pending);
    out["outcome"] = sync ? json_of(sync->outcome) : nlohmann::json();
    out["detail"] = sync ? json_of(sync->detail) : nlohmann::json();
    out["finished_at"] = sync ? json_of(sync->finished_at) : nlohmann::json();
}

void describe_audit(db::transaction& tx, const work_request& request, nlohmann::json& out)
{
    const auto audit = find_audit_request(tx, request.request_id);
    out["state"] = json_of(!audit               ? request_state::pending
                           : audit->finished_at ? request_state::done
                                                : request_state::running);
    out["outcome"] = audit && audit->finished_at ? json_of(audit->state) : nlohmann::json();
    out["detail"] = audit ? json_of(audit->detail) : nlohmann::json();
    out["finished_at"] = audit ? json_of(audit->finished_at) : nlohmann::json();
    if (!audit)
        return;
    out["audit"] = json_of(*audit);
    out["audit"]["findings"] = nlohmann::json::parse(audit->findings, nullptr, false);
}

} // namespace

async::task<http::response> grant_route(gateway& app, api_call& call)
{
    co_return co_await handle_lesson_request(app, call, request_grant);
}

async::task<http::response> revoke_route(gateway& app, api_call& call)
{
    co_return co_await handle_lesson_request(app, call, request_revoke);
}

async::task<http::response> add_devices_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto id_or_email = body.text("user");
    const auto course_id = validate_id(body.integer("course"), "course");
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_can_repair(call.staff.rights, course_id);
        const auto user = require_student(tx, scope_of(call.staff), id_or_email, "user");
        require_course(tx, course_id, "course");
        return json_response(202, accepted_json(request_more_devices(tx, call.by, user.id, course_id)));
    });
}

async::task<http::response> sync_student_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto id_or_email = body.optional_text("user");
    auto stepik_user_id = body.optional_integer("stepik_user_id");
    const auto course_id = validate_id(body.integer("course"), "course");
    body.reject_unread_fields();
    if (id_or_email && stepik_user_id)
        throw invalid("stepik_user_id", "Specify user or stepik_user_id, not both.");
    if (!id_or_email && !stepik_user_id)
        throw request_error(
            error_kind::invalid, slug::missing_field, "Specify user or stepik_user_id.", "user");
    if (stepik_user_id)
        validate_id(*stepik_user_id, "stepik_user_id");

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_can_repair(call.staff.rights, course_id);
        std::optional<user> student;
        if (id_or_email) {
            student = require_student(tx, scope_of(call.staff), *id_or_email, "user");
            if (!student->stepik_user_id)
                throw request_error(error_kind::conflict, slug::no_stepik_account,
                    "This user is not linked to a Stepik account, so there is nothing to sync.", "user");
        }
        else if (const auto known = find_user_by_stepik_id(tx, *stepik_user_id)) {
            const auto scope = scope_of(call.staff);
            if (scope.everybody ||
                find_student_in_scope(tx, scope, known->id)) // do not reveal other people's accounts
                student = known;
        }
        require_course(tx, course_id, "course");
        const auto on_stepik = stepik_user_id ? *stepik_user_id : *student->stepik_user_id;
        const auto id = request_student_sync(
            tx, call.by, course_id, on_stepik, student ? std::optional(student->id) : std::nullopt);
        const auto estimate = estimate_sync(load_recent_syncs(tx, course_id, id));
        auto out = accepted_json(id);
        out.update(json_of(estimate));
        return json_response(202, out);
    });
}

async::task<http::response> reconcile_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    body_reader body(call.request);
    // A dry run is the default: repairs need an explicit request.
    const auto dry_run = body.optional_flag("dry_run").value_or(true);
    const auto max_repairs = static_cast<int>(
        validate_range(body.optional_integer("max_repairs").value_or(100), "max_repairs", 0, 100'000));
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return json_response(
            202, accepted_json(request_boomstream_audit(tx, call.by, course_id, dry_run, max_repairs)));
    });
}

async::task<http::response> list_audits_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader query(call.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return list_boomstream_audits(tx, course_id, skip, limit + 1);
    });
    const auto shape = [](const boomstream_audit& audit) {
        auto out = json_of(audit);
        out["state"] = json_of(audit.state);
        out["finished_at"] = json_of(audit.finished_at);
        out["detail"] = json_of(audit.detail);
        return out;
    };
    const auto cursor = [&](const boomstream_audit&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, list_response("audits", found, limit, shape, cursor));
}

async::task<http::response> get_request_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "request_id");
    const auto out = co_await app.db.transact([&](db::transaction& tx) {
        const auto work = find_request(tx, id);
        if (!work || !call.staff.rights.can_view(work->course_id))
            throw request_error(
                error_kind::not_found, slug::request_not_found, "Request not found.", "request_id");
        auto result = json_of(*work);
        switch (work->kind) {
        case work_request_kind::grant:
        case work_request_kind::revoke:
        case work_request_kind::reset:
            describe_progress(find_grant_request(tx, id), result);
            break;
        case work_request_kind::devices:
        case work_request_kind::takeover:
            describe_progress(find_buyer_request(tx, id), result);
            break;
        case work_request_kind::sync:
            describe_sync(tx, *work, result);
            break;
        case work_request_kind::audit:
            describe_audit(tx, *work, result);
            break;
        }
        return result;
    });
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
