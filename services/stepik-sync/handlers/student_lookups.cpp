#include "handlers/student_lookups.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "handlers/progress_metrics.hpp"

namespace coursegate::stepik_sync {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::seconds course_backoff = 60s; // backoff after a connection problem
constexpr std::chrono::seconds inconclusive_backoff = 10min;
constexpr int max_inconclusive_lookups = 5; // in a row; more tries would tell nothing new
constexpr int yield_ticks = 3;              // between two rounds while the budget is used up
constexpr int idle_ticks = 10; // no hurry: a missing student has been missing since the last sweep

void count_lookup(const char* kind, std::string_view outcome)
{
    metrics::get_counter("coursegate_stepik_lookups_total", "Individual student lookups",
        {{"kind", kind}, {"outcome", std::string(outcome)}})
        .increment();
}

bool is_rate_limit_error(const base::error& error)
{
    return error.code == stepik_errc::rate_limited || error.code == stepik_errc::busy;
}

std::chrono::seconds backoff_after(const base::error& error, bool is_refused)
{
    if (is_rate_limit_error(error))
        return 2s;
    return is_refused ? inconclusive_backoff : course_backoff;
}

// True if calls for other courses may fail, too.
bool may_affect_all_courses(const base::error& error)
{
    return is_rate_limit_error(error) || error.code == stepik_errc::unreachable;
}

async::task<base::result<email_search>> search_by_email(
    stepik_client& client, const application& app, const email_claim& claim)
{
    const auto learners = co_await client.find_students_by_email(app, claim.learners_group, claim.email);
    if (!learners.has_value())
        co_return learners.error();
    email_search out;
    out.learners = *learners;
    if (learners->size() != 1)
        co_return out;
    const auto is_exact =
        co_await client.is_exact_match(app, claim.learners_group, claim.email, learners->front());
    if (!is_exact.has_value())
        co_return is_exact.error();
    out.is_exact = *is_exact;
    co_return out;
}

} // namespace

lookups::lookups(stepik_client& stepik, student_reader& reader, lookup_store& students, email_store& emails,
    structure_store& structure, connection_monitor& monitor, const base::keyring& keys)
    : stepik_(stepik), reader_(reader), students_(students), emails_(emails), structure_(structure),
      monitor_(monitor), keys_(keys)
{}

void lookups::start(async::task_group& background, bool is_budget_used_up)
{
    is_budget_used_up_ = is_budget_used_up;
    if (is_busy_ || ++ticks_ < next_tick_)
        return;
    ticks_ = 0;
    is_busy_ = true;
    if (!background.spawn("stepik-sync.lookups", [this] { return run_round(); }))
        is_busy_ = false; // stopping
}

async::task<void> lookups::run_round()
{
    struct busy_guard
    {
        ~busy_guard() { is_busy = false; }
        bool& is_busy;
    };
    const busy_guard guard{is_busy_};
    try {
        const bool was_due = co_await run_due_lookups(5s);
        next_tick_ = !was_due ? idle_ticks : is_budget_used_up_ ? yield_ticks : 1;
    }
    catch (const base::dependency_down& error) {
        log::info("individual student lookups postponed", {{"error", error.what()}});
    }
}

async::task<bool> lookups::run_due_lookups(std::chrono::milliseconds max_wait)
{
    const auto started_at = std::chrono::steady_clock::now();
    const auto claimed_before = claimed_;
    bool has_more_students = true;
    bool has_more_emails = true;
    // Alternate, so that neither kind waits behind thousands of the other.
    while ((has_more_students || has_more_emails) && std::chrono::steady_clock::now() - started_at < max_wait)
    {
        if (has_more_students)
            has_more_students = co_await look_up_next_student();
        if (has_more_emails)
            has_more_emails = co_await look_up_next_email();
        if (is_budget_used_up_)
            break;
    }
    co_return claimed_ != claimed_before;
}

bool lookups::is_per_student_error(std::int64_t course_id, const base::error& error)
{
    if (is_object_specific_error(error) && ++refusals_[course_id] < max_inconclusive_lookups)
        return true;
    refusals_.erase(course_id);
    return false;
}

