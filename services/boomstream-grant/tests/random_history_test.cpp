// Random histories: whatever order events arrive in, however often, whatever Boomstream does, the final state is the
// same.
//
// The model below is the whole daemon in memory: the plan of domain/plan/plan_student.hpp carried out on vectors instead of
// tables, and a provider that fails in every way. Facts change one by one, each publishes its event, and events are
// delivered duplicated and shuffled between the steps of the workers. At the end everything is delivered and the
// workers run until nothing is due.
#include "course_builder.hpp"
#include "domain/retry_backoff.hpp"
#include "stored_unlocks.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <random>
#include <set>
#include <tuple>
#include <utility>

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace std::chrono_literals;

namespace {

constexpr std::int64_t course_id = 7;

struct model_buyer : buyer
{
    // Its call has no response, and may take effect until then.
    std::optional<base::time_point> unknown_until{};
};

struct person
{
    bool exists = false;
    student_account account;
    course_progress progress;
    grant_map grants;
    std::vector<model_buyer> buyers;
    std::vector<pending_request> requests; // delivered, and without a response
    std::set<base::uuid> delivered;
    std::set<base::uuid> issued; // the grants whose last event is grant_issued
    std::map<lesson_key, published_verdict> verdicts;
    std::optional<base::time_point> recheck_at;
};

class history
{
public:
    explicit history(std::uint64_t seed) : random_(seed)
    {
        now_ = base::parse_iso8601("2026-03-01T12:00:00Z").value();
        for (int i = 1; i <= 6; ++i) // 1: theory first, 6: theory after 5
            course_.add_lesson(i, i <= 3 ? 1 : 2, i == 1 || i == 6 ? 0 : 2);
        course_.add_rule(courses::rule_scope::lesson, 4, courses::rule_kind::manual);
        if (random_below(2) == 0) // for buyers only, some time soon
            course_.reserved = courses::reservation{now_ + std::chrono::minutes(random_below(5)), "/shop"};
        people_.resize(1 + random_below(3));
        for (std::size_t i = 0; i < people_.size(); ++i)
            people_[i].account.user_id = base::new_uuid();
    }

    void run_random_steps(int steps)
    {
        for (int i = 0; i < steps; ++i) {
            advance_time(std::chrono::seconds(1 + random_below(20)));
            switch (random_below(5)) {
            case 0:
                apply_random_change();
                break;
            case 1:
                deliver_random_events(random_below(3) != 0);
                break;
            default:
                random_worker_step(/*with_faults=*/true);
            }
        }
        while (!events_.empty())
            deliver_random_events(/*keep_some=*/false);
        for (int i = 0; i < 2000 && !is_idle(); ++i) {
            advance_time(15s);
            random_worker_step(/*with_faults=*/false);
        }
    }

    void check_final_state()
    {
        REQUIRE(is_idle());
        std::map<std::tuple<std::size_t, std::string, int>, int> unmatched_buyers = provider_;
        for (std::size_t person_index = 0; person_index < people_.size(); ++person_index) {
            auto& student = people_[person_index];
            if (!student.exists) {
                CHECK(student.grants.empty());
                continue;
            }
            // What should be unlocked, from the facts alone, as if all of it had been known from the start.
            student_record without_history{
                .account = student.account, .progress = {{course_id, student.progress}}};
            without_history.progress[course_id].history.unlocks.clear();
            std::set<std::pair<std::int64_t, std::string>> open, confirmed;
            for (const auto& row : plan_of(without_history).grants.saved)
                open.emplace(row.lesson_id, row.subscription_code);
            std::set<std::string> subscriptions;
            for (const auto& [key, row] : student.grants) {
                CAPTURE(row.lesson_id, row.subscription_code, base::name_of(row.state));
                CHECK((row.state == grant_state::confirmed || row.state == grant_state::revoked));
                CHECK_FALSE(row.closing);
                CHECK(student.issued.contains(row.grant_id) == (row.state == grant_state::confirmed));
                if (row.state == grant_state::confirmed) {
                    CHECK(confirmed.emplace(row.lesson_id, row.subscription_code).second);
                    subscriptions.insert(row.subscription_code);
                }
            }
            CHECK(confirmed == open);
            // Exactly one buyer per subscription, with the current code.
            for (const auto& code : subscriptions) {
                const auto it =
                    unmatched_buyers.find({person_index, code, student.account.boom_code_version});
                REQUIRE(it != unmatched_buyers.end());
                CHECK(it->second == 1);
                unmatched_buyers.erase(it);
            }
            // A request without an outcome is one that waits for a missing prerequisite (a video).
            for (const auto& pending : student.requests) {
                const auto& request = *std::ranges::find(student.progress.history.requests,
                    pending.request_id, &courses::manual_request::request_id);
                CHECK(request.kind == courses::manual_request_kind::grant);
                CHECK(
                    std::ranges::none_of(open, [&](const auto& l) { return l.first == request.lesson_id; }));
            }
        }
        CHECK(unmatched_buyers.empty()); // nothing extra at the provider
    }

private:
    int random_below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
    person& random_person()
    {
        return people_[static_cast<std::size_t>(random_below(static_cast<int>(people_.size())))];
    }

