#include "routes.hpp"

#include "handlers/webhook_pages.hpp"
#include "handlers/webhooks_api.hpp"

namespace coursegate::webhook_sender {

std::vector<site::inner_route> routes(const context& d)
{
    using use = async::task<http::response> (*)(const context&, http::request&, const visitor&);
    const auto to = [&d](use u) {
        return [&d, u](http::request& request, const visitor& who) { return u(d, request, who); };
    };
    return {
        {"GET", "/admin/webhooks", to(webhooks_page)},
        {"POST", "/admin/webhooks", to(create_webhook_form)},
        {"GET", "/admin/webhooks/{id}", to(webhook_page)},
        {"POST", "/admin/webhooks/{id}", to(change_webhook_form)},
        {"POST", "/admin/webhooks/{id}/orders", to(webhook_command_form)},
        {"POST", "/admin/webhooks/{id}/secret", to(webhook_secret_form)},
        {"POST", "/admin/webhooks/{id}/resend", to(resend_form)},

        {"GET", "/v1/webhooks", to(list_webhooks_route)},
        {"POST", "/v1/webhooks", to(create_webhook_route)},
        {"GET", "/v1/webhooks/{webhook_id}", to(get_webhook_route)},
        {"PATCH", "/v1/webhooks/{webhook_id}", to(change_webhook_route)},
        {"DELETE", "/v1/webhooks/{webhook_id}", to(delete_webhook_route)},
        {"POST", "/v1/webhooks/{webhook_id}/secret", to(replace_webhook_secret_route)},
        {"POST", "/v1/webhooks/{webhook_id}/test", to(test_webhook_route)},
        {"GET", "/v1/webhooks/{webhook_id}/deliveries", to(list_deliveries_route)},
        {"POST", "/v1/webhooks/{webhook_id}/resend", to(resend_route)},
    };
}

} // namespace coursegate::webhook_sender
