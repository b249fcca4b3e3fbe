#include "player.hpp"

#include "coursegate/base/encoding.hpp"
#include "stepik_and_shop.hpp"

namespace coursegate::histories {

constexpr std::chrono::seconds short_timer{2};

struct player::progress
{
    model school;
    simulated_boomstream boomstream;
    checker checks;
};

history normalise(const history& steps)
{
    auto all = steps;
    all.insert(all.end(), {{action::start_daemon}, {action::repair_boomstream}, {action::enter_key}});
    history out;
    model school;
    std::ranges::copy_if(all, std::back_inserter(out), [&](const step& next) { return school.apply(next); });
    return out;
}

player::player()
    : keys_(base::secret(base::to_base64(base::random_bytes(32)))), site_(database_, keys_),
      daemon_(database_, keys_)
{
    const model school;
    write_course_structure(database_, school);
    site_.connect_courses(school);
    database_.take_events("accounts"); // The courses have no students yet.
    database_.save_rows();
}

playback player::play(const history& steps)
{
    database_.restore_rows();
    daemon_.crash();
    daemon_.purge_queue();
    site_.sign_up_student();

    playback out;
    progress state;
    try {
        for (const auto& next : normalise(steps)) {
            out.steps.push_back(next);
            perform(next, state);
            work_and_check(next, state);
        }
        const int calls_before_sweep = state.boomstream.call_count();
        daemon_.mark_everybody();
        work_and_check({action::start_daemon}, state);
        if (state.boomstream.call_count() != calls_before_sweep)
            throw failure{symptom::sweep_finds_work, "the hourly sweep has called Boomstream"};
    }
    catch (const failure& found) {
        out.failure = found;
    }
    catch (const std::exception& error) {
        out.failure = {symptom::exception, error.what()};
    }
    return out;
}

void player::perform(const step& next, progress& state)
{
    const auto before = state.school;
    state.school.apply(next);
    site_.perform(next, before, state.school);
    for (const auto& events : {database_.take_events("accounts"), perform_on_stepik(database_, next, before),
             perform_in_shop(database_, site_, next, before)})
        for (const auto& event : events)
            daemon_.enqueue(event);
    if (next.kind == action::stop_daemon)
        daemon_.crash();
    auto elapsed = state.school.now - before.now;
    if (before.may_have_failed_calls && state.school.is_settled()) {
        // The backoff of a call without a response begins only when the daemon notices it.
        pass_time(retry_delay, state);
        daemon_.run_timers();
        elapsed -= retry_delay;
    }
    if (elapsed > moment::zero())
        pass_time(elapsed, state);
    site_.run_timer();
    for (const auto& event : database_.take_events("accounts"))
        daemon_.enqueue(event);
    state.boomstream.follow(state.school);
}

void player::pass_time(std::chrono::seconds elapsed, progress& state)
{
    database_.pass_time(elapsed);
    daemon_.pass_time(elapsed);
    state.boomstream.pass_time(elapsed);
}

// Some work waits for a timer of a few seconds. The model ignores those, because its own times are minutes apart.
void player::let_daemon_work(progress& state)
{
    constexpr int max_pauses = 5;
    constexpr std::chrono::seconds request_timer{15};
    constexpr auto count_pending_requests = "select count(*) from access.v_requests where state = 'pending'";
    daemon_.work(state.boomstream);
    if (state.school.is_settled() && database_.query_number(count_pending_requests) > 0) {
        pass_time(request_timer, state);
        daemon_.mark_unfinished_students();
        daemon_.work(state.boomstream);
    }
    for (int pauses = 0; state.school.is_settled() && daemon_.has_work_within(short_timer); ++pauses) {
        if (pauses == max_pauses)
            throw std::runtime_error("the daemon looks at the student again and again");
        pass_time(short_timer, state);
        daemon_.work(state.boomstream);
    }
    state.checks.check_events(database_.take_events("access"));
}

void player::work_and_check(const step& last, progress& state)
{
    if (state.school.is_daemon_running)
        let_daemon_work(state);
    const auto shown = site_.read_pages(state.school);
    state.checks.check_pages(state.school, last, shown);
    state.checks.check_dead_key(state.school, last, shown, state.boomstream);
    check_boomstream(state.school, shown, state.boomstream);
    try {
        check_health(state.school, shown, site_.read_health());
    }
    catch (const failure&) {
        // In an outage the short timers have not run yet, and Health has five minutes.
        if (!state.school.is_daemon_running || !daemon_.has_work_within(short_timer))
            throw;
        daemon_.recheck_students_within(short_timer, state.boomstream);
        state.checks.check_events(database_.take_events("access"));
        check_health(state.school, site_.read_pages(state.school), site_.read_health());
    }
}

} // namespace coursegate::histories
