// What a post may state about its subject. Facts come from the database (storage/facts/post_facts.hpp), never from a
// text.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

// What a post is about. A plain post has `none`.
// Column: posts.posts.subject_kind.
BOOST_DEFINE_ENUM_CLASS(subject_type, product, course, show, lesson, none)

// For how long a product gives access.
BOOST_DEFINE_ENUM_CLASS(access_term, forever, days, until, month, year)

struct post_facts
{
    subject_type kind = subject_type::none;
    std::string title;
    std::string description; // Markdown, of a show or a product
    std::string course;      // its title
    std::string path;        // of the subject's page on the site, where the post's link ends; has no query

    std::vector<base::money> prices; // one price in each of its currencies; empty: nothing is sold
    bool is_lowest_price = false;    // a show also has more expensive tickets
    // Billing's word, so that a term which this program does not know is stored unchanged. Empty for shows and lessons.
    std::string term;
    std::int64_t days = 0;                 // of the term "days"
    std::optional<base::time_point> until; // of the term "until"

    std::optional<base::time_point> starts_at;
    std::string time_zone; // of a show
    std::string place;     // empty: online only, or no show
    bool is_online = false;
    bool is_cancelled = false;

    std::optional<std::int64_t> seats_left;
    std::int64_t lessons = 0; // 0: unknown, or the subject is no whole course

    bool has_subject() const { return kind != subject_type::none; }
    std::optional<access_term> known_term() const { return base::find_enum<access_term>(term); }
    bool operator==(const post_facts&) const = default;
};

// The facts whose change may need a new approval. The title, the description, the seats left and the number of lessons
// are updated without one.
enum class material_fact
{
    price, // with its term
    time,
    venue,
    cancelled,
};

std::vector<material_fact> changed_material_facts(const post_facts& before, const post_facts& current);

// Where Telegram and the post's page get the poster. `revision` is the post's. The URL changes with whatever the
// poster shows, because Telegram keeps a preview by its URL. An empty `site_url` gives the path.
std::string poster_url(
    const std::string& site_url, const base::uuid& post_id, int revision, const post_facts& facts);

} // namespace coursegate::publisher
