#include "connection.hpp"

#include "field_conversion.hpp"
#include "librabbitmq.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>

namespace coursegate::amqp {

namespace {

constexpr amqp_channel_t channel = 1;
constexpr amqp_channel_t inspection_channel = 2;
constexpr int frame_max = 131'072;
constexpr auto system_certificates = "/etc/ssl/certs/ca-certificates.crt";

timeval as_timeval(std::chrono::milliseconds duration)
{
    timeval tv{};
    tv.tv_sec = static_cast<time_t>(duration.count() / 1000);
    tv.tv_usec = static_cast<suseconds_t>(duration.count() % 1000 * 1000);
    return tv;
}

// Why this thread's last TLS handshake rejected the peer's certificate.
thread_local int last_verify_error = X509_V_OK;

int remember_verify_error(int ok, X509_STORE_CTX* store)
{
    if (ok == 0)
        last_verify_error = X509_STORE_CTX_get_error(store);
    return ok;
}

bool is_ip_address(const std::string& host)
{
    in6_addr any{};
    return inet_pton(AF_INET, host.c_str(), &any) == 1 || inet_pton(AF_INET6, host.c_str(), &any) == 1;
}

void set_socket_option(int fd, int level, int name, int value)
{
    // Best effort: if the call fails, the heartbeat still detects a dead peer, only later.
    ::setsockopt(fd, level, name, &value, sizeof value);
}

} // namespace

connection::connection(const broker_address& address, const settings& options, const std::string& role)
    : user_(address.user), where_(fmt::format("{}:{}", address.host, address.port))
{
    state_ = amqp_new_connection();
    if (state_ == nullptr)
        throw std::bad_alloc();
    try {
        open_socket(address, options);
        log_in(address, options, role);
    }
    catch (...) {
        amqp_destroy_connection(state_);
        throw;
    }
}

connection::~connection()
{
    if (state_ != nullptr)
        amqp_destroy_connection(state_);
}

void connection::close() noexcept
{
    const timeval timeout = as_timeval(std::chrono::seconds(1));
    amqp_set_rpc_timeout(state_, &timeout);
    amqp_connection_close(state_, AMQP_REPLY_SUCCESS);
}

int connection::fd() const
{
    return amqp_get_sockfd(state_);
}

void connection::open_socket(const broker_address& address, const settings& options)
{
    const timeval timeout = as_timeval(options.connect_timeout);
    amqp_socket_t* socket = nullptr;
    if (address.tls) {
        socket = amqp_ssl_socket_new(state_);
        if (socket == nullptr)
            throw connection_lost("RabbitMQ: TLS is not available");
        const std::string& ca_file = options.ca_file.empty() ? system_certificates : options.ca_file;
        if (amqp_ssl_socket_set_cacert(socket, ca_file.c_str()) != AMQP_STATUS_OK)
            throw connection_lost(fmt::format("RabbitMQ: could not load certificates from {}", ca_file));
        amqp_ssl_socket_set_ssl_versions(socket, AMQP_TLSv1_2, AMQP_TLSvLATEST);
        // OpenSSL checks the host name during the handshake, instead of librabbitmq after it: 0.11 does not
        // support IP addresses in certificates, and the library's own check was fixed only in 0.14.
        amqp_ssl_socket_set_verify_peer(socket, 1);
        amqp_ssl_socket_set_verify_hostname(socket, 0);
        auto* const context = static_cast<SSL_CTX*>(amqp_ssl_socket_get_context(socket));
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, remember_verify_error);
        X509_VERIFY_PARAM* const checks = SSL_CTX_get0_param(context);
        X509_VERIFY_PARAM_set_hostflags(checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
        const int named =
            is_ip_address(address.host)
                ? X509_VERIFY_PARAM_set1_ip_asc(checks, address.host.c_str())
                : X509_VERIFY_PARAM_set1_host(checks, address.host.c_str(), address.host.size());
        if (named != 1)
            throw connection_lost(fmt::format("RabbitMQ: invalid host name {}", address.host));
        last_verify_error = X509_V_OK;
    }
    else {
        socket = amqp_tcp_socket_new(state_);
        if (socket == nullptr)
            throw std::bad_alloc();
    }

    const int status = amqp_socket_open_noblock(socket, address.host.c_str(), address.port, &timeout);
    if (status != AMQP_STATUS_OK) {
        if (address.tls && last_verify_error != X509_V_OK)
            throw connection_lost(fmt::format("RabbitMQ at {}: its certificate is not trusted: {}", where_,
                X509_verify_cert_error_string(last_verify_error)));
        throw connection_lost(
            fmt::format("RabbitMQ at {} is unreachable: {}", where_, amqp_error_string2(status)));
    }

    const int socket_fd = fd();
    const int seconds = static_cast<int>(std::max<std::int64_t>(options.heartbeat.count(), 1));
    set_socket_option(socket_fd, IPPROTO_TCP, TCP_NODELAY, 1);
    set_socket_option(socket_fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_socket_option(socket_fd, IPPROTO_TCP, TCP_KEEPIDLE, seconds);
    set_socket_option(socket_fd, IPPROTO_TCP, TCP_KEEPINTVL, seconds);
    set_socket_option(socket_fd, IPPROTO_TCP, TCP_KEEPCNT, 2);
    // When the socket buffer is full, a publish blocks inside the library with no timeout. TCP_USER_TIMEOUT
    // ends that wait when the peer has accepted no data for this long.
    const auto taken_within =
        std::max<std::chrono::milliseconds>(options.confirm_deadline, options.heartbeat);
    set_socket_option(socket_fd, IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(taken_within.count()));
}

void connection::log_in(const broker_address& address, const settings& options, const std::string& role)
{
    const timeval timeout = as_timeval(options.connect_timeout);
    amqp_set_handshake_timeout(state_, &timeout);
    amqp_set_rpc_timeout(state_, &timeout);

    // Without these capabilities the broker sends no notifications: a consumer whose queue was deleted would
    // wait forever, and a publisher under an alarm would not know why no confirm comes.
    std::vector<amqp_table_entry_t> capabilities{flag_entry("consumer_cancel_notify"),
        flag_entry("connection.blocked"), flag_entry("publisher_confirms"),
        flag_entry("authentication_failure_close")};
    const std::string name = options.connection_name.empty() ? role : options.connection_name + " " + role;
    std::vector<amqp_table_entry_t> about{table_entry("product", std::string_view("coursegate")),
        table_entry("connection_name", std::string_view(name)),
        table_entry("capabilities", make_table(capabilities))};
    const amqp_table_t client = make_table(about);
    const auto heartbeat = static_cast<int>(std::clamp<std::int64_t>(options.heartbeat.count(), 1, 600));
    check_reply(amqp_login_with_properties(state_, address.vhost.c_str(), 0, frame_max, heartbeat, &client,
                    AMQP_SASL_METHOD_PLAIN, address.user.c_str(), address.password.expose().c_str()),
        "log in");
    heartbeat_ = std::chrono::seconds(amqp_get_heartbeat(state_));

    amqp_channel_open(state_, channel);
    check_reply(amqp_get_rpc_reply(state_), "open a channel");
}

void connection::check_status(int status, const char* operation) const
{
    if (status == AMQP_STATUS_OK)
        return;
    throw connection_lost(
        fmt::format("RabbitMQ at {}: {}: {}", where_, operation, amqp_error_string2(status)));
}

template <class Reply>
void connection::check_reply(const Reply& reply, const char* operation)
{
    switch (reply.reply_type) {
    case AMQP_RESPONSE_NORMAL:
        return;
    case AMQP_RESPONSE_SERVER_EXCEPTION:
        throw_broker_close(reply.reply.decoded, reply.reply.id, operation);
    case AMQP_RESPONSE_LIBRARY_EXCEPTION:
        check_status(reply.library_error, operation);
        [[fallthrough]];
    case AMQP_RESPONSE_NONE:
        throw connection_lost(fmt::format("RabbitMQ at {}: {}: connection closed", where_, operation));
    }
}

// The broker has closed the channel or the connection. Acknowledges the close, as the protocol requires.
void connection::throw_broker_close(const void* method, unsigned id, const char* operation)
{
    if (id == AMQP_CHANNEL_CLOSE_METHOD) {
        const auto* const m = static_cast<const amqp_channel_close_t*>(method);
        const auto sentence =
            fmt::format("RabbitMQ refused to {}: {}", operation, from_amqp_bytes(m->reply_text));
        const int code = m->reply_code;
        amqp_channel_close_ok_t ok{};
        amqp_send_method(state_, channel, AMQP_CHANNEL_CLOSE_OK_METHOD, &ok);
        throw refused_by_broker(code, sentence);
    }
    if (id == AMQP_CONNECTION_CLOSE_METHOD) {
        const auto* const m = static_cast<const amqp_connection_close_t*>(method);
        const auto sentence =
            fmt::format("RabbitMQ at {} closed the connection: {}", where_, from_amqp_bytes(m->reply_text));
        amqp_connection_close_ok_t ok{};
        amqp_send_method(state_, 0, AMQP_CONNECTION_CLOSE_OK_METHOD, &ok);
        throw connection_lost(sentence);
    }
    throw connection_lost(
        fmt::format("RabbitMQ at {}: {}: unexpected method {:#010x}", where_, operation, id));
}

void connection::read_pending_frames(broker_listener& listener)
{
    const timeval at_once{};
    for (;;) {
        // handle_frame() copies each frame, so the library's buffers are no longer needed.
        amqp_maybe_release_buffers(state_);
        amqp_frame_t frame;
        const int status = amqp_simple_wait_frame_noblock(state_, &frame, &at_once);
        if (status == AMQP_STATUS_TIMEOUT)
            return;
        check_status(status, "read");
        handle_frame(frame, listener);
    }
}

void connection::handle_frame(const amqp_frame_t& frame, broker_listener& listener)
{
    if (frame.frame_type == AMQP_FRAME_HEADER && partial_ != content::none) {
        partial_message_.props =
            read_properties(*static_cast<const amqp_basic_properties_t*>(frame.payload.properties.decoded));
        partial_missing_ = frame.payload.properties.body_size;
        partial_message_.body.reserve(std::min<std::uint64_t>(partial_missing_, 1U << 20));
        if (partial_missing_ == 0)
            dispatch_complete_message(listener);
        return;
    }
    if (frame.frame_type == AMQP_FRAME_BODY && partial_ != content::none) {
        const auto& part = frame.payload.body_fragment;
        partial_message_.body.append(static_cast<const char*>(part.bytes), part.len);
        partial_missing_ -= std::min<std::uint64_t>(partial_missing_, part.len);
        if (partial_missing_ == 0)
            dispatch_complete_message(listener);
        return;
    }
    if (frame.frame_type != AMQP_FRAME_METHOD)
        return; // a heartbeat

    const auto& method = frame.payload.method;
    switch (method.id) {
    case AMQP_BASIC_DELIVER_METHOD: {
        const auto& delivered = *static_cast<const amqp_basic_deliver_t*>(method.decoded);
        partial_ = content::delivery;
        partial_message_ = message{};
        partial_message_.consumer_tag = from_amqp_bytes(delivered.consumer_tag);
        partial_message_.exchange = from_amqp_bytes(delivered.exchange);
        partial_message_.routing_key = from_amqp_bytes(delivered.routing_key);
        partial_message_.tag = delivered.delivery_tag;
        partial_message_.redelivered = delivered.redelivered != 0;
        return;
    }
    case AMQP_BASIC_RETURN_METHOD: {
        const auto& returned = *static_cast<const amqp_basic_return_t*>(method.decoded);
        partial_ = content::returned;
        partial_message_ = message{};
        partial_message_.exchange = from_amqp_bytes(returned.exchange);
        partial_message_.routing_key = from_amqp_bytes(returned.routing_key);
        return;
    }
    case AMQP_BASIC_ACK_METHOD: {
        const auto& m = *static_cast<const amqp_basic_ack_t*>(method.decoded);
        listener.on_confirm(m.delivery_tag, m.multiple != 0, true);
        return;
    }
    case AMQP_BASIC_NACK_METHOD: {
        const auto& m = *static_cast<const amqp_basic_nack_t*>(method.decoded);
        listener.on_confirm(m.delivery_tag, m.multiple != 0, false);
        return;
    }
    case AMQP_BASIC_CANCEL_METHOD:
        listener.on_cancel(
            from_amqp_bytes(static_cast<const amqp_basic_cancel_t*>(method.decoded)->consumer_tag));
        return;
    case AMQP_CONNECTION_BLOCKED_METHOD:
        listener.on_blocked(
            true, from_amqp_bytes(static_cast<const amqp_connection_blocked_t*>(method.decoded)->reason));
        return;
    case AMQP_CONNECTION_UNBLOCKED_METHOD:
        listener.on_blocked(false, {});
        return;
    case AMQP_CHANNEL_CLOSE_METHOD:
    case AMQP_CONNECTION_CLOSE_METHOD:
        throw_broker_close(method.decoded, method.id, "continue");
    default:
        return; // the broker sends no other method unasked
    }
}

void connection::dispatch_complete_message(broker_listener& listener)
{
    const auto kind = std::exchange(partial_, content::none);
    auto complete_message = std::move(partial_message_);
    partial_message_ = message{};
    switch (kind) {
    case content::delivery:
        return listener.on_delivery(std::move(complete_message));
    case content::returned:
        return listener.on_return(std::move(complete_message));
    case content::none:
        return;
    }
}

bool connection::writable() const
{
    pollfd p{fd(), POLLOUT, 0};
    return ::poll(&p, 1, 0) == 1;
}

void connection::cork(bool enabled)
{
    set_socket_option(fd(), IPPROTO_TCP, TCP_CORK, enabled ? 1 : 0);
}

void connection::publish(const std::string& exchange, const std::string& routing_key,
    const properties& metadata, std::string_view body)
{
    amqp_basic_properties_t out{};
    out._flags = AMQP_BASIC_DELIVERY_MODE_FLAG;
    out.delivery_mode = AMQP_DELIVERY_PERSISTENT;
    const auto set = [&](const std::string& value, amqp_flags_t flag_bit, amqp_bytes_t& member) {
        if (value.empty())
            return;
        out._flags |= flag_bit;
        member = to_amqp_bytes(value);
    };
    set(metadata.content_type, AMQP_BASIC_CONTENT_TYPE_FLAG, out.content_type);
    set(metadata.message_id, AMQP_BASIC_MESSAGE_ID_FLAG, out.message_id);
    set(metadata.type, AMQP_BASIC_TYPE_FLAG, out.type);
    set(metadata.correlation_id, AMQP_BASIC_CORRELATION_ID_FLAG, out.correlation_id);
    set(metadata.user_id, AMQP_BASIC_USER_ID_FLAG, out.user_id);
    if (metadata.timestamp != 0) {
        out._flags |= AMQP_BASIC_TIMESTAMP_FLAG;
        out.timestamp = static_cast<std::uint64_t>(metadata.timestamp);
    }
    std::vector<amqp_table_entry_t> headers;
    if (!metadata.headers.empty()) {
        headers.reserve(metadata.headers.size());
        for (const auto& [key, value] : metadata.headers)
            headers.push_back(table_entry(key, std::string_view(value)));
        out._flags |= AMQP_BASIC_HEADERS_FLAG;
        out.headers = make_table(headers);
    }
    check_status(amqp_basic_publish(state_, channel, to_amqp_bytes(exchange), to_amqp_bytes(routing_key), 1,
                     0, &out, to_amqp_bytes(body)),
        "publish");
}

void connection::ack(std::uint64_t tag, bool multiple)
{
    check_status(amqp_basic_ack(state_, channel, tag, multiple ? 1 : 0), "ack");
}

void connection::requeue(std::uint64_t tag, bool multiple)
{
    check_status(amqp_basic_nack(state_, channel, tag, multiple ? 1 : 0, 1), "requeue a message");
}

void connection::reopen_channel()
{
    amqp_channel_open(state_, channel);
    check_reply(amqp_get_rpc_reply(state_), "open a channel");
}

void connection::confirm_select()
{
    amqp_confirm_select(state_, channel);
    check_reply(amqp_get_rpc_reply(state_), "confirm");
}

void connection::set_prefetch(int count)
{
    amqp_basic_qos(state_, channel, 0, static_cast<std::uint16_t>(std::clamp(count, 1, 65'535)), 0);
    check_reply(amqp_get_rpc_reply(state_), "set the prefetch");
}

void connection::consume(const std::string& queue, const std::string& consumer_tag)
{
    amqp_basic_consume(
        state_, channel, to_amqp_bytes(queue), to_amqp_bytes(consumer_tag), 0, 0, 0, amqp_empty_table);
    check_reply(amqp_get_rpc_reply(state_), "consume");
}

void connection::cancel(const std::string& consumer_tag)
{
    amqp_basic_cancel(state_, channel, to_amqp_bytes(consumer_tag));
    check_reply(amqp_get_rpc_reply(state_), "cancel a consumer");
}

void connection::declare_queue(const std::string& name, const arguments& extra_arguments)
{
    auto entries = entries_of(extra_arguments);
    amqp_queue_declare(state_, channel, to_amqp_bytes(name), 0, 1, 0, 0, make_table(entries));
    check_reply(amqp_get_rpc_reply(state_), "declare a queue");
}

void connection::declare_exclusive_queue(const std::string& name)
{
    const arguments classic{{"x-queue-type", "classic"}}; // the virtual host may have another default
    auto entries = entries_of(classic);
    amqp_queue_declare(state_, channel, to_amqp_bytes(name), 0, 0, 1, 0, make_table(entries));
    check_reply(amqp_get_rpc_reply(state_), "declare a queue");
}

void connection::declare_exchange(
    const std::string& name, const std::string& type, const arguments& extra_arguments)
{
    auto entries = entries_of(extra_arguments);
    amqp_exchange_declare(
        state_, channel, to_amqp_bytes(name), to_amqp_bytes(type), 0, 1, 0, 0, make_table(entries));
    check_reply(amqp_get_rpc_reply(state_), "declare an exchange");
}

void connection::bind(const std::string& queue, const std::string& exchange, const std::string& routing_key,
    const arguments& headers)
{
    auto entries = entries_of(headers);
    amqp_queue_bind(state_, channel, to_amqp_bytes(queue), to_amqp_bytes(exchange),
        to_amqp_bytes(routing_key), make_table(entries));
    check_reply(amqp_get_rpc_reply(state_), "bind a queue");
}

void connection::unbind(const std::string& queue, const std::string& exchange, const std::string& routing_key,
    const arguments& headers)
{
    auto entries = entries_of(headers);
    amqp_queue_unbind(state_, channel, to_amqp_bytes(queue), to_amqp_bytes(exchange),
        to_amqp_bytes(routing_key), make_table(entries));
    check_reply(amqp_get_rpc_reply(state_), "unbind a queue");
}

void connection::bind_exchange(
    const std::string& destination, const std::string& from, const std::string& routing_key)
{
    amqp_exchange_bind(state_, channel, to_amqp_bytes(destination), to_amqp_bytes(from),
        to_amqp_bytes(routing_key), amqp_empty_table);
    check_reply(amqp_get_rpc_reply(state_), "bind an exchange");
}

void connection::unbind_exchange(
    const std::string& destination, const std::string& from, const std::string& routing_key)
{
    amqp_exchange_unbind(state_, channel, to_amqp_bytes(destination), to_amqp_bytes(from),
        to_amqp_bytes(routing_key), amqp_empty_table);
    check_reply(amqp_get_rpc_reply(state_), "unbind an exchange");
}

void connection::delete_queue(const std::string& name)
{
    amqp_queue_delete(state_, channel, to_amqp_bytes(name), 0, 0);
    check_reply(amqp_get_rpc_reply(state_), "delete a queue");
}

void connection::delete_exchange(const std::string& name)
{
    amqp_exchange_delete(state_, channel, to_amqp_bytes(name), 0);
    check_reply(amqp_get_rpc_reply(state_), "delete an exchange");
}

std::optional<std::uint64_t> connection::ready_message_count(const std::string& queue)
{
    const auto found = inspect_queue(queue);
    return found ? std::optional(found->ready) : std::nullopt;
}

std::optional<queue_counts> connection::inspect_queue(const std::string& queue)
{
    open_inspection_channel();
    const auto* const ok =
        amqp_queue_declare(state_, inspection_channel, to_amqp_bytes(queue), 1, 0, 0, 0, amqp_empty_table);
    if (ok != nullptr)
        return queue_counts{ok->message_count, ok->consumer_count};
    require_not_found("inspect a queue");
    return std::nullopt;
}

bool connection::has_exchange(const std::string& name)
{
    open_inspection_channel();
    const auto* const ok = amqp_exchange_declare(state_, inspection_channel, to_amqp_bytes(name),
        to_amqp_bytes("topic"), 1, 0, 0, 0, amqp_empty_table);
    if (ok == nullptr)
        require_not_found("inspect an exchange");
    return ok != nullptr;
}

void connection::open_inspection_channel()
{
    // Frees earlier replies: an inspecting caller never calls read_pending_frames().
    amqp_maybe_release_buffers(state_);
    if (second_channel_)
        return;
    amqp_channel_open(state_, inspection_channel);
    check_reply(amqp_get_rpc_reply(state_), "open a channel");
    second_channel_ = true;
}

void connection::require_not_found(const char* operation)
{
    const auto reply = amqp_get_rpc_reply(state_);
    const bool is_channel_closed =
        reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION && reply.reply.id == AMQP_CHANNEL_CLOSE_METHOD;
    const auto* const closing =
        is_channel_closed ? static_cast<const amqp_channel_close_t*>(reply.reply.decoded) : nullptr;
    if (closing != nullptr && closing->reply_code == AMQP_ACCESS_REFUSED)
        throw refused_by_broker(AMQP_ACCESS_REFUSED,
            fmt::format("RabbitMQ refused to {}: {}. Import the current definitions, and avoid "
                        "RabbitMQ 4.2.6 and 4.3.0 (docs/operations/newer-servers.md)",
                operation, from_amqp_bytes(closing->reply_text)));
    if (closing == nullptr || closing->reply_code != AMQP_NOT_FOUND) {
        check_reply(reply, operation);
        throw connection_lost(fmt::format("RabbitMQ at {}: {}: invalid response", where_, operation));
    }
    amqp_channel_close_ok_t closed{};
    amqp_send_method(state_, inspection_channel, AMQP_CHANNEL_CLOSE_OK_METHOD, &closed);
    second_channel_ = false;
}

std::unique_ptr<connection> connect_to_any(const settings& options, const std::string& role)
{
    std::string reason = "AMQP_URL contains no URL";
    for (const auto& address : options.addresses) {
        try {
            return std::make_unique<connection>(address, options, role);
        }
        catch (const connection_lost& e) {
            reason = e.what();
        }
    }
    throw base::dependency_down(reason);
}

} // namespace coursegate::amqp
