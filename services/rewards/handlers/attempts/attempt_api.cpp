#include "handlers/attempts/routes.hpp"
#include "storage/attempts/attempts.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>

namespace coursegate::rewards {
namespace {

const base::uuid& require_student_id(const visitor& viewer)
{
    if (viewer.user_id.is_nil())
        throw site::request_error(
            site::error_kind::forbidden, site::slug::forbidden, "Taking an exam requires a user account.");
    return viewer.user_id;
}

nlohmann::json student_exam_json(const exam_taker& student)
{
    auto lessons = nlohmann::json::array();
    for (const auto& lesson : student.lessons_to_review)
        lessons.push_back({{"lesson_id", lesson.lesson_id}, {"title", lesson.title}});
    return {{"exam_id", site::json_of(student.settings.exam_id)}, {"course_id", student.settings.course_id},
        {"title", student.settings.title}, {"question_count", student.settings.attempt_size()},
        {"minutes", student.settings.minutes}, {"pass_percent", student.settings.pass_percent},
        {"attempts_left", student.attempts_left},
        {"retake_available_at", site::json_of(student.retake_available_at)},
        {"blocked_reason", site::json_of(student.start_blocker())},
        {"attempts", site::json_of(student.attempts)}, {"lessons_to_review", lessons}};
}

// The options of a `text` or `number` question are its correct answers, so they are not sent.
nlohmann::json student_question_json(const answered_question& answered, std::int64_t ordinal)
{
    auto options = nlohmann::json::array();
    if (answered.content.is_multiple_choice())
        for (std::size_t n = 0; n < answered.content.options.size(); ++n)
            options.push_back(labelled_option(answered.content, n));
    return {{"ordinal", ordinal}, {"kind", site::json_of(answered.content.kind)},
        {"question", answered.content.text}, {"options", options},
        {"selected_options", answered.answer.selected_options}, {"text", answered.answer.text},
        {"version", answered.version}, {"is_case_sensitive", answered.content.is_case_sensitive},
        {"clarification", clarifying_question(answered.content, answered.answer).in_english()}};
}

nlohmann::json load_attempt_json(db::transaction& tx, const visitor& viewer, const base::uuid& attempt_id)
{
    const auto attempt = find_own_attempt(tx, require_student_id(viewer), attempt_id);
    auto out = site::json_of(attempt);
    auto& questions = out["questions"] = nlohmann::json::array();
    if (attempt.is_open)
        for (const auto& q : list_attempt_questions(tx, attempt_id))
            questions.push_back(student_question_json(q, std::ssize(questions)));
    return out;
}

async::task<http::response> own_exams_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    co_return site::to_response(co_await ctx.db.transact([&](db::transaction& tx) {
        auto all = nlohmann::json::array();
        for (const auto& id : list_student_exams(tx, require_student_id(viewer)))
            all.push_back(student_exam_json(load_exam_taker(tx, viewer, id)));
        return site::json_response(200, {{"exams", all}});
    }));
}

async::task<http::response> own_exam_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    require_student_id(viewer);
    co_return site::to_response(co_await ctx.db.transact([&](db::transaction& tx) {
        return site::json_response(200, student_exam_json(load_exam_taker(tx, viewer, id)));
    }));
}

// After a lost response the caller asks again, and gets the attempt that is open.
async::task<http::response> start_attempt_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader(request).reject_unread_fields();
    const auto user_id = require_student_id(viewer);
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto student = lock_exam_taker(tx, viewer, id);
        const auto blocker = student.start_blocker();
        if (blocker == attempt_blocker::attempt_open)
            return site::json_response(
                200, load_attempt_json(tx, viewer, student.attempts.front().attempt_id));
        if (blocker != attempt_blocker::none)
            throw site::request_error(
                site::error_kind::conflict, base::name_of(blocker), "An exam attempt cannot be started now.");
        return site::json_response(201, load_attempt_json(tx, viewer, start_attempt(tx, user_id, student)));
    });
}

async::task<http::response> own_attempt_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    co_return site::to_response(co_await ctx.db.transact(
        [&](db::transaction& tx) { return site::json_response(200, load_attempt_json(tx, viewer, id)); }));
}

async::task<http::response> put_answer_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    answer_input write;
    write.ordinal =
        site::validate_number(request.path_parameters.at("ordinal"), "ordinal", 0, max_answer_version);
    site::body_reader sent(request);
    write.answer = {sent.optional_integers("selected_options", 100), sent.optional_text("text").value_or("")};
    write.version = sent.integer("version");
    sent.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto saved = save_answer(tx, require_student_id(viewer), id, write);
        if (!saved.stored)
            throw site::request_error(
                site::error_kind::conflict, "attempt_over", "This exam attempt has ended.");
        return site::json_response(200, student_question_json(*saved.stored, write.ordinal));
    });
}

async::task<http::response> submit_attempt_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        if (const auto unclear = submit_own_attempt(tx, require_student_id(viewer), id))
            throw site::request_error(site::error_kind::conflict, "unclear_answer",
                unclear->clarification.in_english(), "answers/" + std::to_string(unclear->ordinal));
        return site::json_response(200, load_attempt_json(tx, viewer, id));
    });
}

} // namespace

std::vector<site::inner_route> attempt_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/me/exams", by(own_exams_route)},
        {"GET", "/v1/me/exams/{id}", by(own_exam_route)},
        {"POST", "/v1/me/exams/{id}/attempts", by(start_attempt_route)},
        {"GET", "/v1/me/attempts/{id}", by(own_attempt_route)},
        {"PUT", "/v1/me/attempts/{id}/answers/{ordinal}", by(put_answer_route)},
        {"POST", "/v1/me/attempts/{id}/submit", by(submit_attempt_route)},
    };
}

} // namespace coursegate::rewards
