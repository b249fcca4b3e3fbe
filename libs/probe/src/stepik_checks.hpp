// The assumptions about Stepik. Nothing here changes a course.
#pragma once

#include "session.hpp"

#include "coursegate/stepik/stepik_client.hpp"

#include <optional>
#include <set>

namespace coursegate::probe {

// Spaces out the calls of one run. The daemons' shared budget would need the database.
class local_budget final : public budget::rate_limiter
{
public:
    explicit local_budget(const session& current) : session_(current) {}

    async::task<base::result<budget::permit>> acquire(budget::priority_index) override;
    async::task<void> pause(std::chrono::milliseconds duration) override;

private:
    const session& session_;
    std::chrono::steady_clock::time_point next_call_{};
};

class stepik_checks
{
public:
    stepik_checks(async::executor ex, session& current);

    async::task<void> run(); // throws `interruption`

private:
    using ids = std::vector<std::int64_t>;

    // With the author's application: stepik_checks.cpp
    async::task<bool> read_structure();
    // Checks that the items of `list` in the last response have these fields.
    void check_fields(const std::string& list, const std::vector<std::string>& fields);
    async::task<void> check_gradebook();
    void check_tasks(const stepik::grades_page& page);
    void check_reviews(const stepik::grades_page& page);
    async::task<void> check_paging(const stepik::grades_page& first);
    async::task<void> check_gradebook_order();
    async::task<void> check_search();
    async::task<void> check_joining_date();

    // With a person: student_checks.cpp
    async::task<void> check_sign_in();
    async::task<void> check_refresh(base::secret refresh_token);
    async::task<std::optional<ids>> passed_by_token();
    async::task<std::optional<ids>> passed_tasks();
    async::task<void> check_pass_delay();
    async::task<void> check_submissions(std::int64_t task, std::chrono::steady_clock::time_point solved_at);
    async::task<std::optional<bool>> is_submission_listed(std::int64_t task);

    session& session_;
    local_budget budget_;
    stepik::stepik_client client_;
    stepik::application app_;

    std::optional<std::int64_t> learners_group_;
    ids tasks_;
    std::set<std::int64_t> theory_;
    std::optional<int> learners_count_;
    bool needs_plan_ = false;
    bool may_use_tokens_ = false;
    bool has_gradebook_ = false;
    std::optional<std::int64_t> any_student_;  // from the gradebook
    std::optional<std::int64_t> test_student_; // found by address, or signed in
    std::optional<stepik::student_access> student_access_;
};

} // namespace coursegate::probe
