#include "connection.hpp"

#include "connect_throttle.hpp"
#include "conninfo.hpp"
#include "coursegate/base/backoff.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "pqxx_compat.hpp"
#include "sql_errors.hpp"
#include "transaction_access.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <optional>
#include <thread>

#if __has_feature(address_sanitizer)
// libpqxx 6.4 leaks one PGresult whenever a connection breaks during a statement
// (connection_base::make_result throws before it owns the result): two kilobytes per lost connection. Also,
// fontconfig, which billing uses for receipts, never frees its cache of the system's fonts. Every other leak
// is reported.
extern "C" const char* __lsan_default_suppressions();
extern "C" const char* __lsan_default_suppressions()
{
    return "leak:libpqxx-6.4.so\nleak:libfontconfig.so\n";
}
#endif

namespace coursegate::db {

namespace {

using steady = std::chrono::steady_clock;

constexpr auto retry_for = std::chrono::seconds(3);
// The server takes a second to detect a deadlock, after any other waits for locks, so each one renews `retry_for`.
constexpr int max_deadlocks = 5;
constexpr auto grace_beyond_timeout = std::chrono::seconds(10);
constexpr std::size_t max_inlined_query_bytes = 16'384; // above this, quoting costs more than a round trip

std::size_t total_size(const std::vector<param>& params)
{
    std::size_t size = 0;
    for (const auto& p : params)
        size += p.text() ? p.text()->size() : 0;
    return size;
}

void count_retry(const char* reason)
{
    metrics::get_counter(
        "coursegate_db_retries_total", "Transaction retries, by reason", {{"reason", reason}})
        .increment();
}

metrics::histogram& transaction_seconds()
{
    static auto& h = metrics::get_histogram("coursegate_db_transaction_seconds",
        "Time from BEGIN to COMMIT, including retries but not the wait for a connection");
    return h;
}

// Times one statement however it ends: statements that hit statement_timeout are the slowest of all.
class timed_statement
{
public:
    timed_statement(metrics::histogram& seconds, std::chrono::milliseconds slow, std::string_view query)
        : seconds_(seconds), slow_(slow), query_(query)
    {}
    ~timed_statement()
    {
        const auto took = steady::now() - began_;
        seconds_.observe(took);
        if (took < slow_)
            return;
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(took).count();
        if (rows_)
            log::warning("slow statement", {{"query", query_}, {"ms", ms}, {"rows", *rows_}});
        else
            log::warning("slow statement", {{"query", query_}, {"ms", ms}, {"failed", true}});
    }
    timed_statement(const timed_statement&) = delete;

