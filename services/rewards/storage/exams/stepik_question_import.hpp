// Asks stepik-sync for the steps of a course with their correct answers, and reads what it found.
//
// Steps are copied, so a change on Stepik does not change an exam. Stepik's `step-sources` has not been called with a
// real author's keys; its format is taken from public programs.
#pragma once

#include "domain/exams/exam_settings.hpp"
#include "domain/exams/question_validation.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::rewards {

struct step_location
{
    std::int64_t lesson_id = 0;
    std::string lesson_title{};
    int position = 0; // in the lesson, from 1
};

// The last three are stepik-sync's words, in learning.v_step_readings.
enum class step_import_state
{
    not_requested,
    waiting,
    read,
    refused, // Stepik does not show the answers to the course's keys
    failed,  // Stepik or stepik-sync did not answer
};
BOOST_DESCRIBE_ENUM(step_import_state, not_requested, waiting, read, refused, failed)

constexpr step_import_state fallback_of(step_import_state)
{
    return step_import_state::failed;
}

constexpr std::string_view api_name(step_import_state state)
{
    switch (state) {
    case step_import_state::waiting:
        return "pending";
    case step_import_state::read:
        return "ready";
    case step_import_state::not_requested:
    case step_import_state::refused:
    case step_import_state::failed:
        break;
    }
    return base::name_of(state);
}

struct importable_steps
{
    step_import_state state = step_import_state::not_requested;
    std::optional<base::time_point> read_at{};
    // In the course's order, compared with the exam; only in the state `read`.
    std::vector<question_draft> drafts{};
    std::vector<step_location> locations{}; // of each draft
};

// The caller has called load_editable_exam().
importable_steps load_importable_steps(db::transaction& tx, const exam& exam);

// Publishes questions_requested, unless the course's last request is still in progress or a few seconds old. A crash
// before COMMIT leaves nothing. After COMMIT the outbox has the event; two minutes without a response are `failed`,
// and the author may ask again.
void request_stepik_steps(db::transaction& tx, const site::actor& by, const exam& exam);

// Adds the offered steps with these ids (nullopt: all), as far as they are new. Returns how many.
int import_steps(db::transaction& tx, const site::actor& by, const exam& exam,
    const std::optional<std::set<std::int64_t>>& step_ids);

} // namespace coursegate::rewards
