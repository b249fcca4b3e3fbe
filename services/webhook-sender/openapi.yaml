# The JSON API of webhook-sender, behind web-gateway; proto-schemas/http/merge merges it with the other APIs.
tags:
  - name: webhooks
    description: Endpoints that receive events in real time. See docs/reference/webhooks.md.

paths:
  /v1/webhooks:
    get:
      tags: [webhooks]
      operationId: listWebhooks
      x-stability: stable
      x-scope: courses
      summary: List your webhooks
      description: An admin key or the admin token lists all webhooks.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: In the order of creation.
          content:
            application/json:
              schema:
                type: object
                required: [webhooks, next_cursor]
                properties:
                  webhooks: {type: array, items: {$ref: '#/components/schemas/Webhook'}}
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
              example: {webhooks: [], next_cursor: null}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [webhooks]
      operationId: createWebhook
      x-stability: stable
      x-scope: courses
      summary: Create a webhook
      description: |
        Only future events are sent. The signing secret is returned only in this response. The limit is 20 webhooks per user,
        and 20 course-specific webhooks per course.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [url, types]
              properties:
                url: {$ref: '#/components/schemas/WebhookUrl'}
                types: {$ref: '#/components/schemas/WebhookTypes'}
                course_id: {type: integer, format: int64, minimum: 1, nullable: true, description: 'If omitted: all current and future courses that the owner can edit.'}
                includes_contact_details: {type: boolean, default: false, description: 'Events about a student or a buyer carry `email`, `first_name` and `last_name`.'}
                state: {type: string, enum: [active, paused], default: active}
            example: {url: 'https://example.org/hooks/coursegate', types: [lesson_passed, grant_issued], course_id: 247644}
      responses:
        '201':
          description: Created.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookWithSecret'}
              example:
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
                url: https://example.org/hooks/coursegate
                types: [grant_issued, lesson_passed]
                course_id: 247644
                includes_contact_details: false
                owner: anna@example.org
                state: active
                disabled_reason: null
                failing_since: null
                old_secret_expires_at: null
                created_at: '2026-01-02T03:04:05.678901Z'
                secret: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSwMfKQ9r8GKYo=
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409':
          description: '`too_many_webhooks`, `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: too_many_webhooks, message: 'You have 20 webhooks already: delete one first.', field: url}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/webhooks/{webhook_id}:
    parameters:
      - $ref: '#/components/parameters/WebhookId'
    get:
      tags: [webhooks]
      operationId: getWebhook
      x-stability: stable
      x-scope: courses
      summary: Get a webhook
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
              example: &webhook
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
                url: https://example.org/hooks/coursegate
                types: [grant_issued, lesson_passed]
                course_id: 247644
                includes_contact_details: false
                owner: anna@example.org
                state: active
                disabled_reason: null
                failing_since: null
                old_secret_expires_at: null
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    patch:
      tags: [webhooks]
      operationId: updateWebhook
      x-stability: stable
      x-scope: courses
      summary: Update, pause or resume a webhook
      description: |
        Omitted fields are unchanged. Events are queued while the webhook is paused, and sent when it resumes. The state `disabled` means
        that it was disabled automatically (`disabled_reason`): no new events are queued until it is active again.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                url: {$ref: '#/components/schemas/WebhookUrl'}
                types: {$ref: '#/components/schemas/WebhookTypes'}
                course_id: {type: integer, format: int64, minimum: 1, nullable: true}
                includes_contact_details: {type: boolean}
                state: {type: string, enum: [active, paused]}
            example: {state: paused}
      responses:
        '200':
          description: The updated webhook.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Webhook'}
              example: *webhook
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404':
          description: '`webhook_not_found`, `course_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: webhook_not_found, message: Webhook not found., field: webhook_id}
        '409':
          description: '`too_many_webhooks`, `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: too_many_webhooks, message: 'This course has 20 webhooks already: delete one first.', field: course_id}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [webhooks]
      operationId: deleteWebhook
      x-stability: stable
      x-scope: courses
      summary: Delete a webhook and its log
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: Gone.
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/webhooks/{webhook_id}/secret:
    parameters:
      - $ref: '#/components/parameters/WebhookId'
    post:
      tags: [webhooks]
      operationId: rotateWebhookSecret
      x-stability: stable
      x-scope: courses
      summary: Rotate the signing secret
      description: The secret is returned only in this response. Events are also signed with the previous one for 24 hours.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The webhook with its new secret.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookWithSecret'}
              example:
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
                url: https://example.org/hooks/coursegate
                types: [grant_issued, lesson_passed]
                course_id: 247644
                includes_contact_details: false
                owner: anna@example.org
                state: active
                disabled_reason: null
                failing_since: null
                old_secret_expires_at: '2026-01-03T03:04:05.678901Z'
                created_at: '2026-01-02T03:04:05.678901Z'
                secret: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSwMfKQ9r8GKYo=
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/webhooks/{webhook_id}/test:
    parameters:
      - $ref: '#/components/parameters/WebhookId'
    post:
      tags: [webhooks]
      operationId: testWebhook
      x-stability: stable
      x-scope: courses
      summary: Send test event
      description: Its type is `webhook_test`. The response appears in the list of deliveries.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '202':
          description: Queued.
          content:
            application/json:
              schema:
                type: object
                required: [event_id]
                properties:
                  event_id: {type: string, format: uuid}
              example: {event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/webhooks/{webhook_id}/deliveries:
    parameters:
      - $ref: '#/components/parameters/WebhookId'
    get:
      tags: [webhooks]
      operationId: listWebhookDeliveries
      x-stability: stable
      x-scope: courses
      summary: List deliveries and their responses
      description: Kept for 30 days.
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/DeliveryState'}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [deliveries, next_cursor]
                properties:
                  deliveries:
                    type: array
                    items:
                      type: object
                      required: [event_id, type, event, state, attempt_count, created_at, last_attempt_at, next_attempt_at, response_status, response_body, problem, duration_ms]
                      properties:
                        event_id: {type: string, format: uuid, description: The header `webhook-id`.}
                        type: {type: string}
                        event: {type: object, description: The body as it is sent.}
                        state: {$ref: '#/components/schemas/DeliveryState'}
                        attempt_count: {type: integer, minimum: 0}
                        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
                        last_attempt_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
                        next_attempt_at:
                          type: string
                          format: date-time
                          nullable: true
                          description: Null while an earlier event for the same student is pending.
                        response_status: {type: integer, nullable: true, description: HTTP status of the last response.}
                        response_body: {type: string, description: Its first 1024 bytes.}
                        problem: {type: string, description: Why no response was received.}
                        duration_ms: {type: integer, nullable: true}
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
              example:
                deliveries:
                  - event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                    type: lesson_passed
                    event: {type: lesson_passed, event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94, time: '2026-01-02T03:09:05.102000Z', course_id: 247644, lesson_id: 1140055, stepik_user_id: 900000101, backfill: false, latest_passed_at: '2026-01-02T03:09:05.000000Z', seen_at: '2026-01-02T03:09:05.100000Z'}
                    state: pending
                    attempt_count: 2
                    created_at: '2026-01-02T03:09:05.140000Z'
                    last_attempt_at: '2026-01-02T03:09:10.200000Z'
                    next_attempt_at: '2026-01-02T03:09:19.900000Z'
                    response_status: 503
                    response_body: later
                    problem: ''
                    duration_ms: 41
                next_cursor: '4711'
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/webhooks/{webhook_id}/resend:
    parameters:
      - $ref: '#/components/parameters/WebhookId'
    post:
      tags: [webhooks]
      operationId: resendWebhookEvents
      x-stability: stable
      x-scope: courses
      summary: Resend events
      description: |
        Resends one event in any state, or the failed deliveries since a given time, up to the oldest 10,000 per request.
        Event IDs stay the same.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Actor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Specify exactly one field.
              properties:
                event_id: {type: string, format: uuid}
                since: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
            example: {since: '2026-01-02T03:00:00Z'}
      responses:
        '202':
          description: Queued.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                properties:
                  events: {type: integer, minimum: 0}
              example: {events: 12}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '404':
          description: '`webhook_not_found`, `event_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: event_not_found, message: No such event was sent to this webhook in the last 30 days., field: event_id}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  parameters:
    WebhookId:
      name: webhook_id
      in: path
      required: true
      schema: {type: string, format: uuid}
  responses:
    WebhookNotFound:
      description: '`webhook_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/WebhookError'}
          example: {error: webhook_not_found, message: Webhook not found., field: webhook_id}
  schemas:
    WebhookUrl: {type: string, format: uri, maxLength: 1000, description: An https:// URL with a public host.}
    WebhookTypes:
      type: array
      minItems: 1
      items:
        type: string
        enum:
          - lesson_passed
          - grant_issued
          - grant_failed
          - grant_revoked
          - student_enrolled
          - student_left
          - course_structure_synced
          - lesson_media_changed
          - access_rule_changed
          - audit_completed
          - order_paid
          - refund_succeeded
          - homework_submitted
          - task_completed
          - certificate_issued
          - certificate_revoked
          - exam_finished
    DeliveryState: {type: string, enum: [pending, delivered, failed]}
    Webhook:
      type: object
      required: [webhook_id, url, types, course_id, includes_contact_details, owner, state, disabled_reason, failing_since, old_secret_expires_at, created_at]
      properties:
        webhook_id: {type: string, format: uuid}
        url: {$ref: '#/components/schemas/WebhookUrl'}
        types: {$ref: '#/components/schemas/WebhookTypes'}
        course_id: {type: integer, format: int64, nullable: true, description: 'Null: all courses that the owner can edit.'}
        includes_contact_details: {type: boolean}
        owner: {type: string, nullable: true, description: 'Email address; null for the admin token.'}
        state: {type: string, enum: [active, paused, disabled]}
        disabled_reason:
          type: string
          nullable: true
          enum: [gone, failing]
          description: '`gone`: the endpoint returned 410. `failing`: deliveries failed for three days.'
        failing_since: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        old_secret_expires_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
    WebhookWithSecret:
      allOf:
        - $ref: '#/components/schemas/Webhook'
        - type: object
          required: [secret]
          properties:
            secret: {type: string, pattern: '^whsec_[A-Za-z0-9+/]+=*$', description: The signing secret.}
    WebhookError:
      type: object
      required: [error, message]
      properties:
        error: {type: string, enum: [course_not_found, event_not_found, idempotency_key_reused, too_many_webhooks, webhook_not_found]}
        message: {type: string}
        field: {type: string}
