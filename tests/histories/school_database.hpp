// One database for thousands of histories. It is put back in place, so that connections keep their plans. Neither
// restoring nor the passing of time names a table, so both survive changes of the schema.
#pragma once

#include "coursegate/events/envelope.hpp"
#include "coursegate/testkit/database.hpp"

#include <chrono>
#include <vector>

namespace coursegate::histories {

// Also has a shop, whose tables shop.purchases and shop.reservations give entitlements and reserve courses.
class school_database : public testkit::database
{
public:
    school_database();

    void save_rows();
    void restore_rows();
    // PostgreSQL's clock cannot be set, so every stored time moves into the past instead.
    void pass_time(std::chrono::seconds elapsed);
    // Empties the outbox of a schema.
    std::vector<events::envelope> take_events(const std::string& schema);
};

} // namespace coursegate::histories
