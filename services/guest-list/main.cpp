// guest-list: gives invited guests access to all videos of a course without passing its lessons. Wiring only.
#include "handlers/guest_pages.hpp"
#include "handlers/guests_api.hpp"
#include "handlers/invitation_pages.hpp"
#include "handlers/link_routes.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::guest_list;

    site::inner_settings inner_settings;
    std::string site_url;
    bool can_send_email = false;
    runtime::slice_daemon daemon{argc, argv, "guest-list",
        "Gives invited guests access to all videos in a course without passing its lessons.",
        [&](runtime::environment& env) {
            inner_settings = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "public URL of the site");
            can_send_email = !env.text("MAIL_FROM", "sender address for outgoing email", "").empty();
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.merge = transfer_invitations,
                                                .erase = delete_user_invitations,
                                                .changed = match_user_invitations,
                                                .purge = purge_retained_removals});
    daemon.run_periodically(std::chrono::minutes(1), "invited",
        [&db]() -> async::task<void> { co_await db.transact(match_invitations_to_accounts); });

    const site::pages pages;
    const guest_list::link_context link_context{.db = db,
        .pages = pages,
        .urls = {.keys = daemon.keys(), .site_url = site_url},
        .can_send_email = can_send_email};
    auto routes = guest_pages(db, pages);
    for (const auto& group : {invitation_pages(db, pages), guests_api(db, link_context.urls),
             invite_page_routes(link_context), link_pages(link_context), links_api(link_context)})
        routes.insert(routes.end(), group.begin(), group.end());
    site::inner_server inner_server{daemon, inner_settings, pages, std::move(routes)};
    return daemon.run({}, {inner_server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
