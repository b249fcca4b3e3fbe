#include "handlers/attempts/routes.hpp"
#include "storage/attempts/attempts.hpp"
#include "storage/sales/product_offer_lookup.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::rewards {
namespace {

std::string student_exam_path(const base::uuid& exam_id)
{
    return "/exams/" + base::to_string(exam_id);
}

// ---- Before and after an attempt ----

// A student who may retake the exam does not see the missed questions: further attempts draw from the same questions.
bool may_see_missed_questions(const exam_taker& student)
{
    return !student.attempts.empty() && (student.is_staff || student.has_passed());
}

nlohmann::json attempt_result_data(const exam_attempt& attempt, const site::page_translator& tr)
{
    const int right = attempt.correct_count.value_or(0);
    return {{"right", right}, {"of", attempt.question_count},
        {"percent", percent_correct(right, attempt.question_count)}, {"mark", attempt.pass_percent},
        {"is_passed", attempt.is_passed.value_or(false)}, {"when", tr.format_time(attempt.started_at)},
        {"ran_out", attempt.submitted_at >= attempt.ends_at}};
}

site::page_part render_exam_intro(const context& ctx, const visitor& viewer, const exam_taker& student,
    const std::vector<answered_question>& last_questions, const std::string& shop_path)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto& exam = student.settings;
    const auto blocker = student.start_blocker();
    nlohmann::json data{{"exam_title", exam.title}, {"path", student_exam_path(exam.exam_id)},
        {"is_preview", student.is_staff}, {"drawn", exam.attempt_size()}, {"minutes", exam.minutes},
        {"needed", correct_answers_needed(exam.pass_percent, exam.attempt_size())},
        {"attempts_left", student.attempts_left}, {"retake_wait_minutes", exam.retake_wait_minutes},
        {"course_id", exam.course_id}, {"shop_path", shop_path}, {"after", ""},
        {"has_retake_wait", exam.retake_wait_minutes > 0 && student.attempts_left > 1 && !student.is_staff},
        {"has_rules", blocker == attempt_blocker::none || blocker == attempt_blocker::cooldown ||
                          blocker == attempt_blocker::courses_unfinished}};
    data["blocked_reason"][std::string(base::name_of(blocker))] = true;
    if (student.retake_available_at) // rounded up, so that the wait is over at the minute shown
        data["moment"] =
            tr.format_event_time(std::chrono::ceil<std::chrono::minutes>(*student.retake_available_at));
    if (!student.attempts.empty()) {
        data["after"] = base::to_string(student.attempts.front().attempt_id);
        data["result"] = attempt_result_data(student.attempts.front(), tr);
    }
    for (std::size_t i = 1; i < student.attempts.size(); ++i)
        data["earlier"].push_back(attempt_result_data(student.attempts[i], tr));
    for (const auto& q : last_questions)
        if (!is_correct_answer(q.content, q.answer))
            data["misses"].push_back({{"question", q.content.text}});
    for (const auto& lesson : student.lessons_to_review)
        data["review"].push_back(
            {{"lesson_id", lesson.lesson_id}, {"course_id", exam.course_id}, {"lesson_title", lesson.title}});
    data["has_review"] = data.contains("review");
    data["has_earlier"] = data.contains("earlier");
    data["has_misses"] = data.contains("misses");
    return ctx.pages.render_content("exam_intro", data, tr.page_reader);
}

// ---- During an attempt ----

// What exam.js needs after each request.
nlohmann::json attempt_timer_json(const exam_attempt& attempt)
{
    return {{"is_open", attempt.is_open}, {"remaining_ms", attempt.remaining_ms},
        {"has_time_back", attempt.extra_time_seconds > 0}};
}

// exam.css shows a note for each.
BOOST_DEFINE_ENUM_CLASS(answer_state, none, saved, unclear)

nlohmann::json answer_status_data(
    const context& ctx, const visitor& viewer, const answered_question& answered)
{
    const auto clarification = clarifying_question(answered.content, answered.answer);
    if (clarification.empty())
        return {{"state", base::name_of(answered.answer.empty() ? answer_state::none : answer_state::saved)},
            {"clarification", ""}};
    return {{"state", base::name_of(answer_state::unclear)},
        {"clarification", site::translate_error(ctx.pages, viewer.language, clarification)}};
}

