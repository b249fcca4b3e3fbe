#include "domain/buyer_audit.hpp"

#include "domain/grant_enums.hpp"
#include "domain/synthetic_emails.hpp"

#include <stdexcept>
#include <unordered_map>

namespace coursegate::boomstream_grant {

namespace {

// Boomstream keeps whole seconds, and a date without time is widened to the end of its day.
constexpr std::chrono::minutes expiry_tolerance{1};

finding make_finding(finding_kind kind, const local_buyer& buyer, std::string detail, bool can_repair)
{
    finding out;
    out.kind = kind;
    out.buyer_id = buyer.buyer_id;
    out.user_id = buyer.user_id;
    out.detail = std::move(detail);
    out.can_repair = can_repair;
    return out;
}

} // namespace

std::vector<finding> compare_buyers(
    const std::vector<local_buyer>& local_buyers, const std::vector<listed_buyer>& listed_buyers)
{
    std::unordered_multimap<std::string, const local_buyer*> by_hash;
    by_hash.reserve(local_buyers.size());
    for (const auto& b : local_buyers)
        by_hash.emplace(b.hash.expose(), &b);

    std::vector<finding> out;
    std::unordered_map<std::string, int> times_listed;
    times_listed.reserve(listed_buyers.size());
    for (const auto& listed : listed_buyers) {
        // Probe, visitor and preview buyers are not audited. The code is checked too, because a student's address may
        // look like one of theirs.
        if (is_synthetic_email(listed.email) && !by_hash.contains(listed.hash.expose()))
            continue;
        if (++times_listed[listed.hash.expose()] > 1) {
            finding found;
            found.kind = finding_kind::extra;
            found.email = listed.email;
            found.detail = "Boomstream lists this buyer more than once.";
            out.push_back(std::move(found));
            continue;
        }
        // A code that was rotated back and forth, or a buyer deleted and made again, has several rows here.
        // Prefer a row that is not gone.
        const local_buyer* match = nullptr;
        const auto [first, last] = by_hash.equal_range(listed.hash.expose());
        for (auto it = first; it != last; ++it)
            if (!match || match->state == buyer_state::gone || it->second->state == buyer_state::live)
                match = it->second;
        if (!match) {
            finding found;
            found.kind = finding_kind::extra;
            found.email = listed.email;
            found.external = &listed;
            found.detail = "This buyer was created outside Coursegate and was not changed.";
            out.push_back(std::move(found));
            continue;
        }
        if (match->state == buyer_state::gone) {
            if (match->is_settled)
                out.push_back(make_finding(finding_kind::extra, *match,
                    "Deleted in Coursegate, but still listed in Boomstream.", /*can_repair=*/true));
            continue;
        }
        if (match->state != buyer_state::live || !match->is_settled)
            continue;
        if (listed.ends_at && *listed.ends_at + expiry_tolerance < match->ends_at)
            out.push_back(make_finding(finding_kind::wrong_expiry, *match,
                "Expires at " + format_moscow_time(*listed.ends_at) + " (Moscow) instead of " +
                    format_moscow_time(match->ends_at) + ".",
                /*can_repair=*/true));
        // A new buyer may also begin with 0; it then gets the subscription's number of activations.
        if (listed.activations_left && *listed.activations_left == 0 &&
            match->max_activations.value_or(0) > 0)
            out.push_back(make_finding(finding_kind::used_up, *match,
                "No activations are left: the video will not play on a new device.", /*can_repair=*/false));
    }
    for (const auto& buyer : local_buyers)
        if (buyer.state == buyer_state::live && buyer.is_settled &&
            !times_listed.contains(buyer.hash.expose()))
            out.push_back(make_finding(finding_kind::missing, buyer,
                "Unlocked in Coursegate, but not listed in Boomstream.",
                /*can_repair=*/true));
    return out;
}

} // namespace coursegate::boomstream_grant
