#include "handlers/exams/author_page_helpers.hpp"
#include "handlers/exams/author_routes.hpp"
#include "handlers/sales/sale_status.hpp"
#include "handlers/staff_tabs.hpp"
#include "storage/certificates/templates.hpp"
#include "storage/exams/authoring.hpp"
#include "storage/exams/exam_queries.hpp"
#include "storage/exams/results.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {
namespace {

using texts::msg;

std::string exam_summary_text(const site::page_translator& tr, const exam& exam)
{
    if (exam.question_count == 0)
        return tr.text(msg("no questions yet"));
    return tr.plural(msg("{n} question"), msg("{n} questions"), exam.question_count) + " · " +
           tr.plural(msg("{n} minute"), msg("{n} minutes"), exam.minutes) + " · " +
           tr.text(msg("passing score {percent}%"), {{"percent", std::to_string(exam.pass_percent)}});
}

async::task<http::response> render_exam_list(const context& ctx, const visitor& viewer, std::string error)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto editable_courses = rights_of(viewer).editable_courses();
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto courses = site::course_titles(tx, editable_courses);
        const auto active = site::active_course_titles(tx, editable_courses);
        nlohmann::json out{{"error", error}, {"tab", staff_tabs_data(viewer, "exams")},
            {"no_course", active.empty()}, {"nonce", base::to_string(base::new_uuid())}};
        for (const auto& c : active)
            out["courses"].push_back({{"id", c.course_id}, {"title", c.title}});
        for (const auto& e : list_exams(tx, editable_courses))
            out["exams"].push_back({{"path", admin_exam_path(e)}, {"title", e.title},
                {"facts", site::find_course_title(courses, e.course_id) + " · " + exam_summary_text(tr, e)}});
        out["none"] = !out.contains("exams");
        return out;
    });
    co_return render_exam_staff_page(ctx, viewer, "admin_exams", data);
}

async::task<http::response> admin_exams_page(const context& ctx, http::request&, const visitor& viewer)
{
    return render_exam_list(ctx, viewer, "");
}

async::task<http::response> handle_create_exam(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto course = form.text("course_id");
    const auto title = form.text("title");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            exam desired;
            desired.course_id = site::validate_stepik_id(course, "course_id");
            desired.title = site::validate_line(title, "title", max_exam_title_length, 1);
            require_can_edit(viewer, desired.course_id);
            const auto make = [&] {
                return site::json_response(201, admin_exam_path(create_exam(tx, by, desired)));
            };
            path =
                nlohmann::json::parse(site::run_idempotent(tx, ctx.keys, call, make).body).get<std::string>();
        }));
    if (!error.empty())
        co_return co_await render_exam_list(ctx, viewer, error);
    co_return http::response::redirect(path);
}

std::string question_quality_advice(const site::page_translator& tr, const assessed_question& assessed)
{
    switch (assessed.verdict) {
    case question_quality::wrong_answer_wins:
        return tr.text(
            msg("Students answer “{answer}” more often than the correct answer. Check the answer key."),
            {{"answer", assessed.top_wrong_answer}});
    case question_quality::top_scorers_fail:
        return tr.text(msg("Top students miss this question more often than others. It may be ambiguous."));
    case question_quality::too_hard:
        return tr.text(
            msg("Almost no one answers correctly. Check the answer key and whether the course covers this "
                "topic."));
    case question_quality::too_easy:
        return tr.text(msg("Everyone answers correctly, so this question may be too easy."));
    case question_quality::ok:
    case question_quality::too_few_answers:
        break;
    }
    return {};
}

nlohmann::json assessed_question_data(const site::page_translator& tr, const assessed_question& assessed)
{
    const auto& statistics = assessed.results;
    auto out = question_with_answers_data(assessed.content);
    out.update({{"advice", question_quality_advice(tr, assessed)}, {"asked", statistics.asked_count},
        {"right", statistics.right}, {"has_lesson", assessed.content.lesson_id.has_value()},
        {"was_asked", statistics.asked_count > 0},
        {"too_few", assessed.verdict == question_quality::too_few_answers},
        {"is_harmless", assessed.verdict == question_quality::too_easy}});
    if (assessed.content.is_multiple_choice() && statistics.asked_count > 0)
        for (auto& o : out["options"]) {
            const auto found = statistics.answer_counts.find(o["text"].get<std::string>());
            o["chosen"] = std::to_string(found == statistics.answer_counts.end() ? 0 : found->second);
        }
    return out;
}

