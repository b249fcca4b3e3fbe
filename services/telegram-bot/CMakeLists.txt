coursegate_service(telegram-bot
  LIBS coursegate_runtime coursegate_http coursegate_db coursegate_outbox coursegate_events coursegate_amqp
    coursegate_site coursegate_slices coursegate_faults coursegate_courses coursegate_texts coursegate_images coursegate_input coursegate_mail coursegate_log coursegate_metrics
    nlohmann_json::nlohmann_json simdjson::simdjson fmt::fmt)
if(TARGET telegram-bot_pgtest)
  add_dependencies(telegram-bot_pgtest sandbox) # the tests run that program
endif()
