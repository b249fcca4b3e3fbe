// What the shop shows of products: their contents, according to the courses' current structure.
#pragma once

#include "domain/product_gain.hpp"
#include "storage/products.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::billing {

// One of a product's contents.
struct content_view
{
    base::uuid product_id{};
    std::int64_t course_id = 0;
    std::string course; // its title
    std::string cover;  // the path of the product's image, else of the item's or the course's; empty: none
    std::string part;   // title of the module, lesson or other daemon's goods; empty: the whole course
    int lessons = 0;
    int videos = 0;
    int seconds = 0;          // of the videos whose length is known
    std::string path;         // for another daemon's goods: where the buyer uses them
    std::string action_label; // catalogue text for the button to `path`; empty: the button shows the title
    std::string confirmation_path; // of the fragment that shows the purchased item; empty: none
};
std::vector<content_view> load_product_contents(db::transaction& tx, const std::vector<base::uuid>& products);

// What an order has bought, whatever the seller has since made of its product.
struct order_contents
{
    std::vector<content> lessons;
    std::vector<content_view> goods; // with their titles, paths and labels only
};
order_contents load_order_contents(db::transaction& tx, const base::uuid& order_id);

// What another daemon says of an item that is sold per unit. Both members are catalogue texts.
struct item_description
{
    std::string description; // what a buyer gets, and what else is required
    std::string note;        // a note for this person; empty: none
};
std::vector<item_description> load_item_descriptions(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id);

struct lesson_view
{
    std::string title;
    std::string free_path; // set if the lesson is free; empty: it must be bought, or the whole course is free
};
struct module_view
{
    std::string title;
    std::vector<lesson_view> lessons; // that the product unlocks
};
std::vector<module_view> load_product_modules(db::transaction& tx, const base::uuid& product_id);

// Products with this lesson in them, on sale or not.
std::set<base::uuid> products_with_lesson(
    db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);
// Products that the user has bought and whose term has not ended, except those that people buy repeatedly.
std::set<base::uuid> owned_products(db::transaction& tx, const base::uuid& user_id);
// Products on sale that would add nothing to what the user has, whether bought, earned or given.
std::set<base::uuid> redundant_products(db::transaction& tx, const base::uuid& user_id);
product_gain load_product_gain(db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id);
// Products that the user has bought and can renew: they are on sale, for a term of days, a month or a year.
std::set<base::uuid> renewable_products(db::transaction& tx, const base::uuid& user_id);
// When the user's term of this product ends, if buying the product again would extend that term.
std::optional<base::time_point> renewable_term_end(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id);
// When the term would end after that renewal.
std::optional<base::time_point> term_end_after_renewal(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id);
// The end of a month or a year of the product that is bought now; nothing for a product with another term.
std::optional<base::time_point> end_of_new_term(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id);

// See billing.terms_version(). Read it in the same snapshot as what the buyer is shown.
std::string load_terms_version(db::transaction& tx, const base::uuid& product_id);

// The products and currencies ("RUB") in which everybody can subscribe.
std::set<std::pair<base::uuid, std::string>> list_subscription_prices(
    db::transaction& tx, const std::vector<base::uuid>& product_ids);

// Whether subscribing to the product would end that subscription.
bool would_replace_subscription(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& subscription_id);

} // namespace coursegate::billing
