// /lang, /notify, /stop and /site: a person's own settings. They belong to the account, which the gateway
// stores. A write repeated after a crash has the same idempotency key and happens once.
#include "clients/gateway_client.hpp"
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/notifications/quiet_hours.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "storage/student_account_lookup.hpp"

#include "coursegate/site/time_zones.hpp"
#include "coursegate/slices/notification_topics.hpp"

#include <algorithm>
#include <array>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

struct language_name
{
    std::string_view code;
    std::string_view name; // in the language itself: the reader may not know the others
};
constexpr std::array<language_name, 3> language_names{{
    {"ru", "Русский"},
    {"uk", "Українська"},
    {"en", "English"},
}};

async::task<gateway_response> update_account(
    bot_context& ctx, const update_context& update, std::string_view field, const nlohmann::json& value)
{
    gateway_call request;
    request.method = "PATCH";
    request.path = "/v1/me";
    request.body[std::string(field)] = value;
    request.actor_id = update.account->user_id;
    request.key = update.idempotency_key();
    co_return co_await ctx.gateway.call(std::move(request));
}

message generic_error_message(const update_context& update)
{
    message out;
    out.html = translate_html(update.tr, msg("Something went wrong. Try again in a minute."));
    out.rows.push_back({home_button(update)});
    return out;
}

message language_picker_message(const texts::localizer& localizer, const std::string& heading)
{
    message out;
    out.html = heading + "🌍 " + translate_html(localizer, msg("Select your language."));
    auto& row = out.rows.emplace_back();
    for (const auto& l : language_names)
        row.push_back(callback_button((l.code == localizer.language() ? "✓ " : "") + std::string(l.name),
            "lang_" + std::string(l.code)));
    return out;
}

// Common sleeping hours; other hours are set on the site.
struct quiet_choice
{
    std::string_view name; // in the button's data
    std::string_view from;
    std::string_view to;
};
constexpr std::array<quiet_choice, 2> quiet_choices{{
    {"22", "22:00", "08:00"},
    {"23", "23:00", "07:00"},
}};

// "notify_telegram_0", "notify_topic_0_news", "notify_quiet_22", "notify_quiet_none": the data names the new
// value, not a toggle, so a double press is harmless. Returns null if the data names no setting.
nlohmann::json parse_notification_setting(std::string_view data)
{
    const callback_args args(data);
    const auto setting = args.string_at(1);
    const auto value = args.string_at(2);
    if ((setting == "telegram" || setting == "email") && (value == "0" || value == "1"))
        return {{"by_" + setting, value == "1"}};
    for (const auto& topic : slices::notification_topics())
        if (data == "notify_topic_" + value + "_" + topic.name)
            return {{"topics", {{topic.name, value == "1"}}}};
    if (setting == "quiet" && value == "none")
        return {{"quiet_from", nullptr}, {"quiet_to", nullptr}};
    if (setting == "quiet")
        for (const auto& q : quiet_choices)
            if (q.name == value)
                return {{"quiet_from", std::string(q.from)}, {"quiet_to", std::string(q.to)}};
    return nullptr;
}

// Returns nullptr for other time zones, which are set on the site.
const site::city* find_city_by_zone(std::string_view time_zone)
{
    const auto cities = site::cities();
    const auto found = std::ranges::find(cities, time_zone, &site::city::time_zone);
    return found == cities.end() ? nullptr : &*found;
}

// `current_zone`: the account's time zone. Each city shows its current time, because people know their clock better
// than their zone's name.
message time_zone_picker_message(const texts::localizer& localizer, std::string_view current_zone)
{
    message out;
    out.html = "🕒 <b>" + translate_html(localizer, msg("Time zone")) + "</b>\n" +
               translate_html(localizer,
                   msg("Select your local time to set the time zone for quiet hours. More time zones are "
                       "available in your profile: /site"));
    for (const auto& city : site::cities()) {
        if (out.rows.empty() || out.rows.back().size() == 2)
            out.rows.emplace_back();
        const std::string zone(city.time_zone);
        out.rows.back().push_back(
            callback_button((zone == current_zone ? "✓ " : "") + localizer.text(city.name) + " " +
                                format_local_time(zone, localizer.now()),
                "notify_zone_" + zone));
    }
    out.rows.push_back({callback_button("← " + localizer.text(msg("Notifications")), "notify")});
    return out;
}

std::string time_setting(const nlohmann::json& notifications, const char* name)
{
    const auto found = notifications.find(name);
    return found == notifications.end() || found->is_null() ? std::string() : found->get<std::string>();
}

