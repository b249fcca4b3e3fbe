#include "../src/conninfo.hpp"
#include "../src/sql_errors.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/db/url_validation.hpp"

#include <catch2/catch.hpp>

#include <limits>

using namespace coursegate;

TEST_CASE("the violated constraint is named whatever the server's language")
{
    CHECK(db::parse_constraint_name(
              "ERROR:  23505: duplicate key value violates unique constraint \"users_email_key\"\n"
              "DETAIL:  Key (email)=(a@example.org) already exists.\n"
              "CONSTRAINT NAME:  users_email_key\nLOCATION:  _bt_check_unique, nbtinsert.c:664") ==
          "users_email_key");
    CHECK(db::parse_constraint_name(
              "FEHLER:  23505: doppelter Schlüsselwert verletzt Unique-Constraint »users_email_key«\n"
              "SCHEMA NAME:  accounts\nTABLE NAME:  users\nCONSTRAINT NAME:  users_email_key\n") ==
          "users_email_key");

    // Without libpq's own lines the message has to do.
    CHECK(db::parse_constraint_name("ERROR:  duplicate key value violates unique constraint \"a_key\"") ==
          "a_key");
    CHECK(db::parse_constraint_name(
              "ERROR:  new row for relation \"t\" violates check constraint \"positive\"\nDETAIL:  \"x\"") ==
          "positive");
    CHECK(db::parse_constraint_name("ERROR:  update or delete on table \"a\" violates foreign key constraint "
                                    "\"b_fk\" on table \"b\"") == "b_fk");
    CHECK(db::parse_constraint_name("FEHLER:  doppelter Schlüsselwert verletzt Unique-Constraint »a_key«") ==
          "a_key");
    CHECK(db::parse_constraint_name(
        "ERREUR:  UPDATE ou DELETE sur la table « a » viole la contrainte « b_fk » de la table « b »")
            .contains("b_fk"));
    CHECK(db::parse_constraint_name("ERROR:  something else").empty());
}

TEST_CASE("a missing value is named by table and column")
{
    CHECK(db::parse_constraint_name(
              "ERROR:  23502: null value in column \"email\" of relation \"users\" violates not-null "
              "constraint\n"
              "SCHEMA NAME:  accounts\nTABLE NAME:  users\nCOLUMN NAME:  email\n") == "users_email_not_null");
}

TEST_CASE("a constraint violation does not quote the row's values")
{
    const pqxx::unique_violation violation(
        "ERROR:  23505: duplicate key value violates unique constraint \"k\"\n"
        "DETAIL:  Key (email)=(a@example.org) already exists.\nCONSTRAINT NAME:  k",
        "insert", "23505");
    const auto named = db::as_constraint_violation(violation);
    CHECK(named.constraint == "k");
    CHECK(std::string(named.what()).find("example.org") == std::string::npos);
}

TEST_CASE("only errors of the server's state are transient")
{
    for (const char* state : {"53300", "53100", "57P01", "57P03", "08006", "25006"})
        CHECK(db::is_transient_error(state));
    for (const char* state : {"57014", "42P01", "23505", "22P02", ""})
        CHECK_FALSE(db::is_transient_error(state));
}

TEST_CASE("a malformed DATABASE_URL is rejected without showing the password")
{
    for (const char* url :
        {"postgresql://role:hunter2@host/db?sslmode", "postgrsql://role:hunter2@host/db", "hunter2", ""})
    {
        db::settings settings;
        settings.url = base::secret(url);
        try {
            db::connection_string(settings);
            FAIL("accepted: " << url);
        }
        catch (const base::bad_configuration& e) {
            CHECK(std::string(e.what()).contains("DATABASE_URL"));
            CHECK(std::string(e.what()).find("hunter2") == std::string::npos);
        }
    }
}

TEST_CASE("an option's wrong value is an invalid setting, and not an outage")
{
    const auto error_of = [](const std::string& option) {
        return db::validate_database_url(base::secret("postgresql://role:hunter2@a:1,b:2/db?" + option));
    };
    CHECK(error_of("sslmode=verify-full").empty());
    for (const std::string name : {"sslmode", "channel_binding", "target_session_attrs"})
        CHECK(
            error_of(name + "=requir") == "DATABASE_URL is invalid: invalid " + name + " value: \"requir\"");
}

TEST_CASE("connection options keep what the URL says and add the project's")
{
    db::settings settings;
    settings.url = base::secret("postgresql://role:it's%20a%20pass%5Cword@db.example:6432/"
                                "coursegate?connect_timeout=9&options=-c%20geqo%3Doff");
    settings.application_name = "stepik-sync";
    settings.search_path = "accounts, catalog";
    const auto text = db::connection_string(settings);
    CHECK(text.contains("connect_timeout='9'"));
    CHECK(text.contains("keepalives_idle='30'"));
    CHECK(text.contains("password='it\\'s a pass\\\\word'"));
    CHECK(text.contains("application_name='stepik-sync'"));
    CHECK(text.contains("options='-c geqo=off'"));
    const auto setup = db::session_setup_sql(settings);
    CHECK(setup.contains("set statement_timeout = 15000"));
    CHECK(setup.contains("set jit = off"));
    CHECK(setup.contains("set search_path = accounts, catalog"));
}

TEST_CASE("parameters are written as PostgreSQL reads them")
{
    const auto text = [](const db::param& p) { return p.text().value_or("NULL"); };
    CHECK(text(true) == "t");
    CHECK(text(std::int64_t{-5}) == "-5");
    CHECK(text(0.1) == "0.1");
    CHECK(text(std::numeric_limits<double>::infinity()) == "Infinity");
    CHECK(text(std::optional<std::string>{}) == "NULL");
    CHECK(text(std::optional<int>{7}) == "7");
    CHECK(text(base::time_point::max()) == "infinity");
    CHECK(text(std::vector<std::int64_t>{}) == "{}");
    CHECK(text(std::vector<std::int64_t>{1, -2}) == "{1,-2}");
    CHECK(text(std::vector<std::string>{"a", "", "NULL", "b\"c\\d,{}"}) == R"({"a","","NULL","b\"c\\d,{}"})");
    CHECK(text(std::vector<bool>{true, false}) == "{t,f}");
    CHECK(text(db::bytea_param(std::string_view("\x00\xff", 2))) == "\\x00ff");
    CHECK(text(db::bytea_array_param({"\x01"})) == R"({"\\x01"})");
    CHECK(text(db::timestamp_array({std::nullopt, base::time_point{}})) ==
          R"({NULL,"1970-01-01T00:00:00.000000Z"})");
}
