// Validates a show's own fields. Each function throws request_error for the first rule that is broken.
#pragma once

#include "domain/shows/show.hpp"

namespace coursegate::box_office {

// Rejects a live show on a site that does not run stage.
void require_stage_if_live(const show& show, bool is_stage_enabled);

// Validates the fields, cleans the texts, and clears the fields that the event format does not use.
void normalize_show(show& show, bool is_stage_enabled, base::time_point now);

// Rejects a change that the state of the stored show does not allow.
void validate_show_update(const show& before, const show& after);

} // namespace coursegate::box_office
