#include "domain/exams/question_import.hpp"
#include "handlers/exams/author_page_helpers.hpp"
#include "handlers/exams/author_routes.hpp"
#include "storage/exams/authoring.hpp"
#include "storage/exams/exam_queries.hpp"
#include "storage/exams/question_json.hpp"
#include "storage/exams/results.hpp"
#include "storage/exams/stepik_question_import.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <functional>
#include <set>

namespace coursegate::rewards {
namespace {

using exam_query = std::function<nlohmann::json(db::transaction&, const exam&)>;
using exam_mutation = std::function<site::stored_response(db::transaction&, const site::actor&, const exam&)>;

// This function and the next load the exam that the path names, and require permission to edit it.
async::task<http::response> run_exam_query(
    const context& ctx, http::request& request, const visitor& viewer, exam_query read)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.transact(
        [&](db::transaction& tx) { return read(tx, load_editable_exam(tx, rights_of(viewer), id)); });
    co_return http::response::json(200, found);
}

async::task<http::response> run_exam_mutation(
    const context& ctx, http::request& request, const visitor& viewer, exam_mutation change)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by,
        [&](db::transaction& tx) { return change(tx, by, lock_editable_exam(tx, rights_of(viewer), id)); });
}

// What the body leaves out stays as it is in `exam`.
exam apply_exam_settings(exam exam, site::body_reader& body)
{
    const auto title =
        exam.title.empty() ? body.text("title") : body.optional_text("title").value_or(exam.title);
    exam.title = site::validate_line(title, "title", max_exam_title_length, 1);
    for (const auto& setting : exam_settings)
        exam.*setting.member = body.optional_integer(setting.name, setting.min_value, setting.max_value)
                                   .value_or(exam.*setting.member);
    body.reject_unread_fields();
    return exam;
}

async::task<http::response> list_exams_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.transact(
        [&](db::transaction& tx) { return list_exams(tx, rights_of(viewer).viewable_courses()); });
    co_return http::response::json(200, {{"exams", site::json_of(found)}});
}

async::task<http::response> create_exam_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    exam desired;
    desired.course_id = site::validate_id(body.integer("course_id"), "course_id");
    desired = apply_exam_settings(desired, body);
    site::require_can_edit(rights_of(viewer), desired.course_id, "course_id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(201, site::json_of(create_exam(tx, by, desired)));
    });
}

async::task<http::response> get_exam_route(const context& ctx, http::request& request, const visitor& viewer)
{
    return run_exam_query(ctx, request, viewer, [](db::transaction& tx, const exam& exam) {
        auto out = site::json_of(exam);
        out["questions"] = site::json_of(list_questions(tx, exam.exam_id));
        return out;
    });
}

async::task<http::response> update_exam_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return run_exam_mutation(
        ctx, request, viewer, [&](db::transaction& tx, const site::actor& by, const exam& exam) {
            site::body_reader body(request);
            const auto desired = apply_exam_settings(exam, body);
            update_exam_settings(tx, by, viewer, exam, desired);
            return site::json_response(200, site::json_of(desired));
        });
}

async::task<http::response> delete_exam_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return run_exam_mutation(
        ctx, request, viewer, [](db::transaction& tx, const site::actor& by, const exam& exam) {
            delete_exam(tx, by, exam);
            return site::stored_response{204, ""};
        });
}

async::task<http::response> save_question_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    question submitted;
    submitted.kind = body.choice<question_kind>("kind");
    submitted.text = body.text("text");
    for (auto& option_body : body.objects("options", max_options)) {
        submitted.options.push_back(
            {option_body.text("text"), option_body.optional_flag("is_correct").value_or(false),
                option_body.optional_text("tolerance").value_or("")});
        option_body.reject_unread_fields();
    }
    submitted.order = choose_option_order(submitted, body.optional_text("option_order").value_or(""));
    submitted.lesson_id = body.optional_integer("lesson_id");
    submitted.is_case_sensitive = body.optional_flag("is_case_sensitive").value_or(false);
    body.reject_unread_fields();
    const bool is_new = request.method == "POST";
    if (!is_new)
        submitted.question_id = site::path_uuid(request, "question");
    return run_exam_mutation(ctx, request, viewer,
        [submitted, is_new](db::transaction& tx, const site::actor& by, const exam& exam) {
            if (!is_new)
                find_question(tx, exam, submitted.question_id);
            return site::json_response(is_new ? 201 : 200, json_of(save_question(tx, by, exam, submitted)));
        });
}

async::task<http::response> delete_question_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "question");
    return run_exam_mutation(
        ctx, request, viewer, [id](db::transaction& tx, const site::actor& by, const exam& exam) {
            delete_question(tx, by, exam, id);
            return site::stored_response{204, ""};
        });
}

// API: ExamDraft.state.
BOOST_DEFINE_ENUM_CLASS(draft_state, valid, duplicate, invalid)

nlohmann::json question_draft_json(
    const context& ctx, const std::string& language, const question_draft& draft)
{
    auto out = json_of(draft.parsed);
    out["question_id"] = site::json_or_null(draft.parsed.question_id);
    out["state"] = site::json_of(draft.is_new()       ? draft_state::valid
                                 : draft.is_duplicate ? draft_state::duplicate
                                                      : draft_state::invalid);
    out["reason"] = site::json_or_null(
        draft.error.empty() ? "" : site::translate_error(ctx.pages, language, draft.error));
    return out;
}

