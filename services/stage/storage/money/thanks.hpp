// Thanks in money. billing sells an item with an open amount for each show, and this room adds the words.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct thanks_item
{
    base::uuid product_id{};
    bool is_on = true;                   // the author's switch
    std::vector<std::string> currencies; // in which a viewer can pay now; empty: billing takes no thanks
};
BOOST_DESCRIBE_STRUCT(thanks_item, (), (product_id, is_on, currencies))

// nullopt: list_thanks() has not seen the show yet.
std::optional<thanks_item> find_thanks_item(db::transaction& tx, const base::uuid& show_id);

// A level: each live show has its item, titled in the language of the course's author, and on sale until 14 days after
// the show, for bank transfers. Writes only what differs.
void list_thanks(db::transaction& tx, const texts::catalogue& words);

// Unpaid orders end with the switch, and billing sends back money that still comes.
void switch_thanks(db::transaction& tx, const site::actor& by, const stream& s, bool is_on);

// What keeps a person from writing words now.
struct thanks_obstacles
{
    bool is_closed = false; // the chat
    bool is_banned = false;
};
BOOST_DESCRIBE_STRUCT(thanks_obstacles, (), (is_closed, is_banned))

thanks_obstacles obstacles_to_thanks(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// Keeps the words for the person's next orders of the item, and returns the item. Throws `refused` naming "words" if
// they are too long, if there is an obstacle, or if billing takes no thanks.
thanks_item write_thanks(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id,
    const std::string& words, bool is_anonymous);

// A level: each paid order of thanks has one message in the chat. Only the orders of `buyer`, if given; at most 200.
// The message and the row that says so are committed together, so a crash or a second instance repeats nothing.
void tell_thanks(db::transaction& tx, const std::optional<base::uuid>& buyer);

void purge_thanks(db::transaction& tx);
void join_thanks_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void forget_thanks_account(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::stage
