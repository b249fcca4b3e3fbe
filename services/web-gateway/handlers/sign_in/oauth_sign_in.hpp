// Signing in through Google, Telegram and Stepik: redirects a browser to the provider and handles its return. The same
// round trip links such an account to a signed-in person. A provider is on if its settings are present; otherwise its
// routes are 404.
#pragma once

#include "clients/oidc.hpp"
#include "clients/stepik_login.hpp"
#include "domain/sign_in/identity_provider.hpp"
#include "handlers/middleware/page_auth.hpp"

#include "coursegate/base/enums.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// What the sign-in page offers. DISABLED_SIGN_IN_METHODS turns each of them off.
BOOST_DEFINE_ENUM_CLASS(sign_in_option, email, code, password, telegram, stepik, google)

// The providers' settings from the environment.
struct provider_settings
{
    std::string site; // APP_URL: where browsers come back to; without a trailing slash
    std::optional<oidc_settings> google{};
    std::optional<oidc_settings> telegram{};
    std::optional<stepik_login_settings> stepik{};
    base::secret telegram_bot_token; // of the bot whose legacy widget and login_url buttons we trust
    // The URLs of the widget's script, and of the frame with its button.
    std::string telegram_widget_url = "https://telegram.org";
    std::string telegram_frame_url = "https://oauth.telegram.org";
    // The Mini App admits the users of the bot above and of these bots. Without any token there is no Mini
    // App.
    std::vector<base::secret> other_bot_tokens{};
    std::string telegram_web_url = "https://web.telegram.org"; // may frame the Mini App
    std::string telegram_link_url = "https://t.me";            // what links to bots begin with
    std::set<sign_in_option> disabled_methods{};
};

site_urls make_site_urls(const provider_settings& settings, std::string player, std::string media = {});

struct identity_providers
{
    identity_providers(http::client& web, const provider_settings& settings);

    std::string site;
    std::unique_ptr<oidc_client> google;
    std::unique_ptr<oidc_client> telegram;
    std::unique_ptr<stepik_login> stepik;
    std::string stepik_site; // Stepik's own site, to sign in and out there
    base::secret telegram_bot_token;
    std::vector<base::secret> app_bot_tokens; // of the bots whose initData we trust
    std::string telegram_widget_url;
    std::string telegram_frame; // an origin
    std::set<sign_in_option> disabled_methods;

    std::string callback_url(identity_provider provider) const; // the redirect URI to register there
};

// Email also needs a mail server. For a provider, ask enabled_providers().
bool is_sign_in_method_enabled(const gateway& app, sign_in_option method);

// The providers that are set up and not disabled.
std::set<identity_provider> enabled_providers(const gateway& app);

// The path that starts a sign-in through `provider`. `next`: where to go afterwards, or empty.
std::string provider_sign_in_path(identity_provider provider, const std::string& next);

// For the sign-in page: {"first": [{"address", "label", "main", "is_stepik"}], "others": …}.
nlohmann::json provider_buttons_json(
    const gateway& app, const std::string& language, const std::string& next);

// Public: /login/<provider>, /login/<provider>/callback.
async::task<http::response> start_provider_sign_in(gateway& app, http::request& request);
async::task<http::response> provider_callback_page(gateway& app, http::request& request);

// /login/telegram/widget: the page with Telegram's legacy widget, when only the bot is set up.
async::task<http::response> telegram_widget_page(gateway& app, http::request& request);

// For signed-in users: redirects the browser to the provider, to link an account there. {method} is in the path.
async::task<http::response> link_identity_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
