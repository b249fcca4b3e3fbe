#include "coursegate/runtime/bot_token.hpp"
#include "coursegate/runtime/environment.hpp"
#include "coursegate/runtime/mail_settings.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include "child_process.hpp"

#include <catch2/catch.hpp>

#include <sys/prctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

using namespace coursegate;
using Catch::Matchers::Contains;
using runtime::environment;

namespace {

using values = std::vector<std::pair<std::string, std::string>>;

std::string errors_of(const environment& env)
{
    try {
        env.throw_if_errors();
    }
    catch (const base::bad_configuration& e) {
        return e.what();
    }
    return {};
}

// A file that is gone at the end of the test.
class scratch_file
{
public:
    explicit scratch_file(const std::string& content)
        : path_(
              std::filesystem::temp_directory_path() / ("coursegate-" + base::to_hex(base::random_bytes(8))))
    {
        std::ofstream{path_, std::ios::binary} << content;
    }
    ~scratch_file() { std::filesystem::remove(path_); }
    scratch_file(const scratch_file&) = delete;
    std::string path() const { return path_.string(); }

private:
    std::filesystem::path path_;
};

} // namespace

TEST_CASE("settings are read, and what is left out takes its default")
{
    environment env{values{{"NAME", "x"}, {"COUNT", "7"}, {"RATE", "2.5"}, {"ON", "Yes"},
        {"SITE", "https://example.org/base//"}, {"EMPTY", ""}}};
    CHECK(env.text("NAME", "a name") == "x");
    CHECK(env.text("OTHER", "a name", "y") == "y");
    CHECK(env.text("EMPTY", "an empty value counts as none", "z") == "z");
    CHECK(env.integer("COUNT", "how many", 1, 10) == 7);
    CHECK(env.integer("COUNT2", "how many", 1, 10, 3) == 3);
    CHECK(env.number("RATE", "how often", 0, 10) == 2.5);
    CHECK(env.number("RATE2", "how often", 0, 10, 0.5) == 0.5);
    CHECK(env.flag("ON", "whether", false));
    CHECK(env.flag("OFF", "whether", true));
    CHECK(env.url("SITE", "where") == "https://example.org/base");
    CHECK(env.url("SITE2", "where", "http://127.0.0.1:8080") == "http://127.0.0.1:8080");
    CHECK(env.url("SITE3", "where, if anywhere", "").empty());
    CHECK_NOTHROW(env.throw_if_errors());
}

TEST_CASE("a bad environment is rejected with all its errors at once")
{
    environment env{values{{"COUNT", "11"}, {"RATE", "fast"}, {"ON", "perhaps"}, {"SITE", "ftp://x"},
        {"SECRET", "one-secret"}, {"SECRET_FILE", "/nowhere"}, {"KEY_FILE", "/nowhere/key"}, {"HEX", "0x10"},
        {"TRAILING", "5 "}, {"HUGE", "99999999999999999999"}}};
    env.text("NAME", "a name");
    env.integer("COUNT", "how many", 1, 10);
    env.integer("HEX", "how many", 1, 10);
    env.integer("TRAILING", "how many", 1, 10);
    env.integer("HUGE", "how many", 1, 10);
    env.number("RATE", "how often", 0, 10);
    env.flag("ON", "whether", false);
    env.url("SITE", "where");
    env.secret("SECRET", "both forms");
    env.secret("KEY", "no file");
    env.secret("MISSING", "a token");
    env.add_error("NAME and COUNT contradict each other");
    const auto errors = errors_of(env);
    INFO(errors);
    for (const auto* name :
        {"NAME is missing: a name", "COUNT is \"11\", but must be an integer from 1 to 10", "HEX is",
            "TRAILING is", "HUGE is", "RATE is \"fast\"", "ON is \"perhaps\"", "SITE must begin with http",
            "SECRET and SECRET_FILE are both set", "KEY_FILE points to /nowhere/key",
            "MISSING (or MISSING_FILE) is missing: a token", "NAME and COUNT contradict each other"})
        CHECK_THAT(errors, Contains(name));
    CHECK(std::count(errors.begin(), errors.end(), '\n') == 11);
    CHECK_THAT(errors, !Contains("one-secret"));
}

