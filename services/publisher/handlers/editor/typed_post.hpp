// The form of a post as it was typed, and the ways between it and a stored post.
#pragma once

#include "storage/editor/changes.hpp"

#include "coursegate/site/form.hpp"
#include "coursegate/site/typed_time.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct typed_post
{
    std::string revision, course_id, subject_kind, subject_id, locale, text1, text2, ad_mark, has_poster;
    std::string when; // "now" or "at"; empty in the form of a post that is out, which has no plan
    std::string send_at, time_zone, repeat, if_late, is_trusted;
    std::string facts_digest, confirms_marks; // as in post_review
    std::vector<base::uuid> channel_ids{};    // the inputs "channel.<id>"

    site::typed_time time() const { return {send_at, time_zone, repeat}; }
};
BOOST_DESCRIBE_STRUCT(typed_post, (),
    (revision, course_id, subject_kind, subject_id, locale, text1, text2, ad_mark, has_poster, when, send_at,
        time_zone, repeat, if_late, is_trusted, facts_digest, confirms_marks))

typed_post typed_post_of(site::form& f);
typed_post typed_post_of(const post_wish& stored);

// `onto` with what was typed, except the time; the words are not checked. Throws `refused` for hidden fields that
// the page has not written.
post_wish with_typed(post_wish onto, const typed_post& typed);

// The time for post_wish. Throws `refused` naming "send_at".
std::optional<base::time_point> typed_send_at(const typed_post& typed, const post_wish& stored);

} // namespace coursegate::publisher
