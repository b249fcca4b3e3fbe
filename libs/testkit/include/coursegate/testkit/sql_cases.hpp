// Table-driven tests of SQL functions.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <string>
#include <vector>

namespace coursegate::testkit {

// Rows are written as PostgreSQL writes records, with a space between them: "(1,t) (2,)".
struct sql_case
{
    std::string name;
    std::string setup;  // statements for the owner; may be empty
    std::string query;  // runs with the service's role
    std::string result; // the rows of `query`
    std::string state;  // the rows of the state query afterwards
};

// Each case is one transaction that is rolled back. So the cases share a database, and now() stands still
// during a case, which makes time limits exact on a busy machine.
inline void check_sql_cases(database& data, const std::string& service, const std::string& state_query,
    const std::vector<sql_case>& cases)
{
    for (const auto& test_case : cases) {
        INFO(test_case.name);
        data.owner().transact([&](db::transaction& tx) {
            const auto rows_of = [&](const std::string& query) {
                const auto text = "select coalesce(string_agg(r::text, ' '), '') from (" + query + ") r";
                return tx.exec(db::statement{"test.sql_case", text, db::plan_each_call})[0][0]
                    .as<std::string>();
            };
            tx.exec_script(
                "savepoint sql_case;" + test_case.setup + ";set local role " + slices::find(service).role());
            CHECK(rows_of(test_case.query) == test_case.result);
            CHECK(rows_of(state_query) == test_case.state);
            tx.exec_script("rollback to sql_case");
        });
    }
}

} // namespace coursegate::testkit
