#include "domain/exams/question_import.hpp"
#include "handlers/exams/author_page_helpers.hpp"
#include "handlers/exams/author_routes.hpp"
#include "storage/exams/authoring.hpp"
#include "storage/exams/exam_queries.hpp"
#include "storage/exams/stepik_question_import.hpp"

#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::rewards {
namespace {

using texts::msg;

nlohmann::json draft_row_data(const context& ctx, const visitor& viewer, const question_draft& draft)
{
    auto out = question_with_answers_data(draft.parsed);
    out.update({{"line", draft.line}, {"is_new", draft.is_new()}, {"is_known", draft.is_duplicate},
        {"reason",
            draft.error.empty() ? "" : site::translate_error(ctx.pages, viewer.language, draft.error)}});
    return out;
}

std::string path_after_import(const exam& exam, int added)
{
    return admin_exam_path(exam) + (added > 0 ? "?added=" + std::to_string(added) : "");
}

// ---- Pasted ----

template <class T>
T value_or_throw(input::parse_result<T> result, const std::string& field)
{
    if (!result.value)
        throw site::invalid(field, result.error);
    return std::move(*result.value);
}

void add_import_preview(
    nlohmann::json& data, const context& ctx, const visitor& viewer, const parsed_questions& parsed)
{
    const site::page_translator tr(ctx.pages, viewer);
    for (const auto& draft : parsed.drafts)
        if (!draft.is_duplicate)
            data[draft.is_new() ? "good" : "bad"].push_back(draft_row_data(ctx, viewer, draft));
    data.update({{"is_preview", true}, {"is_" + std::string(base::name_of(parsed.format)), true},
        {"has_bad", data.contains("bad")}});
    if (const auto duplicate_count = std::ranges::count(parsed.drafts, true, &question_draft::is_duplicate);
        duplicate_count > 0)
        data["duplicates_notice"] = tr.plural(
            msg("{n} duplicate question skipped."), msg("{n} duplicate questions skipped."), duplicate_count);
    if (data.contains("good"))
        data["take"] = tr.plural(msg("Add {n} question"), msg("Add {n} questions"), std::ssize(data["good"]));
}

async::task<http::response> render_paste_form(
    const context& ctx, const visitor& viewer, base::uuid id, std::string error)
{
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto edited_exam = load_editable_exam(tx, rights_of(viewer), id);
        auto out = exam_page_data(edited_exam, error);
        out["lesson_options"] = lesson_options_data(tx, edited_exam, std::nullopt);
        return out;
    });
    co_return render_exam_staff_page(ctx, viewer, "admin_exam_paste", data);
}

async::task<http::response> paste_questions_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_paste_form(ctx, viewer, site::path_uuid(request, "id"), "");
}

// Shows what would be added. With `take` it adds the good questions, and the bad ones stay in the field. A file is
// always shown first, as the field's text.
async::task<http::response> handle_paste_questions(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    const auto file = form.content("file");
    const auto lesson_id = parse_lesson_field(std::string(form.content("lesson_id")));
    const bool should_import = !form.content("take").empty() && file.empty();
    const auto by = viewer.as_actor(request);
    const auto true_false = localized_true_false(ctx.pages, viewer.language);
    nlohmann::json data;
    std::string next_url;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(viewer), id);
            validate_exam_lesson(tx, exam, lesson_id);
            data = exam_page_data(exam);
            data["lesson_options"] = lesson_options_data(tx, exam, lesson_id);
            auto text =
                file.empty() ? form.text("text") : value_or_throw(decode_upload_to_utf8(file), "file");
            auto parsed = value_or_throw(parse_questions(text, true_false), "text");
            if (should_import) {
                for (auto& draft : parsed.drafts)
                    draft.parsed.lesson_id = lesson_id;
                const int added = import_question_drafts(tx, by, exam, parsed.drafts);
                text = parsed.invalid_questions_text();
                next_url = text.empty() ? path_after_import(exam, added) : "";
                if (text.empty())
                    return;
                data["added"] = ctx.pages.text(
                    viewer.language, msg("{n} question added."), msg("{n} questions added."), added);
                // Parses the remaining text again, so that the errors have its line numbers.
                parsed = parse_questions(text, true_false).value.value_or(parsed_questions());
            }
            mark_duplicates(parsed.drafts, list_questions(tx, id));
            data["pasted"] = text;
            add_import_preview(data, ctx, viewer, parsed);
        }));
    if (!error.empty())
        co_return co_await render_paste_form(ctx, viewer, id, error);
    co_return next_url.empty() ? render_exam_staff_page(ctx, viewer, "admin_exam_paste", data)
                               : http::response::redirect(next_url);
}

