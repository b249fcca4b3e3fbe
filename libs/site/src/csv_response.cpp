#include "coursegate/site/csv_response.hpp"

namespace coursegate::site {
namespace {

http::response download_response(const std::string& file)
{
    http::response out;
    out.headers.set("Content-Type", "text/csv; charset=utf-8");
    out.headers.set("Content-Disposition", "attachment; filename=\"" + file + "\"");
    return out;
}

} // namespace

http::response csv_response(const std::string& file, std::string content)
{
    auto out = download_response(file);
    out.body = csv_writer::byte_order_mark() + std::move(content);
    return out;
}

http::response csv_stream(
    const std::string& file, std::string head, std::function<async::task<csv_chunk>()> next_chunk)
{
    auto out = download_response(file);
    out.stream = [head = std::move(head), next_chunk = std::move(next_chunk)](
                     http::stream_writer& writer) -> async::task<void> {
        const auto bytes = csv_writer::byte_order_mark() + head;
        bool is_connected = co_await writer.write(bytes);
        for (bool is_last = false; is_connected && !is_last;) {
            const auto chunk = co_await next_chunk();
            is_connected = co_await writer.write(chunk.rows);
            is_last = chunk.is_last;
        }
    };
    return out;
}

} // namespace coursegate::site
