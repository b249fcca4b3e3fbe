// Lists for the editor's pages and API. `courses` is as site::staff_rights gives it: nullopt for all.
#pragma once

#include "storage/editor/posts.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

using course_list = std::optional<std::vector<std::int64_t>>;

// A post's state and those of its placements, in one word.
// API: PostStatus.
BOOST_DEFINE_ENUM_CLASS(post_status, draft, held, approved, sent, partly_sent, unsent, unconfirmed, cancelled)

// A row of the view post_statuses.
struct post_entry
{
    base::uuid post_id{};
    std::int64_t course_id = 0;
    std::string subject_title;
    base::time_point send_at{};
    post_status status = post_status::draft;
};
BOOST_DESCRIBE_STRUCT(post_entry, (), (post_id, course_id, subject_title, send_at, status))

struct post_filter
{
    std::optional<base::time_point> from{}, until{}; // of send_at; `until` is not included
    std::optional<post_state> state{};
    int limit = 0, offset = 0;
};
// By their time.
std::vector<post_entry> list_posts(
    db::transaction& tx, const course_list& courses, const post_filter& filter);
std::int64_t count_posts(
    db::transaction& tx, const course_list& courses, base::time_point from, base::time_point until);
post_entry load_post_entry(db::transaction& tx, const base::uuid& post_id);

// Up to three other posts about the same subject that go to one of `channel_ids` less than a day from `post`.
std::vector<post_entry> find_nearby_posts_on_subject(
    db::transaction& tx, const post& post, const std::vector<base::uuid>& channel_ids);

struct channel_choice
{
    base::uuid channel_id{};
    std::string title;
    std::int64_t course_id = 0;
    bool is_usable = false; // of one of `courses`, and the bot may post there
    bool is_placed = false; // the post has it
};
BOOST_DESCRIBE_STRUCT(channel_choice, (), (channel_id, title, course_id, is_usable, is_placed))
// The usable channels and the post's own, by title.
std::vector<channel_choice> list_channel_choices(
    db::transaction& tx, const course_list& courses, const base::uuid& post_id);

struct post_placement
{
    base::uuid placement_id{}, channel_id{};
    int text_variant_number = 1;
    std::string code;
    placement_state state = placement_state::waiting;
    std::string reason;
    std::optional<base::time_point> sent_at;
    std::optional<std::string> url;
};
BOOST_DESCRIBE_STRUCT(
    post_placement, (), (placement_id, channel_id, text_variant_number, code, state, reason, sent_at, url))
// By channel_id.
std::vector<post_placement> list_placements(db::transaction& tx, const base::uuid& post_id);

} // namespace coursegate::publisher
