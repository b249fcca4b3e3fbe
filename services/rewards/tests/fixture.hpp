// A school for tests, with the daemon's pages and API running: the courses 5 (Clara's) and 6 (somebody else's).
// Course N has the graded lessons N1 and N2 in module 1, the graded N3 in module 2, and N4 without graded steps.
#pragma once

#include "handlers/context.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/issuance_queue.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"

#include <cstdint>
#include <string>

namespace coursegate::rewards::tests {

struct student : site::visitor
{
    std::int64_t stepik_user_id = 0;
};

class school : public testkit::database
{
public:
    // Stands in for billing's view.
    static constexpr auto test_goods_sql = R"(
    create table billing.test_goods as select * from billing.v_bought_goods;
    alter table billing.test_goods alter quantity set default 1, alter returned set default 0;
    create or replace view billing.v_bought_goods as select * from billing.test_goods)";

    school() : database(testkit::test_schema{test_goods_sql})
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " select n, 'Course ' || n, 'admin', 'x', 'x' from unnest('{5,6}'::int[]) n;"
            "insert into learning.stepik_modules (course_id, module_id, position, title)"
            " select n, m, m, 'Module ' || m from unnest('{5,6}'::int[]) n, generate_series(1, 2) m;"
            "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,"
            " gradable_steps, first_seen_at) select n, n * 10 + l, (l + 1) / 2, l, 'Lesson ' || l, 1, (l < 4)::int,"
            " now() from unnest('{5,6}'::int[]) n, generate_series(1, 4) l");
        clara = add_student("Clara", "Author");
        clara.roles = {"author"};
        clara.authors_of = {5};
        sql("insert into accounts.user_roles (user_id, role, course_id) values (" +
            sql_quoted(clara.user_id) + ", 'author', 5)");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~school()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await pool.stop();
        });
    }

    // One transaction, with no more permissions than the daemon.
    template <class F>
    auto transact(F body)
    {
        return session_.transact(body);
    }

    static site::visitor anonymous_visitor()
    {
        site::visitor out;
        out.language = "en";
        out.time_zone = "UTC";
        return out;
    }
    static site::actor staff_actor()
    {
        site::actor out;
        out.principal = "user/clara";
        return out;
    }
    // An account that is enrolled in both courses.
    student add_student(const std::string& first_name = "Anna", const std::string& last_name = "Petrova")
    {
        student out{anonymous_visitor(), ++last_stepik_id_};
        out.user_id = base::new_uuid();
        out.first_name = first_name;
        out.last_name = last_name;
        const auto id = std::to_string(out.stepik_user_id);
        out.email = "student" + id + "@example.org";
        sql("insert into accounts.users (id, email, first_name, last_name, stepik_user_id) values (" +
            sql_quoted(out.user_id) + ", '" + out.email + "', $n$" + first_name + "$n$, $n$" + last_name +
            "$n$, " + id +
            ");insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at," +
            " in_first_sweep, discovery_source) select n, " + id +
            ", now(), now(), true, gen_random_uuid() from unnest('{5,6}'::int[]) n");
        return out;
    }
    // Records the pass as stepik-sync would, and handles its event. `at` is SQL.
    void pass_lesson(const student& learner, std::int64_t lesson_id, const std::string& at = "now()")
    {
        sql("insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,"
            " steps_total, missing_steps, latest_passed_at, seen_at, backfill) values (" +
            std::to_string(lesson_id / 10) + ", " + std::to_string(learner.stepik_user_id) + ", " +
            std::to_string(lesson_id) + ", true, 1, 1, '{}', " + at + ", " + at +
            ", false) on conflict do nothing");
        transact([&](db::transaction& tx) {
            enqueue_lesson_pass(tx, lesson_id / 10, learner.stepik_user_id, false);
        });
    }
    // Passes all graded lessons, and lets the worker run.
    void finish_course(const student& learner, std::int64_t course_id = 5, const std::string& at = "now()")
    {
        for (int lesson = 1; lesson <= 3; ++lesson)
            pass_lesson(learner, course_id * 10 + lesson, at);
        run_issuance_worker();
    }
    // A template that has been enabled for a day. `changes` is SQL: "is_sold = true, courses = '{5,6}'".
    base::uuid add_template(const std::string& changes = "")
    {
        const auto id = base::new_uuid();
        sql("insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_enabled,"
            " since) values (" +
            sql_quoted(id) +
            ", '{5}', 'en', 'Python from scratch', 'finished the course', 'Clara Author', 'Teacher', true,"
            " now() - interval '1 day')");
        if (!changes.empty())
            sql("update rewards.certificate_templates set " + changes +
                " where template_id = " + sql_quoted(id));
        return id;
    }
    // A paid order, and its event. Returns the order's id.
    base::uuid add_paid_order(const student& buyer, const base::uuid& item_id)
    {
        const auto id = base::new_uuid();
        sql("insert into billing.test_goods (order_id, user_id, item_id, course_id, since) values (" +
            sql_quoted(id) + ", " + sql_quoted(buyer.user_id) + ", " + sql_quoted(item_id) + ", 5, now())");
        reconcile_student(buyer);
        return id;
    }
    void refund_order(const student& buyer, const base::uuid& order_id)
    {
        sql("delete from billing.test_goods where order_id = " + sql_quoted(order_id));
        reconcile_student(buyer);
    }
    // An event names the person, and the worker runs.
    void reconcile_student(const student& learner)
    {
        transact([&](db::transaction& tx) { enqueue_user_for_issuance(tx, learner.user_id); });
        run_issuance_worker();
    }
    // The worker runs until nothing is due.
    void run_issuance_worker()
    {
        while (transact([this](db::transaction& tx) {
            return process_issuance_batch(tx, make_signing_context(ctx));
        }) > 0)
        {
        }
    }
    // The person's newest certificate, which must exist.
    certificate certificate_of(const student& learner)
    {
        return transact([&](db::transaction& tx) {
            return list_user_certificates(tx, learner.user_id);
        }).at(0);
    }

    // How many events wait in the outbox: "notification_requested".
    std::int64_t count_events(const std::string& name)
    {
        return query_number("select count(*) from rewards.outbox where type like '%" + name + "%'");
    }
    static std::string sql_quoted(const base::uuid& id) { return "'" + base::to_string(id) + "'"; }

    student clara;
    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("rewards")};
    base::keyring keys{base::secret("a2V5LW9mLXRoZS1yZXdhcmRzLXRlc3RzLTAxMjM0NTY3ODk=")};
    site::pages pages;
    context ctx{pool, keys, pages, "https://school.example.org"};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("rewards"), gateway.settings(), pages, routes(ctx)};

private:
    db::session session_{settings_as("rewards")};
    std::int64_t last_stepik_id_ = 900;
};

} // namespace coursegate::rewards::tests
