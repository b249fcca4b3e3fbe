#include "handlers/middleware/json_serializers.hpp"

#include "coursegate/courses/task_state.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

nlohmann::json json_of(const user& u)
{
    return {{"id", base::to_string(u.id)}, {"email", u.email}, {"first_name", u.first_name},
        {"last_name", u.last_name}, {"stepik_user_id", json_of(u.entered_stepik_id())},
        {"telegram_id", json_of(u.telegram_id)}, {"phone", json_of(u.phone)}, {"role", u.role},
        {"locale", u.locale}, {"has_boom_code", u.has_code}, {"boom_code_version", u.boom_code_version},
        {"created_at", base::to_iso8601(u.created_at)}};
}

nlohmann::json json_of(const course& c)
{
    return {{"course_id", c.id}, {"title", c.title}, {"state", json_of(c.state)}, {"source", c.source},
        {"stepik_client_id", c.stepik_client_id}, {"has_boomstream_key", c.has_boomstream_key},
        {"default_subscription", json_of(c.default_subscription)}, {"access_until", json_of(c.access_until)},
        {"sweep_interval_seconds", json_of(c.sweep_interval_seconds)}, {"contact", json_or_null(c.contact)},
        {"unlock_on_review", c.unlock_on_review}, {"archived_at", json_of(c.archived_at)},
        {"connected_at", base::to_iso8601(c.connected_at)}, {"updated_at", base::to_iso8601(c.updated_at)}};
}

nlohmann::json json_of(const lesson& l)
{
    return {{"lesson_id", l.id}, {"title", l.title}, {"position", l.position},
        {"gradable_steps", l.gradable_steps}, {"is_removed", l.is_removed}};
}

nlohmann::json json_of(const media_part& m)
{
    return {{"lesson_id", m.lesson_id}, {"part", m.part}, {"boom_media", m.boom_media},
        {"subscription_code", json_of(m.subscription_code)}, {"title", m.title}};
}

nlohmann::json json_of(const access_rule& r)
{
    nlohmann::json out;
    out["scope"] = r.scope;
    out["scope_id"] = r.scope_id;
    out["rule"] = to_string(r.rule);
    if (r.days)
        out["days"] = *r.days;
    return out;
}

nlohmann::json json_of(const governing_rule& r)
{
    nlohmann::json out;
    out["rule"] = to_string(r.rule);
    out["scope"] = r.scope;
    out["scope_id"] = r.scope == "default" ? nlohmann::json() : nlohmann::json(r.scope_id);
    if (r.days)
        out["days"] = *r.days;
    return out;
}

nlohmann::json json_of(const subscription_use& u)
{
    return {{"subscription_code", u.code},
        {"kind", u.kind.empty() ? nlohmann::json() : nlohmann::json(u.kind)}, {"is_default", u.is_default},
        {"lessons", u.lessons}, {"videos", u.videos}, {"exposed_lesson_count", u.exposed_lesson_count},
        {"sentence", u.sentence}};
}

nlohmann::json json_of(const std::optional<course_health>& h)
{
    const char* unread =
        "The course has not been synced from Stepik yet. This usually takes less than a minute after "
        "connecting it.";
    if (!h)
        return {{"ok", false}, {"problems", nlohmann::json::array({unread})}};
    auto out = json_of(*h);
    out["problems"] = nlohmann::json::array();
    for (const auto& p : h->problems)
        out["problems"].push_back(in_english(p));
    return out;
}

nlohmann::json json_of(const std::optional<provider_health>& h, const course& c)
{
    auto out = h ? json_of(*h) : nlohmann::json{{"ok", true}};
    out["problem"] = site::json_or_null(h ? in_english(h->problems) : "");
    if (!c.has_boomstream_key) {
        out["ok"] = false;
        out["problem"] =
            "The course has no Boomstream API key. Videos cannot be unlocked until one is added.";
    }
    return out;
}

nlohmann::json json_of(const trail_grant& g)
{
    return {{"grant_id", base::to_string(g.id)}, {"subscription_code", g.subscription_code},
        {"state", json_of(g.state)}, {"cause", g.cause}, {"priority", g.priority}, {"attempts", g.attempts},
        {"provider_reason", json_of(g.provider_reason)}, {"next_attempt_at", json_of(g.next_attempt_at)},
        {"queued_at", json_of(g.queued_at)}, {"requested_at", json_of(g.requested_at)},
        {"confirmed_at", json_of(g.confirmed_at)}, {"revoked_at", json_of(g.revoked_at)},
        {"revoked_by", json_of(g.revoked_by)}, {"revoke_reason", json_of(g.revoke_reason)},
        {"end_date", json_of(g.end_date)}};
}

nlohmann::json json_of(const sync_estimate& e)
{
    nlohmann::json out;
    out["estimate_seconds"] = e.seconds ? nlohmann::json(*e.seconds) : nlohmann::json();
    out["waiting"] = e.waiting;
    if (!e.note.empty())
        out["note"] = e.note;
    return out;
}

nlohmann::json json_of(const boomstream_audit& a)
{
    return {{"dry_run", a.dry_run}, {"missing", a.missing}, {"extra", a.extra},
        {"wrong_expiry_count", a.wrong_expiry_count}, {"repaired", a.repaired},
        {"started_at", json_of(a.started_at)}};
}

nlohmann::json progress_json(const access_trail& trail)
{
    nlohmann::json out;
    out["enrolled"] = trail.enrollment && trail.enrollment->is_student();
    out["date_joined"] = trail.enrollment ? json_of(trail.enrollment->date_joined) : nlohmann::json();
    out["left_at"] = trail.enrollment ? json_of(trail.enrollment->left_at) : nlohmann::json();
    out["teaches"] = trail.enrollment && trail.enrollment->is_teacher;
    const auto p = trail.progress.value_or(trail_progress{});
    out["known"] = trail.progress.has_value();
    out["passed"] = p.passed;
    out["steps_passed"] = p.steps_passed;
    out["steps_total"] = trail.progress ? p.steps_total : trail.lesson.gradable_steps;
    out["missing_steps"] = nlohmann::json::array();
    for (const auto& step : p.missing) {
        out["missing_steps"].push_back({{"step_id", step.step_id}, {"position", json_of(step.position)},
            {"state", base::name_of(task_state_of(step, trail.lesson, trail.now))},
            {"link", stepik_step_url(trail.lesson.id, step.position)}});
    }
    out["earliest_passed_at"] = json_of(p.earliest_passed_at);
    out["latest_passed_at"] = json_of(p.latest_passed_at);
    out["seen_at"] = json_of(p.seen_at);
    out["backfill"] = p.backfill;
    return out;
}

} // namespace coursegate::web_gateway
