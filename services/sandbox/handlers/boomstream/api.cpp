#include "handlers/boomstream/api.hpp"

#include "domain/boomstream/moscow_time.hpp"
#include "domain/string_helpers.hpp"
#include "handlers/boomstream/false_assumptions.hpp"
#include "handlers/boomstream/object_serialization.hpp"
#include "handlers/boomstream/parameters.hpp"

#include "coursegate/base/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

struct boomstream_api::impl
{
    explicit impl(world& simulated) : state(simulated) {}

    // --- Responses ---

    // The three shapes a list is known to come in. XML has one.
    json apply_list_shape(json list)
    {
        auto shape = state.settings.list_shape;
        if (shape == json_list_shape::rotating)
            shape = static_cast<json_list_shape>(rotation++ % 3);
        if (shape == json_list_shape::array)
            return list;
        if (shape == json_list_shape::item_object && list.size() == 1)
            return json{{"Item", list.front()}};
        return json{{"Item", std::move(list)}};
    }

    http::response make_response(const parameters& input, json body, bool failed)
    {
        if (input.wants_json && state.settings.omit_empty_lists)
            for (const auto* name : {"Items", "Medias", "Folders"})
                if (body.contains(name) && body[name].empty())
                    body.erase(name);
        if (input.wants_json)
            for (const auto* name : {"Items", "Medias"})
                if (body.contains(name) && body[name].is_array())
                    body[name] = apply_list_shape(std::move(body[name]));
        if (!failed && !(state.settings.omit_status && input.wants_json))
            body["Status"] = "Success";
        body["Version"] = input.version;
        if (input.version != "1.1") {
            body["Versions"] = json::array({
                json{{"version", "1.0"}, {"description", "Default version"}},
                json{{"version", "1.1"}, {"description", "Changes in ppv/listBuyers"}},
                json{{"version", "1.2"}, {"description", "Changes in ppv/listMedia, ppv/addMedia"}},
            });
            // Includes the key if it was in the query, as the real API does.
            body["RequestURI"] = input.request_uri;
        }
        if (state.settings.numbers == number_style::strings)
            numbers_to_strings(body);
        if (input.wants_json)
            return http::response::text(200, body.dump(-1, ' ', false, json::error_handler_t::replace),
                "application/json; charset=utf-8");
        return http::response::text(200, to_xml(body), "text/xml; charset=utf-8");
    }

    http::response failure_response(const parameters& input, const std::string& message, response_info& info)
    {
        info.failed = true;
        return make_response(input, json{{"Status", "Failed"}, {"Message", message}}, true);
    }

    static std::string error_message_of(const base::error& error)
    {
        const auto text = error.code.message();
        return error.code == ppv_errc::bad_value ? text + ": " + error.detail : text;
    }

    // ppv ---------------------------------------------------------------------------------------------------

    static buyer_request parse_buyer_request(const parameters& input)
    {
        buyer_request out;
        out.subscription = input.required("code");
        out.media = input.text("media");
        out.email = input.text("email");
        out.name = input.text("name");
        out.hash = without_hyphens(input.text("hash"));
        out.access_expire = input.optional("access_expire");
        out.activation = input.integer("activation");
        out.notify = input.text("notification") == "1";
        return out;
    }

    json add_buyer(project& project, const parameters& input, response_info& info)
    {
        auto request = parse_buyer_request(input);
        if (state.settings.buyers_begin_without_devices)
            request.activation = 0;
        input.required("media");
        input.required("email");
        if (const auto& refused = state.settings.refused_email_suffix;
            !refused.empty() && request.email.ends_with(refused))
            throw boomstream_error{"Invalid parameter value: email " + request.email};
        if (state.settings.quota_exceeded)
            throw boomstream_error{"Buyer limit exceeded"};
        const auto result = project.add_buyer(
            request, state.now(), state.random, !state.settings.duplicate_buyers, state.settings.same_email);
        if (!result)
            throw boomstream_error{error_message_of(result.error())};
        info.detail = request.subscription + (result->is_new ? " + " : " = ") + request.email;
        if (state.settings.false_success && result->is_new)
            static_cast<void>(project.delete_buyer(request.subscription, result->buyer->hash, state.now()));
        return buyer_json(*result->buyer, result->is_new ? "Buyer added" : "Buyer updated", input);
    }

