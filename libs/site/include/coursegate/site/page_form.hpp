// Helpers for a page's form: reading it, making it idempotent, and formatting its errors.
//
//     auto work = [&]() -> async::task<void> {
//         auto submitted = submitted_form(request);
//         const auto name = validate_line(submitted.text("name"), "name", 100);
//         submitted.reject_unread_fields();
//         … // one transaction
//     };
// const auto error = co_await catch_form_error_text(app.pages, viewer, work()); // for the page, shown again with 422
#pragma once

#include "coursegate/site/form.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <string_view>

namespace coursegate::site {

// The form's fields. "csrf" counts as read, because it has been checked already.
form submitted_form(const http::request& request, const form::limits& bounds = form::anonymous_limits);

// The visitor as an actor, with the reason from the required field "reason".
actor actor_with_reason(const visitor& viewer, const http::request& request, form& submitted);

// The note for the student: the field "message_to_student". Returns nullopt if it is empty; the student then sees a
// neutral sentence.
std::optional<std::string> note_for_student(form& submitted);

// A form sent twice (a double click, a reload) is carried out once, by the key in its field "nonce". Throws
// `request_error` (missing_field, invalid_value) naming that field.
idempotent_call form_idempotency_key(const visitor& viewer, const http::request& request, form& submitted);

// A form error in the visitor's language.
struct form_error
{
    std::string sentence; // empty: no error
    std::string field;    // the invalid field, as the request_error names it

    bool empty() const { return sentence.empty(); }
};

// Translates a request_error that the handler has caught, and records its field in `viewer`.
form_error record_form_error(const pages& site_pages, const visitor& viewer, const request_error& error);

// Runs `work` and returns its error; empty on success. Errors that other input can't fix (forbidden, not_found) are
// rethrown: the middleware has pages for them.
async::task<form_error> catch_form_error(
    const pages& site_pages, const visitor& viewer, async::task<void> work);
// Like catch_form_error(), but returns only the sentence.
async::task<std::string> catch_form_error_text(
    const pages& site_pages, const visitor& viewer, async::task<void> work);

// ---- Error messages ----

std::string form_error_text(
    const pages& site_pages, std::string_view language, std::string_view slug, std::string_view field);

// A field's label on a page; the field's own name if it has no label.
std::string field_label(const pages& site_pages, std::string_view language, std::string_view field);

std::string form_error_text(const pages& site_pages, std::string_view language, const request_error& error);

// Translates an input error into the reader's language.
std::string translate_error(
    const pages& site_pages, std::string_view language, const input::error_message& message);

} // namespace coursegate::site
