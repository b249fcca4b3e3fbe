#include "handlers/reconciler.hpp"

#include "storage/access_codes.hpp"
#include "storage/awaited_lesson_priority.hpp"
#include "storage/plan_writer.hpp"
#include "storage/secret_encryption.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

// The first call for a buyer that the plan creates.
call first_call_of(const batch& b, const student& s, const new_buyer& n, const course_row& course,
    const base::secret& api_key, base::secret code)
{
    call c;
    c.buyer_id = n.id;
    c.call_number = 1;
    c.kind = call_kind::grant;
    c.user_id = s.who.user_id;
    c.course_id = course.course_id;
    c.priority = n.priority;
    c.scope = n.scope;
    c.replaces = n.replaces;
    c.what.api_key = api_key;
    c.what.subscription = n.subscription;
    c.what.media = n.boom_media;
    c.what.email = b.emails.at(s.who.user_id);
    c.what.hash = std::move(code);
    c.what.ends_at = n.ends_at;
    return c;
}

// Skips the statement in the usual round, whose calls all go out at once.
void prioritise_waiting_students(db::transaction& tx, const batch& b, write_result& w)
{
    const auto has_queued_call = [](const student& s) {
        return std::ranges::count(s.buyers, buyer_state::pending, &buyer::state) > 0;
    };
    if ((w.has_due_calls || std::ranges::any_of(b.students, has_queued_call)) &&
        prioritize_awaited_lessons(tx, b.dirty_ids))
        w.has_due_calls = w.has_due_fresh_calls = true;
}

} // namespace

round_result reconcile_round(db::transaction& tx, settings_cache& known, const base::keyring& keys,
    call_priority priority, int students, int permits, due_calls older,
    std::chrono::milliseconds claim_duration, const fair_scheduler& shares)
{
    round_result out;
    bool claims_due_calls = older != due_calls::no;
    auto b = claim_dirty_students(tx, known, priority, students);
    out.students = static_cast<int>(b.students.size());
    out.more_students = b.full;
    out.has_locked_students = b.has_locked_students;

    if (!b.dirty_ids.empty()) {
        std::map<std::int64_t, const course_settings*> settings;
        for (const auto& [id, one] : b.settings.all)
            settings.emplace(id, one.get());
        std::map<std::int64_t, const course_row*> courses;
        for (const auto& c : b.courses)
            courses.emplace(c.course_id, &c);
        std::map<std::int64_t, base::secret> key_of;

        const std::function<base::uuid()> new_id = base::new_uuid;
        std::vector<plan> plans;
        std::map<base::uuid, new_buyer_code> first_codes;
        project_codes codes(tx, keys, b.courses);
        for (const auto& s : b.students) {
            auto p = reconcile(s, settings, b.now, new_id);
            for (const auto& n : p.buyers) {
                auto code = codes.choose_code(b.codes[s.who.user_id], n.id, n.course_id,
                    s.who.boom_code_version, code_sharing_key(n.subscription, n.scope));
                auto& first = first_codes[n.id];
                first.hash_ciphertext = std::move(code.box);
                first.hash_hmac = std::move(code.hmac);
                if (!n.free || n.follows || older == due_calls::yes ||
                    static_cast<int>(out.calls.size()) >= permits)
                    continue;
                if (n.priority == call_priority::backfill && !s.who.may_leave.empty())
                    continue; // claim_calls knows whether a move from a group may go out
                if (n.scope != whole_group &&
                    !settings.at(n.course_id)->allow_duplicate_emails.contains(n.subscription))
                    continue; // claim_calls waits for the duplicate email probe, and chooses the address
                const auto& course = *courses.at(n.course_id);
                if (!course.key_works || !course.connected || course.writes_paused || course.has_ended)
                    continue;
                auto key = key_of.find(course.course_id);
                if (key == key_of.end()) {
                    std::string problem;
                    key = key_of.emplace(course.course_id, decrypt_api_key(keys, course, problem)).first;
                }
                if (key->second.empty())
                    continue;
                first.is_asked = true;
                out.calls.push_back(first_call_of(b, s, n, course, key->second, std::move(code.code)));
            }
            plans.push_back(std::move(p));
        }
        auto w = write_plans(tx, b, plans, first_codes, claim_duration);
        prioritise_waiting_students(tx, b, w);
        out.confirmed = std::move(w.confirmed);
        out.settings = std::move(b.settings.fresh);
        out.has_due_fresh_calls = w.has_due_fresh_calls;
        claims_due_calls = claims_due_calls || w.has_due_calls;
    }

    const int left = permits - static_cast<int>(out.calls.size());
    out.is_paused = !b.courses.empty() && b.courses.front().writes_paused;
    if (claims_due_calls && left > 0) {
        auto more = claim_calls(tx, keys, b.courses, priority, left, claim_duration, shares);
        out.more_calls = more.more;
        for (auto& c : more.calls)
            out.calls.push_back(std::move(c));
    }
    else
        out.more_calls = claims_due_calls;
    return out;
}

} // namespace coursegate::boomstream_grant
