#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/limit_reached.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/etag.hpp"
#include "coursegate/site/form_refill.hpp"
#include "coursegate/site/page_form.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

int http_status_for(error_kind kind)
{
    switch (kind) {
    case error_kind::invalid:
        return 400;
    case error_kind::unauthorized:
        return 401;
    case error_kind::forbidden:
        return 403;
    case error_kind::not_found:
        return 404;
    case error_kind::conflict:
        return 409;
    case error_kind::outdated:
        return 412;
    }
    return 400;
}

http::response to_response(const request_error& error)
{
    auto out =
        http::response::error(http_status_for(error.kind()), error.slug(), error.message(), error.field());
    if (error.kind() == error_kind::unauthorized)
        out.headers.set("WWW-Authenticate", "Bearer realm=\"coursegate\"");
    return out;
}

http::response unavailable_response(std::string_view slug, const char* sentence)
{
    auto out = http::response::error(503, std::string(slug), sentence);
    out.headers.set("Retry-After", "5");
    return out;
}

async::task<http::response> run_catching_errors(http::request& request, const response_factory& make)
{
    try {
        co_return co_await make();
    }
    catch (const request_error& error) {
        co_return to_response(error);
    }
    catch (const db::in_doubt&) {
        request.log.warning("database connection lost during COMMIT");
        co_return unavailable_response(slug::outcome_unknown,
            "The database connection was lost, so the change may or may not have been saved. Check the "
            "result, or retry with the same Idempotency-Key.");
    }
    catch (const db::unavailable&) {
        request.log.warning("the database is not available");
        co_return unavailable_response(slug::database_unavailable,
            "The database is temporarily unavailable. Nothing was changed. Try again in a few seconds.");
    }
    catch (const base::dependency_down& e) {
        request.log.warning("API request failed: dependency unavailable", {{"detail", e.what()}});
    }
    catch (const async::busy& e) {
        request.log.warning("API request failed: dependency overloaded", {{"detail", e.what()}});
    }
    co_return unavailable_response(
        slug::unavailable, "A required service is temporarily unavailable. Try again in a few seconds.");
}

// The name of an unknown field is the sender's own text, and must not become a header.
http::response with_refused_field(http::response reply, const visitor& viewer)
{
    const auto& field = viewer.refused_field;
    if (!field.empty() && field.size() <= 100 &&
        field.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == field.npos)
        reply.headers.set(refused_field_header, field);
    return reply;
}

// The fields would be put into the page as hidden inputs, which must never hold a file or a secret.
bool can_resubmit_fields(const submitted_fields& submitted)
{
    const auto is_secret = [](const auto& field) {
        return field.first.ends_with("secret") || field.first.ends_with("key");
    };
    return !submitted.has_file && std::ranges::none_of(submitted.texts, is_secret);
}

// A form with one visible field. refill_form() fills that field and marks it.
page_part form_for_field(const request_error& error, const pages& site_pages, const visitor& viewer,
    const submitted_fields& submitted)
{
    page_part out;
    out.title = site_pages.text(viewer.language, msg("No changes saved yet"));
    const auto add = [&](std::string_view before, std::string_view label) {
        out.body += before;
        append_html(out.body, label);
    };
    add("<section class=\"narrow\">\n<h1>", out.title);
    add("</h1>\n<p class=\"error\" role=\"alert\">", record_form_error(site_pages, viewer, error).sentence);
    add("</p>\n<form class=\"fields\" method=\"post\" action=\"", submitted.path);
    for (const auto& [name, text] : submitted.texts)
        if (name != error.field()) {
            add("\">\n<input type=\"hidden\" name=\"", name);
            add("\" value=\"", text);
        }
    add("\">\n<label for=\"again\">", field_label(site_pages, viewer.language, error.field()));
    add("</label>\n<input id=\"again\" name=\"", error.field());
    add("\">\n<button>", site_pages.text(viewer.language, msg("Continue")));
    out.body += "</button>\n</form>\n</section>\n";
    return out;
}

} // namespace

async::task<http::response> respond_with_json(http::request& request, response_factory make)
{
    auto out = co_await run_catching_errors(request, make);
    const bool only_reads = request.method == "GET" || request.method == "HEAD";
    if (out.status == 200 && only_reads && !out.stream) {
        out = with_etag(request, std::move(out));
        out.headers.set("Cache-Control", "private, no-cache");
    }
    else
        out.headers.set("Cache-Control", "no-store");
    co_return out;
}

async::task<http::response> respond_with_page(
    http::request& request, const pages& site_pages, const visitor& viewer, response_factory make)
{
    try {
        co_return with_refused_field(co_await make(), viewer);
    }
    catch (const request_error& error) {
        const auto view = make_error_view(error, site_pages, viewer, request);
        co_return with_refused_field(to_response(view.page, view.status), viewer);
    }
    catch (const base::dependency_down& e) {
        request.log.warning("page request failed: dependency unavailable", {{"detail", e.what()}});
    }
    catch (const async::busy& e) {
        request.log.warning("page request failed: dependency overloaded", {{"detail", e.what()}});
    }
    auto response = to_response(site_pages.error_content(503, reader_of(viewer)), 503);
    response.headers.set("Retry-After", "5");
    co_return response;
}

error_view make_error_view(const request_error& error, const pages& site_pages, const reader& viewer)
{
    if (error.kind() == error_kind::not_found)
        return {404, site_pages.error_content(404, viewer)};
    if (error.slug() == slug::limit_reached)
        return {409, site_pages.message_page(site_pages.text(viewer.language, msg("Limit reached")),
                         form_error_text(site_pages, viewer.language, error), "/dashboard", viewer)};
    if (error.kind() != error_kind::invalid)
        return {403, site_pages.error_content(403, viewer)};
    // Most pages with a form show the error themselves.
    if (error.field().empty())
        return {400, site_pages.error_content(400, viewer)};
    // This page has no form, so the sentence must name the field.
    auto sentence = form_error_text(site_pages, viewer.language, error);
    if (const auto label = field_label(site_pages, viewer.language, error.field());
        label != error.field() && !sentence.starts_with(label))
        sentence = label + ": " + sentence;
    return {400, site_pages.message_page(site_pages.text(viewer.language, msg("Check your input")), sentence,
                     home_path(viewer), viewer)};
}

error_view make_error_view(
    const request_error& error, const pages& site_pages, const visitor& viewer, const http::request& request)
{
    // Only a field with a label is one that people type.
    const bool has_label = field_label(site_pages, viewer.language, error.field()) != error.field();
    if (error.kind() == error_kind::invalid && has_label && request.path.starts_with("/admin/"))
        if (const auto submitted = read_submitted_fields(request);
            submitted.texts.contains(error.field()) && can_resubmit_fields(submitted))
            return {400, form_for_field(error, site_pages, viewer, submitted)};
    return make_error_view(error, site_pages, reader_of(viewer));
}

} // namespace coursegate::site
