// The staff's list of templates and holders, its CSV, and the page of one certificate.
#include "handlers/certificates/document_rendering.hpp"
#include "handlers/certificates/staff_routes.hpp"
#include "handlers/staff_tabs.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/staff_holder_queries.hpp"
#include "storage/certificates/template_editing.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/export_permission.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>

namespace coursegate::rewards {
namespace {

using texts::msg;

constexpr int holders_per_page = 50;
constexpr int csv_chunk_rows = 1000;
constexpr std::chrono::days recent_period{7};

std::string admin_certificate_path(const base::uuid& certificate_id)
{
    return "/admin/rewards/certificates/" + base::to_string(certificate_id);
}

// The list's query.
struct holder_search
{
    std::string show; // "", "week", "earned" or "revoked"
    holder_filter filter;

    // The query for `state_filter`, without the cursor.
    std::string to_query_string(const std::string& state_filter) const
    {
        return "?show=" + state_filter +
               (filter.template_id ? "&template=" + base::to_string(*filter.template_id) : "");
    }
};

holder_search parse_holder_search(const http::request& request)
{
    site::query_reader query(request);
    holder_search out{query.text("show").value_or(""), {}};
    out.filter.template_id = query.text("template", site::validate_uuid);
    out.filter.cursor = query.text("cursor");
    query.reject_unread_fields();
    if (out.show.empty())
        return out;
    site::validate_one_of(out.show, "show", {"week", "earned", "revoked"});
    if (out.show == "week")
        out.filter.earned_since = base::now() - recent_period;
    else
        out.filter.state = base::find_api_enum<certificate_state>(out.show);
    return out;
}

// "Certificate issued", or "Pending: exam, student name".
std::string holder_status_label(const site::page_translator& tr, const holder_row& row)
{
    switch (row.state) {
    case certificate_state::issued:
        return tr.text(msg("Certificate issued"));
    case certificate_state::withdrawn:
        return tr.text(msg("Certificate revoked"));
    case certificate_state::earned:
        break;
    }
    std::string missing;
    for (const auto unmet : row.missing)
        missing += (missing.empty() ? "" : ", ") + tr.text(unmet == requirement::exam ? msg("exam")
                                                           : unmet == requirement::purchase
                                                               ? msg("certificate purchase")
                                                               : msg("student name"));
    return tr.text(msg("Pending: {missing}"), {{"missing", missing}});
}

nlohmann::json holder_row_data(const context& ctx, const site::page_translator& tr, const holder_row& row)
{
    const texts::localizer holder_localizer(ctx.pages.translations(), {tr.language(), row.time_zone});
    return {{"path", admin_certificate_path(row.certificate_id)},
        {"holder", site::name_or_email(row.name, row.email)}, {"template_title", row.title},
        {"finished", holder_localizer.format_day(row.completed_at)},
        {"state_text", holder_status_label(tr, row)}, {"is_" + std::string(base::name_of(row.state)), true}};
}

struct holder_list
{
    std::vector<certificate_template> templates;
    std::vector<holder_counts> counts;
    std::vector<holder_row> rows;
    site::contact_links links{};
};

// The templates with their counts, and the chips above the list.
nlohmann::json holder_overview_data(const site::page_translator& tr, const visitor& viewer,
    const holder_list& list, const holder_search& search)
{
    const auto course_rights = site::rights_of(viewer, site::right::course);
    nlohmann::json out{
        {"no_template", list.templates.empty()}, {"may_create_template", course_rights.can_edit_any()}};
    holder_counts sum;
    for (const auto& definition : list.templates) {
        const auto at = std::ranges::find(list.counts, definition.template_id, &holder_counts::template_id);
        const auto counts = at == list.counts.end() ? holder_counts() : *at;
        const bool may_change =
            std::ranges::all_of(definition.courses, [&](auto id) { return course_rights.can_edit(id); });
        out["templates"].push_back({{"template_title", definition.title},
            {"is_enabled", definition.is_enabled},
            {"exam_id", definition.exam_id ? base::to_string(*definition.exam_id) : ""},
            {"path", may_change ? template_editor_path(definition.template_id) : ""},
            {"issued", tr.number(counts.issued)}, {"template_id", base::to_string(definition.template_id)}});
        sum = {{}, sum.issued + counts.issued, sum.earned + counts.earned, sum.withdrawn + counts.withdrawn,
            sum.recent + counts.recent};
    }
    const bool is_narrowed = search.filter.template_id.has_value();
    const auto chip = [&](const std::string& show, std::string_view name, std::int64_t count) {
        if (count > 0 || show == search.show)
            out["chips"].push_back(
                {{"path", "/admin/rewards" + search.to_query_string(show)}, {"chip", tr.text(name)},
                    {"count", is_narrowed ? "" : tr.number(count)}, {"chosen", show == search.show}});
    };
    const auto all = sum.issued + sum.earned + sum.withdrawn;
    chip("", msg("All graduates"), all);
    chip("week", msg("Last 7 days"), sum.recent);
    chip("earned", msg("Awaiting certificate"), sum.earned);
    chip("revoked", msg("Revoked certificates"), sum.withdrawn);
    out["has_holders"] = all > 0;
    out["is_narrowed"] = is_narrowed;
    return out;
}

http::response render_with_certificates_tab(
    const context& ctx, const visitor& viewer, std::string_view page, nlohmann::json data, int status = 200)
{
    data["tab"] = staff_tabs_data(viewer, "certificates");
    auto part = ctx.pages.render_content(page, data, site::reader_of(viewer));
    part.is_wide = true;
    return site::to_response(part, status);
}

async::task<http::response> holder_list_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto search = parse_holder_search(request);
    const auto rights = site::rights_of(viewer);
    nlohmann::json actions;
    auto list = co_await ctx.db.snapshot([&](db::transaction& tx) {
        actions = site::audience_actions(tx, viewer, "graduates");
        holder_list out{list_visible_templates(tx, rights),
            count_holders(tx, rights, base::now() - recent_period),
            list_holders(tx, rights, search.filter, holders_per_page + 1)};
        out.links = {tx, viewer, out.rows, &holder_row::user_id};
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    auto data = holder_overview_data(tr, viewer, list, search);
    data["audience_actions"] = actions;
    const auto query = search.to_query_string(search.show);
    if (site::drop_extra_row(list.rows, holders_per_page))
        data["earlier"] =
            "/admin/rewards" + query + "&cursor=" + base::percent_encode(cursor_after(list.rows.back()));
    for (const auto& row : list.rows)
        list.links.add_to(data["holders"].emplace_back(holder_row_data(ctx, tr, row)), row.user_id,
            site::name_or_email(row.name, row.email));
    data["is_list_empty"] = list.rows.empty();
    if (site::rights_of(viewer, site::right::exports).is_staff())
        data["csv"] = "/admin/rewards/csv" + query;
    co_return render_with_certificates_tab(ctx, viewer, "certificate_holders", std::move(data));
}

// Advances `filter` to the next chunk.
async::task<site::csv_chunk> next_holders_csv_chunk(const context& ctx, site::staff_rights rights,
    site::csv_writer csv, std::shared_ptr<holder_filter> filter)
{
    const auto rows = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_holders(tx, rights, *filter, csv_chunk_rows); });
    const auto time = [](const std::optional<base::time_point>& t) { return t ? base::to_iso8601(*t) : ""; };
    site::csv_chunk out{"", rows.size() < csv_chunk_rows};
    for (const auto& holder : rows) {
        std::string missing;
        for (const auto& name : requirement_names(holder.missing))
            missing += (missing.empty() ? "" : " ") + name;
        out.rows += csv.format_row({holder.name, site::display_email(holder.email), holder.title,
            std::string(base::api_name_of(holder.state)), missing, time(holder.earned_at),
            time(holder.issued_at), time(holder.revoked_at), holder.revocation_reason.value_or(""),
            holder.version == 0 ? "" : ctx.site_url + certificate_path(holder.code)});
        filter->cursor = cursor_after(holder);
    }
    co_return out;
}

async::task<http::response> export_holders_csv(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto filter = std::make_shared<holder_filter>(parse_holder_search(request).filter);
    filter->cursor.reset();
    const auto rights = site::rights_of(viewer, site::right::students);
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        std::set<std::int64_t> courses;
        for (const auto& definition : list_visible_templates(tx, rights))
            if (filter->template_id.value_or(definition.template_id) == definition.template_id)
                courses.insert(definition.courses.begin(), definition.courses.end());
        site::require_can_export(viewer, site::right::students, courses);
        for (const auto id : courses)
            site::write_audit(tx, "rewards", by, "certificate.download", "course/" + std::to_string(id),
                nullptr, {{"table", "certificates"}});
    }); // before the first byte, so that no download goes unrecorded
    const site::csv_writer csv(viewer.language);
    std::vector<std::string> headings;
    for (const auto heading : {msg("Name"), msg("Email"), msg("Certificate"), msg("Status"),
             msg("Still required"), msg("Date earned"), msg("Date issued"), msg("Date revoked"),
             msg("Reason"), msg("Certificate link")})
        headings.push_back(ctx.pages.text(viewer.language, heading));
    co_return site::csv_stream("certificates.csv", csv.format_row(headings),
        [&ctx, rights, csv, filter] { return next_holders_csv_chunk(ctx, rights, csv, filter); });
}

