// The arguments of a bot's call, however it sent them: in the query, as a form, as JSON, as multipart with
// files. The rules are as loose as Telegram's, because each client library writes arguments differently.
#pragma once

#include "coursegate/http/server.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace coursegate::sandbox {

class telegram_arguments
{
public:
    // Throws telegram::api_error for invalid JSON or invalid UTF-8.
    static telegram_arguments from_request(const http::request& request);
    static telegram_arguments from_json_body(const std::string& body);

    struct upload
    {
        std::string name, type, bytes;
    };

    bool has(const std::string& name) const { return texts_.contains(name) || objects_.contains(name); }
    std::string text(const std::string& name) const; // an object or a list: its JSON. Empty when left out
    nlohmann::json object(const std::string& name) const; // null: absent; discarded: invalid JSON
    bool flag(const std::string& name) const;             // "true", "yes", "1"
    // A value that is not a number reads as 0, and a value out of range is clamped, as Telegram does.
    std::int64_t integer(const std::string& name, std::int64_t when_absent, std::int64_t min_value,
        std::int64_t max_value) const;
    // The server that was asked, "http://127.0.0.1:8090". Empty for a call in a webhook's response.
    const std::string& server_url() const { return server_url_; }
    // The file sent in the field itself, or in the field that it names with "attach://name". nullptr: no
    // upload.
    const upload* file(const std::string& name) const;
    // The fields of a query or form: {"chat_id": "7", "photo": {"upload": "picture.png"}}.
    nlohmann::json form_fields() const;

private:
    void add_json(const std::string& body);
    void add_multipart(std::string_view content_type, std::string_view body);
    void add(std::string name, std::string value); // the first value of a name counts

    std::string server_url_;
    std::map<std::string, std::string> texts_;
    std::map<std::string, nlohmann::json> objects_; // objects and lists of a call with a JSON body
    std::map<std::string, upload> files_;
};

} // namespace coursegate::sandbox
