include(lottie.cmake)
set_property(GLOBAL APPEND PROPERTY built_assets ${lottie_player}) # web-gateway serves it

set(test_modules billing)
coursegate_service(rewards
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db coursegate_metrics
    coursegate_courses coursegate_images coursegate_input coursegate_jose coursegate_pdf
    nlohmann_json::nlohmann_json OpenSSL::Crypto
  ASSETS ${lottie_player}
  TEST coursegate_slices)
