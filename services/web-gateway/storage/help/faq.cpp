#include "storage/help/faq.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(faq_list, (), (list, title))
BOOST_DESCRIBE_STRUCT(public_faq_entry, (), (question, answer, course))

namespace {

constexpr std::size_t max_faq_answer_length = 2000;

// $1: the caller; $2: the courses that the caller may change, or null for an admin. An author's list is offered
// from the second course on, and stays while it has entries.
constexpr db::statement select_faq_lists{"accounts.select_faq_lists", R"(
    with authors as (select user_id, count(*) as courses from accounts.user_roles where role = 'author' group by 1)
    select list, title from (
      select 'author/' || u.id as list, case when u.id = $1 then 0 else 4 end as rank,
        case when u.id = $1 then '' else coalesce(nullif(trim(u.first_name || ' ' || u.last_name), ''), u.email) end as title
      from authors a join accounts.users u on u.id = a.user_id
      where (u.id = $1 and a.courses > 1) or ((u.id = $1 or $2::bigint[] is null)
        and exists (select from accounts.faq_entries where list = 'author/' || u.id))
      union all
      select 'course/' || c.course_id,
        case when exists (select from accounts.user_roles r where r.user_id = $1 and r.course_id = c.course_id) then 1 else 3 end,
        coalesce(nullif(c.title, ''), c.course_id::text)
      from catalog.courses c where $2 is null or c.course_id = any ($2)
      union all select 'school', 2, '' where $2 is null) l
    order by rank, title, list)",
    db::keep_plan()};

constexpr db::statement lock_faq_list{
    "accounts.lock_faq_list", "select pg_advisory_xact_lock(hashtextextended('faq/' || $1::text, 0))"};

constexpr db::statement select_faq_entries{"accounts.select_faq_entries", R"(
    select entry_id, list, (row_number() over (order by position))::int as position, question, answer
    from accounts.faq_entries where list = $1 order by 3)"};

constexpr db::statement select_list_of_entry{
    "accounts.select_list_of_entry", "select list from accounts.faq_entries where entry_id = $1"};

constexpr db::statement select_shown_faq{"accounts.select_shown_faq", R"(
    select question, answer, course from (
      select distinct on (f.entry_id) f.*,
        case when f.breadth = 0 and cardinality($1::bigint[]) > 1 then c.title else '' end as course
      from accounts.v_faq f left join catalog.courses c using (course_id)
      where f.course_id is null or f.course_id = any ($1)) shown
    order by breadth desc, course, list, position limit $2)"};

constexpr db::statement insert_faq_entry{"accounts.insert_faq_entry", R"(
    insert into accounts.faq_entries (entry_id, list, position, question, answer)
    select $1, $2, coalesce(max(position), 0) + 1, $3, $4 from accounts.faq_entries where list = $2)"};

constexpr db::statement update_faq_entry{"accounts.update_faq_entry",
    "update accounts.faq_entries set question = $2, answer = $3 where entry_id = $1"};

constexpr db::statement update_faq_order{"accounts.update_faq_order",
    "update accounts.faq_entries set position = array_position($1::uuid[], entry_id) where entry_id = any ($1)"};

constexpr db::statement delete_faq_entry{
    "accounts.delete_faq_entry", "delete from accounts.faq_entries where entry_id = $1"};

// Changes of one list wait for each other, so that its limit and its order hold.
std::vector<faq_entry> locked_faq_entries(
    db::transaction& tx, const staff_member& staff, const std::string& list)
{
    tx.exec(lock_faq_list, list);
    return faq_entries_of(tx, staff, list);
}

// Empty if there is no such entry.
std::vector<faq_entry> sibling_faq_entries(
    db::transaction& tx, const staff_member& staff, const base::uuid& entry_id)
{
    const auto found = tx.exec(select_list_of_entry, entry_id);
    return found.empty() ? std::vector<faq_entry>()
                         : locked_faq_entries(tx, staff, db::get<std::string>(found[0], "list"));
}

