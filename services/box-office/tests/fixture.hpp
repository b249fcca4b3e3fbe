// A school for tests, with the daemon's pages and API running: the courses 5 (Clara's) and 6 (somebody else's).
#pragma once

#include "handlers/context.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"

#include <cstdint>
#include <string>

namespace coursegate::box_office::tests {

struct show_ids
{
    base::uuid show_id;
    base::uuid ticket_type_id;
};

class school_fixture : public testkit::database
{
public:
    school_fixture()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " select n, 'Course ' || n, 'admin', 'x', 'x' from unnest('{5,6}'::int[]) n");
        clara = add_person("Clara", "Author");
        clara.roles = {"author"};
        clara.authors_of = {5};
        sql("insert into accounts.user_roles (user_id, role, course_id) values (" + quoted(clara.user_id) +
            ", 'author', 5)");
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~school_fixture()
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
    // An account that is enrolled in no course.
    site::visitor add_person(const std::string& first_name = "Anna", const std::string& last_name = "Petrova")
    {
        auto out = anonymous_visitor();
        out.user_id = base::new_uuid();
        out.first_name = first_name;
        out.last_name = last_name;
        out.email = "person" + std::to_string(++people_) + "@example.org";
        sql("insert into accounts.users (id, email, first_name, last_name) values (" + quoted(out.user_id) +
            ", '" + out.email + "', $n$" + first_name + "$n$, $n$" + last_name + "$n$)");
        return out;
    }
    // A published show of course 5 in a venue, in three days, with one ticket type for 500 RUB. `changes` is SQL:
    // "is_online = true, places = 3".
    show_ids add_show(const std::string& changes = "")
    {
        const show_ids out{base::new_uuid(), base::new_uuid()};
        sql("insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, venue,"
            " state) values (" +
            quoted(out.show_id) +
            ", 5, 'Open evening', now() + interval '72 hours', now() + interval '74 hours', 'Europe/Moscow',"
            " false, 'Main Street 1', 'announced');"
            "insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount) values (" +
            quoted(out.ticket_type_id) + ", " + quoted(out.show_id) + ", 5, 1, 'Stalls', 'RUB', 50000)");
        if (!changes.empty())
            sql("update tickets.shows set " + changes + " where show_id = " + quoted(out.show_id));
        return out;
    }
    // Replaces a billing view with a table that the test can fill: stub_billing_view("v_bought_goods"), then insert
    // into billing.test_v_bought_goods.
    void stub_billing_view(const std::string& view)
    {
        sql("create table billing.test_" + view + " as select * from billing." + view +
            ";create or replace view billing." + view + " as select * from billing.test_" + view);
    }

    // How many events wait in the outbox: "notification_requested".
    std::int64_t count_events(const std::string& name)
    {
        return query_number("select count(*) from tickets.outbox where type like '%" + name + "%'");
    }
    static std::string quoted(const base::uuid& id) { return "'" + base::to_string(id) + "'"; }

    site::visitor clara;
    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("box-office")};
    base::keyring keys{base::secret("a2V5LW9mLXRoZS1yZXdhcmRzLXRlc3RzLTAxMjM0NTY3ODk=")};
    site::pages pages;
    context ctx{pool, keys, pages, "https://school.example.org"};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("box-office"), gateway.settings(), pages, routes(ctx)};

private:
    db::session session_{settings_as("box-office")};
    int people_ = 0;
};

} // namespace coursegate::box_office::tests
