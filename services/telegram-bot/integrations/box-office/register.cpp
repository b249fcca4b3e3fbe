#include "integrations/box-office/register.hpp"

#include "handlers/students/tabs.hpp"

namespace coursegate::telegram_bot {
namespace {

async::task<response> show_events(bot_context& ctx, const update_context& update)
{
    using texts::msg;
    co_return page_link_response(
        ctx, update, "/events", msg("See upcoming events, and get your tickets."), msg("Open events"));
}

} // namespace

void add_box_office_hooks(integration_hooks& hooks)
{
    hooks.commands.push_back({"events", texts::msg("Events"), show_events});
}

} // namespace coursegate::telegram_bot
