coursegate_lib(stepik PUBLIC coursegate_base coursegate_async coursegate_budget coursegate_http
  PRIVATE coursegate_input coursegate_log coursegate_metrics nlohmann_json::nlohmann_json simdjson::simdjson PkgConfig::xxhash)
