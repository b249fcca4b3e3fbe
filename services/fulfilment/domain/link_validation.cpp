#include "domain/link_validation.hpp"

#include "coursegate/base/enum_names.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/input/safe_link.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::fulfilment {
namespace {

using texts::msg;

constexpr std::size_t max_link_length = 1000;

constexpr base::enum_names<link_type, 6> link_type_names{
    {{{link_type::telegram, "t.me"}, {link_type::youtube, "youtube"}, {link_type::instagram, "instagram"},
        {link_type::tiktok, "tiktok"}, {link_type::github, "github"}, {link_type::any, "any"}}}};

// The components of an http URL.
struct parsed_url
{
    std::string scheme;                // "https"
    std::string full_host;             // lower case
    std::string host;                  // full_host without "www." and "m.", to recognize a platform
    std::string rest;                  // from the path on, as written
    std::vector<std::string> segments; // the path's segments, none empty
    std::string query;
};

bool has_valid_chars_and_length(
    std::string_view text, std::string_view extra_chars, std::size_t min_length, std::size_t max_length)
{
    return text.size() >= min_length && text.size() <= max_length &&
           std::all_of(text.begin(), text.end(), [&](char c) {
               return std::isalnum(static_cast<unsigned char>(c)) || extra_chars.find(c) != extra_chars.npos;
           });
}

bool is_valid_host(std::string_view host)
{
    const auto name = host.substr(0, host.find(':'));
    return has_valid_chars_and_length(name, ".-", 4, 253) && name.find('.') != name.npos &&
           name.find("..") == name.npos && name.front() != '.' && name.back() != '.';
}

std::vector<std::string> path_segments(std::string_view path)
{
    std::vector<std::string> out;
    while (!path.empty()) {
        const auto end = std::min(path.find('/'), path.size());
        if (end > 0)
            out.emplace_back(path.substr(0, end));
        path.remove_prefix(std::min(end + 1, path.size()));
    }
    return out;
}

std::optional<parsed_url> parse_link(std::string_view text)
{
    parsed_url out;
    const auto url = base::split_url(text);
    const bool has_scheme = url.root != url.authority;
    if (!input::is_safe_link((has_scheme ? "" : "https://") + std::string(text)))
        return std::nullopt;
    out.scheme = has_scheme ? base::to_lower(url.scheme) : "https";
    out.full_host = base::to_lower(url.authority);
    if (!is_valid_host(out.full_host))
        return std::nullopt;
    out.rest = url.rest;
    if (std::any_of(out.rest.begin(), out.rest.end(), [](unsigned char c) {
            return c <= ' ' || c == 0x7f || c == '"' || c == '<' || c == '>' || c == '\\';
        }))
        return std::nullopt;
    out.host = out.full_host;
    for (const std::string_view front : {"www.", "m."})
        if (out.host.starts_with(front))
            out.host.erase(0, front.size());
    const std::string_view rest = out.rest;
    const auto path = rest.substr(0, rest.find_first_of("?#"));
    out.segments = path_segments(path);
    if (path.size() < rest.size() && rest[path.size()] == '?')
        out.query = rest.substr(path.size() + 1, rest.find('#') - path.size() - 1);
    return out;
}

std::string query_value(std::string_view query, std::string_view name)
{
    while (!query.empty()) {
        const auto parameter = query.substr(0, query.find('&'));
        if (parameter.size() > name.size() && parameter.starts_with(name) && parameter[name.size()] == '=')
            return std::string(parameter.substr(name.size() + 1));
        query.remove_prefix(std::min(parameter.size() + 1, query.size()));
    }
    return {};
}

bool is_number(std::string_view text)
{
    return !text.empty() && text.size() < 12 &&
           std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

// Each function returns the normalized URL, or an empty string if the URL is not that platform's.

std::string normalize_telegram_url(const parsed_url& url)
{
    if (url.host != "t.me" && url.host != "telegram.me")
        return {};
    const auto& segments = url.segments;
    const std::string home = "https://t.me/";
    if (segments.size() == 1 && segments[0].starts_with('+') &&
        has_valid_chars_and_length(segments[0].substr(1), "_-", 8, 64))
        return home + segments[0];
    if (segments.size() == 2 && segments[0] == "joinchat" &&
        has_valid_chars_and_length(segments[1], "_-", 8, 64))
        return home + "+" + segments[1];
    if (segments.size() == 3 && segments[0] == "c" && is_number(segments[1]) && is_number(segments[2]))
        return home + "c/" + segments[1] + "/" + segments[2];
    const bool has_name = !segments.empty() && has_valid_chars_and_length(segments[0], "_", 4, 32) &&
                          std::isalpha(static_cast<unsigned char>(segments[0][0]));
    if (has_name && segments.size() == 1)
        return home + segments[0];
    if (has_name && segments.size() == 2 && is_number(segments[1]))
        return home + segments[0] + "/" + segments[1];
    return {};
}

std::string normalize_youtube_url(const parsed_url& url)
{
    const std::string home = "https://www.youtube.com/";
    const auto is_video = [](std::string_view id) { return has_valid_chars_and_length(id, "_-", 11, 11); };
    const auto& segments = url.segments;
    if (url.host == "youtu.be")
        return segments.size() == 1 && is_video(segments[0]) ? home + "watch?v=" + segments[0]
                                                             : std::string();
    if ((url.host != "youtube.com" && url.host != "music.youtube.com") || segments.empty())
        return {};
    if (const auto id = query_value(url.query, "v");
        segments.size() == 1 && segments[0] == "watch" && is_video(id))
        return home + "watch?v=" + id;
    if (const auto id = query_value(url.query, "list");
        segments.size() == 1 && segments[0] == "playlist" && has_valid_chars_and_length(id, "_-", 10, 64))
        return home + "playlist?list=" + id;
    if (segments.size() == 2 && (segments[0] == "shorts" || segments[0] == "live") && is_video(segments[1]))
        return home + segments[0] + "/" + segments[1];
    if (segments.size() == 2 && segments[0] == "channel" &&
        has_valid_chars_and_length(segments[1], "_-", 24, 24))
        return home + "channel/" + segments[1];
    if (segments[0].starts_with('@') && segments[0].size() > 3 && segments[0].size() < 100)
        return home + segments[0];
    return {};
}

std::string normalize_instagram_url(const parsed_url& url)
{
    if (url.host != "instagram.com")
        return {};
    const std::string home = "https://www.instagram.com/";
    const auto& segments = url.segments;
    if (segments.size() == 2 && (segments[0] == "p" || segments[0] == "reel" || segments[0] == "tv") &&
        has_valid_chars_and_length(segments[1], "_-", 5, 40))
        return home + segments[0] + "/" + segments[1] + "/";
    return segments.size() == 1 && has_valid_chars_and_length(segments[0], "_.", 1, 30)
               ? home + segments[0] + "/"
               : std::string();
}

std::string normalize_tiktok_url(const parsed_url& url)
{
    const auto& segments = url.segments;
    if ((url.host == "vm.tiktok.com" || url.host == "vt.tiktok.com") && segments.size() == 1 &&
        has_valid_chars_and_length(segments[0], "", 5, 20))
        return "https://" + url.host + "/" + segments[0] + "/";
    if (url.host != "tiktok.com" || segments.empty() || !segments[0].starts_with('@') ||
        !has_valid_chars_and_length(segments[0].substr(1), "_.", 2, 24))
        return {};
    const auto profile_url = "https://www.tiktok.com/" + segments[0];
    if (segments.size() == 1)
        return profile_url;
    const bool is_post = segments.size() == 3 && (segments[1] == "video" || segments[1] == "photo") &&
                         has_valid_chars_and_length(segments[2], "", 10, 25);
    return is_post ? profile_url + "/" + segments[1] + "/" + segments[2] : std::string();
}

std::string normalize_github_url(const parsed_url& url)
{
    const bool is_github_host = url.host == "github.com" || url.host == "gist.github.com";
    if (!is_github_host || url.segments.empty() || !has_valid_chars_and_length(url.segments[0], "-", 1, 39))
        return {};
    return "https://" + url.host + url.rest;
}

// Keeps "www." and "m.": an unknown site may not answer without them.
std::string normalize_generic_url(const parsed_url& url)
{
    return url.scheme + "://" + url.full_host + url.rest;
}

std::string normalize_url(link_type type, const parsed_url& url)
{
    switch (type) {
    case link_type::telegram:
        return normalize_telegram_url(url);
    case link_type::youtube:
        return normalize_youtube_url(url);
    case link_type::instagram:
        return normalize_instagram_url(url);
    case link_type::tiktok:
        return normalize_tiktok_url(url);
    case link_type::github:
        return normalize_github_url(url);
    case link_type::any:
        return normalize_generic_url(url);
    }
    return {};
}

std::string_view example_link(link_type type)
{
    switch (type) {
    case link_type::telegram:
        return "t.me/channel/15";
    case link_type::youtube:
        return "youtube.com/watch?v=…";
    case link_type::instagram:
        return "instagram.com/p/…";
    case link_type::tiktok:
        return "tiktok.com/@name/video/…";
    case link_type::github:
        return "github.com/name/project";
    case link_type::any:
        break;
    }
    return "https://example.org/page";
}

} // namespace

std::string_view to_string(link_type type)
{
    return link_type_names.name_of(type);
}

std::optional<link_type> parse_link_type(std::string_view name)
{
    return link_type_names.find(name);
}

link_type validate_link_type(std::string_view name, const std::string& field)
{
    std::vector<std::string_view> accepted;
    for (const auto& type_name : link_type_names.all)
        accepted.push_back(type_name.second);
    return parse_link_type(site::validate_one_of(name, field, accepted)).value();
}

const std::vector<link_type>& all_link_types()
{
    static const std::vector<link_type> all{link_type::telegram, link_type::youtube, link_type::instagram,
        link_type::tiktok, link_type::github, link_type::any};
    return all;
}

std::string validate_link(
    std::string_view text, const std::vector<link_type>& allowed, const std::string& field)
{
    auto cleaned_text = input::clean_text(text);
    const bool is_name = cleaned_text.starts_with('@') &&
                         std::find(allowed.begin(), allowed.end(), link_type::telegram) != allowed.end();
    if (is_name)
        cleaned_text = "t.me/" + cleaned_text.substr(1);
    if (const auto parts = cleaned_text.size() <= max_link_length ? parse_link(cleaned_text) : std::nullopt)
        for (const auto kind : allowed)
            if (auto found = normalize_url(kind, *parts); !found.empty())
                return found;
    throw site::invalid(field, input::error_message{std::string(msg("Enter a link such as {examples}")),
                                   {{"examples", link_examples(allowed)}}});
}

std::string link_examples(const std::vector<link_type>& allowed)
{
    std::string out;
    for (const auto kind : allowed)
        out += (out.empty() ? "" : ", ") + std::string(example_link(kind));
    return out;
}

std::string_view platform_of(std::string_view address)
{
    const auto parts = parse_link(address);
    const auto host = "." + (parts ? parts->host : std::string());
    for (const auto& [domain, platform] : {std::pair<const char*, const char*>{".t.me", "telegram"},
             {".telegram.me", "telegram"}, {".instagram.com", "instagram"}, {".tiktok.com", "tiktok"},
             {".youtube.com", "youtube"}, {".youtu.be", "youtube"}})
        if (host.ends_with(domain))
            return platform;
    return "other";
}

} // namespace coursegate::fulfilment
