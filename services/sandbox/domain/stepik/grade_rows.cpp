#include "domain/stepik/grade_rows.hpp"

#include "domain/string_helpers.hpp"

#include <algorithm>
#include <map>

namespace coursegate::sandbox {

namespace {

// "2025-12-01T10:11:12.188Z", or without a fraction where there is none: Stepik shows both.
void append_time(std::string& out, base::time_point time)
{
    const auto text = base::to_iso8601(time); // six digits of fraction
    const bool is_whole_second = (time.time_since_epoch() % std::chrono::seconds(1)).count() == 0;
    out += '"';
    out.append(text, 0, is_whole_second ? 19 : 23);
    out += "Z\"";
}

} // namespace

std::string grade_rows::render_step(const step_fragment& fragment, bool is_passed, const attempt& tries)
{
    std::string out = fragment.key;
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
    sandbox::append_integer(out, is_passed && !fragment.review ? fragment.worth : 0);
    if (is_passed || !fragment.integer_zero)
        out += ".0";
    if (fragment.review) {
        // No task that waits for its review is recorded, so "started, but not passed" is a guess (the probe's S14).
        out += is_passed || tries.is_sent_for_review ? ",\"is_review_started\":true"
                                                     : ",\"is_review_started\":false";
        out += is_passed ? ",\"is_review_taking_finished\":true" : ",\"is_review_taking_finished\":false";
        out += fragment.giving_finished ? ",\"is_review_giving_finished\":true"
                                        : ",\"is_review_giving_finished\":false";
    }
    out += '}';
    return out;
}

void grade_rows::add_block(std::int64_t lesson_id, std::vector<step> steps) const
{
    std::ranges::sort(steps, {}, &step::id);
    block block;
    for (const auto& step : steps) {
        step_fragment fragment;
        fragment.slot = step.slot;
        fragment.worth = step.worth;
        fragment.review = step.review;
        fragment.giving_finished = step.giving_finished;
        fragment.integer_zero = step.integer_zero;
        fragment.key = "\"" + std::to_string(lesson_id) + "-" + std::to_string(step.position) +
                       "\":{\"step_id\":" + std::to_string(step.id) + ",\"is_passed\":";
        fragment.passed = render_step(fragment, /*is_passed=*/true, {.first_success = 1, .total = 1});
        fragment.untouched = render_step(fragment, /*is_passed=*/false, {});
        if (!block.fragments.empty()) {
            block.all_passed += ',';
            block.untouched += ',';
        }
        block.all_passed += fragment.passed;
        block.untouched += fragment.untouched;
        block.fragments.push_back(std::move(fragment));
    }
    blocks_.push_back(std::move(block));
}

void grade_rows::rebuild_layout() const
{
    if (laid_out_ == course_.revision())
        return;
    blocks_.clear();
    // Leftovers get positions after the current steps, so that each key is unique in a row.
    std::map<std::int64_t, std::vector<step>> leftovers;
    for (const auto& leftover : course_.leftovers())
        leftovers[leftover.lesson_id].push_back(leftover.step);
    for (const auto& s : course_.sections()) {
        std::vector<const lesson*> lessons;
        for (const auto& l : s.lessons)
            if (l.slots() > 0 || leftovers.contains(l.id))
                lessons.push_back(&l);
        std::ranges::sort(lessons, {}, [](const lesson* lesson) { return lesson->id; });
        for (const auto* lesson : lessons) {
            std::vector<step> steps;
            for (const auto& step : lesson->steps)
                if (step.slot >= 0)
                    steps.push_back(step);
            auto position = static_cast<int>(lesson->steps.size());
            if (auto left = leftovers.extract(lesson->id))
                for (auto& step : left.mapped()) {
                    step.position = ++position;
                    steps.push_back(std::move(step));
                }
            add_block(lesson->id, std::move(steps));
        }
    }
    for (auto& [lesson_id, steps] : leftovers)
        add_block(lesson_id, std::move(steps));
    laid_out_ = course_.revision();
}

void grade_rows::append_row_json(std::string& out, const enrollment& student) const
{
    using sandbox::append_integer;
    rebuild_layout();
    out += "{\"id\":";
    append_integer(out, student.row_id);
    out += ",\"course\":";
    append_integer(out, course_.id);
    out += ",\"user\":";
    append_integer(out, student.person->id);
    out += ",\"results\":{";
    if (student.viewed_at) {
        bool first = true;
        for (const auto& block : blocks_) {
            if (!first)
                out += ',';
            first = false;
            if (student.attempts.empty()) {
                std::size_t passed_in_block = 0;
                for (const auto& p : block.fragments)
                    passed_in_block += student.revealed.test(p.slot) ? 1 : 0;
                if (passed_in_block == 0 || passed_in_block == block.fragments.size()) {
                    out += passed_in_block == 0 ? block.untouched : block.all_passed;
                    continue;
                }
            }
            bool first_fragment = true;
            for (const auto& fragment : block.fragments) {
                if (!first_fragment)
                    out += ',';
                first_fragment = false;
                const bool is_passed = student.revealed.test(fragment.slot);
                const auto* const attempt = student.find_attempt(fragment.slot);
                if (attempt == nullptr)
                    out += is_passed ? fragment.passed : fragment.untouched;
                else if (is_passed || attempt->is_sent_for_review)
                    out += render_step(fragment, is_passed, *attempt);
                else // not shown as passed yet: the successful try is not counted either
                    out += render_step(fragment, /*is_passed=*/false,
                        {.total = attempt->first_success != 0 ? attempt->first_success - 1 : attempt->total});
            }
        }
    }
    out += "},\"score\":";
    append_integer(out, student.score);
    out += ".0,\"rank\":null,\"rank_max\":null,\"rank_position\":null,\"users_count\":null,\"is_teacher\":";
    out += student.is_teacher ? "true" : "false";
    out += ",\"date_joined\":";
    append_time(out, student.joined_at);
    out += ",\"last_viewed\":";
    if (!student.viewed_at)
        out += "null";
    else // one student in five has whole seconds, as some recorded rows do
        append_time(out, student.person->id % 5 == 0
                             ? std::chrono::floor<std::chrono::seconds>(*student.viewed_at)
                             : *student.viewed_at);
    out += ",\"certificate_issue_date\":null,\"certificate_issue_regular_date\":null,"
           "\"certificate_issue_distinction_date\":null,\"certificate_update_date\":null,\"certificate_url\":"
           "null}";
}

} // namespace coursegate::sandbox
