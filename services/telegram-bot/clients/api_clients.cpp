#include "clients/api_clients.hpp"

#include <limits>

namespace coursegate::telegram_bot {
namespace {

http::client_settings http_client_settings(std::size_t bots)
{
    http::client_settings out;
    // Per bot: 96 connections for its messages (sender_settings::max_concurrent_calls), and 16 for answers to buttons.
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
http::client_settings payment_client_settings()
{
    http::client_settings out;
    out.circuit_after = std::numeric_limits<int>::max();
    return out;
}

} // namespace

api_clients::api_clients(const async::executor& ex, const config& cfg)
    : web_(ex, http_client_settings(cfg.bots.size())), polling_web_(ex, polling_settings(cfg.bots.size())),
      payments_web_(ex, payment_client_settings()), gateway(web_, cfg.gateway),
      telegram(web_, cfg.telegram_url, cfg.tokens), polling(polling_web_, cfg.telegram_url, cfg.tokens),
      payments(payments_web_, cfg.telegram_url, cfg.tokens)
{}

} // namespace coursegate::telegram_bot
