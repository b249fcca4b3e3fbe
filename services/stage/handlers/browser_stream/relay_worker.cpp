#include "handlers/browser_stream/relay_worker.hpp"

#include "clients/child_process.hpp"
#include "domain/browser_stream/relay_command.hpp"
#include "storage/browser_stream/ingest_sessions.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/scope_exit.hpp>

#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::stage {
namespace {

using namespace std::chrono_literals;

class relay_worker final : public async::component
{
public:
    relay_worker(const async::executor& ex, const context& ctx)
        : ctx_(ctx), relays_(ex), loop_(ex, "relays", [this] { return start_pending_relay(); })
    {
        ctx.db.on_commit(session_pending_topic, loop_.waker());
        ctx.db.wake_when(ingest_session_is_waiting, loop_.waker());
    }

    std::string_view name() const override { return loop_.name(); }
    async::task<void> start() override { return loop_.start(); }
    async::health check() const override { return loop_.check(); }
    async::task<void> stop() override
    {
        co_await loop_.stop();
        co_await relays_.close(/*cancel=*/false); // each relay ends by itself and marks its session lost
    }

private:
    std::string rtmp_target_url(db::transaction& tx, const base::uuid& show_id) const
    {
        return ctx_.settings.origin_rtmp_url + "/" + std::string(stream_key(tx, ctx_.keys, show_id).expose());
    }

    // Claims one waiting session and starts its ffmpeg. Returns the time until the next call. A session that was
    // created on another instance is found only by polling.
    async::task<std::chrono::microseconds> start_pending_relay()
    {
        running_.set(static_cast<double>(relays_.running()));
        if (std::cmp_less(relays_.running(), ctx_.settings.max_browser_streams)) {
            const bool is_last_slot =
                std::cmp_equal(relays_.running() + 1, ctx_.settings.max_browser_streams);
            auto session =
                co_await ctx_.db.autocommit([shows = relayed_shows_, is_last_slot](db::transaction& tx) {
                    return claim_ingest_session(tx, shows, is_last_slot);
                });
            if (session) {
                relayed_shows_.push_back(session->show_id);
                relays_.spawn(
                    "relay", std::bind_front(&relay_worker::relay_session_to_ffmpeg, this, *session));
                co_return 0s;
            }
        }
        co_return relays_.running() > 0 ? 500ms : db::fallback_interval;
    }

    async::task<void> relay_session_to_ffmpeg(claimed_session session)
    {
        BOOST_SCOPE_EXIT_ALL(&)
        {
            std::erase(relayed_shows_, session.show_id);
            loop_.wake(); // the show's next session may be waiting
        };
        auto find_target = [&](db::transaction& tx) { return rtmp_target_url(tx, session.show_id); };
        auto fetch = [&](db::transaction& tx) { return pop_pending_chunks(tx, session.ingest_session_id); };
        auto mark_lost = [&](db::transaction& tx) {
            mark_ingest_session_lost(tx, session.ingest_session_id);
        };
        const auto target = co_await ctx_.db.transact(find_target);
        // ffmpeg is killed after 12 hours. The page then starts a new session, as after any interruption.
        child_process ffmpeg{
            browser_relay_command(session.container, session.is_h264, target), {.time = 12h}};
        while (!loop_.is_stopping() && !ffmpeg.has_ended()) {
            const auto chunks = co_await ctx_.db.transact(fetch);
            const bool is_written = co_await ffmpeg.write(chunks.bytes, 5s);
            if (!is_written || chunks.is_last)
                break;
            co_await async::sleep_for(100ms);
        }
        co_await ctx_.db.transact(mark_lost);
        const auto result = co_await ffmpeg.close_input_and_wait(2s);
        if (!result.is_ok())
            log::info("ffmpeg exited early while relaying a browser stream",
                {{"show_id", session.show_id}, {"status", result.status},
                    {"detail", redact_stream_key(result.errors, target)}});
    }

    const context& ctx_;
    metrics::gauge& running_ = metrics::get_gauge(
        "coursegate_stage_browser_streams", "Browser streams that this instance relays to the origin server");
    std::vector<base::uuid> relayed_shows_; // the shows that this instance relays now
    async::task_group relays_;
    async::loop loop_;
};

} // namespace

std::shared_ptr<async::component> make_relay_worker(const async::executor& ex, const context& ctx)
{
    return std::make_shared<relay_worker>(ex, ctx);
}

} // namespace coursegate::stage
