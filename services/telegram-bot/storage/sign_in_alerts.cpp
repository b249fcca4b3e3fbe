#include "storage/sign_in_alerts.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(sign_in_alert, (), (key, telegram_id, language))
BOOST_DESCRIBE_STRUCT(recent_link, (), (telegram_id, first_name, linked_at))

namespace {

constexpr db::statement select_unsent_security_alerts{"telegram.select_unsent_security_alerts", R"(
    select 'sign_in_methods/' || n.notification_id as key, n.telegram_id, n.language, n.changes::text as changes
    from accounts.v_security_alerts n
    where not exists (select from messages m where m.bot = any ($1) and m.key = 'sign_in_methods/' || n.notification_id)
    order by n.notified_at limit 100)"};

constexpr db::statement select_new_link{"telegram.select_new_link",
    "select telegram_id, first_name, linked_at from accounts.v_new_telegram_links where user_id = $1"};

} // namespace

const db::due_condition sign_in_alert_exists{
    std::chrono::seconds(5), "exists (select from accounts.v_security_alerts)"};

std::optional<recent_link> find_recent_account_link(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_new_link, user_id);
    return rows.empty() ? std::nullopt : std::optional(db::read<recent_link>(rows[0]));
}

std::vector<sign_in_alert> list_pending_sign_in_alerts(
    db::transaction& tx, const std::vector<std::string>& bots)
{
    std::vector<sign_in_alert> out;
    for (const auto& r : tx.exec(select_unsent_security_alerts, bots)) {
        auto alert = db::read<sign_in_alert>(r);
        for (const auto& change : nlohmann::json::parse(db::get<std::string>(r, "changes"))) {
            sign_in_alert::change parsed;
            parsed.text = change.at("text").get<std::string>();
            for (const auto& [name, value] : change.at("with").items())
                parsed.values.emplace_back(name, value.get<std::string>());
            alert.changes.push_back(std::move(parsed));
        }
        out.push_back(std::move(alert));
    }
    return out;
}

} // namespace coursegate::telegram_bot
