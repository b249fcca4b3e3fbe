// The parts of a contact's page that need no course: the sections of all slices, the total paid, and notes.
#pragma once

#include "domain/people/contact_activity.hpp"
#include "storage/people/contact_notes.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// `sections` for the partial contact_activity, and `total_paid`.
nlohmann::json contact_activity_json(
    const page_translator& tr, const std::vector<activity_section>& sections);

// For the partial contact_notes. `courses` are those in which the reader may write a note.
nlohmann::json contact_notes_json(const page_translator& tr, const staff_rights& rights,
    const std::vector<contact_note>& notes, const std::vector<site::course_title>& courses);

} // namespace coursegate::web_gateway