void check_faq_texts(faq_entry& entry)
{
    entry.question =
        validate_plain_text(input::clean_text(entry.question), "question", max_faq_question_length);
    entry.answer = validate_plain_text(entry.answer, "answer", max_faq_answer_length);
}

request_error duplicate_faq_error()
{
    return invalid("question",
        input::error_message{std::string(texts::msg("This question is already in the list.")), {}});
}

// The audit log names a person "user/<id>".
void audit_faq(db::transaction& tx, const actor& by, std::string_view action, const faq_entry& entry)
{
    const auto target =
        entry.list.starts_with("author/") ? "user" + entry.list.substr(entry.list.find('/')) : entry.list;
    write_audit(tx, by, action, target, nullptr, {{"entry_id", base::to_string(entry.entry_id)}});
}

} // namespace

std::string faq_list_of(const std::optional<std::int64_t>& course_id)
{
    return course_id ? "course/" + std::to_string(*course_id) : "school";
}

std::vector<faq_list> faq_lists_of(db::transaction& tx, const staff_member& staff)
{
    return db::read_all<faq_list>(tx.exec(select_faq_lists, staff.user_id, staff.rights.editable_courses()));
}

std::vector<faq_entry> faq_entries_of(db::transaction& tx, const staff_member& staff, const std::string& list)
{
    if (std::ranges::count(faq_lists_of(tx, staff), list, &faq_list::list) == 0)
        throw not_found("List not found.", "list");
    return db::read_all<faq_entry>(tx.exec(select_faq_entries, list));
}

std::vector<public_faq_entry> load_public_faq(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit)
{
    return db::read_all<public_faq_entry>(tx.exec(select_shown_faq, courses, limit));
}

faq_entry add_faq_entry(db::transaction& tx, const actor& by, const staff_member& staff, faq_entry params)
{
    const auto all = locked_faq_entries(tx, staff, params.list);
    check_faq_texts(params);
    if (const auto same = std::ranges::find(all, params.question, &faq_entry::question); same != all.end()) {
        if (same->answer != params.answer)
            throw duplicate_faq_error();
        return *same;
    }
    if (std::ssize(all) >= max_faq_entries)
        throw limit_reached(
            "question", {std::string(texts::msg("A list can have up to {max} questions. Remove one first.")),
                            {{"max", std::to_string(max_faq_entries)}}});
    params.entry_id = base::new_uuid();
    params.position = static_cast<int>(all.size()) + 1;
    tx.exec(insert_faq_entry, params.entry_id, params.list, params.question, params.answer);
    audit_faq(tx, by, "faq.add", params);
    return params;
}

faq_entry change_faq_entry(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& entry_id, const faq_change& params)
{
    auto siblings = sibling_faq_entries(tx, staff, entry_id);
    const auto found = std::ranges::find(siblings, entry_id, &faq_entry::entry_id);
    if (found == siblings.end())
        throw not_found("FAQ entry not found.", "id");
    auto out = *found;
    siblings.erase(found);
    out.question = params.question.value_or(out.question);
    out.answer = params.answer.value_or(out.answer);
    out.position =
        std::clamp(params.position.value_or(out.position), 1, static_cast<int>(siblings.size()) + 1);
    check_faq_texts(out);
    if (std::ranges::count(siblings, out.question, &faq_entry::question) > 0)
        throw duplicate_faq_error();
    std::vector<base::uuid> order;
    for (const auto& e : siblings)
        order.push_back(e.entry_id);
    order.insert(order.begin() + (out.position - 1), entry_id);
    tx.exec(update_faq_entry, entry_id, out.question, out.answer);
    tx.exec(update_faq_order, order);
    audit_faq(tx, by, "faq.change", out);
    return out;
}

void remove_faq_entry(
    db::transaction& tx, const actor& by, const staff_member& staff, const base::uuid& entry_id)
{
    for (const auto& entry : sibling_faq_entries(tx, staff, entry_id))
        if (entry.entry_id == entry_id) {
            tx.exec(delete_faq_entry, entry_id);
            audit_faq(tx, by, "faq.remove", entry);
        }
}

} // namespace coursegate::web_gateway