nlohmann::json question_form_data(const answered_question& answered, std::size_t ordinal, std::int64_t now_ms)
{
    nlohmann::json out{{"ordinal", ordinal}, {"number", ordinal + 1}, {"question", answered.content.text},
        {"typed", answered.answer.text}, {"has_choice", answered.content.is_multiple_choice()},
        {"is_case_sensitive", answered.content.is_case_sensitive},
        {"version", std::min(max_answer_version, std::max(answered.version + 1, now_ms))},
        {"stored", answered.version}};
    out["kind_" + std::string(base::name_of(answered.content.kind))] = true;
    if (!answered.content.is_multiple_choice())
        return out; // its options are the correct answers
    const auto& selected_options = answered.answer.selected_options;
    for (std::size_t i = 0; i < answered.content.options.size(); ++i) {
        const bool is_picked = std::find(selected_options.begin(), selected_options.end(),
                                   static_cast<std::int64_t>(i)) != selected_options.end();
        out["options"].push_back(
            {{"index", i}, {"option", labelled_option(answered.content, i)}, {"is_picked", is_picked}});
    }
    return out;
}

site::page_part render_attempt(const context& ctx, const visitor& viewer, const exam_taker& student,
    const std::vector<answered_question>& questions, bool was_superseded)
{
    using std::chrono::milliseconds;
    const site::page_translator tr(ctx.pages, viewer);
    const auto& attempt = student.attempts.front();
    const auto now_ms = std::chrono::floor<milliseconds>(tr.now()).time_since_epoch().count();
    const auto answered = std::ranges::count_if(questions, [](const auto& q) { return !q.answer.empty(); });
    auto data = attempt_timer_json(attempt);
    data.update({{"exam_title", student.settings.title},
        {"path", student_exam_path(student.settings.exam_id)}, {"is_preview", attempt.is_preview},
        {"attempt_path", "/attempts/" + base::to_string(attempt.attempt_id)}, {"now_ms", now_ms},
        {"minutes", attempt.remaining_ms / 60'000}, {"moment", tr.format_event_time(attempt.ends_at)},
        {"answered", answered}, {"of", attempt.question_count},
        {"is_complete", answered == attempt.question_count}, {"was_superseded", was_superseded},
        {"max_answer_length", max_answer_length}});
    for (std::size_t ordinal = 0; ordinal < questions.size(); ++ordinal)
        data["questions"]
            .emplace_back(question_form_data(questions[ordinal], ordinal, now_ms))
            .update(answer_status_data(ctx, viewer, questions[ordinal]));
    auto part = ctx.pages.render_content("exam_attempt", data, tr.page_reader);
    part.scripts = {ctx.pages.asset_path("exam.js")};
    return part;
}

async::task<http::response> student_exam_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    std::vector<answered_question> questions;
    std::string shop_path;
    const auto student = co_await ctx.db.transact([&](db::transaction& tx) {
        auto loaded = load_exam_taker(tx, viewer, id);
        if (loaded.start_blocker() == attempt_blocker::attempt_open || may_see_missed_questions(loaded))
            questions = list_attempt_questions(tx, loaded.attempts.front().attempt_id);
        if (loaded.start_blocker() == attempt_blocker::no_attempts_left)
            shop_path = find_best_product_for_item(tx, id).shop_path();
        return loaded;
    });
    if (student.start_blocker() == attempt_blocker::attempt_open)
        co_return to_response(
            render_attempt(ctx, viewer, student, questions, request.query.get("overtaken").has_value()));
    co_return to_response(render_exam_intro(ctx, viewer, student, questions, shop_path));
}

// ---- Forms ----

bool is_from_exam_script(const http::request& request)
{
    return request.headers.get("Accept").value_or("") == "application/json";
}

