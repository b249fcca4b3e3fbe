// The daemon's HTTP clients. Polls and payments have their own connections, so that they never wait for messages.
#pragma once

#include "clients/gateway_client.hpp"
#include "clients/telegram_client.hpp"
#include "config.hpp"

namespace coursegate::telegram_bot {

class api_clients
{
    http::client web_;
    http::client polling_web_;
    http::client payments_web_;

public:
    api_clients(const async::executor& ex, const config& cfg);

    gateway_client gateway;
    telegram_client telegram;
    telegram_client polling;
    telegram_client payments;
};

} // namespace coursegate::telegram_bot
