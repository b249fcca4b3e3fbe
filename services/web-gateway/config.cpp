#include "config.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/http/trusted_proxies.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/runtime/bot_token.hpp"
#include "coursegate/runtime/mail_settings.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <cctype>
#include <limits>
#include <sstream>

namespace coursegate::web_gateway {
namespace {

// Long enough that the token can't be guessed.
constexpr std::size_t min_token_length = 16;
constexpr std::size_t min_daemon_token_length = 24;

// Runs a validator of coursegate/site/validation.hpp on a setting, and records a failure as a configuration error.
template <class Check>
void validate_setting(runtime::environment& env, const std::string& name, Check check)
{
    try {
        check();
    }
    catch (const request_error& error) {
        env.add_error(name + ": " + error.message());
    }
}

bool is_daemon_name(std::string_view text)
{
    const auto fits = [](char c) { return c == '-' || (c >= 'a' && c <= 'z'); };
    return !text.empty() && std::all_of(text.begin(), text.end(), fits);
}

// A daemon may have two tokens, so that a token can be rotated. Errors name an entry by its number, because any part
// of a malformed entry may be the secret.
std::vector<daemon_token> read_daemons(runtime::environment& env)
{
    constexpr std::string_view separators = ", \t\r\n";
    const auto setting = env.secret(
        "DAEMON_TOKENS", "each daemon's GATEWAY_TOKEN: telegram-bot:<token>, …", /*required=*/false);
    const std::string_view text = setting.expose();
    std::vector<daemon_token> out;
    int number = 0;
    for (auto start = text.find_first_not_of(separators); start != text.npos;) {
        const auto end = std::min(text.find_first_of(separators, start), text.size());
        const auto pair_text = text.substr(start, end - start);
        start = text.find_first_not_of(separators, end);
        const auto entry = "DAEMON_TOKENS, entry " + std::to_string(++number) + ": ";
        const auto colon = std::min(pair_text.find(':'), pair_text.size());
        if (colon == pair_text.size() || !is_daemon_name(pair_text.substr(0, colon))) {
            env.add_error(entry + "expected a daemon name, a colon and a token, as in telegram-bot:<token>");
            continue;
        }
        if (pair_text.size() - colon - 1 < min_daemon_token_length) {
            env.add_error(
                entry +
                "the token is too short: use at least 24 characters, for example from `openssl rand -hex 24`");
            continue;
        }
        daemon_token token;
        token.daemon = pair_text.substr(0, colon);
        token.token = base::secret(std::string(pair_text.substr(colon + 1)));
        log::register_secret(token.token);
        for (const auto& other : out)
            if (other.daemon != token.daemon && other.token.expose() == token.token.expose())
                log::warning(
                    "two daemons have the same token in DAEMON_TOKENS: each can impersonate the other",
                    {{"daemon", token.daemon}, {"other", other.daemon}});
        out.push_back(std::move(token));
    }
    return out;
}

// A forwarded request carries the caller's identity, signed with the daemon's token, so every daemon here
// needs a token.
std::map<std::string, std::string> read_daemon_urls(
    runtime::environment& env, const std::vector<daemon_token>& tokens)
{
    constexpr std::string_view scheme = "http://";
    std::istringstream entries(env.text(
        "DAEMON_URLS", "daemons whose pages and API this gateway proxies: <daemon>=http://host:port, …", ""));
    std::map<std::string, std::string> out;
    for (std::string entry; std::getline(entries, entry, ',');) {
        const auto trimmed_entry = base::trimmed(entry);
        const auto equals = std::min(trimmed_entry.find('='), trimmed_entry.size());
        const std::string daemon(trimmed_entry.substr(0, equals));
        const std::string url(trimmed_entry.substr(std::min(equals + 1, trimmed_entry.size())));
        const auto is_for_daemon = [&](const daemon_token& t) { return t.daemon == daemon; };
        if (!is_daemon_name(daemon) || !url.starts_with(scheme) || url.size() == scheme.size() ||
            url.find_first_of("/?#@ ", scheme.size()) != url.npos)
            env.add_error("DAEMON_URLS: '" + std::string(trimmed_entry) +
                          "' must have the form <daemon>=http://host:port");
        else if (std::none_of(tokens.begin(), tokens.end(), is_for_daemon))
            env.add_error("DAEMON_TOKENS: the token of " + daemon +
                          " is missing, but the daemon is listed in DAEMON_URLS");
        else if (!out.emplace(daemon, url).second)
            env.add_error("DAEMON_URLS lists " + daemon + " twice");
    }
    return out;
}

// Without this setting all clients behind a proxy have the proxy's address and share one limit on failed
// sign-ins.
std::vector<std::string> read_proxies(runtime::environment& env)
{
    const auto setting = env.text("TRUSTED_PROXIES",
        "reverse proxies whose X-Forwarded-For is trusted: addresses and networks, comma separated", "");
    std::vector<std::string> out;
    if (setting.empty())
        return out;
    for (std::size_t start = 0; start <= setting.size();) {
        const auto comma = std::min(setting.find(',', start), setting.size());
        std::string entry(base::trimmed(std::string_view(setting).substr(start, comma - start)));
        start = comma + 1;
        try {
            const http::trusted_proxies known({entry});
            out.push_back(std::move(entry));
        }
        catch (const std::invalid_argument& rejection) {
            env.add_error(std::string("TRUSTED_PROXIES: ") + rejection.what());
        }
    }
    return out;
}

std::optional<course_settings> read_course_settings(runtime::environment& env)
{
    course_settings out;
    out.id = env.integer("STEPIK_COURSE_ID", "Stepik ID of a course to connect at startup; 0: none", 0,
        std::numeric_limits<std::int64_t>::max(), 0);
    const auto client_id = env.text("STEPIK_CLIENT_ID", "Stepik client ID for STEPIK_COURSE_ID", "");
    const auto client_secret =
        env.secret("STEPIK_CLIENT_SECRET", "Stepik client secret for STEPIK_COURSE_ID", /*required=*/false);
    const auto api_key =
        env.secret("BOOMSTREAM_API_KEY", "Boomstream API key for STEPIK_COURSE_ID", /*required=*/false);
    const auto subscription =
        env.text("BOOMSTREAM_SUBSCRIPTION", "default Boomstream subscription for STEPIK_COURSE_ID", "");

    if (out.id == 0) {
        if (!client_id.empty() || !client_secret.empty() || !api_key.empty() || !subscription.empty())
            env.add_error(
                "STEPIK_COURSE_ID is missing: STEPIK_CLIENT_ID, STEPIK_CLIENT_SECRET, BOOMSTREAM_API_KEY and "
                "BOOMSTREAM_SUBSCRIPTION require it");
        return std::nullopt;
    }
    if (client_id.empty())
        env.add_error("STEPIK_CLIENT_ID is missing: it is required when STEPIK_COURSE_ID is set");
    else
        validate_setting(
            env, "STEPIK_CLIENT_ID", [&] { out.stepik_client_id = validate_key(client_id, ""); });
    if (client_secret.empty())
        env.add_error("STEPIK_CLIENT_SECRET is missing: it is required when STEPIK_COURSE_ID is set");
    else
        validate_setting(env, "STEPIK_CLIENT_SECRET",
            [&] { out.stepik_client_secret = base::secret(validate_key(client_secret.expose(), "")); });
    if (!api_key.empty())
        validate_setting(env, "BOOMSTREAM_API_KEY", [&] {
            out.boomstream_api_key = std::optional(base::secret(validate_key(api_key.expose(), "")));
        });
    if (!subscription.empty())
        validate_setting(env, "BOOMSTREAM_SUBSCRIPTION",
            [&] { out.default_subscription = std::optional(validate_subscription_code(subscription, "")); });
    return out;
}

// The provider is off without a client id. An id without a secret, or the reverse, is an error.
oidc_settings read_provider(runtime::environment& env, const std::string& prefix,
    const std::string& provider_name, const std::string& issuer)
{
    oidc_settings out;
    out.client_id =
        env.text(prefix + "_CLIENT_ID", "sign-in with " + provider_name + ": client ID; empty: disabled", "");
    out.client_secret = env.secret(
        prefix + "_CLIENT_SECRET", "sign-in with " + provider_name + ": client secret", /*required=*/false);
    out.issuer = env.url(prefix + "_ISSUER", "for tests: OpenID Connect issuer of " + provider_name, issuer);
    if (out.client_id.empty() != out.client_secret.empty())
        env.add_error(prefix + "_CLIENT_ID and " + prefix + "_CLIENT_SECRET must be set together");
    return out;
}

// Reads the same settings as telegram-bot, which is the daemon that validates the names.
std::vector<base::secret> read_other_bots(runtime::environment& env)
{
    std::vector<base::secret> out;
    const auto add = [&](const std::string& prefix, const std::string& bot_description) {
        auto token = runtime::read_bot_token(env, prefix + "_TOKEN",
            "token of " + bot_description + ", whose users can also sign in to the Mini App",
            /*required=*/false);
        if (!token.empty())
            out.push_back(std::move(token));
    };
    add("TELEGRAM_BOT_VIDEO", "the video bot");
    std::istringstream names(env.text("TELEGRAM_BOTS",
        "names of additional bots, comma separated: the token of 'dev' is TELEGRAM_BOT_DEV_TOKEN", ""));
    for (std::string name; std::getline(names, name, ',');) {
        std::erase(name, ' ');
        std::transform(name.begin(), name.end(), name.begin(),
            [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
        if (!name.empty())
            add("TELEGRAM_BOT_" + name, "a bot listed in TELEGRAM_BOTS");
    }
    return out;
}

std::set<sign_in_option> read_disabled_methods(runtime::environment& env)
{
    std::istringstream names(env.text("DISABLED_SIGN_IN_METHODS",
        "disabled sign-in methods, comma separated: email, code, password, telegram, stepik, google", ""));
    std::set<sign_in_option> out;
    for (std::string entry; std::getline(names, entry, ',');) {
        const std::string name(base::trimmed(entry));
        if (const auto option = base::find_enum<sign_in_option>(name))
            out.insert(*option);
        else
            env.add_error("DISABLED_SIGN_IN_METHODS: '" + name +
                          "' is not one of email, code, password, telegram, stepik, google");
    }
    return out;
}

provider_settings read_providers(runtime::environment& env, const std::string& stepik_url)
{
    provider_settings out;
    out.site = env.url("APP_URL", "public URL of the site, used for sign-in redirects", "");
    if (!base::split_url(out.site).path.empty())
        env.add_error(
            "APP_URL must not have a path: give the site a host of its own, such as https://learn.example.org");
    auto google = read_provider(env, "GOOGLE", "Google", "https://accounts.google.com");
    google.scope = "openid email profile";
    if (!google.client_id.empty())
        out.google = google;
    auto telegram = read_provider(env, "TELEGRAM_LOGIN", "Telegram", "https://oauth.telegram.org");
    telegram.scope = "openid profile";
    telegram.secret_in_header = true;
    telegram.may_omit_nonce = true;
    telegram.destination = http::destination::telegram;
    if (!telegram.client_id.empty())
        out.telegram = telegram;
    out.telegram_bot_token = runtime::read_bot_token(env, "TELEGRAM_BOT_TOKEN",
        "token of the bot whose login widget, login_url buttons and Mini App sign people in",
        /*required=*/false);
    out.other_bot_tokens = read_other_bots(env);
    out.telegram_web_url =
        env.url("TELEGRAM_WEB_URL", "for tests: URL of Telegram Web, which may embed the Mini App in a frame",
            "https://web.telegram.org");
    // When the sandbox simulates Telegram, t.me would lead to somebody else's bot of that name.
    const bool is_simulated = !out.telegram_web_url.contains("telegram.org");
    out.telegram_link_url = is_simulated ? out.telegram_web_url : "https://t.me";
    out.telegram_frame_url =
        is_simulated && telegram.issuer == out.telegram_frame_url ? out.telegram_web_url : telegram.issuer;
    out.telegram_widget_url =
        env.url("TELEGRAM_WIDGET_URL", "for tests: URL of the legacy Telegram login widget script",
            is_simulated ? out.telegram_web_url : "https://telegram.org");
    stepik_login_settings stepik;
    stepik.client_id = env.text("STEPIK_LOGIN_CLIENT_ID",
        "Stepik sign-in: client ID (authorization-code grant); empty: disabled", "");
    stepik.client_secret =
        env.secret("STEPIK_LOGIN_CLIENT_SECRET", "Stepik sign-in: client secret", /*required=*/false);
    stepik.url = stepik_url;
    // compose.yaml defaults to the sandbox's application, which the real Stepik does not know.
    if (stepik.client_id == "sandbox-client" && stepik_url.starts_with("https://")) {
        stepik.client_id.clear();
        stepik.client_secret = {};
    }
    if (stepik.client_id.empty() != stepik.client_secret.empty())
        env.add_error("STEPIK_LOGIN_CLIENT_ID and STEPIK_LOGIN_CLIENT_SECRET must be set together");
    if (!stepik.client_id.empty())
        out.stepik = stepik;
    out.disabled_methods = read_disabled_methods(env);
    if (out.disabled_methods.contains(sign_in_option::stepik))
        out.stepik.reset();
    if (out.site.empty() && (out.google || out.telegram || out.stepik))
        env.add_error("APP_URL is missing: it is required for redirects from external sign-in providers");
    return out;
}

} // namespace

config read_config(runtime::environment& env)
{
    config out;
    out.port = static_cast<int>(env.integer("PORT", "HTTP API port; 0: any free port", 0, 65535, 8080));
    out.trusted_proxies = read_proxies(env);
    out.admin_token = env.secret("ADMIN_API_TOKEN", "token of the admin API: Authorization: Bearer <token>");
    if (!out.admin_token.empty() && out.admin_token.expose().size() < min_token_length)
        env.add_error(
            "ADMIN_API_TOKEN is too short: use at least 16 characters, for example from `openssl rand -hex "
            "24`");
    out.daemons = read_daemons(env);
    out.canary_student = env.text("CANARY_STUDENT",
        "email address of a reserved account that tests the flow from Stepik to an unlocked video; "
        "empty: disabled",
        "");
    if (!out.canary_student.empty())
        validate_setting(env, "CANARY_STUDENT", [&] { validate_email(out.canary_student, ""); });
    out.daemon_urls = read_daemon_urls(env, out.daemons);
    // Each of ten thousand open pages holds a stream, and for a while also the connection that loaded the page.
    out.max_connections = static_cast<std::size_t>(env.integer("MAX_CONNECTIONS",
        "maximum number of open HTTP connections; each can take 60 KB of memory", 100, 1'000'000, 18'000));
    out.api_requests_per_minute = static_cast<int>(env.integer("API_REQUESTS_PER_MINUTE",
        "for tests: rate limit for each personal API key in this process; 0: no limit", 0, 1'000'000, 600));
    out.environment_course = read_course_settings(env);
    out.play_url =
        env.url("BOOMSTREAM_PLAY_URL", "URL of the Boomstream player", "https://play.boomstream.com");
    out.media_url = env.url("MEDIA_URL", "public URL of the live stream edge servers; empty: APP_URL", "");
    out.stepik_url = env.url("STEPIK_URL", "for tests: Stepik base URL", "https://stepik.org");
    out.boomstream_url =
        env.url("BOOMSTREAM_URL", "for tests: base URL of the Boomstream API", "https://boomstream.com");
    // The sandbox serves the player, too. In Compose, play_url reaches it only from outside the containers.
    out.probe_play_url = out.boomstream_url.starts_with("https://") ? out.play_url : out.boomstream_url;
    out.providers = read_providers(env, out.stepik_url);
    out.mail = runtime::read_mail_settings(env, out.providers.site, "password sign-in");
    env.reject_known_secrets({out.stepik_url});
    return out;
}

} // namespace coursegate::web_gateway
