// The callback data of our buttons, as underscore-separated arguments: "sec_5_50_2", "staff_lesson_<student>_5_501".
// The data grants no rights: it may be years old or forged. A missing or malformed argument reads as empty. A deep
// link's payload has the same format.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

// Three numbers of any size and a word of four letters fit into Telegram's 64 bytes.
std::string make_callback_data(std::string_view word, std::initializer_list<std::int64_t> numbers = {});
std::string encode_short_uuid(const base::uuid& id); // 22 characters in place of 36

class callback_args
{
public:
    explicit callback_args(std::string_view data);

    std::string string_at(std::size_t ordinal) const;             // empty: there is none
    std::int64_t number_at(std::size_t ordinal) const;            // 0: none. Ids and pages begin at 1
    std::optional<base::uuid> uuid_at(std::size_t ordinal) const; // as encode_short_uuid writes it

private:
    std::vector<std::string> args_;
};

} // namespace coursegate::telegram_bot
