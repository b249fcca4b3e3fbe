// What the tests of the pool share.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>

#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::db::tests {

using namespace std::chrono_literals;

inline constexpr db::statement insert_item{
    "test.insert_item", "insert into items (id, name) values ($1, $2)"};
inline constexpr db::statement count_items{"test.count_items", "select count(*) as n from items"};

// A pool on an empty database with one table, and the loop its coroutines run on.
struct fixture
{
    explicit fixture(int connections = 2, std::chrono::milliseconds statement_timeout = 15s)
    {
        empty.owner().transact([](db::transaction& tx) {
            tx.exec_script(R"(
    create table items (id bigint primary key, name text not null unique,
        parent bigint references items deferrable initially immediate, weight int check (weight > 0)))");
        });
        options.url = base::secret(empty.url());
        options.application_name = "pool_pgtest";
        options.connections = connections;
        options.statement_timeout = statement_timeout;
    }

    std::int64_t item_count()
    {
        return empty.owner().transact(
            [](db::transaction& tx) { return db::get<std::int64_t>(tx.exec(count_items)[0], "n"); });
    }

    testkit::database empty{/*migrated=*/false};
    db::settings options;
    boost::asio::io_context loop;
};

// Runs one transaction to its end on the fixture's loop.
template <class F>
auto transact(boost::asio::io_context& loop, db::pool& pool, F body)
{
    return testkit::run(loop, [&] { return pool.transact(body); });
}

inline void stop(boost::asio::io_context& loop, db::pool& pool)
{
    testkit::run(loop, [&] { return pool.stop(); });
}

} // namespace coursegate::db::tests
