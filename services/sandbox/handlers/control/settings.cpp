// Control API: the simulation settings.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <algorithm>
#include <type_traits>
#include <variant>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

template <class... T>
using member_of_settings = std::variant<T settings::*...>;
using setting_field = member_of_settings<int, bool, std::string, submission_listing, json_list_shape,
    number_style, same_email_handling, seek_unit, cookie_use, yookassa_refund_result, stripe_refund_result>;

// The settings by name: what GET shows and PUT understands.
struct setting_spec
{
    const char* name;
    setting_field field;
    int min = 0, max = 0;                  // of numbers
    std::vector<std::string> choices = {}; // of texts; empty: any
};

const std::vector<setting_spec>& setting_specs()
{
    constexpr int hour_ms = 3'600'000;
    static const std::vector<setting_spec> all{
        {"latency_ms", &settings::latency_ms, 0, hour_ms},
        {"bytes_per_second", &settings::bytes_per_second, 0, 1'000'000'000},
        {"false_assumption", &settings::false_assumption, 0, 0,
            {"", "S0", "S3", "S5", "S6", "S7", "S8", "S9", "S11", "S12", "S13", "S14", "S15", "B1", "B2",
                "B3", "B4", "B5", "B6", "B7", "B8", "B9", "B11", "B12", "B13", "B14", "B15", "B16"}},
        {"page_size", &settings::page_size, 1, 1000},
        {"honour_page_size", &settings::honour_page_size},
        {"max_ids", &settings::max_ids, 1, 10'000},
        {"too_many_ids_status", &settings::too_many_ids_status, 400, 414},
        {"strict_pages", &settings::strict_pages},
        {"order_by_last_viewed", &settings::order_by_last_viewed},
        {"shuffle_pages", &settings::shuffle_pages},
        {"staleness_ms", &settings::staleness_ms, 0, hour_ms},
        {"gzip", &settings::gzip},
        {"grade_book_enabled", &settings::grade_book_enabled},
        {"grade_book_empty", &settings::grade_book_empty},
        {"refuses_quietly", &settings::refuses_quietly},
        {"endless_pages", &settings::endless_pages},
        {"failing_page", &settings::failing_page, 0, 1'000'000},
        {"learners_group_visible", &settings::learners_group_visible},
        {"client_secret_ok", &settings::client_secret_ok},
        {"token_seconds", &settings::token_seconds, 1, 1'000'000},
        {"stepik_per_second", &settings::stepik_per_second, 0, 1'000'000},
        {"submissions", &settings::submissions},
        {"quota_exceeded", &settings::quota_exceeded},
        {"false_success", &settings::false_success},
        {"empty_video_lists", &settings::empty_video_lists},
        {"api_key_ok", &settings::api_key_ok},
        {"list_shape", &settings::list_shape},
        {"omit_empty_lists", &settings::omit_empty_lists},
        {"omit_status", &settings::omit_status},
        {"numbers", &settings::numbers},
        {"duplicate_buyers", &settings::duplicate_buyers},
        {"same_email", &settings::same_email},
        {"refused_email_suffix", &settings::refused_email_suffix},
        {"info_needs_buyer", &settings::info_needs_buyer},
        {"buyers_begin_without_devices", &settings::buyers_begin_without_devices},
        {"repeat_listed_buyers", &settings::repeat_listed_buyers},
        {"config_spends_activation", &settings::config_spends_activation},
        {"seek", &settings::seek},
        {"player_is_silent", &settings::player_is_silent},
        {"allowed_domain", &settings::allowed_domain},
        {"player_cookie", &settings::player_cookie},
        {"boomstream_per_second", &settings::boomstream_per_second, 0, 1'000'000},
        {"telegram_per_second", &settings::telegram_per_second, 0, 1'000'000},
        {"telegram_chat_per_second", &settings::telegram_chat_per_second, 0, 1'000'000},
        {"telegram_chat_at_once", &settings::telegram_chat_at_once, 1, 1'000'000},
        {"telegram_group_per_minute", &settings::telegram_group_per_minute, 0, 1'000'000},
        {"telegram_time_scale", &settings::telegram_time_scale, 1, 1000},
        {"telegram_callback_seconds", &settings::telegram_callback_seconds, 1, hour_ms / 1000},
        {"telegram_local", &settings::telegram_local},
        {"yookassa_refunds", &settings::yookassa_refunds},
        {"stripe_refunds", &settings::stripe_refunds},
        {"webhook_retry_ms", &settings::webhook_retry_ms, 1, hour_ms},
        {"crypto_pay_webhook_attempts", &settings::crypto_pay_webhook_attempts, 1, 1000},
    };
    return all;
}

template <class T>
json setting_json(const T& value)
{
    if constexpr (base::described_enum<T>)
        return std::string(base::name_of(value));
    else
        return value;
}

// Leaves `value` as it is if the body does not name the setting.
template <class T>
void read_setting(fields& body, const setting_spec& setting, T& value)
{
    if constexpr (std::is_same_v<T, int>)
        value = static_cast<int>(body.integer(setting.name, setting.min, setting.max).value_or(value));
    else if constexpr (std::is_same_v<T, bool>)
        value = body.flag(setting.name).value_or(value);
    else if (const auto word = body.text(setting.name)) {
        std::optional<T> accepted;
        if constexpr (base::described_enum<T>)
            accepted = base::find_enum<T>(*word);
        else if (setting.choices.empty() || std::ranges::count(setting.choices, *word) > 0)
            accepted = word;
        if (!accepted)
            throw bad_field(setting.name, "invalid value: " + *word);
        value = *accepted;
    }
}

http::response show_settings(world& state, const http::request&)
{
    json out;
    for (const auto& k : setting_specs())
        std::visit([&](auto field) { out[k.name] = setting_json(state.settings.*field); }, k.field);
    return control_response(out);
}

http::response update_settings(world& state, const http::request& request)
{
    fields body(request.body);
    auto changed = state.settings;
    for (const auto& setting : setting_specs())
        std::visit([&](auto field) { read_setting(body, setting, changed.*field); }, setting.field);
    body.reject_unknown();
    state.settings = changed;
    return show_settings(state, request);
}

} // namespace

std::vector<http::route> settings_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "settings", show_settings},
        {"PUT", "settings", update_settings},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
