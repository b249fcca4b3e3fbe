#include "domain/facts/text_validation.hpp"

#include "domain/facts/contradictions.hpp"
#include "domain/facts/fact_word_detection.hpp"
#include "domain/facts/placeholder_rendering.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/site/markdown_message.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

namespace coursegate::publisher {
namespace {

using texts::msg;

// Markers for placeholders in the text that readers see. They are private-use characters, so the same character in a
// text is an error.
constexpr char32_t value_marker = U'\uE000', price_marker = U'\uE001', link_marker = U'\uE002',
                   name_marker = U'\uE003';
constexpr std::size_t max_findings = 12;

bool is_placeholder_marker(char32_t c)
{
    return c >= value_marker && c <= name_marker;
}

char32_t placeholder_marker(std::string_view name)
{
    if (name == "title" || name == "course")
        return name_marker;
    return name == "link" ? link_marker : name == "price" ? price_marker : value_marker;
}

bool is_one_of(char32_t c, std::u32string_view characters)
{
    return characters.find(c) != characters.npos;
}

bool is_in_word_list(const std::u32string& word, std::u32string_view between_blanks)
{
    return between_blanks.find(U' ' + word + U' ') != std::u32string_view::npos;
}

struct findings
{
    std::vector<text_finding> all{};

    void add(text_rule rule, bool is_certain, const std::string& found)
    {
        if (all.size() < max_findings && std::ranges::count(all, found, &text_finding::found) == 0)
            all.push_back({rule, found, {message_for_rule(rule, is_certain), {{"found", found}}}});
    }
};

// The characters from `from` to `to`, for a message: at most 40, with placeholders as {{…}}.
std::string excerpt_range(std::u32string_view text, std::size_t from, std::size_t to)
{
    std::u32string out;
    for (const auto character : text.substr(from, std::min<std::size_t>(to - from, 40)))
        if (is_placeholder_marker(character))
            out += U"{{…}}";
        else if (input::general_category(character)[0] != 'C')
            out += character;
    return input::to_utf8(out);
}

// The characters between the blanks around `position`.
std::string excerpt_word_at(std::u32string_view text, std::size_t position)
{
    const auto from = text.find_last_of(U" \n", position) + 1;
    return excerpt_range(
        text, from, std::max(from, std::min(text.find_first_of(U" \n", position), text.size())));
}

// Checks the placeholders, and returns the text as readers see it: without tags, and with a marker for each
// placeholder. The result ends with a line break, so every other character has a next one.
std::u32string check_and_mask_placeholders(std::string_view text, const post_facts& facts, findings& out)
{
    const auto placeholders = placeholders_of(facts, "en", "link");
    std::u32string masked_text;
    std::set<std::string> rendered_placeholders;
    for (const auto& line : site::parse_message(text)) {
        std::set<std::string> line_placeholders;
        bool is_line_omitted = false;
        for (const auto& span : line) {
            if (span.url == "{{link}}")
                line_placeholders.insert("link");
            else if (!span.url.empty())
                out.add(text_rule::address, /*is_certain=*/true, span.url);
            if (span.placeholder.empty()) {
                // Telegram shows the language above a code block.
                for (const auto character : input::to_code_points(
                         span.language.empty() ? span.text : span.language + '\n' + span.text))
                    masked_text += is_placeholder_marker(character) ? U'\uFFFD'
                                   : input::general_category(character) == "Zs" || character == U'\t'
                                       ? U' '
                                       : character;
                continue;
            }
            const auto found = std::ranges::find(placeholders, span.placeholder, &placeholder::name);
            if (found == placeholders.end())
                out.add(text_rule::unknown_slot, /*is_certain=*/true, span.text);
            is_line_omitted = is_line_omitted || (found != placeholders.end() && found->value.empty());
            line_placeholders.insert(span.placeholder);
            masked_text += placeholder_marker(span.placeholder);
        }
        if (!is_line_omitted)
            rendered_placeholders.merge(line_placeholders);
        masked_text += U'\n';
    }
    for (const auto& s : placeholders)
        if (s.is_required && !rendered_placeholders.contains(s.name))
            out.add(text_rule::missing_slot, /*is_certain=*/true, "{{" + s.name + "}}");
    return masked_text;
}

// Only punctuation and emoji may touch a placeholder. Whatever follows a link could become a part of its URL.
bool touches_placeholder(std::u32string_view text, std::size_t position)
{
    const auto is_emoji = [](char32_t c) {
        return c == U'\uFE0F' || (input::general_category(c) == "So" && !is_one_of(c, U"➖➕"));
    };
    for (auto i = position; i > 0 && !is_one_of(text[i - 1], U" \n"); --i)
        if (!is_one_of(text[i - 1], U"(«\"„“‘'") && !is_emoji(text[i - 1]))
            return true;
    const bool is_link = text[position] == link_marker;
    for (auto i = position + 1; !is_one_of(text[i], U" \n"); ++i)
        if (!is_one_of(text[i], is_link ? U".,!)" : U".,!?:;)»\"”“’'…") && (is_link || !is_emoji(text[i])))
            return true;
    return false;
}

bool is_invisible_char(std::u32string_view text, std::size_t position)
{
    const auto character = text[position];
    if (character == U'\u200D' || character == U'\uFE0F') // parts of emoji
        return position == 0 || input::is_letter(text[position - 1]) ||
               is_placeholder_marker(text[position - 1]);
    const auto category = input::general_category(character);
    // Other characters that are newer than our tables may be digits.
    const bool is_new_emoji = category == "Cn" && character >= U'\U0001F300' && character <= U'\U0001FAFF';
    return character == U'\uFFFD' || category == "Zl" || category == "Zp" ||
           (category[0] == 'C' && !is_new_emoji) || input::is_ignorable(character);
}

void check_characters(std::u32string_view text, findings& out)
{
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto character = text[i];
        const auto add = [&](text_rule rule, bool is_certain) {
            out.add(rule, is_certain, excerpt_word_at(text, i));
        };
        const auto folded = input::fold_letter(character);
        const bool is_clock_emoji = character >= U'🕐' && character <= U'🕧';
        if (is_placeholder_marker(character)) {
            if (touches_placeholder(text, i))
                add(text_rule::glued_slot, /*is_certain=*/true);
        }
        else if (character != U'\n' && is_invisible_char(text, i))
            add(text_rule::hidden, /*is_certain=*/true);
        else if (input::general_category(character)[0] == 'N' ||
                 folded.find_first_of(U"0123456789") != folded.npos || is_clock_emoji ||
                 is_one_of(character, U"🔟💯🔢🔞⚀⚁⚂⚃⚄⚅零一二三四五六七八九十百千万"))
            add(text_rule::digit, /*is_certain=*/true);
        else if (input::general_category(character) == "Sc" || is_one_of(character, U"💲💵💶💷💴"))
            add(text_rule::currency, /*is_certain=*/true);
        else if (folded == U"@" || text.substr(i).starts_with(U"://"))
            add(text_rule::address, /*is_certain=*/true);
        else if (folded == U"%" || character == U'🆓')
            add(text_rule::promise, /*is_certain=*/false);
        else if (text.substr(i).starts_with(U"{{") || text.substr(i).starts_with(U"}}") ||
                 (character == U'{' && input::is_letter(text[i + 1])))
            add(text_rule::unknown_slot, /*is_certain=*/true);
        else if (character >= U'\u0334' && character <= U'\u0338') // strikes a character through
            add(text_rule::hidden, /*is_certain=*/false);
    }
}

// A run of letters, or a placeholder's marker. A capital after a small letter begins a new run, as in a hashtag.
struct letter_run
{
    std::u32string letters; // folded
    std::u32string gap;     // what stands before the run, folded
    std::size_t from = 0, to = 0;
};

std::vector<letter_run> split_letter_runs(std::u32string_view text)
{
    std::vector<letter_run> out;
    std::u32string gap = U" ";
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto is_regional_indicator = [](char32_t c) { return c >= U'🇦' && c <= U'🇿'; };
        if (is_regional_indicator(text[i]) && is_regional_indicator(text[i + 1])) {
            // A pair is drawn as a flag; a single one looks like a letter.
            gap += text[i++];
            continue;
        }
        if (is_one_of(text[i], U"'’ʼ") && is_one_of(text[i + 1], U"яюєїЯЮЄЇ")) // inside a Ukrainian word
            continue;
        const bool is_case_boundary =
            i > 0 && input::general_category(text[i]) == "Lu" && input::general_category(text[i - 1]) == "Ll";
        for (const auto character : input::fold_letter(text[i])) {
            if ((!input::is_letter(character) || character == U'ʼ') && !is_placeholder_marker(character)) {
                // Unicode classes the Ukrainian apostrophe as a letter.
                gap += character == U'。' ? U'.' : character;
                continue;
            }
            if (!gap.empty() || is_case_boundary)
                out.push_back({U"", std::exchange(gap, U""), i});
            out.back().letters += character;
            out.back().to = i + 1;
        }
    }
    return out;
}

