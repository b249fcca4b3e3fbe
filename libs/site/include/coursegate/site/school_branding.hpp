// A school's branding, shown on every page instead of our name.
#pragma once

#include <string>
#include <vector>

namespace coursegate::site {

struct school
{
    std::string name{};    // empty: our own name
    std::string logo{};    // URL of its image; empty: none
    std::string colours{}; // URL of a stylesheet with its colour; empty: the site's own
    bool sells_anything = false;
    std::vector<std::string> terms{}; // the paths of the sellers' terms, for the footer; two at most
};

// Sets the branding for all pages of this process from now on. Thread safe.
void set_school(school branding);
school current_school();
std::string name_of_school(); // our own name if the school has set none

} // namespace coursegate::site
