// Random histories: whatever order events arrive in, however often, whatever Boomstream does, the final state is the
// same.
//
// The model below is the whole daemon in memory: the plan of domain/reconcile.hpp carried out on vectors instead of
// tables, and a provider that fails in every way. Facts change one by one, each publishes its event, and events are
// delivered duplicated and shuffled between the steps of the workers. At the end everything is delivered and the
// workers run until nothing is due.
#include "course_builder.hpp"
#include "domain/grant_transitions.hpp"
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
    std::optional<base::time_point> due;
    bool unknown = false;
    base::time_point certain_from{}; // of an unknown outcome: nothing is in progress any more
    int failures = 0;
};

struct model_grant : grant
{
    base::uuid buyer_id{};
    int issued = 0;    // grant_issued events since it was last pending
    int confirmed = 0; // times it became confirmed
};

struct person
{
    bool exists = false;
    account who;
    progress done;
    std::vector<model_grant> grants;
    std::vector<model_buyer> buyers;
    std::vector<pending_request> requests; // delivered, and without a response
    std::set<base::uuid> delivered;
    std::map<std::pair<std::int64_t, std::int64_t>, published_verdict> decisions;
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
        course_.add_rule("lesson", 4, courses::rule_kind::manual);
        if (random_below(2) == 0) // for buyers only, some time soon
            course_.reserved = courses::reservation{now_ + std::chrono::minutes(random_below(5)), "/shop"};
        people_.resize(1 + random_below(3));
        for (std::size_t i = 0; i < people_.size(); ++i)
            people_[i].who.user_id = base::new_uuid();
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
                random_worker_step(true);
            }
        }
        while (!events_.empty())
            deliver_random_events(false);
        for (int i = 0; i < 2000 && !is_idle(); ++i) {
            advance_time(15s);
            random_worker_step(false);
        }
    }

    void check_final_state()
    {
        REQUIRE(is_idle());
        std::map<std::tuple<std::size_t, std::string, int>, int> there = provider_;
        for (std::size_t p = 0; p < people_.size(); ++p) {
            auto& one = people_[p];
            if (!one.exists) {
                CHECK(one.grants.empty());
                continue;
            }
            // What should be unlocked, from the facts alone, as if all of it had been known from the start.
            const existing_access manual{
                courses::replay_unlocks({.requests = one.done.history.requests}, {})};
            std::set<std::pair<std::int64_t, std::string>> open;
            for (const auto& d : decide_lesson_access(course_.settings(), &one.who, one.done, manual, now_))
                if (d.open)
                    for (const auto& w : d.desired)
                        open.emplace(d.lesson_id, w.subscription);
            std::set<std::pair<std::int64_t, std::string>> confirmed;
            std::set<std::string> subscriptions;
            for (const auto& g : one.grants) {
                CAPTURE(g.lesson_id, g.subscription, base::name_of(g.state));
                CHECK((g.state == grant_state::confirmed || g.state == grant_state::revoked));
                CHECK_FALSE(g.closing);
                CHECK(g.issued == g.confirmed); // one grant_issued each time it became confirmed
                if (g.state == grant_state::confirmed) {
                    CHECK(confirmed.emplace(g.lesson_id, g.subscription).second);
                    subscriptions.insert(g.subscription);
                }
            }
            CHECK(confirmed == open);
            // Exactly one buyer per subscription, with the current code.
            for (const auto& code : subscriptions) {
                const auto it = there.find({p, code, one.who.boom_code_version});
                REQUIRE(it != there.end());
                CHECK(it->second == 1);
                there.erase(it);
            }
            // A request without an outcome is one that waits for a missing prerequisite (a video).
            for (const auto& pending : one.requests) {
                const auto& request = *std::ranges::find(
                    one.done.history.requests, pending.request_id, &courses::manual_request::request_id);
                CHECK(request.kind == courses::manual_request_kind::grant);
                CHECK(
                    std::ranges::none_of(open, [&](const auto& l) { return l.first == request.lesson_id; }));
            }
        }
        CHECK(there.empty()); // nothing extra at the provider
        CHECK(calls_at_once_ <= 1);
    }

