#include "coursegate/db/pool.hpp"

#include "connect_throttle.hpp"
#include "connection.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "due_work_watcher.hpp"
#include "pool_load.hpp"
#include "transaction_access.hpp"

#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/prefer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

namespace coursegate::db {

namespace asio = boost::asio;

namespace {

using pool_clock = pool_load::clock;

constexpr auto watch_every = std::chrono::seconds(1); // as due_work_watcher expects
// How long a job of a quiet pool waits for the first connection. A new connection takes about as long to log
// in and to plan its first statements.
constexpr auto max_quiet_wait = std::chrono::milliseconds(25);

struct job
{
    std::function<void(transaction&)> body;
    commit_mode mode = commit_mode::transactional;
    std::function<void(std::exception_ptr)> done; // resumes the coroutine; called once or dropped
    pool_clock::time_point submitted = pool_clock::now();
};

} // namespace

// The first idle worker goes next, so the first connection has all statements prepared, and the last ones are
// used least. That alone would close none of them, because the timers of an idle daemon coincide. So while the
// pool is quiet, the other workers take only jobs that the first one keeps waiting.
//
// A watcher thread checks whether a worker is stuck on a dead server, and starts the checks for due work.
struct pool::impl
{
    explicit impl(settings configured)
        : options(std::move(configured)), load(options.idle_timeout, pool_clock::now())
    {
        if (options.connections < 1)
            options.connections = 1;
        for (int i = 0; i < options.connections; ++i)
            workers.push_back(std::make_unique<worker>(options, attached, throttle));
    }

    struct worker
    {
        worker(const settings& options, attachments& attached, connect_throttle& throttle)
            : link(options, attached, throttle)
        {}
        connection link;
        std::condition_variable wake_signal;
        bool is_idle = true; // waits to be called
        std::optional<pool_clock::time_point> closes_at;
        // When it was last called, or began or ended a job.
        std::atomic<pool_clock::time_point> last_progress{};
        std::thread thread;
    };

    void ensure_threads() // mutex held
    {
        if (threads_running || stopping)
            return;
        threads_running = true;
        for (auto& w : workers) {
            ++alive;
            w->thread = std::thread([this, one = w.get()] { run_worker(*one); });
        }
        watcher = std::thread([this] { run_watchdog(); });
    }

    void submit(job task)
    {
        const std::lock_guard lock(mutex);
        if (stopping) {
            task.done(std::make_exception_ptr(unavailable("the database pool is stopped")));
            return;
        }
        ensure_threads();
        jobs.push_back(std::move(task));
        queue_length.set(static_cast<double>(jobs.size()));
        wake_one_worker();
    }

    void wake_one_worker() // mutex held
    {
        const auto next = std::ranges::find_if(workers, [](const auto& w) { return w->is_idle; });
        if (next != workers.end())
            wake_worker(**next);
    }

    static void wake_worker(worker& sleeper) // mutex held
    {
        sleeper.is_idle = false;
        sleeper.last_progress = pool_clock::now();
        sleeper.wake_signal.notify_one();
    }

    bool is_first_worker(const worker& candidate) const { return &candidate == workers.front().get(); }

    // From when `self` may take the next job. Mutex held.
    pool_clock::time_point earliest_start(const worker& self, pool_clock::time_point now) const
    {
        if (is_first_worker(self) || !load.is_quiet(now))
            return now;
        return std::min(jobs.front().submitted, workers.front()->last_progress.load()) + max_quiet_wait;
    }

    // Closes the worker's connection when its time has come. That happens between transactions, and no lock
    // or lease outlives a transaction on its session, so nothing is lost.
    static void wait_for_job(worker& self, std::unique_lock<std::mutex>& lock)
    {
        const auto is_called = [&] { return !self.is_idle; };
        if (self.closes_at && !self.wake_signal.wait_until(lock, *self.closes_at, is_called)) {
            self.closes_at.reset();
            lock.unlock();
            self.link.close();
            lock.lock();
        }
        self.wake_signal.wait(lock, is_called);
    }

    void run_worker(worker& self)
    {
        std::unique_lock lock(mutex);
        do {
            wait_for_job(self, lock);
            run_queued_jobs(self, lock);
            self.is_idle = true;
        } while (!stopping);
        --alive;
        lock.unlock();
        ended.notify_all();
    }

    void run_queued_jobs(worker& self, std::unique_lock<std::mutex>& lock)
    {
        while (!jobs.empty()) {
            const auto now = pool_clock::now();
            if (const auto start = earliest_start(self, now); now < start) {
                self.wake_signal.wait_until(lock, start);
                continue;
            }
            job next = std::move(jobs.front());
            jobs.pop_front();
            queue_length.set(static_cast<double>(jobs.size()));
            self.last_progress = now;
            lock.unlock();
            run_job(self, next);
            lock.lock();
            const auto finished = self.last_progress.load();
            load.add_transaction(now, finished);
            if (!is_first_worker(self))
                self.closes_at = finished + options.idle_timeout;
        }
    }

    void run_job(worker& self, job& next)
    {
        std::exception_ptr error;
        try {
            const auto then = self.link.transact(next.body, next.mode, [this] { return !is_stopping(); });
            for (const auto& call : then.calls)
                call();
            for (const auto& topic : then.topics)
                for (const auto& wake : callbacks_for(topic))
                    wake();
            record_success();
        }
        catch (const base::dependency_down& e) {
            record_failure(e.what());
            error = std::current_exception();
        }
        catch (...) {
            record_success(); // the server answered, so the pool is healthy; the caller handles the error
            error = std::current_exception();
        }
        // The body and its captures belong to the coroutine: destroy them before it resumes.
        next.body = nullptr;
        self.last_progress = pool_clock::now(); // before the coroutine can submit its next job
        next.done(std::move(error));
    }

