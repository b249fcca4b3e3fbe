#include "storage/gifts/rules.hpp"

#include "storage/gifts/rule_processing.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <tuple>

namespace coursegate::rewards::gifts {
namespace {

using texts::msg;

constexpr db::statement select_rules{"gifts.select_rules",
    "select * from rewards.gift_rules where bot = $1 order by requires_approval, since, rule_id"};

constexpr db::statement select_rule{
    "gifts.select_rule", "select * from rewards.gift_rules where rule_id = $1"};

constexpr db::statement upsert_rule{"gifts.upsert_rule", R"(
    insert into rewards.gift_rules as r (rule_id, bot, occasion, course_id, gift_id, min_price_stars, max_price_stars, min_supply,
        max_supply, channel, text, max_stars_per_day, max_gifts_per_person, max_total_stars, author_id)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15)
    on conflict (rule_id) do update set occasion = $3, course_id = $4, gift_id = $5, min_price_stars = $6, max_price_stars = $7,
        min_supply = $8, max_supply = $9, channel = $10, text = $11, max_stars_per_day = $12, max_gifts_per_person = $13,
        max_total_stars = $14, author_id = coalesce($15, r.author_id), requires_approval = true, stop_reason = null,
        version = r.version + 1, updated_at = now()
    where r.bot = $2
    returning *)"};

constexpr db::statement update_requires_approval{"gifts.update_requires_approval", R"(
    update rewards.gift_rules set requires_approval = $2, author_id = $3, stop_reason = null, updated_at = now()
    where rule_id = $1 returning *)"};

constexpr db::statement remove_rule{"gifts.remove_rule", "delete from rewards.gift_rules where rule_id = $1"};

constexpr db::statement delete_orphans{"gifts.delete_orphans",
    "delete from rewards.gift_rules where bot not in (select name from telegram.v_bots)"};

std::optional<rule> find_rule(db::transaction& tx, const base::uuid& rule_id)
{
    return db::read_first<rule>(tx.exec(select_rule, rule_id));
}

site::request_error invalid_field_error(const char* field, std::string_view sentence)
{
    return site::invalid(field, input::error_message{std::string(sentence)});
}

// Telegram ignores the case of a name, and purchases are compared by recipient, so the name is stored in lower case.
std::string normalize_channel_name(std::string text)
{
    for (auto& c : text)
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    for (const std::string_view front : {"https://t.me/", "t.me/"})
        if (text.starts_with(front))
            text.replace(0, front.size(), "@");
    const char* allowed = text.starts_with('@') ? "abcdefghijklmnopqrstuvwxyz0123456789_" : "0123456789";
    const bool is_long_enough = text.size() >= 5 && text.size() <= (text.starts_with('@') ? 33U : 19U);
    if (!is_long_enough || !(text.starts_with('@') || text.starts_with("-100")) ||
        text.find_first_not_of(allowed, 1) != std::string::npos)
        throw invalid_field_error(
            "channel", msg("Enter the channel as @name, or as an ID starting with -100."));
    return text;
}

} // namespace

std::vector<rule> list_rules(db::transaction& tx, const bot& app)
{
    return db::read_all<rule>(tx.exec(select_rules, app.name));
}

std::pair<bot, rule> load_own_rule(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& rule_id)
{
    if (const auto found = find_rule(tx, rule_id))
        for (const auto& b : list_own_bots(tx, rights))
            if (b.name == found->bot)
                return {b, *found};
    throw site::not_found("Rule not found.", "id");
}

