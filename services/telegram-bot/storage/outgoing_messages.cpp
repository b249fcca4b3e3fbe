#include "storage/outgoing_messages.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <stdexcept>

namespace coursegate::telegram_bot {
namespace {

// A message to an unreachable chat is dropped at once, and a message to a migrated group goes to the new chat. An edit
// of a message that is still waiting queues behind it, with that message's priority.
constexpr db::statement insert_messages{"telegram.insert_messages", R"(
    insert into messages (bot, key, chat_id, priority, body, edited_message_id, edited_message_key, resend_if_unconfirmed,
        not_before, secret_ciphertext, state, done_at)
    select g.bot, g.key, coalesce(c.migrated_to_chat_id, g.chat_id), greatest(g.priority, t.priority), g.body,
      nullif(g.edited_message_id, 0), nullif(g.edited_message_key, ''), g.resend_if_unconfirmed, greatest(g.not_before, now()), nullif(g.secret_ciphertext, ''::bytea),
      case when c.unreachable_at is null then 'waiting' else 'dropped' end,
      case when c.unreachable_at is not null then now() end
    from unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[], $5::text[], $6::bigint[], $7::text[],
        $8::boolean[], $9::timestamptz[], $10::bytea[]) with ordinality
      as g (bot, key, chat_id, priority, body, edited_message_id, edited_message_key, resend_if_unconfirmed, not_before, secret_ciphertext, place)
    left join lateral (select migrated_to_chat_id, unreachable_at from chats
      where bot = g.bot and chat_id = g.chat_id limit 1) c on true
    left join lateral (select priority from messages where g.edited_message_key <> '' and bot = g.bot
        and key = g.edited_message_key and state in ('waiting', 'sending') limit 1) t on true
    order by g.place
    on conflict (bot, key) do nothing)",
    db::plan_each_call};

// Drops the waiting edits that the new edits ($1, $2) replace. A dropped edit keeps its target's id, because later
// edits may refer to it by key.
constexpr db::statement drop_superseded_edits{"telegram.drop_superseded_edits", R"(
    update messages m set state = 'dropped', done_at = now(),
      message_id = coalesce(m.message_id, m.edited_message_id)
    from unnest($1::text[], $2::text[]) as g (bot, key)
    join messages n on n.bot = g.bot and n.key = g.key and n.state in ('waiting', 'sending')
    where m.bot = n.bot and m.chat_id = n.chat_id and m.done_at is null and m.state = 'waiting'
      and m.id < n.id and (m.edited_message_id = n.edited_message_id or m.edited_message_key = n.edited_message_key))",
    db::plan_each_call};

constexpr db::statement update_quiet_period{"telegram.update_quiet_period",
    "update messages set quiet_from = $3, quiet_until = $4 where bot = $1 and key = $2", db::plan_each_call};

constexpr db::statement update_message_expiry{"telegram.update_message_expiry",
    "update messages set until = $3 where bot = $1 and key = $2", db::plan_each_call};

// The placeholder for the URL in the body. No user text can match it as a JSON value, including the quotes.
const std::string placeholder_url = "https://sealed.invalid/";

std::string* find_secret_url(message& message)
{
    if (!message.qr_code.empty())
        return &message.qr_code;
    for (auto& row : message.rows)
        for (auto& b : row)
            if (b.action == button::kind::secret)
                return &b.value;
    return nullptr;
}

nlohmann::json button_json(const button& button)
{
    switch (button.action) {
    case button::kind::callback:
        if (button.value.empty() || button.value.size() > max_callback_bytes)
            throw std::invalid_argument("button callback data must be 1 to 64 bytes: '" + button.value + "'");
        return {{"text", button.text}, {"callback_data", button.value}};
    case button::kind::secret:
        if (button.value != placeholder_url)
            throw std::logic_error("sign-in links must be encrypted before they are stored");
        return {{"text", button.text}, {"url", button.value}};
    case button::kind::link:
        return {{"text", button.text}, {"url", button.value}};
    case button::kind::web_app:
        return {{"text", button.text}, {"web_app", {{"url", button.value}}}};
    case button::kind::contact:
        break;
    }
    return {{"text", button.text}, {"request_contact", true}};
}

bool has_contact_button(const message& message)
{
    return std::ranges::any_of(message.rows, [](const auto& row) {
        return std::ranges::any_of(row, [](const button& b) { return b.action == button::kind::contact; });
    });
}

