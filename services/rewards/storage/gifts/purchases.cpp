#include "storage/gifts/purchases.hpp"

#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/rule_processing.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/gift_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::rewards::gifts {

BOOST_DESCRIBE_STRUCT(purchase_outcome, (), (rule_id, state, reason, was_requested))

namespace {

constexpr db::statement select_purchases{"gifts.select_purchases", R"(
    select p.*, coalesce(nullif(trim(concat_ws(' ', n.first_name, n.last_name)), ''),
        (select max(c.name) from rewards.certificates c join rewards.certificate_templates d using (template_id)
         where c.user_id = p.user_id and d.courses <@ p.courses), '') as name
    from rewards.gift_purchases p left join accounts.v_names n using (user_id)
    where p.bot = $1 and ($2 or p.courses <@ $3) and ($4::uuid is null or p.purchase_id < $4)
    order by p.purchase_id desc limit $5)"};

constexpr db::statement insert_purchase{"gifts.insert_purchase", R"(
    insert into rewards.gift_purchases (purchase_id, bot, rule_id, user_id, courses, new_gift_id, triggered_at, channel,
        gift_id, emoji, stars, state)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12) on conflict do nothing returning purchase_id)"};

// Copies the outcomes of telegram-bot's calls. A 'not_completed' purchase is checked again, because Telegram may still
// charge for it, and so is a recent 'done' one, because the price charged may differ from the catalog's. A failure
// allows another attempt, unless the recipient can't receive gifts.
constexpr db::statement update_outcomes{"gifts.update_outcomes", R"(
    update rewards.gift_purchases p set state = c.state, stars = c.stars, detail = c.detail,
        reason = case when c.state <> 'done' then nullif(c.reason, '') end,
        answered_at = coalesce(c.settled_at, now()),
        blocks_repeat_gift = p.blocks_repeat_gift
            and (c.state in ('done', 'unknown') or c.reason in ('receiver_declines', 'not_in_their_country'))
    from telegram.v_gift_calls c, rewards.gift_purchases old
    where p.bot = $1 and c.purchase_id = p.purchase_id and old.purchase_id = p.purchase_id
        and (p.state in ('requested', 'unknown', 'not_completed') or p.state = 'done' and p.answered_at > now() - interval '25 hours')
        and c.state not in ('waiting', 'requested') and (c.state, c.stars) <> (p.state, p.stars)
    returning p.rule_id, p.state, p.reason, old.state = 'requested' as was_requested)"};

// The request has not reached telegram-bot: it is a dead letter, or a restored backup has lost it. It may still
// arrive, so the purchase still blocks another gift for its occasion, and the call's outcome then replaces this one.
constexpr db::statement update_undelivered{"gifts.update_undelivered", R"(
    update rewards.gift_purchases p set state = 'not_completed', reason = 'unknown', answered_at = now()
    where bot = $1 and state = 'requested' and requested_at < now() - interval '2 days'
        and not exists (select from telegram.v_gift_calls c where c.purchase_id = p.purchase_id)
    returning rule_id, state, reason, true as was_requested)"};

std::optional<base::uuid> add_purchase(db::transaction& tx, const bot& app, const rule& rule,
    const occasion& occasion, const gift& gift, purchase_state state)
{
    const auto rule_id = rule.rule_id.is_nil() ? std::nullopt : std::optional(rule.rule_id);
    const auto new_gift_id = occasion.user_id ? std::nullopt : std::optional(occasion.id);
    return db::get_first<base::uuid>(
        tx.exec(insert_purchase, base::new_uuid(), app.name, rule_id, occasion.user_id, occasion.courses,
            new_gift_id, occasion.at, rule.channel, gift.gift_id, gift.emoji, gift.stars, state),
        "purchase_id");
}