    // --- Facts and the events they publish ---

    struct event
    {
        std::size_t person = 0; // or everybody
        bool everybody = false;
        std::optional<base::uuid> request_id;
    };

    void publish(event change)
    {
        events_.push_back(change);
        if (random_below(2) == 0)
            events_.push_back(change); // every event may come twice
    }

    void apply_random_change()
    {
        const auto person_index = static_cast<std::size_t>(random_below(static_cast<int>(people_.size())));
        auto& student = people_[person_index];
        event change;
        change.person = person_index;
        switch (random_below(12)) {
        case 0: // an account
            student.exists = true;
            student.account.linked_at = now_;
            return publish(change);
        case 1: // is linked
            if (!student.exists)
                return;
            student.account.stepik_user_id = 100 + static_cast<std::int64_t>(person_index);
            student.account.linked_at = now_;
            return publish(change);
        case 2: // has a code, or another one
            if (!student.exists)
                return;
            student.account.has_code = true;
            ++student.account.boom_code_version;
            return publish(change);
        case 3: // enrols
            if (!student.progress.enrolled)
                student.progress.enrolled = enrollment{now_, now_, random_below(4) == 0};
            return publish(change);
        case 4:
        case 5: { // passes a lesson
            const std::int64_t lesson = 2 + random_below(4);
            if (student.progress.enrolled && !student.progress.passed.contains(lesson)) {
                pass new_pass;
                new_pass.seen_at = now_;
                new_pass.latest_at = now_;
                new_pass.in_first_sweep = student.progress.enrolled->in_first_sweep && random_below(2) == 0;
                student.progress.passed.emplace(lesson, new_pass);
            }
            return publish(change);
        }
        case 6: { // a video: lessons 2 and 3 share a subscription, 5 has two parts in two
            const std::int64_t lesson = 1 + random_below(6);
            if (course_.media.contains(lesson))
                return;
            const auto name = "MEDIA00" + std::to_string(lesson);
            course_.add_part(
                lesson, name, lesson == 2 || lesson == 3 ? "SHARED" : "SUB" + std::to_string(lesson));
            if (lesson == 5)
                course_.add_part(lesson, name, "SHARED");
            change.everybody = true;
            return publish(change);
        }
        case 11: { // an author moves a lesson to another subscription
            const auto found = course_.media.find(1 + random_below(6));
            if (found == course_.media.end())
                return;
            auto& moved = found->second.back().subscription_code;
            moved = moved == "SHARED" ? "SUB" + std::to_string(found->first) : "SHARED";
            change.everybody = true;
            return publish(change);
        }
        case 7: // the author unlocks what was kept closed
            if (!course_.rules.empty() && random_below(3) == 0)
                course_.rules.clear();
            change.everybody = true;
            return publish(change);
        case 8: { // a manual request, for a lesson that no other depends on
            if (!student.exists)
                return;
            change.request_id = base::new_uuid();
            student.progress.history.requests.push_back({.request_id = *change.request_id,
                .lesson_id = 2 + random_below(3),
                .kind = random_below(2) == 0 ? courses::manual_request_kind::grant
                                             : courses::manual_request_kind::revoke,
                .requested_at = now_});
            return publish(change);
        }
        case 9:
        case 10: { // buys a lesson or the course, maybe for a while, or gets a refund
            auto& all = student.progress.entitlements;
            if (!all.empty() && random_below(2) == 0) {
                all.erase(all.begin() + random_below(static_cast<int>(all.size())));
                return publish(change);
            }
            courses::entitlement bought;
            bought.lesson_id = random_below(7);
            bought.since = now_;
            if (random_below(3) == 0)
                bought.until = now_ + std::chrono::minutes(1 + random_below(20));
            bought.slice = random_below(2) == 0 ? "shop" : "guest-list";
            bought.follows_unlock_rules = course_.reserved.has_value();
            all.push_back(bought);
            return publish(change);
        }
        }
    }

