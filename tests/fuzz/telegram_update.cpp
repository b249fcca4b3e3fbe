#include "clients/update_json.hpp"

#include "target.hpp"

#include "domain/callback_data.hpp"

#include <stdexcept>

using namespace coursegate::telegram_bot;

// Telegram's getUpdates response, and callback data, which anyone can forge.
void fuzz(std::string_view bytes)
{
    try {
        for (const auto& update : parse_updates(std::string(bytes))) {
            const auto again = parse_update(update.json); // as from the inbox
            must(again.id == update.parsed.id && again.chat_id == update.parsed.chat_id &&
                     again.text == update.parsed.text && again.data == update.parsed.data,
                "what was stored reads as what came");
            must(!update.parsed.text.contains('\0'), "a text can be stored");
        }
    }
    catch (const std::invalid_argument&) {
    }
    const callback_args args(bytes);
    for (std::size_t ordinal = 0; ordinal < 5; ++ordinal) {
        must(args.string_at(ordinal).size() <= bytes.size() && args.number_at(ordinal) >= 0,
            "a button's data has words, and ids that can be looked for");
        if (const auto id = args.uuid_at(ordinal))
            must(callback_args(encode_short_uuid(*id)).uuid_at(0) == id, "an id reads as it was written");
    }
}
