#include "storage/facts/post_facts.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <map>

namespace coursegate::publisher {

BOOST_DESCRIBE_STRUCT(post_subject, (), (kind, id, course_id, title, course))

namespace {

constexpr db::statement select_subject_facts{
    "posts.select_subject_facts", "select facts_of($1, $2, $3) as facts"};

constexpr db::statement select_post_subjects{"posts.select_post_subjects", R"(
    with products as (
        select course_id, product_id, title, is_course from advertised_products()
        where $1::bigint[] is null or course_id = any ($1))
    select s.kind, s.id, course_id, coalesce(s.title, c.title) as title, c.title as course
    from (
        select case when ends_at > now() then 1 else 5 end as rank, starts_at,
            'show' as kind, show_id::text as id, course_id, title from tickets.v_shows
        where state <> 'cancelled' and ends_at > now() - interval '30 days'
        union
        select 0, null, 'none', '', course_id, null from catalog.v_course_titles
        union
        select 2, null, 'course', course_id::text, course_id, null from products where is_course
        union
        select 3, null, 'product', product_id::text, course_id, title from products
        union
        select 4, null, 'lesson', lesson_id::text, course_id, lesson_title
        from access.v_free_lessons join learning.v_structure using (course_id, lesson_id) where not is_removed
    ) s join catalog.v_course_titles c using (course_id)
    where $1::bigint[] is null or course_id = any ($1)
    order by s.rank, s.starts_at, c.title, s.title limit 500)"};

nlohmann::json to_unix_seconds(const std::optional<base::time_point>& time)
{
    if (!time)
        return nullptr;
    return std::chrono::floor<std::chrono::seconds>(time->time_since_epoch()).count();
}

std::optional<base::time_point> from_unix_seconds(const nlohmann::json& seconds)
{
    if (seconds.is_null())
        return std::nullopt;
    return base::time_point(std::chrono::seconds(seconds.get<std::int64_t>()));
}

} // namespace

nlohmann::json facts_to_json(const post_facts& facts)
{
    auto out = nlohmann::json::object();
    out["kind"] = base::name_of(facts.kind);
    out["title"] = facts.title;
    out["description"] = facts.description;
    out["course"] = facts.course;
    out["path"] = facts.path;
    out["prices"] = nlohmann::json::object();
    for (const auto& price : facts.prices)
        out["prices"][std::string(to_string(price.currency))] = price.parts;
    out["is_lowest_price"] = facts.is_lowest_price;
    out["term"] = facts.term;
    out["days"] = facts.days;
    out["until"] = to_unix_seconds(facts.until);
    out["starts_at"] = to_unix_seconds(facts.starts_at);
    out["time_zone"] = facts.time_zone;
    out["venue"] = facts.place;
    out["is_online"] = facts.is_online;
    out["is_cancelled"] = facts.is_cancelled;
    out["seats_left"] = facts.seats_left ? nlohmann::json(*facts.seats_left) : nlohmann::json();
    out["lessons"] = facts.lessons;
    return out;
}

post_facts facts_from_json(const nlohmann::json& json)
{
    post_facts out;
    out.kind = base::find_enum<subject_type>(json.at("kind").get<std::string>()).value();
    json.at("title").get_to(out.title);
    json.at("description").get_to(out.description);
    json.at("course").get_to(out.course);
    json.at("path").get_to(out.path);
    std::map<base::currency, std::int64_t> prices; // in the order of the enumerators: money before Stars
    for (const auto& [word, parts] : json.at("prices").items())
        prices[base::parse_currency(word).value()] = parts.get<std::int64_t>();
    for (const auto& [currency, parts] : prices)
        out.prices.push_back({parts, currency});
    json.at("is_lowest_price").get_to(out.is_lowest_price);
    json.at("term").get_to(out.term);
    json.at("days").get_to(out.days);
    out.until = from_unix_seconds(json.at("until"));
    out.starts_at = from_unix_seconds(json.at("starts_at"));
    json.at("time_zone").get_to(out.time_zone);
    json.at("venue").get_to(out.place);
    json.at("is_online").get_to(out.is_online);
    json.at("is_cancelled").get_to(out.is_cancelled);
    if (!json.at("seats_left").is_null())
        out.seats_left = json.at("seats_left").get<std::int64_t>();
    json.at("lessons").get_to(out.lessons);
    return out;
}

std::optional<post_facts> load_post_facts(
    db::transaction& tx, subject_type subject_kind, std::string_view subject_id, std::int64_t course_id)
{
    const auto rows = tx.exec(select_subject_facts, subject_kind, subject_id, course_id);
    const auto json = db::get_optional<std::string>(rows[0], "facts");
    return json ? std::optional(facts_from_json(nlohmann::json::parse(*json))) : std::nullopt;
}

std::vector<post_subject> list_post_subjects(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    return db::read_all<post_subject>(tx.exec(select_post_subjects, courses));
}

} // namespace coursegate::publisher
