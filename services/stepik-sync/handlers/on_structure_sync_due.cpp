#include "handlers/on_structure_sync_due.hpp"

#include "handlers/fetch_structure.hpp"

#include "coursegate/log/log.hpp"

namespace coursegate::stepik_sync {

on_structure_sync_due::on_structure_sync_due(
    stepik_client& stepik, structure_store& structure, connection_monitor& monitor, const base::keyring& keys)
    : stepik_(&stepik), structure_(&structure), monitor_(&monitor), keys_(&keys)
{}

async::task<events::verdict> on_structure_sync_due::operator()(
    const events::structure_sync_due& event, events::message_context& context) const
{
    const auto claim = co_await structure_->claim_sync(event.course_id, context.envelope.id);
    if (!claim)
        co_return events::verdict::ack();
    if (!claim->course.is_connected) {
        co_await structure_->record_sync_failure(*claim); // paused: it is due when the author resumes it
        co_return events::verdict::ack();
    }
    const auto change = co_await fetch_and_save_structure(*claim, context);
    if (!change.has_value()) {
        co_await monitor_->record_failure(claim->course, change.error());
        co_await structure_->record_sync_failure(*claim);
        co_return events::verdict::ack();
    }
    if (change->differs)
        context.log.info("course structure changed",
            {{"course_id", event.course_id}, {"lessons", change->current.lessons.size()},
                {"steps", change->steps}, {"added", change->added.size()}, {"moved", change->moved.size()},
                {"removed", change->removed.size()},
                {"without_tasks", change->lessons_without_tasks.size()}});
    co_await monitor_->evaluate_health(event.course_id);
    co_return events::verdict::ack();
}

async::task<base::result<structure_change>> on_structure_sync_due::fetch_and_save_structure(
    const structure_claim& claim, events::message_context& context) const
{
    const auto app = decrypt_credentials(*keys_, claim.course);
    if (!app.has_value())
        co_return app.error();
    const auto course = co_await stepik_->fetch_course(*app);
    if (!course.has_value())
        co_return course.error();
    co_await monitor_->record_course_info(app->course_id, *course);
    auto facts = co_await fetch_course_structure(*stepik_, *app, *course);
    if (!facts.has_value())
        co_return facts.error();
    if (course->cover != claim.cover) {
        structure_facts::course_cover cover;
        cover.url = course->cover;
        auto file = co_await load_cover(app->course_id, course->cover);
        cover.file = file.value_or("");
        if (file)
            facts->cover = std::move(cover);
    }
    const auto cause = context.envelope.as_cause();
    auto change = co_await structure_->save_structure(claim, *facts, cause);
    co_return change;
}

// Returns an empty string if the course has no cover, and nullopt if the cover can't be downloaded now; that must not
// delay the structure.
async::task<std::optional<std::string>> on_structure_sync_due::load_cover(
    std::int64_t course_id, std::string url) const
{
    if (url.empty())
        co_return std::string();
    const stepik::caller caller{course_id};
    auto file = co_await stepik_->download_cover(caller, std::move(url));
    if (file.has_value() && !file->empty())
        co_return std::move(*file);
    log::warning("could not fetch course cover image",
        {{"reason", file.has_value() ? std::string("empty file") : file.error().detail}});
    co_return std::nullopt;
}

} // namespace coursegate::stepik_sync
