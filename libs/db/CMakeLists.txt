pkg_check_modules(libpq REQUIRED IMPORTED_TARGET GLOBAL libpq)

coursegate_lib(db PUBLIC coursegate_base coursegate_async PkgConfig::pqxx
  PRIVATE coursegate_log coursegate_metrics PkgConfig::libpq fmt::fmt nlohmann_json::nlohmann_json OpenSSL::Crypto)
target_compile_definitions(coursegate_db PRIVATE COURSEGATE_VERSION="${PROJECT_VERSION}")
