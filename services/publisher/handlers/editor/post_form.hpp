// The raw values of the post form, and conversions to and from a stored post.
#pragma once

#include "storage/editor/post_editing.hpp"

#include "coursegate/site/form.hpp"
#include "coursegate/site/time_input.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct post_form
{
    std::string revision, course_id, subject_kind, subject_id, locale, text1, text2, ad_label, has_poster;
    std::string when; // "now" or "at"; empty in the form of a post that is published, which has no schedule
    std::string send_at, time_zone, repeat, late_policy, asks_reapproval;
    std::string facts_digest, confirms_warnings; // as in post_review
    std::vector<base::uuid> channel_ids{};       // the inputs "channel.<id>"

    bool is_timed() const { return when == "at"; }
    site::time_input time() const
    {
        return {send_at, time_zone, base::find_enum<site::time_occurrence>(repeat)};
    }
};
BOOST_DESCRIBE_STRUCT(post_form, (),
    (revision, course_id, subject_kind, subject_id, locale, text1, text2, ad_label, has_poster, when, send_at,
        time_zone, repeat, late_policy, asks_reapproval, facts_digest, confirms_warnings))

post_form to_post_form(site::form& form);
post_form to_post_form(const post_input& stored);

// Applies the submitted values to `input`, except the time; the texts are not validated. Throws `request_error` for
// hidden fields and choices that the page has not written.
post_input apply_form_values(post_input input, const post_form& submitted);

// The time for post_input. Throws `request_error` naming "send_at".
std::optional<base::time_point> parse_send_at(const post_form& submitted, const post_input& stored);

} // namespace coursegate::publisher
