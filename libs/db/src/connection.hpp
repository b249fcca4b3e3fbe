// One connection to PostgreSQL, with its prepared statements and the retry rules of `transact`. It is opened
// on first use and dropped at the first sign of failure, because libpqxx 6.4 would silently continue in a new
// session.
//
// Belongs to one thread at a time, except disconnect_if_stuck(), which any thread may call.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/db/statement.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "kept_plans.hpp"

#include <pqxx/pqxx>

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

namespace coursegate::db {

class attachments;
class connect_throttle;
class param;
struct query;
struct post_commit_actions;

class connection
{
public:
    // Throws base::bad_configuration; connects later. `attached` and `throttle` must outlive the connection.
    connection(const settings& options, attachments& attached, connect_throttle& throttle);
    ~connection();

    // Opens the connection if it is not open. Throws pqxx::broken_connection.
    pqxx::connection& ensure_open();
    // Closes the connection if it is open.
    void close() noexcept;

    // Runs body in a transaction and commits; see pool. Calls `may_retry` before each retry. Returns the
    // actions to run after the commit.
    post_commit_actions transact(const std::function<void(transaction&)>& body, commit_mode mode,
        const std::function<bool()>& may_retry);

    // Statements outside a transaction. Throws unavailable or what libpqxx throws.
    void execute_plain(const std::string& sql);

    // For transaction: one named statement. Errors are passed on as libpqxx reports them.
    pqxx::result run_statement(
        pqxx::transaction_base& work, const statement& query, const std::vector<param>& params);
    std::vector<pqxx::result> run_batch(
        pqxx::transaction_base& work, std::string_view name, const std::vector<query>& all);
    pqxx::result run_script(pqxx::transaction_base& work, const std::string& sql);
    // Keeps the statement for the next round trip. False if it needs one of its own.
    bool try_defer(pqxx::transaction_base& work, const statement& query, const std::vector<param>& params);

    // Shuts the socket down when a round trip has lasted longer than the statement timeout plus ten seconds.
    // The server's own timeouts did not end it, so the server or the network is down. The waiting thread then
    // gets a broken connection. Returns true if the socket was shut down.
    bool disconnect_if_stuck();

private:
    class round_trip;
    struct prepared
    {
        std::string sql;
        metrics::histogram* seconds = nullptr;
        bool is_on_server = false; // in the current session
    };

    void run_transaction_once(
        const std::function<void(transaction&)>& body, commit_mode mode, post_commit_actions& post_commit);
    void run_autocommit(
        const std::function<void(transaction&)>& body, commit_mode mode, post_commit_actions& post_commit);
    void set_up_session();
    void roll_back() noexcept;
    prepared& cached_statement(const statement& query);
    void prepare_once(const std::string& name, prepared& cached);
    std::string inline_query_text(
        pqxx::transaction_base& work, const statement& query, const std::vector<param>& params);
    bool has_unsent() const { return begin_ != nullptr || !deferred_.empty(); }
    std::string take_unsent();
    bool is_silently_closed();

    const std::string options_;
    const std::string setup_sql_;
    attachments& attached_;
    connect_throttle& throttle_;
    const std::chrono::milliseconds slow_;
    const std::chrono::milliseconds stuck_after_; // 0: never

    std::unordered_map<std::string_view, prepared> statements_; // keys are the statements' own constant names
    kept_plans kept_plans_{slow_};
    std::unique_ptr<pqxx::connection> open_;
    const char* begin_ = nullptr; // the current transaction's BEGIN, until it is sent to the server
    std::string deferred_;        // the statements that follow it, each with its semicolon

    std::atomic<std::int64_t> waiting_since_{0}; // steady clock, nanoseconds; 0: no round trip
    std::mutex socket_mutex_;                    // the socket is not closed while another thread severs it
    int socket_ = -1;
};

} // namespace coursegate::db
