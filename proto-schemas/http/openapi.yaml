openapi: 3.0.3
info:
  title: Coursegate
  version: 0.1.0
  description: |
    The JSON API of web-gateway: what students, authors and staff see and do on the site, for their programs. Only the site's
    own pages delete one's account, make keys, link accounts elsewhere, set a password and play a video: a key in wrong hands
    must not become more than it is.

    * **Token.** Every path under `/v1` is open to `Authorization: Bearer <ADMIN_API_TOKEN>`, but `/v1/me…`, which
      belongs to one person. A tool that acts for a person names that person in `X-Actor` (for `/v1/imports…` it has to, by user id);
      the audit log keeps both, and the person is the `actor` of what follows.
    * **Keys.** People make keys for their own programs on the site (`/profile/api-keys`): `Authorization: Bearer cgk_…`. A
      key needs the scope that an operation names in `x-scope` (`none`: no key will do), and reaches as far as its
      owner's roles: authors see and change their courses and the people in them, support sees everything, ops repairs,
      an admin does all, and a member of a course's team what the author has ticked. What a caller does not see is not found (404), what it may not do is forbidden (403).
    * **Daemons.** A daemon of Coursegate has a token of its own (`DAEMON_TOKENS`). The token opens the operations
      that the daemon's `slice.json` lists under `calls`; all others are forbidden (403). The daemon names in `X-Actor` the person
      it speaks for, by user id: the bot somebody who has linked Telegram, monitor its canary student. Your own programs use keys.
    * **Limits.** A key has a number of requests a minute; `RateLimit-Limit`, `RateLimit-Remaining` and `RateLimit-Reset`
      (seconds until all of them are back) come with each answer, `Retry-After` with a 429. Each gateway process counts
      for itself.
    * **Sizes.** A body has at most 16 KB; a list of lessons, or a lesson's videos, 64 KB; a table of students or of videos 1 MB.
      What is larger is refused before it is read (413, `body_too_large`), and so is JSON of more than 32 levels (400).
      Without a valid key or token more than 4 KB get that 413, too, and not 401.
    * **At the same time** two requests of one person are worked on, one search or import, and ten streams of a kind,
      whatever keys that person uses: others wait, and of the streams the oldest ends. A person has two downloads at a time,
      and files travel at 4 MB a second after the first 12 MB.
    * **Strict input.** A field that does not exist, has the wrong type or a wrong value is refused by name, and nothing
      is changed. Errors look like `{"error": "<slug>", "message": "…", "field": "…"}`; `field` is left out where none is
      to blame.
    * **Exactly once.** A write with an `Idempotency-Key` that is sent twice happens once; the second gets the stored
      answer and the header `Idempotent-Replayed: true`. Keys are remembered for 24 hours.
    * **Limits.** What a person stores is counted. Any write may answer 409 `limit_reached`; its message names the limit, and
      says what to do.
    * **Dry run.** With `"dry_run": true` in its body a write below changes nothing. It answers 200 and `{"dry_run": true, "changes":
      [{"what", "target", "before", "after"}]}`, as the audit log would have it, or its refusal. Operations that name the field
      tell more; sending back messages that were put aside knows no other than its own preview.
    * **Pages.** Lists take `limit` and `cursor` and answer `next_cursor`, `null` on the last page. What is one thing comes
      whole: a course, its media map, a student's lessons.
    * **Times** are ISO 8601 in UTC. **Ids** of courses, modules, lessons, steps and students are Stepik's. Where one is
      sent, the address of its page does as well: `"lesson": "https://stepik.org/lesson/1855603/step/1"`; and that of
      Boomstream's player instead of a video's code.
    * **A person's own**, `/v1/me` and below, is for keys with the scope `me`. To look, the cookie of a session on the
      site is enough; to change something it is not.
    * **Tags.** What is read comes with an `ETag` (`Cache-Control: private, no-cache`); with it in `If-None-Match` the answer
      is 304 while nothing has changed. A change of the media map with that tag in `If-Match` is refused (412) when somebody
      else was faster. Everything else is never to be stored (`no-store`).
servers:
  - url: http://127.0.0.1:8080
    description: deploy/demo and a web-gateway started with its defaults
security:
  - adminToken: []
  - apiKey: []
tags:
  - name: people
  - name: courses
  - name: orders
    description: What other daemons are asked to do. Answered 202 with the id to watch.
  - name: trouble
    description: What failed, and having it done again.
  - name: looking
  - name: own
    description: What people see and decide about themselves.
  - name: help
    description: What is asked most, and questions to a person.
  - name: open