    void deliver_random_events(bool keep_some)
    {
        for (int n = 1 + random_below(4); n > 0 && !events_.empty(); --n) {
            const auto i = static_cast<std::size_t>(random_below(static_cast<int>(events_.size())));
            const auto change = events_[i];
            if (!keep_some || random_below(4) != 0)
                events_.erase(events_.begin() + static_cast<std::ptrdiff_t>(i)); // else it comes again
            if (change.request_id && people_[change.person].delivered.insert(*change.request_id).second)
                people_[change.person].requests.push_back({*change.request_id, course_id});
            for (std::size_t p = 0; p < people_.size(); ++p)
                if (people_[p].exists && (change.everybody || p == change.person))
                    dirty_.insert(p);
        }
    }

    // --- Workers ---

    bool is_idle() const
    {
        if (!dirty_.empty() || !calls_in_flight_.empty() || !late_effects_.empty())
            return false;
        for (const auto& student : people_) {
            if (student.exists && student.recheck_at)
                return false;
            for (const auto& b : student.buyers)
                if (b.due_at || b.is_in_flight())
                    return false;
        }
        return true;
    }

    void random_worker_step(bool with_faults)
    {
        switch (random_below(4)) {
        case 0:
            if (!dirty_.empty()) {
                auto it = dirty_.begin();
                std::advance(it, random_below(static_cast<int>(dirty_.size())));
                const auto p = *it;
                dirty_.erase(it);
                reconcile_student(p);
            }
            break;
        case 1:
            claim_due_call();
            break;
        case 2:
            if (!calls_in_flight_.empty())
                finish_call(static_cast<std::size_t>(random_below(static_cast<int>(calls_in_flight_.size()))),
                    with_faults);
            break;
        case 3:
            retry_unknown_outcome_calls();
            break;
        }
    }

    plan plan_of(const student_record& student) const
    {
        return plan_student(student, {{course_id, course_.settings()}}, now_, base::new_uuid);
    }

    static student_record record_of(const person& owner, call_priority priority)
    {
        student_record student{.account = owner.account,
            .priority = priority,
            .progress = {{course_id, owner.progress}},
            .requests = owner.requests,
            .grants = owner.grants,
            .verdicts = owner.verdicts};
        for (const auto& stored : owner.buyers)
            add_buyer(student.buyers, stored);
        return student;
    }

    void reconcile_student(std::size_t person_index)
    {
        auto& student = people_[person_index];
        const auto priority = random_below(2) == 0 ? call_priority::fresh : call_priority::backfill;
        const auto first = plan_of(record_of(student, priority));
        apply_plan(student, first);

        // A second plan must be empty, unless the first one asked for an immediate recheck.
        if (first.recheck_at == now_ + 1s)
            return;
        const auto second = plan_of(record_of(student, priority));
        CHECK(second.unlocks.added.empty());
        CHECK(second.unlocks.withdrawn.empty());
        CHECK(second.grants.saved.empty());
        CHECK(second.grants.deleted.empty());
        CHECK(second.grants.events.empty());
        CHECK(second.buyers.added.empty());
        CHECK(second.buyers.closed.empty());
        CHECK(second.verdicts.empty());
    }

    static model_buyer& buyer_of(person& student, const base::uuid& id)
    {
        const auto found = std::ranges::find(student.buyers, id, &buyer::buyer_id);
        REQUIRE(found != student.buyers.end());
        return *found;
    }

