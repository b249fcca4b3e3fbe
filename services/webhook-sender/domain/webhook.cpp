#include "domain/webhook.hpp"

#include "domain/errors.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/input/safe_link.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::webhook_sender {
namespace {

constexpr std::size_t max_url_length = 1000;
constexpr std::string_view secret_prefix = "whsec_";
constexpr base::backoff::limits retry_backoff{std::chrono::seconds(5), std::chrono::hours(4)};

} // namespace

std::string validate_webhook_url(std::string_view text, const std::string& field, bool allow_private)
{
    auto url = validate_line(text, field, max_url_length, 1);
    if (!url.starts_with("https://") && !(allow_private && url.starts_with("http://")))
        throw site::validation_error(field, texts::msg("The URL must start with https://."));
    if (!input::is_safe_link(url) || url.find('#') != url.npos ||
        !std::all_of(url.begin(), url.end(), [](char c) { return c > 0x20 && c < 0x7F; }))
        throw site::validation_error(
            field, texts::msg("Enter a valid URL, such as https://example.org/hooks/coursegate."));
    return url;
}

std::set<std::string> validate_webhook_types(std::set<std::string> types, const std::string& field)
{
    if (types.empty())
        throw request_error(
            error_kind::invalid, slug::missing_field, "At least one event type is required.", field);
    for (const auto& type : types)
        if (std::find(webhook_types.begin(), webhook_types.end(), type) == webhook_types.end())
            throw invalid(field, "Unknown webhook event type.");
    return types;
}

std::string webhook_host(std::string_view url)
{
    return std::string(base::split_url(url).root);
}

right permission_for_event_type(std::string_view type)
{
    if (type == "order_paid" || type == "refund_succeeded")
        return right::sales;
    if (type == "homework_submitted" || type == "task_completed")
        return right::homework;
    if (type == "lesson_passed" || type.starts_with("grant_") || type.starts_with("student_") ||
        type.starts_with("certificate_") || type == "exam_finished")
        return right::students;
    return type == webhook_test_type ? right::exports : right::course;
}

std::set<std::string> sales_preset()
{
    return {"order_paid", "refund_succeeded"};
}

std::set<std::string> learning_preset()
{
    return {"student_enrolled", "student_left", "lesson_passed", "grant_issued"};
}

bool owner_rights::has_permission(right required_right, const std::optional<std::int64_t>& course_id) const
{
    if (course_id ? by_role.can_edit(*course_id) : by_role.can_edit_any())
        return true;
    return std::ranges::any_of(teams, [&](const auto& team) {
        const auto& [id, permissions] = team;
        return course_id.value_or(id) == id && permissions.contains(right::exports) &&
               permissions.contains(required_right);
    });
}

bool should_receive(const webhook_settings& settings, const owner_rights& owner, std::string_view type,
    const std::optional<std::int64_t>& course_id)
{
    return course_id && owner.has_permission(permission_for_event_type(type), course_id) &&
           (!settings.course_id || settings.course_id == course_id) &&
           settings.types.contains(std::string(type));
}

base::secret generate_webhook_secret()
{
    return base::secret(std::string(secret_prefix) + base::to_base64(base::random_bytes(32)));
}

std::string webhook_signature(
    const base::secret& secret, std::string_view id, std::int64_t timestamp, std::string_view body)
{
    const auto key = base::from_base64(std::string_view(secret.expose()).substr(secret_prefix.size()));
    auto signed_text = std::string(id) + "." + std::to_string(timestamp) + ".";
    signed_text += body;
    return "v1," + base::to_base64(base::hmac_sha256(key.value(), signed_text));
}

std::optional<base::time_point> next_attempt_time(
    int attempt_count, base::time_point first, base::time_point now, std::chrono::milliseconds retry_after)
{
    const auto end = first + webhook_retry_period;
    if (now >= end)
        return std::nullopt;
    base::backoff steps(retry_backoff);
    std::chrono::milliseconds pause{0};
    for (int n = 0; n < std::min(attempt_count, 20); ++n) // the delay stops growing before that
        pause = steps.next();
    return std::min(now + std::max(pause, retry_after), end);
}

std::string truncate_response(std::string body)
{
    body.resize(std::min(body.size(), max_stored_response_bytes));
    // The cut may have split a UTF-8 character.
    for (int bytes_removed = 0; bytes_removed < 4 && !body.empty() && !is_utf8(body); ++bytes_removed)
        body.pop_back();
    return is_utf8(body) && body.find('\0') == body.npos ? body : std::string();
}

} // namespace coursegate::webhook_sender