message topic_settings_message(const texts::localizer& localizer, const nlohmann::json& topics)
{
    message out;
    out.html =
        "🔔 <b>" + translate_html(localizer, msg("What to notify me about")) + "</b>\n" +
        translate_html(localizer,
            msg("Your choice applies to Telegram and email. Receipts, tickets and security alerts are always sent."));
    for (const auto& topic : slices::notification_topics()) {
        const bool is_enabled = topics.value(topic.name, true);
        out.rows.push_back({callback_button((is_enabled ? "✅ " : "🔕 ") + localizer.text(topic.title),
            (is_enabled ? "notify_topic_0_" : "notify_topic_1_") + topic.name)});
    }
    out.rows.push_back({callback_button("← " + localizer.text(msg("Notifications")), "notify")});
    return out;
}

// `account` as the gateway describes it.
message notification_settings_message(const update_context& update, const nlohmann::json& account)
{
    const auto& notifications = account.at("notifications");
    const auto zone = site::canonical_zone_name(account.value("time_zone", "UTC"));
    const auto* const city = find_city_by_zone(zone);
    const auto from = time_setting(notifications, "quiet_from");
    const auto quiet_to = time_setting(notifications, "quiet_to");
    message out;
    out.html =
        "🔔 <b>" + translate_html(update.tr, msg("Notifications")) + "</b>\n" +
        translate_html(update.tr,
            msg("I notify you here about unlocked videos and other updates. Email is used only if Telegram "
                "notifications are off or cannot be delivered.")) +
        "\n\n";
    if (from.empty())
        out.html += translate_html(update.tr, msg("No quiet hours"));
    else
        out.html += translate_html(update.tr,
            msg("Quiet hours: {from} to {to} ({zone}). Notifications are delayed until {to}."),
            {{"from", from}, {"to", quiet_to},
                {"zone", city != nullptr ? update.tr.text(city->name) : zone}});

    const auto toggle = [&](const char* icon, std::string_view msgid, const std::string& setting) {
        const bool is_enabled = notifications.value("by_" + setting, false);
        const auto text = update.tr.text(
            is_enabled ? msg("{method}: on") : msg("{method}: off"), {{"method", update.tr.text(msgid)}});
        return callback_button(
            std::string(icon) + " " + text, "notify_" + setting + (is_enabled ? "_0" : "_1"));
    };
    out.rows.push_back(
        {callback_button("🔔 " + update.tr.text(msg("What to notify me about")), "notify_topic")});
    out.rows.push_back({toggle("💬", "Telegram", "telegram")});
    out.rows.push_back({toggle("✉️", msg("Email"), "email")});
    auto& quiet = out.rows.emplace_back();
    for (const auto& choice : quiet_choices)
        quiet.push_back(callback_button((from == choice.from && quiet_to == choice.to ? "✓ 🌙 " : "🌙 ") +
                                            std::string(choice.from) + "–" + std::string(choice.to),
            "notify_quiet_" + std::string(choice.name)));
    out.rows.push_back({callback_button(
        (from.empty() ? "✓ " : "") + update.tr.text(msg("No quiet hours")), "notify_quiet_none")});
    out.rows.push_back({callback_button("🕒 " + update.tr.text(msg("Time zone")), "notify_zone")});
    return out;
}

} // namespace

async::task<response> choose_language(bot_context& ctx, const update_context& update)
{
    const auto requested = callback_args(update.update.data).string_at(1);
    const auto is_known = std::any_of(language_names.begin(), language_names.end(),
        [&](const language_name& l) { return l.code == requested; });
    if (!is_known)
        co_return response(language_picker_message(update.tr, {})); // a new message, so that Profile stays

    texts::user_locale locale;
    locale.language = requested;
    response out;
    if (update.account) {
        const auto update_result = co_await update_account(ctx, update, "locale", nlohmann::json(requested));
        if (!update_result.is_ok())
            co_return response::edit_or_send(update, generic_error_message(update));
        locale.time_zone = update.account->locale.time_zone;
    }
    ctx.localize_menu_button(update, requested);
    const texts::localizer localizer(ctx.texts, locale);
    out = response::edit_or_send(
        update, language_picker_message(
                    localizer, translate_html(localizer, msg("Language set to English.")) + "\n\n"));
    if (!update.account)
        out.writes.emplace_back([telegram_id = update.update.from.id, requested](
                                    db::transaction& tx) { save_language(tx, telegram_id, requested); });
    co_return out;
}

