// The gateway's JSON API, called on behalf of a person: people's own settings, and actions of authors and
// ops. The bot writes only its own slice, and the gateway checks permissions.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/http/client.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct gateway_settings
{
    std::string url;    // GATEWAY_URL
    base::secret token; // GATEWAY_TOKEN: this daemon's own
};

struct gateway_call
{
    std::string method = "GET";
    std::string path;                     // "/v1/me/checks", with its query
    nlohmann::json body{};                // null: none
    std::optional<base::uuid> actor_id{}; // the acting person; nullopt: the daemon itself
    // Idempotency-Key of a write: update_context::idempotency_key, with a suffix if an update makes several.
    std::string key{};
};

struct gateway_response
{
    int status = 0;
    nlohmann::json body;

    bool is_ok() const { return status >= 200 && status < 300; }
    // The error code as openapi.yaml names it ("user_not_found"); empty on success.
    std::string error_code() const { return is_ok() || !body.is_object() ? "" : body.value("error", ""); }
};

class gateway_client
{
public:
    gateway_client(http::client& web, gateway_settings settings) : web_(web), settings_(std::move(settings))
    {}

    // Returns 2xx and 4xx responses. Any other response, or none, throws base::dependency_down: a write may or may not
    // have happened, and a retry with the same key finds out. A call that `calls` of slice.json lacks throws
    // std::logic_error.
    async::task<gateway_response> call(gateway_call call);

private:
    http::client& web_;
    gateway_settings settings_;
};

} // namespace coursegate::telegram_bot