async::task<bool> lookups::look_up_next_student()
{
    const auto claim = co_await students_.claim_next_lookup();
    if (!claim)
        co_return false;
    ++claimed_;
    const auto snapshot =
        co_await reader_.read(claim->course, claim->stepik_user_id, call_priority::scheduled);
    if (!snapshot.has_value())
        co_return co_await handle_failure(*claim, snapshot.error());
    refusals_.erase(claim->course.course_id);
    if (snapshot->is_unreadable) {
        co_await students_.postpone_course(*claim, inconclusive_backoff);
        count_lookup("student", "unreadable");
        co_return true;
    }
    if (!snapshot->row) {
        const auto outcome = co_await resolve_absence(*claim, *snapshot);
        count_lookup("student", outcome == absence::left          ? "left"
                                : outcome == absence::implausible ? "doubted"
                                                                  : "absent");
        co_return true;
    }
    const auto saved = co_await students_.record_enrolled(*claim, *snapshot);
    implausible_absences_.erase(claim->course.course_id);
    record_row_metrics(saved, /*malformed=*/0, read_source::missing_student_lookup,
        std::chrono::steady_clock::now() - snapshot->last_byte_at);
    count_lookup("student", "there");
    co_return true;
}

async::task<bool> lookups::handle_failure(const lookup_claim& claim, base::error error)
{
    if (error.code == stepik_errc::not_connected) {
        co_await students_.record_not_connected(claim);
        co_return true;
    }
    count_lookup("student", "failed");
    if (is_per_student_error(claim.course.course_id, error)) {
        co_await students_.record_rejection(claim);
        co_return true;
    }
    const bool is_refused = is_object_specific_error(error); // sweeps check that the course exists
    if (!is_rate_limit_error(error) && !is_refused)
        co_await monitor_.record_failure(claim.course, error);
    co_await students_.postpone_course(claim, backoff_after(error, is_refused));
    co_return !may_affect_all_courses(error);
}

async::task<absence> lookups::resolve_absence(const lookup_claim& claim, const progress_snapshot& snapshot)
{
    if (snapshot.context.uses_token) {
        const auto saved = co_await reader_.save(snapshot);
        co_await students_.record_rejection(claim);
        co_return saved.events.empty() ? absence::recorded : absence::left;
    }
    const auto read_at = snapshot.read_at();
    auto out = co_await students_.record_absent(claim, read_at);
    if (out != absence::implausible)
        co_return out;
    const auto app =
        decrypt_credentials(keys_, claim.course).value(); // cannot fail: the read has just decrypted it
    const int implausible_absences = ++implausible_absences_[app.course_id];
    if (implausible_absences == 1) {
        // The stored number of students may predate the students' leaving, so read it again.
        const auto course = co_await stepik_.fetch_course(app);
        if (course.has_value()) {
            co_await monitor_.record_course_info(app.course_id, *course);
            co_await structure_.save_course_info(
                app.course_id, course->learners_count, course->learners_group, course->version_tag);
            out = co_await students_.record_absent(claim, read_at);
        }
    }
    if (out != absence::implausible)
        implausible_absences_.erase(app.course_id);
    else if (implausible_absences >= max_inconclusive_lookups) {
        implausible_absences_.erase(app.course_id);
        co_await students_.flag_suspicious_absence(claim, inconclusive_backoff);
        co_await monitor_.evaluate_health(app.course_id);
    }
    co_return out;
}

async::task<bool> lookups::look_up_next_email()
{
    const auto claim = co_await emails_.claim_next_lookup();
    if (!claim)
        co_return false;
    ++claimed_;
    const auto app = decrypt_credentials(keys_, claim->course);
    if (!app.has_value()) {
        co_await emails_.postpone_course(*claim, course_backoff);
        co_return true;
    }
    const auto search = co_await search_by_email(stepik_, *app, *claim);
    if (!search.has_value()) {
        const auto& error = search.error();
        count_lookup("email", "failed");
        if (is_per_student_error(claim->course.course_id, error)) {
            co_await emails_.record_rejection(*claim);
            co_return true;
        }
        // Stepik shows the list of students to fewer people than the grades, so a rejection is not a connection
        // problem.
        const bool is_refused = error.code == stepik_errc::forbidden || is_object_specific_error(error);
        if (!is_rate_limit_error(error) && !is_refused) {
            co_await monitor_.record_failure(claim->course, error);
            co_await emails_.record_failure(*claim);
        }
        co_await emails_.postpone_course(*claim, backoff_after(error, is_refused));
        co_return !may_affect_all_courses(error);
    }
    refusals_.erase(claim->course.course_id);
    co_await emails_.save_search_result(*claim, *search);
    count_lookup("email", base::name_of(search->outcome()));
    co_return true;
}

} // namespace coursegate::stepik_sync
