// The certificate template editor with its preview. It shows how many certificates a change would issue before it is
// saved.
#include "handlers/certificates/document_rendering.hpp"
#include "handlers/certificates/staff_routes.hpp"
#include "handlers/sales/sale_status.hpp"
#include "handlers/staff_tabs.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/student_certificates.hpp"
#include "storage/certificates/template_editing.hpp"
#include "storage/certificates/templates.hpp"
#include "storage/exams/exam_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/role.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>

namespace coursegate::rewards {
namespace {

constexpr site::image_field signature_field{"picture", {600, 162, 40 * 1024}, images::encode_png};

// The form as it was typed.
struct template_form_values
{
    std::string title, text, language, signer, signer_role, exam_id;
    std::string notifies; // "on": students who have finished already get a notification
    std::string counted;  // the number of new certificates that the page showed
    std::string is_sold;  // "on"
    std::vector<std::int64_t> courses;
};
BOOST_DESCRIBE_STRUCT(template_form_values, (),
    (title, text, language, signer, signer_role, exam_id, notifies, counted, is_sold))

template_form_values read_template_form(site::form& form)
{
    auto out = site::read_fields<template_form_values>(form, {"exam_id", "notifies", "counted", "is_sold"});
    for (const auto& id : form.checked_boxes("courses-"))
        out.courses.push_back(site::validate_stepik_id(id, "courses"));
    form.reject_unread_fields();
    return out;
}

// The page's script and the link to the sample send the form as a query. Nullopt: there is no query.
std::optional<template_form_values> parse_template_query(const http::request& request)
{
    const auto mark = request.target.find('?');
    if (mark == std::string::npos)
        return std::nullopt;
    auto form = site::form::parse(std::string_view(request.target).substr(mark + 1));
    return read_template_form(form);
}

std::string template_form_query_string(const template_form_values& values)
{
    std::string out;
    const auto fields = site::json_of(values);
    for (const auto& [name, value] : fields.items())
        out += (out.empty() ? "?" : "&") + name + "=" + base::percent_encode(value.get<std::string>());
    for (const auto id : values.courses)
        out += "&courses-" + std::to_string(id) + "=on";
    return out;
}

// Default texts are excluded, so that they follow the courses and the language.
template_form_values template_to_form_values(
    db::transaction& tx, const context& ctx, const certificate_template& saved)
{
    return {.title = saved.title == default_certificate_title(tx, saved) ? "" : saved.title,
        .text = saved.text == default_certificate_text(ctx.pages.translations(), saved) ? "" : saved.text,
        .language = saved.language,
        .signer = saved.signer,
        .signer_role = saved.signer_role,
        .exam_id = saved.exam_id ? base::to_string(*saved.exam_id) : "",
        .notifies = "",
        .counted = "",
        .is_sold = saved.is_sold ? "on" : "",
        .courses = saved.courses};
}

certificate_template parse_template_form(db::transaction& tx, const context& ctx, const visitor& viewer,
    certificate_template out, const template_form_values& values)
{
    out.courses = values.courses;
    out.exam_id.reset();
    if (!values.exam_id.empty())
        out.exam_id = site::validate_uuid(values.exam_id, "exam_id");
    out.language = values.language;
    out.title = values.title;
    out.text = values.text;
    out.signer = values.signer;
    out.signer_role = values.signer_role;
    out.is_sold = values.is_sold == "on";
    out.notifies_past_graduates = values.notifies == "on";
    return validate_template(tx, ctx.pages.translations(), site::rights_of(viewer), std::move(out));
}

certificate_template blank_template(const base::uuid& template_id)
{
    certificate_template out;
    out.template_id = template_id;
    return out;
}

// The document and the forecast that would result from saving the form.
struct template_preview
{
    certificate_template proposed;
    issuance_forecast forecast;
    certificate_document sample;
    std::string default_title;
};

template_preview build_template_preview(
    db::transaction& tx, const context& ctx, const visitor& viewer, certificate_template desired)
{
    template_preview out{std::move(desired), {}, {}, {}};
    out.forecast = forecast_issuance(tx, out.proposed);
    out.default_title = default_certificate_title(tx, out.proposed);
    // A student's name is only for those who see the students.
    const auto student_rights = site::rights_of(viewer, site::right::students);
    auto name = out.forecast.longest_name;
    if (name.empty() ||
        !std::ranges::all_of(out.proposed.courses, [&](auto id) { return student_rights.can_view(id); }))
        name = ctx.pages.text(out.proposed.language, texts::msg("Alexandra Constantinescu"));
    out.sample = build_certificate_document(tx, out.proposed, name);
    out.sample.time_zone = viewer.time_zone;
    return out;
}

struct template_view
{
    std::optional<certificate_template> saved;
    template_form_values values;
    std::optional<template_preview> preview; // nullopt: the form has an error, or there is no course
    std::vector<site::course_title> courses;
    std::vector<exam> exams;
    std::vector<certificate_template> others;
    item_offer offer;
    bool is_unused = false;
};

// Without `sent` the template must exist. Throws site::request_error for an invalid form. With `is_invalid` the form is
// not parsed, and there is no preview.
template_view load_template_view(db::transaction& tx, const context& ctx, const visitor& viewer,
    const base::uuid& id, const std::optional<template_form_values>& sent, bool is_invalid)
{
    const auto rights = site::rights_of(viewer);
    template_view out;
    out.saved = find_own_template(tx, rights, id);
    if (!out.saved && !sent)
        throw site::not_found("Certificate template not found.", "id");
    out.values = sent ? *sent : template_to_form_values(tx, ctx, *out.saved);
    out.courses = site::course_titles(tx, rights.editable_courses());
    out.exams = list_exams(tx, rights.editable_courses());
    out.others = list_visible_templates(tx, rights);
    out.offer = find_best_product_for_item(tx, id);
    out.is_unused = out.saved && is_unused_template(tx, id);
    if (!sent)
        out.preview = build_template_preview(tx, ctx, viewer, *out.saved);
    else if (!is_invalid && !out.courses.empty())
        out.preview = build_template_preview(tx, ctx, viewer,
            parse_template_form(tx, ctx, viewer, out.saved.value_or(blank_template(id)), *sent));
    return out;
}

// "Enabling it issues 214 certificates now", and who would still wait.
nlohmann::json issuance_forecast_data(const site::page_translator& tr, const template_view& view)
{
    using texts::msg;
    const auto& forecast = view.preview->forecast;
    const bool is_enabled = view.saved && view.saved->is_enabled;
    const bool is_undecided = !is_enabled || may_issue_new_certificates(view.saved, view.preview->proposed);
    const auto issued_count = forecast.eligible_now;
    nlohmann::json out{
        {"offers_notification", is_undecided && issued_count > 0}, {"lines", nlohmann::json::array()}};
    if (!is_undecided)
        out["issuance_summary"] = issued_count == 0
                                      ? ""
                                      : tr.plural(msg("{n} certificate is being issued."),
                                            msg("{n} certificates are being issued."), issued_count);
    else if (issued_count == 0)
        out["issuance_summary"] = tr.text(
            is_enabled
                ? msg("This change will not issue any certificates now.")
                : msg("No one is eligible yet. Students will receive it automatically on completion."));
    else if (is_enabled)
        out["issuance_summary"] = tr.plural(msg("Saving this change issues {n} certificate now."),
            msg("Saving this change issues {n} certificates now."), issued_count);
    else
        out["issuance_summary"] = tr.plural(msg("Enabling it issues {n} certificate now."),
            msg("Enabling it issues {n} certificates now."), issued_count);
    const auto add = [&](int count, std::string_view label) {
        if (count > 0)
            out["lines"].push_back({{"line", tr.text(label, {{"count", tr.number(count)}})}});
    };
    add(forecast.already_issued, msg("Already have this certificate: {count}"));
    add(forecast.without_account, msg("Completed, but no account here yet: {count}"));
    add(forecast.without_exam, msg("Completed, but exam not passed: {count}"));
    add(forecast.without_purchase, msg("Completed, but certificate not purchased: {count}"));
    add(forecast.without_name, msg("Completed, but no name provided: {count}"));
    for (const auto id : forecast.unfinishable_courses)
        out["unfinishable"].push_back({{"course_title", site::find_course_title(view.courses, id)}});
    out["has_empty_exam"] = std::ranges::any_of(view.exams, [&](const exam& exam) {
        return exam.exam_id == view.preview->proposed.exam_id && exam.attempt_size() == 0;
    });
    return out;
}

nlohmann::json template_form_options(const template_view& view, const base::uuid& id)
{
    const auto& values = view.values;
    nlohmann::json out{{"has_exams", !view.exams.empty()}, {"no_course", view.courses.empty()},
        {"has_others", view.others.size() > (view.saved ? 1u : 0u)}, {"in_" + values.language, true}};
    for (const auto& c : view.courses)
        out["courses"].push_back({{"id", c.course_id}, {"course_title", c.title},
            {"chosen", std::ranges::find(values.courses, c.course_id) != values.courses.end()}});
    for (const auto& exam : view.exams)
        out["exams"].push_back({{"id", base::to_string(exam.exam_id)}, {"exam_title", exam.title},
            {"course_title", site::find_course_title(view.courses, exam.course_id)},
            {"chosen", values.exam_id == base::to_string(exam.exam_id)}});
    for (const auto& other : view.others)
        out["others"].push_back({{"path", template_editor_path(other.template_id)},
            {"other_title", other.title}, {"chosen", other.template_id == id}});
    return out;
}

http::response render_template_view(const context& ctx, const visitor& viewer, const base::uuid& id,
    const template_view& view, const std::string& error, bool needs_reconfirmation)
{
    const site::page_translator tr(ctx.pages, viewer);
    auto data = template_form_options(view, id);
    data.update({{"tab", staff_tabs_data(viewer, "certificates")}, {"action", template_editor_path(id)},
        {"error", error}, {"template_id", base::to_string(id)}, {"typed", site::json_of(view.values)},
        {"heading", view.saved ? view.saved->title : tr.text(texts::msg("New certificate"))},
        {"is_saved", view.saved.has_value()}, {"is_enabled", view.saved && view.saved->is_enabled},
        {"has_signature", view.saved && view.saved->signature}, {"is_unused", view.is_unused},
        {"needs_reconfirmation", needs_reconfirmation}, {"counted", view.values.counted}});
    const auto sales_rights = site::rights_of(viewer, site::right::sales);
    // If billing was disabled before a price was set, the author can still make the certificate free.
    data["may_sell"] = (slices::is_enabled("billing") || !view.values.is_sold.empty()) &&
                       std::ranges::all_of(view.values.courses,
                           [&](auto course_id) { return sales_rights.can_edit(course_id); });
    if (view.saved)
        data["sale"] =
            sale_status_data(view.offer, viewer, view.saved->courses.front(), /*is_required=*/true);
    if (const auto& preview = view.preview)
        data.update({{"paper", document_view_data(ctx.pages.translations(), preview->sample, ctx.site_url)},
            {"forecast", issuance_forecast_data(tr, view)},
            {"counted", std::to_string(preview->forecast.eligible_now)},
            {"sample", template_editor_path(id) + "/sample.pdf" + template_form_query_string(view.values)},
            {"lacks_school", preview->sample.school == site::name_of_school()},
            {"is_owner", site::rights_of(viewer, site::right::owner).can_edit_any()},
            {"default_title", preview->default_title},
            {"default_text", default_certificate_text(ctx.pages.translations(), preview->proposed)}});
    auto part = ctx.pages.render_content("certificate_template", data, site::reader_of(viewer));
    part.is_wide = true;
    part.scripts = {ctx.pages.asset_path("certificate_template.js")};
    return site::to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> load_and_render_template(const context& ctx, const visitor& viewer, base::uuid id,
    std::optional<template_form_values> sent, std::string error = {}, bool needs_reconfirmation = false)
{
    const auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_template_view(tx, ctx, viewer, id, sent, !error.empty()); });
    co_return render_template_view(ctx, viewer, id, view, error, needs_reconfirmation);
}

async::task<http::response> template_editor_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return load_and_render_template(
        ctx, viewer, site::path_uuid(request, "id"), parse_template_query(request));
}

