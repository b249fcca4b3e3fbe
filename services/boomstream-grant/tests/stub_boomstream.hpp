// A Boomstream stub over real HTTP: stores buyers, counts calls, and injects faults.
#pragma once

#include "coursegate/async/signal.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/testkit/run.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace coursegate::boomstream_grant::test {

// The fault to inject into one call.
enum class failure_mode
{
    none,              // no fault
    refuse_failed,     // HTTP 200, Status Failed, nothing done
    not_found,         // the same, "Subscription not found"
    bad_gateway_after, // done, HTTP 502 with a page
    empty_after,       // done, empty body
    truncated_before,  // nothing done, JSON that breaks off
    silence_after,     // done, no response before the caller's deadline
    silence_before,    // nothing done, no response
    late,              // done and answered only when `release` is set
    leaks_secrets,     // HTTP 200, Status Failed, with key and code in its message
    too_many,          // HTTP 429 with Retry-After
};

class stub_boomstream
{
public:
    struct stored_buyer
    {
        std::string email, end;
        std::string recovery = "20"; // Boomstream's word for the number of devices left
        int added = 0;               // how often addbuyer was called for it while it was there
    };

    explicit stub_boomstream(async::executor ex) : release(ex), executor_(std::move(ex)) {}

    async::task<void> start()
    {
        http::server_settings settings;
        settings.access_log = false;
        settings.metrics_name = "stub";
        std::vector<http::route> routes;
        http::route route;
        route.method = "POST";
        route.pattern = "/api/ppv/{method}";
        route.handler = [this](http::request& request) { return handle_request(request); };
        routes.push_back(std::move(route));
        routes.push_back({"POST", "/api/media/bulkinfo",
            [this](http::request& request) { return handle_video_info(request); }});
        routes.push_back(
            {"GET", "/poster/{name}", [this](http::request& request) { return handle_image(request); }});
        server_ = std::make_unique<http::server>(executor_, settings, std::move(routes));
        co_await server_->start();
    }
    async::task<void> stop() { co_await server_->stop(); }
    std::string url() const { return "http://127.0.0.1:" + std::to_string(server_->port()); }

    // By subscription and code. Codes are random, so if a test has a nine-digit label for a student's code (by email),
    // the buyer is stored and looked up under that label.
    std::map<std::string, std::map<std::string, stored_buyer>> buyers;
    std::map<std::string, std::string> labels;
    std::string code_for_label(const std::string& label) const
    {
        const auto it = codes_.find(label);
        return it == codes_.end() ? label : it->second;
    }
    std::map<std::string, int> calls;     // by method
    std::deque<failure_mode> next_faults; // faults for the next write calls
    std::deque<failure_mode> next_list_faults;
    // By API key: a handler that answers all calls with that key, in place of the stub.
    std::map<std::string, std::function<async::task<http::response>()>> overrides;
    std::string key = "stub-key";
    std::set<std::string> other_keys;   // of other projects
    std::set<std::string> foreign_keys; // of projects that have none of the subscriptions
    std::chrono::milliseconds latency{0};
    int peak_concurrency = 0;         // calls in flight for one (subscription, code)
    std::map<std::string, int> added; // addbuyer calls by subscription/code
    async::signal release;
    std::vector<std::string> unexpected;
    bool nests_list_items = false;     // lists come as {"Item": […]} instead of as an array
    std::string first_recovery = "20"; // of new buyers
    int activation = 20;               // the device limit of every subscription
    bool refuses_info = false;
    bool keeps_old_code = false; // an existing email keeps its code, whatever is sent
    struct video
    {
        int seconds = 0;
        std::string poster; // one of `images`
    };
    std::map<std::string, video> videos; // by code
    std::map<std::string, std::string> images;
    std::vector<std::string> changed_codes; // codes in the order of the calls that changed something

