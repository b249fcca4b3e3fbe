// audit_entry_created: a person has changed something in a daemon that does not keep the audit log itself. Published
// by any daemon, in the transaction of the change (site::write_audit); read by web-gateway, which writes it
// into the log, and by no other daemon.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct audit_entry_created
{
    static constexpr std::string_view type = "audit_entry_created";
    static constexpr int version = 1;

    std::string actor;                         // "user/<id>", "admin-token", or a daemon
    std::optional<std::string> on_behalf_of{}; // the person that the admin token's holder named
    std::string action;                        // "webhook.create"
    std::string target;                        // "course/247644/webhook/<id>"
    std::optional<std::string> before{};       // JSON as text, without secrets
    std::optional<std::string> after{};        // JSON as text, without secrets
    std::optional<std::string> reason{};       // for staff
    std::optional<std::string> request_id{};
    std::optional<std::string> address{};    // the person's IP address
    std::optional<base::uuid> api_key_id{};  // set if the person acted through an API key
    std::optional<std::string> via_daemon{}; // the daemon that acted for the person
    base::time_point done_at{};

    std::string subject() const { return target; }
    void visit_fields(auto& fields)
    {
        fields.text("actor", actor);
        fields.text("on_behalf_of", on_behalf_of);
        fields.text("action", action);
        fields.text("target", target);
        fields.json("before", before);
        fields.json("after", after);
        fields.text("reason", reason);
        fields.text("request_id", request_id);
        fields.text("address", address);
        fields.uuid("api_key_id", api_key_id);
        fields.text("via_daemon", via_daemon);
        fields.time("done_at", done_at);
    }
};

} // namespace coursegate::events
