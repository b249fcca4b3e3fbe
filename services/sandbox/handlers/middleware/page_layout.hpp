// The page layout of the simulated services, where users choose an account or copy their keys.
#pragma once

#include "coursegate/http/message.hpp"
#include "coursegate/http/server.hpp"

#include <string>

namespace coursegate::sandbox {

// `service_name`: "Stepik", "Telegram". `content` is HTML.
inline http::response render_in_layout(
    const std::string& service_name, const std::string& heading, const std::string& content)
{
    return http::response::html(200,
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"
        "<meta name=\"color-scheme\" content=\"light dark\"><link rel=\"icon\" href=\"/page/icon.svg\">"
        "<link rel=\"stylesheet\" href=\"/page/page.css\"><title>" +
            service_name +
            "</title></head><body class=\"own\"><header class=\"bar\"><div class=\"brand\"><h1>" + heading +
            "</h1><p>" + service_name + " is simulated by the sandbox.</p></div></header><main>" + content +
            "</main></body></html>");
}

} // namespace coursegate::sandbox
