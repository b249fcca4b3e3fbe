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
    gateway& app, const media_view& view, const std::vector<media_part>& rows)
{
    std::set<std::string> attached;
    for (const auto& video : view.media.existing)
        attached.insert(video.boom_media);
    auto added = rows;
    std::erase_if(added, [&](const media_part& row) { return attached.contains(row.boom_media); });
    const auto lookup = co_await fetch_used_subscriptions(app, view, added);
    std::erase_if(added, [&](const media_part& row) {
        return subscription_of(view.media, row) && !lookup.lacks(view.media, row);
    });

    unlisted_videos out;
    const auto deadline = std::chrono::steady_clock::now() + max_time_for_videos;
    std::vector<std::string> codes;
    for (const auto& row : added)
        codes.push_back(row.boom_media);
    if (view.api_key)
        out.titles = co_await app.checks.boomstream.fetch_titles(*view.api_key, std::move(codes), deadline);
    for (const auto& row : added) {
        bool is_missing = false;
        if (view.api_key && !out.titles.contains(row.boom_media) &&
            std::chrono::steady_clock::now() < deadline)
            is_missing = co_await app.checks.boomstream.lacks_video(*view.api_key, row.boom_media);
        if (is_missing)
            out.missing.insert(row.boom_media);
        else
            out.addable.emplace(row.boom_media, subscription_of(view.media, row).value_or(""));
    }
    co_return out;
}

async::task<void> add_to_subscriptions(gateway& app, const media_view& view, const unlisted_videos& videos)
{
    const auto deadline = std::chrono::steady_clock::now() + max_time_for_videos;
    for (const auto& video : videos.addable)
        if (!video.second.empty() && std::chrono::steady_clock::now() < deadline)
            co_await app.checks.boomstream.add_video(*view.api_key, video.second, video.first);
}

std::string_view effect_of_adding(const media_catalog& media, const std::optional<std::string>& subscription)
{
    if (!subscription)
        return texts::msg(
            "We protect the videos with a new subscription in Boomstream. They will then need an access code wherever they are embedded.");
    return type_of_subscription(media, *subscription) == subscription_type::single
               ? texts::msg(
                     "Once a video is in the subscription, it needs an access code wherever it is embedded.")
               : texts::msg(
                     "Once a video is in the subscription, it needs an access code wherever it is embedded, and the codes of all buyers in the group play it.");
}

} // namespace coursegate::web_gateway
