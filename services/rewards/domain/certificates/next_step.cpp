#include "domain/certificates/next_step.hpp"

namespace coursegate::rewards {
namespace {

// Lessons, the exam and access no longer matter. Only the certificate's own price does.
certificate_step step_after_issue(const design& d, const certificate_case& c)
{
    if (d.is_sold && c.order_id && !c.facts.order_id)
        return c.state == "issued" ? certificate_step::withdraw : certificate_step::none;
    if (c.is_refunded)
        return certificate_step::restore;
    return c.order_id && c.order_id != c.facts.order_id ? certificate_step::note_order
                                                        : certificate_step::none;
}

} // namespace

certificate_step next_step(const design& d, const certificate_case& c)
{
    if (!c.facts.user_id)
        return certificate_step::none;
    if (c.facts.has_certificate)
        return step_after_issue(d, c);
    const auto missing = missing_for(d, c.facts);
    if (!missing.empty() && missing.front() < requirement::exam)
        return c.certificate_id ? certificate_step::drop : certificate_step::none;
    if (!d.is_on && !c.facts.order_id)
        return certificate_step::none;
    if (missing.empty())
        return certificate_step::issue;
    return names_of(missing) == c.missing ? certificate_step::none : certificate_step::wait;
}

bool finished_earlier(const design& d, const certificate_case& c)
{
    return c.is_earlier.value_or(c.facts.is_backfill || c.facts.last_passed_at < d.since);
}

} // namespace coursegate::rewards
