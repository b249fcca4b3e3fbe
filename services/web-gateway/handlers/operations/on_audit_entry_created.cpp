#include "handlers/operations/on_audit_entry_created.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/slices/event_senders.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The value of audit_log.daemon.
std::string name_of_sender(const events::message_context& context)
{
    if (!context.sender)
        return "broker";
    const auto* const owner = slices::owner_of_login(*context.sender);
    return owner != nullptr ? owner->service : "login/" + *context.sender;
}

// Returns "" for an audit event that its daemon may write.
std::string audit_event_error(
    const events::audit_entry_created& event, const events::message_context& context)
{
    const auto* daemon = context.sender ? slices::owner_of_login(*context.sender) : nullptr;
    if (daemon == nullptr)
        daemon = slices::find_slice_by_source(context.envelope.source);
    if (daemon == nullptr)
        return "source: " + context.envelope.source + " is not a daemon";
    if (!daemon->may_audit(event.action))
        return "action: " + event.action + " is not among the `audits` of " + daemon->service;
    const auto matches_daemon = [&](const slices::slice& slice) {
        return slice.service == event.via_daemon && slice.acts_for != slices::represented::nobody;
    };
    if (event.via_daemon && std::none_of(slices::all().begin(), slices::all().end(), matches_daemon))
        return "via_daemon: " + *event.via_daemon + " is not a daemon that may act on behalf of users";
    return {};
}

} // namespace

async::task<events::verdict> on_audit_entry_created::operator()(
    const events::audit_entry_created& event, events::message_context& context) const
{
    if (auto error = audit_event_error(event, context); !error.empty())
        co_return events::verdict::dead_letter(std::move(error));
    const auto id = context.message_id();
    const auto daemon = name_of_sender(context);
    co_await db_->transact([&](db::transaction& tx) { write_remote_audit(tx, id, event, daemon); });
    co_return events::verdict::ack();
}

} // namespace coursegate::web_gateway
