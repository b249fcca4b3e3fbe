#include "domain/desired_grants.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace coursegate::boomstream_grant {

namespace {

using courses::unlock_conditions;
using courses::verdict;

// Why and since when a student is allowed a lesson.
struct origin
{
    cause grant_cause = cause::on_pass;
    base::time_point since{};
    bool backfill = false; // already true at the course's first sweep
    std::optional<pass> clocks;
    std::string entitled_by{};
};

// A lesson that has waited for its module is new on that day, and the wait is no delay of ours.
origin once_begun(const unlock_conditions& lesson, const origin& by_rule)
{
    return lesson.begins_at > by_rule.since ? origin{by_rule.grant_cause, *lesson.begins_at, false, {}}
                                            : by_rule;
}

bool is_kept_for_good(const courses::unlock& held)
{
    return held.is_sent && held.is_permanent();
}

cause cause_of(reason basis)
{
    static const std::map<reason, cause> causes{{reason::passed, cause::on_pass},
        {reason::sent_for_review, cause::on_review}, {reason::always, cause::always},
        {reason::enrolled, cause::on_enrollment}, {reason::with_previous, cause::with_previous},
        {reason::days_passed, cause::after_days}, {reason::granted_manually, cause::manual}};
    const auto found = causes.find(basis);
    return found == causes.end() ? cause::backfill : found->second;
}

// A lesson keeps the cause of its first unlock. A video that has moved here was not earned by anything of this lesson.
origin origin_of_held(const courses::held_lesson& held, std::int64_t lesson_id)
{
    const auto& first = *std::ranges::find_if(held.unlocks, &courses::unlock::is_sent);
    return {
        first.lesson_id == lesson_id ? cause_of(first.basis) : cause::backfill, first.unlocked_at, false, {}};
}

class access_decider
{
public:
    access_decider(const course_settings& course, const account* who, const progress& done,
        const existing_access& existing, base::time_point now)
        : course_(course), who_(who), done_(done), existing_(existing), now_(now), terms_(course.terms)
    {
        add_unlisted_lessons();
    }

    std::vector<lesson_decision> decide_all_lessons()
    {
        const auto verdicts = evaluate_access(course_, terms_, student_facts(), now_);
        std::vector<origin> origins(verdicts.size());
        std::vector<lesson_decision> out;
        out.reserve(verdicts.size());
        for (std::size_t i = 0; i < verdicts.size(); ++i) {
            const auto& ruling = verdicts[i];
            const auto& terms = terms_[i];
            lesson_decision decision;
            decision.lesson_id = terms.lesson_id;
            decision.open = ruling.open;
            decision.reason = ruling.reason;
            decision.action = ruling.action;
            decision.earned = ruling.earned;
            decision.detail = verdict_detail_text(ruling, terms);
            decision.opens_at = ruling.opens_at;
            decision.has_lost_access = ruling.has_lost_access;
            decision.ends_at = ruling.ends_at;
            if (ruling.basis) {
                origins[i] =
                    access_origin_of(ruling, terms, ruling.previous ? &origins[*ruling.previous] : nullptr);
                decision.lacks = ruling.missing;
                decision.clocks = origins[i].clocks;
                decision.grant_cause = origins[i].grant_cause;
                decision.entitled_by = origins[i].entitled_by;
                if (!ruling.missing)
                    decision.desired = desired_grants(terms.lesson_id, origins[i]);
            }
            out.push_back(std::move(decision));
        }
        return out;
    }

private:
    // Adds lessons that appear only in media, grants or the history, and not in the structure read from
    // Stepik.
    void add_unlisted_lessons()
    {
        auto unlisted = existing_.granted;
        for (const auto& [id, parts] : course_.media)
            unlisted.insert(id);
        for (const auto& [id, held] : existing_.held)
            unlisted.insert(id);
        for (const auto& lesson : course_.terms)
            unlisted.erase(lesson.lesson_id);
        for (const auto id : unlisted) {
            unlock_conditions lesson;
            lesson.lesson_id = id;
            lesson.is_removed = true;
            if (const auto media = course_.media.find(id); media != course_.media.end()) {
                lesson.has_video = !media->second.empty();
                for (const auto& part : media->second)
                    lesson.names_subscription = lesson.names_subscription || part.subscription_code;
            }
            terms_.push_back(lesson);
        }
    }

    courses::student_status student_facts() const
    {
        courses::student_status out;
        out.has_account = who_ != nullptr;
        out.stepik_user_id = who_ != nullptr ? who_->stepik_user_id : std::nullopt;
        out.has_code = who_ != nullptr && who_->has_code;
        if (done_.enrolled) {
            out.has_left = done_.enrolled->has_left;
            out.teaches = done_.enrolled->teaches;
            if (!out.teaches)
                out.joined_at = done_.enrolled->joined_at;
        }
        out.lessons.reserve(terms_.size());
        for (const auto& lesson : terms_) {
            courses::lesson_status status;
            status.passed = done_.passed.contains(lesson.lesson_id);
            status.in_review = done_.in_review_since.contains(lesson.lesson_id);
            status.confirmed = existing_.confirmed.contains(lesson.lesson_id);
            courses::apply_history(existing_.held, lesson.lesson_id, status);
            out.lessons.push_back(status);
        }
        out.entitlements = done_.entitlements;
        out.own_end = done_.own_end;
        out.is_closed = done_.closed_at.has_value();
        return out;
    }

    const courses::held_lesson& held_of(const unlock_conditions& lesson) const
    {
        static const courses::held_lesson nothing;
        const auto found = existing_.held.find(lesson.lesson_id);
        return found == existing_.held.end() ? nothing : found->second;
    }

