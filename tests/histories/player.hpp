// Plays histories against the product and the model, and compares the two after each step.
#pragma once

#include "checks.hpp"
#include "grant_daemon.hpp"

namespace coursegate::histories {

struct playback
{
    history steps; // those that were played; a failure belongs to the last
    std::optional<histories::failure> failure{};
};

// Leaves out the steps that are impossible or have no effect. Then it starts the daemon and repairs Boomstream if
// necessary, so that every history ends with the strictest checks.
history normalise(const history& steps);

class player
{
public:
    player();

    // Each history begins with the same school.
    playback play(const history& steps);

private:
    struct progress;

    void perform(const step& next, progress& state);
    void pass_time(std::chrono::seconds elapsed, progress& state);
    void let_daemon_work(progress& state);
    void work_and_check(const step& last, progress& state);

    school_database database_;
    base::keyring keys_;
    gateway site_;
    grant_daemon daemon_;
};

} // namespace coursegate::histories
