#include "coursegate/input/search_query.hpp"

#include "coursegate/input/email.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/uppercase.hpp"

#include <algorithm>
#include <array>

namespace coursegate::input {
namespace {

std::optional<std::int64_t> parse_document_number(const std::string& text)
{
    constexpr auto prefixes = std::to_array<std::string_view>({"№", "#", "no", "order", "receipt", "ticket",
        "заказ", "заказа", "заказу", "билет", "замовлення", "замовленням", "квиток"});
    const auto from = std::min(text.find_first_of("0123456789"), text.size());
    const auto to = std::min(text.find_first_not_of("0123456789", from), text.size());
    const auto before = fold_without_punctuation(text.substr(0, from));
    const bool is_named =
        std::ranges::any_of(prefixes, [&](std::string_view word) { return before.ends_with(word); });
    if (is_named && text.find('@') == text.npos)
        return parse_integer(text.substr(from, to - from)).value;
    return parse_integer(text).value;
}

std::string last_url_segment(const std::string& text)
{
    if (!text.starts_with("http://") && !text.starts_with("https://"))
        return text;
    const auto path = text.substr(0, text.find_first_of("?#"));
    return path.substr(path.rfind('/') + 1);
}

} // namespace

search_query parse_search_query(std::string_view entered)
{
    constexpr std::size_t length_of_id = 36;
    const auto cleaned = clean_text(entered), text = normalize_ascii(entered);
    search_query out{parse_email(entered).value.value_or(cleaned), parse_document_number(text)};
    for (std::size_t pos = 0; pos + length_of_id <= text.size(); ++pos)
        if (const auto id = base::parse_uuid(text.substr(pos, length_of_id)))
            out.ids.push_back(*id);
    out.codes = {cleaned, normalize_uppercase(last_url_segment(cleaned))};
    if (out.number)
        out.codes.push_back(std::to_string(*out.number));
    std::erase(out.codes, "");
    return out;
}

} // namespace coursegate::input
