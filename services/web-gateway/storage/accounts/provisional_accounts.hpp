// A provisional account is one that a launch of the Mini App or a question in the bot made, and that holds nothing
// yet: no other sign-in method, no purchase, no lesson. Its owner may have an older account here, so a provisional
// account never keeps its Telegram account from being linked to another one.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// The actor that makes these accounts; accounts.v_app_accounts knows them by this name.
inline constexpr const char* mini_app_actor = "sign-in/mini_app";

// A person as Telegram names them.
struct telegram_user
{
    std::int64_t id = 0;
    std::string username;
    std::string language; // one of ours; a launch may name none
    std::string first_name;
    std::string last_name;
};
// Telegram's signature verifies the person as "Sign in with Telegram" on the site does. `mail_domain`: sign_up.hpp.
base::uuid create_provisional_account(db::transaction& tx, const base::keyring& keys, actor by,
    const telegram_user& person, const std::string& mail_domain);

bool is_provisional_account(db::transaction& tx, const base::uuid& user_id);

// As find_user_by_telegram_id, but a provisional account counts as none.
std::optional<base::uuid> find_permanent_telegram_user(db::transaction& tx, std::int64_t telegram_id);

// Ends the provisional account and its sessions, which frees its Telegram ID. An order that is being paid at this
// moment follows to `target`, as after a merge.
void delete_provisional_account(
    db::transaction& tx, actor by, const base::uuid& provisional_id, const base::uuid& target);

// Whether the person has deleted an account since `signed_at`, when Telegram signed a launch.
bool was_account_deleted_since(db::transaction& tx, std::int64_t telegram_id, base::time_point signed_at);

} // namespace coursegate::web_gateway
