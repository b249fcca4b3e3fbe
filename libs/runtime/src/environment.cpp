#include "coursegate/runtime/environment.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/http/setting_validation.hpp"
#include "coursegate/log/log.hpp"
#include "process_setup.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstring>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>

namespace coursegate::runtime {

namespace {

std::vector<std::pair<std::string, std::string>> process_environment()
{
    std::vector<std::pair<std::string, std::string>> out;
    for (char** entry = ::environ; entry != nullptr && *entry != nullptr; ++entry) {
        const std::string_view text{*entry};
        const auto equals = text.find('=');
        if (equals != std::string_view::npos)
            out.emplace_back(text.substr(0, equals), text.substr(equals + 1));
    }
    return out;
}

template <class Number>
std::optional<Number> parse_number(const std::string& text)
{
    Number value{};
    const auto* const end = text.data() + text.size();
    const auto [stopped, failed] = std::from_chars(text.data(), end, value);
    if (failed != std::errc{} || stopped != end)
        return std::nullopt;
    return value;
}

// Such a value goes into a header or a URL. SECRET_KEY may be a list, and RTMPS_KEY is a path.
bool is_credential(const std::string& name)
{
    return name.ends_with("_TOKEN") || name.ends_with("_CLIENT_ID") || name.ends_with("_CLIENT_SECRET") ||
           (name.ends_with("_KEY") && name != "SECRET_KEY" && name != "RTMPS_KEY");
}

} // namespace

struct environment::impl
{
    std::map<std::string, std::string> values;
    std::vector<setting_info> declared_settings;
    std::vector<std::string> errors;
    std::vector<std::pair<std::string, base::secret>> secrets;

    // An empty value counts as none: compose files pass `NAME=${NAME:-}`.
    std::optional<std::string> find(const std::string& name) const
    {
        const auto found = values.find(name);
        if (found == values.end() || found->second.empty())
            return std::nullopt;
        return found->second;
    }

    void declare_setting(setting_info setting)
    {
        const bool known = std::any_of(declared_settings.begin(), declared_settings.end(),
            [&](const auto& a) { return a.name == setting.name; });
        if (!known)
            declared_settings.push_back(std::move(setting));
    }

    void add_error(std::string sentence)
    {
        if (std::find(errors.begin(), errors.end(), sentence) == errors.end())
            errors.push_back(std::move(sentence));
    }

    // `docker run --env-file` and kustomize keep quotes and comments, and a copied value may bring white space along.
    std::string checked(const std::string& name, std::string value)
    {
        if (value.empty() || !is_credential(name))
            return value;
        value = std::string(base::trimmed(value, " \t\r\n"));
        if (value.empty() || std::ranges::any_of(value, [](unsigned char c) {
                return c <= ' ' || c > '~' || c == '"' || c == '\'';
            }))
            add_error(name + " has a quote, a space or a character outside ASCII: copy the value alone");
        return value;
    }

