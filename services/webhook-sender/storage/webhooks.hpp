// webhooks.webhooks: the endpoints at which authors' applications receive events. A person sees only their own
// webhooks; admins and the admin token see all. Every change is one transaction with its audit row, which never
// contains the secret or the part of the URL after the host.
#pragma once

#include "domain/errors.hpp"
#include "domain/webhook.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::webhook_sender {

// The name events carry as their source.
inline constexpr std::string_view service = "webhook-sender";

// NOTIFY channel: something may be due at once.
inline constexpr std::string_view due_channel = "webhooks";

struct webhook
{
    base::uuid webhook_id{};
    webhook_settings settings;
    std::string owner; // the owner's email; empty: the admin token
    webhook_state state = webhook_state::active;
    std::optional<disable_reason> disabled_reason{};
    std::optional<base::time_point> failing_since{};
    std::optional<base::time_point> old_secret_expires_at{};
    base::time_point created_at{};
};
// Its database columns and API response fields.
BOOST_DESCRIBE_STRUCT(webhook, (),
    (webhook_id, owner, state, disabled_reason, failing_since, old_secret_expires_at, created_at))

owner_rights rights_as_owner(const visitor& viewer);

struct new_webhook
{
    base::uuid webhook_id{};
    webhook_settings settings;
    webhook_state state = webhook_state::active; // or paused
    base::secret secret;
};
// Throws `request_error`: course_not_found, forbidden, too_many_webhooks. The error names the field "course_id" if the
// course is the cause, and "types" (invalid_value) for events that the visitor's permissions do not cover.
webhook create_webhook(db::transaction& tx, const base::keyring& keys, const actor& by, const visitor& viewer,
    const new_webhook& params);

// In the order of creation; `after` is the cursor.
std::vector<webhook> webhooks_of(
    db::transaction& tx, const visitor& viewer, const std::optional<base::uuid>& after, int limit);

// The functions below throw `request_error` (not_found, webhook_not_found) naming "webhook_id".
webhook require_webhook(db::transaction& tx, const visitor& viewer, const base::uuid& webhook_id);

struct webhook_changes // a field that is not set stays unchanged
{
    std::optional<std::string> url{};
    std::optional<std::set<std::string>> types{};
    std::optional<std::optional<std::int64_t>> course_id{};
    std::optional<bool> includes_contact_details{};
    std::optional<webhook_state> state{}; // active or paused
};
// Deliveries that wait while the webhook is paused or disabled are sent when it is active again. A call that
// changes nothing writes no audit row. A new course is checked as in create_webhook().
webhook change_webhook(db::transaction& tx, const actor& by, const visitor& viewer,
    const base::uuid& webhook_id, const webhook_changes& changes);

// For old_secret_ttl, messages are signed with the old secret as well.
webhook replace_webhook_secret(db::transaction& tx, const base::keyring& keys, const actor& by,
    const visitor& viewer, const base::uuid& webhook_id, const base::secret& secret);

// Deletes the webhook's deliveries too.
void delete_webhook(
    db::transaction& tx, const actor& by, const visitor& viewer, const base::uuid& webhook_id);

// Deletes the webhooks that people made in a team which they have left, with an audit row each. After a crash before
// COMMIT the next call does it; nothing is sent to them meanwhile, because each attempt asks for the permissions.
void delete_webhooks_of_former_members(db::transaction& tx);

// For a deleted account: deletes its webhooks and the free text written about the user.
void erase_user_data(db::transaction& tx, const base::uuid& user_id);

// ---- For storage/deliveries ----

// The webhook's target in the audit log. The course prefix lets the course's authors see the entry.
std::string webhook_audit_target(const base::uuid& webhook_id, const std::optional<std::int64_t>& course_id);

// Empty if the secret can't be decrypted, because SECRET_KEY no longer contains its key.
base::secret decrypt_webhook_secret(const base::keyring& keys, const base::uuid& webhook_id,
    std::string_view column, const std::string& ciphertext);

extern const db::due_condition member_has_left;

} // namespace coursegate::webhook_sender
