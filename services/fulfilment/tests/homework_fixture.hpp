// A test fixture: course 5 with the package "Reviews", of which buyers have two units a day, and two workers, Wanda
// and Willi.
#pragma once

#include "storage/packages.hpp"
#include "storage/submissions.hpp"
#include "storage/task_leases.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <string>

namespace coursegate::fulfilment::tests {

inline site::visitor test_admin()
{
    site::visitor out;
    out.roles = {"admin"};
    return out;
}

inline site::actor test_actor()
{
    site::actor out;
    out.principal = "user/clara";
    return out;
}

class homework_fixture : public testkit::database
{
public:
    // One transaction, with the daemon's privileges.
    template <class F>
    auto transact(F body)
    {
        return fulfilment_.transact(body);
    }

    // Stands in for billing's view.
    static constexpr auto test_goods_sql = R"(
    create table billing.test_goods as select * from billing.v_bought_goods;
    create or replace view billing.v_bought_goods as select * from billing.test_goods;
    grant select on billing.v_bought_goods to coursegate_fulfilment)";

    explicit homework_fixture(int max_attempts = 3) : database(testkit::test_schema{test_goods_sql})
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " select n, 'Course ' || n, 'admin', 'x', 'x' from unnest('{5,6}'::int[]) n");
        reviews.package_id = base::new_uuid();
        reviews.course_id = 5;
        reviews.title = "Reviews";
        reviews.submissions_per_day = 2;
        reviews.max_attempts = max_attempts;
        reviews.retry_delay = std::chrono::seconds(0);
        reviews.lease = std::chrono::minutes(10);
        transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), reviews); });
        wanda.worker_id = base::new_uuid();
        wanda.name = "Wanda";
        willi.worker_id = base::new_uuid();
        willi.name = "Willi";
    }

    buyer add_buyer(const std::string& zone = "UTC")
    {
        const buyer out{base::new_uuid(), zone};
        sql("insert into accounts.users (id, email, created_by) values ('" + uuid_text(out.user_id) + "', '" +
            uuid_text(out.user_id) + "@example.org', 'sign-in/google')");
        return out;
    }
    void sell_package(const buyer& buyer, const std::string& since = "now() - interval '1 hour'",
        const std::string& until = "null")
    {
        sql("insert into billing.test_goods values (gen_random_uuid(), '" + uuid_text(buyer.user_id) +
            "', '" + uuid_text(reviews.package_id) + "', 5, " + since + ", " + until + ")");
    }

    submission_input make_submission() const
    {
        submission_input out;
        out.task_id = base::new_uuid();
        out.package_id = reviews.package_id;
        out.content.comment = "Please look at the second exercise.";
        return out;
    }
    submission_result submit_homework(const buyer& buyer)
    {
        return submit_homework(buyer, make_submission());
    }
    submission_result submit_homework(const buyer& buyer, const submission_input& input)
    {
        return transact(
            [&](db::transaction& tx) { return create_submission(tx, test_actor(), buyer, input); });
    }
    // For a new buyer with a large enough quota.
    void add_tasks(int count)
    {
        for (int i = 0; i < count; i += reviews.submissions_per_day) {
            const auto buyer = add_buyer();
            sell_package(buyer);
            for (int n = i; n < std::min(count, i + reviews.submissions_per_day); ++n)
                submit_homework(buyer);
        }
    }

    std::vector<task> lease_tasks_as(const worker& worker, int limit = 1)
    {
        return transact([&](db::transaction& tx) { return lease_tasks(tx, {}, {worker, limit}); });
    }
    report_result send_report(
        const worker& worker, const task& task, report_kind kind, const std::string& message = "")
    {
        const lease_report report{
            task.task_id, task.token, worker.worker_id, {}, kind, message, test_actor()};
        return transact([&](db::transaction& tx) { return apply_worker_report(tx, report); });
    }
    task reload_task(const task& task)
    {
        return transact(
            [&](db::transaction& tx) { return load_visible_task(tx, site::all_rights(), task.task_id); });
    }
    int expire_leases()
    {
        return transact([](db::transaction& tx) { return reclaim_expired_leases(tx, 100); });
    }

    // Moves all timestamps back by `interval`.
    void advance_time(const std::string& interval)
    {
        const auto by = " - interval '" + interval + "'";
        sql("update fulfilment.tasks set created_at = created_at" + by + ", available_at = available_at" +
            by + ", due_at = due_at" + by + ", leased_at = leased_at" + by + ", leased_until = leased_until" +
            by + ", ended_at = ended_at" + by + ";update fulfilment.lease_results set leased_at = leased_at" +
            by + ", ended_at = ended_at" + by + ";update fulfilment.workers set last_seen_at = last_seen_at" +
            by);
    }

    std::string count_outbox_events(const std::string& type)
    {
        return query_value("select count(*) from fulfilment.outbox where type = '" + type + "'");
    }
    static std::string uuid_text(const base::uuid& id) { return base::to_string(id); }

    package reviews;
    worker wanda;
    worker willi;

private:
    db::session fulfilment_{settings_as("fulfilment")};
};

} // namespace coursegate::fulfilment::tests
