// billing.products, prices and codes: what is sold, for how much, and for whom it is cheaper.
#pragma once

#include "domain/money.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

enum class term
{
    forever,
    days,
    until,
    month, // renewed by hand
    year,
};
std::string_view to_string(term t);
std::optional<term> parse_term(std::string_view word);

struct content
{
    std::int64_t course_id = 0;
    std::int64_t module_id = 0; // 0: none
    std::int64_t lesson_id = 0; // 0: none; neither: the whole course
    base::uuid item_id{};       // of another daemon's goods; nil: it opens lessons

    auto operator<=>(const content&) const = default;
};

struct product
{
    base::uuid product_id{};
    base::uuid seller_id{};
    std::string title;
    std::string about; // a paragraph on each line
    billing::term term = billing::term::forever;
    int days = 0;                            // of the term `days`
    std::optional<base::time_point> until{}; // of the term `until`
    std::string state = "draft";             // on_sale, withdrawn
    std::vector<content> contents{};         // in the order of their ids; none covers another
    std::vector<money> prices{};             // one for each currency, in the order of `currency`

    bool opens_lessons() const; // not only other daemons' goods
};

std::vector<product> products_of(db::transaction& tx, const base::uuid& seller_id); // the newest first
std::optional<product> find_product(db::transaction& tx, const base::uuid& product_id);
// On sale, with something of this course in it: what "Buy to open" leads to. What opens the whole course comes first, what opens no lesson last. 0: all that
// are on sale. One whose last day has passed is not on sale any more.
std::vector<product> on_sale(db::transaction& tx, std::int64_t course_id);

// Adds or changes it, whole, by its id. Throws `refused`: naming "title", "about", "days", "until", "contents" or "prices" where they are wrong
// (contents are of the seller's courses, and what is on sale has contents and a price); not_found for another seller's.
void save_product(db::transaction& tx, const site::actor& by, const product& p);

struct promo_code
{
    base::uuid code_id{};
    base::uuid seller_id{};
    std::string code;            // as code_of() has it (domain/price.hpp)
    int percent = 0;             // or
    std::optional<money> less{}; // so much less, for this currency only
    std::optional<base::uuid> product_id{};
    std::optional<int> most_uses{};
    int most_per_person = 1;
    std::optional<base::time_point> until{};
    int taken = 0;
    bool is_on = true;
};
std::vector<promo_code> codes_of(db::transaction& tx, const base::uuid& seller_id); // the newest first
std::optional<promo_code> find_code(db::transaction& tx, const base::uuid& seller_id, std::string_view typed);
// Adds or changes it by its id; `taken` stays what it is. Throws `refused` naming "code", "percent", "less.amount", "product_id", "most_uses", "most_per_person" or
// "until"; not_found for another seller's.
void save_code(db::transaction& tx, const site::actor& by, const promo_code& c);

// What somebody pays with the code. An amount of another currency changes nothing.
money reduced(const money& price, const promo_code& c);

} // namespace coursegate::billing