// The field "after" holds the newest attempt that the page knew of, so a resent form never starts a second attempt.
async::task<http::response> handle_start_attempt(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto after = form.text("after");
    form.reject_unread_fields();
    co_await ctx.db.transact([&](db::transaction& tx) {
        const auto student = lock_exam_taker(tx, viewer, id);
        const auto newest =
            student.attempts.empty() ? "" : base::to_string(student.attempts.front().attempt_id);
        if (after == newest && student.start_blocker() == attempt_blocker::none)
            start_attempt(tx, viewer.user_id, student);
    });
    co_return http::response::redirect(student_exam_path(id));
}

answer_input parse_answer_form(const http::request& request)
{
    auto form = site::submitted_form(request);
    const auto number = [](const std::string& text, const char* field) {
        return site::validate_number(text, field, 0, max_answer_version);
    };
    answer_input out;
    out.ordinal = number(form.text("ordinal"), "ordinal");
    out.version = number(form.text("version"), "version");
    out.answer.text = form.text_or("text", "");
    if (const auto option_index = form.text_if_sent("selected_options"))
        out.answer.selected_options.push_back(number(*option_index, "selected_options"));
    for (const auto& index : form.checked_boxes("picked_"))
        out.answer.selected_options.push_back(number(index, "selected_options"));
    form.reject_unread_fields();
    return out;
}

// The response is sent after COMMIT. After a crash the script or the student sends the form again, which is harmless.
async::task<http::response> handle_save_answer(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto write = parse_answer_form(request);
    const auto saved = co_await ctx.db.transact(
        [&](db::transaction& tx) { return save_answer(tx, viewer.user_id, id, write); });
    const auto& stored = saved.stored;
    const bool was_superseded = stored && stored->answer != validate_answer(stored->content, write.answer);
    if (is_from_exam_script(request)) {
        auto out = attempt_timer_json(saved.attempt);
        if (stored) {
            out.update(answer_status_data(ctx, viewer, *stored));
            out.update(
                {{"was_superseded", was_superseded}, {"selected_options", stored->answer.selected_options},
                    {"text", stored->answer.text}, {"version", stored->version}});
        }
        co_return http::response::json(200, out);
    }
    auto next = student_exam_path(saved.attempt.exam_id);
    if (was_superseded)
        next += "?overtaken=1";
    else if (stored) // the student sees that the answer is saved, and the next question below it
        next += "#question-" + std::to_string(write.ordinal + 1);
    co_return http::response::redirect(next);
}

// For exam.js: an outage or another device may have changed the attempt. Changes nothing.
async::task<http::response> handle_timer_sync(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto attempt = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return find_own_attempt(tx, viewer.user_id, id); });
    co_return http::response::json(200, attempt_timer_json(attempt));
}

async::task<http::response> handle_submit_attempt(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    form.text_if_sent("with_gaps"); // only the browser requires this checkbox
    form.reject_unread_fields();
    std::optional<unclear_answer> unclear;
    const auto attempt = co_await ctx.db.transact([&](db::transaction& tx) {
        unclear = submit_own_attempt(tx, viewer.user_id, id);
        return find_own_attempt(tx, viewer.user_id, id);
    });
    auto out = attempt_timer_json(attempt);
    auto next = student_exam_path(attempt.exam_id);
    if (unclear) {
        out["unclear"] = {{"ordinal", unclear->ordinal}, {"text", unclear->text},
            {"clarification", site::translate_error(ctx.pages, viewer.language, unclear->clarification)}};
        next += "#question-" + std::to_string(unclear->ordinal + 1);
    }
    if (is_from_exam_script(request))
        co_return http::response::json(200, out);
    co_return http::response::redirect(next);
}

} // namespace

std::vector<site::inner_route> attempt_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/exams/{id}", by(student_exam_page)},
        {"POST", "/exams/{id}/start", by(handle_start_attempt)},
        {"POST", "/attempts/{id}/answers", by(handle_save_answer)},
        {"POST", "/attempts/{id}/clock", by(handle_timer_sync)},
        {"POST", "/attempts/{id}/submit", by(handle_submit_attempt)},
    };
}

} // namespace coursegate::rewards
