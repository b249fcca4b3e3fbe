#include "simulated_boomstream.hpp"

#include "domain/boomstream/moscow_time.hpp"
#include "identifiers.hpp"

namespace coursegate::histories {

using boomstream::call_error;
using boomstream_grant::call;
using boomstream_grant::call_kind;

void simulated_boomstream::follow(const model& school)
{
    for (const auto name : every<subscription_name>()) {
        sandbox::subscription subscription;
        subscription.code = word_of(name);
        if (school.groups.contains(name))
            subscription.kind = sandbox::subscription_kind::group;
        for (const auto video : every<video_name>())
            subscription.media.push_back(code_of(video));
        project_.add_subscription(std::move(subscription)); // It keeps the buyers.
    }
    if (school.same_email)
        same_email_ = school.same_email == same_email_rule::kept ? sandbox::same_email_handling::kept
                                                                 : sandbox::same_email_handling::replaced;
    project_.set_key(boomstream_key(school.key_number));
    outage_ = school.boomstream_outage;
}

std::optional<call_failure> simulated_boomstream::failure_of(const call& sent) const
{
    if (!outage_)
        return std::nullopt;
    const bool is_odd = !sent.request.media.empty() && sent.request.media.back() % 2 == 1;
    const bool fails = outage_->calls == call_filter::all ||
                       (outage_->calls == call_filter::additions && sent.kind == call_kind::grant) ||
                       (outage_->calls == call_filter::deletions && sent.kind == call_kind::revoke) ||
                       (outage_->calls == call_filter::odd_videos && is_odd);
    return fails ? std::optional(outage_->failure) : std::nullopt;
}

bool simulated_boomstream::responds_late_to(const call& sent) const
{
    return failure_of(sent) == call_failure::late_response;
}

boomstream_grant::call_outcome simulated_boomstream::respond_to(call sent)
{
    ++call_count_;
    const auto failure = failure_of(sent);
    boomstream_grant::call_outcome out;
    if (failure != call_failure::rejected && failure != call_failure::lost_request)
        out.error = carry_out(sent);
    if (failure == call_failure::rejected)
        out.error = call_error{boomstream::outcome::rejected, "Temporary error", {}};
    if (failure == call_failure::lost_request || failure == call_failure::lost_response)
        out.error = call_error{boomstream::outcome::unknown, "Bad Gateway", {}};
    if (!out.error && sent.kind != call_kind::revoke)
        out.ends_at = sent.request.ends_at;
    out.call = std::move(sent);
    out.call.slot = {};
    return out;
}

std::optional<call_error> simulated_boomstream::carry_out(const call& sent)
{
    if (!accepts(sent.request.api_key))
        return call_error{boomstream::outcome::misconfigured, "Invalid API key", {}};
    sandbox::buyer_request buyer;
    buyer.subscription = sent.request.subscription;
    buyer.media = sent.request.media;
    buyer.email = sent.request.email;
    buyer.hash = sent.request.hash.expose();
    buyer.access_expire = sandbox::format_moscow_time(sent.request.ends_at + elapsed_);
    switch (sent.kind) {
    case call_kind::grant: {
        sandbox::seeded_random unused_random; // the request brings its own code
        const auto added =
            project_.add_buyer(buyer, now(), unused_random, /*reuse_email=*/false, same_email_);
        if (added.value().buyer->hash != buyer.hash)
            return call_error{boomstream::outcome::other_code, "The address has another code", {}};
        break;
    }
    case call_kind::extend:
        if (!project_.update_buyer(buyer, now()).has_value())
            return call_error{boomstream::outcome::rejected, "Buyer not found", {}, /*needs_person=*/true};
        break;
    case call_kind::revoke: // Our client takes an unknown buyer for a deleted one.
        static_cast<void>(project_.delete_buyer(buyer.subscription, buyer.hash, now()));
    }
    return std::nullopt;
}

bool simulated_boomstream::plays(const std::string& video, const std::string& code)
{
    return project_.check_playback(video, code, /*device=*/"", now(), /*spend=*/false) ==
           sandbox::playback_result::plays;
}

std::vector<working_code> simulated_boomstream::working_codes() const
{
    std::vector<working_code> out;
    for (const auto& subscription : project_.subscriptions())
        for (const auto& buyer : subscription.buyers)
            if (buyer.live && buyer.expires_at > now())
                out.push_back({subscription.code, buyer.hash,
                    subscription.kind == sandbox::subscription_kind::single ? buyer.media : ""});
    return out;
}

} // namespace coursegate::histories
