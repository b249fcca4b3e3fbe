#include "coursegate/site/money_input.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/amount.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::site {
namespace {

using base::currency;

// As input::fold_for_comparison() writes them, each between blanks.
std::string_view currency_names(currency denomination)
{
    switch (denomination) {
    case currency::rub:
        return " ₽ р руб рубль рубля рублей рублі рублів rub rur rouble roubles ruble rubles ";
    case currency::uah:
        return " ₴ грн гривня гривні гривень гривна гривны гривен uah hryvnia hryvnias ";
    case currency::usd:
        return " $ us$ usd dollar dollars долл доллар доллара долларов дол долар долари доларів ";
    case currency::eur:
        return " € eur euro euros евро євро ";
    case currency::usdt:
        return " usdt ₮ ";
    case currency::ton:
        return " ton ";
    case currency::stars:
        return " ★ ⭐ xtr star stars звезда звезды звезд зірка зірки зірок ";
    }
    return {};
}

// The number alone, if nothing but the currency's name is beside it. Else the whole text.
std::string without_currency(std::string_view text, currency denomination)
{
    const auto all = input::fold_for_comparison(text);
    const auto from = all.find_first_of("0123456789");
    if (from == all.npos)
        return std::string(text);
    const auto to = all.find_last_of("0123456789") + 1;
    const auto is_name = [&](std::string_view word) {
        return word.empty() || currency_names(denomination).contains(" " + std::string(word) + " ");
    };
    const std::string_view folded = all;
    const bool has_only_currency =
        is_name(base::trimmed(folded.substr(0, from))) && is_name(base::trimmed(folded.substr(to), " ."));
    return has_only_currency ? all.substr(from, to - from) : std::string(text);
}

} // namespace

money_input parse_money_input(std::string_view text, currency denomination, const std::string& field)
{
    const auto read = input::parse_amount(without_currency(text, denomination), decimals_of(denomination));
    if (!read.value)
        throw invalid(field, read.error);
    const auto amount = parse_money(read.value->decimal, denomination);
    if (!amount)
        throw validation_error(field,
            texts::msg("“{typed}” is not a valid amount. Enter a number, such as 1500 or 1500.50."),
            {{"typed", std::string(text)}});
    return {*amount, read.value->is_guessed};
}

bool is_nominal_price(const base::money& price)
{
    constexpr base::money min_real_prices[] = {{100'00, currency::rub}, {50'00, currency::uah},
        {1'00, currency::usd}, {1'00, currency::eur}, {1'000'000, currency::usdt},
        {500'000'000, currency::ton}, {50, currency::stars}};
    for (const auto& min_value : min_real_prices)
        if (min_value.currency == price.currency)
            return price.parts < min_value.parts;
    return false;
}

} // namespace coursegate::site
