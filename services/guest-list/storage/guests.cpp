#include "storage/guests.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/notice_wanted.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {

namespace {

constexpr std::string_view service = "guest-list";

constexpr db::statement select_guests{"guests.guests", R"(
    select guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at from guests.guests
    where $1::bigint[] is null or course_id = any ($1) order by invited_at desc, guest_id)"};

constexpr db::statement select_guest{"guests.guest", R"(
    select guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at
    from guests.guests where guest_id = $1 for update)"};

constexpr db::statement upsert_guest{"guests.invite", R"(
    insert into guests.guests (guest_id, course_id, email, until, invited_by) values ($1, $2, $3, $4, $5)
    on conflict (course_id, lower(email)) do update set until = excluded.until, invited_by = excluded.invited_by
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

constexpr db::statement select_person{
    "guests.who_has_email", "select user_id from accounts.v_emails where lower(email) = lower($1)"};

constexpr db::statement recognise_guests{"guests.recognise", R"(
    update guests.guests g set address_of = p.user_id,
      user_id = case when p.written_by is null or p.written_by = g.invited_by then p.user_id end
    from accounts.v_emails p where p.user_id = $1 and g.user_id is null and lower(g.email) = lower(p.email)
    returning g.guest_id, g.course_id, g.user_id is not null as is_guest)"};

constexpr db::statement delete_guest{"guests.remove", "delete from guests.guests where guest_id = $1"};

constexpr db::statement give_guests{"guests.follow_account", R"(
    update guests.guests set address_of = $2, user_id = case when user_id is not null then $2::uuid end
    where coalesce(user_id, address_of) = $1 returning course_id, user_id is not null as is_guest)"};

constexpr db::statement delete_left{
    "guests.forget_who_left", "delete from guests.guests where coalesce(user_id, address_of) = $1"};

constexpr db::statement select_own{"guests.invitations_of", R"(
    select g.guest_id, g.course_id, coalesce(c.title, '') as title, g.until
    from guests.guests g left join catalog.v_course_heads c using (course_id)
    where g.user_id = $1 and (g.until is null or g.until > now()) order by 3, 2)"};

constexpr db::statement delete_own{"guests.decline", R"(
    delete from guests.guests where guest_id = $1 and user_id = $2
    returning guest_id, course_id, email, user_id, user_id is not null as has_account, until, invited_at)"};

constexpr db::statement select_title{
    "guests.course_title", "select title from catalog.v_course_heads where course_id = $1"};

std::string shown(std::int64_t course_id, const std::string& title)
{
    return title.empty() ? std::to_string(course_id) : title;
}

std::string target_of(const guest& g)
{
    return "course/" + std::to_string(g.course_id) + "/guest/" + base::to_string(g.guest_id);
}

// What the audit log keeps of a guest. It stores no e-mail address, because the log outlives deleted accounts
// and no database login may change it.
nlohmann::json account_of(const std::optional<base::uuid>& user_id)
{
    return {{"user_id", site::json_of(user_id)}};
}

void tell(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, const events::cause& because)
{
    events::entitlement_changed e;
    e.user_id = user_id;
    e.course_id = course_id;
    outbox::add(tx, service, e, because);
}

// The guest is notified once, even if the invitation's end changes later.
void welcome(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& guest_id, std::int64_t course_id)
{
    using texts::say;
    const auto found = tx.exec(select_title, course_id);
    const auto title = found.empty() ? std::string() : db::get<std::string>(found[0], "title");
    events::notice_wanted n(user_id, "guest/" + base::to_string(guest_id),
        say("You are a guest of “{course}”"),
        say("All its videos are open to you, whatever you have passed on Stepik."),
        {{"course", shown(course_id, title)}});
    n.leads_to("/invitations", say("To the invitation"));
    n.course_id = course_id;
    outbox::add(tx, service, n);
    tell(tx, user_id, course_id, {});
}

} // namespace

std::vector<guest> guests(db::transaction& tx, const site::staff_rights& may)
{
    return db::read_all<guest>(tx.exec(select_guests, may.seen_courses()));
}

guest invite(db::transaction& tx, const site::actor& by, const invitation& i)
{
    if (tx.exec(select_title, i.course_id).empty())
        throw site::refused(site::refusal::not_found, site::slug::course_not_found,
            "Course " + std::to_string(i.course_id) + " is not connected here.", "course");
    const auto row = tx.exec(upsert_guest, base::new_uuid(), i.course_id, i.email, i.until, by.who)[0];
    auto out = db::read<guest>(row);
    auto account = db::get_optional<base::uuid>(row, "user_id");
    if (account)
        tell(tx, *account, out.course_id, site::cause_of(by));
    else if (const auto person = tx.exec(select_person, i.email); !person.empty()) {
        const auto id = db::get<base::uuid>(person[0], "user_id");
        out.has_account = recognise(tx, id);
        if (out.has_account)
            account = id;
    }
    auto noted = account_of(account);
    noted["until"] = site::json_of(out.until);
    site::write_audit(tx, service, by, "guest.invite", target_of(out), nullptr, noted);
    return out;
}

void remove_guest(
    db::transaction& tx, const site::actor& by, const site::staff_rights& may, const base::uuid& guest_id)
{
    const auto found = tx.exec(select_guest, guest_id);
    if (found.empty() || !may.sees(db::get<std::int64_t>(found[0], "course_id")))
        throw site::not_found("There is no such guest.", "id");
    const auto g = db::read<guest>(found[0]);
    site::must_change(may, g.course_id);
    tx.exec(delete_guest, guest_id);
    site::write_audit(tx, service, by, "guest.remove", target_of(g),
        account_of(db::get_optional<base::uuid>(found[0], "user_id")), nullptr);
    if (g.has_account)
        tell(tx, db::get<base::uuid>(found[0], "user_id"), g.course_id, site::cause_of(by));
}

std::vector<own_invitation> invitations_of(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<own_invitation> out;
    for (const auto& r : tx.exec(select_own, user_id))
        out.push_back({db::get<base::uuid>(r, "guest_id"),
            shown(db::get<std::int64_t>(r, "course_id"), db::get<std::string>(r, "title")),
            db::get_optional<base::time_point>(r, "until")});
    return out;
}

void decline(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const base::uuid& guest_id)
{
    const auto gone = tx.exec(delete_own, guest_id, user_id);
    if (gone.empty())
        throw site::not_found("There is no such invitation.", "id");
    const auto g = db::read<guest>(gone[0]);
    site::write_audit(tx, service, by, "guest.decline", target_of(g), account_of(user_id), nullptr);
    tell(tx, user_id, g.course_id, site::cause_of(by));
}

bool recognise(db::transaction& tx, const base::uuid& user_id)
{
    bool is_guest = false;
    for (const auto& r : tx.exec(recognise_guests, user_id))
        if (db::get<bool>(r, "is_guest")) {
            welcome(tx, user_id, db::get<base::uuid>(r, "guest_id"), db::get<std::int64_t>(r, "course_id"));
            is_guest = true;
        }
    return is_guest;
}

void follow_account(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    for (const auto& r : tx.exec(give_guests, from, to))
        if (db::get<bool>(r, "is_guest"))
            tell(tx, to, db::get<std::int64_t>(r, "course_id"), {});
}

void forget_guest(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_left, user_id);
}

} // namespace coursegate::guest_list
