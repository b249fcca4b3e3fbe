// A course's enrollments and the students' passes.
//
// The book stores separately what a student did and what the grades show. With a staleness delay, the grades
// follow later.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/result.hpp"
#include "domain/stepik/grade_rows.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace coursegate::sandbox {

enum class grade_errc
{
    unknown_student = 1, // not enrolled in this course
    unknown_lesson,
    unknown_step,
    nothing_to_pass, // the lesson or step never appears in grades
    cannot_submit,   // its section is not active, no attempt is left, or it waits for its review
};
const std::error_category& grade_category() noexcept;
std::error_code make_error_code(grade_errc code) noexcept;

// One lesson of one student that became passed while the sandbox ran.
struct pass_record
{
    std::int64_t user = 0;
    std::int64_t lesson = 0;
    base::time_point passed_at{};
    base::time_point visible_at{}; // passed_at + staleness
    // When the first grades response that showed the pass was sent.
    std::optional<base::time_point> served_at{};
};

struct submission
{
    std::int64_t user = 0;
    std::int64_t step = 0;
    base::time_point at{};
    bool is_correct = true;
};

struct grade_query
{
    std::optional<std::int64_t> user, class_id;
    std::optional<bool> is_teacher;
    std::string search; // part of the name or email, or a whole user id
    std::string order;  // "-score,-id": keys id, score, last_viewed; others are ignored
    // If no order is requested, shuffles the rows with this seed, like a query without ORDER BY. Pages cut
    // from different orders repeat some rows and miss others.
    std::optional<std::uint64_t> shuffled_by;
    bool include_unlisted = false; // also rows that are on no page
    int page = 1;
    int page_size = 20;
};

struct grade_page
{
    std::vector<std::size_t> rows; // indices of enrollments()
    bool has_next = false;
    bool has_previous = false;
};

// Not thread safe. `outline` must outlive it.
class gradebook
{
public:
    explicit gradebook(course& outline) : course_(outline), rows_(outline) {}

    struct enrol_options
    {
        bool is_teacher = false;
        std::int64_t class_id = 0;
        base::time_point joined_at{};
        std::optional<base::time_point> viewed_at;
        int passed_lessons = 0; // of the course's gradable lessons, in course order; not listed in passes()
    };
    // Returns the existing row if the person is already enrolled; a person who had left comes back.
    enrollment& enrol(const person& person, const enrol_options& options);

    struct row_change
    {
        std::optional<bool> enrolled; // false: leaves and keeps their progress; true: joins again
        std::optional<bool> is_teacher;
        std::optional<bool> on_pages;
    };
    // unknown_student
    base::result<void> update_enrollment(std::int64_t user, const row_change& change, base::time_point now);
    std::size_t enrolled_count() const; // rows, teachers' included

    const std::vector<enrollment>& enrollments() const { return enrollments_; }
    const enrollment* find_enrollment(std::int64_t user) const; // also finds students who have left
    const std::deque<pass_record>& passes() const { return passes_; }
    const std::vector<submission>& submissions() const { return submissions_; }

    // Adds the recorded row (course/recorded-row.tsv) to this course. Throws std::invalid_argument naming the
    // line.
    void enrol_from_recorded_row(const person& person, std::string_view text);

    // What one call to record_passed_steps() changed.
    struct pass_result
    {
        int steps = 0;                     // newly passed
        std::vector<std::int64_t> lessons; // the lessons that this call completed
    };
    // All gradable steps of the lesson. `tries`: the number of the successful try. Passing again changes
    // nothing. A step that waits for its review is accepted, which is no submission and no visit. Errors:
    // unknown_student, unknown_lesson, nothing_to_pass, cannot_submit.
    base::result<pass_result> pass_lesson(std::int64_t user, std::int64_t lesson_id, base::time_point now,
        base::duration staleness, int tries = 1);
    // Errors: unknown_student, unknown_step, nothing_to_pass, cannot_submit.
    base::result<pass_result> pass_step(std::int64_t user, std::int64_t step_id, base::time_point now,
        base::duration staleness, int tries = 1);
    // The student only views the course: last_viewed changes, nothing else. Errors: unknown_student.
    base::result<void> record_view(std::int64_t user, base::time_point now);
    // A wrong submission: raises the step's count of submissions. Errors: unknown_student, unknown_step,
    // nothing_to_pass, cannot_submit.
    base::result<void> fail_step(std::int64_t user, std::int64_t step_id, base::time_point now);
    // A correct submission, after which the step waits. The errors are those of fail_step(); a step without a review is
    // nothing_to_pass.
    base::result<void> send_for_review(std::int64_t user, std::int64_t step_id, base::time_point now);

    // Makes delayed passes visible: all that are due by `now`, or all of one row
    // (course-grades/{id}/refresh).
    void reveal_due_passes(base::time_point now);
    bool refresh_row(std::int64_t row_id, base::time_point now); // false: no such row

    grade_page select_page(const grade_query& query) const;

    // One row as JSON. `served` collects the passes (indices of passes()) that this row is the first to show.
    void append_row(
        std::string& out, std::size_t row, base::time_point now, std::vector<std::size_t>& served) const;
    void mark_served(const std::vector<std::size_t>& served, base::time_point now);

    struct progress
    {
        int passed = 0, total = 0;
    };
    progress lesson_progress(const enrollment& student, const lesson& lesson) const;
    int count_passed_by(const step& step) const; // students who passed it, as steps show it

private:
    struct pending
    {
        std::size_t row = 0;
        int slot = 0;
        int worth = 0;
    };

    base::result<std::size_t> row_of(std::int64_t user) const; // only for a student who has not left
    base::result<const step*> gradable_step(std::int64_t step_id) const;
    bool can_submit(const enrollment& student, const step& task, base::time_point now) const;
    base::result<pass_result> record_passed_steps(std::size_t row, const std::vector<const step*>& steps,
        base::time_point now, base::duration staleness, int tries);
    void reveal_pass(std::size_t row, int slot, int worth);
    attempt& attempt_of(enrollment& student, int slot);

    course& course_;
    const grade_rows rows_;
    std::vector<enrollment> enrollments_;
    std::unordered_map<std::int64_t, std::size_t> by_user_;
    std::deque<pass_record> passes_;
    std::vector<submission> submissions_;
    std::multimap<base::time_point, pending> pending_;
    std::vector<int> passed_by_; // per slot
    std::uint64_t changes_ = 0;

    // Cache key of selected_ (filter and order); the pages of one sweep share it.
    mutable std::string selected_for_;
    mutable std::uint64_t selected_at_ = 0;
    mutable std::vector<std::size_t> selected_;
};

} // namespace coursegate::sandbox

template <>
struct std::is_error_code_enum<coursegate::sandbox::grade_errc> : std::true_type
{};
