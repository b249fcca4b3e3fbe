#include "handlers/playback_auth/edge_auth.hpp"

#include "storage/playback_auth/viewing_sessions.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/http/address_networks.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::stage {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t max_pending_auth_requests = 5000;

struct pending_auth
{
    edge_auth_request query;
    async::signal completed;
    edge_auth_decision decision{};
};

// nullopt: X-Show or X-Address, which every edge sends, is missing or invalid.
std::optional<edge_auth_request> parse_edge_auth_request(const http::headers& all)
{
    const auto show_id = base::parse_uuid(all.get("X-Show").value_or(""));
    const auto address = all.get("X-Address").value_or("");
    if (!show_id || address.empty())
        return std::nullopt;
    // A viewer chooses these bytes, and PostgreSQL would refuse the whole batch for text that is not UTF-8.
    auto user_agent = all.get("User-Agent").value_or("").substr(0, 300);
    std::erase_if(user_agent, [](char c) { return c < ' ' || c > '~'; });
    return edge_auth_request{all.get("X-Token").value_or(""), *show_id,
        *base::find_enum_or_fallback<media_purpose>(all.get("X-Purpose").value_or("")),
        http::networks_of(address).front().name, std::move(user_agent)};
}

// nginx keeps a response until the end of the last second, so max-age=3 lasts up to 4 s.
http::response edge_auth_response(const pending_auth& pending)
{
    http::response out;
    out.status = static_cast<int>(pending.decision.status);
    if (pending.decision.status == edge_auth_status::allowed) {
        out.headers.set("X-Device-Slot", pending.decision.device_slot);
        out.headers.set("X-First-Segment", std::to_string(pending.decision.first_segment));
    }
    metrics::get_counter("coursegate_playback_authorizations_total",
        "Playback token authorization requests from edge servers.", {{"status", std::to_string(out.status)}})
        .increment();
    const std::string cache_control =
        pending.query.purpose == media_purpose::chat ? "max-age=7" : "max-age=3";
    if (pending.decision.status != edge_auth_status::unavailable)
        out.headers.set("Cache-Control",
            (pending.decision.status == edge_auth_status::allowed ? cache_control : "max-age=1") +
                ", stale-if-error=45");
    return out;
}

// Batches 20 ms of requests into one statement. Runs on the daemon's executor.
class edge_auth_batcher
{
public:
    edge_auth_batcher(runtime::slice_daemon& daemon, const context& ctx)
        : daemon_(daemon), ctx_(ctx),
          batches_(daemon.executor(), 500, std::bind_front(&edge_auth_batcher::authorize_batch, this),
              {.pause = 20ms})
    {}

    async::task<http::response> handle_request(http::request& request)
    {
        auto query = parse_edge_auth_request(request.headers);
        if (!query)
            co_return http::response::error(400, "invalid_value", "X-Show or X-Address is invalid.");
        const std::shared_ptr<pending_auth> pending{
            new pending_auth{std::move(*query), async::signal(daemon_.executor())}};
        // A player has a two-second buffer and waits for this response. So an edge with a cached result waits only
        // briefly for PostgreSQL, and the request continues in the background.
        const bool has_cached_result = request.headers.get("X-Cached") == "EXPIRED";
        const auto timeout = !has_cached_result ? 8000ms : is_late_ ? 0ms : 500ms;
        auto enqueue = [this, pending] { return add_to_batch(pending); };
        if (pending_ < max_pending_auth_requests && daemon_.background().spawn("gate", enqueue)) {
            const bool is_in_time = co_await pending->completed.wait_for(timeout);
            is_late_ = is_late_ || (!is_in_time && timeout > 0ms);
        }
        co_return edge_auth_response(*pending);
    }

private:
    async::task<void> add_to_batch(std::shared_ptr<pending_auth> pending)
    {
        ++pending_;
        try {
            co_await batches_.add(pending);
        }
        catch (const std::exception& error) {
            if (!is_failing_ && !daemon_.background().is_closing())
                log::warning("playback authorization is unavailable; edge servers are using cached results",
                    {{"error", error.what()}});
            is_failing_ = is_late_ = true;
        }
        --pending_;
        pending->completed.set();
    }

    // Decisions use tickets and sessions read at most a second ago, even for a token that was idle.
    async::task<void> authorize_batch(std::vector<std::shared_ptr<pending_auth>> batch)
    {
        if (const auto now = std::chrono::steady_clock::now(); now - checked_since_ >= 1s) {
            checked_.clear();
            checked_since_ = now;
        }
        std::vector<edge_auth_request> requests;
        for (const auto& pending : batch) {
            requests.push_back(pending->query);
            if (checked_.contains(pending->query.show_id))
                continue;
            co_await ctx_.db.autocommit([&](db::transaction& tx) {
                end_invalid_viewings(tx, pending->query.show_id, ctx_.settings.devices_per_ticket);
            });
            checked_.insert(pending->query.show_id);
        }
        const auto decisions = co_await ctx_.db.autocommit(
            [&](db::transaction& tx) { return authorize_edge_requests(tx, requests); });
        for (std::size_t i = 0; i < batch.size(); ++i)
            batch[i]->decision = decisions[i];
        is_failing_ = is_late_ = false;
    }

    runtime::slice_daemon& daemon_;
    const context& ctx_;
    async::batcher<std::shared_ptr<pending_auth>> batches_;
    std::set<base::uuid> checked_; // shows whose viewing sessions were validated after checked_since_
    std::chrono::steady_clock::time_point checked_since_{};
    std::size_t pending_ = 0;
    bool is_late_ = false;    // a request has timed out since the last good batch
    bool is_failing_ = false; // the current failure is logged already
};

} // namespace

void wire_edge_auth(wiring& wiring)
{
    const auto batcher = std::make_shared<edge_auth_batcher>(wiring.daemon, wiring.ctx);
    wiring.media_routes.push_back({"GET", "/may-watch",
        [batcher](http::request& request) { return batcher->handle_request(request); }});
}

} // namespace coursegate::stage
