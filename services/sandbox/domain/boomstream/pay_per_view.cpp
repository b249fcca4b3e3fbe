#include "domain/boomstream/pay_per_view.hpp"

#include "domain/boomstream/moscow_time.hpp"

#include <algorithm>
#include <cctype>

namespace coursegate::sandbox {

namespace {

class ppv_error_category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "sandbox.ppv"; }
    std::string message(int code) const override
    {
        switch (static_cast<ppv_errc>(code)) {
        case ppv_errc::unknown_subscription:
            return "Subscription not found";
        case ppv_errc::unknown_media:
            return "Media not found";
        case ppv_errc::unknown_buyer:
            return "Buyer not found";
        case ppv_errc::bad_value:
            return "Invalid parameter value";
        }
        return "unknown error";
    }
};

base::error unknown_subscription_error(std::string_view code)
{
    return base::fail(ppv_errc::unknown_subscription, std::string(code));
}

} // namespace

const std::error_category& ppv_category() noexcept
{
    static const ppv_error_category instance;
    return instance;
}

std::error_code make_error_code(ppv_errc code) noexcept
{
    return {static_cast<int>(code), ppv_category()};
}

std::string without_hyphens(std::string_view code)
{
    const auto is_digit = [](char c) { return std::isdigit(static_cast<unsigned char>(c)) != 0; };
    bool has_hyphens = code.size() == 11 && code[3] == '-' && code[7] == '-';
    for (std::size_t i = 0; has_hyphens && i < code.size(); ++i)
        has_hyphens = i == 3 || i == 7 || is_digit(code[i]);
    std::string out(code);
    if (has_hyphens)
        std::erase(out, '-');
    return out;
}