    int count_buyers(const std::string& subscription) const
    {
        const auto it = buyers.find(subscription);
        return it == buyers.end() ? 0 : static_cast<int>(it->second.size());
    }
    bool has_buyer(const std::string& subscription, const std::string& hash) const
    {
        const auto it = buyers.find(subscription);
        return it != buyers.end() && it->second.contains(hash);
    }
    int count_changes() const
    {
        int out = 0;
        for (const auto& [method, n] : calls)
            if (method != "listbuyers" && method != "info" && method != "list")
                out += n;
        return out;
    }

private:
    static http::response failure_response(const std::string& message)
    {
        const nlohmann::json j = {
            {"Status", "Failed"}, {"Message", message}, {"RequestURI", "/api?apikey=stub-key"}};
        return http::response::json(200, j);
    }

    async::task<http::response> handle_video_info(http::request& request)
    {
        ++calls["bulkinfo"];
        const auto body = nlohmann::json::parse(request.body);
        auto medias = nlohmann::json::array();
        for (const auto& code : body.at("code"))
            if (const auto v = videos.find(code); v != videos.end())
                medias.push_back({{"Code", code}, {"Duration", std::to_string(v->second.seconds)},
                    {"Poster", {{"Url", url() + "/poster/" + v->second.poster}}}});
        co_return http::response::json(200, {{"Status", "Success"}, {"Items", medias}});
    }

    async::task<http::response> handle_image(http::request& request)
    {
        co_return http::response::text(200, images[request.path_parameters.at("name")], "image/jpeg");
    }

    async::task<http::response> handle_request(http::request& request)
    {
        const auto method = request.path_parameters.at("method");
        const auto sent_key = request.headers.get("Authorization").value_or("").substr(7);
        if (foreign_keys.contains(sent_key))
            co_return failure_response("Subscription not found");
        if (method == "listmedia") {
            auto medias = nlohmann::json::array();
            for (const auto& [code, details] : videos)
                medias.push_back({{"Code", code}});
            co_return http::response::json(200, {{"Status", "Success"}, {"Medias", medias}});
        }
        ++calls[method];
        const auto body = nlohmann::json::parse(request.body);
        if (const auto found = overrides.find(sent_key); found != overrides.end())
            co_return co_await found->second();
        if (sent_key != key && !other_keys.contains(sent_key))
            co_return failure_response("Invalid API key");
        if (body.value("ver", "") != (method == "listbuyers" ? "1.0" : "1.2"))
            unexpected.push_back("ver " + body.dump());
        if (method == "list")
            co_return http::response::text(200, R"({"Status": "Success", "Items": []})", "application/json");
        if (method == "info" && (refuses_info || body.value("media", "").empty() ||
                                    body.value("email", "").empty() || body.value("hash", "").empty()))
            co_return failure_response("Parameter media is required");
        const auto code = body.at("code").get<std::string>();
        const auto sent = body.value("hash", "");
        const auto hash = label_of(sent, body.value("email", ""));
        const auto location = code + "/" + hash;

        std::optional<failure_mode> fault;
        auto& faults = method == "listbuyers" ? next_list_faults : next_faults;
        if (!faults.empty()) {
            fault = faults.front();
            if (fault == failure_mode::none)
                fault.reset();
            faults.pop_front();
        }
        const int concurrent_calls = ++in_flight_[location];
        if (method != "info") // it names a buyer, and changes nothing
            peak_concurrency = std::max(peak_concurrency, concurrent_calls);
        if (latency.count() > 0)
            co_await async::sleep_for(latency);
        const bool has_no_effect = fault == failure_mode::refuse_failed || fault == failure_mode::not_found ||
                                   fault == failure_mode::truncated_before ||
                                   fault == failure_mode::silence_before || fault == failure_mode::too_many ||
                                   fault == failure_mode::leaks_secrets;
        if (fault == failure_mode::late)
            co_await release.wait_for(std::chrono::seconds(60));
        auto kept_hash = hash;
        if (keeps_old_code && method == "addbuyer" && !buyers[code].contains(hash))
            for (const auto& [h, b] : buyers[code])
                if (b.email == body.value("email", ""))
                    kept_hash = h;
        if (!has_no_effect && kept_hash == hash)
            apply_change(method, body, code, hash);
        --in_flight_[location]; // the buyer no longer changes, whenever the response arrives
        if (fault == failure_mode::silence_after || fault == failure_mode::silence_before)
            co_await async::sleep_for(std::chrono::seconds(2));
        if (fault == failure_mode::leaks_secrets)
            co_return failure_response("refused: key=" + key + "&hash=" + sent);
        if (fault && fault != failure_mode::late)
            co_return faulty_response(*fault);

        nlohmann::json response = {{"Status", "Success"}, {"Version", "1.2"},
            {"RequestURI", "/api/ppv/" + method + "?apikey=" + key}};
        if (method == "listbuyers") {
            auto items = nlohmann::json::array();
            for (const auto& [h, b] : buyers[code])
                items.push_back({{"Hash", code_for_label(h)}, {"Email", b.email}, {"Recovery", b.recovery},
                    {"AccessExpirationDate", b.end}});
            response["Items"] = nests_list_items ? nlohmann::json{{"Item", items}} : items;
        }
        else if (method == "info")
            response["Items"] = {{"Item", {{"Code", code}, {"Activation", std::to_string(activation)}}}};
        else if (method != "deletebuyer") {
            response["Hash"] = code_for_label(kept_hash);
            const auto buyer = buyers[code].find(kept_hash);
            response["AccessExpirationDate"] =
                buyer == buyers[code].end() ? body.value("access_expire", "") : buyer->second.end;
            response["Recovery"] = buyer == buyers[code].end() ? first_recovery : buyer->second.recovery;
        }
        co_return http::response::json(200, response);
    }

