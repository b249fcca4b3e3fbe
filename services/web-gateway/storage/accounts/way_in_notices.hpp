// accounts.way_in_notices: people hear of every change in how one gets into their account, by mail, or in Telegram
// where there is no mail. The first notice goes out after some seconds; what changes within ten minutes of it waits
// until they are over, and makes one more: nobody gets a letter a minute, and nothing is left untold.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/input/sentence.hpp"

#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

enum class way_in
{
    added,  // who comes for the first time hears nothing of their first way in
    changed // or taken away, or something that is no sign-in: a key
};

// Called in the transaction of the change, and before it: it is told where the person was reached until now.
// `text` is one of the catalogue: say("{way} was linked.").
void tell_of_way_in(db::transaction& tx, const base::uuid& user_id, way_in how, std::string_view text,
    const std::vector<std::pair<std::string, std::string>>& with = {});

// Hands the notice that is due longest to the letters, or to the bot. False: none is due. Crash before COMMIT: it is
// due again; after it: the letter or the bot's view has it.
bool tell_due_way_in(db::transaction& tx, const base::keyring& keys, bool mails);

// What a letter of this kind carries sealed, as sentences.
inline constexpr std::string_view ways_in_changed = "ways_in_changed";
std::vector<input::sentence> changes_in(std::string_view letter);

// Forgets up to `most` that were told a day ago; returns how many.
int purge_way_in_notices(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
