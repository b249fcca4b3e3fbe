#include "storage/gifts/rule_processing.hpp"

#include "storage/gifts/catalog_tracking.hpp"
#include "storage/gifts/planner_queries.hpp"
#include "storage/gifts/purchases.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace coursegate::rewards::gifts {
namespace {

using texts::msg;

constexpr std::int64_t low_balance_gift_count = 3; // the author is warned when a rule can afford fewer gifts

// No row unless the last three responses since the rule was changed are failures.
constexpr db::statement select_third_refusal{"gifts.select_third_refusal", R"(
    select (array_agg(coalesce(reason, 'refused_by_telegram') order by answered_at desc))[1] as reason from (
        select p.state, p.reason, p.answered_at from rewards.gift_purchases p join rewards.gift_rules r using (rule_id)
        where rule_id = $1 and p.requested_at >= r.updated_at and p.answered_at is not null
        order by p.answered_at desc limit 3) last
    having count(*) filter (where state in ('refused', 'not_completed')) = 3)"};

constexpr db::statement update_stopped{"gifts.update_stopped", R"(
    update rewards.gift_rules set stop_reason = $2, updated_at = now()
    where rule_id = $1 and stop_reason is null returning author_id)"};

constexpr db::statement select_busy_rules{"gifts.select_busy_rules", R"(
    select distinct rule_id from rewards.gift_purchases where bot = $1 and state = 'requested' and rule_id is not null)"};

constexpr db::statement update_low_balance{"gifts.update_low_balance", R"(
    update rewards.gift_rules set low_balance_since = case when $2 then now() end
    where rule_id = $1 and (low_balance_since is not null) <> $2 returning low_balance_since)"};

constexpr db::statement insert_invited{"gifts.insert_invited", R"(
    insert into rewards.gift_invitations (bot, user_id) select $1, unnest($2::uuid[])
    on conflict do nothing returning user_id)"};

constexpr db::statement update_pending_approvals{"gifts.update_pending_approvals", R"(
    update rewards.gift_bots set courses = $2, pending_certificate_gift_prices = $3, pending_new_gift_prices = $4, approval_pending_since = $5
    where bot = $1 and (courses, pending_certificate_gift_prices, pending_new_gift_prices, approval_pending_since) is distinct from ($2, $3, $4, $5))"};

void notify_bot_manager(db::transaction& tx, const bot& app, const base::uuid& user_id,
    const std::string& deduplication_key, std::string_view heading, texts::phrase text,
    const std::string& path, bool is_urgent = false)
{
    text.values["bot"] = app.username;
    events::notification_requested notification(events::sender::school(), user_id,
        "gifts/" + app.name + "/" + deduplication_key, heading, text.text, text.values);
    notification.set_link(path, msg("View gifts"));
    notification.urgent = is_urgent;
    outbox::add(tx, "rewards", notification);
}

void stop_rule(db::transaction& tx, const bot& app, const base::uuid& rule_id, reason_code code)
{
    for (const auto& row : tx.exec(update_stopped, rule_id, code))
        if (const auto author_id = db::get_optional<base::uuid>(row, "author_id"))
            notify_bot_manager(tx, app, *author_id, "stopped/" + base::to_string(base::new_uuid()),
                msg("A gift rule for @{bot} has stopped"), describe_skip_reason({code}),
                "/admin/gifts/rules/" + base::to_string(rule_id), /*is_urgent=*/true);
}

void stop_failing_rules(db::transaction& tx, const bot& app)
{
    for (const auto& outcome : record_purchase_outcomes(tx, app)) {
        if (!outcome.rule_id || !outcome.was_requested || outcome.state == purchase_state::done)
            continue;
        const auto code =
            outcome.state == purchase_state::unknown || outcome.reason == reason_code::unknown
                ? reason_code::unknown
                : db::get_first<reason_code>(tx.exec(select_third_refusal, *outcome.rule_id), "reason");
        if (code)
            stop_rule(tx, app, *outcome.rule_id, *code);
    }
    for (const auto& r : list_rules(tx, app))
        if (!r.requires_approval && !r.stop_reason && !may_spend_stars(tx, r.author_id.value(), app))
            stop_rule(tx, app, r.rule_id, reason_code::not_your_stars);
}

void notify_new_gifts(db::transaction& tx, const bot& app)
{
    for (const auto& gift : record_catalog_changes(tx, app))
        for (const auto& user_id : list_catalog_watchers(tx, app))
            if (may_spend_stars(tx, user_id, app))
                notify_bot_manager(tx, app, user_id, "new/" + gift.gift_id,
                    msg("New Telegram gift available"),
                    {msg("The bot @{bot} can now send {gift} for {stars} ⭐."),
                        {{"gift", gift.emoji}, {"stars", std::to_string(gift.stars)}}},
                    "/admin/gifts?bot=" + app.name);
}

// Warns a rule's author once each time the balance falls below low_balance_gift_count gifts.
void notify_low_balance(db::transaction& tx, const bot& app, const planner_input& planning)
{
    for (const auto& rule : planning.rules) {
        const auto left = spendable_stars(planning.snapshot, planning.spent, rule);
        const auto cheapest = cheapest_matching_gift(rule, planning.snapshot.catalog);
        if (!left || !cheapest || !rule.author_id || rule.stop_reason)
            continue;
        // Pending purchases may be counted twice for a moment, so they neither begin nor end the warning.
        const bool is_low = *left < low_balance_gift_count * cheapest->stars;
        if (planning.spent.pending_stars() > 0 || tx.exec(update_low_balance, rule.rule_id, is_low).empty() ||
            !is_low || !may_spend_stars(tx, *rule.author_id, app))
            continue;
        notify_bot_manager(tx, app, *rule.author_id, "low/" + base::to_iso8601(planning.snapshot.now),
            msg("@{bot} is running low on Stars"),
            {msg("Your gift rule has {allowed} ⭐ left to spend, and a gift costs {needed} ⭐."),
                {{"allowed", std::to_string(*left)}, {"needed", std::to_string(cheapest->stars)}}},
            "/admin/gifts?bot=" + app.name);
    }
}

// Asks students, once per bot, to start the bot so that it can send their gift.
void invite_students_to_bot(
    db::transaction& tx, const bot& app, const std::map<base::uuid, std::int64_t>& course_of_student)
{
    std::vector<base::uuid> students;
    for (const auto& [user_id, course_id] : course_of_student)
        students.push_back(user_id);
    if (students.empty())
        return;
    for (const auto& user_id : db::column<base::uuid>(tx.exec(insert_invited, app.name, students), "user_id"))
    {
        events::notification_requested notification(events::sender::course(course_of_student.at(user_id)),
            user_id, "gifts/" + app.name + "/open", msg("The school would like to send you a gift"),
            msg("You have earned a Telegram gift for completing the course. Link Telegram in your "
                "profile, then open @{bot} and tap “Start”."),
            {{"bot", app.username}});
        notification.set_link("/profile", msg("Go to profile"));
        notification.course_id = course_of_student.at(user_id);
        outbox::add(tx, "rewards", notification);
    }
}

void execute_gift_plan(db::transaction& tx, const bot& app, const planner_input& planning)
{
    const auto in_progress = db::column<base::uuid>(tx.exec(select_busy_rules, app.name), "rule_id");
    std::set<base::uuid> busy(in_progress.begin(), in_progress.end());
    std::map<base::uuid, std::int64_t> students_to_invite;
    std::vector<std::int64_t> pending_certificate_gift_prices, pending_new_gift_prices;
    std::optional<base::time_point> approval_pending_since;
    const dry_run run(planning);
    for (const auto& decision : run.decisions) {
        const auto& rule = run.rules[decision.rule];
        const auto& occasion = planning.occasions[decision.occasion];
        if (decision.skip_reason) {
            if (!rule.requires_approval && decision.skip_reason->code == reason_code::no_chat_with_bot)
                students_to_invite.emplace(occasion.user_id.value(), occasion.courses.at(0));
        }
        else if (rule.requires_approval) {
            (occasion.user_id ? pending_certificate_gift_prices : pending_new_gift_prices)
                .push_back(decision.chosen_gift.value().stars);
            approval_pending_since = std::min(occasion.at, approval_pending_since.value_or(occasion.at));
        }
        else if (busy.insert(rule.rule_id).second)
            request_gift_purchase(tx, app, rule, occasion, decision.chosen_gift.value());
    }
    invite_students_to_bot(tx, app, students_to_invite);
    tx.exec(update_pending_approvals, app.name, app.courses, pending_certificate_gift_prices,
        pending_new_gift_prices, approval_pending_since);
}

} // namespace

void wake_worker(db::transaction& tx)
{
    tx.wake_after_commit(std::string(worker_topic));
}

void process_bot_gifts(db::transaction& tx, const bot& app, std::int64_t max_stars_per_day)
{
    lock_bot(tx, app);
    notify_new_gifts(tx, app);
    // Outcomes are read before the balance. A purchase that completes between the two reads is then counted twice,
    // which is safer than missing it.
    stop_failing_rules(tx, app);
    const auto planning = load_planner_input(tx, app, max_stars_per_day);
    execute_gift_plan(tx, app, planning);
    notify_low_balance(tx, app, planning);
}

} // namespace coursegate::rewards::gifts
