#include "retry_copies.hpp"

#include "topology_names.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/log/log.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

namespace coursegate::amqp {

namespace {

constexpr std::size_t max_header_length = 1'000;

// Headers that the broker writes when it dead-letters a message. Copied as text, they would grow each round.
bool is_broker_header(const std::string& name)
{
    return name == "x-death" || name == "x-delivery-count" || name.starts_with("x-first-death-") ||
           name.starts_with("x-last-death-");
}

// True if the message came from the events exchange. Retry queues deliver through the default exchange.
bool is_original(const message& received)
{
    return !received.exchange.empty() && !received.exchange.ends_with(".copies");
}

// Every daemon may publish to the events exchange, with whatever headers it likes. Only the queue's own daemon
// and the administrator write to the other exchanges.
bool is_from_its_publisher(const message& received)
{
    return received.exchange.ends_with(".events");
}

copy base_copy(const message& received, std::string queue)
{
    copy outgoing;
    outgoing.queue = std::move(queue);
    outgoing.body = received.body;
    outgoing.message_id = received.props.message_id;
    outgoing.type = received.props.type;
    outgoing.content_type = received.props.content_type;
    outgoing.correlation_id = received.props.correlation_id;
    for (const auto& [name, value] : received.props.headers)
        if (!is_broker_header(name) && name != received.routing_key) // see listeners_exchange
            outgoing.headers.emplace(name, value);
    if (is_original(received))
        outgoing.headers[header::routing_key] = received.routing_key;
    // The first publisher: a copy of a copy keeps what the first copy noted.
    if (is_from_its_publisher(received))
        outgoing.headers[header::origin_user] = received.props.user_id;
    else if (!received.props.user_id.empty())
        outgoing.headers.emplace(header::origin_user, received.props.user_id);
    return outgoing;
}

void add_failure_headers(copy& outgoing, const std::string& full_queue, int attempt, const failure& cause)
{
    const auto error = sanitize_header_text(cause.error);
    outgoing.headers[header::attempts] = std::to_string(attempt);
    outgoing.headers[header::handler] = cause.handler;
    outgoing.headers[header::last_error] = error;
    outgoing.headers.emplace(header::first_error, error);
    outgoing.headers.emplace(header::first_failed_at, base::to_iso8601(cause.at));
    outgoing.headers.emplace(header::origin_queue, full_queue);
}

} // namespace

int attempt_of(const properties& metadata)
{
    const auto at = metadata.headers.find(header::attempts);
    if (at == metadata.headers.end())
        return 1;
    int done = 0;
    const auto& text = at->second;
    const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), done);
    if (failed != std::errc{} || end != text.data() + text.size() || done < 0 || done > 1'000'000)
        return 1;
    return done + 1;
}

std::string original_routing_key(const message& received)
{
    if (is_original(received))
        return received.routing_key;
    const auto noted = received.props.headers.find(header::routing_key);
    return noted == received.props.headers.end() ? std::string() : noted->second;
}

std::optional<std::string> original_publisher(const message& received)
{
    if (is_from_its_publisher(received))
        return received.props.user_id;
    const auto noted = received.props.headers.find(header::origin_user);
    return noted == received.props.headers.end() ? std::nullopt : std::optional(noted->second);
}

std::chrono::milliseconds retry_delay_after(int attempt)
{
    const auto step = std::min(static_cast<std::size_t>(std::max(attempt, 1)), retry_delays.size());
    return retry_delays[step - 1].length;
}

copy retry_copy(const message& received, const std::string& full_queue, std::chrono::milliseconds delay,
    int attempt, const failure& cause)
{
    auto c = base_copy(received, retry_queue(full_queue, delay));
    add_failure_headers(c, full_queue, attempt, cause);
    return c;
}

copy dead_letter_copy(const message& received, const std::string& full_queue, const std::string& reason,
    int attempt, const failure& cause)
{
    auto outgoing = base_copy(received, dead_queue(full_queue));
    add_failure_headers(outgoing, full_queue, attempt, cause);
    outgoing.headers[header::reason] = sanitize_header_text(reason);
    return outgoing;
}

copy redrive_copy(const message& received, const std::string& to_queue)
{
    auto outgoing = base_copy(received, to_queue);
    for (const auto* const name : {header::attempts, header::handler, header::reason, header::first_error,
             header::last_error, header::first_failed_at})
        outgoing.headers.erase(name);
    return outgoing;
}

copy moved_copy(const message& received)
{
    auto outgoing = base_copy(received, "");
    if (received.props.headers.contains("x-first-death-reason")) // the broker's headers are not copied
        outgoing.headers.emplace(header::reason, as_dead_letter(received).reason());
    return outgoing;
}

copy make_redrive_request(const std::set<std::string>& ids)
{
    events::envelope envelope;
    envelope.id = base::new_uuid();
    envelope.source = "/amqp";
    envelope.type = redrive_type;
    envelope.time = base::now();
    envelope.data =
        nlohmann::json{{"ids", ids}}.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    copy outgoing;
    outgoing.body = envelope.serialize();
    outgoing.message_id = base::to_string(envelope.id);
    outgoing.type = redrive_type;
    outgoing.content_type = "application/cloudevents+json";
    return outgoing;
}

std::set<std::string> redrive_request_ids(const message& received)
{
    const auto e = events::parse_envelope(received.body);
    const auto data = e.has_value() ? nlohmann::json::parse(e->data, nullptr, false) : nlohmann::json();
    std::set<std::string> out;
    if (const auto ids = data.find("ids"); data.is_object() && ids != data.end() && ids->is_array())
        for (const auto& id : *ids)
            if (id.is_string())
                out.insert(id.get<std::string>());
    return out;
}

std::string message_id_of(const message& received)
{
    return received.props.message_id.empty()
               ? "body-" + base::to_hex(base::sha256(received.body)).substr(0, 16)
               : received.props.message_id;
}

dead_letter as_dead_letter(message received)
{
    auto id = message_id_of(received);
    return {std::move(id), std::move(received.props.type), std::move(received.props.correlation_id),
        std::move(received.props.content_type), std::move(received.props.headers), std::move(received.body)};
}

std::string sanitize_header_text(std::string_view text)
{
    const auto clean = log::redact(text); // headers are shown to people, as log lines are
    std::string out = clean.substr(0, max_header_length);
    if (out.size() < clean.size()) {
        // Don't cut in the middle of a UTF-8 sequence.
        while (!out.empty() && (static_cast<unsigned char>(out.back()) & 0xC0U) == 0x80U)
            out.pop_back();
        if (!out.empty() && (static_cast<unsigned char>(out.back()) & 0x80U) != 0)
            out.pop_back();
        out += "…";
    }
    std::replace_if(
        out.begin(), out.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t' || c == '\0'; }, ' ');
    return out;
}

} // namespace coursegate::amqp
