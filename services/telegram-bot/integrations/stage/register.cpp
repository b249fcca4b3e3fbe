#include "integrations/stage/register.hpp"

#include "handlers/students/tabs.hpp"

namespace coursegate::telegram_bot {
namespace {

async::task<response> show_live_streams(bot_context& ctx, const update_context& update)
{
    using texts::msg;
    co_return page_link_response(
        ctx, update, "/live", msg("See what is live now, and what starts soon."), msg("Open live streams"));
}

} // namespace

void add_stage_hooks(integration_hooks& hooks)
{
    hooks.commands.push_back({"watch", texts::msg("Live now"), show_live_streams});
}

} // namespace coursegate::telegram_bot
