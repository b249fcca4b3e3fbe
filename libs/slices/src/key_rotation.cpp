#include "coursegate/slices/key_rotation.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

#include <fmt/format.h>

#include <vector>

namespace coursegate::slices {

namespace {

constexpr std::int64_t pages_at_once = 32;

// Returns the stored key. A slice without one gets $1.
constexpr db::statement save_lookup_key{"slices.save_lookup_key", R"(
    insert into lookup_key as k (key_ciphertext) values ($1)
    on conflict (is_singleton) do update set key_ciphertext = k.key_ciphertext returning key_ciphertext)"};

constexpr db::statement count_pages{"slices.count_pages",
    "select pg_relation_size($1::regclass) / current_setting('block_size')::bigint as pages"};

// Builds "select … union all select …" over every column whose name ends in _ciphertext.
constexpr db::statement select_ciphertext_columns{"slices.select_ciphertext_columns", R"(
    select coalesce(string_agg(format('select %I as box from %s', attname, attrelid::regclass), ' union all '),
      'select null::bytea as box') as union_sql
    from pg_attribute join pg_class c on c.oid = attrelid
    where relkind = 'r' and relpersistence = 'p' and atttypid = 'bytea'::regtype and attname like '%\_ciphertext'
      and not attisdropped)"};

struct tally
{
    std::int64_t pages = 0; // the table's size in pages
    std::int64_t reencrypted = 0;
    std::int64_t undecryptable = 0; // values that no listed key decrypts
};

// An updated row may move to any page; if the scan meets it again there, it is already re-encrypted.
tally reencrypt_pages(
    db::transaction& tx, const encrypted_column& column, const base::keyring& keys, std::int64_t first)
{
    const auto mark = keys.current_key_prefix();
    const auto select = fmt::format(
        "select ctid::text as place, concat_ws('/', {0}) as row, {1} as box from {2} where ctid >= $1::tid"
        " and ctid < $2::tid and octet_length({1}) > 0 and substring({1} from 1 for {3}) <> $3::bytea"
        " for update skip locked",
        fmt::join(column.row, ", "), column.column, column.table, mark.size());
    const auto update =
        fmt::format("update {0} t set {1} = n.box from unnest($1::tid[], $2::bytea[]) as n (place, box)"
                    " where t.ctid = n.place",
            column.table, column.column);
    tally out;
    std::vector<std::string> positions, ciphertexts;
    for (const auto& stored :
        tx.exec({"slices.select_old_ciphertexts", select, db::plan_each_call}, fmt::format("({},0)", first),
            fmt::format("({},0)", first + pages_at_once), db::bytea_param(mark)))
    {
        const auto row = db::get<std::string>(stored, "row");
        const base::encryption_context owner{column.table, column.column, row};
        const auto plain = keys.decrypt(owner, db::get_bytes(stored, "box"));
        if (plain.has_value()) {
            positions.push_back(db::get<std::string>(stored, "place"));
            ciphertexts.push_back(keys.encrypt(owner, *plain));
        }
        else {
            ++out.undecryptable;
        }
    }
    if (!positions.empty())
        tx.exec({"slices.update_ciphertexts", update, db::plan_each_call}, positions,
            db::bytea_array_param(ciphertexts));
    out.reencrypted = static_cast<std::int64_t>(positions.size());
    out.pages = db::get<std::int64_t>(tx.exec(count_pages, column.table)[0], "pages");
    return out;
}

} // namespace

async::task<void> load_lookup_key(db::pool& db, const slice& declared, base::keyring& keys)
{
    const auto table = declared.schemas.front() + ".lookup_key";
    const base::encryption_context owner{table, "key_ciphertext", "t"}; // "t" is the row's key, is_singleton
    const auto fresh = keys.encrypt(owner, base::secret(base::random_bytes(32)));
    const auto ciphertext = co_await db.transact([&](db::transaction& tx) {
        return db::get_bytes(tx.exec(save_lookup_key, db::bytea_param(fresh))[0], "key_ciphertext");
    });
    auto key = keys.decrypt(owner, ciphertext);
    if (!key.has_value())
        throw base::bad_configuration(
            "SECRET_KEY does not match this database: " + key.error().detail +
            ". Put the previous key back. If it is lost, run coursegate-ctl discard-secrets "
            "(docs/operations/lost-secret-key.md)");
    keys.set_lookup_key(std::move(*key));
}

async::task<void> reencrypt_columns(db::pool& db, const slice& declared, const base::keyring& keys)
{
    tally all;
    for (const auto& column : declared.encrypted_columns) {
        tally column_tally;
        for (std::int64_t page = 0; page == 0 || page < column_tally.pages; page += pages_at_once) {
            column_tally = co_await db.transact(
                [&](db::transaction& tx) { return reencrypt_pages(tx, column, keys, page); });
            all.reencrypted += column_tally.reencrypted;
            all.undecryptable += column_tally.undecryptable;
        }
    }
    if (all.reencrypted > 0 || all.undecryptable > 0)
        log::info("re-encrypted values that used older keys",
            {{"sealed", all.reencrypted}, {"no_key_opens", all.undecryptable}});
}

std::map<std::string, std::int64_t> count_encrypted_by_key(db::transaction& tx)
{
    const auto all_ciphertexts = db::get<std::string>(tx.exec(select_ciphertext_columns)[0], "union_sql");
    const auto count = "select substr(box, 1, 5) as mark, count(*) as total from (" + all_ciphertexts +
                       ") b where octet_length(box) > 5 group by 1";
    std::map<std::string, std::int64_t> out;
    for (const auto& r : tx.exec({"slices.count_by_key_prefix", count, db::plan_each_call}))
        out.emplace(db::get_bytes(r, "mark"), db::get<std::int64_t>(r, "total"));
    return out;
}

} // namespace coursegate::slices