async::task<http::response> render_holder_details(
    const context& ctx, const visitor& viewer, base::uuid id, std::string error)
{
    const auto rights = site::rights_of(viewer);
    certificate details;
    site::contact_links links;
    const auto row = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_visible_holder(tx, rights, id);
        links = {tx, viewer, {out.user_id}};
        details = find_certificate(tx, id).value();
        return out;
    });
    const site::page_translator tr(ctx.pages, viewer);
    auto data = holder_row_data(ctx, tr, row);
    data.update({{"error", error}, {"holder_name", row.name}, {"is_shared", row.is_shared},
        {"is_refunded", details.is_refunded()}, {"revocation_reason", row.revocation_reason.value_or("")},
        {"may_change",
            std::ranges::all_of(row.courses, [&](auto course) { return rights.can_edit(course); })}});
    links.add_to(data, row.user_id, site::name_or_email("", row.email));
    if (row.revoked_at)
        data["withdrawn_on"] = tr.format_day(*row.revoked_at);
    if (details.newest) {
        data["paper"] = document_view_data(ctx.pages.translations(), *details.newest, ctx.site_url);
        data["public_path"] = certificate_path(row.code);
    }
    co_return render_with_certificates_tab(
        ctx, viewer, "certificate_holder", std::move(data), error.empty() ? 200 : 422);
}

