#include "domain/stepik/gradebook.hpp"

#include "domain/seeded_random.hpp"
#include "domain/string_helpers.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <cctype>
#include <numeric>
#include <stdexcept>

namespace coursegate::sandbox {

namespace {

class gradebook_error_category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "sandbox.grades"; }
    std::string message(int code) const override
    {
        switch (static_cast<grade_errc>(code)) {
        case grade_errc::unknown_student:
            return "not enrolled in this course";
        case grade_errc::unknown_lesson:
            return "no such lesson in the course";
        case grade_errc::unknown_step:
            return "no such step in the course";
        case grade_errc::nothing_to_pass:
            return "no gradable steps";
        case grade_errc::cannot_submit:
            return "takes no solution now";
        }
        return "unknown error";
    }
};

constexpr std::int64_t first_row_id = 34'000'000;    // the recorded row keeps its own id, 33000001
constexpr std::int64_t first_member_id = 72'000'000; // the recorded member keeps 71000001

base::error unknown_student_error(std::int64_t user)
{
    return base::fail(grade_errc::unknown_student, "user " + std::to_string(user));
}

base::error cannot_submit_error(const step& task)
{
    return base::fail(grade_errc::cannot_submit, "step " + std::to_string(task.id));
}

bool is_sent_for_review(const enrollment& student, const step& task)
{
    const auto* const attempt = student.find_attempt(task.slot);
    return attempt != nullptr && attempt->is_sent_for_review;
}

base::time_point whole_milliseconds(base::time_point time)
{
    return std::chrono::floor<std::chrono::milliseconds>(time);
}

base::time_point parse_time(std::string_view text)
{
    const auto time = base::parse_iso8601(text);
    if (!time)
        throw std::invalid_argument("recorded row: a time is expected: " + std::string(text));
    return *time;
}

} // namespace

const std::error_category& grade_category() noexcept
{
    static const gradebook_error_category instance;
    return instance;
}

std::error_code make_error_code(grade_errc code) noexcept
{
    return {static_cast<int>(code), grade_category()};
}

enrollment& gradebook::enrol(const person& person, const enrol_options& options)
{
    if (const auto at = by_user_.find(person.id); at != by_user_.end()) {
        row_change back;
        back.enrolled = true;
        static_cast<void>(update_enrollment(person.id, back, options.joined_at));
        return enrollments_[at->second];
    }
    const auto row = enrollments_.size();
    enrollment student;
    student.row_id = first_row_id + static_cast<std::int64_t>(row);
    student.member_id = first_member_id + static_cast<std::int64_t>(row);
    student.person = &person;
    student.class_id = options.class_id;
    student.is_teacher = options.is_teacher;
    student.joined_at = whole_milliseconds(options.joined_at);
    if (options.viewed_at)
        student.viewed_at = whole_milliseconds(*options.viewed_at);
    enrollments_.push_back(std::move(student));
    by_user_.emplace(person.id, row);
    ++changes_;

    int lessons = 0;
    for (const auto& s : course_.sections()) {
        for (const auto& lesson : s.lessons) {
            if (lesson.slots() == 0 || lessons >= options.passed_lessons)
                continue;
            ++lessons;
            for (const auto& step : lesson.steps) {
                if (step.slot < 0)
                    continue;
                enrollments_[row].passed.set(step.slot);
                submissions_.push_back({person.id, step.id, options.joined_at});
                reveal_pass(row, step.slot, step.review ? 0 : step.worth);
            }
        }
    }
    if (lessons > 0 && !enrollments_[row].viewed_at)
        enrollments_[row].viewed_at = whole_milliseconds(options.joined_at);
    return enrollments_[row];
}

base::result<void> gradebook::update_enrollment(
    std::int64_t user, const row_change& change, base::time_point now)
{
    const auto at = by_user_.find(user);
    if (at == by_user_.end())
        return unknown_student_error(user);
    auto& student = enrollments_[at->second];
    if (change.enrolled && *change.enrolled == student.has_left) {
        student.has_left = !*change.enrolled;
        if (*change.enrolled)
            student.joined_at = whole_milliseconds(now);
    }
    student.is_teacher = change.is_teacher.value_or(student.is_teacher);
    student.on_pages = change.on_pages.value_or(student.on_pages);
    ++changes_;
    return {};
}

std::size_t gradebook::enrolled_count() const
{
    return static_cast<std::size_t>(std::ranges::count(enrollments_, false, &enrollment::has_left));
}