TEST_CASE("unusable URLs are rejected")
{
    for (const std::string bad : {"example.org", "http://", "http:///path", "http://:80", "http://host:0",
             "http://host:x", "http://host:70000", "http://user:hidden@host", "http://host/?q",
             "http://host/#f", "http://ho st", "http://[::1", "//host", "https://школа.рф",
             "https://a.example,b.example", "https://host/путь"})
    {
        INFO(bad);
        environment env{values{{"SITE", bad}}};
        env.url("SITE", "where");
        const auto errors = errors_of(env);
        CHECK_THAT(errors, Contains("SITE"));
        CHECK_THAT(errors, !Contains("hidden"));
    }
    for (const std::string good :
        {"http://h", "https://host:8443/a/b", "http://[::1]:80", "http://[::1]", "http://127.0.0.1:1"})
    {
        INFO(good);
        environment env{values{{"SITE", good}}};
        CHECK(env.url("SITE", "where") == good);
        CHECK(errors_of(env).empty());
    }
}

TEST_CASE("a secret comes from the variable or from the file it names, and is never logged")
{
    const scratch_file file{"from-a-file-xyz\n"};
    const scratch_file two_lines{"two\nlines-xyz\r\n"};
    const scratch_file empty{"\n"};
    environment env{values{{"A", "from-env-xyz"}, {"B_FILE", file.path()}, {"C_FILE", two_lines.path()},
        {"D_FILE", empty.path()}}};
    CHECK(env.secret("A", "a").expose() == "from-env-xyz");
    CHECK(env.secret("B", "b").expose() == "from-a-file-xyz");
    CHECK(env.secret("C", "c").expose() == "two\nlines-xyz");
    CHECK(env.secret("NONE", "not needed", /*required=*/false).empty());
    CHECK_NOTHROW(env.throw_if_errors());
    CHECK(log::redact("x from-env-xyz y from-a-file-xyz z") == "x *** y *** z");
    CHECK(env.secret("D", "d").empty());
    CHECK_THAT(errors_of(env), Contains("D_FILE") && Contains("empty"));
}

TEST_CASE("a setting that would fail at its first use is refused at the start, with the remedy")
{
    const scratch_file no_certificate{"hidden"};
    const auto errors_with = [](const std::string& name, const std::string& value) {
        environment env{values{{"SMTP_URL", "smtps://a@example.org:secret@smtp.example.org"},
            {"MAIL_FROM", "a@example.org"}, {name, value}}};
        runtime::read_mail_settings(env, "https://example.org", "tests");
        runtime::read_bot_token(env, "BOT_TOKEN", "a token", /*required=*/false);
        env.text("ANY_CLIENT_ID", "an ID", "");
        env.secret("ANY_KEY", "a key", /*required=*/false);
        return errors_of(env);
    };
    CHECK(errors_with("BOT_TOKEN", " 17:token-of-a-bot\r\n").empty());
    for (const auto& [name, value, remedy] : std::vector<std::array<std::string, 3>>{
             {"MAIL_FROM", "<a@example.org>", "address alone"},
             {"MAIL_FROM", "'a@example.org'", "address alone"},
             {"MAIL_FROM", "a@школа.рф", "ASCII"},
             {"SMTP_CA_FILE", "/nowhere", "cannot be read"},
             {"SMTP_CA_FILE", no_certificate.path(), "PEM"},
             {"BOT_TOKEN", "bot17:hidden", "@BotFather"},
             {"ANY_CLIENT_ID", "\"hidden\"", "value alone"},
             {"ANY_KEY", "Bearer hidden", "value alone"},
         })
        CHECK_THAT(errors_with(name, value), Contains(name) && Contains(remedy) && !Contains("hidden"));
}

TEST_CASE("each setting is described once")
{
    environment env{values{}};
    env.text("NAME", "a name");
    env.text("NAME", "a name");
    env.integer("COUNT", "how many", 1, 10, 4);
    env.secret("KEY", "a key");
    REQUIRE(env.declared_settings().size() == 3);
    CHECK(env.declared_settings()[0].default_value == "required");
    CHECK(env.declared_settings()[1].default_value == "4");
    CHECK(env.declared_settings()[2].is_secret);
    const auto errors = errors_of(env);
    CHECK(std::count(errors.begin(), errors.end(), '\n') == 1);
}

