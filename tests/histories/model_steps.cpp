// When each action is possible, and what it changes in the model.
#include "model.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::histories {
namespace {

using namespace std::chrono_literals;

// Returns whether the value has changed.
template <class Value>
bool assign(Value& place, const std::type_identity_t<Value>& value)
{
    return std::exchange(place, value) != value;
}

std::optional<moment> moment_of(const model& school, date_name date)
{
    const auto distance = distance_to(date);
    return distance ? std::optional(school.now + *distance) : std::nullopt;
}

// --- Stepik and the shop ---

bool enrol(model& school, course_name name)
{
    auto& course = school.courses[name];
    if (course.is_enrolled())
        return false;
    course.joined_at = course.joined_at.value_or(school.now);
    course.has_left = false;
    return true;
}

// A student who solves a lesson enrols first.
bool solve(model& school, lesson_name name)
{
    auto& lesson = school.lessons[name];
    if (!lesson.has_tasks || !assign(lesson.is_passed, true))
        return false;
    enrol(school, course_of(name));
    return true;
}

// Only a reserved course sells lessons that unlock by their rules, and a closed course sells nothing.
bool buy(model& school, const step& next, course_name course, std::optional<lesson_name> lesson)
{
    auto& account = school.accounts[school.named[next.account]];
    const bool follows_rules = next.terms == purchase_terms::by_rules;
    if ((follows_rules && !school.courses[course].is_reserved) || account.closed_courses.contains(course))
        return false;
    const auto end = next.terms == purchase_terms::for_a_day ? date_name::tomorrow : date_name::none;
    account.purchases.push_back({school.step_count, course, lesson, follows_rules, moment_of(school, end)});
    return true;
}

bool refund_oldest_purchase(account_facts& account)
{
    if (account.purchases.empty())
        return false;
    account.purchases.erase(account.purchases.begin());
    return true;
}

bool reserve(course_facts& course)
{
    if (!assign(course.is_reserved, true))
        return false;
    course.joined_before_reservation = course.joined_at.has_value();
    return true;
}

// --- Videos. An action on one video of a lesson takes the first. ---

bool is_attached(const model& school, course_name course, video_name video)
{
    for (const auto& [name, lesson] : school.lessons)
        for (const auto& [number, part] : lesson.parts)
            if (course_of(name) == course && part.video == video)
                return true;
    return false;
}

bool attach_video(model& school, const step& next)
{
    auto& parts = school.lessons[next.lesson].parts;
    const int number = parts.empty() ? 1 : parts.rbegin()->first + 1;
    return !is_attached(school, course_of(next.lesson), next.video) &&
           parts.emplace(number, video_part{next.video}).second;
}

bool replace_video(model& school, const step& next, video_part& part)
{
    if (is_attached(school, course_of(next.lesson), next.video))
        return false;
    part.video = next.video;
    part.has_replaced_another = part.awaits_check = true;
    return true;
}

// Students keep their access, on the terms on which they had it. A video that is not ready yet cannot move.
bool move_video(model& school, lesson_name from, lesson_name to)
{
    auto& parts = school.lessons[from].parts;
    if (parts.empty() || !school.lessons[to].parts.empty() || course_of(from) != course_of(to) ||
        std::ranges::any_of(parts, [](const auto& part) { return part.second.awaits_check; }))
        return false;
    std::swap(parts, school.lessons[to].parts);
    for (auto copy : std::vector(school.unlocks)) {
        copy.moved_from.insert(from);
        if (std::exchange(copy.lesson, to) == from && std::ranges::count(school.unlocks, copy) == 0)
            school.unlocks.push_back(copy);
    }
    return true;
}

// --- Decisions of the staff ---

void add_request(model& school, action kind, account_id account, lesson_name lesson)
{
    for (auto& reason : school.unlocks)
        if (kind != action::unlock && reason.account == account && reason.lesson == lesson)
            reason.cleared_by.insert(school.requests.size());
    school.requests.push_back({kind, account, lesson, school.now});
}

bool decide_manually(model& school, const step& next)
{
    school.last_request = school.requests.size();
    add_request(school, next.kind, school.named[next.account], next.lesson);
    return true;
}

// The student's page has a form for these courses only.
bool is_student_of(const model& school, account_id account, course_name course)
{
    return (school.stepik_owner == account && school.courses.at(course).is_enrolled()) ||
           std::ranges::any_of(school.accounts[account].purchases, [&](const purchase& bought) {
               return bought.course == course && !school.has_passed(bought.end);
           });
}

bool end_access(model& school, account_id account, const step& next)
{
    auto& ends = school.accounts[account].ends;
    const auto end = moment_of(school, next.date);
    if (!is_student_of(school, account, next.course))
        return false;
    if (!end)
        return ends.erase(next.course) > 0;
    const auto [place, is_new] = ends.emplace(next.course, *end + own_date_offset);
    return assign(place->second, *end + own_date_offset) || is_new;
}

// --- Accounts ---

account_id sign_up(model& school, account_name name)
{
    school.accounts.emplace_back();
    return school.named[name] = school.accounts.size() - 1;
}

// Closures and end dates follow the person, but an account's own date stays. An extension is no restriction, and stays
// where it is (decision 14).
void inherit_restrictions(const model& school, account_facts& new_owner, const account_facts& former)
{
    new_owner.closed_courses.insert(former.closed_courses.begin(), former.closed_courses.end());
    for (const auto& [course, end] : former.ends)
        if (end < school.courses.at(course).end.value_or(moment::max()))
            new_owner.ends.emplace(course, end);
    new_owner.doubtful_courses.insert(former.doubtful_courses.begin(), former.doubtful_courses.end());
}

// The documents do not say whether restrictions also come from accounts that had the Stepik ID before its last owner.
void doubt_restrictions(account_facts& new_owner, const account_facts& earlier, const account_facts& former)
{
    const auto end_in = [](const account_facts& account, course_name course) {
        return account.ends.contains(course) ? std::optional(account.ends.at(course)) : std::nullopt;
    };
    for (const auto course : every<course_name>())
        if ((earlier.closed_courses.contains(course) && !former.closed_courses.contains(course)) ||
            (earlier.ends.contains(course) && end_in(earlier, course) != end_in(former, course)))
            new_owner.doubtful_courses.insert(course);
}

// The documents do not say whether a lock or a reset of one account clears what another had then, once the two meet.
void doubt_if_decided(const model& school, unlock& reason, account_id other)
{
    for (const auto& decision : school.requests)
        if (decision.account == other && decision.kind != action::unlock &&
            (decision.lesson == reason.lesson || reason.moved_from.contains(decision.lesson)))
            reason.is_certain = false;
}

// Staff lift an account's lock by a decision about that account, or about another once the Stepik ID has moved on.
bool has_unlifted_lock(const model& school, account_id account, lesson_name lesson)
{
    bool is_locked = false;
    for (request_id id = 0; id < school.requests.size(); ++id) {
        const auto& decision = school.requests[id];
        if (decision.lesson != lesson || decision.is_undone ||
            !school.accounts[decision.account].had_stepik_id)
            continue;
        if (decision.account == account)
            is_locked = decision.kind == action::lock;
        else if (decision.kind != action::lock &&
                 id >= school.accounts[account].first_request_after_stepik_id)
            is_locked = false;
    }
    return is_locked;
}

// A lock of the last owner follows the Stepik ID, and one that staff have lifted does not return. The documents do not
// say what happens if the last decision is about another of the student's accounts.
void inherit_lock(model& school, account_id new_owner, account_id former, lesson_name lesson)
{
    std::optional<request> last, last_of_new_owner;
    bool may_be_locked = false;
    for (const auto& decision : school.requests)
        if (decision.lesson == lesson && !decision.is_undone &&
            school.accounts[decision.account].had_stepik_id)
        {
            last = decision;
            may_be_locked |= has_unlifted_lock(school, decision.account, lesson);
            if (decision.account == new_owner && decision.is_certain)
                last_of_new_owner = decision;
        }
    // An account keeps its own manual decisions (decision 14).
    if (!may_be_locked || (last_of_new_owner && last_of_new_owner->kind != action::reset))
        return;
    add_request(school, action::lock, new_owner, lesson);
    school.requests.back().is_certain =
        last->kind == action::lock && last->account == former && last->is_certain;
}

// The earned videos move to the account that proves the Stepik ID, and it inherits the locks. Purchases and manual
// unlocks stay where they are (decision 111).
bool link_stepik(model& school, account_id new_owner)
{
    if (!assign(school.stepik_owner, new_owner))
        return false;
    const auto former = std::exchange(school.last_stepik_owner, new_owner);
    if (former == new_owner)
        return true;
    school.accounts[new_owner].had_stepik_id = true;
    school.accounts[former].first_request_after_stepik_id = school.requests.size();
    std::vector<unlock> moved;
    for (auto& reason : school.unlocks)
        if (reason.follows_stepik_id && reason.account == former && !reason.has_left_account) {
            auto& inherited = moved.emplace_back(reason);
            inherited.account = new_owner;
            inherited.is_inherited = true;
            doubt_if_decided(school, inherited, new_owner);
            // The documents do not say who keeps what needed both the Stepik ID and a purchase.
            reason.has_left_account = !reason.bought_as;
            reason.is_certain = false;
        }
    std::ranges::copy(moved, std::back_inserter(school.unlocks));
    for (const auto lesson : every<lesson_name>())
        inherit_lock(school, new_owner, former, lesson);
    for (account_id earlier = 0; earlier < school.accounts.size(); ++earlier)
        if (earlier != new_owner && school.accounts[earlier].had_stepik_id)
            doubt_restrictions(school.accounts[new_owner], school.accounts[earlier], school.accounts[former]);
    inherit_restrictions(school, school.accounts[new_owner], school.accounts[former]);
    return true;
}

// Only the locks and the other restrictions are kept, for the next account with the Stepik ID.
bool erase(model& school, account_name name)
{
    const auto account = school.named[name];
    school.accounts[account].is_deleted = true;
    school.accounts[account].purchases.clear();
    // An unlock that another account has recorded stays with that account, and so with its Stepik ID. The others are
    // deleted by the daemon.
    for (auto& reason : school.unlocks)
        if (reason.account == account) {
            reason.is_certain = false;
            reason.cleared_by.clear();
        }
    std::erase_if(school.unlocks, [&](const unlock& reason) {
        return reason.account == account && !reason.is_inherited && school.is_daemon_running;
    });
    if (school.stepik_owner == account)
        school.stepik_owner.reset();
    sign_up(school, name);
    return true;
}

// The account that stays gets everything. Of two manual decisions about a lesson, the later one wins.
bool merge_into(model& school, account_name name)
{
    const auto source = school.named[the_other(name)], target = school.named[name];
    const auto transfer = [&](account_id& owner) { owner = owner == source ? target : owner; };
    for (auto& reason : school.unlocks)
        if (reason.account == source || reason.account == target) {
            doubt_if_decided(school, reason, reason.account == source ? target : source);
            transfer(reason.account);
        }
    for (auto& decision : school.requests)
        transfer(decision.account);
    transfer(school.last_stepik_owner);
    school.accounts[target].had_stepik_id |= school.accounts[source].had_stepik_id;
    auto& released_at = school.accounts[target].first_request_after_stepik_id;
    released_at = std::max(released_at, school.accounts[source].first_request_after_stepik_id);
    if (school.stepik_owner)
        transfer(*school.stepik_owner);
    std::ranges::copy(
        school.accounts[source].purchases, std::back_inserter(school.accounts[target].purchases));
    std::ranges::sort(school.accounts[target].purchases, {}, &purchase::step_number);
    inherit_restrictions(school, school.accounts[target], school.accounts[source]);
    for (const auto& [course, end] : school.accounts[source].ends) // Of two dates, the later one stays.
    {
        auto& own = school.accounts[target].ends.emplace(course, end).first->second;
        own = std::max(own, end);
    }
    school.accounts[source].had_stepik_id = false;
    return erase(school, the_other(name));
}

bool change_facts(model& school, const step& next)
{
    const auto account = school.named[next.account];
    auto& course = school.courses[next.course];
    auto& lesson = school.lessons[next.lesson];
    auto* const part = lesson.parts.empty() ? nullptr : &lesson.parts.begin()->second;
    switch (next.kind) {
    case action::enrol:
        return enrol(school, next.course);
    case action::leave:
        return course.is_enrolled() && assign(course.has_left, true);
    case action::solve:
        return solve(school, next.lesson);
    case action::buy_course:
        return buy(school, next, next.course, std::nullopt);
    case action::buy_lesson:
        return buy(school, next, course_of(next.lesson), next.lesson);
    case action::refund:
        return refund_oldest_purchase(school.accounts[account]);
    case action::reserve:
        return reserve(course);

    case action::set_rule:
        return assign(lesson.rule, next.rule);
    case action::set_date:
        return assign(lesson.date, moment_of(school, next.date));
    case action::end_course:
        return assign(course.end, moment_of(school, next.date));
    case action::pause:
    case action::resume:
        return assign(course.is_paused, next.kind == action::pause);

    case action::attach_video:
        return attach_video(school, next);
    case action::replace_video:
        return part && replace_video(school, next, *part);
    case action::stop_replaced_video:
        return part && assign(part->has_replaced_another, false);
    case action::move_video:
        return move_video(school, next.lesson, next.target);
    case action::remove_video:
        return part && lesson.parts.extract(lesson.parts.begin());
    case action::set_subscription:
        return assign(course.subscription, next.subscription);
    case action::set_video_subscription:
        return part && assign(part->subscription, next.subscription);
    case action::change_subscription_type:
        // This breaks codes at Boomstream at once, so it is allowed only while the daemon can repair them.
        return school.is_settled() && !school.dead_course &&
               (school.groups.erase(next.subscription) > 0 || school.groups.insert(next.subscription).second);

    case action::unlock:
    case action::lock:
    case action::reset:
        return decide_manually(school, next);
    case action::undo:
        return school.undoable_request() && assign(school.requests[*school.last_request].is_undone, true);
    case action::close_course:
        return is_student_of(school, account, next.course) &&
               school.accounts[account].closed_courses.insert(next.course).second;
    case action::reopen_course:
        return is_student_of(school, account, next.course) &&
               school.accounts[account].closed_courses.erase(next.course) > 0;
    case action::end_access:
        return end_access(school, account, next);
    case action::rotate_code:
        return true;

    case action::unlink_stepik:
        return assign(school.stepik_owner, std::nullopt);
    case action::link_stepik:
        return link_stepik(school, account);
    case action::link_to_new_account:
        school.named[account_name::other] = school.named[account_name::ann];
        return link_stepik(school, sign_up(school, account_name::ann));
    case action::merge_into:
        return merge_into(school, next.account);
    case action::erase:
        return erase(school, next.account);

    case action::wait_a_day:
        school.now += 25h;
        return true;
    case action::stop_daemon:
    case action::start_daemon:
        return assign(school.is_daemon_running, next.kind == action::start_daemon);
    case action::break_boomstream:
        school.boomstream_outage = outage{next.failure, next.calls};
        school.may_have_failed_calls = true;
        return true;
    case action::repair_boomstream:
        return std::exchange(school.boomstream_outage, std::nullopt).has_value();
    case action::rotate_key: // At Boomstream. Only this course gets the new one.
        if (school.dead_course)
            return false;
        ++school.key_number;
        school.now += 1min; // A new key has to see the subscriptions first.
        school.dead_course = next.course == course_name::A ? course_name::B : course_name::A;
        return true;
    case action::enter_key:
        if (!std::exchange(school.dead_course, std::nullopt))
            return false;
        school.may_have_failed_calls = true;
        return true;
    case action::treat_same_email: // The daemon finds it out only once.
        return school.step_count == 0 && assign(school.same_email, next.same_email);
    }
    return false;
}

} // namespace

