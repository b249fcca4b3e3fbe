// Connections to PostgreSQL, each on its own thread, and `transact`, the only way to a transaction.
//
//   auto rows = co_await pool.transact([&](db::transaction& tx) { return tx.exec(find_user, id).size(); });
//
// The body is plain synchronous code on one of the pool's threads; rows become structs inside it. It may run
// more than once (deadlock, serialization failure, connection lost before COMMIT), so it changes program
// state only through its return value. Awaiting resumes on the awaiting coroutine's own executor.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/base/move_only_function.hpp"
#include "coursegate/base/secret.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeindex>

namespace coursegate::db {

class transaction;

// How a body runs: between BEGIN and COMMIT; as one autocommitted statement; as reads outside a transaction; or
// as several statements that read one snapshot.
enum class commit_mode
{
    transactional,
    autocommit,
    read_once,
    snapshot
};

// The database can't be reached, or the connection broke before COMMIT was sent and every retry failed too.
class unavailable : public base::dependency_down
{
public:
    using base::dependency_down::dependency_down;
};

// The connection broke during COMMIT or during an autocommitted statement, so it is unknown whether the
// transaction committed. Look the result up by a unique key (the inbox row of a message, the grant row of a
// call) before retrying.
class in_doubt : public base::dependency_down
{
public:
    using base::dependency_down::dependency_down;
};

// A constraint was violated; `constraint` is its name in the database. The transaction was rolled back.
class constraint_violation : public std::runtime_error
{
public:
    constraint_violation(const std::string& message, std::string constraint_name)
        : std::runtime_error(message), constraint(std::move(constraint_name))
    {}
    std::string constraint;
};

struct settings
{
    base::secret url;             // DATABASE_URL: postgresql://role:password@host[:port]/db[?…]
    std::string application_name; // shown in pg_stat_activity
    std::string search_path;      // the daemon's own slices, "accounts, catalog"
    int connections = 4;          // = threads; each opens its connection on first use
    std::chrono::milliseconds statement_timeout{15'000}; // also idle_in_transaction_session_timeout
    std::chrono::milliseconds slow{250};                 // statements that take this long are logged as slow
    // Every connection but the first is closed when it has not been needed for this long.
    std::chrono::milliseconds idle_timeout{15'000};
};

// Says that a background job may have work. It should be true whenever the job would find some, and cost no more
// than a few index lookups.
struct due_condition
{
    std::chrono::seconds interval; // between two checks; at least 1
    std::string_view sql;          // a constant Boolean expression without parameters; null counts as false
};

// How often a job with a due_condition runs while that is false. This bounds the delay of work that it overlooks.
inline constexpr std::chrono::seconds fallback_interval{60};

// start() opens one connection (throws `unavailable` with the server's message when it can't); stop() lets
// queued bodies finish, then joins the threads; after it transact() throws `unavailable`. transact() may be
// called from any thread's coroutine. A transaction that has begun is not cancelled with its coroutine: it
// ends, then the next wait throws. The constructor throws base::bad_configuration when `url` is not a
// connection string.
class pool final : public async::component
{
public:
    pool(async::executor ex, settings options);
    ~pool() override;

    std::string_view name() const override { return "postgresql"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override; // ok while the last use of any connection succeeded

    // Runs body(tx) in a transaction and commits. Throws unavailable, in_doubt, constraint_violation, or what
    // the body threw (after a rollback). READ COMMITTED. Transient failures (deadlock, serialization failure,
    // lost connection, server full or starting) are retried for about 3 s.
    template <class F>
    auto transact(F body) -> async::task<std::invoke_result_t<F&, transaction&>>
    {
        return run_body<std::invoke_result_t<F&, transaction&>>(std::move(body), commit_mode::transactional);
    }

    // Runs one autocommitted statement: one round trip instead of three. A second statement in the body is a
    // std::logic_error. Like transact(), but throws in_doubt if the connection breaks after the statement was
    // sent. Use it for idempotent statements, or when the caller can check the outcome.
    template <class F>
    auto autocommit(F body) -> async::task<std::invoke_result_t<F&, transaction&>>
    {
        return run_body<std::invoke_result_t<F&, transaction&>>(std::move(body), commit_mode::autocommit);
    }

    // Runs a read in one round trip like autocommit(), with retries like transact(). The body must not write. It may
    // add further reads, each of which sees the latest commits.
    template <class F>
    auto read_once(F body) -> async::task<std::invoke_result_t<F&, transaction&>>
    {
        return run_body<std::invoke_result_t<F&, transaction&>>(std::move(body), commit_mode::read_once);
    }

    // Like transact(), for several reads that must be consistent: all statements see the database as it was
    // at the first statement, and none may write (REPEATABLE READ READ ONLY).
    template <class F>
    auto snapshot(F body) -> async::task<std::invoke_result_t<F&, transaction&>>
    {
        return run_body<std::invoke_result_t<F&, transaction&>>(std::move(body), commit_mode::snapshot);
    }

    // In-process wake-ups: calls `wake` after a transaction of this pool has named `topic` in
    // transaction::wake_after_commit and committed. The callback runs on a pool thread, must only set a
    // signal, and stays registered until the pool is destroyed.
    void on_commit(std::string topic, std::function<void()> wake);

    // Calls `wake`, as on_commit() does, at each check that finds the condition true or fails. One statement checks
    // all conditions of the pool, so idle jobs need no transactions of their own to notice a due time or the work
    // of another process. Call this before the pool's first use.
    void wake_when(const due_condition& condition, std::function<void()> wake);

    // Checks one condition now, in one round trip. Throws like read_once().
    async::task<bool> is_due(due_condition condition);

    // Makes `attachment` known to this pool's transactions as transaction::attached<T>(), as long as it lives.
    template <class T>
    void attach(const std::shared_ptr<T>& attachment)
    {
        attach(typeid(T), attachment);
    }

private:
    // One coroutine for each type of result, not for each of a thousand bodies.
    template <class R>
    async::task<R> run_body(base::move_only_function<R(transaction&)> body, commit_mode mode)
    {
        if constexpr (std::is_void_v<R>) {
            std::function<void(transaction&)> erased = [&body](transaction& tx) { body(tx); };
            co_await run(std::move(erased), mode);
        }
        else {
            std::optional<R> out;
            std::function<void(transaction&)> erased = [&body, &out](
                                                           transaction& tx) { out.emplace(body(tx)); };
            co_await run(std::move(erased), mode);
            co_return std::move(*out);
        }
    }
    async::task<void> run(std::function<void(transaction&)> body, commit_mode mode);
    void attach(std::type_index type, std::weak_ptr<void> attachment);

    struct impl;
    std::shared_ptr<impl> impl_;
};

// One connection, used synchronously on the caller's thread: command-line tools and tests.
class session
{
public:
    explicit session(const settings& options); // throws unavailable, base::bad_configuration
    ~session();

    template <class F>
    auto transact(F body) -> std::invoke_result_t<F&, transaction&>
    {
        return run_body<std::invoke_result_t<F&, transaction&>>(std::move(body));
    }

    // Statements outside a transaction (CREATE DATABASE, LISTEN); several separated by semicolons are
    // allowed.
    void execute_plain(const std::string& sql);

private:
    template <class R>
    R run_body(base::move_only_function<R(transaction&)> body)
    {
        if constexpr (std::is_void_v<R>)
            run([&body](transaction& tx) { body(tx); });
        else {
            std::optional<R> out;
            run([&body, &out](transaction& tx) { out.emplace(body(tx)); });
            return std::move(*out);
        }
    }
    void run(const std::function<void(transaction&)>& body);

    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::db
