#include "storage/posters/backgrounds.hpp"

#include "storage/editor/posts.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::publisher {
namespace {

constexpr db::statement upsert_image{"posts.upsert_image", R"(
    insert into pictures (post_id, jpeg, is_ai_generated) values ($1, $2, $3)
    on conflict (post_id) do update set picture_id = excluded.picture_id, jpeg = $2, is_ai_generated = $3)"};
constexpr db::statement delete_image{"posts.delete_image", "delete from pictures where post_id = $1"};
constexpr db::statement update_post_for_image{"posts.update_post_for_image", R"(
    update posts set revision = revision + 1, has_poster = has_poster or $2, state = 'draft', hold_reason = null,
        approved_facts = null, approved_by = null, approved_at = null
    where post_id = $1)"};

constexpr db::statement select_image{"posts.select_image", R"(
    select picture_id, source, case when $2 then jpeg else '' end as jpeg
    from (
        select picture_id, case when is_ai_generated then 'model' else 'author' end as source, jpeg
        from pictures where post_id = $1
        union all
        select poster_id, 'show', jpeg from tickets.v_show_posters
        where show_id = $3::uuid
    ) both_pictures order by source = 'show' limit 1)"};

} // namespace

bool store_background_image(
    db::transaction& tx, const base::uuid& post_id, std::string_view jpeg, bool is_ai_generated)
{
    const auto p = lock_post(tx, post_id);
    if (!p || p->state == post_state::cancelled || is_published(tx, post_id))
        return false;
    const auto changed = jpeg.empty()
                             ? tx.exec(delete_image, post_id)
                             : tx.exec(upsert_image, post_id, db::bytea_param(jpeg), is_ai_generated);
    if (changed.affected_rows() > 0)
        tx.exec(update_post_for_image, post_id, !jpeg.empty());
    return true;
}

std::optional<poster_image> find_background_image(db::transaction& tx, const post& post, bool with_file)
{
    const auto rows = tx.exec(select_image, post.post_id, with_file,
        post.subject_kind == subject_type::show ? std::optional(post.subject_id) : std::nullopt);
    if (rows.empty())
        return std::nullopt;
    return poster_image{db::get<base::uuid>(rows[0], "picture_id"), db::get<image_source>(rows[0], "source"),
        db::get_bytes(rows[0], "jpeg")};
}

} // namespace coursegate::publisher
