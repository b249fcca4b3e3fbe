// Decides whether a student has left the course, or whether we just can't see the student any more.
//
// A student has left if a full sweep of the gradebook did not list them and a lookup of that student finds no row. The
// exception is when many or all students are missing at once, because credentials that have lost their permissions look
// the same. Then the course's public number of students must have dropped, too.
//
// Many means more than five and more than a fifth. The course's page then tells the author.
#pragma once

#include <chrono>
#include <optional>

namespace coursegate::stepik_sync {

struct absence_facts
{
    int enrolled = 0;              // students known to be enrolled
    int missing = 0;               // those that the last full sweep did not list
    int listed = 0;                // rows in that sweep
    std::optional<int> learners{}; // as Stepik's course object says
};
bool is_absence_plausible(const absence_facts& facts);

// The backoff before the next lookup of a student, after the n-th absence in a row (n from 1). A sweep finds most
// students who join a course; ten thousand who never join must not cost calls forever. `is_in_other_course`: the
// student is in another course here, and so is seldom in this course too. Such students back off sooner: 10,000 of them
// in 5 courses would cost 40,000 lookups per round.
std::chrono::seconds backoff_after_absence(
    int absences, std::chrono::seconds sweep_every, bool is_in_other_course = false);

} // namespace coursegate::stepik_sync
