// How much each reviewer has done.
#include "handlers/pages/staff.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace coursegate::fulfilment {
namespace {

using texts::msg;

constexpr std::chrono::hours worker_stats_period{24 * 30};

} // namespace

page_response worker_statistics_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return list_worker_stats(tx, site::rights_of(viewer), base::now() - worker_stats_period);
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"none", found.empty()}, {"workers", nlohmann::json::array()}};
    for (const auto& stats : found)
        data["workers"].push_back({{"worker", stats.name.empty() ? tr.text(msg("someone")) : stats.name},
            {"active_leases", tr.number(stats.active_leases)}, {"done", tr.number(stats.done)},
            {"failed", tr.number(stats.failed)}, {"seen", tr.time_ago(stats.last_seen_at)},
            {"is_unresponsive", stats.unresponsive_since.has_value()}});
    co_return render_staff_page(ctx, viewer, "worker_stats", "/workers", std::move(data));
}

} // namespace coursegate::fulfilment
