// The landing page content of a product, and the first video that a buyer sees.
//
// Sellers write CommonMark. HTML is shown as text, images are dropped, and a trailer on another site is a link, not an
// iframe.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// What the seller writes. Each member may be empty.
struct landing_texts
{
    std::string trailer; // a URL
    std::string teacher;
    std::string teacher_bio; // Markdown
    std::string questions;   // as parse_faq() reads them; only pages from before the shared lists have any
};

// The limits of a homework review package.
struct allowance
{
    std::string title;
    int submissions_per_day = 0;
    std::optional<int> due_hours{};
};

// An FAQ entry from web-gateway's lists.
struct faq_entry
{
    std::string question;
    std::string answer; // plain text
};

struct landing_content
{
    landing_texts texts;
    std::string cover; // paths of the seller's images; empty: none
    std::string face;
    // "/free/5/501": the first lesson of the product's courses that plays for anonymous visitors
    std::string free_lesson;
    std::string free_title;
    bool has_poster = false;        // of the free lesson
    std::int64_t students = 0;      // of the product's courses, at Stepik
    std::int64_t rating_tenths = 0; // the average of their reviews there: 48 for 4.8
    std::int64_t reviews = 0;
    std::vector<allowance> allowances;
    std::int64_t course_id = 0; // the first of the product's courses
    std::vector<faq_entry> faq;
};
landing_content load_landing_content(db::transaction& tx, const base::uuid& product_id);

// Throws `request_error` naming "trailer", "teacher", "teacher_bio" or "questions".
void save_landing_texts(db::transaction& tx, const base::uuid& product_id, const landing_texts& params);

// Column: billing.product_pictures.kind.
BOOST_DEFINE_ENUM_CLASS(picture_kind, cover, face)

// `jpeg` is stored as it is, so it must come from site::reencode_image; an empty `jpeg` removes the image.
// Throws `request_error` naming `kind`.
void save_product_image(
    db::transaction& tx, const base::uuid& product_id, picture_kind kind, std::string_view jpeg);
std::optional<std::string> find_product_image(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& image_id);

void record_referring_lesson(db::transaction& tx, const base::uuid& order_id, std::int64_t lesson_id);
// The buyer agreed to offers by email; `consent_text` is the label of the checkbox.
void record_marketing_consent(
    db::transaction& tx, const base::uuid& order_id, const std::string& consent_text);

struct first_video
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string title;
};
// Among the lessons with a video that a paid order unlocks: the lesson from which the buyer came to this product, else
// the first lesson. A buyer who had begun the course gets none, and finds the next action on Home.
std::optional<first_video> first_video_of(db::transaction& tx, const base::uuid& order_id);

} // namespace coursegate::billing
