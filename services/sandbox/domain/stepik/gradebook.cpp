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

bool is_sent_for_review(const enrollment& e, const step& task)
{
    const auto* const tried = e.find_attempt(task.slot);
    return tried != nullptr && tried->is_sent_for_review;
}

base::time_point whole_milliseconds(base::time_point t)
{
    return std::chrono::floor<std::chrono::milliseconds>(t);
}

base::time_point parse_time(std::string_view text)
{
    const auto t = base::parse_iso8601(text);
    if (!t)
        throw std::invalid_argument("recorded row: a time is expected: " + std::string(text));
    return *t;
}

} // namespace

const std::error_category& grade_category() noexcept
{
    static const gradebook_error_category instance;
    return instance;
}

std::error_code make_error_code(grade_errc e) noexcept
{
    return {static_cast<int>(e), grade_category()};
}

enrollment& gradebook::enrol(const person& p, const enrol_options& o)
{
    if (const auto at = by_user_.find(p.id); at != by_user_.end()) {
        row_change back;
        back.enrolled = true;
        static_cast<void>(update_enrollment(p.id, back, o.joined_at));
        return enrollments_[at->second];
    }
    const auto row = enrollments_.size();
    enrollment e;
    e.row_id = first_row_id + static_cast<std::int64_t>(row);
    e.member_id = first_member_id + static_cast<std::int64_t>(row);
    e.person = &p;
    e.klass = o.klass;
    e.is_teacher = o.is_teacher;
    e.joined_at = whole_milliseconds(o.joined_at);
    if (o.viewed_at)
        e.viewed_at = whole_milliseconds(*o.viewed_at);
    enrollments_.push_back(std::move(e));
    by_user_.emplace(p.id, row);
    ++changes_;

    int lessons = 0;
    for (const auto& s : course_.sections()) {
        for (const auto& l : s.lessons) {
            if (l.slots() == 0 || lessons >= o.passed_lessons)
                continue;
            ++lessons;
            for (const auto& st : l.steps) {
                if (st.slot < 0)
                    continue;
                enrollments_[row].passed.set(st.slot);
                submissions_.push_back({p.id, st.id, o.joined_at});
                reveal_pass(row, st.slot, st.review ? 0 : st.worth);
            }
        }
    }
    if (lessons > 0 && !enrollments_[row].viewed_at)
        enrollments_[row].viewed_at = whole_milliseconds(o.joined_at);
    return enrollments_[row];
}

base::result<void> gradebook::update_enrollment(std::int64_t user, const row_change& c, base::time_point now)
{
    const auto at = by_user_.find(user);
    if (at == by_user_.end())
        return unknown_student_error(user);
    auto& e = enrollments_[at->second];
    if (c.enrolled && *c.enrolled == e.has_left) {
        e.has_left = !*c.enrolled;
        if (*c.enrolled)
            e.joined_at = whole_milliseconds(now);
    }
    e.is_teacher = c.is_teacher.value_or(e.is_teacher);
    e.on_pages = c.on_pages.value_or(e.on_pages);
    ++changes_;
    return {};
}

std::size_t gradebook::enrolled_count() const
{
    return static_cast<std::size_t>(std::ranges::count(enrollments_, false, &enrollment::has_left));
}

