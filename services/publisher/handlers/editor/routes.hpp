// Routes of the editor: the calendar, the post form with its preview, approval, and their API.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/post_list_queries.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

// Shown in the preview, after the site's URL. Each channel gets a code of this length.
inline constexpr auto sample_link = "/p/xxxxxxxxxxxx";

void register_editor(wiring& wiring);

// Internal to this folder.
void register_post_page(wiring& wiring);
void register_posts_api(wiring& wiring);

// For templates: the entry's members, `status_name`, `when` and `clock`.
nlohmann::json calendar_entry_data(const site::page_translator& tr, const post_entry& entry);

} // namespace coursegate::publisher
