#include "handlers/operations/dead_letters.hpp"

#include "handlers/event_log/on_event.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/slices/slices.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_scanned = 20'000;
constexpr std::size_t max_bodies = 300;        // bodies that are kept: nobody reads more
constexpr std::size_t max_body_length = 2'000; // of each

// Truncates at a character boundary.
std::string truncate_body(std::string text)
{
    if (text.size() <= max_body_length)
        return text;
    auto end = max_body_length;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U)
        --end;
    text.resize(end);
    return text + " …";
}

failed_message parse_dead_letter(const amqp::dead_letter& dead_message)
{
    failed_message out;
    out.message_id = dead_message.message_id;
    out.type = dead_message.type;
    out.reason = dead_message.reason();
    out.handler = dead_message.header("x-handler");
    out.error = dead_message.header("x-last-error");
    if (const auto at = base::parse_iso8601(dead_message.header("x-first-failed-at")); at.has_value())
        out.failed_at = *at;
    // parse only once: there may be thousands
    const auto event = nlohmann::json::parse(dead_message.body, nullptr, false);
    if (!event.is_object() || !event.contains("data"))
        return out;
    feed_record subject;
    set_subject_ids(subject, event["data"]);
    out.course_id = subject.course_id;
    out.lesson_id = subject.lesson_id;
    out.stepik_user_id = subject.stepik_user_id;
    out.user_id = subject.user_id;
    if (const auto type = event.find("type"); type != event.end() && type->is_string())
        out.type = type->get<std::string>();
    return out;
}

} // namespace

bool dead_letter_filter::matches(const failed_message& message) const
{
    const auto matches_people = [&] {
        return (message.user_id && people->contains(base::to_string(*message.user_id))) ||
               (message.stepik_user_id && people->contains(std::to_string(*message.stepik_user_id)));
    };
    return (ids.empty() || ids.contains(message.message_id)) &&
           base::to_lower(message.reason).contains(base::to_lower(cause)) &&
           (!from || (message.failed_at && *message.failed_at >= *from)) &&
           (!to || !message.failed_at || *message.failed_at < *to) &&
           (!course_id || message.course_id == course_id) && (!people || matches_people()) &&
           (!courses || (message.course_id && courses->contains(*message.course_id)));
}

dead_letters::dead_letters(amqp::settings settings, async::thread_pool& threads)
    : broker_(std::move(settings)), threads_(threads)
{}

bool dead_letters::is_known_queue(const std::string& queue)
{
    const auto all = slices::full_topology().queues;
    return std::any_of(all.begin(), all.end(), [&](const amqp::queue& q) { return q.name == queue; });
}

async::task<std::vector<std::pair<std::string, std::size_t>>> dead_letters::list()
{
    const auto load = [broker = broker_] {
        return amqp::dead_letters(broker).count_by_queue(slices::full_topology());
    };
    co_return co_await threads_.run(load);
}

async::task<dead_letter_matches> dead_letters::search(std::string queue, dead_letter_filter filter)
{
    const auto load = [broker = broker_, queue, filter = std::move(filter)] {
        dead_letter_matches out;
        std::size_t scanned = 0;
        amqp::dead_letters(broker).for_each_message(
            queue, max_scanned, [&](const amqp::dead_letter& dead_message) {
                ++scanned;
                auto message = parse_dead_letter(dead_message);
                if (!filter.matches(message))
                    return;
                if (out.messages.size() < max_bodies)
                    message.body = truncate_body(without_notification_content(dead_message.body));
                out.messages.push_back(std::move(message));
            });
        out.more = scanned == max_scanned;
        return out;
    };
    co_return co_await threads_.run(load);
}

async::task<void> dead_letters::redrive(std::string queue, std::vector<std::string> ids)
{
    const auto ask = [broker = broker_, queue, ids = std::set<std::string>(ids.begin(), ids.end())] {
        amqp::dead_letters(broker).request_redrive(queue, ids);
        return true; // async::thread_pool needs a result
    };
    co_await threads_.run(ask);
}

async::task<void> dead_letters::drop(std::string queue, std::vector<std::string> ids)
{
    const auto work = [broker = broker_, queue, ids = std::set<std::string>(ids.begin(), ids.end())] {
        return amqp::dead_letters(broker).delete_messages(queue, ids);
    };
    co_await threads_.run(work);
}

} // namespace coursegate::web_gateway
