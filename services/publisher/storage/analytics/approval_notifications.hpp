// Notifications to the people who may approve a course's posts.
#pragma once

#include "storage/editor/posts.hpp"

#include "coursegate/events/notification_requested.hpp"

namespace coursegate::publisher {

// Sends `notification` to the authors of the post's course and to its team members with the `sales` permission, with a
// link to the post's page. The caller sets the deduplication key, heading, text and values. While the post is a draft
// or held, the key gets the prefix "post_waits/<id>/", by which telegram-bot adds a button that shows the post for
// approval.
void notify_approvers(db::transaction& tx, const post& post, events::notification_requested notification);

// Notifies approvers of the drafts that nobody has touched for five minutes: one notification for each course. The
// notification and the mark on the drafts are one transaction, so a crash neither loses nor doubles it.
void request_approvals(db::transaction& tx);
bool is_approval_request_due(db::transaction& tx); // one indexed statement

} // namespace coursegate::publisher
