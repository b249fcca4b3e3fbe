// Bot API methods for sending, editing and deleting messages.
#include "handlers/telegram/methods.hpp"

#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"
#include "handlers/telegram/image_size.hpp"
#include "handlers/telegram/input_object_parsing.hpp"
#include "handlers/telegram/object_json.hpp"

#include "coursegate/base/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using telegram::bad_request;

namespace {

using telegram::bot;
using arguments = telegram_arguments;
using access = telegram::messenger::access;

constexpr std::size_t max_photo_bytes = 10 * 1024 * 1024, max_document_bytes = 50 * 1024 * 1024; // bytes
constexpr std::int32_t max_message_id = 0x7FFFFFFF;

json send_message(world& state, bot& caller, const arguments& input)
{
    if (input.text("text").empty())
        throw bad_request("message text is empty");
    telegram::messenger::draft draft;
    draft.text = read_formatted_text(input, "text", "entities", state.settings.telegram_local);
    draft.preview = read_link_preview(input);
    return send_draft(state, caller, input, std::move(draft));
}

json send_file(world& state, bot& caller, const arguments& input, const std::string& field)
{
    const bool is_photo = field == "photo";
    telegram::messenger::draft draft;
    draft.text = read_formatted_text(input, "caption", "caption_entities", state.settings.telegram_local);
    if (const auto* const upload = input.file(field)) {
        if (upload->bytes.empty())
            throw bad_request("file must be non-empty");
        if (upload->bytes.size() > (is_photo ? max_photo_bytes : max_document_bytes))
            throw bad_request("file is too big");
        telegram::file file;
        file.name = upload->name;
        file.type = upload->type.empty() ? "application/octet-stream" : upload->type;
        file.bytes = upload->bytes;
        if (is_photo) {
            const auto size = read_image_size(file.bytes);
            if (!size || size->width < 1 || size->height < 1)
                throw bad_request("IMAGE_PROCESS_FAILED");
            const auto [small, large] = std::minmax(size->width, size->height);
            if (size->width + size->height > 10'000 || large > 20 * small)
                throw bad_request("PHOTO_INVALID_DIMENSIONS");
            file.width = size->width;
            file.height = size->height;
        }
        draft.file = state.messenger.store_file(std::move(file));
    }
    else {
        const auto value = input.text(field);
        if (value.empty())
            throw bad_request("there is no " + field + " in the request");
        if (value.contains("://"))
            throw bad_request("failed to get HTTP URL content"); // the sandbox downloads nothing
        draft.file = state.messenger.find_file(value);
        if (!draft.file)
            throw bad_request(
                "wrong remote file identifier specified: can't unserialize it. Wrong last symbol");
        if (draft.file->is_photo() != is_photo)
            throw bad_request(is_photo ? "can't use file of type Document as Photo"
                                       : "can't use file of type Photo as Document");
    }
    return send_draft(state, caller, input, std::move(draft));
}

json send_photo(world& state, bot& caller, const arguments& input)
{
    return send_file(state, caller, input, "photo");
}
json send_document(world& state, bot& caller, const arguments& input)
{
    return send_file(state, caller, input, "document");
}

json edit_message(world& state, bot& caller, const arguments& input, std::optional<telegram::text> text)
{
    const auto markup = read_markup(input);
    const auto id = static_cast<std::int32_t>(input.integer("message_id", 0, 0, max_message_id));
    if (input.text("chat_id").empty() && id == 0)
        throw bad_request("message identifier is not specified");
    auto& chat = state.messenger.require_chat_access(caller, input.text("chat_id"), access::write);
    return telegram_json(state.messenger)
        .message_json(state.messenger.edit_bot_message(
                          caller, chat, id, std::move(text), markup, read_link_preview(input)),
            caller);
}

json edit_text(world& state, bot& caller, const arguments& input)
{
    if (input.text("text").empty())
        throw bad_request("message text is empty");
    return edit_message(
        state, caller, input, read_formatted_text(input, "text", "entities", state.settings.telegram_local));
}

json edit_markup(world& state, bot& caller, const arguments& input)
{
    return edit_message(state, caller, input, std::nullopt);
}

json delete_message(world& state, bot& caller, const arguments& input)
{
    if (input.text("chat_id").empty())
        throw bad_request("chat identifier is not specified");
    const auto id = static_cast<std::int32_t>(input.integer("message_id", 0, 0, max_message_id));
    if (id == 0)
        throw bad_request("message identifier is not specified");
    state.messenger.delete_bot_message(
        caller, state.messenger.require_chat_access(caller, input.text("chat_id"), access::write), id);
    return true;
}

// The copy has the text and the file. Telegram keeps buttons only if all of them are links.
json forward_message(world& state, bot& caller, const arguments& input)
{
    const auto id = static_cast<std::int32_t>(input.integer("message_id", 0, 0, max_message_id));
    const auto* const original =
        state.messenger.require_chat_access(caller, input.text("from_chat_id"), access::read)
            .find_message(id);
    if (original == nullptr)
        throw bad_request("message to forward not found");
    if (original->text.plain.empty() && !original->file)
        throw bad_request("the message can't be forwarded");
    telegram::messenger::draft draft;
    draft.text = original->text;
    draft.file = original->file;
    const auto has_links_only = [](const auto& row) {
        return std::ranges::all_of(row, [](const auto& button) { return button.action == "url"; });
    };
    if (std::ranges::all_of(original->buttons, has_links_only))
        draft.markup.buttons = original->buttons;
    auto& chat = state.messenger.require_chat_access(caller, input.text("chat_id"), access::write);
    return telegram_json(state.messenger)
        .message_json(state.messenger.send_bot_message(caller, chat, std::move(draft)), caller);
}

json answer_callback(world& state, bot& caller, const arguments& input)
{
    state.messenger.answer_callback(caller, input.text("callback_query_id"), input.text("text"),
        input.text("url"), input.flag("show_alert"));
    return true;
}

json send_chat_action(world& state, bot& caller, const arguments& input)
{
    static constexpr std::array supported_actions{"typing", "upload_photo", "record_video", "upload_video",
        "record_voice", "upload_voice", "upload_document", "choose_sticker", "find_location",
        "record_video_note", "upload_video_note"};
    const auto action = base::to_lower(input.text("action"));
    if (std::ranges::find(supported_actions, action) == supported_actions.end())
        throw bad_request("wrong parameter action in request");
    state.messenger.show_chat_action(
        state.messenger.require_chat_access(caller, input.text("chat_id"), access::write), action);
    return true;
}

json get_file(world& state, bot&, const arguments& input)
{
    const auto file = state.messenger.find_file(input.text("file_id"));
    if (!file)
        throw bad_request("invalid file_id");
    if (file->bytes.size() > 20 * 1024 * 1024)
        throw bad_request("file is too big");
    return {{"file_id", file->id}, {"file_unique_id", file->unique_id}, {"file_size", file->bytes.size()},
        {"file_path", file->path.empty() ? "files/" + file->id : file->path}};
}

} // namespace

json send_draft(
    world& state, telegram::bot& caller, const telegram_arguments& input, telegram::messenger::draft draft)
{
    draft.markup = read_markup(input);
    const auto reply = read_reply_target(input);
    draft.reply_to = reply.message;
    draft.may_lack_reply = reply.may_be_gone;
    auto& chat = state.messenger.require_chat_access(
        caller, input.text("chat_id"), telegram::messenger::access::write);
    return telegram_json(state.messenger)
        .message_json(state.messenger.send_bot_message(caller, chat, std::move(draft)), caller);
}

const bot_methods& message_methods()
{
    static const bot_methods all{
        {"sendmessage", send_message},
        {"sendphoto", send_photo},
        {"senddocument", send_document},
        {"editmessagetext", edit_text},
        {"editmessagereplymarkup", edit_markup},
        {"deletemessage", delete_message},
        {"forwardmessage", forward_message},
        {"answercallbackquery", answer_callback},
        {"sendchataction", send_chat_action},
        {"getfile", get_file},
    };
    return all;
}

} // namespace coursegate::sandbox
