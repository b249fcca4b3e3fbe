#include "coursegate/input/phone.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <phonenumbers/phonenumberutil.h>

#include <algorithm>

namespace coursegate::input {
namespace {

using i18n::phonenumbers::PhoneNumber;
using i18n::phonenumbers::PhoneNumberUtil;
using texts::msg;

constexpr std::string_view signs = "0123456789+-()./ ";
constexpr std::size_t max_phone_length = 40; // with everything that people put between the digits

// Returns the number with its country code and without a +; empty if the number is invalid. `country` is
// where the number is dialled from, ZZ if unknown.
std::string normalize_phone(const std::string& text, const std::string& country)
{
    const auto& all = *PhoneNumberUtil::GetInstance();
    PhoneNumber number;
    if (all.Parse(text, country, &number) != PhoneNumberUtil::NO_PARSING_ERROR || !all.IsValidNumber(number))
        return {};
    std::string out;
    all.Format(number, PhoneNumberUtil::E164, &out);
    return out.substr(1);
}

std::string find_valid_phone(const std::string& text, std::vector<std::string> countries)
{
    auto digits = text;
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    if (text.starts_with('+'))
        return normalize_phone(text, "ZZ");
    if (digits.starts_with("00")) // the international prefix; no national number begins with it
        return normalize_phone("+" + digits.substr(2), "ZZ");
    if (digits.size() == 11 && digits.starts_with("89"))
        countries.emplace_back("RU");
    for (const auto& country : countries)
        if (auto found = normalize_phone(text, country); !found.empty())
            return found;
    return digits.starts_with('0') ? std::string() : normalize_phone("+" + digits, "ZZ");
}

} // namespace

parse_result<std::string> parse_phone(std::string_view text, const std::vector<std::string>& countries)
{
    auto out = strip_spreadsheet_format(text);
    if (!out.value)
        return out;
    if (constexpr std::string_view scheme = "tel:";
        base::to_lower(out.value->substr(0, scheme.size())) == scheme)
        out.value->erase(0, scheme.size());
    // libphonenumber reads letters as keys of a phone (FLOWERS is 3569377): that would store another number.
    const bool is_number =
        out.value->size() <= max_phone_length && out.value->find_first_not_of(signs) == out.value->npos;
    auto found = is_number ? find_valid_phone(*out.value, countries) : std::string();
    out.value.reset();
    if (found.empty())
        out.error.text = msg("Enter a valid phone number with a country code, such as +380 50 123 45 67.");
    else
        out.value = std::move(found);
    return out;
}

} // namespace coursegate::input
