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
          description: With any value, also checks that videos, notifications and backups work. This is for uptime monitors.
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
          description: Only with `deep`. Something has stopped working, or soon will.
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
                    description: >-
                      `database`, `broker`, `stepik`, `boomstream`, `mail`, `backup`, `disk`, `keep-queues`, the name of
                      a daemon, or `course` for a course's problem of which no administrator can get a message.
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
                      required: [name, email, made_by, is_self_registered, has_stepik, purchases]
                      properties:
                        name: {type: string}
                        email: {type: string, description: 'Empty: the account has none.'}
                        made_by: {type: string, description: "The staff member's name and email address. Empty for the operator, or if there is none."}
                        is_self_registered: {type: boolean, description: The owner signed up on their own.}
                        has_stepik: {type: boolean, description: The account has a verified Stepik ID.}
                        purchases: {type: array, items: {type: string}, description: The titles of the courses in which the owner has paid.}
              example:
                question: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                accounts: [{name: Anna Bell, email: anna@example.org, made_by: 'Clara Ross, clara@example.net', is_self_registered: false, has_stepik: true, purchases: []}]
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
                  has_return_link: {type: boolean, description: 'The user has signed in at an earlier URL, and has not used its return link yet.'}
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
                Name,Email,Stepik ID,Course,Lessons passed,Lessons with tasks,"Passed, %",Next lesson,Lessons unlocked,Joined,Last seen on Stepik,Left the course,Individual access end date,Course closed for the student
                Anna,anna@example.org,900,Python,2,3,66,Loops,2,2026-01-02,2026-01-09,,,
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
        At that time, the student's videos in this course are locked here and in Boomstream. The time replaces the course's
        expiry, so a later one extends access. Purchases and gifts keep their own expiry and are listed in `stays_open`.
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
                  description: >-
                    An existing Boomstream subscription for the videos that name none. Without one, Coursegate creates it
                    when such a video is attached.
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
                    by as many calendar days. Each keeps its time of day in the time zone in which it was set. A day
                    in the past is refused.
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
                      students_outlasting:
                        type: array
                        description: In a dry run of an earlier expiry, the students whose own expiry is later. They keep access until then.
                        items:
                          type: object
                          required: [user_id, access_until]
                          properties:
                            user_id: {type: string, format: uuid}
                            access_until: {type: string, format: date-time}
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
      summary: Get what student codes unlock in Boomstream
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                type: object
                required: [subscriptions_of_unknown_kind, videos_without_subscription_count, exposed_video_count, is_pending]
                properties:
                  subscriptions_of_unknown_kind:
                    type: array
                    items: {type: string}
                    description: Subscriptions whose type Boomstream has not reported. Their videos do not unlock.
                  videos_without_subscription_count: {type: integer, description: Videos without a subscription.}
                  exposed_video_count: {type: integer, description: The largest number of videos across lessons that a new student's code unlocks.}
                  is_pending:
                    type: boolean
                    description: >-
                      Coursegate is creating the default subscription. If it turns false while videos have none, that has
                      failed: name an existing one.
              example: {subscriptions_of_unknown_kind: [], videos_without_subscription_count: 0, exposed_video_count: 0, is_pending: false}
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
        environment sets one. Each student keeps the old code until the new ones are confirmed, so leave the videos in
        the old subscription meanwhile.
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
                    An existing subscription of type single without a device ban, which students do not use. If omitted,
                    the course keeps the one that it has, or Coursegate creates one.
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
        A code that Boomstream does not know is refused with 404. A new video is added to its subscription only if
        Coursegate has created that. If it has none, Coursegate creates the course's default. The video then needs an access
        code wherever it is embedded.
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
      description: Resets all their lessons in the course, which locks them until the student enrolls again. It cannot be undone.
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
            example: {reason: left the course}
      responses:
        '202':
          description: Accepted; it takes seconds.
          content:
            application/json:
              schema:
                type: object
                required: [lessons]
                properties:
                  lessons: {type: integer, minimum: 0, description: The total for all affected users.}
              example: {lessons: 12}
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
        dates all modules, from the first. If modules already have dates and `every_days` is omitted, it moves all dates
        together instead, so that the first dated module gets the given one. Emits `access_rule_changed`.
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
                            problem, stuck, stuck_student, stuck_on_tasks, away, no_account, former, ends.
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
                            course: writes_paused, emails, email_budget, payments, backup, backup_proof, backup_archive. In a course: stepik_unavailable: Stepik is not
                            responding; sweeps_late: the daemon that reads Stepik is behind;
                            revocations_failing: a deletion or an update has been failing for two minutes;
                            plan_limit: the author's Boomstream plan allows no more buyers;
                            videos_waiting: students lack earned videos, and no other problem explains that;
                            stepik: keys or permissions block the
                            sync; boomstream: it refuses the key; subscription_gone: a subscription of the course is
                            unknown there; refused: grants that need manual action, see `/v1/failures`; devices: a
                            student has reached the device limit, see `/v1/device-resets`; external_buyers: see
                            `/v1/courses/{course_id}/external-buyers`; buyers_missing: Boomstream has lost more buyers
                            than one reconciliation can restore; subscription_type:
                            see `/v1/courses/{course_id}/subscription`; free_lessons: see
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
