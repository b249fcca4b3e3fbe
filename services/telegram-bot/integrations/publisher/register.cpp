#include "integrations/publisher/register.hpp"

#include "integrations/publisher/handlers/approval.hpp"
#include "integrations/publisher/handlers/post_sender.hpp"

namespace coursegate::telegram_bot {
namespace {

void add_publisher_hooks(integration_hooks& hooks)
{
    hooks.staff_screens.push_back({"posts", show_pending_posts, site::right::sales});
    hooks.staff_screens.push_back({"post", show_post, site::right::sales});
    hooks.staff_screens.push_back({"postyes", handle_post_decision, site::right::sales});
    hooks.staff_screens.push_back({"postno", prompt_cancel_post, site::right::sales});
    hooks.staff_screens.push_back({"postend", handle_post_decision, site::right::sales});
    hooks.on_staff_menu.push_back(add_pending_posts_button);
    hooks.on_notification.push_back(add_show_post_button);
    hooks.sends_posts = true;
}

async::task<void> clean_up_posts(db::pool& database)
{
    co_await database.transact([](db::transaction& tx) { purge_old_posts(tx); });
}

} // namespace

std::unique_ptr<async::component> register_publisher(
    runtime::slice_daemon& daemon, bot_context& ctx, telegram_client& telegram, const config& cfg)
{
    add_publisher_hooks(ctx.hooks);
    daemon.run_periodically(
        std::chrono::hours(1), "clean_up_posts", [&ctx] { return clean_up_posts(ctx.db); });
    auto posts = std::make_unique<post_sender>(daemon.executor(), ctx.db, telegram, cfg.bots, cfg.limits);
    posts->subscribe(daemon.subscriptions());
    return posts;
}

} // namespace coursegate::telegram_bot
