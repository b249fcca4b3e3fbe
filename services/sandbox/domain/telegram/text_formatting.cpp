#include "domain/telegram/text_formatting.hpp"

#include "domain/telegram/api_error.hpp"
#include "domain/telegram/url_validation.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdint>
#include <tuple>

namespace coursegate::sandbox::telegram {

namespace {

constexpr std::string_view spaces = " \t\r\n\v\f";

bool is_space(char c)
{
    return spaces.contains(c);
}

bool is_word_char(char c)
{
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || (c & 0x80) != 0;
}

void append_utf8(std::string& out, std::uint32_t code)
{
    if (code < 0x80) {
        out += static_cast<char>(code);
        return;
    }
    const int continuation_bytes = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    constexpr std::array lead_bytes{0x00, 0xC0, 0xE0, 0xF0};
    out += static_cast<char>(lead_bytes[static_cast<std::size_t>(continuation_bytes)] |
                             static_cast<int>(code >> (6 * continuation_bytes)));
    for (int i = continuation_bytes - 1; i >= 0; --i)
        out += static_cast<char>(0x80 | static_cast<int>((code >> (6 * i)) & 0x3F));
}

bool is_link(const std::string& url)
try {
    validate_link("", url, true);
    return true;
}
catch (const api_error&) {
    return false;
}

int utf16_length(std::string_view utf8)
{
    const auto size = measure_text(utf8);
    return size ? size->units : 0;
}

// HTML as Telegram reads it, which is stricter than a browser and looser than XML.
class html_reader
{
public:
    explicit html_reader(std::string_view html) : in_(html) {}

    text parse_markup()
    {
        while (at_ < in_.size()) {
            if (in_[at_] == '&' && decode_html_entity(out_.plain))
                continue;
            if (in_[at_] != '<') {
                out_.plain += in_[at_++];
                continue;
            }
            const auto begin = at_++;
            if (peek() == '/')
                parse_end_tag(begin);
            else
                parse_start_tag(begin);
        }
        if (!open_.empty())
            throw parse_error("Can't find end tag corresponding to start tag \"" + open_.back().name + '"');
        if (!measure_text(out_.plain))
            throw parse_error(
                "Text contains invalid Unicode characters after decoding HTML entities, check for "
                "unmatched surrogate code units");
        std::erase_if(out_.entities, [](const entity& entity) { return entity.length == 0; });
        return std::move(out_);
    }

private:
    struct tag
    {
        std::string name;
        std::string argument, format;
        std::size_t entity = 0; // index of its reserved entity, so that outer entities come first
        std::size_t from = 0;   // in bytes
    };

    static api_error parse_error(const std::string& description)
    {
        return bad_request("can't parse entities: " + description);
    }
    static std::string byte_offset_suffix(std::size_t offset)
    {
        return " at byte offset " + std::to_string(offset);
    }

    char peek() const { return at_ < in_.size() ? in_[at_] : '\0'; }
    void skip_spaces()
    {
        while (at_ < in_.size() && is_space(in_[at_]))
            ++at_;
    }
    std::string_view read_until(std::string_view ends)
    {
        const auto from = at_;
        while (at_ < in_.size() && !is_space(in_[at_]) && !ends.contains(in_[at_]))
            ++at_;
        return in_.substr(from, at_ - from);
    }

    // Decodes "&lt;", "&#1078;" or "&#x416;". Returns false and changes nothing for unknown names ("&nbsp;").
    bool decode_html_entity(std::string& out)
    {
        auto end = at_ + 1;
        std::uint32_t code = 0;
        if (end < in_.size() && in_[end] == '#') {
            ++end;
            const bool is_hex = end < in_.size() && in_[end] == 'x';
            const auto* const from = in_.data() + end + (is_hex ? 1 : 0);
            const auto [stop, ec] = std::from_chars(from, in_.data() + in_.size(), code, is_hex ? 16 : 10);
            end = static_cast<std::size_t>(stop - in_.data());
            if (ec != std::errc{} || code == 0 || code >= 0x10FFFF)
                return false;
        }
        else {
            while (end < in_.size() && std::isalpha(static_cast<unsigned char>(in_[end])) != 0)
                ++end;
            const auto name = in_.substr(at_ + 1, end - at_ - 1);
            code = name == "lt" ? '<' : name == "gt" ? '>' : name == "amp" ? '&' : name == "quot" ? '"' : 0;
            if (code == 0)
                return false;
        }
        at_ = end < in_.size() && in_[end] == ';' ? end + 1 : end;
        append_utf8(out, code);
        return true;
    }