// Looks up the run `first`, alone and joined with the runs that follow: "to-mor-row", "t o d a y", "to day".
void check_fact_words_at(
    std::u32string_view text, const std::vector<letter_run>& runs, std::size_t first, findings& out)
{
    std::u32string word;
    bool has_blank = false, is_spelled = true;
    for (auto last = first;
        last < runs.size() && word.size() < 16 && (last == first || is_fact_word_prefix(word)); ++last)
    {
        const auto previous_size = word.size();
        word += runs[last].letters;
        has_blank =
            has_blank || (last > first && runs[last].gap.find_first_of(U" \n") != std::u32string::npos);
        is_spelled = is_spelled && runs[last].letters.size() == 1;
        const auto match = find_fact_word(word);
        if (!match || (last > first && match->matched <= previous_size))
            continue;
        // Adjacent words may spell a fact word by chance, especially a short one.
        const bool may_be_coincidence = has_blank && !(is_spelled && word.size() > 2);
        if (!may_be_coincidence || match->matched >= (match->is_certain ? 4 : 6))
            out.add(match->rule, match->is_certain && !may_be_coincidence,
                excerpt_range(text, runs[first].from, runs[last].to));
    }
}

// Finds a fact word at the end of a longer word: "#startstomorrow", "ninehundred". Short ones would match by chance.
std::optional<fact_word> find_fact_suffix(const std::u32string& word)
{
    for (std::size_t size = 5; size < std::min<std::size_t>(word.size(), 16); ++size) {
        const auto match = find_fact_word(word.substr(word.size() - size));
        if (match && match->matched >= (match->is_certain ? 5U : match->rule == text_rule::number ? 6U : 8U))
            return find_fact_word(word) ? std::nullopt : match;
    }
    return std::nullopt;
}

