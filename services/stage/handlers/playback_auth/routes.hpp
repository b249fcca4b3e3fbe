// Playback authorization: pages get tokens here, and the edges ask here whether a token may watch.
//
// POST /live/{id}/token takes a form: `csrf`; `token`, the page's last token, if it has one; `take_over=1` after the
// user has pressed the button. The Mini App has the route, too. The response is 200 with JSON:
//
//     {"verdict": "allowed", "token": "…", "base": "MEDIA_URL/media/<token>/<show_id>/"}
//     {"verdict": "other_device", "sentence": "You are watching on a phone. Continue here?", "button": "Watch here"}
//
// storage/playback_auth/viewing_sessions.hpp lists the verdicts. Each but "allowed" has a `sentence` in the reader's
// language; "other_device" and "taken_over" also have a `button`, which sends `take_over=1`. A user who is signed out
// gets no JSON.
//
// A page asks when it opens, and again after each 403 of an edge: a token belongs to the IP address and user agent
// that use it first, and expires after a minute without use. A new token ends the old one. Unless the stream is live or
// interrupted, the video is a 404 for everyone but staff.
//
// A page without JavaScript has `<video src="/live/{id}/picture.m3u8">` inside <noscript>. That playlist gets a token
// and names the edge, but never takes over from another device. POST /live/{id}/take-over does that, and redirects
// back.
#pragma once

#include "domain/streams/stream.hpp"
#include "handlers/wiring.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::stage {

void wire_playback_auth(wiring& wiring);

// A token that the edges accept for this show, once issue_playback_token() has stored it.
std::string new_viewer_token(const context& ctx, const base::uuid& show_id);

// For the page without JavaScript. Sets data["gate"]: `playlist`, the path for <video>; or, while another device
// watches, `question` for the partial live_takeover. Changes nothing.
void add_playback_auth_data(db::transaction& tx, const context& ctx, const stream& stream,
    const visitor& viewer, nlohmann::json& data, std::vector<std::string>& scripts);

} // namespace coursegate::stage
