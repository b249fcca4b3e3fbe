#include "coursegate/texts/catalogue.hpp"

#include "compiled.hpp"

#include "coursegate/base/text.hpp"

#include <boost/locale/gnu_gettext.hpp>

#include <algorithm>
#include <charconv>
#include <locale>
#include <mutex>
#include <stdexcept>

namespace coursegate::texts {
namespace {

namespace gettext = boost::locale::gnu_gettext;
using messages = boost::locale::message_format<char>;

// Each language has its own locale. The process's locale stays "C", because all code shares it.
std::locale load_locale(std::string_view language)
{
    gettext::messages_info info;
    info.language = language;
    info.encoding = "UTF-8";
    info.domains.emplace_back("coursegate");
    info.paths.emplace_back("."); // one dummy path; the callback responds from memory
    info.callback = [bytes = compiled_catalogue(language)](const std::string&, const std::string&) {
        return std::vector<char>(bytes.begin(), bytes.end());
    };
    std::locale out(std::locale::classic(), gettext::create_messages_facet<char>(info));
    // The reader silently skips an invalid catalogue, so check for the header that each of ours begins with.
    if (std::use_facet<messages>(out).get(0, nullptr, "") == nullptr)
        throw std::logic_error("the translations for " + std::string(language) + " cannot be read");
    return out;
}

// An unknown language gets the first one.
const messages& messages_in(std::string_view language)
{
    static std::array<std::once_flag, languages.size()> once;
    static std::array<std::locale, languages.size()> loaded;
    const auto found = std::ranges::find(languages, language);
    const auto index = found == languages.end() ? 0 : static_cast<std::size_t>(found - languages.begin());
    std::call_once(once[index], [index] { loaded[index] = load_locale(languages[index]); });
    return std::use_facet<messages>(loaded[index]);
}

std::string fill_placeholders(std::string_view pattern, const values& args)
{
    std::string out;
    out.reserve(pattern.size() + 32);
    for (std::size_t pos = 0; pos < pattern.size();) {
        const auto open = std::min(pattern.find('{', pos), pattern.size());
        out += pattern.substr(pos, open - pos);
        if (open == pattern.size())
            break;
        const auto end = pattern.find('}', open);
        if (end == pattern.npos)
            return out += pattern.substr(open);
        const auto name = pattern.substr(open + 1, end - open - 1);
        const auto value =
            std::find_if(args.begin(), args.end(), [&](const auto& v) { return v.first == name; });
        if (value != args.end())
            out += value->second;
        pos = end + 1;
    }
    return out;
}

} // namespace

catalogue::catalogue() = default;

std::string catalogue::translated_pattern(std::string_view language, std::string_view msgid) const
{
    const std::string id(msgid);
    const auto* found = messages_in(language).get(0, nullptr, id.c_str());
    return found != nullptr ? found : id;
}

bool catalogue::has(std::string_view msgid) const
{
    const std::string id(msgid);
    return !id.empty() && messages_in("en").get(0, nullptr, id.c_str()) != nullptr;
}

std::string catalogue::text(std::string_view language, std::string_view msgid, const values& args) const
{
    if (language == "en") // the English catalogue repeats its keys, and is needed only for plurals
        return fill_placeholders(msgid, args);
    const std::string id(msgid);
    const auto* found = messages_in(language).get(0, nullptr, id.c_str());
    return fill_placeholders(found != nullptr ? std::string_view(found) : msgid, args);
}

std::string catalogue::text(std::string_view language, std::string_view singular, std::string_view plural,
    std::int64_t count, const values& args) const
{
    const std::string id(singular);
    // The facet takes an int; a larger number has the same plural form as its last digits.
    const auto last_digits = static_cast<int>(count % 1'000'000);
    const auto* found = messages_in(language).get(0, nullptr, id.c_str(), last_digits);
    auto all = args;
    all.emplace_back("n", format_integer(count, language));
    return fill_placeholders(found != nullptr ? std::string_view(found)
                             : count == 1     ? singular
                                              : plural,
        all);
}

std::optional<std::string> preferred_language(std::string_view accept_language)
{
    std::optional<std::string> best_language;
    double best_weight = 0;
    while (!accept_language.empty()) {
        const auto comma = accept_language.find(',');
        auto range = accept_language.substr(0, comma);
        accept_language.remove_prefix(comma == accept_language.npos ? accept_language.size() : comma + 1);

        double weight = 1;
        if (const auto quality_at = range.find(";q="); quality_at != range.npos) {
            const auto digits = range.substr(quality_at + 3);
            if (std::from_chars(digits.data(), digits.data() + digits.size(), weight).ec != std::errc())
                weight = 0;
            range = range.substr(0, quality_at);
        }
        const auto first = range.find_first_not_of(' ');
        if (first == range.npos || range.size() < first + 2)
            continue;
        const auto language = base::to_lower(range.substr(first, 2));
        const bool is_complete_tag =
            range.size() == first + 2 || range[first + 2] == '-' || range[first + 2] == ' ';
        if (is_complete_tag && weight > best_weight &&
            (language == "ru" || language == "uk" || language == "en"))
        {
            best_language = language;
            best_weight = weight;
        }
    }
    return best_language;
}

std::vector<std::string_view> placeholders_in(std::string_view text)
{
    std::vector<std::string_view> out;
    for (auto open = text.find('{'); open != text.npos; open = text.find('{', open)) {
        const auto end = text.find('}', open);
        if (end == text.npos)
            break;
        out.push_back(text.substr(open + 1, end - open - 1));
        open = end;
    }
    return out;
}

std::string format_integer(std::int64_t number, std::string_view language)
{
    auto digits = std::to_string(number);
    const std::size_t first = number < 0 ? 1 : 0;
    const auto count = digits.size() - first;
    const bool english = language == "en";
    // Russian and Ukrainian leave four digits together.
    if (count <= (english ? 3U : 4U))
        return digits;
    for (auto pos = digits.size() - 3; pos > first && pos < digits.size(); pos -= 3)
        digits.insert(pos, english ? "," : "\u00a0");
    return digits;
}

} // namespace coursegate::texts
