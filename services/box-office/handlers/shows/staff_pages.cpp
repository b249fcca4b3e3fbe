// The staff's list of shows, and publishing, deleting and cancelling a show.
#include "handlers/shows/routes.hpp"
#include "handlers/shows/staff_status_summary.hpp"
#include "storage/shows/change_notifications.hpp"
#include "storage/shows/show_editing.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr int shows_per_page = 30;

std::string format_amounts(const std::vector<base::money>& sums, const std::string& language)
{
    std::string out;
    for (const auto& sum : sums)
        out += (out.empty() ? "" : " + ") + base::format_money(sum, language);
    return out;
}

async::task<http::response> render_show_list(
    const context& ctx, const visitor& viewer, int skipped, std::string error)
{
    auto all = co_await ctx.db.snapshot([&](db::transaction& tx) {
        std::vector<std::pair<show, show_status>> out;
        for (const auto& s :
            list_course_shows(tx, site::rights_of(viewer).viewable_courses(), shows_per_page + 1, skipped))
            out.emplace_back(s, load_show_status(tx, s));
        return out;
    });
    nlohmann::json data{
        {"none", all.empty()}, {"may_add", site::rights_of(viewer).can_edit_any()}, {"error", error}};
    if (std::ssize(all) > shows_per_page) {
        all.pop_back();
        data["more"] = "/admin/events?skip=" + std::to_string(skipped + shows_per_page);
    }
    for (const auto& [show, status] : all) {
        const bool is_past = show.is_cancelled() || show.is_over(base::now());
        const std::string list = is_past ? "past" : data.contains("next") || skipped > 0 ? "later" : "next";
        data[list].push_back(show_status_data(ctx, viewer, show, status));
        data["has_" + list] = true;
    }
    auto part = ctx.pages.render_content("admin_events", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> show_list_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto skipped = site::validate_number(request.query.get("skip").value_or("0"), "skip", 0, 1'000'000);
    co_return co_await render_show_list(ctx, viewer, static_cast<int>(skipped), "");
}

async::task<http::response> handle_publish_show(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error = co_await site::catch_form_error_text(
        ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) { publish_show(tx, viewer, by, id); }));
    if (!error.empty())
        co_return co_await render_show_list(ctx, viewer, /*skipped=*/0, error);
    co_return http::response::redirect("/admin/events/" + base::to_string(id));
}

async::task<http::response> handle_delete_draft(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error = co_await site::catch_form_error_text(
        ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) { delete_draft(tx, viewer, by, id); }));
    if (!error.empty())
        co_return co_await render_show_list(ctx, viewer, /*skipped=*/0, error);
    co_return http::response::redirect("/admin/events");
}

struct cancellation
{
    show details;
    std::int64_t recipient_count = 0;
    return_totals to_return;
    refund_progress progress;
};

nlohmann::json cancellation_data(
    const site::page_translator& tr, const visitor& viewer, const cancellation& summary)
{
    std::vector<base::money> sums;
    for (const auto& total : summary.to_return.money)
        sums.push_back({total.amount, base::parse_currency(total.currency).value()});
    const auto& progress = summary.progress;
    const auto orders =
        progress.returned + progress.in_progress + progress.not_started + std::ssize(progress.stuck_orders);
    nlohmann::json data{{"show_id", base::to_string(summary.details.show_id)},
        {"title", summary.details.title}, {"is_cancelled", summary.details.is_cancelled()},
        {"may_refund", may_refund(viewer, summary.details)},
        {"notification_warning",
            summary.recipient_count == 0
                ? std::string()
                : tr.plural(msg("{n} attendee will be notified immediately."),
                      msg("{n} attendees will be notified immediately."), summary.recipient_count)},
        {"sum", summary.to_return.is_ordered ? std::string() : format_amounts(sums, tr.language())},
        {"tickets", tr.plural(msg("{n} ticket"), msg("{n} tickets"), summary.to_return.tickets)},
        {"has_progress", summary.to_return.is_ordered && orders > 0},
        {"returned", std::to_string(progress.returned)}, {"orders", std::to_string(orders)},
        {"is_in_progress", progress.in_progress + progress.not_started > 0},
        {"is_done", progress.returned == orders}, {"has_stuck", !progress.stuck_orders.empty()}};
    for (const auto& order_id : progress.stuck_orders)
        data["stuck"].push_back(
            {{"order_id", order_id}, {"ordinal", std::to_string(data["stuck"].size() + 1)}});
    return data;
}

