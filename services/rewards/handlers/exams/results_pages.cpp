#include "handlers/exams/author_page_helpers.hpp"
#include "handlers/exams/author_routes.hpp"
#include "storage/exams/authoring.hpp"
#include "storage/exams/results.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {
namespace {

constexpr int results_per_page = 50;

// The query string that selects either one student's row (the staff's search links to it) or a page of the list.
std::string list_query(const std::optional<base::uuid>& student, int skip)
{
    return student ? "?student=" + base::to_string(*student)
                   : "?cursor=" + (skip > 0 ? std::to_string(skip) : "");
}

async::task<http::response> render_exam_results(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto student = query.text("student", site::validate_uuid);
    const int skip = query.offset();
    const bool has_granted = query.text("granted").has_value();
    const site::page_translator tr(ctx.pages, viewer);
    const auto rights = rights_of(viewer);
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto exam = load_viewable_exam(tx, rights, id);
        auto participants = list_exam_results(tx, id, {.user_id = student}, skip, results_per_page + 1);
        auto out = exam_page_data(exam, error);
        out.update({{"is_narrowed", student.has_value()}, {"none", participants.empty()},
            {"has_granted", has_granted}, {"list_query", list_query(student, skip)},
            {"next", site::drop_extra_row(participants, results_per_page)
                         ? list_query(student, skip + results_per_page)
                         : ""},
            {"may_edit", rights_of(viewer, site::right::course).can_edit(exam.course_id)}});
        out["audience_actions"] = site::audience_actions(tx, viewer, "exam_takers:" + base::to_string(id));
        for (const auto& participant : participants) {
            auto line = site::json_of(participant);
            line.update({{"student_name", !participant.name.empty()
                                              ? participant.name
                                              : participant.email.value_or(tr.text(texts::msg("Student")))},
                {"email", participant.name.empty() ? "" : participant.email.value_or("")},
                {"day", tr.format_time(participant.last_started_at)},
                {"best", participant.best_percent ? std::to_string(*participant.best_percent) : ""},
                {"may_grant_attempt", rights.can_edit(exam.course_id) && !participant.is_passed &&
                                          !participant.has_open_attempt},
                {"nonce", base::to_string(base::new_uuid())}});
            out["participants"].push_back(std::move(line));
        }
        return out;
    });
    co_return render_exam_staff_page(ctx, viewer, "admin_exam_results", data);
}

async::task<http::response> exam_results_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_exam_results(ctx, request, viewer, "");
}

async::task<http::response> handle_grant_attempt(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto user_id = site::path_uuid(request, "user");
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    form.reject_unread_fields();
    site::query_reader query(request);
    const auto back_url = "/participants" +
                          list_query(query.text("student", site::validate_uuid), query.offset()) +
                          "&granted=1";
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto exam = load_editable_exam(tx, rights_of(viewer), id);
            path = admin_exam_path(exam);
            site::run_idempotent(tx, ctx.keys, call,
                [&] { return site::json_response(200, grant_extra_attempt(tx, by, viewer, exam, user_id)); });
        }));
    if (!error.empty())
        co_return co_await render_exam_results(ctx, request, viewer, error);
    co_return http::response::redirect(path + back_url);
}

} // namespace

std::vector<site::inner_route> exam_results_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards/exams/{id}/participants", by(exam_results_page)},
        {"POST", "/admin/rewards/exams/{id}/participants/{user}/extra-attempts", by(handle_grant_attempt)},
    };
}

} // namespace coursegate::rewards
