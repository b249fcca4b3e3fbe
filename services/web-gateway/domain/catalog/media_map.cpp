#include "domain/catalog/media_map.hpp"

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {
namespace {

using lesson_part_key = std::pair<std::int64_t, int>; // lesson, part

std::string format_lesson_part(const lesson_part_key& key)
{
    return "lesson " + std::to_string(key.first) + ", part " + std::to_string(key.second);
}

std::string describe_subscription(const subscription_use& use)
{
    if (use.lessons.empty())
        return "No video of this course is assigned to it. Free lessons, students' earlier codes or other courses may still need it.";
    if (!use.kind)
        return "The subscription type is unknown, so its videos cannot be unlocked.";
    if (use.kind == subscription_type::single)
        return "Each student has a separate code for each video.";
    if (use.exposed_lesson_count == 0)
        return "Used by one lesson, so its code unlocks nothing else.";
    return "In Boomstream, the code of a student who passed any one of these " +
           std::to_string(use.exposed_lesson_count) +
           " lessons unlocks the videos of all of them; only the player on this site keeps the others "
           "locked. A subscription of type single prevents that.";
}

media_row_plan rejected_row(
    error_kind kind, std::string_view error_slug, std::string message, std::string field)
{
    media_row_plan out;
    out.outcome = media_outcome::refused;
    out.reason.emplace(kind, error_slug, std::move(message), std::move(field));
    return out;
}

void collect_changes(const std::map<lesson_part_key, media_part>& before,
    const std::map<lesson_part_key, media_part>& after, media_plan& plan)
{
    std::set<std::int64_t> changed;
    for (const auto& [key, video] : before) {
        const auto kept = after.find(key);
        if (kept != after.end() && kept->second == video)
            continue;
        plan.to_remove.push_back(video);
        changed.insert(video.lesson_id);
    }
    for (const auto& [key, video] : after) {
        const auto former = before.find(key);
        if (former != before.end() && former->second == video)
            continue;
        plan.to_write.push_back(video);
        changed.insert(video.lesson_id);
    }
    plan.changed_lessons.assign(changed.begin(), changed.end());
}

} // namespace

std::string_view to_string(media_outcome outcome)
{
    return base::name_of(outcome);
}

std::optional<std::size_t> media_plan::first_refused() const
{
    const auto found = std::find_if(
        rows.begin(), rows.end(), [](const auto& r) { return r.outcome == media_outcome::refused; });
    if (found == rows.end())
        return std::nullopt;
    return static_cast<std::size_t>(found - rows.begin());
}

const std::optional<std::string>& subscription_of(const media_catalog& media, const media_part& video)
{
    return video.subscription_code ? video.subscription_code : media.default_subscription;
}

std::optional<subscription_type> type_of_subscription(const media_catalog& media, const std::string& code)
{
    const auto found = media.kinds.find(code);
    return found == media.kinds.end() ? std::nullopt : found->second;
}

media_plan plan_media_changes(const media_catalog& media, const std::vector<media_part>& rows,
    std::optional<std::int64_t> whole_lesson, bool whole_course)
{
    std::map<std::int64_t, const lesson*> lessons;
    for (const auto& l : media.structure)
        lessons.emplace(l.id, &l);

    std::set<lesson_part_key> listed_parts;
    for (const auto& r : rows)
        listed_parts.emplace(r.lesson_id, r.part);

    // The rows are checked against the parts that stay, plus each row accepted so far. So two rows of one
    // request can exchange their videos but never share one.
    std::map<lesson_part_key, media_part> before;
    std::map<lesson_part_key, media_part> after;
    std::map<std::string, lesson_part_key> part_by_video; // video -> lesson part
    const auto add_video = [&](const media_part& video) {
        const lesson_part_key key{video.lesson_id, video.part};
        after.emplace(key, video);
        part_by_video.emplace(video.boom_media, key);
    };
    for (const auto& video : media.existing) {
        before.emplace(lesson_part_key{video.lesson_id, video.part}, video);
        if (!whole_course && !listed_parts.contains({video.lesson_id, video.part}) &&
            whole_lesson != video.lesson_id)
            add_video(video); // no row replaces it
    }

    media_plan plan;
    for (const auto& row : rows) {
        const lesson_part_key key{row.lesson_id, row.part};
        const auto lesson_it = lessons.find(row.lesson_id);
        const auto current = before.find(key);
        // A table of the whole course repeats the existing rows. An unchanged row is accepted even if its lesson was
        // removed on Stepik.
        if (whole_course && current != before.end() && current->second == row && !after.contains(key) &&
            !part_by_video.contains(row.boom_media) &&
            (lesson_it == lessons.end() || lesson_it->second->is_removed))
        {
            add_video(row);
            plan.rows.emplace_back();
            continue;
        }
        if (lesson_it == lessons.end() || lesson_it->second->is_removed) {
            const auto id = std::to_string(row.lesson_id);
            plan.rows.push_back(rejected_row(error_kind::not_found, slug::lesson_not_found,
                lesson_it == lessons.end() ? "The course has no lesson " + id + "."
                                           : "Lesson " + id + " is no longer in the course on Stepik.",
                "lesson_id"));
            continue;
        }
        if (media.missing_videos.contains(row.boom_media)) {
            plan.rows.push_back(rejected_row(error_kind::not_found, slug::not_found,
                "Boomstream has no video " + row.boom_media + " in the project of this course.",
                "boom_media"));
            continue;
        }
        if (after.contains(key)) {
            plan.rows.push_back(rejected_row(error_kind::conflict, slug::duplicate,
                "Part " + std::to_string(row.part) + " of lesson " + std::to_string(row.lesson_id) +
                    " is listed twice.",
                "part"));
            continue;
        }
        if (const auto taken = part_by_video.find(row.boom_media); taken != part_by_video.end()) {
            plan.rows.push_back(rejected_row(error_kind::conflict, slug::duplicate,
                "Video " + row.boom_media + " is already attached to " + format_lesson_part(taken->second) +
                    ".",
                "boom_media"));
            continue;
        }
        add_video(row);
        plan.rows.emplace_back().outcome = current == before.end()  ? media_outcome::added
                                           : current->second == row ? media_outcome::unchanged
                                                                    : media_outcome::changed;
    }

    collect_changes(before, after, plan);
    return plan;
}

std::vector<subscription_use> subscription_uses(const media_catalog& media)
{
    std::map<std::string, subscription_use> uses;
    std::map<std::string, std::set<std::int64_t>> lessons;
    for (const auto& [code, kind] : media.kinds)
        uses[code].kind = kind;
    if (media.default_subscription)
        uses[*media.default_subscription].is_default = true;
    for (const auto& video : media.existing) {
        const auto& code = subscription_of(media, video);
        if (!code)
            continue;
        ++uses[*code].videos;
        lessons[*code].insert(video.lesson_id);
    }

    std::vector<subscription_use> out;
    for (auto& [code, use] : uses) {
        use.code = code;
        use.lessons.assign(lessons[code].begin(), lessons[code].end());
        if (use.kind != subscription_type::single && use.lessons.size() > 1)
            use.exposed_lesson_count = static_cast<int>(use.lessons.size());
        use.sentence = describe_subscription(use);
        out.push_back(std::move(use));
    }
    return out;
}

std::vector<subscription_use> subscriptions_exposed_by(const media_catalog& media, const media_plan& plan)
{
    std::map<std::string, int> before;
    for (const auto& u : subscription_uses(media))
        before.emplace(u.code, u.exposed_lesson_count);
    std::set<lesson_part_key> removed;
    for (const auto& m : plan.to_remove)
        removed.emplace(m.lesson_id, m.part);
    auto changed_media = media;
    std::erase_if(changed_media.existing,
        [&](const media_part& video) { return removed.contains({video.lesson_id, video.part}); });
    changed_media.existing.insert(changed_media.existing.end(), plan.to_write.begin(), plan.to_write.end());
    auto out = subscription_uses(changed_media);
    std::erase_if(
        out, [&](const subscription_use& usage) { return usage.exposed_lesson_count <= before[usage.code]; });
    return out;
}

media_part with_history(const media_catalog& media, media_part row)
{
    constexpr std::size_t max_previous_videos = 20;
    for (const auto& old : media.existing) {
        if (old.lesson_id != row.lesson_id || old.part != row.part)
            continue;
        row.previous_videos = old.previous_videos;
        row.former_lesson_ids = old.former_lesson_ids;
        // Students keep the replaced video until the new one is ready, so it is remembered unless it does not play
        // itself.
        if (old.boom_media != row.boom_media && !prevents_playback(old.status))
            row.previous_videos.insert(
                old.was_ready ? row.previous_videos.begin() : row.previous_videos.end(), old.boom_media);
        row.previous_videos.resize(std::min(row.previous_videos.size(), max_previous_videos));
    }
    return row;
}

std::vector<lesson> lessons_without_videos(const media_catalog& media)
{
    auto out = media.structure;
    std::erase_if(out, [&](const lesson& lesson) {
        return lesson.is_removed || std::ranges::count(media.existing, lesson.id, &media_part::lesson_id) > 0;
    });
    return out;
}

} // namespace coursegate::web_gateway
