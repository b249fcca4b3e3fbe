// Boomstream's objects as its API shows them, and its XML.
#pragma once

#include "domain/boomstream/pay_per_view.hpp"
#include "handlers/boomstream/parameters.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::sandbox {

// addbuyer's and updatebuyer's response: Period and Recovery are numbers there, and XML nests the fields below the
// root.
nlohmann::ordered_json buyer_json(const buyer& buyer, const std::string& message, const parameters& input);
// A row of listbuyers: everything is text, much of it may be empty.
nlohmann::ordered_json buyer_list_item_json(const buyer& buyer, const std::string& version);
// ppv/listmedia before and from 1.2. What 1.2 changed is not recorded; here it leaves out the live fields.
nlohmann::ordered_json subscription_media_json(const media_item& video, const parameters& input);
nlohmann::ordered_json media_json(const media_item& video, const parameters& input);
nlohmann::ordered_json subscription_json(const subscription& subscription);

std::string to_xml(const nlohmann::ordered_json& body);
void numbers_to_strings(nlohmann::ordered_json& value);

} // namespace coursegate::sandbox
