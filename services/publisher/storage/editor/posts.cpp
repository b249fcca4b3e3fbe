#include "storage/editor/posts.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::publisher {
namespace {

constexpr db::statement select_post_by_id{
    "posts.select_post_by_id", "select * from posts where post_id = $1"};
constexpr db::statement lock_post_by_id{
    "posts.lock_post_by_id", "select * from posts where post_id = $1 for no key update"};
constexpr db::statement select_published_placements{"posts.select_published_placements",
    "select from placements where post_id = $1 and state in ('requested', 'sent', 'unconfirmed', 'withdrawn') limit 1"};

post require_visible_post(const site::visitor& viewer, std::optional<post> found)
{
    if (!found || !site::rights_of(viewer).can_view(found->course_id))
        throw site::not_found("Post not found.");
    return std::move(*found);
}

} // namespace

std::optional<post> find_post(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_first<post>(tx.exec(select_post_by_id, post_id));
}

std::optional<post> lock_post(db::transaction& tx, const base::uuid& post_id)
{
    return db::read_first<post>(tx.exec(lock_post_by_id, post_id));
}

post load_visible_post(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id)
{
    return require_visible_post(viewer, find_post(tx, post_id));
}

post lock_editable_post(db::transaction& tx, const site::visitor& viewer, const base::uuid& post_id)
{
    site::require_can_edit(viewer, load_visible_post(tx, viewer, post_id).course_id);
    return require_visible_post(viewer, lock_post(tx, post_id));
}

bool is_published(db::transaction& tx, const base::uuid& post_id)
{
    return !tx.exec(select_published_placements, post_id).empty();
}

void audit_post(db::transaction& tx, const site::actor& by, std::string_view action, const post* before,
    const post& after)
{
    const auto audit_json = [](const post& post) {
        auto out = site::json_of(post);
        out.erase("ai_generated_texts");
        return out;
    };
    site::write_audit(tx, "publisher", by, action,
        "course/" + std::to_string(after.course_id) + "/post/" + base::to_string(after.post_id),
        before ? audit_json(*before) : nlohmann::json(), audit_json(after));
}

} // namespace coursegate::publisher
