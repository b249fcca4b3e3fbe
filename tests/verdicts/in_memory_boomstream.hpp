// boomstream-grant and Boomstream for one student in memory: plans are carried out on vectors instead of tables, and
// calls succeed at once, or wait until the test releases them.
#pragma once

#include "tests/stored_unlocks.hpp"

#include <algorithm>
#include <map>
#include <string>

namespace coursegate::verdicts {

class in_memory_boomstream
{
public:
    boomstream_grant::student student;
    std::map<std::string, base::time_point> buyers; // at Boomstream: until when, by subscription

    courses::unlock_history& history() { return student.done.begin()->second.history; } // of the only course

    // What a worker does. With `calls` Boomstream is asked for all that is due, until nothing is.
    void run_worker(const boomstream_grant::course_settings& course, base::time_point now, bool calls)
    {
        const std::map<std::int64_t, const boomstream_grant::course_settings*> courses{{course.id, &course}};
        apply_plan(reconcile(student, courses, now, base::new_uuid));
        if (!calls)
            return;
        for (bool more = true; more;) {
            more = make_due_calls(course.state == courses::course_state::connected, now);
            const auto p = reconcile(student, courses, now, base::new_uuid);
            apply_plan(p);
            more = more || !p.coverages.empty() || !p.withdrawn.empty();
        }
    }

private:
    using state = boomstream_grant::grant_state;

    void apply_plan(const boomstream_grant::plan& p)
    {
        for (const auto& id : p.buyers_to_drop)
            std::erase_if(student.buyers, [&](const auto& b) { return b.id == id; });
        for (const auto& id : p.buyers_to_reopen)
            find_buyer(id).state = boomstream_grant::buyer_state::live;
        for (const auto* closed : {&p.buyers_to_close, &p.buyers_to_leave})
            for (const auto& id : *closed)
                find_buyer(id).state = boomstream_grant::buyer_state::closing;
        for (const auto& m : p.expiry_changes)
            find_buyer(m.buyer_id).ends_at = m.ends_at;
        for (const auto& n : p.buyers) {
            auto& b = student.buyers.emplace_back();
            b.id = n.id;
            b.course_id = n.course_id;
            b.subscription = n.subscription;
            b.boom_media = n.boom_media;
            b.scope = n.scope;
            b.ends_at = n.ends_at;
            b.boom_code_version = student.who.boom_code_version;
        }
        for (const auto& id : p.withdrawn)
            std::erase_if(student.grants, [&](const auto& g) { return g.id == id; });
        for (const auto& id : p.regranted) {
            find_grant(id).state = state::pending;
            find_grant(id).revoked.reset();
        }
        for (const auto& id : p.reopened) {
            find_grant(id).closing = false;
            find_grant(id).revoked.reset();
        }
        for (const auto& a : p.adopted)
            find_grant(a.grant_id).entitled_by = a.entitled_by;
        for (const auto& n : p.grants) {
            auto& g = student.grants.emplace_back();
            g.id = n.id;
            g.course_id = n.course_id;
            g.lesson_id = n.lesson_id;
            g.subscription = n.subscription;
            g.boom_media = n.boom_media;
            g.covers = n.covers;
            g.entitled_by = n.entitled_by;
        }
        for (const auto& c : p.coverages)
            find_grant(c.grant_id).covers = c.covers;
        for (const auto& c : p.confirmed)
            find_grant(c.grant_id).state = state::confirmed;
        for (const auto& c : p.closings) {
            find_grant(c.grant_id).closing = true;
            find_grant(c.grant_id).revoked = c.why;
        }
        for (const auto& c : p.revoked) {
            auto& g = find_grant(c.grant_id);
            g.state = state::revoked;
            g.closing = false;
            g.revoked = c.why;
        }
        store_unlocks(history(), p);
        for (const auto& d : p.decisions)
            student.decisions[{d.course_id, d.lesson_id}] = d.verdict;
    }

    // True when something was done. New videos wait where none may be opened.
    bool make_due_calls(bool may_open, base::time_point now)
    {
        bool done = false;
        for (std::size_t i = 0; i < student.buyers.size();) {
            auto& b = student.buyers[i];
            if (b.state == boomstream_grant::buyer_state::closing) {
                buyers.erase(b.subscription);
                for (auto& g : student.grants)
                    if (g.subscription == b.subscription && g.closing) {
                        g.state = state::revoked;
                        g.closing = false;
                    }
                student.buyers.erase(student.buyers.begin() + static_cast<std::ptrdiff_t>(i));
                done = true;
                continue;
            }
            const bool is_new = b.state == boomstream_grant::buyer_state::pending;
            if (is_new ? may_open && b.ends_at > now : buyers.at(b.subscription) != b.ends_at) {
                buyers[b.subscription] = b.ends_at;
                b.state = boomstream_grant::buyer_state::live;
                for (auto& g : student.grants)
                    if (g.subscription == b.subscription && g.state == state::pending) {
                        g.state = state::confirmed;
                        boomstream_grant::send_unlocks(history(), g.lesson_id);
                    }
                done = true;
            }
            ++i;
        }
        return done;
    }

    boomstream_grant::grant& find_grant(const base::uuid& id)
    {
        return *std::find_if(
            student.grants.begin(), student.grants.end(), [&](const auto& g) { return g.id == id; });
    }
    boomstream_grant::buyer& find_buyer(const base::uuid& id)
    {
        return *std::find_if(
            student.buyers.begin(), student.buyers.end(), [&](const auto& b) { return b.id == id; });
    }
};

} // namespace coursegate::verdicts