    void apply_buyer_changes(person& student, const buyer_changes& changes) const
    {
        for (const auto& id : changes.dropped)
            std::erase_if(student.buyers, [&](const buyer& stored) { return stored.buyer_id == id; });
        for (const auto& id : changes.reopened) {
            auto& reopened = buyer_of(student, id);
            CHECK_FALSE(reopened.is_in_flight());
            reopened.state = buyer_state::live;
            reopened.due_at.reset();
        }
        for (const auto& [id, priority] : changes.closed) {
            buyer_of(student, id).state = buyer_state::closing;
            buyer_of(student, id).due_at = now_;
        }
        for (const auto& next_call : changes.rescheduled) {
            auto& waiting = buyer_of(student, next_call.buyer_id);
            waiting.boom_media = next_call.boom_media;
            waiting.priority = next_call.priority;
            if (next_call.is_due_now) {
                waiting.due_at = now_;
                waiting.failures = waiting.unsent_count = 0;
            }
        }
        for (const auto& added : changes.added)
            student.buyers.push_back({added.row});

        // A subscription has one live and one incoming buyer at most.
        std::set<std::pair<std::string, bool>> taken;
        for (const auto& stored : student.buyers)
            if (stored.state != buyer_state::closing)
                CHECK(taken.emplace(stored.subscription_code, stored.state == buyer_state::live).second);
    }

    void apply_plan(person& student, const plan& changes) const
    {
        apply_buyer_changes(student, changes.buyers);
        for (const auto& id : changes.grants.deleted)
            std::erase_if(student.grants, [&](const auto& entry) { return entry.second.grant_id == id; });
        for (const auto& row : changes.grants.saved) {
            auto& stored = student.grants.try_emplace(row.key(), row).first->second;
            CHECK(stored.grant_id == row.grant_id);
            stored = row;
        }
        CHECK(student.grants == changes.grants.after);
        for (const auto& event : changes.grants.events)
            if (event.row.state == grant_state::confirmed)
                CHECK(student.issued.insert(event.row.grant_id).second);
            else if (event.row.state == grant_state::revoked)
                student.issued.erase(event.row.grant_id);
        for (const auto& [lesson, verdict] : changes.verdicts)
            student.verdicts[lesson] = verdict;
        student.recheck_at = changes.recheck_at;
        store_unlocks(student.progress.history, changes);
        for (const auto& response : changes.responses)
            if (response.state != request_state::pending)
                std::erase_if(student.requests,
                    [&](const auto& open) { return open.request_id == response.request_id; });
    }

    static bool must_wait(const person& student, const buyer& due)
    {
        return std::ranges::any_of(student.buyers, [&](const buyer& other) {
            const bool would_delete_it = due.state == buyer_state::pending &&
                                         other.state == buyer_state::closing &&
                                         other.boom_code_version == due.boom_code_version;
            return other.subscription_code == due.subscription_code &&
                   (other.is_in_flight() || would_delete_it);
        });
    }

    void claim_due_call()
    {
        for (std::size_t person_index = 0; person_index < people_.size(); ++person_index)
            for (auto& due : people_[person_index].buyers) {
                if (!due.due_at || *due.due_at > now_ || random_below(2) == 0 ||
                    must_wait(people_[person_index], due))
                    continue;
                due.due_at.reset();
                due.request_deadline = now_ + 20s;
                calls_in_flight_.emplace_back(person_index, due.buyer_id);
                if (due.state != buyer_state::pending)
                    continue;
                due.state = buyer_state::requested;
                for (auto& [key, row] : people_[person_index].grants)
                    if (row.subscription_code == due.subscription_code && row.awaits_call()) {
                        row.state = grant_state::requested;
                        row.request_deadline = due.request_deadline;
                        send_unlocks(people_[person_index].progress.history, row.lesson_id);
                    }
            }
    }

    void finish_call(std::size_t i, bool with_faults)
    {
        const auto [person_index, id] = calls_in_flight_[i];
        calls_in_flight_.erase(calls_in_flight_.begin() + static_cast<std::ptrdiff_t>(i));
        auto& called = buyer_of(people_[person_index], id);
        const bool closing = called.state == buyer_state::closing;
        const provider_key key{person_index, called.subscription_code, called.boom_code_version};
        const auto take_effect = [&] {
            if (closing)
                provider_.erase(key);
            else
                provider_[key] = 1; // idempotent by (subscription, code)
        };
        switch (with_faults ? random_below(9) : 0) {
        default:
            take_effect();
            record_success(people_[person_index], called);
            break;
        case 5: // rejected
            release_call(called, now_ + backoff_after_rejection(++called.failures, 0.5));
            called.unsent_count = 0;
            break;
        case 6: // effect, no response (or our own crash)
            take_effect();
            called.unknown_until = now_ + 20s;
            break;
        case 7: // no effect, no response
            called.unknown_until = now_ + 20s;
            break;
        case 8: // no response, and the effect comes later
            called.unknown_until = now_ + 20s;
            late_effects_.push_back({key, closing, now_ + std::chrono::seconds(1 + random_below(19))});
            break;
        }
        reconcile_student(person_index);
    }

