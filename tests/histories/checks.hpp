// What must hold after each step. The checks see only what others see: pages, events and Boomstream.
#pragma once

#include "gateway.hpp"
#include "simulated_boomstream.hpp"

#include <tuple>

namespace coursegate::histories {

BOOST_DEFINE_ENUM_CLASS(symptom, earned_video_missing, unearned_video_shown, video_interrupted,
    shown_code_refused, stray_code_works, wrong_event, sweep_finds_work, waiting_unreported, false_alarm,
    exception)

// The checks throw it.
struct failure
{
    symptom kind{};
    std::string detail;
};

// Lives for one history.
class checker
{
public:
    void check_pages(const model& school, const step& last, const std::vector<shown_video>& shown);
    // A lock or a closure in the working course ends its code, whatever the course with the dead key needs.
    void check_dead_key(const model& school, const step& last, const std::vector<shown_video>& shown,
        simulated_boomstream& boomstream);
    void check_events(const std::vector<events::envelope>& published);

private:
    using place = std::tuple<account_id, lesson_name, int>; // of a part

    std::map<place, std::string> playing_; // the videos that were shown and earned after the last step
    std::vector<shown_video> shown_before_;
    std::optional<course_name> dead_course_;                 // when the daemon last ran
    std::optional<course_name> unchecked_course_;            // that course, while the daemon is down
    std::set<base::uuid> issued_;                            // grants whose last event is grant_issued
    std::set<std::pair<base::uuid, lesson_name>> announced_; // by a grant_issued for this user
};

void check_boomstream(
    const model& school, const std::vector<shown_video>& shown, simulated_boomstream& boomstream);

// Health knows of each student who lacks an earned video, and of nobody else (decision 127).
void check_health(const model& school, const std::vector<shown_video>& shown, const health_report& health);

} // namespace coursegate::histories
