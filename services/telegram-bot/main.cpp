// telegram-bot: the course in Telegram, and notices by Telegram and mail. Wiring only.
#include "clients/gateway_client.hpp"
#include "clients/telegram_client.hpp"
#include "config.hpp"
#include "handlers/broadcasts/broadcaster.hpp"
#include "handlers/broadcasts/sending.hpp"
#include "handlers/broadcasts/site_routes.hpp"
#include "handlers/channels/site_routes.hpp"
#include "handlers/channels/standing.hpp"
#include "handlers/delivery/bot_profile.hpp"
#include "handlers/delivery/dispatcher.hpp"
#include "handlers/delivery/poller.hpp"
#include "handlers/delivery/post_sender.hpp"
#include "handlers/delivery/sender.hpp"
#include "handlers/delivery/update_intake.hpp"
#include "handlers/delivery/upkeep.hpp"
#include "handlers/delivery/webhooks.hpp"
#include "handlers/members/doorkeeper.hpp"
#include "handlers/members/site_routes.hpp"
#include "handlers/notices/linked.hpp"
#include "handlers/notices/notices.hpp"
#include "handlers/notices/ways_in.hpp"
#include "handlers/routes.hpp"
#include "handlers/staff/incidents.hpp"
#include "handlers/stars/checkout.hpp"
#include "handlers/stars/gift_lists.hpp"
#include "handlers/stars/gifts.hpp"
#include "handlers/stars/invoices.hpp"
#include "handlers/students/checks.hpp"
#include "handlers/students/commands.hpp"
#include "storage/gift_calls.hpp"
#include "storage/member_steps.hpp"
#include "storage/people.hpp"

#include "coursegate/courses/trail.hpp"
#include "coursegate/courses/view.hpp"
#include "coursegate/runtime/accounts.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/slices/slices.hpp"

#include <algorithm>
#include <limits>

using namespace coursegate;
using namespace coursegate::telegram_bot;

