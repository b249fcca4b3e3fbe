// One open transaction. Only storage code includes this header, because it pulls in libpqxx.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/db/pool_attachments.hpp"
#include "coursegate/db/statement.hpp"

#include <pqxx/pqxx>

#include <concepts>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <typeindex>
#include <vector>

namespace coursegate::db {

class connection;

// A parameter: one of the project's types as PostgreSQL text, or NULL.
class param
{
public:
    param(std::nullopt_t) {}
    param(std::nullptr_t) {}
    param(bool value) : text_(value ? "t" : "f") {}
    template <std::integral I>
        requires(!std::same_as<I, bool>)
    param(I value) : text_(std::to_string(value))
    {}
    param(double value);
    param(std::string_view value) : text_(std::string(value)) {}
    param(const std::string& value) : text_(value) {}
    param(std::string&& value) : text_(std::move(value)) {}
    param(const char* value) : text_(value) {}
    template <base::described_enum E>
    param(E value) : text_(base::name_of(value))
    {}
    param(const base::uuid& value) : text_(base::to_string(value)) {}
    param(base::time_point value); // time_point::max() and min() are 'infinity' and '-infinity'
    param(const std::vector<std::int64_t>& values); // bigint[]
    param(const std::vector<std::string>& values);  // text[]
    param(const std::vector<base::uuid>& values);   // uuid[]
    param(const std::vector<bool>& values);         // boolean[]
    template <class T>
    param(const std::optional<T>& value)
    {
        if (value)
            *this = param(*value);
    }

    const std::optional<std::string>& text() const { return text_; }

private:
    std::optional<std::string> text_;
};

// Raw bytes (an encrypted value, an HMAC) as a bytea parameter.
param bytea_param(std::string_view raw);
// timestamptz[] with NULLs.
param timestamp_array(const std::vector<std::optional<base::time_point>>& values);
// bytea[].
param bytea_array_param(const std::vector<std::string>& values);

// Reading a field. Throws std::logic_error naming the column when it is missing, NULL or does not fit (a bug,
// not an outcome). bigint[] and text[] with NULL elements don't fit; the rows of a bigint[][] follow each
// other; timestamptz infinity reads as time_point::max().
template <class T>
T get(const pqxx::row& row, const char* column);
template <>
std::string get(const pqxx::row&, const char*);
template <>
std::int64_t get(const pqxx::row&, const char*);
template <>
int get(const pqxx::row&, const char*);
template <>
double get(const pqxx::row&, const char*);
template <>
bool get(const pqxx::row&, const char*);
template <>
base::uuid get(const pqxx::row&, const char*);
template <>
base::time_point get(const pqxx::row&, const char*);
template <>
std::vector<std::int64_t> get(const pqxx::row&, const char*);
template <>
std::vector<std::string> get(const pqxx::row&, const char*);
std::string get_bytes(const pqxx::row& row, const char* column); // bytea

// A word that is no enumerator does not fit, unless the enum has a fallback (base/enums.hpp).
template <base::described_enum E>
E get(const pqxx::row& row, const char* column)
{
    const auto word = get<std::string>(row, column);
    if (const auto known = base::find_enum_or_fallback<E>(word))
        return *known;
    throw std::logic_error(std::string("column ") + column + " has the unknown value " + word);
}

// A text[] as a vector of enumerators. Each word must be one.
template <class T>
    requires base::described_enum<typename T::value_type>
T get(const pqxx::row& row, const char* column)
{
    T out;
    for (const auto& word : get<std::vector<std::string>>(row, column)) {
        const auto known = base::find_enum_or_fallback<typename T::value_type>(word);
        if (!known)
            throw std::logic_error(std::string("column ") + column + " has the unknown value " + word);
        out.push_back(*known);
    }
    return out;
}

template <class T>
std::optional<T> get_optional(const pqxx::row& row, const char* column)
{
    if (row[column].is_null())
        return std::nullopt;
    return get<T>(row, column);
}

// One of the statements for transaction::exec_batch().
struct query
{
    const statement& source;
    std::vector<param> params;
};

class transaction
{
public:
    // Runs a named statement. Throws constraint_violation; std::invalid_argument for a text with a zero byte, which
    // PostgreSQL can't hold; other errors end the transaction (see pool). Catching what it throws does not save the
    // transaction: the server has already given it up, and transact() throws the first error again.
    template <class... P>
    pqxx::result exec(const statement& query, const P&... params)
    {
        return exec_list(query, {param(params)...});
    }
    pqxx::result exec_list(const statement& query, const std::vector<param>& params);

    // For a statement whose result nobody reads. It runs in its order, but is sent with the next statement or with
    // COMMIT, which saves its round trip. So its error is thrown there.
    template <class... P>
    void exec_deferred(const statement& query, const P&... params)
    {
        defer_list(query, {param(params)...});
    }

    // Runs several independent prepared statements in one round trip: with a remote server, round trips cost
    // more than the statements. The results are in the same order. `name` labels the whole group in metrics
    // and in the slow-query log. Throws like exec().
    std::vector<pqxx::result> exec_batch(std::string_view name, const std::vector<query>& all);

    // A batch without parameters (migrations).
    void exec_script(const std::string& sql);

    // Other sessions see this transaction at once, but transact() does not wait until it is on disk
    // (PostgreSQL's asynchronous commit). A server crash within the next second may lose the transaction,
    // unless any ordinary commit came after it. So use it for writes that can safely be repeated, or whose
    // readers commit something before they act on them.
    void commit_asynchronously();

    // After COMMIT succeeded, the pool calls what was registered for `topic` with pool::on_commit.
    void wake_after_commit(std::string topic);

    // `call` runs on the pool's thread after COMMIT succeeded, before the awaiting coroutine resumes. It is
    // dropped when COMMIT failed or its outcome is unknown (in_doubt). It must be quick and must not throw.
    void after_commit(std::function<void()> call) { calls_.push_back(std::move(call)); }

    // What was attached to the pool under T; nullptr when nothing was, or it is gone.
    template <class T>
    std::shared_ptr<T> attached() const
    {
        return std::static_pointer_cast<T>(find_attached(typeid(T)));
    }

    // The one T that all transactions of this pool share, created on first use and destroyed with the pool.
    // For caches whose entries can be validated against the database. Several threads use T at once.
    template <class T>
    T& shared_instance() const
    {
        return attachments_->shared_instance<T>();
    }

    // NOTIFY on commit; duplicates inside one transaction are folded by the server.
    void notify(std::string_view channel, std::string_view payload = {});

    ~transaction();
    transaction(const transaction&) = delete;
    transaction& operator=(const transaction&) = delete;

    struct access; // for libs/db itself
private:
    transaction() = default;
    void defer_list(const statement& query, const std::vector<param>& params);
    std::shared_ptr<void> find_attached(std::type_index type) const;
    template <class Call>
    auto run_recording_error(std::string_view name, Call call); // remembers its first error

    pqxx::transaction_base* work_ = nullptr;
    connection* connection_ = nullptr; // its prepared statements and histograms
    bool single_ = false;              // takes one statement (pool::autocommit)
    int statements_ = 0;
    std::exception_ptr first_error_; // the first error, even if the body caught it
    std::vector<std::string> topics_;
    std::vector<std::function<void()>> calls_;
    attachments* attachments_ = nullptr;
};

} // namespace coursegate::db
