#include "coursegate/boomstream/boomstream_responses.hpp"

#include "coursegate/boomstream/error_classification.hpp"
#include "coursegate/boomstream/moscow_time.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <stdexcept>

namespace coursegate::boomstream {

std::string_view to_string(outcome value)
{
    return base::name_of(value);
}

void throw_exception_from_error(const call_error& failure, const boost::source_location&)
{
    throw std::runtime_error(std::string(to_string(failure.code)) + ": " + failure.message);
}

namespace answers {

namespace {

using nlohmann::json;

constexpr std::size_t max_message_length = 300; // bytes, so at most as many characters

bool equals_ignore_case(std::string_view left, std::string_view right)
{
    return base::to_lower(left) == base::to_lower(right);
}

void redact_word(std::string& text, const std::string& word)
{
    if (word.size() < 4)
        return;
    for (auto at = text.find(word); at != std::string::npos; at = text.find(word, at))
        text.replace(at, word.size(), "***");
}

// Cleans the provider's message for a table row, a page, and a link that must quote the message exactly. The
// result has our secrets redacted, is one trimmed line of limited length, and is never empty.
std::string sanitize_message(std::string text, const redacted_secrets& secrets)
{
    redact_word(text, secrets.api_key.expose());
    redact_word(text, secrets.hash.expose());
    if (const auto& code = secrets.hash.expose(); code.size() == 9) // people write NNN-NNN-NNN
        redact_word(text, code.substr(0, 3) + "-" + code.substr(3, 3) + "-" + code.substr(6));
    for (std::size_t at = 0; at < text.size(); ++at) {
        const auto byte = static_cast<unsigned char>(text[at]);
        if (byte < 0x20 || byte == 0x7f)
            text[at] = ' ';
        else if (byte == 0xC2 && static_cast<unsigned char>(text[at + 1]) < 0xA0)
            text.replace(at, 2, " "); // U+0080 to U+009F: Cyrillic that was encoded twice is full of them
    }
    text.erase(0, text.find_first_not_of(' '));
    text.erase(text.find_last_not_of(' ') + 1);
    if (text.size() > max_message_length) {
        constexpr std::string_view cut = "…";
        auto end = max_message_length - cut.size();
        while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80)
            --end; // not in the middle of a character
        text.resize(end);
        text.erase(text.find_last_not_of(' ') + 1);
        text += cut;
    }
    if (text.empty())
        text = texts::msg("rejected with no reason given");
    return text;
}

call_error make_call_error(
    outcome code, std::string message, std::optional<std::chrono::milliseconds> wait = {})
{
    call_error out;
    out.code = code;
    out.message = std::move(message);
    out.wait = wait;
    return out;
}

// The member `name`, ignoring case; nullptr if absent.
const json* find_member(const json& object, std::string_view name)
{
    if (!object.is_object())
        return nullptr;
    for (auto it = object.begin(); it != object.end(); ++it)
        if (equals_ignore_case(it.key(), name))
            return &*it;
    return nullptr;
}

// The response of addbuyer has `Hash` at the root or deeper (Items.Item.Hash).
const json* find_deep(const json& value, std::string_view name, int depth = 4)
{
    if (const auto* found = find_member(value, name))
        return found;
    if (depth == 0 || !(value.is_object() || value.is_array()))
        return nullptr;
    for (const auto& child : value)
        if (const auto* found = find_deep(child, name, depth - 1))
            return found;
    return nullptr;
}

std::string text_of(const json* value)
{
    if (!value)
        return {};
    if (value->is_string())
        return value->get<std::string>();
    if (value->is_number_unsigned())
        return std::to_string(value->get<std::uint64_t>());
    if (value->is_number_integer())
        return std::to_string(value->get<std::int64_t>());
    return {};
}

// A code sent back as a number has lost its leading zeros.
std::string read_access_code(const json* value)
{
    auto text = text_of(value);
    if (value && value->is_number() && text.size() < 9)
        text.insert(0, 9 - text.size(), '0');
    return normalize_hash(text);
}

std::optional<int> integer_of(const json* value)
{
    const auto text = text_of(value);
    int out = 0;
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (text.empty() || failed != std::errc{} || end != text.data() + text.size())
        return std::nullopt;
    return out;
}

// An absent or all-zero date means "never". An unreadable date is an error, not "never".
call_result<std::optional<base::time_point>> parse_expiry(const json* value)
{
    const bool is_blank = !value || value->is_null();
    const bool readable = is_blank || value->is_string() || value->is_number();
    const auto parsed = parse_moscow_time(text_of(value));
    if (!readable || !parsed.has_value())
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned an invalid access expiry date")));
    return *parsed;
}

struct document
{
    json content;
    bool success = false; // `Status` is Success; false: `Status` is absent
};

call_result<document> parse_document(std::string_view body)
{
    const auto start = body.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
    if (start == std::string_view::npos)
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned an empty response")));
    if (body[start] == '<')
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned HTML or XML instead of JSON")));
    document out;
    out.content = json::parse(body.substr(start), nullptr, false);
    if (out.content.is_discarded())
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned truncated or malformed JSON")));
    if (!out.content.is_object())
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned an unrecognized response")));
    return out;
}

// True: `Status` is Success. False: `Status` is absent.
call_result<bool> read_success_status(const json& doc, const redacted_secrets& secrets)
{
    const auto* status = find_member(doc, "Status");
    if (!status || status->is_null())
        return false;
    const auto word = text_of(status);
    if (equals_ignore_case(word, "Success"))
        return true;
    if (!equals_ignore_case(word, "Failed"))
        return make_call_error(
            outcome::unknown, std::string(texts::msg("Boomstream returned an unknown Status")));
    auto message = text_of(find_member(doc, "Message"));
    const auto code = is_api_key_error(message) ? outcome::misconfigured : outcome::rejected;
    const bool needs_person = needs_manual_fix(message);
    auto out = make_call_error(code, sanitize_message(std::move(message), secrets));
    out.needs_person = needs_person;
    return out;
}

// Checks the HTTP status first, then the document's Status.
call_result<document> parse_checked_response(const raw_response& response, const redacted_secrets& secrets)
{
    const auto http = "HTTP " + std::to_string(response.status);
    if (response.status == 429)
        return make_call_error(
            outcome::busy, std::string(texts::msg("too many requests")), response.retry_after);
    if (response.status == 408 || response.status >= 500 || response.status < 200)
        return make_call_error(
            outcome::unknown, http); // a gateway's 502 says nothing about what happened behind it

    auto doc = parse_document(response.body);
    if (response.status >= 300) {
        // Boomstream refused before doing anything. Append its message, if there is one.
        std::string message = http;
        if (doc.has_value())
            if (auto text = text_of(find_member(doc->content, "Message")); !text.empty())
                message += ": " + text;
        const bool key = response.status == 401 || response.status == 403 || is_api_key_error(message);
        return make_call_error(
            key ? outcome::misconfigured : outcome::rejected, sanitize_message(std::move(message), secrets));
    }
    if (!doc.has_value())
        return doc.error();
    const auto parsed = read_success_status(doc->content, secrets);
    if (!parsed.has_value())
        return parsed.error();
    doc->success = *parsed;
    return doc;
}

// Boomstream may leave out an empty list. A response that has other data instead, or that nothing identifies as a
// success, must not pass for one: its reader would conclude that everything is gone.
bool omits_empty_list(const document& doc)
{
    if (!doc.success && (!find_member(doc.content, "Version") || find_member(doc.content, "Message")))
        return false;
    for (auto it = doc.content.begin(); it != doc.content.end(); ++it)
        if (it->is_structured() && !it->empty() && !equals_ignore_case(it.key(), "Versions"))
            return false;
    return true;
}

// The entries of a list, which comes as [...], {"Item": [...]}, {"Item": {...}}, or as a single entry that
// has the member `mark`.
call_result<std::vector<const json*>> items_of(
    const document& doc, std::string_view name, std::string_view mark)
{
    const auto* items = find_member(doc.content, name);
    if (!items && omits_empty_list(doc))
        return std::vector<const json*>();
    if (!items)
        return make_call_error(outcome::unknown, "Boomstream response has no list");
    if (items->is_object())
        if (const auto* inner = find_member(*items, "Item"))
            items = inner;
    std::vector<const json*> out;
    const bool is_empty = items->is_null() ||
                          (items->is_string() && items->get_ref<const std::string&>().empty()) ||
                          (items->is_object() && items->empty());
    if (is_empty)
        return out;
    if (items->is_array())
        for (const auto& item : *items)
            out.push_back(&item);
    else if (items->is_object() && find_member(*items, mark))
        out.push_back(items);
    else
        return make_call_error(outcome::unknown, "Boomstream returned a list in an unknown format");
    return out;
}

} // namespace

std::string normalize_hash(std::string_view text)
{
    std::string digits;
    for (const char c : text)
        if (c >= '0' && c <= '9')
            digits += c;
        else if (c != '-' && c != ' ')
            return std::string(text); // another kind of hash: not ours
    return digits;
}

call_result<granted> parse_grant(const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    const auto& [doc, success] = *parsed;
    const auto* hash = find_deep(doc, "Hash");
    const bool same =
        hash && base::equal_in_constant_time(read_access_code(hash), normalize_hash(secrets.hash.expose()));
    if (hash && !same)
        return make_call_error(outcome::other_code,
            std::string(texts::msg("Boomstream returned a different code than the one sent")));
    if (!success && !same)
        return make_call_error(outcome::unknown, "Boomstream response has neither a Status nor the code");
    const auto end = parse_expiry(find_deep(doc, "AccessExpirationDate"));
    if (!end.has_value())
        return end.error();
    granted out;
    out.ends_at = *end;
    out.activations_left = integer_of(find_deep(doc, "Recovery"));
    return out;
}

call_result<int> parse_activations(const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    return std::max(0, integer_of(find_deep(parsed->content, "Activation")).value_or(0));
}

call_result<std::vector<listed_subscription>> parse_subscriptions(
    const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    const auto items = items_of(*parsed, "Items", "Code");
    if (!items.has_value())
        return items.error();
    std::vector<listed_subscription> out;
    for (const auto* item : *items) {
        listed_subscription subscription;
        subscription.code = text_of(find_member(*item, "Code"));
        subscription.name = text_of(find_member(*item, "Name"));
        if (subscription.name.empty())
            subscription.name = text_of(find_member(*item, "Title"));
        if (const auto type = base::to_lower(text_of(find_member(*item, "Type")));
            type == "single" || type == "group")
            subscription.type = type;
        subscription.activations = integer_of(find_member(*item, "Activation"));
        const auto* ban = find_member(*item, "DeviceBan");
        subscription.bans_devices = ban != nullptr && (*ban == true || integer_of(ban) == 1);
        if (!subscription.code.empty())
            out.push_back(std::move(subscription));
    }
    return out;
}

call_result<std::string> parse_created_code(const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    auto code = text_of(find_deep(parsed->content, "Code"));
    if (code.empty() && !parsed->success)
        return make_call_error(outcome::unknown, "Boomstream response has neither a Status nor the code");
    return code;
}

call_result<std::string> parse_upload_url(const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    auto url = text_of(find_member(parsed->content, "UploadUrl"));
    if (!url.starts_with("http") || url.contains(secrets.api_key.expose()))
        return make_call_error(outcome::rejected, "Boomstream response has no usable upload URL");
    return url;
}

call_result<void> parse_success(const raw_response& response, const redacted_secrets& secrets)
{
    const auto a = parse_checked_response(response, secrets);
    if (!a.has_value())
        return a.error();
    return {};
}

call_result<void> parse_revoke(const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value()) {
        if (parsed.error().code == outcome::rejected && parsed.error().needs_person)
            return {}; // "… not found"
        return parsed.error();
    }
    if (!parsed->success)
        return make_call_error(outcome::unknown, "Boomstream response has no Status");
    return {};
}

