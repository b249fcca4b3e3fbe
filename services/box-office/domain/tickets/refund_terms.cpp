#include "domain/tickets/refund_terms.hpp"

#include "domain/tickets/ticket_errors.hpp"
#include "domain/tickets/transfer_rules.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

using texts::msg;

std::string_view return_denial_reason(const ticket& ticket, base::time_point now)
{
    if (ticket.state != ticket_state::valid || ticket.is_used())
        return transfer_denial_reason(ticket, now);
    if (ticket.request == refund_request_state::requested)
        return msg("You requested a refund. We will notify you when the seller responds. The ticket stays "
                   "valid until then.");
    if (ticket.request == refund_request_state::declined)
        return msg("The seller declined your refund request. The ticket is still valid.");
    return msg("The event has already started.");
}

} // namespace

refund_terms calculate_refund_terms(
    const ticket& ticket, const std::optional<refund_policy>& policy, base::time_point now)
{
    if (!ticket.can_return)
        return {return_denial_reason(ticket, now)};
    if (!policy)
        return {msg("This ticket has been returned.")};
    if (!policy->is_per_ticket)
        return {
            msg("This ticket can only be refunded with the whole order. The buyer can request that on the "
                "order page.")};
    refund_terms out;
    out.amount = policy->price;
    if (out.amount.parts == 0)
        return out;
    // For a cancelled show, a partial refund becomes a request for the full price.
    const int percent = policy->percent; // 0: the schedule grants nothing, so the seller decides
    out.needs_approval = percent == 0 || (ticket.is_cancelled && percent < 100);
    if (!out.needs_approval) {
        out.percent = percent;
        out.amount.parts -= out.amount.parts * (100 - percent) / 100; // rounded as billing does
    }
    return out;
}

void validate_return(const refund_terms& terms, std::int64_t amount, bool is_request)
{
    if (!terms.denial_reason.empty())
        throw ticket_conflict_error(terms.denial_reason);
    if (terms.amount.parts != amount || terms.needs_approval != is_request)
        throw ticket_conflict_error(
            msg("The refund terms have changed since you opened this page. Review them and try again."),
            "amount");
}

} // namespace coursegate::box_office
