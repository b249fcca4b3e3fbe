// Post templates: three for each kind of subject, in each language. All pass validate_model_text().
#pragma once

#include "domain/facts/post_facts.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

struct post_template
{
    std::string name; // in `locale`: "Announcement"
    std::string text; // with placeholders
};

// Empty for a plain post or an unknown locale.
std::vector<post_template> templates_for(subject_type kind, std::string_view locale);

} // namespace coursegate::publisher
