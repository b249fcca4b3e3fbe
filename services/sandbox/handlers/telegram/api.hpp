// api.telegram.org: /bot<token>/<method>. The methods are in bot_profile_methods.cpp, message_methods.cpp, star_payment_methods.cpp and gift_methods.cpp;
// getUpdates and webhooks are here.
//
// Every response is {"ok":true,"result":…} or {"ok":false,"error_code":…,"description":…} with that HTTP status.
#pragma once

#include "coursegate/http/server.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"
#include "handlers/telegram/webhook_sender.hpp"

#include <memory>

namespace coursegate::sandbox {

// Lives on one executor; the arguments must outlive it. Sets the callbacks of `state.messenger` and `webhooks`.
class telegram_api
{
public:
    telegram_api(world& state, wait_registry& waiting, telegram_webhooks& webhooks);
    ~telegram_api();

    // Appends a line for each request: {"method", "user_agent", "json": the body as text}, or with "form" in
    // place of "json" (telegram_arguments::form_fields). Throws base::bad_configuration if the file can't be opened.
    void log_requests_to(const std::string& path);

    // Does this path belong to a bot? "/bot123:secret/getMe", "/file/bot…"
    static bool is_bot_api_path(const http::request& request);

    async::task<http::response> handle_method_call(const http::request& request, response_info& info);

    // GET /file/bot<token>/<path>, as getFile names it.
    http::response serve_file_download(const http::request& request, response_info& info) const;

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::sandbox
