#include "storage/catalog/landing_page_content.hpp"

#include "domain/faq_parser.hpp"
#include "domain/input_checks.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(landing_texts, (), (trailer, teacher, teacher_bio, questions))
BOOST_DESCRIBE_STRUCT(allowance, (), (title, submissions_per_day, due_hours))
BOOST_DESCRIBE_STRUCT(landing_content, (),
    (cover, face, free_lesson, free_title, has_poster, students, rating_tenths, reviews, course_id))
BOOST_DESCRIBE_STRUCT(faq_entry, (), (question, answer))
BOOST_DESCRIBE_STRUCT(first_video, (), (course_id, lesson_id, title))

namespace {

using texts::msg;

// The limit per seller, which is enough for 200 products with both images at their largest.
constexpr std::int64_t max_image_bytes = 30'000'000;

constexpr db::statement select_landing{"billing.select_landing", R"(
    with sold as (select distinct course_id from billing.product_contents where product_id = $1 and item_id is null),
      pictures as (select kind, '/shop/' || product_id || '/pictures/' || picture_id as path
        from billing.product_pictures where product_id = $1)
    select coalesce(t.trailer, '') as trailer, coalesce(t.teacher, '') as teacher,
      coalesce(t.teacher_bio, '') as teacher_bio, coalesce(t.questions, '') as questions,
      coalesce((select path from pictures where kind = 'cover'), '') as cover,
      coalesce((select path from pictures where kind = 'face'), '') as face,
      coalesce('/free/' || f.course_id || '/' || f.lesson_id, '') as free_lesson, coalesce(f.lesson_title, '') as free_title,
      coalesce((select v.poster_id is not null from catalog.v_lesson_media m join access.v_media v using (course_id, boom_media)
        where m.course_id = f.course_id and m.lesson_id = f.lesson_id order by m.part limit 1), false) as has_poster,
      (select coalesce(min(course_id), 0) from billing.product_contents where product_id = $1) as course_id,
      (select coalesce(sum(students), 0)::bigint from learning.v_course_health join sold using (course_id)) as students,
      coalesce(r.tenths, 0) as rating_tenths, coalesce(r.reviews, 0) as reviews
    from (select round(10 * sum(rating * reviews) / sum(reviews))::bigint as tenths, sum(reviews)::bigint as reviews
      from learning.v_ratings join sold using (course_id)) r
    left join billing.product_pages t on t.product_id = $1
    left join (select s.course_id, s.lesson_id, s.lesson_title
      from sold join access.v_free_lessons using (course_id) join learning.v_structure s using (course_id, lesson_id)
      where not s.is_removed order by s.course_id, s.module_position, s.lesson_position limit 1) f on true)"};

constexpr db::statement select_allowances{"billing.select_allowances", R"(
    select g.title, a.submissions_per_day::int, ceil(a.turnaround_seconds / 3600.0)::int as due_hours
    from billing.product_contents c join billing.v_goods g using (item_id)
    join billing.v_goods_allowances a using (item_id)
    where c.product_id = $1 order by g.title)"};

constexpr db::statement select_faq{"billing.select_faq", R"(
    select question, answer from (select distinct on (entry_id) * from accounts.v_faq
      where course_id is null or course_id in (select course_id from billing.product_contents where product_id = $1)) shown
    order by breadth, list, position limit 30)"};

constexpr db::statement upsert_texts{"billing.upsert_texts", R"(
    insert into billing.product_pages (product_id, trailer, teacher, teacher_bio, questions) values ($1, $2, $3, $4, $5)
    on conflict (product_id) do update set trailer = excluded.trailer, teacher = excluded.teacher,
      teacher_bio = excluded.teacher_bio, questions = excluded.questions)"};

constexpr db::statement upsert_image{"billing.upsert_image", R"(
    insert into billing.product_pictures (product_id, kind, picture_id, jpeg) values ($1, $2, gen_random_uuid(), $3)
    on conflict (product_id, kind) do update set picture_id = excluded.picture_id, jpeg = excluded.jpeg)"};

// The size of the seller's images, without the one that is being replaced. Takes no lock, like shop_quotas.hpp.
constexpr db::statement sum_images{"billing.sum_images", R"(
    select coalesce(sum(octet_length(c.jpeg)), 0)::bigint as bytes
    from billing.product_pictures c join billing.products p using (product_id)
    where p.seller_id = (select seller_id from billing.products where product_id = $1)
      and (c.product_id, c.kind) <> ($1, $2::text))"};

constexpr db::statement delete_image{
    "billing.delete_image", "delete from billing.product_pictures where product_id = $1 and kind = $2"};

constexpr db::statement select_image{"billing.select_image",
    "select jpeg from billing.product_pictures where product_id = $1 and picture_id = $2"};

constexpr db::statement update_referring_lesson{
    "billing.update_referring_lesson", "update billing.orders set source_lesson_id = $2 where order_id = $1"};

constexpr db::statement update_marketing_consent{"billing.update_marketing_consent",
    "update billing.orders set marketing_consent_text = $2 where order_id = $1"};

// An order replaces the unpaid one before it, in a second tab for example, and inherits its lesson.
constexpr db::statement select_first_video{"billing.select_first_video", R"(
    select s.course_id, s.lesson_id, coalesce(s.lesson_title, '') as title
    from billing.orders o join billing.entitlements e using (order_id)
    join learning.v_structure s on s.course_id = e.course_id and s.lesson_id = coalesce(e.lesson_id, s.lesson_id)
    left join lateral (select b.source_lesson_id as lesson_id from billing.orders b
      where b.user_id = o.user_id and b.product_id = o.product_id and b.source_lesson_id is not null
        and b.created_at between o.created_at - interval '1 day' and o.created_at
      order by b.created_at desc limit 1) source on true
    where o.order_id = $1 and not s.is_removed
      and exists (select from catalog.v_lesson_media m where m.course_id = s.course_id and m.lesson_id = s.lesson_id)
      and (s.lesson_id = source.lesson_id or s.course_id <> all (array(
        select w.course_id from accounts.v_watched_lessons w where w.user_id = o.user_id and w.watched_at < o.paid_at)))
    order by (s.lesson_id = source.lesson_id) is true desc, s.course_id, s.module_position, s.lesson_position, s.lesson_id limit 1)"};

} // namespace