TEST_CASE("the settings of every daemon are read, checked and hidden")
{
    const auto key = base::to_base64(base::random_bytes(32));
    environment env{values{{"DATABASE_URL", "postgresql://role:data%2Bbase-pw@host/coursegate"},
        {"AMQP_URL", "amqp://u:broker-pw-1@one,amqps://u:broker-pw-2@two:5671/v"}, {"SECRET_KEY", key},
        {"ADMIN_PORT", "9000"}}};
    const auto common = runtime::read_settings(env, "stepik-sync");
    CHECK(common.service == "stepik-sync");
    CHECK(common.admin_host == "127.0.0.1");
    CHECK(common.admin_port == 9000);
    CHECK(common.log_level == "info");
    CHECK(std::count(common.instance.begin(), common.instance.end(), ':') == 2);
    CHECK(runtime::read_settings(env, "x").instance != common.instance);

    const auto database = runtime::read_database_settings(env, "stepik-sync");
    CHECK(database.connections == 4);
    CHECK(database.application_name == "stepik-sync");
    const auto broker = runtime::read_broker_settings(env, "stepik-sync");
    REQUIRE(broker.addresses.size() == 2);
    CHECK(broker.addresses[1].tls);
    CHECK(broker.prefix == "coursegate");
    CHECK(runtime::read_secret_key(env).expose() == key);
    CHECK_NOTHROW(env.throw_if_errors());

    CHECK(log::redact("a data+base-pw b data%2Bbase-pw c broker-pw-1 d broker-pw-2 e " + key) ==
          "a *** b *** c *** d *** e ***");
}

TEST_CASE("bad settings of a daemon are all named, without their secrets")
{
    environment env{values{{"DATABASE_URL", "mysql://role:hidden-pw-a@host/x"},
        {"AMQP_URL", "http://u:hidden-pw-b@one"}, {"SECRET_KEY", "tooshort"}, {"LOG_LEVEL", "loud"},
        {"DATABASE_CONNECTIONS", "0"}, {"ADMIN_PORT", "123456"}}};
    runtime::read_settings(env, "x");
    runtime::read_database_settings(env, "x");
    runtime::read_broker_settings(env, "x");
    runtime::read_secret_key(env);
    const auto errors = errors_of(env);
    INFO(errors);
    for (const auto* name :
        {"DATABASE_URL", "AMQP_URL", "SECRET_KEY", "LOG_LEVEL", "DATABASE_CONNECTIONS", "ADMIN_PORT"})
        CHECK_THAT(errors, Contains(name));
    for (const auto* hidden : {"hidden-pw-a", "hidden-pw-b", "tooshort"})
        CHECK_THAT(errors, !Contains(hidden));
}

namespace {

int run_with(std::vector<std::string> arguments, std::string& output)
{
    runtime::child child{[&] {
        arguments.insert(arguments.begin(), "stepik-sync");
        std::vector<char*> argv;
        for (auto& a : arguments)
            argv.push_back(a.data());
        try {
            ::setenv("SECRET_KEY", "development-only-secret-key-that-everybody-knows", 1);
            const runtime::slice_daemon daemon{static_cast<int>(argv.size()), argv.data(), "stepik-sync",
                "reads progress from Stepik",
                [](environment& env) { env.text("OWN_SETTING", "what only this daemon has"); }};
        }
        catch (const std::exception& e) {
            ::_exit(runtime::report_fatal(e));
        }
    }};
    const int code = child.wait();
    output = child.output();
    return code;
}

} // namespace

TEST_CASE("a bad option, prefix, certificate file and each bad address are reported together")
{
    environment env{values{{"DATABASE_URL", "postgresql://role:hidden-pw-c@host/x?sslmod=require"},
        {"AMQP_URL", "amqp://u@one,amqp://u:hidden-pw-d@two,http://three"}, {"AMQP_PREFIX", "two words"},
        {"AMQP_CA_FILE", "/nowhere/ca.pem"}, {"SECRET_KEY", "tooshort"}}};
    runtime::read_database_settings(env, "x");
    runtime::read_broker_settings(env, "x");
    runtime::read_secret_key(env);
    const auto errors = errors_of(env);
    INFO(errors);
    for (const auto* text : {"DATABASE_URL has an unrecognized libpq option: sslmod",
             "AMQP_URL: address 1: has no password", "AMQP_URL: address 3: must begin with",
             "AMQP_PREFIX is \"two words\"", "AMQP_CA_FILE points to /nowhere/ca.pem", "SECRET_KEY"})
        CHECK_THAT(errors, Contains(text));
    CHECK_THAT(errors, !Contains("hidden-pw"));
}

TEST_CASE("a DATABASE_URL that is rejected does not show any of a password that was not encoded")
{
    for (const std::string bad :
        {"postgresql://role:hid%zzden-pw@host/x", "postgresql://role:hid/den-pw?x=1@host/x",
            "postgresql://role:hid@den-pw@host/x", "postgresql://role:hid/den-pw@host/x"})
    {
        environment env{values{{"DATABASE_URL", bad}}};
        runtime::read_database_settings(env, "x");
        const auto errors = errors_of(env);
        INFO(errors);
        CHECK_THAT(errors, Contains("DATABASE_URL"));
        CHECK_THAT(errors, !Contains("den-pw") && !Contains("hid"));
    }
}

