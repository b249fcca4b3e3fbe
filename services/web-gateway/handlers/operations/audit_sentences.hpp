// A row of the audit log as a sentence. It begins with the action's label from `audit_labels` of slice.json. For the
// rows of any daemon, it goes on with what is found under these names:
//
// - lesson/<id>, module/<id>, order/<n>, ticket/<n> or task/<n> in the target: the title or the number.
// - title, name, code, host, file: the object's name. An earlier row with the same target may supply the title.
// - user_id: the person, if that is a contact of the reader.
// - amount (a decimal string) with currency, until, is_enabled: the sum, the last day, "now on" or "now off".
// - common fields that differ in a `.change` action: "Changed: Title, Price".
#pragma once

#include "storage/operations/audit_search.hpp"
#include "storage/operations/audit_titles.hpp"

#include "coursegate/site/page_translator.hpp"

#include <string>

namespace coursegate::web_gateway {

// "Removed video “Intro” from lesson “Loops”", "Refund started: order 12, ₽500". Stored values of an unexpected shape
// are left out.
std::string audit_sentence(const site::page_translator& tr, const audit_row& row, const audit_titles& titles);

} // namespace coursegate::web_gateway