model::model()
{
    using enum video_name;
    courses = {{course_name::A, {}}, {course_name::B, {}}};
    lessons[lesson_name::A1] = {/*has_tasks=*/true, rule_kind::on_pass, {{1, {V1}}}};
    lessons[lesson_name::A2] = {/*has_tasks=*/false, rule_kind::with_previous, {{1, {V2}}}};
    lessons[lesson_name::A3] = {/*has_tasks=*/true, rule_kind::on_pass, {}};
    lessons[lesson_name::A4] = {/*has_tasks=*/true, rule_kind::on_pass, {{1, {V3}}, {2, {V4}}}};
    lessons[lesson_name::B1] = {/*has_tasks=*/true, rule_kind::on_pass, {{1, {V1}}}};
    lessons[lesson_name::B2] = {/*has_tasks=*/true, rule_kind::on_pass, {{1, {V2}}}};
}

bool model::apply(const step& next)
{
    if (!change_facts(*this, next))
        return false;
    ++step_count;
    if (boomstream_outage)
        now += retry_delay;
    if (is_settled() && std::exchange(may_have_failed_calls, false))
        now += 2h; // longer than any backoff
    if (!is_daemon_running)
        return true;
    for (auto& [name, lesson] : lessons)
        for (auto& [number, part] : lesson.parts)
            part.awaits_check &= dead_course == course_of(name);
    record_unlocks(*this);
    return true;
}

// A request can be undone for an hour, unless it is a reset.
std::optional<request_id> model::undoable_request() const
{
    if (!last_request)
        return std::nullopt;
    const auto& last = requests[*last_request];
    const bool is_undoable = last.kind != action::reset && !last.is_undone && now < last.made_at + 1h;
    return is_undoable ? last_request : std::nullopt;
}

} // namespace coursegate::histories