rule validate_rule(rule rule, const bot& app)
{
    rule.bot = app.name;
    if (rule.course_id && std::ranges::count(app.courses, *rule.course_id) == 0)
        throw invalid_field_error("course_id", msg("This bot is not connected to that course."));
    if (rule.gift_id)
        rule.gift_id = site::validate_key(*rule.gift_id, "gift_id", 32);
    if (rule.gift_id && (!rule.max_price_stars || rule.min_price_stars != rule.max_price_stars))
        throw site::invalid("max_price_stars",
            "If gift_id is set, min_price_stars and max_price_stars must both equal the gift price.");
    for (const auto& [from, to, field] :
        {std::tuple(rule.min_price_stars, rule.max_price_stars, "max_price_stars"),
            std::tuple(rule.min_supply, rule.max_supply, "max_supply")})
        if (from && to && *to < *from)
            throw invalid_field_error(field, msg("The maximum cannot be less than the minimum."));
    if (rule.channel)
        rule.channel = normalize_channel_name(*rule.channel);
    if (rule.occasion == occasion_kind::new_gift) {
        if (!rule.channel)
            throw invalid_field_error(
                "channel", msg("A rule for newly released gifts requires a recipient channel."));
        if (rule.gift_id)
            throw invalid_field_error("gift_id",
                msg("Future gifts are not in the catalog yet. Use the price and supply filters instead."));
        rule.course_id.reset();
    }
    rule.text = site::validate_line(rule.text, "text", max_text_length);
    return rule;
}

rule save_rule(db::transaction& tx, const site::actor& by, const bot& app, const rule& gift_rule)
{
    if (gift_rule.rule_id.is_nil())
        throw site::invalid("id", "The ID must not be all zeros.");
    lock_bot(tx, app);
    const auto before = find_rule(tx, gift_rule.rule_id);
    if (!before && std::ssize(list_rules(tx, app)) >= max_rules)
        throw site::limit_reached(
            "bot", {std::string(msg("A bot can have up to {max} rules. Delete one first.")),
                       {{"max", std::to_string(max_rules)}}});
    const auto saved = db::read_first<rule>(
        tx.exec(upsert_rule, gift_rule.rule_id, app.name, gift_rule.occasion, gift_rule.course_id,
            gift_rule.gift_id, gift_rule.min_price_stars, gift_rule.max_price_stars, gift_rule.min_supply,
            gift_rule.max_supply, gift_rule.channel, gift_rule.text, gift_rule.max_stars_per_day,
            gift_rule.max_gifts_per_person, gift_rule.max_total_stars, gift_rule.author_id));
    if (!saved)
        throw site::not_found("Rule not found.", "id");
    site::write_audit(tx, "rewards", by, "gift.rule_save", bot_audit_target(app), site::json_of(before),
        site::json_of(*saved));
    wake_worker(tx);
    return *saved;
}

void set_requires_approval(db::transaction& tx, const site::actor& by, const bot& app,
    const rule& displayed_rule, bool requires_approval)
{
    lock_bot(tx, app);
    const auto before = find_rule(tx, displayed_rule.rule_id);
    if (!before || before->version != displayed_rule.version)
        throw invalid_field_error(
            "version", msg("The rule has changed since you opened it. Review it and try again."));
    if (!requires_approval && (!before->max_stars_per_day || !before->max_total_stars))
        throw invalid_field_error(
            "version", msg("An automatic rule requires both a daily limit and a total limit."));
    const auto changed = db::read<rule>(tx.exec(
        update_requires_approval, displayed_rule.rule_id, requires_approval, displayed_rule.author_id)[0]);
    site::write_audit(tx, "rewards", by,
        requires_approval ? "gift.rule_require_approval" : "gift.rule_automatic", bot_audit_target(app),
        site::json_of(before), site::json_of(changed));
    wake_worker(tx);
}

void delete_rule(db::transaction& tx, const site::actor& by, const bot& app, const rule& rule)
{
    lock_bot(tx, app);
    tx.exec(remove_rule, rule.rule_id);
    site::write_audit(
        tx, "rewards", by, "gift.rule_delete", bot_audit_target(app), site::json_of(rule), nullptr);
    wake_worker(tx);
}

void delete_orphaned_rules(db::transaction& tx)
{
    tx.exec(delete_orphans);
}

} // namespace coursegate::rewards::gifts
