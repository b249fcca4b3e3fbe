#include "domain/stepik/grade_rows.hpp"

#include "domain/string_helpers.hpp"

#include <algorithm>
#include <map>

namespace coursegate::sandbox {

namespace {

// "2025-12-01T10:11:12.188Z", or without a fraction where there is none: Stepik shows both.
void append_time(std::string& out, base::time_point t)
{
    const auto text = base::to_iso8601(t); // six digits of fraction
    const bool whole = (t.time_since_epoch() % std::chrono::seconds(1)).count() == 0;
    out += '"';
    out.append(text, 0, whole ? 19 : 23);
    out += "Z\"";
}

} // namespace

std::string grade_rows::render_step(const step_fragment& p, bool is_passed, const attempt& tries)
{
    std::string out = p.key;
    out += is_passed ? "true" : "false";
    out += ",\"first_success\":";
    if (tries.first_success == 0)
        out += "null";
    else
        sandbox::append_integer(out, tries.first_success);
    out += ",\"total_submissions\":";
    sandbox::append_integer(out, tries.total);
    out += ",\"score\":";
    // A reviewed step is worth nothing by itself, passed or not: is_passed true with score 0.0 is recorded.
    sandbox::append_integer(out, is_passed && !p.review ? p.worth : 0);
    if (is_passed || !p.integer_zero)
        out += ".0";
    if (p.review) {
        // No task that waits for its review is recorded, so "started, but not passed" is a guess (the probe's S14).
        out += is_passed || tries.is_sent_for_review ? ",\"is_review_started\":true"
                                                     : ",\"is_review_started\":false";
        out += is_passed ? ",\"is_review_taking_finished\":true" : ",\"is_review_taking_finished\":false";
        out += p.giving_finished ? ",\"is_review_giving_finished\":true"
                                 : ",\"is_review_giving_finished\":false";
    }
    out += '}';
    return out;
}

void grade_rows::add_block(std::int64_t lesson_id, std::vector<step> steps) const
{
    std::ranges::sort(steps, {}, &step::id);
    block b;
    for (const auto& st : steps) {
        step_fragment p;
        p.slot = st.slot;
        p.worth = st.worth;
        p.review = st.review;
        p.giving_finished = st.giving_finished;
        p.integer_zero = st.integer_zero;
        p.key = "\"" + std::to_string(lesson_id) + "-" + std::to_string(st.position) +
                "\":{\"step_id\":" + std::to_string(st.id) + ",\"is_passed\":";
        p.passed = render_step(p, true, {.first_success = 1, .total = 1});
        p.untouched = render_step(p, false, {});
        if (!b.fragments.empty()) {
            b.all_passed += ',';
            b.untouched += ',';
        }
        b.all_passed += p.passed;
        b.untouched += p.untouched;
        b.fragments.push_back(std::move(p));
    }
    blocks_.push_back(std::move(b));
}

void grade_rows::rebuild_layout() const
{
    if (laid_out_ == course_.revision())
        return;
    blocks_.clear();
    // Leftovers get positions after the current steps, so that each key is unique in a row.
    std::map<std::int64_t, std::vector<step>> leftovers;
    for (const auto& one : course_.leftovers())
        leftovers[one.lesson_id].push_back(one.step);
    for (const auto& s : course_.sections()) {
        std::vector<const lesson*> lessons;
        for (const auto& l : s.lessons)
            if (l.slots() > 0 || leftovers.contains(l.id))
                lessons.push_back(&l);
        std::ranges::sort(lessons, {}, [](const lesson* l) { return l->id; });
        for (const auto* l : lessons) {
            std::vector<step> steps;
            for (const auto& st : l->steps)
                if (st.slot >= 0)
                    steps.push_back(st);
            auto position = static_cast<int>(l->steps.size());
            if (auto left = leftovers.extract(l->id))
                for (auto& st : left.mapped()) {
                    st.position = ++position;
                    steps.push_back(std::move(st));
                }
            add_block(l->id, std::move(steps));
        }
    }
    for (auto& [lesson_id, steps] : leftovers)
        add_block(lesson_id, std::move(steps));
    laid_out_ = course_.revision();
}

void grade_rows::append_row_json(std::string& out, const enrollment& e) const
{
    using sandbox::append_integer;
    rebuild_layout();
    out += "{\"id\":";
    append_integer(out, e.row_id);
    out += ",\"course\":";
    append_integer(out, course_.id);
    out += ",\"user\":";
    append_integer(out, e.person->id);
    out += ",\"results\":{";
    if (e.viewed_at) {
        bool first = true;
        for (const auto& b : blocks_) {
            if (!first)
                out += ',';
            first = false;
            if (e.attempts.empty()) {
                std::size_t passed_here = 0;
                for (const auto& p : b.fragments)
                    passed_here += e.shown.test(p.slot) ? 1 : 0;
                if (passed_here == 0 || passed_here == b.fragments.size()) {
                    out += passed_here == 0 ? b.untouched : b.all_passed;
                    continue;
                }
            }
            bool first_fragment = true;
            for (const auto& p : b.fragments) {
                if (!first_fragment)
                    out += ',';
                first_fragment = false;
                const bool is_passed = e.shown.test(p.slot);
                const auto* const tried = e.find_attempt(p.slot);
                if (tried == nullptr)
                    out += is_passed ? p.passed : p.untouched;
                else if (is_passed || tried->is_sent_for_review)
                    out += render_step(p, is_passed, *tried);
                else // not shown as passed yet: the successful try is not counted either
                    out += render_step(p, false,
                        {.total = tried->first_success != 0 ? tried->first_success - 1 : tried->total});
            }
        }
    }
    out += "},\"score\":";
    append_integer(out, e.score);
    out += ".0,\"rank\":null,\"rank_max\":null,\"rank_position\":null,\"users_count\":null,\"is_teacher\":";
    out += e.is_teacher ? "true" : "false";
    out += ",\"date_joined\":";
    append_time(out, e.joined_at);
    out += ",\"last_viewed\":";
    if (!e.viewed_at)
        out += "null";
    else // one student in five has whole seconds, as some recorded rows do
        append_time(out,
            e.person->id % 5 == 0 ? std::chrono::floor<std::chrono::seconds>(*e.viewed_at) : *e.viewed_at);
    out += ",\"certificate_issue_date\":null,\"certificate_issue_regular_date\":null,"
           "\"certificate_issue_distinction_date\":null,\"certificate_update_date\":null,\"certificate_url\":"
           "null}";
}

} // namespace coursegate::sandbox
