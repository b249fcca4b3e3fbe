// Beside a question: what its asker reads about the lesson now, and the button that fixes the cause.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// {sentence, button}, with a button as in alert_button.part.html if `viewer` may use it. A question without a lesson gets
// the first video that needs a repair, or else the student's next lesson. null: the asker has no such lesson.
nlohmann::json question_diagnosis_json(
    db::transaction& tx, const texts::localizer& tr, const visitor& viewer, const question_thread& question);

} // namespace coursegate::web_gateway