async::task<response> configure_notifications(bot_context& ctx, const update_context& update)
{
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    // "notify_zone", and "notify_zone_Europe/Kyiv" once a city is chosen.
    const callback_args args(update.update.data);
    const bool is_zone = args.string_at(1) == "zone";
    const auto* const city = find_city_by_zone(args.string_at(2));
    if (is_zone && city == nullptr)
        co_return response::edit_or_send(update,
            time_zone_picker_message(update.tr, site::canonical_zone_name(update.account->locale.time_zone)));
    const auto requested = parse_notification_setting(update.update.data);
    gateway_response account;
    if (is_zone)
        account = co_await update_account(ctx, update, "time_zone", nlohmann::json(city->time_zone));
    else if (requested.is_null()) {
        gateway_call get_account;
        get_account.path = "/v1/me";
        get_account.actor_id = update.account->user_id;
        account = co_await ctx.gateway.call(std::move(get_account));
    }
    else
        account = co_await update_account(ctx, update, "notifications", requested);
    if (!account.is_ok())
        co_return response::edit_or_send(update, generic_error_message(update));
    if (args.string_at(1) == "topic")
        co_return response::edit_or_send(
            update, topic_settings_message(update.tr, account.body.at("notifications").at("topics")));
    // Every account starts with UTC, which is rarely the real zone, so ask for the zone.
    const bool is_quiet = requested.contains("quiet_from") && !requested["quiet_from"].is_null();
    if (is_quiet && account.body.value("time_zone", "") == "UTC")
        co_return response::edit_or_send(update, time_zone_picker_message(update.tr, "UTC"));
    if (args.string_at(1) == "open") // a new message, so that Profile stays
        co_return response(notification_settings_message(update, account.body));
    co_return response::edit_or_send(update, notification_settings_message(update, account.body));
}

async::task<response> disable_notifications(bot_context& ctx, const update_context& update)
{
    message out;
    if (!update.account) {
        out.html = translate_html(update.tr, msg("I only reply when you message me."));
        out.rows.push_back({home_button(update)});
        co_return response::edit_or_send(update, std::move(out));
    }
    const auto disabled_setting = parse_notification_setting("notify_telegram_0");
    const auto update_result = co_await update_account(ctx, update, "notifications", disabled_setting);
    if (!update_result.is_ok())
        co_return response::edit_or_send(update, generic_error_message(update));
    const bool by_email = update_result.body.at("notifications").value("by_email", false);
    out.html =
        "🔕 " +
        translate_html(update.tr,
            by_email
                ? msg("Telegram notifications are off. Email notifications are still on.")
                : msg("Notifications are off. Your videos will still unlock, and you can keep using the bot."));
    if (by_email)
        out.rows.push_back(
            {callback_button("✉️ " + update.tr.text(msg("Turn off emails too")), "notify_email_0")});
    out.rows.push_back(
        {callback_button("🔔 " + update.tr.text(msg("Turn notifications back on")), "notify_telegram_1")});
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

// The link signs in the first person who opens it. So it is shown only in a private chat, and only as a
// button, for which Telegram makes no preview. It is valid for ten minutes and for one press on its page.
async::task<response> send_sign_in_link(bot_context& ctx, const update_context& update)
{
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    message out;
    if (update.update.is_group) {
        out.html = translate_html(
            update.tr, msg("Sign-in links are private. Send me a direct message to get yours."));
        out.rows.push_back({url_button(
            update.tr.text(msg("Open the bot")), "https://t.me/" + update.bot.username + "?start=site")});
        co_return response(std::move(out));
    }
    gateway_call request;
    request.method = "POST";
    request.path = "/v1/me/sign-in-links";
    request.body = nlohmann::json::object();
    request.actor_id = update.account->user_id;
    request.key = update.idempotency_key();
    const auto api_response = co_await ctx.gateway.call(std::move(request));
    const auto url =
        api_response.is_ok() && api_response.body.contains("url") && api_response.body["url"].is_string()
            ? api_response.body["url"].get<std::string>()
            : std::string();
    if (url.empty())
        co_return response(generic_error_message(update));
    out.html =
        "🔑 " +
        translate_html(update.tr,
            msg("This button signs you in to the site. It works once and expires in 10 minutes. Do not "
                "forward it: it gives access to your account."));
    out.rows.push_back({sign_in_button(update.tr.text(msg("Open website")), url)});
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
