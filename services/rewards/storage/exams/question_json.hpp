// A question as JSON: in the database, and in the responses of the staff's API.
#pragma once

#include "domain/exams/question.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace coursegate::rewards {

// The column questions.options: [{"text": …, "is_correct": …}], with "tolerance" where an option has one.
nlohmann::json options_to_json(const std::vector<option>& options);
std::vector<option> options_from_json(const nlohmann::json& stored);

// {"question_id", "kind", "text", "options", "step_id"}. It has the correct answers, so it is never for a student.
nlohmann::json question_to_json(const question& question);
// The same with the API's word for the kind.
nlohmann::json json_of(const question& question);
// Reads what question_to_json() wrote. Throws for anything else.
question question_from_json(const nlohmann::json& stored);

} // namespace coursegate::rewards
