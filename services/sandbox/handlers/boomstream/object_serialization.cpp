#include "handlers/boomstream/object_serialization.hpp"

#include "domain/boomstream/moscow_time.hpp"
#include "domain/string_helpers.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// Lists become <Item> elements, empty values self-closing tags.
void append_xml(std::string& out, const std::string& name, const json& value)
{
    const bool empty = value.is_null() ||
                       (value.is_string() && value.get_ref<const std::string&>().empty()) ||
                       (value.is_structured() && value.empty());
    if (empty) {
        out += "<" + name + "/>";
        return;
    }
    out += "<" + name + ">";
    if (value.is_array()) {
        for (const auto& item : value)
            append_xml(out, "Item", item);
    }
    else if (value.is_object()) {
        for (const auto& [key, item] : value.items())
            append_xml(out, key, item);
    }
    else if (value.is_string()) {
        out += html_escaped(value.get_ref<const std::string&>());
    }
    else {
        out += value.dump();
    }
    out += "</" + name + ">";
}

int days_left(const buyer& buyer)
{
    if (!buyer.expires_at)
        return 0;
    return static_cast<int>(
        std::chrono::ceil<std::chrono::days>(*buyer.expires_at - buyer.bought_at).count());
}

json poster_json(const std::string& code, const parameters& input)
{
    return json{{"Code", "P" + code.substr(1)}, {"Width", "320"}, {"Height", "180"},
        {"Url", input.base_url + "/" + code + "/poster.jpg"}};
}

std::string player_embed_html(const std::string& code)
{
    return "<iframe width=\"640\" height=\"360\" src=\"https://play.boomstream.com/" + code +
           "\" frameborder=\"0\" scrolling=\"no\" allowfullscreen></iframe>";
}

} // namespace

json buyer_json(const buyer& buyer, const std::string& message, const parameters& input)
{
    json out{{"Hash", buyer.hash}, {"Email", buyer.email}, {"Period", days_left(buyer)},
        {"Recovery", buyer.recovery}, {"DatePurchase", format_moscow_time(buyer.bought_at)},
        {"AccessExpirationDate", format_moscow_time(buyer.expires_at)}};
    if (!input.wants_json)
        out = json{{"Items", json{{"Item", std::move(out)}}}};
    out["Message"] = message;
    return out;
}

json buyer_list_item_json(const buyer& buyer, const std::string& version)
{
    json out{{"Email", buyer.email}, {"Phone", ""}, {"Hash", buyer.hash},
        {"Period", buyer.expires_at ? std::to_string(days_left(buyer)) : ""},
        {"AccessExpirationDate", format_moscow_time(buyer.expires_at)},
        {"AccessStartDate", buyer.starts_at ? format_moscow_time(buyer.starts_at) : ""},
        {"Recovery", std::to_string(buyer.recovery)}, {"DatePurchase", format_moscow_time(buyer.bought_at)},
        {"IsManual", "1"}};
    if (version != "1.0")
        out["Name"] = buyer.name;
    return out;
}

json subscription_media_json(const media_item& video, const parameters& input)
{
    json out{{"Title", video.title}, {"Code", video.code}};
    if (input.version != "1.2") {
        out["PublishKey"] = "";
        out["OnlineStatus"] = "";
        out["RecordStatus"] = "";
        out["Concurrent"] = "0";
    }
    out["CreationDate"] = format_moscow_time(video.created_at);
    out["Type"] = "video";
    out["Width"] = "1920";
    out["Height"] = "1080";
    out["MediaStatus"] = video.is_processed ? "Done" : "Processing";
    out["Duration"] = video.file.seconds;
    out["DurationMillisecond"] = std::to_string(video.file.seconds * 1000);
    out["PlayerCode"] = player_embed_html(video.code);
    out["DownloadLink"] = "";
    out["Poster"] = poster_json(video.code, input);
    out["Transcodes"] = "";
    out["Adaptive"] = "1";
    return out;
}

json media_json(const media_item& video, const parameters& input)
{
    return json{{"Code", video.code}, {"Title", video.title}, {"Type", "video"}, {"Width", "1920"},
        {"Height", "1080"}, {"FileSize", std::to_string(video.file.seconds * 250'000LL)},
        {"FileName", video.code + ".mp4"}, {"MediaStatus", video.is_processed ? "Done" : "Processing"},
        {"Duration", video.file.seconds}, {"Description", ""},
        {"CreatedAt", format_moscow_time(video.created_at)},
        {"PlayerLink", "https://play.boomstream.com/" + video.code},
        {"PlayerCode", player_embed_html(video.code)}, {"Poster", poster_json(video.code, input)},
        {"Timeline", json{{"PreviewsVtt", ""}}}};
}

json subscription_json(const subscription& subscription)
{
    return json{{"Code", subscription.code}, {"Name", subscription.name},
        {"Type", subscription.kind == subscription_kind::group ? "group" : "single"},
        {"SubscriptionType", subscription.type},
        {"Period", subscription.period_days ? std::to_string(*subscription.period_days) : ""},
        {"AccessExpirationDate", format_moscow_time(subscription.expires_at)},
        {"Activation", std::to_string(subscription.activation)},
        {"DeviceBan", subscription.bans_devices ? "1" : "0"},
        {"AmountMedia", std::to_string(subscription.media.size())}};
}

std::string to_xml(const json& body)
{
    std::string out = "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n";
    append_xml(out, "Response", body);
    return out;
}

void numbers_to_strings(json& value)
{
    if (value.is_structured())
        for (auto& item : value)
            numbers_to_strings(item);
    else if (value.is_number())
        value = value.dump();
}

} // namespace coursegate::sandbox
