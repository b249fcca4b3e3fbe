#include "domain/catalog/video_selection.hpp"

#include "domain/catalog/lesson_title_matcher.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace coursegate::web_gateway {

std::vector<available_video> list_available_videos(
    const videos_by_subscription& subscriptions, const std::optional<std::string>& default_subscription)
{
    const auto rank = [&](const std::string& code) {
        return std::pair(code != default_subscription, subscriptions.at(code).size());
    };
    std::map<std::string, std::string> opened_by;
    for (const auto& [code, videos] : subscriptions)
        for (const auto& video : videos) {
            const auto [own, is_new] = opened_by.emplace(video.code, code);
            if (!is_new && rank(code) < rank(own->second))
                own->second = code;
        }
    std::vector<available_video> out;
    for (const auto& [code, videos] : subscriptions)
        for (const auto& video : videos)
            if (opened_by.at(video.code) == code)
                out.push_back({video.code, video.title, code});
    return out;
}

std::map<std::int64_t, std::string> match_videos_by_title(
    const media_catalog& media, const std::vector<available_video>& videos)
{
    std::set<std::int64_t> lessons_with_video;
    std::set<std::string> attached;
    for (const auto& m : media.existing) {
        lessons_with_video.insert(m.lesson_id);
        attached.insert(m.boom_media);
    }
    const lesson_titles titles(media.structure);
    std::map<std::int64_t, std::set<std::string>> found;
    for (const auto& video : videos)
        if (const auto lessons = titles.find_by_title(video.title); lessons.size() == 1)
            found[*lessons.begin()].insert(video.code);
    std::map<std::int64_t, std::string> out;
    for (const auto& [lesson, codes] : found)
        if (codes.size() == 1 && !lessons_with_video.contains(lesson) && !attached.contains(*codes.begin()))
            out.emplace(lesson, *codes.begin());
    return out;
}

std::map<std::int64_t, const media_part*> first_part_by_lesson(const media_catalog& media)
{
    std::map<std::int64_t, const media_part*> out;
    for (const auto& video : media.existing) {
        auto& first = out[video.lesson_id];
        if (first == nullptr || video.part < first->part)
            first = &video;
    }
    return out;
}

std::vector<media_part> apply_video_choices(
    const media_catalog& media, const std::map<std::int64_t, std::optional<available_video>>& choices)
{
    const auto first_parts = first_part_by_lesson(media);
    std::vector<media_part> out;
    for (const auto& m : media.existing)
        if (!choices.contains(m.lesson_id) || first_parts.at(m.lesson_id) != &m)
            out.push_back(m);
    for (const auto& [lesson, video] : choices) {
        if (!video)
            continue;
        const auto first = first_parts.find(lesson);
        const auto* const before = first == first_parts.end() ? nullptr : first->second;
        if (before != nullptr && before->boom_media == video->code) {
            out.push_back(*before);
            continue;
        }
        media_part chosen;
        chosen.lesson_id = lesson;
        chosen.part = before != nullptr ? before->part : 1;
        chosen.boom_media = video->code;
        if (!video->subscription.empty() && video->subscription != media.default_subscription)
            chosen.subscription_code = video->subscription;
        out.push_back(std::move(chosen));
    }
    std::sort(out.begin(), out.end(), [](const media_part& a, const media_part& b) {
        return std::pair(a.lesson_id, a.part) < std::pair(b.lesson_id, b.part);
    });
    return out;
}

} // namespace coursegate::web_gateway
