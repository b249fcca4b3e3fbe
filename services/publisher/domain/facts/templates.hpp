// Post templates: three for each kind of subject, in each language. All pass validate_model_text().
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

struct post_template
{
    std::string name; // in `locale`: "Announcement"
    std::string text; // with placeholders
};

// Empty for an unknown kind or locale.
std::vector<post_template> templates_for(std::string_view kind, std::string_view locale);

} // namespace coursegate::publisher
