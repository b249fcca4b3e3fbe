#include "storage/operations/bot_username.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_bot_username{
    "telegram.select_bot_username", "select username from telegram.v_bots where name = 'main'"};

} // namespace

std::string load_bot_username(db::transaction& tx)
{
    const auto rows = tx.exec(select_bot_username);
    return rows.empty() ? "" : db::get<std::string>(rows[0], "username");
}

} // namespace coursegate::web_gateway
