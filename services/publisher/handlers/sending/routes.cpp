#include "handlers/sending/routes.hpp"

#include "handlers/post_page.hpp"
#include "storage/sending/delivery_outcomes.hpp"
#include "storage/sending/post_dispatch.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/events/post_status_changed.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::publisher {
namespace {

constexpr std::chrono::seconds sending_interval{5};

// Runs `work` for each id that `find` gives, each in its own transaction, so that a post that fails stops no other.
// The last such error is left in `failure`.
async::task<void> for_each_in_transaction(const context& ctx, std::exception_ptr& failure,
    std::function<std::vector<base::uuid>(db::transaction&)> find,
    std::function<void(db::transaction&, const base::uuid&)> work)
{
    const auto ids = co_await ctx.db.read_once(find);
    for (const auto& id : ids) {
        const auto process_item = [&](db::transaction& tx) { work(tx, id); };
        try {
            co_await ctx.db.transact(process_item);
        }
        catch (const std::exception& error) {
            if (async::is_cancellation(error) ||
                dynamic_cast<const base::dependency_down*>(&error) != nullptr)
                throw;
            failure = std::current_exception();
        }
    }
}

// Sends the due posts, collects missed outcomes, and updates outdated posts. Comparing facts is expensive, so the next
// comparison waits 100 times as long as the last one took, but at most half a minute.
async::task<void> run_publishing_cycle(
    const context& ctx, std::chrono::steady_clock::time_point& next_comparison_at)
{
    using steady = std::chrono::steady_clock;
    const publish_context publish_ctx{ctx.pages.translations(), ctx.settings.site_url};
    const auto work = co_await ctx.db.read_once([](db::transaction& tx) { return poll_sending_work(tx); });
    std::exception_ptr failure;
    if (const std::chrono::duration<double> wait(work.seconds_to_next.value_or(1e6)); wait < sending_interval)
    {
        if (wait.count() > 0)
            co_await async::sleep_for(std::chrono::ceil<std::chrono::microseconds>(wait));
        const auto send = [&](db::transaction& tx, const base::uuid& id) {
            dispatch_due_post(tx, publish_ctx, id);
        };
        auto sending = for_each_in_transaction(ctx, failure, list_due_posts, send);
        co_await std::move(sending);
    }
    if (work.has_pending_placements) { // in case a post_status_changed event was dead-lettered
        auto outcome_task =
            for_each_in_transaction(ctx, failure, placements_with_new_outcome, record_delivery_outcome);
        co_await std::move(outcome_task);
    }
    if (const bool compares_facts = work.has_posts_following_facts && steady::now() >= next_comparison_at;
        compares_facts || work.has_stale)
    {
        const auto find = [&](db::transaction& tx) {
            const auto started_at = steady::now();
            auto post_ids = list_outdated_posts(tx, compares_facts);
            if (compares_facts)
                next_comparison_at =
                    started_at +
                    std::min<steady::duration>(100 * (steady::now() - started_at), std::chrono::seconds(30));
            return post_ids;
        };
        const auto update = [&](db::transaction& tx, const base::uuid& id) {
            sync_outdated_placements(tx, publish_ctx, id);
        };
        auto update_task = for_each_in_transaction(ctx, failure, find, update);
        co_await std::move(update_task);
    }
    if (failure)
        std::rethrow_exception(failure);
}

// After a crash the event comes again, and finds the outcome stored or stores it.
struct on_post_status_changed
{
    const context& ctx;

    async::task<events::verdict> operator()(
        const events::post_status_changed& event, events::message_context&) const
    {
        co_await ctx.db.transact(
            [&](db::transaction& tx) { record_delivery_outcome(tx, event.placement_id); });
        co_return events::verdict::ack();
    }
};

nlohmann::json outcomes_json(db::transaction& tx, const base::uuid& post_id)
{
    return {{"placements", site::json_of(list_post_outcomes(tx, post_id))}};
}

async::task<http::response> list_delivery_outcomes_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    const auto response_body = co_await ctx.db.transact([&](db::transaction& tx) {
        return outcomes_json(tx, load_visible_post(tx, viewer, post_id).post_id);
    });
    co_return http::response::json(200, response_body);
}

async::task<http::response> placement_decision_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    const auto placement_id = site::path_uuid(request, "placement");
    site::body_reader body(request);
    const auto decision = body.text("decision");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        apply_placement_decision(tx, viewer, by, post_id, placement_id, decision);
        return site::json_response(200, outcomes_json(tx, post_id));
    });
}

async::task<http::response> handle_decision_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto post_id = site::path_uuid(request, "id");
    const auto placement_id = site::path_uuid(request, "placement");
    auto form = site::submitted_form(request);
    const auto decision = form.text("decision");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            apply_placement_decision(tx, viewer, by, post_id, placement_id, decision);
        }));
    if (!error.empty())
        co_return co_await show_post_page(ctx, viewer, post_id, error);
    co_return http::response::redirect("/admin/posts/" + base::to_string(post_id) + "#outcomes");
}

} // namespace

void register_sending(wiring& wiring)
{
    const auto& ctx = wiring.ctx;
    wiring.daemon.run_periodically(sending_interval, "send_posts",
        [&ctx, next_comparison_at = std::make_shared<std::chrono::steady_clock::time_point>()] {
            return run_publishing_cycle(ctx, *next_comparison_at);
        });
    wiring.daemon.subscriptions().on<events::post_status_changed>(
        "publisher.post-statuses", "publisher.on_post_status_changed", on_post_status_changed{ctx});
    const auto by = site::with_context(ctx);
    wiring.add({{"POST", "/admin/posts/{id}/placements/{placement}", by(handle_decision_form)},
        {"GET", "/v1/posts/{id}/placements", by(list_delivery_outcomes_route)},
        {"POST", "/v1/posts/{id}/placements/{placement}/decisions",
            site::with_context(ctx)(placement_decision_route)}});
}

void add_sending_data(
    db::transaction& tx, const context& ctx, const post& post, const visitor& viewer, nlohmann::json& data)
{
    const auto outcomes = list_post_outcomes(tx, post.post_id);
    if (std::ranges::all_of(
            outcomes, [](const post_outcome& o) { return o.state == placement_state::waiting; }) &&
        post.state != post_state::approved)
        return;
    auto& out = data["outcomes"];
    out["may_decide"] = site::rights_of(viewer).can_edit(post.course_id);
    for (const auto& outcome : outcomes) {
        auto row = site::json_of(outcome);
        row["is"][std::string(base::name_of(outcome.state))] = true;
        for (const auto* const code : {"channel_gone", "deleted_manually", "late_skipped", "show_began",
                 "show_cancelled", "skipped", "unknown_message"})
            if (outcome.reason == code) {
                row["known_reason"][code] = true;
                row["reason"] = "";
            }
        for (const auto& decision : outcome.decisions)
            row["offers"][decision] = true;
        if (outcome.sent_at)
            row["when"] = ctx.pages.format_time(*outcome.sent_at, base::now(), site::reader_of(viewer));
        out["rows"].push_back(std::move(row));
    }
}

} // namespace coursegate::publisher
