set(test_modules all) # it watches every daemon
coursegate_service(monitor
  LIBS coursegate_site coursegate_courses coursegate_runtime coursegate_outbox coursegate_events coursegate_amqp coursegate_http coursegate_db coursegate_slices
    coursegate_texts coursegate_metrics coursegate_log nlohmann_json::nlohmann_json)
