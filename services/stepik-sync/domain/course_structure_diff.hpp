// A course's structure, and the difference between two snapshots of it.
#pragma once

#include "domain/grade_row_change.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stepik_sync {

struct course_step
{
    std::int64_t id = 0;
    int position = 0;
    std::string block; // the step's type, such as "choice"; empty: Stepik did not return the step
    bool gradable = false;
    bool is_enabled = true; // a disabled task still counts in gradable_steps(), but is not required
    bool is_reviewed = false;
    int max_submissions = 0; // 0: no limit
};

struct course_lesson
{
    std::int64_t id = 0;
    std::int64_t module_id = 0;
    int position = 0; // within its module
    std::string title;
    std::vector<course_step> steps;
    bool opaque = false; // Stepik hid the lesson or its steps: the stored data stays
    open_period period{};

    // At least 1 for an opaque lesson with no known steps. A rule may open a lesson without tasks, so a
    // hidden lesson must not look like one.
    int gradable_steps() const;
};

struct course_module
{
    std::int64_t id = 0;
    int position = 0;
    std::string title;
};

struct course_structure
{
    std::vector<course_module> modules;
    std::vector<course_lesson> lessons;
};

// One snapshot of the structure. It records what Stepik did not return, so that those objects are not taken for
// deleted.
struct structure_snapshot
{
    course_structure structure;
    std::set<std::int64_t> skipped_modules; // listed by the course but unreadable: the stored data stays
    bool units_incomplete = false;          // some unit was unreadable: no lesson counts as removed
};

// What is stored of a course.
struct known_lesson
{
    std::int64_t id = 0;
    std::int64_t module_id = 0;
    int position = 0;
    std::string title;
    int steps_amount = 0;
    int gradable_steps = 0;
    bool is_removed = false;
    open_period period{};
};
struct known_step
{
    std::int64_t id = 0;
    std::int64_t lesson_id = 0;
    int position = 0;
    std::string block;
    bool gradable = false;
    bool is_removed = false;
    bool is_enabled = true;
    bool is_reviewed = false;
    int max_submissions = 0;
};
struct known_structure
{
    std::vector<course_module> modules; // without the removed ones
    std::vector<known_lesson> lessons;
    std::vector<known_step> steps;
};

// What to write. Nothing is ever deleted: progress and grants name these ids.
struct structure_change
{
    course_structure current;          // modules and lessons to store; opaque lessons keep their known steps
    std::vector<std::int64_t> added;   // lessons, ascending
    std::vector<std::int64_t> moved;   // in another module, or at another position
    std::vector<std::int64_t> removed; // lessons gone from the course
    std::vector<std::int64_t> vanished_modules;
    std::vector<std::int64_t> vanished_steps;
    bool differs = false; // anything changed, including titles and steps
    int steps = 0;        // of the lessons in the course now
    std::vector<std::int64_t> lessons_without_tasks;
};

// `seen_in_grades`: steps that rows of the gradebook list; they are gradable whatever their block type says.
structure_change diff_structure(const known_structure& stored_structure, const structure_snapshot& snapshot,
    const std::set<std::int64_t>& seen_in_grades);

} // namespace coursegate::stepik_sync
