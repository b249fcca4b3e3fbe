#include "clients/update_json.hpp"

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
std::string text(const dom::element& in, std::string_view name)
{
    std::string_view found;
    if (in[name].get(found) != simdjson::SUCCESS)
        return {};
    std::string out(found);
    std::erase(out, '\0'); // PostgreSQL can't hold it
    return out;
}

std::int64_t number(const dom::element& in, std::string_view name)
{
    std::int64_t found = 0;
    return in[name].get(found) == simdjson::SUCCESS ? found : 0;
}

dom::element object(const dom::element& in, std::string_view name)
{
    dom::element found = in;
    return in[name].get(found) == simdjson::SUCCESS ? found : dom::element{};
}

bool has(const dom::element& in, std::string_view name)
{
    return in[name].error() == simdjson::SUCCESS;
}

void read_person(update& out, const dom::element& from)
{
    out.from.id = number(from, "id");
    out.from.first_name = text(from, "first_name");
    out.from.last_name = text(from, "last_name");
    out.from.username = text(from, "username");
    out.from.language_code = text(from, "language_code");
}

void read_chat(update& out, const dom::element& chat)
{
    out.chat_id = number(chat, "id");
    out.is_group = text(chat, "type") != "private";
}

// True if the message has content other than text. A message with neither is a service message of Telegram's:
// a member joined, a message was pinned.
bool has_more_than_text(const dom::element& m)
{
    constexpr std::array<std::string_view, 13> kinds{"contact", "photo", "voice", "video", "video_note",
        "audio", "document", "sticker", "location", "poll", "dice", "story", "paid_media"};
    return std::any_of(kinds.begin(), kinds.end(), [&](std::string_view kind) { return has(m, kind); });
}

void read_payment(update& out, const dom::element& p)
{
    out.payment.payload = text(p, "invoice_payload");
    out.payment.currency = text(p, "currency");
    out.payment.amount = number(p, "total_amount");
    out.payment.charge_id = text(p, "telegram_payment_charge_id");
}

void read_message(update& out, const dom::element& m)
{
    if (has(m, "chat"))
        read_chat(out, object(m, "chat"));
    out.message_id = number(m, "message_id");
    out.moved_to = number(m, "migrate_to_chat_id");
    if (out.moved_to != 0) {
        out.what = happened::moved;
        return;
    }
    for (const auto& [name, what] :
        {std::pair{"successful_payment", happened::paid}, std::pair{"refunded_payment", happened::refunded}})
        if (has(m, name)) {
            out.what = what;
            read_payment(out, object(m, name));
        }
    if (!has(m, "from"))
        return; // a channel's own post
    const auto from = object(m, "from");
    read_person(out, from);
    if (!out.payment.charge_id.empty())
        return;
    bool is_bot = false;
    if (from["is_bot"].get(is_bot) == simdjson::SUCCESS && is_bot)
        return; // also how a group's anonymous administrators are shown
    out.text = text(m, "text");
    if (out.text.empty() && !has_more_than_text(m))
        return;
    out.what = happened::message;
    out.album = text(m, "media_group_id");
    if (!has(m, "contact"))
        return;
    // A person can share any contact, so only the sender's own number proves an identity.
    const auto contact = object(m, "contact");
    if (number(contact, "user_id") == out.from.id) {
        auto digits = text(contact, "phone_number");
        std::erase_if(digits, [](unsigned char c) { return std::isdigit(c) == 0; });
        out.phone = digits;
    }
}

void read_press(update& out, const dom::element& press)
{
    out.what = happened::pressed;
    out.query_id = text(press, "id");
    out.data = text(press, "data");
    if (has(press, "from"))
        read_person(out, object(press, "from"));
    out.chat_id = out.from.id;
    if (has(press, "message")) {
        const auto below = object(press, "message");
        if (has(below, "chat"))
            read_chat(out, object(below, "chat"));
        out.message_id = number(below, "message_id");
    }
}

void read_standing(update& out, const dom::element& change)
{
    if (has(change, "chat"))
        read_chat(out, object(change, "chat"));
    if (has(change, "from"))
        read_person(out, object(change, "from"));
    if (!has(change, "new_chat_member"))
        return;
    const auto status = text(object(change, "new_chat_member"), "status");
    out.what = status == "kicked" || status == "left" ? happened::blocked : happened::unblocked;
}

update read(const dom::element& u)
{
    update out;
    if (u["update_id"].get(out.id) != simdjson::SUCCESS)
        throw std::invalid_argument("an update without its number");
    if (has(u, "message"))
        read_message(out, object(u, "message"));
    else if (has(u, "callback_query"))
        read_press(out, object(u, "callback_query"));
    else if (has(u, "my_chat_member"))
        read_standing(out, object(u, "my_chat_member"));
    else if (has(u, "pre_checkout_query")) {
        const auto query = object(u, "pre_checkout_query");
        out.what = happened::checkout;
        out.query_id = text(query, "id");
        if (has(query, "from"))
            read_person(out, object(query, "from"));
        out.chat_id = out.from.id;
        read_payment(out, query);
    }
    return out;
}

} // namespace

std::vector<received> read_updates(const std::string& answer)
{
    dom::parser parser;
    dom::element document;
    dom::array all;
    if (parser.parse(answer).get(document) != simdjson::SUCCESS ||
        document["result"].get(all) != simdjson::SUCCESS)
        throw std::invalid_argument("not an answer to getUpdates");
    std::vector<received> out;
    out.reserve(all.size());
    for (const auto one : all)
        out.push_back({read(one), simdjson::minify(one)});
    return out;
}

update read_update(std::string_view json)
{
    dom::parser parser;
    dom::element document;
    if (parser.parse(json.data(), json.size()).get(document) != simdjson::SUCCESS || !document.is_object())
        throw std::invalid_argument("an update that is no JSON object");
    return read(document);
}

std::string updates_we_want()
{
    return R"(["message","callback_query","my_chat_member","pre_checkout_query"])";
}

} // namespace coursegate::telegram_bot
