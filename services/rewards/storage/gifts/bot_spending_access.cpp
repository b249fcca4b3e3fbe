#include "storage/gifts/bot_spending_access.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/role.hpp"

#include <algorithm>
#include <set>

namespace coursegate::rewards::gifts {

BOOST_DESCRIBE_STRUCT(bot, (), (name, username, courses))

namespace {

// A bot without a list of courses serves all courses. Bots that have not reported for 25 minutes come last.
constexpr db::statement select_bots{"gifts.select_bots", R"(
    select b.name, coalesce(nullif(b.username, ''), b.name) as username,
        coalesce(nullif(b.courses, '{}'), array(select course_id from catalog.v_course_titles order by 1)) as courses
    from telegram.v_bots b
    order by b.last_configured_at < now() - interval '25 minutes', b.courses = '{}', b.name)"};

constexpr db::statement select_spender_roles{
    "gifts.select_spender_roles", "select role, course_id from accounts.v_roles where user_id = $1"};

constexpr db::statement insert_bot{
    "gifts.insert_bot", "insert into rewards.gift_bots (bot) values ($1) on conflict do nothing"};

constexpr db::statement select_bot_locked{
    "gifts.select_bot_locked", "select from rewards.gift_bots where bot = $1 for no key update"};

} // namespace

bool may_spend_stars(const site::staff_rights& rights, const bot& app)
{
    const auto is_own = [&rights](std::int64_t course_id) { return rights.can_edit(course_id); };
    return rights.changes_all || (!app.courses.empty() && std::ranges::all_of(app.courses, is_own));
}

bool may_spend_stars(db::transaction& tx, const base::uuid& user_id, const bot& app)
{
    std::set<std::string> roles;
    std::set<std::int64_t> authors_of;
    for (const auto& row : tx.exec(select_spender_roles, user_id)) {
        const auto& role = *roles.insert(db::get<std::string>(row, "role")).first;
        if (role == site::role::author)
            authors_of.insert(db::get<std::int64_t>(row, "course_id"));
    }
    return may_spend_stars(site::rights_of(roles, authors_of), app);
}

std::vector<bot> list_bots(db::transaction& tx)
{
    return db::read_all<bot>(tx.exec(select_bots));
}

std::vector<bot> list_own_bots(db::transaction& tx, const site::staff_rights& rights)
{
    auto out = list_bots(tx);
    std::erase_if(out, [&rights](const bot& app) { return !may_spend_stars(rights, app); });
    return out;
}

bot load_own_bot(
    db::transaction& tx, const site::staff_rights& rights, const std::optional<std::string>& name)
{
    for (const auto& b : list_own_bots(tx, rights))
        if (name.value_or(b.name) == b.name)
            return b;
    throw site::not_found("Bot not found, or you do not have permission to spend its Stars.", "bot");
}

void lock_bot(db::transaction& tx, const bot& app)
{
    if (!tx.exec(select_bot_locked, app.name).empty())
        return;
    tx.exec(insert_bot, app.name);
    tx.exec(select_bot_locked, app.name);
}

std::string bot_audit_target(const bot& app)
{
    return (app.courses.size() == 1 ? "course/" + std::to_string(app.courses[0]) + "/" : "") + "gifts/" +
           app.name;
}

} // namespace coursegate::rewards::gifts
