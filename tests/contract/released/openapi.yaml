openapi: 3.0.3
info:
  title: Coursegate
  version: 1.0.0
  description: |
    The Coursegate JSON API gives programs access to what students, authors and staff can do on the site. To limit the
    damage from a leaked key, some actions are available only on the site: deleting your account, creating keys, linking
    external accounts, setting a password and playing a video.

    * **Admin token.** `Authorization: Bearer <ADMIN_API_TOKEN>` works for every path under `/v1` except `/v1/me…`. A
      tool that acts on behalf of a user names that user in `X-Actor` (required, as a user ID, for `/v1/imports…`). The
      audit log records both, and the user is the `actor` of the resulting events.
    * **API keys.** Create keys at `/profile/api-keys` and send them as `Authorization: Bearer cgk_…`. A key needs the
      scope in the operation's `x-scope` (`none`: keys are not accepted) and is limited by its owner's roles: authors
      view and edit their courses and students, support views everything, ops runs repairs, admins do everything, and
      team members have the permissions that the author selected. Resources that the caller cannot see return 404;
      forbidden actions return 403.
    * **Daemons.** Each daemon has its own token (`DAEMON_TOKENS`), which allows the operations under `calls` in its
      `slice.json`; all others return 403. `X-Actor` holds the ID of the user on whose behalf it acts: a user with
      linked Telegram for the bot, the canary student for monitor. Your own programs use API keys.
    * **Rate limits.** Each key has a per-minute limit. Every response includes `RateLimit-Limit`, `RateLimit-Remaining`
      and `RateLimit-Reset` (seconds until the full limit is restored); a 429 includes `Retry-After`. Each gateway
      process counts separately.
    * **Request size.** A body is limited to 16 KB; a list of lessons or of a lesson's videos to 64 KB; a table of
      students or videos to 1 MB. Larger bodies are rejected unread (413, `body_too_large`). JSON nested deeper than 32
      levels returns 400. Without a valid key or token, a body over 4 KB returns 413 instead of 401.
    * **Concurrency.** Across all of their keys, a user can run two requests, one search or import, and ten streams of
      each type at a time. Further requests wait; a further stream closes the oldest. A user can run two downloads at a
      time, and transfers are throttled to 4 MB per second after the first 12 MB.
    * **Validation.** An unknown field, a wrong type or an invalid value rejects the whole request. Errors look like
      `{"error": "<slug>", "message": "…", "field": "…"}`; `field` is omitted if no single field caused the error.
    * **Idempotency.** A write with an `Idempotency-Key` takes effect once. A repeat returns the stored response with
      `Idempotent-Replayed: true`. Keys are kept for 24 hours.
    * **Quotas.** Stored data is limited per user. Any write may return 409 `limit_reached`, with a message that names
      the limit and what to do.
    * **Dry run.** A write with `"dry_run": true` in its body changes nothing. It returns an error, or 200 and
      `{"dry_run": true, "changes": [{"action", "target", "before", "after"}]}` as the audit log would record it.
      Operations that document the field return more detail. A dry run of a redrive only checks the request.
    * **Pagination.** A list that accepts `limit` and `cursor` returns `next_cursor`, which is `null` on the last page.
      A stable list without them is complete, and states its size in `x-bound`. A beta list may gain pagination.
    * **Times** are ISO 8601 in UTC. **IDs** of courses, modules, lessons, steps and students are Stepik IDs. You can
      send a page URL instead of an ID (`"lesson": "https://stepik.org/lesson/1855603/step/1"`), and a Boomstream player
      URL instead of a video code.
    * **Your own data**, under `/v1/me`, requires a key with the `me` scope. A session cookie is enough for reads, but
      not for writes.
    * **Caching.** Reads return an `ETag` (`Cache-Control: private, no-cache`). Send it in `If-None-Match` to get 304 if
      nothing has changed. A media map update with `If-Match` returns 412 if someone else changed the map first. All
      other responses are `no-store`.
    * **Compatibility.** Operations with `x-stability: stable` cover courses, users, grants, orders, task workers and
      webhooks. From version 1.0.0 on, they only gain optional request fields, response fields and values of
      enumerations. Ignore the fields that you do not know, and expect values that you do not know. Operations with
      `x-stability: beta` may change in any release; the changelog then says how.
servers:
  - url: http://127.0.0.1:8080
    description: deploy/demo and a web-gateway started with its defaults
security:
  - adminToken: []
  - apiKey: []
tags:
  - name: users
  - name: courses
  - name: requests
    description: Asynchronous operations. They return 202 with a request ID to poll.
  - name: problems
    description: Failures and retries.
  - name: reports
  - name: own
    description: Your own profile, courses and settings.
  - name: help
    description: FAQ and support requests.
  - name: health

# module billing
  - name: sales
    description: >-
      Products, orders, promo codes and the ledger of a shop. Team members need the permission
      `sales`, plus `refunds` for refunds, `exports` for the ledger, `free_access` for gifts and prices near 0,
      and `large_codes` to view or create codes above 50%. Without `large_codes`, `code` is null for orders with such a code.

# end module
# module box-office
  - {name: wallet, description: Your tickets and calendar feed.}
  - {name: shows, description: Events and webinars (`shows` in the API) and their ticket types.}
  - {name: ticket-actions, description: 'Ticket transfers, returns and signing keys.'}
  - {name: attendance, description: Event analytics and attendees.}
  - {name: entrances, description: Check-in and scanner links.}

# end module
# module fulfilment
  - name: tasks
    description: Homework submissions and other paid tasks. Workers lease tasks, complete them and report the result.

# end module
# module guest-list
  - name: guests
    description: Guests can watch all videos in a course without passing its lessons.

# end module
# module publisher
  - {name: posts, description: 'Scheduled posts in Telegram channels, with prices and dates from the database.'}

# end module
# module rewards
  - name: gifts
    description: Gifts in Telegram for students who finish a course, paid with a bot's Stars.
  - {name: attempts, description: Taking an exam.}
  - name: certificates
    description: What students get for finishing a course.
  - name: own-certificates
    description: A student's own certificates.
  - name: signatures
    description: The signatures of certificates, and the keys that make them.
  - name: exams
    description: Exams, their questions and their results, for the staff.
  - name: leaderboards
    description: Points and the anonymous monthly leaderboard of a course.

# end module
# module stage
  - {name: studio, description: "A live stream: its key, its state and its encoder."}
  - name: recordings
    description: The recordings of live streams.
  - name: stream-chat
    description: A live stream's messages and reactions, and their moderation.
  - name: stream-tokens
    description: Tokens with which a player loads a live stream, its chat and its recording.
  - name: stream-sales
    description: Product offers and tips during a live stream.
  - name: stream-analytics
    description: The viewers and ratings of a live stream.

# end module
  - name: channel members
    description: Membership of private Telegram channels and groups.
  - name: messages
    description: Messages to one or more students, by Telegram or email.
  - name: channels
    description: Telegram channels and groups in which a bot is an administrator. They are connected in Telegram.

# module webhook-sender
  - name: webhooks
    description: Endpoints that receive events in real time. See docs/reference/webhooks.md.

# end module
paths:
  /healthz:
    get:
      tags: [health]
      operationId: health
      x-stability: stable
      summary: Check that the HTTP server is up
      description: For readiness, use `/ready` on the admin port.
      security: []
      parameters:
        - name: deep
          in: query
          description: With any value, also checks that passed lessons can unlock videos. This is for uptime monitors.
          schema: {type: string}
      responses:
        '200':
          description: The server is up.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: {type: string, enum: [ok]}
              example: {status: ok}
        '503':
          description: Only with `deep`. A server, a daemon or a provider has stopped working.
          content:
            application/json:
              schema:
                type: object
                required: [status, failing]
                properties:
                  status: {type: string, enum: [failing]}
                  failing:
                    type: array
                    items: {type: string}
                    description: '`database`, `broker`, `stepik`, `boomstream`, or the name of a daemon.'
              example: {status: failing, failing: [stepik-sync]}

  /v1/me:
    get:
      tags: [own]
      operationId: getOwnAccount
      x-stability: beta
      x-scope: me
      summary: Get your profile, notification settings and API keys
      security: &by_session_or_key
        - session: []
        - apiKey: []
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Account'}
              example: &account
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                first_name: Anna
                last_name: ''
                stepik_user_id: 900000101
                telegram_id: null
                phone: null
                role: student
                locale: en
                has_boom_code: true
                boom_code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                time_zone: Europe/Kyiv
                notifications: {by_email: true, by_telegram: false, quiet_from: '22:00', quiet_to: '07:30'}
                roles: []
                identities:
                  - {method: google, account: anna@example.com}
                api_keys:
                  - key_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea1
                    name: my phone
                    hint: cgk_5f0c3a
                    scopes: [me]
                    created_at: '2026-01-02T03:04:05.678901Z'
                    expires_at: null
                    last_used_at: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [own]
      operationId: updateOwnAccount
      x-stability: beta
      x-scope: me
      summary: Update your name, language, time zone and notification settings
      description: >-
        Omitted fields, including those in `notifications`, are unchanged. The email address can be changed only on the site,
        which verifies the new address.
      security: &by_key
        - apiKey: []
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                first_name: {type: string, maxLength: 100}
                last_name: {type: string, maxLength: 100}
                locale: {$ref: '#/components/schemas/Locale'}
                time_zone: {type: string, description: "An IANA name, such as Europe/Kyiv."}
                notifications: {$ref: '#/components/schemas/NotificationSettings'}
            example: {time_zone: Europe/Kyiv, notifications: {by_telegram: false, quiet_from: '22:00', quiet_to: '07:30'}}
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Account'}
              example: *account
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/dashboard:
    get:
      tags: [own]
      operationId: getOwnDashboard
      x-stability: beta
      x-scope: me
      summary: Get your course dashboard
      description: >-
        Returns each lesson with its state, the reason and the next step, in your language. Relative times change over
        time, and so does the ETag. The top-level `sentence` and `action` are empty if you have courses.
      security: *by_session_or_key
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [language, updating, next, sentence, action, link, courses]
                properties:
                  language: {$ref: '#/components/schemas/Locale'}
                  updating: {type: boolean, description: An update is pending. Poll again soon.}
                  next:
                    nullable: true
                    description: The lesson to watch or to work on next, as on the home page.
                    allOf: [{$ref: '#/components/schemas/OwnLesson'}]
                  sentence: {type: string, description: Why there is no course.}
                  action: {type: string}
                  link: {type: string, format: uri, nullable: true, description: The link for the action.}
                  courses:
                    type: array
                    items:
                      type: object
                      required: [course_id, title, last_read_at, last_synced_label, can_refresh_progress, check, access_expiry_label, progress, passed, passable, open, modules]
                      properties:
                        course_id: {$ref: '#/components/schemas/StepikId'}
                        title: {type: string}
                        last_read_at: {$ref: '#/components/schemas/NullableTime'}
                        last_synced_label: {type: string, description: "When progress was last synced from Stepik, as text."}
                        can_refresh_progress: {type: boolean, description: Whether a progress refresh can be requested now.}
                        check: {type: string, description: The result or estimated duration of the last refresh; may be empty.}
                        access_expiry_label: {type: string, description: "When access expires, if within a week, or when it expired; otherwise empty."}
                        certificate:
                          type: object
                          description: Only where the course leads to a certificate. `/v1/me/certificates` has the details.
                          required: [state, sentence, action, path]
                          properties:
                            state: {type: string, enum: [offered, earned, issued, revoked]}
                            sentence: {type: string, description: "Says that the certificate is ready, or what is missing."}
                            action: {type: string}
                            path: {type: string, description: The site path for the action.}
                        progress: {type: string, description: Empty while the course has no lessons.}
                        passed: {type: integer, minimum: 0}
                        passable: {type: integer, minimum: 0, description: "Lessons that have tasks. Without a Stepik enrollment, lessons that have videos, and `passed` counts the watched ones."}
                        open: {type: integer, minimum: 0, description: Lessons whose videos are unlocked.}
                        modules:
                          type: array
                          items:
                            type: object
                            required: [module_id, title, progress, passed, passable, open, lessons]
                            properties:
                              module_id: {$ref: '#/components/schemas/StepikId'}
                              title: {type: string}
                              progress: {type: string}
                              passed: {type: integer, minimum: 0}
                              passable: {type: integer, minimum: 0}
                              open: {type: integer, minimum: 0}
                              lessons: {type: array, items: {$ref: '#/components/schemas/OwnLesson'}}
              example:
                language: en
                updating: false
                next: &getOwnLesson
                  course_id: 247644
                  lesson_id: 1140055
                  title: Loops
                  path: /lessons/1140055
                  state: locked
                  state_label: locked
                  sentence: 'The video unlocks when you solve all tasks in “Loops”: 1 of 2 so far.'
                  action: Solve step 4 of this lesson on Stepik.
                  link: https://stepik.org/lesson/1140055/step/4
                sentence: ''
                action: ''
                link: null
                courses:
                  - course_id: 247644
                    title: C++ from the start
                    last_read_at: '2026-01-02T03:04:05.678901Z'
                    last_synced_label: Progress synced 3 minutes ago.
                    can_refresh_progress: true
                    check: ''
                    access_expiry_label: ''
                    progress: Passed 0 of 1 lesson · 0 videos open
                    passed: 0
                    passable: 1
                    open: 0
                    modules:
                      - module_id: 412001
                        title: Basics
                        progress: Passed 0 of 1 lesson · 0 videos open
                        passed: 0
                        passable: 1
                        open: 0
                        lessons: [*getOwnLesson]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/stream:
    get:
      tags: [own]
      operationId: streamOwnUpdates
      x-stability: beta
      x-scope: me
      summary: Subscribe to your updates
      description: >-
        Sends `changed` server-sent events, which signal that the dashboard or a lesson should be reloaded. A stream lasts
        at most ten minutes with a key, or until the session ends. Reconnect and pass the age of your data in `age`. A
        user can have ten streams; another one closes the oldest with `replaced`.
      security: *by_session_or_key
      parameters:
        - {name: age, in: query, schema: {type: integer, minimum: 1}, description: Seconds since you last fetched the data. Later changes are reported immediately.}
      responses:
        '200':
          description: A stream.
          content:
            text/event-stream:
              schema: {type: string}
              example: |
                retry: 1000

                event: changed
                data: 1
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/lessons/{id}:
    get:
      tags: [own]
      operationId: getOwnLesson
      x-stability: beta
      x-scope: me
      summary: Get a lesson and its access status
      description: >-
        Returns whether the lesson is unlocked and, if not, the reason, progress and next step. Videos play on the site
        at `path`.
      security: *by_session_or_key
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Required if several of the student's courses have the lesson.}
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/OwnLesson'
                  - type: object
                    required: [course_title, module_title, facts, rule, progress, last_read_at, parts, before, after]
                    properties:
                      course_title: {type: string}
                      module_title: {type: string}
                      description: {type: string, description: Markdown. Empty until the lesson is unlocked.}
                      facts:
                        type: array
                        description: Supporting details, in the user's language.
                        items:
                          type: object
                          required: [label, value]
                          properties:
                            label: {type: string}
                            value: {type: string}
                      rule: {$ref: '#/components/schemas/GoverningRule'}
                      progress: {$ref: '#/components/schemas/Progress'}
                      last_read_at: {$ref: '#/components/schemas/NullableTime'}
                      parts:
                        type: array
                        description: Its videos, once it is unlocked.
                        items:
                          type: object
                          required: [part, title]
                          properties:
                            part: {$ref: '#/components/schemas/Part'}
                            title: {type: string}
                      before: {type: integer, format: int64, nullable: true, description: The previous lesson in the course.}
                      after: {type: integer, format: int64, nullable: true}
              example:
                course_id: 247644
                course_title: C++ from the start
                module_title: Basics
                lesson_id: 1140055
                title: Loops
                path: /lessons/1140055?course=247644
                state: locked
                state_label: locked
                sentence: 'The video unlocks when you solve all tasks in “Loops”: 1 of 2 so far.'
                action: Solve step 4 of this lesson on Stepik.
                link: https://stepik.org/lesson/1140055/step/4
                facts:
                  - {label: Tasks solved on Stepik, value: 1 of 2}
                rule: {rule: on_pass, scope: default, scope_id: null}
                progress:
                  enrolled: true
                  date_joined: '2025-12-01T10:11:12.188000Z'
                  left_at: null
                  teaches: false
                  known: true
                  passed: false
                  steps_passed: 1
                  steps_total: 2
                  missing_steps:
                    - {step_id: 4818237, position: 4, state: unsolved, link: 'https://stepik.org/lesson/1140055/step/4'}
                  earliest_passed_at: null
                  latest_passed_at: null
                  seen_at: null
                  backfill: false
                last_read_at: '2026-01-02T03:04:05.678901Z'
                parts: []
                before: 1140054
                after: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: "`lesson_not_found`: the lesson is not in any of the student's courses."
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: You do not have access to this lesson., field: id}
        '409': {$ref: '#/components/responses/CourseAmbiguous'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/checks:
    post:
      tags: [own]
      operationId: refreshOwnProgress
      x-stability: beta
      x-scope: me
      summary: Refresh your progress
      description: >-
        Syncs your course progress ahead of the regular sweep. `estimate_seconds` is `null`, with a `note`, while Stepik
        is unavailable. If a refresh is pending, that one is returned. The dashboard shows the result.
        It also looks for courses that you have joined since. Without `course`, it does only that.
      security: *by_key
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
            example: {course: 247644}
      responses:
        '202':
          description: Accepted, or already in progress.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AcceptedCheck'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                poll_path: /v1/me/dashboard
                estimate_seconds: 2
                waiting: 0
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`course_not_found`: it is not among the student''s courses.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: course_not_found, message: You do not have access to this course., field: course}
        '409':
          description: "`no_stepik_account`: no Stepik account is linked. `idempotency_key_reused`."
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: no_stepik_account, message: 'No Stepik account is linked, so there is nothing to sync.'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/sessions:
    get:
      tags: [own]
      operationId: listOwnSessions
      x-stability: beta
      x-scope: me
      summary: List your sessions
      security: *by_session_or_key
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [sessions, next_cursor]
                properties:
                  sessions:
                    type: array
                    items:
                      type: object
                      required: [session_id, signed_in_by, created_at, last_seen_at, expires_at, device, address, is_current]
                      properties:
                        session_id: {type: string, format: uuid}
                        signed_in_by: {type: string, description: 'code, password, google, telegram, stepik, bot_link, mail_link, staff_link or mini_app.'}
                        created_at: {$ref: '#/components/schemas/Time'}
                        last_seen_at: {$ref: '#/components/schemas/Time'}
                        expires_at: {$ref: '#/components/schemas/Time'}
                        device: {type: string, description: The browser's user agent.}
                        address: {type: string}
                        is_current: {type: boolean, description: Whether this is the current session.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                sessions:
                  - session_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea2
                    signed_in_by: code
                    created_at: '2026-01-02T03:04:05.678901Z'
                    last_seen_at: '2026-01-03T08:04:05.678901Z'
                    expires_at: '2026-02-02T08:04:05.678901Z'
                    device: Mozilla/5.0
                    address: 192.0.2.7
                    is_current: false
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [own]
      operationId: endOwnSessions
      x-stability: beta
      x-scope: me
      summary: Sign out everywhere
      description: Also revokes unused sign-in links. API keys stay valid.
      security: *by_key
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: All sessions were ended.
          content:
            application/json:
              schema:
                type: object
                required: [ended]
                properties:
                  ended: {type: integer, minimum: 0}
              example: {ended: 2}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/sessions/{id}:
    delete:
      tags: [own]
      operationId: endOwnSession
      x-stability: beta
      x-scope: me
      summary: Sign out one device
      security: *by_key
      parameters: &one_of_theirs
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses: &gone
        '204':
          description: The session was ended.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/api-keys/{id}:
    delete:
      tags: [own]
      operationId: revokeOwnKey
      x-stability: beta
      x-scope: me
      summary: Revoke one of your API keys
      description: This can be the key used for this request.
      security: *by_key
      parameters: *one_of_theirs
      responses: *gone

  /v1/me/data:
    get:
      tags: [own]
      operationId: exportOwnData
      x-stability: beta
      x-scope: me
      summary: Export your personal data
      description: The export contains no secrets.
      security: *by_session_or_key
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                required: [made_at, user, notifications, roles, sessions, api_keys, enrollments, progress, grants, watched, requests, audit]
                properties:
                  made_at: {type: string}
                  user: {type: object}
              example:
                made_at: '2026-01-02T03:04:05.678901+00:00'
                user: {email: anna@example.org}
                notifications: {by_email: true}
                roles: []
                sessions: []
                api_keys: []
                enrollments: []
                progress: []
                grants: []
                watched: []
                requests: []
                audit: []
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/sign-in-links:
    post:
      tags: [own]
      operationId: createOwnSignInLink
      x-stability: beta
      x-scope: none
      summary: Create a one-time sign-in link for yourself
      description: >-
        For daemons acting on behalf of a user; API keys are not accepted. The link is valid for ten minutes and one
        sign-in, and is returned only in this response.
      security:
        - daemonToken: []
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '201':
          description: Created.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SignInLink'}
              example: &sign_in_link
                path: /login/link?token=5f0c
                url: https://watch.example.org/login/link?token=5f0c
                expires_at: '2026-01-02T03:14:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/telegram-links:
    post:
      tags: [users]
      operationId: linkTelegram
      x-stability: beta
      x-scope: none
      summary: Link a Telegram account to a verified user
      description: |
        For the bot, which gets the sender's identity from Telegram. The user is verified by the `token` of a link (from
        the profile or a staff invitation), an emailed `code`, or a `phone` number verified by Telegram if the user has
        never signed in. Each works once; a repeat by the same user reports the existing link. Links to other users are
        not changed.

        If the token is that of a return link and the Telegram account has another user, the response is 202 with both
        accounts. Confirming merges the second into the first.

        With a return link, code or phone number, the account takes `language`, unless somebody has chosen its language.

        A phone number merges all unclaimed accounts with that number (at most 10). With `require_confirmation`, a token or phone links
        nothing yet: the 202 response lists the accounts and their creators, and the user confirms with `question`
        within 30 minutes. Linking revokes the access code and credentials issued by staff. An email address entered by
        staff cannot be used to sign in until its owner verifies it.
      security: &by_daemon_itself
        - daemonToken: []
        - adminToken: []
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [telegram_id]
              properties:
                telegram_id: {type: integer, format: int64, minimum: 1}
                username: {type: string, maxLength: 64, description: 'Without @.'}
                token: {type: string}
                phone: {type: string}
                code: {type: string, description: Spaces and hyphens are ignored. An address without an account gets one.}
                language: {$ref: '#/components/schemas/Locale'}
                require_confirmation: {type: boolean, description: "With token or phone: return the account's owner for confirmation, without linking."}
                question: {type: string, format: uuid, description: The value from a 202 response that the user has confirmed.}
            example: {telegram_id: 424242, username: ann, phone: '+380 50 123 45 67'}
      responses:
        '200':
          description: Linked.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [user_id, first_name, is_new]
                properties:
                  user_id: {type: string, format: uuid}
                  first_name: {type: string}
                  is_new: {type: boolean, description: 'False: it was linked already.'}
                  lesson_id: {$ref: '#/components/schemas/StepikId'}
              example: {user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, first_name: Anna, is_new: true}
        '202':
          description: Nothing is linked until the user confirms that these accounts are theirs.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [question, accounts, ending_sign_in_methods]
                properties:
                  question: {type: string, format: uuid}
                  ending_sign_in_methods:
                    type: array
                    description: 'For a return link that merges two accounts: the methods of the second that stop working.'
                    items: {type: string, enum: [email, password, phone, google, stepik, telegram]}
                  accounts:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [name, email, made_by, is_self_registered]
                      properties:
                        name: {type: string}
                        email: {type: string, description: 'Empty: the account has none.'}
                        made_by: {type: string, description: "The staff member's name and email address. Empty for the operator, or if there is none."}
                        is_self_registered: {type: boolean, description: The owner signed up on their own.}
              example:
                question: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                accounts: [{name: Anna Bell, email: anna@example.org, made_by: 'Clara Ross, clara@example.net', is_self_registered: false}]
                ending_sign_in_methods: []
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: >-
            `proof_not_found`: the link or code is used, expired or unknown, or no user has this phone number.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: proof_not_found, message: 'This link has already been used or has expired.', field: token}
        '409':
          description: >-
            `duplicate`: the Telegram account is linked to someone else. `has_another_account`: the user has linked
            another one. `wrong_code`: five attempts are allowed. `forbidden`: the code's address cannot sign in.
            `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: wrong_code, message: Incorrect verification code., field: code}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/telegram-links/emails:
    post:
      tags: [users]
      operationId: emailTelegramCode
      x-stability: beta
      x-scope: none
      summary: Email a verification code to a Telegram user
      description: >-
        The response does not reveal whether the address is registered. The 8-digit code is valid for ten minutes and
        five attempts, and only for the requesting Telegram account. A new code replaces it. Limited to ten emails per
        hour per address and per Telegram account.
      security: *by_daemon_itself
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [telegram_id, email, language]
              properties:
                telegram_id: {type: integer, format: int64, minimum: 1}
                email: {$ref: '#/components/schemas/Email'}
                language: {$ref: '#/components/schemas/Locale'}
            example: {telegram_id: 424242, email: anna@example.org, language: uk}
      responses:
        '202':
          description: An email is being sent.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [expires_at]
                properties:
                  expires_at: {$ref: '#/components/schemas/Time'}
              example: {expires_at: '2026-01-02T03:14:05.678901Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: "`not_found`: no SMTP server is configured."
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: not_found, message: 'Email is not configured. Set SMTP_URL.'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/telegram-links/pages:
    post:
      tags: [users]
      operationId: createTelegramLinkPage
      x-stability: beta
      x-scope: none
      summary: Create a URL where a signed-in user can link a Telegram account
      description: >-
        The user signs in there, and gets a return link to the bot. Its `token` links the accounts, but only when this
        same Telegram account presents it. The URL expires after an hour.
      security: *by_daemon_itself
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [telegram_id]
              properties:
                telegram_id: {type: integer, format: int64, minimum: 1}
                bot: {type: string, maxLength: 64, description: 'The username of the bot to return to, without @.'}
                lesson_id: {$ref: '#/components/schemas/StepikId'}
            example: {telegram_id: 424242, bot: school_bot}
      responses:
        '201':
          description: Created.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [path, url, can_link_by_email, can_link_by_phone]
                properties:
                  path: {type: string, description: A site path.}
                  url: {type: string, nullable: true, description: The absolute URL; null if APP_URL is not set.}
                  stepik_url: {type: string, description: 'The same by way of Stepik, if sign-in with Stepik is enabled.'}
                  can_link_by_email: {type: boolean, description: Email verification is available.}
                  can_link_by_phone: {type: boolean, description: At least one user can be identified by phone number.}
              example:
                path: /connect/telegram?state=424242.1798900000.school_bot.5f0c
                url: https://watch.example.org/connect/telegram?state=424242.1798900000.school_bot.5f0c
                can_link_by_email: true
                can_link_by_phone: false
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users:
    post:
      tags: [users]
      operationId: createUser
      x-stability: stable
      x-scope: people
      summary: Create a user
      description: >-
        A duplicate email address (case-insensitive) or Stepik ID is rejected only if the caller can see the other
        account. Otherwise the author gets a normal response, and the new account is an invitation that is merged into
        the owner's account when the owner verifies the address. A Stepik ID entered by an author takes effect once it
        is enrolled in one of the author's courses. Phone numbers need not be unique. Without `boom_code`, an initial
        code is generated and returned only in this response. The user signs in with it and the email address until they
        have another sign-in method. Emits `account_linked`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [email]
              properties:
                email: {$ref: '#/components/schemas/Email'}
                first_name: {type: string, maxLength: 100}
                last_name: {type: string, maxLength: 100}
                stepik_user_id: {$ref: '#/components/schemas/StepikId'}
                phone: {type: string, description: "With the country code: +380 50 123 45 67."}
                boom_code:
                  type: string
                  pattern: '^([0-9]{9}|[0-9]{3}-[0-9]{3}-[0-9]{3})$'
                  description: >-
                    An access code that the user already knows, for example from a previous system. It is never sent to
                    Boomstream, need not be unique, and expires within 180 days. Generated if omitted.
                locale: {$ref: '#/components/schemas/Locale'}
            example: {email: vera@example.org, first_name: Vera, stepik_user_id: 900000102}
      responses:
        '201':
          description: Created.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserWithCode'}
              example:
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: vera@example.org
                first_name: Vera
                last_name: ''
                stepik_user_id: 900000102
                telegram_id: null
                phone: null
                role: student
                locale: ru
                has_boom_code: true
                boom_code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                boom_code: '204816329'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '409':
          description: >-
            `duplicate`: the email address or Stepik account belongs to another user visible to the caller (`field` says
            which). `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: Another user has this email address., field: email}
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [users]
      operationId: listUsers
      x-stability: stable
      x-scope: read
      summary: Search users
      description: The same search as on the Students page.
      parameters:
        - {name: email, in: query, schema: {$ref: '#/components/schemas/Email'}, description: "Exact match, case-insensitive."}
        - {name: stepik_user_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: q, in: query, schema: {type: string}, description: "Part of the email address, the name or the Telegram name, or a whole Stepik ID."}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [users, next_cursor]
                properties:
                  users: {type: array, items: {$ref: '#/components/schemas/Student'}}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                users:
                  - &student
                    id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    first_name: Anna
                    last_name: ''
                    stepik_user_id: 900000101
                    telegram_id: null
                    phone: null
                    role: student
                    locale: ru
                    has_boom_code: true
                    boom_code_version: 1
                    created_at: '2026-01-02T03:04:05.678901Z'
                    telegram_username: anna_k
                    created_by: user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7eb1
                    courses: [247644]
                next_cursor: null
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}:
    parameters:
      - $ref: '#/components/parameters/UserId'
    get:
      tags: [users]
      operationId: getUser
      x-stability: stable
      x-scope: read
      summary: Get a user
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Student'}
              example: *student
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [users]
      operationId: updateUser
      x-stability: stable
      x-scope: people
      summary: Update a user, or link a Stepik account
      description: >-
        Omitted fields are unchanged. `stepik_user_id: null` unlinks. A changed Stepik ID or email address emits
        `account_linked`. A request that changes nothing is not audited. Authors can change the email address, external
        accounts and phone of users they created, until those users sign in.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              minProperties: 1
              properties:
                email: {$ref: '#/components/schemas/Email'}
                first_name: {type: string, maxLength: 100}
                last_name: {type: string, maxLength: 100}
                stepik_user_id: {type: integer, format: int64, minimum: 1, nullable: true}
                telegram_id: {type: integer, format: int64, minimum: 1, nullable: true, description: Unverified. It grants no access until its owner links it.}
                phone: {type: string, nullable: true, description: "With the country code: +380 50 123 45 67."}
                locale: {$ref: '#/components/schemas/Locale'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {stepik_user_id: 900000101}
      responses:
        '200':
          description: The updated user.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/User'}
              example:
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                first_name: Anna
                last_name: ''
                stepik_user_id: 900000101
                telegram_id: null
                phone: null
                role: student
                locale: ru
                has_boom_code: true
                boom_code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: >-
            `duplicate`: the email address, or the account at Stepik or Telegram, belongs to another user visible to the
            caller.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: Another user is linked to this Stepik account., field: stepik_user_id}
        '503': {$ref: '#/components/responses/Unavailable'}

    delete:
      tags: [users]
      operationId: deleteUser
      x-stability: stable
      x-scope: none
      summary: Delete a user
      description: >-
        Deletes an account on its owner's behalf. Every service erases the user's data, and retained records are
        anonymized. This cannot be undone, so preview it with `dry_run`. Emits `account_linked`, and
        `grant_revoke_requested` for unlocked lessons.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                dry_run: {type: boolean, default: false, description: Only list the stored data.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {dry_run: true, reason: asked for it by letter}
      responses:
        '200':
          description: The stored data and what happens to it.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [user_id, dry_run, stored_data]
                properties:
                  user_id: {type: string, format: uuid}
                  dry_run: {type: boolean}
                  stored_data:
                    type: array
                    items:
                      type: object
                      required: [part, rows, treatment]
                      properties:
                        part: {type: string, description: "The section name in the useral data export, such as sessions or billing."}
                        rows: {type: integer, minimum: 1}
                        treatment: {type: string}
              example:
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                dry_run: true
                stored_data:
                  - {part: grants, rows: 12, treatment: 'are closed, at Boomstream, too, and stay without a name'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`forbidden`: the only admin. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: forbidden, message: 'This is the only admin. Add another admin first.', field: id}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/lessons:
    parameters:
      - $ref: '#/components/parameters/UserId'
    get:
      tags: [users]
      operationId: listUserLessons
      x-stability: stable
      x-bound: One entry for each lesson of the user's courses.
      x-scope: read
      summary: List a user's lessons and their status
      description: Covers the courses visible to the caller. See `/v1/access-explanation` for details of a lesson.
      parameters:
        - $ref: '#/components/parameters/Lang'
      responses:
        '200':
          description: In course order.
          content:
            application/json:
              schema:
                type: object
                required: [courses]
                properties:
                  courses:
                    type: array
                    items:
                      type: object
                      required: [course_id, title, lessons]
                      properties:
                        course_id: {$ref: '#/components/schemas/StepikId'}
                        title: {type: string}
                        lessons:
                          type: array
                          items:
                            type: object
                            required: [lesson_id, title, state, stage, sentence]
                            properties:
                              lesson_id: {$ref: '#/components/schemas/StepikId'}
                              title: {type: string}
                              state: {type: string, enum: [open, unlocking, locked]}
                              stage: {$ref: '#/components/schemas/AccessStatus'}
                              unlock_not_before: {$ref: '#/components/schemas/AwaitedDate'}
                              sentence: {type: string, description: The text shown to the student.}
              example:
                courses:
                  - course_id: 247644
                    title: C++ from the start
                    lessons:
                      - lesson_id: 1140055
                        title: Loops
                        state: open
                        stage: open
                        sentence: The video for “Loops” is unlocked.
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [users]
      operationId: updateLessonAccess
      x-stability: beta
      x-scope: grants
      summary: Unlock or lock lessons for a user in bulk
      description: >-
        The operation is atomic. Each lesson gets its own request, as in `/v1/grants` and `/v1/revocations`; poll
        `/v1/requests/{request_id}` for its result. The audit log and timeline show one entry. A POST to `undo` within
        an hour reverts all of them.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course, action, reason]
              description: Either `lessons` or `all`.
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
                action: {type: string, enum: [open, close]}
                lessons: {type: array, maxItems: 1000, items: {$ref: '#/components/schemas/StepikId'}}
                all: {type: boolean, default: false}
                reason: {$ref: '#/components/schemas/Reason'}
                message_to_student: {$ref: '#/components/schemas/MessageToStudent'}
            example: {course: 247644, action: open, lessons: [1140055], reason: was ill for a month, message_to_student: Welcome back.}
      responses:
        '202':
          description: Accepted. Poll the requests for results.
          content:
            application/json:
              schema:
                type: object
                required: [undo, requests]
                properties:
                  undo: {type: string, description: The path that undoes this action.}
                  requests:
                    type: array
                    items:
                      type: object
                      required: [lesson_id, request_id]
                      properties:
                        lesson_id: {$ref: '#/components/schemas/StepikId'}
                        request_id: {type: string, format: uuid}
              example:
                undo: /v1/undo/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8a
                requests:
                  - {lesson_id: 1140055, request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: This lesson was not found in the course., field: lessons}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/undo/{id}:
    post:
      tags: [users]
      operationId: undo
      x-stability: beta
      x-scope: grants
      summary: Undo a bulk unlock or lock
      description: >-
        Restores the previous state: previously unlocked lessons are unlocked, and lessons that no rule unlocked are
        locked. Available for an hour. Emits `undo_requested` for each lesson.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, description: From `undo` in the original response.}
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '202':
          description: Accepted; it takes seconds.
          content:
            application/json:
              schema:
                type: object
                required: [lessons]
                properties:
                  lessons: {type: integer, minimum: 1, description: The total for all affected users.}
              example: {lessons: 51}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: "`not_found`: the action is unknown, already undone, or more than an hour old."
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: not_found
                message: 'There is nothing to take back under this id: it was taken back already, or an hour has passed.'
                field: id
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/timeline:
    parameters:
      - $ref: '#/components/parameters/UserId'
    get:
      tags: [users]
      operationId: getUserTimeline
      x-stability: beta
      x-scope: read
      summary: Get a user's timeline
      description: Events in the courses visible to the caller, and actions that concern the user.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [timeline, next_cursor]
                properties:
                  timeline:
                    type: array
                    items:
                      type: object
                      required: [at, action, actor, reason, course_id, lesson_id]
                      properties:
                        at: {$ref: '#/components/schemas/Time'}
                        action: {type: string, description: "An event (lesson_passed), or an action (user.rotate_code)."}
                        actor: {type: string, nullable: true, description: Null for events.}
                        reason: {type: string}
                        course_id: {type: integer, format: int64, nullable: true}
                        lesson_id: {type: integer, format: int64, nullable: true}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                timeline:
                  - at: '2026-01-02T03:09:05.109000Z'
                    action: grant_issued
                    actor: null
                    reason: ''
                    course_id: 247644
                    lesson_id: 1140055
                next_cursor: '1767323345109000.0.4711'
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/rotate-code:
    parameters:
      - $ref: '#/components/parameters/UserId'
    post:
      tags: [users]
      operationId: rotateCode
      x-stability: beta
      x-scope: people
      summary: Rotate a user's codes
      description: >-
        Moves the student's Boomstream videos to new, undisclosed codes and emits `boom_code_rotated`. A user with no
        other sign-in method also gets a new access code, returned only in this response as `boom_code`. Sessions
        started with the old code are ended.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the code was seen in a public chat}
      responses:
        '200':
          description: Rotated.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserWithCode'}
              example:
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                first_name: Anna
                last_name: ''
                stepik_user_id: 900000101
                telegram_id: null
                phone: null
                role: student
                locale: ru
                has_boom_code: true
                boom_code_version: 2
                created_at: '2026-01-02T03:04:05.678901Z'
                boom_code: '731904652'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`duplicate`: no free code was found (try again). `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: 'No free Boomstream code was found: try again.', field: boom_code}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/sign-in-links:
    post:
      tags: [users]
      operationId: createSignInLink
      x-stability: beta
      x-scope: none
      summary: Create a one-time sign-in link for a user
      description: >-
        The bot sends this link to the user only. It is valid for ten minutes and one sign-in; opening the page does not
        use it up. The link is returned only in this response. Use `restore_access` to restore access for a user who has
        lost all sign-in methods: the link is then valid for 24 hours, and the user is notified.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user]
              properties:
                user: {type: string, description: The user's ID or email address.}
                restore_access: {type: boolean}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {user: anna@example.org, restore_access: true, reason: lost the code}
      responses:
        '201':
          description: Created.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SignInLink'}
              example: *sign_in_link
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: idempotency_key_reused, message: This Idempotency-Key came with another request before.}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/students/csv:
    get:
      tags: [users]
      operationId: downloadStudents
      x-stability: beta
      x-scope: read
      summary: Export students and their progress as CSV
      description: >-
        One row per student and course, with no row limit; an interrupted download is aborted. UTF-8 with a byte order
        mark. In English the separator is a comma, else a semicolon. A cell that a spreadsheet would take for a formula
        begins with an apostrophe. Dates are in the caller's time zone. Each course gets an audit log entry.
      parameters:
        - {name: q, in: query, description: "Part of a name or an email address, a Stepik ID or a phone number.", schema: {type: string, maxLength: 100}}
        - {name: audience, in: query, description: "Filters as in the URL of `/admin/students`, such as `stuck,-guests`. Defaults to all contacts.", schema: {type: string}}
        - {name: course, in: query, description: "Only the people of this course.", schema: {type: integer, format: int64, minimum: 1}}
        - {name: show, in: query, description: "Instead of `audience`.", schema: {type: string, enum: [stuck, away, no-account]}}
        - {name: lang, in: query, description: "The language of the column headers. Defaults to Accept-Language, then English.", schema: {$ref: '#/components/schemas/Locale'}}
      responses:
        '200':
          description: The CSV file.
          content:
            text/csv:
              schema: {type: string}
              example: |
                Name,Email,Stepik ID,Course,Lessons passed,Lessons with tasks,"Passed, %",Next lesson,Lessons unlocked,Joined,Last seen on Stepik,Left the course,Individual access end date
                Anna,anna@example.org,900,Python,2,3,66,Loops,2,2026-01-02,2026-01-09,,
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/courses/{course_id}/access-expiry:
    parameters:
      - $ref: '#/components/parameters/UserId'
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [users]
      operationId: getStudentExpiry
      x-stability: stable
      x-scope: read
      summary: Get a student's access expiry
      responses:
        '200': {$ref: '#/components/responses/StudentEnd'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [users]
      operationId: putStudentExpiry
      x-stability: stable
      x-scope: grants
      summary: Set a student's access expiry
      description: >-
        At that time, the student's videos in this course are locked here and in Boomstream. It cannot be later than the
        course's expiry. Purchases and gifts keep their own expiry and are listed in `stays_open`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [access_until, reason]
              properties:
                access_until: {type: string, format: date-time}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {access_until: '2030-06-30T20:59:59Z', reason: the spring group}
      responses:
        '200': {$ref: '#/components/responses/StudentEnd'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [users]
      operationId: removeStudentExpiry
      x-stability: stable
      x-scope: grants
      summary: Remove a student's access expiry
      description: Videos locked by the expiry are unlocked again.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: stays for the autumn}
      responses:
        '200': {$ref: '#/components/responses/StudentEnd'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/courses/{course_id}/closure:
    parameters:
      - $ref: '#/components/parameters/UserId'
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [users]
      operationId: getCourseClosure
      x-stability: beta
      x-scope: read
      summary: Get whether a course is closed for a student
      responses:
        '200': {$ref: '#/components/responses/CourseClosure'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [users]
      operationId: closeCourseForStudent
      x-stability: beta
      x-scope: grants
      summary: Close a course for a student
      description: >-
        The student's videos stop playing, and their Boomstream codes are deleted. No pass, rule, manual grant or purchase
        unlocks anything, and the course is not sold to the student. Nothing is refunded: see `paid_orders`. Sending this
        again replaces the message.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                message_to_student: {$ref: '#/components/schemas/MessageToStudent'}
            example: {reason: shared the videos, message_to_student: Please write to me.}
      responses:
        '200': {$ref: '#/components/responses/CourseClosure'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [users]
      operationId: reopenCourseForStudent
      x-stability: beta
      x-scope: grants
      summary: Reopen a course for a student
      description: The student gets back the videos that they had, and those that they have earned since.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: it was a misunderstanding}
      responses:
        '200': {$ref: '#/components/responses/CourseClosure'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/merge:
    parameters:
      - $ref: '#/components/parameters/UserId'
    post:
      tags: [users]
      operationId: mergeUsers
      x-stability: beta
      x-scope: none
      summary: Merge another account into this one
      description: >-
        This account is kept and receives the email address, external accounts, phone and password that it lacks.
        Unlocked lessons and manual locks carry over. The other account is emptied, its lessons are locked, and its
        sessions end. This cannot be undone, so preview it with `dry_run`. An account with a role cannot be the one that
        is emptied. If an author created one account and the student uses the other, the student's account must be kept,
        and no sign-in methods move to it. If authors created both and both are in use, only an admin can merge them.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [from, dry_run, reason]
              properties:
                from: {type: string, description: "The other account: its ID, email address or Stepik ID."}
                dry_run: {type: boolean, description: Only preview the result.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {from: anna@example.org, dry_run: true, reason: signed in by Stepik and had an account already}
      responses:
        '200':
          description: The result or preview.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [user_id, from, dry_run, merged_fields, dropped_fields, lessons_unlocked, lessons_locked, sessions_ended]
                properties:
                  user_id: {type: string, format: uuid}
                  from: {type: string, format: uuid}
                  dry_run: {type: boolean}
                  merged_fields:
                    type: array
                    items: {type: string, enum: [email, stepik, telegram, google, phone, password]}
                  dropped_fields:
                    type: array
                    description: Data of the other account that is discarded as duplicate or unneeded.
                    items: {type: string, enum: [email, stepik, telegram, google, phone, password]}
                  lessons_unlocked: {type: integer, minimum: 0}
                  lessons_locked: {type: integer, minimum: 0}
                  sessions_ended: {type: integer, minimum: 0}
              example:
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                from: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                dry_run: true
                merged_fields: [email, telegram]
                dropped_fields: [google]
                lessons_unlocked: 3
                lessons_locked: 0
                sessions_ended: 1
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`forbidden`: the other account has a role. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: forbidden, message: 'That account has a role: take it away first.', field: from}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/second-factor:
    parameters:
      - $ref: '#/components/parameters/UserId'
    delete:
      tags: [users]
      operationId: resetSecondFactor
      x-stability: beta
      x-scope: none
      summary: Reset a user's two-factor authentication
      description: >-
        For users who lost both their phone and their recovery codes. Used by `coursegate-ctl reset-2fa`. The user is
        signed out everywhere and notified. Admins must set up two-factor authentication again to use the admin area.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the phone fell into a lake}
      responses:
        '204': {description: The second factor was removed.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/roles:
    get:
      tags: [users]
      operationId: listRoles
      x-stability: beta
      x-scope: none
      summary: List role assignments
      responses:
        '200':
          description: Sorted by role.
          content:
            application/json:
              schema:
                type: object
                required: [roles]
                properties:
                  roles:
                    type: array
                    items:
                      type: object
                      required: [user_id, email, role, course_id, given_at]
                      properties:
                        user_id: {type: string, format: uuid}
                        email: {$ref: '#/components/schemas/Email'}
                        role: {$ref: '#/components/schemas/RoleName'}
                        course_id: {type: integer, format: int64, nullable: true, description: For authors only.}
                        given_at: {type: string}
              example:
                roles:
                  - user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    role: author
                    course_id: 247644
                    given_at: '2026-01-02T03:04:05.678901+00:00'
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/roles:
    parameters:
      - $ref: '#/components/parameters/UserId'
    get:
      tags: [users]
      operationId: listUserRoles
      x-stability: beta
      x-scope: read
      summary: List a user's roles
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserRoles'}
              example: &roles
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                roles:
                  - {role: author, course_id: 247644}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [users]
      operationId: assignRole
      x-stability: beta
      x-scope: none
      summary: Assign a role
      description: >-
        Every user is a student. The assignable roles are `author` (once per course), `support` (read-only), `ops` and
        `admin`. A role applies from the next request. Assigning an existing role is not audited. An author's course
        need not be connected yet; the author can connect it.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [role]
              properties:
                role: {$ref: '#/components/schemas/RoleName'}
                course_id:
                  type: integer
                  format: int64
                  minimum: 1
                  description: Required for `author`, and not allowed otherwise.
                reason: {$ref: '#/components/schemas/Reason'}
            example: {role: author, course_id: 247644}
      responses:
        '200':
          description: The user's current roles.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserRoles'}
              example: *roles
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [users]
      operationId: removeRole
      x-stability: beta
      x-scope: none
      summary: Remove a role
      description: Removing a role that the user does not have is not audited.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
        - {name: role, in: query, required: true, schema: {$ref: '#/components/schemas/RoleName'}, example: support}
        - {name: course_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: 'With `author`.'}
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the course has another author now}
      responses:
        '200':
          description: The user's remaining roles.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UserRoles'}
              example: *roles
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/imports:
    get:
      tags: [users]
      operationId: listImports
      x-stability: beta
      x-scope: read
      summary: List your student imports
      description: >-
        Imports are kept for a day and are visible only to their uploader. With the admin token, pass that user's ID in
        `X-Actor`.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [imports, next_cursor]
                properties:
                  imports: {type: array, items: {$ref: '#/components/schemas/Import'}}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                imports:
                  - &import
                    import_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7eb2
                    file_name: group 7.csv
                    state: previewed
                    created_at: '2026-01-02T03:04:05.678901Z'
                    total: 30
                    new: 28
                    created: 0
                    unchanged: 1
                    to_update: 0
                    updated: 0
                    refused: 1
                    people: 0
                    linked: 0
                    unused_columns: [group]
                    encoding: UTF-8
                    separator: ','
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [users]
      operationId: uploadImport
      x-stability: beta
      x-scope: people
      summary: Preview a student import
      description: >-
        Returns the expected outcome of each row. No users are created until `/v1/imports/{id}/start`. Columns are
        matched by header: email, first_name, last_name, stepik_user_id, boom_code, locale, phone, and common synonyms
        in three languages. The email column needs no header. Invalid rows are skipped. At most 10,000 rows. Users not
        visible to the importer are `new`, as in `POST /v1/users`.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [table]
              properties:
                table: {type: string, description: "Cells separated by commas, semicolons or tabs."}
                file_name: {type: string, maxLength: 200, description: A name that identifies the import.}
                legacy:
                  type: object
                  description: What `coursegate-ctl move-in` adds to the table. It requires the admin token.
                  additionalProperties: false
                  required: [rows]
                  properties:
                    course_id: {type: integer, format: int64, minimum: 1, description: "The course in which each row's access expiry is set or removed, unless staff have decided it."}
                    rows:
                      type: array
                      maxItems: 10000
                      items:
                        type: object
                        additionalProperties: false
                        required: [line]
                        properties:
                          line: {type: integer, minimum: 1, description: The line of the table.}
                          last_day: {type: string, description: "The last day of access as YYYY-MM-DD, in the time zone of the import's owner."}
                          has_ended: {type: boolean, description: Access ends now at the latest.}
                          telegram_id: {type: integer, format: int64, minimum: 1, description: "Linked as verified to a new account, if the admin token also starts the import."}
                          google_sub: {type: string, maxLength: 255, description: Linked like `telegram_id`.}
            example: {file_name: group 7.csv, table: "email,first_name\nboris@example.org,Boris\n"}
      responses:
        '201':
          description: The preview.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Import'}
              example: *import
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/imports/{id}:
    get:
      tags: [users]
      operationId: getImport
      x-stability: beta
      x-scope: read
      summary: Get import progress
      parameters: &import_id
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Import'}
              example: *import
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/imports/{id}/rows:
    get:
      tags: [users]
      operationId: listImportRows
      x-stability: beta
      x-scope: read
      summary: List import rows and their outcomes
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - {name: outcome, in: query, schema: {$ref: '#/components/schemas/ImportOutcome'}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: In file order.
          content:
            application/json:
              schema:
                type: object
                required: [rows, next_cursor]
                properties:
                  rows:
                    type: array
                    items:
                      type: object
                      required: [line, email, first_name, last_name, outcome, updated_fields, stepik_link_status]
                      description: >-
                        A rejected row has `error`, `field` and `message`. So does a row that is imported without some
                        of its cells; `field` then lists them with commas.
                      properties:
                        line: {type: integer, minimum: 1, description: The line number in the file.}
                        email: {type: string, description: As entered.}
                        first_name: {type: string}
                        last_name: {type: string}
                        outcome: {$ref: '#/components/schemas/ImportOutcome'}
                        updated_fields: {type: array, items: {type: string}, description: The missing fields that the row adds to an existing account.}
                        access_effect: {type: string, enum: [gains, keeps, loses, stays_ended, overridden], description: "With `legacy.course_id`: the expected effect on access. `overridden`: staff have decided otherwise."}
                        identities: {type: array, items: {type: string, enum: [telegram, google]}, description: The IDs of `legacy` that are to be linked.}
                        stepik_link_status:
                          type: string
                          nullable: true
                          enum: [linked, pending, not_found, multiple_matches, uncertain_match, linked_to_other_user, student_of_other_author]
                          description: The Stepik link status. Null before the start, and for others' accounts.
                        error: {type: string, enum: [invalid_value, missing_field, duplicate, duplicate_in_file]}
                        field: {type: string, description: 'The column; line: there are more cells than columns.'}
                        message: {type: string}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                rows:
                  - line: 4
                    email: bad address
                    first_name: Boris
                    last_name: ''
                    outcome: refused
                    updated_fields: []
                    stepik_link_status: null
                    error: invalid_value
                    field: email
                    message: 'The email address must contain an @, as in name@example.org.'
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/imports/{id}/start:
    post:
      tags: [users]
      operationId: startImport
      x-stability: beta
      x-scope: people
      summary: Start an import
      description: >-
        An import that has already started continues. Existing accounts only get their missing fields filled in.
      parameters: *one_of_theirs
      responses:
        '202':
          description: The import is running.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Import'}
              example: *import
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/imports/{id}/codes:
    post:
      tags: [users]
      operationId: retrieveImportCodes
      x-stability: beta
      x-scope: people
      summary: Get the generated access codes
      description: Covers rows that had no code. The request is recorded in the audit log.
      parameters: *one_of_theirs
      responses:
        '200':
          description: In file order.
          content:
            application/json:
              schema:
                type: object
                required: [codes]
                properties:
                  codes:
                    type: array
                    items:
                      type: object
                      required: [line, email, boom_code]
                      properties:
                        line: {type: integer, minimum: 1}
                        email: {type: string}
                        boom_code: {type: string, pattern: '^[0-9]{9}$'}
              example:
                codes:
                  - {line: 2, email: boris@example.org, boom_code: '204816329'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses:
    get:
      tags: [courses]
      operationId: listCourses
      x-stability: stable
      x-scope: read
      summary: List courses and their health
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Sorted by ID.
          content:
            application/json:
              schema:
                type: object
                required: [courses, next_cursor]
                properties:
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  courses:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/Course'
                        - type: object
                          required: [health, provider]
                          properties:
                            health: {$ref: '#/components/schemas/CourseHealth'}
                            provider: {$ref: '#/components/schemas/ProviderHealth'}
              example:
                next_cursor: null
                courses:
                  - course_id: 247644
                    title: Sample course
                    state: connected
                    source: environment
                    stepik_client_id: sandbox-client
                    has_boomstream_key: true
                    default_subscription: SBXGROUP
                    access_until: null
                    sweep_interval_seconds: null
                    unlock_on_review: false
                    contact: '@anna_ivanova'
                    connected_at: '2026-01-02T03:04:05.678901Z'
                    updated_at: '2026-01-02T03:04:05.678901Z'
                    health:
                      ok: true
                      problems: []
                      token_state: ok
                      can_view_grades: true
                      has_learners_group: true
                      last_good_sweep_at: '2026-01-02T03:09:05.000000Z'
                      structure_synced_at: '2026-01-02T03:04:09.000000Z'
                      last_error: null
                      checked_at: '2026-01-02T03:09:06.000000Z'
                      students: 100
                      pages_done: 5
                      pages_expected: 5
                    provider:
                      ok: true
                      problem: null
                      last_ok_at: '2026-01-02T03:09:07.000000Z'
                      circuit: closed
                      rate_per_second: 5.0
                      pending_new_grants: 0
                      pending_backfill_grants: 0
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getCourse
      x-stability: stable
      x-scope: read
      summary: Get a course
      description: |
        Structure with media and rules, what is missing on either side, lessons nobody can pass, what each subscription
        exposes, and the health of both connections.
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CourseDetails'}
              example:
                course_id: 247644
                title: Sample course
                state: connected
                source: admin
                stepik_client_id: sandbox-client
                has_boomstream_key: true
                default_subscription: SBXGROUP
                access_until: null
                sweep_interval_seconds: null
                unlock_on_review: false
                contact: '@anna_ivanova'
                connected_at: '2026-01-02T03:04:05.678901Z'
                updated_at: '2026-01-02T03:04:05.678901Z'
                is_structure_synced: true
                modules:
                  - module_id: 365062
                    title: First steps
                    position: 1
                    lessons:
                      - lesson_id: 1140055
                        title: Hello
                        position: 1
                        gradable_steps: 12
                        is_removed: false
                        media:
                          - {lesson_id: 1140055, part: 1, boom_media: HOP3CJoH, subscription_code: null, title: Part 1}
                        rule: {rule: on_pass, scope: default, scope_id: null}
                lessons_without_video: []
                videos_without_lesson: []
                lessons_nobody_can_pass: []
                subscriptions:
                  - subscription_code: SBXGROUP
                    kind: group
                    is_default: true
                    lessons: [1140055]
                    videos: 1
                    exposed_lesson_count: 0
                    sentence: 'Used by one lesson, so its code unlocks nothing else.'
                rules: []
                health: {ok: true, problems: []}
                provider: {ok: true, problem: null}
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: putCourse
      x-stability: stable
      x-scope: courses
      summary: Connect or update a course
      description: |
        A new course requires `stepik_client_id` and `stepik_client_secret`. Omitted fields are unchanged, and `null`
        clears a field. The operation is idempotent. Keys are encrypted immediately and never returned. Emits
        `course_connected` if anything other than the title and contact changed. Values from web-gateway's environment
        can be changed only there (`set_by_environment`). A course without a title gets Stepik's within seconds.

        A user who replaces a key that they have entered replaces it in all courses that hold that key from them, and
        whose keys they may edit. The new key is verified first. If it fails for this course, nothing changes. If it
        fails for another course, that course keeps the old key, as `other_courses` reports. The admin token changes one
        course, and verifies nothing.

        An earlier access expiry must be confirmed with the number of affected students. Send the request with `dry_run:
        true` to get `students_losing_access`, then send it again with that number. Extending or removing the expiry
        restores access and needs no confirmation.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: &course_settings
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                title: {type: string, maxLength: 200}
                stepik_client_id: {$ref: '#/components/schemas/Key'}
                stepik_client_secret: {$ref: '#/components/schemas/Key'}
                boomstream_api_key: {type: string, maxLength: 512, nullable: true}
                default_subscription:
                  type: string
                  pattern: '^[A-Za-z0-9_-]{1,64}$'
                  nullable: true
                  description: The default Boomstream subscription.
                access_until:
                  type: string
                  format: date-time
                  nullable: true
                  description: When access expires; null means never.
                students_losing_access:
                  type: integer
                  minimum: 0
                  default: 0
                  description: >-
                    The number of students who lose access earlier, from a dry run. Required if there are any.
                dry_run: {type: boolean, default: false, description: Returns a preview and changes nothing.}
                sweep_interval_seconds:
                  type: integer
                  minimum: 10
                  maximum: 86400
                  nullable: true
                  description: The interval between full progress syncs; null uses the stepik-sync default.
                unlock_on_review:
                  type: boolean
                  default: false
                  description: >-
                    Unlocks a video once all unsolved tasks of its lesson wait for review on Stepik. That is not a pass.
                state: {type: string, enum: [connected, paused], default: connected}
                copy_from:
                  type: integer
                  format: int64
                  description: >-
                    Only when connecting: another course of the caller. Its subscription, contact, sync interval and the
                    keys that the caller has entered fill in omitted fields. Its team is copied at once, and its videos,
                    rules, descriptions and free lessons when the lessons are synced.
                first_unlock_date:
                  type: string
                  format: date
                  description: >-
                    Required to copy a course that has unlock dates. Its earliest date moves to this day, and the others
                    by as many calendar days. Each keeps its time of day in the time zone in which it was set.
                copy_without_paywall:
                  type: boolean
                  description: Must be true to copy a course that requires a purchase, because the copy requires none.
                contact:
                  type: string
                  maxLength: 300
                  nullable: true
                  description: >-
                    The author's contact for students: an email address, a Telegram username (`@anna_ivanova`,
                    `t.me/anna_ivanova`) or a URL. If null, students are sent to the course page on Stepik.
            example:
              title: Sample course
              stepik_client_id: sandbox-client
              stepik_client_secret: sandbox-secret
              boomstream_api_key: sandbox-key
              default_subscription: SBXGROUP
      responses:
        '200':
          description: The updated course, or a preview with `dry_run`.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/Course'
                  - type: object
                    properties:
                      students_losing_access: {type: integer, minimum: 0, description: "In a dry run, the number of students who would lose access earlier."}
                      other_courses:
                        type: array
                        description: The other courses that held a replaced key. Absent if there are none.
                        items:
                          type: object
                          required: [course_id, provider, is_changed]
                          properties:
                            course_id: {type: integer, format: int64, minimum: 1}
                            provider: {$ref: '#/components/schemas/KeyProvider'}
                            is_changed: {type: boolean, description: False if the course keeps the old key.}
                            problem: {type: string, description: 'Why it keeps the old key, as in a key check.'}
                            sentence: {type: string, description: The same in English.}
              example: &course
                course_id: 247644
                title: Sample course
                state: connected
                source: admin
                stepik_client_id: sandbox-client
                has_boomstream_key: true
                default_subscription: SBXGROUP
                access_until: null
                sweep_interval_seconds: null
                unlock_on_review: false
                contact: '@anna_ivanova'
                connected_at: '2026-01-02T03:04:05.678901Z'
                updated_at: '2026-01-02T03:04:05.678901Z'
        '201':
          description: Connected. Its structure and its students are synced next.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Course'}
              example: *course
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409':
          description: '`set_by_environment`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: set_by_environment
                message: 'This course is given by the environment of web-gateway: change STEPIK_CLIENT_ID there and start it again.'
                field: stepik_client_id
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/sweeps:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [requests]
      operationId: requestSweep
      x-stability: beta
      x-scope: grants
      summary: Sync a course now
      description: >-
        Syncs the structure and all students' progress ahead of schedule. Emits `course_connected`, as for a new course.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the rights at Stepik were wrong until now}
      responses:
        '202':
          description: Accepted. Poll for the result.
          content:
            application/json:
              schema:
                type: object
                required: [poll_path]
                properties:
                  poll_path: {type: string}
              example: {poll_path: '/v1/courses/247644/sweeps?since=2026-01-02T03:04:05.678901Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [reports]
      operationId: getSweep
      x-stability: beta
      x-scope: read
      summary: Get the course sync status
      parameters:
        - {name: since, in: query, required: true, schema: {type: string, format: date-time}, example: '2026-01-02T03:04:05.678901Z'}
      responses:
        '200':
          description: "`done` once a sync has finished after `since`."
          content:
            application/json:
              schema:
                type: object
                required: [state, finished_at, students, pages_done, pages_expected, problems]
                properties:
                  state: {type: string, enum: [running, done]}
                  finished_at: {$ref: '#/components/schemas/NullableTime'}
                  students: {type: integer}
                  pages_done: {type: integer}
                  pages_expected: {type: integer}
                  problems: {type: array, items: {type: string}, description: Problems that block the sync.}
              example: {state: running, finished_at: null, students: 100, pages_done: 2, pages_expected: 5, problems: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/archive:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    put:
      tags: [courses]
      operationId: archiveCourse
      x-stability: beta
      x-scope: courses
      summary: Archive a course
      description: >-
        The course is paused, and is no longer sold or listed. Unlocked videos play until access ends.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
                subscriptions_ending:
                  type: integer
                  minimum: 0
                  description: >-
                    Confirms that this many paid subscriptions stop renewing. If more would, nothing changes, and the
                    error has their number. A bundle renews until its last course is archived.
            example: {reason: The term is over}
      responses:
        '200':
          description: The course.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Course'}
              example: *course
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [courses]
      operationId: restoreCourse
      x-stability: beta
      x-scope: courses
      summary: Restore an archived course
      description: >-
        The course also resumes.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: One more term}
      responses:
        '200':
          description: The course.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Course'}
              example: *course
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/transfer:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getCourseTransfer
      x-stability: beta
      x-scope: read
      summary: Get the offer to transfer a course
      responses:
        '200':
          description: The open offer, if any.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CourseTransfer'}
              example: &course_transfer
                offer: {email: new@example.org, expires_at: '2026-03-04T10:00:00Z', link: 'https://school.example/course-transfers/247644'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: offerCourseTransfer
      x-stability: beta
      x-scope: none
      summary: Offer a course to a new author
      description: >-
        The offer is valid for seven days. It is refused while the course is on sale; while it has renewing subscriptions,
        an upcoming event or Telegram channels; while a season pass for the whole shop covers it; and if somebody would
        gain access to the shop that it leaves.
        Authors make it on the site, so that a leaked API key cannot give a course away.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [email]
              properties:
                email: {type: string}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {email: new@example.org}
      responses:
        '200':
          description: The open offer, if any.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CourseTransfer'}
              example: *course_transfer
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [courses]
      operationId: cancelCourseTransfer
      x-stability: beta
      x-scope: courses
      summary: Cancel the offer
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: A wrong address}
      responses:
        '200':
          description: The open offer, if any.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CourseTransfer'}
              example: {offer: null}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/course-transfers/{course_id}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [courses]
      operationId: acceptCourseTransfer
      x-stability: beta
      x-scope: courses
      summary: Accept a course
      description: >-
        Needs the API key of a recipient who is an author already; others accept on the site. The keys must manage the
        course on Stepik and see its videos in Boomstream. The recipient becomes the only author.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [stepik_client_id, stepik_client_secret, boomstream_api_key]
              properties:
                stepik_client_id: {$ref: '#/components/schemas/Key'}
                stepik_client_secret: {$ref: '#/components/schemas/Key'}
                boomstream_api_key: {$ref: '#/components/schemas/Key'}
            example: {stepik_client_id: new-client, stepik_client_secret: new-secret, boomstream_api_key: sandbox-key}
      responses:
        '200':
          description: The course.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Course'}
              example: *course
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/key-checks:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [courses]
      operationId: checkCourseKeys
      x-stability: beta
      x-scope: courses
      summary: Test a course's Stepik and Boomstream keys
      description: >-
        Tests the given keys together with the stored ones, without saving. If the body names only one provider's
        settings, only that provider is asked. `PUT /v1/courses/{course_id}` accepts the same body.
      requestBody: *course_settings
      responses:
        '200':
          description: The test results.
          content:
            application/json:
              schema:
                type: object
                required: [is_valid, title, problems]
                properties:
                  is_valid: {type: boolean}
                  title: {type: string, description: The course title on Stepik.}
                  problems:
                    type: array
                    items:
                      type: object
                      required: [problem, sentence]
                      properties:
                        problem: {$ref: '#/components/schemas/CourseProblem'}
                        sentence: {type: string}
              example:
                is_valid: false
                title: C++ from the start
                problems:
                  - {problem: subscription_not_found, sentence: No subscription with this code was found in the project of this API key.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/videos:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: listVideos
      x-stability: beta
      x-scope: read
      summary: List the videos in the course's Boomstream subscriptions
      description: >-
        Queries Boomstream with the course's key. Requires permission to edit the course. Empty without a key.
        Subscriptions that time out are omitted.
      responses:
        '200':
          description: By subscription.
          content:
            application/json:
              schema:
                type: object
                required: [subscriptions]
                properties:
                  subscriptions:
                    type: array
                    items:
                      type: object
                      required: [subscription_code, problem, videos]
                      properties:
                        subscription_code: {type: string}
                        problem:
                          nullable: true
                          allOf: [{$ref: '#/components/schemas/CourseProblem'}]
                        videos:
                          type: array
                          items:
                            type: object
                            required: [boom_media, title]
                            properties:
                              boom_media: {type: string}
                              title: {type: string}
              example:
                subscriptions:
                  - subscription_code: SBXGROUP
                    problem: null
                    videos:
                      - {boom_media: HOP3CJoH, title: Loops}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# module stage
  /v1/courses/{course_id}/uploads:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [courses]
      operationId: uploadRecording
      x-stability: beta
      x-scope: courses
      summary: Add a live stream recording to a lesson
      description: >-
        The file is uploaded to the course's Boomstream project and becomes the lesson's last video, in the default
        subscription. `GET /v1/streams/{show_id}/recording` shows the progress. While the recording is being uploaded or
        in a lesson, the call changes nothing. There is no dry run.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [show_id, lesson_id]
              properties:
                show_id: {type: string, format: uuid}
                lesson_id: {type: integer, format: int64}
            example: {show_id: 01900000-0000-7000-8000-000000000035, lesson_id: 2322600}
      responses:
        '202':
          description: The upload has started.
          content:
            application/json:
              schema: {type: object, required: [show_id], properties: {show_id: {type: string, format: uuid}}}
              example: {show_id: 01900000-0000-7000-8000-000000000035}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
# end module

  /v1/courses/{course_id}/team:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getTeam
      x-stability: beta
      x-scope: read
      summary: List team members and invitations
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Team'}
              example: &team
                members:
                  - {user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, name: Olga Petrova, email: olga@example.org, permissions: [students, homework], has_joined: true}
                invitations: []
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/team/invitations:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [courses]
      operationId: inviteToTeam
      x-stability: beta
      x-scope: courses
      summary: Create a team invitation link
      description: >-
        The link is valid for two days and one person. The invitee signs in and accepts, then the author confirms on the
        site. API keys cannot confirm.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [permissions]
              properties:
                permissions: {$ref: '#/components/schemas/TeamPermissions'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {permissions: [students, homework]}
      responses:
        '201':
          description: The link is returned only in this response.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TeamInvitation'}
              example:
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                permissions: [students, homework]
                expires_at: '2026-03-04T10:00:00Z'
                accepted_by: null
                link: https://school.example/team-invitations/3f2a
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/team/invitations/{id}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    delete:
      tags: [courses]
      operationId: revokeTeamInvitation
      x-stability: beta
      x-scope: courses
      summary: Revoke an invitation, accepted or not
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: The term is over}
      responses:
        '200':
          description: The updated team.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Team'}
              example: *team
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/team/members/{id}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
      - $ref: '#/components/parameters/UserId'
    put:
      tags: [courses]
      operationId: putTeamMember
      x-stability: beta
      x-scope: none
      summary: Add a team member, or replace their permissions
      description: >-
        `sales`, `refunds` and `large_codes` are granted on behalf of the course's first author. An unknown user returns
        404 `user_not_found`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [permissions]
              properties:
                permissions: {$ref: '#/components/schemas/TeamPermissions'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {permissions: [students, homework]}
      responses:
        '200':
          description: The updated team.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Team'}
              example: *team
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [courses]
      operationId: removeTeamMember
      x-stability: beta
      x-scope: courses
      summary: Remove a team member
      description: Revokes the member's API keys with scopes that their remaining permissions do not need.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: The term is over}
      responses:
        '200':
          description: The updated team.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Team'}
              example: *team
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/subscription:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getSubscriptionStatus
      x-stability: beta
      x-scope: read
      summary: Get what student codes unlock in Boomstream, and subscription migration progress
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [subscriptions_of_unknown_kind, videos_without_subscription_count, exposed_video_count, unmigrated_student_count, migration_stopped]
                properties:
                  subscriptions_of_unknown_kind:
                    type: array
                    items: {type: string}
                    description: Subscriptions whose type Boomstream has not reported. Their videos do not unlock.
                  videos_without_subscription_count: {type: integer, description: Videos without a subscription.}
                  exposed_video_count: {type: integer, description: The largest number of videos across lessons that a new student's code unlocks.}
                  unmigrated_student_count: {type: integer, description: Students whose old code still unlocks a whole group.}
                  migration_stopped:
                    type: boolean
                    description: Boomstream did not accept a student's new code. `POST /v1/courses/{course_id}/sweeps` tries again.
              example: {subscriptions_of_unknown_kind: [], videos_without_subscription_count: 0, exposed_video_count: 0, unmigrated_student_count: 3, migration_stopped: false}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: migrateSubscription
      x-stability: beta
      x-scope: courses
      summary: Migrate to a subscription of type single, with a code for each student and video
      description: >-
        Checks with Boomstream first, and rejects a group or a subscription that lacks videos; `dry_run` lists those.
        The subscription gets every video that does not specify one of type single, and becomes the default unless the
        environment sets one. Existing students are moved gradually and keep watching, so leave the videos in the old
        subscription meanwhile.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [subscription_code]
              properties:
                subscription_code: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$'}
                dry_run: {type: boolean}
                confirmed: {type: boolean, description: Confirms the type and the videos if Boomstream does not report them.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {subscription_code: SBXVIDEO, dry_run: true}
      responses:
        '200':
          description: What Boomstream reports; null where it reports nothing. Without `dry_run` the change is saved.
          content:
            application/json:
              schema:
                type: object
                required: [kind, missing_videos]
                properties:
                  kind: {type: string, enum: [group, single, null], nullable: true}
                  missing_videos: {type: array, nullable: true, items: {$ref: '#/components/schemas/MediaPart'}}
              example: {kind: single, missing_videos: []}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/lessons/{lesson_id}/description:
    parameters:
      - $ref: '#/components/parameters/CourseId'
      - {name: lesson_id, in: path, required: true, schema: {$ref: '#/components/schemas/StepikId'}}
    get:
      tags: [courses]
      operationId: getLessonDescription
      x-stability: beta
      x-scope: read
      summary: Get the description of a lesson
      responses: &lesson_description_responses
        '200':
          description: The stored description.
          content: &lesson_description
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [description]
                properties:
                  description: {type: string, maxLength: 2000, description: Markdown. Empty if there is none.}
              example: {description: 'Download the [slides](https://example.org/loops.pdf).'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: putLessonDescription
      x-stability: beta
      x-scope: courses
      summary: Set the description of a lesson
      description: It appears below the video, only for those who can watch it.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content: *lesson_description
      responses: *lesson_description_responses

  /v1/courses/{course_id}/free-lessons:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getFreeLessons
      x-stability: beta
      x-scope: read
      summary: List free lessons
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FreeLessons'}
              example: &free_lessons
                subscription_code: SBXVISIT
                free_lessons: [1140055]
                playable_lesson_ids: []
                problems: []
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: putFreeLessons
      x-stability: beta
      x-scope: courses
      summary: Set free lessons
      description: |
        Replaces the list. A lesson plays at `/free/{course_id}/{lesson_id}` as soon as it is among `playable_lesson_ids`.
        An unknown lesson is 404 `lesson_not_found`. Emits `lesson_media_changed`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [lessons]
              properties:
                lessons:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    additionalProperties: false
                    required: [lesson_id]
                    properties:
                      lesson_id: {type: integer, format: int64, minimum: 1}
                subscription_code:
                  type: string
                  pattern: '^[A-Za-z0-9_-]{1,64}$'
                  description: >-
                    A subscription of type single without a device ban, which students do not use. No free lesson plays
                    without one. Unchanged if omitted.
                reason: {$ref: '#/components/schemas/Reason'}
            example: {lessons: [{lesson_id: 1140055}], subscription_code: SBXVISIT}
      responses:
        '200':
          description: Saved.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FreeLessons'}
              example: *free_lessons
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/subscriptions/{code}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
      - name: code
        in: path
        required: true
        schema: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$'}
        description: Boomstream's code of the subscription.
    put:
      tags: [courses]
      operationId: putSubscription
      x-stability: beta
      x-scope: courses
      summary: Set the type of a Boomstream subscription
      description: >-
        `group`: a code unlocks all its videos in Boomstream, so only the Coursegate player keeps unpassed lessons
        locked. `single`: each student gets a code per video. The type is synced from Boomstream within seconds and
        overrides this value. While the type is unknown, nothing in the subscription unlocks. Emits
        `lesson_media_changed` for its lessons if the type changed.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [kind]
              properties:
                kind: {type: string, enum: [group, single]}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {kind: single}
      responses:
        '200':
          description: Updated.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SubscriptionUse'}
              example: &subscription
                subscription_code: SBX00001
                kind: single
                is_default: false
                lessons: [1140055]
                videos: 1
                exposed_lesson_count: 0
                sentence: Each student has a separate code for each video.
        '201':
          description: Created.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SubscriptionUse'}
              example: *subscription
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/lessons/{lesson_id}/media:
    parameters:
      - $ref: '#/components/parameters/CourseId'
      - name: lesson_id
        in: path
        required: true
        schema: {$ref: '#/components/schemas/StepikId'}
    put:
      tags: [courses]
      operationId: putLessonMedia
      x-stability: stable
      x-scope: courses
      summary: Set the videos of a lesson
      description: >-
        Replaces all parts of the lesson; an empty list removes its videos. A video can appear only once in a course.
        A code that Boomstream does not know is refused with 404. The API adds no video to a subscription.
        Emits `lesson_media_changed` if anything changed.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [parts]
              properties:
                remove_previous: {type: boolean, default: false, description: "Stops replaced videos at once. By default, each student keeps them until the new ones play."}
                parts:
                  type: array
                  maxItems: 50
                  items:
                    type: object
                    additionalProperties: false
                    required: [part, boom_media]
                    properties:
                      part: {$ref: '#/components/schemas/Part'}
                      boom_media: {$ref: '#/components/schemas/MediaCode'}
                      subscription_code: {$ref: '#/components/schemas/SubscriptionCode'}
                      title: {type: string, maxLength: 200}
                reason: {$ref: '#/components/schemas/Reason'}
            example:
              parts:
                - {part: 1, boom_media: HOP3CJoH, subscription_code: SBX00001, title: Part 1}
      responses:
        '200':
          description: The updated lesson.
          content:
            application/json:
              schema:
                type: object
                required: [course_id, lesson_id, changed, parts, subscriptions]
                properties:
                  course_id: {$ref: '#/components/schemas/StepikId'}
                  lesson_id: {$ref: '#/components/schemas/StepikId'}
                  changed: {type: boolean}
                  parts: {type: array, items: {$ref: '#/components/schemas/MediaPart'}}
                  subscriptions:
                    type: array
                    description: The subscriptions that the parts belong to, and what they expose.
                    items: {$ref: '#/components/schemas/SubscriptionUse'}
              example:
                course_id: 247644
                lesson_id: 1140055
                changed: true
                parts:
                  - {lesson_id: 1140055, part: 1, boom_media: HOP3CJoH, subscription_code: SBX00001, title: Part 1}
                subscriptions:
                  - subscription_code: SBX00001
                    kind: single
                    is_default: false
                    lessons: [1140055]
                    videos: 1
                    exposed_lesson_count: 0
                    sentence: Each student has a separate code for each video.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/LessonNotFound'}
        '409':
          description: >-
            `duplicate`: the part is given twice, or the video is attached elsewhere in the course (the message says
            where). `structure_unknown`: the course has not been synced yet.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: duplicate
                message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
                field: 'parts[0].boom_media'
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/media:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getMedia
      x-stability: stable
      x-scope: read
      summary: Get the media map
      description: Returns the format that `PUT` accepts, with an ETag for `If-Match`. Not paginated.
      responses:
        '200':
          description: By lesson and part.
          content:
            application/json:
              schema:
                type: object
                required: [rows]
                properties:
                  rows: {type: array, items: {$ref: '#/components/schemas/MediaPart'}}
              example:
                rows:
                  - {lesson_id: 1140055, part: 1, boom_media: HOP3CJoH, subscription_code: null, title: Part 1}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [courses]
      operationId: updateMedia
      x-stability: stable
      x-scope: courses
      summary: Set videos in bulk
      description: >-
        Each row sets one part of one lesson; other parts are unchanged. If any row is rejected, nothing changes.
        `dry_run` returns a preview.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/IfMatch'
      requestBody: &media_rows
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rows]
              properties:
                rows:
                  type: array
                  maxItems: 5000
                  items:
                    type: object
                    additionalProperties: false
                    required: [lesson_id, part, boom_media]
                    properties:
                      lesson_id: {$ref: '#/components/schemas/StepikId'}
                      part: {$ref: '#/components/schemas/Part'}
                      boom_media: {$ref: '#/components/schemas/MediaCode'}
                      subscription_code: {$ref: '#/components/schemas/SubscriptionCode'}
                      title: {type: string, maxLength: 200}
                dry_run: {type: boolean, default: false}
                reason: {$ref: '#/components/schemas/Reason'}
            example:
              dry_run: true
              rows:
                - {lesson_id: 1140055, part: 1, boom_media: HOP3CJoH}
      responses: &media_report
        '200':
          description: The result or preview.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MediaReport'}
              example:
                dry_run: true
                added: 1
                changed: 0
                unchanged: 0
                refused: 0
                removed: 0
                changed_lessons: [1140055]
                rows:
                  - {row: 0, lesson_id: 1140055, part: 1, outcome: added}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`course_not_found`, or `lesson_not_found` with the report of all rows.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: lesson_not_found
                message: The course has no lesson 999.
                field: 'rows[0].lesson_id'
                dry_run: false
                added: 0
                changed: 0
                unchanged: 0
                refused: 1
                removed: 0
                changed_lessons: []
                rows:
                  - row: 0
                    lesson_id: 999
                    part: 1
                    outcome: refused
                    error: lesson_not_found
                    field: lesson_id
                    message: The course has no lesson 999.
        '409':
          description: |
            As for one lesson, with the report of all rows; `field` names the first one. `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: duplicate
                message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
                field: 'rows[0].boom_media'
                dry_run: false
                added: 0
                changed: 0
                unchanged: 0
                refused: 1
                removed: 0
                changed_lessons: []
                rows:
                  - row: 0
                    lesson_id: 1140055
                    part: 1
                    outcome: refused
                    error: duplicate
                    field: boom_media
                    message: Video HOP3CJoH is already attached to lesson 1140056, part 1.
        '412': {$ref: '#/components/responses/Outdated'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: replaceMedia
      x-stability: stable
      x-scope: courses
      summary: Replace the media map
      description: Like `POST`, but removes videos that are not listed. `dry_run` returns the difference.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/IfMatch'
      requestBody: *media_rows
      responses: *media_report

  /v1/faq:
    post:
      tags: [help]
      operationId: addFaqEntry
      x-stability: beta
      x-scope: courses
      summary: Add an FAQ entry
      description: A list holds up to 30 entries. A duplicate returns the existing entry.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [list, question, answer]
              properties:
                list: {$ref: '#/components/schemas/FaqListName'}
                question: {type: string, minLength: 1, maxLength: 200}
                answer: {type: string, minLength: 1, maxLength: 2000, description: Markdown.}
            example: {list: course/247644, question: 'Is there a certificate?', answer: 'Yes, after the last lesson.'}
      responses:
        '201':
          description: Added at the end.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FaqEntry'}
              example: &faq_entry
                entry_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7f01
                list: course/247644
                position: 1
                question: Is there a certificate?
                answer: 'Yes, after the last lesson.'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [help]
      operationId: listFaqs
      x-stability: beta
      x-scope: read
      summary: List the FAQs that you can edit
      responses:
        '200':
          description: Each list with its entries in order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FaqLists'}
              example:
                lists:
                  - list: course/247644
                    entries:
                      - *faq_entry
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/faq/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    patch:
      tags: [help]
      operationId: updateFaqEntry
      x-stability: beta
      x-scope: courses
      summary: Update or move an FAQ entry
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                question: {type: string, minLength: 1, maxLength: 200}
                answer: {type: string, minLength: 1, maxLength: 2000, description: Markdown.}
                position: {type: integer, minimum: 1, maximum: 30}
            example: {position: 1}
      responses:
        '200':
          description: Updated.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FaqEntry'}
              example: *faq_entry
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [help]
      operationId: removeFaqEntry
      x-stability: beta
      x-scope: courses
      summary: Delete an FAQ entry
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: Deleted.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/questions/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [help]
      operationId: getQuestion
      x-stability: beta
      x-scope: read
      summary: Get a support request and its messages
      responses:
        '200':
          description: The question.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Question'}
              example: &question
                question_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7f02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                asker: Ann Lee
                course_id: 247644
                course: Python from the start
                replies_in_bot: false
                waiting_since: '2026-01-02T03:04:05.678901Z'
                is_student: true
                passed: 3
                lessons: 51
                messages:
                  - {is_answer: false, writer: '', text: 'Is there a certificate?', written_at: '2026-01-02T03:04:05.678901Z'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/questions:
    get:
      tags: [help]
      operationId: listQuestions
      x-stability: beta
      x-scope: read
      summary: List support requests for your courses
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [waiting, done]}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Unanswered requests, oldest first, then the others, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Questions'}
              example:
                questions:
                  - *question
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/questions/{id}/answers:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [help]
      operationId: answerQuestion
      x-stability: beta
      x-scope: people
      summary: Reply to a support request
      description: >-
        The reply goes to the chat that the requester last used, or is sent as a notification. Emits `notification_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {$ref: '#/components/schemas/TypedText'}
                read_message_count: {type: integer, minimum: 1, description: "How many messages you have read. If the requester has written more, the request stays open."}
            example: {text: 'Yes, after the last lesson.', read_message_count: 1}
      responses:
        '201':
          description: Sent.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Question'}
              example: *question
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/questions/{id}/close:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [help]
      operationId: closeQuestion
      x-stability: beta
      x-scope: people
      summary: Close a support request without replying
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                read_message_count: {type: integer, minimum: 1, description: "How many messages you have read. If the requester has written more, the request stays open."}
            example: {read_message_count: 1}
      responses:
        '200':
          description: The requester is not notified.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Question'}
              example: *question
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/questions:
    get:
      tags: [help]
      operationId: listOwnQuestions
      x-stability: beta
      x-scope: me
      summary: List your support requests and replies
      security: *by_session_or_key
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [waiting, done]}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Unanswered requests, oldest first, then the others, newest first.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Questions'}
              example:
                questions:
                  - *question
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [help]
      operationId: askQuestion
      x-stability: beta
      x-scope: me
      summary: Contact support
      description: >-
        Limited to 5 new requests and 20 messages per user per day, and 40 messages per request. Emits `notification_requested`
        for the course staff, unless the request is already awaiting a reply.
      security: *by_key
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {$ref: '#/components/schemas/TypedText'}
                question_id: {type: string, format: uuid, description: Your existing request that this message continues.}
                course_id: {type: integer, format: int64, description: "For a new request. If omitted, the request goes to the school."}
                lesson_id: {type: integer, format: int64, description: A lesson of that course. Only its students may name one.}
            example: {course_id: 247644, text: 'Is there a certificate?'}
      responses:
        '201':
          description: Sent.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Question'}
              example: *question
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/chat-questions:
    post:
      tags: [help]
      operationId: askQuestionInChat
      x-stability: beta
      x-scope: none
      summary: Forward a support request from the bot
      description: >-
        For the bot; works like `askQuestion`. If the user has no account, one is created as on a Mini App launch.
      security: *by_daemon_itself
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text, bot, telegram_id]
              properties:
                text: {$ref: '#/components/schemas/TypedText'}
                question_id: {type: string, format: uuid, description: Your existing request that this message continues.}
                course_id: {type: integer, format: int64, description: "For a new request. If omitted, the request goes to the school."}
                lesson_id: {type: integer, format: int64, description: A lesson of that course. Only its students may name one.}
                bot: {type: string, maxLength: 64, description: The name of the bot that delivers the reply.}
                telegram_id: {type: integer, format: int64, minimum: 1}
                username: {type: string, maxLength: 64}
                first_name: {type: string, maxLength: 100}
                last_name: {type: string, maxLength: 100}
                language: {$ref: '#/components/schemas/Locale'}
            example: {bot: main, telegram_id: 424242, course_id: 247644, text: 'Is there a certificate?'}
      responses:
        '201':
          description: Sent.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Question'}
              example: *question
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/rules:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    put:
      tags: [courses]
      operationId: putRule
      x-stability: stable
      x-scope: courses
      summary: Set the access rule of a lesson, module or course
      description: >-
        A lesson follows its own rule, else its module's, else the course's, else the default: `on_pass`, and
        `with_previous` for lessons that cannot be passed. Changing a rule never locks unlocked lessons. Emits
        `access_rule_changed`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [scope, rule]
              properties:
                scope: {type: string, enum: [course, module, lesson]}
                scope_id:
                  type: integer
                  format: int64
                  minimum: 1
                  description: The module or lesson; may be omitted for the course.
                rule: {$ref: '#/components/schemas/RuleName'}
                days: {type: integer, minimum: 0, maximum: 3650, description: Required for after_days.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {scope: lesson, scope_id: 1140055, rule: after_days, days: 7}
      responses:
        '200':
          description: The updated rule.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rule'}
              example: {scope: lesson, scope_id: 1140055, rule: after_days, days: 7}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`course_not_found`, `module_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: module_not_found, message: The course has no module 7., field: scope_id}
        '409': {$ref: '#/components/responses/StructureUnknown'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [courses]
      operationId: removeRule
      x-stability: stable
      x-scope: courses
      summary: Remove an access rule
      description: The parent rule, or the default, applies again. Emits `access_rule_changed`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
        - {name: scope, in: query, required: true, schema: {type: string, enum: [course, module, lesson]}, example: course}
        - {name: scope_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
      responses:
        '204':
          description: Removed.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`course_not_found`, `rule_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: rule_not_found, message: No rule is set for this scope., field: scope_id}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/former-students:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: listFormerStudents
      x-stability: beta
      x-scope: read
      summary: List students who left the Stepik course but still have access
      description: Videos stay unlocked until access is revoked manually. Returns the 200 most recent students.
      responses:
        '200':
          description: Most recent first.
          content:
            application/json:
              schema:
                type: object
                required: [people]
                properties:
                  people:
                    type: array
                    items:
                      type: object
                      required: [user_id, email, left_at, lessons]
                      properties:
                        user_id: {type: string, format: uuid}
                        email: {type: string}
                        left_at: {$ref: '#/components/schemas/Time'}
                        lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}, description: Unlocked or pending.}
              example:
                people:
                  - user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    left_at: '2026-01-02T03:04:05.678901Z'
                    lessons: [1140055]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [courses]
      operationId: revokeFormerStudents
      x-stability: beta
      x-scope: grants
      summary: Revoke access for students who left
      description: Locks all their lessons in the course. A POST to `undo` within an hour reverts it.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                people: {type: array, items: {type: string, format: uuid}, description: The students to include. Defaults to the 200 who left most recently. Repeat until lessons is 0.}
                reason: {$ref: '#/components/schemas/Reason'}
                message_to_student: {$ref: '#/components/schemas/MessageToStudent'}
            example: {reason: left the course}
      responses:
        '202':
          description: Accepted; it takes seconds.
          content:
            application/json:
              schema:
                type: object
                required: [lessons, undo]
                properties:
                  lessons: {type: integer, minimum: 0, description: The total for all affected users.}
                  undo: {type: string, nullable: true, description: The path that undoes this action; null if nothing was unlocked.}
              example: {lessons: 12, undo: /v1/undo/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8a}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/unlock-dates:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    put:
      tags: [courses]
      operationId: setUnlockDates
      x-stability: beta
      x-scope: courses
      summary: Set or remove the unlock dates of a lesson or of modules
      description: >-
        A lesson unlocks by its rule, but not before its own date or, without one, its module's. Manual grants, free
        lessons and purchases that unlock at once ignore dates, and no date locks an unlocked lesson. The scope `course`
        dates all modules, from the first. Emits `access_rule_changed`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [scope, unlock_not_before]
              properties:
                scope: {type: string, enum: [course, module, lesson]}
                scope_id: {type: integer, format: int64, minimum: 1, description: The module or lesson; may be omitted for the course.}
                unlock_not_before:
                  type: string
                  format: date-time
                  nullable: true
                  description: Null removes the date. With the scope `course`, it removes all dates, also those of lessons.
                every_days:
                  type: integer
                  minimum: 1
                  maximum: 365
                  description: Also dates each later module, this many calendar days after the one before it.
                time_zone:
                  type: string
                  description: The IANA zone in which `every_days` and copies keep the time of day. Defaults to the caller's.
                reason: {$ref: '#/components/schemas/Reason'}
            example: {scope: course, unlock_not_before: '2027-09-06T07:00:00Z', every_days: 7, time_zone: Europe/Berlin}
      responses:
        '200':
          description: The dates after the change.
          content:
            application/json:
              schema:
                type: object
                required: [dates]
                properties:
                  dates: {$ref: '#/components/schemas/UnlockDates'}
              example:
                dates:
                  - {scope: module, scope_id: 370012, unlock_not_before: '2027-09-06T07:00:00.000000Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`course_not_found`, `module_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: module_not_found, message: The course has no module 7., field: scope_id}
        '409': {$ref: '#/components/responses/StructureUnknown'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/unlock-date-preview:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: previewUnlockDates
      x-stability: beta
      x-scope: read
      summary: Preview a change of unlock dates
      description: >-
        Shows the dates that `PUT /v1/courses/{course_id}/unlock-dates` would leave, and what it would unlock
        immediately. Without `unlock_not_before`, it previews a removal. Permissions are as for `rule-preview`.
      parameters:
        - {name: scope, in: query, required: true, schema: {type: string, enum: [course, module, lesson]}, example: course}
        - {name: scope_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: unlock_not_before, in: query, schema: {type: string, format: date-time}}
        - {name: every_days, in: query, schema: {type: integer, minimum: 1, maximum: 365}}
        - {name: time_zone, in: query, schema: {type: string}}
      responses:
        '200':
          description: The preview.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/UnlockPreview'
                  - type: object
                    required: [dates]
                    properties:
                      dates: {$ref: '#/components/schemas/UnlockDates'}
              example: {people_count: 0, unenrolled_count: 0, lessons: [], people: [], dates: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`course_not_found`, `module_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: module_not_found, message: The course has no module 7., field: scope_id}
        '409': {$ref: '#/components/responses/StructureUnknown'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/rule-preview:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: previewRule
      x-stability: beta
      x-scope: read
      summary: Preview an access rule
      description: >-
        Shows what `PUT /v1/courses/{course_id}/rules` would unlock immediately or, without `rule`, what removing the
        current rule would. Requires permission to edit the course. Users outside the course are included only
        for callers who can see all users. `name` is empty for a person who is not a contact of the caller.
      parameters:
        - {name: scope, in: query, required: true, schema: {type: string, enum: [course, module, lesson]}}
        - {name: scope_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: rule, in: query, schema: {$ref: '#/components/schemas/RuleName'}}
        - {name: days, in: query, schema: {type: integer, minimum: 0, maximum: 3650}}
      responses:
        '200':
          description: The preview.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UnlockPreview'}
              example:
                people_count: 1
                unenrolled_count: 0
                lessons:
                  - {lesson_id: 1140055, people: 1}
                people:
                  - {email: anna@example.org, name: Anna, lessons: [1140055]}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/grants:
    post:
      tags: [requests]
      operationId: requestGrant
      x-stability: stable
      x-scope: grants
      summary: Manually unlock a lesson for a user
      description: Overrides all rules, and is the only way to restore revoked access. Emits `grant_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: &order
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LessonAccessRequest'}
            example: {user: anna@example.org, course: 247644, lesson: 1140055, reason: solved it on paper, message_to_student: Well done.}
      responses: &order_responses
        '202':
          description: Accepted. Poll for the result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: The course has no lesson 999., field: lesson}
        '409':
          description: '`structure_unknown`, `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: idempotency_key_reused
                message: 'This idempotency key was already used for a different request. Use a new key.'
                field: Idempotency-Key
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [reports]
      operationId: listGrants
      x-stability: stable
      x-scope: read
      summary: List grants
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: user, in: query, schema: {type: string}, description: ID or email address.}
        - {name: lesson, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: state, in: query, schema: {$ref: '#/components/schemas/GrantState'}}
        - {name: provider_reason, in: query, schema: {type: string}, description: "Exactly as it appears in a grant, or in `/v1/failures`."}
        - {name: from, in: query, schema: {type: string, format: date-time}, description: Confirmed at or after this time.}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Confirmed before this time.}
        - {name: cause, in: query, schema: {type: string}, description: "The cause: on_pass, on_review, always, on_enrollment, with_previous, after_days, manual, entitled (bought, given or won), backfill."}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [grants, next_cursor]
                properties:
                  grants: {type: array, items: {$ref: '#/components/schemas/ListedGrant'}}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                grants:
                  - grant_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e91
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    course_id: 247644
                    lesson_id: 1140055
                    subscription_code: SBX00001
                    boom_media: HOP3CJoH
                    state: confirmed
                    cause: on_pass
                    priority: fresh
                    attempts: 1
                    provider_reason: null
                    next_attempt_at: null
                    earliest_passed_at: '2026-01-02T03:04:05.000000Z'
                    latest_passed_at: '2026-01-02T03:09:05.000000Z'
                    seen_at: '2026-01-02T03:09:05.100000Z'
                    queued_at: '2026-01-02T03:09:05.103000Z'
                    requested_at: '2026-01-02T03:09:05.105000Z'
                    confirmed_at: '2026-01-02T03:09:05.109000Z'
                    revoked_at: null
                    revoked_by: null
                    revoke_reason: null
                    end_date: null
                    updated_at: '2026-01-02T03:09:05.109000Z'
                next_cursor: null
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: No lesson 999 is known there., field: lesson}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/revocations:
    post:
      tags: [requests]
      operationId: requestRevoke
      x-stability: stable
      x-scope: grants
      summary: Manually lock a lesson for a user
      description: The lesson stays locked until it is manually unlocked. Emits `grant_revoke_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: *order
      responses: *order_responses

  /v1/device-resets:
    post:
      tags: [requests]
      operationId: resetDeviceLimit
      x-stability: beta
      x-scope: grants
      summary: Reset a student's device limit
      description: >-
        Boomstream limits the number of devices per student (`Recovery`). This restores the subscription's allowance
        wherever it is used up in the course. Emits `device_reset_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [user, course]
              properties:
                user: {$ref: '#/components/schemas/UserName'}
                course: {$ref: '#/components/schemas/StepikId'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {user: anna@example.org, course: 247644, reason: has a new phone}
      responses:
        '202':
          description: Accepted. Poll for the result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`user_not_found`, `course_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: course_not_found, message: Course 7 is not connected here., field: course}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/syncs:
    post:
      tags: [requests]
      operationId: requestSync
      x-stability: stable
      x-scope: grants
      summary: Sync one student now
      description: >-
        Syncs the student's progress ahead of the regular sweep. `estimate_seconds` is based on the queue and recent
        sync times; it is `null`, with a `note`, while Stepik is unavailable. Emits `sync_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course]
              description: Exactly one of user and stepik_user_id.
              properties:
                user: {$ref: '#/components/schemas/UserName'}
                stepik_user_id: {$ref: '#/components/schemas/StepikId'}
                course: {$ref: '#/components/schemas/StepikId'}
            example: {user: anna@example.org, course: 247644}
      responses:
        '202':
          description: Accepted. Poll for the result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AcceptedCheck'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                estimate_seconds: 2
                waiting: 0
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`user_not_found`, `course_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: course_not_found, message: Course 7 is not connected here., field: course}
        '409':
          description: '`no_stepik_account`: the user is not linked. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: no_stepik_account
                message: This user is not linked to a Stepik account, so there is nothing to sync.
                field: user
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/audits:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [problems]
      operationId: listAudits
      x-stability: beta
      x-scope: read
      summary: List Boomstream reconciliations
      description: Includes requested and daily runs.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [audits, next_cursor]
                properties:
                  audits:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/Audit'
                        - type: object
                          required: [state, finished_at, detail]
                          properties:
                            state: {type: string}
                            finished_at: {$ref: '#/components/schemas/NullableTime'}
                            detail: {type: string, nullable: true, description: Why it failed.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                audits:
                  - dry_run: true
                    missing: 3
                    extra: 0
                    wrong_expiry_count: 0
                    repaired: 0
                    started_at: '2026-01-02T03:04:05.678901Z'
                    state: done
                    finished_at: '2026-01-02T03:04:09.678901Z'
                    detail: null
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [requests]
      operationId: requestAudit
      x-stability: beta
      x-scope: grants
      summary: Reconcile grants with Boomstream buyers
      description: >-
        Finds missing buyers, extra buyers and wrong expiry dates. With `dry_run: false`, fixes them using at most
        `max_repairs` write calls. Emits `audit_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                dry_run: {type: boolean, default: true}
                max_repairs: {type: integer, minimum: 0, maximum: 100000, default: 100}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {dry_run: false, max_repairs: 50}
      responses:
        '202':
          description: Accepted. Poll for the result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
                poll_path: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409':
          description: '`idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: idempotency_key_reused
                message: 'This idempotency key was already used for a different request. Use a new key.'
                field: Idempotency-Key
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/requests/{request_id}:
    parameters:
      - name: request_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      tags: [requests]
      operationId: getRequest
      x-stability: stable
      x-scope: read
      summary: Get the status of a request
      description: Requests are kept for 30 days.
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Request'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                kind: sync
                course_id: 247644
                lesson_id: null
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                stepik_user_id: 900000101
                actor: admin-token
                requested_at: '2026-01-02T03:09:05.000000Z'
                state: done
                outcome: checked
                detail: null
                finished_at: '2026-01-02T03:09:06.200000Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`request_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: request_not_found, message: Request not found., field: request_id}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/today:
    get:
      tags: [reports]
      operationId: getToday
      x-stability: beta
      x-scope: read
      summary: Get the Today page
      description: >-
        Returns the same text as the `/admin` page and the bot's `/admin` command, limited to the caller's permissions.
      parameters:
        - $ref: '#/components/parameters/Lang'
        - name: time_zone
          in: query
          description: The IANA time zone that defines today.
          schema: {type: string, default: UTC, example: Europe/Kyiv}
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [headline, lines]
                properties:
                  headline: {type: string}
                  lines:
                    type: array
                    items:
                      type: object
                      required: [kind, sentence, facts, is_news, actions]
                      properties:
                        kind:
                          type: string
                          description: |
                            problem, stuck, stuck_student, stuck_on_tasks, away, ends.
                            Daemons add their own kinds, such as sales and homework.
                        sentence: {type: string}
                        facts: {type: string, description: May be empty.}
                        cause: {type: string, description: The cause of a problem; may be empty.}
                        advice: {type: string, description: How to fix a problem; empty in other lines.}
                        is_news: {type: boolean, description: True if the line reports today's activity and needs no action.}
                        actions:
                          type: array
                          description: What to do next; the most likely first.
                          minItems: 1
                          items:
                            type: object
                            required: [label, page]
                            properties:
                              label: {type: string}
                              page: {type: string, description: A path on the site.}
              example:
                headline: Today 184 students studied, 175 passed lessons, 22 are stuck
                lines:
                  - kind: sales
                    sentence: 'Sales: 3 orders for 5,970 ₽'
                    facts: ''
                    is_news: true
                    actions: [{label: Orders, page: /admin/sales/orders}]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/problems:
    get:
      tags: [problems]
      operationId: listProblems
      x-stability: beta
      x-scope: read
      summary: List problems that need manual action
      description: >-
        Includes problems from Stepik syncs, Boomstream calls and reconciliations, as on `/admin/problems`. Authors see
        only their own courses. A failure that is retried automatically appears in `/v1/failures` immediately, and here
        after two minutes. A key that several courses hold from one person is one problem, with the first of them as
        `course_id`.
      parameters:
        - $ref: '#/components/parameters/Lang'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [problems, next_cursor]
                properties:
                  problems:
                    type: array
                    items:
                      type: object
                      required: [kind, course_id, sentence, detail, advice, people, since, user_id, email, page]
                      properties:
                        kind:
                          type: string
                          description: >-
                            Each daemon declares its own kinds, so expect others than these. For operators, without a
                            course: letters, email_budget, payments, backup, backup_proof, backup_archive. In a course: stepik_unavailable: Stepik is not
                            responding; sweeps_late: the daemon that reads Stepik is behind; grants_failing,
                            revocations_failing: calls have failed or had no readable outcome for two minutes;
                            plan_limit: the author's Boomstream plan allows no more buyers;
                            calls_late: calls have not gone out for three minutes; stepik: keys or permissions block the
                            sync; boomstream: it refuses the key; subscription_gone: a subscription of the course is
                            unknown there; refused: grants that need manual action, see `/v1/failures`; devices: a
                            student has reached the device limit, see `/v1/device-resets`; external_buyers: see
                            `/v1/courses/{course_id}/external-buyers`; buyers_missing: Boomstream has lost more buyers
                            than one reconciliation can restore; codes_shared: students of several authors keep a code
                            that all of these know, because Boomstream did not accept a new one; subscription_type,
                            migration_stopped: see `/v1/courses/{course_id}/subscription`; free_lessons: see
                            `/v1/courses/{course_id}/free-lessons`; course_paused: set the course's `state` to
                            `connected`. A paused or archived course also reports what stops its unlocked videos.
                        course_id: {type: integer, format: int64, minimum: 1, nullable: true, description: 'Null: the whole installation.'}
                        sentence: {type: string, description: A human-readable description.}
                        detail: {type: string, description: The cause in more detail; may be empty.}
                        advice: {type: string, description: How to fix it.}
                        people: {type: integer, minimum: 0, description: The number of affected students; 0 if unknown.}
                        since: {$ref: '#/components/schemas/NullableTime'}
                        user_id: {type: string, format: uuid, nullable: true, description: Set if the problem affects a single student.}
                        email: {type: string, nullable: true}
                        page: {type: string, description: The site path where it can be fixed.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                problems:
                  - kind: devices
                    course_id: 247644
                    sentence: "Anna Example can't watch on a new device: Boomstream's limit is used up."
                    detail: ''
                    advice: Open “Health” in the admin area and select “Allow more devices”.
                    people: 1
                    since: '2026-01-02T03:04:05.678901Z'
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    page: /admin/students/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/school:
    get:
      tags: [courses]
      operationId: getSchool
      x-stability: beta
      x-scope: none
      summary: Get the school's name, logo and color
      responses:
        '200': &school
          description: The current branding. Pages, emails and the Mini App update within seconds.
          content:
            application/json:
              schema:
                type: object
                required: [name, accent, logo]
                properties:
                  name: {type: string, nullable: true}
                  accent: {type: string, nullable: true, description: The selected color. Pages darken or lighten it where contrast requires.}
                  logo: {type: string, nullable: true, description: The site path of the logo.}
              example: {name: Python School, accent: '#7a3ea8', logo: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: putSchool
      x-stability: beta
      x-scope: none
      summary: Set the school's name, logo and color
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, nullable: true, maxLength: 60, description: Defaults to Coursegate if omitted or null.}
                accent: {type: string, nullable: true, pattern: '^#[0-9A-Fa-f]{6}$', description: Uses the default color if omitted or null.}
                logo: {type: string, nullable: true, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64. Null removes it. Unchanged if omitted."}
            example: {name: Python School, accent: '#7a3ea8'}
      responses:
        '200': *school
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/boomstream/write-pause:
    get:
      tags: [problems]
      operationId: getBoomstreamWrites
      x-stability: beta
      x-scope: read
      summary: Check whether Boomstream writes are paused
      responses:
        '200': &writes
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [paused, since, by, reason, waiting]
                properties:
                  paused: {type: boolean}
                  since: {$ref: '#/components/schemas/NullableTime'}
                  by: {type: string, nullable: true}
                  reason: {type: string, nullable: true}
                  waiting:
                    type: object
                    description: Pending writes in the courses visible to the caller.
                    required: [unlock_count, lock_count, update_count]
                    properties:
                      unlock_count: {type: integer, minimum: 0}
                      lock_count: {type: integer, minimum: 0}
                      update_count: {type: integer, minimum: 0}
              example:
                paused: true
                since: '2026-01-02T03:04:05.678901Z'
                by: ops@example.org
                reason: Boomstream moves to other servers tonight.
                waiting: {unlock_count: 12, lock_count: 0, update_count: 1}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [problems]
      operationId: updateBoomstreamWrites
      x-stability: beta
      x-scope: grants
      summary: Pause or resume Boomstream writes
      description: >-
        For ops and admins. Applies to all courses and daemons once the response is sent; calls in flight complete.
        Reads continue. Pending writes are kept and resume in order.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [paused, reason]
              properties:
                paused: {type: boolean}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {paused: true, reason: Boomstream moves to other servers tonight.}
      responses:
        '200': *writes
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/external-buyers:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [problems]
      operationId: listExternalBuyers
      x-stability: beta
      x-scope: read
      summary: List external Boomstream buyers
      description: >-
        Buyers created manually or by another system, as of the last reconciliation. They are not changed until you
        import them.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Buyers that match students come first.
          content:
            application/json:
              schema:
                type: object
                required: [buyers, count, matched_student_count, next_cursor]
                properties:
                  buyers:
                    type: array
                    items:
                      type: object
                      required: [buyer_id, email, subscription_code, lessons, can_keep, ends_at, is_ignored, user_id]
                      properties:
                        buyer_id: {type: string, format: uuid}
                        email: {type: string}
                        subscription_code: {type: string}
                        lessons: {type: integer, minimum: 0, description: "How many lessons of the course have a video in the subscription. A buyer of a single subscription has one of those videos."}
                        can_keep: {type: boolean, description: "The resolution `keep` works for this buyer."}
                        ends_at: {$ref: '#/components/schemas/NullableTime'}
                        is_ignored: {type: boolean, description: Staff chose to ignore this buyer.}
                        user_id: {type: string, format: uuid, nullable: true, description: The student with this email address.}
                  count: {type: integer, minimum: 0}
                  matched_student_count: {type: integer, minimum: 0}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                buyers:
                  - buyer_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                    email: anna@example.org
                    subscription_code: SBX00001
                    lessons: 1
                    can_keep: true
                    ends_at: null
                    is_ignored: false
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                count: 12
                matched_student_count: 9
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/courses/{course_id}/external-buyers/resolve:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [requests]
      operationId: resolveExternalBuyers
      x-stability: beta
      x-scope: grants
      summary: Import or ignore external buyers
      description: >-
        An imported buyer belongs to the student: the student's own code replaces the old one, and the course's expiry
        applies. If the rules unlock nothing in the subscription for the student, `keep` unlocks its lessons manually so
        that no access is lost, and `rules` locks them until they are passed. `leave` ignores all external buyers of the
        course and stops reporting them. `keep` skips the buyers of a single subscription with several lessons, because
        Boomstream does not list their video, and is an error if no other buyer is left. At most 500 per call. Emits `buyer_import_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [resolution, reason]
              properties:
                resolution: {type: string, enum: [keep, rules, leave]}
                buyer: {type: string, format: uuid, description: "Only this one; default: all that belong to students."}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {resolution: keep, reason: They bought the course before we came here.}
      responses:
        '202':
          description: Accepted. Poll the requests for results.
          content:
            application/json:
              schema:
                type: object
                required: [requests]
                properties:
                  requests:
                    type: array
                    items:
                      type: object
                      required: [buyer_id, user_id, request_id]
                      properties:
                        buyer_id: {type: string, format: uuid, nullable: true}
                        user_id: {type: string, format: uuid, nullable: true}
                        request_id: {type: string, format: uuid}
              example:
                requests:
                  - buyer_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`course_not_found`, `user_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: course_not_found, message: Course 7 is not connected here., field: course_id}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/failures:
    get:
      tags: [problems]
      operationId: listFailures
      x-stability: beta
      x-scope: read
      summary: List failed grants by cause
      description: The affected users are listed by `/v1/grants?state=failed&provider_reason=…`.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Largest first.
          content:
            application/json:
              schema:
                type: object
                required: [failures, next_cursor]
                properties:
                  failures:
                    type: array
                    items:
                      type: object
                      required: [course_id, provider_reason, needs_manual_action, grants, people, since, next_attempt_at]
                      properties:
                        course_id: {$ref: '#/components/schemas/StepikId'}
                        provider_reason: {type: string, description: Boomstream's response; may be empty.}
                        needs_manual_action: {type: boolean, description: Whether manual action is required. Otherwise they are retried automatically.}
                        grants: {type: integer, minimum: 1}
                        people: {type: integer, minimum: 1}
                        since: {$ref: '#/components/schemas/Time'}
                        next_attempt_at: {$ref: '#/components/schemas/NullableTime'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                failures:
                  - course_id: 247644
                    provider_reason: subscription not found
                    needs_manual_action: true
                    grants: 17
                    people: 12
                    since: '2026-01-02T03:04:05.678901Z'
                    next_attempt_at: null
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/failures/retry:
    post:
      tags: [problems]
      operationId: retryFailures
      x-stability: beta
      x-scope: grants
      summary: Retry all grants that failed with one cause
      description: At most 500 per call, oldest first. Each becomes a request as in `/v1/grants`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course, provider_reason, needs_manual_action, reason]
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
                provider_reason: {type: string, description: Pass this and needs_manual_action as returned by `/v1/failures`.}
                needs_manual_action: {type: boolean}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {course: 247644, provider_reason: subscription not found, needs_manual_action: true, reason: it is there now}
      responses:
        '202':
          description: Accepted. Poll the requests for results.
          content:
            application/json:
              schema:
                type: object
                required: [requests]
                properties:
                  requests:
                    type: array
                    items:
                      type: object
                      required: [user_id, lesson_id, request_id]
                      properties:
                        user_id: {type: string, format: uuid}
                        lesson_id: {$ref: '#/components/schemas/StepikId'}
                        request_id: {type: string, format: uuid}
              example:
                requests:
                  - user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    lesson_id: 1140055
                    request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/dead-letters:
    get:
      tags: [problems]
      operationId: listDeadLetterQueues
      x-stability: beta
      x-scope: read
      summary: List dead-letter queues
      description: For ops and admins.
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [queues]
                properties:
                  queues:
                    type: array
                    items:
                      type: object
                      required: [queue, dead_letter_count]
                      properties:
                        queue: {type: string}
                        dead_letter_count: {type: integer, minimum: 1}
              example:
                queues:
                  - {queue: boomstream-grant.passes, dead_letter_count: 1}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/dead-letters/{queue}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}, example: boomstream-grant.passes}
    get:
      tags: [problems]
      operationId: listDeadLetters
      x-stability: beta
      x-scope: read
      summary: List the dead letters of a queue
      description: Returns the matches among the first 20,000 messages. This is also a preview of the POST.
      parameters:
        - {name: message_id, in: query, schema: {type: string}}
        - {name: reason_contains, in: query, schema: {type: string}, description: A part of the `reason`.}
        - {name: student, in: query, schema: {type: string}, description: "Email address, name or Stepik ID."}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: from, in: query, schema: {type: string, format: date-time}, description: When it failed first.}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 20000, default: 50}}
      responses:
        '200':
          description: Oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [found, already_processed, has_more, causes, messages]
                properties:
                  found: {type: integer}
                  already_processed: {type: integer, description: Already processed. A redrive skips and removes them.}
                  has_more: {type: boolean, description: The queue has more messages than were scanned.}
                  causes:
                    type: array
                    items:
                      type: object
                      required: [reason, messages]
                      properties:
                        reason: {type: string}
                        messages: {type: integer}
                  messages:
                    type: array
                    items:
                      type: object
                      required: [message_id, type, reason, handler, error, failed_at, already_processed, body]
                      properties:
                        message_id: {type: string}
                        type: {type: string}
                        reason: {type: string, description: Why it was dead-lettered.}
                        handler: {type: string}
                        error: {type: string, description: The handler's last error.}
                        failed_at: {type: string}
                        already_processed: {type: boolean}
                        body: {type: string, description: "The start of the body, for the first 300 messages."}
              example:
                found: 1
                already_processed: 0
                has_more: false
                causes: [{reason: unreadable, messages: 1}]
                messages:
                  - message_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec1
                    type: lesson_passed
                    reason: unreadable
                    handler: boomstream_grant.on_lesson_passed
                    error: 'lesson_id is missing'
                    failed_at: '2026-01-02T03:04:05.678901Z'
                    already_processed: false
                    body: '{}'
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [problems]
      operationId: redriveDeadLetters
      x-stability: beta
      x-scope: grants
      summary: Redrive dead letters
      description: >-
        Requeues the messages that GET returns for the same filter, except those already processed. A repeat with the
        same Idempotency-Key is recorded once and requeues any that remain.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                message_id: {type: string, description: "Only this one; default: all."}
                reason_contains: {type: string, minLength: 1, description: A part of the `reason`.}
                student: {type: string}
                course: {$ref: '#/components/schemas/StepikId'}
                from: {type: string, format: date-time}
                to: {type: string, format: date-time}
                discard: {type: boolean, description: Permanently delete the messages instead of requeuing them.}
                dry_run: {type: boolean, description: Only check the request and the permission.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the daemon understands them now}
      responses:
        '200':
          description: The messages were deleted, or none in a dry run.
          content:
            application/json:
              schema:
                type: object
                required: [discarded, has_more]
                properties:
                  discarded: {type: integer}
                  has_more: {type: boolean, description: The queue has more messages than were scanned.}
              example: {discarded: 1, has_more: false}
        '202':
          description: The messages are being requeued. Poll `poll_path` for results.
          content:
            application/json:
              schema:
                type: object
                required: [redrive_id, poll_path, has_more]
                properties:
                  redrive_id: {type: string, format: uuid}
                  poll_path: {type: string}
                  has_more: {type: boolean, description: The queue has more messages than were scanned.}
              example: {redrive_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec2, poll_path: /v1/redrives/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec2, has_more: false}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/redrives/{redrive_id}:
    parameters:
      - {name: redrive_id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [problems]
      operationId: getRedrive
      x-stability: beta
      x-scope: read
      summary: Get the results of a redrive
      description: Kept for 30 days.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 20000, default: 20000}, description: Applies to the list only; the counts cover all messages.}
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [queue, requested_at, done, previously_processed, failed_again, in_queue, messages]
                properties:
                  queue: {type: string}
                  requested_at: {type: string, format: date-time}
                  done: {type: integer}
                  previously_processed: {type: integer, description: Skipped.}
                  failed_again: {type: integer}
                  in_queue: {type: integer, description: "Queued, or waiting for a retry."}
                  messages:
                    type: array
                    items:
                      type: object
                      required: [message_id, outcome, reason]
                      properties:
                        message_id: {type: string}
                        outcome: {type: string, enum: [done, previously_processed, failed_again, in_queue]}
                        reason: {type: string, description: Why it failed again.}
              example:
                queue: boomstream-grant.passes
                requested_at: '2026-01-02T03:04:05.678901Z'
                done: 1
                previously_processed: 0
                failed_again: 0
                in_queue: 0
                messages: [{message_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec1, outcome: done, reason: ''}]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/grants/latency:
    get:
      tags: [reports]
      operationId: getGrantLatency
      x-stability: beta
      x-scope: read
      summary: Get today's latency from passed lesson to unlocked video
      description: >-
        Upper bounds in seconds, because Stepik does not report when a lesson was passed, only that it was not at the
        previous sync. Excludes backfill.
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - name: time_zone
          in: query
          description: The IANA time zone that defines today.
          schema: {type: string, default: UTC, example: Europe/Kyiv}
      responses:
        '200':
          description: Current values. Hours without data are omitted.
          content:
            application/json:
              schema:
                type: object
                required: [today, hours]
                properties:
                  today: {$ref: '#/components/schemas/LatencyPercentiles'}
                  hours:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/LatencyPercentiles'
                        - type: object
                          required: [from]
                          properties:
                            from: {$ref: '#/components/schemas/Time'}
              example:
                today: {count: 17, p50: 41.5, p95: 80.2, p99: 95.0}
                hours:
                  - {from: '2026-01-02T03:00:00.000000Z', count: 17, p50: 41.5, p95: 80.2, p99: 95.0}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/grants/stream:
    get:
      tags: [reports]
      operationId: streamEvents
      x-stability: beta
      x-scope: read
      summary: Stream events
      description: >-
        Server-sent events from the event log: `event` is the event's type, `id` its position in the log, `data` the
        event's own data with `event_id`, `time` and `type`. The types and their data are described in
        `proto-schemas/events`. Starts now, or after `Last-Event-ID`, or at `since`; nothing in between is skipped. An
        `id` without an event comes first and after 15 idle seconds, so that a client that has seen no event yet resumes
        as well. A client that reads too slowly is disconnected and resumes. An ID is `xid.seq`, followed by the
        transactions that were running when the stream began, as long as they matter; send it back unchanged.
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Only events of this course.}
        - {name: types, in: query, schema: {type: string}, description: 'Only these types, comma separated.', example: 'grant_issued,grant_failed'}
        - {name: since, in: query, schema: {type: string, format: date-time}, description: At most 30 days ago.}
        - {name: Last-Event-ID, in: header, schema: {type: string, pattern: '^[0-9]+(\.[0-9]+)+$'}}
      responses:
        '200':
          description: A continuous stream.
          content:
            text/event-stream:
              schema: {type: string}
              example: |
                id: 4711.22
                event: lesson_passed
                data: {"backfill":false,"course_id":247644,"event_id":"018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94","lesson_id":1140055,"latest_passed_at":"2026-01-02T03:09:05.000000Z","seen_at":"2026-01-02T03:09:05.100000Z","stepik_user_id":900000101,"time":"2026-01-02T03:09:05.102000Z","type":"lesson_passed"}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/analytics:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [reports]
      operationId: getCourseAnalytics
      x-stability: beta
      x-scope: read
      summary: Get course analytics
      description: >-
        Returns student counts, and for each lesson in course order how many people have passed it, have its video
        unlocked, and have played it here. Grants per day are those of the last thirty days, in UTC.
      responses:
        '200':
          description: Current values.
          content:
            application/json:
              schema:
                type: object
                required: [course_id, students, enrolled, active, lessons, days]
                properties:
                  course_id: {$ref: '#/components/schemas/StepikId'}
                  students: {type: integer, minimum: 0, description: "Enrolled on Stepik, or entitled to the whole course."}
                  enrolled: {type: integer, minimum: 0}
                  active: {type: integer, minimum: 0, description: Seen on Stepik within seven days.}
                  lessons:
                    type: array
                    items:
                      type: object
                      required: [lesson_id, title, module_title, passable, has_video, passed, opened, watched]
                      properties:
                        lesson_id: {$ref: '#/components/schemas/StepikId'}
                        title: {type: string}
                        module_title: {type: string}
                        passable: {type: boolean, description: It has tasks.}
                        has_video: {type: boolean}
                        passed: {type: integer, minimum: 0}
                        opened: {type: integer, minimum: 0}
                        watched: {type: integer, minimum: 0}
                  days:
                    type: array
                    items:
                      type: object
                      required: [day, grants]
                      properties:
                        day: {type: string, format: date}
                        grants: {type: integer, minimum: 0}
              example:
                course_id: 247644
                students: 1250
                enrolled: 1204
                active: 310
                lessons:
                  - lesson_id: 1140055
                    title: Loops
                    module_title: Basics
                    passable: true
                    has_video: true
                    passed: 17
                    opened: 17
                    watched: 0
                days:
                  - day: '2026-01-02'
                    grants: 17
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/students:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [reports]
      operationId: listCourseStudents
      x-stability: beta
      x-scope: read
      summary: List the students behind a course metric
      parameters:
        - {name: show, in: query, schema: {type: string, enum: [enrolled, active, passed], default: enrolled}}
        - {name: lesson, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Required for `passed`.}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: By Stepik ID.
          content:
            application/json:
              schema:
                type: object
                required: [students, next_cursor]
                properties:
                  students:
                    type: array
                    items:
                      type: object
                      required: [stepik_user_id, user_id, email, name, date_joined, last_viewed, latest_passed_at]
                      properties:
                        stepik_user_id: {$ref: '#/components/schemas/StepikId'}
                        user_id: {type: string, format: uuid, nullable: true, description: null without an account here.}
                        email: {type: string}
                        name: {type: string}
                        date_joined: {$ref: '#/components/schemas/NullableTime'}
                        last_viewed: {$ref: '#/components/schemas/NullableTime'}
                        latest_passed_at: {$ref: '#/components/schemas/NullableTime'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                students:
                  - stepik_user_id: 900000101
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    name: Anna
                    date_joined: '2025-12-01T10:11:12.188000Z'
                    last_viewed: '2026-01-02T03:01:00.000000Z'
                    latest_passed_at: null
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/audit-log:
    get:
      tags: [reports]
      operationId: listAuditLog
      x-stability: beta
      x-scope: read
      summary: List audit log entries
      description: Every write by a person or a tool, newest first. Secrets are never recorded.
      parameters:
        - {name: person, in: query, schema: {type: string}, description: "The actor: part of an email address or name, or an identifier (user/<id>, admin-token)."}
        - {name: action, in: query, schema: {type: string}, description: "An action such as grant.revoke, or a prefix such as grant."}
        - {name: target, in: query, schema: {type: string}, description: "The target: a prefix such as course/5, or a user's email address."}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Entries about this course and its users.}
        - {name: daemon, in: query, schema: {type: string}, description: "Entries written by or through this daemon, such as guest-list."}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Exclusive.}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [rows, next_cursor]
                properties:
                  rows:
                    type: array
                    items:
                      type: object
                      required: [id, at, actor, on_behalf_of, action, target, course_id, before, after, reason, request_id, address, api_key_id, via_daemon, daemon, received_at]
                      properties:
                        id: {type: integer}
                        at: {type: string, format: date-time}
                        actor: {type: string}
                        on_behalf_of: {type: string, nullable: true}
                        action: {type: string}
                        target: {type: string}
                        course_id: {type: integer, nullable: true}
                        before: {nullable: true}
                        after: {nullable: true}
                        reason: {type: string, nullable: true}
                        request_id: {type: string}
                        address: {type: string, nullable: true}
                        api_key_id: {type: string, format: uuid, nullable: true, description: The API key that `actor` used.}
                        via_daemon: {type: string, nullable: true, description: "The daemon that acted on behalf of `actor`: telegram-bot."}
                        daemon:
                          type: string
                          nullable: true
                          description: >-
                            The daemon that wrote the row: web-gateway, or the one whose broker login sent it. The rest
                            of the row is as reported by that daemon. `login/<name>` for a login that does not belong to
                            a daemon, `broker` for a message that was put into the queue manually, null in rows that are
                            older than this field.
                        received_at: {type: string, format: date-time, nullable: true, description: When the row of another daemon arrived.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                rows:
                  - id: 4711
                    at: '2026-01-02T03:04:05.678901Z'
                    actor: admin-token
                    on_behalf_of: olga@example.org
                    action: grant.grant
                    target: user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f/course/247644/lesson/1140055
                    course_id: 247644
                    before: null
                    after: {request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90}
                    reason: solved it on paper
                    request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e77
                    address: 192.0.2.7
                    api_key_id: null
                    via_daemon: null
                    daemon: web-gateway
                    received_at: null
                next_cursor: '4711'
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/access-explanation:
    get:
      tags: [reports]
      operationId: why
      x-stability: beta
      x-scope: read
      summary: Explain why a lesson is locked or unlocked for a student
      description: >-
        Returns the full access trace: the rule, progress and missing steps, the last Stepik sync, and grants with
        provider responses and the next retry. `stage` is the current stage. `student` has the explanation and action,
        in `lang`, the caller's Accept-Language or the student's language, in that order. `ops` has event IDs, the
        queues that hold the next step, and connection problems.
      parameters:
        - {name: user, in: query, schema: {$ref: '#/components/schemas/UserName'}, description: ID or email address. Either this or stepik_user.}
        - {name: stepik_user, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: A student who may have no account here.}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: May be omitted when only one course has the lesson.}
        - {name: lesson, in: query, required: true, schema: {$ref: '#/components/schemas/StepikId'}}
        - $ref: '#/components/parameters/Lang'
      responses:
        '200':
          description: The access trace.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AccessExplanation'}
              example:
                sentence: The student has not solved all tasks of this lesson yet.
                open: false
                stage: steps_missing
                user:
                  user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                  email: anna@example.org
                  stepik_user_id: 900000101
                course: {course_id: 247644, title: Sample course, state: connected}
                lesson:
                  lesson_id: 1140055
                  title: Hello
                  position: 1
                  gradable_steps: 12
                  is_removed: false
                  module_title: First steps
                trail:
                  rule: {rule: on_pass, scope: default, scope_id: null}
                  progress:
                    enrolled: true
                    date_joined: '2025-12-01T10:11:12.188000Z'
                    left_at: null
                    teaches: false
                    known: true
                    passed: false
                    steps_passed: 11
                    steps_total: 12
                    missing_steps:
                      - {step_id: 4818237, position: 12, state: unsolved, link: 'https://stepik.org/lesson/1140055/step/12'}
                    earliest_passed_at: null
                    latest_passed_at: null
                    seen_at: null
                    backfill: false
                  stepik:
                    last_viewed: '2026-01-02T03:01:00.000000Z'
                    last_read_at: '2026-01-02T03:04:05.000000Z'
                  media:
                    - {lesson_id: 1140055, part: 1, boom_media: HOP3CJoH, subscription_code: SBX00001, title: Part 1}
                  opens_on: null
                  access_until: null
                  entitlement: null
                  decision: {open: false, reason: not_passed, detail: Unlocks when all tasks in the lesson are passed on Stepik., by: null, staff_reason: null, message_to_student: null, decided_at: '2026-01-02T03:04:05.200000Z'}
                  grants: []
                student:
                  sentence: 'The video unlocks when you solve all tasks in “Hello”: 11 of 12 so far.'
                  action: Solve step 12 of this lesson on Stepik.
                  link: https://stepik.org/lesson/1140055/step/12
                  language: en
                ops:
                  queues: [stepik-sync.work, stepik-sync.requests]
                  events:
                    - event_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e95
                      type: student_enrolled
                      recorded_at: '2025-12-01T10:14:00.000000Z'
                  course_problems: []
                  provider_problems: []
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`user_not_found`, `course_not_found`, `lesson_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: No connected course has lesson 999., field: lesson}
        '409': {$ref: '#/components/responses/CourseAmbiguous'}
        '503': {$ref: '#/components/responses/Unavailable'}

# module billing
  /v1/me/purchases:
    post:
      tags: [sales]
      operationId: buy
      x-stability: beta
      x-scope: me
      summary: Create an order and get its payment URL
      description: Orders on behalf of the current user. Send the price shown on the product page. If it has changed, no order is created.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [product_id, currency, amount]
              additionalProperties: false
              properties:
                product_id: {type: string, format: uuid}
                payment_method: {type: string, enum: [yookassa, stripe, crypto_pay, stars, transfer], description: The payment method. Not required for free orders.}
                currency: {type: string}
                amount: {type: string, description: The total price for the whole quantity.}
                quantity:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: Can exceed 1 only for items sold by the unit, within their limits (otherwise 409 quantity_too_large).
                renews:
                  type: boolean
                  description: Starts a subscription at the regular price. Send it only after the user has agreed to that. Where renewal is not offered, the response is 409 cannot_renew.
                term: {type: string, enum: [month, year], description: 'Required with `renews`: the period that the user has agreed to. If it has changed, the response is 409 terms_changed.'}
                terms_version: {type: string, description: 'That of the product as it was shown. If it has changed, no order is created (409 terms_changed).'}
                from: {type: string, description: 'A short tracking tag, stored on the order as tracking_tag.'}
                unlock_mode:
                  type: string
                  enum: [no_videos, immediate, on_progress, mixed]
                  description: The unlock mode shown to the buyer. If it has changed, no order is created (409 unlock_mode_changed).
            example: {product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02, payment_method: yookassa, currency: RUB, amount: '1500'}
      responses:
        '201':
          description: The order.
          content:
            application/json:
              schema:
                type: object
                required: [order_id, number, title, unlock_description, path, pay_url]
                properties:
                  state: {$ref: '#/components/schemas/OrderState'}
                  quantity: {type: integer}
                  order_id: {type: string, format: uuid}
                  number: {type: integer, format: int64}
                  title: {type: string}
                  can_renew: {type: boolean, description: Whether this purchase can be ordered with `renews`.}
                  unlock_description: {type: string, description: A sentence to show before the buyer pays; empty without videos.}
                  path: {type: string, description: The path of the order page.}
                  held_until: {type: string, format: date-time, nullable: true, description: When the seat reservation expires. Null if capacity is unlimited.}
                  pay_url: {type: string, description: The payment URL. Empty if the order is free or its page has payment instructions.}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                title: Python from the beginning
                unlock_description: All videos unlock immediately.
                path: /purchases/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                pay_url: https://yoomoney.example/pay?order=1
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The product is already owned, not on sale, sold out or was reserved too long without payment, or its price or terms have changed.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [price_changed, terms_changed, unlock_mode_changed, bought_already, not_on_sale, sold_out, held_too_long, cannot_renew, blocked]}
                  message: {type: string}
              example: {error: bought_already, message: 'The product cannot be purchased with these options, or the user already owns it.'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/subscriptions/{subscription_id}:
    delete:
      tags: [sales]
      operationId: cancelSubscription
      x-stability: beta
      x-scope: me
      summary: Cancel a subscription of the current user
      description: Access lasts until the paid period ends.
      parameters:
        - {name: subscription_id, in: path, required: true, description: The ID of any of its orders., schema: {type: string, format: uuid}}
      responses:
        '204': {description: 'The subscription is cancelled, or was before.'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/sellers:
    get:
      tags: [sales]
      operationId: listSellers
      x-stability: beta
      x-scope: sales
      summary: List sellers
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema:
                type: object
                required: [sellers]
                properties:
                  sellers: {type: array, items: {$ref: '#/components/schemas/Seller'}}
              example: {sellers: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/products:
    get:
      tags: [sales]
      operationId: listProducts
      x-stability: beta
      x-scope: sales
      summary: List products
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [products]
                properties:
                  products: {type: array, items: {$ref: '#/components/schemas/Product'}}
              example: {products: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/products/{product_id}:
    parameters:
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}, description: Generate a new UUID to create one.}
    put:
      tags: [sales]
      operationId: putProduct
      x-stability: beta
      x-scope: sales
      summary: Create or update a product
      description: Replaces the whole product. Existing orders are not affected.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title, contents, prices]
              additionalProperties: false
              properties:
                seller_id: {type: string, format: uuid, description: Optional if you have access to only one shop.}
                title: {type: string, minLength: 1, maxLength: 120}
                description: {type: string, maxLength: 4000}
                term: {$ref: '#/components/schemas/Term'}
                days: {type: integer, minimum: 1, maximum: 3650, description: The access duration for the term `days`.}
                until: {type: string, format: date-time, description: The end of access for the term `until`.}
                capacity: {type: integer, minimum: 0, maximum: 10000, description: 'The capacity, including existing orders. Unlimited if omitted.'}
                shares_capacity_with: {type: string, format: uuid, description: Another product whose capacity this product shares.}
                unlock_mode:
                  type: string
                  enum: [immediate, on_progress]
                  description: >-
                    `on_progress` requires a course restricted to buyers. If omitted, the mode is unchanged; a new product defaults to
                    `on_progress` in restricted courses and `immediate` elsewhere.
                state: {$ref: '#/components/schemas/ProductState'}
                contents:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required: [course_id]
                    additionalProperties: false
                    properties:
                      course_id: {type: integer, format: int64, minimum: 1}
                      module_id: {type: integer, format: int64, nullable: true}
                      lesson_id: {type: integer, format: int64, nullable: true}
                      item_id: {type: string, format: uuid, nullable: true, description: 'An item from another module instead of lessons, such as a homework review package.'}
                prices: {type: array, maxItems: 7, items: {$ref: '#/components/schemas/Money'}}
            example:
              title: Python from the beginning
              term: year
              state: on_sale
              contents: [{course_id: 247644}]
              prices: [{currency: RUB, amount: '1500'}]
      responses:
        '200':
          description: The saved product.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Product'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                title: Python from the beginning
                description: ''
                term: year
                days: null
                until: null
                state: on_sale
                contents: [{course_id: 247644, module_id: null, lesson_id: null, item_id: null}]
                prices: [{currency: RUB, amount: '1500.00'}]
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/waitlist:
    get:
      tags: [sales]
      operationId: listOwnWaitlistEntries
      x-stability: beta
      x-scope: me
      summary: List your waitlist entries
      responses:
        '200':
          description: Up to 20 entries, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [waitlist_entries]
                properties:
                  waitlist_entries: {type: array, items: {$ref: '#/components/schemas/WaitlistEntry'}}
              example: {waitlist_entries: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/waitlist/{product_id}:
    parameters:
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [sales]
      operationId: joinWaitlist
      x-stability: beta
      x-scope: me
      summary: Join the waitlist of a sold-out product
      description: >-
        Joining again updates the quantity and keeps your position. When enough seats are available, the entry becomes an order. To accept that
        offer, even a free one, order the product with `POST /v1/me/purchases`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quantity: {type: integer, minimum: 1, maximum: 10, default: 1}
                from: {type: string, description: Becomes the order's `tracking_tag`.}
            example: {quantity: 2}
      responses:
        '200':
          description: The waitlist entry.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                title: 'Premiere: Stalls'
                quantity: 2
                joined_at: '2027-01-05T10:00:00Z'
                expired_offer_count: 0
                waitlist_position: 3
                seats_left: 1
                order_id: null
                offered_until: null
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409':
          description: Seats are available now, or the caller has an unpaid order or cannot join this waitlist.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [not_sold_out, has_order, bought_already, not_on_sale, held_too_long, waitlist_full, too_many_waitlists]}
                  message: {type: string}
              example: {error: not_sold_out, message: 'Enough seats are available. You can order them now.'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [sales]
      operationId: leaveWaitlist
      x-stability: beta
      x-scope: me
      summary: Leave a waitlist or decline its offer
      responses:
        '204': {description: The caller was removed or was not on the waitlist.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/products/{product_id}/waitlist:
    get:
      tags: [sales]
      operationId: getWaitlist
      x-stability: beta
      x-scope: sales
      summary: Get the waitlist of a product
      parameters:
        - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Up to 1,000 entries, starting with those that have an offer.
          content:
            application/json:
              schema:
                type: object
                required: [seats_left, held, people]
                properties:
                  seats_left: {type: integer, nullable: true}
                  held: {type: integer, description: Seats reserved by unpaid orders and offers.}
                  people:
                    type: array
                    items:
                      type: object
                      required: [email, quantity, joined_at, expired_offer_count, waitlist_position, order_id, offered_until, reason]
                      properties:
                        email: {type: string}
                        quantity: {type: integer}
                        joined_at: {type: string, format: date-time}
                        expired_offer_count: {type: integer}
                        waitlist_position: {type: integer, nullable: true}
                        order_id: {type: string, format: uuid, nullable: true}
                        offered_until: {type: string, format: date-time, nullable: true}
                        reason:
                          type: string
                          nullable: true
                          description: '`paused`, `no_place`, `too_few_seats`, `is_ordering`, or `due`: an offer is being made.'
              example: {seats_left: 0, held: 2, people: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/promo-codes:
    get:
      tags: [sales]
      operationId: listPromoCodes
      x-stability: beta
      x-scope: sales
      summary: List promo codes
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [codes]
                properties:
                  codes: {type: array, items: {$ref: '#/components/schemas/PromoCode'}}
              example: {codes: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/promo-codes/{code_id}:
    parameters:
      - {name: code_id, in: path, required: true, schema: {type: string, format: uuid}, description: Generate a new UUID to create one.}
    put:
      tags: [sales]
      operationId: putPromoCode
      x-stability: beta
      x-scope: sales
      summary: Create or update a promo code
      description: Replaces the whole promo code.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              additionalProperties: false
              properties:
                seller_id: {type: string, format: uuid, description: Optional if you have access to only one shop.}
                code: {type: string, minLength: 3, maxLength: 32}
                percent: {type: integer, minimum: 1, maximum: 100, description: Specify either this or `amount_off`.}
                amount_off: {$ref: '#/components/schemas/Money'}
                product_id: {type: string, format: uuid, description: Applies to all products if omitted.}
                max_redemptions: {type: integer, minimum: 1}
                max_per_person: {type: integer, minimum: 1, default: 1}
                until: {type: string, format: date-time}
                is_enabled: {type: boolean, default: true}
            example:
              code: SPRING-20
              percent: 20
              max_redemptions: 100
      responses:
        '200':
          description: The saved promo code.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PromoCode'}
              example:
                code_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e03
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                code: SPRING-20
                percent: 20
                amount_off: null
                product_id: null
                max_redemptions: 100
                max_per_person: 1
                until: null
                redemption_count: 3
                is_enabled: true
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/orders:
    get:
      tags: [sales]
      operationId: listOrders
      x-stability: stable
      x-scope: sales
      summary: List orders
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: q, in: query, schema: {type: string}, description: 'An order number (36, #36, № 36), an order, payment or refund ID (local or from the provider), a promo code, or part of an email address or title.'}
        - {name: state, in: query, schema: {$ref: '#/components/schemas/OrderState'}}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [orders, next_cursor]
                properties:
                  orders: {type: array, items: {$ref: '#/components/schemas/Order'}}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example: {orders: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [sales]
      operationId: grantProduct
      x-stability: stable
      x-scope: sales
      summary: Grant a product for free
      description: |
        An order requires an account, so the response reveals whether the email address is registered. Authors are therefore
        limited to 10 requests per 24 hours for people who are not their students or buyers (then 429), and each is recorded in the
        audit log. An email address entered by another author counts only after its owner has verified it.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [product_id, email]
              additionalProperties: false
              properties:
                product_id: {type: string, format: uuid}
                email: {$ref: '#/components/schemas/Email'}
            example:
              product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
              email: anna@example.org
      responses:
        '201':
          description: A free order. Access has been granted.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_complimentary: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/orders/{order_id}:
    parameters:
      - {name: order_id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [sales]
      operationId: getOrder
      x-stability: stable
      x-scope: sales
      summary: Get an order with its payments and refunds
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_complimentary: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/orders/{order_id}/refund:
    parameters:
      - {name: order_id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [sales]
      operationId: refundOrder
      x-stability: stable
      x-scope: sales
      summary: Refund an order
      description: A full refund revokes access immediately. The money is sent asynchronously, and `refunds` shows its status.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              additionalProperties: false
              properties:
                amount: {type: string, description: In the order's currency. Use 0 to revoke access without a refund.}
                unit_count:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: The number of items to refund, pro rata from the remaining balance. Replaces amount and revokes_access.
                revokes_access: {type: boolean, description: Whether to revoke access immediately. Defaults to true for a full refund and false for a partial one.}
                reason: {type: string, minLength: 1, maxLength: 500}
            example:
              amount: '1500'
              reason: bought twice
      responses:
        '200':
          description: The updated order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_complimentary: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/ledger:
    get:
      tags: [sales]
      operationId: listLedger
      x-stability: beta
      x-scope: sales
      summary: List ledger entries
      description: A double-entry ledger. The entries of each transaction add up to 0.
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Exclusive.}
        - $ref: '#/components/parameters/Cursor'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [entries, next_cursor]
                properties:
                  entries: {type: array, items: {$ref: '#/components/schemas/LedgerEntry'}}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example: {entries: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
# module box-office
  /v1/me/tickets:
    get:
      tags: [wallet]
      operationId: listOwnTickets
      x-stability: beta
      x-scope: me
      summary: List the tickets you hold or bought
      responses:
        '200':
          description: Sorted by event start time.
          content:
            application/json:
              schema:
                type: object
                required: [tickets, pending_events]
                properties:
                  tickets: {type: array, items: {$ref: '#/components/schemas/WalletTicket'}}
                  pending_events: {type: array, items: {type: string}, description: Titles of events whose tickets are paid for but not issued yet.}
              example: {tickets: [], pending_events: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/ticket-calendar:
    post:
      tags: [wallet]
      operationId: createTicketCalendar
      x-stability: beta
      x-scope: me
      summary: Create a private calendar feed URL for your events
      description: The previous URL stops working.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The URL is returned only once.
          content:
            application/json:
              schema: {type: object, required: [address], properties: {address: {type: string}}}
              example: {address: 'https://school.example/ticket-calendar/00112233445566778899aabbccddeeff/events.ics'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [wallet]
      operationId: deleteTicketCalendar
      x-stability: beta
      x-scope: me
      summary: Disable your calendar feed
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The feed is disabled.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/transfer:
    post:
      tags: [ticket-actions]
      operationId: createTicketTransfer
      x-stability: beta
      x-scope: me
      summary: Create a ticket transfer link
      description: >-
        An older link stops working. The ticket stays the caller's until someone accepts it.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '201':
          description: The link. It is returned only once.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketTransfer'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The ticket is used or returned, or its event is over or cancelled; or `limit_reached` after 20 transfers.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [ticket-actions]
      operationId: cancelTicketTransfer
      x-stability: beta
      x-scope: me
      summary: Cancel a ticket transfer
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '204': {description: The transfer link is revoked.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/accepted-tickets:
    post:
      tags: [ticket-actions]
      operationId: acceptTicket
      x-stability: beta
      x-scope: me
      summary: Accept a ticket transfer
      description: >-
        The ticket gets a new code, and scanners reject the old one. A link works once.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [secret]
              additionalProperties: false
              properties:
                secret: {type: string, description: The last part of the link.}
            example: {secret: 6f1c0a9be2d34c7781f05a3d9c2b4e10}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The ticket is the caller's own.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/name:
    put:
      tags: [ticket-actions]
      operationId: setAttendeeName
      x-stability: beta
      x-scope: me
      summary: Set the attendee name on a ticket
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string, maxLength: 100, description: Empty if the holder attends.}
            example: {name: Boris Petrov}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The ticket is used or returned, or its event is over or cancelled.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/return:
    get:
      tags: [ticket-actions]
      operationId: getTicketReturnTerms
      x-stability: beta
      x-scope: me
      summary: Preview a ticket refund
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The refund terms, or why the ticket cannot be returned.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketReturnTerms'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [ticket-actions]
      operationId: returnTicket
      x-stability: beta
      x-scope: me
      summary: Return a ticket or request a refund
      description: >-
        The body repeats the terms that the holder has read. The money goes to the buyer.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [currency, amount, needs_approval]
              additionalProperties: false
              properties:
                currency: {type: string}
                amount: {type: string}
                needs_approval: {type: boolean}
            example: {currency: RUB, amount: '500.00', needs_approval: false}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`outdated`: the terms have changed, or the ticket can no longer be returned.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{id}/refund-requests:
    get:
      tags: [ticket-actions]
      operationId: listTicketRefundRequests
      x-stability: beta
      x-scope: sales
      summary: List pending ticket refund requests
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Oldest first; at most one for each ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketRefundRequests'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{id}/refund-requests/{ticket_id}:
    post:
      tags: [ticket-actions]
      operationId: resolveTicketRefundRequest
      x-stability: beta
      x-scope: sales
      summary: Approve a full refund or decline the request
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - {name: ticket_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_granted]
              additionalProperties: false
              properties:
                is_granted: {type: boolean}
            example: {is_granted: true}
      responses:
        '204': {description: The holder is notified.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: This ticket has no pending request, or a former author of the course has sold it.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [outdated, sold_by_former_author, idempotency_key_reused]}
                  message: {type: string}
                  field: {type: string}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/ticket-keys:
    post:
      tags: [ticket-actions]
      operationId: rotateTicketKey
      x-stability: beta
      x-scope: sales
      summary: Rotate the ticket signing key
      description: >-
        Admins only. Scanners receive the key on their next sync.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_compromised]
              additionalProperties: false
              properties:
                is_compromised: {type: boolean, description: 'Scanners refuse all older keys: every ticket gets a new code, and printed ones stop working.'}
            example: {is_compromised: false}
      responses:
        '201':
          description: The new key.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketKey'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: '`limit_reached` after 255 keys.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}/entrances:
    get:
      tags: [entrances]
      operationId: listEntrances
      x-stability: beta
      x-scope: sales
      summary: List the entrances of an event, with its check-in report
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: The oldest entrance first.
          content:
            application/json:
              schema:
                type: object
                required: [entrances, report]
                properties:
                  entrances: {type: array, items: {$ref: '#/components/schemas/Entrance'}}
                  report: {$ref: '#/components/schemas/CheckInReport'}
              example: {entrances: [], report: {tickets: 200, checked_in: 0, by_entrance: [], by_time: [], duplicates: [], invalid: []}}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [entrances]
      operationId: createEntrance
      x-stability: beta
      x-scope: sales
      summary: Create a scanner link
      description: The scanner shows names if the caller may view attendee names.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title]
              additionalProperties: false
              properties:
                title: {type: string, minLength: 1, maxLength: 60, description: Must be unique among active entrances.}
            example: {title: Main entrance}
      responses:
        '201':
          description: The new entrance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Entrance'}
              example:
                entrance_id: 01900000-0000-7000-8000-000000000036
                show_id: 01900000-0000-7000-8000-000000000035
                title: Main entrance
                shows_attendee_names: true
                opens_at: '2027-01-14T16:00:00Z'
                closes_at: '2027-01-16T00:00:00Z'
                state: early
                url: https://school.example/entrance/00112233445566778899aabbccddeeff
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409':
          description: '`limit_reached`: the event has 50 entrances. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: limit_reached, message: An event may have 50 doors. Several phones can share one link., field: title}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}/analytics:
    get:
      tags: [attendance]
      operationId: getShowAnalytics
      x-stability: beta
      x-scope: sales
      summary: Get event analytics (seats, revenue, sales by source and the funnel)
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema:
                type: object
                required: [sold, held, free, waiting, season_pass_tickets, checked_in, orders_without_ticket, ticket_types, totals, days, sources, funnel]
                properties:
                  sold: {type: integer, description: 'Seats that are paid for or given, less those that were returned.'}
                  held: {type: integer, description: Seats reserved by unpaid orders and waitlist offers.}
                  free: {type: integer, nullable: true, description: 'Null: no limit.'}
                  waiting: {type: integer, description: People on the waitlist.}
                  season_pass_tickets: {type: integer, description: Tickets that came with a season pass.}
                  checked_in: {type: integer, description: Tickets checked in.}
                  orders_without_ticket: {type: integer, description: Paid orders that lack a ticket.}
                  ticket_types:
                    type: array
                    items:
                      type: object
                      required: [ticket_type_id, title, sold, held, free, waiting]
                      properties:
                        ticket_type_id: {type: string, format: uuid}
                        title: {type: string}
                        sold: {type: integer}
                        held: {type: integer}
                        free: {type: integer, nullable: true}
                        waiting: {type: integer}
                  totals: {type: array, items: {$ref: '#/components/schemas/ShowSales'}}
                  days: {type: array, description: Newest first., items: {$ref: '#/components/schemas/ShowSales'}}
                  sources: {type: array, description: The 50 with the most seats., items: {$ref: '#/components/schemas/ShowSales'}}
                  funnel:
                    type: object
                    description: >-
                      People, each step a part of the one before. The null members need the `sales` permission in all
                      courses of the seller.
                    required: [clicked, registered, attended, bought, bought_without_attending, tickets, tips, products]
                    properties:
                      clicked: {type: integer, description: 'Visitors of the page, once a day; at least `registered`.'}
                      registered: {type: integer}
                      attended: {type: integer, description: 'Checked in, or watched the stream or its recording.'}
                      bought: {type: integer, nullable: true, description: Attendees who paid for another product.}
                      bought_without_attending: {type: integer, nullable: true}
                      tickets: {$ref: '#/components/schemas/ShowRevenue'}
                      tips: {$ref: '#/components/schemas/ShowRevenue'}
                      products: {$ref: '#/components/schemas/ShowRevenue'}
              example: {sold: 0, held: 2, free: 98, waiting: 0, season_pass_tickets: 0, checked_in: 0, orders_without_ticket: 0, ticket_types: [], totals: [], days: [], sources: [], funnel: {clicked: 9, registered: 0, attended: 0, bought: 0, bought_without_attending: 0, tickets: {orders: 0, revenue: []}, tips: {orders: 0, revenue: []}, products: {orders: 0, revenue: []}}}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}/attendees:
    get:
      tags: [attendance]
      operationId: listAttendees
      x-stability: beta
      x-scope: sales
      summary: List attendees and no-shows
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: q, in: query, schema: {type: string, maxLength: 100}, description: 'A ticket''s number, or a part of a name or an email address.'}
        - {name: absent, in: query, schema: {type: boolean}, description: Only tickets that are not checked in.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: '`next_cursor` of the previous page.'}
      responses:
        '200':
          description: Valid tickets, by their numbers. The counts are those of the whole event.
          content:
            application/json:
              schema:
                type: object
                required: [attendees, next_cursor, tickets, absent, total_free_no_shows, orders_without_ticket]
                properties:
                  attendees:
                    type: array
                    items:
                      type: object
                      required: [ticket_id, number, name, email, kind, is_free, arrived_at, missed_free_event_count]
                      properties:
                        ticket_id: {type: string, format: uuid}
                        number: {type: integer}
                        name: {type: string}
                        email: {type: string}
                        kind: {type: string}
                        is_free: {type: boolean}
                        arrived_at: {type: string, format: date-time, nullable: true}
                        missed_free_event_count:
                          type: integer
                          description: Other past events of the course with check-in for which the attendee had a free ticket. 0 if they ever attended.
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
                  tickets: {type: integer}
                  absent: {type: integer}
                  total_free_no_shows: {type: integer}
                  orders_without_ticket:
                    type: array
                    description: Paid orders that lack a ticket.
                    items:
                      type: object
                      required: [order_id, email, paid_at]
                      properties:
                        order_id: {type: string, format: uuid}
                        email: {type: string}
                        paid_at: {type: string, format: date-time}
              example: {attendees: [], next_cursor: null, tickets: 0, absent: 0, total_free_no_shows: 0, orders_without_ticket: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}/entrances/{entrance_id}:
    delete:
      tags: [entrances]
      operationId: revokeEntrance
      x-stability: beta
      x-scope: sales
      summary: Revoke a scanner link
      description: Its scans stay in the report. Scans that a device has not sent yet are refused.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: entrance_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000036}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: 'The link is revoked, or already was.'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/shows:
    get:
      tags: [shows]
      operationId: listShows
      x-stability: beta
      x-scope: sales
      summary: List the events of your courses
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Upcoming events, soonest first, then past and cancelled ones.
          content:
            application/json:
              schema:
                type: object
                required: [shows, next_cursor]
                properties:
                  shows: {type: array, items: {$ref: '#/components/schemas/Show'}}
                  next_cursor: {type: string, nullable: true}
              example: {shows: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}:
    parameters:
      - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
    get:
      tags: [shows]
      operationId: getShow
      x-stability: beta
      x-scope: sales
      summary: Get an event with its ticket types and totals
      responses:
        '200':
          description: The event.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Show'}
              example: {show_id: 01900000-0000-7000-8000-000000000035, number: 1, course_id: 247644, title: Open evening, description: '', starts_at: '2030-01-15T16:00:00.000000Z', ends_at: '2030-01-15T18:00:00.000000Z', time_zone: Europe/Moscow, is_online: false, is_live: false, recording_days: 7, venue: Main Street 1, join_url: '', capacity: 100, audience: tickets, state: announced, sequence: 0, version: 1, updated_at: '2029-12-01T10:00:00.000000Z', path: /events/01900000-0000-7000-8000-000000000035, poster_path: null, ticket_types: [{ticket_type_id: 01900000-0000-7000-8000-000000000036, number: 1, title: Stalls, currency: RUB, amount: '500.00', capacity: null, is_enabled: true, admits_to: both, recording_days: null}], sold: 2, held: 0, waiting: 0, income: [{currency: RUB, amount: '1000.00'}], missing: [entrance]}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [shows]
      operationId: saveShow
      x-stability: beta
      x-scope: sales
      summary: Create or update an event
      description: >-
        The caller chooses the ID. A change of time, venue or link of a published event notifies holders, buyers and the
        waitlist once, and increments `sequence`. A ticket type that is omitted is no longer sold, and its tickets stay
        valid.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course_id, title, starts_at, ends_at, time_zone, ticket_types]
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                title: {type: string, minLength: 1, maxLength: 100}
                description: {type: string, maxLength: 4000, description: Markdown.}
                starts_at: {type: string, format: date-time, description: Seconds are dropped.}
                ends_at: {type: string, format: date-time, description: At most 14 days later.}
                time_zone: {type: string, description: The IANA name of the event's zone.}
                is_online: {type: boolean, default: false}
                is_live: {type: boolean, default: false, description: 'Streamed here, which needs the module stage. An event that is not online then has a venue and a stream. Stays on once tickets with the stream are sold.'}
                recording_days: {type: integer, minimum: 0, maximum: 3650, default: 7, description: 'From the end of the stream; 0: no recording. Not fewer than sold tickets have.'}
                venue: {type: string, maxLength: 200, description: Required unless the event is online.}
                host: {type: string, maxLength: 100, description: Who presents the event.}
                join_url: {type: string, maxLength: 500, description: Visible only to attendees. Not used for live streams.}
                capacity: {type: integer, nullable: true, minimum: 1, maximum: 1000000, description: 'Capacity, excluding stream-only tickets. At least the number of seats sold or reserved.'}
                audience: {type: string, enum: [tickets, course], default: tickets, description: An event for the course's students has no ticket types.}
                state: {type: string, enum: [draft, announced], default: draft}
                version: {type: integer, minimum: 0, description: The version the caller last read; 0 for a new event. Omit to skip the check.}
                poster: {type: string, nullable: true, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64. Null removes the poster; omit it to keep the current one."}
                ticket_types:
                  type: array
                  maxItems: 8
                  description: All in one currency; at most one is free.
                  items:
                    type: object
                    additionalProperties: false
                    required: [title, currency, amount]
                    properties:
                      ticket_type_id: {type: string, format: uuid, description: 'Default: the ticket type with this title, or a new one.'}
                      title: {type: string, minLength: 1, maxLength: 40}
                      currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON, XTR]}
                      amount: {type: string}
                      capacity: {type: integer, nullable: true, minimum: 1, maximum: 1000000}
                      admits_to: {type: string, enum: [entrance, stream, both], default: both, description: Applies only to in-person events with a live stream. Cannot change once tickets are sold.}
                      recording_days: {type: integer, nullable: true, minimum: 0, maximum: 3650, description: 'Null: the event default.'}
            example: {course_id: 247644, title: Open evening, starts_at: '2030-01-15T16:00:00Z', ends_at: '2030-01-15T18:00:00Z', time_zone: Europe/Moscow, venue: Main Street 1, capacity: 100, state: announced, ticket_types: [{title: Stalls, currency: RUB, amount: '500'}]}
      responses:
        '200':
          description: The event as it is stored.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Show'}
              example: {show_id: 01900000-0000-7000-8000-000000000035, number: 1, course_id: 247644, title: Open evening, description: '', starts_at: '2030-01-15T16:00:00.000000Z', ends_at: '2030-01-15T18:00:00.000000Z', time_zone: Europe/Moscow, is_online: false, is_live: false, recording_days: 7, venue: Main Street 1, join_url: '', capacity: 100, audience: tickets, state: announced, sequence: 0, version: 1, updated_at: '2029-12-01T10:00:00.000000Z', path: /events/01900000-0000-7000-8000-000000000035, poster_path: null, ticket_types: [{ticket_type_id: 01900000-0000-7000-8000-000000000036, number: 1, title: Stalls, currency: RUB, amount: '500.00', capacity: null, is_enabled: true, admits_to: both, recording_days: null}], sold: 2, held: 0, waiting: 0, income: [{currency: RUB, amount: '1000.00'}], missing: [entrance]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '412': {$ref: '#/components/responses/Outdated'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [shows]
      operationId: deleteShow
      x-stability: beta
      x-scope: sales
      summary: Delete a draft
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The draft is deleted.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/shows/{show_id}/cancellation:
    parameters:
      - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
    get:
      tags: [shows]
      operationId: getShowCancellation
      x-stability: beta
      x-scope: sales
      summary: Preview a cancellation, or get its refund progress
      responses:
        '200':
          description: The counts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShowCancellation'}
              example: {is_cancelled: true, people_to_notify: 1, tickets: 2, money: [{currency: RUB, amount: '1000.00'}], is_refund_ordered: true, orders: {returned: 0, in_progress: 0, not_started: 1, stuck_orders: []}}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [shows]
      operationId: cancelShow
      x-stability: beta
      x-scope: sales
      summary: Cancel an event, and refund its tickets
      description: Everybody is notified once. A later call can still order the refunds.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [refund]
              properties:
                refund: {type: boolean, description: A member of a team needs the `refunds` permission for true.}
            example: {refund: true}
      responses:
        '200':
          description: This event has been cancelled.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShowCancellation'}
              example: {is_cancelled: true, people_to_notify: 1, tickets: 2, money: [{currency: RUB, amount: '1000.00'}], is_refund_ordered: true, orders: {returned: 0, in_progress: 0, not_started: 1, stuck_orders: []}}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/season-passes:
    get:
      tags: [shows]
      operationId: listSeasonPasses
      x-stability: beta
      x-scope: sales
      summary: List the season passes of your courses
      description: A season pass admits to all events with tickets for a month or a year.
      responses:
        '200':
          description: Those on sale first.
          content:
            application/json:
              schema:
                type: object
                required: [season_passes]
                properties:
                  season_passes: {type: array, items: {$ref: '#/components/schemas/SeasonPass'}}
              example: {season_passes: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/season-passes/{season_id}:
    put:
      tags: [shows]
      operationId: saveSeasonPass
      x-stability: beta
      x-scope: sales
      summary: Create or update a season pass
      description: The caller chooses the ID. `course_id`, `term` and `covers` never change. Season passes cannot be sold for Stars.
      parameters:
        - {name: season_id, in: path, required: true, schema: {type: string, format: uuid}, example: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d8501}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, title, term, currency, amount]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                title: {type: string, maxLength: 100}
                term: {type: string, enum: [month, year]}
                covers: {type: string, enum: [course, seller], description: '`seller` needs permission in each of the seller''s courses.'}
                currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON]}
                amount: {type: string, description: A decimal above 0.}
                is_enabled: {type: boolean, description: 'false: no longer sold; its holders keep it.'}
            example: {course_id: 247644, title: Every evening of the month, term: month, currency: RUB, amount: '1500'}
      responses:
        '200':
          description: The season pass.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeasonPass'}
              example:
                season_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d8501
                course_id: 247644
                title: Every evening of the month
                term: month
                covers: course
                currency: RUB
                amount: '1500.00'
                is_enabled: true
                holder_count: 0
                missing: ''
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/season-passes:
    get:
      tags: [shows]
      operationId: listOwnSeasonPasses
      x-stability: beta
      x-scope: me
      summary: List the season passes you hold or can buy
      description: A `season_id` is the product to order. A holder finds a free ticket type in `/v1/me/shows` where a seat is needed.
      responses:
        '200':
          description: At most 20, the held ones first.
          content:
            application/json:
              schema:
                type: object
                required: [season_passes]
                properties:
                  season_passes: {type: array, items: {$ref: '#/components/schemas/OfferedSeasonPass'}}
              example: {season_passes: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/shows:
    get:
      tags: [shows]
      operationId: listOwnShows
      x-stability: beta
      x-scope: me
      summary: List upcoming events visible to you
      description: A ticket type's `ticket_type_id` is the product to order.
      responses:
        '200':
          description: At most 100, the next one first.
          content:
            application/json:
              schema:
                type: object
                required: [shows]
                properties:
                  shows: {type: array, items: {$ref: '#/components/schemas/OfferedShow'}}
              example: {shows: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
# end module
# module fulfilment
  /v1/tasks/lease:
    post:
      tags: [tasks]
      operationId: leaseTasks
      x-stability: stable
      x-scope: tasks
      summary: Lease tasks
      description: >-
        Tasks are assigned to you until `leased_until`, and then reassigned. If none is available, the request waits up to `wait` seconds. The
        API key identifies the worker; `worker` is its display name. Each user can make eight concurrent requests across all keys; a further
        request that cannot start within 4 seconds gets 503 and `Retry-After`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                max_tasks: {type: integer, minimum: 1, maximum: 50, default: 1}
                wait: {type: integer, minimum: 0, maximum: 20, default: 0, description: Seconds.}
                course_id: {type: integer, format: int64}
                package_id: {type: string, format: uuid}
                category: {type: string, maxLength: 50}
                worker: {type: string, maxLength: 50}
            example: {max_tasks: 5, wait: 20, category: reviews, worker: reviewer-2}
      responses:
        '200':
          description: The leased tasks, oldest first. Empty if none became available.
          content:
            application/json:
              schema:
                type: object
                required: [tasks]
                properties:
                  tasks:
                    type: array
                    items: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/extend:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: extendLease
      x-stability: stable
      x-scope: tasks
      summary: Extend a lease
      description: Restarts the lease with its original duration.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              additionalProperties: false
              properties:
                token: {type: integer, format: int64, description: The lease token.}
            example: {token: 4711}
      responses: &reported
        '200':
          description: Recorded.
          content:
            application/json:
              schema:
                type: object
                required: [task_id, state, leased_until]
                properties:
                  task_id: {type: string, format: uuid}
                  state: {$ref: '#/components/schemas/TaskState'}
                  leased_until: {type: string, format: date-time, nullable: true}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The lease has expired or the task has ended. Nothing changed, and the attempt is recorded in the audit log.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/complete:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: completeTask
      x-stability: stable
      x-scope: tasks
      summary: Complete a task
      description: The buyer sees the result. The request is idempotent, so retry it if you get no response.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              additionalProperties: false
              properties:
                token: {type: integer, format: int64}
                result: {type: string, maxLength: 10000}
            example: {token: 4711, result: '8 of 10: see the comments in the file.'}
      responses: *reported
  /v1/tasks/{task_id}/fail:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: failTask
      x-stability: stable
      x-scope: tasks
      summary: Report a failed attempt
      description: >-
        The task is retried after a delay, up to the attempt limit of the package. It then stays failed until staff requeue it. With `retry` false, it fails immediately.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token, reason]
              additionalProperties: false
              properties:
                token: {type: integer, format: int64}
                reason: {type: string, minLength: 1, maxLength: 500}
                retry: {type: boolean, default: true}
            example: {token: 4711, reason: The page asks for a password.}
      responses: *reported
  /v1/tasks:
    get:
      tags: [tasks]
      operationId: listTasks
      x-stability: stable
      x-scope: tasks
      summary: List tasks in your courses, newest first
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/TaskState'}}
        - {name: package_id, in: query, schema: {type: string, format: uuid}}
        - {name: course_id, in: query, schema: {type: integer, format: int64}}
        - {name: late, in: query, description: '`true`: only open tasks that are overdue.', schema: {type: string, enum: ['true', 'false']}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema:
                type: object
                required: [tasks, next_cursor]
                properties:
                  tasks:
                    type: array
                    items: {$ref: '#/components/schemas/Task'}
                  next_cursor: {type: string, nullable: true}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/statistics:
    get:
      tags: [tasks]
      operationId: getTaskStatistics
      x-stability: beta
      x-scope: tasks
      summary: Get task statistics
      parameters:
        - {name: since, in: query, description: Defaults to 30 days ago., schema: {type: string, format: date-time}}
      responses:
        '200':
          description: Tasks created since that time, by package and by worker.
          content:
            application/json:
              schema:
                type: object
                required: [since, tasks, packages, workers]
                properties:
                  since: {type: string, format: date-time}
                  tasks: {$ref: '#/components/schemas/TaskCounts'}
                  packages:
                    type: array
                    items:
                      allOf:
                        - {$ref: '#/components/schemas/TaskCounts'}
                        - type: object
                          required: [package_id, title]
                          properties:
                            package_id: {type: string, format: uuid}
                            title: {type: string}
                  workers:
                    type: array
                    items: {$ref: '#/components/schemas/WorkerStatistics'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    get:
      tags: [tasks]
      operationId: getTask
      x-stability: stable
      x-scope: tasks
      summary: Get a task
      responses: &one_task
        '200':
          description: The task.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/file:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    get:
      tags: [tasks]
      operationId: getTaskFile
      x-stability: stable
      x-scope: tasks
      summary: Download the attachment of a task
      responses:
        '200':
          description: The file as uploaded. Its name is in the task.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/retry:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: retryTask
      x-stability: beta
      x-scope: tasks
      summary: Retry a failed task
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses: &changed_task
        '200':
          description: The task.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The current state of the task does not allow this.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/cancel:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: cancelTask
      x-stability: beta
      x-scope: tasks
      summary: Cancel a task
      description: The buyer sees the reason, and the unit is returned to the quota of the day it was used.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              additionalProperties: false
              properties:
                reason: {type: string, minLength: 1, maxLength: 500}
            example: {reason: The page is gone.}
      responses: *changed_task
  /v1/packages:
    get:
      tags: [tasks]
      operationId: listPackages
      x-stability: beta
      x-scope: tasks
      summary: List packages in your courses
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema:
                type: object
                required: [packages]
                properties:
                  packages:
                    type: array
                    items: {$ref: '#/components/schemas/WorkPackage'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/packages/{package_id}:
    parameters:
      - {name: package_id, in: path, required: true, description: Chosen by the caller., schema: {type: string, format: uuid}}
    put:
      tags: [tasks]
      operationId: putPackage
      x-stability: beta
      x-scope: tasks
      summary: Create or update a package
      description: To sell a package, include it in a product.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PackageInput'}
            example:
              course_id: 247644
              title: Homework reviews
              category: reviews
              submissions_per_day: 2
              features: [An answer within a day]
              link_types: [github]
              accepts_file: true
              required_fields: [Group]
              turnaround_seconds: 86400
      responses:
        '200':
          description: The package.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WorkPackage'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The package was already sold with a higher daily limit, or the ID belongs to another course or item.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/packages:
    get:
      tags: [tasks]
      operationId: listOwnPackages
      x-stability: beta
      x-scope: me
      summary: List your purchased packages and remaining daily quota
      responses:
        '200':
          description: Sorted by expiry, earliest first.
          content:
            application/json:
              schema:
                type: object
                required: [packages]
                properties:
                  packages:
                    type: array
                    items:
                      allOf:
                        - {$ref: '#/components/schemas/Quota'}
                        - type: object
                          required: [package_id, title]
                          properties:
                            package_id: {type: string, format: uuid}
                            title: {type: string}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/submissions:
    get:
      tags: [tasks]
      operationId: listOwnSubmissions
      x-stability: beta
      x-scope: me
      summary: List your submissions, newest first
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema:
                type: object
                required: [tasks, next_cursor]
                properties:
                  tasks:
                    type: array
                    items: {$ref: '#/components/schemas/OwnTask'}
                  next_cursor: {type: string, nullable: true}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [tasks]
      operationId: createSubmission
      x-stability: beta
      x-scope: me
      summary: Create a submission
      description: Uses one unit. Supply your own `task_id` to make retries idempotent. Files can be uploaded only on the website.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [package_id]
              additionalProperties: false
              properties:
                task_id: {type: string, format: uuid}
                package_id: {type: string, format: uuid}
                address: {type: string, description: A link of a type that the package allows.}
                comment: {type: string, maxLength: 2000}
                lesson_id: {type: integer, format: int64, description: A lesson in the package's course. The submission and its feedback appear on the lesson page.}
                reply_to: {type: string, format: uuid, description: 'One of your completed tasks. A reply uses a unit, requires only `comment`, and inherits the lesson and link.'}
                fields: {type: object, additionalProperties: {type: string}, description: Values of the package's custom fields.}
            example: {package_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, address: github.com/anna/homework, comment: Only the second exercise., fields: {Group: B2}}
      responses:
        '201':
          description: The submission is queued.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Quota'}
                  - type: object
                    required: [task]
                    properties:
                      task: {$ref: '#/components/schemas/OwnTask'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: >-
            `no_submissions_left`: `next_submission_at` is when the next unit becomes available. `too_many_attempts`: three times the daily quota was submitted
            today, cancelled ones included. `storage_full`: a storage quota is used up.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [no_submissions_left, too_many_attempts, storage_full, duplicate]}
                  message: {type: string}
                  submissions_per_day: {type: integer}
                  left: {type: integer}
                  next_submission_at: {type: string, format: date-time, nullable: true}
                  until: {type: string, format: date-time, nullable: true}
              example: {error: no_submissions_left, message: No units are available right now., next_submission_at: '2026-01-02T21:00:00.000000Z'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /api/tasks/pending:
    get:
      tags: [tasks]
      operationId: leaseLegacyTasks
      x-stability: stable
      x-scope: tasks
      summary: Lease pending tasks (legacy API)
      description: |
        The listed tasks are leased to this key, and are listed again until a status is reported.
        Under `/api`, unknown fields and parameters are ignored. Two more routes need no key, and return 503 when tasks cannot
        be leased: `GET /api/bot/status` returns `{"status": "running"}`, and `GET /health` returns `{"status": "healthy"}`.
      parameters:
        - {name: limit, in: query, description: Capped at 50., schema: {type: integer, minimum: 1, default: 10}}
      responses:
        '200':
          description: Pending tasks.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [success, tasks_sent]
                properties:
                  success: {type: boolean}
                  tasks_sent:
                    type: array
                    items: {$ref: '#/components/schemas/LegacyTask'}
        '400': {$ref: '#/components/responses/OlderRefusal'}
        '401': {$ref: '#/components/responses/OlderRefusal'}
        '403': {$ref: '#/components/responses/OlderRefusal'}
        '429': {$ref: '#/components/responses/OlderRefusal'}
        '503': {$ref: '#/components/responses/OlderRefusal'}
  /api/tasks/{id}/status:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [tasks]
      operationId: putLegacyTaskStatus
      x-stability: stable
      x-scope: tasks
      summary: Update the status of a task (legacy API)
      description: '`created`, `sent` and `processing` renew the lease. After `failed` the task is retried according to its package settings.'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [status]
              properties:
                status: {type: string, enum: [created, sent, processing, completed, failed, cancelled]}
                external_task_id: {type: string, description: Shown to staff on the task's page.}
                response_data: {type: object, description: 'Shown to the buyer as names and values, up to 10,000 characters.'}
            example: {status: completed, external_task_id: their_task_77, response_data: {reviewed: 1, note: well done}}
      responses:
        '200':
          description: The status was updated.
          content:
            application/json:
              schema:
                type: object
                required: [success, task_id, status]
                properties:
                  success: {type: boolean}
                  task_id: {type: string, format: uuid}
                  status: {type: string}
        '404': {$ref: '#/components/responses/OlderRefusal'}
        '409': {$ref: '#/components/responses/OlderRefusal'}
        '400': {$ref: '#/components/responses/OlderRefusal'}
        '401': {$ref: '#/components/responses/OlderRefusal'}
        '403': {$ref: '#/components/responses/OlderRefusal'}
        '429': {$ref: '#/components/responses/OlderRefusal'}
        '503': {$ref: '#/components/responses/OlderRefusal'}
  /api/stats/admin:
    get:
      tags: [tasks]
      operationId: getLegacyStatistics
      x-stability: stable
      x-scope: tasks
      summary: Get user, order and task statistics (legacy API)
      description: Posts are tasks. Team members need the `sales` permission to see orders.
      responses:
        '200':
          description: Statistics for the caller's courses.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [total_users, active_users, total_orders, paid_orders, total_revenue, total_posts, active_posts, completed_posts, packages_count, recent_orders]
                properties:
                  total_users: {type: integer, description: People with an order or a task.}
                  active_users: {type: integer, description: People who have used a unit in the last 30 days.}
                  total_orders: {type: integer}
                  paid_orders: {type: integer}
                  total_revenue: {type: number, description: 'Without refunds, in the currency of the first order that was paid; other currencies are left out.'}
                  total_posts: {type: integer}
                  active_posts: {type: integer}
                  completed_posts: {type: integer}
                  packages_count: {type: integer}
                  recent_orders:
                    type: array
                    description: The last ten.
                    items:
                      type: object
                      required: [id, title, status, amount, currency, created_at]
                      properties:
                        id: {type: integer, format: int64}
                        title: {type: string}
                        status: {type: string}
                        amount: {type: number}
                        currency: {type: string}
                        created_at: {type: string, format: date-time}
        '400': {$ref: '#/components/responses/OlderRefusal'}
        '401': {$ref: '#/components/responses/OlderRefusal'}
        '403': {$ref: '#/components/responses/OlderRefusal'}
        '429': {$ref: '#/components/responses/OlderRefusal'}
        '503': {$ref: '#/components/responses/OlderRefusal'}

# end module
# module guest-list
  /v1/guests:
    get:
      tags: [guests]
      operationId: listGuests
      x-stability: beta
      x-scope: grants
      summary: List guests
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [guests]
                properties:
                  guests: {type: array, items: {$ref: '#/components/schemas/Guest'}}
              example: {guests: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [guests]
      operationId: inviteGuest
      x-stability: beta
      x-scope: grants
      summary: Invite a guest
      description: Grants access to the course videos to the current or future user with this email address. Inviting an existing guest updates their end date.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, email]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                email: {$ref: '#/components/schemas/Email'}
                until: {type: string, format: date-time, description: 'Omit for no end date.'}
            example: {course_id: 247644, email: reviewer@example.org, until: '2030-01-31T00:00:00Z'}
      responses:
        '201':
          description: The guest.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Guest'}
              example:
                guest_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_id: 247644
                email: reviewer@example.org
                has_account: true
                until: '2030-01-31T00:00:00.000000Z'
                invited_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/guests/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    delete:
      tags: [guests]
      operationId: removeGuest
      x-stability: beta
      x-scope: grants
      summary: Remove a guest
      description: Videos that were unlocked only by this invitation are locked within seconds.
      responses:
        '204': {description: The guest was removed.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: not_found, message: Guest not found., field: id}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/guest-links:
    get:
      tags: [guests]
      operationId: listGuestLinks
      x-stability: beta
      x-scope: grants
      summary: List invite links
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [links]
                properties:
                  links: {type: array, items: {$ref: '#/components/schemas/GuestLink'}}
              example: {links: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [guests]
      operationId: createGuestLink
      x-stability: beta
      x-scope: grants
      summary: Create an invite link
      description: Anyone who opens `url` and accepts gets access to the course videos. No email is sent. Limited to 200 new links per course in 24 hours.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, usage_limit]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                usage_limit: {type: integer, minimum: 1, maximum: 1000, description: Maximum number of uses.}
                name: {type: string, maxLength: 100, description: A private note for staff.}
                expires_at: {type: string, format: date-time, description: 'When the link expires. Omit for no expiry.'}
                until: {type: string, format: date-time, description: 'When access ends for its guests. Omit for no end date.'}
            example: {course_id: 247644, usage_limit: 3, name: Reviewers, expires_at: '2090-01-31T00:00:00Z'}
      responses:
        '201':
          description: The link.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GuestLink'}
              example:
                link_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e97
                course_id: 247644
                name: Reviewers
                url: https://school.example.org/invite/AY88bnobfCKdHgpLXG1-l0V4YW1wbGVFeGFtcGxl
                usage_limit: 3
                use_count: 0
                expires_at: '2090-01-31T00:00:00.000000Z'
                until: null
                state: open
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/guest-links/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [guests]
      operationId: getGuestLink
      x-stability: beta
      x-scope: grants
      summary: Get an invite link and its guests
      responses:
        '200':
          description: The link with `guests`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GuestLink'}
              example:
                link_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e97
                course_id: 247644
                name: Reviewers
                url: https://school.example.org/invite/AY88bnobfCKdHgpLXG1-l0V4YW1wbGVFeGFtcGxl
                usage_limit: 3
                use_count: 1
                expires_at: '2090-01-31T00:00:00.000000Z'
                until: null
                state: open
                created_at: '2026-01-02T03:04:05.678901Z'
                guests:
                  - guest_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e98
                    name: Anna Ivanova
                    email: anna@example.org
                    state: in
                    arrived_at: '2026-01-03T03:04:05.678901Z'
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [guests]
      operationId: closeGuestLink
      x-stability: beta
      x-scope: grants
      summary: Disable an invite link
      description: Existing guests keep their access, and the link remains listed.
      responses:
        '204': {description: The link was disabled.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/guest-links/{id}/guests/{guest}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      - {name: guest, in: path, required: true, schema: {type: string, format: uuid}}
    delete:
      tags: [guests]
      operationId: removeLinkGuest
      x-stability: beta
      x-scope: grants
      summary: Remove a guest who joined through a link
      description: The guest still counts toward the usage limit and cannot use this link again.
      responses:
        '204': {description: The guest was removed.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
# module publisher
  /v1/posts:
    get:
      tags: [posts]
      operationId: listPosts
      x-stability: beta
      x-scope: sales
      summary: List posts in your courses
      parameters:
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: until, in: query, schema: {type: string, format: date-time}}
        - {name: state, in: query, schema: {type: string, enum: [draft, approved, held, done, cancelled]}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Sorted by scheduled time.
          content:
            application/json:
              schema:
                type: object
                required: [posts, next_cursor]
                properties:
                  posts: {type: array, items: {$ref: '#/components/schemas/PostEntry'}}
                  next_cursor: {type: [string, 'null']}
              example: {posts: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [posts]
      operationId: createPost
      x-stability: beta
      x-scope: sales
      summary: Create a post
      description: >-
        A draft, unless `approve` is true. By default it has a poster, is published on approval, and is sent late if it misses its time.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course_id, locale, texts]
              properties:
                course_id: {type: integer}
                subject_kind: {type: string, enum: [product, course, show, lesson, none], description: 'The default `none` is a plain post, without a `subject_id`.'}
                subject_id: {type: string}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: May contain placeholders. Two variants are split between the channels on approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'If null or in the past, the post is published on approval.'}
                time_zone: {type: string, description: The time zone shown in the editor.}
                late_policy: {type: string, enum: [send, skip, ask]}
                ad_label: {type: string, maxLength: 200, description: 'Ad disclosure, added as the last line.'}
                has_poster: {type: boolean}
                skips_reapproval: {type: boolean, description: Publish an unedited template without reapproval if its facts change.}
                approve: {type: boolean, description: Approves in the same transaction; a rejected approval saves nothing.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
            example: {course_id: 67, subject_kind: course, subject_id: '67', locale: en, texts: ['{{title}}: {{link}}']}
      responses:
        '201': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}:
    get:
      tags: [posts]
      operationId: getPost
      x-stability: beta
      x-scope: sales
      summary: Get a post with its preview and validation results
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [posts]
      operationId: updatePost
      x-stability: beta
      x-scope: sales
      summary: Update a post
      description: >-
        Omitted fields are unchanged. An edit removes the approval. In a published post, only `texts`, `ad_label` and
        `has_poster` can change, and only with `approve`; the bot then edits the messages.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [revision]
              properties:
                revision: {type: integer, minimum: 1, description: The revision last read.}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: May contain placeholders. Two variants are split between the channels on approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'If null or in the past, the post is published on approval.'}
                time_zone: {type: string, description: The time zone shown in the editor.}
                late_policy: {type: string, enum: [send, skip, ask]}
                ad_label: {type: string, maxLength: 200, description: 'Ad disclosure, added as the last line.'}
                has_poster: {type: boolean}
                skips_reapproval: {type: boolean, description: Publish an unedited template without reapproval if its facts change.}
                approve: {type: boolean, description: Approves in the same transaction; a rejected approval saves nothing.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
            example: {revision: 1, has_poster: false}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '412': {$ref: '#/components/responses/Outdated'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/approve:
    post:
      tags: [posts]
      operationId: approvePost
      x-stability: beta
      x-scope: sales
      summary: Approve a draft or a held post
      description: >-
        Approving the same revision again changes nothing.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [revision]
              properties:
                revision: {type: integer, minimum: 1, description: The revision last read.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
            example: {revision: 1}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '412': {$ref: '#/components/responses/Outdated'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/copy:
    post:
      tags: [posts]
      operationId: copyPost
      x-stability: beta
      x-scope: sales
      summary: Copy a post to the next day as a draft
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '201': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/cancel:
    post:
      tags: [posts]
      operationId: cancelPost
      x-stability: beta
      x-scope: sales
      summary: Cancel or unpublish a post
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/post-subjects:
    get:
      tags: [posts]
      operationId: listPostSubjects
      x-stability: beta
      x-scope: sales
      summary: List items that a post can promote
      responses:
        '200':
          description: At most 500.
          content:
            application/json:
              schema:
                type: object
                required: [subjects]
                properties:
                  subjects:
                    type: array
                    items:
                      type: object
                      required: [subject_kind, subject_id, course_id, title]
                      properties: {subject_kind: {type: string}, subject_id: {type: string}, course_id: {type: integer}, title: {type: string}}
              example: {subjects: [{subject_kind: course, subject_id: '67', course_id: 67, title: Algebra}]}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/post-templates:
    get:
      tags: [posts]
      operationId: listPostTemplates
      x-stability: beta
      x-scope: sales
      summary: List post templates
      responses:
        '200':
          description: For each kind of subject, in each language.
          content:
            application/json:
              schema:
                type: object
                required: [templates]
                properties:
                  templates:
                    type: array
                    items:
                      type: object
                      required: [subject_kind, locale, name, text]
                      properties: {subject_kind: {type: string}, locale: {type: string}, name: {type: string}, text: {type: string}}
              example: {templates: [{subject_kind: course, locale: en, name: Announcement, text: '{{title}}: {{link}}'}]}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/placements:
    get:
      tags: [posts]
      operationId: listPostOutcomes
      x-stability: beta
      x-scope: sales
      summary: List the delivery status of a post by channel
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', has_pending_edit: false, decisions: []}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/placements/{placement}/decisions:
    post:
      tags: [posts]
      operationId: resolvePlacement
      x-stability: beta
      x-scope: sales
      summary: Retry, confirm or dismiss a delivery
      description: Takes one of the placement's `decisions`; 412 if the placement does not offer it now.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: placement, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000020}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [decision]
              additionalProperties: false
              properties:
                decision: {type: string, enum: [retry, mark_published, dismiss]}
            example: {decision: retry}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', has_pending_edit: false, decisions: []}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '412': {$ref: '#/components/responses/Outdated'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/picture:
    put:
      tags: [posts]
      operationId: setPostPicture
      x-stability: beta
      x-scope: sales
      summary: Set the poster background
      description: Creates a revision that needs reapproval. 400 if the post is published or cancelled.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [picture]
              properties:
                picture: {type: string, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64."}
            example: {picture: iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==}
      responses:
        '204': {description: The background was saved.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [posts]
      operationId: removePostPicture
      x-stability: beta
      x-scope: sales
      summary: Remove the poster background
      description: A post that had a background needs reapproval. 400 if the post is published or cancelled.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '204': {description: The poster uses the event image or a plain background.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/post-results:
    get:
      tags: [posts]
      operationId: listPostResults
      x-stability: beta
      x-scope: sales
      summary: List post analytics
      description: Up to 2,000 posts published or copied within `days`, newest first. Views and reactions are not available to bots.
      parameters:
        - {name: days, in: query, schema: {type: integer, minimum: 1, maximum: 3650, default: 30}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: The `next_cursor` of the previous page.}
      responses:
        '200':
          description: A page of posts.
          content:
            application/json:
              schema:
                type: object
                required: [results, next_cursor]
                properties:
                  results: {type: array, items: {$ref: '#/components/schemas/PostResult'}}
                  next_cursor: {type: string, nullable: true}
              example: {results: [{post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, text_variant_number: 1, platform: vk, channel_id: null, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}]}]}], next_cursor: null}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/results:
    get:
      tags: [posts]
      operationId: getPostResult
      x-stability: beta
      x-scope: sales
      summary: Get the analytics of a post, with hourly clicks
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post's analytics.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PostResult'}
              example: {post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, text_variant_number: 1, platform: vk, channel_id: null, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}]}], hours: [{hour: '2030-01-10T10:00:00.000000Z', clicks: 40}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/text-exports:
    post:
      tags: [posts]
      operationId: copyPostText
      x-stability: beta
      x-scope: sales
      summary: Export a post as plain text for MAX, VK or other platforms
      description: >-
        Each platform and variant has its own tracking link. A repeated request returns the same link with current facts.
        400 if the post is cancelled, its subject is not on sale, or a text has errors.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [platform]
              additionalProperties: false
              properties:
                platform: {type: string, enum: [max, vk, other]}
                text_variant_number: {type: integer, minimum: 1, maximum: 2, default: 1, description: The text variant.}
            example: {platform: vk}
      responses:
        '200':
          description: The text to paste.
          content:
            application/json:
              schema:
                type: object
                required: [platform, text_variant_number, code, link, text]
                properties:
                  platform: {type: string}
                  text_variant_number: {type: integer}
                  code: {type: string}
                  link: {type: string}
                  text: {type: string}
              example: {platform: vk, text_variant_number: 1, code: c3f2a8c7e6b10, link: 'https://school.example/p/c3f2a8c7e6b10', text: 'Algebra: https://school.example/p/c3f2a8c7e6b10'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/preview:
    get:
      tags: [posts]
      operationId: previewPost
      x-stability: beta
      x-scope: sales
      summary: Preview a post as it will appear in Telegram
      description: Everything an approver must review. Approve with the `revision` and `facts_digest` of this response.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: lang, in: query, schema: {type: string, enum: [en, ru, uk]}, description: The language of errors and warnings.}
      responses:
        '200':
          description: The preview. It has no `texts` if the subject is not on sale.
          content:
            application/json:
              schema:
                type: object
                required: [title, state, is_published, hold_reason, revision, facts_digest, send_at, poster_url, channels, button, link, texts]
                properties:
                  title: {type: string}
                  state: {type: string}
                  is_published: {type: boolean, description: 'Published in at least one channel, so cancelling unpublishes it there.'}
                  hold_reason: {type: string, nullable: true}
                  revision: {type: integer}
                  facts_digest: {type: string, nullable: true}
                  send_at: {type: string, format: date-time}
                  poster_url: {type: string, nullable: true, description: 'Requires no sign-in. For a draft, it expires with the next edit.'}
                  channels: {type: array, items: {type: string}, description: Channel titles. Two variants are split between them on approval.}
                  button: {type: string}
                  link: {type: string, nullable: true, description: The button URL in the first channel.}
                  texts:
                    type: array
                    items:
                      type: object
                      required: [html, errors, warnings]
                      properties:
                        html: {type: string, description: Telegram's HTML.}
                        errors: {type: array, items: {type: string}, description: Errors that prevent approval.}
                        warnings: {type: array, items: {type: string}, description: Warnings that the approver must confirm.}
              example: {title: Algebra, state: draft, is_published: false, hold_reason: null, revision: 1, facts_digest: 5d41402abc4b2a76, send_at: '2030-01-10T10:00:00.000000Z', poster_url: null, channels: [News], button: Open, link: 'https://school.example/p/3f2a8c7e6b10', texts: [{html: '<b>Algebra</b>', errors: [], warnings: []}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts:
    get:
      tags: [posts]
      operationId: listDrafts
      x-stability: beta
      x-scope: sales
      summary: List the AI drafts of a post
      description: The latest ten, pending ones first. A draft is kept for seven days.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The drafts.
          content:
            application/json:
              schema: {type: object, required: [drafts], properties: {drafts: {type: array, items: {$ref: '#/components/schemas/Draft'}}}}
              example: {drafts: [{draft_id: 01900000-0000-7000-8000-000000000040, kind: text, prompt: For beginners, state: ready, text: 'Begin with {{title}}: {{link}}', failure: null, calls: 1, tokens: 640, requested_at: '2030-01-10T10:00:00.000000Z'}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [posts]
      operationId: generateDraft
      x-stability: beta
      x-scope: sales
      summary: Generate a text or background with AI
      description: Returns immediately; poll the list for the result. 404 if no such model is configured; 409 if the token quota is exhausted or too many drafts are pending.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                kind: {type: string, enum: [text, picture], default: text}
                prompt: {type: string, maxLength: 500, description: A prompt for tone and audience. It is sent to the AI provider.}
            example: {prompt: For beginners}
      responses:
        '202':
          description: The draft is queued.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              example: {draft_id: 01900000-0000-7000-8000-000000000040, kind: text, prompt: For beginners, state: pending, text: null, failure: null, calls: 0, tokens: 5000, requested_at: '2030-01-10T10:00:00.000000Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/DraftConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts/{draft_id}/apply:
    post:
      tags: [posts]
      operationId: applyDraft
      x-stability: beta
      x-scope: sales
      summary: Apply a finished draft to the post
      description: The post needs a new approval afterwards.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: draft_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000040}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [revision]
              additionalProperties: false
              properties:
                revision: {type: integer, description: The post revision last read.}
                text_variant_number: {type: integer, minimum: 1, maximum: 2, default: 1, description: The text variant to replace.}
            example: {revision: 1}
      responses:
        '200':
          description: The post's new revision.
          content:
            application/json:
              schema: {type: object, required: [revision], properties: {revision: {type: integer}}}
              example: {revision: 2}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/DraftConflict'}
        '412': {$ref: '#/components/responses/Outdated'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts/{draft_id}/picture:
    get:
      tags: [posts]
      operationId: getDraftPicture
      x-stability: beta
      x-scope: sales
      summary: Get the image of a finished draft
      description: 404 for a draft without an image.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: draft_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000040}
      responses:
        '200':
          description: The image.
          content:
            image/jpeg:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
# module rewards
  /v1/gifts:
    get:
      tags: [gifts]
      operationId: listGiftBots
      x-stability: beta
      x-scope: gifts
      summary: List the bots whose Stars you may spend, with their catalogs and rules
      description: >-
        An author may spend the Stars of a bot that serves only that author's courses, an admin those of any bot.
      responses:
        '200':
          description: Bots of particular courses come first.
          content:
            application/json:
              schema:
                type: object
                required: [bots]
                properties:
                  bots: {type: array, items: {$ref: '#/components/schemas/GiftBot'}}
              example: {bots: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/plan:
    get:
      tags: [gifts]
      operationId: planGifts
      x-stability: beta
      x-scope: gifts
      summary: Preview who would receive which gift, and why others would not
      description: >-
        A dry run of the bot's rules, and then of manual sending. It changes nothing.
      parameters:
        - {name: bot, in: query, description: 'Default: the first of `GET /v1/gifts`.', schema: {type: string}}
        - {name: gift_id, in: query, description: 'For manual gifts. Default: the cheapest.', schema: {type: string}}
      responses:
        '200':
          description: In the order in which the gifts would be bought.
          content:
            application/json:
              schema:
                type: object
                required: [decisions]
                properties:
                  decisions: {type: array, items: {$ref: '#/components/schemas/GiftDecision'}}
              example: {decisions: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/purchases:
    get:
      tags: [gifts]
      operationId: listGiftPurchases
      x-stability: beta
      x-scope: gifts
      summary: List gift purchases and their outcomes
      parameters:
        - {name: bot, in: query, description: 'Default: the first of `GET /v1/gifts`.', schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [purchases, next_cursor]
                properties:
                  purchases: {type: array, items: {$ref: '#/components/schemas/GiftPurchase'}}
                  next_cursor: {type: string, nullable: true}
              example: {purchases: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [gifts]
      operationId: sendGifts
      x-stability: beta
      x-scope: gifts
      summary: Send gifts; this spends the bot's Stars
      description: >-
        Buys all of the gifts at the prices that the request names, or none. An occasion that has had its gift is
        omitted, so a repeated request buys nothing more.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [gifts]
              additionalProperties: false
              properties:
                bot: {type: string, description: 'Default: the first of `GET /v1/gifts`.'}
                rule_id: {type: string, format: uuid, description: Omit for a manual gift.}
                text: {type: string, maxLength: 128, description: For manual gifts. Publicly visible.}
                gifts:
                  type: array
                  minItems: 1
                  maxItems: 200
                  items:
                    type: object
                    required: [occasion_id, gift_id, stars]
                    additionalProperties: false
                    properties:
                      occasion_id: {type: string, description: From `GET /v1/gifts/plan`.}
                      gift_id: {type: string}
                      stars: {type: integer}
            example: {gifts: [{occasion_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96, gift_id: '5170145012310081615', stars: 15}]}
      responses:
        '200':
          description: The gifts are queued. `GET /v1/gifts/purchases` has the outcomes.
          content:
            application/json:
              schema:
                type: object
                required: [purchase_ids]
                properties:
                  purchase_ids: {type: array, items: {type: string, format: uuid}}
              example: {purchase_ids: [018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`outdated`, with the message of a `GiftReason`; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: outdated, message: The gift now costs 25 ⭐ instead of 15 ⭐., field: gifts}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/skips:
    post:
      tags: [gifts]
      operationId: skipGifts
      x-stability: beta
      x-scope: gifts
      summary: Skip pending gifts
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [gifts]
              additionalProperties: false
              properties:
                bot: {type: string, description: 'Default: the first of `GET /v1/gifts`.'}
                rule_id: {type: string, format: uuid, description: Omit for a manual gift.}
                gifts:
                  type: array
                  minItems: 1
                  maxItems: 200
                  items:
                    type: object
                    required: [occasion_id]
                    additionalProperties: false
                    properties:
                      occasion_id: {type: string}
            example: {gifts: [{occasion_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96}]}
      responses:
        '200':
          description: How many occasions were open.
          content:
            application/json:
              schema:
                type: object
                required: [skipped]
                properties:
                  skipped: {type: integer}
              example: {skipped: 1}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/catalog-changes:
    get:
      tags: [gifts]
      operationId: listGiftCatalogChanges
      x-stability: beta
      x-scope: gifts
      summary: List changes to the Telegram gift catalog
      parameters:
        - {name: bot, in: query, description: 'Default: the first of `GET /v1/gifts`.', schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: The last 90 days, newest first.
          content:
            application/json:
              schema:
                type: object
                required: [catalog_changes, next_cursor]
                properties:
                  catalog_changes: {type: array, items: {$ref: '#/components/schemas/GiftCatalogChange'}}
                  next_cursor: {type: string, nullable: true}
              example: {catalog_changes: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/rules/{id}:
    parameters:
      - {name: id, in: path, required: true, description: The caller chooses the ID of a new rule., schema: {type: string, format: uuid}}
    put:
      tags: [gifts]
      operationId: saveGiftRule
      x-stability: beta
      x-scope: gifts
      summary: Create or update a gift rule
      description: >-
        A saved rule requires approval, and a stopped rule runs again. Only a person with a fresh sign-in makes a rule
        automatic, on the rule's page.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GiftRuleInput'}
            example: {occasion: certificate, max_price_stars: 25, text: 'Well done!', max_stars_per_day: 150, max_gifts_per_person: 1}
      responses:
        '200':
          description: The rule.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/GiftRule'}
              example:
                rule_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                bot: dev
                occasion: certificate
                max_price_stars: 25
                text: Well done!
                max_stars_per_day: 150
                max_gifts_per_person: 1
                requires_approval: true
                since: '2026-01-02T03:04:05.678901Z'
                version: 1
                stop_reason: null
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`limit_reached`: the bot has 20 rules; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: limit_reached, message: A bot has at most 20 rules. Delete one first., field: bot}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [gifts]
      operationId: deleteGiftRule
      x-stability: beta
      x-scope: gifts
      summary: Delete a rule
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Its purchases stay.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/backtests:
    post:
      tags: [gifts]
      operationId: backtestGiftRule
      x-stability: beta
      x-scope: gifts
      summary: Estimate the cost of a rule over the last 30 days
      description: >-
        Changes nothing. The rule's limits and the school's hold; the balance does not.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GiftRuleInput'}
            example: {occasion: certificate, max_price_stars: 25, text: 'Well done!', max_stars_per_day: 150, max_gifts_per_person: 1}
      responses:
        '200':
          description: The sums.
          content:
            application/json:
              schema:
                type: object
                required: [occasions, gifts, stars, balance, not_sent_gifts]
                properties:
                  occasions: {type: integer}
                  gifts: {type: integer}
                  stars: {type: integer}
                  balance: {type: integer, nullable: true}
                  not_sent_gifts:
                    type: array
                    items:
                      type: object
                      required: [occasions, skip_reason]
                      properties:
                        occasions: {type: integer}
                        skip_reason: {$ref: '#/components/schemas/GiftReason'}
              example: {occasions: 23, gifts: 23, stars: 345, balance: 210, not_sent_gifts: []}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/gifts/new-gift-notifications:
    put:
      tags: [gifts]
      operationId: watchGifts
      x-stability: beta
      x-scope: gifts
      summary: Enable or disable notifications about new gifts
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_enabled]
              additionalProperties: false
              properties:
                bot: {type: string, description: 'Default: the first of `GET /v1/gifts`.'}
                is_enabled: {type: boolean}
            example: {is_enabled: true}
      responses:
        '200':
          description: The setting.
          content:
            application/json:
              schema:
                type: object
                required: [is_enabled]
                properties:
                  is_enabled: {type: boolean}
              example: {is_enabled: true}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/exams:
    get:
      tags: [attempts]
      operationId: listOwnExams
      x-stability: beta
      x-scope: me
      summary: List the exams you can take or have taken
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema:
                type: object
                required: [exams]
                properties:
                  exams: {type: array, items: {$ref: '#/components/schemas/OwnExam'}}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/exams/{id}:
    get:
      tags: [attempts]
      operationId: getOwnExam
      x-stability: beta
      x-scope: me
      summary: Get an exam with your attempts and results
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnExam'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/exams/{id}/attempts:
    post:
      tags: [attempts]
      operationId: startAttempt
      x-stability: beta
      x-scope: me
      summary: Start an attempt
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: An attempt is already in progress. No new one is used.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnAttemptWithQuestions'}
        '201':
          description: The attempt has started.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnAttemptWithQuestions'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: No attempt can begin now. The error is the exam's `blocked_reason`.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [passed, no_questions, not_offered, courses_unfinished, no_attempts_left, cooldown, idempotency_key_reused, limit_reached]}
                  message: {type: string}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/attempts/{id}:
    get:
      tags: [attempts]
      operationId: getOwnAttempt
      x-stability: beta
      x-scope: me
      summary: Get your attempt, with its questions while it is in progress
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnAttemptWithQuestions'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/attempts/{id}/answers/{ordinal}:
    put:
      tags: [attempts]
      operationId: saveAnswer
      x-stability: beta
      x-scope: me
      summary: Answer a question
      description: >-
        Of two writes the one with the higher `version` stays, in whatever order they arrive. A write without `selected_options`
        and `text` clears the answer.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - {name: ordinal, in: path, required: true, schema: {type: integer, minimum: 0}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [version]
              additionalProperties: false
              properties:
                version: {type: integer, format: int64, minimum: 1, description: The site sends the time in milliseconds since 1970.}
                selected_options: {type: array, items: {type: integer}, description: 'For `single_choice` and `multiple_choice`: indexes of `options`.'}
                text: {type: string, maxLength: 500, description: For `text` and `number`.}
            example: {version: 1767323345000, selected_options: [2]}
      responses:
        '200':
          description: The saved answer.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnQuestion'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The attempt was submitted, or its time limit and five-second grace period have expired.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [attempt_over, idempotency_key_reused, limit_reached]}
                  message: {type: string}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/attempts/{id}/submit:
    post:
      tags: [attempts]
      operationId: submitAttempt
      x-stability: beta
      x-scope: me
      summary: Submit an attempt
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The result. A second call gets the same.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnAttemptWithQuestions'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`unclear_answer`: the answer in `field` has a `clarification`, and time is left. Change or clear it.'
          content:
            application/json:
              schema:
                type: object
                required: [error]
                properties:
                  error: {type: string, enum: [unclear_answer, idempotency_key_reused, limit_reached]}
                  message: {type: string}
                  field: {type: string}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificate-templates:
    get:
      tags: [certificates]
      operationId: listCertificateTemplates
      x-stability: beta
      x-scope: rewards
      summary: List the certificate templates of your courses
      description: >-
        A template defines the requirements and text of a certificate. Requires permission in all
        of its courses.
      responses:
        '200':
          description: Oldest first; a course has at most 20.
          content:
            application/json:
              schema: {type: object, required: [templates], properties: {templates: {type: array, items: {$ref: '#/components/schemas/CertificateTemplate'}}}}
              example: {templates: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificate-templates/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [certificates]
      operationId: getCertificateTemplate
      x-stability: beta
      x-scope: rewards
      summary: Get a template and its eligible students
      responses:
        '200': {$ref: '#/components/responses/CertificateTemplate'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [certificates]
      operationId: saveCertificateTemplate
      x-stability: beta
      x-scope: rewards
      summary: Create, update, enable or disable a template
      description: >-
        The caller chooses the ID. Enabling a template issues the certificate to everyone who has finished, and so may a
        change of `courses` or `exam_id`: `dry_run` says to how many, in `forecast.eligible_now`. Issued certificates never
        change. Only the author of all courses changes the courses of a template that is in use.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [courses]
              properties:
                courses: {type: array, minItems: 1, maxItems: 10, items: {type: integer, format: int64, minimum: 1}}
                exam_id: {type: string, format: uuid, nullable: true, description: An exam of one of the courses.}
                language: {$ref: '#/components/schemas/Locale'}
                title: {type: string, maxLength: 200, description: 'Default: the courses'' titles.'}
                text: {type: string, maxLength: 100, description: 'Below the name. Default: "has successfully completed".'}
                signer: {type: string, maxLength: 100}
                signer_role: {type: string, maxLength: 100}
                is_sold: {type: boolean, description: 'Default: unchanged. Needs the `sales` permission and the module billing. A product with the item_id of this template sets the price.'}
                is_enabled: {type: boolean, description: 'Default: unchanged, or disabled for a new template.'}
                notifies_past_graduates: {type: boolean, default: false, description: Notify students who receive the certificate through this call.}
                dry_run: {type: boolean, default: false, description: Saves nothing.}
            example: {courses: [247644], language: en, signer: Vera Ivanova, is_enabled: true, dry_run: true}
      responses:
        '200': {$ref: '#/components/responses/CertificateTemplate'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [certificates]
      operationId: deleteCertificateTemplate
      x-stability: beta
      x-scope: rewards
      summary: Delete a disabled template that was never issued or purchased
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The template is deleted.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificate-templates/{id}/signature:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [certificates]
      operationId: saveCertificateSignature
      x-stability: beta
      x-scope: rewards
      summary: Set or remove the signature image
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [picture]
              properties:
                picture: {type: string, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64. Empty removes the signature."}
            example: {picture: ''}
      responses:
        '204': {description: Certificates that are issued from now on have it.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificates:
    get:
      tags: [certificates]
      operationId: listCertificates
      x-stability: beta
      x-scope: rewards
      summary: List issued and pending certificates
      parameters:
        - {name: template_id, in: query, schema: {type: string, format: uuid}}
        - {name: user_id, in: query, schema: {type: string, format: uuid}}
        - {name: state, in: query, schema: {type: string, enum: [earned, issued, revoked]}}
        - {name: q, in: query, description: 'A part of the name or the email address, or the whole code.', schema: {type: string, maxLength: 100}}
        - {name: earned_since, in: query, schema: {type: string, format: date-time}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Most recent completion first.
          content:
            application/json:
              schema:
                type: object
                required: [certificates, next_cursor]
                properties:
                  certificates: {type: array, items: {$ref: '#/components/schemas/HeldCertificate'}}
                  next_cursor: {type: string, nullable: true}
              example: {certificates: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificates/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [certificates]
      operationId: getCertificate
      x-stability: beta
      x-scope: rewards
      summary: Get a certificate
      responses:
        '200': {$ref: '#/components/responses/HeldCertificate'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificates/{id}/name:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [certificates]
      operationId: renameCertificate
      x-stability: beta
      x-scope: rewards
      summary: Set or correct the holder's name
      description: >-
        An issued certificate gets a new version at the same URL, and the old one counts as replaced.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                name: {type: string, minLength: 1, maxLength: 100}
            example: {name: Anna Petrova}
      responses:
        '200': {$ref: '#/components/responses/HeldCertificate'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificates/{id}/revoke:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [certificates]
      operationId: revokeCertificate
      x-stability: beta
      x-scope: rewards
      summary: Revoke a certificate
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [reason]
              properties:
                reason: {type: string, minLength: 1, maxLength: 300, description: 'Shown to the holder, but not to the public.'}
            example: {reason: The solutions were copied.}
      responses:
        '200': {$ref: '#/components/responses/HeldCertificate'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificates/{id}/restore:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [certificates]
      operationId: restoreCertificate
      x-stability: beta
      x-scope: rewards
      summary: Restore a revoked certificate
      description: >-
        A certificate whose price was refunded comes back only when it is bought again.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/HeldCertificate'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/certificates:
    get:
      tags: [own-certificates]
      operationId: listOwnCertificates
      x-stability: beta
      x-scope: me
      summary: List your certificates and remaining requirements
      responses:
        '200':
          description: The newest certificate is the first.
          content:
            application/json:
              schema:
                type: object
                required: [certificates, unearned]
                properties:
                  certificates: {type: array, items: {$ref: '#/components/schemas/OwnCertificate'}}
                  unearned: {type: array, items: {$ref: '#/components/schemas/CertificateRequirements'}}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/certificates/{code}:
    patch:
      tags: [own-certificates]
      operationId: updateOwnCertificate
      x-stability: beta
      x-scope: me
      summary: Update the name or visibility of your certificate
      parameters:
        - {name: code, in: path, required: true, schema: {type: string}, example: 4kX9vQ2mTz7N}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                name: {type: string, maxLength: 100, description: 'Once the certificate is issued, its holder can correct the name once.'}
                is_shared: {type: boolean, description: Anyone with the URL can read the page and the PDF.}
            example: {is_shared: true}
      responses:
        '200':
          description: The updated certificate.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnCertificate'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: The name was corrected before, or the certificate is revoked or not issued yet; or `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificate-checks:
    post:
      tags: [signatures]
      operationId: checkCertificate
      x-stability: beta
      x-scope: rewards
      summary: Verify a signed certificate
      description: Changes nothing. Blanks and line breaks in the JWS are ignored.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [jws]
              additionalProperties: false
              properties:
                jws: {type: string, description: The content of the certificate's .jws file.}
            example: {jws: eyJhbGciOiJSUzI1NiJ9.e30.AAAA}
      responses:
        '200':
          description: The verdict.
          content:
            application/json:
              schema:
                type: object
                required: [verdict]
                properties:
                  verdict:
                    type: string
                    enum: [genuine, forged, revoked, replaced, erased]
                    description: '`forged` also stands for an edited certificate, and for a text that is no JWS.'
                  signed:
                    type: object
                    description: What this version says. Omitted for `forged`, and once the holder's account is deleted.
                    required: [code, version, name, title, date]
                    properties:
                      code: {type: string}
                      version: {type: integer}
                      name: {type: string}
                      title: {type: string}
                      date: {type: string, format: date-time}
              example: {verdict: forged}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/certificate-keys:
    get:
      tags: [signatures]
      operationId: listCertificateKeys
      x-stability: beta
      x-scope: rewards
      summary: List public signing keys
      responses:
        '200':
          description: Newest first; that key signs. The first certificate makes key 1.
          content:
            application/json:
              schema:
                type: object
                required: [keys]
                properties:
                  keys: {type: array, items: {$ref: '#/components/schemas/CertificateKey'}}
              example: {keys: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [signatures]
      operationId: rotateCertificateKey
      x-stability: beta
      x-scope: rewards
      summary: Rotate the certificate signing key
      description: For admins.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_compromised]
              additionalProperties: false
              properties:
                is_compromised:
                  type: boolean
                  description: >-
                    True: the older keys are no longer served, and every certificate gets a new version at the same URL.
                    This can't be undone.
                dry_run: {type: boolean, default: false, description: Changes nothing.}
            example: {is_compromised: false}
      responses:
        '200':
          description: A dry run.
          content:
            application/json:
              schema:
                type: object
                required: [keys_to_retire]
                properties:
                  keys_to_retire: {type: integer, description: How many keys would be marked as compromised.}
              example: {keys_to_retire: 1}
        '201':
          description: The new key.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/CertificateKey'}
              example:
                number: 2
                url: 'https://school.example/certificates/keys/2'
                pem: "-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkq…\n-----END PUBLIC KEY-----\n"
                created_at: '2026-01-02T03:04:05.678901Z'
                compromised_at: null
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams:
    get:
      tags: [exams]
      operationId: listExams
      x-stability: beta
      x-scope: rewards
      summary: List the exams of your courses
      responses:
        '200':
          description: Oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [exams]
                properties:
                  exams: {type: array, items: {$ref: '#/components/schemas/Exam'}}
              example: {exams: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [exams]
      operationId: createExam
      x-stability: beta
      x-scope: rewards
      summary: Create an exam
      description: Omitted settings default to the values in the example response.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, title]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                title: {type: string, minLength: 1, maxLength: 150}
                questions_per_attempt: {type: integer, minimum: 1, maximum: 100, description: Questions in an attempt; all of them if the exam has fewer.}
                minutes: {type: integer, minimum: 1, maximum: 600}
                pass_percent: {type: integer, minimum: 1, maximum: 100}
                attempt_count: {type: integer, minimum: 1, maximum: 100, description: Free attempts per student.}
                retake_wait_minutes: {type: integer, minimum: 0, maximum: 43200, description: Between two attempts of one person.}
            example: {course_id: 247644, title: Final exam}
      responses:
        '201':
          description: The exam.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Exam'}
              example: {exam_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea1, course_id: 247644, title: Final exam, questions_per_attempt: 20, minutes: 30, pass_percent: 70, attempt_count: 3, retake_wait_minutes: 60, question_count: 0}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409':
          description: '`limit_reached`: the course has 20 exams; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: limit_reached, message: A course has at most 20 exams.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [exams]
      operationId: getExam
      x-stability: beta
      x-scope: rewards
      summary: Get an exam with its questions and their correct answers
      description: Only for those who may change the course.
      responses:
        '200':
          description: The exam.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Exam'}
              example: {exam_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea1, course_id: 247644, title: Final exam, questions_per_attempt: 20, minutes: 30, pass_percent: 70, attempt_count: 3, retake_wait_minutes: 60, question_count: 0, questions: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [exams]
      operationId: updateExam
      x-stability: beta
      x-scope: rewards
      summary: Update an exam's title or settings
      description: Attempts in progress and past results are not affected.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                title: {type: string, minLength: 1, maxLength: 150}
                questions_per_attempt: {type: integer, minimum: 1, maximum: 100, description: Questions in an attempt; all of them if the exam has fewer.}
                minutes: {type: integer, minimum: 1, maximum: 600}
                pass_percent: {type: integer, minimum: 1, maximum: 100}
                attempt_count: {type: integer, minimum: 1, maximum: 100, description: Free attempts per student.}
                retake_wait_minutes: {type: integer, minimum: 0, maximum: 43200, description: Between two attempts of one person.}
            example: {minutes: 30}
      responses:
        '200':
          description: The exam.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Exam'}
              example: {exam_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea1, course_id: 247644, title: Final exam, questions_per_attempt: 20, minutes: 30, pass_percent: 70, attempt_count: 3, retake_wait_minutes: 60, question_count: 0}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [exams]
      operationId: deleteExam
      x-stability: beta
      x-scope: rewards
      summary: Delete an exam with its questions and results
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Done.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`exam_in_use`: a certificate requires the exam, or someone is taking it; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: exam_in_use, message: Someone is taking this exam right now.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/questions:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [exams]
      operationId: addExamQuestion
      x-stability: beta
      x-scope: rewards
      summary: Add a question
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ExamQuestionInput'}
            example: {kind: single_choice, text: 'What is 2 + 2?', options: [{text: '4', is_correct: true}, {text: '5', is_correct: false}]}
      responses:
        '201':
          description: The question.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ExamQuestion'}
              example: {question_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea2, step_id: null, kind: single_choice, text: 'What is 2 + 2?', options: [{text: '4', is_correct: true}, {text: '5', is_correct: false}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`duplicate`; `limit_reached`: the exam has 500 questions; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: This question is already in the exam.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/questions/{question}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      - {name: question, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [exams]
      operationId: updateExamQuestion
      x-stability: beta
      x-scope: rewards
      summary: Replace a question
      description: Resets its statistics.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ExamQuestionInput'}
            example: {kind: single_choice, text: 'What is 2 + 2?', options: [{text: '4', is_correct: true}, {text: '5', is_correct: false}]}
      responses:
        '200':
          description: The question.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ExamQuestion'}
              example: {question_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea2, step_id: null, kind: single_choice, text: 'What is 2 + 2?', options: [{text: '4', is_correct: true}, {text: '5', is_correct: false}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`duplicate`; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: This question is already in the exam.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [exams]
      operationId: deleteExamQuestion
      x-stability: beta
      x-scope: rewards
      summary: Delete a question
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Done.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`exam_in_use`: it is the last question of an exam that a certificate requires; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: exam_in_use, message: This is the last question of an exam that a certificate requires.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/imports:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [exams]
      operationId: importExamQuestions
      x-stability: beta
      x-scope: rewards
      summary: Import questions from text
      description: GIFT, numbered questions with options (Aiken too), or a table. Valid questions are added and invalid ones get an error; the same text sent again adds nothing.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              additionalProperties: false
              properties:
                text: {type: string, description: 'At most 10,000 lines.'}
                lesson_id: {$ref: '#/components/schemas/ExamLesson'}
                dry_run: {type: boolean, description: Changes nothing.}
            example: {text: 'What is 2 + 2? {=4 ~5}'}
      responses:
        '200':
          description: Each question of the text.
          content:
            application/json:
              schema:
                type: object
                required: [format, added, questions]
                properties:
                  format: {type: string, enum: [gift, lines, table]}
                  added: {type: integer, description: '0 in a dry run.'}
                  questions: {type: array, items: {$ref: '#/components/schemas/ExamDraft'}}
              example: {format: gift, added: 1, questions: [{state: valid, reason: null, line: 1, question_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ea2, step_id: null, kind: single_choice, text: 'What is 2 + 2?', options: [{text: '4', is_correct: true}, {text: '5', is_correct: false}]}]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/stepik-questions:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [exams]
      operationId: listStepikQuestions
      x-stability: beta
      x-scope: rewards
      summary: List Stepik steps available for import
      responses:
        '200':
          description: What the last request has found.
          content:
            application/json:
              schema:
                type: object
                required: [state, read_at, questions]
                properties:
                  state: {type: string, enum: [not_requested, pending, ready, refused, failed], description: '`refused`: the Stepik API keys of the course cannot access correct answers.'}
                  read_at: {type: string, nullable: true, format: date-time}
                  questions: {type: array, items: {$ref: '#/components/schemas/ExamDraft'}}
              example: {state: pending, read_at: null, questions: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [exams]
      operationId: loadStepikQuestions
      x-stability: beta
      x-scope: rewards
      summary: Load the course steps from Stepik
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The steps are being read or were read a moment ago.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/stepik-questions/import:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [exams]
      operationId: importStepikQuestions
      x-stability: beta
      x-scope: rewards
      summary: Import loaded steps as questions
      description: Unsupported and already imported steps are skipped.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [step_ids]
              additionalProperties: false
              properties:
                step_ids: {type: array, minItems: 1, maxItems: 500, items: {type: integer, format: int64}}
            example: {step_ids: [7679036]}
      responses:
        '200':
          description: How many were added.
          content:
            application/json:
              schema:
                type: object
                required: [added]
                properties:
                  added: {type: integer}
              example: {added: 1}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/statistics:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [exams]
      operationId: getExamStatistics
      x-stability: beta
      x-scope: rewards
      summary: Get question statistics
      description: Each person's first answer in the newest 1,000 attempts counts, since the question's last change. Skipped questions count as incorrect.
      responses:
        '200':
          description: Questions that need review come first.
          content:
            application/json:
              schema:
                type: object
                required: [participants, passed, questions]
                properties:
                  participants: {type: integer}
                  passed: {type: integer}
                  questions: {type: array, items: {$ref: '#/components/schemas/ExamQuestionResults'}}
              example: {participants: 0, passed: 0, questions: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/participants:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [exams]
      operationId: listExamParticipants
      x-stability: beta
      x-scope: rewards
      summary: List exam results by student
      parameters:
        - {name: q, in: query, description: A part of a name or an email address., schema: {type: string, maxLength: 100}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Latest first.
          content:
            application/json:
              schema:
                type: object
                required: [participants, next_cursor]
                properties:
                  participants: {type: array, items: {$ref: '#/components/schemas/ExamParticipant'}}
                  next_cursor: {type: string, nullable: true}
              example: {participants: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/exams/{id}/participants/{user}/extra-attempts:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      - {name: user, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [exams]
      operationId: grantExtraAttempt
      x-stability: beta
      x-scope: rewards
      summary: Grant a student an extra attempt
      description: The student is notified, and need not wait for the end of the pause.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The attempts that the student has now.
          content:
            application/json:
              schema:
                type: object
                required: [attempts_left]
                properties:
                  attempts_left: {type: integer}
              example: {attempts_left: 1}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409':
          description: '`limit_reached`: the person was given 20 attempts; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: limit_reached, message: One person can be given at most 20 tries.}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/leaderboards:
    get:
      tags: [leaderboards]
      operationId: listOwnLeaderboards
      x-stability: beta
      x-scope: me
      summary: Get your points and rank on each course leaderboard
      responses:
        '200':
          description: By the courses' titles.
          content:
            application/json:
              schema:
                type: object
                required: [leaderboards]
                properties:
                  leaderboards: {type: array, items: {$ref: '#/components/schemas/OwnLeaderboard'}}
              example: {leaderboards: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/leaderboards/{course_id}:
    put:
      tags: [leaderboards]
      operationId: updateOwnLeaderboardVisibility
      x-stability: beta
      x-scope: me
      summary: Leave or rejoin a course leaderboard
      description: A hidden student appears in no response and does not affect other ranks.
      parameters:
        - {name: course_id, in: path, required: true, schema: {type: integer, format: int64, minimum: 1}, example: 247644}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_hidden]
              additionalProperties: false
              properties:
                is_hidden: {type: boolean}
            example: {is_hidden: true}
      responses:
        '200':
          description: The updated state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnLeaderboard'}
              example: {course_id: 247644, title: Python, points: 70, month_points: 10, is_hidden: true, rank: null, nearby_ranks: [], medals: [First steps]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/leaderboards:
    get:
      tags: [leaderboards]
      operationId: listLeaderboardSettings
      x-stability: beta
      x-scope: rewards
      summary: List the leaderboard settings of your courses
      responses:
        '200':
          description: By the courses' titles.
          content:
            application/json:
              schema:
                type: object
                required: [courses]
                properties:
                  courses: {type: array, items: {$ref: '#/components/schemas/LeaderboardSettings'}}
              example: {courses: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/leaderboards/{course_id}/settings:
    put:
      tags: [leaderboards]
      operationId: updateLeaderboardSettings
      x-stability: beta
      x-scope: rewards
      summary: Enable or disable a course leaderboard
      description: The leaderboard is complete a few seconds after it is enabled.
      parameters:
        - {name: course_id, in: path, required: true, schema: {type: integer, format: int64, minimum: 1}, example: 247644}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_enabled]
              additionalProperties: false
              properties:
                is_enabled: {type: boolean}
            example: {is_enabled: true}
      responses:
        '200':
          description: The updated state.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeaderboardSettings'}
              example: {course_id: 247644, title: Python, is_enabled: true, ranked_student_count: 0}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
# module stage
  /v1/streams/{show_id}:
    get:
      tags: [studio]
      operationId: getStream
      x-stability: beta
      x-scope: sales
      summary: Get the stream state and encoder statistics
      description: The statistics are at most a few seconds old.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/key:
    get:
      tags: [studio]
      operationId: getStreamKey
      x-stability: beta
      x-scope: sales
      summary: Get the server URL and stream key
      description: Requires permission to edit the course. Anyone with the key can stream to the viewers.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: The two OBS fields. For ffmpeg, join them with a slash.
          content:
            application/json:
              schema:
                type: object
                required: [server, key]
                properties:
                  server: {type: string}
                  key: {type: string, nullable: true, description: Null while the stream does not accept an encoder.}
              example: {server: 'rtmp://school.example/live', key: '01900000-0000-7000-8000-000000000035?key=00000000000000000000000000000000'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/start:
    post:
      tags: [studio]
      operationId: startStream
      x-stability: beta
      x-scope: sales
      summary: Go live
      description: >-
        An encoder starts a private preview (the state `rehearsal`), and only this call or the studio's button ends it.
        Does nothing if the stream is live. Returns 409 while no video arrives.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/end:
    post:
      tags: [studio]
      operationId: endStream
      x-stability: beta
      x-scope: sales
      summary: End a stream
      description: >-
        Disconnects the encoder and revokes the key. A stream that never went live can be ended after its start time.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/reopen:
    post:
      tags: [studio]
      operationId: reopenStream
      x-stability: beta
      x-scope: sales
      summary: Reopen a stream
      description: Possible for six hours after the end of the stream or of the show. Generates a new key.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/new-key:
    post:
      tags: [studio]
      operationId: resetStreamKey
      x-stability: beta
      x-scope: sales
      summary: Disconnect the encoder and reset the stream key
      description: A live stream is `interrupted` until an encoder connects with the new key.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/streams/{show_id}/recording:
    get:
      tags: [recordings]
      operationId: getRecording
      x-stability: beta
      x-scope: sales
      summary: Get the recording status and free disk space
      description: A recording is created automatically when the stream ends.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [recordings]
      operationId: deleteRecording
      x-stability: beta
      x-scope: sales
      summary: Permanently delete a recording
      description: Viewers lose access. A video added to a lesson is kept.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/retry:
    post:
      tags: [recordings]
      operationId: retryRecording
      x-stability: beta
      x-scope: sales
      summary: Retry processing a failed recording
      description: Changes nothing in any other state.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/keep:
    post:
      tags: [recordings]
      operationId: keepRecording
      x-stability: beta
      x-scope: sales
      summary: Keep a recording for at least 90 days from now
      description: Viewer access is unchanged.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/download:
    post:
      tags: [recordings]
      operationId: downloadRecording
      x-stability: beta
      x-scope: sales
      summary: Get an MP4 download URL
      description: >-
        Open the URL within a minute. It works for the IP address and the User-Agent that use it first. The admin token
        has no user and gets 403.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/RecordingDownload'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/recording:
    get:
      tags: [recordings]
      operationId: getOwnRecording
      x-stability: beta
      x-scope: me
      summary: Get your access to a recording
      description: Returns `none` if the show does not exist or you have no ticket.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/OwnRecording'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{id}/chat:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    get:
      tags: [stream-chat]
      operationId: getOwnChat
      x-stability: beta
      x-scope: me
      summary: Get the live chat
      responses:
        '200':
          description: The last 50 messages.
          content:
            application/json:
              schema:
                type: object
                required: [rules, reactions, messages, is_banned]
                properties:
                  rules: {$ref: '#/components/schemas/ChatRules'}
                  reactions: {$ref: '#/components/schemas/ChatReactions'}
                  pinned: {type: object, nullable: true, description: 'The pinned message, as in `messages`.'}
                  messages: {type: array, items: {$ref: '#/components/schemas/ChatMessage'}}
                  is_banned: {type: boolean}
              example:
                rules: {slow_mode_seconds: 0, is_questions_only: false, is_open: true}
                reactions: {heart: 12, clap: 3, fire: 0, laugh: 0}
                messages: []
                is_banned: false
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{id}/messages:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: sendChatMessage
      x-stability: beta
      x-scope: me
      summary: Send a chat message
      description: >-
        A ban, a closed chat and “questions only” return 400. Slow mode and the limits (5 messages in 10 seconds, 300 in
        a chat) return 409.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {type: string, minLength: 1, maxLength: 300}
            example: {text: Hello}
      responses:
        '201':
          description: The message.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChatMessage'}
              example: {number: 7, speaker: 3, name: Anna P., is_staff: false, text: Hello, sent_at: '2026-12-26T18:00:00Z', tip: null}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{id}/reactions:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: reactInChat
      x-stability: beta
      x-scope: me
      summary: Send reactions
      description: A second request within a second returns 409.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                heart: {type: integer, minimum: 0, maximum: 30}
                clap: {type: integer, minimum: 0, maximum: 30}
                fire: {type: integer, minimum: 0, maximum: 30}
                laugh: {type: integer, minimum: 0, maximum: 30}
            example: {heart: 3}
      responses:
        '204': {description: The reactions were counted.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{id}/chat:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    get:
      tags: [stream-chat]
      operationId: getChat
      x-stability: beta
      x-scope: sales
      summary: List all chat messages, including hidden ones, and course bans
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Messages, oldest first, and the latest 1,000 bans.
          content:
            application/json:
              schema:
                type: object
                required: [rules, reactions, messages, bans, next_cursor]
                properties:
                  rules: {$ref: '#/components/schemas/ChatRules'}
                  reactions: {$ref: '#/components/schemas/ChatReactions'}
                  pinned: {type: object, nullable: true, description: 'The pinned message, as in `messages`.'}
                  messages: {type: array, items: {$ref: '#/components/schemas/ChatMessage'}}
                  bans: {type: array, items: {$ref: '#/components/schemas/ChatBan'}}
                  next_cursor: {type: string, nullable: true}
              example:
                rules: {slow_mode_seconds: 0, is_questions_only: false, is_open: true}
                reactions: {heart: 12, clap: 3, fire: 0, laugh: 0}
                messages: []
                bans: []
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{id}/chat/rules:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    put:
      tags: [stream-chat]
      operationId: setChatRules
      x-stability: beta
      x-scope: sales
      summary: Set slow mode and “questions only”
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [slow_mode_seconds, is_questions_only]
              properties:
                slow_mode_seconds: {type: integer, minimum: 0, maximum: 600}
                is_questions_only: {type: boolean, description: A message needs a question mark.}
            example: {slow_mode_seconds: 30, is_questions_only: false}
      responses:
        '204': {description: The settings were applied.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{id}/chat/pin:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    put:
      tags: [stream-chat]
      operationId: pinChatMessage
      x-stability: beta
      x-scope: sales
      summary: Pin a staff message above the chat, replacing the previous one
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [number]
              properties:
                number: {type: integer, minimum: 1}
            example: {number: 7}
      responses: &pin_responses
        '204': {description: The pin was changed.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [stream-chat]
      operationId: unpinChatMessage
      x-stability: beta
      x-scope: sales
      summary: Unpin the message
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses: *pin_responses
  /v1/streams/{id}/messages/{number}:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
      - {name: number, in: path, required: true, schema: {type: integer, minimum: 1}}
    delete:
      tags: [stream-chat]
      operationId: hideChatMessage
      x-stability: beta
      x-scope: sales
      summary: Hide a message from all viewers
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The message is hidden.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{id}/bans:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: banFromChat
      x-stability: beta
      x-scope: sales
      summary: Ban a message's sender from all chats of the course
      description: The sender's messages in this chat are hidden. The sender can still watch.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [number]
              properties:
                number: {type: integer, minimum: 1, description: The message's number.}
            example: {number: 7}
      responses:
        '201':
          description: The ban.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChatBan'}
              example: {ban_id: 018f3c1e-7b1a-7c3d-9a55-3f6f2b1c0d01, name: Anna P., speaker: 3, banned_at: '2026-12-26T18:00:00Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{id}/bans/{ban_id}:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
      - {name: ban_id, in: path, required: true, schema: {type: string, format: uuid}}
    delete:
      tags: [stream-chat]
      operationId: liftChatBan
      x-stability: beta
      x-scope: sales
      summary: Lift a ban
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The ban was removed.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/token:
    post:
      tags: [stream-tokens]
      operationId: getStreamToken
      x-stability: beta
      x-scope: me
      summary: Get a playback URL for one device
      description: >-
        The URL is bound to the first IP address and User-Agent that use it, and expires after a minute of inactivity.
        If it returns 403, call again with `token`. An unknown show returns `no_ticket`.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                token: {type: string, description: The previous token of this device. The viewing session continues with a new one.}
                take_over: {type: boolean, description: Ends the session of another device if the device limit is reached.}
            example: {take_over: true}
      responses:
        '200':
          description: The URL, or why there is none.
          content:
            application/json:
              schema:
                type: object
                required: [verdict]
                properties:
                  verdict: {type: string, enum: [allowed, other_device, taken_over, no_ticket, access_revoked, ended, cancelled, rate_limited]}
                  token: {type: string}
                  base: {type: string, description: "`index.m3u8`, `batch/<n>` and `recording/index.m3u8` are relative to this URL."}
                  sentence: {type: string, description: 'Why there is no token, in the language of the account.'}
                  button: {type: string, description: The label of a button that retries with `take_over`.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
  /v1/streams/{show_id}/sales:
    get:
      tags: [stream-sales]
      operationId: getStreamSales
      x-stability: beta
      x-scope: sales
      summary: Get the offer, available products and orders of a stream
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The stream's offer, tip setting and orders.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamSales'}
              example: {offer: null, products: [], accepts_tips: true, orders: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [stream-sales]
      operationId: updateStreamSales
      x-stability: beta
      x-scope: sales
      summary: Set or remove the offer, or enable or disable tips
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                product_id: {type: string, nullable: true, format: uuid, description: One of `products`. Null hides the card.}
                code_id: {type: string, format: uuid, description: An existing promo code that the card applies.}
                percent:
                  type: integer
                  minimum: 1
                  maximum: 100
                  description: >-
                    With `minutes`, instead of `code_id`: creates a promo code for the product, with the permissions that
                    promo codes need. The card appears when the code exists, usually within a second.
                minutes: {type: integer, minimum: 1, maximum: 43200, description: How long the new code is valid. Its end is rounded up to a whole minute.}
                accepts_tips: {type: boolean}
            example: {accepts_tips: false}
      responses:
        '200':
          description: The stream's offer, tip setting and orders.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamSales'}
              example: {offer: null, products: [], accepts_tips: true, orders: []}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/offer:
    get:
      tags: [stream-sales]
      operationId: getOwnStreamOffer
      x-stability: beta
      x-scope: me
      summary: Get the product card of a stream
      description: A product that would add nothing to what you have is not offered.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The card.
          content:
            application/json:
              schema: {type: object, required: [offer], properties: {offer: {$ref: '#/components/schemas/StreamOffer'}}}
              example: {offer: {title: The whole course, path: '/shop/0b6f1a52-7c1e-4f0a-9d55-3f2a8c7e6b10?from=live-42', prices: {RUB: '5000.00'}, seats_left: 12, discount: null}}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/tips:
    post:
      tags: [stream-sales]
      operationId: setTipMessage
      x-stability: beta
      x-scope: me
      summary: Set the message for a tip
      description: >-
        Then buy `product_id` for any amount with `POST /v1/me/purchases`. When that order is paid, the chat shows the
        amount and the last message set before the order.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                comment: {type: string, maxLength: 300}
                is_anonymous: {type: boolean, default: false}
            example: {comment: Thank you for the lesson}
      responses:
        '200':
          description: The product to buy.
          content:
            application/json:
              schema:
                type: object
                required: [product_id, currencies]
                properties:
                  product_id: {type: string, format: uuid}
                  currencies: {type: array, items: {type: string}}
              example: {product_id: 0b6f1a52-7c1e-4f0a-9d55-3f2a8c7e6b10, currencies: [RUB, XTR]}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{show_id}/analytics:
    get:
      tags: [stream-analytics]
      operationId: getStreamAnalytics
      x-stability: beta
      x-scope: sales
      summary: Get stream analytics
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: Available while the stream is live. Excludes staff and contains no names.
          content:
            application/json:
              schema:
                type: object
                required: [audience, peak_viewer_count, revenue_totals, minutes, offers, stars, comments]
                properties:
                  audience:
                    type: object
                    required: [eligible_viewer_count, total_viewer_count, live_viewer_count, recording_viewer_count, live_seconds, recording_seconds, offer_viewer_count, buyer_count, viewers_now]
                    properties:
                      eligible_viewer_count: {type: integer, description: 'People who may watch, or have watched.'}
                      total_viewer_count: {type: integer}
                      live_viewer_count: {type: integer}
                      recording_viewer_count: {type: integer}
                      live_seconds: {type: integer}
                      recording_seconds: {type: integer}
                      offer_viewer_count: {type: integer}
                      buyer_count: {type: integer, description: Viewers who have bought an offered product through its card.}
                      viewers_now: {type: integer}
                  peak_viewer_count: {type: integer, description: Peak viewers per minute.}
                  revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  minutes:
                    type: array
                    items:
                      type: object
                      required: [minute, clock, viewers, offer, revenue_totals]
                      properties:
                        minute: {type: string, format: date-time}
                        clock: {type: string, description: In the show's time zone.}
                        viewers: {type: integer}
                        offer: {type: string, description: "The title of the offered product, or empty."}
                        revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  offers:
                    type: array
                    items:
                      type: object
                      required: [offer_id, title, shown_at, hidden_at, clock, viewers, revenue_totals]
                      properties:
                        offer_id: {type: integer}
                        title: {type: string}
                        shown_at: {type: string, format: date-time}
                        hidden_at: {type: string, format: date-time, nullable: true}
                        clock: {type: string}
                        viewers: {type: integer}
                        revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  stars: {type: array, items: {type: integer}, description: Rating counts for one to five stars.}
                  comments: {type: array, items: {$ref: '#/components/schemas/StreamRating'}, description: The last 20 ratings with feedback.}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/streams/{show_id}/people:
    get:
      tags: [stream-analytics]
      operationId: listStreamViewers
      x-stability: beta
      x-scope: sales
      summary: List viewers and their watch time
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: only, in: query, schema: {type: string, enum: [all, watched, absent, offer, bought, rated], default: all}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: '`next_cursor` of the previous page.'}
      responses:
        '200':
          description: Sorted by watch time, longest first, so the order changes during the stream.
          content:
            application/json:
              schema:
                type: object
                required: [people, next_cursor]
                properties:
                  people:
                    type: array
                    items:
                      type: object
                      required: [name, email, since, live_seconds, recording_seconds, has_seen_offer, has_bought, stars, comment]
                      properties:
                        name: {type: string}
                        email: {type: string}
                        since: {type: string, format: date-time, nullable: true, description: 'Null: has not watched.'}
                        live_seconds: {type: integer}
                        recording_seconds: {type: integer}
                        has_seen_offer: {type: boolean}
                        has_bought: {type: boolean, nullable: true, description: Null without the `sales` permission.}
                        stars: {type: integer, nullable: true}
                        comment: {type: string}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/rating:
    put:
      tags: [stream-analytics]
      operationId: rateStream
      x-stability: beta
      x-scope: me
      summary: Rate a stream, or update your rating
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [stars]
              additionalProperties: false
              properties:
                stars: {type: integer, minimum: 1, maximum: 5}
                comment: {type: string, maxLength: 500}
            example: {stars: 5, comment: Clear and lively.}
      responses:
        '200':
          description: The saved rating.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamRating'}
        '409':
          description: '`stream_not_over`'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
  /v1/me/channels:
    get:
      tags: [channel members]
      operationId: listOwnChannels
      x-stability: beta
      x-scope: me
      summary: List your channels
      responses:
        '200':
          description: Up to 200 channels, sorted by title.
          content:
            application/json:
              schema:
                type: object
                required: [has_telegram, channels]
                properties:
                  has_telegram: {type: boolean, description: Only the linked Telegram account can join.}
                  channels:
                    type: array
                    items:
                      type: object
                      required: [channel_id, title, course_id, course_title, status, link, until]
                      properties:
                        channel_id: {type: string, format: uuid}
                        title: {type: string}
                        course_id: {type: integer, format: int64}
                        course_title: {type: string}
                        status: {$ref: '#/components/schemas/OwnChannelStatus'}
                        link: {type: string, nullable: true, description: Creates a join request. Null if the bot cannot add members now.}
                        until: {type: string, format: date-time, nullable: true}
              example: {has_telegram: true, channels: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/channels/{id}/members:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [channel members]
      operationId: listChannelMembers
      x-stability: beta
      x-scope: sales
      summary: List the known members of a channel
      description: >-
        Telegram does not share member lists with bots. The bot knows members it added, saw join or who have access.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Members without access come first.
          content:
            application/json:
              schema:
                type: object
                required: [title, course_id, identified_member_count, join_request_count, pending_removal_count, unidentified_member_count, members, next_cursor]
                properties:
                  title: {type: string}
                  course_id: {type: integer, format: int64}
                  identified_member_count: {type: integer, description: Known members.}
                  join_request_count: {type: integer, description: Pending join requests.}
                  pending_removal_count: {type: integer, description: Removals awaiting approval.}
                  unidentified_member_count: {type: integer, nullable: true, description: 'Unidentified members, updated hourly.'}
                  members:
                    type: array
                    items:
                      type: object
                      required: [telegram_id, name, username, status, has_access, is_managed, is_held, checked_at]
                      properties:
                        telegram_id: {type: integer, format: int64}
                        name: {type: string}
                        username: {type: string}
                        status: {$ref: '#/components/schemas/ChannelMemberStatus'}
                        has_access: {type: boolean}
                        is_managed: {type: boolean, description: The member is removed when access ends.}
                        is_held: {type: boolean}
                        checked_at: {type: string, format: date-time, nullable: true}
                  next_cursor: {type: string, nullable: true}
              example: {title: Club, course_id: 247644, identified_member_count: 0, join_request_count: 0, pending_removal_count: 0, unidentified_member_count: 12, members: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/channels/{id}/member-decisions:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [channel members]
      operationId: decideOnChannelMembers
      x-stability: beta
      x-scope: sales
      summary: Set whether members without access are removed
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_managed]
              additionalProperties: false
              properties:
                telegram_id: {type: integer, format: int64, description: One member.}
                all_pending_removals: {type: boolean, description: All members whose removal awaits approval. Use instead of `telegram_id`.}
                is_managed: {type: boolean, description: 'True: remove when access ends. False: never remove.'}
            example: {telegram_id: 7000000001, is_managed: true}
      responses:
        '200':
          description: The number of affected members.
          content:
            application/json:
              schema: {type: object, required: [people], properties: {people: {type: integer}}}
              example: {people: 1}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/broadcasts:
    get:
      tags: [messages]
      operationId: listBroadcasts
      x-stability: beta
      x-scope: read
      summary: List broadcasts in your courses
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
          content:
            application/json:
              schema:
                type: object
                required: [broadcasts, next_cursor]
                properties:
                  broadcasts: {type: array, items: {$ref: '#/components/schemas/Broadcast'}}
                  next_cursor: {type: string, nullable: true}
              example: {broadcasts: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [messages]
      operationId: sendBroadcast
      x-stability: beta
      x-scope: people
      summary: Send a broadcast
      description: >-
        The recipient list is fixed immediately. Recipients get the message after their quiet hours, unless they have
        unsubscribed by then.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastInput'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {{name}}! We meet at ten.'}
      responses:
        '202':
          description: The broadcast is being sent.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/broadcast-previews:
    post:
      tags: [messages]
      operationId: previewBroadcast
      x-stability: beta
      x-scope: people
      summary: Preview a broadcast and count its recipients
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastInput'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {{name}}! We meet at ten.'}
      responses:
        '200':
          description: The recipient counts and a preview for one recipient.
          content:
            application/json:
              schema:
                type: object
                required: [reach, subject, text]
                properties:
                  reach: {$ref: '#/components/schemas/Reach'}
                  subject: {type: string}
                  text: {type: string}
              example:
                reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}
                subject: 'Python: Live tomorrow'
                text: Hello, Anna! We meet at ten.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/broadcasts/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [messages]
      operationId: getBroadcast
      x-stability: beta
      x-scope: read
      summary: Get a broadcast and its delivery statuses
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Recipients are retained for a year.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/Broadcast'
                  - type: object
                    required: [recipients, next_cursor]
                    properties:
                      recipients:
                        type: array
                        items:
                          type: object
                          required: [user_id, outcome]
                          properties:
                            user_id: {type: string, format: uuid, nullable: true, description: Null if the account was deleted.}
                            outcome: {$ref: '#/components/schemas/RecipientOutcome'}
                      next_cursor: {type: string, nullable: true}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
                recipients: [{user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, outcome: waiting}]
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/broadcasts/{id}/stop:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [messages]
      operationId: stopBroadcast
      x-stability: beta
      x-scope: people
      summary: Stop a broadcast
      description: >-
        Sent messages are not recalled. Has no effect on a finished broadcast.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The broadcast.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: stopping
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/automated-messages/{course_id}:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [messages]
      operationId: listAutomatedMessages
      x-stability: beta
      x-scope: read
      summary: List the automated messages of a course
      responses:
        '200':
          description: One per trigger.
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  messages: {type: array, items: {$ref: '#/components/schemas/AutomatedMessage'}}
              example:
                messages:
                  - {occasion: stuck, is_enabled: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [messages]
      operationId: updateAutomatedMessage
      x-stability: beta
      x-scope: people
      summary: Update, enable or disable an automated message
      description: >-
        A student gets it once per trigger, and only within 30 days of their last visit to the course. When enabled, it
        is sent immediately to the students counted in `reach`.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AutomatedMessageInput'}
            example: {occasion: stuck, is_enabled: false}
      responses:
        '200':
          description: The updated message.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutomatedMessage'}
              example: {occasion: stuck, is_enabled: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/channels:
    get:
      tags: [channels]
      operationId: listChannels
      x-stability: beta
      x-scope: sales
      summary: List channels of your courses and channels you added the bot to
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Sorted by title.
          content:
            application/json:
              schema:
                type: object
                required: [channels, next_cursor]
                properties:
                  channels: {type: array, items: {$ref: '#/components/schemas/Channel'}}
                  next_cursor: {type: string, nullable: true}
              example: {channels: [], next_cursor: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/channels/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [channels]
      operationId: getChannel
      x-stability: beta
      x-scope: sales
      summary: Get a channel
      responses:
        '200': &channel
          description: The channel.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Channel'}
              example:
                channel_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e97
                bot: main
                kind: channel
                title: Club
                username: null
                course_id: 247644
                bot_status: administrator
                missing_permissions: []
                is_sellable: true
                is_included_with_course: true
                show_ids: []
                buyers: 0
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [channels]
      operationId: updateChannel
      x-stability: beta
      x-scope: sales
      summary: Set the course of a channel and who has free access
      description: >-
        Omitted fields are unchanged. The course can be set only once. A channel that belonged to another course
        gets a new `channel_id`. Access to a public channel cannot be granted.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64}
                is_included_with_course: {type: boolean}
                show_ids: {type: array, items: {type: string, format: uuid}, description: Upcoming events of the course.}
            example: {is_included_with_course: true}
      responses:
        '200': *channel
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [channels]
      operationId: disconnectChannel
      x-stability: beta
      x-scope: sales
      summary: Disconnect a channel from its course and products
      description: No members are removed. Rejected while the channel has buyers and the bot is active in it.
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The channel is disconnected.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
# module webhook-sender
  /v1/webhooks:
    get:
      tags: [webhooks]
      operationId: listWebhooks
      x-stability: stable
      x-scope: courses
      summary: List your webhooks
      description: An admin key or the admin token lists all webhooks.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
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
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example: {webhooks: [], next_cursor: null}
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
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
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409':
          description: '`too_many_webhooks`, `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: too_many_webhooks, message: 'You have 20 webhooks already: delete one first.', field: url}
        '503': {$ref: '#/components/responses/Unavailable'}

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
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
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
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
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
        '503': {$ref: '#/components/responses/Unavailable'}
    delete:
      tags: [webhooks]
      operationId: deleteWebhook
      x-stability: stable
      x-scope: courses
      summary: Delete a webhook and its log
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: Gone.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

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
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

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
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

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
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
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
                        created_at: {$ref: '#/components/schemas/Time'}
                        last_attempt_at: {$ref: '#/components/schemas/NullableTime'}
                        next_attempt_at:
                          type: string
                          format: date-time
                          nullable: true
                          description: Null while an earlier event for the same student is pending.
                        response_status: {type: integer, nullable: true, description: HTTP status of the last response.}
                        response_body: {type: string, description: Its first 1024 bytes.}
                        problem: {type: string, description: Why no response was received.}
                        duration_ms: {type: integer, nullable: true}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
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
        '400': {$ref: '#/components/responses/BadInput'}
        '304': {$ref: '#/components/responses/NotModified'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/WebhookNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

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
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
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
                since: {$ref: '#/components/schemas/Time'}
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
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`webhook_not_found`, `event_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WebhookError'}
              example: {error: event_not_found, message: No such event was sent to this webhook in the last 30 days., field: event_id}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

# end module
components:
  securitySchemes:
    adminToken:
      type: http
      scheme: bearer
      description: ADMIN_API_TOKEN of web-gateway.
    daemonToken:
      type: http
      scheme: bearer
      description: One of DAEMON_TOKENS, with `X-Actor` for a person.
    apiKey:
      type: http
      scheme: bearer
      bearerFormat: cgk_ and 64 hexadecimal digits
      description: A personal API key.
    session:
      type: apiKey
      in: cookie
      name: __Host-session
      description: The site's session cookie.

  parameters:
    Actor:
      name: X-Actor
      in: header
      description: The user on whose behalf the request is made, for the audit log. Daemons send the user ID.
      schema: {type: string, minLength: 1, maxLength: 100}
      example: olga@example.org
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: A value unique to this request, of up to 200 printable characters.
      schema: {type: string, minLength: 1, maxLength: 200}
      example: 7f8a1c9e-connect-anna
    IfMatch:
      name: If-Match
      in: header
      description: The ETag that this update is based on. The request is rejected if the resource has changed.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
    Cursor:
      name: cursor
      in: query
      description: next_cursor of the previous page.
      schema: {type: string}
    Lang:
      name: lang
      in: query
      description: The language of the texts. Defaults to Accept-Language, then the student's language.
      schema: {$ref: '#/components/schemas/Locale'}
    UserId:
      name: id
      in: path
      required: true
      schema: {type: string, format: uuid}
    CourseId:
      name: course_id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/StepikId'}

# module billing
    SellerId:
      name: seller_id
      in: query
      schema: {type: string, format: uuid}
      description: Optional if you have access to only one shop.
# end module
# module fulfilment
    TaskId: {name: task_id, in: path, required: true, schema: {type: string, format: uuid}}
# end module
# module webhook-sender
    WebhookId:
      name: webhook_id
      in: path
      required: true
      schema: {type: string, format: uuid}
# end module
  responses:
    CourseClosure:
      description: Whether the course is closed for the student.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [course_id, is_closed, closed_at, message_to_student, paid_orders]
            properties:
              course_id: {$ref: '#/components/schemas/StepikId'}
              is_closed: {type: boolean}
              closed_at: {$ref: '#/components/schemas/NullableTime'}
              message_to_student: {type: string, nullable: true}
              paid_orders:
                type: array
                description: The IDs of the paid orders that a closure blocks, and that can still be refunded.
                items: {type: string}
          example:
            course_id: 247644
            is_closed: true
            closed_at: '2026-01-05T12:00:00.000000Z'
            message_to_student: Please write to me.
            paid_orders: [018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01]
    StudentEnd:
      description: The current expiry.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [course_id, access_until, course_access_until, stays_open]
            properties:
              course_id: {$ref: '#/components/schemas/StepikId'}
              access_until: {$ref: '#/components/schemas/NullableTime'}
              course_access_until: {$ref: '#/components/schemas/NullableTime'}
              stays_open:
                type: array
                description: Purchases and gifts that outlast the student's access expiry.
                items:
                  type: object
                  required: [cause, until, lessons]
                  properties:
                    cause: {type: string}
                    until: {$ref: '#/components/schemas/NullableTime'}
                    lessons: {type: integer, nullable: true, description: How many; null for the whole course.}
          example:
            course_id: 247644
            access_until: '2030-06-30T20:59:59.000000Z'
            course_access_until: null
            stays_open: [{cause: bought, until: null, lessons: 3}]
    BadInput:
      description: |
        `invalid_json`, `missing_field`, `wrong_type`, `unknown_field`, `invalid_value`. Nothing was changed.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          examples:
            unknownField:
              value: {error: unknown_field, message: Unknown field., field: emial}
            wrongType:
              value: {error: wrong_type, message: 'Must be an integer, not string.', field: stepik_user_id}
            invalidValue:
              value: {error: invalid_value, message: 'Enter a valid email address, such as name@example.org.', field: email}
            missingField:
              value: {error: missing_field, message: This field is required., field: email}
            invalidJson:
              value: {error: invalid_json, message: The body is not valid JSON (at byte 12).}
    Unauthorized:
      description: "`unauthorized`: the token or key is missing or invalid."
      headers:
        WWW-Authenticate:
          schema: {type: string}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: unauthorized, message: 'A token or key is needed: Authorization: Bearer <token>.'}
    NobodySignedIn:
      description: "`unauthorized`: the key is missing or invalid, and there is no session where one would be accepted."
      headers:
        WWW-Authenticate:
          schema: {type: string}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: unauthorized, message: 'Invalid or expired API key.'}
    NotFound:
      description: '`not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: not_found, message: Nothing with this ID was found in your account., field: id}
    Outdated:
      description: "`outdated`: the resource no longer matches `If-Match`. Nothing was changed."
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: outdated, message: 'The resource has changed since you retrieved it. Retrieve it again.', field: If-Match}
    KeyReused:
      description: '`idempotency_key_reused`, `limit_reached`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: idempotency_key_reused
            message: 'This idempotency key was already used for a different request. Use a new key.'
            field: Idempotency-Key
    Forbidden:
      description: "`forbidden`: the key lacks this scope, or its owner lacks permission."
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: forbidden, message: This key has no scope "grants".}
    TooManyRequests:
      description: "`too_many_requests`: the key has exceeded its rate limit."
      headers:
        Retry-After:
          schema: {type: integer}
        RateLimit-Limit:
          schema: {type: integer}
        RateLimit-Remaining:
          schema: {type: integer}
        RateLimit-Reset:
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: too_many_requests, message: 'This key has sent too many requests: 600 a minute are served.'}
    NotModified:
      description: Not modified.
      headers:
        ETag:
          schema: {type: string}
    UserNotFound:
      description: '`user_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: user_not_found, message: User not found., field: id}
    CourseNotFound:
      description: '`course_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: course_not_found, message: Course 7 is not connected here., field: course_id}
    LessonNotFound:
      description: '`course_not_found`, `lesson_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: lesson_not_found, message: The course has no lesson 999., field: lesson_id}
    CourseAmbiguous:
      description: "`course_ambiguous`: several courses have the lesson. `/v1/access-explanation` can also return `structure_unknown`."
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: course_ambiguous
            message: 'Several courses have this lesson; name one of them: 247644, 247645.'
            field: course
    StructureUnknown:
      description: "`structure_unknown`: the course has not been synced from Stepik yet; the message says why."
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: structure_unknown
            message: 'The lessons of this course have not been synced from Stepik yet. This usually takes less than a minute after connecting. Try again shortly.'
            field: course_id
    Unavailable:
      description: >-
        `database_unavailable`: nothing was changed, try again after `Retry-After` seconds. `outcome_unknown`: the
        connection broke while committing; check the result, or retry with the same Idempotency-Key. `unavailable`:
        another dependency is down or overloaded.
      headers:
        Retry-After:
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: database_unavailable
            message: The database is temporarily unavailable. Nothing was changed. Try again in a few seconds.

# module billing
    NothingSold:
      description: '`not_found`: the shop, product, promo code or order does not exist or is not accessible.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: not_found, message: Order not found., field: order_id}
# end module
# module box-office
    ShowConflict:
      description: The event's state does not allow this, a limit is reached, or the ID is in use.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [show_cancelled, show_announced, show_not_announced, sold_by_former_author, limit_reached, idempotency_key_reused]}
              message: {type: string}
              field: {type: string}
          example: {error: show_announced, message: 'A published event can be cancelled, but not deleted.'}
    NoShowOrDoor:
      description: '`not_found`: there is no such event or entrance, or the caller may not see its course.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: not_found, message: Entrance not found for this event., field: entrance_id}
# end module
# module fulfilment
    OlderRefusal:
      description: An error in the legacy format.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [success, error]
            properties:
              success: {type: boolean, enum: [false]}
              error: {type: string}
          example: {success: false, error: Task not found.}
# end module
# module publisher
    PostConflict:
      description: The post is published or cancelled, its subject is gone, a limit is reached, or the key was used for another request.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: post_closed, field: id, message: This post was cancelled. Copy it to schedule it again.}
    WholePost:
      description: The post.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Post'}
          example: {post_id: 01900000-0000-7000-8000-000000000037, course_id: 67, subject_kind: course, subject_id: '67', subject_title: Algebra, locale: en, time_zone: UTC, texts: ['{{title}}: {{link}}'], ad_label: '', has_poster: true, skips_reapproval: false, send_at: '2030-01-10T10:00:00.000000Z', late_policy: send, state: draft, status: draft, hold_reason: null, revision: 1, approved_at: null, path: /admin/posts/01900000-0000-7000-8000-000000000037, placements: [], similar_posts: [], facts_digest: 0123456789ab, previews: [{html: 'Algebra: https://school.example/p/xxxxxxxxxxxx', length: 46, errors: [], warnings: []}]}
    DraftConflict:
      description: A limit is reached, or the post is published or cancelled.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: limit_reached, field: prompt, message: 'You have reached your daily AI quota. Write the text yourself or try again tomorrow.'}
# end module
# module rewards
    CertificateTemplate:
      description: The template, with its forecast.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/CertificateTemplate'}
          example:
            template_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
            courses: [247644]
            exam_id: null
            language: en
            title: Python from scratch
            text: has successfully completed
            signer: Vera Ivanova
            signer_role: ''
            has_signature: false
            is_sold: false
            is_enabled: false
            since: null
            notifies_past_graduates: false
            forecast: {eligible_now: 214, without_account: 3, without_exam: 0, without_purchase: 0, without_name: 1, already_issued: 0, unfinishable: []}
    HeldCertificate:
      description: The updated certificate.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/HeldCertificate'}
          example:
            certificate_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
            template_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
            courses: [247644]
            title: Python from scratch
            user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e03
            name: Anna Petrova
            email: ann@example.org
            code: KXMPRTWZBCDF
            url: https://school.example.org/certificates/KXMPRTWZBCDF
            state: issued
            missing: []
            version: 1
            is_shared: false
            earned_at: '2026-01-02T03:04:05.678901Z'
            issued_at: '2026-01-02T03:04:06.678901Z'
            revoked_at: null
            revocation_reason: null
    CertificateConflict:
      description: '`invalid_value` where the present state forbids the change, `duplicate`, `limit_reached`, `idempotency_key_reused`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: limit_reached, message: A course may have 20 certificates. Change or delete one of them., field: courses}
# end module
# module stage
    StreamNow:
      description: The current stream.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Stream'}
          example: {show_id: 01900000-0000-7000-8000-000000000035, state: waiting, started_at: null, ended_at: null, is_origin_down: false, encoder_statistics: null}
    NoLiveShow:
      description: No published show with this ID and a live stream is visible to the caller.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [not_found]}
              message: {type: string}
              field: {type: string}
          example: {error: not_found, message: Event not found.}
    StreamConflict:
      description: The stream's state does not allow this.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [stream_state, idempotency_key_reused]}
              message: {type: string}
              field: {type: string}
          example: {error: stream_state, message: No video signal. Start streaming in OBS first.}
    Recording:
      description: The current recording.
      content:
        application/json:
          schema:
            type: object
            required: [state, problem, seconds, bytes, delete_at, hours_left, is_paused, upload]
            properties:
              state: {type: string, enum: [none, pending, processing, ready, failed, deleted]}
              problem: {type: string, nullable: true, description: 'Why it has failed: `nothing`, `storage_full` or `broken`.'}
              version: {type: string, format: uuid, nullable: true, description: Changes when the recording is reprocessed.}
              seconds: {type: integer}
              bytes: {type: integer, format: int64}
              skipped_segment_count: {type: integer, description: Segments that were empty or damaged.}
              reencoded_segment_count: {type: integer, description: Segments with a different resolution or codec.}
              paused_seconds: {type: integer, description: How long the stream ran while the disk was full.}
              watched_until: {type: string, format: date-time, nullable: true, description: When the last viewer's access expires.}
              delete_at: {type: string, format: date-time, nullable: true}
              hours_left: {type: integer, nullable: true, description: "Free disk space. Null: recording is not set up."}
              is_paused: {type: boolean, description: The disk is too full to record.}
              upload:
                type: string
                nullable: true
                description: >
                  After `POST /v1/courses/{course_id}/uploads`: `sending`, `processing`, `done`, `not_arrived`,
                  `not_processed` or `not_attached`.
              lesson_id: {type: integer, format: int64, nullable: true}
              boom_media: {type: string, nullable: true}
          example: {state: ready, problem: null, seconds: 3605, bytes: 1100000000, delete_at: '2027-02-01T18:00:00Z',
            hours_left: 40, is_paused: false, upload: null}
    RecordingDownload:
      description: The URL on an edge server.
      content:
        application/json:
          schema: {type: object, required: [url], properties: {url: {type: string}}}
          example: {url: 'https://school.example/media/TOKEN/SHOW/recording/VERSION.mp4?download=1'}
    OwnRecording:
      description: A ready recording is `recording/index.m3u8` relative to the playback URL.
      content:
        application/json:
          schema:
            type: object
            required: [state, until]
            properties:
              state: {type: string, enum: [none, processing, ready, expired, not_included]}
              until: {type: string, format: date-time, nullable: true}
          example: {state: ready, until: '2027-01-02T18:00:00Z'}
# end module
# module webhook-sender
    WebhookNotFound:
      description: '`webhook_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/WebhookError'}
          example: {error: webhook_not_found, message: Webhook not found., field: webhook_id}
# end module
  schemas:
    Account:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          required: [time_zone, notifications, roles, identities, api_keys]
          properties:
            time_zone: {type: string}
            notifications: {$ref: '#/components/schemas/NotificationSettings'}
            roles: {$ref: '#/components/schemas/Roles'}
            identities:
              type: array
              description: External accounts used to sign in.
              items:
                type: object
                required: [method, account]
                properties:
                  method: {type: string, description: 'google, telegram or stepik.'}
                  account: {type: string, description: The display name; may be empty.}
            api_keys:
              type: array
              description: At most 20, newest first.
              items:
                type: object
                required: [key_id, name, hint, scopes, created_at, expires_at, last_used_at]
                properties:
                  key_id: {type: string, format: uuid}
                  name: {type: string}
                  hint: {type: string, description: Its first characters.}
                  scopes: {type: array, items: {type: string, description: "as the services declare them: me, read, grants, courses, people, …"}}
                  created_at: {$ref: '#/components/schemas/Time'}
                  expires_at: {$ref: '#/components/schemas/NullableTime'}
                  last_used_at: {$ref: '#/components/schemas/NullableTime'}
    NotificationSettings:
      type: object
      description: The notification channel and quiet hours. Set both the start and the end, or neither.
      properties:
        by_email: {type: boolean}
        by_telegram: {type: boolean}
        topics:
          type: object
          additionalProperties: {type: boolean}
          description: Whether each topic is on, such as `lessons`, `expiry` and `news`. Modules add topics. Omitted ones stay.
        quiet_from: {$ref: '#/components/schemas/TimeOfDay'}
        quiet_to: {$ref: '#/components/schemas/TimeOfDay'}
    TimeOfDay: {type: string, nullable: true, pattern: '^[0-2][0-9]:[0-5][0-9]$', description: In the user's time zone.}
    OwnLesson:
      type: object
      required: [course_id, lesson_id, title, path, state, state_label, sentence, action, link]
      properties:
        course_id: {$ref: '#/components/schemas/StepikId'}
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        path: {type: string, description: The lesson's page on this site.}
        state: {type: string, enum: [open, unlocking, locked]}
        state_label: {type: string, description: "The state as text, in the user's language."}
        sentence: {type: string, description: The reason.}
        action: {type: string, description: What to do next; empty when there is nothing.}
        link: {type: string, format: uri-reference, nullable: true, description: "On Stepik, or a page of this site: /shop?course=5"}
        unlock_not_before: {$ref: '#/components/schemas/AwaitedDate'}
    AwaitedDate:
      type: string
      format: date-time
      nullable: true
      description: The unlock date that is still ahead of this student in a locked lesson.
    UnlockPreview:
      type: object
      required: [people_count, unenrolled_count, lessons, people]
      properties:
        people_count: {type: integer, minimum: 0}
        unenrolled_count: {type: integer, minimum: 0, description: How many of them are outside the course.}
        lessons:
          type: array
          items:
            type: object
            required: [lesson_id, people]
            properties:
              lesson_id: {$ref: '#/components/schemas/StepikId'}
              people: {type: integer, minimum: 1}
        people:
          type: array
          description: The first 200.
          items:
            type: object
            required: [email, name, lessons]
            properties:
              email: {type: string}
              name: {type: string}
              lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}}
    UnlockDates:
      type: array
      description: All dates of the course, in its order.
      items:
        type: object
        required: [scope, scope_id, unlock_not_before]
        properties:
          scope: {type: string, enum: [module, lesson]}
          scope_id: {$ref: '#/components/schemas/StepikId'}
          unlock_not_before: {$ref: '#/components/schemas/Time'}
    Error:
      type: object
      required: [error, message]
      description: A rejected bulk request also includes its report.
      additionalProperties: true
      properties:
        error:
          type: string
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
        message: {type: string}
        field: {type: string}

    Email: {type: string, format: email, maxLength: 254, description: "Users without an email address have a placeholder in `no-mail.invalid`, to which nothing is sent."}
    StepikId: {type: integer, format: int64, minimum: 1}
    Locale: {type: string, enum: [ru, uk, en], default: ru}
    Key: {type: string, minLength: 1, maxLength: 512}
    Reason: {type: string, minLength: 1, maxLength: 500, description: Recorded in the audit log. Visible to staff only.}
    MessageToStudent: {type: string, maxLength: 500, description: The message shown to the student. A neutral text is used if omitted or empty.}
    Part: {type: integer, minimum: 1, maximum: 99, description: The order of the lesson's videos.}
    MediaCode: {type: string, pattern: '^[A-Za-z0-9]{8}$', example: HOP3CJoH}
    SubscriptionCode: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', description: "Default: the course's default."}
    RuleName: {type: string, enum: [on_pass, always, on_enrollment, with_previous, after_days, manual]}
    GrantState: {type: string, enum: [pending, requested, confirmed, failed, revoked]}
    NextCursor: {type: string, nullable: true}
    UserName: {type: string, description: A user's ID or email address.}
    Time: {type: string, format: date-time}
    LatencyPercentiles:
      type: object
      required: [count, p50, p95, p99]
      properties:
        count: {type: integer, minimum: 0, description: Videos.}
        p50: {type: number}
        p95: {type: number}
        p99: {type: number}
    NullableTime: {type: string, format: date-time, nullable: true}

    User:
      type: object
      required: [id, email, first_name, last_name, stepik_user_id, telegram_id, phone, role, locale, has_boom_code, boom_code_version, created_at]
      properties:
        id: {type: string, format: uuid}
        email: {$ref: '#/components/schemas/Email'}
        first_name: {type: string}
        last_name: {type: string}
        stepik_user_id: {type: integer, format: int64, nullable: true}
        telegram_id: {type: integer, format: int64, nullable: true}
        phone: {type: string, nullable: true, description: "Digits, with the country code. Entered by staff; the bot uses it to identify the user."}
        role:
          type: string
          enum: [student, author, operator]
          deprecated: true
          description: Always student. See `/v1/users/{id}/roles` for additional roles.
        locale: {$ref: '#/components/schemas/Locale'}
        has_boom_code: {type: boolean}
        boom_code_version: {type: integer, description: Increases by one with each new code.}
        created_at: {$ref: '#/components/schemas/Time'}
    TypedText: {type: string, minLength: 1, maxLength: 2000, description: Plain text without markup.}
    FaqListName:
      type: string
      description: '`school`, `course/<id>`, or `author/<user id>` for all courses of an author who has several.'
    FaqEntry:
      type: object
      required: [entry_id, list, position, question, answer]
      properties:
        entry_id: {type: string, format: uuid}
        list: {$ref: '#/components/schemas/FaqListName'}
        position: {type: integer, minimum: 1}
        question: {type: string}
        answer: {type: string, minLength: 1, maxLength: 2000, description: Markdown.}
    FaqLists:
      type: object
      required: [lists]
      properties:
        lists:
          type: array
          items:
            type: object
            required: [list, entries]
            properties:
              list: {$ref: '#/components/schemas/FaqListName'}
              entries: {type: array, items: {$ref: '#/components/schemas/FaqEntry'}}
    Question:
      type: object
      required: [question_id, user_id, asker, course_id, course, replies_in_bot, waiting_since, is_student, passed, lessons, messages]
      properties:
        question_id: {type: string, format: uuid}
        user_id: {type: string, format: uuid}
        asker: {type: string, description: "The name, falling back to the Telegram username and then the email address."}
        course_id: {type: integer, format: int64, nullable: true, description: 'Null: a question to the school.'}
        course: {type: string, description: The title.}
        lesson_id: {type: integer, format: int64, nullable: true, description: The lesson at which the question was asked.}
        lesson: {type: string, description: Its title.}
        homework_number: {type: integer, format: int64, nullable: true, description: The submission that the requester names.}
        replies_in_bot: {type: boolean, description: The answer goes to the bot's chat.}
        waiting_since: {$ref: '#/components/schemas/NullableTime'}
        is_student: {type: boolean, description: The requester is enrolled in the course or has an unlocked video in it.}
        passed: {type: integer, description: The lessons of the course that the requester has passed.}
        lessons: {type: integer, description: The lessons of the course that can be passed.}
        messages:
          type: array
          items:
            type: object
            required: [is_answer, writer, text, written_at]
            properties:
              is_answer: {type: boolean}
              writer: {type: string, description: The name below an answer; may be empty.}
              text: {$ref: '#/components/schemas/TypedText'}
              written_at: {$ref: '#/components/schemas/Time'}
    Questions:
      type: object
      required: [questions, next_cursor]
      properties:
        questions: {type: array, items: {$ref: '#/components/schemas/Question'}}
        next_cursor: {$ref: '#/components/schemas/NextCursor'}
    SignInLink:
      type: object
      additionalProperties: false
      required: [path, url, expires_at]
      properties:
        path: {type: string, description: A site path.}
        url: {type: string, nullable: true, description: The absolute URL; null if APP_URL is not set.}
        expires_at: {$ref: '#/components/schemas/Time'}
    TeamPermissions:
      type: array
      description: >-
        `sales`, `refunds` and `large_codes` apply in all courses of the author who granted them. `sign_in_links` needs
        `students`; `refunds` and `large_codes` need `sales`; `exports` needs one of the two.
      items: {type: string, enum: [students, homework, course, sales, sign_in_links, exports, refunds, large_codes, free_access]}
    TeamInvitation:
      type: object
      additionalProperties: false
      required: [id, permissions, expires_at, accepted_by]
      properties:
        id: {type: string, format: uuid}
        permissions: {$ref: '#/components/schemas/TeamPermissions'}
        expires_at: {type: string, format: date-time}
        accepted_by: {type: string, nullable: true, description: The name of the invitee awaiting confirmation.}
        link: {type: string}
    Team:
      type: object
      additionalProperties: false
      required: [members, invitations]
      properties:
        members:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [user_id, name, email, permissions, has_joined]
            properties:
              user_id: {type: string, format: uuid}
              name: {type: string}
              email: {type: string, description: Empty for an account without one.}
              permissions: {$ref: '#/components/schemas/TeamPermissions'}
              has_joined: {type: boolean, description: False for a person who has only `sales` from the team of another course.}
        invitations: {type: array, items: {$ref: '#/components/schemas/TeamInvitation'}}
    RoleName: {type: string, enum: [author, support, ops, admin]}
    UserRoles:
      type: object
      required: [user_id, roles]
      properties:
        user_id: {type: string, format: uuid}
        roles: {$ref: '#/components/schemas/Roles'}
    Roles:
      type: array
      items:
        type: object
        required: [role, course_id]
        properties:
          role: {$ref: '#/components/schemas/RoleName'}
          course_id: {type: integer, format: int64, nullable: true, description: For authors only.}
    Student:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          required: [telegram_username, created_by, courses]
          properties:
            telegram_username: {type: string}
            created_by: {type: string, nullable: true, description: The identifier used in the audit log.}
            courses: {type: array, items: {$ref: '#/components/schemas/StepikId'}, description: The user's Stepik courses that are visible to the caller.}
    Import:
      type: object
      required: [import_id, file_name, state, created_at, total, new, created, unchanged, to_update, updated, refused, people, linked, encoding, separator]
      properties:
        import_id: {type: string, format: uuid}
        file_name: {type: string}
        state: {type: string, enum: [previewed, running, done]}
        created_at: {$ref: '#/components/schemas/Time'}
        total: {type: integer, minimum: 0, description: Rows; the sum of the next six.}
        new: {type: integer, minimum: 0, description: Not created yet.}
        created: {type: integer, minimum: 0}
        unchanged: {type: integer, minimum: 0, description: "Rows with an existing account, which is unchanged."}
        to_update: {type: integer, minimum: 0, description: Rows that fill in missing fields of an account. Existing values are unchanged.}
        updated: {type: integer, minimum: 0}
        refused: {type: integer, minimum: 0}
        people: {type: integer, minimum: 0, description: "After the start: the created, updated and unchanged rows whose accounts the importer created."}
        linked: {type: integer, minimum: 0, description: "Of these: linked to Stepik, so that their progress is synced. The others are looked up there by email address."}
        unused_columns: {type: array, items: {type: string}, maxItems: 20, description: The first 20. Not in lists of imports.}
        encoding: {type: string, description: "The detected encoding: UTF-8, UTF-16, windows-1251, …."}
        separator: {type: string, description: The delimiter; empty if there is one column.}
    ImportOutcome: {type: string, enum: [new, created, unchanged, to_update, updated, refused]}
    UserWithCode:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          properties:
            boom_code:
              type: string
              pattern: '^[0-9]{9}$'
              description: The generated code, returned only in this response. Omitted if the caller supplied it.

    CourseTransfer:
      type: object
      required: [offer]
      properties:
        offer:
          type: object
          nullable: true
          required: [email, expires_at, link]
          properties:
            email: {type: string}
            expires_at: {type: string, format: date-time}
            link: {type: string, description: The page on which the recipient accepts.}

    Course:
      type: object
      required: [course_id, title, state, source, stepik_client_id, has_boomstream_key, default_subscription, access_until, sweep_interval_seconds, unlock_on_review, contact, connected_at, updated_at]
      properties:
        course_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        state: {type: string, enum: [connected, paused]}
        source: {type: string, enum: [environment, admin]}
        stepik_client_id: {type: string}
        has_boomstream_key: {type: boolean}
        archived_at: {$ref: '#/components/schemas/NullableTime'}
        default_subscription: {type: string, nullable: true}
        access_until: {$ref: '#/components/schemas/NullableTime'}
        sweep_interval_seconds: {type: integer, nullable: true}
        unlock_on_review: {type: boolean}
        contact: {type: string, nullable: true, description: "The author's contact: an email address, a Telegram username or a URL."}
        connected_at: {$ref: '#/components/schemas/Time'}
        updated_at: {$ref: '#/components/schemas/Time'}
    CourseHealth:
      type: object
      required: [ok, problems]
      description: Stepik sync health. Has only ok and problems until the first sync.
      properties:
        ok: {type: boolean}
        problems: {type: array, items: {type: string}, description: Messages for the author.}
        token_state: {type: string}
        can_view_grades: {type: boolean}
        has_learners_group: {type: boolean}
        last_good_sweep_at: {$ref: '#/components/schemas/NullableTime'}
        structure_synced_at: {$ref: '#/components/schemas/NullableTime'}
        last_error: {type: string, nullable: true}
        checked_at: {$ref: '#/components/schemas/NullableTime'}
        students: {type: integer}
        pages_done: {type: integer}
        pages_expected: {type: integer}
    CourseProblem:
      type: string
      enum:
        - stepik_unavailable
        - stepik_busy
        - wrong_secret
        - course_not_found
        - grade_book_not_visible
        - grade_book_needs_plan
        - grade_book_refused
        - learners_not_visible
        - boomstream_unavailable
        - boomstream_unclear
        - wrong_api_key
        - subscription_not_found
        - lessons_refused
        - learner_search_refused
        - buyer_calls_refused
    ProviderHealth:
      type: object
      required: [ok, problem]
      description: Boomstream connection health. Has only ok and problem until the first call.
      properties:
        ok: {type: boolean}
        problem: {type: string, nullable: true}
        last_ok_at: {$ref: '#/components/schemas/NullableTime'}
        circuit: {type: string}
        rate_per_second: {type: number}
        pending_new_grants: {type: integer}
        pending_backfill_grants: {type: integer}
        pending_expiry_updates: {type: integer, minimum: 0, description: Buyers whose new access expiry has not been sent to Boomstream yet.}
    CourseDetails:
      allOf:
        - $ref: '#/components/schemas/Course'
        - type: object
          required: [is_structure_synced, modules, lessons_without_video, videos_without_lesson, lessons_nobody_can_pass, subscriptions, rules, health, provider]
          properties:
            is_structure_synced: {type: boolean, description: False until the first Stepik sync.}
            modules:
              type: array
              items:
                type: object
                required: [module_id, title, position, lessons]
                properties:
                  module_id: {$ref: '#/components/schemas/StepikId'}
                  title: {type: string}
                  position: {type: integer}
                  unlock_not_before: {$ref: '#/components/schemas/NullableTime'}
                  lessons:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/Lesson'
                        - type: object
                          required: [media, rule]
                          properties:
                            media: {type: array, items: {$ref: '#/components/schemas/MediaPart'}}
                            rule: {$ref: '#/components/schemas/GoverningRule'}
                            unlock_not_before: {$ref: '#/components/schemas/NullableTime'}
            lessons_without_video: {type: array, items: {$ref: '#/components/schemas/LessonSummary'}}
            videos_without_lesson:
              type: array
              description: Attached to lessons that are not, or no longer, in the course.
              items: {$ref: '#/components/schemas/MediaPart'}
            lessons_nobody_can_pass:
              type: array
              description: Lessons without tasks, which unlock by the rule given here.
              items:
                allOf:
                  - $ref: '#/components/schemas/LessonSummary'
                  - type: object
                    required: [rule]
                    properties:
                      rule: {$ref: '#/components/schemas/GoverningRule'}
            subscriptions: {type: array, items: {$ref: '#/components/schemas/SubscriptionUse'}}
            rules: {type: array, items: {$ref: '#/components/schemas/Rule'}}
            health: {$ref: '#/components/schemas/CourseHealth'}
            provider: {$ref: '#/components/schemas/ProviderHealth'}
    Lesson:
      type: object
      required: [lesson_id, title, position, gradable_steps, is_removed]
      properties:
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        position: {type: integer}
        gradable_steps: {type: integer}
        is_removed: {type: boolean, description: Stepik no longer lists it.}
    LessonSummary:
      type: object
      required: [lesson_id, title, module_title]
      properties:
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        module_title: {type: string}
    MediaPart:
      type: object
      required: [lesson_id, part, boom_media, subscription_code, title]
      properties:
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        part: {$ref: '#/components/schemas/Part'}
        boom_media: {$ref: '#/components/schemas/MediaCode'}
        subscription_code: {type: string, nullable: true}
        title: {type: string}
    FreeLessons:
      type: object
      required: [subscription_code, free_lessons, playable_lesson_ids, problems]
      properties:
        subscription_code: {type: string, nullable: true}
        free_lessons: {type: array, items: {type: integer, format: int64}, description: Lessons selected as free.}
        playable_lesson_ids: {type: array, items: {type: integer, format: int64}, description: Free lessons that are currently playable.}
        problems:
          type: array
          items:
            type: object
            required: [lesson_id, boom_media, problem, detail]
            properties:
              lesson_id: {type: integer, format: int64}
              boom_media: {type: string}
              problem:
                type: string
                description: One of not_listed, not_single, device_ban, refused, video_missing, buyer_missing and devices_limited.
              detail: {type: string, description: Boomstream's message.}
    SubscriptionUse:
      type: object
      required: [subscription_code, kind, is_default, lessons, videos, exposed_lesson_count, sentence]
      properties:
        subscription_code: {type: string}
        kind: {type: string, enum: [group, single, null], nullable: true, description: 'Null: not known yet.'}
        is_default: {type: boolean}
        lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}}
        videos: {type: integer}
        exposed_lesson_count:
          type: integer
          description: Lessons that anybody with the subscription's code can open at Boomstream, passed or not.
        sentence: {type: string, description: An explanation for the author.}
    MediaReport:
      type: object
      required: [dry_run, added, changed, unchanged, refused, removed, changed_lessons, rows]
      properties:
        dry_run: {type: boolean}
        added: {type: integer}
        changed: {type: integer}
        unchanged: {type: integer}
        refused: {type: integer}
        removed: {type: integer, description: Videos removed when the whole map is replaced.}
        changed_lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}}
        rows:
          type: array
          items:
            type: object
            required: [row, lesson_id, part, outcome]
            properties:
              row: {type: integer}
              lesson_id: {$ref: '#/components/schemas/StepikId'}
              part: {$ref: '#/components/schemas/Part'}
              outcome: {type: string, enum: [added, changed, unchanged, refused]}
              error: {type: string}
              field: {type: string}
              message: {type: string}
    Rule:
      type: object
      required: [scope, scope_id, rule]
      properties:
        scope: {type: string, enum: [course, module, lesson]}
        scope_id: {$ref: '#/components/schemas/StepikId'}
        rule: {$ref: '#/components/schemas/RuleName'}
        days: {type: integer}
    GoverningRule:
      type: object
      required: [rule, scope, scope_id]
      properties:
        rule: {$ref: '#/components/schemas/RuleName'}
        scope: {type: string, enum: [course, module, lesson, default]}
        scope_id: {type: integer, format: int64, nullable: true}
        days: {type: integer}

    LessonAccessRequest:
      type: object
      additionalProperties: false
      required: [user, course, lesson, reason]
      properties:
        user: {$ref: '#/components/schemas/UserName'}
        course: {$ref: '#/components/schemas/StepikId'}
        lesson: {$ref: '#/components/schemas/StepikId'}
        reason: {$ref: '#/components/schemas/Reason'}
        message_to_student: {$ref: '#/components/schemas/MessageToStudent'}
    Accepted:
      type: object
      required: [request_id, poll_path]
      properties:
        request_id: {type: string, format: uuid}
        poll_path: {type: string, description: The path to poll for the result.}
    AcceptedCheck:
      allOf:
        - $ref: '#/components/schemas/Accepted'
        - type: object
          required: [estimate_seconds, waiting]
          properties:
            estimate_seconds: {type: integer, minimum: 1, nullable: true}
            waiting: {type: integer, minimum: 0, description: Requests ahead of this one.}
            enrollment_checks:
              type: array
              description: Only the bot gets these further requests, for courses that the student may have joined.
              items:
                type: object
                required: [course_id, request_id]
                properties:
                  course_id: {$ref: '#/components/schemas/StepikId'}
                  request_id: {type: string, format: uuid}
            note: {type: string}
    Request:
      type: object
      required: [request_id, kind, course_id, lesson_id, user_id, stepik_user_id, actor, requested_at, state, detail, finished_at]
      properties:
        request_id: {type: string, format: uuid}
        kind: {type: string, enum: [grant, revoke, sync, audit, devices, takeover]}
        course_id: {$ref: '#/components/schemas/StepikId'}
        lesson_id: {type: integer, format: int64, nullable: true}
        user_id: {type: string, format: uuid, nullable: true}
        stepik_user_id: {type: integer, format: int64, nullable: true}
        actor: {type: string}
        requested_at: {$ref: '#/components/schemas/Time'}
        state: {type: string, enum: [pending, running, done, refused]}
        outcome: {type: string, nullable: true, description: "For a sync: checked, cooldown, not_enrolled, failed. For a reconciliation: done, failed."}
        detail: {type: string, nullable: true, description: Why it was rejected or failed.}
        finished_at: {$ref: '#/components/schemas/NullableTime'}
        audit:
          allOf:
            - $ref: '#/components/schemas/Audit'
            - type: object
              properties:
                findings: {description: What was found. An object or a list., nullable: true}
    Audit:
      type: object
      required: [dry_run, missing, extra, wrong_expiry_count, repaired, started_at]
      properties:
        dry_run: {type: boolean}
        missing: {type: integer, description: At Boomstream.}
        extra: {type: integer, description: Boomstream buyers without a grant.}
        wrong_expiry_count: {type: integer}
        repaired: {type: integer}
        started_at: {$ref: '#/components/schemas/NullableTime'}

    Grant:
      type: object
      required: [grant_id, subscription_code, state, cause, priority, attempts, provider_reason, next_attempt_at, queued_at, requested_at, confirmed_at, revoked_at, revoked_by, revoke_reason, end_date]
      properties:
        grant_id: {type: string, format: uuid}
        subscription_code: {type: string}
        state: {$ref: '#/components/schemas/GrantState'}
        cause: {type: string}
        priority: {type: string, enum: [fresh, backfill]}
        attempts: {type: integer}
        provider_reason: {type: string, nullable: true, description: Boomstream's last response.}
        next_attempt_at: {$ref: '#/components/schemas/NullableTime'}
        queued_at: {$ref: '#/components/schemas/NullableTime'}
        requested_at: {$ref: '#/components/schemas/NullableTime'}
        confirmed_at: {$ref: '#/components/schemas/NullableTime'}
        revoked_at: {$ref: '#/components/schemas/NullableTime'}
        revoked_by: {type: string, nullable: true}
        revoke_reason: {type: string, nullable: true}
        end_date: {$ref: '#/components/schemas/NullableTime'}
    ListedGrant:
      allOf:
        - $ref: '#/components/schemas/Grant'
        - type: object
          required: [user_id, email, course_id, lesson_id, boom_media, earliest_passed_at, latest_passed_at, seen_at, updated_at]
          properties:
            user_id: {type: string, format: uuid}
            email: {type: string}
            course_id: {$ref: '#/components/schemas/StepikId'}
            lesson_id: {$ref: '#/components/schemas/StepikId'}
            boom_media: {type: string}
            earliest_passed_at: {$ref: '#/components/schemas/NullableTime'}
            latest_passed_at: {$ref: '#/components/schemas/NullableTime'}
            seen_at: {$ref: '#/components/schemas/NullableTime'}
            updated_at: {$ref: '#/components/schemas/NullableTime'}

    KeyProvider: {type: string, enum: [stepik, boomstream]}
    Progress:
      type: object
      required: [enrolled, date_joined, left_at, teaches, known, passed, steps_passed, steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill]
      properties:
        enrolled: {type: boolean, description: As a student.}
        date_joined: {$ref: '#/components/schemas/NullableTime'}
        left_at: {$ref: '#/components/schemas/NullableTime'}
        teaches: {type: boolean, description: "Staff of the course on Stepik, which does not track their progress."}
        known: {type: boolean, description: The student's progress in this lesson has been synced.}
        passed: {type: boolean}
        steps_passed: {type: integer}
        steps_total: {type: integer}
        missing_steps:
          type: array
          items:
            type: object
            required: [step_id, position, state, link]
            properties:
              step_id: {$ref: '#/components/schemas/StepikId'}
              position: {type: integer, nullable: true}
              state:
                type: string
                enum: [unsolved, not_open, closed, no_attempts_left, waiting_for_review]
                description: Only an `unsolved` task can be solved now. The last two states need the Stepik gradebook.
              link: {type: string, format: uri}
        earliest_passed_at: {$ref: '#/components/schemas/NullableTime'}
        latest_passed_at: {$ref: '#/components/schemas/NullableTime'}
        seen_at: {$ref: '#/components/schemas/NullableTime'}
        backfill: {type: boolean}

    AccessStatus:
      type: string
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

    AccessExplanation:
      type: object
      required: [sentence, open, stage, user, course, lesson, trail, student, ops]
      properties:
        sentence: {type: string, description: The explanation for staff. It speaks about the student.}
        open: {type: boolean}
        stage: {$ref: '#/components/schemas/AccessStatus'}
        user:
          type: object
          required: [user_id, email, stepik_user_id]
          properties:
            user_id: {type: string, format: uuid, nullable: true, description: null for a student without an account.}
            email: {type: string, nullable: true}
            stepik_user_id: {type: integer, format: int64, nullable: true}
        course:
          type: object
          required: [course_id, title, state]
          properties:
            course_id: {$ref: '#/components/schemas/StepikId'}
            title: {type: string}
            state: {type: string, enum: [connected, paused]}
        lesson:
          allOf:
            - $ref: '#/components/schemas/Lesson'
            - type: object
              required: [module_title]
              properties:
                module_title: {type: string}
        trail:
          type: object
          required: [rule, progress, stepik, media, opens_on, access_until, entitlement, decision, grants]
          properties:
            rule: {$ref: '#/components/schemas/GoverningRule'}
            progress: {$ref: '#/components/schemas/Progress'}
            stepik:
              type: object
              required: [last_viewed, last_read_at]
              properties:
                last_viewed: {type: string, format: date-time, nullable: true, description: When the student was last active on Stepik.}
                last_read_at: {type: string, format: date-time, nullable: true, description: When the student was last synced.}
            media: {type: array, items: {$ref: '#/components/schemas/MediaPart'}}
            opens_on: {$ref: '#/components/schemas/NullableTime'}
            unlock_not_before: {$ref: '#/components/schemas/AwaitedDate'}
            access_until: {$ref: '#/components/schemas/NullableTime'}
            entitlement:
              type: object
              nullable: true
              description: The entitlement (bought, gifted or won) that unlocks the lesson, if any.
              required: [slice, source, cause, since, until]
              properties:
                slice: {type: string, description: The daemon that owns the entitlement., example: guest-list}
                source: {type: string, description: Its reference in that daemon., example: '17'}
                cause: {type: string, description: "The text shown to the student, in English.", example: guest list}
                since: {$ref: '#/components/schemas/NullableTime'}
                until: {$ref: '#/components/schemas/NullableTime'}
            decision:
              type: object
              nullable: true
              description: The latest access decision.
              properties:
                open: {type: boolean}
                reason: {type: string}
                detail: {type: string, description: Visible to staff only.}
                by: {type: string, nullable: true, description: Who manually unlocked or locked it.}
                staff_reason: {type: string, nullable: true, description: The reason. Visible to staff only.}
                message_to_student: {type: string, nullable: true, description: The message shown to the student.}
                decided_at: {$ref: '#/components/schemas/NullableTime'}
            grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        student:
          type: object
          required: [sentence, action, link, language]
          properties:
            sentence: {type: string}
            action: {type: string}
            link: {type: string, format: uri-reference, nullable: true, description: "On Stepik, or a page of this site: /shop?course=5"}
            language: {$ref: '#/components/schemas/Locale'}
        ops:
          type: object
          required: [queues, events, course_problems, provider_problems]
          properties:
            queues: {type: array, items: {type: string}}
            events:
              type: array
              description: The latest events about this student and lesson, newest first.
              items:
                type: object
                required: [event_id, type, recorded_at]
                properties:
                  event_id: {type: string, format: uuid}
                  type: {type: string}
                  recorded_at: {$ref: '#/components/schemas/Time'}
            course_problems: {type: array, items: {type: string}}
            provider_problems: {type: array, items: {type: string}}
# module billing
    WaitlistEntry:
      type: object
      description: A waitlist entry has either a position or an offer.
      required: [product_id, title, quantity, joined_at, expired_offer_count, waitlist_position, seats_left, order_id, offered_until]
      properties:
        product_id: {type: string, format: uuid}
        title: {type: string}
        quantity: {type: integer}
        joined_at: {type: string, format: date-time}
        expired_offer_count: {type: integer, description: The number of expired offers. The entry is removed after the second.}
        waitlist_position: {type: integer, nullable: true}
        seats_left: {type: integer, nullable: true}
        order_id: {type: string, format: uuid, nullable: true}
        offered_until: {type: string, format: date-time, nullable: true}
    Money:
      type: object
      required: [currency, amount]
      additionalProperties: false
      properties:
        currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON, XTR], description: XTR is Telegram Stars.}
        amount: {type: string, description: "A plain decimal: 1500 or 1500.50."}
    Term: {type: string, enum: [forever, days, until, month, year], description: Buyers renew monthly and yearly access manually.}
    UnlockMode:
      type: string
      enum: [immediate, on_progress, mixed, no_videos]
      description: How videos unlock. `mixed` means `on_progress` in courses restricted to buyers and `immediate` in the others.
    ProductState: {type: string, enum: [draft, on_sale, withdrawn]}
    OrderState: {type: string, enum: [open, paid, expired, cancelled, refunded]}
    Seller:
      type: object
      required: [seller_id, name, contact, courses]
      properties:
        seller_id: {type: string, format: uuid}
        name: {type: string}
        contact: {type: string}
        courses:
          type: array
          items:
            type: object
            required: [course_id, title, purchase_required_since, free_lessons]
            properties:
              course_id: {type: integer, format: int64}
              title: {type: string}
              purchase_required_since: {$ref: '#/components/schemas/NullableTime'}
              free_lessons: {type: array, items: {type: integer, format: int64}, description: Lessons that require no purchase.}
    Product:
      type: object
      required: [product_id, seller_id, title, description, term, days, until, state, contents, prices]
      properties:
        product_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        title: {type: string}
        description: {type: string, description: CommonMark without HTML or images.}
        term: {$ref: '#/components/schemas/Term'}
        days: {type: integer, nullable: true}
        terms_version: {type: string, description: 'Changes with the title, access period, contents, event date, venue or terms of sale.'}
        unlock_mode: {$ref: '#/components/schemas/UnlockMode'}
        until: {$ref: '#/components/schemas/NullableTime'}
        state: {$ref: '#/components/schemas/ProductState'}
        capacity: {type: integer, nullable: true}
        shares_capacity_with: {type: string, format: uuid, nullable: true}
        seats_left: {type: integer, nullable: true, description: Available seats. Null if unlimited.}
        contents:
          type: array
          items:
            type: object
            required: [course_id, module_id, lesson_id, item_id]
            properties:
              course_id: {type: integer, format: int64}
              module_id: {type: integer, format: int64, nullable: true}
              lesson_id: {type: integer, format: int64, nullable: true, description: 'If module, lesson and item are all null, the whole course is included.'}
              item_id: {type: string, format: uuid, nullable: true}
        prices: {type: array, items: {$ref: '#/components/schemas/Money'}}
    PromoCode:
      type: object
      required: [code_id, seller_id, code, percent, amount_off, product_id, max_redemptions, max_per_person, until, redemption_count, is_enabled]
      properties:
        code_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        code: {type: string}
        percent: {type: integer, nullable: true}
        amount_off: {nullable: true, allOf: [{$ref: '#/components/schemas/Money'}]}
        product_id: {type: string, format: uuid, nullable: true}
        max_redemptions: {type: integer, nullable: true}
        max_per_person: {type: integer}
        until: {$ref: '#/components/schemas/NullableTime'}
        redemption_count: {type: integer, description: Uses by open or paid orders.}
        is_enabled: {type: boolean}
    Order:
      type: object
      required: [order_id, number, seller_id, product_id, user_id, email, title, total, code, state, is_complimentary, created_at, paid_at, ends_at]
      properties:
        order_id: {type: string, format: uuid}
        number: {type: integer, format: int64, description: The order number. Starts at 1 for each seller.}
        unlock_mode: {$ref: '#/components/schemas/UnlockMode'}
        seller_id: {type: string, format: uuid}
        product_id: {type: string, format: uuid}
        user_id: {type: string, format: uuid}
        email: {type: string, description: Empty if the buyer account was deleted.}
        title: {type: string}
        total: {$ref: '#/components/schemas/Money'}
        code: {type: string, nullable: true}
        state: {$ref: '#/components/schemas/OrderState'}
        quantity: {type: integer, description: The number of items. The total covers all of them.}
        returned: {type: integer, description: The number of items refunded individually.}
        tracking_tag: {type: string, nullable: true, description: 'The ?from= tag of the tracking link that the buyer followed.'}
        is_test: {type: boolean, description: 'Paid by staff in test mode, with no real money.'}
        is_complimentary: {type: boolean, description: Granted manually for free.}
        created_at: {$ref: '#/components/schemas/Time'}
        paid_at: {$ref: '#/components/schemas/NullableTime'}
        ends_at: {$ref: '#/components/schemas/NullableTime'}
    OrderDetails:
      allOf:
        - $ref: '#/components/schemas/Order'
        - type: object
          required: [payments, refunds]
          properties:
            payments: {type: array, items: {$ref: '#/components/schemas/Payment'}}
            refunds: {type: array, items: {$ref: '#/components/schemas/Refund'}}
    Payment:
      type: object
      required: [payment_id, provider, amount, state, created_at, succeeded_at]
      properties:
        payment_id: {type: string, format: uuid}
        provider: {type: string}
        amount: {$ref: '#/components/schemas/Money'}
        state: {type: string, enum: [pending, requested, open, succeeded, cancelled, failed]}
        created_at: {$ref: '#/components/schemas/Time'}
        succeeded_at: {$ref: '#/components/schemas/NullableTime'}
    Refund:
      type: object
      required: [refund_id, payment_id, amount, state, reason, created_at, refunded_at]
      properties:
        refund_id: {type: string, format: uuid}
        payment_id: {type: string, format: uuid}
        amount: {$ref: '#/components/schemas/Money'}
        state: {type: string, enum: [pending, requested, succeeded, failed], description: '`requested`: the provider has been called. A failed refund must be retried or sent manually.'}
        reason: {type: string}
        created_at: {$ref: '#/components/schemas/Time'}
        refunded_at: {$ref: '#/components/schemas/NullableTime'}
    LedgerEntry:
      type: object
      required: [entry_id, transaction_key, account, provider, amount, order_id, at]
      properties:
        entry_id: {type: integer, format: int64}
        transaction_key: {type: string}
        account: {type: string, enum: [provider, buyer, sales, fees, disputes]}
        provider: {type: string, nullable: true}
        amount: {$ref: '#/components/schemas/Money'}
        order_id: {type: string, format: uuid}
        at: {$ref: '#/components/schemas/Time'}
# end module
# module box-office
    WalletTicket:
      type: object
      required: [ticket_id, number, show_id, title, starts_at, ends_at, venue, kind, status, attendee_name, is_used, can_transfer,
        can_return, address, join_url]
      properties:
        ticket_id: {type: string, format: uuid}
        number: {type: integer}
        show_id: {type: string, format: uuid}
        title: {type: string}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        venue: {type: string, description: Empty for an online event.}
        kind: {type: string}
        status: {type: string, enum: [valid, returned, transferred, cancelled, ended]}
        attendee_name: {type: string, nullable: true, description: 'The attendee, if not the holder.'}
        is_used: {type: boolean, description: The ticket was checked in or used to watch the stream.}
        can_transfer: {type: boolean}
        can_return: {type: boolean}
        address:
          type: string
          nullable: true
          description: >-
            What the QR code of a valid ticket says. It opens the ticket's page; `/ticket.pdf` and `/event.ics` lie below it.
        join_url: {type: string, nullable: true, description: 'Of an online or live event, for a valid ticket; also while the recording lasts.'}
    SeasonPass:
      type: object
      required: [season_id, course_id, title, term, covers, currency, amount, is_enabled, holder_count, missing]
      properties:
        season_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string}
        term: {type: string, enum: [month, year]}
        covers: {type: string, enum: [course, seller]}
        currency: {type: string}
        amount: {type: string}
        is_enabled: {type: boolean}
        holder_count: {type: integer}
        missing: {type: string, description: 'Why nobody can pay: `seller`, `terms` or `payment_method`. Empty: nothing.'}
    OfferedSeasonPass:
      type: object
      required: [season_id, title, description, term, currency, amount, is_on_sale]
      properties:
        season_id: {type: string, format: uuid}
        title: {type: string}
        description: {type: string}
        term: {type: string, enum: [month, year]}
        currency: {type: string}
        amount: {type: string}
        is_on_sale: {type: boolean}
        held_until: {type: string, format: date-time, nullable: true}
    ShowDetails:
      type: object
      required: [show_id, number, course_id, title, description, starts_at, ends_at, time_zone, is_online, is_live, recording_days, venue, join_url, capacity, audience, state, sequence, version, updated_at, path, poster_path]
      properties:
        show_id: {type: string, format: uuid}
        number: {type: integer}
        course_id: {type: integer, format: int64}
        title: {type: string}
        description: {type: string}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        time_zone: {type: string}
        is_online: {type: boolean}
        is_live: {type: boolean}
        recording_days: {type: integer}
        venue: {type: string}
        host: {type: string, maxLength: 100, description: Who presents the event.}
        join_url: {type: string, description: Empty unless the caller is an attendee or may edit the event.}
        capacity: {type: integer, nullable: true}
        audience: {type: string, enum: [tickets, course]}
        state: {type: string, enum: [draft, announced, cancelled]}
        sequence: {type: integer, description: Increments with each change that people are notified of.}
        version: {type: integer, description: Increments with each change.}
        updated_at: {type: string, format: date-time}
        path: {type: string}
        poster_path: {type: string, nullable: true}
    ShowTotals:
      type: array
      items: {type: object, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
    Show:
      allOf:
        - $ref: '#/components/schemas/ShowDetails'
        - type: object
          required: [ticket_types, sold, held, waiting, income, missing]
          properties:
            ticket_types:
              type: array
              items:
                type: object
                required: [ticket_type_id, number, title, currency, amount, capacity, is_enabled, admits_to, recording_days]
                properties:
                  ticket_type_id: {type: string, format: uuid}
                  number: {type: integer}
                  title: {type: string}
                  currency: {type: string}
                  amount: {type: string}
                  capacity: {type: integer, nullable: true}
                  is_enabled: {type: boolean, description: 'False: no longer sold.'}
                  admits_to: {type: string, enum: [entrance, stream, both], description: '`both`: all that the event has.'}
                  recording_days: {type: integer, nullable: true, description: 'Null: the event default.'}
            sold: {type: integer}
            held: {type: integer, description: Seats of unpaid orders.}
            waiting: {type: integer, description: People on the waitlist.}
            income: {$ref: '#/components/schemas/ShowTotals'}
            missing: {type: array, items: {type: string, enum: [announcement, seller, terms, payment_method, link, stream, entrance, poster]}}
    OfferedShow:
      allOf:
        - $ref: '#/components/schemas/ShowDetails'
        - type: object
          required: [ticket_types, tickets]
          properties:
            tickets: {type: integer, description: Valid tickets you hold.}
            ticket_types:
              type: array
              items:
                type: object
                required: [ticket_type_id, title, currency, amount, seats_left, can_be_ordered, open_order_id, waitlist_position, admits_to, recording_days]
                properties:
                  ticket_type_id: {type: string, format: uuid}
                  title: {type: string}
                  currency: {type: string}
                  amount: {type: string}
                  seats_left: {type: integer, nullable: true}
                  can_be_ordered: {type: boolean}
                  open_order_id: {type: string, format: uuid, nullable: true}
                  waitlist_position: {type: integer, nullable: true}
                  admits_to: {type: string, enum: [entrance, stream, both], description: '`both`: all that the event has.'}
                  recording_days: {type: integer, nullable: true, description: 'Null: the ticket has no stream.'}
    ShowCancellation:
      type: object
      required: [is_cancelled, people_to_notify, tickets, money, is_refund_ordered, orders]
      properties:
        is_cancelled: {type: boolean}
        people_to_notify: {type: integer}
        tickets: {type: integer, description: Tickets that are still valid.}
        money: {$ref: '#/components/schemas/ShowTotals'}
        is_refund_ordered: {type: boolean}
        orders:
          type: object
          description: Paid ones only.
          required: [returned, in_progress, not_started, stuck_orders]
          properties:
            returned: {type: integer}
            in_progress: {type: integer}
            not_started: {type: integer}
            stuck_orders: {type: array, items: {type: string, format: uuid}, description: The seller has to act.}
    ChangedTicket:
      type: object
      required: [ticket_id, show_id, number, name, state, has_pending_transfer, request]
      properties:
        ticket_id: {type: string, format: uuid}
        show_id: {type: string, format: uuid}
        number: {type: integer}
        name: {type: string, description: The attendee name; may be empty.}
        state: {type: string, enum: [valid, returned]}
        has_pending_transfer: {type: boolean, description: A transfer is pending.}
        request: {type: string, enum: ['', requested, declined], description: The refund request.}
      example:
        {ticket_id: 018f3c6e-7b1a-7c3d-9e2f-0a1b2c3d4e5f, show_id: 018f3c6e-7b1a-7c3d-9e2f-0a1b2c3d4e60, number: 17,
         name: '', state: valid, has_pending_transfer: false, request: ''}
    TicketTransfer:
      type: object
      required: [secret, url]
      properties:
        secret: {type: string}
        url: {type: string}
      example: {secret: 6f1c0a9be2d34c7781f05a3d9c2b4e10, url: 'https://school.example.org/accept-ticket/6f1c0a9be2d34c7781f05a3d9c2b4e10'}
    TicketReturnTerms:
      type: object
      required: [is_possible]
      properties:
        is_possible: {type: boolean}
        blocked_reason: {type: string, description: 'Why not, in English. The other members are then omitted.'}
        needs_approval: {type: boolean, description: The refund requires seller approval; otherwise it is immediate.}
        percent: {type: integer, description: 'Percentage of the price, according to the refund schedule.'}
        currency: {type: string}
        amount: {type: string, description: The refund amount.}
      example: {is_possible: true, needs_approval: false, percent: 50, currency: RUB, amount: '250.00'}
    TicketRefundRequests:
      type: object
      required: [requests]
      properties:
        requests:
          type: array
          items:
            type: object
            required: [ticket_id, number, order_id, requested_at, currency, amount]
            properties:
              ticket_id: {type: string, format: uuid}
              number: {type: integer}
              order_id: {type: string, format: uuid}
              requested_at: {type: string, format: date-time}
              currency: {type: string}
              amount: {type: string}
      example: {requests: []}
    TicketKey:
      type: object
      required: [number]
      properties:
        number: {type: integer}
      example: {number: 2}
    ShowRevenue:
      type: object
      nullable: true
      required: [orders, revenue]
      properties:
        orders: {type: integer, description: 'Paid orders, without free and fully refunded ones.'}
        revenue:
          type: array
          description: Net of refunds, for each currency.
          items:
            type: object
            required: [currency, amount]
            properties:
              currency: {type: string}
              amount: {type: string}
    ShowSales:
      type: object
      description: Paid orders of one currency. A refund counts where its order does. Bundles count as seats, not as money.
      required: [currency, seats, paid, refunded]
      properties:
        day: {type: string, format: date, description: 'In `days`: the day of payment, in the event''s zone.'}
        tracking_tag: {type: string, description: 'In `sources`: the value of `?from=`, or empty.'}
        currency: {type: string}
        seats: {type: integer}
        paid: {type: string, description: A decimal amount.}
        refunded: {type: string}
    Entrance:
      type: object
      required: [entrance_id, show_id, title, shows_attendee_names, opens_at, closes_at, state, url]
      properties:
        entrance_id: {type: string, format: uuid}
        show_id: {type: string, format: uuid}
        title: {type: string}
        shows_attendee_names: {type: boolean, description: False if the link was shown to someone who lacks the `students` permission now.}
        opens_at: {type: string, format: date-time, description: 24 hours before the event.}
        closes_at: {type: string, format: date-time, description: 6 hours after its end.}
        state: {type: string, enum: [scheduled, open, closed, inactive], description: A closed entrance accepts late scans for a week. The link of an inactive one no longer works.}
        url: {type: string, nullable: true, description: 'Null once the entrance has closed, and for a caller who could not create this entrance.'}
    InvalidCheckIn:
      type: object
      required: [ticket_id, number, name, kind, reason, scanned_at, entrance, first_at, first_entrance]
      properties:
        ticket_id: {type: string, format: uuid}
        number: {type: integer}
        name: {type: string, description: Empty for a caller who may not read the holders' names.}
        kind: {type: string}
        reason: {type: string, enum: [duplicate, returned, replaced], description: '`replaced`: the ticket had a newer code.'}
        scanned_at: {type: string, format: date-time}
        entrance: {type: string}
        first_at: {type: string, format: date-time, nullable: true, description: 'For a duplicate, the first check-in.'}
        first_entrance: {type: string, nullable: true}
    CheckInReport:
      type: object
      required: [tickets, checked_in, by_entrance, by_time, duplicates, invalid]
      properties:
        tickets: {type: integer, description: 'Valid, or admitted.'}
        checked_in: {type: integer, description: Each ticket counts once.}
        by_entrance:
          type: array
          items:
            type: object
            required: [entrance_id, title, checked_in, rejected_scans]
            properties:
              entrance_id: {type: string, format: uuid}
              title: {type: string}
              checked_in: {type: integer, description: Tickets whose first entry was here.}
              rejected_scans: {type: integer, description: Refused scans of this event's tickets.}
        by_time:
          type: array
          description: Check-ins per 15-minute interval.
          items:
            type: object
            required: [since, checked_in]
            properties:
              since: {type: string, format: date-time}
              checked_in: {type: integer}
        duplicates: {type: array, items: {$ref: '#/components/schemas/InvalidCheckIn'}, description: Duplicate check-ins.}
        invalid: {type: array, items: {$ref: '#/components/schemas/InvalidCheckIn'}, description: Returned tickets and old codes that were admitted.}
# end module
# module fulfilment
    TaskState: {type: string, enum: [waiting, leased, done, failed, cancelled]}
    Task:
      type: object
      required: [task_id, number, package_id, course_id, title, category, address, comment, fields, file, state, failed_attempt_count, created_at, due_at, ended_at,
        result, token, leased_until]
      properties:
        task_id: {type: string, format: uuid}
        number: {type: integer, format: int64, description: The task number shown to users.}
        package_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string, description: The package title.}
        category: {type: string}
        address: {type: string, nullable: true, description: The link that the buyer submitted.}
        comment: {type: string, description: The buyer's comment.}
        fields: {type: object, additionalProperties: {type: string}, description: Values of the package's custom fields.}
        file: {type: string, nullable: true, description: The name of the attached file.}
        lesson_id: {type: integer, format: int64, nullable: true, description: The lesson that the work belongs to.}
        reply_to: {type: string, format: uuid, nullable: true, description: The earlier task whose result the buyer replies to.}
        state: {$ref: '#/components/schemas/TaskState'}
        failed_attempt_count: {type: integer, description: The number of failed attempts.}
        created_at: {type: string, format: date-time}
        due_at: {type: string, format: date-time, nullable: true, description: The deadline.}
        ended_at: {type: string, format: date-time, nullable: true}
        result: {type: string, nullable: true, description: 'The result, or why there is none.'}
        token: {type: integer, format: int64, nullable: true, description: The token of the current lease. Send it with every report.}
        leased_until: {type: string, format: date-time, nullable: true}
    OwnTask:
      type: object
      required: [task_id, number, package_id, title, state, created_at, due_at, ended_at, answer]
      properties:
        task_id: {type: string, format: uuid}
        number: {type: integer, format: int64}
        package_id: {type: string, format: uuid}
        title: {type: string, description: The package title.}
        state: {$ref: '#/components/schemas/TaskState'}
        created_at: {type: string, format: date-time}
        due_at: {type: string, format: date-time, nullable: true}
        ended_at: {type: string, format: date-time, nullable: true}
        answer: {type: string, nullable: true}
        lesson_id: {type: integer, format: int64, nullable: true, description: The lesson that the work belongs to.}
        reply_to: {type: string, format: uuid, nullable: true, description: The earlier task whose result the buyer replies to.}
    Quota:
      type: object
      required: [submissions_per_day, left, next_submission_at, until]
      properties:
        submissions_per_day: {type: integer}
        left: {type: integer, description: Units left today.}
        next_submission_at: {type: string, format: date-time, nullable: true, description: When the next unit becomes available. Null if one is available now or none remain.}
        until: {type: string, format: date-time, nullable: true, description: When the purchase expires.}
    TaskError:
      type: object
      required: [error, message]
      properties:
        error: {type: string, enum: [lease_lost, task_state, invalid_value, duplicate]}
        message: {type: string}
        field: {type: string}
      example: {error: lease_lost, message: 'This lease has expired. The task has been or will be reassigned.', field: token}
    TaskCounts:
      type: object
      required: [waiting, leased, done, failed, cancelled, late, p95_ms]
      properties:
        waiting: {type: integer}
        leased: {type: integer}
        done: {type: integer}
        failed: {type: integer}
        cancelled: {type: integer}
        late: {type: integer, description: Tasks that are overdue or were completed late.}
        p95_ms: {type: integer, format: int64, nullable: true, description: From the order to the result.}
    WorkerStatistics:
      type: object
      required: [worker_id, name, active_leases, leased, done, failed, p95_ms, last_seen_at, unresponsive_since]
      properties:
        worker_id: {type: string, format: uuid}
        name: {type: string}
        active_leases: {type: integer, description: Tasks currently leased.}
        leased: {type: integer}
        done: {type: integer}
        failed: {type: integer, description: Includes expired leases.}
        p95_ms: {type: integer, format: int64, nullable: true, description: From lease to result.}
        last_seen_at: {type: string, format: date-time}
        unresponsive_since: {type: string, format: date-time, nullable: true, description: Set when the worker let a lease expire and has been inactive for two lease periods.}
    PackageInput:
      type: object
      required: [course_id, title]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string, minLength: 1, maxLength: 100}
        description: {type: string, maxLength: 1000}
        category: {type: string, maxLength: 50, description: Workers can filter tasks by category.}
        submissions_per_day: {type: integer, minimum: 1, maximum: 1000, default: 1}
        features: {type: array, items: {type: string}, description: The feature list shown to buyers.}
        size_limits: {type: array, items: {type: string}}
        link_types:
          type: array
          items: {type: string, enum: [t.me, youtube, instagram, tiktok, github, any]}
          description: Allowed link types. If empty, no link is requested.
        accepts_file: {type: boolean, default: false}
        required_fields: {type: array, items: {type: string}, description: Custom fields that the buyer must fill in.}
        optional_fields: {type: array, items: {type: string}}
        lease_seconds: {type: integer, minimum: 5, default: 3600, description: The lease duration.}
        max_attempts: {type: integer, minimum: 1, maximum: 100, default: 3}
        retry_seconds: {type: integer, minimum: 0, default: 60, description: The delay before a retry. Doubles after each failure.}
        turnaround_seconds: {type: integer, minimum: 60, nullable: true, description: 'The turnaround time, counted from submission.'}
    WorkPackage:
      allOf:
        - {$ref: '#/components/schemas/PackageInput'}
        - type: object
          required: [package_id, description, category, submissions_per_day, features, size_limits, link_types, accepts_file, required_fields, optional_fields,
            lease_seconds, max_attempts, retry_seconds, turnaround_seconds]
          properties:
            package_id: {type: string, format: uuid}
    LegacyTask:
      type: object
      additionalProperties: false
      required: [task_id, post_data, user_data, package_data]
      properties:
        task_id: {type: string, format: uuid}
        post_data:
          type: object
          required: [url, platform]
          properties:
            url: {type: string}
            platform: {type: string, enum: [telegram, instagram, tiktok, youtube, other]}
        user_data:
          type: object
          description: Both are empty if the buyer has not linked Telegram.
          required: [telegram_id, username]
          properties:
            telegram_id: {type: string}
            username: {type: string}
        package_data:
          type: object
          required: [name, features]
          properties:
            name: {type: string}
            features: {type: object, additionalProperties: {type: string}, description: 'The fields of the package, as the buyer filled them in.'}
# end module
# module guest-list
    Guest:
      type: object
      required: [guest_id, course_id, email, has_account, until, invited_at]
      properties:
        guest_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        email: {$ref: '#/components/schemas/Email'}
        has_account: {type: boolean, description: 'Whether the invitation has taken effect: immediately for a user visible to the inviter, otherwise when the guest verifies the email address or accepts. False does not reveal whether an account exists.'}
        url: {type: string, description: 'A single-use link, returned only when creating a pending invitation. Send it yourself: people without an account are not emailed.'}
        until: {$ref: '#/components/schemas/NullableTime'}
        invited_at: {$ref: '#/components/schemas/Time'}
    GuestLink:
      type: object
      required: [link_id, course_id, name, url, usage_limit, use_count, expires_at, until, state, created_at]
      properties:
        link_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        name: {type: string}
        url: {type: string, nullable: true, description: Null for staff with read-only access to the course.}
        usage_limit: {type: integer}
        use_count: {type: integer, description: Includes guests who were removed or declined.}
        expires_at: {$ref: '#/components/schemas/NullableTime'}
        until: {$ref: '#/components/schemas/NullableTime'}
        state: {type: string, enum: [open, used_up, expired, disabled]}
        created_at: {$ref: '#/components/schemas/Time'}
        guests:
          type: array
          description: Included only when retrieving a single link. Newest first.
          items:
            type: object
            required: [guest_id, name, email, state, arrived_at]
            properties:
              guest_id: {type: string, format: uuid}
              name: {type: string}
              email: {type: string, nullable: true}
              state: {type: string, enum: [joined, declined, removed]}
              arrived_at: {$ref: '#/components/schemas/Time'}
# end module
# module publisher
    PostStatus:
      type: string
      enum: [draft, held, approved, sent, partly_sent, unsent, unconfirmed, cancelled]
      description: The state of the post or, once it is due, its overall delivery status.
    PostEntry:
      type: object
      required: [post_id, course_id, subject_title, send_at, status]
      properties:
        post_id: {type: string, format: uuid}
        course_id: {type: integer}
        subject_title: {type: string}
        send_at: {type: string, format: date-time}
        status: {$ref: '#/components/schemas/PostStatus'}
    PostFindings:
      type: array
      items: {type: object, required: [rule, found, message], properties: {rule: {type: string}, found: {type: string}, message: {type: string}}}
    Post:
      type: object
      required: [post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts, ad_label, has_poster, skips_reapproval, send_at, late_policy, state, status, hold_reason, revision, approved_at, path, placements, similar_posts, facts_digest, previews]
      properties:
        post_id: {type: string, format: uuid}
        course_id: {type: integer}
        subject_kind: {type: string, enum: [product, course, show, lesson, none], description: 'The default `none` is a plain post, without a `subject_id`.'}
        subject_id: {type: string}
        subject_title: {type: string}
        locale: {type: string}
        time_zone: {type: string}
        texts: {type: array, items: {type: string}}
        ad_label: {type: string}
        has_poster: {type: boolean}
        skips_reapproval: {type: boolean}
        send_at: {type: string, format: date-time}
        late_policy: {type: string, enum: [send, skip, ask]}
        state: {type: string, enum: [draft, approved, held, done, cancelled]}
        status: {$ref: '#/components/schemas/PostStatus'}
        hold_reason: {type: [string, 'null'], description: '`facts_changed`, `subject_gone` or `late`.'}
        revision: {type: integer}
        approved_at: {type: [string, 'null'], format: date-time}
        path: {type: string, description: The path of the post page.}
        placements:
          type: array
          items:
            type: object
            required: [placement_id, channel_id, text_variant_number, code, state, reason, sent_at, url]
            properties:
              placement_id: {type: string, format: uuid}
              channel_id: {type: string, format: uuid}
              text_variant_number: {type: integer, description: 'The text variant, 1 or 2.'}
              code: {type: string, description: The post's link there is /p/<code>.}
              state: {type: string}
              reason: {type: string}
              sent_at: {type: [string, 'null'], format: date-time}
              url: {type: [string, 'null']}
        similar_posts: {type: array, items: {$ref: '#/components/schemas/PostEntry'}, description: Posts about the same subject in the same channel within a day.}
        facts_digest: {type: [string, 'null'], description: Null if the subject is gone.}
        previews:
          type: array
          description: Each text with the current facts; empty if the subject is gone.
          items:
            type: object
            required: [html, length, errors, warnings]
            properties:
              html: {type: string}
              length: {type: integer}
              errors: {$ref: '#/components/schemas/PostFindings'}
              warnings: {$ref: '#/components/schemas/PostFindings'}
    PostOutcome:
      type: object
      required: [placement_id, channel_id, channel, state, reason, sent_at, url, has_pending_edit, decisions]
      properties:
        placement_id: {type: string, format: uuid}
        channel_id: {type: string, format: uuid}
        channel: {type: string, nullable: true, description: The title; null once the channel is disconnected.}
        state:
          type: string
          enum: [pending, requested, sent, refused, missed, unconfirmed, unpublished]
          description: '`requested`: being sent. `unconfirmed`: Telegram did not respond, and delivery could not be verified.'
        reason:
          type: string
          description: >-
            Empty, Telegram's error message, or one of `channel_gone`, `late_skipped`, `show_began`, `show_cancelled`,
            `skipped`, `deleted_manually` and `unknown_message`. With `sent` it says why the post can't be changed.
        sent_at: {type: string, format: date-time, nullable: true}
        url: {type: string, nullable: true, description: The message in Telegram.}
        has_pending_edit: {type: boolean, description: An edit or removal is in progress.}
        decisions:
          type: array
          items: {type: string, enum: [retry, mark_published, dismiss]}
          description: >-
            The available actions. `retry` sends the post again, or repeats a failed edit; for an `unconfirmed` post it
            means "it is not there". `dismiss` removes the problem from Today; where a held post is published in other channels, it
            skips the `pending` channel.
    PostRevenue:
      type: array
      description: By currency, net of refunds.
      items: {type: object, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
    PostResult:
      type: object
      required: [post_id, clicks, orders, registrations, money, links, comparison]
      properties:
        post_id: {type: string, format: uuid}
        clicks: {type: integer, description: A visitor counts once a day for each link.}
        orders: {type: integer, description: 'Paid orders of the course''s own seller, without free and fully refunded ones.'}
        registrations: {type: integer, description: Free orders that still hold.}
        money: {$ref: '#/components/schemas/PostRevenue'}
        links:
          type: array
          description: One for each channel that the post has reached, and one for each copied text.
          items:
            type: object
            required: [code, text_variant_number, platform, channel_id, clicks, orders, registrations, money]
            properties:
              code: {type: string}
              text_variant_number: {type: integer}
              platform: {type: string, enum: [telegram, max, vk, other]}
              channel_id: {type: string, format: uuid, nullable: true}
              clicks: {type: integer}
              orders: {type: integer}
              registrations: {type: integer}
              money: {$ref: '#/components/schemas/PostRevenue'}
        comparison:
          type: object
          nullable: true
          description: >-
            Over all posts with the same subject and the same two texts; null unless both texts are published. A difference may
            come from the channels' audiences, too.
          required: [winning_variant_number, texts]
          properties:
            winning_variant_number: {type: integer, nullable: true, description: 'The variant with the higher conversion rate. Null: not enough data.'}
            texts:
              type: array
              items:
                type: object
                required: [text_variant_number, clicks, orders, registrations, buyers, money, conversion_rate_low, conversion_rate_high]
                properties:
                  text_variant_number: {type: integer}
                  clicks: {type: integer}
                  orders: {type: integer}
                  registrations: {type: integer}
                  buyers: {type: integer}
                  money: {$ref: '#/components/schemas/PostRevenue'}
                  conversion_rate_low: {type: number, description: 'With `conversion_rate_high`, the 95% confidence interval of buyers per click.'}
                  conversion_rate_high: {type: number}
        hours:
          type: array
          description: Only for one post. The hours of the last 90 days that have clicks.
          items: {type: object, required: [hour, clicks], properties: {hour: {type: string, format: date-time}, clicks: {type: integer}}}
    Draft:
      type: object
      required: [draft_id, kind, prompt, state, text, failure, calls, tokens, requested_at]
      properties:
        draft_id: {type: string, format: uuid}
        kind: {type: string, enum: [text, picture]}
        prompt: {type: string}
        state: {type: string, enum: [pending, running, ready, failed]}
        text: {type: string, nullable: true, description: 'The validated text, with placeholders.'}
        failure: {type: string, nullable: true, description: 'One of `rules`, `refusal`, `unavailable`, `key`, `quota`, `budget` and `gone`.'}
        calls: {type: integer}
        tokens: {type: integer, description: 'Tokens used, plus those reserved for a pending call.'}
        requested_at: {type: string, format: date-time}
# end module
# module rewards
    Gift:
      nullable: true
      type: object
      required: [gift_id, emoji, stars, remaining, total]
      properties:
        gift_id: {type: string}
        emoji: {type: string}
        stars: {type: integer}
        remaining: {type: integer, nullable: true, description: 'Null: unlimited.'}
        total: {type: integer, nullable: true}
    GiftCatalogChange:
      type: object
      required: [change_id, seen_at, is_listed, is_new, gift_id, emoji, stars]
      properties:
        change_id: {type: integer}
        seen_at: {type: string, format: date-time}
        is_listed: {type: boolean, description: 'False: the gift has left the catalog.'}
        is_new: {type: boolean, description: The bot had never seen this ID.}
        gift_id: {type: string}
        emoji: {type: string}
        stars: {type: integer}
        remaining: {type: integer, nullable: true, description: 'Null: unlimited.'}
        total: {type: integer, nullable: true}
    GiftReason:
      nullable: true
      type: object
      required: [code, needed, allowed, message]
      properties:
        code:
          type: string
          enum: [refused_by_telegram, rule_stopped, before_rule, tried_recently, catalog_unknown, gone,
            no_gift_fits, price_changed, limited_for_channel, sold_out, earlier_unsettled, over_person_limit,
            over_total_limit, over_day_limit, over_limit, balance_unknown, not_enough_stars, kept_for_refunds,
            no_chat_with_bot, bot_limit_reached, receiver_declines, not_in_their_country, not_in_channel, text_refused,
            unknown, not_sent, not_your_stars]
        needed: {type: integer, nullable: true, description: 'The values that were compared: Stars, or gifts for `over_person_limit`.'}
        allowed: {type: integer, nullable: true}
        message: {type: string, description: 'As on the page, in English.'}
    GiftRuleInput:
      type: object
      required: [occasion]
      additionalProperties: false
      properties:
        bot: {type: string, description: 'Default: the first of `GET /v1/gifts`.'}
        occasion: {type: string, enum: [certificate, new_gift]}
        course_id: {type: integer, format: int64, nullable: true}
        gift_id: {type: string, nullable: true, description: 'One gift: `min_price_stars` and `max_price_stars` are then both its price. Null: the rarest, then the most expensive within the ranges.'}
        min_price_stars: {type: integer, minimum: 1, nullable: true}
        max_price_stars: {type: integer, minimum: 1, nullable: true}
        min_supply: {type: integer, minimum: 1, nullable: true, description: Total supply of a limited-edition gift.}
        max_supply: {type: integer, minimum: 1, nullable: true}
        max_stars_per_day: {type: integer, minimum: 1, nullable: true, description: Within any 24 hours.}
        max_gifts_per_person: {type: integer, minimum: 1, nullable: true}
        max_total_stars: {type: integer, minimum: 1, nullable: true}
        channel: {type: string, nullable: true, description: '`@name` or `-100…`. Null: the student. `new_gift` needs a channel.'}
        text: {type: string, maxLength: 128}
    GiftRule:
      type: object
      required: [rule_id, bot, occasion, text, requires_approval, since, version, stop_reason]
      properties:
        rule_id: {type: string, format: uuid}
        bot: {type: string}
        occasion: {type: string, enum: [certificate, new_gift]}
        course_id: {type: integer, format: int64, nullable: true}
        gift_id: {type: string, nullable: true, description: 'One gift: `min_price_stars` and `max_price_stars` are then both its price. Null: the rarest, then the most expensive within the ranges.'}
        min_price_stars: {type: integer, minimum: 1, nullable: true}
        max_price_stars: {type: integer, minimum: 1, nullable: true}
        min_supply: {type: integer, minimum: 1, nullable: true, description: Total supply of a limited-edition gift.}
        max_supply: {type: integer, minimum: 1, nullable: true}
        max_stars_per_day: {type: integer, minimum: 1, nullable: true, description: Within any 24 hours.}
        max_gifts_per_person: {type: integer, minimum: 1, nullable: true}
        max_total_stars: {type: integer, minimum: 1, nullable: true}
        channel: {type: string, nullable: true, description: '`@name` or `-100…`. Null: the student. `new_gift` needs a channel.'}
        text: {type: string, maxLength: 128}
        requires_approval: {type: boolean}
        since: {type: string, format: date-time, description: Earlier occasions get nothing.}
        version: {type: integer}
        stop_reason: {$ref: '#/components/schemas/GiftReason'}
        author_id: {type: string, format: uuid, nullable: true, description: Gets the rule's notifications.}
    GiftBot:
      type: object
      required: [bot, username, courses, balance, refund_reserve_stars, spent_in_24_hours, max_stars_per_day, notifies_of_new_gifts, catalogue, rules]
      properties:
        bot: {type: string}
        username: {type: string}
        courses: {type: array, items: {type: integer, format: int64}}
        balance: {type: integer, nullable: true, description: 'Null: not known, and nothing is bought.'}
        refund_reserve_stars: {type: integer, description: What buyers paid in the last 30 days. Automatic rules leave it for refunds.}
        spent_in_24_hours: {type: integer, description: Unknown outcomes count.}
        max_stars_per_day: {type: integer, description: The operator's limit.}
        notifies_of_new_gifts: {type: boolean}
        catalogue: {type: array, items: {$ref: '#/components/schemas/Gift'}}
        rules: {type: array, items: {$ref: '#/components/schemas/GiftRule'}}
    GiftDecision:
      type: object
      required: [rule_id, occasion, occasion_id, user_id, name, gift, skip_reason]
      properties:
        rule_id: {type: string, format: uuid, nullable: true, description: 'Null: sent manually.'}
        occasion: {type: string, enum: [certificate, new_gift]}
        occasion_id: {type: string}
        user_id: {type: string, format: uuid, nullable: true}
        name: {type: string, description: 'The student''s name, or the new gift''s emoji.'}
        gift: {$ref: '#/components/schemas/Gift'}
        skip_reason: {$ref: '#/components/schemas/GiftReason'}
    GiftPurchase:
      type: object
      required: [purchase_id, rule_id, user_id, name, channel, gift_id, emoji, stars, state, reason, detail, requested_at]
      properties:
        purchase_id: {type: string, format: uuid}
        rule_id: {type: string, format: uuid, nullable: true}
        user_id: {type: string, format: uuid, nullable: true}
        name: {type: string}
        channel: {type: string, nullable: true}
        gift_id: {type: string}
        emoji: {type: string}
        stars: {type: integer}
        state: {type: string, enum: [requested, unknown, sent, refused, not_completed, skipped]}
        reason: {$ref: '#/components/schemas/GiftReason'}
        detail: {type: string, description: The error message from Telegram.}
        requested_at: {type: string, format: date-time}
    OwnExam:
      type: object
      required: [exam_id, course_id, title, question_count, minutes, pass_percent, attempts_left, retake_available_at, blocked_reason, attempts,
        lessons_to_review]
      properties:
        exam_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string}
        question_count: {type: integer, description: In one attempt.}
        minutes: {type: integer}
        pass_percent: {type: integer}
        attempts_left: {type: integer, description: Includes granted and purchased attempts.}
        retake_available_at: {type: string, format: date-time, nullable: true}
        blocked_reason:
          type: string
          description: Why no attempt can begin now.
          enum: [none, attempt_open, passed, no_questions, not_offered, courses_unfinished, no_attempts_left, cooldown]
        attempts: {type: array, description: Newest first., items: {$ref: '#/components/schemas/OwnAttempt'}}
        lessons_to_review:
          type: array
          description: In the order of the course. Empty unless the newest attempt failed.
          items:
            type: object
            required: [lesson_id, title]
            properties:
              lesson_id: {type: integer, format: int64}
              title: {type: string}
    OwnAttempt:
      type: object
      required: [attempt_id, exam_id, is_preview, started_at, ends_at, submitted_at, is_open, remaining_ms, extra_time_seconds,
        question_count, pass_percent, correct_count, is_passed]
      properties:
        attempt_id: {type: string, format: uuid}
        exam_id: {type: string, format: uuid}
        is_preview: {type: boolean, description: A staff preview. The result does not count.}
        started_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time, description: Extended after an outage.}
        submitted_at: {type: string, format: date-time, nullable: true}
        is_open: {type: boolean, description: Answers are accepted.}
        remaining_ms: {type: integer, format: int64, description: "Until `ends_at`, by the server's clock."}
        extra_time_seconds: {type: integer, description: For outages. `ends_at` includes them.}
        question_count: {type: integer}
        pass_percent: {type: integer}
        correct_count: {type: integer, nullable: true}
        is_passed: {type: boolean, nullable: true}
    OwnAttemptWithQuestions:
      allOf:
        - {$ref: '#/components/schemas/OwnAttempt'}
        - type: object
          required: [questions]
          properties:
            questions: {type: array, description: Empty once the attempt is over., items: {$ref: '#/components/schemas/OwnQuestion'}}
    OwnQuestion:
      type: object
      required: [ordinal, kind, question, options, selected_options, text, version]
      properties:
        ordinal: {type: integer}
        kind: {type: string, enum: [single_choice, multiple_choice, text, number]}
        question: {type: string}
        options: {type: array, items: {type: string}}
        selected_options: {type: array, items: {type: integer}, description: My answer to a question with options.}
        text: {type: string, description: My answer to another question.}
        version: {type: integer, format: int64, description: '0: no answer yet.'}
        is_case_sensitive: {type: boolean}
        clarification: {type: string, description: 'What to ask the student if a number has no reading, or two. Otherwise empty.'}
    CertificateTemplate:
      type: object
      required: [template_id, courses, exam_id, language, title, text, signer, signer_role, has_signature, is_sold, is_enabled, since, notifies_past_graduates]
      properties:
        template_id: {type: string, format: uuid}
        courses: {type: array, items: {type: integer, format: int64}, description: All of them must be finished.}
        exam_id: {type: string, format: uuid, nullable: true}
        language: {type: string, enum: [ru, uk, en]}
        title: {type: string}
        text: {type: string}
        signer: {type: string}
        signer_role: {type: string}
        has_signature: {type: boolean}
        is_sold: {type: boolean}
        is_enabled: {type: boolean}
        since: {type: string, format: date-time, nullable: true, description: 'When it was last enabled, or its requirements changed.'}
        notifies_past_graduates: {type: boolean, description: Students who finished before `since` are notified.}
        forecast:
          type: object
          description: Not in lists. Each person who has finished is in one count, by the first thing that is missing.
          required: [eligible_now, without_account, without_exam, without_purchase, without_name, already_issued, unfinishable]
          properties:
            eligible_now: {type: integer, description: Get the certificate as soon as the template is on.}
            without_account: {type: integer}
            without_exam: {type: integer}
            without_purchase: {type: integer}
            without_name: {type: integer}
            already_issued: {type: integer, description: Have the certificate.}
            unfinishable: {type: array, items: {type: integer, format: int64}, description: Courses without any graded step.}
    HeldCertificate:
      type: object
      required: [certificate_id, template_id, courses, title, user_id, name, email, code, url, state, missing, version, is_shared, earned_at,
        issued_at, revoked_at, revocation_reason]
      properties:
        certificate_id: {type: string, format: uuid}
        template_id: {type: string, format: uuid}
        courses: {type: array, items: {type: integer, format: int64}}
        title: {type: string}
        user_id: {type: string, format: uuid}
        name: {type: string, description: 'The name on the certificate; before it is issued, the entered name or the account name.'}
        email: {type: string}
        code: {type: string}
        url: {type: string, nullable: true, description: Its page. Null until it is issued.}
        state: {type: string, enum: [earned, issued, revoked]}
        missing: {type: array, items: {type: string, enum: [exam, purchase, name]}, description: The remaining requirements of an earned certificate.}
        version: {type: integer}
        is_shared: {type: boolean, description: The holder has made the page public.}
        earned_at: {type: string, format: date-time}
        completed_at: {type: string, format: date-time, description: 'The date on the document; before there is one, `earned_at`.'}
        time_zone: {type: string, description: The zone of the holder in which that day is counted.}
        issued_at: {type: string, format: date-time, nullable: true}
        revoked_at: {type: string, format: date-time, nullable: true}
        revocation_reason: {type: string, nullable: true}
    OwnCertificate:
      type: object
      required: [code, template_id, state, version, is_shared, can_correct_name, revoked_at, revocation_reason, issued]
      properties:
        code: {type: string}
        template_id: {type: string, format: uuid}
        state: {type: string, enum: [earned, issued, revoked]}
        version: {type: integer}
        is_shared: {type: boolean}
        can_correct_name: {type: boolean}
        revoked_at: {type: string, format: date-time, nullable: true}
        revocation_reason: {type: string, nullable: true}
        issued:
          type: object
          nullable: true
          description: The newest version; null while the certificate is only earned. The URLs are public once `is_shared` is true.
          required: [name, title, date, url, pdf_url, linkedin_url, jws]
          properties:
            name: {type: string}
            title: {type: string}
            date: {type: string, format: date-time}
            url: {type: string, format: uri}
            pdf_url: {type: string, format: uri}
            linkedin_url: {type: string, format: uri}
            jws: {type: string, description: The signed credential of Open Badges 3.0.}
    CertificateRequirements:
      type: object
      required: [template_id, title, code, exam_id, missing, courses]
      properties:
        template_id: {type: string, format: uuid}
        title: {type: string}
        code: {type: string, nullable: true, description: Null until all lessons are passed.}
        exam_id: {type: string, format: uuid, nullable: true}
        missing: {type: array, items: {type: string, enum: [lessons, exam, purchase, name]}}
        courses:
          type: array
          items:
            type: object
            required: [course_id, title, passed, passable]
            properties:
              course_id: {type: integer, format: int64}
              title: {type: string}
              passed: {type: integer}
              passable: {type: integer}
    CertificateKey:
      type: object
      required: [number, url, pem, created_at, compromised_at]
      properties:
        number: {type: integer}
        url: {type: string, description: 'Where anyone gets the key as a JWK: the `kid` of what the key signs.'}
        pem: {type: string, description: The same key for openssl.}
        created_at: {type: string, format: date-time}
        compromised_at: {type: string, format: date-time, nullable: true}
    Exam:
      type: object
      required: [exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes, question_count]
      properties:
        exam_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string, minLength: 1, maxLength: 150}
        questions_per_attempt: {type: integer, minimum: 1, maximum: 100, description: Questions in an attempt; all of them if the exam has fewer.}
        minutes: {type: integer, minimum: 1, maximum: 600}
        pass_percent: {type: integer, minimum: 1, maximum: 100}
        attempt_count: {type: integer, minimum: 1, maximum: 100, description: Free attempts per student.}
        retake_wait_minutes: {type: integer, minimum: 0, maximum: 43200, description: Between two attempts of one person.}
        question_count: {type: integer}
        questions: {type: array, description: Only where one exam is read., items: {$ref: '#/components/schemas/ExamQuestion'}}
    ExamOption:
      type: object
      required: [text]
      additionalProperties: false
      properties:
        text: {type: string, description: 'An option; of `text` and `number` questions an accepted answer, which is always correct.'}
        is_correct: {type: boolean}
        tolerance: {type: string, description: 'Of `number` questions: how far an answer may be off.'}
    ExamOptionOrder:
      type: string
      enum: [shuffled, fixed, latin, cyrillic, digits]
      description: The last three keep the order and label the options. By default, options are shuffled unless one refers to others.
    ExamLesson:
      type: integer
      format: int64
      nullable: true
      description: The lesson of the exam's course that a question is about. Students who fail are told which lessons to review.
    ExamQuestionInput:
      type: object
      required: [kind, text, options]
      additionalProperties: false
      properties:
        kind: {type: string, enum: [single_choice, multiple_choice, text, number]}
        text: {type: string, maxLength: 4000, description: Plain text with line breaks.}
        options: {type: array, items: {$ref: '#/components/schemas/ExamOption'}}
        option_order: {$ref: '#/components/schemas/ExamOptionOrder'}
        is_case_sensitive: {type: boolean, description: Of `text` questions.}
        lesson_id: {$ref: '#/components/schemas/ExamLesson'}
    ExamQuestion:
      type: object
      required: [question_id, kind, text, options, step_id]
      properties:
        question_id: {type: string, format: uuid}
        kind: {type: string, enum: [single_choice, multiple_choice, text, number]}
        text: {type: string}
        options: {type: array, items: {$ref: '#/components/schemas/ExamOption'}}
        option_order: {$ref: '#/components/schemas/ExamOptionOrder'}
        is_case_sensitive: {type: boolean, description: Of `text` questions.}
        step_id: {type: integer, nullable: true, format: int64, description: The step on Stepik that it was taken from.}
        lesson_id: {$ref: '#/components/schemas/ExamLesson'}
    ExamDraft:
      type: object
      required: [state, reason, question_id, kind, text, options, step_id]
      properties:
        state: {type: string, enum: [valid, duplicate, invalid]}
        reason: {type: string, nullable: true, description: 'Why it is invalid, in the language of the caller.'}
        question_id: {type: string, nullable: true, format: uuid, description: Set if this call has added it.}
        kind: {type: string, enum: [single_choice, multiple_choice, text, number]}
        text: {type: string}
        options: {type: array, items: {$ref: '#/components/schemas/ExamOption'}}
        option_order: {$ref: '#/components/schemas/ExamOptionOrder'}
        is_case_sensitive: {type: boolean, description: Of `text` questions.}
        step_id: {type: integer, nullable: true, format: int64, description: The step on Stepik that it was taken from.}
        line: {type: integer, description: 'Of a text: where the question begins, from 1.'}
        lesson_id: {$ref: '#/components/schemas/ExamLesson'}
    ExamQuestionResults:
      type: object
      required: [question_id, text, asked_count, correct_count, verdict, answer_counts]
      properties:
        question_id: {type: string, format: uuid}
        text: {type: string}
        asked_count: {type: integer}
        correct_count: {type: integer}
        verdict: {type: string, enum: [wrong_answer_wins, top_scorers_fail, too_hard, too_easy, ok, too_few_answers]}
        answer_counts: {type: object, additionalProperties: {type: integer}, description: 'How many chose each option, or typed each frequent wrong answer.'}
    ExamParticipant:
      type: object
      required: [user_id, name, email, attempts, best_percent, is_passed, has_open_attempt, attempts_left, last_started_at]
      properties:
        user_id: {type: string, format: uuid}
        name: {type: string}
        email: {type: string, nullable: true}
        attempts: {type: integer}
        best_percent: {type: integer, nullable: true}
        is_passed: {type: boolean}
        has_open_attempt: {type: boolean}
        attempts_left: {type: integer}
        last_started_at: {type: string, format: date-time}
    OwnLeaderboard:
      type: object
      required: [course_id, title, points, month_points, is_hidden, rank, nearby_ranks, medals]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string}
        points: {type: integer, description: '10 for a lesson, 50 for a module, 100 for the course, 50 for an exam.'}
        month_points: {type: integer, description: Months begin at midnight UTC.}
        is_hidden: {type: boolean}
        rank: {type: integer, nullable: true, description: 'Null: hidden, or without points this month.'}
        nearby_ranks:
          type: array
          description: The student, five before and five behind, without names.
          items:
            type: object
            required: [rank, points, is_me]
            properties:
              rank: {type: integer}
              points: {type: integer, description: Of this month.}
              is_me: {type: boolean}
        medals: {type: array, items: {type: string}, description: The titles of the finished modules.}
    LeaderboardSettings:
      type: object
      required: [course_id, title, is_enabled, ranked_student_count]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string}
        is_enabled: {type: boolean}
        ranked_student_count: {type: integer, description: Students ranked this month.}
# end module
# module stage
    Stream:
      type: object
      required: [show_id, state, started_at, ended_at, is_origin_down, encoder_statistics]
      properties:
        show_id: {type: string, format: uuid}
        state:
          type: string
          enum: [waiting, rehearsal, live, interrupted, ended]
          description: A `rehearsal` is the private preview, which only staff see. A stream is `interrupted` while its encoder is disconnected.
        started_at: {type: string, nullable: true, format: date-time}
        ended_at: {type: string, nullable: true, format: date-time}
        is_origin_down: {type: boolean, description: The stream server is not responding.}
        encoder_statistics:
          type: object
          nullable: true
          description: Encoder statistics; null without an encoder.
          required: [width, height, frame_rate, video_codec, audio_codec, kbit_per_second, keyframe_seconds, peak_db, findings]
          properties:
            width: {type: integer}
            height: {type: integer}
            frame_rate: {type: integer, nullable: true}
            video_codec: {type: string, description: 'Empty: none, or an unknown one.'}
            audio_codec: {type: string}
            kbit_per_second: {type: integer}
            keyframe_seconds: {type: number, nullable: true, description: 1 for any interval up to a second; null until it is known.}
            peak_db: {type: integer, nullable: true, description: The loudest sample of the last three segments; 0 is the maximum.}
            findings:
              type: array
              description: Recommended changes to the encoder settings.
              items: {type: string, enum: [video_codec, video_profile, slow_encoder, rare_keyframes, large_picture, high_bit_rate, no_sound, audio_codec, audio_format, silence, too_loud]}
    ChatRules:
      type: object
      required: [slow_mode_seconds, is_questions_only, is_open]
      properties:
        slow_mode_seconds: {type: integer}
        is_questions_only: {type: boolean}
        is_open: {type: boolean}
    ChatReactions:
      type: object
      required: [heart, clap, fire, laugh]
      properties:
        heart: {type: integer}
        clap: {type: integer}
        fire: {type: integer}
        laugh: {type: integer}
    ChatMessage:
      type: object
      required: [number, speaker, name, is_staff, text, sent_at, tip]
      properties:
        number: {type: integer}
        speaker: {type: integer, description: The number of the sender's first message in this chat.}
        name: {type: string, nullable: true}
        is_staff: {type: boolean}
        text: {type: string, description: Plain text.}
        html: {type: string, nullable: true, description: The escaped text with links. Only staff messages have it.}
        sent_at: {type: string, format: date-time}
        tip: {type: object, nullable: true, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
        is_hidden: {type: boolean, description: Only in the list for staff.}
    ChatBan:
      type: object
      required: [ban_id, name, speaker, banned_at]
      properties:
        ban_id: {type: string, format: uuid}
        name: {type: string, nullable: true}
        speaker: {type: integer}
        banned_at: {type: string, format: date-time}
    StreamOffer:
      type: object
      nullable: true
      description: Null while no product is shown, or the product is off sale.
      required: [title, path, prices, seats_left, discount]
      properties:
        title: {type: string}
        path: {type: string, description: "The product's page, with `from=live-<number>`."}
        prices: {type: object, additionalProperties: {type: string}, description: A decimal for each currency that can be paid.}
        seats_left: {type: integer, nullable: true, description: Null for an unlimited product.}
        terms_version: {type: string, description: 'Of a product with a price in Stars. Send it with `POST /v1/me/purchases`.'}
        renewal_terms: {type: object, additionalProperties: {type: string, enum: [month, year]}, description: The period for each currency in which the product is a subscription.}
        discount:
          type: object
          nullable: true
          description: Null unless the offer has a promo code that is valid now. Append `&code=` with the code to `path`.
          required: [code, prices, until]
          properties:
            code: {type: string}
            prices: {type: object, additionalProperties: {type: string}, description: The discounted prices in the currencies that the code applies to.}
            until: {type: string, nullable: true, format: date-time}
    StreamSales:
      type: object
      required: [offer, products, accepts_tips, orders]
      properties:
        offer: {$ref: '#/components/schemas/StreamOffer'}
        products:
          type: array
          items:
            type: object
            required: [product_id, title, is_whole_course, is_shown, is_on_sale]
            properties:
              product_id: {type: string, format: uuid}
              title: {type: string}
              is_whole_course: {type: boolean}
              is_shown: {type: boolean}
              is_on_sale: {type: boolean}
        accepts_tips: {type: boolean}
        orders:
          type: array
          description: Paid orders of the course's seller, newest first.
          items:
            type: object
            required: [order_id, title, paid_at, currency, amount, refunded, is_tip]
            properties:
              order_id: {type: string, format: uuid}
              title: {type: string}
              paid_at: {type: string, format: date-time}
              currency: {type: string}
              amount: {type: string, description: A decimal.}
              refunded: {type: string, description: A decimal.}
              is_tip: {type: boolean}
    StreamRating:
      type: object
      required: [stars, comment]
      properties:
        stars: {type: integer}
        comment: {type: string}
    StreamRevenue:
      type: object
      description: Paid orders less refunds, with a sum for each currency.
      required: [orders, sales, tip]
      properties:
        orders: {type: integer, description: Excludes tips.}
        sales: {$ref: '#/components/schemas/StreamTotals'}
        tip: {$ref: '#/components/schemas/StreamTotals'}
    StreamTotals:
      type: array
      items:
        type: object
        required: [currency, amount]
        properties:
          currency: {type: string}
          amount: {type: string}
# end module
    Channel:
      type: object
      required: [channel_id, bot, kind, title, username, course_id, bot_status, missing_permissions, is_sellable, is_included_with_course, show_ids, buyers]
      properties:
        channel_id: {type: string, format: uuid, description: Also the `item_id` in a product.}
        bot: {type: string, description: The bot's name in the settings.}
        kind: {type: string, enum: [channel, group]}
        title: {type: string}
        username: {type: string, nullable: true, description: Null for a private chat.}
        course_id: {type: integer, format: int64, nullable: true, description: Null until it is chosen.}
        bot_status:
          type: string
          enum: [administrator, removed, held]
          description: '`held`: the bot is inactive because it was re-added by someone without the sales permission.'
        missing_permissions: {type: array, items: {type: string, enum: [post, invite, restrict]}}
        is_sellable: {type: boolean, description: The channel can be sold now. Products of this channel alone pause while it is false.}
        is_included_with_course: {type: boolean, description: Students in the course have access.}
        show_ids: {type: array, items: {type: string, format: uuid}, description: Attendees of these events have access.}
        buyers: {type: integer, description: Buyers and ticket holders whose access has not expired.}
    OwnChannelStatus: {type: string, enum: [member, requested, banned, not_member]}
    ChannelMemberStatus: {type: string, enum: [member, administrator, requested, banned]}
    MessageText:
      type: string
      minLength: 1
      maxLength: 3000
      description: >-
        Markdown. `{{name}}`, `{{lesson}}` and `{{course}}` are filled in for each recipient. If omitted for stuck, away and
        finishing, the default template is sent in each recipient's language.
    IsOffer: {type: boolean, default: false, description: A marketing message. It is emailed only to people who opted in.}
    MessageTrigger: {type: string, enum: [stuck, away, finishing], description: 'Stuck for a week, inactive for two weeks, or one lesson left.'}
    RecipientOutcome: {type: string, enum: [waiting, by_telegram, by_email, unreachable, limited, failed, stopped]}
    Reach:
      type: object
      required: [by_telegram, by_email, unreachable, limited]
      properties:
        by_telegram: {type: integer}
        by_email: {type: integer}
        unreachable: {type: integer, description: 'Unsubscribed, or reached by neither Telegram nor email, as with an address that awaits verification or has bounced.'}
        limited: {type: integer, description: Over the limit of 50 messages a day to people who have never signed in or paid.}
        failed: {type: integer, description: Delivery failed or is unconfirmed.}
    BroadcastInput:
      type: object
      additionalProperties: false
      properties:
        course_id: {type: integer, format: int64, minimum: 1, description: Defaults to all courses in which the caller may write.}
        audience:
          type: string
          pattern: '^-?[a-z_0-9]+(:[0-9a-f-]+)?(,-?[a-z_0-9]+(:[0-9a-f-]+)?){0,4}$'
          description: >-
            Up to five filters, all of which must match; `-` means "not". For example `students`, `contacts`, `stuck`,
            `quiet:7` (days), `passed:501` (a lesson) or `attended:<event>,-event_buyers:<event>`. The URL of the list at
            `/admin/students` shows the others. `everybody`, `quiet_7`, `passed_501` and `unpassed_501` work, too.
        send_at:
          type: string
          format: date-time
          description: Schedules the broadcast, up to 90 days ahead. Its recipients are chosen then. Stopping cancels it.
        user_id: {type: string, format: uuid, description: 'One student, instead of `audience`.'}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/MessageText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    Broadcast:
      type: object
      required: [broadcast_id, course_ids, audience, subject, text, is_offer, is_automatic, state, recipient_count, outcomes, created_at]
      properties:
        broadcast_id: {type: string, format: uuid}
        course_ids: {type: array, items: {type: integer, format: int64}}
        audience: {type: string, description: 'As it was sent, or `one`.'}
        subject: {type: string}
        text: {type: string}
        is_offer: {type: boolean}
        is_automatic: {type: boolean}
        state: {type: string, enum: [scheduled, accepted, sending, stopping, done, stopped]}
        send_at: {type: string, format: date-time, nullable: true}
        has_lost_permissions: {type: boolean, description: It was stopped because its author may no longer message this audience.}
        recipient_count: {type: integer}
        outcomes: {$ref: '#/components/schemas/Reach'}
        created_at: {type: string, format: date-time}
    AutomatedMessageInput:
      type: object
      required: [occasion, is_enabled]
      additionalProperties: false
      properties:
        occasion: {$ref: '#/components/schemas/MessageTrigger'}
        is_enabled: {type: boolean}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/MessageText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    AutomatedMessage:
      type: object
      required: [occasion, is_enabled, subject, text, is_offer, reach]
      properties:
        occasion: {$ref: '#/components/schemas/MessageTrigger'}
        is_enabled: {type: boolean}
        subject: {type: string, nullable: true, description: 'Null: use the default template.'}
        text: {type: string, nullable: true, description: 'Null: use the default template.'}
        is_offer: {type: boolean}
        reach: {$ref: '#/components/schemas/Reach'}
# module webhook-sender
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
        failing_since: {$ref: '#/components/schemas/NullableTime'}
        old_secret_expires_at: {$ref: '#/components/schemas/NullableTime'}
        created_at: {$ref: '#/components/schemas/Time'}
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
# end module
