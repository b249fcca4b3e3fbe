-- Views and functions over the tables of migrations/telegram/0002_notifications.sql.

-- Published: when a student was notified of an unlocked lesson, which is the last step of a grant.
create or replace view v_notifications as
    select o.user_id, o.course_id, o.lesson_id, n.channel, n.notified_at
    from unlocked_lessons o join notifications n using (notification_id) where n.notified_at is not null;

create or replace view v_unsolicited_notifications as select token, user_id, senders from unsolicited_notifications;
