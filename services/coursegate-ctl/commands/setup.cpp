// setup: configures the site and creates its administrator. Asks questions at a terminal, and otherwise uses its
// flags.
//
// It first completes and saves the settings, then prepares the servers, then creates users. After an interruption it
// is safe to run again: existing values stay, above all the secrets.
#include "commands/command.hpp"
#include "commands/container_setup.hpp"
#include "commands/divide_settings.hpp"
#include "commands/modules.hpp"
#include "commands/prompt.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_logins.hpp"

#include "clients/json_api_client.hpp"
#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "domain/domain_change.hpp"
#include "domain/generated_settings.hpp"
#include "domain/shared_logins.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/runtime/mail_settings.hpp"
#include "coursegate/runtime/settings.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <utility>

namespace coursegate::ctl {
namespace {

constexpr auto startup_timeout = std::chrono::seconds(60);

std::string validate_bot_token(setting_values& all)
{
    const auto token = all["TELEGRAM_BOT_TOKEN"];
    if (token.empty())
        return {};
    auto telegram = json_api::telegram(all["TELEGRAM_API_URL"]);
    try { // do not print the exception: its message contains the token
        const auto bot = telegram.get("/bot" + token + "/getMe");
        fmt::print("Telegram bot verified: @{}\n", bot["result"]["username"].get<std::string>());
        return {};
    }
    catch (const call_failed& error) {
        return error.status == 0 ? "Telegram is unreachable; if it is blocked, check TELEGRAM_PROXY_URL"
                                 : "TELEGRAM_BOT_TOKEN: Telegram rejected the token";
    }
}

// Sends a test email, the only proof that delivery works.
std::string send_test_email(const setting_values& all, const std::string& recipient)
{
    auto env = environment_of(all);
    const auto server = runtime::read_mail_settings(env, all.at("APP_URL"), "emails");
    env.throw_if_errors();
    if (!server)
        return {};
    mail::email_message email;
    email.to = recipient.empty() ? server->from : recipient;
    email.subject = "Coursegate";
    email.text = "Email delivery from " + all.at("APP_URL") + " works.\n";
    email.id = base::to_hex(base::random_bytes(12));
    email.at = base::now();
    const auto sent = mail::send(*server, email);
    if (sent.outcome != mail::outcome::accepted)
        return "SMTP_URL: " + sent.reason;
    fmt::print("test email sent to {}\n", email.to);
    return {};
}

// Asks until the input is valid. The previous value stays the default, even if it can't be checked right now.
void prompt_until_valid(
    const std::string& question, std::string& value, const std::function<std::string()>& validate)
{
    const auto before = value;
    for (std::string error = "-"; !error.empty();) {
        value = ask(question, before);
        if (value == "-")
            value.clear();
        try {
            error = validate();
        }
        catch (const base::bad_configuration& e) {
            error = e.what();
        }
        if (error.empty())
            return;
        fmt::print("{}; enter a dash to skip\n", error);
    }
}

void ask_for_stepik_sign_in(setting_values& all)
{
    const auto site = all["APP_URL"].substr(0, all["APP_URL"].find_last_not_of('/') + 1);
    fmt::print(
        "Free Stepik courses need sign-in with Stepik. Create an application at stepik.org/oauth2/applications:\n"
        "confidential, authorization code, with the redirect URI {}/login/stepik/callback\n",
        site);
    auto& id = all["STEPIK_LOGIN_CLIENT_ID"];
    auto& secret = all["STEPIK_LOGIN_CLIENT_SECRET"];
    prompt_until_valid("Client ID of the sign-in application (optional)", id, [&] {
        secret = id.empty() ? "" : ask("Client secret", secret);
        return std::string(id.empty() || !secret.empty() ? "" : "the client secret is missing");
    });
}

void ask_for_site(setting_values& all, std::string& admin)
{
    prompt_until_valid(
        "Public URL of the site", all["APP_URL"], [&] { return validate_site_url(all["APP_URL"]); });
    prompt_until_valid("Email of the first administrator (leave empty if one exists)", admin, [&] {
        return std::string(admin.empty() || admin.find('@') != admin.npos ? "" : "invalid email address");
    });
    prompt_until_valid("Telegram bot token from @BotFather, where /setdomain must name this site (optional)",
        all["TELEGRAM_BOT_TOKEN"], [&] { return validate_bot_token(all); });
    prompt_until_valid("SMTP server, as smtps://user:password@host (optional)", all["SMTP_URL"], [&] {
        all["MAIL_FROM"] = all["SMTP_URL"].empty() ? "" : ask("Sender email address", all["MAIL_FROM"]);
        return send_test_email(all, admin);
    });
    ask_for_stepik_sign_in(all);
}

// Adds the required modules to a list. Throws usage_error for an unknown name.
std::string with_required_modules(const std::string& list)
{
    return list == "all" ? list : modules_setting(parse_module_names(list));
}

void ask_for_modules(std::string& list)
{
    fmt::print("Videos, the site and the bot work without modules. You can also enable modules later.\n");
    print_modules(parse_module_names(list));
    prompt_until_valid("Modules to enable, comma separated, or all (optional)", list, [&]() -> std::string {
        try {
            list = with_required_modules(list);
            return {};
        }
        catch (const usage_error& e) {
            return e.what();
        }
    });
}

// Whether `list` still has every key of `before`. What a lost key encrypted can't be decrypted any more.
bool has_all_keys(const std::string& list, const std::string& before)
{
    std::istringstream keys(before);
    for (std::string key; std::getline(keys, key, ',');)
        if (("," + list + ",").find("," + key + ",") == std::string::npos)
            return false;
    return true;
}

setting_values parse_assignments(const std::vector<std::string>& assignments)
{
    setting_values out;
    for (const auto& assignment : assignments) {
        const auto parsed = parse_settings(assignment);
        if (parsed.size() != 1)
            throw usage_error("--set requires NAME=VALUE");
        out.insert_or_assign(parsed.begin()->first, parsed.begin()->second);
    }
    return out;
}

void apply_overrides(setting_values& all, const setting_values& overrides)
{
    for (const auto& [name, value] : overrides) {
        if (!is_known_setting(name))
            throw usage_error("unknown setting " + name);
        if (name == "SECRET_KEY" && !has_all_keys(value, all[name]))
            throw usage_error(
                "the current SECRET_KEY is needed to decrypt the database secrets; use coursegate-ctl "
                "rotate-keys to replace it");
        all[name] = value;
    }
}

void complete_settings(setting_values& all, bool needs_separate_logins)
{
    if (needs_separate_logins)
        for (const auto& server : {database_logins, broker_logins})
            remove_shared_logins(all, server);
    generate_missing_settings(all, settings_by_daemon());
    require_valid_settings(all);
    if (!needs_separate_logins)
        share_logins_where_needed(all);
}

// A failure does not stop the setup, and doctor reports the open ports.
void restrict_broker(const setting_values& all)
{
    if (has_systemd_units() && is_broker_local(all))
        fmt::print(
            "{}", run_program({"bash", daemon_path("restrict-broker")}, {}, std::chrono::minutes(15)).output);
}

bool is_responding(json_api& gateway)
{
    try {
        gateway.get("/healthz");
        return true;
    }
    catch (const call_failed&) {
        return false;
    }
}

// Users and courses are created through web-gateway's API. Returns a temporary gateway, or nullptr if one already
// runs here.
std::unique_ptr<temporary_daemon> ensure_gateway_running(
    json_api& gateway, const setting_values& all, bool were_restarted)
{
    const auto startup_deadline = std::chrono::steady_clock::now() + startup_timeout;
    while (were_restarted && !is_responding(gateway) && std::chrono::steady_clock::now() < startup_deadline)
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    if (is_responding(gateway))
        return nullptr;
    auto gateway_settings = settings_for("web-gateway", all);
    gateway_settings["LOG_LEVEL"] = "error"; // its log would interrupt our questions
    auto temporary_gateway = std::make_unique<temporary_daemon>("web-gateway", gateway_settings);
    const auto ends_at = std::chrono::steady_clock::now() + startup_timeout;
    while (!is_responding(gateway)) {
        if (!temporary_gateway->is_running() || std::chrono::steady_clock::now() > ends_at)
            throw std::runtime_error("web-gateway failed to start with these settings");
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return temporary_gateway;
}

// Throws runtime_error with the errors that Stepik and Boomstream find in the keys.
void connect_course(json_api& gateway, const std::string& course, setting_values keys)
{
    nlohmann::json body = nlohmann::json::object();
    for (const auto& [member, name] : {std::pair{"stepik_client_id", "STEPIK_CLIENT_ID"},
             {"stepik_client_secret", "STEPIK_CLIENT_SECRET"}, {"boomstream_api_key", "BOOMSTREAM_API_KEY"},
             {"default_subscription", "BOOMSTREAM_SUBSCRIPTION"}})
        if (!keys[name].empty())
            body[member] = keys[name];
    const auto path = "/v1/courses/" + base::percent_encode(course);
    const auto key_check = gateway.post(path + "/key-checks", body);
    std::string errors;
    for (const auto& error : key_check["problems"])
        errors += "\n  " + error["sentence"].get<std::string>();
    if (!key_check["is_valid"].get<bool>())
        throw std::runtime_error("course " + course + " is not connected:" + errors);
    gateway.put(path, body);
    fmt::print("course {} is connected: {}{}\n", course, key_check["title"].get<std::string>(), errors);
}

void ask_for_course(json_api& gateway)
{
    for (;;) {
        const auto course =
            ask("Stepik ID of a course to connect (leave empty to connect it later on the site)", "");
        if (course.empty())
            return;
        setting_values keys;
        keys["STEPIK_CLIENT_ID"] = ask("  Stepik client ID", "");
        keys["STEPIK_CLIENT_SECRET"] = ask("  Stepik client secret", "");
        keys["BOOMSTREAM_API_KEY"] = ask("  Boomstream API key", "");
        try {
            connect_course(gateway, course, keys);
        }
        catch (const std::runtime_error& e) {
            fmt::print("{}\n", e.what());
        }
    }
}

} // namespace

int run_setup(runtime::environment&, const std::vector<std::string>& argv)
{
    const arguments args{argv,
        {"--site", "--admin", "--database", "--broker", "--course", "--modules", "--set"},
        {"--yes", "--separate-logins"}};
    if (!args.positional().empty())
        throw usage_error("takes no positional arguments");
    if (is_one_container())
        throw std::runtime_error("this container sets itself up: see docs/operations/container-platforms.md");
    lock_settings_file();
    auto all = read_settings_file();
    const auto old_url = all["APP_URL"];
    if (args.has("--site"))
        all["APP_URL"] = args.value("--site");
    for (const auto& [flag, name] :
        {std::pair{"--database", "MIGRATE_DATABASE_URL"}, {"--broker", "AMQP_URL"}})
        if (args.has(flag))
            change_server_url(all, name, args.value(flag));
    const auto overrides = parse_assignments(args.values("--set"));
    for (const auto& [name, value] : overrides) // a daemon's list of settings may depend on it: TELEGRAM_BOTS
        ::setenv(name.c_str(), value.c_str(), 1);
    // Read again, so that the bot's token is checked through a proxy given with --set.
    runtime::environment env;
    http::set_default_proxies(runtime::read_outbound_proxies(env));
    env.throw_if_errors();
    apply_overrides(all, overrides);
    all["MODULES"] = with_required_modules(args.value("--modules", all["MODULES"]));
    if (all["APP_URL"].empty())
        all["APP_URL"] = "http://127.0.0.1:8080";
    auto admin = args.value("--admin");
    const bool is_interactive = ::isatty(STDIN_FILENO) != 0 && !args.has("--yes");
    if (is_interactive)
        ask_for_site(all, admin);
    else
        for (const auto& error :
            {validate_site_url(all["APP_URL"]), validate_bot_token(all), send_test_email(all, admin)})
            if (!error.empty())
                throw std::runtime_error(error);
    while (all["APP_URL"].ends_with('/'))
        all["APP_URL"].pop_back();
    // A site with https has a proxy in front. That proxy is on this machine, because we listen to no other
    // host.
    if (all["APP_URL"].starts_with("https://") && all["TRUSTED_PROXIES"].empty())
        all["TRUSTED_PROXIES"] = "127.0.0.1";

    if (is_interactive && !args.has("--modules"))
        ask_for_modules(all["MODULES"]);
    enable_configured_modules(all);
    complete_settings(all, args.has("--separate-logins"));
    // The list comes first, because a repeated run no longer knows the old address.
    fmt::print("{}settings: {}\n", domain_change_checklist(old_url, all), settings_path());
    require_upgraded(all);
    apply_installation_settings(all);
    restrict_broker(all);
    // Apply these settings before any account is created.
    const bool were_restarted = are_daemons_started() && restart_daemons();

    json_api gateway{all.at("GATEWAY_URL"), base::secret{all.at("GATEWAY_TOKEN")}};
    const auto temporary_gateway = ensure_gateway_running(gateway, all, were_restarted);
    if (args.has("--course"))
        connect_course(gateway, args.value("--course"), environment_settings());
    else if (is_interactive)
        ask_for_course(gateway);
    if (!admin.empty()) {
        auto saved_env = environment_of(all);
        run_admin(saved_env, {"--email", admin});
    }
    if (has_systemd_units()) {
        run_program({"systemctl", "enable", "-q", "coursegate.target"});
        fmt::print("{}", were_restarted ? "\nThe daemons were restarted with these settings\n"
                                        : "\nNext step: systemctl start coursegate.target\n");
    }
    return 0;
}

} // namespace coursegate::ctl
