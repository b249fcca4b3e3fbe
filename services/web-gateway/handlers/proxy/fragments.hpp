// Fragments of one daemon inside a page of web-gateway or of another daemon. They are only read, so a crash loses
// nothing but the request.
#pragma once

#include "handlers/proxy/upstream_client.hpp"
#include "handlers/proxy/upstream_response.hpp"

#include <string>

namespace coursegate::web_gateway {

// Sends GET `target` as `viewer`. The caller checks permissions. Throws as upstream_client::send() does.
async::task<upstream_response> fetch_fragment(gateway& app, http::request& request, const visitor& viewer,
    upstream_client& upstreams, const upstream_daemon& daemon, std::string target);

// Replaces each <!--include /path?query-->fallback<!--/include--> with that page's fragment, and adds its scripts. The
// fallback stays if the page is not a public or student page that `viewer` may open, or if it fails. Includes do not nest.
async::task<void> expand_includes(gateway& app, http::request& request, const visitor& viewer,
    upstream_client& upstreams, site::page_part& page);

} // namespace coursegate::web_gateway
