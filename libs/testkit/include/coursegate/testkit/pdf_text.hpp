// Reads a PDF as a person's program would, by Poppler's pdftotext.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/testkit/process.hpp"

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>

namespace coursegate::testkit {

// The text of the file `bytes`, in its layout. Throws std::runtime_error if pdftotext can't read it.
inline std::string text_of_pdf(const std::string& bytes)
{
    const auto file = std::filesystem::temp_directory_path() / (base::to_string(base::new_uuid()) + ".pdf");
    std::ofstream(file, std::ios::binary) << bytes;
    process_options options;
    options.program = "/usr/bin/pdftotext";
    options.arguments = {"-layout", file.string(), "-"};
    process reader(std::move(options));
    const auto status = reader.wait(std::chrono::seconds(20));
    std::filesystem::remove(file);
    if (status != 0)
        throw std::runtime_error("pdftotext failed: " + reader.output());
    return reader.output();
}

} // namespace coursegate::testkit