    void parse_start_tag(std::size_t begin)
    {
        tag element;
        element.name = base::to_lower(read_until(">"));
        if (at_ >= in_.size())
            throw parse_error("Unclosed start tag" + byte_offset_suffix(begin));
        static constexpr std::array supported_tags{"a", "b", "strong", "i", "em", "s", "strike", "del", "u",
            "ins", "tg-spoiler", "tg-emoji", "tg-time", "span", "pre", "code", "blockquote"};
        if (std::ranges::find(supported_tags, element.name) == supported_tags.end())
            throw parse_error("Unsupported start tag \"" + element.name + '"' + byte_offset_suffix(begin));
        for (skip_spaces(); peek() != '>'; skip_spaces())
            read_attribute(element, begin);
        ++at_;
        if (element.name == "span" && element.argument != "tg-spoiler")
            throw parse_error("Tag \"span\" must have class \"tg-spoiler\"" + byte_offset_suffix(begin));
        element.entity = out_.entities.size();
        element.from = out_.plain.size();
        entity placeholder_entity;
        placeholder_entity.offset = utf16_length(out_.plain);
        out_.entities.push_back(std::move(placeholder_entity));
        open_.push_back(std::move(element));
    }

    void read_attribute(tag& element, std::size_t begin)
    {
        const auto name = read_until("=>");
        if (name.empty())
            throw parse_error(
                "Empty attribute name in the tag \"" + element.name + '"' + byte_offset_suffix(begin));
        skip_spaces();
        if (element.name == "blockquote" && name == "expandable" && peek() != '=') {
            element.argument = "expandable";
            return;
        }
        if (peek() != '=')
            throw parse_error("Expected equal sign in declaration of an attribute of the tag \"" +
                              element.name + '"' + byte_offset_suffix(begin));
        ++at_;
        skip_spaces();
        std::string value;
        const char quote = peek();
        if (quote == '\'' || quote == '"') {
            ++at_;
            while (at_ < in_.size() && in_[at_] != quote)
                if (in_[at_] != '&' || !decode_html_entity(value))
                    value += in_[at_++];
            at_ = std::min(at_ + 1, in_.size());
        }
        else {
            const auto from = at_;
            while (std::isalnum(static_cast<unsigned char>(peek())) != 0 || peek() == '.' || peek() == '-')
                ++at_;
            value = base::to_lower(in_.substr(from, at_ - from));
            if (at_ < in_.size() && !is_space(peek()) && peek() != '>')
                throw parse_error("Unexpected end of name token" + byte_offset_suffix(from));
        }
        if (at_ >= in_.size())
            throw parse_error("Unclosed start tag" + byte_offset_suffix(begin));

        constexpr std::string_view language = "language-";
        if ((element.name == "a" && name == "href") || (element.name == "tg-emoji" && name == "emoji-id") ||
            (element.name == "tg-time" && name == "unix") || (element.name == "span" && name == "class"))
            element.argument = std::move(value);
        else if (element.name == "tg-time" && name == "format")
            element.format = std::move(value);
        else if (element.name == "code" && name == "class" && value.starts_with(language))
            element.argument = value.substr(language.size());
        else if (element.name == "blockquote" && name == "expandable")
            element.argument = "expandable";
    }

    void parse_end_tag(std::size_t begin)
    {
        ++at_;
        const auto name = base::to_lower(read_until(">"));
        skip_spaces();
        if (open_.empty())
            throw parse_error("Unexpected end tag" + byte_offset_suffix(begin));
        if (peek() != '>')
            throw parse_error("Unclosed end tag" + byte_offset_suffix(begin));
        ++at_;
        auto element = std::move(open_.back());
        open_.pop_back();
        if (!name.empty() && name != element.name)
            throw parse_error("Unmatched end tag" + byte_offset_suffix(begin) + ", expected \"</" +
                              element.name + ">\", found \"</" + name + ">\"");
        auto& entity = out_.entities[element.entity];
        entity.length = utf16_length(out_.plain) - entity.offset;
        if (entity.length > 0)
            close_tag_as_entity(element, entity);
    }

