// One line of a student's timeline as the page shows it.
#pragma once

#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// {"event_label", "when", "lesson", "actor_label", "reason_text"}, in the reader's language. An unknown event or action
// is shown by its name.
nlohmann::json timeline_item_json(const page_translator& tr, const timeline_item& item);

// False for an event that only makes a daemon act. Its cause or its result has a line of its own.
bool is_news_to_staff(const timeline_item& item);

} // namespace coursegate::web_gateway