    void record_success(person& student, model_buyer& called) const
    {
        if (called.state == buyer_state::closing) {
            std::erase_if(student.buyers,
                [id = called.buyer_id](const buyer& stored) { return stored.buyer_id == id; });
            return;
        }
        for (auto& replaced : student.buyers)
            if (replaced.subscription_code == called.subscription_code && replaced.state == buyer_state::live)
            {
                replaced.state = buyer_state::closing;
                replaced.due_at = now_;
            }
        called.state = buyer_state::live;
        called.request_deadline.reset();
        called.is_uncertain = false;
        called.failures = called.unsent_count = 0;
    }

    static void release_call(model_buyer& called, base::time_point due_at)
    {
        if (called.state == buyer_state::requested)
            called.state = buyer_state::pending; // with the same code
        called.request_deadline = called.unknown_until = std::nullopt;
        called.due_at = due_at;
    }

    // Marks the students whose recheck is due, and applies the calls that Boomstream carries out late.
    void advance_time(std::chrono::seconds elapsed)
    {
        now_ += elapsed;
        for (std::size_t person_index = 0; person_index < people_.size(); ++person_index)
            if (people_[person_index].recheck_at && *people_[person_index].recheck_at <= now_) {
                people_[person_index].recheck_at.reset();
                dirty_.insert(person_index);
            }
        std::erase_if(late_effects_, [&](const late_effect& effect) {
            if (effect.at > now_)
                return false;
            if (effect.closing)
                provider_.erase(effect.key);
            else
                provider_[effect.key] = 1;
            return true;
        });
    }

    void retry_unknown_outcome_calls()
    {
        for (std::size_t person_index = 0; person_index < people_.size(); ++person_index) {
            bool has_expired_call = false;
            for (auto& called : people_[person_index].buyers)
                if (called.unknown_until && *called.unknown_until <= now_) {
                    release_call(called, now_);
                    called.is_uncertain = has_expired_call = true;
                    ++called.unsent_count;
                }
            if (has_expired_call)
                reconcile_student(person_index);
        }
    }

    std::mt19937_64 random_;
    base::time_point now_{};
    authored_course course_{course_id};
    std::vector<person> people_;
    std::vector<event> events_;
    std::set<std::size_t> dirty_;
    std::vector<std::pair<std::size_t, base::uuid>> calls_in_flight_;
    // (person, subscription, boom_code_version)
    using provider_key = std::tuple<std::size_t, std::string, int>;
    std::map<provider_key, int> provider_;
    struct late_effect
    {
        provider_key key;
        bool closing = false;
        base::time_point at{};
    };
    std::vector<late_effect> late_effects_;
};

} // namespace

TEST_CASE("thousands of random histories converge to the expected state, in any event order", "[slow]")
{
    const char* seed_text = std::getenv("TEST_SEED");
    const std::uint64_t first = seed_text ? std::strtoull(seed_text, nullptr, 10) : std::random_device{}();
    const int histories = seed_text ? 1 : 4000;
    std::cout << "random histories: " << histories << ", first seed " << first
              << " (TEST_SEED=<seed> runs one)\n";
    for (int i = 0; i < histories; ++i) {
        const auto seed = first + static_cast<std::uint64_t>(i);
        CAPTURE(seed);
        history h(seed);
        h.run_random_steps(40 + static_cast<int>(seed % 120));
        h.check_final_state();
    }
}

TEST_CASE("a request to unlock a lesson ends, though a grant in a subscription that the lesson has left is "
          "revoked")
{
    constexpr std::uint64_t seed = 2655684715; // the random history that showed it
    history h(seed);
    h.run_random_steps(40 + static_cast<int>(seed % 120));
    h.check_final_state();
}
