// A user's own tickets, and their calendar feed link.
#pragma once

#include "domain/shows/show.hpp"
#include "storage/tickets/tickets.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

// Whether a ticket admits this person, or else why not.
// API: WalletTicket.status.
BOOST_DEFINE_ENUM_CLASS(own_ticket_status, valid, returned, transferred, cancelled, over)

constexpr std::string_view api_name(own_ticket_status status)
{
    return status == own_ticket_status::over ? "ended" : base::name_of(status);
}

struct own_ticket
{
    ticket details;
    own_ticket_status status = own_ticket_status::valid;
    std::string code; // of a valid ticket; else empty
};

struct own_show
{
    show details;
    std::string channels{}; // as load_channel_titles() gives them
    std::vector<own_ticket> tickets{};
};

struct wallet
{
    std::vector<own_show> shows{};      // by their start
    std::vector<std::string> awaited{}; // titles of shows whose tickets are paid for and not issued yet
    bool has_calendar_link = false;
};
wallet load_wallet(db::transaction& tx, const base::keyring& keys, const base::uuid& user_id);

std::string school_name(db::transaction& tx);

// Replaces the person's URL with one that has the secret `token`; an empty token disables the feed.
void set_calendar_link(
    db::transaction& tx, const site::actor& by, const base::uuid& user_id, const std::string& token);

struct personal_calendar
{
    texts::user_locale reader;
    std::vector<show> shows{}; // for which the person has a ticket or needs none; cancelled ones, too
};
std::optional<personal_calendar> find_calendar_by_token(db::transaction& tx, const std::string& token);

// Whether the session began with a sign-in code or link that an author issued (docs/reference/security.md). With
// `course_id`, it is true only if that course is not one of that author's.
bool is_author_issued_session(
    db::transaction& tx, const base::uuid& session_id, std::optional<std::int64_t> course_id = {});

// Also used for a merged account, so that its calendar URL does not reveal the other account's shows.
void delete_wallet_data(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::box_office