void gradebook::enrol_from_recorded_row(const person& person, std::string_view text)
{
    std::optional<std::size_t> row;
    for (const auto line : split(text, '\n')) {
        if (line.empty() || line.front() == '#')
            continue;
        const auto cells = split(line, '\t');
        const auto number = [&](std::size_t i) {
            const auto value = i < cells.size() ? to_integer(cells[i]) : std::nullopt;
            if (!value)
                throw std::invalid_argument("recorded row: " + std::string(line));
            return *value;
        };
        if (cells[0] == "row" && cells.size() == 8) {
            enrol_options options;
            options.is_teacher = true;
            options.joined_at = parse_time(cells[4]);
            options.viewed_at = parse_time(cells[5]);
            auto& e = enrol(person, options);
            e.row_id = number(1);
            e.member_id = number(3);
            row = by_user_.at(person.id);
            continue;
        }
        const auto location = course_.find_step(number(1));
        if (!row || location.step == nullptr)
            throw std::invalid_argument("recorded row: " + std::string(line));
        auto& student = enrollments_[*row];
        if (cells[0] == "passed") {
            if (cells.size() == 4)
                attempt_of(student, location.step->slot) = {
                    location.step->slot, static_cast<int>(number(2)), static_cast<int>(number(3))};
            student.passed.set(location.step->slot);
            reveal_pass(*row, location.step->slot, location.step->review ? 0 : location.step->worth);
        }
        else if (cells[0] == "tried") {
            attempt_of(student, location.step->slot).total = static_cast<int>(number(2));
        }
        else {
            throw std::invalid_argument("recorded row: " + std::string(line));
        }
    }
}

const enrollment* gradebook::find_enrollment(std::int64_t user) const
{
    const auto at = by_user_.find(user);
    return at == by_user_.end() ? nullptr : &enrollments_[at->second];
}

base::result<std::size_t> gradebook::row_of(std::int64_t user) const
{
    const auto at = by_user_.find(user);
    if (at == by_user_.end() || enrollments_[at->second].has_left)
        return unknown_student_error(user);
    return at->second;
}

attempt& gradebook::attempt_of(enrollment& student, int slot)
{
    const auto at = std::ranges::lower_bound(student.attempts, slot, {}, &attempt::slot);
    if (at != student.attempts.end() && at->slot == slot)
        return *at;
    return *student.attempts.insert(at, attempt{slot, 0, 0});
}

void gradebook::reveal_pass(std::size_t row, int slot, int worth)
{
    auto& student = enrollments_[row];
    if (student.revealed.test(slot))
        return;
    student.revealed.set(slot);
    student.score += worth;
    if (passed_by_.size() <= static_cast<std::size_t>(slot))
        passed_by_.resize(static_cast<std::size_t>(std::max(course_.slots(), slot + 1)));
    ++passed_by_[static_cast<std::size_t>(slot)];
    ++changes_;
}

base::result<const step*> gradebook::gradable_step(std::int64_t step_id) const
{
    const auto* const task = course_.find_step(step_id).step;
    if (task == nullptr)
        return base::fail(grade_errc::unknown_step, "step " + std::to_string(step_id));
    if (task->slot < 0)
        return base::fail(
            grade_errc::nothing_to_pass, "step " + std::to_string(step_id) + " is not gradable");
    return task;
}

bool gradebook::can_submit(const enrollment& student, const step& task, base::time_point now) const
{
    const auto* const attempt = student.find_attempt(task.slot);
    const bool has_attempts =
        task.max_submissions == 0 || attempt == nullptr || attempt->total < task.max_submissions;
    return has_attempts && !is_sent_for_review(student, task) &&
           course_.find_step(task.id).section->dates.is_active(now);
}

base::result<gradebook::pass_result> gradebook::record_passed_steps(std::size_t row,
    const std::vector<const step*>& steps, base::time_point now, base::duration staleness, int tries)
{
    auto& student = enrollments_[row];
    for (const auto* step : steps)
        if (!student.passed.test(step->slot) && !is_sent_for_review(student, *step) &&
            !can_submit(student, *step, now))
            return cannot_submit_error(*step);
    pass_result out;
    for (const auto* step : steps) {
        const bool is_accepted = is_sent_for_review(student, *step);
        if (!is_accepted)
            student.viewed_at = whole_milliseconds(now);
        if (student.passed.test(step->slot))
            continue;
        student.passed.set(step->slot);
        ++out.steps;
        if (!is_accepted)
            submissions_.push_back({student.person->id, step->id, now});
        if (!is_accepted && (tries > 1 || student.find_attempt(step->slot) != nullptr)) {
            auto& a = attempt_of(student, step->slot);
            a.total += tries;
            a.first_success = a.total;
        }
        const int worth = step->review ? 0 : step->worth;
        if (staleness.count() <= 0)
            reveal_pass(row, step->slot, worth);
        else
            pending_.emplace(now + staleness, pending{row, step->slot, worth});
    }
    ++changes_;
    if (out.steps == 0)
        return out;
    for (const auto& section : course_.sections()) {
        for (const auto& lesson : section.lessons) {
            const bool is_attempted = std::ranges::any_of(steps, [&](const step* step) {
                return step >= lesson.steps.data() && step < lesson.steps.data() + lesson.steps.size();
            });
            const auto p = is_attempted ? lesson_progress(student, lesson) : progress{};
            if (!is_attempted || p.passed < p.total)
                continue;
            out.lessons.push_back(lesson.id);
            student.unserved_passes.push_back(passes_.size());
            passes_.push_back(
                {student.person->id, lesson.id, now, now + std::max(staleness, base::duration{}), {}});
        }
    }
    return out;
}

