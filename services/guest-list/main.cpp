// guest-list: people who see all videos of a course without passing its lessons. Wiring only.
#include "handlers/guest_pages.hpp"
#include "handlers/guests_api.hpp"
#include "handlers/invitation_pages.hpp"
#include "handlers/on_account_linked.hpp"
#include "storage/guests.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::guest_list;

    site::inner_settings inner;
    runtime::slice_daemon daemon{argc, argv, "guest-list",
        "People who see all videos of a course without passing its lessons.",
        [&inner](runtime::environment& env) { inner = site::read_inner_settings(env); }};
    auto& db = daemon.database();
    daemon.subscriptions().on<events::account_linked>(
        "guest-list.accounts", "guest_list.on_account_linked", on_account_linked{db});

    const site::pages pages;
    auto routes = guest_pages(db, pages);
    for (auto& route : invitation_pages(db, pages))
        routes.push_back(std::move(route));
    for (auto& route : guests_api(db, daemon.keys()))
        routes.push_back(std::move(route));
    site::inner_server server{daemon, inner, pages, std::move(routes)};

    daemon.every(std::chrono::hours(1), "forget", [&db]() -> async::task<void> {
        auto body = [](db::transaction& tx) { forget_who_left(tx); };
        co_await db.transact(body);
    });
    return daemon.run({}, {server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
