#include "coursegate/input/mailbox.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <map>

namespace coursegate::input {
namespace {

std::string main_domain(const std::string& domain)
{
    static const std::map<std::string, std::string> alternatives{{"googlemail.com", "gmail.com"},
        {"ya.ru", "yandex.ru"}, {"yandex.com", "yandex.ru"}, {"yandex.by", "yandex.ru"},
        {"yandex.kz", "yandex.ru"}, {"yandex.ua", "yandex.ru"}, {"protonmail.com", "proton.me"},
        {"protonmail.ch", "proton.me"}, {"pm.me", "proton.me"}, {"me.com", "icloud.com"},
        {"mac.com", "icloud.com"}};
    const auto found = alternatives.find(domain);
    return found == alternatives.end() ? domain : found->second;
}

} // namespace

std::string normalize_mailbox(std::string_view email)
{
    const auto address = base::to_lower(email);
    const auto at_sign = address.find('@');
    if (at_sign == address.npos)
        return address;
    // A leading plus begins a phone number, not a tag.
    auto name = address.substr(0, std::min(at_sign, address.find('+', 1)));
    const auto domain = main_domain(address.substr(at_sign + 1));
    if (domain == "gmail.com")
        std::erase(name, '.');
    else if (domain == "yandex.ru")
        std::ranges::replace(name, '-', '.');
    else if (domain == "proton.me")
        std::erase_if(name, [](char c) { return c == '.' || c == '-' || c == '_'; });
    return name + "@" + domain;
}

} // namespace coursegate::input
