// A daemon of a slice in this process, on real servers.
#include "coursegate/runtime/slice_daemon.hpp"

#include "coursegate/outbox/outbox.hpp"
#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

using namespace coursegate;

namespace {

class part final : public async::component
{
public:
    part(std::string name, std::vector<std::string>& journal, db::pool& db)
        : name_(std::move(name)), journal_(journal), db_(db)
    {}

    std::string_view name() const override { return name_; }
    async::task<void> start() override { return note(" starts"); }
    async::task<void> stop() override { return note(" stops"); }
    async::health check() const override { return {}; }

private:
    // By an event of its own: the database is there from before the start until after the stop.
    async::task<void> note(std::string entry)
    {
        journal_.push_back(name_ + entry);
        events::envelope envelope;
        envelope.id = base::new_uuid();
        envelope.source = "/test";
        envelope.type = "access_ended";
        envelope.time = base::now();
        envelope.subject = journal_.back();
        envelope.data = "{}";
        co_await db_.transact([&envelope](db::transaction& tx) { outbox::add_envelope(tx, envelope); });
    }

    std::string name_;
    std::vector<std::string>& journal_;
    db::pool& db_;
};

} // namespace

TEST_CASE("a daemon's events go by its outbox to its handler, and it stops in the reverse order of its start")
{
    const auto& slice = slices::find("web-gateway");
    const testkit::database data;
    const testkit::broker broker{slices::topology_of(slice)};
    runtime::slice_settings settings;
    settings.service = slice.service;
    settings.admin_host = "127.0.0.1";
    settings.instance = "a:1:b";
    settings.database = data.settings_as(slice.service);
    settings.database.search_path.clear(); // the slice knows
    settings.broker = broker.settings();
    settings.secret_key = base::secret("YSBrZXkgdGhhdCBvbmx5IHRoaXMgdGVzdCBrbm93cyE=");

    std::vector<std::string> journal;
    runtime::slice_daemon daemon{settings};
    part work{"work", journal, daemon.database()};
    part listener{"listener", journal, daemon.database()};
    daemon.subscriptions().on_any("web-gateway.event-log", "test.on_event",
        [&](events::message_context& context) -> async::task<events::verdict> {
            journal.push_back("heard: " + context.envelope.subject);
            if (context.envelope.subject == "listener starts")
                daemon.request_stop();
            co_return events::verdict::ack();
        });
    CHECK(daemon.run({work}, {listener}) == 0);

    std::erase_if(journal, [](const auto& line) { return line == "heard: work starts"; }); // at any time
    REQUIRE(journal.size() >= 5);
    CHECK(journal[0] == "work starts");
    CHECK(journal[1] == "listener starts");
    CHECK(journal[2] == "heard: listener starts");
    CHECK(journal[3] == "listener stops");
    CHECK(journal.back() == "work stops"); // the consumer has stopped by then
}

TEST_CASE("accounts are merged and erased even if their event was lost", "[with-guest-list]")
{
    const auto& slice = slices::find("guest-list");
    testkit::database data;
    const testkit::broker broker{slices::topology_of(slice)};
    const auto first = base::new_uuid(), second = base::new_uuid();
    const auto add = [&](const base::uuid& id, const std::string& deleted_at,
                         const std::string& merged_into) {
        const auto text = base::to_string(id);
        data.owner().execute_plain(
            "insert into accounts.users (id, email, deleted_at, merged_into) values ('" + text + "', '" +
            text + "@example.org', " + deleted_at + ", " + merged_into + ")");
    };
    add(base::new_uuid(), "null", "null");
    add(second, "now() - interval '40 days'", "null"); // only the merged account leads to this one
    add(first, "now()", "'" + base::to_string(second) + "'");
    runtime::slice_settings settings;
    settings.service = slice.service;
    settings.admin_host = "127.0.0.1";
    settings.instance = "a:1:b";
    settings.database = data.settings_as(slice.service);
    settings.broker = broker.settings();
    settings.secret_key = base::secret("YSBrZXkgdGhhdCBvbmx5IHRoaXMgdGVzdCBrbm93cyE=");

    runtime::slice_daemon daemon{settings};
    std::vector<std::vector<base::uuid>> calls;
    runtime::account_hooks hooks;
    hooks.merge = [&](db::transaction&, const base::uuid& from, const base::uuid& to) {
        calls.push_back({from, to});
    };
    hooks.erase = [&](db::transaction&, const base::uuid& user_id) {
        calls.push_back({user_id});
        if (user_id == first)
            daemon.request_stop();
    };
    runtime::register_account_hooks(daemon, hooks);
    CHECK(daemon.run() == 0);
    CHECK(calls == std::vector<std::vector<base::uuid>>{{first, second}, {second}, {first}});
}