private:
    int random_below(int n) { return static_cast<int>(random_() % static_cast<unsigned>(n)); }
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

    void publish(event e)
    {
        events_.push_back(e);
        if (random_below(2) == 0)
            events_.push_back(e); // every event may come twice
    }

    void apply_random_change()
    {
        const auto p = static_cast<std::size_t>(random_below(static_cast<int>(people_.size())));
        auto& one = people_[p];
        event e;
        e.person = p;
        switch (random_below(12)) {
        case 0: // an account
            one.exists = true;
            one.who.since = now_;
            return publish(e);
        case 1: // is linked
            if (!one.exists)
                return;
            one.who.stepik_user_id = 100 + static_cast<std::int64_t>(p);
            one.who.since = now_;
            return publish(e);
        case 2: // has a code, or another one
            if (!one.exists)
                return;
            one.who.has_code = true;
            ++one.who.boom_code_version;
            return publish(e);
        case 3: // enrols
            if (!one.done.enrolled)
                one.done.enrolled = enrollment{now_, now_, random_below(4) == 0};
            return publish(e);
        case 4:
        case 5: { // passes a lesson
            const std::int64_t lesson = 2 + random_below(4);
            if (one.done.enrolled && !one.done.passed.contains(lesson)) {
                pass ps;
                ps.seen_at = now_;
                ps.before = now_;
                ps.backfill = one.done.enrolled->first_sweep && random_below(2) == 0;
                one.done.passed.emplace(lesson, ps);
            }
            return publish(e);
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
            e.everybody = true;
            return publish(e);
        }
        case 11: { // an author moves a lesson to another subscription
            const auto found = course_.media.find(1 + random_below(6));
            if (found == course_.media.end())
                return;
            auto& moved = found->second.back().subscription_code;
            moved = moved == "SHARED" ? "SUB" + std::to_string(found->first) : "SHARED";
            e.everybody = true;
            return publish(e);
        }
        case 7: // the author unlocks what was kept closed
            if (!course_.rules.empty() && random_below(3) == 0)
                course_.rules.clear();
            e.everybody = true;
            return publish(e);
        case 8: { // a manual request, for a lesson that no other depends on
            if (!one.exists)
                return;
            e.request_id = base::new_uuid();
            one.done.history.requests.push_back({.request_id = *e.request_id,
                .lesson_id = 2 + random_below(3),
                .kind = random_below(2) == 0 ? courses::manual_request_kind::grant
                                             : courses::manual_request_kind::revoke,
                .requested_at = now_});
            return publish(e);
        }
        case 9:
        case 10: { // buys a lesson or the course, maybe for a while, or gets a refund
            auto& all = one.done.entitlements;
            if (!all.empty() && random_below(2) == 0) {
                all.erase(all.begin() + random_below(static_cast<int>(all.size())));
                return publish(e);
            }
            courses::entitlement bought;
            bought.lesson_id = random_below(7);
            bought.since = now_;
            if (random_below(3) == 0)
                bought.until = now_ + std::chrono::minutes(1 + random_below(20));
            bought.slice = random_below(2) == 0 ? "shop" : "guest-list";
            bought.follows_unlock_rules = course_.reserved.has_value();
            all.push_back(bought);
            return publish(e);
        }
        }
    }

    void deliver_random_events(bool keep_some)
    {
        for (int n = 1 + random_below(4); n > 0 && !events_.empty(); --n) {
            const auto i = static_cast<std::size_t>(random_below(static_cast<int>(events_.size())));
            const auto e = events_[i];
            if (!keep_some || random_below(4) != 0)
                events_.erase(events_.begin() + static_cast<std::ptrdiff_t>(i)); // else it comes again
            if (e.request_id && people_[e.person].delivered.insert(*e.request_id).second)
                people_[e.person].requests.push_back({*e.request_id, course_id});
            for (std::size_t p = 0; p < people_.size(); ++p)
                if (people_[p].exists && (e.everybody || p == e.person))
                    dirty_.insert(p);
        }
    }

    // --- Workers ---

    bool is_idle() const
    {
        if (!dirty_.empty() || !flights_.empty() || !late_.empty())
            return false;
        for (const auto& p : people_) {
            if (p.exists && p.recheck_at)
                return false;
            for (const auto& b : p.buyers)
                if (b.due || b.in_flight)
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
            if (!flights_.empty())
                finish_call(
                    static_cast<std::size_t>(random_below(static_cast<int>(flights_.size()))), with_faults);
            break;
        case 3:
            retry_unknown_outcome_calls();
            break;
        }
    }

    void reconcile_student(std::size_t p)
    {
        auto& one = people_[p];
        student s;
        s.who = one.who;
        s.priority = random_below(2) == 0 ? call_priority::fresh : call_priority::backfill;
        s.done[course_id] = one.done;
        for (const auto& g : one.grants)
            s.grants.push_back(g);
        for (const auto& b : one.buyers)
            s.buyers.push_back(b);
        for (auto& b : s.buyers)
            b.needs_manual_retry = false;
        s.requests = one.requests;
        s.decisions = one.decisions;
        const auto settings = course_.settings();
        const std::map<std::int64_t, const course_settings*> courses{{course_id, &settings}};
        apply_plan(one, reconcile(s, courses, now_, base::new_uuid));

        // Reconciling again finds nothing: the plan closed the difference as far as it can be closed now.
        student again = s;
        again.grants.assign(one.grants.begin(), one.grants.end());
        again.buyers.assign(one.buyers.begin(), one.buyers.end());
        again.done[course_id] = one.done;
        again.requests = one.requests;
        again.decisions = one.decisions;
        const auto second = reconcile(again, courses, now_, base::new_uuid);
        CHECK(second.unlocks.empty());
        CHECK(second.withdrawn_unlocks.empty());
        CHECK(second.grants.empty());
        CHECK(second.buyers.empty());
        CHECK(second.decisions.empty());
        CHECK(second.confirmed.empty());
        CHECK(second.revoked.empty());
        CHECK(second.closings.empty());
        CHECK(second.withdrawn.empty());
        CHECK(second.adopted.empty());
        CHECK(second.coverages.empty());
    }

    model_grant& grant_of(person& one, const base::uuid& id)
    {
        const auto it =
            std::find_if(one.grants.begin(), one.grants.end(), [&](const auto& g) { return g.id == id; });
        REQUIRE(it != one.grants.end());
        return *it;
    }

    model_buyer& buyer_of(person& one, const base::uuid& id)
    {
        const auto it =
            std::find_if(one.buyers.begin(), one.buyers.end(), [&](const auto& b) { return b.id == id; });
        REQUIRE(it != one.buyers.end());
        return *it;
    }

    void transition_grant(model_grant& g, grant_state to)
    {
        if (g.state == to)
            return;
        CAPTURE(base::name_of(g.state), base::name_of(to));
        CHECK(is_valid_transition(g.state, to));
        g.state = to;
        if (to == grant_state::confirmed) {
            ++g.confirmed;
            ++g.issued;
        }
    }

    void apply_plan(person& one, const plan& p)
    {
        for (const auto& id : p.buyers_to_drop)
            std::erase_if(one.buyers, [&](const auto& b) { return b.id == id; });
        for (const auto& id : p.buyers_to_reopen) {
            auto& b = buyer_of(one, id);
            CHECK_FALSE(b.in_flight);
            b.state = buyer_state::live;
            b.due.reset();
        }
        for (const auto* closed : {&p.buyers_to_close, &p.buyers_to_leave})
            for (const auto& id : *closed) {
                auto& b = buyer_of(one, id);
                b.state = buyer_state::closing;
                b.due = now_;
            }
        for (const auto& u : p.rescheduled) {
            auto& b = buyer_of(one, u.buyer_id);
            b.boom_media = u.boom_media;
            b.priority = u.priority;
            if (u.now)
                b.due = now_;
        }
        for (const auto& n : p.buyers) {
            model_buyer b;
            b.id = n.id;
            b.course_id = n.course_id;
            b.subscription = n.subscription;
            b.boom_media = n.boom_media;
            b.ends_at = n.ends_at;
            b.boom_code_version = one.who.boom_code_version;
            b.due = now_;
            one.buyers.push_back(b);
        }
        for (const auto& id : p.withdrawn)
            std::erase_if(one.grants, [&](const auto& g) { return g.id == id; });
        for (const auto& id : p.retried)
            transition_grant(grant_of(one, id), grant_state::pending);
        for (const auto& a : p.adopted)
            grant_of(one, a.grant_id).entitled_by = a.entitled_by;
        for (const auto& id : p.regranted) {
            auto& g = grant_of(one, id);
            transition_grant(g, grant_state::pending);
            g.revoked.reset();
        }
        for (const auto& r : p.media_changes)
            grant_of(one, r.grant_id).boom_media = r.boom_media;
        for (const auto& id : p.reopened) {
            auto& g = grant_of(one, id);
            g.closing = false;
            g.revoked.reset();
        }
        for (const auto& n : p.grants) {
            for (const auto& g : one.grants)
                CHECK(std::tie(g.lesson_id, g.subscription) != std::tie(n.lesson_id, n.subscription));
            model_grant g;
            g.id = n.id;
            g.course_id = n.course_id;
            g.lesson_id = n.lesson_id;
            g.subscription = n.subscription;
            g.boom_media = n.boom_media;
            g.covers = n.covers;
            g.entitled_by = n.entitled_by;
            g.queued_at = now_;
            one.grants.push_back(g);
        }
        for (const auto& c : p.coverages)
            grant_of(one, c.grant_id).covers = c.covers;
        for (const auto& c : p.confirmed) {
            CHECK(buyer_of(one, c.buyer_id).state == buyer_state::live);
            auto& g = grant_of(one, c.grant_id);
            CHECK((g.state == grant_state::pending || g.state == grant_state::failed));
            transition_grant(g, grant_state::confirmed);
        }
        for (const auto& c : p.closings) {
            auto& g = grant_of(one, c.grant_id);
            CHECK(g.state == grant_state::confirmed);
            g.closing = true;
            g.revoked = c.why;
        }
        for (const auto& c : p.revoked) {
            auto& g = grant_of(one, c.grant_id);
            transition_grant(g, grant_state::revoked);
            g.closing = false;
            g.revoked = c.why;
        }
        for (const auto& d : p.decisions)
            one.decisions[{d.course_id, d.lesson_id}] = d.verdict;
        one.recheck_at = p.recheck_at;
        store_unlocks(one.done.history, p);
        for (const auto& a : p.responses)
            if (a.state != request_state::pending)
                std::erase_if(one.requests, [&](const auto& o) { return o.request_id == a.request_id; });

        for (const auto& code : {"SHARED", "SUB1", "SUB2", "SUB3", "SUB4", "SUB5", "SUB6"}) {
            int live = 0, coming = 0;
            for (const auto& b : one.buyers)
                if (b.subscription == code) {
                    live += b.state == buyer_state::live;
                    coming += b.state == buyer_state::pending || b.state == buyer_state::requested;
                }
            CHECK(live <= 1);
            CHECK(coming <= 1);
        }
    }

    void claim_due_call()
    {
        for (std::size_t p = 0; p < people_.size(); ++p)
            for (auto& b : people_[p].buyers) {
                if (!b.due || *b.due > now_ || b.in_flight || !people_[p].who.has_code ||
                    random_below(2) == 0)
                    continue;
                const bool busy = std::any_of(people_[p].buyers.begin(), people_[p].buyers.end(),
                    [&](const auto& o) { return o.subscription == b.subscription && o.in_flight; });
                const bool would_be_deleted =
                    std::any_of(people_[p].buyers.begin(), people_[p].buyers.end(), [&](const auto& o) {
                        return o.subscription == b.subscription && o.state == buyer_state::closing &&
                               o.boom_code_version == b.boom_code_version;
                    });
                if (busy || (b.state == buyer_state::pending && would_be_deleted))
                    continue;
                b.due.reset();
                b.in_flight = true;
                if (b.state == buyer_state::pending) {
                    b.state = buyer_state::requested;
                    for (auto& g : people_[p].grants)
                        if (g.subscription == b.subscription &&
                            (g.state == grant_state::pending || g.state == grant_state::failed))
                        {
                            transition_grant(g, grant_state::requested);
                            send_unlocks(people_[p].done.history, g.lesson_id);
                        }
                }
                flights_.emplace_back(p, b.id);
                int now_in_flight = 0;
                for (const auto& [who, id] : flights_)
                    now_in_flight += who == p && buyer_of(people_[who], id).subscription == b.subscription;
                calls_at_once_ = std::max(calls_at_once_, now_in_flight);
            }
    }

    void finish_call(std::size_t i, bool with_faults)
    {
        const auto [p, id] = flights_[i];
        flights_.erase(flights_.begin() + static_cast<std::ptrdiff_t>(i));
        auto& one = people_[p];
        auto& b = buyer_of(one, id);
        mark_dirty_for_grants(p);
        const bool closing = b.state == buyer_state::closing;
        const provider_key key{p, b.subscription, b.boom_code_version};
        const auto effect = [&] {
            if (closing)
                provider_.erase(key);
            else
                provider_[key] = 1; // idempotent by (subscription, code)
        };
        const auto nobody_knows = [&] {
            b.unknown = true;
            b.certain_from = now_ + 20s;
        };
        switch (with_faults ? random_below(9) : 0) {
        default:
            effect();
            settle_call(p, b, closing);
            break;
        case 5: // rejected
            b.in_flight = false;
            b.due = now_ + backoff_after_rejection(++b.failures, 0.5);
            if (!closing) {
                b.state = buyer_state::pending;
                for (auto& g : one.grants)
                    if (g.subscription == b.subscription && g.state == grant_state::requested) {
                        transition_grant(g, grant_state::failed);
                        g.next_attempt_at = b.due;
                        g.failed_at = now_;
                    }
            }
            mark_dirty_after_call(p);
            break;
        case 6: // effect, no response (or our own crash)
            effect();
            nobody_knows();
            break;
        case 7: // no effect, no response
            nobody_knows();
            break;
        case 8: // no response, and the effect comes later
            nobody_knows();
            late_.push_back({key, closing, now_ + std::chrono::seconds(1 + random_below(19))});
            break;
        }
    }

    void settle_call(std::size_t p, model_buyer& b, bool closing)
    {
        auto& one = people_[p];
        b.in_flight = b.unknown = b.is_uncertain = false;
        if (closing) {
            const auto code = b.subscription;
            const auto id = b.id;
            std::erase_if(one.buyers, [&](const auto& o) { return o.id == id; });
            const bool another = std::any_of(one.buyers.begin(), one.buyers.end(), [&](const auto& o) {
                return o.subscription == code &&
                       (o.state == buyer_state::live || o.state == buyer_state::requested);
            });
            if (!another)
                for (auto& g : one.grants)
                    if (g.subscription == code && g.closing) {
                        g.closing = false;
                        transition_grant(g, grant_state::revoked);
                    }
        }
        else {
            for (auto& o : one.buyers)
                if (o.subscription == b.subscription && o.state == buyer_state::live) {
                    o.state = buyer_state::closing;
                    o.due = now_;
                }
            b.state = buyer_state::live;
            b.failures = 0;
            for (auto& g : one.grants)
                if (g.subscription == b.subscription &&
                    (g.state == grant_state::pending || g.state == grant_state::requested ||
                        g.state == grant_state::failed))
                    transition_grant(g, grant_state::confirmed);
        }
        mark_dirty_after_call(p);
    }

    // Entitlements may have changed while a call was in flight, and a lesson leaves its former subscription.
    void mark_dirty_for_grants(std::size_t p)
    {
        for (const auto& g : people_[p].grants) {
            if (!g.entitled_by.empty() && (g.state == grant_state::requested || g.closing))
                dirty_.insert(p);
            if (g.state == grant_state::confirmed || g.state == grant_state::revoked)
                continue;
            for (const auto& o : people_[p].grants)
                if (o.id != g.id && o.lesson_id == g.lesson_id &&
                    (o.state == grant_state::requested || o.state == grant_state::confirmed))
                    dirty_.insert(p);
        }
    }

    // After a call: requests that waited for it, a code that changed while it was in flight, and a buyer that nothing
    // needs any more.
    void mark_dirty_after_call(std::size_t p)
    {
        const auto& grants = people_[p].grants;
        for (const auto& b : people_[p].buyers) {
            const bool needed = std::any_of(grants.begin(), grants.end(), [&](const grant& g) {
                return g.subscription == b.subscription && g.state != grant_state::revoked;
            });
            if (b.state != buyer_state::closing &&
                (!needed || (b.state != buyer_state::pending &&
                                b.boom_code_version != people_[p].who.boom_code_version)))
                dirty_.insert(p);
        }
        if (!people_[p].requests.empty())
            dirty_.insert(p);
    }

    // What Boomstream carries out after our deadline.
    void advance_time(std::chrono::seconds d)
    {
        now_ += d;
        for (std::size_t p = 0; p < people_.size(); ++p)
            if (people_[p].recheck_at && *people_[p].recheck_at <= now_) {
                people_[p].recheck_at.reset();
                dirty_.insert(p);
            }
        std::erase_if(late_, [&](const late_effect& l) {
            if (l.at > now_)
                return false;
            if (l.closing)
                provider_.erase(l.key);
            else
                provider_[l.key] = 1;
            return true;
        });
    }

    void retry_unknown_outcome_calls()
    {
        for (std::size_t p = 0; p < people_.size(); ++p)
            for (std::size_t i = 0; i < people_[p].buyers.size(); ++i) {
                auto& b = people_[p].buyers[i];
                if (!b.unknown || now_ < b.certain_from)
                    continue;
                mark_dirty_for_grants(p);
                const bool closing = b.state == buyer_state::closing;
                b.is_uncertain = true;
                b.in_flight = b.unknown = false;
                b.due = now_;
                if (!closing) {
                    b.state = buyer_state::pending; // with the same code
                    for (auto& g : people_[p].grants)
                        if (g.subscription == b.subscription && g.state == grant_state::requested)
                            transition_grant(g, grant_state::pending);
                    mark_dirty_after_call(p);
                }
            }
    }

    std::mt19937_64 random_;
    base::time_point now_{};
    authored_course course_{course_id};
    std::vector<person> people_;
    std::vector<event> events_;
    std::set<std::size_t> dirty_;
    std::vector<std::pair<std::size_t, base::uuid>> flights_;
    using provider_key =
        std::tuple<std::size_t, std::string, int>; // (person, subscription, boom_code_version)
    std::map<provider_key, int> provider_;
    struct late_effect
    {
        provider_key key;
        bool closing = false;
        base::time_point at{};
    };
    std::vector<late_effect> late_;
    int calls_at_once_ = 0;
};

} // namespace

TEST_CASE("thousands of random histories converge to the expected state, in any event order", "[slow]")
{
    const char* given = std::getenv("TEST_SEED");
    const std::uint64_t first = given ? std::strtoull(given, nullptr, 10) : std::random_device{}();
    const int histories = given ? 1 : 4000;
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
