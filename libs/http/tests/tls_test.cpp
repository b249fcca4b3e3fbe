// TLS as the client checks it, against a server with certificates made here. The only test that knows
// OpenSSL.
#include "coursegate/http/client.hpp"
#include "coursegate/testkit/raw_socket.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/ssl.hpp>

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <catch2/catch.hpp>

#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>

#include <unistd.h>

using namespace coursegate;
using namespace coursegate::http;
using namespace std::chrono_literals;
namespace asio = boost::asio;
namespace ssl = boost::asio::ssl;
namespace wire = testkit::wire;
using wire::tcp;

namespace {

template <auto Free>
struct deleter
{
    template <class T>
    void operator()(T* pointer) const
    {
        Free(pointer);
    }
};
using key = std::unique_ptr<EVP_PKEY, deleter<EVP_PKEY_free>>;
using certificate = std::unique_ptr<X509, deleter<X509_free>>;

struct signed_key
{
    key secret;
    certificate cert;
};

// `names`: subjectAltName, as in "DNS:localhost,IP:127.0.0.1"; a certificate authority when empty.
signed_key make_certificate(
    const std::string& common_name, const std::string& names, const signed_key* issuer, long days = 1)
{
    static long serial = 1;
    signed_key out{key(EVP_EC_gen("P-256")), certificate(X509_new())};
    auto* certificate = out.cert.get();
    X509_set_version(certificate, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(certificate), ++serial);
    X509_gmtime_adj(X509_getm_notBefore(certificate), -3600 * 24 * 10);
    X509_gmtime_adj(X509_getm_notAfter(certificate), days * 3600 * 24);
    auto* subject = X509_get_subject_name(certificate);
    X509_NAME_add_entry_by_txt(
        subject, "CN", MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(common_name.c_str()), -1, -1, 0);
    X509_set_pubkey(certificate, out.secret.get());
    auto* signer = issuer ? issuer->cert.get() : certificate;
    X509_set_issuer_name(certificate, X509_get_subject_name(signer));
    const auto extend = [&](int extension_id, const std::string& value) {
        X509V3_CTX context;
        X509V3_set_ctx(&context, signer, certificate, nullptr, nullptr, 0);
        auto* extension = X509V3_EXT_conf_nid(nullptr, &context, extension_id, value.c_str());
        X509_add_ext(certificate, extension, -1);
        X509_EXTENSION_free(extension);
    };
    if (names.empty()) {
        extend(NID_basic_constraints, "critical,CA:TRUE");
        extend(NID_key_usage, "critical,keyCertSign");
    }
    else
        extend(NID_subject_alt_name, names);
    X509_sign(certificate, (issuer ? issuer->secret : out.secret).get(), EVP_sha256());
    return out;
}

class tls_server
{
public:
    tls_server(asio::io_context& loop, const signed_key& identity, bool old_protocol = false,
        bool sends_close_notify = true)
        : state_(std::make_shared<state>(loop, sends_close_notify))
    {
        auto* native = state_->context.native_handle();
        SSL_CTX_use_certificate(native, identity.cert.get());
        SSL_CTX_use_PrivateKey(native, identity.secret.get());
        if (old_protocol) {
            SSL_CTX_set_security_level(native, 0);
            SSL_CTX_set_min_proto_version(native, TLS1_VERSION);
            SSL_CTX_set_max_proto_version(native, TLS1_1_VERSION);
        }
        asio::co_spawn(loop, accept(state_), asio::detached);
    }
    ~tls_server()
    {
        boost::system::error_code ignored;
        state_->acceptor.close(ignored);
    }

    std::string url(const std::string& host, const std::string& target = "/") const
    {
        return "https://" + host + ":" + std::to_string(state_->acceptor.local_endpoint().port()) + target;
    }
    int handshakes() const { return state_->handshakes; }
    int requests() const { return state_->requests; }
    std::string sni_name() const { return state_->sni_name; }

private:
    struct state
    {
        state(asio::io_context& loop, bool goodbye)
            : acceptor(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0)),
              context(ssl::context::tls_server), sends_close_notify(goodbye)
        {}
        tcp::acceptor acceptor;
        ssl::context context;
        bool sends_close_notify;
        int handshakes = 0;
        int requests = 0;
        std::string sni_name;
    };