// Describes an attempt as a student will experience it.
void add_exam_rules_summary(nlohmann::json& data, const site::page_translator& tr, const exam& exam)
{
    const int needed = (exam.attempt_size() * exam.pass_percent + 99) / 100;
    data["rules"] =
        tr.plural(msg("{n} minute"), msg("{n} minutes"), exam.minutes) + ", " +
        tr.plural(msg("{n} attempt"), msg("{n} attempts"), exam.attempt_count) + ". " +
        tr.text(msg("Questions per attempt: {drawn} of {all}. Correct answers to pass: {needed}."),
            {{"drawn", std::to_string(exam.attempt_size())}, {"all", std::to_string(exam.question_count)},
                {"needed", std::to_string(needed)}});
    data["is_short"] = exam.question_count > 0 && exam.question_count <= exam.questions_per_attempt &&
                       exam.attempt_count > 1;
    data["is_empty"] = exam.question_count == 0;
    data["settings"] = site::json_of(exam);
    for (const auto& setting : exam_settings)
        data["max"][setting.name] = setting.max_value;
}

async::task<http::response> render_admin_exam(
    const context& ctx, const visitor& viewer, base::uuid id, std::string error, std::int64_t added = 0)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto exam = load_editable_exam(tx, rights_of(viewer), id);
        auto out = exam_page_data(exam, error);
        add_exam_rules_summary(out, tr, exam);
        const auto totals = load_exam_totals(tx, id);
        out.update({{"exam_id", base::to_string(id)}, {"participants", totals.participants},
            {"passed", totals.passed}, {"has_attempts", totals.participants > 0},
            {"sees_participants", rights_of(viewer, site::right::students).can_view(exam.course_id)},
            {"course_title", site::find_course_title(
                                 site::course_titles(tx, std::vector{exam.course_id}), exam.course_id)}});
        out["sale"] = sale_status_data(
            find_best_product_for_item(tx, id), viewer, exam.course_id, /*is_required=*/false);
        if (added > 0)
            out["added"] = tr.plural(msg("{n} question added."), msg("{n} questions added."), added);
        for (const auto& definition : list_templates(tx))
            if (definition.exam_id == id)
                out["templates"].push_back(
                    {{"id", base::to_string(definition.template_id)}, {"title", definition.title}});
        for (const auto& q : list_assessed_questions(tx, id))
            out[q.needs_review() ? "bad" : "others"].push_back(assessed_question_data(tr, q));
        for (const std::string list : {"templates", "bad", "others"})
            out["has_" + list] = out.contains(list);
        return out;
    });
    co_return render_exam_staff_page(ctx, viewer, "admin_exam", data);
}

async::task<http::response> admin_exam_page(const context& ctx, http::request& request, const visitor& viewer)
{
    return render_admin_exam(ctx, viewer, site::path_uuid(request, "id"), "",
        site::query_reader(request).number("added").value_or(0));
}

async::task<http::response> handle_save_exam_settings(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = lock_editable_exam(tx, rights_of(viewer), id);
            auto form = site::submitted_form(request);
            auto desired = exam;
            desired.title = site::validate_line(form.text("title"), "title", max_exam_title_length, 1);
            for (const auto& setting : exam_settings)
                desired.*setting.member = static_cast<int>(site::validate_number(
                    form.text(setting.name), setting.name, setting.min_value, setting.max_value));
            form.reject_unread_fields();
            update_exam_settings(tx, by, viewer, exam, desired);
        }));
    if (!error.empty())
        co_return co_await render_admin_exam(ctx, viewer, id, error);
    co_return http::response::redirect(request.path);
}

async::task<http::response> handle_delete_exam(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            delete_exam(tx, by, lock_editable_exam(tx, rights_of(viewer), id));
        }));
    if (!error.empty())
        co_return co_await render_admin_exam(ctx, viewer, id, error);
    co_return http::response::redirect("/admin/rewards/exams");
}

} // namespace

std::vector<site::inner_route> exam_author_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards/exams", by(admin_exams_page)},
        {"POST", "/admin/rewards/exams", by(handle_create_exam)},
        {"GET", "/admin/rewards/exams/{id}", by(admin_exam_page)},
        {"POST", "/admin/rewards/exams/{id}", by(handle_save_exam_settings)},
        {"POST", "/admin/rewards/exams/{id}/delete", by(handle_delete_exam)},
    };
}

std::vector<site::inner_route> exam_author_routes(const context& ctx)
{
    auto out = exam_author_page_routes(ctx);
    for (const auto table :
        {question_page_routes, question_import_routes, exam_results_routes, exam_author_api_routes})
        for (auto& route : table(ctx))
            out.push_back(std::move(route));
    return out;
}

} // namespace coursegate::rewards
