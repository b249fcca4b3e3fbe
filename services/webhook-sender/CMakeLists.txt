coursegate_service(webhook-sender
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_http coursegate_db coursegate_texts
    coursegate_metrics coursegate_log nlohmann_json::nlohmann_json
  TEST coursegate_slices)