base::result<gradebook::pass_result> gradebook::pass_lesson(
    std::int64_t user, std::int64_t lesson_id, base::time_point now, base::duration staleness, int tries)
{
    const auto row = row_of(user);
    if (!row)
        return row.error();
    const auto* const lesson = course_.find_lesson(lesson_id);
    if (lesson == nullptr)
        return base::fail(grade_errc::unknown_lesson, "lesson " + std::to_string(lesson_id));
    std::vector<const step*> steps;
    for (const auto& s : lesson->steps)
        if (s.slot >= 0 && s.is_enabled)
            steps.push_back(&s);
    if (steps.empty())
        return base::fail(
            grade_errc::nothing_to_pass, "lesson " + std::to_string(lesson_id) + " has no gradable step");
    return record_passed_steps(*row, steps, now, staleness, tries);
}

base::result<gradebook::pass_result> gradebook::pass_step(
    std::int64_t user, std::int64_t step_id, base::time_point now, base::duration staleness, int tries)
{
    const auto row = row_of(user);
    if (!row)
        return row.error();
    const auto task = gradable_step(step_id);
    if (!task)
        return task.error();
    const std::vector<const step*> steps{*task};
    return record_passed_steps(*row, steps, now, staleness, tries);
}

base::result<void> gradebook::record_view(std::int64_t user, base::time_point now)
{
    const auto row = row_of(user);
    if (!row)
        return row.error();
    enrollments_[*row].viewed_at = whole_milliseconds(now);
    ++changes_;
    return {};
}

base::result<void> gradebook::fail_step(std::int64_t user, std::int64_t step_id, base::time_point now)
{
    const auto row = row_of(user);
    if (!row)
        return row.error();
    const auto task = gradable_step(step_id);
    if (!task)
        return task.error();
    auto& student = enrollments_[*row];
    if (!can_submit(student, **task, now))
        return cannot_submit_error(**task);
    const int slot = (*task)->slot;
    auto& tries = attempt_of(student, slot);
    if (student.passed.test(slot) && tries.total == 0)
        tries = {slot, 1, 1};
    ++tries.total;
    submissions_.push_back({user, step_id, now, false});
    return record_view(user, now);
}

base::result<void> gradebook::send_for_review(std::int64_t user, std::int64_t step_id, base::time_point now)
{
    const auto row = row_of(user);
    if (!row)
        return row.error();
    const auto task = gradable_step(step_id);
    if (!task)
        return task.error();
    if (!(*task)->review)
        return base::fail(grade_errc::nothing_to_pass, "step " + std::to_string(step_id) + " has no review");
    auto& student = enrollments_[*row];
    if (student.passed.test((*task)->slot) || !can_submit(student, **task, now))
        return cannot_submit_error(**task);
    auto& a = attempt_of(student, (*task)->slot);
    a.first_success = ++a.total;
    a.is_sent_for_review = true;
    submissions_.push_back({user, step_id, now});
    return record_view(user, now);
}

void gradebook::reveal_due_passes(base::time_point now)
{
    while (!pending_.empty() && pending_.begin()->first <= now) {
        const auto p = pending_.begin()->second;
        pending_.erase(pending_.begin());
        reveal_pass(p.row, p.slot, p.worth);
    }
}

bool gradebook::refresh_row(std::int64_t row_id, base::time_point now)
{
    const auto at = std::ranges::find(enrollments_, row_id, &enrollment::row_id);
    if (at == enrollments_.end())
        return false;
    const auto row = static_cast<std::size_t>(at - enrollments_.begin());
    for (auto change = pending_.begin(); change != pending_.end();) {
        if (change->second.row == row) {
            reveal_pass(row, change->second.slot, change->second.worth);
            change = pending_.erase(change);
        }
        else {
            ++change;
        }
    }
    for (const auto i : at->unserved_passes)
        passes_[i].visible_at = std::min(passes_[i].visible_at, now);
    return true;
}

