// The public URLs of the site, its player and its Mini App: for links, and for the headers that control framing.
#pragma once

#include "coursegate/http/server.hpp"

#include <cstdint>
#include <string>

namespace coursegate::web_gateway {

// The bot's Telegram username, behind a mutex: a timer sets it while database threads read it. Copy it only before the
// daemon starts.
class bot_username
{
public:
    bot_username& operator=(std::string name);
    std::string get() const;
    bool empty() const { return get().empty(); }

private:
    std::string name_;
};

struct site_urls
{
    std::string site;                                   // APP_URL, without a trailing slash; empty if not set
    std::string player = "https://play.boomstream.com"; // BOOMSTREAM_PLAY_URL, the same form
    bot_username telegram_bot;                          // empty: no links to a bot
    std::string telegram_links = "https://t.me";        // what links to bots begin with
    std::string telegram_web; // the origin of Telegram's web client, which may frame the Mini App
    bool has_mini_app = false;
    bool has_stepik_sign_in = false;
    std::string media; // MEDIA_URL; empty: live streams are served from the site's own origin

    std::string bot_link() const { return telegram_links + "/" + telegram_bot.get(); } // needs a bot

    // The page where people link their Stepik account themselves; empty: only an admin can do it for them.
    std::string link_stepik_url() const;

    // The origins that a player may have, separated by spaces: the configured one, and those of Boomstream.
    std::string player_origins() const;
    // Where `access_code` plays the video. The URL is as secret as the code.
    std::string player_url(const std::string& boom_media, const std::string& access_code) const;
    // The data of templates/player_frame.part.html, which every page uses for its player.
    nlohmann::json player_frame_json(const std::string& src, const std::string& title) const;

    // These extend the page's Content-Security-Policy.
    void allow_player(http::response& page) const;
    void allow_live_streams(http::response& page) const;
};

// The origin of `url`: https://play.example[:port].
std::string origin_of(const std::string& url);

// "/go/5/501". Authors have pasted these paths into Stepik, so their form must never change.
std::string lesson_link_path(std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
