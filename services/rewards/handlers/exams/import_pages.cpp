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

using texts::say;

nlohmann::json draft_row_data(const context& ctx, const visitor& who, const question_draft& one)
{
    auto out = question_with_answers_data(one.parsed);
    out.update({{"line", one.line}, {"is_new", one.is_new()}, {"is_known", one.is_duplicate},
        {"reason", one.error.empty() ? "" : site::translate_error(ctx.pages, who.language, one.error)}});
    return out;
}

std::string path_after_import(const exam& exam, int added)
{
    return admin_exam_path(exam) + (added > 0 ? "?added=" + std::to_string(added) : "");
}

// ---- Pasted ----

template <class T>
T value_or_throw(input::parse_result<T> found, const std::string& field)
{
    if (!found.value)
        throw site::invalid(field, found.error);
    return std::move(*found.value);
}

void add_import_preview(
    nlohmann::json& data, const context& ctx, const visitor& who, const parsed_questions& found)
{
    const site::page_translator tr(ctx.pages, who);
    for (const auto& one : found.drafts)
        if (!one.is_duplicate)
            data[one.is_new() ? "good" : "bad"].push_back(draft_row_data(ctx, who, one));
    data.update({{"is_preview", true}, {"is_" + found.format, true}, {"has_bad", data.contains("bad")}});
    if (const auto known = std::ranges::count(found.drafts, true, &question_draft::is_duplicate); known > 0)
        data["known"] =
            tr.plural(say("{n} duplicate question skipped."), say("{n} duplicate questions skipped."), known);
    if (data.contains("good"))
        data["take"] = tr.plural(say("Add {n} question"), say("Add {n} questions"), std::ssize(data["good"]));
}

async::task<http::response> render_paste_form(
    const context& ctx, const visitor& who, base::uuid id, std::string error)
{
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto e = load_editable_exam(tx, rights_of(who), id);
        auto out = exam_page_data(e, error);
        out["lesson_options"] = lesson_options_data(tx, e, std::nullopt);
        return out;
    });
    co_return render_exam_staff_page(ctx, who, "admin_exam_paste", data);
}

async::task<http::response> paste_questions_page(
    const context& ctx, http::request& request, const visitor& who)
{
    return render_paste_form(ctx, who, site::path_uuid(request, "id"), "");
}

// Shows what would be added. With `take` it adds the good questions, and the bad ones stay in the field. A file is
// always shown first, as the field's text.
async::task<http::response> handle_paste_questions(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    const auto file = form.content("file");
    const auto lesson_id = parse_lesson_field(std::string(form.content("lesson_id")));
    const bool takes = !form.content("take").empty() && file.empty();
    const auto by = who.as_actor(request);
    const auto truth = localized_true_false(ctx.pages, who.language);
    nlohmann::json data;
    std::string next_url;
    const auto error =
        co_await catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(who), id);
            validate_exam_lesson(tx, exam, lesson_id);
            data = exam_page_data(exam);
            data["lesson_options"] = lesson_options_data(tx, exam, lesson_id);
            auto text =
                file.empty() ? form.text("text") : value_or_throw(decode_upload_to_utf8(file), "file");
            auto found = value_or_throw(parse_questions(text, truth), "text");
            if (takes) {
                for (auto& one : found.drafts)
                    one.parsed.lesson_id = lesson_id;
                const int added = import_question_drafts(tx, by, exam, found.drafts);
                text = found.invalid_questions_text();
                next_url = text.empty() ? path_after_import(exam, added) : "";
                if (text.empty())
                    return;
                data["added"] = ctx.pages.text(
                    who.language, say("{n} question added."), say("{n} questions added."), added);
                found = parse_questions(text, truth)
                            .value.value_or(parsed_questions()); // for the lines of the shorter text
            }
            mark_duplicates(found.drafts, list_questions(tx, id));
            data["pasted"] = text;
            add_import_preview(data, ctx, who, found);
        }));
    if (!error.empty())
        co_return co_await render_paste_form(ctx, who, id, error);
    co_return next_url.empty() ? render_exam_staff_page(ctx, who, "admin_exam_paste", data)
                               : http::response::redirect(next_url);
}

// ---- From Stepik ----

void add_importable_steps(
    nlohmann::json& data, const context& ctx, const visitor& who, const importable_steps& offer)
{
    const site::page_translator tr(ctx.pages, who);
    std::int64_t lesson_id = 0;
    for (std::size_t n = 0; n < offer.drafts.size(); ++n) {
        const auto& one = offer.drafts[n];
        const auto& location = offer.locations[n];
        auto line = draft_row_data(ctx, who, one);
        line.update({{"step_id", *one.parsed.step_id}, {"position", location.position},
            {"lesson_id", location.lesson_id}, {"lesson_title", location.lesson_title}});
        if (!one.error.empty())
            data["bad"].push_back(std::move(line));
        else if (one.is_new()) {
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
    const context& ctx, const visitor& who, base::uuid id, std::string error)
{
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto e = load_editable_exam(tx, rights_of(who), id);
        const auto offer = load_importable_steps(tx, e);
        auto out = exam_page_data(e, error);
        out["is_" + std::string(base::name_of(offer.state))] = true;
        add_importable_steps(out, ctx, who, offer);
        return out;
    });
    std::vector<std::string> scripts;
    if (data.contains("is_waiting"))
        scripts.push_back(ctx.pages.asset_path("poll_stepik_import.js"));
    co_return render_exam_staff_page(ctx, who, "admin_exam_stepik_import", data, scripts);
}

async::task<http::response> stepik_import_page(const context& ctx, http::request& request, const visitor& who)
{
    return render_stepik_import(ctx, who, site::path_uuid(request, "id"), "");
}

async::task<http::response> handle_request_stepik_steps(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        request_stepik_steps(tx, by, load_editable_exam(tx, rights_of(who), id));
    });
    co_return http::response::redirect(request.path);
}

async::task<http::response> handle_import_stepik_steps(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    std::optional<std::set<std::int64_t>> picked{std::in_place};
    for (const auto& step : form.checked_boxes("step"))
        picked->insert(site::validate_number(step, "step", 1, INT64_MAX));
    if (form.text_if_sent("all"))
        picked.reset();
    form.reject_unread_fields();
    const auto by = who.as_actor(request);
    std::string next_url;
    const auto error =
        co_await catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(who), id);
            if (picked && picked->empty())
                throw site::invalid("step", error_message(say("Select at least one question.")));
            next_url = path_after_import(exam, import_steps(tx, by, exam, picked));
        }));
    if (!error.empty())
        co_return co_await render_stepik_import(ctx, who, id, error);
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
