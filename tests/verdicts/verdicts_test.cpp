// A course and a student are changed step by step at random: passes, purchases, leaving and coming back, rules, whom
// the course is for, videos, moves from a group to a single subscription, structure, the course's and the student's
// end of access moved both ways. After each step boomstream-grant's decision, the student's page and the preview of a
// rule have to agree on every lesson; and whenever Boomstream has caught up, exactly the lessons shown as unlocked
// must play there.
//
// GET /v1/access-explanation returns stage_of() of the verdict that evaluate_access() gives. for_each_lesson() calls the same two
// functions for the pages, so shown_as_unlocked() stands for both. tests/histories adds the database, faults and
// the sandbox's player.
#include "coursegate/courses/student_snapshot.hpp"
#include "domain/catalog/rule_impact.hpp"
#include "domain/grant_enums.hpp"
#include "in_memory_boomstream.hpp"

#include <catch2/catch.hpp>
#include <rapidcheck.h>

#include <algorithm>
#include <map>
#include <set>

using namespace coursegate;

namespace {

using lesson_ids = std::set<std::int64_t>;

const auto start = *base::parse_iso8601("2026-03-01T12:00:00Z");
constexpr std::int64_t lessons = 5;
constexpr std::chrono::hours day{24};

template <class T>
T pick_random(std::initializer_list<T> all)
{
    return *rc::gen::elementOf(std::vector<T>(all));
}

// One subscription per lesson, so that access at Boomstream maps to single lessons.
std::string subscription_of_lesson(std::int64_t id)
{
    return "SUB" + std::to_string(id);
}

std::string single_subscription_code(std::int64_t id)
{
    return "SINGLE" + std::to_string(id);
}

class random_school
{
public:
    random_school()
    {
        course_.id = 7;
        course_.state = courses::course_state::connected;
        trail_student_.user_id = base::new_uuid();
        for (std::int64_t id = 1; id <= lessons; ++id) {
            courses::lesson lesson;
            lesson.id = id;
            lesson.module_id = id <= 2 ? 10 : 20;
            lesson.gradable_steps = *rc::gen::inRange(0, 3);
            structure_.push_back(lesson);
            if (*rc::gen::inRange(0, 4) != 0)
                attach_video(id);
        }
    }

    void apply_random_change()
    {
        now_ += std::chrono::seconds(1);
        const auto id = *rc::gen::inRange<std::int64_t>(1, lessons + 1);
        auto& lesson = structure_[static_cast<std::size_t>(id - 1)];
        switch (*rc::gen::inRange(0, 32)) {
        case 0:
            trail_student_.stepik_user_id = 900;
            break;
        case 1:
            trail_student_.has_code = true;
            break;
        case 2:
        case 3:
            if (!progress_.enrolled)
                progress_.enrolled = boomstream_grant::enrollment{.joined_at = now_, .seen_at = now_};
            break;
        case 4:
        case 5:
        case 6:
            if (progress_.enrolled && !progress_.enrolled->has_left)
                progress_.passed[id].seen_at = now_;
            break;
        case 7:
        case 8:
            now_ += day;
            break;
        case 9:
            attach_video(id);
            break;
        case 10:
            course_.state = pick_random<courses::course_state>(
                {courses::course_state::connected, courses::course_state::paused});
            break;
        case 11:
            lesson.is_removed = !lesson.is_removed;
            break;
        case 12:
            add_manual_request(id);
            break;
        case 13: // a refund, and a change of mind
            if (progress_.enrolled)
                progress_.enrolled->has_left = !progress_.enrolled->has_left;
            break;
        case 14:
            if (progress_.enrolled)
                progress_.enrolled->is_teacher = !progress_.enrolled->is_teacher;
            break;
        case 15:
        case 16:
            course_.access_until = random_expiry();
            break;
        case 17:
        case 18:
            simulate_purchase(id);
            break;
        case 19:
            progress_.entitlements.clear();
            break;
        case 20: // for those who joined long ago, lately, or never
        case 21:
            course_.reserved = courses::reservation{now_ - day * *rc::gen::inRange(0, 4), "/shop"};
            if (*rc::gen::arbitrary<bool>())
                course_.reserved->free_lessons = {id};
            if (*rc::gen::inRange(0, 3) == 0)
                course_.reserved.reset();
            break;
        case 22:
        case 23:
        case 24:
            move_to_single(id);
            break;
        case 25:
        case 26:
        case 27:
            progress_.own_end = random_expiry();
            break;
        case 28:
        case 29:
            lesson.own_date = random_expiry();
            break;
        default:
            change_rules_randomly(id);
        }
        run_grant_worker(*rc::gen::inRange(0, 3) != 0);
    }