// The parameters that a new message and an edit have in common.
std::string to_json(const message& message)
{
    nlohmann::json out{{"text", truncate_html(message.html, max_message_length)}, {"parse_mode", "HTML"},
        {"link_preview_options", {{"is_disabled", true}}}};
    if (!message.preview_url.empty())
        out["link_preview_options"] = {
            {"url", message.preview_url}, {"prefer_large_media", true}, {"show_above_text", true}};
    if (!message.qr_code.empty() && message.qr_code != placeholder_url)
        throw std::logic_error("QR codes must be encrypted before they are stored");
    if (!message.qr_code.empty()) // parse_qr_image() reads it
        out["qr_code"] = message.qr_code;
    if (message.is_silent)
        out["disable_notification"] = true;
    auto rows = nlohmann::json::array();
    const bool is_keyboard = has_contact_button(message);
    for (const auto& row : message.rows) {
        auto line = nlohmann::json::array();
        for (const auto& b : row)
            if (!is_keyboard || b.action == button::kind::contact)
                line.push_back(button_json(b));
        if (!line.empty())
            rows.push_back(std::move(line));
    }
    if (is_keyboard)
        out["reply_markup"] = {
            {"keyboard", std::move(rows)}, {"resize_keyboard", true}, {"one_time_keyboard", true}};
    else if (!rows.empty())
        out["reply_markup"] = {{"inline_keyboard", std::move(rows)}};
    return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// A ciphertext copied to another message cannot be decrypted.
std::optional<std::string> decrypt_secret(
    const base::keyring& keys, const std::string& row, const std::string& secret_ciphertext)
{
    const auto address = keys.decrypt({"telegram.messages", "secret_ciphertext", row}, secret_ciphertext);
    return address.has_value() ? std::optional(address->expose()) : std::nullopt;
}

} // namespace

void encrypt_message_secret(new_message& outgoing, const base::keyring* keys)
{
    auto* const url = find_secret_url(outgoing.content);
    if (url == nullptr || keys == nullptr)
        return;
    const auto row = outgoing.bot + "/" + outgoing.key;
    outgoing.secret_ciphertext =
        keys->encrypt({"telegram.messages", "secret_ciphertext", row}, base::secret(*url));
    *url = placeholder_url;
}

std::optional<std::string> decrypt_message_secret(const base::keyring* keys, const std::string& bot,
    const std::string& key, const std::string& secret_ciphertext, std::string body)
{
    if (secret_ciphertext.empty())
        return body;
    const auto address =
        keys == nullptr ? std::nullopt : decrypt_secret(*keys, bot + "/" + key, secret_ciphertext);
    const auto quoted_placeholder = nlohmann::json(placeholder_url).dump();
    const auto position = body.find(quoted_placeholder);
    if (!address || position == body.npos)
        return std::nullopt;
    body.replace(position, quoted_placeholder.size(), nlohmann::json(*address).dump());
    return body;
}

std::optional<qr_image> parse_qr_image(const std::string& body)
{
    if (body.find("\"qr_code\":") == body.npos) // quotes inside a text are escaped
        return std::nullopt;
    const auto parsed = nlohmann::json::parse(body);
    qr_image out{parsed.at("qr_code").get<std::string>(),
        {{"caption", parsed.at("text").get<std::string>()}, {"parse_mode", "HTML"}}};
    for (const auto* name : {"disable_notification", "reply_markup"})
        if (parsed.contains(name))
            out.parameters[name] = parsed.at(name).dump();
    return out;
}

void enqueue_messages(db::transaction& tx, const std::vector<new_message>& messages)
{
    std::vector<std::string> bots, keys, bodies, edited_keys, edit_bots, edit_keys;
    std::vector<std::int64_t> chats, priorities, edited_ids;
    std::vector<bool> resend_flags;
    std::vector<std::optional<base::time_point>> not_before;
    std::vector<std::string> ciphertexts;
    for (const auto& outgoing : messages) {
        bots.push_back(outgoing.bot);
        keys.push_back(outgoing.key);
        chats.push_back(outgoing.chat_id);
        priorities.push_back(static_cast<std::int64_t>(outgoing.priority));
        bodies.push_back(to_json(outgoing.content));
        // An edit can't add the contact button, so such a message is sent as a new one.
        const bool is_edit = (outgoing.edited_message_id != 0 || !outgoing.edited_message_key.empty()) &&
                             !has_contact_button(outgoing.content);
        edited_ids.push_back(is_edit ? outgoing.edited_message_id : 0);
        edited_keys.push_back(is_edit ? outgoing.edited_message_key : "");
        resend_flags.push_back(outgoing.resend_if_unconfirmed);
        not_before.push_back(outgoing.not_before);
        ciphertexts.push_back(outgoing.secret_ciphertext);
        if (is_edit) {
            edit_bots.push_back(outgoing.bot);
            edit_keys.push_back(outgoing.key);
        }
    }
    if (messages.empty())
        return;
    tx.exec(insert_messages, bots, keys, chats, priorities, bodies, edited_ids, edited_keys, resend_flags,
        db::timestamp_array(not_before), db::bytea_array_param(ciphertexts));
    if (!edit_keys.empty())
        tx.exec(drop_superseded_edits, edit_bots, edit_keys);
    for (const auto& bot : std::set<std::string>(bots.begin(), bots.end()))
        tx.wake_after_commit(messages_topic + bot);
}

void set_quiet_period(
    db::transaction& tx, const new_message& outgoing, base::time_point from, base::time_point until)
{
    tx.exec(update_quiet_period, outgoing.bot, outgoing.key, from, until);
}

void set_message_expiry(db::transaction& tx, const new_message& outgoing, base::time_point until)
{
    tx.exec(update_message_expiry, outgoing.bot, outgoing.key, until);
}

} // namespace coursegate::telegram_bot
