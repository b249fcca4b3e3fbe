// The rows of `course-grades`, shaped byte for byte like the recorded one.
//
// A row is 60 KB and a sweep of 10,000 students reads 600 MB, so rows are put together from prepared fragments: per
// step passed and not passed, and per lesson for the two common cases "nothing" and "everything passed".
#pragma once

#include "domain/stepik/enrollment.hpp"

namespace coursegate::sandbox {

// Not thread safe. `outline` must outlive it.
class grade_rows
{
public:
    explicit grade_rows(const course& outline) : course_(outline) {}

    void append_row_json(std::string& out, const enrollment& student) const; // as JSON

private:
    struct step_fragment // one step, ready to print
    {
        int slot = 0;
        int worth = 0;
        std::string key; // `"1855603-2":{"step_id":7689619,"is_passed":`
        bool review = false, giving_finished = false, integer_zero = false;
        std::string passed, untouched;
    };
    struct block // one lesson
    {
        std::vector<step_fragment> fragments;
        std::string all_passed, untouched;
    };
    void rebuild_layout() const; // rebuilds blocks_ when the course changed
    void add_block(std::int64_t lesson_id, std::vector<step> steps) const;
    static std::string render_step(const step_fragment& fragment, bool is_passed, const attempt& tries);

    const course& course_;
    mutable std::vector<block> blocks_; // in the order of the recorded row: section, lesson id, step id
    mutable int laid_out_ = 0;          // the course revision that blocks_ was built from
};

} // namespace coursegate::sandbox