async::task<http::response> import_questions_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto text = body.text("text");
    const auto lesson_id = body.optional_integer("lesson_id");
    const bool is_dry_run = body.optional_flag("dry_run").value_or(false);
    body.reject_unread_fields();
    const auto language = site::response_language(request, {}, viewer.language);
    return run_exam_mutation(ctx, request, viewer,
        [&ctx, text, lesson_id, is_dry_run, language](
            db::transaction& tx, const site::actor& by, const exam& exam) {
            auto parsed = parse_questions(text, localized_true_false(ctx.pages, language));
            if (!parsed.value)
                throw site::invalid("text", parsed.error);
            auto& drafts = parsed.value->drafts;
            validate_exam_lesson(tx, exam, lesson_id);
            for (auto& draft : drafts)
                draft.parsed.lesson_id = lesson_id;
            if (is_dry_run)
                mark_duplicates(drafts, list_questions(tx, exam.exam_id));
            nlohmann::json out{{"format", base::name_of(parsed.value->format)},
                {"added", is_dry_run ? 0 : import_question_drafts(tx, by, exam, drafts)}};
            for (const auto& draft : drafts) {
                out["questions"].push_back(question_draft_json(ctx, language, draft));
                out["questions"].back()["line"] = draft.line;
            }
            return site::json_response(200, out);
        });
}

async::task<http::response> list_stepik_steps_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto language = site::response_language(request, {}, viewer.language);
    return run_exam_query(ctx, request, viewer, [&ctx, language](db::transaction& tx, const exam& exam) {
        const auto offer = load_importable_steps(tx, exam);
        nlohmann::json out{{"state", site::json_of(offer.state)}, {"read_at", site::json_of(offer.read_at)},
            {"questions", nlohmann::json::array()}};
        for (const auto& draft : offer.drafts)
            out["questions"].push_back(question_draft_json(ctx, language, draft));
        return out;
    });
}

async::task<http::response> request_stepik_steps_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader(request).reject_unread_fields();
    return run_exam_mutation(
        ctx, request, viewer, [](db::transaction& tx, const site::actor& by, const exam& exam) {
            request_stepik_steps(tx, by, exam);
            return site::stored_response{204, ""};
        });
}

async::task<http::response> import_steps_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto ids = body.optional_integers("step_ids", max_questions);
    body.reject_unread_fields();
    if (ids.empty())
        throw site::invalid("step_ids", "Specify at least one step.");
    return run_exam_mutation(
        ctx, request, viewer, [ids](db::transaction& tx, const site::actor& by, const exam& exam) {
            return site::json_response(
                200, {{"added", import_steps(tx, by, exam, std::set(ids.begin(), ids.end()))}});
        });
}

async::task<http::response> exam_statistics_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return run_exam_query(ctx, request, viewer, [](db::transaction& tx, const exam& exam) {
        auto out = site::json_of(load_exam_totals(tx, exam.exam_id));
        out["questions"] = nlohmann::json::array();
        for (const auto& assessed : list_assessed_questions(tx, exam.exam_id))
            out["questions"].push_back({{"question_id", site::json_of(assessed.content.question_id)},
                {"text", assessed.content.text}, {"asked_count", assessed.results.asked_count},
                {"correct_count", assessed.results.right}, {"verdict", site::json_of(assessed.verdict)},
                {"answer_counts", assessed.results.answer_counts}});
        return out;
    });
}

async::task<http::response> exam_results_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto search = site::validate_line(query.text("q").value_or(""), "q", 100);
    const int skip = query.offset();
    const int limit = query.limit(100, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.transact([&](db::transaction& tx) {
        load_viewable_exam(tx, rights_of(viewer), id);
        return list_exam_results(tx, id, {.search = search}, skip, limit + 1);
    });
    const auto shape = [](const student_exam_result& t) { return site::json_of(t); };
    const auto cursor = [&](const student_exam_result&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, site::list_response("participants", found, limit, shape, cursor));
}

async::task<http::response> grant_attempt_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto user_id = site::path_uuid(request, "user");
    site::body_reader(request).reject_unread_fields();
    return run_exam_mutation(ctx, request, viewer,
        [user_id, &viewer](db::transaction& tx, const site::actor& by, const exam& exam) {
            return site::json_response(
                200, {{"attempts_left", grant_extra_attempt(tx, by, viewer, exam, user_id)}});
        });
}

} // namespace

std::vector<site::inner_route> exam_author_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/exams", by(list_exams_route)},
        {"POST", "/v1/exams", by(create_exam_route)},
        {"GET", "/v1/exams/{id}", by(get_exam_route)},
        {"PATCH", "/v1/exams/{id}", by(update_exam_route)},
        {"DELETE", "/v1/exams/{id}", by(delete_exam_route)},
        {"POST", "/v1/exams/{id}/questions", by(save_question_route)},
        {"PUT", "/v1/exams/{id}/questions/{question}", by(save_question_route)},
        {"DELETE", "/v1/exams/{id}/questions/{question}", by(delete_question_route)},
        {"POST", "/v1/exams/{id}/imports", by(import_questions_route)},
        {"GET", "/v1/exams/{id}/stepik-questions", by(list_stepik_steps_route)},
        {"POST", "/v1/exams/{id}/stepik-questions", by(request_stepik_steps_route)},
        {"POST", "/v1/exams/{id}/stepik-questions/import", by(import_steps_route)},
        {"GET", "/v1/exams/{id}/statistics", by(exam_statistics_route)},
        {"GET", "/v1/exams/{id}/participants", by(exam_results_route)},
        {"POST", "/v1/exams/{id}/participants/{user}/extra-attempts", by(grant_attempt_route)},
    };
}

} // namespace coursegate::rewards
