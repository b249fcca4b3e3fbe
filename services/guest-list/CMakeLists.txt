coursegate_service(guest-list
  LIBS coursegate_site coursegate_runtime coursegate_outbox coursegate_events coursegate_db nlohmann_json::nlohmann_json
  TEST coursegate_slices)