// Before the cancellation the page has the counts, and afterwards the progress of the refunds.
async::task<http::response> render_cancellation(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto id = site::path_uuid(request, "id");
    const auto summary = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return cancellation{load_viewable_show(tx, viewer, id), count_people_to_notify(tx, id),
            count_returns(tx, id), load_refund_progress(tx, id)};
    });
    if (summary.details.is_draft())
        co_return http::response::redirect(summary.details.staff_path() + "/edit");
    auto data = cancellation_data(site::page_translator(ctx.pages, viewer), viewer, summary);
    data["error"] = error;
    auto part = ctx.pages.render_content("event_cancel", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part, error.empty() ? 200 : 409);
}

async::task<http::response> cancellation_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_cancellation(ctx, request, viewer, "");
}

// A form that is sent twice cancels once and refunds once.
async::task<http::response> handle_cancel_show(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const bool refunds = form.text_or("refund", "") == "yes";
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto cancelled = cancel_show(tx, viewer, by, id);
            if (refunds)
                refund_show(tx, viewer, by, cancelled);
        }));
    if (!error.empty())
        co_return co_await render_cancellation(ctx, request, viewer, error);
    co_return http::response::redirect("/admin/events/" + base::to_string(id) + "/cancel");
}

} // namespace

nlohmann::json show_status_data(
    const context& ctx, const visitor& viewer, const show& show, const show_status& status)
{
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json out{{"show_id", base::to_string(show.show_id)}, {"show_title", show.title},
        {"when", tr.format_event_time(show.starts_at, show.zone())}, {"venue", show.venue},
        {"is_draft", show.is_draft()}, {"has_studio", show.has_studio()},
        {"is_cancelled", show.is_cancelled()}, {"link", ctx.site_url + show.path()},
        {"is_open", show.state == show_state::announced && !show.is_over(tr.now())},
        {"sold", tr.number(status.sold)},
        {"is_running", show.state == show_state::announced && show.starts_at <= tr.now() &&
                           !show.is_over(tr.now()) && !status.has_stream_ended},
        {"is_for_course", show.is_for_course()}, {"is_free", status.is_free},
        {"may_edit", site::rights_of(viewer).can_edit(show.course_id)},
        {"sold_label", tr.text(status.is_free ? msg("Registrations") : msg("Tickets sold"))},
        // For a hybrid show, `sold` includes stream-only tickets, which take no seat.
        {"capacity",
            show.capacity && !show.has_venue_and_stream() ? tr.number(*show.capacity) : std::string()},
        {"waiting", status.waiting == 0 ? std::string() : tr.number(status.waiting)},
        {"income", format_amounts(status.income, tr.language())},
        {"has_missing", !status.missing.empty() && site::rights_of(viewer).can_edit(show.course_id)},
        {"missing", nlohmann::json::object()}};
    for (const auto& requirement : status.missing)
        out["missing"][requirement] = true;
    return out;
}

std::vector<site::inner_route> staff_show_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/admin/events", by(show_list_page)},
        {"POST", "/admin/events/{id}/announce", by(handle_publish_show)},
        {"POST", "/admin/events/{id}/delete", by(handle_delete_draft)},
        {"GET", "/admin/events/{id}/cancel", by(cancellation_page)},
        {"POST", "/admin/events/{id}/cancel", by(handle_cancel_show)}};
}

} // namespace coursegate::box_office
