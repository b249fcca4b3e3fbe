#include "storage/invitation_cards.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::guest_list {
namespace {

// $1 is true for a personal invitation and false for an invite link, so only one half of the union returns a row. $2 is
// its ID, and $3 the reader.
constexpr db::statement select_card{"guests.select_card", R"(
    select coalesce(nullif(c.title, ''), i.course_id::text) as course, v.cover_id,
      coalesce(trim(u.first_name || ' ' || u.last_name), '') as host, i.until, i.state
    from (
      select g.course_id, substring(g.invited_by from '^user/([0-9a-f-]{36})')::uuid as host_id, g.until,
        case when g.until <= now() then 'over' when g.user_id = $3 then 'in'
          when g.user_id is not null then 'used_up' else 'open' end as state
      from guests.guests g where $1 and g.guest_id = $2
      union all
      select l.course_id, l.made_by, l.until,
        case when l.until <= now() or g.state = 'removed' then 'over' when g.state = 'in' then 'in'
          when guests.state_of(l) in ('closed', 'expired') or guests.was_removed(l.link_id, $3) then 'over'
          when g.state = 'declined' then 'open'
          when exists (select from accounts.v_same_person a join guests.link_guests o on o.user_id = a.other_id
            where a.user_id = $3 and o.link_id = l.link_id) then 'used_up' else guests.state_of(l) end
      from guests.links l left join guests.link_guests g on g.link_id = l.link_id and g.user_id = $3
      where not $1 and l.link_id = $2) i
    left join catalog.v_course_titles c using (course_id) left join learning.v_covers v using (course_id)
    left join accounts.v_users u on u.user_id = i.host_id)"};

} // namespace

std::optional<invitation_card> load_invitation_card(
    db::transaction& tx, const invitation_ref& invitation, const base::uuid& reader)
{
    return db::read_first<invitation_card>(
        tx.exec(select_card, invitation.is_personal, invitation.id, reader));
}

} // namespace coursegate::guest_list
