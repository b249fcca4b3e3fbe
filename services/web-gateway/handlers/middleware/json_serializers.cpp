#include "handlers/middleware/json_serializers.hpp"

#include "coursegate/courses/task_state.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

nlohmann::json json_of(const user& account)
{
    return {{"id", base::to_string(account.id)}, {"email", account.email}, {"first_name", account.first_name},
        {"last_name", account.last_name}, {"stepik_user_id", json_of(account.entered_stepik_id())},
        {"telegram_id", json_of(account.telegram_id)}, {"phone", json_of(account.phone)}, {"role", "student"},
        {"locale", account.locale}, {"has_boom_code", account.has_code},
        {"boom_code_version", account.boom_code_version},
        {"created_at", base::to_iso8601(account.created_at)}};
}

nlohmann::json json_of(const course& course)
{
    return {{"course_id", course.id}, {"title", course.title}, {"state", json_of(course.state)},
        {"source", json_of(course.source)}, {"stepik_client_id", course.stepik_client_id},
        {"has_boomstream_key", course.has_boomstream_key},
        {"default_subscription", json_of(course.default_subscription)},
        {"access_until", json_of(course.access_until)},
        {"sweep_interval_seconds", json_of(course.sweep_interval_seconds)},
        {"contact", json_or_null(course.contact)}, {"unlock_on_review", course.unlock_on_review},
        {"archived_at", json_of(course.archived_at)}, {"connected_at", base::to_iso8601(course.connected_at)},
        {"updated_at", base::to_iso8601(course.updated_at)}};
}

nlohmann::json json_of(const lesson& lesson)
{
    return {{"lesson_id", lesson.id}, {"title", lesson.title}, {"position", lesson.position},
        {"gradable_steps", lesson.gradable_steps}, {"is_removed", lesson.is_removed}};
}

nlohmann::json json_of(const media_part& video)
{
    return {{"lesson_id", video.lesson_id}, {"part", video.part}, {"boom_media", video.boom_media},
        {"subscription_code", json_of(video.subscription_code)}, {"title", video.title}};
}

nlohmann::json json_of(const access_rule& rule)
{
    nlohmann::json out;
    out["scope"] = base::name_of(rule.scope);
    out["scope_id"] = rule.scope_id;
    out["rule"] = to_string(rule.rule);
    if (rule.days)
        out["days"] = *rule.days;
    return out;
}

nlohmann::json json_of(const governing_rule& rule)
{
    nlohmann::json out;
    out["rule"] = to_string(rule.rule);
    out["scope"] = rule.scope ? base::name_of(*rule.scope) : "default";
    out["scope_id"] = rule.scope ? nlohmann::json(rule.scope_id) : nlohmann::json();
    if (rule.days)
        out["days"] = *rule.days;
    return out;
}

nlohmann::json json_of(const subscription_use& usage)
{
    return {{"subscription_code", usage.code}, {"kind", json_of(usage.kind)},
        {"is_default", usage.is_default}, {"lessons", usage.lessons}, {"videos", usage.videos},
        {"exposed_lesson_count", usage.exposed_lesson_count}, {"sentence", usage.sentence}};
}

nlohmann::json json_of(const std::optional<course_health>& health)
{
    const char* unread =
        "The course has not been synced from Stepik yet. This usually takes less than a minute after "
        "connecting it.";
    if (!health)
        return {{"ok", false}, {"problems", nlohmann::json::array({unread})}};
    auto out = json_of(*health);
    out["problems"] = nlohmann::json::array();
    for (const auto& p : health->problems)
        out["problems"].push_back(in_english(p));
    return out;
}

nlohmann::json json_of(const std::optional<provider_health>& health, const course& course)
{
    auto out = health ? json_of(*health) : nlohmann::json{{"ok", true}};
    out["problem"] = site::json_or_null(health ? in_english(health->problems) : "");
    if (!course.has_boomstream_key) {
        out["ok"] = false;
        out["problem"] =
            "The course has no Boomstream API key. Videos cannot be unlocked until one is added.";
    }
    return out;
}

nlohmann::json json_of(const trail_grant& grant)
{
    return {{"grant_id", base::to_string(grant.id)}, {"subscription_code", grant.subscription_code},
        {"state", json_of(grant.state)}, {"cause", json_of(grant.cause)},
        {"priority", json_of(grant.priority)}, {"attempts", grant.attempts},
        {"provider_reason", json_of(grant.provider_reason)},
        {"next_attempt_at", json_of(grant.next_attempt_at)}, {"queued_at", json_of(grant.queued_at)},
        {"requested_at", json_of(grant.requested_at)}, {"confirmed_at", json_of(grant.confirmed_at)},
        {"revoked_at", json_of(grant.revoked_at)}, {"revoked_by", json_of(grant.revoked_by)},
        {"revoke_reason", json_of(grant.revoke_reason)}, {"end_date", json_of(grant.end_date)}};
}

nlohmann::json json_of(const sync_estimate& estimate)
{
    nlohmann::json out;
    out["estimate_seconds"] = estimate.seconds ? nlohmann::json(*estimate.seconds) : nlohmann::json();
    out["waiting"] = estimate.waiting;
    if (!estimate.note.empty())
        out["note"] = estimate.note;
    return out;
}

nlohmann::json json_of(const boomstream_audit& audit)
{
    return {{"dry_run", audit.dry_run}, {"missing", audit.missing}, {"extra", audit.extra},
        {"wrong_expiry_count", audit.wrong_expiry_count}, {"repaired", audit.repaired},
        {"started_at", json_of(audit.started_at)}};
}

nlohmann::json progress_json(const access_trail& trail)
{
    nlohmann::json out;
    out["enrolled"] = trail.enrollment && trail.enrollment->is_student();
    out["date_joined"] = trail.enrollment ? json_of(trail.enrollment->date_joined) : nlohmann::json();
    out["left_at"] = trail.enrollment ? json_of(trail.enrollment->left_at) : nlohmann::json();
    out["teaches"] = trail.enrollment && trail.enrollment->is_teacher;
    const auto progress = trail.progress.value_or(trail_progress{});
    out["known"] = trail.progress.has_value();
    out["passed"] = progress.passed;
    out["steps_passed"] = progress.steps_passed;
    out["steps_total"] = trail.progress ? progress.steps_total : trail.lesson.gradable_steps;
    out["missing_steps"] = nlohmann::json::array();
    for (const auto& step : progress.missing) {
        out["missing_steps"].push_back({{"step_id", step.step_id}, {"position", json_of(step.position)},
            {"state", base::name_of(task_state_of(step, trail.lesson, trail.now))},
            {"link", stepik_step_url(trail.lesson.id, step.position)}});
    }
    out["earliest_passed_at"] = json_of(progress.earliest_passed_at);
    out["latest_passed_at"] = json_of(progress.latest_passed_at);
    out["seen_at"] = json_of(progress.seen_at);
    out["backfill"] = progress.backfill;
    return out;
}

} // namespace coursegate::web_gateway
