#include "domain/callback.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <charconv>

namespace coursegate::telegram_bot {

std::string callback(std::string_view word, std::initializer_list<std::int64_t> numbers)
{
    std::string out(word);
    for (const auto n : numbers)
        out += "_" + std::to_string(n);
    return out;
}

std::string in_button(const base::uuid& id)
{
    // Base64 has no underscore, and the padding is not needed.
    auto out = base::to_base64(std::string(id.bytes.begin(), id.bytes.end()));
    out.erase(out.find_last_not_of('=') + 1);
    return out;
}

callback_words::callback_words(std::string_view data)
{
    for (;;) {
        const auto end = data.find('_');
        words_.emplace_back(data.substr(0, end));
        if (end == data.npos)
            return;
        data.remove_prefix(end + 1);
    }
}

std::string callback_words::word(std::size_t nth) const
{
    return nth < words_.size() ? words_[nth] : std::string();
}

std::int64_t callback_words::number(std::size_t nth) const
{
    const auto text = word(nth);
    std::int64_t out = 0;
    const auto* end = text.data() + text.size();
    const auto read = std::from_chars(text.data(), end, out);
    return read.ec == std::errc() && read.ptr == end && out > 0 ? out : 0;
}

std::optional<base::uuid> callback_words::id(std::size_t nth) const
{
    const auto bytes = base::from_base64(word(nth));
    base::uuid out;
    if (!bytes || bytes->size() != out.bytes.size())
        return std::nullopt;
    std::transform(
        bytes->begin(), bytes->end(), out.bytes.begin(), [](char c) { return static_cast<std::uint8_t>(c); });
    return out;
}

} // namespace coursegate::telegram_bot
