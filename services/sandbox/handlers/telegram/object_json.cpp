#include "handlers/telegram/object_json.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/images/sticker_drawing.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::int64_t unix_time(base::time_point time)
{
    return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

void add_name_fields(json& out, const telegram::account& account)
{
    out["first_name"] = account.first_name;
    if (!account.last_name.empty())
        out["last_name"] = account.last_name;
    if (!account.username.empty())
        out["username"] = account.username;
}

json file_json(const telegram::file& file)
{
    return {{"file_id", file.id}, {"file_unique_id", file.unique_id}, {"file_size", file.bytes.size()}};
}

json payment_receipt_json(const telegram::receipt& receipt)
{
    json out{{"currency", "XTR"}, {"total_amount", receipt.invoice->stars},
        {"invoice_payload", receipt.invoice->payload}, {"telegram_payment_charge_id", receipt.charge}};
    if (!receipt.is_refund)
        out["provider_payment_charge_id"] = "";
    if (!receipt.is_refund && receipt.invoice->is_subscription) {
        out["subscription_expiration_date"] = unix_time(receipt.expires_at);
        out["is_recurring"] = true;
        if (!receipt.is_renewal)
            out["is_first_recurring"] = true;
    }
    return out;
}

} // namespace

json telegram_json::user_json(std::int64_t id) const
{
    const auto* const account = messenger_.find_account(id);
    json out{{"id", id}, {"is_bot", account != nullptr && account->is_bot}, {"first_name", ""}};
    if (account == nullptr)
        return out;
    add_name_fields(out, *account);
    if (!account->language.empty())
        out["language_code"] = account->language;
    return out;
}

json telegram_json::chat_json(std::int64_t id) const
{
    json out{{"id", id}};
    if (id > 0) {
        if (const auto* const a = messenger_.find_account(id))
            add_name_fields(out, *a);
        out["type"] = "private";
        return out;
    }
    const auto* const group = messenger_.find_group(id);
    out["title"] = group->title;
    if (!group->username.empty())
        out["username"] = group->username;
    out["type"] = to_string(group->kind);
    return out;
}

json telegram_json::member_json(
    std::int64_t in_chat, std::int64_t user_id, const telegram::member& member) const
{
    json out{{"user", user_json(user_id)}, {"status", base::name_of(member.status)}};
    if (member.status == telegram::member_status::kicked)
        out["until_date"] = member.until ? unix_time(*member.until) : 0;
    if (member.is_administrator())
        out["is_anonymous"] = false;
    if (member.status != telegram::member_status::administrator)
        return out;
    out["can_be_edited"] = false;
    out["can_manage_chat"] = true;
    for (const auto* unused : {"can_post_stories", "can_edit_stories", "can_delete_stories"})
        out[unused] = false;
    const bool is_channel = messenger_.find_group(in_chat)->kind == telegram::chat_kind::channel;
    for (const auto right : telegram::all_rights)
        if (is_channel || (right != "post_messages" && right != "edit_messages"))
            out["can_" + std::string(right)] = member.has_right(right);
    return out;
}

json telegram_json::invite_link_json(const telegram::invite_link& link, std::int64_t viewer) const
{
    constexpr std::size_t hidden = 8; // half of the secret
    json out{{"invite_link",
                 viewer == link.creator ? link.url : link.url.substr(0, link.url.size() - hidden) + "..."},
        {"creator", user_json(link.creator)}, {"creates_join_request", link.creates_join_request},
        {"is_primary", false}, {"is_revoked", link.is_revoked}};
    if (!link.name.empty())
        out["name"] = link.name;
    if (link.expires_at)
        out["expire_date"] = unix_time(*link.expires_at);
    if (link.member_limit > 0)
        out["member_limit"] = link.member_limit;
    return out;
}