    void check_consistency()
    {
        const auto decided = unlocked_by_decision();
        RC_ASSERT(shown_as_not_locked() == decided);
        RC_ASSERT(unlocked_in_preview() == decided);
        check_purchased_access();
        check_student_expiry();
        if (!has_caught_up_)
            return;
        lesson_ids open_at_boomstream;
        for (std::int64_t id = 1; id <= lessons; ++id)
            for (const auto& subscription : {subscription_of_lesson(id), single_subscription_code(id)})
                if (const auto until = boomstream_.buyers.find(subscription);
                    until != boomstream_.buyers.end() && until->second > now_)
                    open_at_boomstream.insert(id);
        RC_ASSERT(shown_as_unlocked() == open_at_boomstream);
        // Boomstream expires access itself, on the date shown to the student.
        visible_lessons_matching([&](const courses::visible_lesson& lesson) {
            if (lesson.state == courses::display_state::open)
                RC_ASSERT(boomstream_.buyers.at(*subscription_of(lesson.trail, lesson.trail.media.at(0))) ==
                          lesson.trail.course.access_until.value_or(boomstream_grant::no_expiry_date()));
            return false;
        });
    }

private:
    std::optional<base::time_point> random_expiry() const
    {
        if (*rc::gen::inRange(0, 3) == 0)
            return std::nullopt;
        return now_ + day * *rc::gen::inRange(-1, 4);
    }

    // The student's own expiry replaces the course's. It locks no lesson that an entitlement covers before both have passed.
    void check_student_expiry() const
    {
        const auto terms = unlock_conditions_of(structure_, rules_, media_);
        auto status = student_status_of(trail_student_, student_course_state());
        const auto with_end = evaluate_access(course_, terms, status, now_);
        status.own_end.reset();
        auto endless = course_;
        endless.access_until.reset();
        const auto without = evaluate_access(endless, terms, status, now_);
        for (std::size_t i = 0; i < terms.size(); ++i) {
            const bool is_covered =
                std::ranges::any_of(status.entitlements, [&](const courses::entitlement& entitlement) {
                    return entitlement.is_active_at(now_) &&
                           (entitlement.lesson_id == 0 || entitlement.lesson_id == terms[i].lesson_id);
                });
            const bool closes = progress_.own_end
                                    ? *progress_.own_end <= now_ && (!is_covered || course_.has_ended(now_))
                                    : course_.has_ended(now_);
            RC_ASSERT(with_end[i].open == (without[i].open && !closes));
            if (course_.access_until)
                RC_ASSERT(with_end[i].ends_at.value() <= *std::max(course_.access_until, progress_.own_end));
        }
    }

    // A purchase unlocks what the product page promises, and nothing else.
    void check_purchased_access() const
    {
        const auto terms = unlock_conditions_of(structure_, rules_, media_);
        auto buyer = student_status_of(trail_student_, student_course_state());
        buyer.has_code = true;
        buyer.own_end.reset(); // check_student_expiry() has that
        const auto bought = evaluate_access(course_, terms, buyer, now_);
        auto without_purchase = buyer;
        without_purchase.entitlements.clear();
        auto for_everybody = course_;
        for_everybody.reserved.reset();
        const auto by_rules = evaluate_access(for_everybody, terms, without_purchase, now_);
        const auto unbought = evaluate_access(course_, terms, without_purchase, now_);
        for (std::size_t i = 0; i < terms.size(); ++i) {
            const auto has_entitlement = [&](bool follows_unlock_rules) {
                return std::ranges::any_of(buyer.entitlements, [&](const courses::entitlement& entitlement) {
                    return entitlement.follows_unlock_rules == follows_unlock_rules &&
                           entitlement.is_active_at(now_) &&
                           (entitlement.lesson_id == 0 || entitlement.lesson_id == terms[i].lesson_id);
                });
            };
            const auto& lesson_facts = buyer.lessons[i];
            if (terms[i].is_removed || lesson_facts.manual == courses::manual_override::locked ||
                course_.has_ended(now_))
                continue;
            if (has_entitlement(/*follows_unlock_rules=*/false))
                RC_ASSERT(bought[i].basis.has_value());
            else if (has_entitlement(/*follows_unlock_rules=*/true) &&
                     by_rules[i].basis == courses::reason::passed)
                RC_ASSERT(bought[i].basis.has_value());
            else if (!has_entitlement(/*follows_unlock_rules=*/true) &&
                     std::ranges::all_of(lesson_facts.unlocks, &courses::unlock::is_permanent) &&
                     bought[i].basis)
                RC_ASSERT(unbought[i].basis.has_value());
        }
    }