// `?course=` chooses the course; else the first course that has no template does.
async::task<http::response> new_template_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    auto course = query.id("course");
    query.reject_unread_fields();
    const auto rights = site::rights_of(viewer);
    auto choose = [&](db::transaction& tx) {
        const auto course_titles = site::active_course_titles(tx, rights.editable_courses());
        const auto templates = list_visible_templates(tx, rights);
        for (const auto& known_course : course_titles)
            if (std::ranges::none_of(templates, [&](const certificate_template& o) {
                    return o.courses.front() == known_course.course_id;
                }))
                return std::optional(known_course.course_id);
        return course_titles.empty() ? std::nullopt : std::optional(course_titles.front().course_id);
    };
    if (!course)
        course = co_await ctx.db.snapshot(choose);
    template_form_values values;
    values.language = viewer.language;
    values.signer = viewer.first_name + (viewer.first_name.empty() || viewer.last_name.empty() ? "" : " ") +
                    viewer.last_name;
    values.signer_role =
        values.signer.empty() ? "" : ctx.pages.text(viewer.language, texts::msg("Course author"));
    if (course)
        values.courses = {*course};
    co_return co_await load_and_render_template(ctx, viewer, base::new_uuid(), values);
}

// Where a course's tab leads: to the course's first template, or to the form for a new one.
async::task<http::response> redirect_to_first_template(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto course = query.id("course");
    query.reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_visible_templates(tx, site::rights_of(viewer)); });
    for (const auto& definition : found)
        if (!course || std::ranges::find(definition.courses, *course) != definition.courses.end())
            co_return http::response::redirect(template_editor_path(definition.template_id));
    co_return http::response::redirect(
        "/admin/rewards/new-template" + (course ? "?course=" + std::to_string(*course) : ""));
}