    std::string verdict_detail_text(const verdict& ruling, const unlock_conditions& lesson) const
    {
        courses::reason_details about;
        about.previous_id = ruling.previous ? terms_[*ruling.previous].lesson_id : 0;
        about.days = lesson.days;
        about.opens_at = ruling.opens_at;
        if (const auto& request = held_of(lesson).decision) {
            about.by = request->actor;
            about.because = request->reason;
        }
        if (ruling.entitlement) {
            about.by = done_.entitlements[*ruling.entitlement].slice;
            about.because = done_.entitlements[*ruling.entitlement].source;
        }
        about.has_lost_access = ruling.has_lost_access;
        return describe_decision(ruling.reason, about);
    }

    origin access_origin_of(
        const verdict& ruling, const unlock_conditions& lesson, const origin* previous) const
    {
        if (!ruling.entitlement)
            return unlock_origin(ruling, lesson, previous);
        const auto& held = held_of(lesson);
        if (held.decision) // a manual grant outlasts the entitlement
            return {cause::manual, held.decision->requested_at, false, {}};
        const auto& entitlement = done_.entitlements[*ruling.entitlement];
        auto out = unlock_origin(ruling, lesson, previous);
        if (entitlement.since > out.since) // the entitlement was the last condition met
            out = {out.grant_cause, entitlement.since, false, {}};
        if (std::ranges::none_of(held.unlocks, is_kept_for_good))
            out.entitled_by = entitlement.source == canary_source ? entitlement.source : entitlement.slice;
        return out;
    }

    origin unlock_origin(const verdict& ruling, const unlock_conditions& lesson, const origin* previous) const
    {
        switch (*ruling.basis) {
        case reason::passed: {
            const auto& p = done_.passed.at(lesson.lesson_id);
            return {cause::on_pass, p.seen_at, p.backfill, p};
        }
        case reason::sent_for_review: {
            const auto since = done_.in_review_since.at(lesson.lesson_id);
            return {
                cause::on_review, since, done_.enrolled->first_sweep && since <= done_.enrolled->seen_at, {}};
        }
        case reason::always:
            return {cause::always, who_ != nullptr ? who_->since : now_, false, {}};
        case reason::enrolled:
            return once_begun(
                lesson, {cause::on_enrollment, done_.enrolled->seen_at, done_.enrolled->first_sweep, {}});
        case reason::with_previous: {
            auto out = *previous; // with its timestamps and age: one pass unlocked both lessons
            out.grant_cause = cause::with_previous;
            out.entitled_by.clear();
            return once_begun(lesson, out);
        }
        case reason::days_passed: {
            // Allowed from that day, or from when we first saw the student if that was later.
            const auto& e = *done_.enrolled;
            const auto day = courses::add_days(e.joined_at, lesson.days);
            return {cause::after_days, std::max(day, e.seen_at), e.first_sweep && day <= e.seen_at, {}};
        }
        case reason::granted_manually:
            return {cause::manual, held_of(lesson).decision->requested_at, false, {}};
        case reason::entitled:
            return {cause::entitled, done_.entitlements[*ruling.entitlement].since, false, {}};
        case reason::stays_open:
            return origin_of_held(held_of(lesson), lesson.lesson_id);
        default:
            throw std::logic_error("boomstream-grant: unlock reason does not grant access");
        }
    }

    // Several parts in one subscription are one grant.
    void add_video(
        std::vector<desired_grant>& all, const std::string& subscription, const std::string& video) const
    {
        auto desired = std::ranges::find(all, subscription, &desired_grant::subscription);
        if (desired == all.end()) {
            desired = all.emplace(all.end());
            desired->subscription = subscription;
            desired->boom_media = video;
        }
        desired->covers.videos.push_back(video);
        if (course_.subscription_type_of(subscription) == subscription_type::single)
            desired->covers.scopes = desired->covers.videos;
    }

    void set_cause(desired_grant& desired, std::int64_t lesson_id, const origin& source) const
    {
        const auto attached = course_.media_first_seen.find({lesson_id, desired.subscription});
        const auto video_since = attached == course_.media_first_seen.end() ? now_ : attached->second;
        const bool old = source.backfill || source.since < who_->since || source.since < video_since;
        desired.grant_cause = source.grant_cause;
        desired.entitled_by = source.entitled_by;
        if (old && source.grant_cause != cause::manual) {
            desired.grant_cause = source.entitled_by.empty() ? cause::backfill : cause::entitled;
            desired.priority = call_priority::backfill;
        }
    }

    std::vector<desired_grant> desired_grants(std::int64_t lesson_id, const origin& source) const
    {
        std::vector<desired_grant> out;
        for (const auto& part : course_.media.at(lesson_id)) {
            const auto& code = part.subscription_code ? part.subscription_code : course_.default_subscription;
            if (!code)
                continue;
            if (course_.subscription_type_of(*code) == subscription_type::unknown)
                return {}; // a wrong guess would confirm videos that do not play
            add_video(out, *code, part.boom_media);
        }
        for (auto& desired : out)
            set_cause(desired, lesson_id, source);
        return out;
    }

    const course_settings& course_;
    const account* who_;
    const progress& done_;
    const existing_access& existing_;
    base::time_point now_;
    std::vector<unlock_conditions> terms_; // the course's lessons, then those of add_unlisted_lessons()
};

} // namespace

std::vector<lesson_decision> decide_lesson_access(const course_settings& course, const account* who,
    const progress& done, const existing_access& existing, base::time_point now)
{
    return access_decider(course, who, done, existing, now).decide_all_lessons();
}

} // namespace coursegate::boomstream_grant
