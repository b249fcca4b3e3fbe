// External buyers: listed by Boomstream, but created manually or by a legacy system. They are stored and shown to the
// author, and never changed until they are imported.
//
// Boomstream does not list which video a buyer has. So an import cannot keep the lessons of a buyer in a single
// subscription with several lessons, and is refused if it asks for that.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/buyer_audit.hpp"
#include "storage/courses/course_settings.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// Stores the external buyers in a subscription's list. Deletes the rows of buyers that have left the list or are ours
// by now.
void save_external_buyers(db::transaction& tx, const base::keyring& keys, std::int64_t course_id,
    const std::string& subscription, const std::vector<finding>& findings);

// Marks the course's undecided external buyers as ignored; returns how many.
int ignore_external_buyers(db::transaction& tx, std::int64_t course_id);

struct buyer_import
{
    base::uuid external_buyer_id{};
    base::uuid user_id{};
    // True: lessons that the student could watch and no rule unlocks stay unlocked. False: the rules decide.
    bool keep = true;
    base::uuid request_id{};
};

// Makes the external buyer the student's own and marks the student dirty; from then on grants and end dates control
// the buyer. If the buyer's code is not the student's, the student first gets a buyer with their own code, and then
// the old buyer is deleted. Returns the reason for a rejection, for people; empty on success. Locks the student.
std::string import_external_buyer(
    db::transaction& tx, const base::keyring& keys, const course_row& course, const buyer_import& request);

} // namespace coursegate::boomstream_grant
