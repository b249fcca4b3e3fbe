// Counts the visitors of a show's page.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>

namespace coursegate::box_office {

// `mark` comes from site::visitor_mark(). Each function runs one statement, so db::pool::autocommit is enough.
void record_click(
    db::transaction& tx, const base::uuid& show_id, const std::string& tracking_tag, std::int32_t mark);
void purge_click_fingerprints(db::transaction& tx);

} // namespace coursegate::box_office
