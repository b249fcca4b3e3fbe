components:
  parameters:
    Actor:
      description: The user on whose behalf the request is made, for the audit log. Daemons send the user ID.
      example: olga@example.org
      in: header
      name: X-Actor
      schema:
        maxLength: 100
        minLength: 1
        type: string
    CourseId:
      in: path
      name: course_id
      required: true
      schema:
        $ref: '#/components/schemas/StepikId'
    Cursor:
      description: next_cursor of the previous page.
      in: query
      name: cursor
      schema:
        type: string
    IdempotencyKey:
      description: A value unique to this request, of up to 200 printable characters.
      example: 7f8a1c9e-connect-anna
      in: header
      name: Idempotency-Key
      schema:
        maxLength: 200
        minLength: 1
        type: string
    IfMatch:
      description: The ETag that this update is based on. The request is rejected if the resource has changed.
      in: header
      name: If-Match
      schema:
        type: string
    Lang:
      description: The language of the texts. Defaults to Accept-Language, then the student's language.
      in: query
      name: lang
      schema:
        $ref: '#/components/schemas/Locale'
    Limit:
      in: query
      name: limit
      schema:
        default: 50
        maximum: 500
        minimum: 1
        type: integer
    SellerId:
      description: Optional if you have access to only one shop.
      in: query
      name: seller_id
      schema:
        format: uuid
        type: string
    TaskId:
      in: path
      name: task_id
      required: true
      schema:
        format: uuid
        type: string
    UserId:
      in: path
      name: id
      required: true
      schema:
        format: uuid
        type: string
    WebhookId:
      in: path
      name: webhook_id
      required: true
      schema:
        format: uuid
        type: string
  responses:
    BadInput:
      content:
        application/json:
          examples:
            invalidJson:
              value:
                error: invalid_json
                message: The body is not valid JSON (at byte 12).
            invalidValue:
              value:
                error: invalid_value
                field: email
                message: Enter a valid email address, such as name@example.org.
            missingField:
              value:
                error: missing_field
                field: email
                message: This field is required.
            unknownField:
              value:
                error: unknown_field
                field: emial
                message: Unknown field.
            wrongType:
              value:
                error: wrong_type
                field: stepik_user_id
                message: Must be an integer, not string.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`invalid_json`, `missing_field`, `wrong_type`, `unknown_field`, `invalid_value`. Nothing was changed.

        '
    CourseNotFound:
      content:
        application/json:
          example:
            error: course_not_found
            field: course_id
            message: Course 7 is not connected here.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`course_not_found`.'
    Forbidden:
      content:
        application/json:
          example:
            error: forbidden
            message: This key has no scope "grants".
          schema:
            $ref: '#/components/schemas/Error'
      description: '`forbidden`: the key lacks this scope, or its owner lacks permission.'
    KeyReused:
      content:
        application/json:
          example:
            error: idempotency_key_reused
            field: Idempotency-Key
            message: This idempotency key was already used for a different request. Use a new key.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`idempotency_key_reused`, `limit_reached`.'
    LessonNotFound:
      content:
        application/json:
          example:
            error: lesson_not_found
            field: lesson_id
            message: The course has no lesson 999.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`course_not_found`, `lesson_not_found`.'
    NotFound:
      content:
        application/json:
          example:
            error: not_found
            field: id
            message: Nothing with this ID was found in your account.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`not_found`.'
    NotModified:
      description: Not modified.
      headers:
        ETag:
          schema:
            type: string
    NothingSold:
      content:
        application/json:
          example:
            error: not_found
            field: order_id
            message: Order not found.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`not_found`: the shop, product, promo code or order does not exist or is not accessible.'
    OlderRefusal:
      content:
        application/json:
          example:
            error: Task not found.
            success: false
          schema:
            additionalProperties: false
            properties:
              error:
                type: string
              success:
                enum:
                - false
                type: boolean
            required:
            - success
            - error
            type: object
      description: An error in the legacy format.
    Outdated:
      content:
        application/json:
          example:
            error: outdated
            field: If-Match
            message: The resource has changed since you retrieved it. Retrieve it again.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`outdated`: the resource no longer matches `If-Match`. Nothing was changed.'
    StructureUnknown:
      content:
        application/json:
          example:
            error: structure_unknown
            field: course_id
            message: The lessons of this course have not been synced from Stepik yet. This usually takes less than a minute
              after connecting. Try again shortly.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`structure_unknown`: the course has not been synced from Stepik yet; the message says why.'
    StudentEnd:
      content:
        application/json:
          example:
            access_until: '2030-06-30T20:59:59.000000Z'
            course_access_until: null
            course_id: 247644
            stays_open:
            - cause: bought
              lessons: 3
              until: null
          schema:
            additionalProperties: false
            properties:
              access_until:
                $ref: '#/components/schemas/NullableTime'
              course_access_until:
                $ref: '#/components/schemas/NullableTime'
              course_id:
                $ref: '#/components/schemas/StepikId'
              stays_open:
                description: Purchases and gifts that outlast the student's access expiry.
                items:
                  properties:
                    cause:
                      type: string
                    lessons:
                      description: How many; null for the whole course.
                      nullable: true
                      type: integer
                    until:
                      $ref: '#/components/schemas/NullableTime'
                  required:
                  - cause
                  - until
                  - lessons
                  type: object
                type: array
            required:
            - course_id
            - access_until
            - course_access_until
            - stays_open
            type: object
      description: The current expiry.
    TooManyRequests:
      content:
        application/json:
          example:
            error: too_many_requests
            message: 'This key has sent too many requests: 600 a minute are served.'
          schema:
            $ref: '#/components/schemas/Error'
      description: '`too_many_requests`: the key has exceeded its rate limit.'
      headers:
        RateLimit-Limit:
          schema:
            type: integer
        RateLimit-Remaining:
          schema:
            type: integer
        RateLimit-Reset:
          schema:
            type: integer
        Retry-After:
          schema:
            type: integer
    Unauthorized:
      content:
        application/json:
          example:
            error: unauthorized
            message: 'A token or key is needed: Authorization: Bearer <token>.'
          schema:
            $ref: '#/components/schemas/Error'
      description: '`unauthorized`: the token or key is missing or invalid.'
      headers:
        WWW-Authenticate:
          schema:
            type: string
    Unavailable:
      content:
        application/json:
          example:
            error: database_unavailable
            message: The database is temporarily unavailable. Nothing was changed. Try again in a few seconds.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`database_unavailable`: nothing was changed, try again after `Retry-After` seconds. `outcome_unknown`:
        the connection broke while committing; check the result, or retry with the same Idempotency-Key. `unavailable`: another
        dependency is down or overloaded.'
      headers:
        Retry-After:
          schema:
            type: integer
    UserNotFound:
      content:
        application/json:
          example:
            error: user_not_found
            field: id
            message: User not found.
          schema:
            $ref: '#/components/schemas/Error'
      description: '`user_not_found`.'
    WebhookNotFound:
      content:
        application/json:
          example:
            error: webhook_not_found
            field: webhook_id
            message: Webhook not found.
          schema:
            $ref: '#/components/schemas/WebhookError'
      description: '`webhook_not_found`.'
  schemas:
    Accepted:
      properties:
        poll_path:
          description: The path to poll for the result.
          type: string
        request_id:
          format: uuid
          type: string
      required:
      - request_id
      - poll_path
      type: object
    AcceptedCheck:
      allOf:
      - $ref: '#/components/schemas/Accepted'
      - properties:
          enrollment_checks:
            description: Only the bot gets these further requests, for courses that the student may have joined.
            items:
              properties:
                course_id:
                  $ref: '#/components/schemas/StepikId'
                request_id:
                  format: uuid
                  type: string
              required:
              - course_id
              - request_id
              type: object
            type: array
          estimate_seconds:
            minimum: 1
            nullable: true
            type: integer
          note:
            type: string
          waiting:
            description: Requests ahead of this one.
            minimum: 0
            type: integer
        required:
        - estimate_seconds
        - waiting
        type: object
    AccessStatus:
      enum:
      - open
      - revoked
      - access_ended
      - course_closed
      - no_video
      - no_subscription
      - no_account
      - no_stepik_account
      - no_code
      - course_paused
      - not_enrolled
      - left_course
      - teaches
      - not_connected
      - not_checked
      - stepik_unreadable
      - purchase_required
      - steps_missing
      - waiting_for_review
      - no_attempts_left
      - tasks_not_open
      - tasks_closed
      - waits_for_days
      - scheduled
      - waits_for_previous
      - waits_for_author
      - cannot_be_passed
      - not_in_course
      - pending
      - requested
      - retrying
      - needs_author
      - video_unavailable
      - being_decided
      type: string
    Audit:
      properties:
        dry_run:
          type: boolean
        extra:
          description: Boomstream buyers without a grant.
          type: integer
        missing:
          description: At Boomstream.
          type: integer
        repaired:
          type: integer
        started_at:
          $ref: '#/components/schemas/NullableTime'
        wrong_expiry_count:
          type: integer
      required:
      - dry_run
      - missing
      - extra
      - wrong_expiry_count
      - repaired
      - started_at
      type: object
    AwaitedDate:
      description: The unlock date that is still ahead of this student in a locked lesson.
      format: date-time
      nullable: true
      type: string
    Course:
      properties:
        access_until:
          $ref: '#/components/schemas/NullableTime'
        archived_at:
          $ref: '#/components/schemas/NullableTime'
        connected_at:
          $ref: '#/components/schemas/Time'
        contact:
          description: 'The author''s contact: an email address, a Telegram username or a URL.'
          nullable: true
          type: string
        course_id:
          $ref: '#/components/schemas/StepikId'
        default_subscription:
          nullable: true
          type: string
        has_boomstream_key:
          type: boolean
        source:
          enum:
          - environment
          - admin
          type: string
        state:
          enum:
          - connected
          - paused
          type: string
        stepik_client_id:
          type: string
        sweep_interval_seconds:
          nullable: true
          type: integer
        title:
          type: string
        unlock_on_review:
          type: boolean
        updated_at:
          $ref: '#/components/schemas/Time'
      required:
      - course_id
      - title
      - state
      - source
      - stepik_client_id
      - has_boomstream_key
      - default_subscription
      - access_until
      - sweep_interval_seconds
      - unlock_on_review
      - contact
      - connected_at
      - updated_at
      type: object
    CourseDetails:
      allOf:
      - $ref: '#/components/schemas/Course'
      - properties:
          health:
            $ref: '#/components/schemas/CourseHealth'
          is_structure_synced:
            description: False until the first Stepik sync.
            type: boolean
          lessons_nobody_can_pass:
            description: Lessons without tasks, which unlock by the rule given here.
            items:
              allOf:
              - $ref: '#/components/schemas/LessonSummary'
              - properties:
                  rule:
                    $ref: '#/components/schemas/GoverningRule'
                required:
                - rule
                type: object
            type: array
          lessons_without_video:
            items:
              $ref: '#/components/schemas/LessonSummary'
            type: array
          modules:
            items:
              properties:
                lessons:
                  items:
                    allOf:
                    - $ref: '#/components/schemas/Lesson'
                    - properties:
                        media:
                          items:
                            $ref: '#/components/schemas/MediaPart'
                          type: array
                        rule:
                          $ref: '#/components/schemas/GoverningRule'
                        unlock_not_before:
                          $ref: '#/components/schemas/NullableTime'
                      required:
                      - media
                      - rule
                      type: object
                  type: array
                module_id:
                  $ref: '#/components/schemas/StepikId'
                position:
                  type: integer
                title:
                  type: string
                unlock_not_before:
                  $ref: '#/components/schemas/NullableTime'
              required:
              - module_id
              - title
              - position
              - lessons
              type: object
            type: array
          provider:
            $ref: '#/components/schemas/ProviderHealth'
          rules:
            items:
              $ref: '#/components/schemas/Rule'
            type: array
          subscriptions:
            items:
              $ref: '#/components/schemas/SubscriptionUse'
            type: array
          videos_without_lesson:
            description: Attached to lessons that are not, or no longer, in the course.
            items:
              $ref: '#/components/schemas/MediaPart'
            type: array
        required:
        - is_structure_synced
        - modules
        - lessons_without_video
        - videos_without_lesson
        - lessons_nobody_can_pass
        - subscriptions
        - rules
        - health
        - provider
        type: object
    CourseHealth:
      description: Stepik sync health. Has only ok and problems until the first sync.
      properties:
        can_view_grades:
          type: boolean
        checked_at:
          $ref: '#/components/schemas/NullableTime'
        has_learners_group:
          type: boolean
        last_error:
          nullable: true
          type: string
        last_good_sweep_at:
          $ref: '#/components/schemas/NullableTime'
        ok:
          type: boolean
        pages_done:
          type: integer
        pages_expected:
          type: integer
        problems:
          description: Messages for the author.
          items:
            type: string
          type: array
        structure_synced_at:
          $ref: '#/components/schemas/NullableTime'
        students:
          type: integer
        token_state:
          type: string
      required:
      - ok
      - problems
      type: object
    DeliveryState:
      enum:
      - pending
      - delivered
      - failed
      type: string
    Email:
      description: Users without an email address have a placeholder in `no-mail.invalid`, to which nothing is sent.
      format: email
      maxLength: 254
      type: string
    Error:
      additionalProperties: true
      description: A rejected bulk request also includes its report.
      properties:
        error:
          enum:
          - course_ambiguous
          - course_not_found
          - database_unavailable
          - duplicate
          - forbidden
          - set_by_environment
          - has_another_account
          - idempotency_key_reused
          - invalid_json
          - invalid_value
          - lesson_not_found
          - limit_reached
          - missing_field
          - module_not_found
          - no_stepik_account
          - not_found
          - outcome_unknown
          - outdated
          - proof_not_found
          - request_not_found
          - rule_not_found
          - structure_unknown
          - too_many_keys
          - too_many_requests
          - unauthorized
          - unavailable
          - unknown_field
          - user_not_found
          - wrong_code
          - wrong_type
          type: string
        field:
          type: string
        message:
          type: string
      required:
      - error
      - message
      type: object
    GoverningRule:
      properties:
        days:
          type: integer
        rule:
          $ref: '#/components/schemas/RuleName'
        scope:
          enum:
          - course
          - module
          - lesson
          - default
          type: string
        scope_id:
          format: int64
          nullable: true
          type: integer
      required:
      - rule
      - scope
      - scope_id
      type: object
    Grant:
      properties:
        attempts:
          type: integer
        cause:
          type: string
        confirmed_at:
          $ref: '#/components/schemas/NullableTime'
        end_date:
          $ref: '#/components/schemas/NullableTime'
        grant_id:
          format: uuid
          type: string
        next_attempt_at:
          $ref: '#/components/schemas/NullableTime'
        priority:
          enum:
          - fresh
          - backfill
          type: string
        provider_reason:
          description: Boomstream's last response.
          nullable: true
          type: string
        queued_at:
          $ref: '#/components/schemas/NullableTime'
        requested_at:
          $ref: '#/components/schemas/NullableTime'
        revoke_reason:
          nullable: true
          type: string
        revoked_at:
          $ref: '#/components/schemas/NullableTime'
        revoked_by:
          nullable: true
          type: string
        state:
          $ref: '#/components/schemas/GrantState'
        subscription_code:
          type: string
      required:
      - grant_id
      - subscription_code
      - state
      - cause
      - priority
      - attempts
      - provider_reason
      - next_attempt_at
      - queued_at
      - requested_at
      - confirmed_at
      - revoked_at
      - revoked_by
      - revoke_reason
      - end_date
      type: object
    GrantState:
      enum:
      - pending
      - requested
      - confirmed
      - failed
      - revoked
      type: string
    Key:
      maxLength: 512
      minLength: 1
      type: string
    KeyProvider:
      enum:
      - stepik
      - boomstream
      type: string
    LegacyTask:
      additionalProperties: false
      properties:
        package_data:
          properties:
            features:
              additionalProperties:
                type: string
              description: The fields of the package, as the buyer filled them in.
              type: object
            name:
              type: string
          required:
          - name
          - features
          type: object
        post_data:
          properties:
            platform:
              enum:
              - telegram
              - instagram
              - tiktok
              - youtube
              - other
              type: string
            url:
              type: string
          required:
          - url
          - platform
          type: object
        task_id:
          format: uuid
          type: string
        user_data:
          description: Both are empty if the buyer has not linked Telegram.
          properties:
            telegram_id:
              type: string
            username:
              type: string
          required:
          - telegram_id
          - username
          type: object
      required:
      - task_id
      - post_data
      - user_data
      - package_data
      type: object
    Lesson:
      properties:
        gradable_steps:
          type: integer
        is_removed:
          description: Stepik no longer lists it.
          type: boolean
        lesson_id:
          $ref: '#/components/schemas/StepikId'
        position:
          type: integer
        title:
          type: string
      required:
      - lesson_id
      - title
      - position
      - gradable_steps
      - is_removed
      type: object
    LessonAccessRequest:
      additionalProperties: false
      properties:
        course:
          $ref: '#/components/schemas/StepikId'
        lesson:
          $ref: '#/components/schemas/StepikId'
        message_to_student:
          $ref: '#/components/schemas/MessageToStudent'
        reason:
          $ref: '#/components/schemas/Reason'
        user:
          $ref: '#/components/schemas/UserName'
      required:
      - user
      - course
      - lesson
      - reason
      type: object
    LessonSummary:
      properties:
        lesson_id:
          $ref: '#/components/schemas/StepikId'
        module_title:
          type: string
        title:
          type: string
      required:
      - lesson_id
      - title
      - module_title
      type: object
    ListedGrant:
      allOf:
      - $ref: '#/components/schemas/Grant'
      - properties:
          boom_media:
            type: string
          course_id:
            $ref: '#/components/schemas/StepikId'
          earliest_passed_at:
            $ref: '#/components/schemas/NullableTime'
          email:
            type: string
          latest_passed_at:
            $ref: '#/components/schemas/NullableTime'
          lesson_id:
            $ref: '#/components/schemas/StepikId'
          seen_at:
            $ref: '#/components/schemas/NullableTime'
          updated_at:
            $ref: '#/components/schemas/NullableTime'
          user_id:
            format: uuid
            type: string
        required:
        - user_id
        - email
        - course_id
        - lesson_id
        - boom_media
        - earliest_passed_at
        - latest_passed_at
        - seen_at
        - updated_at
        type: object
    Locale:
      default: ru
      enum:
      - ru
      - uk
      - en
      type: string
    MediaCode:
      example: HOP3CJoH
      pattern: ^[A-Za-z0-9]{8}$
      type: string
    MediaPart:
      properties:
        boom_media:
          $ref: '#/components/schemas/MediaCode'
        lesson_id:
          $ref: '#/components/schemas/StepikId'
        part:
          $ref: '#/components/schemas/Part'
        subscription_code:
          nullable: true
          type: string
        title:
          type: string
      required:
      - lesson_id
      - part
      - boom_media
      - subscription_code
      - title
      type: object
    MediaReport:
      properties:
        added:
          type: integer
        changed:
          type: integer
        changed_lessons:
          items:
            $ref: '#/components/schemas/StepikId'
          type: array
        dry_run:
          type: boolean
        refused:
          type: integer
        removed:
          description: Videos removed when the whole map is replaced.
          type: integer
        rows:
          items:
            properties:
              error:
                type: string
              field:
                type: string
              lesson_id:
                $ref: '#/components/schemas/StepikId'
              message:
                type: string
              outcome:
                enum:
                - added
                - changed
                - unchanged
                - refused
                type: string
              part:
                $ref: '#/components/schemas/Part'
              row:
                type: integer
            required:
            - row
            - lesson_id
            - part
            - outcome
            type: object
          type: array
        unchanged:
          type: integer
      required:
      - dry_run
      - added
      - changed
      - unchanged
      - refused
      - removed
      - changed_lessons
      - rows
      type: object
    MessageToStudent:
      description: The message shown to the student. A neutral text is used if omitted or empty.
      maxLength: 500
      type: string
    Money:
      additionalProperties: false
      properties:
        amount:
          description: 'A plain decimal: 1500 or 1500.50.'
          type: string
        currency:
          description: XTR is Telegram Stars.
          enum:
          - RUB
          - UAH
          - USD
          - EUR
          - USDT
          - TON
          - XTR
          type: string
      required:
      - currency
      - amount
      type: object
    NextCursor:
      nullable: true
      type: string
    NullableTime:
      format: date-time
      nullable: true
      type: string
    Order:
      properties:
        code:
          nullable: true
          type: string
        created_at:
          $ref: '#/components/schemas/Time'
        email:
          description: Empty if the buyer account was deleted.
          type: string
        ends_at:
          $ref: '#/components/schemas/NullableTime'
        is_complimentary:
          description: Granted manually for free.
          type: boolean
        is_test:
          description: Paid by staff in test mode, with no real money.
          type: boolean
        number:
          description: The order number. Starts at 1 for each seller.
          format: int64
          type: integer
        order_id:
          format: uuid
          type: string
        paid_at:
          $ref: '#/components/schemas/NullableTime'
        product_id:
          format: uuid
          type: string
        quantity:
          description: The number of items. The total covers all of them.
          type: integer
        returned:
          description: The number of items refunded individually.
          type: integer
        seller_id:
          format: uuid
          type: string
        state:
          $ref: '#/components/schemas/OrderState'
        title:
          type: string
        total:
          $ref: '#/components/schemas/Money'
        tracking_tag:
          description: The ?from= tag of the tracking link that the buyer followed.
          nullable: true
          type: string
        unlock_mode:
          $ref: '#/components/schemas/UnlockMode'
        user_id:
          format: uuid
          type: string
      required:
      - order_id
      - number
      - seller_id
      - product_id
      - user_id
      - email
      - title
      - total
      - code
      - state
      - is_complimentary
      - created_at
      - paid_at
      - ends_at
      type: object
    OrderDetails:
      allOf:
      - $ref: '#/components/schemas/Order'
      - properties:
          payments:
            items:
              $ref: '#/components/schemas/Payment'
            type: array
          refunds:
            items:
              $ref: '#/components/schemas/Refund'
            type: array
        required:
        - payments
        - refunds
        type: object
    OrderState:
      enum:
      - open
      - paid
      - expired
      - cancelled
      - refunded
      type: string
    Part:
      description: The order of the lesson's videos.
      maximum: 99
      minimum: 1
      type: integer
    Payment:
      properties:
        amount:
          $ref: '#/components/schemas/Money'
        created_at:
          $ref: '#/components/schemas/Time'
        payment_id:
          format: uuid
          type: string
        provider:
          type: string
        state:
          enum:
          - pending
          - requested
          - open
          - succeeded
          - cancelled
          - failed
          type: string
        succeeded_at:
          $ref: '#/components/schemas/NullableTime'
      required:
      - payment_id
      - provider
      - amount
      - state
      - created_at
      - succeeded_at
      type: object
    ProviderHealth:
      description: Boomstream connection health. Has only ok and problem until the first call.
      properties:
        circuit:
          type: string
        last_ok_at:
          $ref: '#/components/schemas/NullableTime'
        ok:
          type: boolean
        pending_backfill_grants:
          type: integer
        pending_expiry_updates:
          description: Buyers whose new access expiry has not been sent to Boomstream yet.
          minimum: 0
          type: integer
        pending_new_grants:
          type: integer
        problem:
          nullable: true
          type: string
        rate_per_second:
          type: number
      required:
      - ok
      - problem
      type: object
    Reason:
      description: Recorded in the audit log. Visible to staff only.
      maxLength: 500
      minLength: 1
      type: string
    Refund:
      properties:
        amount:
          $ref: '#/components/schemas/Money'
        created_at:
          $ref: '#/components/schemas/Time'
        payment_id:
          format: uuid
          type: string
        reason:
          type: string
        refund_id:
          format: uuid
          type: string
        refunded_at:
          $ref: '#/components/schemas/NullableTime'
        state:
          description: '`requested`: the provider has been called. A failed refund must be retried or sent manually.'
          enum:
          - pending
          - requested
          - succeeded
          - failed
          type: string
      required:
      - refund_id
      - payment_id
      - amount
      - state
      - reason
      - created_at
      - refunded_at
      type: object
    Request:
      properties:
        actor:
          type: string
        audit:
          allOf:
          - $ref: '#/components/schemas/Audit'
          - properties:
              findings:
                description: What was found. An object or a list.
                nullable: true
            type: object
        course_id:
          $ref: '#/components/schemas/StepikId'
        detail:
          description: Why it was rejected or failed.
          nullable: true
          type: string
        finished_at:
          $ref: '#/components/schemas/NullableTime'
        kind:
          enum:
          - grant
          - revoke
          - sync
          - audit
          - devices
          - takeover
          type: string
        lesson_id:
          format: int64
          nullable: true
          type: integer
        outcome:
          description: 'For a sync: checked, cooldown, not_enrolled, failed. For a reconciliation: done, failed.'
          nullable: true
          type: string
        request_id:
          format: uuid
          type: string
        requested_at:
          $ref: '#/components/schemas/Time'
        state:
          enum:
          - pending
          - running
          - done
          - refused
          type: string
        stepik_user_id:
          format: int64
          nullable: true
          type: integer
        user_id:
          format: uuid
          nullable: true
          type: string
      required:
      - request_id
      - kind
      - course_id
      - lesson_id
      - user_id
      - stepik_user_id
      - actor
      - requested_at
      - state
      - detail
      - finished_at
      type: object
    Rule:
      properties:
        days:
          type: integer
        rule:
          $ref: '#/components/schemas/RuleName'
        scope:
          enum:
          - course
          - module
          - lesson
          type: string
        scope_id:
          $ref: '#/components/schemas/StepikId'
      required:
      - scope
      - scope_id
      - rule
      type: object
    RuleName:
      enum:
      - on_pass
      - always
      - on_enrollment
      - with_previous
      - after_days
      - manual
      type: string
    StepikId:
      format: int64
      minimum: 1
      type: integer
    Student:
      allOf:
      - $ref: '#/components/schemas/User'
      - properties:
          courses:
            description: The user's Stepik courses that are visible to the caller.
            items:
              $ref: '#/components/schemas/StepikId'
            type: array
          created_by:
            description: The identifier used in the audit log.
            nullable: true
            type: string
          telegram_username:
            type: string
        required:
        - telegram_username
        - created_by
        - courses
        type: object
    SubscriptionCode:
      description: 'Default: the course''s default.'
      pattern: ^[A-Za-z0-9_-]{1,64}$
      type: string
    SubscriptionUse:
      properties:
        exposed_lesson_count:
          description: Lessons that anybody with the subscription's code can open at Boomstream, passed or not.
          type: integer
        is_default:
          type: boolean
        kind:
          description: 'Null: not known yet.'
          enum:
          - group
          - single
          - null
          nullable: true
          type: string
        lessons:
          items:
            $ref: '#/components/schemas/StepikId'
          type: array
        sentence:
          description: An explanation for the author.
          type: string
        subscription_code:
          type: string
        videos:
          type: integer
      required:
      - subscription_code
      - kind
      - is_default
      - lessons
      - videos
      - exposed_lesson_count
      - sentence
      type: object
    Task:
      properties:
        address:
          description: The link that the buyer submitted.
          nullable: true
          type: string
        category:
          type: string
        comment:
          description: The buyer's comment.
          type: string
        course_id:
          format: int64
          type: integer
        created_at:
          format: date-time
          type: string
        due_at:
          description: The deadline.
          format: date-time
          nullable: true
          type: string
        ended_at:
          format: date-time
          nullable: true
          type: string
        failed_attempt_count:
          description: The number of failed attempts.
          type: integer
        fields:
          additionalProperties:
            type: string
          description: Values of the package's custom fields.
          type: object
        file:
          description: The name of the attached file.
          nullable: true
          type: string
        leased_until:
          format: date-time
          nullable: true
          type: string
        lesson_id:
          description: The lesson that the work belongs to.
          format: int64
          nullable: true
          type: integer
        number:
          description: The task number shown to users.
          format: int64
          type: integer
        package_id:
          format: uuid
          type: string
        reply_to:
          description: The earlier task whose result the buyer replies to.
          format: uuid
          nullable: true
          type: string
        result:
          description: The result, or why there is none.
          nullable: true
          type: string
        state:
          $ref: '#/components/schemas/TaskState'
        task_id:
          format: uuid
          type: string
        title:
          description: The package title.
          type: string
        token:
          description: The token of the current lease. Send it with every report.
          format: int64
          nullable: true
          type: integer
      required:
      - task_id
      - number
      - package_id
      - course_id
      - title
      - category
      - address
      - comment
      - fields
      - file
      - state
      - failed_attempt_count
      - created_at
      - due_at
      - ended_at
      - result
      - token
      - leased_until
      type: object
    TaskError:
      example:
        error: lease_lost
        field: token
        message: This lease has expired. The task has been or will be reassigned.
      properties:
        error:
          enum:
          - lease_lost
          - task_state
          - invalid_value
          - duplicate
          type: string
        field:
          type: string
        message:
          type: string
      required:
      - error
      - message
      type: object
    TaskState:
      enum:
      - waiting
      - leased
      - done
      - failed
      - cancelled
      type: string
    Time:
      format: date-time
      type: string
    UnlockMode:
      description: How videos unlock. `mixed` means `on_progress` in courses restricted to buyers and `immediate` in the others.
      enum:
      - immediate
      - on_progress
      - mixed
      - no_videos
      type: string
    User:
      properties:
        boom_code_version:
          description: Increases by one with each new code.
          type: integer
        created_at:
          $ref: '#/components/schemas/Time'
        email:
          $ref: '#/components/schemas/Email'
        first_name:
          type: string
        has_boom_code:
          type: boolean
        id:
          format: uuid
          type: string
        last_name:
          type: string
        locale:
          $ref: '#/components/schemas/Locale'
        phone:
          description: Digits, with the country code. Entered by staff; the bot uses it to identify the user.
          nullable: true
          type: string
        role:
          deprecated: true
          description: Always student. See `/v1/users/{id}/roles` for additional roles.
          enum:
          - student
          - author
          - operator
          type: string
        stepik_user_id:
          format: int64
          nullable: true
          type: integer
        telegram_id:
          format: int64
          nullable: true
          type: integer
      required:
      - id
      - email
      - first_name
      - last_name
      - stepik_user_id
      - telegram_id
      - phone
      - role
      - locale
      - has_boom_code
      - boom_code_version
      - created_at
      type: object
    UserName:
      description: A user's ID or email address.
      type: string
    UserWithCode:
      allOf:
      - $ref: '#/components/schemas/User'
      - properties:
          boom_code:
            description: The generated code, returned only in this response. Omitted if the caller supplied it.
            pattern: ^[0-9]{9}$
            type: string
        type: object
    Webhook:
      properties:
        course_id:
          description: 'Null: all courses that the owner can edit.'
          format: int64
          nullable: true
          type: integer
        created_at:
          $ref: '#/components/schemas/Time'
        disabled_reason:
          description: '`gone`: the endpoint returned 410. `failing`: deliveries failed for three days.'
          enum:
          - gone
          - failing
          nullable: true
          type: string
        failing_since:
          $ref: '#/components/schemas/NullableTime'
        includes_contact_details:
          type: boolean
        old_secret_expires_at:
          $ref: '#/components/schemas/NullableTime'
        owner:
          description: Email address; null for the admin token.
          nullable: true
          type: string
        state:
          enum:
          - active
          - paused
          - disabled
          type: string
        types:
          $ref: '#/components/schemas/WebhookTypes'
        url:
          $ref: '#/components/schemas/WebhookUrl'
        webhook_id:
          format: uuid
          type: string
      required:
      - webhook_id
      - url
      - types
      - course_id
      - includes_contact_details
      - owner
      - state
      - disabled_reason
      - failing_since
      - old_secret_expires_at
      - created_at
      type: object
    WebhookError:
      properties:
        error:
          enum:
          - course_not_found
          - event_not_found
          - idempotency_key_reused
          - too_many_webhooks
          - webhook_not_found
          type: string
        field:
          type: string
        message:
          type: string
      required:
      - error
      - message
      type: object
    WebhookTypes:
      items:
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
        type: string
      minItems: 1
      type: array
    WebhookUrl:
      description: An https:// URL with a public host.
      format: uri
      maxLength: 1000
      type: string
    WebhookWithSecret:
      allOf:
      - $ref: '#/components/schemas/Webhook'
      - properties:
          secret:
            description: The signing secret.
            pattern: ^whsec_[A-Za-z0-9+/]+=*$
            type: string
        required:
        - secret
        type: object
  securitySchemes:
    adminToken:
      description: ADMIN_API_TOKEN of web-gateway.
      scheme: bearer
      type: http
    apiKey:
      bearerFormat: cgk_ and 64 hexadecimal digits
      description: A personal API key.
      scheme: bearer
      type: http
    daemonToken:
      description: One of DAEMON_TOKENS, with `X-Actor` for a person.
      scheme: bearer
      type: http
    session:
      description: The site's session cookie.
      in: cookie
      name: __Host-session
      type: apiKey
