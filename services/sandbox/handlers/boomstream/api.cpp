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
    explicit impl(world& the_world) : w(the_world) {}

    // --- Responses ---

    // The three shapes a list is known to come in. XML has one.
    json apply_list_shape(json list)
    {
        const auto& knob = w.settings.list_shape;
        const int shape = knob == "item_list"     ? 1
                          : knob == "item_object" ? 2
                          : knob == "rotating"    ? rotation++ % 3
                                                  : 0;
        if (shape == 0)
            return list;
        if (shape == 2 && list.size() == 1)
            return json{{"Item", list.front()}};
        return json{{"Item", std::move(list)}};
    }

    http::response make_response(const parameters& p, json body, bool failed)
    {
        if (p.wants_json && w.settings.omit_empty_lists)
            for (const auto* name : {"Items", "Medias", "Folders"})
                if (body.contains(name) && body[name].empty())
                    body.erase(name);
        if (p.wants_json)
            for (const auto* name : {"Items", "Medias"})
                if (body.contains(name) && body[name].is_array())
                    body[name] = apply_list_shape(std::move(body[name]));
        if (!failed && !(w.settings.omit_status && p.wants_json))
            body["Status"] = "Success";
        body["Version"] = p.version;
        if (p.version != "1.1") {
            body["Versions"] = json::array({
                json{{"version", "1.0"}, {"description", "Default version"}},
                json{{"version", "1.1"}, {"description", "Changes in ppv/listBuyers"}},
                json{{"version", "1.2"}, {"description", "Changes in ppv/listMedia, ppv/addMedia"}},
            });
            // Includes the key if it was in the query, as the real API does.
            body["RequestURI"] = p.request_uri;
        }
        if (w.settings.numbers == "strings")
            numbers_to_strings(body);
        if (p.wants_json)
            return http::response::text(200, body.dump(-1, ' ', false, json::error_handler_t::replace),
                "application/json; charset=utf-8");
        return http::response::text(200, to_xml(body), "text/xml; charset=utf-8");
    }

    http::response failure_response(const parameters& p, const std::string& message, response_info& info)
    {
        info.failed = true;
        return make_response(p, json{{"Status", "Failed"}, {"Message", message}}, true);
    }

    static std::string error_message_of(const base::error& e)
    {
        const auto text = e.code.message();
        return e.code == ppv_errc::bad_value ? text + ": " + e.detail : text;
    }

    // ppv ---------------------------------------------------------------------------------------------------

    static buyer_request parse_buyer_request(const parameters& p)
    {
        buyer_request out;
        out.subscription = p.required("code");
        out.media = p.text("media");
        out.email = p.text("email");
        out.name = p.text("name");
        out.hash = without_hyphens(p.text("hash"));
        out.access_expire = p.optional("access_expire");
        out.activation = p.integer("activation");
        out.notify = p.text("notification") == "1";
        return out;
    }

    json add_buyer(project& of, const parameters& p, response_info& info)
    {
        auto asked = parse_buyer_request(p);
        if (w.settings.buyers_begin_without_devices)
            asked.activation = 0;
        p.required("media");
        p.required("email");
        if (const auto& refused = w.settings.refused_email_suffix;
            !refused.empty() && asked.email.ends_with(refused))
            throw failure{"Invalid parameter value: email " + asked.email};
        if (w.settings.quota_exceeded)
            throw failure{"Buyer limit exceeded"};
        const auto& knob = w.settings.same_email;
        const auto rule = knob == "replaced" ? project::same_email::replaced
                          : knob == "kept"   ? project::same_email::kept
                                             : project::same_email::second;
        const auto done = of.add_buyer(asked, w.now(), w.random, !w.settings.duplicate_buyers, rule);
        if (!done)
            throw failure{error_message_of(done.error())};
        info.detail = asked.subscription + (done->is_new ? " + " : " = ") + asked.email;
        if (w.settings.false_success && done->is_new)
            static_cast<void>(of.delete_buyer(asked.subscription, done->buyer->hash, w.now()));
        return buyer_json(*done->buyer, done->is_new ? "Buyer added" : "Buyer updated", p);
    }

    json update_buyer(project& of, const parameters& p, response_info& info)
    {
        const auto asked = parse_buyer_request(p);
        p.required("hash");
        const auto done = of.update_buyer(asked, w.now());
        if (!done)
            throw failure{error_message_of(done.error())};
        info.detail = asked.subscription + " ~ " + (*done)->email;
        return buyer_json(**done, "Buyer updated", p);
    }

    json delete_buyer(project& of, const parameters& p, response_info& info)
    {
        const auto code = p.required("code");
        const auto done = of.delete_buyer(code, without_hyphens(p.required("hash")), w.now());
        if (!done)
            throw failure{error_message_of(done.error())};
        info.detail = code + " -";
        return json{{"Message", "Buyer deleted"}};
    }

    const subscription& require_subscription(const project& of, const parameters& p) const
    {
        const auto* const s = of.find_subscription(p.required("code"));
        if (s == nullptr)
            throw failure{make_error_code(ppv_errc::unknown_subscription).message()};
        return *s;
    }

    json list_buyers(project& of, const parameters& p, response_info& info)
    {
        const auto& s = require_subscription(of, p);
        auto items = json::array();
        for (const auto& b : s.buyers)
            for (int n = w.settings.repeat_listed_buyers ? 2 : 1; b.live && n > 0; --n)
                items.push_back(buyer_list_item_json(b, p.version));
        info.detail = s.code + ", " + std::to_string(items.size()) + " buyers";
        return json{{"Items", std::move(items)}};
    }

    json subscription_info(project& of, const parameters& p, response_info&)
    {
        const auto& s = require_subscription(of, p);
        for (const std::string name : {"media", "email", "hash"})
            if (w.settings.info_needs_buyer && p.text(name).empty())
                throw failure{"Parameter " + name + " is required"};
        auto item = subscription_json(s);
        return json{{"Items", json{{"Item", std::move(item)}}}}; // only this shape was recorded
    }

    json list_subscriptions(project& of, const parameters&, response_info&)
    {
        auto items = json::array();
        for (const auto& s : of.subscriptions())
            items.push_back(subscription_json(s));
        return json{{"Items", std::move(items)}};
    }

    json list_media(project& of, const parameters& p, response_info&)
    {
        const auto& s = require_subscription(of, p);
        auto items = json::array();
        for (const auto& code : s.media)
            if (const auto* const m = of.find_media(code); m != nullptr && !w.settings.empty_video_lists)
                items.push_back(subscription_media_json(*m, p));
        return json{{"Medias", std::move(items)}};
    }

    json add_media(project& of, const parameters& p, response_info&)
    {
        const auto code = p.required("code");
        p.required("media");
        auto items = json::array();
        for (const auto& media : p.list("media")) {
            const auto done = of.attach_media(code, media);
            if (!done)
                throw failure{error_message_of(done.error())};
            items.push_back(json{{"Code", media}});
        }
        if (p.version == "1.2")
            return json{{"Message", "Media added"}, {"Medias", std::move(items)}};
        return json{{"Message", "Media added"}};
    }

    json delete_media(project& of, const parameters& p, response_info&)
    {
        const auto done = of.detach_media(p.required("code"), p.required("media"));
        if (!done)
            throw failure{error_message_of(done.error())};
        return json{{"Message", "Media deleted"}};
    }

    void apply_subscription_params(subscription& s, const parameters& p)
    {
        if (const auto name = p.optional("name"))
            s.name = *name;
        if (const auto type = p.optional("subscription_type")) {
            if (*type != "subscription" && *type != "password" && *type != "collection")
                throw failure{"Invalid parameter value: subscription_type"};
            s.type = *type;
        }
        if (const auto kind = p.optional("type")) {
            if (*kind != "single" && *kind != "group")
                throw failure{"Invalid parameter value: type"};
            s.kind = *kind == "group" ? subscription_kind::group : subscription_kind::single;
        }
        if (const auto period = p.integer("period"))
            s.period_days = *period;
        if (const auto activation = p.integer("activation"))
            s.activation = *activation;
        if (const auto ban = p.optional("device_ban"))
            s.bans_devices = *ban == "1" || *ban == "true";
        const auto time = [&](const char* name, std::string_view time_of_day,
                              std::optional<base::time_point>& out) {
            const auto text = p.optional(name);
            if (!text)
                return;
            const auto asked = parse_moscow_time(*text, time_of_day);
            if (!asked)
                throw failure{std::string("Invalid parameter value: ") + name};
            out = *asked;
        };
        time("access_expire", "23:59:59", s.expires_at);
        time("access_start", "00:00:01", s.starts_at);
    }

    json create_subscription(project& of, const parameters& p, response_info& info)
    {
        subscription s;
        s.name = p.required("name");
        p.required("subscription_type");
        if (p.text("period").empty() && p.text("access_expire").empty())
            throw failure{"Missing required parameter: period"};
        apply_subscription_params(s, p);
        do
            s.code = make_code('B', static_cast<std::int64_t>(w.random.next() % 9'000'000) + 1'000'000, 0);
        while (of.find_subscription(s.code) != nullptr);
        s.created_at = w.now();
        info.detail = s.code;
        const auto code = s.code;
        of.add_subscription(std::move(s));
        return json{{"Code", code}, {"Message", "Subscription created"}};
    }

    json update_subscription(project& of, const parameters& p, response_info&)
    {
        subscription s = require_subscription(of, p); // add_subscription keeps the existing buyers
        apply_subscription_params(s, p);
        of.add_subscription(std::move(s));
        return json{{"Message", "Subscription updated"}};
    }

    json delete_subscription(project& of, const parameters& p, response_info&)
    {
        const auto done = of.remove_subscription(p.required("code"));
        if (!done)
            throw failure{error_message_of(done.error())};
        return json{{"Message", "Subscription deleted"}};
    }

    // media -------------------------------------------------------------------------------------------------

    json media_info(project& of, const parameters& p, response_info&)
    {
        const auto* const m = of.find_media(p.required("code"));
        if (m == nullptr)
            throw failure{make_error_code(ppv_errc::unknown_media).message()};
        return media_json(*m, p);
    }

    json media_bulkinfo(project& of, const parameters& p, response_info& info)
    {
        p.required("code");
        auto items = json::array();
        for (const auto& code : p.list("code"))
            if (const auto* const m = of.find_media(code); m != nullptr && !w.settings.empty_video_lists)
                items.push_back(media_json(*m, p));
        info.detail = std::to_string(items.size()) + " videos";
        return json{{"Items", std::move(items)}};
    }

    json media_folder(project& of, const parameters& p, response_info&)
    {
        p.required("limit");
        auto media = of.media();
        if (p.text("sortdirection") == "desc")
            std::reverse(media.begin(), media.end());
        std::map<std::string, int> file_counts;
        for (const auto& m : media)
            ++file_counts[m.folder];
        auto folders = json::array();
        for (const auto& [code, count] : file_counts)
            if (p.text("code").empty() && !code.empty())
                folders.push_back(
                    json{{"code", code}, {"title", code}, {"fileCount", std::to_string(count)}});
        std::erase_if(media, [&](const media_item& m) { return m.folder != p.text("code"); });
        auto items = json::array();
        for (auto at = p.integer("offset").value_or(0); at >= 0 && at < std::ssize(media); ++at)
            if (std::ssize(items) < p.integer("limit").value_or(0))
                items.push_back(media_json(media[static_cast<std::size_t>(at)], p));
        return json{
            {"countTotal", media.size()}, {"Folders", std::move(folders)}, {"Medias", std::move(items)}};
    }

    json media_upload(project& of, const parameters& p, response_info&)
    {
        const auto code =
            make_code('U', static_cast<std::int64_t>(w.random.next() % 9'000'000) + 1'000'000, 0);
        uploads[code] = {of.key(), p.required("title")};
        return json{{"UploadUrl", p.site + "/api/media/file/" + code}};
    }

    // The real form's field and response are unknown. This one takes an MP4 in the field `file`, once.
    http::response receive_upload(const http::request& r, const std::string& code, response_info& info)
    {
        const auto awaited = uploads.find(code);
        auto* const of = awaited == uploads.end() ? nullptr : w.find_project(awaited->second.first);
        const auto head = r.body.substr(0, 1000);
        if (of == nullptr || head.find("; name=\"file\"") == head.npos || head.find("ftyp") == head.npos)
            return http::response::error(400, "bad_upload", "no such upload is expected at this URL");
        info.detail = code + ", " + std::to_string(r.body.size()) + " bytes";
        of->add_media({.code = code, .title = awaited->second.second, .created_at = w.now()});
        uploads.erase(awaited);
        return http::response::text(200, "OK");
    }

    http::response handle_request(const http::request& r, response_info& info)
    {
        if (r.path.starts_with("/api/media/file/"))
            return receive_upload(r, r.path.substr(r.path.rfind('/') + 1), info);
        if (w.settings.false_assumption == "B1" && r.method == "POST")
            return http::response::redirect(r.path + "/", 302);
        const auto p = read_parameters(r);
        if (!p) {
            parameters none;
            none.is_post = none.wants_json = true;
            none.request_uri = r.target;
            return failure_response(none, "Invalid JSON", info);
        }
        auto key = p->text("apikey");
        const auto header = r.headers.get("Authorization").value_or("");
        if (key.empty() && header.starts_with("Bearer "))
            key = header.substr(7);
        if (key.empty())
            return failure_response(*p, "Unauthorized", info);
        auto* const of = w.find_project(key);
        if (of == nullptr || !w.settings.api_key_ok)
            return failure_response(*p, p->is_post ? "Invalid API key" : "Application not found", info);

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
            const auto at = r.path_parameters.find(name);
            return at == r.path_parameters.end() ? std::string() : base::to_lower(at->second);
        };
        const auto found = methods.find(part("object") + "/" + part("item"));
        if (found == methods.end())
            return failure_response(*p, "Method not found", info);
        try {
            const auto usual = [&](const parameters& sent) {
                return (this->*found->second)(*of, sent, info);
            };
            return make_response(
                *p, violate_assumption(w.settings.false_assumption, *of, found->first, *p, usual), false);
        }
        catch (const failure& f) {
            return failure_response(*p, f.message, info);
        }
    }

    world& w;
    int rotation = 0;
    std::map<std::string, std::pair<std::string, std::string>>
        uploads; // code -> the project's key, the title
};

boomstream_api::boomstream_api(world& w) : impl_(std::make_unique<impl>(w)) {}
boomstream_api::~boomstream_api() = default;

bool boomstream_api::serves_api_object(std::string_view object)
{
    constexpr std::array objects{"ppv", "media", "folder", "app", "playlist", "live", "conference", "stats"};
    return std::ranges::any_of(
        objects, [&](std::string_view known) { return base::to_lower(object) == known; });
}

http::response boomstream_api::handle_request(const http::request& r, response_info& info)
{
    return impl_->handle_request(r, info);
}

} // namespace coursegate::sandbox
