// Decides whether to issue, revoke or restore one student's certificate for one template.
//
// A new lesson, the end of access and a course's refund do not revoke a certificate; a refund of its own price does.
// It can be bought before it is earned.
#pragma once

#include "domain/certificates/certificate.hpp"
#include "domain/certificates/requirements.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// What the person has achieved, and the current content of their row in rewards.certificates.
struct issuance_state
{
    candidate facts;
    std::optional<base::uuid> certificate_id{}; // nullopt: there is no row
    std::optional<certificate_state> state{};
    std::vector<requirement> missing{};
    std::optional<base::uuid> order_id{};
    bool is_refunded = false; // a refund has revoked it
    bool is_key_compromised = false;
    std::optional<bool> is_past_graduate{};
};

enum class issuance_action
{
    none,
    wait, // record that it is earned, and what is missing
    drop, // it was earned, and is not any more
    issue,
    revoke,       // its price was refunded
    restore,      // it was bought again, or is free now
    record_order, // its order was refunded, but another order covers it, or it is free now
};

issuance_action next_issuance_action(const certificate_template& definition, const issuance_state& student);

// True if the person had finished before the template was enabled, or before the course was connected.
bool finished_before_enabled(const certificate_template& definition, const issuance_state& student);

} // namespace coursegate::rewards
