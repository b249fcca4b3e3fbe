#include "domain/order_names.hpp"

#include "coursegate/input/cleaned.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/input/number.hpp"

#include <algorithm>
#include <array>

namespace coursegate::billing {
namespace {

std::optional<std::int64_t> order_number_in(const std::string& text)
{
    constexpr auto words_before = std::to_array<std::string_view>(
        {"№", "#", "no", "order", "receipt", "заказ", "заказа", "заказу", "замовлення", "замовленням"});
    const auto from = std::min(text.find_first_of("0123456789"), text.size());
    const auto to = std::min(text.find_first_not_of("0123456789", from), text.size());
    const auto before = input::unpunctuated(text.substr(0, from));
    const bool is_named =
        std::ranges::any_of(words_before, [&](std::string_view word) { return before.ends_with(word); });
    if (is_named && text.find('@') == text.npos)
        return input::number_in(text.substr(from, to - from)).value;
    return input::number_in(text).value;
}

} // namespace

order_names order_names_in(std::string_view typed)
{
    constexpr std::size_t length_of_id = 36;
    order_names out;
    out.text = input::cleaned(typed);
    out.email = input::email_in(typed).value.value_or(out.text);
    const auto text = input::plain(typed);
    out.number = order_number_in(text);
    for (std::size_t at = 0; at + length_of_id <= text.size(); ++at)
        if (const auto id = base::parse_uuid(text.substr(at, length_of_id)))
            out.ids.push_back(*id);
    return out;
}

std::string source_of(std::string_view typed)
{
    const auto text = input::folded(typed);
    std::string out;
    for (std::size_t i = 0, kept = 0; i < text.size() && kept < 32; ++i) {
        const auto c = static_cast<unsigned char>(text[i]);
        const bool is_cyrillic = c >= 0xD0 && c <= 0xD2 && (text[i + 1] & 0xC0) == 0x80; // two bytes
        const bool is_joint = (c == '-' || c == '_') && kept > 0;
        if (is_cyrillic || is_joint || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
            out.append(text, i, is_cyrillic ? 2 : 1);
            ++kept;
        }
    }
    return out;
}

} // namespace coursegate::billing