grade_page gradebook::select_page(const grade_query& query) const
{
    std::string filter =
        std::to_string(query.user.value_or(0)) + "|" + std::to_string(query.class_id.value_or(0)) + "|" +
        (query.is_teacher ? (*query.is_teacher ? "1" : "0") : "-") +
        (query.include_unlisted ? "|all|" : "|") + std::to_string(query.shuffled_by.value_or(0)) + "|" +
        query.order + "|" + query.search;
    if (filter != selected_for_ || selected_at_ != changes_) {
        selected_.clear();
        const auto needle = base::to_lower(query.search);
        const auto matches_query = [&](const enrollment& student) {
            if (student.has_left || !(student.on_pages || query.user || query.include_unlisted))
                return false;
            if (query.class_id && student.class_id != *query.class_id)
                return false;
            if (query.is_teacher && student.is_teacher != *query.is_teacher)
                return false;
            return needle.empty() || std::to_string(student.person->id) == needle ||
                   base::to_lower(student.person->first_name + " " + student.person->last_name)
                       .contains(needle) ||
                   base::to_lower(student.person->email).contains(needle);
        };
        if (query.user) {
            const auto at = by_user_.find(*query.user);
            if (at != by_user_.end() && matches_query(enrollments_[at->second]))
                selected_.push_back(at->second);
        }
        else {
            for (std::size_t i = 0; i < enrollments_.size(); ++i)
                if (matches_query(enrollments_[i]))
                    selected_.push_back(i);
        }
        if (query.shuffled_by) {
            seeded_random random(*query.shuffled_by);
            for (auto left = selected_.size(); left > 1; --left)
                std::swap(selected_[left - 1], selected_[random.next() % left]);
        }
        // Stable sorts, from the last key to the first. Without a key, rows stay in creation order, which is
        // by id.
        auto keys = split(query.order, ',');
        for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
            const bool is_descending = key->starts_with('-');
            const auto name = is_descending ? key->substr(1) : *key;
            const auto by = [&](auto value) {
                std::ranges::stable_sort(selected_, [&](std::size_t left, std::size_t right) {
                    return is_descending ? value(enrollments_[right]) < value(enrollments_[left])
                                         : value(enrollments_[left]) < value(enrollments_[right]);
                });
            };
            if (name == "id")
                by([](const enrollment& student) { return student.row_id; });
            else if (name == "score")
                by([](const enrollment& student) { return student.score; });
            else if (name == "last_viewed")
                by([](const enrollment& student) { return student.viewed_at.value_or(base::time_point{}); });
        }
        selected_for_ = std::move(filter);
        selected_at_ = changes_;
    }
    grade_page out;
    const auto first = (static_cast<std::size_t>(query.page) - 1) * static_cast<std::size_t>(query.page_size);
    const auto last = std::min(first + static_cast<std::size_t>(query.page_size), selected_.size());
    for (std::size_t i = first; i < last; ++i)
        out.rows.push_back(selected_[i]);
    out.has_next = last < selected_.size() && first < selected_.size();
    out.has_previous = query.page > 1;
    return out;
}

void gradebook::append_row(
    std::string& out, std::size_t row, base::time_point now, std::vector<std::size_t>& served) const
{
    const auto& e = enrollments_[row];
    rows_.append_row_json(out, e);
    for (const auto i : e.unserved_passes)
        if (passes_[i].visible_at <= now)
            served.push_back(i);
}

void gradebook::mark_served(const std::vector<std::size_t>& served, base::time_point now)
{
    for (const auto i : served) {
        auto& record = passes_[i];
        if (record.served_at)
            continue;
        record.served_at = now;
        std::erase(enrollments_[by_user_.at(record.user)].unserved_passes, i);
    }
}

gradebook::progress gradebook::lesson_progress(const enrollment& student, const lesson& lesson) const
{
    progress out;
    for (const auto& step : lesson.steps) {
        if (step.slot < 0)
            continue;
        ++out.total;
        out.passed += student.passed.test(step.slot) ? 1 : 0;
    }
    return out;
}

int gradebook::count_passed_by(const step& step) const
{
    const auto slot = static_cast<std::size_t>(step.slot);
    return step.slot >= 0 && slot < passed_by_.size() ? passed_by_[slot] : 0;
}

} // namespace coursegate::sandbox
