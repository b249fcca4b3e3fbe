// The plans that one session keeps for statements with db::keep_plan(). Each is a prepared statement in whose text
// the constant parameters are replaced by their values.
#pragma once

#include "coursegate/db/transaction.hpp"

#include <chrono>
#include <list>
#include <map>
#include <string>
#include <vector>

namespace coursegate::db {

class kept_plans
{
public:
    // A plan over the extension views takes megabytes on the server.
    static constexpr std::size_t max_plans = 24;

    // A plan is dropped when it has run for `slow`, because the tables may have outgrown it.
    explicit kept_plans(std::chrono::milliseconds slow) : slow_(slow) {}

    // Throws what libpqxx throws. Prepared statements survive a rollback, so a failure loses no plan.
    // Adds to `deferred` what must run before the next statement of the same transaction.
    pqxx::result execute(pqxx::transaction_base& work, const statement& query,
        const std::vector<param>& params, std::string& deferred);

    void forget_session()
    {
        plans_.clear();
        types_.clear();
    }

private:
    struct plan
    {
        std::string statement_name;
        std::vector<std::string> constants; // SQL literals, and "" for a parameter that stays one
        std::string prepared_name;
    };

    const std::vector<std::string>& parameter_types(pqxx::transaction_base& work, const statement& query);
    void prepare(pqxx::transaction_base& work, const statement& query, std::vector<std::string> constants);
    void deallocate(pqxx::transaction_base& work, std::list<plan>::iterator which);
    std::string new_name();

    const std::chrono::milliseconds slow_;
    std::list<plan> plans_;                                              // the most recently used first
    std::map<std::string, std::vector<std::string>, std::less<>> types_; // by statement name
    std::uint64_t last_number_ = 0;
};

} // namespace coursegate::db
