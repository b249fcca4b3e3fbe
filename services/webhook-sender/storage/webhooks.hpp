// webhooks.webhooks: where authors' own programs want to be told what happens. People have their own, admins
// and the admin token all of them; somebody else's does not exist for them. Every change is one transaction
// with its audit row; the secret and what follows the host in an address never stand in it.
#pragma once

#include "domain/refused.hpp"
#include "domain/webhook.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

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
    std::string owner;                        // their e-mail; empty: the admin token
    std::string state;                        // active, paused, off
    std::optional<std::string> off_because{}; // gone, failing
    std::optional<base::time_point> failing_since{};
    std::optional<base::time_point> old_secret_until{};
    base::time_point created_at{};
};

struct new_webhook
{
    base::uuid webhook_id{};
    webhook_settings settings;
    bool is_paused = false;
    base::secret secret;
};
// Throws `refused`: course_not_found, forbidden, too_many_webhooks. The field is "course_id" where the course
// is to blame.
webhook create_webhook(db::transaction& tx, const base::keyring& keys, const actor& by, const visitor& who,
    const new_webhook& w);

// In the order of creation, behind `after`.
std::vector<webhook> webhooks_of(
    db::transaction& tx, const visitor& who, const std::optional<base::uuid>& after, int limit);

// All below throw `refused` (not_found, webhook_not_found) naming "webhook_id".
webhook webhook_named(db::transaction& tx, const visitor& who, const base::uuid& webhook_id);

struct webhook_changes // what is left out stays
{
    std::optional<std::string> url{};
    std::optional<std::set<std::string>> types{};
    std::optional<std::optional<std::int64_t>> course_id{};
    std::optional<std::string> state{}; // active, paused
};
// What waits while it is paused or off is sent when it is active again. Changing nothing leaves no audit row.
// Another course is refused as above.
webhook change_webhook(db::transaction& tx, const actor& by, const visitor& who, const base::uuid& webhook_id,
    const webhook_changes& changes);

// The one it had signs beside the new one for old_secret_lasts.
webhook replace_webhook_secret(db::transaction& tx, const base::keyring& keys, const actor& by,
    const visitor& who, const base::uuid& webhook_id, const base::secret& secret);

// With its deliveries.
void delete_webhook(db::transaction& tx, const actor& by, const visitor& who, const base::uuid& webhook_id);

// Forgets those of people who have left; returns how many.
int purge_webhooks(db::transaction& tx, int most);

// The webhooks of this person, if they have left.
void forget_if_gone(db::transaction& tx, const base::uuid& user_id);

// ---- For storage/deliveries ----

// As the audit log names it: authors see what concerns their courses there.
std::string webhook_target(const base::uuid& webhook_id, const std::optional<std::int64_t>& course_id);

// Empty where it does not open: SECRET_KEY has lost its key.
base::secret open_webhook_secret(
    const base::keyring& keys, const base::uuid& webhook_id, const std::string& box);

} // namespace coursegate::webhook_sender