std::string make_code(char letter, std::int64_t number, int series)
{
    if (series == 0 && number >= 1'000'000 && number <= 9'999'999)
        return letter + std::to_string(number);
    // 36^7 is 7.8e10: 78 series of numbers below 10^9.
    std::string out(1, static_cast<char>(std::tolower(static_cast<unsigned char>(letter))));
    auto rest = static_cast<std::uint64_t>(number % 1'000'000'000) +
                static_cast<std::uint64_t>(series) * 1'000'000'000;
    std::string digits;
    for (int i = 0; i < 7; ++i) {
        digits += "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"[rest % 36];
        rest /= 36;
    }
    return out.append(digits.rbegin(), digits.rend());
}

const media_item* project::find_media(std::string_view code) const
{
    const auto at = media_by_code_.find(std::string(code));
    return at == media_by_code_.end() ? nullptr : &media_[at->second];
}

subscription* project::find_mutable_subscription(std::string_view code)
{
    const auto at = std::ranges::find(subscriptions_, code, &subscription::code);
    return at == subscriptions_.end() ? nullptr : &*at;
}

const subscription* project::find_subscription(std::string_view code) const
{
    return const_cast<project*>(this)->find_mutable_subscription(code);
}

buyer* project::find_live_buyer(subscription& subscription, std::string_view hash)
{
    const auto at = subscription.by_hash.find(std::string(hash));
    if (at == subscription.by_hash.end() || !subscription.buyers[at->second].live)
        return nullptr;
    return &subscription.buyers[at->second];
}

void project::add_media(media_item video)
{
    const auto [at, is_new] = media_by_code_.emplace(video.code, media_.size());
    if (is_new)
        media_.push_back(std::move(video));
    else
        media_[at->second] = std::move(video);
}

void project::remove_media(const std::string& code)
{
    std::erase_if(media_, [&](const media_item& video) { return video.code == code; });
    media_by_code_.clear();
    for (std::size_t i = 0; i < media_.size(); ++i)
        media_by_code_[media_[i].code] = i;
    for (auto& s : subscriptions_)
        std::erase(s.media, code);
}

subscription& project::add_subscription(subscription subscription)
{
    if (auto* const existing = find_mutable_subscription(subscription.code)) {
        subscription.buyers = std::move(existing->buyers);
        subscription.by_hash = std::move(existing->by_hash);
        *existing = std::move(subscription);
        return *existing;
    }
    return subscriptions_.emplace_back(std::move(subscription));
}

base::result<void> project::attach_media(std::string_view code, std::string_view media)
{
    auto* const subscription = find_mutable_subscription(code);
    if (subscription == nullptr)
        return unknown_subscription_error(code);
    if (find_media(media) == nullptr)
        return base::fail(ppv_errc::unknown_media, std::string(media));
    if (std::ranges::find(subscription->media, media) == subscription->media.end())
        subscription->media.emplace_back(media);
    return {};
}

base::result<void> project::detach_media(std::string_view code, std::string_view media)
{
    auto* const subscription = find_mutable_subscription(code);
    if (subscription == nullptr)
        return unknown_subscription_error(code);
    if (std::erase(subscription->media, media) == 0)
        return base::fail(ppv_errc::unknown_media, std::string(media));
    return {};
}

base::result<void> project::remove_subscription(std::string_view code)
{
    if (std::erase_if(
            subscriptions_, [&](const subscription& subscription) { return subscription.code == code; }) == 0)
        return unknown_subscription_error(code);
    return {};
}

base::result<project::added> project::add_buyer(const buyer_request& request, base::time_point now,
    seeded_random& random, bool reuse_email, same_email_handling rule)
{
    auto* const subscription = find_mutable_subscription(request.subscription);
    if (subscription == nullptr)
        return unknown_subscription_error(request.subscription);
    if (std::ranges::find(subscription->media, request.media) == subscription->media.end())
        return base::fail(ppv_errc::unknown_media, request.media);
    std::optional<base::time_point> end = subscription->expires_at;
    if (subscription->period_days)
        end = now + std::chrono::days(*subscription->period_days);
    if (request.access_expire) {
        const auto requested_expiry = parse_moscow_time(*request.access_expire, "23:59:59");
        if (!requested_expiry)
            return base::fail(ppv_errc::bad_value, "access_expire");
        end = *requested_expiry;
    }

    auto hash = request.hash;
    if (hash.empty() && reuse_email) {
        const auto same = std::ranges::find_if(subscription->buyers,
            [&](const buyer& buyer) { return buyer.live && buyer.email == request.email; });
        if (same != subscription->buyers.end())
            hash = same->hash;
    }
    if (!request.hash.empty() && rule != same_email_handling::second &&
        find_live_buyer(*subscription, request.hash) == nullptr)
    {
        const auto old = std::ranges::find_if(subscription->buyers,
            [&](const buyer& buyer) { return buyer.live && buyer.email == request.email; });
        if (old != subscription->buyers.end() && rule == same_email_handling::kept)
            hash = old->hash;
        else if (old != subscription->buyers.end()) {
            subscription->by_hash.erase(old->hash);
            old->hash = request.hash;
            subscription->by_hash[request.hash] =
                static_cast<std::size_t>(old - subscription->buyers.begin());
        }
    }
    if (hash.empty()) {
        do
            hash = random.next_digits(9);
        while (subscription->by_hash.contains(hash));
    }

    added out;
    const auto [at, is_unknown] = subscription->by_hash.emplace(hash, subscription->buyers.size());
    if (is_unknown) {
        buyer buyer;
        buyer.hash = hash;
        subscription->buyers.push_back(std::move(buyer));
    }
    auto& buyer = subscription->buyers[at->second];
    out.is_new = is_unknown || !buyer.live;
    if (out.is_new) {
        buyer.live = true;
        buyer.bought_at = now;
        buyer.starts_at = subscription->starts_at;
        buyer.expires_at = end;
        buyer.recovery = subscription->activation;
        buyer.devices.clear();
        buyer.media = request.media;
        ++buyer.created;
    }
    else {
        ++buyer.refreshed;
        if (request.access_expire)
            buyer.expires_at = end;
        // A single subscription sells one video per hash; a request with another video moves the buyer to
        // that video.
        if (subscription->kind == subscription_kind::single)
            buyer.media = request.media;
    }
    buyer.email = request.email;
    if (!request.name.empty())
        buyer.name = request.name;
    if (request.activation)
        buyer.recovery = *request.activation;
    buyer.emails_sent += request.notify ? 1 : 0;
    buyer.updated_at = now;
    out.buyer = &buyer;
    return out;
}

base::result<const buyer*> project::update_buyer(const buyer_request& request, base::time_point now)
{
    auto* const subscription = find_mutable_subscription(request.subscription);
    if (subscription == nullptr)
        return unknown_subscription_error(request.subscription);
    auto* const updated = find_live_buyer(*subscription, request.hash);
    if (updated == nullptr)
        return base::fail(ppv_errc::unknown_buyer, "");
    if (request.access_expire) {
        const auto requested_expiry = parse_moscow_time(*request.access_expire, "23:59:59");
        if (!requested_expiry)
            return base::fail(ppv_errc::bad_value, "access_expire");
        updated->expires_at = *requested_expiry;
    }
    if (request.activation)
        updated->recovery = *request.activation;
    if (!request.email.empty())
        updated->email = request.email;
    if (!request.name.empty())
        updated->name = request.name;
    ++updated->updated;
    updated->emails_sent += request.notify ? 1 : 0;
    updated->updated_at = now;
    return static_cast<const buyer*>(updated);
}

base::result<void> project::delete_buyer(std::string_view code, std::string_view hash, base::time_point now)
{
    auto* const subscription = find_mutable_subscription(code);
    if (subscription == nullptr)
        return unknown_subscription_error(code);
    auto* const buyer = find_live_buyer(*subscription, hash);
    if (buyer == nullptr)
        return base::fail(ppv_errc::unknown_buyer, "");
    buyer->live = false;
    ++buyer->deleted;
    buyer->updated_at = now;
    return {};
}

playback_result project::check_playback(
    std::string_view media, std::string_view code, std::string_view device, base::time_point now, bool spend)
{
    const auto hash = without_hyphens(code);
    if (hash.empty())
        return playback_result::no_code;
    auto best = playback_result::wrong_code;
    for (auto& subscription : subscriptions_) {
        if (std::ranges::find(subscription.media, media) == subscription.media.end())
            continue;
        auto* buyer = find_live_buyer(subscription, hash);
        if (buyer == nullptr && hash != code)
            buyer = find_live_buyer(subscription, code);
        if (buyer == nullptr || (subscription.kind == subscription_kind::single && buyer->media != media))
            continue;
        if (buyer->expires_at && *buyer->expires_at <= now) {
            best = playback_result::expired;
            continue;
        }
        if (buyer->starts_at && *buyer->starts_at > now) {
            best = playback_result::not_started;
            continue;
        }
        const bool is_known_device =
            device.empty() || std::ranges::find(buyer->devices, device) != buyer->devices.end();
        if (!is_known_device && buyer->recovery <= 0) {
            best = playback_result::no_activation;
            continue;
        }
        if (!is_known_device && spend) {
            buyer->devices.emplace_back(device);
            --buyer->recovery;
        }
        return playback_result::plays;
    }
    return best;
}

} // namespace coursegate::sandbox
