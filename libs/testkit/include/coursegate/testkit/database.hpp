// A database for one test: a copy of a migrated template, or an earlier test's copy in its initial state.
//
// TEST_DATABASE_URL names a superuser on a private server (tests/run and deploy/local/up set it); without it
// the test program exits with 77, which CTest shows as skipped (tests/run always sets it).
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace coursegate::testkit {

// Tables, views and triggers that a fixture adds to the migrated schema. They become part of the template,
// because a database in which a test has changed a definition cannot be reused.
struct test_schema
{
    std::string sql;
};

class database
{
public:
    // While this object lives, databases are reused. Otherwise each is dropped with its own object.
    struct reuse
    {
        reuse();
        ~reuse();
        reuse(const reuse&) = delete;
    };

    // `migrated`: with the schemas and the roles of slices::enabled_slices() (password "test"); false: empty.
    explicit database(bool migrated = true);
    explicit database(const test_schema& schema);
    ~database();
    database(const database&) = delete;

    std::string url() const;                                    // superuser
    std::string url_as(const std::string& service) const;       // that service's own login role
    db::settings settings_as(const std::string& service) const; // url_as, search_path, application_name
    db::session& owner();                                       // a superuser session, search_path empty

    // As the owner.
    void sql(const std::string& script);
    // The first row's first value; "(none)" for no row or null.
    std::string query_value(const std::string& query);
    // Like query_value(), as a number; 0 for no row or null.
    std::int64_t query_number(const std::string& query);

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::testkit
