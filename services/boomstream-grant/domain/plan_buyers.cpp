// What becomes of the buyer that each subscription needs.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

void planner::buyers_of(const std::string& code)
{
    const buyer* live = nullptr;
    const buyer* pending = nullptr; // wanted or asked
    const buyer* closing = nullptr; // a closing buyer that can still be reopened
    bool in_flight = false;
    bool any = false;
    for (const auto& b : student_.buyers) {
        if (b.subscription != code)
            continue;
        any = true;
        in_flight = in_flight || b.in_flight;
        if (b.state == buyer_state::live)
            live = &b;
        else if (b.state == buyer_state::closing) {
            if (!b.in_flight && !b.is_shared && b.code_version == student_.who.code_version)
                closing = &b;
        }
        else
            pending = &b;
    }
    std::vector<work*> mine;
    for (auto& g : grants_)
        if (g.subscription == code)
            mine.push_back(&g);

    const bool wished =
        std::any_of(mine.begin(), mine.end(), [](const work* g) { return g->active() || g->wants_reopen; });
    if (!wished)
        return close_door(code, live, pending, mine);

    const bool has_code = student_.who.has_code;
    const bool outdated = live && has_code && live->code_version != student_.who.code_version;
    const bool not_asked = pending && pending->state == buyer_state::wanted && !pending->in_flight;
    if (not_asked && has_code && pending->code_version != student_.who.code_version) {
        plan_.buyers_to_drop.push_back(pending->id); // its code is outdated
        pending = nullptr;
    }
    if (!live && (!pending || not_asked) && closing && has_code) {
        if (pending)
            plan_.buyers_to_drop.push_back(pending->id);
        pending = nullptr;
        plan_.buyers_to_reopen.push_back(closing->id);
        live = closing;
    }

    if (live) {
        for (auto* g : mine)
            if (g->needs_buyer()) {
                g->state = grant_state::confirmed;
                plan_.confirmed.push_back({g->id, live->id});
            }
            else if (g->wants_reopen) {
                g->closing = false;
                plan_.reopened.push_back(g->id);
            }
        if (outdated && !pending)
            add_buyer(code, mine, lane::fresh, in_flight);
    }
    else if (!pending && std::any_of(mine.begin(), mine.end(), [](const work* g) { return g->active(); }))
        add_buyer(code, mine, lane::backfill, in_flight);

    if (pending && pending->state == buyer_state::wanted && !pending->in_flight)
        hurry(*pending, mine, outdated);
    move_end(live, mine);
    move_end(pending, mine);

    // Another lesson still needs the buyer, so closing this lesson needs no call to Boomstream.
    if (live || pending || !any)
        for (auto* g : mine)
            if (g->to_close || (g->closing && !g->wants_reopen && live))
                revoke_now(*g);
    close_later(mine);
}

void planner::close_door(
    const std::string& code, const buyer* live, const buyer* pending, const std::vector<work*>& mine)
{
    const bool is_asked_for =
        std::any_of(mine.begin(), mine.end(), [](const work* g) { return g->to_close || g->closing; });
    if (live)
        (is_asked_for ? plan_.buyers_to_close : plan_.buyers_to_leave).push_back(live->id);
    bool still_there = false;
    for (const auto& b : student_.buyers) {
        if (b.subscription != code)
            continue;
        still_there = true;
        if (b.is_spare)
            plan_.buyers_to_close.push_back(b.id);
    }
    if (pending && pending->state == buyer_state::wanted && !pending->in_flight) {
        plan_.buyers_to_drop.push_back(pending->id);
        // If the dropped buyer was the only one, Boomstream has no buyer of this student.
        still_there = std::any_of(student_.buyers.begin(), student_.buyers.end(),
            [&](const buyer& b) { return b.subscription == pending->subscription && b.id != pending->id; });
    }
    for (auto* g : mine)
        if ((g->to_close || g->closing) && !still_there)
            revoke_now(*g);
    close_later(mine);
}

