// Computes the desired grants of one student in one course.
//
// Whether a lesson may be unlocked is decided in libs/courses (verdict.hpp). Here a verdict becomes desired grants,
// one per subscription, each with a cause, timestamps and a priority. The function is pure, and events only trigger
// another call, so a lost, duplicated or late event costs time and never correctness.
#pragma once

#include "coursegate/courses/unlock_history.hpp"
#include "domain/grant_coverage.hpp"
#include "domain/grant_enums.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::boomstream_grant {

// The source of an entitlement that only tests whether videos unlock. Its grants have this as `entitled_by`.
inline constexpr const char* canary_source = "canary";

using courses::access_action;
using courses::reason;

// --- Input ---

// Which of a course's API keys has seen a subscription (storage/courses/seen_subscriptions.hpp).
enum class sighting
{
    none,
    former_key, // Boomstream has not answered the new key yet
    current_key,
};

// Course configuration from the author and from Stepik. The same for all its students.
struct course_settings : courses::course
{
    base::time_point ends_at{}; // access_until, or no_expiry_date()
    std::vector<courses::unlock_conditions> terms;
    std::map<std::int64_t, std::vector<courses::media_part>> media; // by lesson, in order of parts
    std::vector<courses::video_move> moves;
    // Set while its API key is rejected or removed: the last time at which the key may still have worked.
    std::optional<base::time_point> key_dead_since;
    // When we first saw a video of this subscription attached to this lesson. No entry: the video is new.
    std::map<std::pair<std::int64_t, std::string>, base::time_point> media_first_seen;
    std::map<std::string, subscription_type> types; // by subscription, as the catalog stores them
    std::map<std::string, sighting> sightings;      // by subscription

    subscription_type subscription_type_of(const std::string& subscription) const
    {
        const auto found = types.find(subscription);
        return found == types.end() ? subscription_type::group : found->second;
    }

    std::vector<std::string> videos_of(std::int64_t lesson_id) const
    {
        std::vector<std::string> out;
        if (const auto parts = media.find(lesson_id); parts != media.end())
            for (const auto& part : parts->second)
                out.push_back(part.boom_media);
        return out;
    }
};

struct account
{
    base::uuid user_id{};
    std::optional<std::int64_t> stepik_user_id;
    bool has_code = false;     // may have codes at Boomstream; false: the account was deleted
    int boom_code_version = 0; // raised to replace all of the student's codes
    base::time_point since{};  // created, or linked to Stepik where that came later
};

struct pass
{
    std::optional<base::time_point> after;  // last sync without the pass
    std::optional<base::time_point> before; // first sync with the pass
    base::time_point seen_at{};             // when the sync ran
    bool backfill = false;                  // found by the course's first sweep
};

struct enrollment
{
    base::time_point joined_at{}; // as Stepik says, or when we first saw the student
    base::time_point seen_at{};
    bool first_sweep = false;
    bool has_left = false; // has left the course since
    bool teaches = false;  // staff of the course on Stepik
};

// A student's enrollment, passes and entitlements in one course.
struct progress
{
    std::optional<enrollment> enrolled;
    std::map<std::int64_t, pass> passed; // by lesson
    std::vector<courses::entitlement> entitlements;
    std::optional<base::time_point> own_end{};   // as in courses::student_facts
    std::optional<base::time_point> closed_at{}; // staff have closed the course for this student
    std::map<std::int64_t, base::time_point> in_review_since{}; // by lesson; see courses::lesson_status
    courses::unlock_history history{};
};

// What a student has in one course already.
struct existing_access
{
    courses::held_lessons held{};
    std::set<std::int64_t> granted{};   // the lessons with a grant
    std::set<std::int64_t> confirmed{}; // those with a confirmed one that is not closing
};

// --- Output ---

// One subscription through which the lesson should be unlocked.
struct desired_grant
{
    std::string subscription;
    std::string boom_media; // the lesson's first part in this subscription
    coverage covers;        // without playable_scopes
    cause grant_cause = cause::on_pass;
    std::string entitled_by; // the entitling slice; empty: no slice can end the grant
    call_priority priority = call_priority::fresh;
};

struct lesson_decision
{
    std::int64_t lesson_id = 0;
    bool open = false; // should be unlocked, and nothing is missing for it
    courses::reason reason = courses::reason::not_passed;
    access_action action = access_action::revoke;
    std::vector<courses::unlock> earned;       // as in the verdict
    std::string detail;                        // a message
    std::optional<courses::reason> lacks;      // what is missing for a lesson that should be unlocked
    std::vector<desired_grant> desired;        // none while a prerequisite is missing
    cause grant_cause = cause::on_pass;        // set even while a prerequisite is missing
    std::string entitled_by;                   // as in `desired`
    std::optional<pass> clocks;                // of the pass that unlocked it
    std::optional<base::time_point> opens_at;  // too_early, scheduled: when to recheck
    bool has_lost_access = false;              // an entitlement had unlocked it, and has ended
    std::optional<base::time_point> ends_at{}; // the access expiry for this student
};

// `who` is nullptr for a student without an account.
// Decisions come in course order; lessons that appear only in media, grants or the history follow, by
// id.
std::vector<lesson_decision> decide_lesson_access(const course_settings& course, const account* who,
    const progress& done, const existing_access& existing, base::time_point now);

} // namespace coursegate::boomstream_grant
