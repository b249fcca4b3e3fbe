#include "clients/update_json.hpp"

#include "clients/rich_message.hpp"

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <stdexcept>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

namespace dom = simdjson::dom;

// A member that is missing or has another type reads as empty.
std::string get_string(const dom::element& in, std::string_view name)
{
    std::string_view value;
    if (in[name].get(value) != simdjson::SUCCESS)
        return {};
    std::string out(value);
    std::erase(out, '\0'); // PostgreSQL can't hold it
    return out;
}

std::int64_t get_integer(const dom::element& in, std::string_view name)
{
    std::int64_t value = 0;
    return in[name].get(value) == simdjson::SUCCESS ? value : 0;
}

dom::element get_object(const dom::element& in, std::string_view name)
{
    dom::element element = in;
    return in[name].get(element) == simdjson::SUCCESS ? element : dom::element{};
}

bool has_field(const dom::element& in, std::string_view name)
{
    return in[name].error() == simdjson::SUCCESS;
}

bool get_bool(const dom::element& in, std::string_view name)
{
    bool value = false;
    return in[name].get(value) == simdjson::SUCCESS && value;
}

telegram_user parse_user(const dom::element& user)
{
    return {get_integer(user, "id"), get_string(user, "first_name"), get_string(user, "last_name"),
        get_string(user, "username"), get_string(user, "language_code")};
}

void read_sender(update& out, const dom::element& from)
{
    out.from = parse_user(from);
}

void read_chat(update& out, const dom::element& chat)
{
    out.chat_id = get_integer(chat, "id");
    out.is_group = get_string(chat, "type") != "private";
    if (out.is_group)
        out.chat = {
            get_string(chat, "type") == "channel", get_string(chat, "title"), get_string(chat, "username")};
}

// True if the message has content other than text. A message with neither is a service message of Telegram's:
// a member joined, a message was pinned.
bool has_non_text_content(const dom::element& element)
{
    constexpr std::array kinds{"contact", "photo", "live_photo", "animation", "voice", "video", "video_note",
        "audio", "document", "sticker", "location", "poll", "dice", "game", "story", "paid_media", "widget",
        "rich_message", "checklist"};
    return std::any_of(
        kinds.begin(), kinds.end(), [&](std::string_view kind) { return has_field(element, kind); });
}

void read_payment(update& out, const dom::element& element)
{
    out.payment.payload = get_string(element, "invoice_payload");
    out.payment.currency = get_string(element, "currency");
    out.payment.amount = get_integer(element, "total_amount");
    out.payment.charge_id = get_string(element, "telegram_payment_charge_id");
}

void read_message(update& out, const dom::element& element)
{
    if (has_field(element, "chat"))
        read_chat(out, get_object(element, "chat"));
    out.message_id = get_integer(element, "message_id");
    out.migrated_to_chat_id = get_integer(element, "migrate_to_chat_id");
    if (out.migrated_to_chat_id != 0) {
        out.kind = update_kind::chat_migrated;
        return;
    }
    if (has_field(element, "new_chat_title")) {
        out.kind = update_kind::chat_updated;
        out.chat.title = get_string(element, "new_chat_title");
        return;
    }
    for (const auto& [name, kind] : {std::pair{"successful_payment", update_kind::paid},
             std::pair{"refunded_payment", update_kind::refunded}})
        if (has_field(element, name)) {
            out.kind = kind;
            read_payment(out, get_object(element, name));
            out.payment.paid_at = get_integer(element, "date");
        }
    if (!has_field(element, "from"))
        return; // a channel's own post
    const auto from = get_object(element, "from");
    read_sender(out, from);
    if (!out.payment.charge_id.empty())
        return;
    if (get_bool(from, "is_bot"))
        return; // also how a group's anonymous administrators are shown
    out.is_caption = has_field(element, "caption");
    out.text = get_string(element, out.is_caption ? "caption" : "text");
    if (auto formatted = read_formatted_content(element); !formatted.text.empty()) {
        out.text = std::move(formatted.text);
        out.is_caption = formatted.has_attachment;
    }
    if (out.text.empty() && !has_non_text_content(element))
        return;
    out.kind = update_kind::message;
    out.album = get_string(element, "media_group_id");
    if (!has_field(element, "contact"))
        return;
    // A person can share any contact, so only the sender's own number proves an identity.
    const auto contact = get_object(element, "contact");
    if (get_integer(contact, "user_id") == out.from.id) {
        auto digits = get_string(contact, "phone_number");
        std::erase_if(digits, [](unsigned char c) { return std::isdigit(c) == 0; });
        out.phone = digits;
    }
}

void read_callback_query(update& out, const dom::element& press)
{
    out.kind = update_kind::button_pressed;
    out.query_id = get_string(press, "id");
    out.data = get_string(press, "data");
    if (has_field(press, "from"))
        read_sender(out, get_object(press, "from"));
    out.chat_id = out.from.id;
    if (has_field(press, "message")) {
        const auto button_message = get_object(press, "message");
        if (has_field(button_message, "chat"))
            read_chat(out, get_object(button_message, "chat"));
        out.message_id = get_integer(button_message, "message_id");
    }
}

