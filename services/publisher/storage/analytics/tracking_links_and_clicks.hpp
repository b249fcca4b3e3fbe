// The links of posts, /p/<code>, and their clicks.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/transaction.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

// Where readers find a link. The bot posts to Telegram; for the others the author exports the text.
BOOST_DEFINE_ENUM_CLASS(link_platform, telegram, max, vk, other)

std::optional<base::uuid> find_post_by_link(db::transaction& tx, const std::string& code);

// Counts one click, unless the link is not published yet or `fingerprint` has counted for it within a day. One
// statement.
void record_unique_click(db::transaction& tx, const std::string& code, std::int32_t fingerprint);

// Deletes the visitor hashes of yesterday, and sums up hours that are older than 90 days.
void purge_clicks(db::transaction& tx);

struct post_targets
{
    std::vector<std::string> titles; // of the post's channels
    std::string code;                // of the first channel's link; empty if the post has no channel
};
post_targets load_post_targets(db::transaction& tx, const base::uuid& post_id);

struct post_export
{
    link_platform platform = link_platform::other;
    int text_variant_number = 1;
    std::string code;
};
// The newest first.
std::vector<post_export> list_post_exports(db::transaction& tx, const base::uuid& post_id);

// Gives a text its own link for `platform`. False if it has one.
bool add_post_export(
    db::transaction& tx, const base::uuid& post_id, link_platform platform, int text_variant_number);

} // namespace coursegate::publisher
