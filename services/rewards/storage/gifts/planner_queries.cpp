#include "storage/gifts/planner_queries.hpp"

#include "storage/gifts/catalog_tracking.hpp"
#include "storage/gifts/rules.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::rewards::gifts {

BOOST_DESCRIBE_STRUCT(bot_snapshot, (), (now, balance, reserve))
BOOST_DESCRIBE_STRUCT(expense, (), (rule_id, person, receiver, gift_id, stars, paid_at))
BOOST_DESCRIBE_STRUCT(
    occasion, (), (id, at, user_id, name, courses, has_started_bot, closed_recipients, failed_at))

namespace {

// The reserve leaves out payments by the bot's owners, who buy from it to top up its balance.
constexpr db::statement select_bot_snapshot{"gifts.select_bot_snapshot", R"(
    select clock_timestamp() as now, (select balance from telegram.v_gift_lists where bot = $1) as balance,
        (select coalesce(sum(p.stars), 0)::bigint from telegram.v_reserved_stars p
         where p.bot = $1 and p.paid_at > now() - interval '30 days' and not exists (
            select from accounts.v_staff_permissions r join accounts.v_students s using (user_id)
            where s.telegram_id = p.telegram_id and r.can_edit @> '{owner}' and (r.course_id is null or r.course_id = any ($2)))) as reserve)"};

// The gifts of an account that was erased or has lost its Stepik ID count for the account in which the person learns
// now.
constexpr db::statement select_expenses{"gifts.select_expenses", R"(
    with successors as materialized (
        select distinct on (other_id) other_id, c.user_id as successor
        from rewards.certificates c,
            unnest(array(select p.other_id from accounts.v_same_person p where p.user_id = c.user_id)) other_id
        where c.issued_at > now() - interval '30 days' and other_id <> c.user_id
            and not exists (select from accounts.v_students s where s.user_id = other_id and s.stepik_user_id is not null)
        order by other_id, c.issued_at desc)
    select coalesce(rule_id, '00000000-0000-0000-0000-000000000000') as rule_id,
        coalesce(successor::text, user_id::text, '') as person,
        coalesce(channel, user_id::text, '') as receiver, gift_id, stars,
        case when state = 'done' then answered_at end as paid_at
    from rewards.gift_purchases left join successors on other_id = coalesce(user_id, erased_user_id)
    where bot = $1 and (state in ('requested', 'unknown')
        or state = 'done' and (rule_id is not null or answered_at > now() - interval '25 hours'))
    order by paid_at)"};

// An occasion is a person and the courses, not a certificate: a correction, a restored certificate or a second template
// makes no further one. A purchase for a deleted account closes the occasion with the same time, so that leaving and
// coming back earns no second gift. The courses are the certificate's, because a template's can change. Passes that a
// course's first sweep found bear the time of that sweep, and may be years old.
constexpr db::statement select_occasions{"gifts.select_occasions", R"(
    with finishers as (
        select distinct on (c.user_id, k.courses) c.certificate_id::text as id, c.earned_at as at, c.user_id, c.name,
            k.courses, c.is_past_graduate
        from rewards.certificates c, lateral (select array(select unnest(c.courses) order by 1) as courses) k
        where c.state = 'issued' and c.issued_at > now() - interval '30 days' and c.courses <@ $2
            and c.earned_at >= least(now() - interval '30 days', (select min(since) from rewards.gift_rules where bot = $1))
            and not exists (select from accounts.v_course_closures x where x.user_id = c.user_id and x.course_id = any (c.courses))
        order by c.user_id, k.courses, c.issued_at, c.certificate_id),
    occasions as (
        select f.id, f.at, f.user_id, coalesce(f.name, trim(concat_ws(' ', n.first_name, n.last_name))) as name, f.courses,
            exists (select from telegram.v_known_chats m where m.bot = $1 and m.telegram_id = s.telegram_id) as has_started_bot,
            null as new_gift_id
        from finishers f join accounts.v_students s using (user_id) join accounts.v_names n using (user_id)
        where not f.is_past_graduate or exists (select from learning.v_lesson_state l
            where l.course_id = any (f.courses) and l.stepik_user_id = s.stepik_user_id and l.passed and not l.backfill)
        union all
        select gift_id, seen_at, null, emoji, '{}', true, gift_id from rewards.gift_catalog_changes
        where bot = $1 and is_new and seen_at > now() - interval '30 days'),
    without_account as materialized (
        select * from rewards.gift_purchases p where p.triggered_at >= (select min(at) from occasions)
            and not exists (select from accounts.v_students s where s.user_id = p.user_id))
    select o.*, coalesce(p.closed_recipients, '{}') as closed_recipients, p.failed_at
    from occasions o, lateral (
        select array_agg(coalesce(p.channel, '')) filter (
                where p.blocks_repeat_gift or p.state in ('requested', 'unknown', 'done')) as closed_recipients,
            max(p.answered_at) filter (where p.state in ('refused', 'not_completed')) as failed_at
        from (select * from rewards.gift_purchases where coalesce(user_id, erased_user_id) = any (array(
                select other_id from accounts.v_same_person where user_id = o.user_id))
            union all select * from without_account where triggered_at = o.at) p
        where p.courses = o.courses and p.new_gift_id is not distinct from o.new_gift_id) p)",
    db::keep_custom_plan};

} // namespace

planner_input load_planner_input(db::transaction& tx, const bot& app, std::int64_t max_stars_per_day)
{
    planner_input out;
    out.snapshot = db::read<bot_snapshot>(tx.exec(select_bot_snapshot, app.name, app.courses)[0]);
    out.snapshot.catalog = load_catalog(tx, app);
    out.snapshot.max_stars_per_day = max_stars_per_day;
    for (const auto& row : tx.exec(select_expenses, app.name))
        out.spent.add_expense(db::read<expense>(row));
    out.rules = list_rules(tx, app);
    out.occasions = db::read_all<occasion>(tx.exec(select_occasions, app.name, app.courses));
    return out;
}

backtest backtest_rule(db::transaction& tx, const bot& app, const planner_input& planning, const rule& rule)
{
    auto history = list_catalog_changes(tx, app, std::nullopt, std::nullopt);
    std::ranges::reverse(history);
    return run_backtest(
        rule, planning.occasions, history, planning.snapshot.max_stars_per_day, planning.snapshot.now);
}

} // namespace coursegate::rewards::gifts