json telegram_json::message_json(
    const telegram::message& message, const telegram::bot& for_bot, bool with_reply) const
{
    json out{{"message_id", message.id},
        {message.is_channel_post ? "sender_chat" : "from",
            message.is_channel_post ? chat_json(message.chat) : user_json(message.from)},
        {"chat", chat_json(message.chat)}, {"date", unix_time(message.at)}};
    if (message.edited_at)
        out["edit_date"] = unix_time(*message.edited_at);
    if (with_reply && message.reply_to != 0) {
        auto* const chat = message.chat > 0 ? messenger_.find_chat(message.chat, for_bot)
                                            : messenger_.find_group(message.chat);
        if (const auto* const original = chat->find_message(message.reply_to))
            out["reply_to_message"] = message_json(*original, for_bot, false);
    }
    if (message.file && message.file->is_photo()) {
        auto size = file_json(*message.file);
        size["width"] = message.file->width;
        size["height"] = message.file->height;
        out["photo"] = json::array({size});
    }
    else if (message.file) {
        out["document"] = {{"file_name", message.file->name}, {"mime_type", message.file->type}};
        out["document"].update(file_json(*message.file));
    }
    if (!message.text.plain.empty()) {
        out[message.file ? "caption" : "text"] = message.text.plain;
        if (!message.text.entities.empty())
            out[message.file ? "caption_entities" : "entities"] = entities_json(message.text.entities);
    }
    if (!message.preview.url.empty())
        out["link_preview_options"] = {{"url", message.preview.url},
            {"prefer_large_media", message.preview.is_large},
            {"show_above_text", message.preview.is_above_text}};
    if (!message.rich_message.empty())
        out["rich_message"] = json::parse(message.rich_message);
    if (!message.checklist.empty())
        out["checklist"] = json::parse(message.checklist);
    if (message.contact) {
        out["contact"] = {
            {"phone_number", message.contact->phone}, {"first_name", message.contact->first_name}};
        if (!message.contact->last_name.empty())
            out["contact"]["last_name"] = message.contact->last_name;
        out["contact"]["user_id"] = message.contact->user;
    }
    if (message.invoice)
        out["invoice"] = {{"title", message.invoice->title}, {"description", message.invoice->description},
            {"start_parameter", ""}, {"currency", "XTR"}, {"total_amount", message.invoice->stars}};
    if (message.receipt)
        out[message.receipt->is_refund ? "refunded_payment" : "successful_payment"] =
            payment_receipt_json(*message.receipt);
    if (message.gift)
        out["gift"] = {{"gift", gift_json(message.gift->gift, for_bot.id)},
            {"text", message.gift->text.plain}, {"entities", entities_json(message.gift->text.entities)}};
    if (message.new_member != 0)
        out["new_chat_members"] = json::array({user_json(message.new_member)});
    if (!message.new_title.empty())
        out["new_chat_title"] = message.new_title;
    if (message.migrate_to != 0)
        out["migrate_to_chat_id"] = message.migrate_to;
    if (message.migrate_from != 0)
        out["migrate_from_chat_id"] = message.migrate_from;
    if (!message.buttons.empty())
        out["reply_markup"] = {{"inline_keyboard", inline_keyboard_json(message.buttons)}};
    return out;
}

json telegram_json::update_json(const telegram::update& update, const telegram::bot& for_bot) const
{
    json content;
    if (const auto* const m = std::get_if<telegram::message>(&update.payload))
        content = message_json(*m, for_bot);
    else if (const auto* const p = std::get_if<telegram::callback_query>(&update.payload))
        content = {{"id", p->id}, {"from", user_json(p->from)},
            {"message", message_json(p->button_message, for_bot)}, {"chat_instance", p->chat_instance},
            {"data", p->data}};
    else if (const auto* const c = std::get_if<telegram::pre_checkout_query>(&update.payload))
        content = {{"id", c->id}, {"from", user_json(c->from)}, {"currency", "XTR"},
            {"total_amount", c->invoice->stars}, {"invoice_payload", c->invoice->payload}};
    else if (const auto* const changed = std::get_if<telegram::subscription_update>(&update.payload))
        content = {{"user", user_json(changed->from)}, {"invoice_payload", changed->payload},
            {"state", base::name_of(changed->state)}};
    else if (const auto* const r = std::get_if<telegram::join_request>(&update.payload))
        content = {{"chat", chat_json(r->chat)}, {"from", user_json(r->from)}, {"user_chat_id", r->from},
            {"date", unix_time(r->at)}, {"invite_link", invite_link_json(r->link, for_bot.id)}};
    else {
        const auto& change = std::get<telegram::member_update>(update.payload);
        content = {{"chat", chat_json(change.chat)}, {"from", user_json(change.from)},
            {"date", unix_time(change.at)},
            {"old_chat_member", member_json(change.chat, change.user, change.old_member)},
            {"new_chat_member", member_json(change.chat, change.user, change.new_member)}};
        if (change.link)
            content["invite_link"] = invite_link_json(*change.link, for_bot.id);
    }
    return {{"update_id", update.id}, {std::string(update.type()), std::move(content)}};
}

