// The API for studio actions. Each is one transaction, and can be retried after a crash.
#include "handlers/studio/routes.hpp"
#include "storage/streams/streams.hpp"
#include "storage/studio/stream_actions.hpp"
#include "storage/studio/stream_key_exposure.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <functional>

namespace coursegate::stage {
namespace {

async::task<http::response> get_stream_status_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return stream_status_json(tx, stream_for_staff_view(tx, viewer, show_id));
    });
    co_return http::response::json(200, found);
}

async::task<http::response> stream_key_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.transact([&](db::transaction& tx) {
        nlohmann::json out{{"server", ctx.settings.rtmp_url}, {"key", nullptr}};
        if (may_encoder_publish(lock_stream_for_staff(tx, viewer, show_id), base::now())) {
            out["key"] = stream_key(tx, ctx.keys, show_id).expose();
            record_key_reader(tx, show_id, viewer.user_id);
        }
        return out;
    });
    co_return http::response::json(200, found);
}

async::task<http::response> stream_action_route(
    const context& ctx, stream_action* action, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        action(tx, by, lock_stream_for_staff(tx, viewer, show_id));
        return site::json_response(200, stream_status_json(tx, require_stream(tx, show_id)));
    });
}

} // namespace

void add_stream_api(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    const auto route = [&](stream_action* action) {
        return std::bind_front(stream_action_route, std::cref(wiring.ctx), action);
    };
    wiring.add({
        {"GET", "/v1/streams/{show_id}", by(get_stream_status_route)},
        {"GET", "/v1/streams/{show_id}/key", by(stream_key_route)},
        {"POST", "/v1/streams/{show_id}/start", route(start_stream)},
        {"POST", "/v1/streams/{show_id}/end", route(end_stream)},
        {"POST", "/v1/streams/{show_id}/reopen", route(reopen_stream)},
        {"POST", "/v1/streams/{show_id}/new-key", route(reset_stream_key)},
    });
}

} // namespace coursegate::stage
