#include "coursegate/site/image_upload.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/async/wait_queue.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <boost/asio/execution_context.hpp>
#include <boost/asio/query.hpp>

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

namespace coursegate::site {
namespace {

constexpr std::chrono::seconds upload_turn_timeout{15};

// The uploads of one user.
struct upload_queue
{
    bool is_taken = false;
    async::wait_queue waiting;
};

async::wait_queue::grant begin_upload_turn(const std::shared_ptr<upload_queue>& queue)
{
    queue->is_taken = true;
    const auto pass_on = [queue](void*) {
        queue->is_taken = false;
        if (!queue->waiting.empty())
            queue->waiting.wake_first(begin_upload_turn(queue));
    };
    return {queue.get(), pass_on};
}

// Belongs to the event loop, so that the thread ends before the loop that it reports to.
struct upload_service final : boost::asio::execution_context::service
{
    static inline boost::asio::execution_context::id id;

    explicit upload_service(boost::asio::execution_context& loop) : service(loop) {}
    void shutdown() override { thread.reset(); }

    std::shared_ptr<upload_queue> queue_of(const base::uuid& user_id)
    {
        std::erase_if(queues, [](const auto& entry) { return entry.second.expired(); });
        auto queue = queues[user_id].lock();
        if (!queue)
            queues[user_id] = queue = std::make_shared<upload_queue>();
        return queue;
    }

    std::map<base::uuid, std::weak_ptr<upload_queue>> queues;
    std::unique_ptr<async::thread_pool> thread = std::make_unique<async::thread_pool>(
        async::thread_pool_settings{.name = "pictures", .threads = 1, .queue = 8, .low_priority = true});
};

template <class F>
async::task<std::invoke_result_t<F&>> run_in_upload_turn(base::uuid user_id, F work)
{
    const auto executor = co_await async::this_executor();
    auto& uploads = boost::asio::use_service<upload_service>(
        boost::asio::query(executor, boost::asio::execution::context));
    const auto queue = uploads.queue_of(user_id);
    auto turn = queue->is_taken ? nullptr : begin_upload_turn(queue);
    if (!turn)
        turn = co_await queue->waiting.wait(executor, std::chrono::steady_clock::now() + upload_turn_timeout);
    if (!turn)
        throw async::busy("too many images from one user");
    // Skip the work if its request is gone. Otherwise a user could queue more work by abandoning requests.
    const auto is_awaited = std::make_shared<bool>();
    auto unless_abandoned = [caller = std::weak_ptr(is_awaited), work = std::move(work)] {
        if (caller.expired())
            throw async::busy("the upload was abandoned");
        return work();
    };
    co_return co_await uploads.thread->run(std::move(unless_abandoned));
}

request_error image_refusal(const char* field, std::error_code reason, std::string_view file)
{
    using texts::msg;
    if (reason == images::errc::too_large)
        return validation_error(field,
            msg("The image has more than 50 megapixels, or a side of more than 65,500 pixels. Save a smaller copy."));
    if (reason == images::errc::needs_too_much_memory)
        return validation_error(field,
            msg("The image is too large for its format. Save it as a standard (not progressive) JPEG or as PNG, or reduce it to 3,000 pixels on the longer side."));
    if (reason == images::errc::broken)
        return validation_error(
            field, msg("The image file is damaged or incomplete. Save it again, or select another one."));
    if (reason == images::errc::unusual_jpeg)
        return validation_error(field,
            msg("This JPEG has an unusual encoding or too many progressive scans. Save it as a standard JPEG."));
    if (const std::string format(images::unsupported_format_of(file)); !format.empty())
        return validation_error(field,
            msg("{format} files are not supported. Save the image as JPEG or PNG."), {{"format", format}});
    return validation_error(field, msg("Select a JPEG, PNG or WebP image."));
}

// The longest string of a JSON text, without its quotes.
std::string_view longest_json_string(std::string_view json)
{
    auto out = json.substr(0, 0);
    const char* begin = nullptr;
    bool is_escaped = false;
    for (const char& c : json) {
        if (c == '"' && !is_escaped) {
            if (begin != nullptr && &c - begin > std::ssize(out))
                out = {begin, &c};
            begin = begin == nullptr ? &c + 1 : nullptr;
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    return out;
}

// Some encoders escape each "+" or "/". Other escapes keep their backslash, which is not Base64.
void unescape_base64(std::string& text)
{
    char* write_pos = text.data();
    for (const char *from = write_pos, *end = write_pos + text.size(); from < end; ++from) {
        char c = *from;
        if (c == '\\' && from[1] == '/')
            c = *++from;
        else if (c == '\\' && from[1] == 'u' && end - from >= 6) {
            const bool is_hex = std::from_chars(from + 2, from + 6, c, 16).ptr == from + 6;
            c = is_hex ? c : '\\';
            from += 5;
        }
        *write_pos++ = c;
    }
    text.resize(static_cast<std::size_t>(write_pos - text.data()));
}

// The large body limit is for the image alone: 32 MB of small JSON values would take a gigabyte. The parser would also
// copy the image four times, so it gets a placeholder for a large one.
image_body parse_image_body(std::string body, const char* field)
{
    constexpr std::ptrdiff_t max_commas = 20'000;
    constexpr std::size_t max_parsed_bytes = 1 << 20;
    constexpr auto too_much = "The body has too much data besides the image.";
    const bool is_large = body.size() > max_parsed_bytes;
    const auto image = is_large ? longest_json_string(body) : std::string_view(body).substr(0, 0);
    if (body.size() - image.size() > max_parsed_bytes)
        throw invalid({}, too_much);
    const auto begin = static_cast<std::size_t>(image.data() - body.data());
    const auto placeholder = is_large ? base::to_string(base::new_uuid()) : std::string();
    http::request rest;
    rest.body = body.substr(0, begin) + placeholder + body.substr(begin + image.size());
    if (std::ranges::count(rest.body, ',') > max_commas)
        throw invalid({}, too_much);
    image_body out{body_reader(rest)};
    const auto encoded = out.fields.nullable_text(field);
    auto base64 = encoded && *encoded ? **encoded : std::string();
    if (is_large) {
        if (base64 != placeholder)
            throw invalid({}, too_much);
        base64 = std::move(body.erase(begin + image.size()).erase(0, begin));
        unescape_base64(base64);
    }
    auto file = base::from_base64(base64);
    if (!file.has_value())
        throw invalid(field, "Must be a Base64-encoded JPEG, PNG or WebP image.");
    if (encoded)
        out.file = std::move(*file);
    return out;
}

} // namespace

async::task<std::string> reencode_image(base::uuid user_id, image_field field, std::string file)
{
    if (file.size() > max_image_file_bytes)
        throw validation_error(field.name, texts::msg("The image is larger than 25 MB."));
    auto work = [field, file = std::move(file)] {
        const auto image = images::decode(file, field.limits);
        if (!image.has_value())
            throw image_refusal(field.name, image.error().code, file);
        return field.encode(*image, field.limits);
    };
    co_return co_await run_in_upload_turn(user_id, std::move(work));
}

async::task<image_body> read_image_body(base::uuid user_id, const http::request& request, const char* field)
{
    constexpr std::size_t max_inline_bytes = 64 << 10; // a request without an image waits for nobody
    if (request.body.size() <= max_inline_bytes)
        co_return parse_image_body(request.body, field);
    const auto copy = std::make_shared<std::string>(request.body); // the work may outlive the request
    auto work = [copy, field] { return parse_image_body(std::move(*copy), field); };
    co_return co_await run_in_upload_turn(user_id, std::move(work));
}

} // namespace coursegate::site