// Telegram makes a link of any name with a top-level domain, in any case of letters. "Node.js" has the same shape,
// "e.g." has not.
bool may_be_domain(const std::vector<letter_run>& runs, std::size_t i)
{
    const auto& gap = runs[i].gap;
    const bool is_short = runs[i].letters.size() == 1 && (i + 1 == runs.size() || !runs[i + 1].gap.empty());
    return !is_short && gap.ends_with(U'.') && !gap.ends_with(U"..") && gap.find_first_of(U" \n") == gap.npos;
}

// "not {{date}}", "{{price}} a lesson"
bool alters_placeholder_meaning(const letter_run& left, const letter_run& right)
{
    constexpr std::u32string_view before_value =
        U" not no never before after until till from was were instead of than under over minus plus save "
        U"не ни нет до после от вместо было была минус плюс экономия після від замість було була мінус ні ";
    constexpr std::u32string_view after_price = U" k к x off per each a an for за в у на с з ";
    if (right.letters[0] == value_marker || right.letters[0] == price_marker)
        return right.gap.find_first_of(U"\n.!?") == right.gap.npos &&
               is_in_word_list(left.letters, before_value);
    return left.letters[0] == price_marker &&
           (right.gap == U" / " || (right.gap == U" " && is_in_word_list(right.letters, after_price)));
}

void check_words(std::u32string_view text, findings& out)
{
    const auto is_latin = [](char32_t c) { return c >= U'a' && c <= U'z'; };
    const auto is_cyrillic = [](char32_t c) { return (c >= U'а' && c <= U'я') || is_one_of(c, U"ієґ"); };
    const auto runs = split_letter_runs(text);
    for (std::size_t i = 0; i < runs.size(); ++i) {
        const auto& word = runs[i].letters;
        const auto quoted_from = [&](std::size_t first) {
            return excerpt_range(text, runs[first].from, runs[i].to);
        };
        check_fact_words_at(text, runs, i, out);
        if (const auto match = find_fact_suffix(word))
            out.add(match->rule, /*is_certain=*/false, quoted_from(i));
        if (!is_placeholder_marker(word[0]) && !std::ranges::all_of(word, is_latin) &&
            !std::ranges::all_of(word, is_cyrillic))
            out.add(text_rule::hidden, /*is_certain=*/false, quoted_from(i));
        if (i > 0 && may_be_domain(runs, i))
            out.add(text_rule::address,
                is_in_word_list(word, U" com org ru ua me io co ly su by kz info site online app рф укр "),
                quoted_from(i - 1));
        if (i > 0 && alters_placeholder_meaning(runs[i - 1], runs[i]))
            out.add(text_rule::glued_slot, /*is_certain=*/false, quoted_from(i - 1));
    }
}

