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
    {"accent", say("Button and link color")},
    {"subscription_code", say("Subscription")},
    {"email", say("Email")},
    {"first_name", say("First name")},
    {"last_name", say("Last name")},
    {"stepik_user_id", say("Stepik ID")},
    {"telegram_id", say("Telegram ID (numeric)")},
    {"logo", say("Logo")},
    {"phone", say("Phone")},
    {"boom_code", say("Access code (9 digits)")},
    {"locale", say("Language")},
    {"reason", say("Reason")},
    {"message_to_student", say("Message to the student")},
    {"course", say("Course")},
    {"course_id", say("Course")},
    {"lesson", say("Lesson")},
    {"table", say("Table")},
    {"name", say("Purpose")},
    {"usage_limit", say("Number of people")},
    {"scope", say("Key permissions")},
    {"days", say("Expires after")},
    {"url", say("Endpoint URL")},
    {"types", say("Events")},
    {"title", say("Title")},
    {"role", say("Role")},
    {"subject", say("Subject")},
    {"sweep_interval_seconds", say("Sync interval (seconds)")},
    {"access_until", say("Videos available until")},
    {"until", say("End date")},
    {"expires", say("Link expiry date")},
    {"signer", say("Signer name")},
    {"signer_role", say("Signer title")},
    {"since", say("Failed deliveries since")},
});

// For a field without a label, whose name means nothing to the reader. refill_form() puts the sentence beside it.
std::string_view unlabelled_error_text(std::string_view slug)
{
    if (slug == slug::duplicate)
        return say("This value is already in use.");
    if (slug == slug::missing_field)
        return say("This field is required.");
    return say("This value is not valid. Check it and try again.");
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
    out.text("csrf");
    return out;
}

actor actor_with_reason(const visitor& who, const http::request& request, form& submitted)
{
    auto out = who.as_actor(request);
    out.why = validate_line(submitted.text("reason"), "reason", 500);
    // Events require a reason, and a dash reads as none in every language.
    if (out.why->empty())
        out.why = "–";
    return out;
}

std::optional<std::string> note_for_student(form& submitted)
{
    auto text = validate_line(submitted.text_or("message_to_student", ""), "message_to_student", 500);
    return text.empty() ? std::nullopt : std::optional(std::move(text));
}

idempotent_call form_idempotency_key(const visitor& who, const http::request& request, form& submitted)
{
    idempotent_call out;
    out.who = who.name();
    out.key = base::to_string(validate_uuid(submitted.text("once"), "once"));
    out.route = request.method + " " + request.path;
    out.body_hash = base::sha256(request.target + "\n" + request.body);
    return out;
}

form_error record_form_error(const pages& site_pages, const visitor& who, const request_error& error)
{
    who.refused_field = error.field();
    return {form_error_text(site_pages, who.language, error), error.field()};
}

async::task<form_error> catch_form_error(const pages& site_pages, const visitor& who, async::task<void> work)
{
    form_error out;
    try {
        co_await std::move(work);
    }
    catch (const request_error& error) {
        if (error.kind() == error_kind::not_found || error.kind() == error_kind::forbidden)
            throw;
        out = record_form_error(site_pages, who, error);
    }
    co_return out;
}

async::task<std::string> catch_form_error_text(
    const pages& site_pages, const visitor& who, async::task<void> work)
{
    auto found = co_await catch_form_error(site_pages, who, std::move(work));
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
        return site_pages.text(language, say("{field}: already in use."), args);
    if (slug == slug::missing_field)
        return site_pages.text(language, say("{field}: this field is required."), args);
    if (slug == slug::unknown_field)
        return site_pages.text(language, say("{field}: unknown field."), args);
    return site_pages.text(language, say("{field}: invalid value."), args);
}

std::string form_error_text(const pages& site_pages, std::string_view language, const request_error& error)
{
    if (error.user_message().empty() && is_from_stale_page(error))
        return site_pages.text(
            language, say("Something has changed since you opened this page. Check it and try again."));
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
