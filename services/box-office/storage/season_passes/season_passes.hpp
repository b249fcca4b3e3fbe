// Season passes: ticket types without a show, which admit to all shows of a course or a seller for a month or a year.
// billing sells them as listings, and billing.v_bought_goods says who holds one.
#pragma once

#include "domain/season_passes/season_pass.hpp"
#include "domain/shows/show.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(season_pass, (),
    (season_id, course_id, title, term, covers, currency, amount, is_enabled, holder_count, missing))

// nullopt: of all courses.
std::vector<season_pass> list_season_passes(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

// Creates or updates the season pass, by its id; idempotent. Its course, term and `covers` never change, because
// holders have paid for them. A crash before COMMIT changes nothing; after it, the outbox wakes billing. Throws
// request_error naming the wrong member; not_found or forbidden for a course that `viewer` may not change.
season_pass save_season_pass(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, season_pass desired);

struct season_offer
{
    base::uuid season_id{};
    std::string title;
    std::string description; // a sentence in the author's language
    season_term term = season_term::month;
    std::string currency;
    std::int64_t amount = 0;
    bool is_on_sale = false;
    std::optional<base::time_point> held_until{}; // the visitor holds the season pass
    bool can_renew = false;                       // it is sold as a subscription
};
BOOST_DESCRIBE_STRUCT(season_offer, (),
    (season_id, title, description, term, currency, amount, is_on_sale, held_until, can_renew))

// The season passes that are on sale or that the person holds. With `show_id`: the season pass that admits the person
// to this show, else those whose purchase now would. A nil `user_id` is an anonymous visitor.
std::vector<season_offer> list_season_offers(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& show_id = {});

// Gives the show its pass: the free ticket type by which holders of a season pass, or the students of a show for the
// course, take a seat. Its title is in `language`.
void ensure_pass_ticket_type(db::transaction& tx, const show& show, const std::string& language);

} // namespace coursegate::box_office
