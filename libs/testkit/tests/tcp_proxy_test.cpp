#include "coursegate/testkit/tcp_proxy.hpp"

#include "coursegate/testkit/run.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <catch2/catch.hpp>

#include <thread>

using namespace coursegate;
using namespace std::chrono_literals;
namespace asio = boost::asio;
using tcp = asio::ip::tcp;

namespace {

// Echoes every byte, with one thread per connection.
struct echo_server
{
    echo_server()
        : acceptor(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0)), thread([this] { accept(); })
    {}
    ~echo_server()
    {
        stopping = true;
        boost::system::error_code ignored;
        tcp::socket last(loop);
        last.connect(acceptor.local_endpoint(), ignored); // wakes accept()
        last.close(ignored);
        thread.join();
        for (auto& c : connections)
            c.join();
    }

    void accept()
    {
        while (!stopping) {
            tcp::socket s = acceptor.accept();
            connections.emplace_back([peer = std::move(s)]() mutable {
                char c;
                boost::system::error_code error;
                while (asio::read(peer, asio::buffer(&c, 1), error) == 1)
                    asio::write(peer, asio::buffer(&c, 1), error);
            });
        }
    }

    int port() const { return acceptor.local_endpoint().port(); }

    asio::io_context loop;
    tcp::acceptor acceptor;
    std::atomic<bool> stopping{false};
    std::vector<std::thread> connections;
    std::thread thread;
};

struct client
{
    explicit client(int port) : socket(loop)
    {
        socket.connect(tcp::endpoint(asio::ip::address_v4::loopback(), static_cast<unsigned short>(port)));
    }

    void send(const std::string& text)
    {
        boost::system::error_code ignored;
        asio::write(socket, asio::buffer(text), ignored);
    }

    std::string receive(std::size_t size)
    {
        std::string out(size, '\0');
        out.resize(asio::read(socket, asio::buffer(out), last_error));
        return out;
    }

    asio::io_context loop;
    tcp::socket socket;
    boost::system::error_code last_error;
};

} // namespace

TEST_CASE("bytes pass in both directions and are counted")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    client client(proxy.port());
    client.send("hello");
    CHECK(client.receive(5) == "hello");
    CHECK(proxy.open_connections() == 1);
    CHECK(proxy.accepted_connections() == 1);
    CHECK(proxy.bytes_sent() == 5);
    CHECK(proxy.bytes_received() == 5);
}

TEST_CASE("a cut resets what is open and lets new connections in")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    client connection(proxy.port());
    connection.send("a");
    CHECK(connection.receive(1) == "a");
    proxy.reset_connections();
    connection.receive(1);
    CHECK(connection.last_error == asio::error::connection_reset);
    CHECK(testkit::eventually(20s, [&] { return proxy.open_connections() == 0; }));

    client again(proxy.port());
    again.send("b");
    CHECK(again.receive(1) == "b");
}

TEST_CASE("refused connections end at once")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    proxy.set_refusing(true);
    client connection(proxy.port());
    connection.receive(1);
    CHECK(connection.last_error);
    proxy.set_refusing(false);
    client again(proxy.port());
    again.send("b");
    CHECK(again.receive(1) == "b");
}

TEST_CASE("paused bytes wait and then arrive")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    client client(proxy.port());
    client.send("a");
    CHECK(client.receive(1) == "a");
    proxy.pause();
    client.send("b");
    CHECK_FALSE(testkit::eventually(100ms, [&] { return client.socket.available() > 0; }));
    proxy.resume();
    CHECK(client.receive(1) == "b");
}

TEST_CASE("a delay holds each direction")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    proxy.set_delay(40ms);
    client client(proxy.port());
    const auto began = std::chrono::steady_clock::now();
    client.send("a");
    CHECK(client.receive(1) == "a");
    CHECK(std::chrono::steady_clock::now() - began >= 80ms);
}

TEST_CASE("after a half-close the client sees EOF and the server still receives")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    client client(proxy.port());
    client.send("a");
    CHECK(client.receive(1) == "a");
    proxy.half_close();
    client.receive(1);
    CHECK(client.last_error == asio::error::eof);
    client.send("b");
    CHECK(testkit::eventually(20s, [&] { return proxy.bytes_sent() == 2; }));
}

TEST_CASE("a connection can be cut after a number of bytes either way")
{
    echo_server server;
    testkit::tcp_proxy proxy("127.0.0.1", server.port());
    {
        client client(proxy.port());
        proxy.cut_after_received(3);
        client.send("abcdef");
        CHECK(client.receive(6) == "abc");
        CHECK(client.last_error);
    }
    client client(proxy.port());
    proxy.cut_after_sent(2);
    client.send("abcdef");
    CHECK(client.receive(6).size() <= 2);
    CHECK(client.last_error);
}

TEST_CASE("a URL is rewritten to the proxy, whatever else it contains")
{
    testkit::tcp_proxy proxy("postgresql://user:p%40ss@db.example:5433/name?x=a/b");
    const auto here = "127.0.0.1:" + std::to_string(proxy.port());
    CHECK(proxy.url("postgresql://user:p%40ss@db.example:5433/name?x=a/b") ==
          "postgresql://user:p%40ss@" + here + "/name?x=a/b");
    CHECK(proxy.url("amqp://u:p@host") == "amqp://u:p@" + here);
    CHECK(proxy.url("http://host/path") == "http://" + here + "/path");
    CHECK_THROWS(proxy.url("nonsense"));
}
