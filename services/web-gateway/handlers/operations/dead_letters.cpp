#include "handlers/operations/dead_letters.hpp"

#include "handlers/event_log/on_event.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/slices/slices.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t most_looked_at = 20'000;
constexpr std::size_t most_bodies = 300;    // bodies that are kept: nobody reads more
constexpr std::size_t longest_body = 2'000; // of each

// Truncates at a character boundary.
std::string shortened(std::string text)
{
    if (text.size() <= longest_body)
        return text;
    auto end = longest_body;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U)
        --end;
    text.resize(end);
    return text + " …";
}

parked_letter letter_of(const amqp::dead_letter& m)
{
    parked_letter out;
    out.message_id = m.message_id;
    out.type = m.type;
    out.reason = m.reason();
    out.handler = m.header("x-handler");
    out.error = m.header("x-last-error");
    if (const auto at = base::parse_iso8601(m.header("x-first-failed-at")); at.has_value())
        out.failed_at = *at;
    // parse only once: there may be thousands
    const auto event = nlohmann::json::parse(m.body, nullptr, false);
    if (!event.is_object() || !event.contains("data"))
        return out;
    feed_record about;
    note_about(about, event["data"]);
    out.course_id = about.course_id;
    out.lesson_id = about.lesson_id;
    out.stepik_user_id = about.stepik_user_id;
    out.user_id = about.user_id;
    if (const auto type = event.find("type"); type != event.end() && type->is_string())
        out.type = type->get<std::string>();
    return out;
}

} // namespace

bool letter_filter::takes(const parked_letter& m) const
{
    const auto is_about = [&] {
        return (m.user_id && people->contains(base::to_string(*m.user_id))) ||
               (m.stepik_user_id && people->contains(std::to_string(*m.stepik_user_id)));
    };
    return (ids.empty() || ids.contains(m.message_id)) &&
           base::lowered(m.reason).find(base::lowered(cause)) != std::string::npos &&
           (!from || (m.failed_at && *m.failed_at >= *from)) && (!to || !m.failed_at || *m.failed_at < *to) &&
           (!course_id || m.course_id == course_id) && (!people || is_about()) &&
           (!courses || (m.course_id && courses->contains(*m.course_id)));
}

dead_letters::dead_letters(amqp::settings s, async::workers& threads)
    : broker_(std::move(s)), threads_(threads)
{}

bool dead_letters::is_queue(const std::string& queue)
{
    const auto all = slices::whole_topology().queues;
    return std::any_of(all.begin(), all.end(), [&](const amqp::queue& q) { return q.name == queue; });
}

async::task<std::vector<std::pair<std::string, std::size_t>>> dead_letters::list()
{
    const auto look = [broker = broker_] {
        return amqp::dead_letters(broker).list(slices::whole_topology());
    };
    co_return co_await threads_.run(look);
}

async::task<found_letters> dead_letters::search(std::string queue, letter_filter which)
{
    const auto look = [broker = broker_, queue, which = std::move(which)] {
        found_letters out;
        std::size_t seen = 0;
        amqp::dead_letters(broker).go_through(queue, most_looked_at, [&](const amqp::dead_letter& m) {
            ++seen;
            auto letter = letter_of(m);
            if (!which.takes(letter))
                return;
            if (out.letters.size() < most_bodies)
                letter.body = shortened(without_qr_codes(m.body));
            out.letters.push_back(std::move(letter));
        });
        out.more = seen == most_looked_at;
        return out;
    };
    co_return co_await threads_.run(look);
}

async::task<void> dead_letters::redrive(std::string queue, std::vector<std::string> ids)
{
    const auto ask = [broker = broker_, queue, ids = std::set<std::string>(ids.begin(), ids.end())] {
        amqp::dead_letters(broker).ask_to_redrive(queue, ids);
        return true; // async::workers needs a result
    };
    co_await threads_.run(ask);
}

async::task<void> dead_letters::drop(std::string queue, std::vector<std::string> ids)
{
    const auto work = [broker = broker_, queue, ids = std::set<std::string>(ids.begin(), ids.end())] {
        return amqp::dead_letters(broker).drop(queue, ids);
    };
    co_await threads_.run(work);
}

} // namespace coursegate::web_gateway
