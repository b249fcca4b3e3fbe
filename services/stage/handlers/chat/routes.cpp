// Serves chat batches to the edges, and registers the chat routes.
#include "handlers/chat/routes.hpp"

#include "storage/chat/moderation.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <chrono>
#include <limits>

namespace coursegate::stage {
namespace {

constexpr std::chrono::milliseconds batch_poll_interval{255}; // half of close_batch()'s 500 ms, rounded up
constexpr int max_batch_polls = 28;                           // a batch is closed after 5 s at the latest

// The request itself closes the batch, so nothing runs while nobody watches. A batch is committed before it is sent:
// after a crash the edge asks any instance for the same number, and gets the same messages.
async::task<http::response> long_poll_chat_batch(const context& ctx, http::request& request)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto batch_number = site::validate_number(
        request.path_parameters.at("n"), "n", 0, std::numeric_limits<std::int64_t>::max());
    auto poll_once = [&](db::transaction& tx) { return poll_chat_batch(tx, show_id, batch_number); };
    for (int polls = 0; polls < max_batch_polls; ++polls) {
        auto found = co_await ctx.db.autocommit(poll_once);
        if (found.is_ahead)
            throw site::not_found("This batch does not exist yet. Start with batch 0.", "n");
        if (found.batch)
            co_return http::response::text(200, std::move(*found.batch), "application/json");
        co_await async::sleep_for(batch_poll_interval);
    }
    throw site::not_found("Event not found.");
}

async::task<http::response> handle_batch_request(const context& ctx, http::request& request)
{
    const site::response_factory wait = [&] { return long_poll_chat_batch(ctx, request); };
    co_return co_await site::respond_with_json(request, wait);
}

} // namespace

chat_participant require_participant(db::transaction& tx, const http::request& request, const visitor& viewer)
{
    const auto found = find_participant(tx, require_stream(tx, site::path_uuid(request, "id")), viewer);
    if (!found)
        throw site::not_found("Event not found.");
    return *found;
}

stream stream_for_moderation(db::transaction& tx, const http::request& request, const visitor& viewer)
{
    return stream_for_staff_action(tx, viewer, site::path_uuid(request, "id"));
}

void wire_chat(wiring& wiring)
{
    wiring.add(chat_page_routes(wiring.ctx));
    wiring.add(chat_api_routes(wiring.ctx));
    wiring.media_routes.push_back(
        {"GET", "/batches/{id}/{n}", std::bind_front(handle_batch_request, std::cref(wiring.ctx))});
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-chats",
        [&db = wiring.ctx.db]() -> async::task<void> { co_await db.transact(purge_chats); });
}

} // namespace coursegate::stage
