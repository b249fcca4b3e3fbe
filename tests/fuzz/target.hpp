// What all targets share: the bytes as text, and a check that ends the run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

inline void must(bool condition, const char* description)
{
    if (condition)
        return;
    std::fprintf(stderr, "does not hold: %s\n", description);
    std::abort();
}

void fuzz(std::string_view bytes);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size)
{
    fuzz(std::string_view(reinterpret_cast<const char*>(data), size));
    return 0;
}
