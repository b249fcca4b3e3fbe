#include "coursegate/site/page_form.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <utility>

namespace coursegate::site {
namespace {

// Field names and their labels on pages.
constexpr auto labels = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"accent", msg("Button and link color")},
    {"subscription_code", msg("Subscription")},
    {"email", msg("Email")},
    {"first_name", msg("First name")},
    {"last_name", msg("Last name")},
    {"stepik_user_id", msg("Stepik ID")},
    {"telegram_id", msg("Telegram ID (numeric)")},
    {"logo", msg("Logo")},
    {"phone", msg("Phone")},
    {"boom_code", msg("Access code (9 digits)")},
    {"locale", msg("Language")},
    {"reason", msg("Reason")},
    {"message_to_student", msg("Message to the student")},
    {"course", msg("Course")},
    {"course_id", msg("Course")},
    {"lesson", msg("Lesson")},
    {"table", msg("Table")},
    {"name", msg("Purpose")},
    {"usage_limit", msg("Number of people")},
    {"scope", msg("Key permissions")},
    {"days", msg("Expires after")},
    {"url", msg("Endpoint URL")},
    {"types", msg("Events")},
    {"title", msg("Title")},
    {"role", msg("Role")},
    {"subject", msg("Subject")},
    {"sweep_interval_seconds", msg("Sync interval (seconds)")},
    {"access_until", msg("Videos available until")},
    {"until", msg("End date")},
    {"expires", msg("Link expiry date")},
    {"signer", msg("Signer name")},
    {"signer_role", msg("Signer title")},
    {"since", msg("Failed deliveries since")},
});

// For a field without a label, whose name means nothing to the reader. refill_form() puts the sentence beside it.
std::string_view unlabelled_error_text(std::string_view slug)
{
    if (slug == slug::duplicate)
        return msg("This value is already in use.");
    if (slug == slug::missing_field)
        return msg("This field is required.");
    return msg("This value is not valid. Check it and try again.");
}

// True if the request was valid when its page was shown, so that other input would not help.
bool is_from_stale_page(const request_error& error)
{
    return error.kind() == error_kind::outdated || error.slug() == slug::outdated ||
           error.slug() == slug::idempotency_key_reused ||
           (error.kind() == error_kind::conflict && error.field() == "id");
}

} // namespace

form submitted_form(const http::request& request, const form::limits& bounds)
{
    auto out = form::parse(request.body, bounds);
    out.text("csrf"); // marks the field as read
    return out;
}

actor actor_with_reason(const visitor& viewer, const http::request& request, form& submitted)
{
    auto out = viewer.as_actor(request);
    out.reason = validate_line(submitted.text("reason"), "reason", 500);
    // Events require a reason, and a dash reads as none in every language.
    if (out.reason->empty())
        out.reason = "–";
    return out;
}

std::optional<std::string> note_for_student(form& submitted)
{
    auto text = validate_line(submitted.text_or("message_to_student", ""), "message_to_student", 500);
    return text.empty() ? std::nullopt : std::optional(std::move(text));
}

idempotent_call form_idempotency_key(const visitor& viewer, const http::request& request, form& submitted)
{
    idempotent_call out;
    out.principal = viewer.name();
    out.key = base::to_string(validate_uuid(submitted.text("nonce"), "nonce"));
    out.route = request.method + " " + request.path;
    out.request_hash = base::sha256(request.target + "\n" + request.body);
    return out;
}

form_error record_form_error(const pages& site_pages, const visitor& viewer, const request_error& error)
{
    viewer.refused_field = error.field();
    return {form_error_text(site_pages, viewer.language, error), error.field()};
}

async::task<form_error> catch_form_error(
    const pages& site_pages, const visitor& viewer, async::task<void> work)
{
    form_error out;
    try {
        co_await std::move(work);
    }
    catch (const request_error& error) {
        if (error.kind() == error_kind::not_found || error.kind() == error_kind::forbidden)
            throw;
        out = record_form_error(site_pages, viewer, error);
    }
    co_return out;
}

async::task<std::string> catch_form_error_text(
    const pages& site_pages, const visitor& viewer, async::task<void> work)
{
    auto found = co_await catch_form_error(site_pages, viewer, std::move(work));
    co_return std::move(found.sentence);
}

std::string field_label(const pages& site_pages, std::string_view language, std::string_view field)
{
    for (const auto& [name, label] : labels)
        if (name == field)
            return site_pages.text(language, label);
    return std::string(field);
}

std::string form_error_text(
    const pages& site_pages, std::string_view language, std::string_view slug, std::string_view field)
{
    const auto label = field_label(site_pages, language, field);
    if (label == field)
        return site_pages.text(language, unlabelled_error_text(slug));
    const values args{{"field", label}};
    if (slug == slug::duplicate)
        return site_pages.text(language, msg("{field}: already in use."), args);
    if (slug == slug::missing_field)
        return site_pages.text(language, msg("{field}: this field is required."), args);
    if (slug == slug::unknown_field)
        return site_pages.text(language, msg("{field}: unknown field."), args);
    return site_pages.text(language, msg("{field}: invalid value."), args);
}

std::string form_error_text(const pages& site_pages, std::string_view language, const request_error& error)
{
    if (error.user_message().empty() && is_from_stale_page(error))
        return site_pages.text(
            language, msg("Something has changed since you opened this page. Check it and try again."));
    if (error.user_message().empty())
        return form_error_text(site_pages, language, error.slug(), error.field());
    values args(error.user_message().values.begin(), error.user_message().values.end());
    args.emplace_back("field", field_label(site_pages, language, error.field()));
    return site_pages.text(language, error.user_message().text, args);
}

std::string translate_error(
    const pages& site_pages, std::string_view language, const input::error_message& message)
{
    return site_pages.text(language, message.text, values(message.values.begin(), message.values.end()));
}

} // namespace coursegate::site
