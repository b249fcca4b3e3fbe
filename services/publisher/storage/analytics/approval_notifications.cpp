#include "storage/analytics/approval_notifications.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::publisher {
namespace {

constexpr db::statement select_post_approvers{"posts.select_post_approvers", R"(
    select distinct user_id from accounts.v_staff_permissions where course_id = $1 and can_edit @> '{sales}')"};

constexpr db::statement select_approval_due{"posts.select_approval_due",
    "select from posts.posts where state = 'draft' and approval_reminder_at <= now() limit 1"};

// Returns each course's earliest due draft. The reminders of the course's other drafts are cleared too, because the
// notification counts them. So a script that creates many drafts causes few notifications.
constexpr db::statement update_approvals_requested{"posts.update_approvals_requested", R"(
    with due as (select post_id, course_id, send_at from posts.posts where state = 'draft' and approval_reminder_at <= now()
      for no key update skip locked),
    first as (select distinct on (course_id) w.* from due join posts.v_waiting_posts w using (post_id, course_id)
      order by course_id, w.send_at),
    cleared as (update posts.posts set approval_reminder_at = null where post_id in (select post_id from posts.posts
      where state = 'draft' and approval_reminder_at is not null
        and (post_id in (select post_id from due) or course_id in (select course_id from first))
      for no key update skip locked))
    select post_id, (select count(*) from posts.v_waiting_posts w where w.course_id = first.course_id) as waiting from first)"};

} // namespace

void notify_approvers(db::transaction& tx, const post& post, events::notification_requested notification)
{
    if (post.state == post_state::draft || post.state == post_state::held)
        notification.deduplication_key =
            "post_waits/" + base::to_string(post.post_id) + "/" + notification.deduplication_key;
    notification.course_id = post.course_id;
    notification.set_link(post.path(), texts::msg("View post"));
    for (const auto& user_id :
        db::column<base::uuid>(tx.exec(select_post_approvers, post.course_id), "user_id"))
    {
        notification.user_id = user_id;
        outbox::add(tx, "publisher", notification);
    }
}

void request_approvals(db::transaction& tx)
{
    using texts::msg;
    for (const auto& row : tx.exec(update_approvals_requested)) {
        const auto post = find_post(tx, db::get<base::uuid>(row, "post_id")).value();
        const auto waiting = db::get<std::int64_t>(row, "waiting");
        events::notification_requested notification(events::sender::school(), {},
            "draft/" + std::to_string(post.revision), msg("A post is awaiting approval"),
            waiting == 1
                ? msg("The post about “{title}” is scheduled for {when}. It will not be published until it is "
                      "approved.")
                : msg("The post about “{title}” is scheduled for {when}. Posts awaiting approval: {count}."),
            {{"title", post.subject_title}, {"count", std::to_string(waiting)}});
        notification.times = {{"when", post.send_at}};
        notify_approvers(tx, post, std::move(notification));
    }
}

bool is_approval_request_due(db::transaction& tx)
{
    return !tx.exec(select_approval_due).empty();
}

} // namespace coursegate::publisher