    // The value, or the default's text, or an error and nullopt.
    std::optional<std::string> value_or_default(
        const std::string& name, const std::string& description, const std::optional<std::string>& fallback)
    {
        declare_setting({name, description, fallback.value_or("required"), false});
        auto value = find(name);
        if (value)
            return value;
        if (!fallback)
            add_error(name + " is missing: " + description);
        return fallback;
    }
};

environment::environment() : environment(process_environment())
{
    disable_core_dumps();
}

environment::environment(std::vector<std::pair<std::string, std::string>> variables)
    : impl_(std::make_unique<impl>())
{
    for (auto& [name, value] : variables)
        impl_->values.insert_or_assign(std::move(name), std::move(value));
}

environment::~environment() = default;

std::string environment::text(
    const std::string& name, const std::string& description, std::optional<std::string> fallback)
{
    return impl_->checked(name, impl_->value_or_default(name, description, fallback).value_or(""));
}

std::int64_t environment::integer(const std::string& name, const std::string& description,
    std::int64_t min_value, std::int64_t max_value, std::optional<std::int64_t> fallback)
{
    const auto text = impl_->value_or_default(
        name, description, fallback ? std::optional<std::string>(std::to_string(*fallback)) : std::nullopt);
    if (!text)
        return min_value;
    const auto value = parse_number<std::int64_t>(*text);
    if (value && *value >= min_value && *value <= max_value)
        return *value;
    add_error(
        fmt::format("{} is \"{}\", but must be an integer from {} to {}", name, *text, min_value, max_value));
    return min_value;
}

double environment::number(const std::string& name, const std::string& description, double min_value,
    double max_value, std::optional<double> fallback)
{
    const auto text = impl_->value_or_default(name, description,
        fallback ? std::optional<std::string>(fmt::format("{}", *fallback)) : std::nullopt);
    if (!text)
        return min_value;
    const auto value = parse_number<double>(*text);
    if (value && std::isfinite(*value) && *value >= min_value && *value <= max_value)
        return *value;
    add_error(
        fmt::format("{} is \"{}\", but must be a number from {} to {}", name, *text, min_value, max_value));
    return min_value;
}

bool environment::flag(const std::string& name, const std::string& description, bool fallback)
{
    const auto text =
        base::to_lower(impl_->value_or_default(name, description, fallback ? "true" : "false").value_or(""));
    if (text == "true" || text == "1" || text == "yes" || text == "on")
        return true;
    if (text != "false" && text != "0" && text != "no" && text != "off")
        add_error(fmt::format("{} is \"{}\", but must be true or false", name, text));
    return false;
}

std::string environment::url(
    const std::string& name, const std::string& description, std::optional<std::string> fallback)
{
    auto text = impl_->value_or_default(name, description, fallback).value_or("");
    if (text.empty()) // missing (an error already), or optional and left out
        return text;
    // Don't quote the value: it may contain a token.
    if (const auto wrong = http::validate_base_url(text); !wrong.empty())
        add_error(name + " " + wrong);
    while (text.ends_with('/'))
        text.pop_back();
    return text;
}

base::secret environment::secret(const std::string& name, const std::string& description, bool required)
{
    impl_->declare_setting({name, description, required ? "required" : "", true});
    const auto file_name = name + "_FILE";
    auto value = impl_->find(name);
    const auto file = impl_->find(file_name);
    if (value && file) {
        add_error(name + " and " + file_name + " are both set: use only one");
        log::register_secret(base::secret{*value});
        return {};
    }
    if (file) {
        errno = 0;
        std::ifstream in{*file, std::ios::binary};
        std::ostringstream content;
        if (!in || !(content << in.rdbuf())) {
            const auto reason = errno != 0 ? std::strerror(errno) : "the file is empty";
            add_error(fmt::format("{} points to {}, which cannot be read: {}", file_name, *file, reason));
            return {};
        }
        value = std::move(content).str();
        if (value->ends_with('\n'))
            value->pop_back();
        if (value->ends_with('\r'))
            value->pop_back();
        if (value->empty()) {
            add_error(fmt::format("{} points to {}, which is empty", file_name, *file));
            return {};
        }
    }
    if (!value) {
        if (required)
            add_error(name + " (or " + file_name + ") is missing: " + description);
        return {};
    }
    base::secret out{impl_->checked(name, std::move(*value))};
    log::register_secret(out);
    impl_->secrets.emplace_back(name, out);
    return out;
}

void environment::reject_known_secrets(const std::vector<std::string>& providers)
{
    const bool is_real = std::any_of(
        providers.begin(), providers.end(), [](const auto& url) { return url.starts_with("https://"); });
    if (!is_real)
        return;
    // Markers in the secrets of compose.yaml and of the sandbox; "ZGV2…" and "MDEy…" are base64.
    constexpr std::string_view marks[] = {"development-", "ZGV2ZWxvcG1lbnQt", "known-to-everyone",
        "MDEyMzQ1Njc4OWFi", "-of-the-tests-", ":development@", ":guest@", ":password@"};
    for (const auto& [name, value] : impl_->secrets)
        for (const auto mark : marks)
            if (value.expose().contains(mark))
                add_error(name + " is a publicly known sandbox value: set your own");
}

void environment::add_error(std::string sentence)
{
    impl_->add_error(std::move(sentence));
}

void environment::throw_if_errors() const
{
    if (impl_->errors.empty())
        return;
    std::string all;
    for (const auto& sentence : impl_->errors)
        all += (all.empty() ? "" : "\n") + sentence;
    throw base::bad_configuration(all);
}

const std::vector<environment::setting_info>& environment::declared_settings() const
{
    return impl_->declared_settings;
}

} // namespace coursegate::runtime
