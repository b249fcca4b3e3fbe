// Splits a URL of any scheme into its parts (RFC 3986, section 3). It validates and decodes nothing:
// input::is_safe_link judges links that people give us, and libs/http those that we request.
#pragma once

#include <string_view>

namespace coursegate::base {

// Views into the URL, as it was written. A missing part is empty. The examples are for
// "amqp://anna:secret@[::1]:5672/school?heartbeat=20#top".
struct url_parts
{
    std::string_view scheme;        // "amqp"
    std::string_view authority;     // "anna:secret@[::1]:5672"
    std::string_view user;          // "anna"
    std::string_view password;      // "secret"
    std::string_view host_and_port; // "[::1]:5672"
    std::string_view host;          // "[::1]"
    std::string_view port;          // "5672"
    std::string_view root;          // "amqp://anna:secret@[::1]:5672"
    std::string_view rest;          // "/school?heartbeat=20#top", all that follows the root
    std::string_view path;          // "/school"
    std::string_view query;         // "heartbeat=20"
};

// A text that does not begin with "scheme://" begins with its authority, as in "example.org/page".
url_parts split_url(std::string_view url);

// The same for the URL of a database or broker. It has no fragment, so its password may contain "#".
url_parts split_connection_url(std::string_view url);

// True for localhost, 127.x.x.x and [::1], whose traffic stays on this machine.
bool has_loopback_host(std::string_view url);

} // namespace coursegate::base
