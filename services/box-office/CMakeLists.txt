find_library(cctz cctz REQUIRED) # a show's time in its zone
coursegate_service(box-office
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db coursegate_metrics
    coursegate_courses coursegate_images coursegate_input coursegate_pdf nlohmann_json::nlohmann_json OpenSSL::Crypto
    ${cctz}
  TEST coursegate_slices)
