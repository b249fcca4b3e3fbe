find_library(cctz cctz REQUIRED) # days in a reader's time zone
pkg_check_modules(cmark REQUIRED IMPORTED_TARGET libcmark) # authors' formatted texts
coursegate_lib(site PUBLIC coursegate_base coursegate_async coursegate_db coursegate_events coursegate_http coursegate_input
    coursegate_images coursegate_outbox coursegate_runtime coursegate_slices coursegate_texts
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::cmark PkgConfig::xxhash ${cctz})