landing_content load_landing_content(db::transaction& tx, const base::uuid& product_id)
{
    const auto rows = tx.exec(select_landing, product_id);
    auto out = db::read<landing_content>(rows[0]);
    out.texts = db::read<landing_texts>(rows[0]);
    out.allowances = db::read_all<allowance>(tx.exec(select_allowances, product_id));
    out.faq = db::read_all<faq_entry>(tx.exec(select_faq, product_id));
    return out;
}

void save_landing_texts(db::transaction& tx, const base::uuid& product_id, const landing_texts& params)
{
    const auto trailer = validate_form_line(params.trailer, "trailer", 500);
    if (!trailer.empty() && !is_web_url(trailer))
        throw validation_error("trailer", msg("Enter the full video URL, starting with https://."));
    const auto teacher = validate_form_line(params.teacher, "teacher", 100);
    const auto description = validate_markdown(params.teacher_bio, "teacher_bio", 1000);
    if (teacher.empty() && !description.empty())
        throw validation_error("teacher", msg("Enter the instructor name."));
    const auto questions = validate_markdown(params.questions, "questions", 6000);
    const auto read = parse_faq(questions);
    if (!questions.empty() && (read.empty() || !questions.starts_with(read.front().question)))
        throw validation_error(
            "questions", msg("Start with a question: a line that ends with a question mark."));
    tx.exec(upsert_texts, product_id, trailer, teacher, description, questions);
}

void save_product_image(
    db::transaction& tx, const base::uuid& product_id, picture_kind kind, std::string_view jpeg)
{
    if (jpeg.empty()) {
        tx.exec(delete_image, product_id, kind);
        return;
    }
    const auto stored = db::get<std::int64_t>(tx.exec(sum_images, product_id, kind)[0], "bytes");
    if (stored + std::ssize(jpeg) > max_image_bytes)
        throw site::limit_reached(std::string(base::name_of(kind)),
            {std::string(msg(
                 "You can store up to {max} MB of images. Remove images from products you no longer sell.")),
                {{"max", std::to_string(max_image_bytes / 1'000'000)}}});
    tx.exec(upsert_image, product_id, kind, db::bytea_param(std::string(jpeg)));
}

std::optional<std::string> find_product_image(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& image_id)
{
    const auto found = tx.exec(select_image, product_id, image_id);
    return found.empty() ? std::nullopt : std::optional(db::get_bytes(found[0], "jpeg"));
}

void record_referring_lesson(db::transaction& tx, const base::uuid& order_id, std::int64_t lesson_id)
{
    tx.exec_deferred(update_referring_lesson, order_id, lesson_id);
}

void record_marketing_consent(
    db::transaction& tx, const base::uuid& order_id, const std::string& consent_text)
{
    tx.exec_deferred(update_marketing_consent, order_id, consent_text);
}

std::optional<first_video> first_video_of(db::transaction& tx, const base::uuid& order_id)
{
    return db::read_first<first_video>(tx.exec(select_first_video, order_id));
}

} // namespace coursegate::billing