    json update_buyer(project& project, const parameters& input, response_info& info)
    {
        const auto request = parse_buyer_request(input);
        input.required("hash");
        const auto result = project.update_buyer(request, state.now());
        if (!result)
            throw boomstream_error{error_message_of(result.error())};
        info.detail = request.subscription + " ~ " + (*result)->email;
        return buyer_json(**result, "Buyer updated", input);
    }

    json delete_buyer(project& project, const parameters& input, response_info& info)
    {
        const auto code = input.required("code");
        const auto result = project.delete_buyer(code, without_hyphens(input.required("hash")), state.now());
        if (!result)
            throw boomstream_error{error_message_of(result.error())};
        info.detail = code + " -";
        return json{{"Message", "Buyer deleted"}};
    }

    const subscription& require_subscription(const project& project, const parameters& input) const
    {
        const auto* const subscription = project.find_subscription(input.required("code"));
        if (subscription == nullptr)
            throw boomstream_error{make_error_code(ppv_errc::unknown_subscription).message()};
        return *subscription;
    }

    json list_buyers(project& project, const parameters& input, response_info& info)
    {
        const auto& subscription = require_subscription(project, input);
        auto items = json::array();
        for (const auto& b : subscription.buyers)
            for (int n = state.settings.repeat_listed_buyers ? 2 : 1; b.live && n > 0; --n)
                items.push_back(buyer_list_item_json(b, input.version));
        info.detail = subscription.code + ", " + std::to_string(items.size()) + " buyers";
        return json{{"Items", std::move(items)}};
    }

    json subscription_info(project& project, const parameters& input, response_info&)
    {
        const auto& subscription = require_subscription(project, input);
        for (const std::string name : {"media", "email", "hash"})
            if (state.settings.info_needs_buyer && input.text(name).empty())
                throw boomstream_error{"Parameter " + name + " is required"};
        auto item = subscription_json(subscription);
        return json{{"Items", json{{"Item", std::move(item)}}}}; // only this shape was recorded
    }

    json list_subscriptions(project& project, const parameters&, response_info&)
    {
        auto items = json::array();
        for (const auto& s : project.subscriptions())
            items.push_back(subscription_json(s));
        return json{{"Items", std::move(items)}};
    }

    json list_media(project& project, const parameters& input, response_info&)
    {
        const auto& s = require_subscription(project, input);
        auto items = json::array();
        for (const auto& code : s.media)
            if (const auto* const m = project.find_media(code);
                m != nullptr && !state.settings.empty_video_lists)
                items.push_back(subscription_media_json(*m, input));
        return json{{"Medias", std::move(items)}};
    }

    json add_media(project& project, const parameters& input, response_info&)
    {
        const auto code = input.required("code");
        input.required("media");
        auto items = json::array();
        for (const auto& media : input.list("media")) {
            const auto result = project.attach_media(code, media);
            if (!result)
                throw boomstream_error{error_message_of(result.error())};
            items.push_back(json{{"Code", media}});
        }
        if (input.version == "1.2")
            return json{{"Message", "Media added"}, {"Medias", std::move(items)}};
        return json{{"Message", "Media added"}};
    }

    json delete_media(project& project, const parameters& input, response_info&)
    {
        const auto result = project.detach_media(input.required("code"), input.required("media"));
        if (!result)
            throw boomstream_error{error_message_of(result.error())};
        return json{{"Message", "Media deleted"}};
    }

    void apply_subscription_params(subscription& subscription, const parameters& input)
    {
        if (const auto name = input.optional("name"))
            subscription.name = *name;
        if (const auto type = input.optional("subscription_type")) {
            if (*type != "subscription" && *type != "password" && *type != "collection")
                throw boomstream_error{"Invalid parameter value: subscription_type"};
            subscription.type = *type;
        }
        if (const auto word = input.optional("type")) {
            const auto kind = base::find_enum<subscription_kind>(*word);
            if (!kind)
                throw boomstream_error{"Invalid parameter value: type"};
            subscription.kind = *kind;
        }
        if (const auto period = input.integer("period"))
            subscription.period_days = *period;
        if (const auto activation = input.integer("activation"))
            subscription.activation = *activation;
        if (const auto ban = input.optional("device_ban"))
            subscription.bans_devices = *ban == "1" || *ban == "true";
        const auto time = [&](const char* name, std::string_view time_of_day,
                              std::optional<base::time_point>& out) {
            const auto text = input.optional(name);
            if (!text)
                return;
            const auto parsed = parse_moscow_time(*text, time_of_day);
            if (!parsed)
                throw boomstream_error{std::string("Invalid parameter value: ") + name};
            out = *parsed;
        };
        time("access_expire", "23:59:59", subscription.expires_at);
        time("access_start", "00:00:01", subscription.starts_at);
    }