json telegram_json::gift_json(const telegram::gift& gift, std::int64_t for_bot) const
{
    const auto& drawn = sticker_of(gift.emoji);
    telegram::file still, moving;
    still.type = "image/png";
    still.bytes = drawn.thumbnail;
    still.width = still.height = drawn_sticker::thumbnail_side;
    moving.name = moving.path = gift.animation_path;
    moving.bytes = gift.animation.empty() ? drawn.animation : gift.animation;
    auto thumbnail = file_json(*messenger_.store_file(std::move(still)));
    thumbnail.update({{"width", drawn_sticker::thumbnail_side}, {"height", drawn_sticker::thumbnail_side}});
    json sticker{{"width", drawn_sticker::animation_side}, {"height", drawn_sticker::animation_side},
        {"emoji", gift.emoji}, {"is_animated", true}, {"is_video", false}, {"type", "custom_emoji"},
        {"thumbnail", thumbnail}};
    sticker.update(file_json(*messenger_.store_file(std::move(moving))));

    json out{{"id", gift.id}, {"sticker", sticker}, {"star_count", gift.stars}};
    const auto add_positive = [&](const char* name, std::int64_t value) {
        if (value > 0)
            out[name] = value;
    };
    add_positive("upgrade_star_count", gift.upgrade_stars);
    add_positive("remaining_count", gift.remaining);
    add_positive("total_count", gift.total);
    add_positive("personal_remaining_count", gift.remaining_for(for_bot));
    add_positive("personal_total_count", gift.per_user_limit);
    return out;
}

json telegram_json::transaction_json(
    const telegram::star_transaction& transaction, const telegram::bot& for_bot) const
{
    if (transaction.gift) {
        auto receiver = transaction.person < 0
                            ? json{{"type", "chat"}, {"chat", chat_json(transaction.person)}}
                            : json{{"transaction_type", "gift_purchase"}, {"type", "user"},
                                  {"user", user_json(transaction.person)}};
        receiver["gift"] = gift_json(transaction.gift->gift, for_bot.id);
        return {{"id", transaction.gift->transaction}, {"date", unix_time(transaction.at)},
            {"receiver", receiver}, {"amount", transaction.gift->stars()}};
    }
    const auto& invoice = *transaction.receipt.invoice;
    return {{"id", transaction.receipt.charge}, {"amount", invoice.stars},
        {"date", unix_time(transaction.at)},
        {transaction.receipt.is_refund ? "receiver" : "source",
            {{"type", "user"}, {"transaction_type", "invoice_payment"},
                {"user", user_json(transaction.person)}, {"invoice_payload", invoice.payload}}}};
}

json telegram_json::entities_json(const std::vector<telegram::entity>& list) const
{
    auto out = json::array();
    for (const auto& entity : list) {
        json item{{"offset", entity.offset}, {"length", entity.length}, {"type", entity.type}};
        if (entity.type == "text_link")
            item["url"] = entity.argument;
        else if (entity.type == "pre" && !entity.argument.empty())
            item["language"] = entity.argument;
        else if (entity.type == "custom_emoji")
            item["custom_emoji_id"] = entity.argument;
        else if (entity.type == "text_mention")
            item["user"] = user_json(to_integer(entity.argument).value_or(0));
        else if (entity.type == "date_time") {
            item["unix_time"] = to_integer(entity.argument).value_or(0);
            item["date_time_format"] = entity.format;
        }
        out.push_back(std::move(item));
    }
    return out;
}

json telegram_json::inline_keyboard_json(const telegram::inline_keyboard& rows)
{
    auto out = json::array();
    for (const auto& row : rows) {
        auto line = json::array();
        for (const auto& button : row) {
            json item{{"text", button.text}};
            if (!button.style.empty())
                item["style"] = button.style;
            if (button.action == "pay")
                item["pay"] = true;
            else if (button.action == "web_app")
                item["web_app"] = {{"url", button.value}};
            else if (button.action == "copy_text")
                item["copy_text"] = {{"text", button.value}};
            else
                // A login_url button is shown as a plain url button.
                item[button.action == "login_url" ? "url" : button.action] = button.value;
            line.push_back(std::move(item));
        }
        out.push_back(std::move(line));
    }
    return out;
}

json telegram_json::menu_button_json(const telegram::menu_button& button)
{
    json out{{"type", button.type}};
    if (button.type == "web_app") {
        out["text"] = button.text;
        out["web_app"] = {{"url", button.url}};
    }
    return out;
}

} // namespace coursegate::sandbox