// The button `intent` is "preview", "save" or "on". If more people would get the certificate than the page has
// announced, nothing is saved, and the page comes back with the new number. A crash before COMMIT changes
// nothing, and a form that is sent again saves the same values.
async::task<http::response> handle_save_template(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto intent = form.text_or("intent", "save");
    const auto values = read_template_form(form);
    const auto by = viewer.as_actor(request);
    bool is_saved = false;
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            is_saved = false;
            const auto saved = find_own_template(tx, site::rights_of(viewer), id);
            auto desired = parse_template_form(tx, ctx, viewer, saved.value_or(blank_template(id)), values);
            desired.is_enabled = desired.is_enabled || intent == "on";
            const auto announced = site::validate_number(
                values.counted.empty() ? "0" : values.counted, "counted", 0, std::numeric_limits<int>::max());
            if (intent == "preview" || (may_issue_new_certificates(saved, desired) &&
                                           forecast_issuance(tx, desired).eligible_now > announced))
                return;
            save_template(tx, by, viewer, desired);
            is_saved = true;
        }));
    if (!is_saved)
        co_return co_await load_and_render_template(
            ctx, viewer, id, values, error, error.empty() && intent != "preview");
    co_return http::response::redirect(template_editor_path(id) + (intent == "on" ? "" : "#saved"));
}