paths:
  /healthz:
    get:
      tags: [open]
      operationId: health
      summary: The HTTP server answers
      description: Whether work is possible and happening is told by `/ready` on the admin port.
      security: []
      responses:
        '200':
          description: It does.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: {type: string, enum: [ok]}
              example: {status: ok}

  /v1/me:
    get:
      tags: [own]
      operationId: ownAccount
      x-scope: me
      summary: Who one is here, how one hears from us, and one's keys
      security: &by_session_or_key
        - session: []
        - apiKey: []
      responses:
        '200':
          description: As it is now.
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
                code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                time_zone: Europe/Kyiv
                notices: {by_email: true, by_telegram: false, quiet_from: '22:00', quiet_to: '07:30'}
                roles: []
                identities:
                  - {way: google, account: anna@example.com}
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
      operationId: changeOwnAccount
      x-scope: me
      summary: Change one's name, language, time zone and notices
      description: Left out, also within `notices`, it stays as it is. The e-mail is changed on the site, by a letter to the new address.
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
                time_zone: {type: string, description: 'As tzdata names it: Europe/Kyiv.'}
                notices: {$ref: '#/components/schemas/Notices'}
            example: {time_zone: Europe/Kyiv, notices: {by_telegram: false, quiet_from: '22:00', quiet_to: '07:30'}}
      responses:
        '200':
          description: As it is now.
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
      operationId: ownDashboard
      x-scope: me
      summary: The signed-in person's courses as the dashboard shows them
      description: |
        Every lesson of their courses with its state, the reason, and what to do next, in their language. Texts that tell how
        long ago something was change with time, and the ETag with them. `sentence` and `action` of the whole are empty
        when there are courses.
      security: *by_session_or_key
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                required: [language, moves, next, sentence, action, link, courses]
                properties:
                  language: {$ref: '#/components/schemas/Locale'}
                  moves: {type: boolean, description: 'Something is on its way: look again soon.'}
                  next:
                    nullable: true
                    description: The first lesson that waits for the student.
                    allOf: [{$ref: '#/components/schemas/OwnLesson'}]
                  sentence: {type: string, description: Why there is no course.}
                  action: {type: string}
                  link: {type: string, format: uri, nullable: true, description: Where to do it.}
                  courses:
                    type: array
                    items:
                      type: object
                      required: [course_id, title, last_read_at, fresh, may_check, check, end, progress, passed, passable, open, modules]
                      properties:
                        course_id: {$ref: '#/components/schemas/StepikId'}
                        title: {type: string}
                        last_read_at: {$ref: '#/components/schemas/MaybeTime'}
                        fresh: {type: string, description: 'When the results were read from Stepik, in words.'}
                        may_check: {type: boolean, description: A check may be asked for now.}
                        check: {type: string, description: 'How the last check went, or how long it takes; may be empty.'}
                        end: {type: string, description: 'Until when its videos are open, where that is within a week, or since when they are closed; else empty.'}
                        certificate:
                          type: object
                          description: Only where the course leads to a certificate. `/v1/me/certificates` has the details.
                          required: [state, sentence, action, path]
                          properties:
                            state: {type: string, enum: [offered, earned, issued, withdrawn]}
                            sentence: {type: string, description: 'That it is ready, or what is missing.'}
                            action: {type: string}
                            path: {type: string, description: The page of the site where to do it.}
                        progress: {type: string, description: Empty while the course has no lessons.}
                        passed: {type: integer, minimum: 0}
                        passable: {type: integer, minimum: 0, description: Lessons that have tasks.}
                        open: {type: integer, minimum: 0, description: Lessons whose videos are open.}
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
                moves: false
                next: &ownLesson
                  course_id: 247644
                  lesson_id: 1140055
                  title: Loops
                  path: /lessons/1140055
                  state: locked
                  state_word: locked
                  sentence: 'The video opens when all tasks of “Loops” are solved: 1 of 2 so far.'
                  action: Solve step 4 of this lesson on Stepik.
                  link: https://stepik.org/lesson/1140055/step/4
                sentence: ''
                action: ''
                link: null
                courses:
                  - course_id: 247644
                    title: C++ from the start
                    last_read_at: '2026-01-02T03:04:05.678901Z'
                    fresh: Your results were read from Stepik 3 minutes ago.
                    may_check: true
                    check: ''
                    end: ''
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
                        lessons: [*ownLesson]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/stream:
    get:
      tags: [own]
      operationId: ownStream
      x-scope: me
      summary: Hear when something of one's own has changed
      description: |
        Server-sent events `moved`, which say nothing but that the dashboard or a lesson is worth another look. A key's
        stream ends after ten minutes at most, a session's with the session: open it again, and say with `age` how old what
        you know is. Each person has ten streams: the oldest gives way to the next, and says `elsewhere`.
      security: *by_session_or_key
      parameters:
        - {name: age, in: query, schema: {type: integer, minimum: 1}, description: How many seconds ago you looked last. What has changed since is told at once.}
      responses:
        '200':
          description: A stream.
          content:
            text/event-stream:
              schema: {type: string}
              example: |
                retry: 1000

                event: moved
                data: 1
        '401': {$ref: '#/components/responses/NobodySignedIn'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/lessons/{id}:
    get:
      tags: [own]
      operationId: ownLesson
      x-scope: me
      summary: One lesson with its trail
      description: |
        Whether it is open, and if not, why, how far it is and what to do. It is played on the site, at `path`.
      security: *by_session_or_key
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Needed where several of the student's courses have the lesson.}
      responses:
        '200':
          description: As it is now.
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
                      facts:
                        type: array
                        description: What the sentence stands on, in the reader's language.
                        items:
                          type: object
                          required: [what, is]
                          properties:
                            what: {type: string}
                            is: {type: string}
                      rule: {$ref: '#/components/schemas/GoverningRule'}
                      progress: {$ref: '#/components/schemas/Progress'}
                      last_read_at: {$ref: '#/components/schemas/MaybeTime'}
                      parts:
                        type: array
                        description: Its videos, once it is open.
                        items:
                          type: object
                          required: [part, title]
                          properties:
                            part: {$ref: '#/components/schemas/Part'}
                            title: {type: string}
                      before: {type: integer, format: int64, nullable: true, description: The lesson before it in the course.}
                      after: {type: integer, format: int64, nullable: true}
              example:
                course_id: 247644
                course_title: C++ from the start
                module_title: Basics
                lesson_id: 1140055
                title: Loops
                path: /lessons/1140055?course=247644
                state: locked
                state_word: locked
                sentence: 'The video opens when all tasks of “Loops” are solved: 1 of 2 so far.'
                action: Solve step 4 of this lesson on Stepik.
                link: https://stepik.org/lesson/1140055/step/4
                facts:
                  - {what: Tasks solved on Stepik, is: 1 of 2}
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
                    - {step_id: 4818237, position: 4, link: 'https://stepik.org/lesson/1140055/step/4'}
                  passed_after: null
                  passed_before: null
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
          description: '`lesson_not_found`: it is in no course of the student.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: lesson_not_found, message: This is not a lesson of yours., field: id}
        '409': {$ref: '#/components/responses/CourseAmbiguous'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/checks:
    post:
      tags: [own]
      operationId: checkMeNow
      x-scope: me
      summary: Check me now
      description: |
        Reads one's results in a course ahead of the regular sweep. `estimate_seconds` is `null`, with a `note`, while
        Stepik can't be read. While a check waits, asking again finds that one. How it went is told by the dashboard.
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
              required: [course]
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
            example: {course: 247644}
      responses:
        '202':
          description: Accepted, or under way already.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AcceptedCheck'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                watch: /v1/me/dashboard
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
              example: {error: course_not_found, message: This is not a course of yours., field: course}
        '409':
          description: '`no_stepik_account`: there is nobody on Stepik to be read. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: no_stepik_account, message: 'No Stepik account is linked here, so there is nothing to read.'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/me/sessions:
    get:
      tags: [own]
      operationId: ownSessions
      x-scope: me
      summary: Where one is signed in
      security: *by_session_or_key
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: The last begun first.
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
                      required: [session_id, signed_in_by, created_at, last_seen_at, expires_at, device, address, is_this]
                      properties:
                        session_id: {type: string, format: uuid}
                        signed_in_by: {type: string, description: 'code, password, google, telegram, stepik, bot_link, mail_link, staff_link or mini_app.'}
                        created_at: {$ref: '#/components/schemas/Time'}
                        last_seen_at: {$ref: '#/components/schemas/Time'}
                        expires_at: {$ref: '#/components/schemas/Time'}
                        device: {type: string, description: As the browser calls itself.}
                        address: {type: string}
                        is_this: {type: boolean, description: This request came with it.}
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
                    is_this: false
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
      x-scope: me
      summary: Sign out everywhere
      description: Links that could still sign in end, too. Keys go on.
      security: *by_key
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: All are over.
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
      x-scope: me
      summary: Sign out one device
      security: *by_key
      parameters: &one_of_theirs
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses: &gone
        '204':
          description: It is over.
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
      x-scope: me
      summary: Revoke one of one's keys
      description: Also the one this request comes with.
      security: *by_key
      parameters: *one_of_theirs
      responses: *gone

  /v1/me/data:
    get:
      tags: [own]
      operationId: ownData
      x-scope: me
      summary: Everything that is known here about oneself
      description: No secret is in it, neither the person's nor ours.
      security: *by_session_or_key
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
                required: [made_at, user, notices, roles, sessions, api_keys, enrolments, progress, grants, watched, requests, audit]
                properties:
                  made_at: {type: string}
                  user: {type: object}
              example:
                made_at: '2026-01-02T03:04:05.678901+00:00'
                user: {email: anna@example.org}
                notices: {by_email: true}
                roles: []
                sessions: []
                api_keys: []
                enrolments: []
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
      operationId: makeOwnSignInLink
      x-scope: none
      summary: Make a link that signs oneself in on the site, once
      description: |
        For a daemon that speaks for a person; a key signs nobody in. It is good for ten minutes and one press of the button on
        its page. The link is in this answer only.
      security:
        - daemonToken: []
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '201':
          description: Made.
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
      tags: [people]
      operationId: linkTelegram
      x-scope: none
      summary: Link a Telegram account to the person who has proved to own it
      description: |
        For the bot, which has it from Telegram whose account somebody writes with. The person is proved by one of three: the
        `token` of a link that was opened (made on the profile, or by staff as an invitation), the `code` that was mailed, or the
        `phone` number that Telegram vouches for, as long as the person has not signed in yet. A proof works once; who brings it
        again is known already. What is linked to somebody else stays so.

        A phone number brings all accounts with it that nobody has entered (10 at most), joined into one. With `ask`, a token or
        phone links nothing yet: the answer 202 names the accounts and who made them, and the person's yes comes as `question`
        within half an hour. Linking ends the first code and what staff handed out; an e-mail that staff wrote lets nobody in by
        letter until its owner confirms it.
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
                code: {type: string, description: 'Blanks and hyphens in it do not matter.'}
                ask: {type: boolean, description: 'With token or phone: say whose account it is, and link nothing yet.'}
                question: {type: string, format: uuid, description: Of an answer 202 to which the person has said yes.}
            example: {telegram_id: 424242, username: ann, phone: '+380 50 123 45 67'}
      responses:
        '200':
          description: It is linked.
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
              example: {user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, first_name: Anna, is_new: true}
        '202':
          description: Nothing is linked until the person says that these accounts are theirs.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [question, accounts]
                properties:
                  question: {type: string, format: uuid}
                  accounts:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [name, email, made_by, is_self_made]
                      properties:
                        name: {type: string}
                        email: {type: string, description: 'Empty: the account has none.'}
                        made_by: {type: string, description: 'Name and e-mail of a person of the staff. Empty: the operator, or nobody.'}
                        is_self_made: {type: boolean, description: Its holder signed up without staff.}
              example:
                question: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                accounts: [{name: Anna Bell, email: anna@example.org, made_by: 'Clara Ross, clara@example.net', is_self_made: false}]
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`proof_not_found`: the link or code was used, is too old or never was; nobody has this number.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: proof_not_found, message: 'This link was used already, or is too old.', field: token}
        '409':
          description: |
            `duplicate`: the Telegram account is linked to somebody else. `has_another_account`: the person has linked another
            one. `wrong_code`: five tries are allowed. `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: wrong_code, message: This is not the code., field: code}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/telegram-links/letters:
    post:
      tags: [people]
      operationId: mailTelegramCode
      x-scope: none
      summary: Mail a code to somebody who claims this e-mail in Telegram
      description: |
        The answer is the same whether somebody here has it or not. The code has 8 digits and is good for ten minutes, five
        tries and the Telegram account that asked; another letter ends it. Ten letters an hour for a mailbox and for a Telegram account.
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
          description: If somebody has this e-mail, a letter is on its way.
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
          description: '`not_found`: no mail server is set up.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: not_found, message: 'No mail server is set up here: SMTP_URL.'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/telegram-links/pages:
    post:
      tags: [people]
      operationId: makeTelegramPage
      x-scope: none
      summary: Make the address of a page where a signed-in person claims a Telegram account
      description: |
        For the bot, which gives it to the person it talks with. It is good for half an hour and one press of the button on its
        page. `by_email` and `by_phone` say which other proofs there are here.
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
                username: {type: string, maxLength: 64, description: 'Without @: the page shows it.'}
            example: {telegram_id: 424242, username: ann}
      responses:
        '201':
          description: Made.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [path, url, expires_at, by_email, by_phone]
                properties:
                  path: {type: string, description: On this site.}
                  url: {type: string, nullable: true, description: 'The whole address; null where APP_URL is not set.'}
                  expires_at: {$ref: '#/components/schemas/Time'}
                  by_email: {type: boolean, description: Codes can be mailed.}
                  by_phone: {type: boolean, description: Somebody here has a phone number to be known by.}
              example:
                path: /profile/identities/telegram/confirm?token=5f0c
                url: https://watch.example.org/profile/identities/telegram/confirm?token=5f0c
                expires_at: '2026-01-02T03:34:05.678901Z'
                by_email: true
                by_phone: false
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users:
    post:
      tags: [people]
      operationId: createUser
      x-scope: people
      summary: Create a user
      description: |
        An e-mail (whatever its case) or Stepik id is refused only if an account that the caller sees has it. About anybody
        else an author gets the answer for a newcomer: the new account is then an invitation, which is joined into its owner's
        account when the owner proves the address. A Stepik id that an author gives counts once one of the author's courses
        lists it. Phone numbers need not be unique. Without `boom_code` a first code is generated and returned in this answer
        only: with the e-mail it signs the person in until they have another way. Emits `account_linked`.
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
                phone: {type: string, description: "With the country's code: +380 50 123 45 67."}
                boom_code:
                  type: string
                  pattern: '^([0-9]{9}|[0-9]{3}-[0-9]{3}-[0-9]{3})$'
                  description: |
                    A first code that the person knows already, from an older system say. Boomstream never gets it, others may
                    have the same, and it ends after 180 days at the latest. Generated when left out.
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
                code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
                boom_code: '204816329'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '409':
          description: |
            `duplicate`: the e-mail or Stepik account belongs to another user whom the caller sees (`field` says which).
            `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: Another user has this e-mail., field: email}
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [people]
      operationId: listUsers
      x-scope: read
      summary: Find users
      description: As the site's page of students does.
      parameters:
        - {name: email, in: query, schema: {$ref: '#/components/schemas/Email'}, description: 'Exact, whatever its case.'}
        - {name: stepik_user_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: q, in: query, schema: {type: string}, description: 'Part of the e-mail, the name or the Telegram name, or a whole Stepik id.'}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: The newest first.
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
                    code_version: 1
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
      tags: [people]
      operationId: getUser
      x-scope: read
      summary: One user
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
      tags: [people]
      operationId: changeUser
      x-scope: people
      summary: Change a user, or link a Stepik account
      description: |
        Left out: as it is. `stepik_user_id: null` unlinks. A changed Stepik id or e-mail emits `account_linked`. Changing
        nothing leaves no audit row. An author's key changes e-mail, accounts elsewhere and
        phone of people whom the author has created, until they sign in.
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
                telegram_id: {type: integer, format: int64, minimum: 1, nullable: true, description: 'A note: it opens nothing until its owner has linked it.'}
                phone: {type: string, nullable: true, description: "With the country's code: +380 50 123 45 67."}
                locale: {$ref: '#/components/schemas/Locale'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {stepik_user_id: 900000101}
      responses:
        '200':
          description: The user as it is now.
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
                code_version: 1
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`duplicate`: the e-mail, or the account at Stepik or Telegram, belongs to another user whom the caller sees.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: duplicate, message: Another user is linked to this Stepik account., field: stepik_user_id}
        '503': {$ref: '#/components/responses/Unavailable'}

    delete:
      tags: [people]
      operationId: eraseUser
      x-scope: none
      summary: Take a person out
      description: |
        What "delete me" on the site does, for somebody who asked for it in another way. Every slice forgets the person; what stays, stays
        without a name. It can't be undone: first look, with `dry_run`. Emits `account_linked`, and `grant_revoke_requested` for what is open.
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
                dry_run: {type: boolean, default: false, description: Only say what is held.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {dry_run: true, reason: asked for it by letter}
      responses:
        '200':
          description: What was held, and what becomes of it.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [user_id, dry_run, held]
                properties:
                  user_id: {type: string, format: uuid}
                  dry_run: {type: boolean}
                  held:
                    type: array
                    items:
                      type: object
                      required: [part, rows, then]
                      properties:
                        part: {type: string, description: 'As in the file that people download at their profile: sessions, billing.'}
                        rows: {type: integer, minimum: 1}
                        then: {type: string}
              example:
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                dry_run: true
                held:
                  - {part: grants, rows: 12, then: 'are closed, at Boomstream, too, and stay without a name'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409':
          description: '`forbidden`: the only admin. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: forbidden, message: 'This is the only admin: make somebody else an admin first.', field: id}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/lessons:
    parameters:
      - $ref: '#/components/parameters/UserId'
    get:
      tags: [people]
      operationId: userLessons
      x-scope: read
      summary: How a user's lessons stand
      description: In the courses that the caller sees. What is behind one of them is told by `/v1/why`.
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
                              state: {type: string, enum: [open, moving, locked]}
                              stage: {$ref: '#/components/schemas/Stage'}
                              sentence: {type: string, description: What the student reads.}
              example:
                courses:
                  - course_id: 247644
                    title: C++ from the start
                    lessons:
                      - lesson_id: 1140055
                        title: Loops
                        state: open
                        stage: open
                        sentence: The video of “Loops” is open.
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [people]
      operationId: orderLessons
      x-scope: grants
      summary: Open or close many or all lessons of a course to a user
      description: |
        All of them or none. Each is an order of its own, as of `/v1/grants` and `/v1/revokes`; `/v1/requests/{request_id}`
        tells what became of it. In the audit log and the timeline they are one line, and for an hour a POST to `undo`
        takes them all back.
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
              required: [course, what, reason]
              description: Either `lessons` or `all`.
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
                what: {type: string, enum: [open, close]}
                lessons: {type: array, maxItems: 1000, items: {$ref: '#/components/schemas/StepikId'}}
                all: {type: boolean, default: false}
                reason: {$ref: '#/components/schemas/Reason'}
                for_student: {$ref: '#/components/schemas/ForStudent'}
            example: {course: 247644, what: open, lessons: [1140055], reason: was ill for a month, for_student: Welcome back.}
      responses:
        '202':
          description: Accepted; watch them.
          content:
            application/json:
              schema:
                type: object
                required: [undo, requests]
                properties:
                  undo: {type: string, description: Where they are taken back.}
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
              example: {error: lesson_not_found, message: The course has no such lesson., field: lessons}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/undo/{id}:
    post:
      tags: [people]
      operationId: undo
      x-scope: grants
      summary: Take back what was opened or closed at once
      description: |
        Everything is as it was before: what was open opens again, what a rule had not opened is closed. Possible for an hour.
        Emits `undo_requested` for each lesson.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, description: 'As it stands in `undo` of the answer.'}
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
                  lessons: {type: integer, minimum: 1, description: Of all people concerned together.}
              example: {lessons: 51}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: '`not_found`: there is no such thing, it was taken back already, or an hour has passed.'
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
      tags: [people]
      operationId: userTimeline
      x-scope: read
      summary: Everything that happened around a user
      description: Events of the courses that the caller sees, and what people did with or about the person.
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
                      required: [at, what, who, why, course_id, lesson_id]
                      properties:
                        at: {$ref: '#/components/schemas/Time'}
                        what: {type: string, description: 'An event (lesson_passed), or what somebody did (user.rotate_code).'}
                        who: {type: string, nullable: true, description: null of an event.}
                        why: {type: string}
                        course_id: {type: integer, format: int64, nullable: true}
                        lesson_id: {type: integer, format: int64, nullable: true}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                timeline:
                  - at: '2026-01-02T03:09:05.109000Z'
                    what: grant_issued
                    who: null
                    why: ''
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
      tags: [people]
      operationId: rotateCode
      x-scope: people
      summary: Give the user new codes
      description: |
        At Boomstream the student's videos move to new codes, which nobody is told; emits `boom_code_rotated`. Who has no other
        way to sign in gets a new first code, too: it is in this answer only, as `boom_code`. Whoever signed in on the site with the
        old one is signed out.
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
                code_version: 2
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
      tags: [people]
      operationId: makeSignInLink
      x-scope: none
      summary: Make a link that signs a user in on the site, once
      description: |
        For the bot, which gives it to the person it talks with and to nobody else. It is good for ten minutes and one
        press of the button on its page; looking at the page spends nothing. The link is in this answer only. With
        `let_in_again` it is for somebody who has lost every way in: good for 24 hours, and the person is told of it.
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
                user: {type: string, description: The user's id or e-mail.}
                let_in_again: {type: boolean}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {user: anna@example.org, let_in_again: true, reason: lost the code}
      responses:
        '201':
          description: Made.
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
      tags: [people]
      operationId: downloadStudents
      x-scope: read
      summary: Students with their progress, for a spreadsheet
      description: |
        A row for each student and course, of any length; a download that breaks off is aborted. UTF-8 with a byte order mark.
        In English the separator is a comma, else a semicolon. A cell that a spreadsheet would take for a formula begins with an
        apostrophe. Days are in the caller's time zone. Each course gets an audit row.
      parameters:
        - {name: q, in: query, description: 'Part of a name or an e-mail, or a Stepik id.', schema: {type: string, maxLength: 100}}
        - {name: show, in: query, schema: {type: string, enum: [stuck, away, no-account]}}
        - {name: lang, in: query, description: 'Of the column titles; else Accept-Language, else English.', schema: {$ref: '#/components/schemas/Locale'}}
      responses:
        '200':
          description: The table.
          content:
            text/csv:
              schema: {type: string}
              example: |
                Name,E-mail,Stepik id,Course,Lessons passed,Lessons with tasks,"Passed, %",Next lesson,Lessons open,Joined,Last seen on Stepik,Left the course,Own last day of access
                Anna,anna@example.org,900,Python,2,3,66,Loops,2,2026-01-02,2026-01-09,,
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/users/{id}/courses/{course_id}/end:
    parameters:
      - $ref: '#/components/parameters/UserId'
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [people]
      operationId: getStudentEnd
      x-scope: read
      summary: A student's own end of access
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
      tags: [people]
      operationId: putStudentEnd
      x-scope: grants
      summary: Set or move a student's own end of access
      description: |
        From then on the student's videos of this course are closed, here and at Boomstream. The end can't be later than the
        course's. What the student has bought or was given keeps its own end: `stays_open` lists it.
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
      tags: [people]
      operationId: removeStudentEnd
      x-scope: grants
      summary: Remove a student's own end of access
      description: What the end had closed opens again.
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

  /v1/users/{id}/merge:
    parameters:
      - $ref: '#/components/parameters/UserId'
    post:
      tags: [people]
      operationId: mergeUsers
      x-scope: none
      summary: Join another account of the same person with this one
      description: |
        This account stays. What it lacks moves here: e-mail, accounts elsewhere, phone, password. Lessons that are open in the
        other one only are opened here, and what staff has closed there is closed here. The other account is emptied, its open
        lessons are closed, and its sessions end. It can't be undone: first look, with `dry_run`. An account with a role is never
        the one that is emptied. If an author made one
        account and the student uses the other, the student's own account has to stay, and no way to sign in moves to it. If authors
        made both and both are used, only an admin can join them.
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
                from: {type: string, description: 'The other account: its id, e-mail or number on Stepik.'}
                dry_run: {type: boolean, description: Only say what would happen.}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {from: anna@example.org, dry_run: true, reason: signed in by Stepik and had an account already}
      responses:
        '200':
          description: What was done, or would be.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [user_id, from, dry_run, moves, ends, lessons_opened, lessons_closed, sessions_ended]
                properties:
                  user_id: {type: string, format: uuid}
                  from: {type: string, format: uuid}
                  dry_run: {type: boolean}
                  moves:
                    type: array
                    items: {type: string, enum: [email, stepik, telegram, google, phone, password]}
                  ends:
                    type: array
                    description: What the other account had and this one has, too, or has no use for.
                    items: {type: string, enum: [email, stepik, telegram, google, phone, password]}
                  lessons_opened: {type: integer, minimum: 0}
                  lessons_closed: {type: integer, minimum: 0}
                  sessions_ended: {type: integer, minimum: 0}
              example:
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                from: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                dry_run: true
                moves: [email, telegram]
                ends: [google]
                lessons_opened: 3
                lessons_closed: 0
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
      tags: [people]
      operationId: resetSecondFactor
      x-scope: none
      summary: Reset somebody's second factor
      description: |
        For who has lost both their phone and their recovery codes; `coursegate-ctl reset-factor` calls it. They are signed out
        everywhere and told of it. An admin sets up another one before the admin area opens again.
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
        '204': {description: There is none any more.}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/UserNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /v1/roles:
    get:
      tags: [people]
      operationId: listRoles
      x-scope: none
      summary: Who has which role
      responses:
        '200':
          description: By role.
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
                        course_id: {type: integer, format: int64, nullable: true, description: Of an author.}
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
      tags: [people]
      operationId: userRoles
      x-scope: read
      summary: What the user may do beyond being a student
      responses:
        '200':
          description: As it is now.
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
      tags: [people]
      operationId: giveRole
      x-scope: none
      summary: Give the user a role
      description: |
        Everybody is a student; `author` (of one course; several times for several), `support` (may see and explain, not
        change), `ops` and `admin` are given. It counts from the next request on. A role that is there already leaves no
        audit row. The course of an author need not be connected yet: that author may connect it.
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
                  description: With `author`, which needs it, and only there.
                reason: {$ref: '#/components/schemas/Reason'}
            example: {role: author, course_id: 247644}
      responses:
        '200':
          description: What the user has now.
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
      tags: [people]
      operationId: takeRole
      x-scope: none
      summary: Take a role away
      description: One that is not there leaves no audit row.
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
          description: What the user has left.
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
      tags: [people]
      operationId: listImports
      x-scope: read
      summary: One's own imports of students
      description: They are kept for a day, and only who brought a table sees it. The admin token names that person in `X-Actor`, by user id.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: The newest first.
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
                    state: looked_at
                    created_at: '2026-01-02T03:04:05.678901Z'
                    total: 30
                    new: 28
                    created: 0
                    known: 1
                    fills: 0
                    filled: 0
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
      tags: [people]
      operationId: uploadImport
      x-scope: people
      summary: Look at a table of students
      description: |
        Says what would become of each row, and creates nobody: `/v1/imports/{id}/start` does. Columns are known by their
        names: email, first_name, last_name, stepik_user_id, boom_code, locale, phone, and what spreadsheets, forms and
        schools call them in three languages; the one with the e-mails needs no name. What is wrong with a row costs that
        row. At most 10,000 rows. Somebody whom the importer does not see is `new`, as in `POST /v1/users`.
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
                table: {type: string, description: 'Cells between commas, semicolons or tabs.'}
                file_name: {type: string, maxLength: 200, description: By which one knows it again.}
            example: {file_name: group 7.csv, table: "email,first_name\nboris@example.org,Boris\n"}
      responses:
        '201':
          description: Looked at.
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
      tags: [people]
      operationId: getImport
      x-scope: read
      summary: How far an import is
      parameters: &import_id
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: As it is now.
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
      tags: [people]
      operationId: importRows
      x-scope: read
      summary: What becomes of each row, and why not
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - {name: outcome, in: query, schema: {$ref: '#/components/schemas/ImportOutcome'}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: In the order of the table.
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
                      required: [line, email, first_name, last_name, outcome, fills, at_stepik]
                      description: One that is refused has `error`, `field` and `message`; so has one whose phone is left out because an earlier row has it.
                      properties:
                        line: {type: integer, minimum: 1, description: Of the table.}
                        email: {type: string, description: As it was written.}
                        first_name: {type: string}
                        last_name: {type: string}
                        outcome: {$ref: '#/components/schemas/ImportOutcome'}
                        fills: {type: array, items: {type: string}, description: What it brings to an account that lacked it.}
                        at_stepik:
                          type: string
                          nullable: true
                          enum: [linked, awaited, not_found, several, unclear, somebody_elses, others_student]
                          description: How the person stands with Stepik. Null before the start, and for others' accounts.
                        error: {type: string, enum: [invalid_value, missing_field, duplicate, twice_in_file]}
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
                    fills: []
                    at_stepik: null
                    error: invalid_value
                    field: email
                    message: 'An e-mail address has an @ in it: name@example.org.'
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
      tags: [people]
      operationId: startImport
      x-scope: people
      summary: Create who is new
      description: One that was started already goes on. Accounts that are there get what they lack; nothing else changes.
      parameters: *one_of_theirs
      responses:
        '202':
          description: It is being carried out.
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
      tags: [people]
      operationId: takeImportCodes
      x-scope: people
      summary: Take the first codes that were made
      description: Of those whose row had none. That they were taken goes into the audit log.
      parameters: *one_of_theirs
      responses:
        '200':
          description: In the order of the table.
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
      x-scope: read
      summary: All courses and how they are
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: By id.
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
                    sweep_seconds: null
                    contact: '@anna_ivanova'
                    connected_at: '2026-01-02T03:04:05.678901Z'
                    changed_at: '2026-01-02T03:04:05.678901Z'
                    health:
                      ok: true
                      problems: []
                      token_state: good
                      can_view_grades: true
                      has_learners_group: true
                      last_good_sweep_at: '2026-01-02T03:09:05.000000Z'
                      last_structure_at: '2026-01-02T03:04:09.000000Z'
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
                      waiting_fresh: 0
                      waiting_backfill: 0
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
      x-scope: read
      summary: Everything about one course
      description: |
        Structure with media and rules, what is missing on either side, lessons nobody can pass, what each subscription
        exposes, and the health of both connections.
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WholeCourse'}
              example:
                course_id: 247644
                title: Sample course
                state: connected
                source: admin
                stepik_client_id: sandbox-client
                has_boomstream_key: true
                default_subscription: SBXGROUP
                access_until: null
                sweep_seconds: null
                contact: '@anna_ivanova'
                connected_at: '2026-01-02T03:04:05.678901Z'
                changed_at: '2026-01-02T03:04:05.678901Z'
                structure_known: true
                modules:
                  - module_id: 365062
                    title: First steps
                    position: 1
                    lessons:
                      - lesson_id: 1140055
                        title: Hello
                        position: 1
                        gradable_steps: 12
                        vanished: false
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
                    exposed_lessons: 0
                    sentence: 'One lesson: its code opens nothing else.'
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
      x-scope: courses
      summary: Connect a course, or change it
      description: |
        A new course needs `stepik_client_id` and `stepik_client_secret`. Otherwise what is left out stays as it is, and
        `null` takes it away; sending the same twice changes nothing. Keys are sealed at once and never shown again.
        Emits `course_connected` when anything but title and contact changed. What the environment of web-gateway gives can be
        changed there only (`given_by_environment`).

        An earlier end of access closes videos earlier, and so has to say for how many people: first send it with
        `dry_run: true`, which changes nothing and answers `closes_earlier_for`; then send it with that number. A later end, or
        none, opens everything again and needs no number.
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
                  description: The Boomstream subscription of videos that name none.
                access_until:
                  type: string
                  format: date-time
                  nullable: true
                  description: When access ends; null means never.
                closes_earlier_for:
                  type: integer
                  minimum: 0
                  default: 0
                  description: For how many people open videos close earlier than now, as a dry run has said. Needed where there are any.
                dry_run: {type: boolean, default: false, description: 'Answers how the course would be, and changes nothing.'}
                sweep_seconds:
                  type: integer
                  minimum: 10
                  maximum: 86400
                  nullable: true
                  description: The pause between two readings of all students; null means the pace stepik-sync is set to.
                state: {type: string, enum: [connected, paused], default: connected}
                contact:
                  type: string
                  maxLength: 300
                  nullable: true
                  description: |
                    Where students write who are told to write to the author: an e-mail, a name at Telegram (`@anna_ivanova`,
                    `t.me/anna_ivanova`), or an address. null: they are sent to the course's page on Stepik.
            example:
              title: Sample course
              stepik_client_id: sandbox-client
              stepik_client_secret: sandbox-secret
              boomstream_api_key: sandbox-key
              default_subscription: SBXGROUP
      responses:
        '200':
          description: It was there; this is how it is now. With `dry_run`, how it would be.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/Course'
                  - type: object
                    properties:
                      closes_earlier_for: {type: integer, minimum: 0, description: 'Of a dry run: people whose open videos would close earlier.'}
              example: &course
                course_id: 247644
                title: Sample course
                state: connected
                source: admin
                stepik_client_id: sandbox-client
                has_boomstream_key: true
                default_subscription: SBXGROUP
                access_until: null
                sweep_seconds: null
                contact: '@anna_ivanova'
                connected_at: '2026-01-02T03:04:05.678901Z'
                changed_at: '2026-01-02T03:04:05.678901Z'
        '201':
          description: Connected. Its structure and its students are read next.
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
          description: '`given_by_environment`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example:
                error: given_by_environment
                message: 'This course is given by the environment of web-gateway: change STEPIK_CLIENT_ID there and start it again.'
                field: stepik_client_id
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/sweeps:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [orders]
      operationId: requestSweep
      x-scope: grants
      summary: Read a whole course now
      description: Its structure and all students' progress, ahead of time. Emits `course_connected`, as for one that is new.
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
          description: Accepted; watch it.
          content:
            application/json:
              schema:
                type: object
                required: [watch]
                properties:
                  watch: {type: string}
              example: {watch: '/v1/courses/247644/sweeps?since=2026-01-02T03:04:05.678901Z'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [looking]
      operationId: getSweep
      x-scope: read
      summary: How far the reading of a course is
      parameters:
        - {name: since, in: query, required: true, schema: {type: string, format: date-time}, example: '2026-01-02T03:04:05.678901Z'}
      responses:
        '200':
          description: '`done` once a reading has ended after `since`.'
          content:
            application/json:
              schema:
                type: object
                required: [state, finished_at, students, pages_done, pages_expected, problems]
                properties:
                  state: {type: string, enum: [running, done]}
                  finished_at: {$ref: '#/components/schemas/MaybeTime'}
                  students: {type: integer}
                  pages_done: {type: integer}
                  pages_expected: {type: integer}
                  problems: {type: array, items: {type: string}, description: What keeps it from being read.}
              example: {state: running, finished_at: null, students: 100, pages_done: 2, pages_expected: 5, problems: []}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/try-keys:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    post:
      tags: [courses]
      operationId: tryKeys
      x-scope: courses
      summary: Try a course's keys at Stepik and Boomstream
      description: |
        Those that are given, with those that are there already. Nothing is changed: `PUT /v1/courses/{course_id}` takes the
        same body.
      requestBody: *course_settings
      responses:
        '200':
          description: Tried.
          content:
            application/json:
              schema:
                type: object
                required: [good, title, faults]
                properties:
                  good: {type: boolean}
                  title: {type: string, description: 'Of the course, as Stepik has it.'}
                  faults:
                    type: array
                    items:
                      type: object
                      required: [fault, sentence]
                      properties:
                        fault: {$ref: '#/components/schemas/CourseFault'}
                        sentence: {type: string}
              example:
                good: false
                title: C++ from the start
                faults:
                  - {fault: subscription_not_found, sentence: The project of this API key has no subscription with this code.}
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
      x-scope: read
      summary: What Boomstream has in the course's subscriptions
      description: |
        Asked now, with the course's key, for those who may change the course. Empty without a key; a subscription that there
        was no time for is left out.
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
                          allOf: [{$ref: '#/components/schemas/CourseFault'}]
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
      x-scope: courses
      summary: Put the recording of a live stream into a lesson
      description: |
        The file goes to the course's Boomstream project and becomes the lesson's last video, in the default
        subscription. `GET /v1/streams/{show_id}/recording` shows the progress. While the recording is on its way or in
        a lesson, the call changes nothing. There is no dry run.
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
          description: The recording is on its way.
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
      x-scope: read
      summary: Who works in the course with its author, and who is invited
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Team'}
              example: &team
                members:
                  - {user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, name: Olga Petrova, email: olga@example.org, rights: [students, homework], has_joined: true}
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
      x-scope: courses
      summary: Make a link that invites one person
      description: |
        The link is good for two days. The person signs in and accepts; then the author confirms on the site. No key confirms.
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
              required: [rights]
              properties:
                rights: {$ref: '#/components/schemas/TeamRights'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {rights: [students, homework]}
      responses:
        '201':
          description: Only this answer has the link.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TeamInvitation'}
              example:
                id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                rights: [students, homework]
                expires_at: '2026-03-04T10:00:00Z'
                accepted_by: null
                link: https://school.example/invitation-to-team/3f2a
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
      operationId: withdrawTeamInvitation
      x-scope: courses
      summary: Withdraw an invitation, accepted or not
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
          description: The team afterwards.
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
      x-scope: none
      summary: Put a person into the team, or replace the person's rights
      description: |
        `sales`, `refunds` and `large_codes` are given in the name of the course's first author. An unknown person is 404
        `user_not_found`.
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
              required: [rights]
              properties:
                rights: {$ref: '#/components/schemas/TeamRights'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {rights: [students, homework]}
      responses:
        '200':
          description: The team afterwards.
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
      x-scope: courses
      summary: Remove a person from the team
      description: Revokes the person's keys with a scope that no right of theirs needs any more.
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
          description: The team afterwards.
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
      x-scope: read
      summary: What a student's code opens at Boomstream, and how far a change of subscription is
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                required: [unknown_types, unassigned_videos, exposed_videos, former_buyers, move_stopped]
                properties:
                  unknown_types:
                    type: array
                    items: {type: string}
                    description: Subscriptions whose type Boomstream has not reported. Their videos do not open.
                  unassigned_videos: {type: integer, description: Videos without a subscription.}
                  exposed_videos: {type: integer, description: The most videos of several lessons that a new student's code opens.}
                  former_buyers: {type: integer, description: Students whose old code still opens a whole group.}
                  move_stopped:
                    type: boolean
                    description: Boomstream did not accept a student's new code. `POST /v1/courses/{course_id}/sweeps` tries again.
              example: {unknown_types: [], unassigned_videos: 0, exposed_videos: 0, former_buyers: 3, move_stopped: false}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: changeSubscription
      x-scope: courses
      summary: Change to a subscription of type single, with a code for each student and video
      description: |
        Asks Boomstream first, and refuses a group or a subscription that lacks videos; `dry_run` lists those. The subscription
        gets every video that does not name one of type single, and becomes the default unless the environment gives that.
        Existing students are moved gradually and keep watching, so leave the videos in the old subscription meanwhile.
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
                confirmed: {type: boolean, description: You vouch for the type and the videos where Boomstream does not report them.}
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

  /v1/courses/{course_id}/free-lessons:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: getFreeLessons
      x-scope: read
      summary: Which lessons play for visitors
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FreeLessons'}
              example: &free_lessons
                subscription_code: SBXVISIT
                free_lessons: [1140055]
                playing_lessons: []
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
      x-scope: courses
      summary: Say which lessons play for strangers
      description: |
        Replaces the list. A lesson plays at `/free/{course_id}/{lesson_id}` as soon as it is among `playing_lessons`.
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
                  description: |
                    A subscription of type single without a device ban, which students do not use. No free lesson plays
                    without one. Left out: it stays.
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
      x-scope: courses
      summary: Say what kind a Boomstream subscription is
      description: |
        `group`: a code opens all its videos at Boomstream, so only our own player keeps the lessons that are not passed
        yet closed. `single`: each student gets a code for each video. The type is read from Boomstream within seconds,
        and that replaces what you state here. While neither is known, nothing opens in the subscription.
        Emits `lesson_media_changed` for its lessons when the kind changed.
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
          description: It was known; this is how it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SubscriptionUse'}
              example: &subscription
                subscription_code: SBX00001
                kind: single
                is_default: false
                lessons: [1140055]
                videos: 1
                exposed_lessons: 0
                sentence: Each student has a separate code for each video.
        '201':
          description: Noted.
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
      x-scope: courses
      summary: Set the videos of a lesson
      description: |
        The parts given are all the lesson has afterwards; an empty list takes its videos away. A video belongs to one
        place of a course. Emits `lesson_media_changed` when anything changed.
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
          description: How the lesson is now.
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
                    description: Those the parts belong to, and what they expose.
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
                    exposed_lessons: 0
                    sentence: Each student has a separate code for each video.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/LessonNotFound'}
        '409':
          description: |
            `duplicate`: the part is given twice, or the video is attached elsewhere in the course (the message says
            where). `structure_unknown`: Stepik has not been read yet.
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
      x-scope: read
      summary: The whole media map
      description: As `PUT` takes it back, with the ETag for its `If-Match`. It comes in one piece.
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
      operationId: putManyMedia
      x-scope: courses
      summary: Set many videos at once
      description: |
        Each row sets one part of one lesson; what no row names stays. All rows or none: one row that is refused and
        nothing is changed. With `dry_run` nothing is changed in any case, and the answer says what would be.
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
          description: What was done, or what would be.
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
      operationId: putWholeMedia
      x-scope: courses
      summary: Set the whole media map
      description: |
        What no row names is taken away; otherwise as `POST`. With `dry_run` the answer is the difference.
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
      x-scope: courses
      summary: Add an entry to a list of what is asked most
      description: |
        A list holds 30 entries. An entry that the list has already is returned as it is.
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
                answer: {$ref: '#/components/schemas/TypedText'}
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
      operationId: faqLists
      x-scope: read
      summary: The lists of what is asked most that the caller may change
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
      operationId: changeFaqEntry
      x-scope: courses
      summary: Change or move an entry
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
                answer: {$ref: '#/components/schemas/TypedText'}
                position: {type: integer, minimum: 1, maximum: 30}
            example: {position: 1}
      responses:
        '200':
          description: Changed.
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
      x-scope: courses
      summary: Remove an entry
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: The entry is not there any more.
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
      x-scope: read
      summary: A question with its messages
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
                in_bot: false
                waits_since: '2026-01-02T03:04:05.678901Z'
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
      x-scope: read
      summary: The questions about the caller's courses
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [waiting, done]}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: 'Those that wait, the oldest first; then the others, the newest first.'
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
      x-scope: people
      summary: Answer a question
      description: |
        The answer goes to the chat in which the asker wrote last, or else as a notice. Emits `notice_wanted`.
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
                seen: {type: integer, minimum: 1, description: 'How many messages you have read. If the asker has written more, the question goes on waiting.'}
            example: {text: 'Yes, after the last lesson.', seen: 1}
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
      x-scope: people
      summary: Let a question stop waiting without an answer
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
                seen: {type: integer, minimum: 1, description: 'How many messages you have read. If the asker has written more, the question goes on waiting.'}
            example: {seen: 1}
      responses:
        '200':
          description: The asker is not told.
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
      operationId: ownQuestions
      x-scope: me
      summary: One's own questions, with their answers
      security: *by_session_or_key
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [waiting, done]}}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: 'Those that wait, the oldest first; then the others, the newest first.'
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
      x-scope: me
      summary: Write to a person
      description: |
        A person has 5 new questions and 20 messages a day, and 40 messages in a question. Emits `notice_wanted` for the
        course's staff, unless the question waits already.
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
                question_id: {type: string, format: uuid, description: The own question that this message continues.}
                course_id: {type: integer, format: int64, description: 'Of a new question; left out: to the school.'}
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
      x-scope: none
      summary: Pass on a question that somebody wrote to the bot
      description: |
        For the bot; as `askQuestion`. A person without an account gets the one that a launch of the Mini App would make.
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
                question_id: {type: string, format: uuid, description: The own question that this message continues.}
                course_id: {type: integer, format: int64, description: 'Of a new question; left out: to the school.'}
                bot: {type: string, maxLength: 64, description: The name of the bot that brings the answer.}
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
      x-scope: courses
      summary: Set the rule that opens a lesson, a module or the whole course
      description: |
        A lesson follows its own rule, else its module's, else the course's, else the default: `on_pass`, and
        `with_previous` where nobody can pass. A changed rule only adds: what is open stays open. Emits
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
                  description: The module or lesson; may be left out for the course.
                rule: {$ref: '#/components/schemas/RuleName'}
                days: {type: integer, minimum: 0, maximum: 3650, description: 'For after_days, which needs it.'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {scope: lesson, scope_id: 1140055, rule: after_days, days: 7}
      responses:
        '200':
          description: The rule as it is now.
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
      x-scope: courses
      summary: Take a rule away
      description: The wider rule, or the default, holds again. Emits `access_rule_changed`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
        - {name: scope, in: query, required: true, schema: {type: string, enum: [course, module, lesson]}, example: course}
        - {name: scope_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
      responses:
        '204':
          description: Gone.
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404':
          description: '`course_not_found`, `rule_not_found`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Error'}
              example: {error: rule_not_found, message: No rule is set there., field: scope_id}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/left:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: courseLeavers
      x-scope: read
      summary: Who left the course on Stepik and has videos of it open
      description: What is open stays open until a person closes it. The 200 who left last.
      responses:
        '200':
          description: Who left last comes first.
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
                        lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}, description: 'Open, or on their way.'}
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
      operationId: closeForLeavers
      x-scope: grants
      summary: Close what is open to those who left
      description: All lessons of the course that are open to them, at once. For an hour a POST to `undo` takes it back.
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
                people: {type: array, items: {type: string, format: uuid}, description: 'Of them; left out: the 200 who left last. Repeat until lessons is 0.'}
                reason: {$ref: '#/components/schemas/Reason'}
                for_student: {$ref: '#/components/schemas/ForStudent'}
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
                  lessons: {type: integer, minimum: 0, description: Of all people concerned together.}
                  undo: {type: string, nullable: true, description: 'Where it is taken back; null: nothing was open.'}
              example: {lessons: 12, undo: /v1/undo/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8a}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/gains:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [courses]
      operationId: ruleGains
      x-scope: read
      summary: Who would gain by a rule
      description: |
        What would open at once if the rule were set as with `PUT /v1/courses/{course_id}/rules`; without `rule`, if the one
        that is there were taken away. For those who may change the course. People outside it are counted, and named only to
        those who see everybody.
      parameters:
        - {name: scope, in: query, required: true, schema: {type: string, enum: [course, module, lesson]}}
        - {name: scope_id, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: rule, in: query, schema: {$ref: '#/components/schemas/RuleName'}}
        - {name: days, in: query, schema: {type: integer, minimum: 0, maximum: 3650}}
      responses:
        '200':
          description: Counted now.
          content:
            application/json:
              schema:
                type: object
                required: [people_count, outsiders, lessons, people]
                properties:
                  people_count: {type: integer, minimum: 0}
                  outsiders: {type: integer, minimum: 0, description: 'Of them, who have nothing to do with the course.'}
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
              example:
                people_count: 1
                outsiders: 0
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
      tags: [orders]
      operationId: requestGrant
      x-scope: grants
      summary: Open a lesson to a user by hand
      description: |
        Whatever the rules say, and the only way out of a revoke. Emits `grant_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: &order
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/OrderAboutLesson'}
            example: {user: anna@example.org, course: 247644, lesson: 1140055, reason: solved it on paper, for_student: Well done.}
      responses: &order_responses
        '202':
          description: Accepted; watch it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
                watch: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90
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
                message: 'This key was used for another request before: take a new one.'
                field: Idempotency-Key
        '503': {$ref: '#/components/responses/Unavailable'}
    get:
      tags: [looking]
      operationId: listGrants
      x-scope: read
      summary: Who got what
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: user, in: query, schema: {type: string}, description: Id or e-mail.}
        - {name: lesson, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: state, in: query, schema: {$ref: '#/components/schemas/GrantState'}}
        - {name: provider_reason, in: query, schema: {type: string}, description: 'Exactly as it stands in a grant, or in `/v1/failures`.'}
        - {name: from, in: query, schema: {type: string, format: date-time}, description: Confirmed from then on.}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Confirmed before.}
        - {name: cause, in: query, schema: {type: string}, description: 'Why it was wanted: on_pass, always, on_enrolment, with_previous, after_days, manual, entitled (bought, given or won), backfill.'}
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
                    lane: fresh
                    attempts: 1
                    provider_reason: null
                    next_try_at: null
                    passed_after: '2026-01-02T03:04:05.000000Z'
                    passed_before: '2026-01-02T03:09:05.000000Z'
                    seen_at: '2026-01-02T03:09:05.100000Z'
                    wanted_at: '2026-01-02T03:09:05.103000Z'
                    asked_at: '2026-01-02T03:09:05.105000Z'
                    confirmed_at: '2026-01-02T03:09:05.109000Z'
                    revoked_at: null
                    revoked_by: null
                    revoke_reason: null
                    end_date: null
                    changed_at: '2026-01-02T03:09:05.109000Z'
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

  /v1/revokes:
    post:
      tags: [orders]
      operationId: requestRevoke
      x-scope: grants
      summary: Close a lesson to a user
      description: It stays closed until a person opens it again by hand. Emits `grant_revoke_requested`.
      parameters:
        - $ref: '#/components/parameters/Actor'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody: *order
      responses: *order_responses

  /v1/devices:
    post:
      tags: [orders]
      operationId: giveDevices
      x-scope: grants
      summary: Give a student new devices
      description: |
        Boomstream lets a student watch on so many devices (its `Recovery`); then its player refuses new ones. This gives
        the subscription's number anew, wherever it is used up in the course. Emits `devices_requested`.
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
          description: Accepted; watch it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
                watch: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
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
      tags: [orders]
      operationId: requestSync
      x-scope: grants
      summary: Check one student now
      description: |
        Reads the student's progress ahead of the regular sweep. `estimate_seconds` comes from what is waiting and how
        long recent ones took; it is `null`, with a `note`, while Stepik can't be read. Emits `sync_requested`.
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
          description: Accepted; watch it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AcceptedCheck'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
                watch: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e92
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
                message: This user is not linked to a Stepik account, so there is nothing to read.
                field: user
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/audits:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [trouble]
      operationId: listAudits
      x-scope: read
      summary: Comparisons with Boomstream
      description: Those that were asked for, and the daily ones.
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
                            finished_at: {$ref: '#/components/schemas/MaybeTime'}
                            detail: {type: string, nullable: true, description: Why it failed.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                audits:
                  - dry_run: true
                    missing: 3
                    extra: 0
                    wrong_end: 0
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
      tags: [orders]
      operationId: requestAudit
      x-scope: grants
      summary: Compare our grants with Boomstream's buyers
      description: |
        Finds what is missing there, extra there, or ends wrongly. With `dry_run: false` it repairs that, with at most
        `budget` calls that change something. Emits `audit_requested`.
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
                budget: {type: integer, minimum: 0, maximum: 100000, default: 100}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {dry_run: false, budget: 50}
      responses:
        '202':
          description: Accepted; watch it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accepted'}
              example:
                request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
                watch: /v1/requests/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e93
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
                message: 'This key was used for another request before: take a new one.'
                field: Idempotency-Key
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/requests/{request_id}:
    parameters:
      - name: request_id
        in: path
        required: true
        schema: {type: string, format: uuid}
    get:
      tags: [orders]
      operationId: getRequest
      x-scope: read
      summary: What became of a request
      description: Requests are remembered for 30 days.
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
              example: {error: request_not_found, message: There is no such request., field: request_id}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/today:
    get:
      tags: [looking]
      operationId: getToday
      x-scope: read
      summary: What the page Today says to the caller
      description: |
        The same words as on the site's page `/admin`; the bot's `/admin` shows them, too. The caller gets only the lines
        for which they hold the right.
      parameters:
        - $ref: '#/components/parameters/Lang'
        - name: time_zone
          in: query
          description: In which it is today; by its IANA name.
          schema: {type: string, default: UTC, example: Europe/Kyiv}
      responses:
        '200':
          description: As it is now.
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
                            fault, stuck, stuck_student, away, ends. Daemons add their own kinds, such as sales and homework.
                        sentence: {type: string}
                        facts: {type: string, description: May be empty.}
                        cause: {type: string, description: The cause of a fault; may be empty.}
                        advice: {type: string, description: The remedy of a fault; empty in other lines.}
                        is_news: {type: boolean, description: 'true: something has happened today, and nothing waits.'}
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

  /v1/trouble:
    get:
      tags: [trouble]
      operationId: listTrouble
      x-scope: read
      summary: What only a person can put right
      description: |
        Whoever found it: readings of Stepik, calls to Boomstream, comparisons with it. The same list as on the site's page
        `/admin/trouble`; authors see their own courses'. A refusal that is retried automatically is in `/v1/failures`
        at once, and here after two minutes.
      parameters:
        - $ref: '#/components/parameters/Lang'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                required: [trouble, next_cursor]
                properties:
                  trouble:
                    type: array
                    items:
                      type: object
                      required: [kind, course_id, sentence, detail, advice, people, since, user_id, email, page]
                      properties:
                        kind:
                          type: string
                          description: |
                            Each daemon declares its own kinds, so expect others than these. For operators, without a course:
                            letters, payments, backup, backup_proof. In a course: stepik_away: Stepik does not answer;
                            sweeps_late: the daemon that reads Stepik is behind;
                            grants_failing, revocations_failing: calls have failed or had no readable outcome for two minutes;
                            calls_late: calls have not gone out for three minutes;
                            stepik: keys or rights keep results from being read; boomstream: it refuses the key; subscription_gone: a subscription of
                            the course is unknown there; refused: grants that wait for a person, see `/v1/failures`; devices: a
                            student has used up theirs, see `/v1/devices`; foreign_buyers: see
                            `/v1/courses/{course_id}/foreign-buyers`; buyers_missing: Boomstream has lost more than one comparison
                            repairs; codes_shared: students of several authors keep a code that all of these know, because
                            Boomstream did not take another one; subscription_type, move_stopped: see
                            `/v1/courses/{course_id}/subscription`; free_lessons: see `/v1/courses/{course_id}/free-lessons`.
                        course_id: {type: integer, format: int64, minimum: 1, nullable: true, description: 'Null: the whole installation.'}
                        sentence: {type: string, description: For people.}
                        detail: {type: string, description: In the words of Stepik or Boomstream; may be empty.}
                        advice: {type: string, description: The remedy.}
                        people: {type: integer, minimum: 0, description: Whom it keeps waiting; 0 where that is not known.}
                        since: {$ref: '#/components/schemas/MaybeTime'}
                        user_id: {type: string, format: uuid, nullable: true, description: Where it is one student's.}
                        email: {type: string, nullable: true}
                        page: {type: string, description: 'Where on the site help is.'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                trouble:
                  - kind: devices
                    course_id: 247644
                    sentence: "Anna Example can't watch on a new device: Boomstream's limit is used up."
                    detail: ''
                    advice: Open “Health” in the admin area and press “Give new devices”.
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
      x-scope: none
      summary: The school's own name, mark and colour
      responses:
        '200': &school
          description: As it is now. Pages, letters and the Mini App follow within seconds.
          content:
            application/json:
              schema:
                type: object
                required: [name, accent, mark]
                properties:
                  name: {type: string, nullable: true}
                  accent: {type: string, nullable: true, description: 'As it was chosen. Where it would be hard to read, pages show it darker or lighter.'}
                  mark: {type: string, nullable: true, description: Path of the picture on this site.}
              example: {name: Python School, accent: '#7a3ea8', mark: null}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [courses]
      operationId: putSchool
      x-scope: none
      summary: Set them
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
                name: {type: string, nullable: true, maxLength: 60, description: 'Left out, or null: Coursegate.'}
                accent: {type: string, nullable: true, pattern: '^#[0-9A-Fa-f]{6}$', description: "Left out, or null: the site's own."}
                mark: {type: string, nullable: true, description: 'A PNG or JPEG in base64, of at most 700 KB; it is made smaller. Null: none. Left out: as it was.'}
            example: {name: Python School, accent: '#7a3ea8'}
      responses:
        '200': *school
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '409': {$ref: '#/components/responses/KeyReused'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/boomstream/writes:
    get:
      tags: [trouble]
      operationId: getBoomstreamWrites
      x-scope: read
      summary: Whether changes at Boomstream are paused
      responses:
        '200': &writes
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                required: [paused, since, by, reason, waiting]
                properties:
                  paused: {type: boolean}
                  since: {$ref: '#/components/schemas/MaybeTime'}
                  by: {type: string, nullable: true}
                  reason: {type: string, nullable: true}
                  waiting:
                    type: object
                    description: Changes that are still to be made, in the courses that the caller sees.
                    required: [to_open, to_close, to_change]
                    properties:
                      to_open: {type: integer, minimum: 0}
                      to_close: {type: integer, minimum: 0}
                      to_change: {type: integer, minimum: 0}
              example:
                paused: true
                since: '2026-01-02T03:04:05.678901Z'
                by: ops@example.org
                reason: Boomstream moves to other servers tonight.
                waiting: {to_open: 12, to_close: 0, to_change: 1}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [trouble]
      operationId: switchBoomstreamWrites
      x-scope: grants
      summary: Pause all changes at Boomstream, or let them go on
      description: |
        For ops and admins. Holds for all courses and daemons from the answer on; calls that are on their way end. Reading goes on.
        What waits is neither lost nor failed, and goes on in its order.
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

  /v1/courses/{course_id}/foreign-buyers:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [trouble]
      operationId: listForeignBuyers
      x-scope: read
      summary: Buyers at Boomstream that were not made here
      description: Made by hand or by another system, as the last comparison found them. They are left as they are until somebody decides.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: Those of students first.
          content:
            application/json:
              schema:
                type: object
                required: [buyers, count, of_students, next_cursor]
                properties:
                  buyers:
                    type: array
                    items:
                      type: object
                      required: [buyer_id, email, subscription_code, lessons, ends_at, left_alone, user_id]
                      properties:
                        buyer_id: {type: string, format: uuid}
                        email: {type: string}
                        subscription_code: {type: string}
                        lessons: {type: integer, minimum: 0, description: How many lessons of the course the subscription opens.}
                        ends_at: {$ref: '#/components/schemas/MaybeTime'}
                        left_alone: {type: boolean, description: Somebody has decided so.}
                        user_id: {type: string, format: uuid, nullable: true, description: The student whose e-mail it is.}
                  count: {type: integer, minimum: 0}
                  of_students: {type: integer, minimum: 0}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                buyers:
                  - buyer_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94
                    email: anna@example.org
                    subscription_code: SBX00001
                    lessons: 1
                    ends_at: null
                    left_alone: false
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                count: 12
                of_students: 9
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [orders]
      operationId: decideOnForeignBuyers
      x-scope: grants
      summary: Take them over, or leave them alone
      description: |
        Taken over, a buyer is the student's: they watch by their own code, the old one ends, and the course's end holds for them.
        `keep`: where the rules open nothing of the subscription to the student, its lessons are opened by hand, so that nobody
        loses anything; `rules`: there it closes until they pass. `leave`: all of the course stay as they are and are no
        trouble any more. At most 500 at a time. Emits `takeover_requested`.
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
              required: [wish, reason]
              properties:
                wish: {type: string, enum: [keep, rules, leave]}
                buyer: {type: string, format: uuid, description: 'Only this one; left out: all that belong to students.'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {wish: keep, reason: They bought the course before we came here.}
      responses:
        '202':
          description: Accepted; watch them.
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
      tags: [trouble]
      operationId: listFailures
      x-scope: read
      summary: Grants that failed, by cause
      description: The people behind a cause are told by `/v1/grants?state=failed&provider_reason=…`.
      parameters:
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: The largest first.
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
                      required: [course_id, provider_reason, for_person, grants, people, since, next_try_at]
                      properties:
                        course_id: {$ref: '#/components/schemas/StepikId'}
                        provider_reason: {type: string, description: What Boomstream answered; may be empty.}
                        for_person: {type: boolean, description: They wait for a person; else they are tried again by themselves.}
                        grants: {type: integer, minimum: 1}
                        people: {type: integer, minimum: 1}
                        since: {$ref: '#/components/schemas/Time'}
                        next_try_at: {$ref: '#/components/schemas/MaybeTime'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                failures:
                  - course_id: 247644
                    provider_reason: subscription not found
                    for_person: true
                    grants: 17
                    people: 12
                    since: '2026-01-02T03:04:05.678901Z'
                    next_try_at: null
                next_cursor: null
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/failures/retry:
    post:
      tags: [trouble]
      operationId: retryFailures
      x-scope: grants
      summary: Order all that failed by one cause again
      description: At most 500 at a time, those that have waited longest. Each is an order as of `/v1/grants`.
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
              required: [course, provider_reason, for_person, reason]
              properties:
                course: {$ref: '#/components/schemas/StepikId'}
                provider_reason: {type: string, description: 'This and for_person as `/v1/failures` has them.'}
                for_person: {type: boolean}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {course: 247644, provider_reason: subscription not found, for_person: true, reason: it is there now}
      responses:
        '202':
          description: Accepted; watch them.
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

  /v1/parked-messages:
    get:
      tags: [trouble]
      operationId: listParked
      x-scope: read
      summary: Queues with messages that a daemon put aside
      description: For ops and admins.
      responses:
        '200':
          description: As it is now.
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
                      required: [queue, parked]
                      properties:
                        queue: {type: string}
                        parked: {type: integer, minimum: 1}
              example:
                queues:
                  - {queue: boomstream-grant.passes, parked: 1}
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/parked-messages/{queue}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}, example: boomstream-grant.passes}
    get:
      tags: [trouble]
      operationId: previewParked
      x-scope: read
      summary: The messages of one queue that were put aside
      description: Those that fit, among the first 20,000. It is what POST would do, too.
      parameters:
        - {name: message_id, in: query, schema: {type: string}}
        - {name: put_aside_for, in: query, schema: {type: string}, description: A part of the `reason`.}
        - {name: student, in: query, schema: {type: string}, description: 'E-mail, name or Stepik id.'}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - {name: from, in: query, schema: {type: string, format: date-time}, description: When it failed first.}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 20000, default: 50}}
      responses:
        '200':
          description: The oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [found, done_already, more, causes, messages]
                properties:
                  found: {type: integer}
                  done_already: {type: integer, description: Their effect is there. A redrive leaves them out and takes them away.}
                  more: {type: boolean, description: The queue has more than were looked at.}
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
                      required: [message_id, type, reason, handler, error, failed_at, done_already, body]
                      properties:
                        message_id: {type: string}
                        type: {type: string}
                        reason: {type: string, description: Why it was put aside.}
                        handler: {type: string}
                        error: {type: string, description: What the handler said last.}
                        failed_at: {type: string}
                        done_already: {type: boolean}
                        body: {type: string, description: 'Its beginning, of the first 300.'}
              example:
                found: 1
                done_already: 0
                more: false
                causes: [{reason: unreadable, messages: 1}]
                messages:
                  - message_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec1
                    type: lesson_passed
                    reason: unreadable
                    handler: boomstream_grant.on_lesson_passed
                    error: 'lesson_id is missing'
                    failed_at: '2026-01-02T03:04:05.678901Z'
                    done_already: false
                    body: '{}'
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [trouble]
      operationId: putBackParked
      x-scope: grants
      summary: Put messages back into their queue
      description: |
        Those that GET shows for the same choice, but for what is done already. Sent again under its Idempotency-Key, it is written
        down once, and what is still put aside goes back.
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
                message_id: {type: string, description: 'Only this one; left out: all.'}
                put_aside_for: {type: string, minLength: 1, description: A part of the `reason`.}
                student: {type: string}
                course: {$ref: '#/components/schemas/StepikId'}
                from: {type: string, format: date-time}
                to: {type: string, format: date-time}
                forget: {type: boolean, description: 'They are gone for good, and do not go back.'}
                reason: {$ref: '#/components/schemas/Reason'}
            example: {reason: the daemon understands them now}
      responses:
        '200':
          description: They are forgotten.
          content:
            application/json:
              schema:
                type: object
                required: [forgotten, more]
                properties:
                  forgotten: {type: integer}
                  more: {type: boolean, description: 'The queue has others, which were not looked at.'}
              example: {forgotten: 1, more: false}
        '202':
          description: They go back; `watch` has what becomes of each.
          content:
            application/json:
              schema:
                type: object
                required: [redrive_id, watch, more]
                properties:
                  redrive_id: {type: string, format: uuid}
                  watch: {type: string}
                  more: {type: boolean, description: 'The queue has others, which were not looked at.'}
              example: {redrive_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec2, watch: /v1/redrives/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec2, more: false}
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
      tags: [trouble]
      operationId: redriveResult
      x-scope: read
      summary: What became of messages that were put back
      description: For 30 days.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 20000, default: 20000}, description: Of the list; the numbers count all.}
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema:
                type: object
                required: [queue, asked_at, done, done_before, failed_again, on_the_way, messages]
                properties:
                  queue: {type: string}
                  asked_at: {type: string, format: date-time}
                  done: {type: integer}
                  done_before: {type: integer, description: Left out.}
                  failed_again: {type: integer}
                  on_the_way: {type: integer, description: 'In their queue, or waiting for the next try.'}
                  messages:
                    type: array
                    items:
                      type: object
                      required: [message_id, outcome, reason]
                      properties:
                        message_id: {type: string}
                        outcome: {type: string, enum: [done, done_before, failed_again, on_the_way]}
                        reason: {type: string, description: Why it failed again.}
              example:
                queue: boomstream-grant.passes
                asked_at: '2026-01-02T03:04:05.678901Z'
                done: 1
                done_before: 0
                failed_again: 0
                on_the_way: 0
                messages: [{message_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7ec1, outcome: done, reason: ''}]
        '304': {$ref: '#/components/responses/NotModified'}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NotFound'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/grants/times:
    get:
      tags: [looking]
      operationId: accessTimes
      x-scope: read
      summary: How long it takes today from a pass to the open video
      description: |
        In seconds, at most: Stepik does not say when a lesson was passed, only that it was not yet at the read before. What
        was caught up does not count.
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}}
        - name: time_zone
          in: query
          description: In which it is today; by its IANA name.
          schema: {type: string, default: UTC, example: Europe/Kyiv}
      responses:
        '200':
          description: As of now; hours without any are left out.
          content:
            application/json:
              schema:
                type: object
                required: [today, hours]
                properties:
                  today: {$ref: '#/components/schemas/Times'}
                  hours:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/Times'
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
      tags: [looking]
      operationId: streamEvents
      x-scope: read
      summary: Watch events as they happen
      description: |
        Server-sent events from the event log: `event` is the event's type, `id` its place in the log, `data`
        the event's own data with `event_id`, `time` and `type`. The types and their data are described in
        `proto-schemas/events`. Starts now, or after `Last-Event-ID`, or at `since`; nothing in between is left out. An
        `id` without an event comes first and whenever 15 seconds were quiet, so that a client that has seen no event yet
        resumes as well. A client that reads too slowly is cut and resumes. An id is `xid.seq`, with the transactions that
        were running when the stream began behind it as long as they matter; send it back as it came.
      parameters:
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: Only events of this course.}
        - {name: types, in: query, schema: {type: string}, description: 'Only these types, comma separated.', example: 'grant_issued,grant_failed'}
        - {name: since, in: query, schema: {type: string, format: date-time}, description: At most 30 days ago.}
        - {name: Last-Event-ID, in: header, schema: {type: string, pattern: '^[0-9]+(\.[0-9]+)+$'}}
      responses:
        '200':
          description: A stream without end.
          content:
            text/event-stream:
              schema: {type: string}
              example: |
                id: 4711.22
                event: lesson_passed
                data: {"backfill":false,"course_id":247644,"event_id":"018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e94","lesson_id":1140055,"passed_before":"2026-01-02T03:09:05.000000Z","seen_at":"2026-01-02T03:09:05.100000Z","stepik_user_id":900000101,"time":"2026-01-02T03:09:05.102000Z","type":"lesson_passed"}
        '400': {$ref: '#/components/responses/BadInput'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/TooManyRequests'}
        '404': {$ref: '#/components/responses/CourseNotFound'}
        '503': {$ref: '#/components/responses/Unavailable'}

  /v1/courses/{course_id}/numbers:
    parameters:
      - $ref: '#/components/parameters/CourseId'
    get:
      tags: [looking]
      operationId: courseNumbers
      x-scope: read
      summary: How a course goes
      description: |
        Who takes it, and for each lesson in course order how many people have passed it, have its video open, and have
        played it here. Grants per day are those of the last thirty days, in UTC.
      responses:
        '200':
          description: As of now.
          content:
            application/json:
              schema:
                type: object
                required: [course_id, enrolled, active, lessons, days]
                properties:
                  course_id: {$ref: '#/components/schemas/StepikId'}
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
      tags: [looking]
      operationId: courseStudents
      x-scope: read
      summary: The people behind a course's numbers
      parameters:
        - {name: show, in: query, schema: {type: string, enum: [enrolled, active, passed], default: enrolled}}
        - {name: lesson, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: 'With `passed`, which needs it.'}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Cursor'
      responses:
        '200':
          description: By Stepik id.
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
                      required: [stepik_user_id, user_id, email, name, date_joined, last_viewed, passed_before]
                      properties:
                        stepik_user_id: {$ref: '#/components/schemas/StepikId'}
                        user_id: {type: string, format: uuid, nullable: true, description: null without an account here.}
                        email: {type: string}
                        name: {type: string}
                        date_joined: {$ref: '#/components/schemas/MaybeTime'}
                        last_viewed: {$ref: '#/components/schemas/MaybeTime'}
                        passed_before: {$ref: '#/components/schemas/MaybeTime'}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                students:
                  - stepik_user_id: 900000101
                    user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                    email: anna@example.org
                    name: Anna
                    date_joined: '2025-12-01T10:11:12.188000Z'
                    last_viewed: '2026-01-02T03:01:00.000000Z'
                    passed_before: null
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
      tags: [looking]
      operationId: auditLog
      x-scope: read
      summary: Who did what, when, why and from where
      description: Every write by a person or a tool, newest first. What was secret never stands in it.
      parameters:
        - {name: person, in: query, schema: {type: string}, description: 'Who did it: part of the e-mail or name, or as the log names people (user/<id>, admin-token).'}
        - {name: what, in: query, schema: {type: string}, description: 'grant.revoke, or grant for all that begin so.'}
        - {name: target, in: query, schema: {type: string}, description: 'To what: course/5 and all below it; an e-mail is that user.'}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: 'What was done about this course, its people included.'}
        - {name: daemon, in: query, schema: {type: string}, description: 'What this daemon wrote, or what people did through it: guest-list.'}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Not included.}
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
                      required: [id, at, who, on_behalf_of, what, target, course_id, before, after, why, request_id, address, api_key_id, through, daemon, received_at]
                      properties:
                        id: {type: integer}
                        at: {type: string, format: date-time}
                        who: {type: string}
                        on_behalf_of: {type: string, nullable: true}
                        what: {type: string}
                        target: {type: string}
                        course_id: {type: integer, nullable: true}
                        before: {nullable: true}
                        after: {nullable: true}
                        why: {type: string, nullable: true}
                        request_id: {type: string}
                        address: {type: string, nullable: true}
                        api_key_id: {type: string, format: uuid, nullable: true, description: The program of `who`.}
                        through: {type: string, nullable: true, description: 'The daemon that spoke for `who`: telegram-bot.'}
                        daemon:
                          type: string
                          nullable: true
                          description: |
                            The daemon that wrote the row: web-gateway, or the one whose broker login sent it. The rest of the row is that
                            daemon's word. `login/<name>` for a login that is no daemon's, `broker` for a message that was put into the
                            queue by hand, null in rows that are older than this member.
                        received_at: {type: string, format: date-time, nullable: true, description: When the row of another daemon arrived.}
                  next_cursor: {$ref: '#/components/schemas/NextCursor'}
              example:
                rows:
                  - id: 4711
                    at: '2026-01-02T03:04:05.678901Z'
                    who: admin-token
                    on_behalf_of: olga@example.org
                    what: grant.grant
                    target: user/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f/course/247644/lesson/1140055
                    course_id: 247644
                    before: null
                    after: {request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e90}
                    why: solved it on paper
                    request_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e77
                    address: 192.0.2.7
                    api_key_id: null
                    through: null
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

  /v1/why:
    get:
      tags: [looking]
      operationId: why
      x-scope: read
      summary: Why is this lesson open or locked for this student
      description: |
        The whole trail: rule, progress with the steps that are missing, when Stepik was last read, grants with the
        provider's answers and the next try. `stage` is where it stands; `student` has the one sentence and the one
        action, in `lang`, else the caller's Accept-Language, else the student's own language; `ops` has event ids, the
        queues where the next step waits, and what is wrong with either connection.
      parameters:
        - {name: user, in: query, schema: {$ref: '#/components/schemas/UserName'}, description: 'Id or e-mail. Either this or stepik_user.'}
        - {name: stepik_user, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: A student who may have no account here.}
        - {name: course, in: query, schema: {$ref: '#/components/schemas/StepikId'}, description: May be left out when only one course has the lesson.}
        - {name: lesson, in: query, required: true, schema: {$ref: '#/components/schemas/StepikId'}}
        - $ref: '#/components/parameters/Lang'
      responses:
        '200':
          description: The trail.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Why'}
              example:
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
                  vanished: false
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
                      - {step_id: 4818237, position: 12, link: 'https://stepik.org/lesson/1140055/step/12'}
                    passed_after: null
                    passed_before: null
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
                  decision: {open: false, reason: not_passed, detail: Opens when every task of the lesson is passed on Stepik., by: null, because: null, for_student: null, decided_at: '2026-01-02T03:04:05.200000Z'}
                  grants: []
                student:
                  sentence: 'The video opens when all tasks of “Hello” are solved: 11 of 12 so far.'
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
              example: {error: lesson_not_found, message: No course here has lesson 999., field: lesson}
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
      description: A person's own key.
    session:
      type: apiKey
      in: cookie
      name: __Host-session
      description: The cookie that signing in on the site gives.

  parameters:
    Actor:
      name: X-Actor
      in: header
      description: The person this is done for, as the audit log is to name it. By a daemon, the user id.
      schema: {type: string, minLength: 1, maxLength: 100}
      example: olga@example.org
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: Any text of up to 200 printable characters that is used for this one request.
      schema: {type: string, minLength: 1, maxLength: 200}
      example: 7f8a1c9e-connect-anna
    IfMatch:
      name: If-Match
      in: header
      description: The ETag of what this change was made for; refused when somebody has changed that meanwhile.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      schema: {type: integer, minimum: 1, maximum: 500, default: 50}
    Cursor:
      name: cursor
      in: query
      description: next_cursor of the page before.
      schema: {type: string}
    Lang:
      name: lang
      in: query
      description: Of the sentences; else Accept-Language, else the student's own.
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
    StudentEnd:
      description: The end as it is now.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [course_id, access_until, course_access_until, stays_open]
            properties:
              course_id: {$ref: '#/components/schemas/StepikId'}
              access_until: {$ref: '#/components/schemas/MaybeTime'}
              course_access_until: {$ref: '#/components/schemas/MaybeTime'}
              stays_open:
                type: array
                description: What was bought or given, and lasts longer than the student's own end.
                items:
                  type: object
                  required: [cause, until, lessons]
                  properties:
                    cause: {type: string}
                    until: {$ref: '#/components/schemas/MaybeTime'}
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
              value: {error: unknown_field, message: There is no such field., field: emial}
            wrongType:
              value: {error: wrong_type, message: 'This must be a whole number, not string.', field: stepik_user_id}
            invalidValue:
              value: {error: invalid_value, message: This is not an e-mail address such as name@example.org., field: email}
            missingField:
              value: {error: missing_field, message: This is required., field: email}
            invalidJson:
              value: {error: invalid_json, message: The body is not valid JSON (at byte 12).}
    Unauthorized:
      description: '`unauthorized`: no token or key, or one that is not known here (any more).'
      headers:
        WWW-Authenticate:
          schema: {type: string}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: unauthorized, message: 'A token or key is needed: Authorization: Bearer <token>.'}
    NobodySignedIn:
      description: |
        `unauthorized`: no key, or one that is not known here (any more). Where a session of the site is enough: none of
        that either.
      headers:
        WWW-Authenticate:
          schema: {type: string}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: unauthorized, message: 'This key is not known here, or not any more.'}
    NotFound:
      description: '`not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: not_found, message: There is nothing of yours under this id., field: id}
    Outdated:
      description: '`outdated`: it is not any more what `If-Match` names. Nothing was changed.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: outdated, message: 'Somebody has changed this since you read it: read it again.', field: If-Match}
    KeyReused:
      description: '`idempotency_key_reused`, `limit_reached`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: idempotency_key_reused
            message: 'This key was used for another request before: take a new one.'
            field: Idempotency-Key
    Forbidden:
      description: '`forbidden`: the key has not this scope, or its owner may not do this.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: forbidden, message: This key has no scope "grants".}
    TooManyRequests:
      description: '`too_many_requests`: the key has used up its minute.'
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
      description: As `If-None-Match` has it already.
      headers:
        ETag:
          schema: {type: string}
    UserNotFound:
      description: '`user_not_found`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example: {error: user_not_found, message: There is no such user., field: id}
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
      description: '`course_ambiguous`: several courses have the lesson. Of `/v1/why` also `structure_unknown`.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: course_ambiguous
            message: 'Several courses have this lesson; name one of them: 247644, 247645.'
            field: course
    StructureUnknown:
      description: '`structure_unknown`: Stepik has not been read yet; the message says what stands in the way.'
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: structure_unknown
            message: 'The lessons of this course have not been read from Stepik yet. That usually takes less than a minute after connecting it: try again then.'
            field: course_id
    Unavailable:
      description: |
        `database_unavailable`: nothing was changed, try again after `Retry-After` seconds. `outcome_unknown`: the
        connection broke while committing; look, or repeat with the same Idempotency-Key. `unavailable`: something else that
        this needs is away or has too much to do.
      headers:
        Retry-After:
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}
          example:
            error: database_unavailable
            message: The database can't be reached right now. Nothing was changed; try again in a few seconds.

  schemas:
    Account:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          required: [time_zone, notices, roles, identities, api_keys]
          properties:
            time_zone: {type: string}
            notices: {$ref: '#/components/schemas/Notices'}
            roles: {$ref: '#/components/schemas/Roles'}
            identities:
              type: array
              description: Accounts elsewhere that sign the person in here.
              items:
                type: object
                required: [way, account]
                properties:
                  way: {type: string, description: 'google, telegram or stepik.'}
                  account: {type: string, description: By which the person knows it; may be empty.}
            api_keys:
              type: array
              description: At most 20, the newest first.
              items:
                type: object
                required: [key_id, name, hint, scopes, created_at, expires_at, last_used_at]
                properties:
                  key_id: {type: string, format: uuid}
                  name: {type: string}
                  hint: {type: string, description: Its first characters.}
                  scopes: {type: array, items: {type: string, description: "as the services declare them: me, read, grants, courses, people, …"}}
                  created_at: {$ref: '#/components/schemas/Time'}
                  expires_at: {$ref: '#/components/schemas/MaybeTime'}
                  last_used_at: {$ref: '#/components/schemas/MaybeTime'}
    Notices:
      type: object
      description: How the person hears from us, and between which hours not; both ends or none.
      properties:
        by_email: {type: boolean}
        by_telegram: {type: boolean}
        quiet_from: {$ref: '#/components/schemas/Clock'}
        quiet_to: {$ref: '#/components/schemas/Clock'}
    Clock: {type: string, nullable: true, pattern: '^[0-2][0-9]:[0-5][0-9]$', description: In the person's time zone.}
    OwnLesson:
      type: object
      required: [course_id, lesson_id, title, path, state, state_word, sentence, action, link]
      properties:
        course_id: {$ref: '#/components/schemas/StepikId'}
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        path: {type: string, description: The lesson's page on this site.}
        state: {type: string, enum: [open, moving, locked]}
        state_word: {type: string, description: The same in the reader's language.}
        sentence: {type: string, description: Why it is so.}
        action: {type: string, description: What to do next; empty when there is nothing.}
        link: {type: string, format: uri-reference, nullable: true, description: "On Stepik, or a page of this site: /shop?course=5"}
    Error:
      type: object
      required: [error, message]
      description: A bulk request that is refused carries its report besides.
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
            - given_by_environment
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

    Email: {type: string, format: email, maxLength: 254, description: Who never gave one has an address in `no-mail.invalid`; no letter goes there.}
    StepikId: {type: integer, format: int64, minimum: 1}
    Locale: {type: string, enum: [ru, uk, en], default: ru}
    Key: {type: string, minLength: 1, maxLength: 512}
    Reason: {type: string, minLength: 1, maxLength: 500, description: 'For colleagues: it goes into the audit log, and no student reads it.'}
    ForStudent: {type: string, maxLength: 500, description: 'What the student concerned reads about it. Left out or empty: a neutral sentence.'}
    Part: {type: integer, minimum: 1, maximum: 99, description: The order of the lesson's videos.}
    MediaCode: {type: string, pattern: '^[A-Za-z0-9]{8}$', example: HOP3CJoH}
    SubscriptionCode: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', description: "Left out: the course's default."}
    RuleName: {type: string, enum: [on_pass, always, on_enrolment, with_previous, after_days, manual]}
    GrantState: {type: string, enum: [wanted, asked, confirmed, failed, revoked]}
    NextCursor: {type: string, nullable: true}
    UserName: {type: string, description: A user's id or e-mail.}
    Time: {type: string, format: date-time}
    Times:
      type: object
      required: [count, p50, p95, p99]
      properties:
        count: {type: integer, minimum: 0, description: Videos.}
        p50: {type: number}
        p95: {type: number}
        p99: {type: number}
    MaybeTime: {type: string, format: date-time, nullable: true}

    User:
      type: object
      required: [id, email, first_name, last_name, stepik_user_id, telegram_id, phone, role, locale, has_boom_code, code_version, created_at]
      properties:
        id: {type: string, format: uuid}
        email: {$ref: '#/components/schemas/Email'}
        first_name: {type: string}
        last_name: {type: string}
        stepik_user_id: {type: integer, format: int64, nullable: true}
        telegram_id: {type: integer, format: int64, nullable: true}
        phone: {type: string, nullable: true, description: "Digits, with the country's code. Written down by staff; the bot knows by it who somebody is."}
        role:
          type: string
          enum: [student, author, operator]
          deprecated: true
          description: Always student. What somebody may do beyond that is told by `/v1/users/{id}/roles`.
        locale: {$ref: '#/components/schemas/Locale'}
        has_boom_code: {type: boolean}
        code_version: {type: integer, description: Grows by one with each new code.}
        created_at: {$ref: '#/components/schemas/Time'}
    TypedText: {type: string, minLength: 1, maxLength: 2000, description: Plain text. Nothing in it is markup.}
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
        answer: {$ref: '#/components/schemas/TypedText'}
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
      required: [question_id, user_id, asker, course_id, course, in_bot, waits_since, is_student, passed, lessons, messages]
      properties:
        question_id: {type: string, format: uuid}
        user_id: {type: string, format: uuid}
        asker: {type: string, description: 'The name, else the name at Telegram, else the e-mail.'}
        course_id: {type: integer, format: int64, nullable: true, description: 'Null: a question to the school.'}
        course: {type: string, description: The title.}
        in_bot: {type: boolean, description: The answer goes to the bot's chat.}
        waits_since: {$ref: '#/components/schemas/MaybeTime'}
        is_student: {type: boolean, description: 'The course lists the asker, or has opened a video for the asker.'}
        passed: {type: integer, description: The lessons of the course that the asker has passed.}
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
        path: {type: string, description: On this site.}
        url: {type: string, nullable: true, description: 'The whole address; null where APP_URL is not set.'}
        expires_at: {$ref: '#/components/schemas/Time'}
    TeamRights:
      type: array
      description: |
        `sales`, `refunds` and `large_codes` hold in all courses of the author who gave them. `sign_in_links` needs `students`;
        `refunds` and `large_codes` need `sales`; `exports` needs one of the two.
      items: {type: string, enum: [students, homework, course, sales, sign_in_links, exports, refunds, large_codes, free_access]}
    TeamInvitation:
      type: object
      additionalProperties: false
      required: [id, rights, expires_at, accepted_by]
      properties:
        id: {type: string, format: uuid}
        rights: {$ref: '#/components/schemas/TeamRights'}
        expires_at: {type: string, format: date-time}
        accepted_by: {type: string, nullable: true, description: The name of the person who waits to be confirmed.}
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
            required: [user_id, name, email, rights, has_joined]
            properties:
              user_id: {type: string, format: uuid}
              name: {type: string}
              email: {type: string, description: Empty for an account without one.}
              rights: {$ref: '#/components/schemas/TeamRights'}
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
          course_id: {type: integer, format: int64, nullable: true, description: Of an author.}
    Student:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          required: [telegram_username, created_by, courses]
          properties:
            telegram_username: {type: string}
            created_by: {type: string, nullable: true, description: As the audit log names people.}
            courses: {type: array, items: {$ref: '#/components/schemas/StepikId'}, description: 'Where Stepik lists the person, of those that the caller sees.'}
    Import:
      type: object
      required: [import_id, file_name, state, created_at, total, new, created, known, fills, filled, refused, people, linked, encoding, separator]
      properties:
        import_id: {type: string, format: uuid}
        file_name: {type: string}
        state: {type: string, enum: [looked_at, running, done]}
        created_at: {$ref: '#/components/schemas/Time'}
        total: {type: integer, minimum: 0, description: Rows; the sum of the next six.}
        new: {type: integer, minimum: 0, description: Not created yet.}
        created: {type: integer, minimum: 0}
        known: {type: integer, minimum: 0, description: 'They have an account already, which stays as it is.'}
        fills: {type: integer, minimum: 0, description: They bring what an account lacks. Nothing that is there changes.}
        filled: {type: integer, minimum: 0}
        refused: {type: integer, minimum: 0}
        people: {type: integer, minimum: 0, description: 'Once it is started: whose accounts the importer has made, of those created, filled and known.'}
        linked: {type: integer, minimum: 0, description: 'Of these: linked to Stepik, so that their progress is watched. The others are looked up there by e-mail.'}
        unused_columns: {type: array, items: {type: string}, maxItems: 20, description: The first 20. Not in lists of imports.}
        encoding: {type: string, description: 'As the table was read: UTF-8, UTF-16, windows-1251, ….'}
        separator: {type: string, description: 'What stands between its cells; empty: there is one column.'}
    ImportOutcome: {type: string, enum: [new, created, known, fills, filled, refused]}
    UserWithCode:
      allOf:
        - $ref: '#/components/schemas/User'
        - type: object
          properties:
            boom_code:
              type: string
              pattern: '^[0-9]{9}$'
              description: The code that was generated, in this answer only. Left out when the caller gave it.

    Course:
      type: object
      required: [course_id, title, state, source, stepik_client_id, has_boomstream_key, default_subscription, access_until, sweep_seconds, contact, connected_at, changed_at]
      properties:
        course_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        state: {type: string, enum: [connected, paused]}
        source: {type: string, enum: [environment, admin]}
        stepik_client_id: {type: string}
        has_boomstream_key: {type: boolean}
        default_subscription: {type: string, nullable: true}
        access_until: {$ref: '#/components/schemas/MaybeTime'}
        sweep_seconds: {type: integer, nullable: true}
        contact: {type: string, nullable: true, description: 'How students reach the author: an e-mail, a name at Telegram, or an address.'}
        connected_at: {$ref: '#/components/schemas/Time'}
        changed_at: {$ref: '#/components/schemas/Time'}
    CourseHealth:
      type: object
      required: [ok, problems]
      description: How reading the course from Stepik goes. More than ok and problems once it was read.
      properties:
        ok: {type: boolean}
        problems: {type: array, items: {type: string}, description: Sentences an author understands.}
        token_state: {type: string}
        can_view_grades: {type: boolean}
        has_learners_group: {type: boolean}
        last_good_sweep_at: {$ref: '#/components/schemas/MaybeTime'}
        last_structure_at: {$ref: '#/components/schemas/MaybeTime'}
        last_error: {type: string, nullable: true}
        checked_at: {$ref: '#/components/schemas/MaybeTime'}
        students: {type: integer}
        pages_done: {type: integer}
        pages_expected: {type: integer}
    CourseFault:
      type: string
      enum:
        - stepik_away
        - stepik_busy
        - wrong_secret
        - course_not_found
        - grade_book_not_visible
        - grade_book_needs_plan
        - grade_book_refused
        - learners_not_visible
        - boomstream_away
        - boomstream_unclear
        - wrong_api_key
        - subscription_not_found
        - lessons_refused
        - learner_search_refused
        - buyer_calls_refused
    ProviderHealth:
      type: object
      required: [ok, problem]
      description: How Boomstream answers. More than ok and problem once it was asked.
      properties:
        ok: {type: boolean}
        problem: {type: string, nullable: true}
        last_ok_at: {$ref: '#/components/schemas/MaybeTime'}
        circuit: {type: string}
        rate_per_second: {type: number}
        waiting_fresh: {type: integer}
        waiting_backfill: {type: integer}
        ends_to_follow: {type: integer, minimum: 0, description: Buyers that Boomstream is still to be told another end of access of.}
    WholeCourse:
      allOf:
        - $ref: '#/components/schemas/Course'
        - type: object
          required: [structure_known, modules, lessons_without_video, videos_without_lesson, lessons_nobody_can_pass, subscriptions, rules, health, provider]
          properties:
            structure_known: {type: boolean, description: false until Stepik was read for the first time.}
            modules:
              type: array
              items:
                type: object
                required: [module_id, title, position, lessons]
                properties:
                  module_id: {$ref: '#/components/schemas/StepikId'}
                  title: {type: string}
                  position: {type: integer}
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
            lessons_without_video: {type: array, items: {$ref: '#/components/schemas/ShortLesson'}}
            videos_without_lesson:
              type: array
              description: Attached to lessons that are not, or no longer, in the course.
              items: {$ref: '#/components/schemas/MediaPart'}
            lessons_nobody_can_pass:
              type: array
              description: Without a single task; they open by the rule given here.
              items:
                allOf:
                  - $ref: '#/components/schemas/ShortLesson'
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
      required: [lesson_id, title, position, gradable_steps, vanished]
      properties:
        lesson_id: {$ref: '#/components/schemas/StepikId'}
        title: {type: string}
        position: {type: integer}
        gradable_steps: {type: integer}
        vanished: {type: boolean, description: It was there once; Stepik no longer lists it.}
    ShortLesson:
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
      required: [subscription_code, free_lessons, playing_lessons, problems]
      properties:
        subscription_code: {type: string, nullable: true}
        free_lessons: {type: array, items: {type: integer, format: int64}, description: Those that are to play for strangers.}
        playing_lessons: {type: array, items: {type: integer, format: int64}, description: Those that do.}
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
              detail: {type: string, description: Boomstream's words.}
    SubscriptionUse:
      type: object
      required: [subscription_code, kind, is_default, lessons, videos, exposed_lessons, sentence]
      properties:
        subscription_code: {type: string}
        kind: {type: string, enum: [group, single, null], nullable: true, description: 'Null: not known yet.'}
        is_default: {type: boolean}
        lessons: {type: array, items: {$ref: '#/components/schemas/StepikId'}}
        videos: {type: integer}
        exposed_lessons:
          type: integer
          description: Lessons that anybody with the subscription's code can open at Boomstream, passed or not.
        sentence: {type: string, description: 'What that means, for an author.'}
    MediaReport:
      type: object
      required: [dry_run, added, changed, unchanged, refused, removed, changed_lessons, rows]
      properties:
        dry_run: {type: boolean}
        added: {type: integer}
        changed: {type: integer}
        unchanged: {type: integer}
        refused: {type: integer}
        removed: {type: integer, description: 'Videos that go, when the whole map is set.'}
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

    OrderAboutLesson:
      type: object
      additionalProperties: false
      required: [user, course, lesson, reason]
      properties:
        user: {$ref: '#/components/schemas/UserName'}
        course: {$ref: '#/components/schemas/StepikId'}
        lesson: {$ref: '#/components/schemas/StepikId'}
        reason: {$ref: '#/components/schemas/Reason'}
        for_student: {$ref: '#/components/schemas/ForStudent'}
    Accepted:
      type: object
      required: [request_id, watch]
      properties:
        request_id: {type: string, format: uuid}
        watch: {type: string, description: Where to look for what became of it.}
    AcceptedCheck:
      allOf:
        - $ref: '#/components/schemas/Accepted'
        - type: object
          required: [estimate_seconds, waiting]
          properties:
            estimate_seconds: {type: integer, minimum: 1, nullable: true}
            waiting: {type: integer, minimum: 0, description: Requests ahead of this one.}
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
        outcome: {type: string, nullable: true, description: 'Of a sync: checked, cooldown, not_enrolled, failed. Of an audit: done, failed.'}
        detail: {type: string, nullable: true, description: 'Why it was refused or failed.'}
        finished_at: {$ref: '#/components/schemas/MaybeTime'}
        audit:
          allOf:
            - $ref: '#/components/schemas/Audit'
            - type: object
              properties:
                findings: {description: What was found. An object or a list., nullable: true}
    Audit:
      type: object
      required: [dry_run, missing, extra, wrong_end, repaired, started_at]
      properties:
        dry_run: {type: boolean}
        missing: {type: integer, description: At Boomstream.}
        extra: {type: integer, description: There without a reason.}
        wrong_end: {type: integer}
        repaired: {type: integer}
        started_at: {$ref: '#/components/schemas/MaybeTime'}

    Grant:
      type: object
      required: [grant_id, subscription_code, state, cause, lane, attempts, provider_reason, next_try_at, wanted_at, asked_at, confirmed_at, revoked_at, revoked_by, revoke_reason, end_date]
      properties:
        grant_id: {type: string, format: uuid}
        subscription_code: {type: string}
        state: {$ref: '#/components/schemas/GrantState'}
        cause: {type: string}
        lane: {type: string, enum: [fresh, backfill]}
        attempts: {type: integer}
        provider_reason: {type: string, nullable: true, description: What Boomstream answered last.}
        next_try_at: {$ref: '#/components/schemas/MaybeTime'}
        wanted_at: {$ref: '#/components/schemas/MaybeTime'}
        asked_at: {$ref: '#/components/schemas/MaybeTime'}
        confirmed_at: {$ref: '#/components/schemas/MaybeTime'}
        revoked_at: {$ref: '#/components/schemas/MaybeTime'}
        revoked_by: {type: string, nullable: true}
        revoke_reason: {type: string, nullable: true}
        end_date: {$ref: '#/components/schemas/MaybeTime'}
    ListedGrant:
      allOf:
        - $ref: '#/components/schemas/Grant'
        - type: object
          required: [user_id, email, course_id, lesson_id, boom_media, passed_after, passed_before, seen_at, changed_at]
          properties:
            user_id: {type: string, format: uuid}
            email: {type: string}
            course_id: {$ref: '#/components/schemas/StepikId'}
            lesson_id: {$ref: '#/components/schemas/StepikId'}
            boom_media: {type: string}
            passed_after: {$ref: '#/components/schemas/MaybeTime'}
            passed_before: {$ref: '#/components/schemas/MaybeTime'}
            seen_at: {$ref: '#/components/schemas/MaybeTime'}
            changed_at: {$ref: '#/components/schemas/MaybeTime'}

    Progress:
      type: object
      required: [enrolled, date_joined, left_at, teaches, known, passed, steps_passed, steps_total, missing_steps, passed_after, passed_before, seen_at, backfill]
      properties:
        enrolled: {type: boolean, description: As a student.}
        date_joined: {$ref: '#/components/schemas/MaybeTime'}
        left_at: {$ref: '#/components/schemas/MaybeTime'}
        teaches: {type: boolean, description: 'Staff of the course on Stepik, which keeps no progress of them.'}
        known: {type: boolean, description: Stepik was asked about this lesson of this student.}
        passed: {type: boolean}
        steps_passed: {type: integer}
        steps_total: {type: integer}
        missing_steps:
          type: array
          items:
            type: object
            required: [step_id, position, link]
            properties:
              step_id: {$ref: '#/components/schemas/StepikId'}
              position: {type: integer, nullable: true}
              link: {type: string, format: uri}
        passed_after: {$ref: '#/components/schemas/MaybeTime'}
        passed_before: {$ref: '#/components/schemas/MaybeTime'}
        seen_at: {$ref: '#/components/schemas/MaybeTime'}
        backfill: {type: boolean}

    Stage:
      type: string
      enum:
        - open
        - revoked
        - access_ended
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
        - stepik_unreadable
        - to_be_bought
        - steps_missing
        - waits_for_days
        - waits_for_previous
        - waits_for_author
        - cannot_be_passed
        - not_in_course
        - wanted
        - asked
        - retrying
        - needs_author
        - being_decided

    Why:
      type: object
      required: [open, stage, user, course, lesson, trail, student, ops]
      properties:
        open: {type: boolean}
        stage: {$ref: '#/components/schemas/Stage'}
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
                last_viewed: {type: string, format: date-time, nullable: true, description: 'The student was last active, as Stepik says.'}
                last_read_at: {type: string, format: date-time, nullable: true, description: When we last read this student.}
            media: {type: array, items: {$ref: '#/components/schemas/MediaPart'}}
            opens_on: {$ref: '#/components/schemas/MaybeTime'}
            access_until: {$ref: '#/components/schemas/MaybeTime'}
            entitlement:
              type: object
              nullable: true
              description: What was bought, given or won, where that opens the lesson.
              required: [slice, source, cause, since, until]
              properties:
                slice: {type: string, description: The daemon that says so., example: guest-list}
                source: {type: string, description: By what it is found there., example: '17'}
                cause: {type: string, description: 'What the student reads, in English.', example: guest list}
                since: {$ref: '#/components/schemas/MaybeTime'}
                until: {$ref: '#/components/schemas/MaybeTime'}
            decision:
              type: object
              nullable: true
              description: What the daemon that opens lessons decided last.
              properties:
                open: {type: boolean}
                reason: {type: string}
                detail: {type: string, description: For colleagues.}
                by: {type: string, nullable: true, description: Who opened or closed it by hand.}
                because: {type: string, nullable: true, description: 'Why, for colleagues.'}
                for_student: {type: string, nullable: true, description: What the student reads about it.}
                decided_at: {$ref: '#/components/schemas/MaybeTime'}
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
              description: The last ones about this student and lesson, newest first.
              items:
                type: object
                required: [event_id, type, recorded_at]
                properties:
                  event_id: {type: string, format: uuid}
                  type: {type: string}
                  recorded_at: {$ref: '#/components/schemas/Time'}
            course_problems: {type: array, items: {type: string}}
            provider_problems: {type: array, items: {type: string}}
