// The studio's page. Other features add their parts to it. Each action is one transaction, and may be sent again after
// a crash.
#include "handlers/chat/routes.hpp"
#include "handlers/event_header.hpp"
#include "handlers/player/routes.hpp"
#include "handlers/recording/routes.hpp"
#include "handlers/sales/routes.hpp"
#include "handlers/studio/routes.hpp"
#include "storage/streams/streams.hpp"
#include "storage/studio/stream_actions.hpp"
#include "storage/studio/stream_key_exposure.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <cmath>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::stage {
namespace {

// For live_state.part.html and live_health.part.html.
nlohmann::json studio_status_data(
    db::transaction& tx, const context& ctx, const visitor& viewer, const stream& stream)
{
    const auto now = base::now();
    auto out = stream_status_json(tx, stream);
    out.update({{"is_" + std::string(base::name_of(stream.state)), true},
        {"is_cancelled", stream.is_cancelled}, {"may_edit", rights_of(viewer).can_edit(stream.course_id)},
        {"may_end", may_end_stream(stream, now)}, {"may_reopen", may_reopen_stream(stream, now)},
        {"accepts_encoder", may_encoder_publish(stream, now)},
        {"is_late", stream.is_late(now) && may_encoder_publish(stream, now)}});
    if (const int waiting = stream.is_late(now) ? count_viewers(tx, stream.show_id) : 0; waiting > 0)
        out["waiting_viewers"] = waiting;
    add_disk_space_data(tx, ctx, stream, viewer, out);
    if (auto& statistics = out["encoder_statistics"]; !statistics.is_null()) {
        for (const auto& name : nlohmann::json(statistics["findings"]))
            statistics["has_" + name.get<std::string>()] = true;
        statistics["is_fine"] = statistics["findings"].empty() && !statistics["peak_db"].is_null();
        statistics["has_level"] = !statistics["peak_db"].is_null();
        statistics["has_size"] = statistics["width"] != 0;
        if (!statistics["keyframe_seconds"].is_null())
            statistics["seconds"] = std::lround(statistics["keyframe_seconds"].get<double>());
    }
    return out;
}

async::task<http::response> render_studio_page(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto show_id = site::path_uuid(request, "id");
    std::vector<std::string> scripts;
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto stream = stream_for_staff_view(tx, viewer, show_id);
        scripts = {ctx.pages.asset_path("live_studio.js")};
        const bool may_edit = rights_of(viewer).can_edit(stream.course_id);
        nlohmann::json out{{"show_id", base::to_string(show_id)}, {"title", stream.title},
            {"header", event_header_data(ctx, viewer, stream, "studio")}, {"may_edit", may_edit},
            {"studio", studio_status_data(tx, ctx, viewer, stream)}};
        out["studio"]["error"] = error;
        if (may_edit && may_encoder_publish(stream, base::now())) {
            out["studio"]["obs"] = {
                {"server", ctx.settings.rtmp_url}, {"key", stream_key(tx, ctx.keys, show_id).expose()}};
            record_key_reader(tx, show_id, viewer.user_id);
        }
        // The other features' parts.
        add_player_data(tx, ctx, stream, viewer, out, scripts);
        add_chat_data(tx, ctx, stream, viewer, out, scripts);
        add_sales_data(tx, ctx, stream, viewer, out, scripts);
        return out;
    });
    auto part = ctx.pages.render_content("live_studio", data, reader_of(viewer));
    part.is_wide = true;
    part.scripts = std::move(scripts);
    co_return to_response(part, error.empty() ? 200 : 422);
}

async::task<http::response> studio_page(const context& ctx, http::request& request, const visitor& viewer)
{
    return render_studio_page(ctx, request, viewer, {});
}

// What live_studio.js asks for every two seconds.
async::task<http::response> studio_status_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return studio_status_data(tx, ctx, viewer, stream_for_staff_view(tx, viewer, show_id));
    });
    const auto page_reader = reader_of(viewer);
    const nlohmann::json out{{"state", data["state"]},
        {"state_html", ctx.pages.render_partial("live_state", data, page_reader)},
        {"arrival_html", ctx.pages.render_partial("live_health", data, page_reader)}};
    co_return http::response::json(200, out);
}

async::task<http::response> handle_studio_form(
    const context& ctx, stream_action* action, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            action(tx, viewer.as_actor(request), lock_stream_for_staff(tx, viewer, show_id));
        }));
    if (!error.empty())
        co_return co_await render_studio_page(ctx, request, viewer, std::move(error));
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/live");
}

} // namespace

void wire_studio(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    const auto form = [&](stream_action* action) {
        return std::bind_front(handle_studio_form, std::cref(wiring.ctx), action);
    };
    wiring.add({
        {"GET", "/admin/events/{id}/live", by(studio_page)},
        {"GET", "/admin/events/{id}/live/status", by(studio_status_route)},
        {"POST", "/admin/events/{id}/live/start", form(start_stream)},
        {"POST", "/admin/events/{id}/live/end", form(end_stream)},
        {"POST", "/admin/events/{id}/live/reopen", form(reopen_stream)},
        {"POST", "/admin/events/{id}/live/new-key", form(reset_stream_key)},
    });
    add_stream_api(wiring);
    start_encoder_monitor(wiring);
    wiring.daemon.run_when(stream_key_has_readers, "stream-keys",
        [&db = wiring.ctx.db] { return db.transact(reset_keys_of_former_staff); });
}

} // namespace coursegate::stage
