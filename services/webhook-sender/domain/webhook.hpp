// The rules of outgoing webhooks: which settings are valid, which webhook gets which event, how a message is
// signed (Standard Webhooks, standardwebhooks.com), and when it is retried.
#pragma once

#include "domain/errors.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace coursegate::webhook_sender {

// ---- States ----

// Column: webhooks.webhooks.state. API: Webhook.state.
enum class webhook_state
{
    active,
    paused, // by its owner; events are queued
    off,    // by the sender, because the endpoint is gone or keeps failing; no events are queued
};
BOOST_DESCRIBE_ENUM(webhook_state, active, paused, off)

constexpr std::string_view api_name(webhook_state state)
{
    switch (state) {
    case webhook_state::off:
        return "disabled";
    case webhook_state::active:
    case webhook_state::paused:
        break;
    }
    return base::name_of(state);
}

// Column: webhooks.webhooks.disabled_reason. API: Webhook.disabled_reason.
BOOST_DEFINE_ENUM_CLASS(disable_reason, gone, failing)

// Column: webhooks.deliveries.state. API: DeliveryState.
BOOST_DEFINE_ENUM_CLASS(delivery_state, waiting, delivered, abandoned)

constexpr std::string_view api_name(delivery_state state)
{
    switch (state) {
    case delivery_state::waiting:
        return "pending";
    case delivery_state::abandoned:
        return "failed";
    case delivery_state::delivered:
        break;
    }
    return base::name_of(state);
}

// ---- Settings ----

// The event types, in the order of the page. Each event concerns one course. Public: openapi.yaml and
// docs/reference/webhooks.md list the types (a test compares), and their schemas describe them.
inline constexpr auto webhook_types = std::to_array<std::string_view>({"lesson_passed", "grant_issued",
    "grant_failed", "grant_revoked", "student_enrolled", "student_left", "course_structure_synced",
    "lesson_media_changed", "access_rule_changed", "audit_completed", "order_paid", "refund_succeeded",
    "homework_submitted", "task_completed", "certificate_issued", "certificate_revoked", "exam_finished"});

// The permission that a member of a team needs, beside `exports`, to receive such events.
right permission_for_event_type(std::string_view type);

// The types that the page offers with one checkbox.
std::set<std::string> sales_preset();
std::set<std::string> learning_preset();

inline constexpr std::string_view webhook_test_type = "webhook_test"; // sent when the owner asks for a test

inline constexpr int max_webhooks_per_user = 20;
inline constexpr int max_webhooks_per_course = 20; // webhooks limited to that course, of all owners

struct webhook_settings
{
    std::string url;
    std::set<std::string> types;
    std::optional<std::int64_t> course_id{}; // nothing: every course that its owner may change
    bool includes_contact_details = false;   // events about a person carry the email and the name

    bool operator==(const webhook_settings&) const = default;
};

// Accepts a URL with a host and without user or fragment: https, or http if `allow_private`. libs/http checks at send
// time whether the host is allowed. Throws `request_error` (invalid_value) naming `field`.
std::string validate_webhook_url(std::string_view text, const std::string& field, bool allow_private);

// Throws `request_error` (missing_field, invalid_value) naming `field`.
std::set<std::string> validate_webhook_types(std::set<std::string> types, const std::string& field);

// The URL's scheme and host, without the parts that may contain a secret.
std::string webhook_host(std::string_view url);

// The permissions of a webhook's owner at one moment.
struct owner_rights
{
    staff_rights by_role;
    team_rights teams{};

    // Whether the owner has `required_right` and `exports` in the course; without a course, in any.
    bool has_permission(right required_right, const std::optional<std::int64_t>& course_id) const;
};

// Whether the webhook gets such an event, given its owner's current permissions.
bool should_receive(const webhook_settings& settings, const owner_rights& owner, std::string_view type,
    const std::optional<std::int64_t>& course_id);

// ---- Signing ----

// "whsec_" and the base64 of 32 random bytes.
base::secret generate_webhook_secret();

// "v1,<base64>": the value of the webhook-signature header for one secret.
std::string webhook_signature(
    const base::secret& secret, std::string_view id, std::int64_t timestamp, std::string_view body);

inline constexpr std::chrono::hours old_secret_ttl{24}; // how long a replaced secret still signs

// ---- Retries ----

inline constexpr std::chrono::hours webhook_retry_period{72};

// The time of the next attempt after `attempt_count` failed attempts, the first of them at `first`. The delay grows from
// seconds to hours, and is at least `retry_after` (Retry-After), but the last attempt comes three days after `first`.
// Nothing: the delivery is given up.
std::optional<base::time_point> next_attempt_time(int attempt_count, base::time_point first,
    base::time_point now, std::chrono::milliseconds retry_after = std::chrono::milliseconds(0));

// ---- The receiver's response ----

inline constexpr std::size_t max_stored_response_bytes = 1024;

// The first max_stored_response_bytes bytes of the body; empty if they are not text that the database can store.
std::string truncate_response(std::string body);

} // namespace coursegate::webhook_sender
