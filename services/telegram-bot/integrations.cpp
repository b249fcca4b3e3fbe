#include "integrations.hpp"

#include "integrations/billing/register.hpp"
#include "integrations/box-office/register.hpp"
#include "integrations/publisher/register.hpp"
#include "integrations/rewards/register.hpp"
#include "integrations/stage/register.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::telegram_bot {

std::vector<std::unique_ptr<async::component>> register_integrations(
    runtime::slice_daemon& daemon, bot_context& ctx, api_clients& clients, const config& cfg)
{
    std::vector<std::unique_ptr<async::component>> components;
    if (slices::is_enabled("box-office"))
        add_box_office_hooks(ctx.hooks);
    if (slices::is_enabled("stage"))
        add_stage_hooks(ctx.hooks);
    if (slices::is_enabled("billing"))
        register_billing(daemon, ctx, clients.payments);
    if (slices::is_enabled("rewards"))
        register_rewards(daemon, ctx, clients.payments, cfg);
    if (slices::is_enabled("publisher"))
        components.push_back(register_publisher(daemon, ctx, clients.telegram, cfg));
    return components;
}

} // namespace coursegate::telegram_bot
