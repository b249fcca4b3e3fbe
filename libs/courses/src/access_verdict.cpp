#include "coursegate/courses/access_verdict.hpp"

#include <algorithm>
#include <stdexcept>
#include <unordered_map>

namespace coursegate::courses {
namespace {

verdict allow_verdict(reason by)
{
    verdict out;
    out.why = by;
    out.allowed_by = by;
    return out;
}

verdict deny_verdict(reason why, std::optional<base::time_point> opens_at = {})
{
    verdict out;
    out.why = why;
    out.opens_at = opens_at;
    return out;
}

verdict scheduled_verdict(base::time_point date)
{
    auto out = deny_verdict(reason::scheduled, date);
    out.not_before = date;
    return out;
}

verdict evaluate_enrollment(const student_status& who)
{
    return who.joined_at ? allow_verdict(reason::enrolled) : deny_verdict(reason::not_enrolled);
}

// Whether the lesson `before` unlocks the next lesson, too. A lesson granted manually does so only once it is unlocked
// itself: until then the grant is not announced. A lesson that only an entitlement unlocks unlocks no other.
bool unlocks_next_lesson(const verdict& before)
{
    if (before.entitlement &&
        (before.allowed_by == reason::entitled || before.allowed_by == reason::stays_open))
        return false;
    return before.once_bought ||
           (before.allowed_by && (before.open || before.allowed_by != reason::granted_manually));
}

verdict entitled_verdict(std::size_t by)
{
    auto out = allow_verdict(reason::entitled);
    out.entitlement = by;
    return out;
}

verdict evaluate_previous_lesson_rule(const unlock_conditions& l, const student_status& who,
    const lesson_status& there, const verdict* before, base::time_point now)
{
    // Stepik's date takes no video away, also when the student changes accounts.
    if (l.begins_at > now && !there.has_moved && (before != nullptr || who.joined_at))
        return deny_verdict(reason::module_not_open, l.begins_at);
    if (before == nullptr)
        return evaluate_enrollment(who); // the first lesson needs only the enrollment
    if (before->why == reason::scheduled)
        return scheduled_verdict(*before->not_before);
    if (!unlocks_next_lesson(*before)) {
        auto out = deny_verdict(reason::previous_not_open, before->opens_at);
        out.not_before = before->not_before;
        return out;
    }
    return allow_verdict(reason::with_previous);
}

// Teachers, and students who joined before the reservation, need not buy.
bool has_to_buy(const course& c, const unlock_conditions& l, const student_status& who)
{
    if (!c.reserved || who.teaches || (who.joined_at && *who.joined_at < c.reserved->since))
        return false;
    const auto& free = c.reserved->free_lessons;
    return std::find(free.begin(), free.end(), l.lesson_id) == free.end();
}

// The index of the matching entitlement that lasts longest. An entitlement for the whole course does not unlock a
// lesson that has left the course.
std::optional<std::size_t> find_entitlement(const student_status& who, const unlock_conditions& l,
    const lesson_status& there, bool follows_unlock_rules, base::time_point now)
{
    const auto end = [](const entitlement& e) { return e.until.value_or(base::time_point::max()); };
    std::optional<std::size_t> out;
    for (std::size_t i = 0; i < who.entitlements.size(); ++i) {
        const auto& e = who.entitlements[i];
        const bool has_moved_here =
            (there.lent || there.has_moved) && std::ranges::count(l.former_lesson_ids, e.lesson_id) > 0;
        const bool is_meant =
            e.lesson_id == 0 ? !l.is_removed || there.lent : e.lesson_id == l.lesson_id || has_moved_here;
        if (is_meant && e.follows_unlock_rules == follows_unlock_rules && e.is_active_at(now) &&
            (!out || end(e) > end(who.entitlements[*out])))
            out = i;
    }
    return out;
}

verdict evaluate_after_days_rule(int days, const student_status& who, base::time_point now)
{
    if (!who.joined_at)
        return deny_verdict(reason::not_enrolled);
    const auto day = add_days(*who.joined_at, days);
    return day > now ? deny_verdict(reason::too_early, day) : allow_verdict(reason::days_passed);
}

verdict evaluate_rule(const course& c, const unlock_conditions& l, const student_status& who,
    const lesson_status& there, const verdict* before, base::time_point now)
{
    if (l.is_removed)
        return deny_verdict(reason::not_in_course);
    if (who.has_left)
        return deny_verdict(reason::left_course);
    if (l.rule == rule_kind::always)
        return allow_verdict(reason::always);
    if (l.rule == rule_kind::manual)
        return deny_verdict(reason::waits_for_author);
    const bool comes_along =
        l.rule == rule_kind::with_previous && before != nullptr && unlocks_next_lesson(*before);
    if (who.has_account && !who.has_stepik && !comes_along)
        return deny_verdict(reason::no_stepik_account); // there is no progress to look at
    // From before teaching.
    const bool by_pass = there.passed && (l.rule == rule_kind::on_pass || l.passes_too);
    if (who.teaches && !comes_along && !by_pass)
        return deny_verdict(reason::teaches);

    switch (l.rule) {
    case rule_kind::on_pass:
        if (there.passed)
            return allow_verdict(reason::passed);
        if (there.in_review && c.unlock_on_review)
            return allow_verdict(reason::sent_for_review);
        return deny_verdict(l.has_tasks ? reason::not_passed : reason::cannot_be_passed);
    case rule_kind::on_enrollment:
        return evaluate_enrollment(who);
    case rule_kind::with_previous:
        return l.passes_too && there.passed ? allow_verdict(reason::passed)
                                            : evaluate_previous_lesson_rule(l, who, there, before, now);
    case rule_kind::after_days:
        return evaluate_after_days_rule(l.days, who, now);
    case rule_kind::always:
    case rule_kind::manual:
        break;
    }
    throw std::logic_error("courses: unhandled rule type");
}

verdict apply_unlock_date(verdict by_rule, const unlock_conditions& l, base::time_point now)
{
    if (l.not_before <= now || l.not_before <= by_rule.not_before)
        return by_rule;
    const bool only_waits = by_rule.why == reason::scheduled ||
                            (by_rule.why == reason::too_early && by_rule.opens_at <= l.not_before);
    if (by_rule.allowed_by || only_waits)
        return scheduled_verdict(*l.not_before);
    if (by_rule.why == reason::not_passed || by_rule.why == reason::previous_not_open ||
        by_rule.why == reason::module_not_open || by_rule.why == reason::not_enrolled ||
        by_rule.why == reason::no_stepik_account)
        by_rule.not_before = l.not_before;
    return by_rule;
}

verdict purchase_required_verdict(const verdict& else_by_rule)
{
    auto out = deny_verdict(reason::purchase_required, else_by_rule.opens_at);
    out.once_bought = else_by_rule.allowed_by.has_value();
    return out;
}

// A manual decision overrides every rule. An unlocked lesson stays unlocked until access ends, or until the
// entitlement that lent it ends.
verdict evaluate_lesson(const course& c, const unlock_conditions& l, const student_status& who,
    const lesson_status& there, const verdict* before, base::time_point now)
{
    if (there.manual == false)
        return deny_verdict(reason::locked_manually);
    auto out = evaluate_rule(c, l, who, there, before, now);
    if (!there.has_moved) // a date closes nothing, also when the student changes accounts
        out = apply_unlock_date(out, l, now);
    const auto at_once = find_entitlement(who, l, there, false, now);
    const auto with_rule = find_entitlement(who, l, there, true, now);
    if (has_to_buy(c, l, who) && !l.is_removed && !who.has_left) {
        if (!at_once && !with_rule)
            out = purchase_required_verdict(out);
        else if (out.allowed_by)
            out.entitlement = at_once ? at_once : with_rule;
    }
    if (!out.allowed_by && at_once)
        return entitled_verdict(*at_once);
    if (!out.allowed_by && with_rule && there.lent) {
        out = allow_verdict(reason::stays_open);
        out.entitlement = with_rule;
    }
    if (!out.allowed_by && there.manual == true)
        return allow_verdict(reason::granted_manually);
    if (!out.allowed_by && there.granted)
        return allow_verdict(reason::stays_open);
    out.has_lapsed = !out.allowed_by && (there.lent || there.lapsed);
    return out;
}

std::optional<reason> missing_prerequisite(
    const course& c, const unlock_conditions& l, const student_status& who)
{
    if (!l.has_video)
        return reason::no_video;
    if (!l.names_subscription && !c.default_subscription)
        return reason::no_subscription;
    if (!who.has_account)
        return reason::no_account;
    if (!who.has_code)
        return reason::no_code;
    if (c.state == course_state::paused)
        return reason::course_paused;
    return std::nullopt;
}

bool is_held(const lesson_status& there)
{
    return there.confirmed || there.granted || there.lent || there.has_moved;
}

void apply_expiry(verdict& v, const std::optional<base::time_point>& end, base::time_point now)
{
    if (end && *end <= now && v.why != reason::locked_manually) {
        auto ended = deny_verdict(reason::access_ended);
        ended.previous = v.previous;
        ended.missing = v.missing;
        v = ended;
    }
    v.ends_at = end;
}

// A lock and the end of an entitlement still revoke the grant, so that reopening does not bring it back.
void apply_closure(verdict& v)
{
    if (v.why == reason::locked_manually)
        return;
    auto closed = deny_verdict(reason::course_closed);
    closed.previous = v.previous;
    closed.missing = v.missing;
    closed.has_lapsed = v.has_lapsed;
    closed.ends_at = v.ends_at;
    v = closed;
}

} // namespace

std::string_view to_string(reason r)
{
    return base::name_of(r);
}

std::optional<reason> parse_reason(std::string_view word)
{
    return base::find_enum<reason>(word);
}

std::vector<unlock_conditions> unlock_conditions_of(const std::vector<lesson>& structure,
    const std::vector<access_rule>& rules, const std::vector<media_part>& media)
{
    std::vector<unlock_conditions> out;
    std::unordered_map<std::int64_t, std::size_t> positions;
    for (const auto& l : structure) {
        const auto rule = rule_for(l, rules);
        unlock_conditions t;
        t.lesson_id = l.id;
        t.is_removed = l.is_removed;
        t.has_tasks = l.gradable_steps > 0;
        t.rule = rule.rule;
        t.days = rule.days.value_or(0);
        t.passes_too = rule.scope == "default";
        if (t.rule == rule_kind::with_previous && !t.has_tasks)
            t.begins_at = l.begins_at;
        t.not_before = l.not_before();
        positions.emplace(l.id, out.size());
        out.push_back(t);
    }
    for (const auto& m : media)
        if (const auto position = positions.find(m.lesson_id); position != positions.end()) {
            out[position->second].has_video = true;
            std::ranges::copy(
                m.former_lesson_ids, std::back_inserter(out[position->second].former_lesson_ids));
            out[position->second].names_subscription |= m.subscription_code.has_value();
        }
    return out;
}

std::optional<base::time_point> end_of_access(const course& c, std::optional<base::time_point> own_end,
    const std::vector<entitlement>& entitlements, std::int64_t lesson_id, base::time_point now)
{
    const auto outlasts = [&](const entitlement& e) {
        const auto from = std::max(*own_end, now);
        return (e.lesson_id == 0 || e.lesson_id == lesson_id) && e.is_active_at(from);
    };
    while (own_end) {
        const auto longer = std::find_if(entitlements.begin(), entitlements.end(), outlasts);
        if (longer == entitlements.end())
            return c.access_until ? std::min(*c.access_until, *own_end) : *own_end;
        own_end = longer->until;
    }
    return c.access_until;
}

std::vector<verdict> evaluate_access(const course& c, const std::vector<unlock_conditions>& lessons,
    const student_status& who, base::time_point now)
{
    std::vector<verdict> out;
    out.reserve(lessons.size());
    std::optional<std::size_t> previous;
    for (std::size_t i = 0; i < lessons.size(); ++i) {
        const auto& there = who.lessons[i];
        auto v = evaluate_lesson(c, lessons[i], who, there, previous ? &out[*previous] : nullptr, now);
        v.previous = previous;
        v.missing = missing_prerequisite(c, lessons[i], who);
        if (v.missing == reason::course_paused && v.allowed_by && is_held(there)) {
            v.missing.reset();
            v.why = reason::stays_open; // boomstream-grant sends a paused course's calls only for this reason
        }
        const bool is_early = lessons[i].not_before > now || lessons[i].begins_at > now;
        if (there.has_moved && is_early && v.allowed_by && v.allowed_by != reason::granted_manually &&
            !v.entitlement)
            v.why = reason::stays_open; // so that pages do not name the date while the grant waits
        v.open = v.allowed_by && (!v.missing || there.confirmed);
        if (v.allowed_by &&
            v.missing) // a confirmed grant stays unlocked even if a prerequisite is missing now
            v.why = there.confirmed ? reason::stays_open : *v.missing;
        out.push_back(v);
        if (!lessons[i].is_removed) // a vanished lesson is never the previous lesson
            previous = i;
    }
    // Afterwards, so that a lesson that has ended does not hold back a bought lesson that unlocks with it.
    for (std::size_t i = 0; i < lessons.size(); ++i)
        apply_expiry(out[i], end_of_access(c, who.own_end, who.entitlements, lessons[i].lesson_id, now), now);
    if (who.is_closed)
        std::ranges::for_each(out, apply_closure);
    return out;
}

std::string describe_decision(reason why, const reason_details& d)
{
    if (d.has_lapsed) {
        auto now = d;
        now.has_lapsed = false;
        return "The entitlement that granted access has ended. " + describe_decision(why, now);
    }
    const auto previous = "the previous lesson (" + std::to_string(d.previous_id) + ")";
    switch (why) {
    case reason::passed:
        return "All tasks in the lesson are passed.";
    case reason::sent_for_review:
        return "The remaining tasks are waiting for review, which is enough in this course.";
    case reason::always:
        return "Unlocked for everyone with an account.";
    case reason::enrolled:
        return "Unlocked for everyone enrolled in the course.";
    case reason::with_previous:
        return "Unlocked together with " + previous + ".";
    case reason::days_passed:
        return std::to_string(d.days) + " days have passed since joining the course.";
    case reason::granted_manually:
        return "granted by " + d.by + ": " + d.because;
    case reason::entitled:
        return "unlocked by " + d.by + (d.because.empty() ? "" : ": " + d.because);
    case reason::stays_open:
        return "Unlocked earlier and remains unlocked.";
    case reason::purchase_required:
        return "The course requires a purchase, and the student has not bought it.";
    case reason::not_passed:
        return "Unlocks when all tasks in the lesson are passed on Stepik.";
    case reason::cannot_be_passed:
        return "The lesson has no tasks, so it cannot be passed. Select another rule.";
    case reason::previous_not_open:
        return "Unlocks together with " + previous + ", which is still locked.";
    case reason::module_not_open:
        return "The lesson has no tasks, and its module has not begun on Stepik.";
    case reason::not_enrolled:
        return "Unlocks after enrolling in the course on Stepik.";
    case reason::too_early:
        return "Unlocks " + std::to_string(d.days) + " days after joining the course" +
               (d.opens_at ? ", at " + base::to_iso8601(*d.opens_at) : "") + ".";
    case reason::scheduled:
        return "The rule is met. Unlocks on its date" +
               (d.opens_at ? ", at " + base::to_iso8601(*d.opens_at) : "") + ".";
    case reason::waits_for_author:
        return "The author unlocks this lesson manually.";
    case reason::locked_manually:
        return "revoked by " + d.by + ": " + d.because;
    case reason::not_in_course:
        return "The lesson is not part of the course as of the last Stepik sync.";
    case reason::no_stepik_account:
        return "The account is not linked to a Stepik account.";
    case reason::left_course:
        return "The student has left the course on Stepik. No new lessons will unlock.";
    case reason::teaches:
        return "The user teaches the course, so Stepik does not track their progress.";
    case reason::access_ended:
        return "Access to the course videos has expired.";
    case reason::course_closed:
        return "The course is closed for this student.";
    case reason::no_video:
        return "No video is attached to the lesson yet.";
    case reason::no_subscription:
        return "The lesson videos have no Boomstream subscription, and the course has no default subscription.";
    case reason::no_account:
        return "The student has no account here.";
    case reason::no_code:
        return "The account has no Boomstream code.";
    case reason::course_paused:
        return "The course is paused. No new lessons will unlock.";
    }
    throw std::logic_error("courses: unhandled reason");
}

} // namespace coursegate::courses