async::task<http::response> holder_details_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    return render_holder_details(ctx, viewer, site::path_uuid(request, "id"), "");
}

// One transaction. Idempotent, so the form may be resent after a crash.
async::task<http::response> handle_certificate_action(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto field = certificate_action_field(request);
    auto form = site::submitted_form(request);
    const auto field_value = field.empty() ? field : form.text(field.c_str());
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            apply_certificate_action(tx, ctx, viewer, by, id, field, field_value);
        }));
    if (!error.empty())
        co_return co_await render_holder_details(ctx, viewer, id, error);
    co_return http::response::redirect(admin_certificate_path(id));
}

} // namespace

std::string certificate_action_field(const http::request& request)
{
    return request.path.ends_with("/name") ? "name" : request.path.ends_with("/revoke") ? "reason" : "";
}

void apply_certificate_action(db::transaction& tx, const context& ctx, const visitor& viewer,
    const site::actor& by, const base::uuid& certificate_id, const std::string& field,
    const std::string& field_value)
{
    require_holder_permission(tx, site::rights_of(viewer), certificate_id);
    if (field == "name")
        set_holder_name(tx, make_signing_context(ctx), by, name_editor::staff, certificate_id, field_value);
    else if (field == "reason")
        revoke_certificate(tx, by, viewer.user_id, certificate_id, field_value);
    else
        restore_certificate(tx, by, certificate_id);
}

std::vector<site::inner_route> holder_list_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards", by(holder_list_page)},
        {"GET", "/admin/rewards/csv", by(export_holders_csv)},
        {"GET", "/admin/rewards/certificates/{id}", by(holder_details_page)},
        {"POST", "/admin/rewards/certificates/{id}/name", by(handle_certificate_action)},
        {"POST", "/admin/rewards/certificates/{id}/revoke", by(handle_certificate_action)},
        {"POST", "/admin/rewards/certificates/{id}/restore", by(handle_certificate_action)},
    };
}

} // namespace coursegate::rewards