// Locks the bot, and returns its planner input with only the approval's rule and the selected occasions.
planner_input load_input_for_approval(
    db::transaction& tx, const bot& app, std::int64_t max_stars_per_day, const approval& approved)
{
    if (approved.selections.empty() || approved.selections.size() > max_selections)
        throw site::invalid(
            "gifts", input::error_message{std::string(texts::msg("Select 1 to {max} recipients.")),
                         {{"max", std::to_string(max_selections)}}});
    lock_bot(tx, app);
    auto planning = load_planner_input(tx, app, max_stars_per_day);
    std::erase_if(planning.rules, [&approved](const rule& rule) { return rule.rule_id != approved.rule_id; });
    if (!approved.rule_id) {
        planning.rules.push_back(manual_gift_rule(planning.snapshot));
        planning.rules[0].text = site::validate_line(approved.text, "text", max_text_length);
    }
    if (planning.rules.empty())
        throw site::not_found("Rule not found.", "rule_id");
    for (const auto& selection : approved.selections) {
        const auto found = std::ranges::find(planning.occasions, selection.occasion_id, &occasion::id);
        if (found == planning.occasions.end() || found->kind() != planning.rules[0].occasion)
            throw site::invalid("gifts",
                input::error_message{std::string(
                    texts::msg("The list of gift recipients has changed. Review it and try again."))});
        found->approved_gift = gift{selection.gift_id, "", selection.stars};
    }
    std::erase_if(planning.occasions, [](const occasion& occasion) { return !occasion.approved_gift; });
    wake_worker(tx);
    return planning;
}

site::request_error skip_reason_to_error(const reason& reason)
{
    const auto message = describe_skip_reason(reason);
    site::request_error out(
        site::error_kind::conflict, site::slug::outdated, texts::in_english(message), "gifts");
    out.set_user_message({message.text, {message.values.begin(), message.values.end()}});
    return out;
}

} // namespace

std::vector<purchase> list_purchases(db::transaction& tx, const site::staff_rights& rights, const bot& app,
    const std::optional<base::uuid>& before, int limit)
{
    return db::read_all<purchase>(
        tx.exec(select_purchases, app.name, rights.changes_all, app.courses, before, limit));
}

std::optional<base::uuid> request_gift_purchase(
    db::transaction& tx, const bot& app, const rule& rule, const occasion& occasion, const gift& gift)
{
    const auto purchase_id = add_purchase(tx, app, rule, occasion, gift, purchase_state::requested);
    if (!purchase_id)
        return std::nullopt;
    const events::gift_requested event{*purchase_id, app.name, rule.channel ? std::nullopt : occasion.user_id,
        rule.channel, gift.gift_id, gift.stars, rule.text.empty() ? std::nullopt : std::optional(rule.text)};
    outbox::add(tx, "rewards", event);
    return purchase_id;
}

std::vector<base::uuid> send_gifts(db::transaction& tx, const site::actor& by, const bot& app,
    std::int64_t max_stars_per_day, const approval& approved)
{
    const auto planning = load_input_for_approval(tx, app, max_stars_per_day, approved);
    std::vector<base::uuid> out;
    std::int64_t stars = 0;
    for (const auto& decision :
        plan_gifts(planning.snapshot, planning.spent, planning.rules, planning.occasions).decisions)
    {
        if (decision.skip_reason)
            throw skip_reason_to_error(*decision.skip_reason);
        if (const auto purchase_id = request_gift_purchase(tx, app, planning.rules[0],
                planning.occasions[decision.occasion], decision.chosen_gift.value()))
        {
            out.push_back(*purchase_id);
            stars += decision.chosen_gift->stars;
        }
    }
    if (!out.empty())
        site::write_audit(tx, "rewards", by, "gift.send", bot_audit_target(app), nullptr,
            {{"purchases", site::json_of(out)}, {"stars", stars},
                {"rule_id", site::json_of(approved.rule_id)}});
    return out;
}

std::int64_t skip_gifts(db::transaction& tx, const site::actor& by, const bot& app, const approval& approved)
{
    const auto planning = load_input_for_approval(tx, app, /*max_stars_per_day=*/0, approved);
    std::int64_t skipped_count = 0;
    for (const auto& decision :
        plan_gifts(planning.snapshot, planning.spent, planning.rules, planning.occasions).decisions)
        if (add_purchase(tx, app, planning.rules[0], planning.occasions[decision.occasion], {},
                purchase_state::skipped))
            ++skipped_count;
    if (skipped_count > 0)
        site::write_audit(
            tx, "rewards", by, "gift.skip", bot_audit_target(app), nullptr, {{"occasions", skipped_count}});
    return skipped_count;
}

std::vector<purchase_outcome> record_purchase_outcomes(db::transaction& tx, const bot& app)
{
    auto out = db::read_all<purchase_outcome>(tx.exec(update_outcomes, app.name));
    for (const auto& row : tx.exec(update_undelivered, app.name))
        out.push_back(db::read<purchase_outcome>(row));
    return out;
}

} // namespace coursegate::rewards::gifts
