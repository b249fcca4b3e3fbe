#include "storage/people/contact_notes.hpp"

#include "storage/accounts/profile.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(contact_note, (), (note_id, course_id, text, course_title, writer, written_at))

namespace {

constexpr std::size_t max_contact_note_length = 2000;
constexpr int max_contact_notes = 100; // of one person in one course

constexpr db::statement select_contact_notes{"accounts.select_contact_notes", R"(
    select n.*, coalesce(nullif(c.title, ''), n.course_id::text) as course_title,
      coalesce(nullif(trim(u.first_name || ' ' || u.last_name), ''), case when u.email not like '%.invalid' then u.email end, '') as writer
    from accounts.contact_notes n left join catalog.courses c using (course_id) left join accounts.users u on u.id = n.written_by
    where n.user_id = $1 and ($2::bigint[] is null or n.course_id = any ($2)) order by n.written_at desc, n.note_id)"};

constexpr db::statement select_note_courses{"accounts.select_note_courses", R"(
    with allowed as materialized (select course_id, coalesce(nullif(title, ''), course_id::text) as title,
        exists (select from accounts.contacts_among(array[$1::uuid], false, array[course_id], '')) as is_contact
      from catalog.courses where $2::bigint[] is null or course_id = any ($2))
    select course_id, title from allowed where is_contact = (select bool_or(is_contact) from allowed) order by title, course_id)"};

constexpr db::statement insert_contact_note{"accounts.insert_contact_note", R"(
    insert into accounts.contact_notes (note_id, user_id, course_id, text, written_by) values ($1, $2, $3, $4, $5)
    on conflict do nothing
    returning (select count(*)::int from accounts.contact_notes where user_id = $2 and course_id = $3) as earlier)"};

constexpr db::statement delete_one_note{"accounts.delete_one_note", R"(
    delete from accounts.contact_notes where note_id = $1 and user_id = $2 and ($3::bigint[] is null or course_id = any ($3))
    returning course_id)"};

void audit_contact_note(db::transaction& tx, const actor& by, std::string_view action,
    const base::uuid& user_id, std::int64_t course_id, const base::uuid& note_id)
{
    write_audit(tx, by, action, audit_user_name(user_id) + "/course/" + std::to_string(course_id), nullptr,
        {{"note_id", base::to_string(note_id)}});
}

} // namespace

std::vector<contact_note> list_contact_notes(
    db::transaction& tx, const staff_rights& rights, const base::uuid& user_id)
{
    return db::read_all<contact_note>(tx.exec(select_contact_notes, user_id, rights.viewable_courses()));
}

std::vector<site::course_title> courses_for_note(
    db::transaction& tx, const staff_rights& rights, const base::uuid& user_id)
{
    std::vector<site::course_title> out;
    for (const auto& r : tx.exec(select_note_courses, user_id, rights.editable_courses()))
        out.push_back({db::get<std::int64_t>(r, "course_id"), db::get<std::string>(r, "title")});
    return out;
}

void add_contact_note(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& user_id, const contact_note& note)
{
    // An erasure or a merge either sees this note, or has ended the account before.
    lock_user_row(tx, user_id);
    require_student(tx, scope_of(staff), user_id);
    require_can_edit(staff.rights, note.course_id);
    require_course(tx, note.course_id, "course");
    const auto text = site::validate_plain_text(note.text, "text", max_contact_note_length);
    const auto earlier = db::get_first<int>(
        tx.exec(insert_contact_note, note.note_id, user_id, note.course_id, text, staff.user_id), "earlier");
    if (!earlier)
        return;
    if (*earlier >= max_contact_notes)
        throw site::validation_error("text",
            texts::msg("A contact can have up to {n} notes. Delete an old one first."),
            {{"n", std::to_string(max_contact_notes)}});
    audit_contact_note(tx, by, "contact_note.add", user_id, note.course_id, note.note_id);
}

void delete_contact_note(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& user_id, const base::uuid& note_id)
{
    require_student(tx, scope_of(staff), user_id);
    for (const auto& r : tx.exec(delete_one_note, note_id, user_id, staff.rights.editable_courses()))
        audit_contact_note(
            tx, by, "contact_note.delete", user_id, db::get<std::int64_t>(r, "course_id"), note_id);
}

} // namespace coursegate::web_gateway
