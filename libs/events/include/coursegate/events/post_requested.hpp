// post_requested: what a channel in Telegram must show for one placement of a post. The event carries the whole desired
// state, and only a higher revision counts, so duplicate and out-of-order events change nothing. Published by
// publisher; read by telegram-bot, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct post_requested
{
    static constexpr std::string_view type = "post_requested";
    static constexpr int version = 1;

    base::uuid placement_id{};
    int revision = 1;
    int attempt = 1;         // a higher attempt repeats a post that was refused, missed or unsure
    base::uuid channel_id{}; // telegram.v_channels
    std::string text;        // Telegram's HTML
    std::optional<std::string> preview_url{}; // the image above the text
    // Without it there is no button, and the bot recognises the text.
    std::optional<std::string> button_text{};
    std::string button_url; // unique to the placement: the bot recognises the post by this URL
    std::optional<base::time_point> not_after{}; // a post that is not out by then is missed; edits continue
    bool is_withdrawn = false; // delete the post; where Telegram forbids that, `text` replaces it

    std::string subject() const { return "placement/" + base::to_string(placement_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("placement_id", placement_id);
        fields.page("revision", revision);
        fields.page("attempt", attempt);
        fields.uuid("channel_id", channel_id);
        fields.text("text", text);
        fields.text("preview_url", preview_url);
        fields.text("button_text", button_text);
        fields.text("button_url", button_url);
        fields.time("not_after", not_after);
        fields.flag("is_withdrawn", is_withdrawn);
    }
};

} // namespace coursegate::events
