// Every column that can hold a file says what keeps people from filling the disk through it (decision 56).
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <string>

TEST_CASE("every bytea column names what bounds it")
{
    // By "table.column". Columns named *_hash and *_hmac are digests, and need no entry.
    const std::map<std::string, std::string> bounds{
        {"buyers.hash_box", "one code for each buyer at Boomstream"},
        {"courses.boomstream_api_key_box", "one key for each course"},
        {"courses.stepik_client_secret_box", "one secret for each course"},
        {"covers.cover", "one picture of 40 KB for each course, encoded by us"},
        {"enrolments.layout", "a digest"},
        {"enrolments.results_digest", "a digest"},
        {"files.content", "5 MB each; STORED_MB_* for buyer, package, author and all"},
        {"foreign_buyers.hash_box", "one code for each buyer at Boomstream"},
        {"import_rows.code_box", "one code for each row; 100,000 started rows of a person, kept for a day"},
        {"kept_answers.answer_box", "API_REQUESTS_PER_MINUTE; kept for 24 hours"},
        {"letters.token_box", "one token for each letter; ten letters an hour for each account"},
        {"lookup_key.key_box", "one key for each schema"},
        {"mail_queue.secret_box", "one link for each letter"},
        {"media.poster", "one picture of 40 KB for each video at Boomstream, encoded by us"},
        {"messages.secret_box", "one link for each message"},
        {"provider_accounts.secret_box", "the keys of one seller at one provider"},
        {"row_layouts.layout", "a digest"},
        {"school.mark", "one picture of 100 KB, encoded by us"},
        {"second_factors.secret_box", "20 bytes for each account"},
        {"users.boom_code_box", "one code for each account"},
        {"webhooks.old_secret_box", "one secret for each webhook, of which a person has few"},
        {"webhooks.secret_box", "one secret for each webhook, of which a person has few"},
    };
    std::string named;
    for (const auto& entry : bounds)
        named += (named.empty() ? "" : " ") + entry.first;

    coursegate::testkit::database database;
    CHECK(database.one(R"(
        select string_agg(name, ' ' order by name collate "C") from (
          select distinct relname || '.' || attname as name
          from pg_attribute join pg_class c on c.oid = attrelid join pg_namespace n on n.oid = relnamespace
          where relkind in ('r', 'p') and atttypid in ('bytea'::regtype, 'bytea[]'::regtype) and not attisdropped
            and nspname !~ '^(pg_|fixture$)' and attname !~ '_(hash|hmac)$') found)") == named);
}