    void run_watchdog()
    {
        std::unique_lock lock(mutex);
        while (!ended.wait_for(lock, watch_every, [this] { return alive == 0; })) {
            for (auto& w : workers)
                if (w->link.disconnect_if_stuck())
                    log::error("database did not respond within its timeouts, connection dropped");
            if (!stopping && due_work.begin_check()) {
                jobs.push_back({[this](transaction& tx) { due_work.evaluate(tx); }, commit_mode::read_once,
                    [this](const std::exception_ptr&) { due_work.end_check(); }});
                wake_one_worker();
            }
        }
    }

    std::vector<std::function<void()>> callbacks_for(const std::string& topic)
    {
        const std::lock_guard lock(wakes_mutex);
        const auto found = wakes.find(topic);
        return found == wakes.end() ? std::vector<std::function<void()>>{} : found->second;
    }

    bool is_stopping()
    {
        const std::lock_guard lock(mutex);
        return stopping;
    }

    void record_success()
    {
        const std::lock_guard lock(health_mutex);
        last_success_at = base::now();
        last_error.clear();
    }

    void record_failure(const char* message)
    {
        const std::lock_guard lock(health_mutex);
        last_error = message;
    }

    void begin_stop()
    {
        const std::lock_guard lock(mutex);
        stopping = true;
        for (auto& w : workers)
            wake_worker(*w);
    }

    void join()
    {
        for (auto& w : workers)
            if (w->thread.joinable())
                w->thread.join();
        if (watcher.joinable())
            watcher.join();
    }

    settings options;
    attachments attached;
    connect_throttle throttle;

    std::mutex wakes_mutex;
    std::map<std::string, std::vector<std::function<void()>>> wakes;
    due_work_watcher due_work;

    metrics::gauge& queue_length =
        metrics::get_gauge("coursegate_db_queue_length", "Transactions waiting for a pool connection");

    std::mutex mutex;
    std::deque<job> jobs;
    pool_load load;
    bool stopping = false;
    bool threads_running = false;
    int alive = 0;
    std::condition_variable ended;
    std::vector<std::unique_ptr<worker>> workers;
    std::thread watcher;

    std::mutex health_mutex;
    std::string last_error;
    std::optional<base::time_point> last_success_at;
};

// The executor of the awaiting coroutine is used, not this one: several loops may share a pool.
pool::pool(async::executor, settings options) : impl_(std::make_shared<impl>(std::move(options))) {}

pool::~pool()
{
    impl_->begin_stop();
    impl_->join();
}

async::task<void> pool::start()
{
    const std::function<void(transaction&)> nothing = [](transaction&) {
    }; // BEGIN and COMMIT reach the server
    co_await run(nothing, commit_mode::transactional);
}

async::task<void> pool::stop()
{
    const auto self = impl_;
    self->begin_stop();
    // Bodies end by themselves within their statement timeout; the loop continues meanwhile.
    for (;;) {
        {
            const std::lock_guard lock(self->mutex);
            if (self->alive == 0)
                break;
        }
        co_await async::sleep_for(std::chrono::milliseconds(2));
    }
    self->join();
}

async::health pool::check() const
{
    async::health out;
    const std::lock_guard lock(impl_->health_mutex);
    out.ok = impl_->last_error.empty();
    out.detail = impl_->last_error;
    out.last_work = impl_->last_success_at;
    return out;
}

void pool::on_commit(std::string topic, std::function<void()> wake)
{
    const std::lock_guard lock(impl_->wakes_mutex);
    impl_->wakes[std::move(topic)].push_back(std::move(wake));
}

void pool::wake_when(const due_condition& condition, std::function<void()> wake)
{
    impl_->due_work.add(condition, std::move(wake));
}

async::task<bool> pool::is_due(due_condition condition)
{
    return read_once([sql = "select (" + std::string(condition.sql) + ") is true"](
                         transaction& tx) { return tx.exec(statement{"db.is_due", sql})[0][0].as<bool>(); });
}

void pool::attach(std::type_index type, std::weak_ptr<void> attachment)
{
    impl_->attached.put(type, std::move(attachment));
}

async::task<void> pool::run(std::function<void(transaction&)> body, commit_mode mode)
{
    const auto self = impl_;
    const auto initiate = [&self, &body, mode](auto handler) {
        const auto ex = asio::prefer(asio::get_associated_executor(handler),
            asio::execution::outstanding_work.tracked); // keeps the loop alive
        auto resume = std::make_shared<decltype(handler)>(std::move(handler));
        job task;
        task.body = std::move(body);
        task.mode = mode;
        task.done = [ex, resume](std::exception_ptr error) {
            // Moved, so that the exception is destroyed by the thread that reads it.
            asio::post(
                ex, [resume, error = std::move(error)]() mutable { std::move (*resume)(std::move(error)); });
        };
        self->submit(std::move(task));
    };
    co_await asio::async_initiate<const asio::use_awaitable_t<>, void(std::exception_ptr)>(
        initiate, asio::use_awaitable);
}

} // namespace coursegate::db