membership parse_membership(const dom::element& member, bool is_channel)
{
    membership out;
    if (has_field(member, "user")) {
        out.user = parse_user(get_object(member, "user"));
        out.is_bot = get_bool(get_object(member, "user"), "is_bot");
    }
    const auto status = get_string(member, "status");
    const bool is_restricted = status == "restricted";            // provider's word
    const bool has_left = status == "kicked" || status == "left"; // provider's word
    out.is_inside = is_restricted ? get_bool(member, "is_member") : !has_left;
    out.is_admin = status == "administrator" || status == "creator"; // provider's word
    // A restricted member has `can_invite_users`, too, but that right approves no join request.
    out.can_post = out.is_admin && (!is_channel || get_bool(member, "can_post_messages"));
    out.can_invite = out.is_admin && get_bool(member, "can_invite_users");
    out.can_restrict = out.is_admin && get_bool(member, "can_restrict_members");
    return out;
}

// Reads a join request or a change of membership. Returns whether it has a new membership.
bool read_chat_event(update& out, const dom::element& event)
{
    if (has_field(event, "chat"))
        read_chat(out, get_object(event, "chat"));
    if (has_field(event, "from"))
        read_sender(out, get_object(event, "from"));
    if (has_field(event, "invite_link"))
        out.invite_link = get_string(get_object(event, "invite_link"), "invite_link");
    if (!has_field(event, "new_chat_member"))
        return false;
    out.member = parse_membership(get_object(event, "new_chat_member"), out.chat.is_channel);
    return true;
}

update parse_update_element(const dom::element& element)
{
    update out;
    if (element["update_id"].get(out.id) != simdjson::SUCCESS)
        throw std::invalid_argument("update has no update_id");
    if (has_field(element, "message"))
        read_message(out, get_object(element, "message"));
    else if (has_field(element, "callback_query"))
        read_callback_query(out, get_object(element, "callback_query"));
    else if (has_field(element, "my_chat_member")) {
        if (read_chat_event(out, get_object(element, "my_chat_member")))
            out.kind = out.member.is_inside ? update_kind::unblocked : update_kind::blocked;
    }
    else if (has_field(element, "chat_member")) {
        if (read_chat_event(out, get_object(element, "chat_member")))
            out.kind = update_kind::member_changed;
    }
    else if (has_field(element, "chat_join_request")) {
        read_chat_event(out, get_object(element, "chat_join_request"));
        out.kind = update_kind::join_requested;
    }
    else if (has_field(element, "channel_post")) {
        read_message(out, get_object(element, "channel_post"));
        out.kind = update_kind::chat_updated; // a command in a channel is a post like any other
    }
    else if (has_field(element, "pre_checkout_query")) {
        const auto query = get_object(element, "pre_checkout_query");
        out.kind = update_kind::checkout;
        out.query_id = get_string(query, "id");
        if (has_field(query, "from"))
            read_sender(out, get_object(query, "from"));
        out.chat_id = out.from.id;
        read_payment(out, query);
    }
    else if (has_field(element, "subscription")) { // a failed renewal shows as a charge that does not come
        const auto change = get_object(element, "subscription");
        if (get_string(change, "state") == "canceled" && has_field(change, "user")) { // provider's word
            out.kind = update_kind::subscription_cancelled;
            read_sender(out, get_object(change, "user"));
            out.chat_id = out.from.id;
            out.payment.payload = get_string(change, "invoice_payload");
        }
    }
    return out;
}

} // namespace

std::vector<received_update> parse_updates(const std::string& response_body)
{
    dom::parser parser;
    dom::element document;
    dom::array elements;
    if (parser.parse(response_body).get(document) != simdjson::SUCCESS ||
        document["result"].get(elements) != simdjson::SUCCESS)
        throw std::invalid_argument("invalid getUpdates response");
    std::vector<received_update> out;
    out.reserve(elements.size());
    for (const auto element : elements)
        out.push_back({parse_update_element(element), simdjson::minify(element)});
    return out;
}

update parse_update(std::string_view json)
{
    dom::parser parser;
    dom::element document;
    if (parser.parse(json.data(), json.size()).get(document) != simdjson::SUCCESS || !document.is_object())
        throw std::invalid_argument("update is not a JSON object");
    return parse_update_element(document);
}

update parse_chat_status(const std::string& chat_response, const std::string& member_response)
{
    dom::parser parser;
    const auto result_of = [&parser](const std::string& response_body) {
        dom::element element;
        if (parser.parse(response_body)["result"].get(element) != simdjson::SUCCESS)
            throw std::invalid_argument("response has no result");
        return element;
    };
    update out;
    read_chat(out, result_of(chat_response));
    out.member = parse_membership(result_of(member_response), out.chat.is_channel);
    return out;
}

std::string allowed_updates_json()
{
    return R"(["message","channel_post","callback_query","my_chat_member","chat_member","chat_join_request",)"
           R"("pre_checkout_query","subscription"])";
}

} // namespace coursegate::telegram_bot
