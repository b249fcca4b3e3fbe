#include "handlers/telegram/object_json.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/images/sticker_drawing.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::int64_t unix_time(base::time_point t)
{
    return std::chrono::duration_cast<std::chrono::seconds>(t.time_since_epoch()).count();
}

void add_name_fields(json& out, const telegram::account& a)
{
    out["first_name"] = a.first_name;
    if (!a.last_name.empty())
        out["last_name"] = a.last_name;
    if (!a.username.empty())
        out["username"] = a.username;
}

json file_json(const telegram::file& f)
{
    return {{"file_id", f.id}, {"file_unique_id", f.unique_id}, {"file_size", f.bytes.size()}};
}

json payment_receipt_json(const telegram::receipt& r)
{
    json out{{"currency", "XTR"}, {"total_amount", r.of->stars}, {"invoice_payload", r.of->payload},
        {"telegram_payment_charge_id", r.charge}};
    if (!r.is_refund)
        out["provider_payment_charge_id"] = "";
    if (!r.is_refund && r.of->is_subscription) {
        out["subscription_expiration_date"] = unix_time(r.expires_at);
        out["is_recurring"] = true;
        if (!r.is_renewal)
            out["is_first_recurring"] = true;
    }
    return out;
}

} // namespace

json telegram_json::user_json(std::int64_t id) const
{
    const auto* const a = messenger_.find_account(id);
    json out{{"id", id}, {"is_bot", a != nullptr && a->is_bot}, {"first_name", ""}};
    if (a == nullptr)
        return out;
    add_name_fields(out, *a);
    if (!a->language.empty())
        out["language_code"] = a->language;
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

json telegram_json::member_json(std::int64_t in_chat, std::int64_t who, const telegram::member& m) const
{
    json out{{"user", user_json(who)}, {"status", base::name_of(m.status)}};
    if (m.status == telegram::member_status::kicked)
        out["until_date"] = m.until ? unix_time(*m.until) : 0;
    if (m.is_administrator())
        out["is_anonymous"] = false;
    if (m.status != telegram::member_status::administrator)
        return out;
    out["can_be_edited"] = false;
    out["can_manage_chat"] = true;
    for (const auto* unused : {"can_post_stories", "can_edit_stories", "can_delete_stories"})
        out[unused] = false;
    const bool is_channel = messenger_.find_group(in_chat)->kind == telegram::chat_kind::channel;
    for (const auto right : telegram::all_rights)
        if (is_channel || (right != "post_messages" && right != "edit_messages"))
            out["can_" + std::string(right)] = m.has_right(right);
    return out;
}

json telegram_json::invite_link_json(const telegram::invite_link& l, std::int64_t reader) const
{
    constexpr std::size_t hidden = 8; // half of the secret
    json out{{"invite_link", reader == l.creator ? l.url : l.url.substr(0, l.url.size() - hidden) + "..."},
        {"creator", user_json(l.creator)}, {"creates_join_request", l.creates_join_request},
        {"is_primary", false}, {"is_revoked", l.is_revoked}};
    if (!l.name.empty())
        out["name"] = l.name;
    if (l.expires_at)
        out["expire_date"] = unix_time(*l.expires_at);
    if (l.member_limit > 0)
        out["member_limit"] = l.member_limit;
    return out;
}

json telegram_json::message_json(
    const telegram::message& m, const telegram::bot& for_bot, bool with_reply) const
{
    json out{{"message_id", m.id},
        {m.is_channel_post ? "sender_chat" : "from",
            m.is_channel_post ? chat_json(m.chat) : user_json(m.from)},
        {"chat", chat_json(m.chat)}, {"date", unix_time(m.at)}};
    if (m.edited_at)
        out["edit_date"] = unix_time(*m.edited_at);
    if (with_reply && m.reply_to != 0) {
        auto* const in = m.chat > 0 ? messenger_.find_chat(m.chat, for_bot) : messenger_.find_group(m.chat);
        if (const auto* const original = in->find_message(m.reply_to))
            out["reply_to_message"] = message_json(*original, for_bot, false);
    }
    if (m.file && m.file->is_photo()) {
        auto size = file_json(*m.file);
        size["width"] = m.file->width;
        size["height"] = m.file->height;
        out["photo"] = json::array({size});
    }
    else if (m.file) {
        out["document"] = {{"file_name", m.file->name}, {"mime_type", m.file->type}};
        out["document"].update(file_json(*m.file));
    }
    if (!m.text.plain.empty()) {
        out[m.file ? "caption" : "text"] = m.text.plain;
        if (!m.text.entities.empty())
            out[m.file ? "caption_entities" : "entities"] = entities_json(m.text.entities);
    }
    if (!m.preview.url.empty())
        out["link_preview_options"] = {{"url", m.preview.url}, {"prefer_large_media", m.preview.is_large},
            {"show_above_text", m.preview.is_above_text}};
    if (m.contact) {
        out["contact"] = {{"phone_number", m.contact->phone}, {"first_name", m.contact->first_name}};
        if (!m.contact->last_name.empty())
            out["contact"]["last_name"] = m.contact->last_name;
        out["contact"]["user_id"] = m.contact->user;
    }
    if (m.invoice)
        out["invoice"] = {{"title", m.invoice->title}, {"description", m.invoice->description},
            {"start_parameter", ""}, {"currency", "XTR"}, {"total_amount", m.invoice->stars}};
    if (m.receipt)
        out[m.receipt->is_refund ? "refunded_payment" : "successful_payment"] =
            payment_receipt_json(*m.receipt);
    if (m.gift)
        out["gift"] = {{"gift", gift_json(m.gift->gift, for_bot.id)}, {"text", m.gift->text.plain},
            {"entities", entities_json(m.gift->text.entities)}};
    if (m.new_member != 0)
        out["new_chat_members"] = json::array({user_json(m.new_member)});
    if (!m.new_title.empty())
        out["new_chat_title"] = m.new_title;
    if (m.migrate_to != 0)
        out["migrate_to_chat_id"] = m.migrate_to;
    if (m.migrate_from != 0)
        out["migrate_from_chat_id"] = m.migrate_from;
    if (!m.buttons.empty())
        out["reply_markup"] = {{"inline_keyboard", inline_keyboard_json(m.buttons)}};
    return out;
}

json telegram_json::update_json(const telegram::update& u, const telegram::bot& for_bot) const
{
    json what;
    if (const auto* const m = std::get_if<telegram::message>(&u.what))
        what = message_json(*m, for_bot);
    else if (const auto* const p = std::get_if<telegram::callback_query>(&u.what))
        what = {{"id", p->id}, {"from", user_json(p->from)}, {"message", message_json(p->under, for_bot)},
            {"chat_instance", p->chat_instance}, {"data", p->data}};
    else if (const auto* const c = std::get_if<telegram::pre_checkout_query>(&u.what))
        what = {{"id", c->id}, {"from", user_json(c->from)}, {"currency", "XTR"},
            {"total_amount", c->invoice->stars}, {"invoice_payload", c->invoice->payload}};
    else if (const auto* const changed = std::get_if<telegram::subscription_update>(&u.what))
        what = {{"user", user_json(changed->from)}, {"invoice_payload", changed->payload},
            {"state", base::name_of(changed->state)}};
    else if (const auto* const r = std::get_if<telegram::join_request>(&u.what))
        what = {{"chat", chat_json(r->chat)}, {"from", user_json(r->from)}, {"user_chat_id", r->from},
            {"date", unix_time(r->at)}, {"invite_link", invite_link_json(r->link, for_bot.id)}};
    else {
        const auto& s = std::get<telegram::member_update>(u.what);
        what = {{"chat", chat_json(s.chat)}, {"from", user_json(s.from)}, {"date", unix_time(s.at)},
            {"old_chat_member", member_json(s.chat, s.who, s.was)},
            {"new_chat_member", member_json(s.chat, s.who, s.is)}};
        if (s.link)
            what["invite_link"] = invite_link_json(*s.link, for_bot.id);
    }
    return {{"update_id", u.id}, {std::string(u.type()), std::move(what)}};
}

json telegram_json::gift_json(const telegram::gift& g, std::int64_t for_bot) const
{
    const auto& drawn = sticker_of(g.emoji);
    telegram::file still, moving;
    still.type = "image/png";
    still.bytes = drawn.thumbnail;
    still.width = still.height = drawn_sticker::thumbnail_side;
    moving.name = moving.path = g.animation_path;
    moving.bytes = g.animation.empty() ? drawn.animation : g.animation;
    auto thumbnail = file_json(*messenger_.store_file(std::move(still)));
    thumbnail.update({{"width", drawn_sticker::thumbnail_side}, {"height", drawn_sticker::thumbnail_side}});
    json sticker{{"width", drawn_sticker::animation_side}, {"height", drawn_sticker::animation_side},
        {"emoji", g.emoji}, {"is_animated", true}, {"is_video", false}, {"type", "custom_emoji"},
        {"thumbnail", thumbnail}};
    sticker.update(file_json(*messenger_.store_file(std::move(moving))));

    json out{{"id", g.id}, {"sticker", sticker}, {"star_count", g.stars}};
    const auto add_positive = [&](const char* name, std::int64_t n) {
        if (n > 0)
            out[name] = n;
    };
    add_positive("upgrade_star_count", g.upgrade_stars);
    add_positive("remaining_count", g.remaining);
    add_positive("total_count", g.total);
    add_positive("personal_remaining_count", g.remaining_for(for_bot));
    add_positive("personal_total_count", g.per_user_limit);
    return out;
}

json telegram_json::transaction_json(const telegram::star_transaction& t, const telegram::bot& for_bot) const
{
    if (t.gift) {
        auto receiver = t.person < 0 ? json{{"type", "chat"}, {"chat", chat_json(t.person)}}
                                     : json{{"transaction_type", "gift_purchase"}, {"type", "user"},
                                           {"user", user_json(t.person)}};
        receiver["gift"] = gift_json(t.gift->gift, for_bot.id);
        return {{"id", t.gift->transaction}, {"date", unix_time(t.at)}, {"receiver", receiver},
            {"amount", t.gift->stars()}};
    }
    const auto& of = *t.what.of;
    return {{"id", t.what.charge}, {"amount", of.stars}, {"date", unix_time(t.at)},
        {t.what.is_refund ? "receiver" : "source",
            {{"type", "user"}, {"transaction_type", "invoice_payment"}, {"user", user_json(t.person)},
                {"invoice_payload", of.payload}}}};
}

json telegram_json::entities_json(const std::vector<telegram::entity>& list) const
{
    auto out = json::array();
    for (const auto& e : list) {
        json one{{"offset", e.offset}, {"length", e.length}, {"type", e.type}};
        if (e.type == "text_link")
            one["url"] = e.about;
        else if (e.type == "pre" && !e.about.empty())
            one["language"] = e.about;
        else if (e.type == "custom_emoji")
            one["custom_emoji_id"] = e.about;
        else if (e.type == "text_mention")
            one["user"] = user_json(to_integer(e.about).value_or(0));
        else if (e.type == "date_time") {
            one["unix_time"] = to_integer(e.about).value_or(0);
            one["date_time_format"] = e.format;
        }
        out.push_back(std::move(one));
    }
    return out;
}

json telegram_json::inline_keyboard_json(const telegram::inline_keyboard& rows)
{
    auto out = json::array();
    for (const auto& row : rows) {
        auto line = json::array();
        for (const auto& b : row) {
            json one{{"text", b.text}};
            if (!b.style.empty())
                one["style"] = b.style;
            if (b.action == "pay")
                one["pay"] = true;
            else if (b.action == "web_app")
                one["web_app"] = {{"url", b.value}};
            else if (b.action == "copy_text")
                one["copy_text"] = {{"text", b.value}};
            else
                // A login_url button is shown as a plain url button.
                one[b.action == "login_url" ? "url" : b.action] = b.value;
            line.push_back(std::move(one));
        }
        out.push_back(std::move(line));
    }
    return out;
}

json telegram_json::menu_button_json(const telegram::menu_button& b)
{
    json out{{"type", b.type}};
    if (b.type == "web_app") {
        out["text"] = b.text;
        out["web_app"] = {{"url", b.url}};
    }
    return out;
}

} // namespace coursegate::sandbox
