// The audit: our buyers compared with Boomstream's list of one subscription.
#pragma once

#include "coursegate/base/secret.hpp"
#include "domain/grant_enums.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct local_buyer
{
    base::uuid buyer_id{};
    base::uuid user_id{};
    base::secret hash; // the access code
    buyer_state state = buyer_state::live;
    // The buyer reached this state before the list was requested, and no call is in flight. A difference
    // counts only for a settled buyer.
    bool is_settled = false;
    base::time_point ends_at{};            // when the student's access ends
    std::optional<int> activations_left{}; // the last value seen
    std::optional<int> max_activations{};  // the highest value ever seen
};

enum class finding_kind
{
    missing,      // our buyer is live, but Boomstream does not list it
    extra,        // Boomstream lists a buyer that we don't have, or have deleted
    wrong_expiry, // the buyer's access at Boomstream ends earlier than the course
    used_up,      // the buyer has spent all activations: the student can't watch on another device
};
BOOST_DESCRIBE_ENUM(finding_kind, missing, extra, wrong_expiry, used_up)

struct finding
{
    finding_kind kind = finding_kind::missing;
    std::optional<base::uuid> buyer_id; // set if the buyer is ours
    std::optional<base::uuid> user_id;
    std::string email; // of an external buyer, so that the author can recognise the person
    const listed_buyer* external = nullptr; // the external buyer; points into the compared list
    bool can_repair = false;
    std::string detail; // for people; never contains the access code
};

// An extra buyer is repaired (deleted) only if we deleted it before. The author or a legacy system may have added the
// unknown buyers, so those are reported and left alone.
std::vector<finding> compare_buyers(
    const std::vector<local_buyer>& local_buyers, const std::vector<listed_buyer>& listed_buyers);

} // namespace coursegate::boomstream_grant
