#include "handlers/sign_in/password_hashing.hpp"

#include "domain/sign_in/sign_in_throttle.hpp"

#include <sodium.h>

#include <array>
#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

// See RFC 9106 section 4 and OWASP's list. This is more memory than their minimum (19 MiB, 2 passes), but not
// so much that a few sign-ins fill a small machine.
constexpr unsigned long long passes = 3;
constexpr std::size_t memory = 32 * 1024 * 1024; // bytes
constexpr int hashing_threads = 2;

void init_libsodium()
{
    static const int started = sodium_init();
    if (started < 0)
        throw std::runtime_error("could not initialize libsodium");
}

std::string hash_password_blocking(const base::secret& password)
{
    init_libsodium();
    std::array<char, crypto_pwhash_STRBYTES> out{};
    const auto& text = password.expose();
    if (crypto_pwhash_str(out.data(), text.data(), text.size(), passes, memory) != 0)
        throw std::runtime_error("out of memory while hashing a password");
    return out.data();
}

bool verify_password_blocking(const base::secret& password, const std::string& hash)
{
    init_libsodium();
    const auto& text = password.expose();
    return crypto_pwhash_str_verify(hash.c_str(), text.data(), text.size()) == 0;
}

fair_queue::limits hashing_queue_limits()
{
    fair_queue::limits out;
    out.per_caller = out.total = hashing_threads;
    out.max_waiting = 2000;
    out.wait_timeout = sign_in_throttle::max_delay;
    return out;
}

// The hash of a random password that nobody knows.
const std::string& dummy_hash()
{
    static const auto hash = hash_password_blocking(base::secret(base::to_string(base::new_uuid())));
    return hash;
}

} // namespace

password_service::password_service(std::optional<mail::settings> mail)
    : mail(std::move(mail)), hashing({.name = "password-hashing", .threads = hashing_threads, .queue = 16}),
      hashers(hashing_queue_limits())
{}

async::task<std::string> hash_password(password_service& passwords, base::secret password, std::string by)
{
    const auto slot = co_await passwords.hashers.acquire(std::move(by));
    auto work = [password = std::move(password)] { return hash_password_blocking(password); };
    co_return co_await passwords.hashing.run(std::move(work));
}

async::task<bool> verify_password(
    password_service& passwords, base::secret password, std::string hash, std::string by, bool goes_first)
{
    const auto slot = co_await passwords.hashers.acquire(std::move(by), goes_first);
    auto work = [password = std::move(password), hash = std::move(hash)] {
        const bool is_correct = verify_password_blocking(password, hash.empty() ? dummy_hash() : hash);
        return is_correct && !hash.empty();
    };
    co_return co_await passwords.hashing.run(std::move(work));
}

bool needs_rehash(const std::string& hash)
{
    return crypto_pwhash_str_needs_rehash(hash.c_str(), passes, memory) != 0;
}

} // namespace coursegate::web_gateway