    void record_success(std::int64_t rows) { rows_ = rows; }

private:
    metrics::histogram& seconds_;
    std::chrono::milliseconds slow_;
    std::string_view query_;
    std::optional<std::int64_t> rows_;
    steady::time_point began_ = steady::now();
};

} // namespace

// Marks the time in which the thread waits for the server.
class connection::round_trip
{
public:
    explicit round_trip(connection& owner) : since_(owner.waiting_since_)
    {
        since_.store(steady::now().time_since_epoch().count(), std::memory_order_relaxed);
    }
    ~round_trip() { since_.store(0, std::memory_order_relaxed); }
    round_trip(const round_trip&) = delete;

private:
    std::atomic<std::int64_t>& since_;
};

connection::connection(const settings& options, attachments& attached, connect_throttle& throttle)
    : options_(connection_string(options)), setup_sql_(session_setup_sql(options)), attached_(attached),
      throttle_(throttle), slow_(options.slow),
      stuck_after_(options.statement_timeout.count() > 0 ? options.statement_timeout + grace_beyond_timeout
                                                         : std::chrono::milliseconds(0))
{}

connection::~connection()
{
    close();
}

pqxx::connection& connection::ensure_open()
{
    if (open_)
        return *open_;

    auto fresh = throttle_.connect(options_);
    pqxx_compat::configure(*fresh);
    for (auto& [name, cached] : statements_)
        cached.is_on_server = false;
    kept_plans_.forget_session();

    {
        const std::lock_guard lock(socket_mutex_);
        socket_ = fresh->sock();
        open_ = std::move(fresh);
    }
    set_up_session();
    return *open_;
}

// A failure counts as a failure to connect, so no statement ever runs without the settings.
void connection::set_up_session()
{
    try {
        const round_trip waiting(*this);
        pqxx::nontransaction(*open_).exec(setup_sql_);
    }
    catch (const std::exception& error) {
        close();
        throw pqxx::broken_connection(error.what());
    }
}

void connection::close() noexcept
{
    const std::lock_guard lock(socket_mutex_);
    socket_ = -1;
    open_.reset();
}

bool connection::disconnect_if_stuck()
{
    const auto since = waiting_since_.load(std::memory_order_relaxed);
    if (stuck_after_.count() == 0 || since == 0)
        return false;
    const auto waited = steady::now() - steady::time_point(steady::duration(since));
    if (waited < stuck_after_)
        return false;
    const std::lock_guard lock(socket_mutex_);
    // A new round trip may have begun meanwhile: it then loses its connection and is retried.
    return socket_ >= 0 && ::shutdown(socket_, SHUT_RDWR) == 0;
}

connection::prepared& connection::cached_statement(const statement& query)
{
    auto found = statements_.find(query.name);
    if (found == statements_.end()) {
        auto& seconds = metrics::get_histogram("coursegate_db_query_seconds", "Duration of a named statement",
            {{"query", std::string(query.name)}});
        // The key must outlive the entry: names that are not constants are copied permanently.
        static std::mutex mutex;
        static std::unordered_map<std::string, int> names;
        std::string_view kept;
        {
            const std::lock_guard lock(mutex);
            kept = names.try_emplace(std::string(query.name), 0).first->first;
        }
        found = statements_.emplace(kept, prepared{std::string(query.sql), &seconds}).first;
    }
    return found->second;
}

// A prepared statement lasts as long as the session, even if the transaction that prepared it rolls back.
void connection::prepare_once(const std::string& name, prepared& cached)
{
    if (cached.is_on_server)
        return;
    pqxx_compat::prepare(*open_, name, cached.sql);
    cached.is_on_server = true;
}

// The text of an EXECUTE with its parameters. Prepares the statement on the server first.
std::string connection::inline_query_text(
    pqxx::transaction_base& work, const statement& query, const std::vector<param>& params)
{
    const std::string name(query.name);
    prepare_once(name, cached_statement(query));
    std::string out;
    for (const auto& p : params)
        out += (out.empty() ? "(" : ", ") + (p.text() ? work.quote(*p.text()) : std::string("null"));
    return "execute " + work.quote_name(name) + (out.empty() ? "" : out + ")");
}

bool connection::try_defer(
    pqxx::transaction_base& work, const statement& query, const std::vector<param>& params)
{
    if (query.plan.mode != plan_policy::kind::automatic || cached_statement(query).sql != query.sql ||
        total_size(params) > max_inlined_query_bytes)
        return false;
    const round_trip waiting(*this); // to prepare it
    deferred_ += inline_query_text(work, query, params) + ";";
    return true;
}

std::string connection::take_unsent()
{
    const char* const begin = std::exchange(begin_, nullptr);
    return (begin == nullptr ? "" : begin + std::string(";")) + std::exchange(deferred_, {});
}

// BEGIN and the deferred statements are sent together with the next statement.
pqxx::result connection::run_statement(
    pqxx::transaction_base& work, const statement& query, const std::vector<param>& params)
{
    auto& cached = cached_statement(query);
    const auto policy = cached.sql == query.sql ? query.plan.mode : plan_policy::kind::each_call;
    const bool is_prepared = policy == plan_policy::kind::automatic;
    const auto size = total_size(params);
    timed_statement timing(*cached.seconds, slow_, query.name);
    if (has_unsent() && (!is_prepared || size > max_inlined_query_bytes))
        run_script(work, "");
    pqxx::result out;
    {
        const round_trip waiting(*this);
        if (has_unsent()) {
            const auto text = inline_query_text(work, query, params);
            out = work.exec(take_unsent() + text);
        }
        else if (is_prepared) {
            const std::string name(query.name);
            prepare_once(name, cached);
            out = pqxx_compat::exec_prepared(work, name, params);
        }
        else if (policy == plan_policy::kind::kept && size <= max_inlined_query_bytes)
            out = kept_plans_.execute(work, query, params, deferred_);
        else
            out = pqxx_compat::exec_params(work, std::string(query.sql), params);
    }
    timing.record_success(static_cast<std::int64_t>(out.columns() > 0 ? out.size() : out.affected_rows()));
    return out;
}

// Sends each statement as an EXECUTE in one query string: libpqxx has no other way to send several statements
// at once.
std::vector<pqxx::result> connection::run_batch(
    pqxx::transaction_base& work, std::string_view name, const std::vector<query>& all)
{
    timed_statement timing(*cached_statement({name, {}}).seconds, slow_, name);
    if (!deferred_.empty())
        run_script(work, "");
    const round_trip waiting(*this);
    std::vector<pqxx::result> out;
    try {
        std::vector<std::string> texts;
        for (const auto& query : all) {
            if (query.source.plan.mode != plan_policy::kind::automatic ||
                cached_statement(query.source).sql != query.source.sql)
                throw std::logic_error(fmt::format("{}: {} is not prepared", name, query.source.name));
            texts.push_back(inline_query_text(work, query.source, query.params));
        }
        pqxx::pipeline line(work);
        const bool begins = begin_ != nullptr;
        line.retain(static_cast<int>(texts.size() + begins));
        if (begins)
            line.insert(std::exchange(begin_, nullptr));
        for (const auto& text : texts)
            line.insert(text);
        line.complete();
        if (begins)
            line.retrieve();
        while (!line.empty())
            out.push_back(line.retrieve().second);
    }
    catch (const std::exception& error) {
        if (work.conn().is_open())
            throw;
        throw pqxx::broken_connection(error.what()); // a pipeline does not check the connection
    }
    std::int64_t rows = 0;
    for (const auto& result : out)
        rows += static_cast<std::int64_t>(result.size());
    timing.record_success(rows);
    return out;
}

pqxx::result connection::run_script(pqxx::transaction_base& work, const std::string& sql)
{
    const round_trip waiting(*this);
    return work.exec(take_unsent() + sql);
}

// libpqxx's transactions send BEGIN separately, which costs one more round trip per transaction. So this code
// sends BEGIN, COMMIT and ROLLBACK itself.
void connection::run_transaction_once(
    const std::function<void(transaction&)>& body, commit_mode mode, post_commit_actions& post_commit)
{
    auto& usable = ensure_open();
    const bool is_snapshot = mode == commit_mode::snapshot;
    begin_ = is_snapshot ? "begin isolation level repeatable read read only" : "begin";
    try {
        pqxx::nontransaction work(usable);
        if (is_snapshot) // libpqxx's pipeline sends its own query first, and then the level can't be set
            run_script(work, "");
        transaction::access::run_transaction_callback(work, *this, &attached_, body, post_commit);
        if (begin_ != nullptr) // the body ran no statement, but the caller expects a round trip
            run_script(work, "");
    }
    catch (...) {
        roll_back();
        throw;
    }

    const round_trip waiting(*this);
    if (!usable.is_open())
        throw pqxx::broken_connection("connection lost before COMMIT");
    try {
        pqxx::nontransaction(usable).exec(take_unsent() + "commit");
    }
    catch (const pqxx::sql_error& e) {
        if (is_transient_error(e.sqlstate()) || ends_session(e.sqlstate())) // while committing
            throw pqxx::in_doubt_error(e.what());
        roll_back(); // if a deferred statement has failed, the server has skipped COMMIT
        throw;
    }
    catch (const pqxx::broken_connection& e) { // after a socket's timeout, the connection may still look open
        throw pqxx::in_doubt_error(e.what());
    }
    catch (const std::exception& error) { // if the connection broke here, the outcome is unknown
        if (!usable.is_open())
            throw pqxx::in_doubt_error(error.what());
        roll_back();
        throw;
    }
}

void connection::roll_back() noexcept
{
    if (std::exchange(begin_, nullptr) != nullptr || !open_ || !open_->is_open())
        return;
    try {
        const round_trip waiting(*this);
        pqxx::nontransaction(*open_).exec("rollback");
    }
    catch (const std::exception&) {
        close(); // closing the connection rolls the transaction back
    }
}

// Between transactions the server sends nothing except a notice that it is closing, so a readable connection
// is dead.
bool connection::is_silently_closed()
{
    pollfd poll_fd{socket_, POLLIN | POLLRDHUP, 0};
    return open_ && ::poll(&poll_fd, 1, 0) > 0;
}

// The statement commits itself, so a connection that breaks during it leaves the outcome in doubt, unless the
// statement only reads. A connection that died earlier (a restarted server) is detected and replaced before
// anything is sent.
void connection::run_autocommit(
    const std::function<void(transaction&)>& body, commit_mode mode, post_commit_actions& post_commit)
{
    if (mode == commit_mode::autocommit && is_silently_closed())
        close();
    pqxx::nontransaction work(ensure_open());
    try {
        transaction::access::run_transaction_callback(
            work, *this, &attached_, body, post_commit, mode == commit_mode::autocommit);
    }
    catch (const pqxx::broken_connection& e) {
        if (mode == commit_mode::autocommit)
            throw pqxx::in_doubt_error(e.what());
        throw;
    }
    catch (const pqxx::sql_error& e) {
        if (mode == commit_mode::autocommit && ends_session(e.sqlstate()))
            throw pqxx::in_doubt_error(e.what());
        throw;
    }
}

post_commit_actions connection::transact(
    const std::function<void(transaction&)>& body, commit_mode mode, const std::function<bool()>& may_retry)
{
    const metrics::stopwatch total_time(transaction_seconds());
    auto give_up_at = steady::now() + retry_for;
    int deadlocks = 0;
    base::backoff pause({std::chrono::milliseconds(20), std::chrono::milliseconds(500)});
    bool replanned = false;
    for (;;) {
        deferred_.clear(); // an autocommit or a rollback may have left some
        const char* reason = nullptr;
        std::string message;
        try {
            post_commit_actions post_commit;
            if (mode == commit_mode::autocommit || mode == commit_mode::read_once)
                run_autocommit(body, mode, post_commit);
            else
                run_transaction_once(body, mode, post_commit);
            return post_commit;
        }
        catch (const pqxx::in_doubt_error& e) {
            close();
            throw in_doubt("connection lost during COMMIT: " + first_line(e.what()));
        }
        catch (const pqxx::statement_completion_unknown& error) {
            close(); // 40003 before COMMIT: nothing can have been committed
            reason = "connection";
            message = first_line(error.what());
        }
        catch (const pqxx::broken_connection& error) {
            const bool was_open = open_ != nullptr;
            close();
            reason = was_open ? "connection" : "connect";
            message = first_line(error.what());
            if (was_open)
                log::warning("database connection lost", {{"error", message}});
        }
        catch (const pqxx::deadlock_detected& error) {
            if (++deadlocks <= max_deadlocks)
                give_up_at = steady::now() + retry_for;
            reason = "deadlock";
            message = first_line(error.what());
        }
        catch (const pqxx::transaction_rollback& e) {
            reason = "serialization";
            message = first_line(e.what());
        }
        catch (const pqxx::integrity_constraint_violation& e) {
            throw as_constraint_violation(e); // a deferred constraint, checked at COMMIT
        }
        catch (const pqxx::feature_not_supported& error) {
            // "cached plan must not change result type": a migration altered a table under a prepared
            // statement.
            if (replanned)
                throw;
            replanned = true;
            close();
            reason = "replan";
            message = first_line(error.what());
        }
        catch (const pqxx::sql_error& error) {
            // In other modes 25006 means that a standby answered; in a snapshot it means that the body tried
            // to write.
            if (mode == commit_mode::snapshot && error.sqlstate() == "25006")
                throw std::logic_error("cannot write in a read-only snapshot: " + first_line(error.what()));
            // The statement timed out. Don't retry at once: the database is already busy.
            if (error.sqlstate() == "57014")
                throw unavailable("PostgreSQL is too slow: " + first_line(error.what()));
            if (!is_transient_error(error.sqlstate()) &&
                dynamic_cast<const pqxx::insufficient_resources*>(&error) == nullptr)
                throw;
            close();
            reason = "server";
            message = first_line(error.what());
        }

        const auto wait = pause.next();
        if (steady::now() + wait >= give_up_at || !may_retry())
            throw unavailable("PostgreSQL is unavailable: " + message);
        count_retry(reason);
        std::this_thread::sleep_for(wait);
    }
}

void connection::execute_plain(const std::string& sql)
{
    try {
        pqxx::nontransaction outside(ensure_open());
        outside.exec(sql);
    }
    catch (const pqxx::broken_connection& e) {
        close();
        throw unavailable("PostgreSQL is unavailable: " + first_line(e.what()));
    }
}

} // namespace coursegate::db