    std::string label_of(const std::string& code, const std::string& email)
    {
        for (const auto& [label, known_code] : codes_)
            if (known_code == code)
                return label;
        const auto label = labels.find(email);
        if (code.empty() || label == labels.end())
            return code;
        for (const auto& [subscription, all] : buyers)
            if (all.contains(label->second))
                return code; // the label is for another code of the same student
        codes_[label->second] = code;
        return label->second;
    }

    void apply_change(const std::string& method, const nlohmann::json& body, const std::string& code,
        const std::string& hash)
    {
        if (method == "addbuyer" || method == "updatebuyer") {
            if (hash.size() != 9 || body.value("notification", 1) != 0 || body.value("media", "").size() != 8)
                unexpected.push_back(body.dump());
            const bool is_new = !buyers[code].contains(hash);
            auto& buyer = buyers[code][hash];
            if (is_new)
                buyer.recovery = first_recovery;
            if (body.contains("activation"))
                buyer.recovery = std::to_string(body.at("activation").get<int>());
            changed_codes.push_back(hash);
            buyer.email = body.value("email", "");
            buyer.end = body.value("access_expire", "");
            if (method == "addbuyer") {
                ++buyer.added;
                ++added[code + "/" + hash];
            }
        }
        else if (method == "deletebuyer")
            buyers[code].erase(hash);
        else if (method != "listbuyers" && method != "info")
            unexpected.push_back(method);
    }

    static http::response faulty_response(failure_mode fault)
    {
        switch (fault) {
        case failure_mode::refuse_failed:
            return failure_response("Something is wrong today");
        case failure_mode::not_found:
            return failure_response("Subscription not found");
        case failure_mode::bad_gateway_after:
            return http::response::html(502, "<html><h1>Bad Gateway</h1></html>");
        case failure_mode::empty_after:
            return http::response::text(200, "", "application/json");
        case failure_mode::truncated_before:
            return http::response::text(200, R"({"Status":"Succ)", "application/json");
        case failure_mode::too_many: {
            auto r = http::response::text(429, "slow down");
            r.headers.set("Retry-After", "1");
            return r;
        }
        case failure_mode::none:
        case failure_mode::silence_after:
        case failure_mode::silence_before:
        case failure_mode::late:
        case failure_mode::leaks_secrets:
            break;
        }
        return http::response::text(504, "");
    }

    async::executor executor_;
    std::unique_ptr<http::server> server_; // a new one at each start
    std::map<std::string, int> in_flight_;
    std::map<std::string, std::string> codes_; // by label
};

} // namespace coursegate::boomstream_grant::test
