// The gifts that a bot can buy, and buying one.
#include "handlers/telegram/methods.hpp"

#include "domain/telegram/api_error.hpp"
#include "handlers/telegram/input_object_parsing.hpp"
#include "handlers/telegram/object_json.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

json available_gifts(world& state, telegram::bot& caller, const telegram_arguments&)
{
    const telegram_json renderer(state.messenger);
    auto out = json::array();
    for (const auto& g : state.messenger.gifts)
        if (g.is_listed_for(caller.id))
            out.push_back(renderer.gift_json(g, caller.id));
    return {{"gifts", out}};
}

json send_gift(world& state, telegram::bot& caller, const telegram_arguments& input)
{
    telegram::bought_gift order;
    order.receiver = input.integer("user_id", 0, 0, (1LL << 52) - 1);
    if (const auto name = input.text("chat_id"); !name.empty()) { // it wins over user_id
        const auto* const channel = state.messenger.find_group(name);
        if (channel == nullptr || channel->kind != telegram::chat_kind::channel)
            throw telegram::bad_request("chat not found");
        order.receiver = channel->id;
    }
    order.pays_for_upgrade = input.flag("pay_for_upgrade");
    order.text =
        read_formatted_text(input, "text", "text_entities", state.settings.telegram_local, "text_parse_mode");
    state.messenger.send_gift(caller, input.text("gift_id"), std::move(order));
    return true;
}

} // namespace

const bot_methods& gift_methods()
{
    static const bot_methods all{{"getavailablegifts", available_gifts}, {"sendgift", send_gift}};
    return all;
}

} // namespace coursegate::sandbox
