// Answers a student's question from the notification about it. The gateway checks the permissions.
#include "handlers/conversation/support_messages.hpp"
#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

// The conversation's newest messages, as many as fit into half of a Telegram message.
std::string conversation_html(const update_context& update, const nlohmann::json& question)
{
    std::string out;
    const auto& messages = question.at("messages");
    for (auto entry = messages.rbegin(); entry != messages.rend(); ++entry) {
        const auto text = entry->value("text", "");
        if (!out.empty() && count_characters(out) + count_characters(text) > max_message_length / 2)
            return "…\n\n" + out;
        const auto writer = entry->value("is_answer", false) ? update.tr.text(msg("Your answer"))
                                                             : question.value("asker", "");
        out = bold_title_html(writer) + "\n" + escape_html(text) + "\n\n" + out;
    }
    return out;
}

} // namespace

async::task<response> begin_support_reply(bot_context& ctx, const update_context& update)
{
    if (auto rejection = check_staff_access(ctx, update, site::right::students))
        co_return response(std::move(*rejection));
    const auto id = base::to_string(callback_args(update.update.data).uuid_at(1).value_or(base::uuid{}));
    gateway_call call;
    call.path = "/v1/questions/" + id;
    call.actor_id = update.account->user_id;
    const auto api_response = co_await ctx.gateway.call(std::move(call));
    if (!api_response.is_ok())
        co_return response(support_error_message(update.tr, api_response));
    message reply{conversation_html(update, api_response.body) +
                  translate_html(update.tr, msg("Send your reply as a single message."))};
    reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
    response out(std::move(reply));
    const nlohmann::json prompt_data{{"id", id}, {"seen", api_response.body.at("messages").size()}};
    await_input(out, update, "reply.text", prompt_data.dump());
    co_return out;
}

// After a crash before the update is stored, the answer is sent again with the same idempotency key.
async::task<response> send_support_reply(bot_context& ctx, const update_context& update)
{
    if (auto rejection = check_staff_access(ctx, update, site::right::students))
        co_return response(std::move(*rejection));
    const auto prompt_data = nlohmann::json::parse(update.prompt->data);
    const auto id = prompt_data.value("id", "");
    gateway_call call;
    call.method = "POST";
    call.path = "/v1/questions/" + id + "/answers";
    call.body = {{"text", update.update.text}, {"read_message_count", prompt_data.at("seen")}};
    call.actor_id = update.account->user_id;
    call.key = update.idempotency_key();
    const auto sent = co_await ctx.gateway.call(std::move(call));
    auto confirmation = sent.is_ok() ? message{translate_html(update.tr, msg("Reply sent."))}
                                     : support_error_message(update.tr, sent);
    if (sent.is_ok() && !sent.body.at("waiting_since").is_null()) {
        confirmation.html +=
            " " + translate_html(update.tr, msg("A new message arrived while you were typing."));
        confirmation.rows.push_back({callback_button(
            update.tr.text(msg("Reply here")), "reply_" + encode_short_uuid(base::parse_uuid(id).value()))});
    }
    response out(std::move(confirmation));
    if (sent.status != 400)
        clear_prompt(out, update);
    co_return out;
}

} // namespace coursegate::telegram_bot
