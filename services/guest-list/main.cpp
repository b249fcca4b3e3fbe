// guest-list: people who see all videos of a course without passing its lessons. Wiring only.
#include "handlers/guest_pages.hpp"
#include "handlers/guests_api.hpp"
#include "handlers/invitation_pages.hpp"
#include "storage/guests.hpp"

#include "coursegate/runtime/accounts.hpp"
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
    runtime::follow_accounts(daemon, {.join = follow_account, .forget = forget_guest, .changed = recognise});
    daemon.every(std::chrono::minutes(1), "invited",
        [&db]() -> async::task<void> { co_await db.transact(recognise_all); });

    const site::pages pages;
    auto routes = guest_pages(db, pages);
    for (auto& route : invitation_pages(db, pages))
        routes.push_back(std::move(route));
    for (auto& route : guests_api(db, daemon.keys()))
        routes.push_back(std::move(route));
    site::inner_server server{daemon, inner, pages, std::move(routes)};
    return daemon.run({}, {server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
