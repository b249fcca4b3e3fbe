#include "handlers/catalog/unlisted_videos.hpp"

#include "handlers/catalog/boomstream_lookup.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Each video takes a call of its own, and a table may have thousands.
constexpr std::chrono::seconds max_time_for_videos{8};

} // namespace

async::task<unlisted_videos> find_unlisted_videos(
    gateway& g, const media_view& v, const std::vector<media_part>& rows)
{
    std::set<std::string> attached;
    for (const auto& video : v.media.existing)
        attached.insert(video.boom_media);
    auto added = rows;
    std::erase_if(added, [&](const media_part& row) { return attached.contains(row.boom_media); });
    const auto lookup = co_await fetch_used_subscriptions(g, v, added);

    unlisted_videos out;
    const auto deadline = std::chrono::steady_clock::now() + max_time_for_videos;
    for (const auto& row : added) {
        if (!lookup.lacks(v.media, row) || std::chrono::steady_clock::now() > deadline)
            continue;
        if (co_await g.checks.boomstream.lacks_video(*v.api_key, row.boom_media))
            out.missing.insert(row.boom_media);
        else
            out.addable.emplace(row.boom_media, *subscription_of(v.media, row));
    }
    co_return out;
}

async::task<void> add_to_subscriptions(gateway& g, const media_view& v, const unlisted_videos& videos)
{
    const auto deadline = std::chrono::steady_clock::now() + max_time_for_videos;
    for (const auto& video : videos.addable)
        if (std::chrono::steady_clock::now() < deadline)
            co_await g.checks.boomstream.add_video(*v.api_key, video.second, video.first);
}

std::string_view effect_of_adding(const media_catalog& media, const std::optional<std::string>& subscription)
{
    return type_of_subscription(media, subscription.value_or("")) == "single"
               ? texts::say(
                     "Once a video is in the subscription, it needs an access code wherever it is embedded.")
               : texts::say(
                     "Once a video is in the subscription, it needs an access code wherever it is embedded, and the codes of all buyers in the group play it.");
}

} // namespace coursegate::web_gateway