    static async::task<void> accept(std::shared_ptr<state> shared)
    {
        for (;;) {
            boost::system::error_code ec;
            auto socket =
                co_await shared->acceptor.async_accept(asio::redirect_error(asio::use_awaitable, ec));
            if (ec)
                co_return;
            asio::co_spawn(shared->acceptor.get_executor(), serve(shared, std::move(socket)), asio::detached);
        }
    }

    static async::task<void> serve(std::shared_ptr<state> shared, tcp::socket socket)
    {
        ssl::stream<tcp::socket> stream(std::move(socket), shared->context);
        boost::system::error_code ec;
        co_await stream.async_handshake(
            ssl::stream_base::server, asio::redirect_error(asio::use_awaitable, ec));
        if (ec)
            co_return;
        ++shared->handshakes;
        if (const char* name = SSL_get_servername(stream.native_handle(), TLSEXT_NAMETYPE_host_name))
            shared->sni_name = name;
        for (;;) {
            std::string request;
            co_await asio::async_read_until(stream, asio::dynamic_buffer(request), "\r\n\r\n",
                asio::redirect_error(asio::use_awaitable, ec));
            if (ec)
                co_return;
            ++shared->requests;
            const bool until_end = request.contains("/until-end");
            const std::string body(100'000, 's');
            const std::string text = until_end ? "HTTP/1.1 200 OK\r\n\r\n" + body
                                               : "HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n" + body;
            co_await asio::async_write(
                stream, asio::buffer(text), asio::redirect_error(asio::use_awaitable, ec));
            if (ec)
                co_return;
            if (until_end) {
                if (shared->sends_close_notify)
                    co_await stream.async_shutdown(asio::redirect_error(asio::use_awaitable, ec));
                co_return;
            }
        }
    }

    std::shared_ptr<state> state_;
};

struct tls_fixture
{
    tls_fixture()
    {
        folder = std::filesystem::temp_directory_path() / ("coursegate-tls-" + std::to_string(::getpid()));
        std::filesystem::create_directories(folder);
        save_certificate(authority, folder / "ca.pem");
        save_certificate(untrusted, folder / "stranger.pem");
        trusting.ca_file = folder / "ca.pem";
    }
    ~tls_fixture() { std::filesystem::remove_all(folder); }

    static void save_certificate(const signed_key& key, const std::filesystem::path& path)
    {
        auto* file = std::fopen(path.c_str(), "w");
        PEM_write_X509(file, key.cert.get());
        std::fclose(file);
    }

    base::result<client_response> get(client& web, const std::string& url)
    {
        client_request request;
        request.url = url;
        return testkit::run(loop, [&]() -> async::task<base::result<client_response>> {
            auto out = co_await web.send(request);
            co_return out;
        });
    }
    base::result<client_response> get(const std::string& url, const client_settings& settings)
    {
        client web(loop.get_executor(), settings);
        return get(web, url);
    }

    asio::io_context loop{1};
    signed_key authority = make_certificate("Coursegate test CA", "", nullptr);
    signed_key untrusted = make_certificate("Another CA", "", nullptr);
    signed_key good = make_certificate("server", "DNS:localhost,IP:127.0.0.1", &authority);
    std::filesystem::path folder;
    client_settings trusting;
};

void check_refused(const base::result<client_response>& result, const tls_server& server)
{
    REQUIRE_FALSE(result.has_value());
    CHECK(result.error().code == errc::not_sent);
    CHECK(is_definitely_unsent(result.error()));
    CHECK(result.error().detail.contains("TLS"));
    CHECK(server.requests() == 0);
}

} // namespace