void planner::revoke_now(work& g)
{
    g.state = grant_state::revoked;
    g.closing = g.to_close = false;
    plan_.revoked.push_back({g.id, g.actor, g.why});
}

void planner::close_later(const std::vector<work*>& mine)
{
    for (auto* g : mine)
        if (g->to_close) {
            g->to_close = false;
            g->closing = true;
            plan_.closings.push_back({g->id, g->actor, g->why});
        }
}

void planner::add_buyer(const std::string& code, const std::vector<work*>& mine, lane way, bool in_flight)
{
    new_buyer out;
    out.id = new_id_();
    out.subscription = code;
    out.way = way;
    out.free = !in_flight;
    const work* first = nullptr;
    for (const auto* g : mine) {
        if (g->needs_buyer())
            out.way = urgent(out.way, g->way);
        // Never call Boomstream for a lesson whose access has ended.
        const auto end = end_of_lesson(*g);
        const bool has_ended = end && *end <= now_;
        if (g->active() && !has_ended && (!first || (!first->needs_buyer() && g->needs_buyer())))
            first = g;
    }
    if (!first)
        return;
    out.course_id = first->course_id;
    out.boom_media = first->boom_media;
    const auto course = courses_.find(out.course_id);
    if (course == courses_.end())
        return; // the catalog no longer has the course, so there is no API key
    out.ends_at = end_of(mine).value_or(course->second->ends_at);
    plan_.buyers.push_back(std::move(out));
}

std::optional<base::time_point> planner::end_of_lesson(const work& g) const
{
    const auto lesson = decided_.find({g.course_id, g.lesson_id});
    return lesson == decided_.end() ? std::nullopt : lesson->second.ends_at;
}

std::optional<base::time_point> planner::end_of(const std::vector<work*>& mine) const
{
    std::optional<base::time_point> out;
    for (const auto* g : mine)
        if (const auto course = courses_.find(g->course_id); g->active() && course != courses_.end()) {
            const auto latest = course->second->ends_at;
            out = std::max(out, std::optional(std::min(latest, end_of_lesson(*g).value_or(latest))));
        }
    return out;
}

void planner::move_end(const buyer* b, const std::vector<work*>& mine)
{
    if (b == nullptr)
        return;
    if (const auto end = end_of(mine); end && *end != b->ends_at)
        plan_.moved_ends.push_back({b->id, *end});
}

void planner::order_buyers()
{
    const auto first_grant = [&](const new_buyer& b) {
        return std::find_if(
            new_.begin(), new_.end(), [&](const new_grant& g) { return g.subscription == b.subscription; });
    };
    std::stable_sort(plan_.buyers.begin(), plan_.buyers.end(),
        [&](const new_buyer& a, const new_buyer& b) { return first_grant(a) < first_grant(b); });
    std::set<std::int64_t> begun; // courses
    for (auto& b : plan_.buyers)
        if (const auto g = first_grant(b);
            g != new_.end() && g->because == cause::entitled && b.way == lane::fresh)
            b.follows = !begun.insert(b.course_id).second;
}

void planner::hurry(const buyer& b, const std::vector<work*>& mine, bool outdated)
{
    plan::urgency out;
    out.buyer_id = b.id;
    out.way = b.way;
    out.boom_media = b.boom_media;
    const work* chosen = nullptr;
    for (const auto* g : mine) {
        if (!g->needs_buyer())
            continue;
        out.way = urgent(out.way, g->way);
        if (g->is_new || g->retried) {
            out.now = out.now || g->retried || b.waits;
            chosen = chosen ? chosen : g;
        }
    }
    if (chosen)
        out.boom_media = chosen->boom_media;
    if (outdated)
        out.way = lane::fresh;
    if (out.now)
        for (auto* g : mine)
            if (g->active() && g->state == grant_state::failed)
                try_again(*g);
    if (out.now || out.way != b.way || out.boom_media != b.boom_media)
        plan_.hurried.push_back(std::move(out));
}

} // namespace coursegate::boomstream_grant