async::task<http::response> download_sample_pdf(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto sent = parse_template_query(request);
    std::string signature;
    const auto sample = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto view = load_template_view(tx, ctx, viewer, id, sent, /*is_invalid=*/false);
        if (!view.preview)
            throw site::not_found("Certificate template not found.", "id");
        if (const auto& key = view.preview->sample.signature)
            signature = load_signature_png(tx, *key);
        return view.preview->sample;
    });
    const auto render = [&ctx, sample, signature] {
        return render_certificate_pdf(ctx.pages.translations(), sample, ctx.site_url, signature);
    };
    auto file = co_await ctx.pdf_threads->run(render);
    auto out = http::response::text(200, std::move(file), "application/pdf");
    out.headers.set("Content-Disposition", "attachment; filename=\"sample.pdf\"");
    co_return out;
}

async::task<http::response> handle_signature_upload(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto form = site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body);
    const std::string file(form.content("remove").empty() ? form.content("picture") : "");
    std::string error;
    if (!file.empty() || !form.content("remove").empty())
        error = co_await site::catch_form_error_text(
            ctx.pages, viewer, update_signature_image(ctx, viewer, viewer.as_actor(request), id, file));
    if (!error.empty())
        co_return co_await load_and_render_template(ctx, viewer, id, std::nullopt, error);
    co_return http::response::redirect(template_editor_path(id));
}

async::task<http::response> handle_disable_template(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) {
        lock_own_template(tx, site::rights_of(viewer), id);
        disable_template(tx, by, id);
    });
    co_return http::response::redirect(template_editor_path(id));
}

async::task<http::response> handle_delete_template(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            delete_template(tx, by, lock_own_template(tx, site::rights_of(viewer), id));
        }));
    if (!error.empty())
        co_return co_await load_and_render_template(ctx, viewer, id, std::nullopt, error);
    co_return http::response::redirect(certificates_tab_path(viewer));
}

} // namespace

async::task<void> update_signature_image(
    const context& ctx, const visitor& viewer, site::actor by, base::uuid template_id, std::string file)
{
    co_await ctx.db.transact([&](db::transaction& tx) {
        lock_own_template(tx, site::rights_of(viewer), template_id);
    }); // checks the permission before the image is decoded
    std::string png;
    if (!file.empty())
        png = co_await site::reencode_image(viewer.user_id, signature_field, std::move(file));
    co_await ctx.db.transact([&](db::transaction& tx) {
        save_signature_image(tx, by, lock_own_template(tx, site::rights_of(viewer), template_id), png);
    });
}

std::vector<site::inner_route> template_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/rewards/new-template", by(new_template_page)},
        {"GET", "/admin/rewards/templates", by(redirect_to_first_template)},
        {"GET", "/admin/rewards/templates/{id}", by(template_editor_page)},
        {"POST", "/admin/rewards/templates/{id}", by(handle_save_template)},
        {"GET", "/admin/rewards/templates/{id}/sample.pdf", by(download_sample_pdf)},
        {"POST", "/admin/rewards/templates/{id}/signature", by(handle_signature_upload)},
        {"POST", "/admin/rewards/templates/{id}/off", by(handle_disable_template)},
        {"POST", "/admin/rewards/templates/{id}/delete", by(handle_delete_template)},
    };
}

} // namespace coursegate::rewards
