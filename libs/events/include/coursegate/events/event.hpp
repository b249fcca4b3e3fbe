// What makes a struct an event: a wire name, a version, a subject, and a visitor of its fields.
//
//   struct lesson_passed
//   {
//       static constexpr std::string_view type = "lesson_passed";
//       static constexpr int version = 1;
//       …fields…
//       std::string subject() const;
//       void visit_fields(auto& fields) { … } // names each field once, for writing and reading
//   };
#pragma once

#include "coursegate/base/trace.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/events/field_codec.hpp"

#include <concepts>
#include <functional>

namespace coursegate::events {

template <class E>
concept event = requires(const E& payload) {
    { E::type } -> std::convertible_to<std::string_view>;
    { E::version } -> std::convertible_to<int>;
    { payload.subject() } -> std::convertible_to<std::string>;
};

namespace detail {
std::string serialize_fields(const std::function<void(field_codec&)>& visit);
base::result<void> parse_fields(std::string_view data, const std::function<void(field_codec&)>& visit);
} // namespace detail

// A new envelope (fresh id, time now) around `payload`. `source` is the service's name without the slash. An event
// whose cause has no trace starts a new trace, so that every resulting log line carries the same trace id.
template <event E>
envelope wrap(std::string_view source, const E& payload, const cause& caused_by = {})
{
    envelope out;
    out.id = base::new_uuid();
    out.source = "/" + std::string(source);
    out.type = std::string(E::type);
    out.version = E::version;
    out.time = base::now();
    out.subject = payload.subject();
    out.correlation_id =
        caused_by.correlation_id.empty() ? base::to_string(out.id) : caused_by.correlation_id;
    out.traceparent = caused_by.traceparent.empty() ? base::new_traceparent() : caused_by.traceparent;
    out.data =
        detail::serialize_fields([copy = payload](field_codec& codec) mutable { copy.visit_fields(codec); });
    return out;
}

// errc::bad_data, the detail names the field.
template <event E>
base::result<E> unwrap(const envelope& env)
{
    E out;
    const auto parsed = detail::parse_fields(env.data, [&](field_codec& codec) { out.visit_fields(codec); });
    if (!parsed.has_value())
        return parsed.error();
    return out;
}

} // namespace coursegate::events