namespace {

http::client_settings web_settings(std::size_t bots)
{
    http::client_settings out;
    // Per bot: connections for its messages, and for immediate answers to buttons.
    out.connections_per_host = 16 + 112 * bots;
    return out;
}

// A long poll is silent for half a minute. As the circuit breaker's trial call it would keep all other calls
// waiting, so polls have their own client without a breaker, and their own backoff.
http::client_settings polling_settings(std::size_t bots)
{
    http::client_settings out;
    out.connections_per_host = 2 * bots;
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

// No circuit breaker: every checkout is tried, whatever happened to earlier calls.
http::client_settings paying_settings()
{
    http::client_settings out;
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

// A pool for work that Telegram waits for: storing updates and answering checkouts. Neither queues behind
// turns.
db::settings intake_database(db::settings s)
{
    s.connections = 2;
    s.statement_timeout = std::chrono::seconds(5);
    return s;
}

std::vector<std::string> pages_in_app()
{
    std::vector<std::string> out{"/help/questions/{id}"}; // web-gateway's own
    for (const auto& s : slices::all())
        for (const auto& r : s.routes)
            if (r.app && r.method == "GET")
                out.push_back(r.path);
    return out;
}

std::vector<place> places_in_app()
{
    using slices::audience;
    std::vector<place> out;
    for (const auto& s : slices::all())
        for (const auto& one : s.navigation) {
            const auto has_app = [&](const slices::route& r) { return r.app && r.path == one.path; };
            if (one.open_to == audience::students && std::ranges::any_of(s.routes, has_app))
                out.push_back({s.service, one.path, one.title, s.entitles.empty() && s.goods.empty(),
                    !one.only_for.empty()});
        }
    return out;
}

// How each bot gets its updates, and what Telegram is told of it.
struct bot_intake
{
    profile_settings profiles;
    std::vector<std::string> polled;
    std::map<std::string, std::string> secrets; // of the bots with a webhook
};

bot_intake intake_of(const config& cfg, const base::keyring& keys)
{
    bot_intake out;
    for (const auto& c : student_commands())
        out.profiles.commands.emplace_back(c.name, c.about);
    for (const auto& b : cfg.bots)
        if (const auto hook = cfg.webhooks.find(b.name); hook != cfg.webhooks.end()) {
            out.secrets[b.name] = webhook_secret(keys, b.name);
            out.profiles.webhooks[b.name] = {hook->second, out.secrets[b.name]};
        }
        else
            out.polled.push_back(b.name);
    return out;
}

std::vector<site::inner_route> site_routes(const letter_context& d, const channel_context& channels)
{
    auto out = write_page(d);
    for (const auto& more :
        {history_pages(d), automatic_page(d), broadcasts_api(d), channel_routes(channels), member_routes(d)})
        out.insert(out.end(), more.begin(), more.end());
    return out;
}

// `with` and `paying_telegram` live as long as the daemon runs.
void subscribe_and_schedule(runtime::slice_daemon& daemon, tools& with, telegram_client& paying_telegram)
{
    subscribe_checks(daemon.subscriptions(), with);
    subscribe_notices(daemon.subscriptions(), with);
    const auto greet = [&with](db::transaction& tx, const base::uuid& user_id) {
        greet_linked(tx, with, user_id);
    };
    const auto forget = [](db::transaction& tx, const base::uuid& user_id) {
        forget_reader(tx, user_id);
        forget_who_left(tx, user_id);
        forget_members(tx);
    };
    const auto join = [](db::transaction& tx, const base::uuid& from, const base::uuid& to) {
        join_readers(tx, from, to);
        join_gift_receivers(tx, from, to);
    };
    runtime::follow_accounts(daemon, {.join = join, .forget = forget, .changed = greet});
    daemon.subscriptions().on<events::stars_invoice_wanted>("telegram-bot.stars",
        "telegram_bot.on_stars_invoice_wanted", on_stars_invoice_wanted{with, paying_telegram});
    daemon.subscriptions().on<events::stars_refund_wanted>("telegram-bot.stars",
        "telegram_bot.on_stars_refund_wanted", on_stars_refund_wanted{with, paying_telegram});

    using namespace std::chrono_literals;
    daemon.every(5s, "tell_ways_in", [&with] { return tell_ways_in(with); });
    daemon.every(1min, "read_star_lists", [&] { return read_star_lists(with, paying_telegram); });
    daemon.every(15s, "watch_incidents", [&with] { return watch_incidents(with); });
    daemon.every(15s, "count_what_waits", [&with] { return count_what_waits(with); });
    daemon.every(1min, "send_automatic_letters", [&with] { return send_automatic_letters(with); });
    daemon.every(10min, "look_after_bots", [&with] { return look_after_bots(with); });
    daemon.every(1h, "put_away", [&with] { return put_away(with); });
}

// `giver` lives as long as the daemon runs.
void schedule_gifts(runtime::slice_daemon& daemon, const gift_tools& giver, std::chrono::milliseconds poll)
{
    using namespace std::chrono_literals;
    daemon.subscriptions().on<events::gift_wanted>(
        "telegram-bot.gifts", "telegram_bot.on_gift_wanted", on_gift_wanted{giver});
    daemon.every(5s, "look_after_gifts", [&giver] { return look_after_gifts(giver); });
    daemon.every(1min, "look_for_late_gifts", [&giver] { return look_for_late_gifts(giver); });
    daemon.every(poll, "read_gift_lists", [&giver] { return read_gift_lists(giver.with, giver.telegram); });
}

} // namespace

int main(int argc, char** argv)
try {
    config cfg;
    runtime::slice_daemon daemon{argc, argv, "telegram-bot",
        "The course in Telegram: bots for students and authors, and notices by Telegram and mail.",
        [&cfg](runtime::environment& env) { cfg = read_config(env); }};
    courses::set_stepik_site(cfg.stepik_url);
    auto& database = daemon.database();
    const auto& keys = daemon.keys();
    const auto& instance = daemon.configuration().instance;
    const texts::catalogue catalogue;

    http::client web{daemon.executor(), web_settings(cfg.bots.size())};
    gateway_client gateway{web, cfg.gateway};
    telegram_client telegram{web, cfg.telegram_url, cfg.tokens};
    http::client polling_web{daemon.executor(), polling_settings(cfg.bots.size())};
    telegram_client polled_telegram{polling_web, cfg.telegram_url, cfg.tokens};
    // Payments have connections of their own, too.
    http::client paying_web{daemon.executor(), paying_settings()};
    telegram_client paying_telegram{paying_web, cfg.telegram_url, cfg.tokens};
    db::pool quick_database{daemon.executor(), intake_database(daemon.configuration().database)};
    courses::shared_look view_batch{
        daemon.executor(), database, 100, 1}; // fewer statements leave time for more answers
    tools with{
        database, gateway, catalogue, cfg.site, cfg.bots, cfg.has_mini_app, pages_in_app(), &view_batch};
    with.places = places_in_app();
    with.keys = &keys;
    with.has_mail = cfg.mail.has_value();

    const auto [profiles, polled, secrets] = intake_of(cfg, keys);

    sender_settings sending;
    sending.instance = instance;
    sending.limits = cfg.limits;
    sender messages{daemon.executor(), with, telegram, sending};
    post_sender posts{daemon.executor(), database, telegram, cfg.bots, cfg.limits};
    posts.subscribe(daemon.subscriptions());
    dispatcher_settings turning;
    turning.instance = instance;
    dispatcher turns{daemon.executor(), with, handler_for, turning};
    checkout payments{quick_database, catalogue, paying_telegram};
    update_intake intake{daemon.executor(), telegram, payments, turns};
    poll_settings polling;
    polling.instance = instance;
    poller polls{daemon.executor(), quick_database, polled_telegram, intake, polled, polling};
    webhooks calls{daemon.executor(), quick_database, intake, secrets};
    http::server_settings listening;
    listening.host = daemon.configuration().admin_host;
    listening.port = secrets.empty() ? 0 : cfg.webhook_port;
    listening.set_by = "HOST, TELEGRAM_WEBHOOK_PORT";
    listening.metrics_name = "telegram";
    http::server server{daemon.executor(), listening, calls.routes()};
    bot_profile profile{daemon.executor(), with, telegram, profiles};

    doorkeeper members{daemon.executor(), with, telegram};
    broadcaster broadcasts{daemon.executor(), with};
    notice_sender notices{daemon.executor(), with, cfg.mail};
    subscribe_and_schedule(daemon, with, paying_telegram);
    const gift_tools giver{with, paying_telegram, cfg.gift_stars_a_day};
    schedule_gifts(daemon, giver, cfg.gifts_poll);
    const site::pages pages;
    const letter_context letters{with, pages};
    const channel_context channels{with, pages, telegram, cfg.telegram_links};
    daemon.every(std::chrono::minutes(5), "check_channels", [&] { return check_channels(with, telegram); });
    site::inner_server behind_gateway{daemon, cfg.inner, pages, site_routes(letters, channels)};

    // The sender stops last, so that the last answers still go out. The webhook listener opens once its bots
    // are known here, and before the webhook is registered with Telegram.
    return daemon.run({quick_database, messages, posts, turns, intake, polls, server, profile, broadcasts,
                          notices, members},
        {behind_gateway});
}
catch (const std::exception& e) {
    return runtime::report_fatal(e);
}