TEST_CASE_METHOD(tls_fixture,
    "a server whose certificate is signed by the CA and for its name is trusted, and the connection kept")
{
    tls_server server(loop, good);
    client web(loop.get_executor(), trusting);
    for (int i = 0; i < 3; ++i) {
        const auto a = get(web, server.url("localhost"));
        REQUIRE(a.has_value());
        CHECK(a->body == std::string(100'000, 's'));
    }
    CHECK(server.handshakes() == 1);
    CHECK(server.requests() == 3);
    CHECK(server.sni_name() == "localhost");
    CHECK(get(server.url("127.0.0.1"), trusting).has_value());
}

TEST_CASE_METHOD(tls_fixture, "a server signed by an unknown CA is rejected before anything is sent")
{
    tls_server server(loop, make_certificate("server", "DNS:localhost", &untrusted));
    check_refused(get(server.url("localhost"), trusting), server);
    tls_server known(loop, good);
    check_refused(get(known.url("localhost"), client_settings{}), known); // the system's CAs don't know ours

    client_settings unverified;
    unverified.verify_tls = false;
    CHECK(get(server.url("localhost"), unverified).has_value());
}

TEST_CASE_METHOD(tls_fixture, "a certificate for another name, or one that has expired, is rejected")
{
    tls_server other(loop, make_certificate("localhost", "DNS:example.org", &authority));
    check_refused(get(other.url("localhost"), trusting), other);
    tls_server address(loop, make_certificate("server", "DNS:localhost", &authority));
    check_refused(get(address.url("127.0.0.1"), trusting), address);
    tls_server expired(loop, make_certificate("server", "DNS:localhost", &authority, /*days=*/-1));
    const auto a = get(expired.url("localhost"), trusting);
    check_refused(a, expired);
    CHECK(a.error().detail.contains("expired"));
}

TEST_CASE_METHOD(tls_fixture, "TLS older than 1.2 is rejected")
{
    tls_server server(loop, good, /*old_protocol=*/true);
    check_refused(get(server.url("localhost"), trusting), server);
}

TEST_CASE_METHOD(tls_fixture, "what isn't TLS, and a CA file that isn't there, are not_sent")
{
    wire::scripted_server plain(loop, [](wire::peer& connection, int) -> async::task<void> {
        co_await connection.send("HTTP/1.1 400 Bad Request\r\n\r\n");
        const auto rest = co_await connection.read_all();
    });
    const auto a = get("https://localhost:" + std::to_string(plain.port()) + "/", trusting);
    REQUIRE_FALSE(a.has_value());
    CHECK(a.error().code == errc::not_sent);

    auto lost = trusting;
    lost.ca_file = folder / "nothing.pem";
    const auto result = get("https://localhost:" + std::to_string(plain.port()) + "/", lost);
    REQUIRE_FALSE(result.has_value());
    CHECK(result.error().code == errc::not_sent);
    CHECK(result.error().detail.contains("CA file"));
}

TEST_CASE_METHOD(tls_fixture, "a handshake that never ends is not_sent after connect_timeout")
{
    wire::scripted_server silent(loop, [](wire::peer& connection, int) -> async::task<void> {
        const auto rest = co_await connection.read_all();
    });
    auto s = trusting;
    s.connect_timeout = 100ms;
    const auto a = get("https://localhost:" + std::to_string(silent.port()) + "/", s);
    REQUIRE_FALSE(a.has_value());
    CHECK(a.error().code == errc::not_sent);
}

TEST_CASE_METHOD(tls_fixture, "a body that ends with the connection is whole only if TLS says so")
{
    tls_server polite(loop, good);
    const auto a = get(polite.url("localhost", "/until-end"), trusting);
    REQUIRE(a.has_value());
    CHECK(a->body.size() == 100'000);

    tls_server rude(loop, good, /*old_protocol=*/false, /*sends_close_notify=*/false);
    const auto b = get(rude.url("localhost", "/until-end"), trusting);
    REQUIRE_FALSE(b.has_value());
    CHECK(b.error().code == errc::unknown_outcome);
}
