// Finds the prices and dates in an author's own words that differ from the facts. It catches mistakes, not deliberate
// obfuscation.
#pragma once

#include "domain/facts/text_validation.hpp"

namespace coursegate::publisher {

// `prose` has no markup, code or placeholders. Dates count only before a show's start, and are read in its time zone.
std::vector<text_finding> find_contradictions(
    std::string_view prose, const post_facts& facts, base::time_point published_at);

} // namespace coursegate::publisher
