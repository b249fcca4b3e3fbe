#include "domain/dump_file.hpp"

#include <catch2/catch.hpp>

#include <sstream>

using namespace coursegate;

namespace {

std::string read_error_of(const std::string& file)
{
    std::istringstream in(file);
    ctl::dump_reader reader(in);
    try {
        while (reader.line())
            ;
    }
    catch (const std::runtime_error& e) {
        return e.what();
    }
    return "none";
}

} // namespace

TEST_CASE("a truncated or modified dump is detected")
{
    std::ostringstream out;
    ctl::dump_writer writer(out);
    writer.line(R"(["a.b",{"id":1}])");
    writer.line(R"(["a.b",{"id":2}])");
    writer.finish();
    const auto complete_dump = out.str();
    CHECK(read_error_of(complete_dump) == "none");
    // The first line has 17 bytes, so these cuts are within the second line and just before it.
    CHECK(read_error_of(complete_dump.substr(0, 20)) == "the dump is truncated after 1 lines");
    CHECK(read_error_of(complete_dump.substr(0, 17)) == "the dump is truncated after 1 lines");
    CHECK(read_error_of(complete_dump.substr(17)) == "the dump is modified or corrupt: checksum mismatch");
    auto changed = complete_dump;
    changed[13] = '7';
    CHECK(read_error_of(changed) == "the dump is modified or corrupt: checksum mismatch");
}
