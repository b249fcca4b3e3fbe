// monitor.rounds: the canary's rounds, and how far each has come.
//
// Each step is one transaction, including its events. A crash between two steps leaves an unfinished round:
// its lesson closes by itself after ten minutes (v_entitlements), and the next round can begin three minutes
// after this round began.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::monitor {

struct round
{
    base::uuid round_id{};
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::optional<std::int64_t> lesson_id{}; // the lesson to open; nullopt: none in this round
};

// Requests the student's progress from Stepik, in the course whose turn it is. Returns nullopt if there is no
// such student, none of their courses is connected, or another round is under way.
std::optional<round> begin_round(
    db::transaction& tx, const std::string& email, std::chrono::seconds between_videos);
// True if the canary can't run: there is no such account, or it is in no course here.
bool is_nobody(db::transaction& tx, const std::string& email);
void open_lesson(db::transaction& tx, const round& r);
void close_lesson(db::transaction& tx, const round& r); // does nothing if the lesson is not open
// Also closes the lesson if it is still open.
void end_round(db::transaction& tx, const round& r, const std::string& piece, const std::string& detail);

// The state of a requested step.
struct progress
{
    bool is_done = false;
    bool is_taken = false;       // the responsible daemon has begun
    bool daemon_is_here = false; // that daemon has connections to the database
    bool is_unsent = false;      // our event is still in the outbox
    std::string problem;         // set if the step is done but failed
};
progress reading_of(db::transaction& tx, const round& r);
progress opening_of(db::transaction& tx, const round& r);
progress closing_of(db::transaction& tx, const round& r);
progress answering_of(db::transaction& tx, const round& r); // whether Boomstream answers any course

struct last_round
{
    std::string piece; // the broken component; empty: none
    std::string detail;
    base::time_point ended_at{};
    double seconds = 0;
};
std::optional<last_round> find_last_round(db::transaction& tx);

} // namespace coursegate::monitor
