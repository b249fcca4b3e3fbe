#include "commands/broker_definitions.hpp"

#include "coursegate/slices/slices.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include <regex>

using namespace coursegate;
using namespace coursegate::ctl;

namespace {

login make_login(const std::string& name)
{
    return {name, base::secret{"pw-" + name}};
}

// What the broker would let `name` do.
struct rights
{
    nlohmann::json permissions, topics;

    bool is_allowed(const char* permission, const std::string& resource) const
    {
        return std::regex_search(resource, std::regex(permissions.at(permission).get<std::string>()));
    }
    bool may_publish(const std::string& key) const
    {
        return std::regex_search(key, std::regex(topics.at("write").get<std::string>()));
    }
};

rights rights_of(const nlohmann::json& definitions, const std::string& name)
{
    rights out;
    for (const auto& p : definitions["permissions"])
        if (p["user"] == name)
            out.permissions = p;
    for (const auto& t : definitions["topic_permissions"])
        if (t["user"] == name && t["exchange"].get<std::string>().ends_with(".events"))
            out.topics = t;
    REQUIRE(out.permissions.is_object());
    REQUIRE(out.topics.is_object());
    return out;
}

} // namespace

TEST_CASE("each daemon has its own broker user, and only the administrator has more rights")
{
    std::map<std::string, login> daemons;
    for (const auto& slice : slices::all())
        daemons.emplace(slice.service, make_login(slice.role()));
    const auto definitions = broker_definitions("coursegate", make_login("admin"), daemons);
    CHECK(definitions["users"].size() == slices::all().size() + 1);
    CHECK(definitions["permissions"].size() == definitions["users"].size());
    CHECK(definitions["topic_permissions"].size() == 2 * slices::all().size());
    for (const auto& u : definitions["users"]) {
        CHECK(u["tags"] == (u["name"] == "admin" ? "administrator" : ""));
        CHECK(u["password"] == "pw-" + u["name"].get<std::string>());
    }
    CHECK(broker_definitions("coursegate", make_login("admin"), {})["users"].size() == 1);
}

TEST_CASE("a daemon's broker user may use its own queues and publish its own events, and no other")
{
    const auto prefix = GENERATE(std::string("coursegate"), std::string("school.one"));
    std::map<std::string, login> daemons;
    for (const auto& slice : slices::all())
        daemons.emplace(slice.service, make_login(slice.role()));
    const auto definitions = broker_definitions(prefix, make_login("admin"), daemons);
    for (const auto& slice : slices::all()) {
        INFO(slice.service << " with prefix " << prefix);
        const auto rights = rights_of(definitions, slice.role());
        CHECK(rights.topics["exchange"] == prefix + ".events");
        for (const auto& other : slices::all()) {
            const bool own = other.service == slice.service;
            for (const auto& q : other.queues)
                for (const auto* more : {"", ".dead", ".retry.1s"}) {
                    const auto name = prefix + "." + q.name + more;
                    CHECK_FALSE(rights.is_allowed("configure", name));
                    CHECK(rights.is_allowed("write", name) == (slice.service == "monitor"));
                    // a daemon that displays dead letters may read those, but no live queue
                    const bool parked = std::string(more) == ".dead" && slice.service == "web-gateway";
                    CHECK(rights.is_allowed("read", name) == (own || parked));
                }
            if (!own)
                for (const auto& key : other.publishes)
                    CHECK(rights.may_publish(key) ==
                          (std::find(slice.publishes.begin(), slice.publishes.end(), key) !=
                              slice.publishes.end()));
        }
        for (const auto& key : slice.publishes) {
            CHECK(rights.may_publish(key));
            CHECK_FALSE(rights.may_publish(key + "0"));
            CHECK_FALSE(rights.may_publish("x" + key));
        }
        for (const auto& other : slices::all()) { // copies: retry, dead letter
            const bool own = other.service == slice.service;
            CHECK(rights.is_allowed("write", prefix + "." + other.service + ".copies") == own);
            for (const auto* exchange : {".copies", ".disabled"}) // Binding needs `read` on the source.
                CHECK_FALSE(rights.is_allowed("read", prefix + "." + other.service + exchange));
            CHECK(rights.may_publish("probe." + other.service + ".work") == own);
        }
        CHECK(rights.may_publish("redrive.stepik-sync.work") == (slice.service == "web-gateway"));
        for (const auto* exchange : {"amq.default", "amq.topic"})
            for (const auto* permission : {"configure", "write", "read"})
                CHECK_FALSE(rights.is_allowed(permission, exchange));
        for (const auto* exchange : {".events", ".listeners", ".unrouted"}) {
            CHECK_FALSE(rights.is_allowed("configure", prefix + exchange));
            CHECK_FALSE(rights.is_allowed("read", prefix + exchange));
            CHECK(rights.is_allowed("write", prefix + exchange) == (std::string(exchange) != ".listeners"));
        }
        CHECK_FALSE(rights.is_allowed("write", "other.events"));
        // a dot of the prefix is a dot, not any character
        CHECK_FALSE(rights.is_allowed("read", "schoolXone." + slice.service + ".work"));
        CHECK_FALSE(rights.is_allowed("read", prefix + "X" + slice.service + ".work"));
    }
}
