#include "domain/facts/contradictions.hpp"

#include "coursegate/input/amount.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/texts/time_zone_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <set>
#include <span>

namespace coursegate::publisher {
namespace {

// Each entry lists the words of one meaning between blanks. A * stands for any ending.
constexpr std::array currency_words{" ₽ р руб рубл* rub rouble* ruble* ", " ₴ грн гривн* гривен* uah hryvn* ",
    " $ usd dollar* доллар* долар* ", " € eur euro euros евро євро ", " usdt ", " ton ",
    " ⭐ xtr "}; // as in base::currency
constexpr std::array free_words{" free бесплатн* безкоштовн* безоплатн* "};
constexpr std::array month_words{" january jan января січня ", " february feb февраля лютого ",
    " march mar марта березня ", " april apr апреля квітня ", " may мая травня ", " june jun июня червня ",
    " july jul июля липня ", " august aug августа серпня ", " september sep сентября вересня ",
    " october oct октября жовтня ", " november nov ноября листопада ", " december dec декабря грудня "};
constexpr std::array weekday_words{" sunday воскресенье неділю ", " monday понедельник понеділок ",
    " tuesday вторник вівторок ", " wednesday среду середу ", " thursday четверг четвер ",
    " friday пятницу п'ятницю ", " saturday субботу суботу "};
constexpr std::array weekday_prepositions{" on this next в во у эту этот это цю цей "};
constexpr std::array days_ahead_words{
    " today tonight сегодня сьогодні ", " tomorrow завтра ", " послезавтра післязавтра "};

// The index of the entry that lists `word`.
std::optional<unsigned> meaning_of(const std::string& word, std::span<const char* const> entries)
{
    for (unsigned i = 0; i < entries.size(); ++i)
        for (std::string_view rest = entries[i] + 1; !rest.empty(); rest.remove_prefix(rest.find(' ') + 1)) {
            const auto listed_word = rest.substr(0, rest.find(' '));
            if (listed_word.ends_with('*') ? word.starts_with(listed_word.substr(0, listed_word.size() - 1))
                                           : word == listed_word)
                return i;
        }
    return std::nullopt;
}

// The end of the word, number ("1 500,50", "19:00") or other character at `from`. The text ends with blanks.
std::size_t end_of_token(std::u32string_view text, std::size_t from)
{
    const auto is_digit = [&](std::size_t i) { return text[i] >= U'0' && text[i] <= U'9'; };
    const auto continues_number = [&](std::size_t i) {
        if (input::general_category(text[i]) == "Zs")
            return is_digit(i + 1) && is_digit(i + 2) && is_digit(i + 3) && !is_digit(i + 4);
        const bool is_iso_date = text[i] == U'-' && ((i == from + 4 && text[i + 3] == U'-') ||
                                                        (i == from + 7 && text[i - 3] == U'-'));
        return is_digit(i) ||
               ((text[i] == U'.' || text[i] == U',' || text[i] == U':' || is_iso_date) && is_digit(i + 1));
    };
    const auto continues_word = [&](std::size_t i) {
        return input::is_letter(text[text[i] == U'\'' || text[i] == U'’' ? i + 1 : i]);
    };
    auto to = from + 1;
    while (is_digit(from) ? continues_number(to) : input::is_letter(text[from]) && continues_word(to))
        ++to;
    return to;
}

struct prose_token
{
    std::string source_text{}; // with the blanks before it
    std::string word{};        // folded
};

// The first and the last token are empty, so that each real one has two neighbours.
std::vector<prose_token> split_prose(std::string_view prose)
{
    const auto text = input::to_code_points(prose) + U"    ";
    std::vector<prose_token> out(1);
    for (std::size_t consumed = 0, from = 0; from < text.size(); from = std::max(from + 1, consumed)) {
        if (input::general_category(text[from]) == "Zs")
            continue;
        const auto to = end_of_token(text, from);
        const auto source_text = input::to_utf8(text.substr(consumed, to - consumed));
        out.push_back({source_text, input::fold_for_comparison(source_text)});
        consumed = to;
    }
    out.emplace_back();
    return out;
}

// "19:30" → "00:00"
std::string shape_of(std::string word)
{
    std::ranges::replace_if(word, [](char c) { return c >= '0' && c <= '9'; }, '0');
    return word;
}

std::optional<base::money> read_price(const std::string& number, const std::string& unit)
{
    const auto index = meaning_of(unit, currency_words);
    if (!index)
        return std::nullopt;
    const auto currency = static_cast<base::currency>(*index);
    const auto amount = input::parse_amount(number, base::decimals_of(currency)).value;
    return amount ? base::parse_money(amount->decimal, currency) : std::nullopt;
}

// This function and the next return the wrong words around `token`, or an empty text.
std::string wrong_price_at(
    const prose_token& previous, const prose_token& token, const prose_token& next, const post_facts& facts)
{
    const auto is_wrong = [&](const base::money& stated_price) {
        return std::ranges::none_of(facts.prices, [&](const base::money& actual_price) {
            return actual_price == stated_price ||
                   (facts.is_lowest_price && actual_price.currency == stated_price.currency &&
                       actual_price.parts < stated_price.parts);
        });
    };
    if (const auto price = read_price(token.word, next.word))
        return is_wrong(*price) ? token.source_text + next.source_text : "";
    if (const auto price = read_price(token.word, previous.word);
        price && !token.source_text.starts_with(' '))
        return is_wrong(*price) ? previous.source_text + token.source_text : "";
    const bool mentions_free = meaning_of(token.word, free_words) && previous.word != "feel" &&
                               previous.word != "-" && previous.word != "/";
    return mentions_free && std::ranges::count(facts.prices, 0, &base::money::parts) == 0 ? token.source_text
                                                                                          : "";
}

std::string wrong_day_at(const prose_token& previous, const prose_token& token, const prose_token& next,
    std::chrono::sys_days start, std::chrono::sys_days today)
{
    const std::chrono::year_month_day date(start);
    const auto day = static_cast<unsigned>(date.day()), month = static_cast<unsigned>(date.month());
    const auto year = static_cast<int>(date.year());
    const auto shape = shape_of(token.word);
    if (shape == "0" || shape == "00") {
        const auto next_month = meaning_of(next.word, month_words);
        const auto named_month = next_month ? next_month : meaning_of(previous.word, month_words);
        if (named_month && (*named_month + 1 != month || std::stoul(token.word) != day))
            return next_month ? token.source_text + next.source_text
                              : previous.source_text + token.source_text;
    }
    bool is_wrong = false;
    if (shape == "00.00.0000" || shape == "0.00.0000")
        is_wrong = fmt::format("{:0>10}", token.word) != fmt::format("{:02}.{:02}.{}", day, month, year);
    else if (shape == "00.00" && token.word.substr(3) >= "01" && token.word.substr(3) <= "12")
        is_wrong = token.word != fmt::format("{:02}.{:02}", day, month);
    else if (shape == "0000-00-00")
        is_wrong = token.word != fmt::format("{}-{:02}-{:02}", year, month, day);
    else if (const auto days_ahead = meaning_of(token.word, days_ahead_words))
        is_wrong = today + std::chrono::days(*days_ahead) != start;
    else if (const auto weekday = meaning_of(token.word, weekday_words);
        weekday && meaning_of(previous.word, weekday_prepositions))
        is_wrong = std::chrono::weekday(*weekday) != std::chrono::weekday(start);
    return is_wrong ? token.source_text : "";
}

// A text that names the start may name other times too: the doors, the end, another zone.
std::string wrong_time_in(const std::vector<prose_token>& tokens, std::chrono::minutes start)
{
    std::string out;
    for (std::size_t i = 1; i + 1 < tokens.size(); ++i) {
        const auto& word = tokens[i].word;
        if (const auto shape = shape_of(word); shape != "0:00" && shape != "00:00")
            continue;
        const int hour = tokens[i + 1].word == "pm" ? std::stoi(word) % 12 + 12 : std::stoi(word);
        if (hour * 60 + std::stoi(word.substr(word.size() - 2)) == start.count())
            return "";
        if (out.empty())
            out = word;
    }
    return out;
}

} // namespace

std::vector<text_finding> find_contradictions(
    std::string_view prose, const post_facts& facts, base::time_point published_at)
{
    using namespace std::chrono;
    std::vector<text_finding> out;
    std::set<std::string> reported{""}; // an empty excerpt means that nothing is wrong
    const auto add = [&](text_rule rule, std::string_view source_text) {
        if (const auto excerpt = input::clean_text(source_text); reported.insert(excerpt).second)
            out.push_back(
                {rule, excerpt, {message_for_rule(rule, /*is_certain=*/true), {{"found", excerpt}}}});
    };
    const auto tokens = split_prose(prose);
    for (std::size_t i = 1; i + 1 < tokens.size() && !facts.prices.empty(); ++i)
        add(text_rule::wrong_price, wrong_price_at(tokens[i - 1], tokens[i], tokens[i + 1], facts));
    if (!facts.starts_at || *facts.starts_at <= published_at)
        return out;
    const auto local = [&](base::time_point time) {
        return floor<minutes>(time) + minutes(texts::offset_of_zone(facts.time_zone, time));
    };
    const auto start = local(*facts.starts_at), publish_time = local(published_at);
    for (std::size_t i = 1; i + 1 < tokens.size(); ++i)
        add(text_rule::wrong_date, wrong_day_at(tokens[i - 1], tokens[i], tokens[i + 1], floor<days>(start),
                                       floor<days>(publish_time)));
    add(text_rule::wrong_date, wrong_time_in(tokens, start - floor<days>(start)));
    return out;
}

} // namespace coursegate::publisher
