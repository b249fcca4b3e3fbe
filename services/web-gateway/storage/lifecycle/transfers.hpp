// catalog.transfers: offers to take over a course. Every write stores its audit row in the caller's transaction.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

struct course_transfer
{
    std::int64_t course_id = 0;
    std::string email;                     // of the recipient
    std::optional<base::uuid> author_id{}; // who has offered the course; nothing for an admin
    base::time_point expires_at{};
};

// The open offer. With `recipient`, only if it is addressed to that person.
std::optional<course_transfer> find_transfer(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& recipient = {});

// Why this author, or else an admin, cannot transfer the course, as a translatable text. Empty if they can.
std::string_view transfer_obstacle(
    db::transaction& tx, std::int64_t course_id, const std::optional<base::uuid>& author_id);
// The slices on whose pages the author can remove that obstacle.
std::vector<std::string> slices_with_obstacle(
    db::transaction& tx, std::int64_t course_id, std::string_view obstacle);

// Replaces an earlier offer. Throws `request_error` with the obstacle.
void offer_transfer(db::transaction& tx, const actor& by, std::int64_t course_id,
    const std::optional<base::uuid>& author_id, const std::string& email);
void cancel_transfer(db::transaction& tx, const actor& by, std::int64_t course_id);

// Makes the recipient the only author, stores the verified keys of `entered`, and tells the former authors. The caller
// has locked the course. Throws `request_error` with the obstacle, or if the Stepik application is somebody else's.
void complete_transfer(db::transaction& tx, const base::keyring& keys, const actor& by,
    const course_transfer& offer, const base::uuid& recipient, course_settings entered);

int purge_transfers(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
