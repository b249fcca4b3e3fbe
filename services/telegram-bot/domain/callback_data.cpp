#include "domain/callback_data.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <charconv>

namespace coursegate::telegram_bot {

std::string make_callback_data(std::string_view word, std::initializer_list<std::int64_t> numbers)
{
    std::string out(word);
    for (const auto n : numbers)
        out += "_" + std::to_string(n);
    return out;
}

std::string encode_short_uuid(const base::uuid& id)
{
    // Base64 has no underscore, and the padding is not needed.
    auto out = base::to_base64(std::string(id.bytes.begin(), id.bytes.end()));
    out.erase(out.find_last_not_of('=') + 1);
    return out;
}

callback_args::callback_args(std::string_view data)
{
    for (;;) {
        const auto end = data.find('_');
        args_.emplace_back(data.substr(0, end));
        if (end == data.npos)
            return;
        data.remove_prefix(end + 1);
    }
}

std::string callback_args::string_at(std::size_t ordinal) const
{
    return ordinal < args_.size() ? args_[ordinal] : std::string();
}

std::int64_t callback_args::number_at(std::size_t ordinal) const
{
    const auto text = string_at(ordinal);
    std::int64_t out = 0;
    const auto* end = text.data() + text.size();
    const auto parsed = std::from_chars(text.data(), end, out);
    return parsed.ec == std::errc() && parsed.ptr == end && out > 0 ? out : 0;
}

std::optional<base::uuid> callback_args::uuid_at(std::size_t ordinal) const
{
    const auto bytes = base::from_base64(string_at(ordinal));
    base::uuid out;
    if (!bytes || bytes->size() != out.bytes.size())
        return std::nullopt;
    std::transform(
        bytes->begin(), bytes->end(), out.bytes.begin(), [](char c) { return static_cast<std::uint8_t>(c); });
    return out;
}

} // namespace coursegate::telegram_bot
