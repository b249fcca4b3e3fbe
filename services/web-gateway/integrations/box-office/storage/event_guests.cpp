#include "integrations/box-office/storage/event_guests.hpp"

#include "storage/accounts/missing_names.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/free_order_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(guest_ticket_type, (), (course_id, show_title, ticket_type_id, title, seats_left))

namespace {

constexpr db::statement select_guest_ticket_types{"accounts.select_guest_ticket_types",
    "select * from tickets.v_guest_ticket_types where show_id = $1 order by number"};

// Whoever creates an account can sign in to it, so a member of a team adds guests on behalf of the course's author.
constexpr db::statement select_guest_host{"accounts.select_guest_host", R"(
    select host, not accounts.is_only_author(host) as everybody, coalesce(accounts.author_course_scope(host), '{}') as courses
    from coalesce((select 'user/' || user_id from accounts.user_roles
      where role = 'author' and course_id = $2 and accounts.is_only_author($1)
      order by 'user/' || user_id <> $1, user_id limit 1), $1) host)"};

constexpr db::statement lock_guest_address{"accounts.lock_guest_address",
    "select pg_advisory_xact_lock(hashtextextended('accounts.guest/' || lower($1), 0))"};

constexpr db::statement select_guest_ticket{"accounts.select_guest_ticket", R"(
    select from accounts.users u join tickets.v_admitted a on a.user_id = u.id
    where lower(u.email) = lower($2) and a.show_id = $1 and a.why = 'ticket')"};

constexpr db::statement select_account_of_host{
    "accounts.select_account_of_host", "select from accounts.v_emails where user_id = $1 and made_by = $2"};

constexpr db::statement add_guest_course{"accounts.add_guest_course", R"(
    update accounts.users set guest_course_ids = array_remove(guest_course_ids, $2::bigint) || $2::bigint where id = $1)"};

base::uuid find_or_create_guest(db::transaction& tx, const base::keyring& keys, const visitor& viewer,
    actor by, const event_guest& guest, std::int64_t course_id)
{
    const auto host = tx.exec(select_guest_host, by.name(), course_id);
    const student_scope scope{db::get<bool>(host[0], "everybody"),
        db::get<std::vector<std::int64_t>>(host[0], "courses"), db::get<std::string>(host[0], "host")};
    if (scope.creator != by.name())
        by.on_behalf_of = scope.creator;
    tx.exec(lock_guest_address, guest.email);
    auto account = find_user_by_email(tx, guest.email, scope);
    if (!account) {
        new_user params;
        params.email = guest.email;
        params.locale = viewer.language;
        params.is_code_given = false;
        account = create_user(tx, keys, by, params).user;
    }
    // The entered name is stored only in an account that this host created, because other authors and certificates show
    // an account's name, too.
    if (tx.exec(select_account_of_host, account->id, scope.creator).empty())
        return account->id;
    // guest_course_ids lets the course's team see the account's name. A team member must not learn in that way a name
    // that the author has entered elsewhere.
    if (scope.creator == viewer.name() || (account->first_name.empty() && account->last_name.empty()))
        tx.exec(add_guest_course, account->id, course_id);
    set_missing_name(tx, by, account->id, guest.name);
    return account->id;
}

} // namespace

std::vector<guest_ticket_type> list_guest_ticket_types(
    db::transaction& tx, const visitor& viewer, const base::uuid& show_id)
{
    auto out = db::read_all<guest_ticket_type>(tx.exec(select_guest_ticket_types, show_id));
    if (out.empty() || !site::rights_of(viewer).can_view(out.front().course_id))
        throw site::not_found("Event not found.");
    site::require_can_edit(viewer, out.front().course_id);
    return out;
}

void add_event_guest(
    db::transaction& tx, const base::keyring& keys, const visitor& viewer, actor by, const event_guest& guest)
{
    const auto types = list_guest_ticket_types(tx, viewer, guest.show_id);
    const auto type = std::ranges::find(types, guest.ticket_type_id, &guest_ticket_type::ticket_type_id);
    if (type == types.end())
        throw site::validation_error(
            "ticket_type_id", texts::msg("This ticket type is no longer available."));
    const bool has_ticket = !tx.exec(select_guest_ticket, guest.show_id, guest.email).empty();
    // Only staff who may see the attendee list are told, so that others cannot probe it address by address.
    if (has_ticket && site::rights_of(viewer, right::students).can_view(type->course_id))
        throw site::validation_error("email", texts::msg("This person already has a ticket."));
    if (type->is_sold_out())
        throw site::validation_error("ticket_type_id",
            texts::msg("No seats are left, and a guest also needs a seat. Add seats first."));
    if (has_ticket)
        return;
    const auto user_id = find_or_create_guest(tx, keys, viewer, by, guest, type->course_id);
    outbox::add(tx, service_name,
        events::free_order_requested{guest.order_id, guest.ticket_type_id, user_id, viewer.user_id},
        cause_of(by));
}

} // namespace coursegate::web_gateway
