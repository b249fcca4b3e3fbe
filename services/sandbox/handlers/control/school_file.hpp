// Reads the JSON file that SANDBOX_SCHOOL names. It replaces the sample course, also after a reset.
// deploy/local/demo/school.py writes one.
//
//   language                 en, ru or uk: for the player, the subscriptions' names and Telegram accounts
//   people                   Stepik accounts: user, first_name, last_name, email
//   first_names, last_names  for students who are enrolled without a name
//   courses                  outline (like course/247644.tsv), boomstream_api_key, free, has_subscriptions;
//                            sandbox-client acts as the owner of the first
//   images                   the id of a course or lesson, and the path of its cover or poster as a PNG
//   videos                   the id of a lesson, and the name of its sample video
#pragma once

#include "domain/simulation/school.hpp"

#include <string>

namespace coursegate::sandbox {

// Throws if the file, or an image that it names, is missing or invalid.
school read_school(const std::string& path);

} // namespace coursegate::sandbox
