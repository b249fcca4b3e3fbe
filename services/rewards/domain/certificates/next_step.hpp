// What the worker does about one person and one design, so that the certificate is what the facts say.
#pragma once

#include "domain/certificates/requirements.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// The facts, and what the person's row in rewards.certificates says so far.
struct certificate_case
{
    candidate facts;
    std::optional<base::uuid> certificate_id{}; // nullopt: there is no row
    std::string state{};
    std::vector<std::string> missing{};
    std::optional<base::uuid> order_id{};
    bool is_refunded = false; // a refund has withdrawn it
    bool is_key_stolen = false;
    std::optional<bool> is_earlier{};
};

enum class certificate_step
{
    none,
    wait, // note that it is earned, and what is missing
    drop, // it was earned, and is not any more
    issue,
    withdraw,   // its price was refunded
    restore,    // it was bought again, or is free now
    note_order, // its order was refunded, but it hangs on another order or is free now
};

certificate_step next_step(const design& d, const certificate_case& c);

// True if the person had finished before the design was switched on, or before the course was connected.
bool finished_earlier(const design& d, const certificate_case& c);

} // namespace coursegate::rewards
