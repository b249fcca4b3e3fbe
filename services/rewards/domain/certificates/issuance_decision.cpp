#include "domain/certificates/issuance_decision.hpp"

namespace coursegate::rewards {
namespace {

// Lessons, the exam and access no longer matter. Only the certificate's own price does.
issuance_action action_for_issued_certificate(
    const certificate_template& definition, const issuance_state& student)
{
    if (definition.is_sold && student.order_id && !student.facts.order_id)
        return student.state == certificate_state::issued ? issuance_action::revoke : issuance_action::none;
    if (student.is_refunded)
        return issuance_action::restore;
    return student.order_id && student.order_id != student.facts.order_id ? issuance_action::record_order
                                                                          : issuance_action::none;
}

} // namespace

issuance_action next_issuance_action(const certificate_template& definition, const issuance_state& student)
{
    if (!student.facts.user_id)
        return issuance_action::none;
    if (student.facts.has_certificate)
        return action_for_issued_certificate(definition, student);
    if (student.facts.is_closed) // an earned certificate waits until the course is reopened
        return issuance_action::none;
    const auto missing = missing_requirements(definition, student.facts);
    // The requirements before `exam` (student, lessons, account) decide whether the certificate is earned at all.
    if (!missing.empty() && missing.front() < requirement::exam)
        return student.certificate_id ? issuance_action::drop : issuance_action::none;
    if (!definition.is_enabled && !student.facts.order_id)
        return issuance_action::none;
    if (missing.empty())
        return issuance_action::issue;
    return missing == student.missing ? issuance_action::none : issuance_action::wait;
}

bool finished_before_enabled(const certificate_template& definition, const issuance_state& student)
{
    return student.is_past_graduate.value_or(
        student.facts.is_backfill || student.facts.last_passed_at < definition.since);
}

} // namespace coursegate::rewards
