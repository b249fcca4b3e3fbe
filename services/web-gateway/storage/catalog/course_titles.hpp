// Connected courses that have no title yet.
#pragma once

#include "storage/catalog/courses.hpp"

#include "coursegate/stepik/stepik_client.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Leaves out courses whose secret can't be decrypted.
std::vector<stepik::application> untitled_course_applications(db::transaction& tx, const base::keyring& keys);

// Keeps a title that an author has entered in the meantime.
void set_missing_title(db::transaction& tx, std::int64_t course_id, const std::string& title);

extern const db::due_condition course_is_untitled;

} // namespace coursegate::web_gateway
