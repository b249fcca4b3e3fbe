// Tests the sales figures that staff see for a show.
#include "tests/fixture.hpp"

#include <catch2/catch.hpp>

namespace coursegate::box_office::tests {

TEST_CASE("a free event counts registrations instead of tickets sold", "[shows]")
{
    school_fixture school;
    const auto overview = "/admin/events/" + base::to_string(school.add_show().show_id);
    CHECK_THAT(school.gateway.get(school.clara, overview).text, Catch::Contains("<dt>Tickets sold</dt>"));

    school.sql("update tickets.ticket_types set amount = 0");
    CHECK_THAT(school.gateway.get(school.clara, overview).text, Catch::Contains("<dt>Registrations</dt>"));
}

} // namespace coursegate::box_office::tests