    void attach_video(std::int64_t id)
    {
        if (settings_.media.contains(id))
            return;
        courses::media_part part;
        part.lesson_id = id;
        part.boom_media = "MEDIA00" + std::to_string(id);
        part.subscription_code = subscription_of_lesson(id);
        media_.push_back(part);
        settings_.media[id].push_back(part);
    }

    void move_to_single(std::int64_t id)
    {
        for (auto& part : media_)
            if (part.lesson_id == id) {
                part.subscription_code = single_subscription_code(id);
                settings_.types[*part.subscription_code] = boomstream_grant::subscription_type::single;
                settings_.media[id] = {part};
            }
    }

    void add_manual_request(std::int64_t id)
    {
        using enum courses::manual_request_kind;
        progress_.history.requests.push_back({.request_id = base::new_uuid(),
            .lesson_id = id,
            .kind = pick_random({grant, revoke, reset}),
            .requested_at = now_});
    }

    // A product: the lesson, its module or the whole course; all at once or by passing; from now or from tomorrow;
    // forever or for some days.
    void simulate_purchase(std::int64_t id)
    {
        courses::entitlement entitlement;
        entitlement.lesson_id = *rc::gen::inRange(0, 3) == 0 ? 0 : id;
        entitlement.since = now_ + day * *rc::gen::inRange(0, 2);
        if (*rc::gen::arbitrary<bool>())
            entitlement.until = entitlement.since + day * *rc::gen::inRange(1, 4);
        entitlement.slice = pick_random<std::string>({"shop", "guest-list"});
        entitlement.follows_unlock_rules = *rc::gen::arbitrary<bool>();
        if (entitlement.lesson_id == 0 || *rc::gen::arbitrary<bool>()) {
            progress_.entitlements.push_back(std::move(entitlement));
            return;
        }
        for (const auto& l : structure_)
            if (l.module_id == structure_[static_cast<std::size_t>(id - 1)].module_id) {
                entitlement.lesson_id = l.id;
                progress_.entitlements.push_back(entitlement);
            }
    }

    void change_rules_randomly(std::int64_t id)
    {
        courses::access_rule rule;
        using courses::rule_scope;
        rule.scope = pick_random({rule_scope::course, rule_scope::module, rule_scope::lesson});
        rule.scope_id = rule.scope == rule_scope::course   ? 7
                        : rule.scope == rule_scope::module ? 10 * (1 + id % 2)
                                                           : id;
        rule.rule = pick_random<courses::rule_kind>({courses::rule_kind::on_pass, courses::rule_kind::always,
            courses::rule_kind::on_enrollment, courses::rule_kind::with_previous,
            courses::rule_kind::after_days, courses::rule_kind::manual});
        if (rule.rule == courses::rule_kind::after_days)
            rule.days = *rc::gen::inRange(0, 4);
        const auto new_rule = *rc::gen::inRange(0, 4) == 0 ? std::nullopt : std::optional(rule);
        rules_ = web_gateway::replace_rule(std::move(rules_), rule.scope, rule.scope_id, new_rule);
    }

    void run_grant_worker(bool until_nothing_is_due)
    {
        static_cast<courses::course&>(settings_) = course_;
        settings_.conditions = unlock_conditions_of(structure_, rules_, media_);
        auto& student = boomstream_.student;
        student.account.user_id = *trail_student_.user_id;
        student.account.stepik_user_id = trail_student_.stepik_user_id;
        student.account.has_code = trail_student_.has_code;
        student.account.boom_code_version = trail_student_.has_code ? 1 : 0;
        student.progress[course_.id] = progress_;
        boomstream_.run_worker(settings_, now_, until_nothing_is_due);
        progress_.history = boomstream_.history();
        has_caught_up_ = until_nothing_is_due;
    }

