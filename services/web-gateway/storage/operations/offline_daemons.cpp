#include "storage/operations/offline_daemons.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_offline_daemons{"accounts.select_offline_daemons", R"(
    select service from unnest($1::text[]) as service
    where (service <> 'telegram-bot' or exists (select from telegram.v_bots))
    except select application_name from pg_stat_activity where datname = current_database() order by 1)"};

constexpr db::statement select_missing_mail_server{
    "telegram.select_missing_mail_server", "select from telegram.v_mail_setup where not has_server"};

} // namespace

bool is_mail_server_missing(db::transaction& tx)
{
    return !tx.exec(select_missing_mail_server).empty();
}

std::vector<std::string> list_offline_daemons(db::transaction& tx)
{
    std::vector<std::string> services;
    for (const auto& s : slices::enabled_slices())
        services.push_back(s.service);
    return db::column<std::string>(tx.exec(select_offline_daemons, services), "service");
}

} // namespace coursegate::web_gateway
