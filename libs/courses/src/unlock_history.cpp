#include "coursegate/courses/unlock_history.hpp"

#include <nlohmann/json.hpp>

#include <set>
#include <variant>

namespace coursegate::courses {
namespace {

// Entries of the same moment are applied in the order of these alternatives. So a reset also clears the unlocks that
// have the same timestamp.
using entry = std::variant<const unlock*, const video_move*, const manual_request*>;

void apply(held_lessons& held, const unlock& earned)
{
    held[earned.lesson_id].unlocks.push_back(earned);
}

void apply(held_lessons& held, const video_move& move)
{
    const auto from = held.find(move.from_lesson_id);
    if (from == held.end())
        return;
    auto& to = held[move.to_lesson_id].unlocks;
    for (auto& moving : from->second.unlocks) {
        moving.is_sent = true;
        if (std::ranges::count(to, moving.id, &unlock::id) == 0) // the video may have been there before
            to.push_back(moving);
    }
}

void apply(held_lessons& held, const manual_request& request)
{
    auto& lesson = held[request.lesson_id];
    if (request.only_for_stepik_id) {
        std::erase_if(lesson.unlocks,
            [&](const unlock& earlier) { return earlier.stepik_user_id == request.only_for_stepik_id; });
        return;
    }
    if (request.kind != manual_request_kind::grant)
        lesson.unlocks.clear();
    lesson.decision = request.kind == manual_request_kind::reset ? std::nullopt : std::optional(request);
}

template <class Value>
std::optional<Value> optional_of(const nlohmann::json& value)
{
    return value.is_null() ? std::nullopt : std::optional(value.get<Value>());
}

std::optional<base::uuid> uuid_of(const nlohmann::json& value)
{
    return value.is_null() ? std::nullopt : std::optional(base::parse_uuid(value.get<std::string>()).value());
}

} // namespace

held_lessons replay_unlocks(const unlock_history& history, const std::vector<video_move>& moves)
{
    std::vector<std::tuple<base::time_point, std::size_t, base::uuid, entry>> timeline;
    const auto add = [&](base::time_point at, entry change, base::uuid tie_breaker = {}) {
        timeline.emplace_back(at, change.index(), tie_breaker, change);
    };
    std::set<base::uuid> undone;
    for (const auto& request : history.requests)
        if (request.is_undone)
            undone.insert(request.request_id);
        else
            add(request.requested_at, &request, request.request_id);
    for (const auto& earned : history.unlocks)
        if (!earned.request_id || !undone.contains(*earned.request_id))
            add(earned.unlocked_at, &earned);
    for (const auto& move : moves)
        add(move.moved_at, &move);
    std::ranges::sort(timeline);

    held_lessons held;
    for (const auto& step : timeline)
        std::visit([&](const auto* change) { apply(held, *change); }, std::get<entry>(step));
    return held;
}

void apply_history(const held_lessons& held, std::int64_t lesson_id, lesson_status& status)
{
    const auto found = held.find(lesson_id);
    if (found == held.end())
        return;
    const auto& [unlocks, decision] = found->second;
    std::ranges::copy_if(unlocks, std::back_inserter(status.unlocks), &unlock::is_sent);
    if (!decision)
        return;
    status.manual =
        decision->kind == manual_request_kind::grant ? manual_override::granted : manual_override::locked;
    status.request_id = decision->request_id;
}

// Each entry is an array: kind, lesson, time, Stepik ID, request ID, and four values that depend on the kind.
unlock_history parse_unlock_history(std::string_view column)
{
    unlock_history out;
    for (const auto& row : nlohmann::json::parse(column)) {
        const auto kind = base::find_enum<manual_request_kind>(row[0].get<std::string>());
        const auto lesson_id = row[1].get<std::int64_t>();
        const auto at = base::parse_iso8601(row[2].get<std::string>()).value();
        const auto stepik_user_id = optional_of<std::int64_t>(row[3]);
        if (kind)
            out.requests.push_back({.request_id = uuid_of(row[4]).value(),
                .lesson_id = lesson_id,
                .kind = *kind,
                .requested_at = at,
                .is_undone = row[5].get<bool>(),
                .only_for_stepik_id = stepik_user_id,
                .actor = row[6].get<std::string>(),
                .reason = row[7].get<std::string>(),
                .message_to_student = optional_of<std::string>(row[8])});
        else
            out.unlocks.push_back({.lesson_id = lesson_id,
                .basis = parse_reason(row[5].get<std::string>()).value_or(reason::stays_open),
                .stepik_user_id = stepik_user_id,
                .request_id = uuid_of(row[4]),
                .entitled_by = optional_of<std::string>(row[6]).value_or(""),
                .unlocked_at = at,
                .is_sent = row[7].get<bool>(),
                .id = row[8].get<std::int64_t>()});
    }
    return out;
}

} // namespace coursegate::courses
