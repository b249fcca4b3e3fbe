#include "clients/star_transactions.hpp"

#include <stdexcept>

namespace coursegate::telegram_bot {

const nlohmann::json& array_in(const nlohmann::json& object, const char* name)
{
    const auto& out = object.at(name);
    if (!out.is_array())
        throw std::invalid_argument(std::string(name) + " is not a list");
    return out;
}

async::task<star_reading<nlohmann::json>> star_transactions(
    telegram_client& telegram, std::string bot, int offset)
{
    const nlohmann::json parameters{{"offset", offset}, {"limit", transactions_in_a_page}};
    return read_from_telegram<nlohmann::json>(telegram, std::move(bot), "getStarTransactions",
        parameters.dump(), [](const nlohmann::json& result) { return array_in(result, "transactions"); });
}

} // namespace coursegate::telegram_bot
