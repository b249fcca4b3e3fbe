#include "integrations/rewards/on_questions_requested.hpp"

#include "handlers/connection_monitor.hpp"
#include "integrations/rewards/storage/step_sources.hpp"

#include "coursegate/log/log.hpp"

namespace coursegate::stepik_sync {
namespace {

async::task<base::result<objects<step_source_response>>> fetch_step_sources(
    stepik_client& stepik, const base::keyring& keys, const steps_to_read& steps)
{
    if (!steps.course.is_connected)
        co_return base::fail(stepik_errc::busy, "the course is paused");
    const auto app = decrypt_credentials(keys, steps.course);
    if (!app.has_value())
        co_return app.error();
    auto found = co_await stepik.fetch_step_sources(*app, steps.step_ids);
    if (found.has_value() && found->items.empty() && !found->missing.empty())
        co_return base::fail(stepik_errc::forbidden, "Stepik returned none of the steps");
    co_return found;
}

} // namespace

async::task<events::verdict> on_questions_requested::operator()(
    const events::questions_requested& request, events::message_context& context) const
{
    const auto steps = co_await db.transact(
        [&](db::transaction& tx) { return find_steps_to_read(tx, request.course_id, request.request_id); });
    if (!steps)
        co_return events::verdict::ack();
    const auto found = co_await fetch_step_sources(stepik, keys, *steps);
    std::map<std::int64_t, std::string> blocks;
    auto outcome = step_reading_outcome::read;
    if (found.has_value()) {
        for (const auto id : found->missing)
            blocks[id] = "";
        for (const auto& step : found->items)
            blocks[step.id] = step.block;
    }
    else {
        outcome =
            is_transient_error(found.error()) ? step_reading_outcome::failed : step_reading_outcome::refused;
        context.log.warning("could not fetch course questions",
            {{"course_id", request.course_id}, {"reason", found.error().detail}});
    }
    co_await db.transact([&](db::transaction& tx) {
        save_step_sources(tx, request.course_id, request.request_id, outcome, blocks);
    });
    co_return events::verdict::ack();
}

void register_exam_questions(events::subscriptions& subscriptions, const on_questions_requested& handler)
{
    subscriptions.on<events::questions_requested>(
        "stepik-sync.questions", "stepik_sync.on_questions_requested", handler);
}

} // namespace coursegate::stepik_sync
