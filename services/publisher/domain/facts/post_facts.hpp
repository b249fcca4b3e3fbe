// What a post may state about its subject. Facts come from the database (storage/facts/post_facts.hpp), never from a
// text.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct post_facts
{
    std::string kind; // "product", "course", "show", "lesson", or "none" for a plain post
    std::string title;
    std::string description; // Markdown, of a show or a product
    std::string course;      // its title
    std::string path;        // of the subject's page on the site, where the post's link ends; has no query

    std::vector<base::money> prices; // one price in each of its currencies; empty: nothing is sold
    bool is_lowest_price = false;    // a show has dearer tickets, too
    std::string term;      // "forever", "days", "until", "month", "year"; empty for shows and lessons
    std::int64_t days = 0; // of the term "days"
    std::optional<base::time_point> until; // of the term "until"

    std::optional<base::time_point> starts_at;
    std::string time_zone; // of a show
    std::string place;     // empty: online only, or no show
    bool is_online = false;
    bool is_cancelled = false;

    std::optional<std::int64_t> seats_left;
    std::int64_t lessons = 0; // 0: unknown, or the subject is no whole course

    bool has_subject() const { return kind != "none"; }
    bool operator==(const post_facts&) const = default;
};

// The material facts that differ, of "price" (with its term), "time", "place" and "cancelled". A person approves a
// change of these. The title, the description, the seats left and the number of lessons change without asking.
std::vector<std::string> changed_material_facts(const post_facts& before, const post_facts& now);

// Where Telegram and the post's page get the poster. `revision` is the post's. The URL changes with whatever the
// poster shows, because Telegram keeps a preview by its URL. An empty `site_url` gives the path.
std::string poster_url(
    const std::string& site_url, const base::uuid& post_id, int revision, const post_facts& facts);

} // namespace coursegate::publisher
