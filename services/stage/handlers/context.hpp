// The settings of stage, and the dependencies of its handlers.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <filesystem>
#include <string>

namespace coursegate::stage {

using site::visitor;

struct stage_settings
{
    site::inner_settings inner;
    int gate_port = 0;        // MEDIA_CALLBACK_PORT, for the origin and the edges
    base::secret media_token; // in the header X-Media-Token of all calls between stage, origin and edges
    int devices_per_ticket = 1;
    std::string site_url;   // the site's public URL
    std::string media_url;  // where browsers reach the edges; their paths begin with /media/
    std::string rtmp_url;   // the server that an author types into OBS
    std::string origin_url; // where stage reaches the origin's HTTP port
    // The origin's folder; empty: this instance runs no ffmpeg and touches no file.
    std::filesystem::path media_dir;
    int recording_min_free_percent = 0; // of the disk of media_dir
    int recording_keep_days = 0;        // after the last access to a recording expires
    std::string upload_field;           // the file field of Boomstream's upload form

    std::string origin_rtmp_url; // where the ffmpeg of this instance reaches the origin
    int max_browser_streams = 0; // concurrent
};

stage_settings read_stage_settings(runtime::environment& env);

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    const stage_settings& settings;
};

} // namespace coursegate::stage
