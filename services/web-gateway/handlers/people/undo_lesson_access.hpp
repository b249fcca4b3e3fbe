// The Undo button for lessons that were unlocked or locked manually within the last hour.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/lesson_access_batches.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// For undo_banner.part.html; the page says in `from` where the button leads back to.
nlohmann::json undoable_batches_json(const page_translator& tr, const std::vector<undoable_batch>& all);

// POST /admin/undo/{id}
async::task<http::response> undo_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
