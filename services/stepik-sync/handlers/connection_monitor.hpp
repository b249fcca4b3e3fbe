// Reports the health of each course's connection: call outcomes go to the health store, changes go to the
// log, and the current state goes to the metrics. A broken connection never makes the daemon unready, because
// the course's author has to fix it, not the operator.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "storage/course_row.hpp"
#include "storage/health_store.hpp"

#include <set>
#include <utility>

namespace coursegate::stepik_sync {

// Decrypts the author's application from the catalogue's row. Errors: stepik_errc::unreadable_key.
base::result<application> decrypt_credentials(const base::keyring& keys, const course_row& course);

class connection_monitor
{
public:
    explicit connection_monitor(health_store& store);

    async::task<void> record_success(std::int64_t course_id); // a page of the gradebook was read
    async::task<void> record_failure(const course_row& course, base::error error);
    async::task<void> record_course_info(std::int64_t course_id, const course_response& course);
    // Re-evaluates the course's health after another change: a sweep ended, or the structure is new.
    async::task<void> evaluate_health(std::int64_t course_id);

    async::task<void> evaluate_all(); // timer

private:
    void log_changes(const health_report& report);
    void update_gauges(const health_report& report);

    health_store& store_;
    std::set<std::pair<std::int64_t, std::string>> active_gauges_; // gauges that are set to 1
};

} // namespace coursegate::stepik_sync
