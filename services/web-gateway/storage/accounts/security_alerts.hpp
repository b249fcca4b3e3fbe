// accounts.security_alerts: people are notified of every change to their sign-in methods, by email, or in Telegram if
// mail is not possible. The first notification goes out after a few seconds. Changes in the next ten minutes are
// collected into one more notification, so nobody gets an email a minute and no change goes unreported.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/input/error_message.hpp"

#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

enum class security_change
{
    added,  // a new user is not notified of the first sign-in method
    changed // or removed; also for what is not a sign-in method, such as a key
};

// Call it in the transaction of the change and before the change, so the notification goes to the person's previous
// address. `text` comes from the catalogue, marked with msg().
void queue_security_alert(db::transaction& tx, const base::uuid& user_id, security_change kind,
    std::string_view text, const std::vector<std::pair<std::string, std::string>>& args = {});

// Hands the oldest due notification to the mail queue or to the bot. False: none is due. After a crash before COMMIT
// the notification is due again; after COMMIT the email or the bot's view has it.
bool dispatch_next_security_alert(db::transaction& tx, const base::keyring& keys, bool can_send_email);

// An email of the kind `ways_in_changed` carries the changes encrypted. This turns them into sentences.
std::vector<input::error_message> parse_security_changes(std::string_view message);

// Deletes up to `limit` notifications that were sent over a day ago; returns how many.
int purge_security_alerts(db::transaction& tx, int limit);

extern const db::due_condition security_alert_is_due;

} // namespace coursegate::web_gateway
