#include "coursegate/site/audit.hpp"

#include "coursegate/events/audit_entry_created.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/slices/slices.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::site {
namespace {

std::optional<std::string> dump_unless_null(const nlohmann::json& value)
{
    if (value.is_null())
        return std::nullopt;
    return value.dump();
}

std::optional<std::string> null_if_empty(const std::string& text)
{
    return text.empty() ? std::nullopt : std::optional(text);
}

} // namespace

void write_audit(db::transaction& tx, std::string_view service, const actor& by, std::string_view action,
    const std::string& target, const nlohmann::json& before, const nlohmann::json& after)
{
    if (const auto& slice = slices::find(std::string(service)); !slice.may_audit(action))
        throw std::logic_error(
            "`audits` of services/" + slice.service + "/slice.json is missing " + std::string(action));
    events::audit_entry_created event;
    event.actor = by.principal;
    event.on_behalf_of = by.on_behalf_of;
    event.action = action;
    event.target = target;
    event.before = dump_unless_null(before);
    event.after = dump_unless_null(after);
    event.reason = by.reason;
    event.request_id = null_if_empty(by.request_id);
    event.address = null_if_empty(by.address);
    event.api_key_id = by.api_key_id;
    event.via_daemon = by.via_daemon;
    event.done_at = base::now();
    outbox::add(tx, service, event, cause_of(by));
}

events::cause cause_of(const actor& by)
{
    events::cause out;
    out.correlation_id = by.request_id;
    out.traceparent = by.traceparent;
    return out;
}

} // namespace coursegate::site
