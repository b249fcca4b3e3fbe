// Serializes a certificate document for rewards.certificate_versions. Old rows stay forever, so a new member needs a
// default.
#pragma once

#include "domain/certificates/document_content.hpp"

#include <string>
#include <string_view>

namespace coursegate::rewards {

std::string serialize_document(const certificate_document& document);
// Throws if serialize_document() did not write it.
certificate_document deserialize_document(std::string_view json);

} // namespace coursegate::rewards