void gradebook::enrol_from_recorded_row(const person& p, std::string_view text)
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
            enrol_options o;
            o.is_teacher = true;
            o.joined_at = parse_time(cells[4]);
            o.viewed_at = parse_time(cells[5]);
            auto& e = enrol(p, o);
            e.row_id = number(1);
            e.member_id = number(3);
            row = by_user_.at(p.id);
            continue;
        }
        const auto location = course_.find_step(number(1));
        if (!row || location.step == nullptr)
            throw std::invalid_argument("recorded row: " + std::string(line));
        auto& e = enrollments_[*row];
        if (cells[0] == "passed") {
            if (cells.size() == 4)
                attempt_of(e, location.step->slot) = {
                    location.step->slot, static_cast<int>(number(2)), static_cast<int>(number(3))};
            e.passed.set(location.step->slot);
            reveal_pass(*row, location.step->slot, location.step->review ? 0 : location.step->worth);
        }
        else if (cells[0] == "tried") {
            attempt_of(e, location.step->slot).total = static_cast<int>(number(2));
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

attempt& gradebook::attempt_of(enrollment& e, int slot)
{
    const auto at = std::ranges::lower_bound(e.attempts, slot, {}, &attempt::slot);
    if (at != e.attempts.end() && at->slot == slot)
        return *at;
    return *e.attempts.insert(at, attempt{slot, 0, 0});
}

void gradebook::reveal_pass(std::size_t row, int slot, int worth)
{
    auto& e = enrollments_[row];
    if (e.shown.test(slot))
        return;
    e.shown.set(slot);
    e.score += worth;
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

bool gradebook::can_submit(const enrollment& e, const step& task, base::time_point now) const
{
    const auto* const tried = e.find_attempt(task.slot);
    const bool has_attempts =
        task.max_submissions == 0 || tried == nullptr || tried->total < task.max_submissions;
    return has_attempts && !is_sent_for_review(e, task) &&
           course_.find_step(task.id).section->dates.is_active(now);
}

base::result<gradebook::pass_result> gradebook::record_passed_steps(std::size_t row,
    const std::vector<const step*>& steps, base::time_point now, base::duration staleness, int tries)
{
    auto& e = enrollments_[row];
    for (const auto* s : steps)
        if (!e.passed.test(s->slot) && !is_sent_for_review(e, *s) && !can_submit(e, *s, now))
            return cannot_submit_error(*s);
    pass_result out;
    for (const auto* s : steps) {
        const bool is_accepted = is_sent_for_review(e, *s);
        if (!is_accepted)
            e.viewed_at = whole_milliseconds(now);
        if (e.passed.test(s->slot))
            continue;
        e.passed.set(s->slot);
        ++out.steps;
        if (!is_accepted)
            submissions_.push_back({e.person->id, s->id, now});
        if (!is_accepted && (tries > 1 || e.find_attempt(s->slot) != nullptr)) {
            auto& a = attempt_of(e, s->slot);
            a.total += tries;
            a.first_success = a.total;
        }
        const int worth = s->review ? 0 : s->worth;
        if (staleness.count() <= 0)
            reveal_pass(row, s->slot, worth);
        else
            pending_.emplace(now + staleness, pending{row, s->slot, worth});
    }
    ++changes_;
    if (out.steps == 0)
        return out;
    for (const auto& section : course_.sections()) {
        for (const auto& l : section.lessons) {
            const bool touched = std::ranges::any_of(steps,
                [&](const step* s) { return s >= l.steps.data() && s < l.steps.data() + l.steps.size(); });
            const auto p = touched ? lesson_progress(e, l) : progress{};
            if (!touched || p.passed < p.total)
                continue;
            out.lessons.push_back(l.id);
            e.unserved.push_back(passes_.size());
            passes_.push_back({e.person->id, l.id, now, now + std::max(staleness, base::duration{}), {}});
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
    const auto* const l = course_.find_lesson(lesson_id);
    if (l == nullptr)
        return base::fail(grade_errc::unknown_lesson, "lesson " + std::to_string(lesson_id));
    std::vector<const step*> steps;
    for (const auto& s : l->steps)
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
    auto& e = enrollments_[*row];
    if (!can_submit(e, **task, now))
        return cannot_submit_error(**task);
    const int slot = (*task)->slot;
    auto& a = attempt_of(e, slot);
    if (e.passed.test(slot) && a.total == 0)
        a = {slot, 1, 1};
    ++a.total;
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
    auto& e = enrollments_[*row];
    if (e.passed.test((*task)->slot) || !can_submit(e, **task, now))
        return cannot_submit_error(**task);
    auto& a = attempt_of(e, (*task)->slot);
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
    for (auto p = pending_.begin(); p != pending_.end();) {
        if (p->second.row == row) {
            reveal_pass(row, p->second.slot, p->second.worth);
            p = pending_.erase(p);
        }
        else {
            ++p;
        }
    }
    for (const auto i : at->unserved)
        passes_[i].visible_at = std::min(passes_[i].visible_at, now);
    return true;
}

grade_page gradebook::select_page(const grade_query& q) const
{
    std::string filter = std::to_string(q.user.value_or(0)) + "|" + std::to_string(q.klass.value_or(0)) +
                         "|" + (q.is_teacher ? (*q.is_teacher ? "1" : "0") : "-") +
                         (q.include_unlisted ? "|all|" : "|") + std::to_string(q.shuffled_by.value_or(0)) +
                         "|" + q.order + "|" + q.search;
    if (filter != selected_for_ || selected_at_ != changes_) {
        selected_.clear();
        const auto needle = base::to_lower(q.search);
        const auto fits = [&](const enrollment& e) {
            if (e.has_left || !(e.on_pages || q.user || q.include_unlisted))
                return false;
            if (q.klass && e.klass != *q.klass)
                return false;
            if (q.is_teacher && e.is_teacher != *q.is_teacher)
                return false;
            return needle.empty() || std::to_string(e.person->id) == needle ||
                   base::to_lower(e.person->first_name + " " + e.person->last_name).find(needle) !=
                       std::string::npos ||
                   base::to_lower(e.person->email).find(needle) != std::string::npos;
        };
        if (q.user) {
            const auto at = by_user_.find(*q.user);
            if (at != by_user_.end() && fits(enrollments_[at->second]))
                selected_.push_back(at->second);
        }
        else {
            for (std::size_t i = 0; i < enrollments_.size(); ++i)
                if (fits(enrollments_[i]))
                    selected_.push_back(i);
        }
        if (q.shuffled_by) {
            seeded_random random(*q.shuffled_by);
            for (auto left = selected_.size(); left > 1; --left)
                std::swap(selected_[left - 1], selected_[random.next() % left]);
        }
        // Stable sorts, from the last key to the first. Without a key, rows stay in creation order, which is
        // by id.
        auto keys = split(q.order, ',');
        for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
            const bool down = key->starts_with('-');
            const auto name = down ? key->substr(1) : *key;
            const auto by = [&](auto value) {
                std::ranges::stable_sort(selected_, [&](std::size_t a, std::size_t b) {
                    return down ? value(enrollments_[b]) < value(enrollments_[a])
                                : value(enrollments_[a]) < value(enrollments_[b]);
                });
            };
            if (name == "id")
                by([](const enrollment& e) { return e.row_id; });
            else if (name == "score")
                by([](const enrollment& e) { return e.score; });
            else if (name == "last_viewed")
                by([](const enrollment& e) { return e.viewed_at.value_or(base::time_point{}); });
        }
        selected_for_ = std::move(filter);
        selected_at_ = changes_;
    }
    grade_page out;
    const auto first = (static_cast<std::size_t>(q.page) - 1) * static_cast<std::size_t>(q.page_size);
    const auto last = std::min(first + static_cast<std::size_t>(q.page_size), selected_.size());
    for (std::size_t i = first; i < last; ++i)
        out.rows.push_back(selected_[i]);
    out.has_next = last < selected_.size() && first < selected_.size();
    out.has_previous = q.page > 1;
    return out;
}

void gradebook::append_row(
    std::string& out, std::size_t row, base::time_point now, std::vector<std::size_t>& served) const
{
    const auto& e = enrollments_[row];
    rows_.append_row_json(out, e);
    for (const auto i : e.unserved)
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
        std::erase(enrollments_[by_user_.at(record.user)].unserved, i);
    }
}

gradebook::progress gradebook::lesson_progress(const enrollment& e, const lesson& l) const
{
    progress out;
    for (const auto& s : l.steps) {
        if (s.slot < 0)
            continue;
        ++out.total;
        out.passed += e.passed.test(s.slot) ? 1 : 0;
    }
    return out;
}

int gradebook::count_passed_by(const step& s) const
{
    const auto slot = static_cast<std::size_t>(s.slot);
    return s.slot >= 0 && slot < passed_by_.size() ? passed_by_[slot] : 0;
}

} // namespace coursegate::sandbox
