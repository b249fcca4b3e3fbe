// The texts about packages, quotas and tasks that buyers' and staff's pages share.
#pragma once

#include "domain/daily_quota.hpp"
#include "domain/package.hpp"
#include "storage/tasks.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

// "3 h 12 min", "40 min"; rounded up to whole minutes.
std::string format_wait_time(const site::page_translator& tr, base::duration wait);
// "Submissions left today: 2", or when the buyer can submit again.
std::string format_quota(const site::page_translator& tr, const quota& quota);

// A person's text as data for text_lines.part.html. A line that contains only a URL becomes a link.
nlohmann::json text_lines_json(std::string_view text);
// All that the buyer sent, for submission_content.part.html.
nlohmann::json submission_json(const site::page_translator& tr, const task& task);
// What the buyer sent, in short: the link, else the file's name, else the beginning of the comment.
std::string submission_summary(const task& task);

// What a buyer fills in, for submission_fields.part.html.
struct submission_fields
{
    submission content{};
    site::form_error form_error{};
};
nlohmann::json form_inputs_json(
    const site::page_translator& tr, const package& package, const submission_fields& form_values);
// The input name of the package's n-th extra field.
std::string custom_field_input_name(std::size_t index);

} // namespace coursegate::fulfilment
