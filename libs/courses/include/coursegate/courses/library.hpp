// What a person has besides lessons, as the home page, the library and the bot show it. Modules supply the rows
// (libs/slices/README.md, "Home page and library"). All functions here are pure.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::courses {

// A row of accounts.v_home_items or accounts.v_library_items.
struct library_item
{
    std::string kind;
    std::int64_t course_id = 0;
    std::string title{};
    std::string path{};
    std::optional<base::time_point> since{};
    std::optional<base::time_point> until{};
    std::string time_zone = "UTC";
    bool is_at_venue = false;
};

struct item_view
{
    std::string kind;
    std::int64_t course_id = 0;
    std::string label; // "Live now", "Recording"; may be empty
    std::string title;
    std::string when;        // the start, the expiry or the date; may be empty
    std::string action;      // the text of its button on the home page
    std::string path;        // on the site, and in the Mini App; may be empty
    bool is_urgent = false;  // it is happening, or begins within hours
    bool is_primary = false; // see home_view.hpp
};

BOOST_DEFINE_ENUM_CLASS(
    section_kind, deadlines, events, recordings, channels, homework, certificates, achievements, more)

struct library_section
{
    section_kind id{};
    std::string title;
    std::vector<item_view> items;
};

// What is happening and what waits for the person, the most pressing first. At most two items of a kind.
std::vector<item_view> now_and_next(const texts::localizer& tr, std::vector<library_item> items);

// The sections that have something, in a fixed order.
std::vector<library_section> library_sections(const texts::localizer& tr, std::vector<library_item> items);

} // namespace coursegate::courses
