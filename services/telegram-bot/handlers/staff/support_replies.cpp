// Answers a student's question from the notification about it. The gateway checks the permissions.
#include "handlers/conversation/support_messages.hpp"
#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

// As many of the newest messages as fit into one of Telegram.
std::string conversation_html(const update_context& update, const nlohmann::json& question)
{
    std::string out;
    const auto& all = question.at("messages");
    for (auto entry = all.rbegin(); entry != all.rend(); ++entry) {
        const auto text = entry->value("text", "");
        if (!out.empty() && count_characters(out) + count_characters(text) > max_message_length / 2)
            return "…\n\n" + out;
        const auto writer = entry->value("is_answer", false) ? update.tr.text(say("Your answer"))
                                                             : question.value("asker", "");
        out = bold_title_html(writer) + "\n" + escape_html(text) + "\n\n" + out;
    }
    return out;
}

} // namespace

async::task<response> begin_support_reply(bot_context& ctx, const update_context& update)
{
    if (auto no = check_staff_access(ctx, update, site::right::students))
        co_return response(std::move(*no));
    const auto id = base::to_string(callback_args(update.update.data).uuid_at(1).value_or(base::uuid{}));
    gateway_call call;
    call.path = "/v1/questions/" + id;
    call.actor_id = update.account->user_id;
    const auto found = co_await ctx.gateway.call(std::move(call));
    if (!found.is_ok())
        co_return response(support_error_message(update.tr, found));
    message reply{conversation_html(update, found.body) +
                  translate_html(update.tr, say("Send your reply as a single message."))};
    reply.rows.push_back({callback_button(update.tr.text(say("Cancel")), "staff_never")});
    response out(std::move(reply));
    const nlohmann::json known{{"id", id}, {"seen", found.body.at("messages").size()}};
    await_input(out, update, "reply.text", known.dump());
    co_return out;
}

// After a crash before the update is stored, the answer is sent again with the same idempotency key.
async::task<response> send_support_reply(bot_context& ctx, const update_context& update)
{
    if (auto no = check_staff_access(ctx, update, site::right::students))
        co_return response(std::move(*no));
    const auto known = nlohmann::json::parse(update.prompt->data);
    const auto id = known.value("id", "");
    gateway_call call;
    call.method = "POST";
    call.path = "/v1/questions/" + id + "/answers";
    call.body = {{"text", update.update.text}, {"read_message_count", known.at("seen")}};
    call.actor_id = update.account->user_id;
    call.key = update.idempotency_key();
    const auto sent = co_await ctx.gateway.call(std::move(call));
    auto confirmation = sent.is_ok() ? message{translate_html(update.tr, say("Reply sent."))}
                                     : support_error_message(update.tr, sent);
    if (sent.is_ok() && !sent.body.at("waiting_since").is_null()) {
        confirmation.html +=
            " " + translate_html(update.tr, say("A new message arrived while you were typing."));
        confirmation.rows.push_back({callback_button(
            update.tr.text(say("Reply here")), "reply_" + encode_short_uuid(base::parse_uuid(id).value()))});
    }
    response out(std::move(confirmation));
    if (sent.status != 400)
        clear_prompt(out, update);
    co_return out;
}

} // namespace coursegate::telegram_bot
