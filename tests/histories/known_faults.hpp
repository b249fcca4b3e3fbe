// Faults that the product has for now, while the model describes the right behaviour. Nearly all have one cause: what a
// student has unlocked is inferred from grants, and is copied when accounts merge or a Stepik ID or a video moves.
#pragma once

#include "player.hpp"

namespace coursegate::histories {

struct known_fault
{
    std::string name;
    std::string description;
    std::string shortest_history;
    symptom what{};
    // Regular expressions, all of which a shrunk history must match when it is written on one line, followed by "=>"
    // and the failure's detail. Each of its steps is necessary, so they name only those that set this fault apart.
    std::vector<std::string> patterns;
    // What must hold for the remaining account before a merge. It tells the fault from a merge that ignores all locks.
    bool (*remaining_account)(const model&, account_id) = nullptr;
};

extern const std::vector<known_fault> known_faults;

// Returns nullptr for an unexpected failure.
const known_fault* classify(const playback& shrunk);

} // namespace coursegate::histories
