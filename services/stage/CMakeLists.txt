include(hls.cmake)
set_property(GLOBAL APPEND PROPERTY built_assets ${hls_player}) # web-gateway serves it

coursegate_service(stage
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db coursegate_metrics
    coursegate_courses coursegate_input nlohmann_json::nlohmann_json OpenSSL::SSL
  ASSETS ${hls_player} ${CMAKE_SOURCE_DIR}/services/box-office/pages/templates/event_header.part.html
  TEST coursegate_slices)