TEST_CASE("a daemon clears the environment variables that libpq would read")
{
    runtime::child child{[] {
        ::setenv("PGHOST", "elsewhere", 1);
        ::setenv("PGSSLMODE", "disable", 1);
        ::setenv("DATABASE_URL", "kept", 1);
        const runtime::daemon daemon{runtime::settings{}};
        const bool gone = ::getenv("PGHOST") == nullptr && ::getenv("PGSSLMODE") == nullptr;
        ::_exit(gone && ::getenv("DATABASE_URL") != nullptr ? 0 : 1);
    }};
    CHECK(child.wait() == 0);
}

TEST_CASE("reading the process environment disables core dumps")
{
    runtime::child child{[] {
        const runtime::environment env;
        rlimit core{1, 1};
        ::getrlimit(RLIMIT_CORE, &core);
        ::_exit(
            core.rlim_cur == 0 && core.rlim_max == 0 && ::prctl(PR_GET_DUMPABLE, 0, 0, 0, 0) == 0 ? 0 : 1);
    }};
    CHECK(child.wait() == 0);
}

TEST_CASE("with a real provider, any publicly known secret is rejected")
{
    const auto errors = [](const char* provider, const char* broker, const char* database) {
        const std::vector<std::pair<std::string, std::string>> given{
            {"AMQP_URL", broker}, {"DATABASE_URL", database}};
        runtime::environment env{given};
        env.secret("AMQP_URL", "broker");
        env.secret("DATABASE_URL", "database");
        env.reject_known_secrets({provider});
        try {
            env.throw_if_errors();
        }
        catch (const base::bad_configuration& e) {
            return std::string(e.what());
        }
        return std::string();
    };
    const auto* const own = "postgresql://daemon:nobody-knows-me@db/coursegate";
    const auto* const known = "amqp://one:mine@a,amqp://daemon:development@b";
    CHECK(errors("http://sandbox:8090", known, own).empty());
    CHECK_THAT(errors("https://stepik.org", known, own),
        Catch::StartsWith("AMQP_URL is a publicly known sandbox value") && !Catch::Contains("DATABASE_URL"));
    CHECK_THAT(
        errors("https://stepik.org", "amqp://guest:guest@b", "postgresql://d:development@db/coursegate"),
        Catch::Contains("AMQP_URL") && Catch::Contains("DATABASE_URL"));
    CHECK(errors("https://stepik.org", "amqp://daemon:mine@b", own).empty());
}

TEST_CASE("a daemon may open as many files as the system allows")
{
    runtime::child child{[] {
        rlimit files{};
        ::getrlimit(RLIMIT_NOFILE, &files);
        files.rlim_cur = 256;
        ::setrlimit(RLIMIT_NOFILE, &files);
        const runtime::daemon daemon{runtime::settings{}};
        ::getrlimit(RLIMIT_NOFILE, &files);
        ::_exit(files.rlim_cur > 256 && files.rlim_cur == files.rlim_max ? 0 : 1);
    }};
    CHECK(child.wait() == 0);
}

TEST_CASE("--help lists every setting that is read, with its default")
{
    std::string output;
    CHECK(run_with({"--help"}, output) == 0);
    INFO(output);
    for (const auto* text : {"reads progress from Stepik", "HOST", "(default: 127.0.0.1)", "ADMIN_PORT",
             "LOG_LEVEL", "DATABASE_URL", "(required) [secret]", "DATABASE_CONNECTIONS", "(default: 4)",
             "AMQP_URL", "AMQP_PREFIX", "AMQP_CA_FILE", "SECRET_KEY", "OWN_SETTING", "NAME_FILE"})
        CHECK_THAT(output, Contains(text));
}

TEST_CASE("--version prints the version, unknown arguments are rejected, and without any the environment is "
          "read")
{
    std::string output;
    CHECK(run_with({"--version"}, output) == 0);
    CHECK_THAT(output, Contains("stepik-sync " COURSEGATE_VERSION "\n"));
    CHECK(run_with({"--verbose"}, output) == 2);
    CHECK_THAT(output, Contains("unknown argument --verbose"));
    CHECK(run_with({"--help", "me"}, output) == 2);
    CHECK(run_with({}, output) == 1);
    CHECK_THAT(output, Contains("DATABASE_URL") && Contains("SECRET_KEY is a publicly known sandbox value") &&
                           Contains("OWN_SETTING is missing"));
}

TEST_CASE("a fatal error is printed as one line without secrets")
{
    log::register_secret(base::secret{"fatal-secret"});
    runtime::child child{
        [] { ::_exit(runtime::report_fatal(std::runtime_error("no login with fatal-secret"))); }};
    CHECK(child.wait() == 1);
    CHECK(child.output() == "no login with ***\n");
}