info:
  title: Coursegate
  version: 1.0.0
openapi: 3.0.3
paths:
  /api/stats/admin:
    get:
      description: Posts are tasks. Team members need the `sales` permission to see orders.
      operationId: getLegacyStatistics
      responses:
        '200':
          content:
            application/json:
              schema:
                additionalProperties: false
                properties:
                  active_posts:
                    type: integer
                  active_users:
                    description: People who have used a unit in the last 30 days.
                    type: integer
                  completed_posts:
                    type: integer
                  packages_count:
                    type: integer
                  paid_orders:
                    type: integer
                  recent_orders:
                    description: The last ten.
                    items:
                      properties:
                        amount:
                          type: number
                        created_at:
                          format: date-time
                          type: string
                        currency:
                          type: string
                        id:
                          format: int64
                          type: integer
                        status:
                          type: string
                        title:
                          type: string
                      required:
                      - id
                      - title
                      - status
                      - amount
                      - currency
                      - created_at
                      type: object
                    type: array
                  total_orders:
                    type: integer
                  total_posts:
                    type: integer
                  total_revenue:
                    description: Without refunds, in the currency of the first order that was paid; other currencies are left
                      out.
                    type: number
                  total_users:
                    description: People with an order or a task.
                    type: integer
                required:
                - total_users
                - active_users
                - total_orders
                - paid_orders
                - total_revenue
                - total_posts
                - active_posts
                - completed_posts
                - packages_count
                - recent_orders
                type: object
          description: Statistics for the caller's courses.
        '400':
          $ref: '#/components/responses/OlderRefusal'
        '401':
          $ref: '#/components/responses/OlderRefusal'
        '403':
          $ref: '#/components/responses/OlderRefusal'
        '429':
          $ref: '#/components/responses/OlderRefusal'
        '503':
          $ref: '#/components/responses/OlderRefusal'
      summary: Get user, order and task statistics (legacy API)
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /api/tasks/pending:
    get:
      description: 'The listed tasks are leased to this key, and are listed again until a status is reported.

        Under `/api`, unknown fields and parameters are ignored. Two more routes need no key, and return 503 when tasks cannot

        be leased: `GET /api/bot/status` returns `{"status": "running"}`, and `GET /health` returns `{"status": "healthy"}`.

        '
      operationId: leaseLegacyTasks
      parameters:
      - description: Capped at 50.
        in: query
        name: limit
        schema:
          default: 10
          minimum: 1
          type: integer
      responses:
        '200':
          content:
            application/json:
              schema:
                additionalProperties: false
                properties:
                  success:
                    type: boolean
                  tasks_sent:
                    items:
                      $ref: '#/components/schemas/LegacyTask'
                    type: array
                required:
                - success
                - tasks_sent
                type: object
          description: Pending tasks.
        '400':
          $ref: '#/components/responses/OlderRefusal'
        '401':
          $ref: '#/components/responses/OlderRefusal'
        '403':
          $ref: '#/components/responses/OlderRefusal'
        '429':
          $ref: '#/components/responses/OlderRefusal'
        '503':
          $ref: '#/components/responses/OlderRefusal'
      summary: Lease pending tasks (legacy API)
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /api/tasks/{id}/status:
    parameters:
    - in: path
      name: id
      required: true
      schema:
        format: uuid
        type: string
    put:
      description: '`created`, `sent` and `processing` renew the lease. After `failed` the task is retried according to its
        package settings.'
      operationId: putLegacyTaskStatus
      requestBody:
        content:
          application/json:
            example:
              external_task_id: their_task_77
              response_data:
                note: well done
                reviewed: 1
              status: completed
            schema:
              properties:
                external_task_id:
                  description: Shown to staff on the task's page.
                  type: string
                response_data:
                  description: Shown to the buyer as names and values, up to 10,000 characters.
                  type: object
                status:
                  enum:
                  - created
                  - sent
                  - processing
                  - completed
                  - failed
                  - cancelled
                  type: string
              required:
              - status
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              schema:
                properties:
                  status:
                    type: string
                  success:
                    type: boolean
                  task_id:
                    format: uuid
                    type: string
                required:
                - success
                - task_id
                - status
                type: object
          description: The status was updated.
        '400':
          $ref: '#/components/responses/OlderRefusal'
        '401':
          $ref: '#/components/responses/OlderRefusal'
        '403':
          $ref: '#/components/responses/OlderRefusal'
        '404':
          $ref: '#/components/responses/OlderRefusal'
        '409':
          $ref: '#/components/responses/OlderRefusal'
        '429':
          $ref: '#/components/responses/OlderRefusal'
        '503':
          $ref: '#/components/responses/OlderRefusal'
      summary: Update the status of a task (legacy API)
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /healthz:
    get:
      description: For readiness, use `/ready` on the admin port.
      operationId: health
      parameters:
      - description: With any value, also checks that videos, notifications and backups work. This is for uptime monitors.
        in: query
        name: deep
        schema:
          type: string
      responses:
        '200':
          content:
            application/json:
              example:
                status: ok
              schema:
                properties:
                  status:
                    enum:
                    - ok
                    type: string
                required:
                - status
                type: object
          description: The server is up.
        '503':
          content:
            application/json:
              example:
                failing:
                - stepik-sync
                status: failing
              schema:
                properties:
                  failing:
                    description: '`database`, `broker`, `stepik`, `boomstream`, `mail`, `backup`, `disk`, `keep-queues`, the
                      name of a daemon, or `course` for a course''s problem of which no administrator can get a message.'
                    items:
                      type: string
                    type: array
                  status:
                    enum:
                    - failing
                    type: string
                required:
                - status
                - failing
                type: object
          description: Only with `deep`. Something has stopped working, or soon will.
      security: []
      summary: Check that the HTTP server is up
      tags:
      - health
      x-stability: stable
  /v1/courses:
    get:
      operationId: listCourses
      parameters:
      - $ref: '#/components/parameters/Limit'
      - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          content:
            application/json:
              example:
                courses:
                - access_until: null
                  connected_at: '2026-01-02T03:04:05.678901Z'
                  contact: '@anna_ivanova'
                  course_id: 247644
                  default_subscription: SBXGROUP
                  has_boomstream_key: true
                  health:
                    can_view_grades: true
                    checked_at: '2026-01-02T03:09:06.000000Z'
                    has_learners_group: true
                    last_error: null
                    last_good_sweep_at: '2026-01-02T03:09:05.000000Z'
                    ok: true
                    pages_done: 5
                    pages_expected: 5
                    problems: []
                    structure_synced_at: '2026-01-02T03:04:09.000000Z'
                    students: 100
                    token_state: ok
                  provider:
                    circuit: closed
                    last_ok_at: '2026-01-02T03:09:07.000000Z'
                    ok: true
                    pending_backfill_grants: 0
                    pending_new_grants: 0
                    problem: null
                    rate_per_second: 5.0
                  source: environment
                  state: connected
                  stepik_client_id: sandbox-client
                  sweep_interval_seconds: null
                  title: Sample course
                  unlock_on_review: false
                  updated_at: '2026-01-02T03:04:05.678901Z'
                next_cursor: null
              schema:
                properties:
                  courses:
                    items:
                      allOf:
                      - $ref: '#/components/schemas/Course'
                      - properties:
                          health:
                            $ref: '#/components/schemas/CourseHealth'
                          provider:
                            $ref: '#/components/schemas/ProviderHealth'
                        required:
                        - health
                        - provider
                        type: object
                    type: array
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                required:
                - courses
                - next_cursor
                type: object
          description: Sorted by ID.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List courses and their health
      tags:
      - courses
      x-scope: read
      x-stability: stable
  /v1/courses/{course_id}:
    get:
      description: 'Structure with media and rules, what is missing on either side, lessons nobody can pass, what each subscription

        exposes, and the health of both connections.

        '
      operationId: getCourse
      responses:
        '200':
          content:
            application/json:
              example:
                access_until: null
                connected_at: '2026-01-02T03:04:05.678901Z'
                contact: '@anna_ivanova'
                course_id: 247644
                default_subscription: SBXGROUP
                has_boomstream_key: true
                health:
                  ok: true
                  problems: []
                is_structure_synced: true
                lessons_nobody_can_pass: []
                lessons_without_video: []
                modules:
                - lessons:
                  - gradable_steps: 12
                    is_removed: false
                    lesson_id: 1140055
                    media:
                    - boom_media: HOP3CJoH
                      lesson_id: 1140055
                      part: 1
                      subscription_code: null
                      title: Part 1
                    position: 1
                    rule:
                      rule: on_pass
                      scope: default
                      scope_id: null
                    title: Hello
                  module_id: 365062
                  position: 1
                  title: First steps
                provider:
                  ok: true
                  problem: null
                rules: []
                source: admin
                state: connected
                stepik_client_id: sandbox-client
                subscriptions:
                - exposed_lesson_count: 0
                  is_default: true
                  kind: group
                  lessons:
                  - 1140055
                  sentence: Used by one lesson, so its code unlocks nothing else.
                  subscription_code: SBXGROUP
                  videos: 1
                sweep_interval_seconds: null
                title: Sample course
                unlock_on_review: false
                updated_at: '2026-01-02T03:04:05.678901Z'
                videos_without_lesson: []
              schema:
                $ref: '#/components/schemas/CourseDetails'
          description: Found.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/CourseNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get a course
      tags:
      - courses
      x-scope: read
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/CourseId'
    put:
      description: 'A new course requires `stepik_client_id` and `stepik_client_secret`. Omitted fields are unchanged, and
        `null`

        clears a field. The operation is idempotent. Keys are encrypted immediately and never returned. Emits

        `course_connected` if anything other than the title and contact changed. Values from web-gateway''s environment

        can be changed only there (`set_by_environment`). A course without a title gets Stepik''s within seconds.


        A user who replaces a key that they have entered replaces it in all courses that hold that key from them, and

        whose keys they may edit. The new key is verified first. If it fails for this course, nothing changes. If it

        fails for another course, that course keeps the old key, as `other_courses` reports. The admin token changes one

        course, and verifies nothing.


        An earlier access expiry must be confirmed with the number of affected students. Send the request with `dry_run:

        true` to get `students_losing_access`, then send it again with that number. Extending or removing the expiry

        restores access and needs no confirmation.

        '
      operationId: putCourse
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              boomstream_api_key: sandbox-key
              default_subscription: SBXGROUP
              stepik_client_id: sandbox-client
              stepik_client_secret: sandbox-secret
              title: Sample course
            schema:
              additionalProperties: false
              properties:
                access_until:
                  description: When access expires; null means never.
                  format: date-time
                  nullable: true
                  type: string
                boomstream_api_key:
                  maxLength: 512
                  nullable: true
                  type: string
                contact:
                  description: 'The author''s contact for students: an email address, a Telegram username (`@anna_ivanova`,
                    `t.me/anna_ivanova`) or a URL. If null, students are sent to the course page on Stepik.'
                  maxLength: 300
                  nullable: true
                  type: string
                copy_from:
                  description: 'Only when connecting: another course of the caller. Its subscription, contact, sync interval
                    and the keys that the caller has entered fill in omitted fields. Its team is copied at once, and its videos,
                    rules, descriptions and free lessons when the lessons are synced.'
                  format: int64
                  type: integer
                copy_without_paywall:
                  description: Must be true to copy a course that requires a purchase, because the copy requires none.
                  type: boolean
                default_subscription:
                  description: An existing Boomstream subscription for the videos that name none. Without one, Coursegate
                    creates it when such a video is attached.
                  nullable: true
                  pattern: ^[A-Za-z0-9_-]{1,64}$
                  type: string
                dry_run:
                  default: false
                  description: Returns a preview and changes nothing.
                  type: boolean
                first_unlock_date:
                  description: Required to copy a course that has unlock dates. Its earliest date moves to this day, and the
                    others by as many calendar days. Each keeps its time of day in the time zone in which it was set. A day
                    in the past is refused.
                  format: date
                  type: string
                state:
                  default: connected
                  enum:
                  - connected
                  - paused
                  type: string
                stepik_client_id:
                  $ref: '#/components/schemas/Key'
                stepik_client_secret:
                  $ref: '#/components/schemas/Key'
                students_losing_access:
                  default: 0
                  description: The number of students who lose access earlier, from a dry run. Required if there are any.
                  minimum: 0
                  type: integer
                sweep_interval_seconds:
                  description: The interval between full progress syncs; null uses the stepik-sync default.
                  maximum: 86400
                  minimum: 10
                  nullable: true
                  type: integer
                title:
                  maxLength: 200
                  type: string
                unlock_on_review:
                  default: false
                  description: Unlocks a video once all unsolved tasks of its lesson wait for review on Stepik. That is not
                    a pass.
                  type: boolean
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example: &id001
                access_until: null
                connected_at: '2026-01-02T03:04:05.678901Z'
                contact: '@anna_ivanova'
                course_id: 247644
                default_subscription: SBXGROUP
                has_boomstream_key: true
                source: admin
                state: connected
                stepik_client_id: sandbox-client
                sweep_interval_seconds: null
                title: Sample course
                unlock_on_review: false
                updated_at: '2026-01-02T03:04:05.678901Z'
              schema:
                allOf:
                - $ref: '#/components/schemas/Course'
                - properties:
                    other_courses:
                      description: The other courses that held a replaced key. Absent if there are none.
                      items:
                        properties:
                          course_id:
                            format: int64
                            minimum: 1
                            type: integer
                          is_changed:
                            description: False if the course keeps the old key.
                            type: boolean
                          problem:
                            description: Why it keeps the old key, as in a key check.
                            type: string
                          provider:
                            $ref: '#/components/schemas/KeyProvider'
                          sentence:
                            description: The same in English.
                            type: string
                        required:
                        - course_id
                        - provider
                        - is_changed
                        type: object
                      type: array
                    students_losing_access:
                      description: In a dry run, the number of students who would lose access earlier.
                      minimum: 0
                      type: integer
                    students_outlasting:
                      description: In a dry run of an earlier expiry, the students whose own expiry is later. They keep access
                        until then.
                      items:
                        properties:
                          access_until:
                            format: date-time
                            type: string
                          user_id:
                            format: uuid
                            type: string
                        required:
                        - user_id
                        - access_until
                        type: object
                      type: array
                  type: object
          description: The updated course, or a preview with `dry_run`.
        '201':
          content:
            application/json:
              example: *id001
              schema:
                $ref: '#/components/schemas/Course'
          description: Connected. Its structure and its students are synced next.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/CourseNotFound'
        '409':
          content:
            application/json:
              example:
                error: set_by_environment
                field: stepik_client_id
                message: 'This course is given by the environment of web-gateway: change STEPIK_CLIENT_ID there and start
                  it again.'
              schema:
                $ref: '#/components/schemas/Error'
          description: '`set_by_environment`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Connect or update a course
      tags:
      - courses
      x-scope: courses
      x-stability: stable
  /v1/courses/{course_id}/lessons/{lesson_id}/media:
    parameters:
    - $ref: '#/components/parameters/CourseId'
    - in: path
      name: lesson_id
      required: true
      schema:
        $ref: '#/components/schemas/StepikId'
    put:
      description: Replaces all parts of the lesson; an empty list removes its videos. A video can appear only once in a course.
        A code that Boomstream does not know is refused with 404. A new video is added to its subscription only if Coursegate
        has created that. If it has none, Coursegate creates the course's default. The video then needs an access code wherever
        it is embedded. Emits `lesson_media_changed` if anything changed.
      operationId: putLessonMedia
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              parts:
              - boom_media: HOP3CJoH
                part: 1
                subscription_code: SBX00001
                title: Part 1
            schema:
              additionalProperties: false
              properties:
                parts:
                  items:
                    additionalProperties: false
                    properties:
                      boom_media:
                        $ref: '#/components/schemas/MediaCode'
                      part:
                        $ref: '#/components/schemas/Part'
                      subscription_code:
                        $ref: '#/components/schemas/SubscriptionCode'
                      title:
                        maxLength: 200
                        type: string
                    required:
                    - part
                    - boom_media
                    type: object
                  maxItems: 50
                  type: array
                reason:
                  $ref: '#/components/schemas/Reason'
                remove_previous:
                  default: false
                  description: Stops replaced videos at once. By default, each student keeps them until the new ones play.
                  type: boolean
              required:
              - parts
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example:
                changed: true
                course_id: 247644
                lesson_id: 1140055
                parts:
                - boom_media: HOP3CJoH
                  lesson_id: 1140055
                  part: 1
                  subscription_code: SBX00001
                  title: Part 1
                subscriptions:
                - exposed_lesson_count: 0
                  is_default: false
                  kind: single
                  lessons:
                  - 1140055
                  sentence: Each student has a separate code for each video.
                  subscription_code: SBX00001
                  videos: 1
              schema:
                properties:
                  changed:
                    type: boolean
                  course_id:
                    $ref: '#/components/schemas/StepikId'
                  lesson_id:
                    $ref: '#/components/schemas/StepikId'
                  parts:
                    items:
                      $ref: '#/components/schemas/MediaPart'
                    type: array
                  subscriptions:
                    description: The subscriptions that the parts belong to, and what they expose.
                    items:
                      $ref: '#/components/schemas/SubscriptionUse'
                    type: array
                required:
                - course_id
                - lesson_id
                - changed
                - parts
                - subscriptions
                type: object
          description: The updated lesson.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/LessonNotFound'
        '409':
          content:
            application/json:
              example:
                error: duplicate
                field: parts[0].boom_media
                message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`duplicate`: the part is given twice, or the video is attached elsewhere in the course (the message
            says where). `structure_unknown`: the course has not been synced yet.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Set the videos of a lesson
      tags:
      - courses
      x-scope: courses
      x-stability: stable
  /v1/courses/{course_id}/media:
    get:
      description: Returns the format that `PUT` accepts, with an ETag for `If-Match`. Not paginated.
      operationId: getMedia
      responses:
        '200':
          content:
            application/json:
              example:
                rows:
                - boom_media: HOP3CJoH
                  lesson_id: 1140055
                  part: 1
                  subscription_code: null
                  title: Part 1
              schema:
                properties:
                  rows:
                    items:
                      $ref: '#/components/schemas/MediaPart'
                    type: array
                required:
                - rows
                type: object
          description: By lesson and part.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/CourseNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get the media map
      tags:
      - courses
      x-scope: read
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/CourseId'
    post:
      description: Each row sets one part of one lesson; other parts are unchanged. If any row is rejected, nothing changes.
        `dry_run` returns a preview.
      operationId: updateMedia
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      - $ref: '#/components/parameters/IfMatch'
      requestBody: &id002
        content:
          application/json:
            example:
              dry_run: true
              rows:
              - boom_media: HOP3CJoH
                lesson_id: 1140055
                part: 1
            schema:
              additionalProperties: false
              properties:
                dry_run:
                  default: false
                  type: boolean
                reason:
                  $ref: '#/components/schemas/Reason'
                rows:
                  items:
                    additionalProperties: false
                    properties:
                      boom_media:
                        $ref: '#/components/schemas/MediaCode'
                      lesson_id:
                        $ref: '#/components/schemas/StepikId'
                      part:
                        $ref: '#/components/schemas/Part'
                      subscription_code:
                        $ref: '#/components/schemas/SubscriptionCode'
                      title:
                        maxLength: 200
                        type: string
                    required:
                    - lesson_id
                    - part
                    - boom_media
                    type: object
                  maxItems: 5000
                  type: array
              required:
              - rows
              type: object
        required: true
      responses: &id003
        '200':
          content:
            application/json:
              example:
                added: 1
                changed: 0
                changed_lessons:
                - 1140055
                dry_run: true
                refused: 0
                removed: 0
                rows:
                - lesson_id: 1140055
                  outcome: added
                  part: 1
                  row: 0
                unchanged: 0
              schema:
                $ref: '#/components/schemas/MediaReport'
          description: The result or preview.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                added: 0
                changed: 0
                changed_lessons: []
                dry_run: false
                error: lesson_not_found
                field: rows[0].lesson_id
                message: The course has no lesson 999.
                refused: 1
                removed: 0
                rows:
                - error: lesson_not_found
                  field: lesson_id
                  lesson_id: 999
                  message: The course has no lesson 999.
                  outcome: refused
                  part: 1
                  row: 0
                unchanged: 0
              schema:
                $ref: '#/components/schemas/Error'
          description: '`course_not_found`, or `lesson_not_found` with the report of all rows.'
        '409':
          content:
            application/json:
              example:
                added: 0
                changed: 0
                changed_lessons: []
                dry_run: false
                error: duplicate
                field: rows[0].boom_media
                message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
                refused: 1
                removed: 0
                rows:
                - error: duplicate
                  field: boom_media
                  lesson_id: 1140055
                  message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
                  outcome: refused
                  part: 1
                  row: 0
                unchanged: 0
              schema:
                $ref: '#/components/schemas/Error'
          description: 'As for one lesson, with the report of all rows; `field` names the first one. `idempotency_key_reused`.

            '
        '412':
          $ref: '#/components/responses/Outdated'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Set videos in bulk
      tags:
      - courses
      x-scope: courses
      x-stability: stable
    put:
      description: Like `POST`, but removes videos that are not listed. `dry_run` returns the difference.
      operationId: replaceMedia
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      - $ref: '#/components/parameters/IfMatch'
      requestBody: *id002
      responses: *id003
      summary: Replace the media map
      tags:
      - courses
      x-scope: courses
      x-stability: stable
  /v1/courses/{course_id}/rules:
    delete:
      description: The parent rule, or the default, applies again. Emits `access_rule_changed`.
      operationId: removeRule
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      - example: course
        in: query
        name: scope
        required: true
        schema:
          enum:
          - course
          - module
          - lesson
          type: string
      - in: query
        name: scope_id
        schema:
          $ref: '#/components/schemas/StepikId'
      responses:
        '204':
          description: Removed.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: rule_not_found
                field: scope_id
                message: No rule is set for this scope.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`course_not_found`, `rule_not_found`.'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Remove an access rule
      tags:
      - courses
      x-scope: courses
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/CourseId'
    put:
      description: 'A lesson follows its own rule, else its module''s, else the course''s, else the default: `on_pass`, and
        `with_previous` for lessons that cannot be passed. Changing a rule never locks unlocked lessons. Emits `access_rule_changed`.'
      operationId: putRule
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              days: 7
              rule: after_days
              scope: lesson
              scope_id: 1140055
            schema:
              additionalProperties: false
              properties:
                days:
                  description: Required for after_days.
                  maximum: 3650
                  minimum: 0
                  type: integer
                reason:
                  $ref: '#/components/schemas/Reason'
                rule:
                  $ref: '#/components/schemas/RuleName'
                scope:
                  enum:
                  - course
                  - module
                  - lesson
                  type: string
                scope_id:
                  description: The module or lesson; may be omitted for the course.
                  format: int64
                  minimum: 1
                  type: integer
              required:
              - scope
              - rule
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example:
                days: 7
                rule: after_days
                scope: lesson
                scope_id: 1140055
              schema:
                $ref: '#/components/schemas/Rule'
          description: The updated rule.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: module_not_found
                field: scope_id
                message: The course has no module 7.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`course_not_found`, `module_not_found`, `lesson_not_found`.'
        '409':
          $ref: '#/components/responses/StructureUnknown'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Set the access rule of a lesson, module or course
      tags:
      - courses
      x-scope: courses
      x-stability: stable
  /v1/grants:
    get:
      operationId: listGrants
      parameters:
      - in: query
        name: course
        schema:
          $ref: '#/components/schemas/StepikId'
      - description: ID or email address.
        in: query
        name: user
        schema:
          type: string
      - in: query
        name: lesson
        schema:
          $ref: '#/components/schemas/StepikId'
      - in: query
        name: state
        schema:
          $ref: '#/components/schemas/GrantState'
      - description: Exactly as it appears in a grant, or in `/v1/failures`.
        in: query
        name: provider_reason
        schema:
          type: string
      - description: Confirmed at or after this time.
        in: query
        name: from
        schema:
          format: date-time
          type: string
      - description: Confirmed before this time.
        in: query
        name: to
        schema:
          format: date-time
          type: string
      - description: 'The cause: on_pass, on_review, always, on_enrollment, with_previous, after_days, manual, entitled (bought,
          given or won), backfill.'
        in: query
        name: cause
        schema:
          type: string
      - $ref: '#/components/parameters/Limit'
      - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          content:
            application/json:
              example:
                grants:
                - attempts: 1
                  boom_media: HOP3CJoH
                  cause: on_pass
                  confirmed_at: '2026-01-02T03:09:05.109000Z'
                  course_id: 247644
                  earliest_passed_at: '2026-01-02T03:04:05.000000Z'
                  email: anna@example.org
                  end_date: null
                  grant_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e91
                  latest_passed_at: '2026-01-02T03:09:05.000000Z'
                  lesson_id: 1140055
                  next_attempt_at: null
                  priority: fresh
                  provider_reason: null
                  queued_at: '2026-01-02T03:09:05.103000Z'
                  requested_at: '2026-01-02T03:09:05.105000Z'
                  revoke_reason: null
                  revoked_at: null
                  revoked_by: null
                  seen_at: '2026-01-02T03:09:05.100000Z'
                  state: confirmed
                  subscription_code: SBX00001
                  updated_at: '2026-01-02T03:09:05.109000Z'
                  user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                next_cursor: null
              schema:
                properties:
                  grants:
                    items:
                      $ref: '#/components/schemas/ListedGrant'
                    type: array
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                required:
                - grants
                - next_cursor
                type: object
          description: Newest first.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: lesson_not_found
                field: lesson
                message: No lesson 999 is known there.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List grants
      tags:
      - reports
      x-scope: read
      x-stability: stable
    post:
      description: Overrides all rules, and is the only way to restore revoked access. Emits `grant_requested`.
      operationId: requestGrant
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: &id004
        content:
          application/json:
            example:
              course: 247644
              lesson: 1140055
              message_to_student: Well done.
              reason: solved it on paper
              user: anna@example.org
            schema:
              $ref: '#/components/schemas/LessonAccessRequest'
        required: true
      responses: &id005
        '202':
          content:
            application/json:
              example:
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
              schema:
                $ref: '#/components/schemas/Accepted'
          description: Accepted. Poll for the result.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: lesson_not_found
                field: lesson
                message: The course has no lesson 999.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
        '409':
          content:
            application/json:
              example:
                error: idempotency_key_reused
                field: Idempotency-Key
                message: This idempotency key was already used for a different request. Use a new key.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`structure_unknown`, `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Manually unlock a lesson for a user
      tags:
      - requests
      x-scope: grants
      x-stability: stable
  /v1/orders:
    get:
      operationId: listOrders
      parameters:
      - $ref: '#/components/parameters/SellerId'
      - description: 'An order number (36, #36, № 36), an order, payment or refund ID (local or from the provider), a promo
          code, or part of an email address or title.'
        in: query
        name: q
        schema:
          type: string
      - in: query
        name: state
        schema:
          $ref: '#/components/schemas/OrderState'
      - $ref: '#/components/parameters/Cursor'
      - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          content:
            application/json:
              example:
                next_cursor: null
                orders: []
              schema:
                properties:
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                  orders:
                    items:
                      $ref: '#/components/schemas/Order'
                    type: array
                required:
                - orders
                - next_cursor
                type: object
          description: Newest first.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NothingSold'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List orders
      tags:
      - sales
      x-scope: sales
      x-stability: stable
    post:
      description: 'An order requires an account, so the response reveals whether the email address is registered. Authors
        are therefore

        limited to 10 requests per 24 hours for people who are not their students or buyers (then 429), and each is recorded
        in the

        audit log. An email address entered by another author counts only after its owner has verified it.

        '
      operationId: grantProduct
      parameters:
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              email: anna@example.org
              product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
            schema:
              additionalProperties: false
              properties:
                email:
                  $ref: '#/components/schemas/Email'
                product_id:
                  format: uuid
                  type: string
              required:
              - product_id
              - email
              type: object
        required: true
      responses:
        '201':
          content:
            application/json:
              example:
                code: null
                created_at: '2026-01-02T03:04:05.678901Z'
                email: anna@example.org
                ends_at: '2027-01-02T03:05:01.000000Z'
                is_complimentary: false
                number: 1042
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                paid_at: '2026-01-02T03:05:01.000000Z'
                payments:
                - amount:
                    amount: '1500.00'
                    currency: RUB
                  created_at: '2026-01-02T03:04:06.000000Z'
                  payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05
                  provider: yookassa
                  state: succeeded
                  succeeded_at: '2026-01-02T03:05:01.000000Z'
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                refunds: []
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                state: paid
                title: Python from the beginning
                total:
                  amount: '1500.00'
                  currency: RUB
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
              schema:
                $ref: '#/components/schemas/OrderDetails'
          description: A free order. Access has been granted.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NothingSold'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Grant a product for free
      tags:
      - sales
      x-scope: sales
      x-stability: stable
  /v1/orders/{order_id}:
    get:
      operationId: getOrder
      responses:
        '200':
          content:
            application/json:
              example:
                code: null
                created_at: '2026-01-02T03:04:05.678901Z'
                email: anna@example.org
                ends_at: '2027-01-02T03:05:01.000000Z'
                is_complimentary: false
                number: 1042
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                paid_at: '2026-01-02T03:05:01.000000Z'
                payments:
                - amount:
                    amount: '1500.00'
                    currency: RUB
                  created_at: '2026-01-02T03:04:06.000000Z'
                  payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05
                  provider: yookassa
                  state: succeeded
                  succeeded_at: '2026-01-02T03:05:01.000000Z'
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                refunds: []
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                state: paid
                title: Python from the beginning
                total:
                  amount: '1500.00'
                  currency: RUB
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
              schema:
                $ref: '#/components/schemas/OrderDetails'
          description: Success.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NothingSold'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get an order with its payments and refunds
      tags:
      - sales
      x-scope: sales
      x-stability: stable
    parameters:
    - in: path
      name: order_id
      required: true
      schema:
        format: uuid
        type: string
  /v1/orders/{order_id}/refund:
    parameters:
    - in: path
      name: order_id
      required: true
      schema:
        format: uuid
        type: string
    post:
      description: A full refund revokes access immediately. The money is sent asynchronously, and `refunds` shows its status.
      operationId: refundOrder
      parameters:
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              amount: '1500'
              reason: bought twice
            schema:
              additionalProperties: false
              properties:
                amount:
                  description: In the order's currency. Use 0 to revoke access without a refund.
                  type: string
                reason:
                  maxLength: 500
                  minLength: 1
                  type: string
                revokes_access:
                  description: Whether to revoke access immediately. Defaults to true for a full refund and false for a partial
                    one.
                  type: boolean
                unit_count:
                  description: The number of items to refund, pro rata from the remaining balance. Replaces amount and revokes_access.
                  maximum: 10
                  minimum: 1
                  type: integer
              required:
              - reason
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example:
                code: null
                created_at: '2026-01-02T03:04:05.678901Z'
                email: anna@example.org
                ends_at: '2027-01-02T03:05:01.000000Z'
                is_complimentary: false
                number: 1042
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                paid_at: '2026-01-02T03:05:01.000000Z'
                payments:
                - amount:
                    amount: '1500.00'
                    currency: RUB
                  created_at: '2026-01-02T03:04:06.000000Z'
                  payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05
                  provider: yookassa
                  state: succeeded
                  succeeded_at: '2026-01-02T03:05:01.000000Z'
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                refunds: []
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                state: paid
                title: Python from the beginning
                total:
                  amount: '1500.00'
                  currency: RUB
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
              schema:
                $ref: '#/components/schemas/OrderDetails'
          description: The updated order.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NothingSold'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Refund an order
      tags:
      - sales
      x-scope: sales
      x-stability: stable
  /v1/requests/{request_id}:
    get:
      description: Requests are kept for 30 days.
      operationId: getRequest
      responses:
        '200':
          content:
            application/json:
              example:
                actor: admin-token
                course_id: 247644
                detail: null
                finished_at: '2026-01-02T03:09:06.200000Z'
                kind: sync
                lesson_id: null
                outcome: checked
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                requested_at: '2026-01-02T03:09:05.000000Z'
                state: done
                stepik_user_id: 900000101
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
              schema:
                $ref: '#/components/schemas/Request'
          description: Found.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: request_not_found
                field: request_id
                message: Request not found.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`request_not_found`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get the status of a request
      tags:
      - requests
      x-scope: read
      x-stability: stable
    parameters:
    - in: path
      name: request_id
      required: true
      schema:
        format: uuid
        type: string
  /v1/revocations:
    post:
      description: The lesson stays locked until it is manually unlocked. Emits `grant_revoke_requested`.
      operationId: requestRevoke
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: *id004
      responses: *id005
      summary: Manually lock a lesson for a user
      tags:
      - requests
      x-scope: grants
      x-stability: stable
  /v1/syncs:
    post:
      description: Syncs the student's progress ahead of the regular sweep. `estimate_seconds` is based on the queue and recent
        sync times; it is `null`, with a `note`, while Stepik is unavailable. Emits `sync_requested`.
      operationId: requestSync
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              course: 247644
              user: anna@example.org
            schema:
              additionalProperties: false
              description: Exactly one of user and stepik_user_id.
              properties:
                course:
                  $ref: '#/components/schemas/StepikId'
                stepik_user_id:
                  $ref: '#/components/schemas/StepikId'
                user:
                  $ref: '#/components/schemas/UserName'
              required:
              - course
              type: object
        required: true
      responses:
        '202':
          content:
            application/json:
              example:
                estimate_seconds: 2
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                waiting: 0
              schema:
                $ref: '#/components/schemas/AcceptedCheck'
          description: Accepted. Poll for the result.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: course_not_found
                field: course
                message: Course 7 is not connected here.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`user_not_found`, `course_not_found`.'
        '409':
          content:
            application/json:
              example:
                error: no_stepik_account
                field: user
                message: This user is not linked to a Stepik account, so there is nothing to sync.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`no_stepik_account`: the user is not linked. `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Sync one student now
      tags:
      - requests
      x-scope: grants
      x-stability: stable
  /v1/tasks:
    get:
      operationId: listTasks
      parameters:
      - in: query
        name: state
        schema:
          $ref: '#/components/schemas/TaskState'
      - in: query
        name: package_id
        schema:
          format: uuid
          type: string
      - in: query
        name: course_id
        schema:
          format: int64
          type: integer
      - description: '`true`: only open tasks that are overdue.'
        in: query
        name: late
        schema:
          enum:
          - 'true'
          - 'false'
          type: string
      - in: query
        name: limit
        schema:
          default: 50
          maximum: 500
          minimum: 1
          type: integer
      - in: query
        name: cursor
        schema:
          type: string
      responses:
        '200':
          content:
            application/json:
              schema:
                properties:
                  next_cursor:
                    nullable: true
                    type: string
                  tasks:
                    items:
                      $ref: '#/components/schemas/Task'
                    type: array
                required:
                - tasks
                - next_cursor
                type: object
          description: Success.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List tasks in your courses, newest first
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /v1/tasks/lease:
    post:
      description: Tasks are assigned to you until `leased_until`, and then reassigned. If none is available, the request
        waits up to `wait` seconds. The API key identifies the worker; `worker` is its display name. Each user can make eight
        concurrent requests across all keys; a further request that cannot start within 4 seconds gets 503 and `Retry-After`.
      operationId: leaseTasks
      requestBody:
        content:
          application/json:
            example:
              category: reviews
              max_tasks: 5
              wait: 20
              worker: reviewer-2
            schema:
              additionalProperties: false
              properties:
                category:
                  maxLength: 50
                  type: string
                course_id:
                  format: int64
                  type: integer
                max_tasks:
                  default: 1
                  maximum: 50
                  minimum: 1
                  type: integer
                package_id:
                  format: uuid
                  type: string
                wait:
                  default: 0
                  description: Seconds.
                  maximum: 20
                  minimum: 0
                  type: integer
                worker:
                  maxLength: 50
                  type: string
              type: object
      responses:
        '200':
          content:
            application/json:
              schema:
                properties:
                  tasks:
                    items:
                      $ref: '#/components/schemas/Task'
                    type: array
                required:
                - tasks
                type: object
          description: The leased tasks, oldest first. Empty if none became available.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Lease tasks
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /v1/tasks/{task_id}:
    get:
      operationId: getTask
      responses:
        '200':
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Task'
          description: The task.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get a task
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/TaskId'
  /v1/tasks/{task_id}/complete:
    parameters:
    - $ref: '#/components/parameters/TaskId'
    post:
      description: The buyer sees the result. The request is idempotent, so retry it if you get no response.
      operationId: completeTask
      requestBody:
        content:
          application/json:
            example:
              result: '8 of 10: see the comments in the file.'
              token: 4711
            schema:
              additionalProperties: false
              properties:
                result:
                  maxLength: 10000
                  type: string
                token:
                  format: int64
                  type: integer
              required:
              - token
              type: object
        required: true
      responses: &id006
        '200':
          content:
            application/json:
              schema:
                properties:
                  leased_until:
                    format: date-time
                    nullable: true
                    type: string
                  state:
                    $ref: '#/components/schemas/TaskState'
                  task_id:
                    format: uuid
                    type: string
                required:
                - task_id
                - state
                - leased_until
                type: object
          description: Recorded.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '409':
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TaskError'
          description: The lease has expired or the task has ended. Nothing changed, and the attempt is recorded in the audit
            log.
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Complete a task
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /v1/tasks/{task_id}/extend:
    parameters:
    - $ref: '#/components/parameters/TaskId'
    post:
      description: Restarts the lease with its original duration.
      operationId: extendLease
      requestBody:
        content:
          application/json:
            example:
              token: 4711
            schema:
              additionalProperties: false
              properties:
                token:
                  description: The lease token.
                  format: int64
                  type: integer
              required:
              - token
              type: object
        required: true
      responses: *id006
      summary: Extend a lease
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /v1/tasks/{task_id}/fail:
    parameters:
    - $ref: '#/components/parameters/TaskId'
    post:
      description: The task is retried after a delay, up to the attempt limit of the package. It then stays failed until staff
        requeue it. With `retry` false, it fails immediately.
      operationId: failTask
      requestBody:
        content:
          application/json:
            example:
              reason: The page asks for a password.
              token: 4711
            schema:
              additionalProperties: false
              properties:
                reason:
                  maxLength: 500
                  minLength: 1
                  type: string
                retry:
                  default: true
                  type: boolean
                token:
                  format: int64
                  type: integer
              required:
              - token
              - reason
              type: object
        required: true
      responses: *id006
      summary: Report a failed attempt
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
  /v1/tasks/{task_id}/file:
    get:
      operationId: getTaskFile
      responses:
        '200':
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
          description: The file as uploaded. Its name is in the task.
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/NotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Download the attachment of a task
      tags:
      - tasks
      x-scope: tasks
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/TaskId'
  /v1/users:
    get:
      description: The same search as on the Students page.
      operationId: listUsers
      parameters:
      - description: Exact match, case-insensitive.
        in: query
        name: email
        schema:
          $ref: '#/components/schemas/Email'
      - in: query
        name: stepik_user_id
        schema:
          $ref: '#/components/schemas/StepikId'
      - description: Part of the email address, the name or the Telegram name, or a whole Stepik ID.
        in: query
        name: q
        schema:
          type: string
      - $ref: '#/components/parameters/Limit'
      - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          content:
            application/json:
              example:
                next_cursor: null
                users:
                - &id007
                  boom_code_version: 1
                  courses:
                  - 247644
                  created_at: '2026-01-02T03:04:05.678901Z'
                  created_by: user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7eb1
                  email: anna@example.org
                  first_name: Anna
                  has_boom_code: true
                  id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                  last_name: ''
                  locale: ru
                  phone: null
                  role: student
                  stepik_user_id: 900000101
                  telegram_id: null
                  telegram_username: anna_k
              schema:
                properties:
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                  users:
                    items:
                      $ref: '#/components/schemas/Student'
                    type: array
                required:
                - users
                - next_cursor
                type: object
          description: Newest first.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Search users
      tags:
      - users
      x-scope: read
      x-stability: stable
    post:
      description: A duplicate email address (case-insensitive) or Stepik ID is rejected only if the caller can see the other
        account. Otherwise the author gets a normal response, and the new account is an invitation that is merged into the
        owner's account when the owner verifies the address. A Stepik ID entered by an author takes effect once it is enrolled
        in one of the author's courses. Phone numbers need not be unique. Without `boom_code`, an initial code is generated
        and returned only in this response. The user signs in with it and the email address until they have another sign-in
        method. Emits `account_linked`.
      operationId: createUser
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              email: vera@example.org
              first_name: Vera
              stepik_user_id: 900000102
            schema:
              additionalProperties: false
              properties:
                boom_code:
                  description: An access code that the user already knows, for example from a previous system. It is never
                    sent to Boomstream, need not be unique, and expires within 180 days. Generated if omitted.
                  pattern: ^([0-9]{9}|[0-9]{3}-[0-9]{3}-[0-9]{3})$
                  type: string
                email:
                  $ref: '#/components/schemas/Email'
                first_name:
                  maxLength: 100
                  type: string
                last_name:
                  maxLength: 100
                  type: string
                locale:
                  $ref: '#/components/schemas/Locale'
                phone:
                  description: 'With the country code: +380 50 123 45 67.'
                  type: string
                stepik_user_id:
                  $ref: '#/components/schemas/StepikId'
              required:
              - email
              type: object
        required: true
      responses:
        '201':
          content:
            application/json:
              example:
                boom_code: '204816329'
                boom_code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                email: vera@example.org
                first_name: Vera
                has_boom_code: true
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                last_name: ''
                locale: ru
                phone: null
                role: student
                stepik_user_id: 900000102
                telegram_id: null
              schema:
                $ref: '#/components/schemas/UserWithCode'
          description: Created.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '409':
          content:
            application/json:
              example:
                error: duplicate
                field: email
                message: Another user has this email address.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`duplicate`: the email address or Stepik account belongs to another user visible to the caller (`field`
            says which). `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Create a user
      tags:
      - users
      x-scope: people
      x-stability: stable
  /v1/users/{id}:
    delete:
      description: Deletes an account on its owner's behalf. Every service erases the user's data, and retained records are
        anonymized. This cannot be undone, so preview it with `dry_run`. Emits `account_linked`, and `grant_revoke_requested`
        for unlocked lessons.
      operationId: deleteUser
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              dry_run: true
              reason: asked for it by letter
            schema:
              additionalProperties: false
              properties:
                dry_run:
                  default: false
                  description: Only list the stored data.
                  type: boolean
                reason:
                  $ref: '#/components/schemas/Reason'
              required:
              - reason
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example:
                dry_run: true
                stored_data:
                - part: grants
                  rows: 12
                  treatment: are closed, at Boomstream, too, and stay without a name
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
              schema:
                additionalProperties: false
                properties:
                  dry_run:
                    type: boolean
                  stored_data:
                    items:
                      properties:
                        part:
                          description: The section name in the useral data export, such as sessions or billing.
                          type: string
                        rows:
                          minimum: 1
                          type: integer
                        treatment:
                          type: string
                      required:
                      - part
                      - rows
                      - treatment
                      type: object
                    type: array
                  user_id:
                    format: uuid
                    type: string
                required:
                - user_id
                - dry_run
                - stored_data
                type: object
          description: The stored data and what happens to it.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '409':
          content:
            application/json:
              example:
                error: forbidden
                field: id
                message: This is the only admin. Add another admin first.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`forbidden`: the only admin. `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Delete a user
      tags:
      - users
      x-scope: none
      x-stability: stable
    get:
      operationId: getUser
      responses:
        '200':
          content:
            application/json:
              example: *id007
              schema:
                $ref: '#/components/schemas/Student'
          description: Found.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get a user
      tags:
      - users
      x-scope: read
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/UserId'
    patch:
      description: 'Omitted fields are unchanged. `stepik_user_id: null` unlinks. A changed Stepik ID or email address emits
        `account_linked`. A request that changes nothing is not audited. Authors can change the email address, external accounts
        and phone of users they created, until those users sign in.'
      operationId: updateUser
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              stepik_user_id: 900000101
            schema:
              additionalProperties: false
              minProperties: 1
              properties:
                email:
                  $ref: '#/components/schemas/Email'
                first_name:
                  maxLength: 100
                  type: string
                last_name:
                  maxLength: 100
                  type: string
                locale:
                  $ref: '#/components/schemas/Locale'
                phone:
                  description: 'With the country code: +380 50 123 45 67.'
                  nullable: true
                  type: string
                reason:
                  $ref: '#/components/schemas/Reason'
                stepik_user_id:
                  format: int64
                  minimum: 1
                  nullable: true
                  type: integer
                telegram_id:
                  description: Unverified. It grants no access until its owner links it.
                  format: int64
                  minimum: 1
                  nullable: true
                  type: integer
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example:
                boom_code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                email: anna@example.org
                first_name: Anna
                has_boom_code: true
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                last_name: ''
                locale: ru
                phone: null
                role: student
                stepik_user_id: 900000101
                telegram_id: null
              schema:
                $ref: '#/components/schemas/User'
          description: The updated user.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '409':
          content:
            application/json:
              example:
                error: duplicate
                field: stepik_user_id
                message: Another user is linked to this Stepik account.
              schema:
                $ref: '#/components/schemas/Error'
          description: '`duplicate`: the email address, or the account at Stepik or Telegram, belongs to another user visible
            to the caller.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Update a user, or link a Stepik account
      tags:
      - users
      x-scope: people
      x-stability: stable
  /v1/users/{id}/courses/{course_id}/access-expiry:
    delete:
      description: Videos locked by the expiry are unlocked again.
      operationId: removeStudentExpiry
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              reason: stays for the autumn
            schema:
              additionalProperties: false
              properties:
                reason:
                  $ref: '#/components/schemas/Reason'
              required:
              - reason
              type: object
        required: true
      responses:
        '200':
          $ref: '#/components/responses/StudentEnd'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Remove a student's access expiry
      tags:
      - users
      x-scope: grants
      x-stability: stable
    get:
      operationId: getStudentExpiry
      responses:
        '200':
          $ref: '#/components/responses/StudentEnd'
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get a student's access expiry
      tags:
      - users
      x-scope: read
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/UserId'
    - $ref: '#/components/parameters/CourseId'
    put:
      description: At that time, the student's videos in this course are locked here and in Boomstream. The time replaces
        the course's expiry, so a later one extends access. Purchases and gifts keep their own expiry and are listed in `stays_open`.
      operationId: putStudentExpiry
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              access_until: '2030-06-30T20:59:59Z'
              reason: the spring group
            schema:
              additionalProperties: false
              properties:
                access_until:
                  format: date-time
                  type: string
                reason:
                  $ref: '#/components/schemas/Reason'
              required:
              - access_until
              - reason
              type: object
        required: true
      responses:
        '200':
          $ref: '#/components/responses/StudentEnd'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Set a student's access expiry
      tags:
      - users
      x-scope: grants
      x-stability: stable
  /v1/users/{id}/lessons:
    get:
      description: Covers the courses visible to the caller. See `/v1/access-explanation` for details of a lesson.
      operationId: listUserLessons
      parameters:
      - $ref: '#/components/parameters/Lang'
      responses:
        '200':
          content:
            application/json:
              example:
                courses:
                - course_id: 247644
                  lessons:
                  - lesson_id: 1140055
                    sentence: The video for “Loops” is unlocked.
                    stage: open
                    state: open
                    title: Loops
                  title: C++ from the start
              schema:
                properties:
                  courses:
                    items:
                      properties:
                        course_id:
                          $ref: '#/components/schemas/StepikId'
                        lessons:
                          items:
                            properties:
                              lesson_id:
                                $ref: '#/components/schemas/StepikId'
                              sentence:
                                description: The text shown to the student.
                                type: string
                              stage:
                                $ref: '#/components/schemas/AccessStatus'
                              state:
                                enum:
                                - open
                                - unlocking
                                - locked
                                type: string
                              title:
                                type: string
                              unlock_not_before:
                                $ref: '#/components/schemas/AwaitedDate'
                            required:
                            - lesson_id
                            - title
                            - state
                            - stage
                            - sentence
                            type: object
                          type: array
                        title:
                          type: string
                      required:
                      - course_id
                      - title
                      - lessons
                      type: object
                    type: array
                required:
                - courses
                type: object
          description: In course order.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/UserNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List a user's lessons and their status
      tags:
      - users
      x-bound: One entry for each lesson of the user's courses.
      x-scope: read
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/UserId'
  /v1/webhooks:
    get:
      description: An admin key or the admin token lists all webhooks.
      operationId: listWebhooks
      parameters:
      - $ref: '#/components/parameters/Limit'
      - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          content:
            application/json:
              example:
                next_cursor: null
                webhooks: []
              schema:
                properties:
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                  webhooks:
                    items:
                      $ref: '#/components/schemas/Webhook'
                    type: array
                required:
                - webhooks
                - next_cursor
                type: object
          description: In the order of creation.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List your webhooks
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
    post:
      description: 'Only future events are sent. The signing secret is returned only in this response. The limit is 20 webhooks
        per user,

        and 20 course-specific webhooks per course.

        '
      operationId: createWebhook
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              course_id: 247644
              types:
              - lesson_passed
              - grant_issued
              url: https://example.org/hooks/coursegate
            schema:
              additionalProperties: false
              properties:
                course_id:
                  description: 'If omitted: all current and future courses that the owner can edit.'
                  format: int64
                  minimum: 1
                  nullable: true
                  type: integer
                includes_contact_details:
                  default: false
                  description: Events about a student or a buyer carry `email`, `first_name` and `last_name`.
                  type: boolean
                state:
                  default: active
                  enum:
                  - active
                  - paused
                  type: string
                types:
                  $ref: '#/components/schemas/WebhookTypes'
                url:
                  $ref: '#/components/schemas/WebhookUrl'
              required:
              - url
              - types
              type: object
        required: true
      responses:
        '201':
          content:
            application/json:
              example:
                course_id: 247644
                created_at: '2026-01-02T03:04:05.678901Z'
                disabled_reason: null
                failing_since: null
                includes_contact_details: false
                old_secret_expires_at: null
                owner: anna@example.org
                secret: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSwMfKQ9r8GKYo=
                state: active
                types:
                - grant_issued
                - lesson_passed
                url: https://example.org/hooks/coursegate
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
              schema:
                $ref: '#/components/schemas/WebhookWithSecret'
          description: Created.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/CourseNotFound'
        '409':
          content:
            application/json:
              example:
                error: too_many_webhooks
                field: url
                message: 'You have 20 webhooks already: delete one first.'
              schema:
                $ref: '#/components/schemas/WebhookError'
          description: '`too_many_webhooks`, `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Create a webhook
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
  /v1/webhooks/{webhook_id}:
    delete:
      operationId: deleteWebhook
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: Gone.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/WebhookNotFound'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Delete a webhook and its log
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
    get:
      operationId: getWebhook
      responses:
        '200':
          content:
            application/json:
              example: &id008
                course_id: 247644
                created_at: '2026-01-02T03:04:05.678901Z'
                disabled_reason: null
                failing_since: null
                includes_contact_details: false
                old_secret_expires_at: null
                owner: anna@example.org
                state: active
                types:
                - grant_issued
                - lesson_passed
                url: https://example.org/hooks/coursegate
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
              schema:
                $ref: '#/components/schemas/Webhook'
          description: Found.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/WebhookNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Get a webhook
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/WebhookId'
    patch:
      description: 'Omitted fields are unchanged. Events are queued while the webhook is paused, and sent when it resumes.
        The state `disabled` means

        that it was disabled automatically (`disabled_reason`): no new events are queued until it is active again.

        '
      operationId: updateWebhook
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              state: paused
            schema:
              additionalProperties: false
              properties:
                course_id:
                  format: int64
                  minimum: 1
                  nullable: true
                  type: integer
                includes_contact_details:
                  type: boolean
                state:
                  enum:
                  - active
                  - paused
                  type: string
                types:
                  $ref: '#/components/schemas/WebhookTypes'
                url:
                  $ref: '#/components/schemas/WebhookUrl'
              type: object
        required: true
      responses:
        '200':
          content:
            application/json:
              example: *id008
              schema:
                $ref: '#/components/schemas/Webhook'
          description: The updated webhook.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: webhook_not_found
                field: webhook_id
                message: Webhook not found.
              schema:
                $ref: '#/components/schemas/WebhookError'
          description: '`webhook_not_found`, `course_not_found`.'
        '409':
          content:
            application/json:
              example:
                error: too_many_webhooks
                field: course_id
                message: 'This course has 20 webhooks already: delete one first.'
              schema:
                $ref: '#/components/schemas/WebhookError'
          description: '`too_many_webhooks`, `idempotency_key_reused`.'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Update, pause or resume a webhook
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
  /v1/webhooks/{webhook_id}/deliveries:
    get:
      description: Kept for 30 days.
      operationId: listWebhookDeliveries
      parameters:
      - in: query
        name: state
        schema:
          $ref: '#/components/schemas/DeliveryState'
      - $ref: '#/components/parameters/Limit'
      - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          content:
            application/json:
              example:
                deliveries:
                - attempt_count: 2
                  created_at: '2026-01-02T03:09:05.140000Z'
                  duration_ms: 41
                  event:
                    backfill: false
                    course_id: 247644
                    event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                    latest_passed_at: '2026-01-02T03:09:05.000000Z'
                    lesson_id: 1140055
                    seen_at: '2026-01-02T03:09:05.100000Z'
                    stepik_user_id: 900000101
                    time: '2026-01-02T03:09:05.102000Z'
                    type: lesson_passed
                  event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                  last_attempt_at: '2026-01-02T03:09:10.200000Z'
                  next_attempt_at: '2026-01-02T03:09:19.900000Z'
                  problem: ''
                  response_body: later
                  response_status: 503
                  state: pending
                  type: lesson_passed
                next_cursor: '4711'
              schema:
                properties:
                  deliveries:
                    items:
                      properties:
                        attempt_count:
                          minimum: 0
                          type: integer
                        created_at:
                          $ref: '#/components/schemas/Time'
                        duration_ms:
                          nullable: true
                          type: integer
                        event:
                          description: The body as it is sent.
                          type: object
                        event_id:
                          description: The header `webhook-id`.
                          format: uuid
                          type: string
                        last_attempt_at:
                          $ref: '#/components/schemas/NullableTime'
                        next_attempt_at:
                          description: Null while an earlier event for the same student is pending.
                          format: date-time
                          nullable: true
                          type: string
                        problem:
                          description: Why no response was received.
                          type: string
                        response_body:
                          description: Its first 1024 bytes.
                          type: string
                        response_status:
                          description: HTTP status of the last response.
                          nullable: true
                          type: integer
                        state:
                          $ref: '#/components/schemas/DeliveryState'
                        type:
                          type: string
                      required:
                      - event_id
                      - type
                      - event
                      - state
                      - attempt_count
                      - created_at
                      - last_attempt_at
                      - next_attempt_at
                      - response_status
                      - response_body
                      - problem
                      - duration_ms
                      type: object
                    type: array
                  next_cursor:
                    $ref: '#/components/schemas/NextCursor'
                required:
                - deliveries
                - next_cursor
                type: object
          description: Newest first.
        '304':
          $ref: '#/components/responses/NotModified'
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/WebhookNotFound'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: List deliveries and their responses
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
    parameters:
    - $ref: '#/components/parameters/WebhookId'
  /v1/webhooks/{webhook_id}/resend:
    parameters:
    - $ref: '#/components/parameters/WebhookId'
    post:
      description: 'Resends one event in any state, or the failed deliveries since a given time, up to the oldest 10,000 per
        request.

        Event IDs stay the same.

        '
      operationId: resendWebhookEvents
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            example:
              since: '2026-01-02T03:00:00Z'
            schema:
              additionalProperties: false
              description: Specify exactly one field.
              properties:
                event_id:
                  format: uuid
                  type: string
                since:
                  $ref: '#/components/schemas/Time'
              type: object
        required: true
      responses:
        '202':
          content:
            application/json:
              example:
                events: 12
              schema:
                properties:
                  events:
                    minimum: 0
                    type: integer
                required:
                - events
                type: object
          description: Queued.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          content:
            application/json:
              example:
                error: event_not_found
                field: event_id
                message: No such event was sent to this webhook in the last 30 days.
              schema:
                $ref: '#/components/schemas/WebhookError'
          description: '`webhook_not_found`, `event_not_found`.'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Resend events
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
  /v1/webhooks/{webhook_id}/secret:
    parameters:
    - $ref: '#/components/parameters/WebhookId'
    post:
      description: The secret is returned only in this response. Events are also signed with the previous one for 24 hours.
      operationId: rotateWebhookSecret
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          content:
            application/json:
              example:
                course_id: 247644
                created_at: '2026-01-02T03:04:05.678901Z'
                disabled_reason: null
                failing_since: null
                includes_contact_details: false
                old_secret_expires_at: '2026-01-03T03:04:05.678901Z'
                owner: anna@example.org
                secret: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSwMfKQ9r8GKYo=
                state: active
                types:
                - grant_issued
                - lesson_passed
                url: https://example.org/hooks/coursegate
                webhook_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
              schema:
                $ref: '#/components/schemas/WebhookWithSecret'
          description: The webhook with its new secret.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/WebhookNotFound'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Rotate the signing secret
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
  /v1/webhooks/{webhook_id}/test:
    parameters:
    - $ref: '#/components/parameters/WebhookId'
    post:
      description: Its type is `webhook_test`. The response appears in the list of deliveries.
      operationId: testWebhook
      parameters:
      - $ref: '#/components/parameters/Actor'
      - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '202':
          content:
            application/json:
              example:
                event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
              schema:
                properties:
                  event_id:
                    format: uuid
                    type: string
                required:
                - event_id
                type: object
          description: Queued.
        '400':
          $ref: '#/components/responses/BadInput'
        '401':
          $ref: '#/components/responses/Unauthorized'
        '403':
          $ref: '#/components/responses/Forbidden'
        '404':
          $ref: '#/components/responses/WebhookNotFound'
        '409':
          $ref: '#/components/responses/KeyReused'
        '429':
          $ref: '#/components/responses/TooManyRequests'
        '503':
          $ref: '#/components/responses/Unavailable'
      summary: Send test event
      tags:
      - webhooks
      x-scope: courses
      x-stability: stable
security:
- adminToken: []
- apiKey: []
