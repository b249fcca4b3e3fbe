#include "known_faults.hpp"

#include <algorithm>
#include <regex>

namespace coursegate::histories {

namespace {

// Whether this holds for the remaining account just before one of the merges.
bool holds_before_merge(const history& steps, bool (*condition)(const model&, account_id))
{
    model school;
    for (const auto& next : steps) {
        if (next.what == action::merge_into && condition(school, school.named[next.account]))
            return true;
        school.apply(next);
    }
    return false;
}

bool has_lock(const model& school, account_id account)
{
    return std::ranges::any_of(school.requests, [&](const request& decision) {
        return decision.account == account && decision.what == action::lock;
    });
}

bool has_purchase(const model& school, account_id account)
{
    return !school.accounts[account].purchases.empty();
}

bool has_had_decided_lesson(const model& school, account_id account)
{
    return std::ranges::any_of(school.unlocks, [&](const unlock& reason) {
        return reason.account == account &&
               std::ranges::count(school.requests, reason.lesson, &request::lesson) > 0;
    });
}

} // namespace

const std::vector<known_fault> known_faults{
    {"new-account-loses-moved-video",
        "A video that has moved to another lesson does not follow the Stepik ID.",
        "solve A1; move_video A1 A3; link_to_new_account", symptom::earned_video_missing,
        {" move_video .* link_"}},
    {"new-account-gets-todays-rules",
        "A new account gets only what the rules unlock today, and not all that its Stepik ID had.",
        "solve A1; set_rule A1 manual; link_to_new_account", symptom::earned_video_missing,
        {" link_",
            R"( (set_rule|set_date|leave|unlink_stepik|reserve) | (lock|reset) \w+ (\w+) .*=> \w+ in (?!\3))"}},
    {"lifted-lock-returns",
        "A lock that was reset in an account outside the course is still copied to the next account.",
        "lock ann B1; reset ann B1; merge_into other; solve B1", symptom::earned_video_missing,
        {R"( lock (\w+ \w+) .*reset \1 .*(merge_into|link_))"}},
    {"new-account-skips-pause-or-date",
        "A pause or a date is lifted for a new account even for a lesson that its Stepik ID did not have.",
        "set_rule A1 always; pause A; link_to_new_account", symptom::unearned_video_shown,
        {" link_", " (pause|set_date) "}},
    {"former-account-keeps-video",
        "A former account keeps what its Stepik ID had earned if a manual decision about the lesson is undone later.",
        "solve B1; lock ann B1; link_to_new_account; undo", symptom::unearned_video_shown,
        {" (un)?lock .* link_.* undo "}},
    {"waiting-lock-is-not-inherited",
        "A new account does not inherit a lock that the daemon has not seen yet.",
        "solve A1; stop_daemon; lock ann A1; link_to_new_account; start_daemon",
        symptom::unearned_video_shown, {" stop_daemon .*lock .* link_"}},
    {"merge-misses-waiting-unlock", "A merge loses access that the daemon has not recorded yet.",
        "stop_daemon; unlock other A1; merge_into ann; start_daemon", symptom::earned_video_missing,
        {" stop_daemon .*(unlock|merge_into|link_\\w+) .*merge_into "}},
    {"merge-lifts-lock", "A merge lifts a lock of the remaining account if the other account has the lesson.",
        "solve A1; lock other A1; merge_into other", symptom::unearned_video_shown, {" lock .* merge_into "},
        has_lock},
    {"merge-drops-later-lock",
        "A merge drops a lock of the emptied account if the remaining account has had the lesson.",
        "solve A1; lock other A1; merge_into ann", symptom::unearned_video_shown, {" lock .* merge_into "},
        has_had_decided_lesson},
    {"merge-keeps-earlier-lock",
        "A merge keeps a lock although staff have reset or unlocked the lesson later in the other account.",
        "solve A1; lock ann A1; reset other A1; merge_into ann", symptom::earned_video_missing,
        {" lock .* (reset|unlock) .* merge_into "}},
    {"merge-keeps-only-purchase",
        "A merge drops a permanent unlock if the remaining account has bought the lesson, so it ends with the purchase.",
        "unlock ann A4; buy_course other A for_good; merge_into other; refund other",
        symptom::earned_video_missing, {" merge_into .* (refund|wait_a_day) "}, has_purchase},
    {"unseen-move-is-not-followed",
        "Access does not follow a video through a lesson while the daemon is down.",
        "solve A4; move_video A4 A3; stop_daemon; move_video A2 A4; move_video A4 A2; start_daemon",
        symptom::earned_video_missing, {" stop_daemon .*move_video "}},
    {"purchase-follows-earlier-move",
        "The purchase of a lesson prolongs access to a video that had left it before.",
        "move_video A2 A3; buy_lesson ann A2 for_good; buy_lesson ann A3 for_a_day; wait_a_day",
        symptom::unearned_video_shown, {" move_video .* buy_lesson "}},
    {"merge-outlasts-undo", "A manual decision is copied by a merge, so Undo no longer takes it back.",
        "unlock other A1; merge_into ann; undo", symptom::unearned_video_shown, {" merge_into .* undo "}},
    {"next-lesson-outlasts-undo",
        "Undoing a manual unlock leaves the lesson unlocked that had followed it, whose grant does not name its cause.",
        "unlock ann A1; undo", symptom::unearned_video_shown,
        {R"( unlock \w+ (\w+) .*undo .*=> \w+ in (?!\1))"}},
    {"undo-in-pause-does-not-restore",
        "Undoing a lock in a paused course does not bring back a lesson that staff had unlocked before.",
        "unlock ann A4; lock ann A4; pause A; undo", symptom::earned_video_missing,
        {" unlock .* lock .* undo ", " pause "}},
    {"undo-in-closure-does-not-restore",
        "Undoing a lock while the course is closed does not bring back a lesson that only stayed unlocked.",
        "solve A4; close_course ann A; lock ann A4; set_date A4 next_month; undo; reopen_course ann A",
        symptom::earned_video_missing, {" lock .* undo ", " close_course "}},
    {"merge-drops-manual-unlock",
        "A merge drops a manual unlock if the remaining account has the lesson, so it leaves with the Stepik ID.",
        "solve A1; unlock other A1; merge_into ann; link_stepik other", symptom::earned_video_missing,
        {" unlock .* merge_into .*link_"}},
    {"merge-outlasts-undone-lock", "A lock is copied by a merge, so Undo no longer lifts it.",
        "solve B1; lock ann B1; merge_into other; undo", symptom::earned_video_missing,
        {" lock .* merge_into .*undo "}},
    {"merge-misses-waiting-lock", "A merge loses a lock that the daemon has not seen yet.",
        "stop_daemon; lock other B2; merge_into ann; solve B2; start_daemon", symptom::unearned_video_shown,
        {" stop_daemon (.* )?lock .* merge_into "}},
    {"emptied-account-keeps-code",
        "An account is emptied by locks, so undoing an earlier lock gives it a working code again.",
        "solve B1; lock ann B1; erase ann; undo", symptom::stray_code_works,
        {" lock .* (merge_into|erase) .*undo "}},
    {"link-keeps-earlier-end",
        "An account that gets the Stepik ID keeps its own end date, while a merge keeps the later one.",
        "solve A1; end_access ann A yesterday; link_to_new_account; end_access ann A tomorrow; link_stepik other",
        symptom::earned_video_missing, {" end_access .* end_access .* link_stepik "}},
    {"former-account-loses-own-unlock",
        "A former account loses what it had unlocked without the Stepik ID, because its grant does not say so.",
        "solve A1; set_rule A1 always; set_rule A1 manual; break_boomstream late_response additions; link_to_new_account",
        symptom::video_interrupted, {" (unlock|always) .*link_"}},
    {"moved-purchase-ends-early",
        "A student's own end date cuts a bought video short once it has moved to another lesson.",
        "buy_lesson other A4 for_good; end_access other A tomorrow; move_video A4 A3; wait_a_day",
        symptom::earned_video_missing, {" buy_lesson .* move_video ", " end_access "}},
    {"moved-purchase-is-interrupted", "The same, during an outage.",
        "buy_lesson other A4 for_good; end_access other A tomorrow; move_video A4 A3;"
        "break_boomstream lost_response additions; wait_a_day",
        symptom::video_interrupted, {" buy_lesson .* move_video ", " end_access "}},
    {"new-subscription-keeps-only-purchase",
        "A change of subscription copies a bought lesson without its permanent unlock, so it ends with the purchase.",
        "solve A1; unlink_stepik; buy_lesson ann A1 for_good; set_subscription A G1; refund ann",
        symptom::earned_video_missing, {" buy_.* set_(video_)?subscription .* (refund|wait_a_day) "}},
    {"pages-miss-waiting-unlock",
        "Pages read a manual unlock from the daemon's copy, so while it is down a refund hides the lesson.",
        "buy_course other A for_good; stop_daemon; unlock other A4; refund other", symptom::video_interrupted,
        {" stop_daemon (.* )?unlock .* (refund|wait_a_day) "}},
};

const known_fault* classify(const playback& shrunk)
{
    auto line = " " + format_history(shrunk.steps) + "=> " + shrunk.failure->detail;
    std::ranges::replace(line, '\n', ' ');
    const auto matches = [&](const std::string& pattern) {
        return std::regex_search(line, std::regex(pattern));
    };
    for (const auto& fault : known_faults)
        if (fault.what == shrunk.failure->what && std::ranges::all_of(fault.patterns, matches) &&
            (!fault.remaining_account || holds_before_merge(shrunk.steps, fault.remaining_account)))
            return &fault;
    return nullptr;
}

} // namespace coursegate::histories
