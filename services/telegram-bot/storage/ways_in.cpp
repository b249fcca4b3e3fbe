#include "storage/ways_in.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(way_in_notice, (), (key, telegram_id, language))
BOOST_DESCRIBE_STRUCT(new_link, (), (telegram_id, first_name, linked_at))

namespace {

constexpr db::statement select_untold{"telegram.untold_ways_in", R"(
    select 'ways_in/' || n.notice_id as key, n.telegram_id, n.language, n.changes::text as changes
    from accounts.v_way_in_notices n
    where not exists (select from messages m where m.bot = any ($1) and m.key = 'ways_in/' || n.notice_id)
    order by n.told_at limit 100)"};

constexpr db::statement select_new_link{"telegram.find_new_link",
    "select telegram_id, first_name, linked_at from accounts.v_new_telegram_links where user_id = $1"};

} // namespace

std::optional<new_link> find_new_link(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_new_link, user_id);
    return rows.empty() ? std::nullopt : std::optional(db::read<new_link>(rows[0]));
}

std::vector<way_in_notice> untold_ways_in(db::transaction& tx, const std::vector<std::string>& bots)
{
    std::vector<way_in_notice> out;
    for (const auto& r : tx.exec(select_untold, bots)) {
        auto n = db::read<way_in_notice>(r);
        for (const auto& change : nlohmann::json::parse(db::get<std::string>(r, "changes"))) {
            way_in_notice::change c;
            c.text = change.at("text").get<std::string>();
            for (const auto& [name, value] : change.at("with").items())
                c.with.emplace_back(name, value.get<std::string>());
            n.changes.push_back(std::move(c));
        }
        out.push_back(std::move(n));
    }
    return out;
}

} // namespace coursegate::telegram_bot