    json create_subscription(project& project, const parameters& input, response_info& info)
    {
        subscription subscription;
        subscription.name = input.required("name");
        input.required("subscription_type");
        if (input.text("period").empty() && input.text("access_expire").empty())
            throw boomstream_error{"Missing required parameter: period"};
        apply_subscription_params(subscription, input);
        do
            subscription.code =
                make_code('B', static_cast<std::int64_t>(state.random.next() % 9'000'000) + 1'000'000, 0);
        while (project.find_subscription(subscription.code) != nullptr);
        subscription.created_at = state.now();
        info.detail = subscription.code;
        const auto code = subscription.code;
        project.add_subscription(std::move(subscription));
        return json{{"Code", code}, {"Message", "Subscription created"}};
    }

    json update_subscription(project& project, const parameters& input, response_info&)
    {
        // add_subscription keeps the existing buyers
        subscription subscription = require_subscription(project, input);
        apply_subscription_params(subscription, input);
        project.add_subscription(std::move(subscription));
        return json{{"Message", "Subscription updated"}};
    }

    json delete_subscription(project& project, const parameters& input, response_info&)
    {
        const auto result = project.remove_subscription(input.required("code"));
        if (!result)
            throw boomstream_error{error_message_of(result.error())};
        return json{{"Message", "Subscription deleted"}};
    }

    // media -------------------------------------------------------------------------------------------------

    json media_info(project& project, const parameters& input, response_info&)
    {
        const auto* const video = project.find_media(input.required("code"));
        if (video == nullptr)
            throw boomstream_error{make_error_code(ppv_errc::unknown_media).message()};
        return media_json(*video, input);
    }

    json media_bulkinfo(project& project, const parameters& input, response_info& info)
    {
        input.required("code");
        auto items = json::array();
        for (const auto& code : input.list("code"))
            if (const auto* const m = project.find_media(code);
                m != nullptr && !state.settings.empty_video_lists)
                items.push_back(media_json(*m, input));
        info.detail = std::to_string(items.size()) + " videos";
        return json{{"Items", std::move(items)}};
    }

    json media_folder(project& project, const parameters& input, response_info&)
    {
        input.required("limit");
        auto media = project.media();
        if (input.text("sortdirection") == "desc")
            std::reverse(media.begin(), media.end());
        std::map<std::string, int> file_counts;
        for (const auto& m : media)
            ++file_counts[m.folder];
        auto folders = json::array();
        for (const auto& [code, count] : file_counts)
            if (input.text("code").empty() && !code.empty())
                folders.push_back(
                    json{{"code", code}, {"title", code}, {"fileCount", std::to_string(count)}});
        std::erase_if(media, [&](const media_item& video) { return video.folder != input.text("code"); });
        auto items = json::array();
        for (auto index = input.integer("offset").value_or(0); index >= 0 && index < std::ssize(media);
            ++index)
            if (std::ssize(items) < input.integer("limit").value_or(0))
                items.push_back(media_json(media[static_cast<std::size_t>(index)], input));
        return json{
            {"countTotal", media.size()}, {"Folders", std::move(folders)}, {"Medias", std::move(items)}};
    }

    json media_upload(project& project, const parameters& input, response_info&)
    {
        const auto code =
            make_code('U', static_cast<std::int64_t>(state.random.next() % 9'000'000) + 1'000'000, 0);
        uploads[code] = {project.key(), input.required("title")};
        return json{{"UploadUrl", input.base_url + "/api/media/file/" + code}};
    }

