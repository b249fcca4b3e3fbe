// Each event's struct, schema and example must agree, in both directions.
#include "known_events.hpp"
#include "valijson_adapter.hpp"

#include "coursegate/events/titles.hpp"
#include "coursegate/slices/slices.hpp"

#include <catch2/catch.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validation_results.hpp>
#include <valijson/validator.hpp>

#include <algorithm>
#include <fstream>
#include <map>
#include <set>

using namespace coursegate;
using namespace coursegate::contract;

namespace {

nlohmann::json read_json(
    const std::filesystem::path& file) // from the root of the project, where the tests run
{
    std::ifstream in(file);
    if (!in)
        throw std::runtime_error("can't read " + file.string());
    return nlohmann::json::parse(in);
}

class json_schema
{
public:
    explicit json_schema(nlohmann::json text) : text_(std::move(text))
    {
        valijson::SchemaParser parser(valijson::SchemaParser::kDraft7);
        parser.populateSchema(valijson::adapters::NlohmannJsonAdapter(text_), schema_);
    }

    // "" when `document` fits, else what does not.
    std::string validation_errors(const nlohmann::json& document) const
    {
        valijson::Validator validator;
        valijson::ValidationResults results;
        try {
            if (validator.validate(schema_, valijson::adapters::NlohmannJsonAdapter(document), &results))
                return "";
        }
        catch (const std::runtime_error& e) {
            return e.what(); // valijson 1.0 wants text wherever the schema names a format
        }
        valijson::ValidationResults::Error error;
        std::string all;
        while (results.popError(error))
            all += (all.empty() ? "" : "; ") + error.description;
        return all.empty() ? "refused" : all;
    }

    const nlohmann::json& schema_json() const { return text_; }

private:
    nlohmann::json text_;
    valijson::Schema schema_;
};

struct event_contract
{
    explicit event_contract(const known_event& event)
        : schema(read_json(event.folder / (event.routing_key + ".schema.json"))),
          example(read_json(event.folder / (event.routing_key + ".example.json")))
    {}

    const nlohmann::json& example_data() const { return example.at("data"); }
    const nlohmann::json& properties() const { return schema.schema_json().at("properties"); }
    std::set<std::string> required_properties() const
    {
        return schema.schema_json().at("required").get<std::set<std::string>>();
    }

    json_schema schema;
    nlohmann::json example;
};

const json_schema& envelope_schema()
{
    static const json_schema schema(read_json("proto-schemas/events/envelope.v1.schema.json"));
    return schema;
}

std::set<std::string> keys_of(const nlohmann::json& object)
{
    std::set<std::string> out;
    for (const auto& [key, value] : object.items())
        out.insert(key);
    return out;
}

} // namespace

TEST_CASE("every event is published by the source in its example and has a consumer")
{
    std::map<std::string, std::set<std::string>> publishers;
    std::set<std::string> consumed, with_listings;
    for (const auto& slice : slices::all()) {
        if (slice.extends("billing.v_listings"))
            with_listings.insert("/" + slice.service);
        for (const auto& key : slice.publishes)
            publishers[key].insert("/" + slice.service);
        for (const auto& q : slice.queues)
            consumed.insert(q.bindings.begin(), q.bindings.end());
    }
    std::set<std::string> ids;
    for (const auto& event : known_events()) {
        CAPTURE(event.routing_key);
        const event_contract contract(event);
        CHECK(ids.insert(contract.example.at("id").get<std::string>()).second);
        CHECK(publishers[event.routing_key].contains(contract.example.at("source").get<std::string>()));
        // Any daemon may request a notification, write an audit entry, change an entitlement or request a sync. Every
        // other event has a single publisher.
        static const std::set<std::string> of_many{"notification_requested", "audit_entry_created",
            "entitlement_changed", "access_rule_changed", "sync_requested"};
        if (event.type == "listings_changed") // each daemon publishes its own listings
            CHECK(publishers[event.routing_key] == with_listings);
        else
            CHECK((publishers[event.routing_key].size() == 1 || of_many.contains(event.type)));
        CHECK(consumed.contains(event.routing_key));
        CHECK(events::title_of(event.type) == contract.schema.schema_json().at("title").get<std::string>());
    }
    CHECK(publishers.size() == known_events().size()); // none is published without a schema
}

TEST_CASE("every example validates against its schema and the envelope's")
{
    for (const auto& event : known_events()) {
        CAPTURE(event.type);
        const event_contract contract(event);
        CHECK(envelope_schema().validation_errors(contract.example) == "");
        CHECK(contract.schema.validation_errors(contract.example_data()) == "");
        CHECK(contract.schema.schema_json().at("$id") == "urn:coursegate:event:" + event.type + ":v1");
        CHECK(contract.schema.schema_json().at("$schema") == "http://json-schema.org/draft-07/schema#");
        CHECK(contract.schema.schema_json().at("additionalProperties") == true);
        // The example shows the optional members too.
        CHECK(keys_of(contract.example_data()) == keys_of(contract.properties()));
        for (const auto& [name, property] : contract.properties().items()) {
            CAPTURE(name);
            CHECK_FALSE(property.at("description").get<std::string>().empty());
        }
    }
}

