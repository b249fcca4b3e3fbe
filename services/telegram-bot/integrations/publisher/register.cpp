#include "integrations/publisher/register.hpp"

#include "integrations/publisher/handlers/approval.hpp"
#include "integrations/publisher/handlers/post_sender.hpp"

namespace coursegate::telegram_bot {
namespace {

void add_publisher_hooks(integration_hooks& to)
{
    to.staff_screens.push_back({"posts", show_waiting_posts, site::right::sales});
    to.staff_screens.push_back({"post", show_post, site::right::sales});
    to.staff_screens.push_back({"postyes", decide_on_post, site::right::sales});
    to.staff_screens.push_back({"postno", offer_cancelling_post, site::right::sales});
    to.staff_screens.push_back({"postend", decide_on_post, site::right::sales});
    to.on_staff_menu.push_back(add_waiting_posts_button);
    to.on_notification.push_back(add_show_post_button);
    to.sends_posts = true;
}

async::task<void> clean_up_posts(db::pool& database)
{
    const auto body = [](db::transaction& tx) { forget_old_posts(tx); };
    co_await database.transact(body);
}

} // namespace

std::unique_ptr<async::component> register_publisher(
    runtime::slice_daemon& daemon, tools& with, telegram_client& telegram, const config& cfg)
{
    add_publisher_hooks(with.hooks);
    daemon.every(std::chrono::hours(1), "clean_up_posts", [&with] { return clean_up_posts(with.db); });
    auto posts = std::make_unique<post_sender>(daemon.executor(), with.db, telegram, cfg.bots, cfg.limits);
    posts->subscribe(daemon.subscriptions());
    return posts;
}

} // namespace coursegate::telegram_bot