    lesson_ids unlocked_by_decision() const
    {
        lesson_ids out;
        for (const auto& [lesson, published] : boomstream_.student.verdicts)
            if (published.open)
                out.insert(lesson.lesson_id);
        return out;
    }

    // What the views say of the student.
    courses::student_course student_course_state() const
    {
        courses::student_course out;
        out.course = course_;
        if (progress_.enrolled) {
            auto& enrollment = out.enrollment.emplace();
            enrollment.joined_at = progress_.enrolled->joined_at;
            enrollment.is_teacher = progress_.enrolled->is_teacher;
            if (progress_.enrolled->has_left)
                enrollment.left_at = now_;
        }
        out.entitlements = progress_.entitlements;
        out.own_end = progress_.own_end;
        out.reading.emplace();
        const auto syllabus = std::make_shared<courses::syllabus>();
        for (const auto& lesson : structure_) {
            syllabus->lessons.push_back({lesson, rule_for(lesson, rules_)});
            for (const auto& m : media_)
                if (m.lesson_id == lesson.id)
                    syllabus->lessons.back().media.push_back(m);
            auto& lesson_facts = out.lessons.emplace_back();
            if (progress_.passed.contains(lesson.id))
                lesson_facts.progress.emplace().passed = true;
            for (const auto& [key, held] : boomstream_.student.grants)
                if (held.lesson_id == lesson.id) {
                    auto& grant = lesson_facts.grants.emplace_back();
                    grant.subscription_code = held.subscription_code;
                    grant.state = held.state;
                    grant.has_group_code = held.plays_scope(boomstream_grant::whole_group);
                    grant.videos = grant.has_group_code ? held.videos : held.playable_scopes;
                    grant.is_revoked = held.revoked_by.has_value();
                }
        }
        syllabus->terms = unlock_conditions_of(structure_, rules_, media_);
        out.syllabus = syllabus;
        out.held = courses::replay_unlocks(progress_.history, {});
        return out;
    }

    template <class Fits>
    lesson_ids visible_lessons_matching(Fits fits) const
    {
        lesson_ids out;
        courses::student_snapshot view;
        view.student = trail_student_;
        view.now = now_;
        const auto course = student_course_state();
        for_each_lesson(view, course, [&](const courses::visible_lesson& lesson) {
            if (fits(lesson))
                out.insert(lesson.trail.lesson.id);
        });
        return out;
    }
    lesson_ids shown_as_not_locked() const
    {
        return visible_lessons_matching([](const courses::visible_lesson& lesson) {
            return lesson.state != courses::display_state::locked;
        });
    }
    lesson_ids shown_as_unlocked() const
    {
        return visible_lessons_matching([](const courses::visible_lesson& lesson) {
            const bool is_explained_as_unlocked = stage_of(lesson.trail) == courses::stage::open;
            RC_ASSERT(is_explained_as_unlocked == (lesson.state == courses::display_state::open));
            return is_explained_as_unlocked;
        });
    }

    // The preview of the current rules for an author who had locked everything.
    lesson_ids unlocked_in_preview() const
    {
        const auto closed = unlock_conditions_of(
            structure_, {{courses::rule_scope::course, 7, courses::rule_kind::manual, {}}}, media_);
        const auto open = unlock_conditions_of(structure_, rules_, media_);
        const auto status = student_status_of(trail_student_, student_course_state());
        const auto gains = web_gateway::newly_unlocked_lessons(course_, closed, open, status, now_);
        lesson_ids out(gains.begin(), gains.end());
        const auto before = evaluate_access(course_, closed, status, now_); // stays open under any rule
        for (std::size_t i = 0; i < before.size(); ++i)
            if (before[i].open)
                out.insert(closed[i].lesson_id);
        return out;
    }

    base::time_point now_ = start;
    courses::course course_;
    std::vector<courses::lesson> structure_;
    std::vector<courses::media_part> media_;
    std::vector<courses::access_rule> rules_;
    courses::trail_student trail_student_;
    boomstream_grant::course_settings settings_;
    boomstream_grant::course_progress progress_;
    verdicts::in_memory_boomstream boomstream_;
    bool has_caught_up_ = false;
};

} // namespace

TEST_CASE("grant decisions, pages, rule previews and Boomstream agree on every lesson")
{
    CHECK(rc::check([] {
        random_school school;
        const auto steps = *rc::gen::inRange(1, 40);
        for (int i = 0; i < steps; ++i) {
            school.apply_random_change();
            school.check_consistency();
        }
    }));
}
