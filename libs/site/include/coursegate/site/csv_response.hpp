// A table as a CSV download.
#pragma once

#include "coursegate/http/server.hpp"
#include "coursegate/site/csv_writer.hpp"

#include <functional>
#include <string>

namespace coursegate::site {

// Sends the whole content at once, as the file `file` ("grants.csv").
http::response csv_response(const std::string& file, std::string content);

struct csv_chunk
{
    std::string rows;
    bool is_last = false;
};

// Streams any number of rows in chunks: calls `next_chunk` until it returns the last chunk. If the database fails
// meanwhile, the download is aborted, so that a partial file can't be mistaken for the whole.
http::response csv_stream(
    const std::string& file, std::string head, std::function<async::task<csv_chunk>()> next_chunk);

} // namespace coursegate::site
