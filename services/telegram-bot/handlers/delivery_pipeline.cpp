#include "handlers/delivery_pipeline.hpp"

#include "handlers/routes.hpp"
#include "handlers/students/command_list.hpp"

#include "coursegate/slices/slices.hpp"

namespace coursegate::telegram_bot {
namespace {

// A pool for work that Telegram waits for: storing updates and answering checkouts. Neither queues behind handlers.
db::settings intake_pool_settings(db::settings settings)
{
    settings.connections = slices::find("telegram-bot").extra_connections_beside(settings.connections);
    settings.statement_timeout = std::chrono::seconds(5);
    return settings;
}

std::vector<std::string> polled_bots(const config& cfg)
{
    std::vector<std::string> out;
    for (const auto& b : cfg.bots)
        if (!cfg.webhooks.contains(b.name))
            out.push_back(b.name);
    return out;
}

std::map<std::string, std::string> webhook_secrets(const config& cfg, const base::keyring& keys)
{
    std::map<std::string, std::string> out;
    for (const auto& [name, url] : cfg.webhooks)
        out[name] = webhook_secret(keys, name);
    return out;
}

http::server_settings webhook_server_settings(const config& cfg, const std::string& host)
{
    http::server_settings out;
    out.host = host;
    out.port = cfg.webhooks.empty() ? 0 : cfg.webhook_port;
    out.set_by = "HOST, TELEGRAM_WEBHOOK_PORT";
    out.metrics_name = "telegram";
    return out;
}

profile_settings profile_settings_of(
    const config& cfg, const base::keyring& keys, const integration_hooks& hooks)
{
    profile_settings out;
    for (const auto& c : student_commands(hooks))
        out.commands.emplace_back(c.name, c.description);
    for (const auto& [name, url] : cfg.webhooks)
        out.webhooks[name] = {url, webhook_secret(keys, name)};
    return out;
}

} // namespace

pipeline::pipeline(runtime::slice_daemon& daemon, bot_context& ctx, api_clients& clients, const config& cfg)
    : intake_database_(daemon.executor(), intake_pool_settings(daemon.configuration().database)),
      sender_(daemon.executor(), ctx, clients.telegram,
          {.instance = daemon.configuration().instance, .limits = cfg.limits}),
      dispatcher_(daemon.executor(), ctx, handler_for, {.instance = daemon.configuration().instance}),
      checkout_(intake_database_, ctx, clients.payments),
      intake_(daemon.executor(), clients.telegram, checkout_, dispatcher_),
      poller_(daemon.executor(), intake_database_, clients.polling, intake_, polled_bots(cfg),
          {.instance = daemon.configuration().instance}),
      webhooks_(daemon.executor(), intake_database_, intake_, webhook_secrets(cfg, daemon.keys())),
      server_(daemon.executor(), webhook_server_settings(cfg, daemon.configuration().admin_host),
          webhooks_.routes()),
      profile_(daemon.executor(), ctx, clients.telegram, profile_settings_of(cfg, daemon.keys(), ctx.hooks))
{}

runtime::daemon::components pipeline::components()
{
    return {intake_database_, sender_, dispatcher_, intake_, poller_, server_, profile_};
}

} // namespace coursegate::telegram_bot
