#include "gather_write.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace coursegate::http {

async::task<boost::system::error_code> write_all(
    boost::asio::ip::tcp::socket& socket, write_buffers buffers, std::size_t& written)
{
    namespace asio = boost::asio;
    boost::system::error_code ec;
    while (asio::buffer_size(buffers) > 0) {
        auto count = socket.write_some(buffers, ec);
        if (ec == asio::error::would_block || ec == asio::error::try_again) {
            ec = {};
            count = co_await socket.async_write_some(buffers, asio::redirect_error(asio::use_awaitable, ec));
        }
        written += count;
        if (ec)
            break;
        consume_bytes(buffers, count);
    }
    co_return ec;
}

} // namespace coursegate::http