TEST_CASE("every example round-trips through its struct")
{
    for (const auto& event : known_events()) {
        CAPTURE(event.type);
        const event_contract contract(event);
        const auto envelope = events::parse_envelope(contract.example.dump());
        REQUIRE(envelope.has_value());
        CHECK(envelope->type == event.type);
        CHECK(envelope->routing_key() == event.routing_key);
        CHECK(nlohmann::json::parse(envelope->serialize()) == contract.example);

        const auto again = event.round_trip(contract.example_data());
        REQUIRE(again.has_value());
        CHECK(*again == contract.example_data());
    }
}

TEST_CASE("serialized events validate with all optional fields and with none")
{
    for (const auto& event : known_events()) {
        CAPTURE(event.type);
        const event_contract contract(event);
        auto bare = contract.example_data();
        for (const auto& name : keys_of(contract.example_data()))
            if (contract.required_properties().count(name) == 0)
                bare.erase(name);
        for (const auto& data : {contract.example_data(), bare}) {
            const auto envelope = event.rewrap(data);
            REQUIRE(envelope.has_value());
            const auto body = nlohmann::json::parse(envelope->serialize());
            CHECK(envelope_schema().validation_errors(body) == "");
            CHECK(contract.schema.validation_errors(body.at("data")) == "");
            CHECK(body.at("data") == data);
            if (data == contract.example_data())
                CHECK(body.at("subject") == contract.example.at("subject"));
        }
    }
}

TEST_CASE("schema and struct reject a missing required field, and the struct names it")
{
    for (const auto& event : known_events()) {
        const event_contract contract(event);
        for (const auto& name : contract.required_properties()) {
            CAPTURE(event.type, name);
            auto data = contract.example_data();
            data.erase(name);
            CHECK(contract.schema.validation_errors(data) != "");
            const auto read = event.round_trip(data);
            REQUIRE_FALSE(read.has_value());
            CHECK(read.error().code == events::errc::bad_data);
            CHECK(read.error().detail == name + ": is missing");
        }
    }
}

TEST_CASE("schema and struct agree on edge-case values of every field", "[slow]")
{
    using nlohmann::json;
    const std::vector<json> odd{json(nullptr), json(true), json(false), json(0), json(1), json(-1), json(1.5),
        json(""), json("x"), json("Fresh"), json("fresh"), json("1"), json("2026-01-02T03:04:05.678901Z"),
        json("2026-01-02"), json("2026-13-02T03:04:05Z"), json("0197a1b0-1000-7c33-9a01-a1b2c3d4e5f6"),
        json("0197a1b0-1000-7c33-9a01-a1b2c3d4e5f"), json("0197a1b010007c339a01a1b2c3d4e5f6"), json::array(),
        json::array({1}), json::array({0}), json::array({"a"}), json::array({1.5}), json::array({nullptr}),
        json::object(), json(2'147'483'648)};
    int refused = 0;
    for (const auto& event : known_events()) {
        const event_contract contract(event);
        // No schema has dependencies between fields, so each field is validated alone, at a tenth of the cost.
        for (const auto& keyword :
            {"if", "allOf", "anyOf", "oneOf", "not", "dependencies", "patternProperties"})
            CHECK_FALSE(contract.schema.schema_json().contains(keyword));
        for (const auto& name : keys_of(contract.properties())) {
            json alone;
            alone["properties"][name] = contract.properties().at(name);
            const json_schema member(alone);
            int refused_here = 0;
            for (const auto& value : odd) {
                CAPTURE(event.type, name, value);
                auto data = contract.example_data();
                data[name] = value;
                json text;
                text[name] = value;
                const bool schema_takes = member.validation_errors(text).empty();
                const auto read = event.round_trip(data);
                CHECK(read.has_value() == schema_takes);
                if (!read.has_value()) {
                    CHECK_THAT(read.error().detail, Catch::StartsWith(name + ": "));
                    ++refused_here;
                }
            }
            const bool takes_anything = !contract.properties().at(name).contains("type"); // any JSON
            CHECK(refused_here >= (takes_anything ? 0 : 15)); // of each other member, most of it is wrong
            refused += refused_here;
        }
    }
    CHECK(refused > 1'000);
}

TEST_CASE("the envelope's schema rejects what the parser rejects")
{
    const event_contract contract(known_events().front());
    for (const auto& name : envelope_schema().schema_json().at("required")) {
        CAPTURE(name);
        auto body = contract.example;
        body.erase(name.get<std::string>());
        CHECK(envelope_schema().validation_errors(body) != "");
        CHECK_FALSE(events::parse_envelope(body.dump()).has_value());
        body[name.get<std::string>()] = 1;
        CHECK(envelope_schema().validation_errors(body) != "");
        CHECK_FALSE(events::parse_envelope(body.dump()).has_value());
    }
}