    void close_tag_as_entity(tag& element, entity& entity)
    {
        using pair = std::pair<std::string_view, std::string_view>;
        static constexpr std::array types{pair{"b", "bold"}, pair{"strong", "bold"}, pair{"i", "italic"},
            pair{"em", "italic"}, pair{"u", "underline"}, pair{"ins", "underline"},
            pair{"s", "strikethrough"}, pair{"strike", "strikethrough"}, pair{"del", "strikethrough"},
            pair{"span", "spoiler"}, pair{"tg-spoiler", "spoiler"}, pair{"tg-emoji", "custom_emoji"},
            pair{"tg-time", "date_time"}, pair{"pre", "pre"}, pair{"code", "code"}};
        const auto* const known = std::ranges::find(types, element.name, &pair::first);
        if (known != types.end())
            entity.type = known->second;
        if (element.name == "blockquote")
            entity.type = element.argument.empty() ? "blockquote" : "expandable_blockquote";
        if (element.name == "a") {
            entity.type = "text_link";
            entity.argument = element.argument.empty() ? out_.plain.substr(element.from) : element.argument;
            constexpr std::string_view person = "tg://user?id=";
            if (entity.argument.starts_with(person)) {
                entity.type = "text_mention";
                entity.argument.erase(0, person.size());
            }
            else if (!is_link(entity.argument))
                entity.length = 0; // the text stays
        }
        if (element.name == "tg-emoji" || element.name == "tg-time") {
            std::int64_t id = 0;
            const auto* const end = element.argument.data() + element.argument.size();
            const auto [stop, ec] = std::from_chars(element.argument.data(), end, id);
            if (ec != std::errc{} || stop != end || id == 0)
                throw parse_error(element.name == "tg-emoji" ? "Invalid custom emoji identifier specified"
                                                             : "Invalid unix time specified");
            entity.argument = element.argument;
            entity.format = element.format;
        }
        if (element.name == "code" && !open_.empty() && open_.back().name == "pre")
            entity.argument = element.argument;
        // <pre><code class="language-x">…</code></pre> is one entity, and nothing else is formatted inside.
        if (element.name == "pre")
            for (auto i = element.entity + 1; i < out_.entities.size(); ++i) {
                auto& inner = out_.entities[i];
                if (inner.type == "code" && inner.length == entity.length)
                    entity.argument = inner.argument;
                inner.length = 0;
            }
    }

