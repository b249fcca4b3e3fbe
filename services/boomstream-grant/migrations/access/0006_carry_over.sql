-- Access that a student had in another lesson or account, until a grant is confirmed for it (domain/carry_over.cpp).
-- `awaited_videos` are the lesson's videos as of this decision, so that the access can follow one that moves.
alter table lesson_decisions
    add column carry_over text not null default 'none' check (carry_over in ('none', 'entitled', 'earned')),
    add column awaited_videos text[] not null default '{}';

update lesson_decisions d
set carry_over = 'earned'
from grants g
where (g.user_id, g.course_id, g.lesson_id) = (d.user_id, d.course_id, d.lesson_id)
  and g.state in ('pending', 'requested', 'failed') and g.entitled_by is null and d.reason = 'stays_open';
