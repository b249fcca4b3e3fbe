#include "storage/operations/offline_daemons.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_offline_daemons{"accounts.select_offline_daemons", R"(
    select service from unnest($1::text[]) as service
    where (service <> 'telegram-bot' or exists (select from telegram.v_bots)
      or exists (select from telegram.v_mail_setup where has_server))
    except select application_name from pg_stat_activity where datname = current_database() order by 1)"};

constexpr db::statement select_working_processes{"accounts.select_working_processes",
    "select distinct process from accounts.v_heartbeats where is_current"};

// `offset 0` keeps the planner from hashing all Telegram users instead of looking one up (decision 109).
constexpr db::statement select_reachable_operator{"accounts.select_reachable_operator", R"(
    select from accounts.v_staff_permissions r join accounts.v_notification_settings n using (user_id)
    where r.course_id is null and r.can_repair @> '{owner}'
      and (n.by_email and n.email <> '' and exists (select from telegram.v_mail_setup where has_server)
        or n.by_telegram and exists (select from telegram.v_reachable_users t where t.telegram_id = n.telegram_id offset 0))
    limit 1)"};

constexpr db::statement select_missing_mail_server{
    "telegram.select_missing_mail_server", "select from telegram.v_mail_setup where not has_server"};

} // namespace

bool is_mail_server_missing(db::transaction& tx)
{
    return !tx.exec(select_missing_mail_server).empty();
}

bool can_alert_an_operator(db::transaction& tx)
{
    return !tx.exec(select_reachable_operator).empty();
}

std::vector<std::string> list_working_processes(db::transaction& tx)
{
    return db::column<std::string>(tx.exec(select_working_processes), "process");
}

std::vector<std::string> list_offline_daemons(db::transaction& tx)
{
    std::vector<std::string> services;
    for (const auto& s : slices::enabled_slices())
        services.push_back(s.service);
    return db::column<std::string>(tx.exec(select_offline_daemons, services), "service");
}

} // namespace coursegate::web_gateway