// ---- From Stepik ----

void add_importable_steps(
    nlohmann::json& data, const context& ctx, const visitor& viewer, const importable_steps& offer)
{
    const site::page_translator tr(ctx.pages, viewer);
    std::int64_t lesson_id = 0;
    for (std::size_t n = 0; n < offer.drafts.size(); ++n) {
        const auto& draft = offer.drafts[n];
        const auto& location = offer.locations[n];
        auto line = draft_row_data(ctx, viewer, draft);
        line.update({{"step_id", *draft.parsed.step_id}, {"position", location.position},
            {"lesson_id", location.lesson_id}, {"lesson_title", location.lesson_title}});
        if (!draft.error.empty())
            data["bad"].push_back(std::move(line));
        else if (draft.is_new()) {
            if (std::exchange(lesson_id, location.lesson_id) != location.lesson_id)
                data["lessons"].push_back(
                    {{"lesson_title", location.lesson_title}, {"is_first", !data.contains("take")}});
            auto& lesson = data["lessons"].back();
            lesson["steps"].push_back(std::move(line));
            lesson["count"] = lesson["steps"].size();
            data["take"] = data.value("take", 0) + 1;
        }
    }
    data["bad_count"] = data.contains("bad") ? std::to_string(data["bad"].size()) : "";
    data["has_new"] = data.contains("take");
    data["no_steps"] = offer.drafts.empty();
    data["read_at"] = offer.read_at ? tr.format_time(*offer.read_at) : "";
}

async::task<http::response> render_stepik_import(
    const context& ctx, const visitor& viewer, base::uuid id, std::string error)
{
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto edited_exam = load_editable_exam(tx, rights_of(viewer), id);
        const auto offer = load_importable_steps(tx, edited_exam);
        auto out = exam_page_data(edited_exam, error);
        out["is_" + std::string(base::name_of(offer.state))] = true;
        add_importable_steps(out, ctx, viewer, offer);
        return out;
    });
    std::vector<std::string> scripts;
    if (data.contains("is_waiting"))
        scripts.push_back(ctx.pages.asset_path("poll_stepik_import.js"));
    co_return render_exam_staff_page(ctx, viewer, "admin_exam_stepik_import", data, scripts);
}

async::task<http::response> stepik_import_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_stepik_import(ctx, viewer, site::path_uuid(request, "id"), "");
}

async::task<http::response> handle_request_stepik_steps(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        request_stepik_steps(tx, by, load_editable_exam(tx, rights_of(viewer), id));
    });
    co_return http::response::redirect(request.path);
}

async::task<http::response> handle_import_stepik_steps(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    std::optional<std::set<std::int64_t>> selected_steps{std::in_place};
    for (const auto& step : form.checked_boxes("step"))
        selected_steps->insert(site::validate_number(step, "step", 1, INT64_MAX));
    if (form.text_if_sent("all"))
        selected_steps.reset();
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string next_url;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(viewer), id);
            if (selected_steps && selected_steps->empty())
                throw site::invalid("step", error_message(msg("Select at least one question.")));
            next_url = path_after_import(exam, import_steps(tx, by, exam, selected_steps));
        }));
    if (!error.empty())
        co_return co_await render_stepik_import(ctx, viewer, id, error);
    co_return http::response::redirect(next_url);
}

} // namespace

std::vector<site::inner_route> question_import_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards/exams/{id}/paste", by(paste_questions_page)},
        {"POST", "/admin/rewards/exams/{id}/paste", by(handle_paste_questions)},
        {"GET", "/admin/rewards/exams/{id}/stepik", by(stepik_import_page)},
        {"POST", "/admin/rewards/exams/{id}/stepik", by(handle_request_stepik_steps)},
        {"POST", "/admin/rewards/exams/{id}/stepik/import", by(handle_import_stepik_steps)},
    };
}

} // namespace coursegate::rewards
