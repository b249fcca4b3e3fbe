#include "handlers/telegram/login_signatures.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>
#include <openssl/evp.h>

#include <algorithm>
#include <map>
#include <memory>
#include <stdexcept>
#include <string_view>

namespace coursegate::sandbox {

namespace {

using signed_fields = std::map<std::string, std::string>;
using key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

// The same at every start, and not secret: programs that verify the sandbox's signatures store its public
// key.
const key& signing_key()
{
    static const auto seed = base::sha256("the sandbox's Ed25519 key");
    static const key out{EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr,
                             reinterpret_cast<const unsigned char*>(seed.data()), seed.size()),
        &EVP_PKEY_free};
    if (!out)
        throw std::runtime_error("could not create Ed25519 key");
    return out;
}

std::string sign_ed25519(std::string_view text)
{
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
    std::string out(64, '\0');
    auto size = out.size();
    if (EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, signing_key().get()) != 1 ||
        EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
            reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1)
        throw std::runtime_error("could not sign with OpenSSL");
    return out;
}

std::string data_check_string(const signed_fields& values)
{
    std::string out;
    for (const auto& [name, value] : values)
        out += (out.empty() ? "" : "\n") + name + "=" + value;
    return out;
}

std::string as_query(const signed_fields& values)
{
    std::string out;
    for (const auto& [name, value] : values)
        out += (out.empty() ? "" : "&") + name + "=" + base::percent_encode(value);
    return out;
}

std::string unix_time_text(base::time_point time)
{
    return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count());
}

signed_fields signed_login(const telegram::account& person, const telegram::bot& bot, base::time_point now)
{
    signed_fields values{{"auth_date", unix_time_text(now)}, {"id", std::to_string(person.id)},
        {"first_name", person.first_name}};
    if (!person.last_name.empty())
        values["last_name"] = person.last_name;
    if (!person.username.empty())
        values["username"] = person.username;
    values["hash"] = base::to_hex(base::hmac_sha256(base::sha256(bot.token), data_check_string(values)));
    return values;
}

} // namespace

std::string signed_init_data(const telegram::account& person, const telegram::bot& bot,
    const std::string& start_param, base::time_point now)
{
    nlohmann::ordered_json user{{"id", person.id}, {"first_name", person.first_name},
        {"last_name", person.last_name}, {"username", person.username}, {"language_code", person.language},
        {"allows_write_to_pm", true}};
    signed_fields values{{"auth_date", unix_time_text(now)},
        {"query_id", "AAH" + base::to_base64url(base::random_bytes(15))}, {"user", user.dump()}};
    if (!start_param.empty())
        values["start_param"] = start_param;
    values["signature"] = base::to_base64url(
        sign_ed25519(std::to_string(bot.id) + ":WebAppData\n" + data_check_string(values)));
    const auto secret = base::hmac_sha256("WebAppData", bot.token);
    values["hash"] = base::to_hex(base::hmac_sha256(secret, data_check_string(values)));
    return as_query(values);
}

std::string signed_login_url(
    const std::string& url, const telegram::account& person, const telegram::bot& bot, base::time_point now)
{
    const auto fragment = std::min(url.find('#'), url.size());
    const auto address = url.substr(0, fragment);
    return address + (address.contains('?') ? "&" : "?") + as_query(signed_login(person, bot, now)) +
           url.substr(fragment);
}

std::string signed_auth_result(
    const telegram::account& person, const telegram::bot& bot, base::time_point now)
{
    return base::to_base64url(nlohmann::json(signed_login(person, bot, now)).dump(-1, ' ', true));
}

std::string signature_public_key()
{
    std::string out(32, '\0');
    auto size = out.size();
    EVP_PKEY_get_raw_public_key(signing_key().get(), reinterpret_cast<unsigned char*>(out.data()), &size);
    return base::to_hex(out);
}

} // namespace coursegate::sandbox