call_result<std::vector<listed_buyer>> parse_buyer_list(
    const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    const auto items = items_of(*parsed, "Items", "Hash");
    if (!items.has_value())
        return items.error();
    std::vector<listed_buyer> out;
    out.reserve(items->size());
    for (const auto* item : *items) {
        auto hash = read_access_code(find_member(*item, "Hash"));
        if (hash.empty())
            continue;
        const auto end = parse_expiry(find_member(*item, "AccessExpirationDate"));
        if (!end.has_value())
            return end.error();
        listed_buyer buyer;
        buyer.hash = base::secret(std::move(hash));
        buyer.email = text_of(find_member(*item, "Email"));
        buyer.ends_at = *end;
        buyer.activations_left = integer_of(find_member(*item, "Recovery"));
        out.push_back(std::move(buyer));
    }
    return out;
}

call_result<std::vector<video_info>> parse_video_details(
    const raw_response& response, const redacted_secrets& secrets)
{
    const auto parsed = parse_checked_response(response, secrets);
    if (!parsed.has_value())
        return parsed.error();
    if (find_member(parsed->content, "Folders") && !find_member(parsed->content, "Medias"))
        return std::vector<video_info>(); // a folder that has only other folders
    const auto items = items_of(*parsed, find_member(parsed->content, "Medias") ? "Medias" : "Items", "Code");
    if (!items.has_value())
        return items.error();
    std::vector<video_info> out;
    for (const auto* item : *items) {
        video_info video;
        video.media = text_of(find_member(*item, "Code"));
        video.seconds = integer_of(find_member(*item, "Duration"));
        if (video.seconds && *video.seconds <= 0)
            video.seconds.reset();
        if (const auto* poster = find_member(*item, "Poster"))
            video.poster_url = text_of(find_member(*poster, "Url"));
        video.title = text_of(find_member(*item, "Title"));
        if (const auto status = text_of(find_member(*item, "MediaStatus")); !status.empty())
            video.is_processed = equals_ignore_case(status, "Done");
        const auto* size = find_member(*item, "FileSize");
        video.has_file = size != nullptr && size->dump().find_first_of("123456789") != std::string::npos;
        if (!video.media.empty())
            out.push_back(std::move(video));
    }
    return out;
}

call_result<folder_page> parse_folder_page(const raw_response& response, const redacted_secrets& secrets)
{
    const auto files = parse_video_details(response, secrets);
    if (!files.has_value())
        return files.error();
    folder_page out{*files};
    const auto parsed = parse_checked_response(response, secrets);
    if (const auto folders = items_of(*parsed, "Folders", "code"); folders.has_value())
        for (const auto* folder : *folders)
            if (auto code = text_of(find_member(*folder, "code")); !code.empty())
                out.folders.push_back(std::move(code));
    return out;
}

} // namespace answers
} // namespace coursegate::boomstream
