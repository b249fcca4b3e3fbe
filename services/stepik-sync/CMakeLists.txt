coursegate_service(stepik-sync
  LIBS coursegate_runtime coursegate_budget coursegate_outbox coursegate_events coursegate_slices coursegate_http coursegate_images coursegate_db coursegate_stepik
    coursegate_amqp coursegate_courses coursegate_texts coursegate_metrics coursegate_log nlohmann_json::nlohmann_json fmt::fmt
  TEST coursegate_http)
