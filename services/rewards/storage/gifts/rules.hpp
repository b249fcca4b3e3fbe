// The rules of a bot. Each change is written into the audit log and wakes the worker.
#pragma once

#include "storage/gifts/bot_spending_access.hpp"
#include "storage/gifts/row_mappings.hpp"

#include "coursegate/site/actor.hpp"

#include <utility>
#include <vector>

namespace coursegate::rewards::gifts {

inline constexpr std::int64_t max_rules = 20;          // of one bot
inline constexpr std::int64_t max_stars = 100'000'000; // in any bound or limit
inline constexpr std::size_t max_text_length = 128;    // Telegram's limit

// Automatic ones first, then the oldest.
std::vector<rule> list_rules(db::transaction& tx, const bot& app);
// Throws request_error (not_found), also for a rule of somebody else's bot.
std::pair<bot, rule> load_own_rule(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& rule_id);

// Returns the rule normalized. Throws request_error (invalid_value) naming the invalid member.
rule validate_rule(rule rule, const bot& app);

// Adds or changes a validated rule. A saved rule requires approval and is not stopped. Throws request_error:
// limit_reached, or not_found if another bot has a rule with this id.
rule save_rule(db::transaction& tx, const site::actor& by, const bot& app, const rule& gift_rule);

// Resumes the rule, with or without approval. `displayed_rule.version` is the version that `displayed_rule.author_id`
// looked at. Throws request_error (invalid_value) if the rule has changed since, or would be automatic without limits.
void set_requires_approval(db::transaction& tx, const site::actor& by, const bot& app,
    const rule& displayed_rule, bool requires_approval);

void delete_rule(db::transaction& tx, const site::actor& by, const bot& app, const rule& rule);

// A bot that later takes the name of a bot that is gone must not spend by the old rules.
void delete_orphaned_rules(db::transaction& tx);

} // namespace coursegate::rewards::gifts
