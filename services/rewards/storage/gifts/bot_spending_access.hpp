// The bots that can give gifts, and who may spend their Stars.
//
// Telegram keeps one balance per bot, so only admins and the author of all its courses may spend or see it. An
// automatic rule stops when the bot gets another author's course.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards::gifts {

struct bot
{
    std::string name;
    std::string username;              // without "@"; `name` until Telegram has reported it
    std::vector<std::int64_t> courses; // that it serves
};

// Stars can't be separated by seller. So they belong to the staff who may change every course of the bot.
bool may_spend_stars(const site::staff_rights& rights, const bot& app);
// The same by an account's roles, for rules and notifications.
bool may_spend_stars(db::transaction& tx, const base::uuid& user_id, const bot& app);

// Bots of particular courses come before the school's bot.
std::vector<bot> list_bots(db::transaction& tx);
std::vector<bot> list_own_bots(db::transaction& tx, const site::staff_rights& rights);
// Without `name`, the first own bot. Throws request_error (not_found) naming "bot", also for somebody else's bot.
bot load_own_bot(
    db::transaction& tx, const site::staff_rights& rights, const std::optional<std::string>& name);

// Until COMMIT nobody else spends this bot's Stars or changes its rules.
void lock_bot(db::transaction& tx, const bot& app);

// "course/5/gifts/dev": a bot's rows in the audit log.
std::string bot_audit_target(const bot& app);

} // namespace coursegate::rewards::gifts
