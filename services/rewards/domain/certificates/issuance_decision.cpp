#include "domain/certificates/issuance_decision.hpp"

namespace coursegate::rewards {
namespace {

// Lessons, the exam and access no longer matter. Only the certificate's own price does.
issuance_action action_for_issued_certificate(const certificate_template& d, const issuance_state& c)
{
    if (d.is_sold && c.order_id && !c.facts.order_id)
        return c.state == certificate_state::issued ? issuance_action::revoke : issuance_action::none;
    if (c.is_refunded)
        return issuance_action::restore;
    return c.order_id && c.order_id != c.facts.order_id ? issuance_action::record_order
                                                        : issuance_action::none;
}

} // namespace

issuance_action next_issuance_action(const certificate_template& d, const issuance_state& c)
{
    if (!c.facts.user_id)
        return issuance_action::none;
    if (c.facts.has_certificate)
        return action_for_issued_certificate(d, c);
    if (c.facts.is_closed) // what was earned before waits for the reopening
        return issuance_action::none;
    const auto missing = missing_requirements(d, c.facts);
    if (!missing.empty() && missing.front() < requirement::exam)
        return c.certificate_id ? issuance_action::drop : issuance_action::none;
    if (!d.is_enabled && !c.facts.order_id)
        return issuance_action::none;
    if (missing.empty())
        return issuance_action::issue;
    return requirement_names(missing) == c.missing ? issuance_action::none : issuance_action::wait;
}

bool finished_before_enabled(const certificate_template& d, const issuance_state& c)
{
    return c.is_past_graduate.value_or(c.facts.is_backfill || c.facts.last_passed_at < d.since);
}

} // namespace coursegate::rewards
