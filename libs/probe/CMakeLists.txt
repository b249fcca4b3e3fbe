coursegate_lib(probe PUBLIC coursegate_async coursegate_base coursegate_http coursegate_stepik coursegate_boomstream
  PRIVATE coursegate_texts nlohmann_json::nlohmann_json fmt::fmt)
target_compile_definitions(coursegate_probe PRIVATE COURSEGATE_VERSION="${PROJECT_VERSION}")