bool check_length(std::string_view text, const post_facts& facts, findings& out)
{
    const bool fits = worst_case_length(text, facts) <= max_text_length;
    if (!fits)
        out.add(text_rule::too_long, /*is_certain=*/true, std::to_string(max_text_length));
    return fits;
}

} // namespace

std::string_view message_for_rule(text_rule rule, bool is_certain)
{
    const auto unverified_fact = msg("“{found}” may be an unverified price, time or venue.");
    switch (rule) {
    case text_rule::unknown_slot:
        return msg("“{found}” is not a valid placeholder for this post.");
    case text_rule::missing_slot:
        return msg("Add {found} to a line that has no empty placeholders.");
    case text_rule::glued_slot:
        return is_certain ? msg("Add spaces around the placeholder in “{found}”.")
                          : msg("“{found}” may change the meaning of the placeholder next to it.");
    case text_rule::empty:
        return msg("The post could be empty. Add a line without placeholders.");
    case text_rule::too_long:
        return msg("With placeholders filled in, the text is longer than {found} characters. Shorten it.");
    case text_rule::hidden:
        return is_certain ? msg("“{found}” contains an invisible character. Retype it.")
                          : msg("“{found}” mixes alphabets or contains characters that cannot be checked.");
    case text_rule::digit:
        return msg("“{found}” contains a digit. Use placeholders for numbers.");
    case text_rule::number:
        return msg("“{found}” may be an unverified number.");
    case text_rule::promise:
        return msg("“{found}” may be an unverified claim.");
    case text_rule::address:
        return is_certain ? msg("“{found}” looks like a URL. Use the link placeholder.") : unverified_fact;
    case text_rule::date:
        return is_certain ? msg("“{found}” is a day or month. Use placeholders for dates.") : unverified_fact;
    case text_rule::currency:
        return is_certain ? msg("“{found}” is a currency. Use placeholders for prices.") : unverified_fact;
    case text_rule::wrong_price:
        return msg("“{found}” does not match the current price.");
    case text_rule::wrong_date:
        break;
    }
    return msg("“{found}” does not match the start of the event.");
}

std::size_t worst_case_length(std::string_view text, const post_facts& facts)
{
    if (input::to_code_points(text).size() > max_source_length)
        return max_message_length;
    const std::string link(80, 'x');
    std::size_t out = 0;
    for (const auto locale : texts::languages) {
        const auto rendered = render_post_text(text, facts, locale, link);
        out = std::max(out, rendered.is_truncated ? max_message_length : rendered.length);
    }
    return out;
}

std::vector<text_finding> validate_model_text(std::string_view text, const post_facts& facts)
{
    findings out;
    if (!check_length(text, facts, out))
        return out.all;
    const auto masked_text = check_and_mask_placeholders(text, facts, out);
    check_characters(masked_text, out);
    check_words(masked_text, out);
    return out.all;
}

text_validation validate_author_text(
    std::string_view text, const post_facts& facts, base::time_point published_at)
{
    findings errors;
    if (!check_length(text, facts, errors))
        return {errors.all, {}};
    const auto placeholders = placeholders_of(facts, "en", "link");
    std::string prose;
    for (const auto& line : site::parse_message(text)) {
        for (const auto& span : line) {
            prose += span.is_code || !span.placeholder.empty() ? "\n" : span.text;
            if (!span.placeholder.empty() &&
                std::ranges::count(placeholders, span.placeholder, &placeholder::name) == 0)
                errors.add(text_rule::unknown_slot, /*is_certain=*/true, span.text);
        }
        prose += '\n';
    }
    // Telegram takes no empty message, and the seats left can vanish without a new approval.
    auto minimal_facts = facts;
    minimal_facts.seats_left.reset();
    if (errors.all.empty() &&
        base::trimmed(render_post_text(text, minimal_facts, "en", "link").plain).empty())
        errors.add(text_rule::empty, /*is_certain=*/true, "");
    return {errors.all, find_contradictions(prose, facts, published_at)};
}

} // namespace coursegate::publisher
