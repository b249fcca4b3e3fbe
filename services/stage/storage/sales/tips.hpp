// Tips. billing sells a pay-what-you-want item for each show, and this code adds the chat message.
//
// Tips are ordinary orders. They bypass slow mode, but a banned viewer's text is not shown. Once they are in the
// chat, only the seller can start a refund.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct tip_product
{
    base::uuid product_id{};
    bool is_enabled = true;              // the author's switch
    std::vector<std::string> currencies; // in which a viewer can pay now; empty: billing takes no tips
};
BOOST_DESCRIBE_STRUCT(tip_product, (), (product_id, is_enabled, currencies))

// nullopt: reconcile_tip_products() has not seen the show yet.
std::optional<tip_product> find_tip_product(db::transaction& tx, const base::uuid& show_id);

// Ensures that each live show has its item, titled in the language of the course's author, and on sale until 14 days
// after the show, for bank transfers. Writes only what differs.
void reconcile_tip_products(db::transaction& tx, const texts::catalogue& catalog);

// Disabling cancels unpaid orders, and billing refunds late payments.
void set_tips_enabled(db::transaction& tx, const site::actor& by, const stream& stream, bool is_enabled);

// Why a user cannot tip now.
struct tip_restrictions
{
    bool is_closed = false; // the chat is closed
    bool is_banned = false;
};
BOOST_DESCRIBE_STRUCT(tip_restrictions, (), (is_closed, is_banned))

tip_restrictions load_tip_restrictions(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// Saves the message for the user's next tip orders, and returns the product. Throws `request_error` naming "comment" if
// the message is too long, a restriction applies, or billing does not accept tips.
tip_product save_tip_message(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id,
    const std::string& text, bool is_anonymous);

// Ensures that each paid tip has one message in the chat. Only the orders of `buyer`, if given; at most 200. The
// message and the row that says so are committed together, so a crash or a second instance repeats nothing.
void post_paid_tips_to_chat(db::transaction& tx, const std::optional<base::uuid>& buyer);

void purge_tips(db::transaction& tx);
void merge_user_tips(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_user_tips(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::stage