    // The real form's field and response are unknown. This one takes an MP4 in the field `file`, once.
    http::response receive_upload(const http::request& request, const std::string& code, response_info& info)
    {
        const auto pending_upload = uploads.find(code);
        auto* const project =
            pending_upload == uploads.end() ? nullptr : state.find_project(pending_upload->second.first);
        const auto head = request.body.substr(0, 1000);
        if (project == nullptr || head.find("; name=\"file\"") == head.npos || head.find("ftyp") == head.npos)
            return http::response::error(400, "bad_upload", "no such upload is expected at this URL");
        info.detail = code + ", " + std::to_string(request.body.size()) + " bytes";
        project->add_media({.code = code, .title = pending_upload->second.second, .created_at = state.now()});
        uploads.erase(pending_upload);
        return http::response::text(200, "OK");
    }

    http::response handle_request(const http::request& request, response_info& info)
    {
        if (request.path.starts_with("/api/media/file/"))
            return receive_upload(request, request.path.substr(request.path.rfind('/') + 1), info);
        if (state.settings.false_assumption == "B1" && request.method == "POST")
            return http::response::redirect(request.path + "/", 302);
        const auto input = read_parameters(request);
        if (!input) {
            parameters none;
            none.is_post = none.wants_json = true;
            none.request_uri = request.target;
            return failure_response(none, "Invalid JSON", info);
        }
        auto key = input->text("apikey");
        const auto header = request.headers.get("Authorization").value_or("");
        if (key.empty() && header.starts_with("Bearer "))
            key = header.substr(7);
        if (key.empty())
            return failure_response(*input, "Unauthorized", info);
        auto* const key_project = state.find_project(key);
        if (key_project == nullptr || !state.settings.api_key_ok)
            return failure_response(
                *input, input->is_post ? "Invalid API key" : "Application not found", info);

        using method = json (impl::*)(project&, const parameters&, response_info&);
        static const std::map<std::string, method, std::less<>> methods{
            {"ppv/create", &impl::create_subscription},
            {"ppv/update", &impl::update_subscription},
            {"ppv/delete", &impl::delete_subscription},
            {"ppv/list", &impl::list_subscriptions},
            {"ppv/info", &impl::subscription_info},
            {"ppv/addmedia", &impl::add_media},
            {"ppv/deletemedia", &impl::delete_media},
            {"ppv/listmedia", &impl::list_media},
            {"ppv/addbuyer", &impl::add_buyer},
            {"ppv/updatebuyer", &impl::update_buyer},
            {"ppv/deletebuyer", &impl::delete_buyer},
            {"ppv/listbuyers", &impl::list_buyers},
            {"media/info", &impl::media_info},
            {"media/bulkinfo", &impl::media_bulkinfo},
            {"media/folder", &impl::media_folder},
            {"media/upload", &impl::media_upload},
        };
        const auto part = [&](const char* name) {
            const auto at = request.path_parameters.find(name);
            return at == request.path_parameters.end() ? std::string() : base::to_lower(at->second);
        };
        const auto found = methods.find(part("object") + "/" + part("item"));
        if (found == methods.end())
            return failure_response(*input, "Method not found", info);
        try {
            const auto default_handler = [&](const parameters& sent) {
                return (this->*found->second)(*key_project, sent, info);
            };
            return make_response(*input,
                violate_assumption(
                    state.settings.false_assumption, *key_project, found->first, *input, default_handler),
                false);
        }
        catch (const boomstream_error& f) {
            return failure_response(*input, f.message, info);
        }
    }

    world& state;
    int rotation = 0;
    // Code -> the project's key, the title.
    std::map<std::string, std::pair<std::string, std::string>> uploads;
};

boomstream_api::boomstream_api(world& state) : impl_(std::make_unique<impl>(state)) {}
boomstream_api::~boomstream_api() = default;

bool boomstream_api::serves_api_object(std::string_view object)
{
    constexpr std::array objects{"ppv", "media", "folder", "app", "playlist", "live", "conference", "stats"};
    return std::ranges::any_of(
        objects, [&](std::string_view known) { return base::to_lower(object) == known; });
}

http::response boomstream_api::handle_request(const http::request& request, response_info& info)
{
    return impl_->handle_request(request, info);
}

} // namespace coursegate::sandbox
