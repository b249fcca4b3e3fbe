// Who may watch a stream, and the viewing sessions that hold the tokens. 020_viewing_sessions.sql has the rules.
//
// Ending a token when a second client appears would let a stranger interrupt the viewer. So a token belongs to its
// first client. Without JavaScript, a change of network needs a reload.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct viewer_access
{
    bool is_staff = false;
    int recording_days = 0; // after the end of the stream
    // time_point::max() for staff. nullopt: the stream has not ended, or the user has no recording.
    std::optional<base::time_point> recording_until{};
};

// nullopt: the user may not watch, or is not signed in. In SQL: stage.viewer_access(show_id, user_id).
std::optional<viewer_access> find_viewer_access(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// The enumerators are the words of the SQL function issue_playback_token.
enum class token_verdict
{
    watch,     // the token is valid
    elsewhere, // another device watches, and only a takeover gets a token
    moved,     // another page has taken over
    no_ticket,
    returned, // the user could watch and no longer can
    ended,    // the stream and its chat have ended, and the user has no recording
    cancelled,
    too_often, // more than 60 tokens for a device within ten minutes
};
BOOST_DESCRIBE_ENUM(token_verdict, watch, elsewhere, moved, no_ticket, returned, ended, cancelled, too_often)

constexpr std::string_view api_name(token_verdict verdict)
{
    switch (verdict) {
    case token_verdict::watch:
        return "allowed";
    case token_verdict::elsewhere:
        return "other_device";
    case token_verdict::moved:
        return "taken_over";
    case token_verdict::returned:
        return "access_revoked";
    case token_verdict::too_often:
        return "rate_limited";
    case token_verdict::no_ticket:
    case token_verdict::ended:
    case token_verdict::cancelled:
        break;
    }
    return base::name_of(verdict);
}

// Column: stage.viewing_sessions.device.
BOOST_DEFINE_ENUM_CLASS(device_type, phone, tablet, computer)

struct token_decision
{
    token_verdict verdict = token_verdict::no_ticket;
    std::optional<device_type> other_device{}; // where it is known
};

struct token_request
{
    std::string old_token{}; // the page's last token, which keeps the viewing; may be empty
    bool takes_over = false;
    bool is_download = false; // by the staff, who keep the recording of a cancelled show
};

// Makes `token` the only token of the page's viewing, if the verdict is `watch`. Idle sessions and those of the same
// browser are ended without a prompt.
token_decision issue_playback_token(db::transaction& tx, const stream& stream, const site::visitor& viewer,
    const token_request& params, const std::string& token, int devices_per_ticket);

// The verdict `elsewhere` if a new page would get it now. Changes nothing.
std::optional<token_decision> find_other_device(
    db::transaction& tx, const base::uuid& show_id, const site::visitor& viewer, int devices_per_ticket);

// Ends the viewing sessions whose ticket or session is gone. One statement.
void end_invalid_viewings(db::transaction& tx, const base::uuid& show_id, int devices_per_ticket);

// What the viewer has asked the edge for: $purpose in media/edge.conf.
BOOST_DEFINE_ENUM_CLASS(media_purpose, picture, chat, recording)

constexpr media_purpose fallback_of(media_purpose)
{
    return media_purpose::picture;
}

struct edge_auth_request
{
    std::string token;
    base::uuid show_id{};
    media_purpose purpose{};
    std::string network;    // an IPv4 address, or an IPv6 /64
    std::string user_agent; // User-Agent, in ASCII
};

// The HTTP status returned to the edge.
enum class edge_auth_status
{
    allowed = 204,
    no_video = 401, // the token is valid, but the stream is waiting, a rehearsal, or over
    denied = 403,
    unavailable = 503, // PostgreSQL has not responded
};

struct edge_auth_decision
{
    edge_auth_status status = edge_auth_status::unavailable;
    std::string device_slot{};      // edges count open requests under this name; empty if denied
    std::int64_t first_segment = 0; // segments with a lower number belong to the private preview
};

// Returns a decision for each request, and records the heartbeat and watch time. One statement.
std::vector<edge_auth_decision> authorize_edge_requests(
    db::transaction& tx, const std::vector<edge_auth_request>& requests);

void merge_user_viewings(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_user_viewings(db::transaction& tx, const base::uuid& user_id);
void purge_viewings(db::transaction& tx);

} // namespace coursegate::stage
