include(scanner.cmake)
set_property(GLOBAL APPEND PROPERTY built_assets ${scanner_files}) # web-gateway serves them

coursegate_service(box-office
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db coursegate_metrics
    coursegate_courses coursegate_images coursegate_input coursegate_pdf nlohmann_json::nlohmann_json OpenSSL::Crypto
  ASSETS ${scanner_files}
  TEST coursegate_slices)
