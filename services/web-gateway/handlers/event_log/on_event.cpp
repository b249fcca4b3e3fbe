#include "handlers/event_log/on_event.hpp"

#include "storage/accounts/unverified_stepik_ids.hpp"

#include "coursegate/events/student_enrolled.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// Unlocking one lesson emits four events within milliseconds. This pause puts them into one write, after the daemons
// for which the student is waiting have had the database.
constexpr std::chrono::milliseconds write_batch_window{25};
constexpr std::size_t max_events_per_batch = 200;

std::optional<std::int64_t> optional_id_field(const nlohmann::json& data, const char* name)
{
    const auto found = data.find(name);
    if (found == data.end() || !found->is_number_integer())
        return std::nullopt;
    return found->get<std::int64_t>();
}

std::optional<base::uuid> optional_uuid_field(const nlohmann::json& data, const char* name)
{
    const auto found = data.find(name);
    if (found == data.end() || !found->is_string())
        return std::nullopt;
    const auto id = base::parse_uuid(found->get_ref<const std::string&>());
    if (!id.has_value())
        return std::nullopt;
    return *id;
}

// A Stepik ID that an author entered before its owner enrolled takes effect with the enrollment. Idempotent.
void apply_enrollment_events(db::transaction& tx, const std::vector<feed_record>& all)
{
    std::vector<std::int64_t> enrolled;
    for (const auto& r : all)
        if (r.type == events::student_enrolled::type && r.stepik_user_id)
            enrolled.push_back(*r.stepik_user_id);
    if (!enrolled.empty())
        activate_pending_stepik_ids(tx, enrolled);
}

} // namespace

on_event::on_event(async::executor ex, db::pool& db)
    : records_(std::move(ex), max_events_per_batch,
          [&db](std::vector<feed_record> all) -> async::task<void> {
              co_await db.transact([&all](db::transaction& tx) {
                  append_to_feed(tx, all);
                  apply_enrollment_events(tx, all);
              });
          },
          {.pause = write_batch_window, .isolate_failures = true})
{}

std::string without_notification_content(std::string event)
{
    if (!event.contains("\"notification_requested\""))
        return event;
    auto all = nlohmann::json::parse(event, nullptr, false);
    if (!all.is_object() || !all.contains("data") || !all["data"].is_object())
        return event;
    for (const auto* content : {"values", "details", "link", "qr_codes", "attachments"})
        all["data"].erase(content);
    return all.dump();
}

feed_record to_feed_record(const events::envelope& envelope)
{
    feed_record out;
    out.event_id = envelope.id;
    out.event = without_notification_content(envelope.serialize());
    out.type = envelope.type;
    set_subject_ids(out, nlohmann::json::parse(envelope.data, nullptr, false));
    return out;
}

void set_subject_ids(feed_record& out, const nlohmann::json& data)
{
    if (!data.is_object())
        return;
    out.course_id = optional_id_field(data, "course_id");
    out.lesson_id = optional_id_field(data, "lesson_id");
    out.stepik_user_id = optional_id_field(data, "stepik_user_id");
    out.user_id = optional_uuid_field(data, "user_id");
}

async::task<events::verdict> on_event::handle(events::message_context& context)
{
    auto record = to_feed_record(context.envelope);
    // NUL is valid in JSON but not in PostgreSQL's jsonb, so a retry would not help.
    if (record.event.contains("\\u0000"))
        co_return events::verdict::dead_letter("the event contains a string with a NUL character");
    co_await records_.add(std::move(record));
    co_return events::verdict::ack();
}

} // namespace coursegate::web_gateway
