#include "domain/exams/string_utils.hpp"
#include "handlers/exams/author_page_helpers.hpp"
#include "handlers/exams/author_routes.hpp"
#include "storage/exams/authoring.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::rewards {
namespace {

// Nil on the page of a new question.
base::uuid parse_question_id(const http::request& request)
{
    return request.path_parameters.contains("question") ? site::path_uuid(request, "question") : base::uuid();
}

// The form has a row for each option and some empty ones, or one field with an accepted answer in each line.
nlohmann::json question_editor_data(const question& question)
{
    constexpr std::size_t min_rows = 6;
    nlohmann::json out{{"text", question.text}, {"kind", base::api_name_of(question.kind)},
        {"has_choice", question.is_multiple_choice()},
        {"is_" + std::string(base::name_of(question.kind)), true}, {"is_new", question.question_id.is_nil()},
        {"order_" + std::string(base::name_of(question.order)), !question.question_id.is_nil()},
        {"is_case_sensitive", question.is_case_sensitive}, {"is_any_right", question.has_alternatives()},
        {"nonce", base::to_string(base::new_uuid())}};
    std::string accepted;
    for (const auto& o : question.options)
        accepted += format_with_tolerance(o) + "\n";
    out["accepted"] = accepted;
    for (std::size_t n = 0; n < std::clamp(question.options.size() + 2, min_rows, max_options); ++n) {
        const auto o = n < question.options.size() ? question.options[n] : option();
        out["rows"].push_back({{"n", n + 1}, {"option", o.text}, {"is_correct", o.is_correct},
            {"height", 1 + std::ranges::count(o.text, '\n') + std::ssize(o.text) / 60}});
    }
    return out;
}

question parse_question_form(site::form& form)
{
    question parsed;
    parsed.kind = form.choice<question_kind>("kind");
    parsed.text = form.text("text");
    parsed.lesson_id = parse_lesson_field(form.text_or("lesson_id", ""));
    if (!parsed.is_multiple_choice()) {
        for (const auto line : split(form.text("options"), "\n"))
            parsed.options.push_back(parsed.kind == question_kind::number ? parse_number_with_tolerance(line)
                                                                          : option{std::string(line)});
        parsed.is_case_sensitive = form.text_if_sent("case_sensitive").has_value();
        return parsed;
    }
    for (std::size_t n = 1; n <= max_options; ++n)
        parsed.options.push_back({form.text_or(("option" + std::to_string(n)).c_str(), ""),
            form.text_if_sent(("right" + std::to_string(n)).c_str()).has_value()});
    const auto right = std::ranges::count_if(
        parsed.options, [](const option& option) { return option.is_correct && !option.text.empty(); });
    const bool allows_several = form.text_if_sent("several").has_value();
    const bool is_any_right = form.text_if_sent("any_right").has_value();
    parsed.kind =
        !is_any_right && (allows_several || right > 1) ? question_kind::several : question_kind::one;
    std::erase_if(parsed.options, [](const option& option) { return option.text.empty(); });
    parsed.order = choose_option_order(parsed, form.text_or("option_order", ""));
    return parsed;
}

async::task<http::response> render_question_form(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto exam_id = site::path_uuid(request, "id");
    const auto id = parse_question_id(request);
    site::query_reader query(request);
    question blank;
    blank.kind = query.choice<question_kind>("kind").value_or(question_kind::one);
    const bool is_next = query.text("saved").has_value();
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto exam = load_editable_exam(tx, rights_of(viewer), exam_id);
        const auto q = id.is_nil() ? blank : find_question(tx, exam, id);
        auto out = question_editor_data(q);
        out["lesson_options"] = lesson_options_data(tx, exam, q.lesson_id);
        out.update(exam_page_data(exam, error));
        out["path"] =
            admin_exam_path(exam) + (id.is_nil() ? "/new-question" : "/questions/" + base::to_string(id));
        out["is_next"] = is_next;
        return out;
    });
    co_return render_exam_staff_page(ctx, viewer, "admin_question", data);
}

async::task<http::response> question_editor_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_question_form(ctx, request, viewer, "");
}

async::task<http::response> handle_save_question(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto exam_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const auto call = site::form_idempotency_key(viewer, request, form);
    auto submitted = parse_question_form(form);
    submitted.question_id = parse_question_id(request);
    const bool wants_another = form.text_if_sent("another").has_value();
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(viewer), exam_id);
            path = admin_exam_path(exam);
            site::run_idempotent(tx, ctx.keys, call, [&] {
                save_question(tx, by, exam, submitted);
                return site::stored_response{204, ""};
            });
        }));
    if (!error.empty())
        co_return co_await render_question_form(ctx, request, viewer, error);
    co_return http::response::redirect(
        path + (wants_another                       ? "/new-question?saved=1&kind=" +
                                                          std::string(base::api_name_of(
                                                              submitted.is_multiple_choice() ? question_kind::one : submitted.kind))
                   : submitted.question_id.is_nil() ? "?added=1"
                                                    : "#q" + base::to_string(submitted.question_id)));
}

async::task<http::response> handle_delete_question(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto exam_id = site::path_uuid(request, "id");
    const auto id = parse_question_id(request);
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto edited_exam = lock_editable_exam(tx, rights_of(viewer), exam_id);
            path = admin_exam_path(edited_exam);
            delete_question(tx, by, edited_exam, id);
        }));
    if (!error.empty())
        co_return co_await render_question_form(ctx, request, viewer, error);
    co_return http::response::redirect(path);
}

} // namespace

std::vector<site::inner_route> question_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards/exams/{id}/new-question", by(question_editor_page)},
        {"POST", "/admin/rewards/exams/{id}/new-question", by(handle_save_question)},
        {"GET", "/admin/rewards/exams/{id}/questions/{question}", by(question_editor_page)},
        {"POST", "/admin/rewards/exams/{id}/questions/{question}", by(handle_save_question)},
        {"POST", "/admin/rewards/exams/{id}/questions/{question}/delete", by(handle_delete_question)},
    };
}

} // namespace coursegate::rewards
