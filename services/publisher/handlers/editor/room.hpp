// The room `editor`: the calendar, the form of a post beside its look, approval, and their API.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/calendar.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

// In a post's look, after the site's URL. Each channel gets a code of this length.
inline constexpr auto sample_link = "/p/xxxxxxxxxxxx";

void wire_editor(wiring& w);

// The files of this room.
void wire_post_page(wiring& w);
void wire_posts_api(wiring& w);

// For templates: the entry's members, `status_name`, `when` and `clock`.
nlohmann::json entry_data(const site::page_words& words, const post_entry& e);

} // namespace coursegate::publisher
