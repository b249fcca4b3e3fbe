#include "storage/student/posters.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_poster{
    "access.select_poster", "select course_id, poster as jpeg from access.v_posters where poster_id = $1"};
constexpr db::statement select_cover_image{"learning.select_cover_image",
    "select course_id, cover as jpeg from learning.v_covers where cover_id = $1"};

std::optional<stored_image> read_optional_image(const pqxx::result& rows)
{
    if (rows.empty())
        return std::nullopt;
    return stored_image{db::get<std::int64_t>(rows[0], "course_id"), db::get_bytes(rows[0], "jpeg")};
}

} // namespace

std::optional<stored_image> find_poster(db::transaction& tx, const base::uuid& poster_id)
{
    return read_optional_image(tx.exec(select_poster, poster_id));
}

std::optional<stored_image> find_cover(db::transaction& tx, const base::uuid& cover_id)
{
    if (auto cover = read_optional_image(tx.exec(select_cover_image, cover_id)))
        return cover;
    auto poster = find_poster(tx, cover_id);
    if (poster && !courses::load_syllabus(tx, poster->course_id)->cover.ends_with(base::to_string(cover_id)))
        poster.reset();
    return poster;
}

} // namespace coursegate::web_gateway
