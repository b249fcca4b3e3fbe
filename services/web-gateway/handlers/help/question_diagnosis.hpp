// The diagnosis that staff see beside a question: the asker's current status of the lesson, and a button that fixes its
// cause.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// {sentence, button}, with a button as in alert_button.part.html if `viewer` may use it. Null if the question names no
// lesson, or the asker does not have that lesson.
nlohmann::json question_diagnosis_json(
    db::transaction& tx, const texts::localizer& tr, const visitor& viewer, const question_thread& question);

} // namespace coursegate::web_gateway