    std::string_view in_;
    std::size_t at_ = 0;
    text out_;
    std::vector<tag> open_;
};

// The end and type of the entity that Telegram detects at `from`; the end is `from` if there is none.
std::pair<std::size_t, std::string_view> detect_entity_at(std::string_view source, std::size_t from)
{
    const auto word_end = [&](std::size_t offset) {
        while (offset < source.size() && is_word_char(source[offset]))
            ++offset;
        return offset;
    };
    const auto rest = source.substr(from);
    if (source[from] == '/') {
        auto end = word_end(from + 1);
        if (end > from + 1 && end < source.size() && source[end] == '@')
            end = word_end(end + 1);
        return {end > from + 1 ? end : from, "bot_command"};
    }
    if (source[from] == '#' || source[from] == '@') {
        const auto end = word_end(from + 1);
        const std::size_t min_value = source[from] == '#' ? 1 : 3;
        return {end > from + min_value ? end : from, source[from] == '#' ? "hashtag" : "mention"};
    }
    if (rest.starts_with("http://") || rest.starts_with("https://")) {
        auto end = std::min(source.find_first_of(spaces, from), source.size());
        while (std::string_view(".,;:!?)\"'").contains(source[end - 1]))
            --end;
        return {end, "url"};
    }
    auto end = from;
    while (end < source.size() &&
           (is_word_char(source[end]) || std::string_view("@.+-").find(source[end]) != source.npos))
        ++end;
    const auto word = source.substr(from, end - from);
    const auto sign = word.find('@');
    const bool is_email = sign != word.npos && sign > 0 && word.find('.', sign) != word.npos &&
                          word.find('@', sign + 1) == word.npos && word.back() != '.';
    return {is_email ? end : from, "email"};
}

void add_detected_entities(text& formatted)
{
    const auto& plain = formatted.plain;
    std::vector<entity> found;
    for (std::size_t offset = 0; offset < plain.size();) {
        const auto [end, type] = detect_entity_at(plain, offset);
        if (end > offset) {
            entity detected;
            detected.type = type;
            detected.offset = utf16_length(std::string_view(plain).substr(0, offset));
            detected.length = utf16_length(std::string_view(plain).substr(offset, end - offset));
            // Text that the author marked as code or as a link gets no detected entity.
            const bool is_taken = std::ranges::any_of(formatted.entities, [&](const entity& other) {
                static constexpr std::array atomic_types{"code", "pre", "text_link", "text_mention"};
                return std::ranges::find(atomic_types, other.type) != atomic_types.end() &&
                       other.offset < detected.offset + detected.length &&
                       detected.offset < other.offset + other.length;
            });
            if (!is_taken)
                found.push_back(std::move(detected));
            offset = end;
        }
        // on to the beginning of the next word
        const auto begins = [](char c) { return is_word_char(c) || c == '/' || c == '@' || c == '#'; };
        while (offset < plain.size() && begins(plain[offset]))
            ++offset;
        while (offset < plain.size() && !begins(plain[offset]))
            ++offset;
    }
    formatted.entities.insert(formatted.entities.end(), found.begin(), found.end());
}

} // namespace

std::optional<text_size> measure_text(std::string_view utf8)
{
    text_size out;
    for (std::size_t i = 0; i < utf8.size();) {
        const auto lead = static_cast<unsigned char>(utf8[i]);
        const std::size_t length = lead < 0x80 ? 1 : lead >= 0xC2 && lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
        if ((lead >= 0x80 && lead < 0xC2) || lead > 0xF4 || i + length > utf8.size())
            return std::nullopt;
        std::uint32_t code = length == 1 ? lead : lead & (0x7FU >> length);
        for (std::size_t k = 1; k < length; ++k) {
            const auto next = static_cast<unsigned char>(utf8[i + k]);
            if ((next & 0xC0U) != 0x80)
                return std::nullopt;
            code = (code << 6U) | (next & 0x3FU);
        }
        const bool is_too_long = (length == 3 && code < 0x800) || (length == 4 && code < 0x10000);
        if (is_too_long || (code >= 0xD800 && code < 0xE000) || code > 0x10FFFF)
            return std::nullopt;
        out.code_points += 1;
        out.units += length == 4 ? 2 : 1;
        i += length;
    }
    return out;
}

text parse_html(std::string_view html)
{
    return html_reader(html).parse_markup();
}

text normalize_text(text formatted)
{
    const auto size = utf16_length(formatted.plain);
    for (const auto& entity : formatted.entities) {
        if (entity.offset < 0)
            throw bad_request("receive an entity with incorrect offset " + std::to_string(entity.offset));
        if (entity.length < 0)
            throw bad_request("receive an entity with incorrect length " + std::to_string(entity.length));
        if (entity.offset > size)
            throw bad_request(
                "entity begins after the end of the text at UTF-16 offset " + std::to_string(entity.offset));
        if (entity.offset + entity.length > size)
            throw bad_request("entity beginning at UTF-16 offset " + std::to_string(entity.offset) +
                              " ends after the end of the text at UTF-16 offset " +
                              std::to_string(entity.offset + entity.length));
    }

    const auto from = std::min(formatted.plain.find_first_not_of(spaces), formatted.plain.size());
    const auto end_offset = formatted.plain.find_last_not_of(spaces) + 1;
    formatted.plain = formatted.plain.substr(from, std::max(end_offset, from) - from);
    const auto left = utf16_length(formatted.plain);
    for (auto& entity : formatted.entities) {
        const auto end = std::clamp(entity.offset + entity.length - static_cast<int>(from), 0, left);
        entity.offset = std::clamp(entity.offset - static_cast<int>(from), 0, left);
        entity.length = end - entity.offset;
    }
    std::erase_if(formatted.entities, [](const entity& entity) { return entity.length == 0; });
    add_detected_entities(formatted);
    std::ranges::stable_sort(formatted.entities, {},
        [](const entity& entity) { return std::tuple(entity.offset, -entity.length); });
    return formatted;
}

text prepare_message_text(text formatted, bool is_caption)
{
    constexpr int max_text_length = 4096, max_caption_length = 1024; // characters
    formatted = normalize_text(std::move(formatted));
    if (formatted.plain.empty() && !is_caption)
        throw bad_request("text must be non-empty");
    const auto characters = measure_text(formatted.plain)->code_points;
    if (characters > (is_caption ? max_caption_length : max_text_length))
        throw bad_request(is_caption ? "message caption is too long" : "message is too long");
    return formatted;
}

} // namespace coursegate::sandbox::telegram
