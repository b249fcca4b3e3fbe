# The JSON API of fulfilment, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: tasks
    description: What buyers used their units for. Workers take tasks, do them, and report the result.

paths:
  /v1/tasks/lease:
    post:
      tags: [tasks]
      operationId: leaseTasks
      x-scope: tasks
      summary: Take tasks
      description: >-
        The tasks are yours until `leased_until`; then somebody else gets them. Without any, the answer waits up to `wait` seconds for one to come up. The
        worker is the key; `worker` is what people call it. Eight such calls of one person run at a time, whatever the keys; a further
        one that finds no turn within 4 seconds gets 503 and `Retry-After`.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                most: {type: integer, minimum: 1, maximum: 50, default: 1}
                wait: {type: integer, minimum: 0, maximum: 20, default: 0, description: Seconds.}
                course_id: {type: integer, format: int64}
                package_id: {type: string, format: uuid}
                category: {type: string, maxLength: 50}
                worker: {type: string, maxLength: 50}
            example: {most: 5, wait: 20, category: reviews, worker: reviewer-2}
      responses:
        '200':
          description: The tasks, the oldest first; none, when none came up.
          content:
            application/json:
              schema:
                type: object
                required: [tasks]
                properties:
                  tasks:
                    type: array
                    items: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/extend:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: extendLease
      x-scope: tasks
      summary: Need more time
      description: The lease lasts from now on as long as it did at first.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [token]
              additionalProperties: false
              properties:
                token: {type: integer, format: int64, description: That of the lease.}
            example: {token: 4711}
      responses: &reported
        '200':
          description: Written down.
          content:
            application/json:
              schema:
                type: object
                required: [task_id, state, leased_until]
                properties:
                  task_id: {type: string, format: uuid}
                  state: {$ref: '#/components/schemas/TaskState'}
                  leased_until: {type: string, format: date-time, nullable: true}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The lease is over, or the task has ended. Nothing has changed; the audit log has it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/complete:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: completeTask
      x-scope: tasks
      summary: Report the result
      description: The buyer reads it. The same result again changes nothing, so send it again when no answer came.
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
      x-scope: tasks
      summary: It did not work out
      description: >-
        Somebody tries again after a rest, as often as the package says; then the task is failed, until the staff sends it back. With `again` false that is at once.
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
                again: {type: boolean, default: true}
            example: {token: 4711, reason: The page asks for a password.}
      responses: *reported
  /v1/tasks:
    get:
      tags: [tasks]
      operationId: listTasks
      x-scope: tasks
      summary: Tasks of one's courses, the newest first
      parameters:
        - {name: state, in: query, schema: {$ref: '#/components/schemas/TaskState'}}
        - {name: package_id, in: query, schema: {type: string, format: uuid}}
        - {name: course_id, in: query, schema: {type: integer, format: int64}}
        - {name: late, in: query, description: '`true`: still open, and its time is over.', schema: {type: string, enum: ['true', 'false']}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: Found.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/statistics:
    get:
      tags: [tasks]
      operationId: getTaskStatistics
      x-scope: tasks
      summary: How the work goes
      parameters:
        - {name: since, in: query, description: 'Left out: 30 days ago.', schema: {type: string, format: date-time}}
      responses:
        '200':
          description: Tasks that were made since then, by package, and what each worker did.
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
                    items: {$ref: '#/components/schemas/WorkerScore'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    get:
      tags: [tasks]
      operationId: getTask
      x-scope: tasks
      summary: One task
      responses: &one_task
        '200':
          description: The task.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/file:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    get:
      tags: [tasks]
      operationId: getTaskFile
      x-scope: tasks
      summary: The file that the buyer sent along
      responses:
        '200':
          description: As it was sent; its name stands with the task.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/send-back:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: sendTaskBack
      x-scope: tasks
      summary: Have a failed task tried again
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses: &changed_task
        '200':
          description: The task.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Task'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: It can't happen to the task now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/cancel:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: cancelTask
      x-scope: tasks
      summary: Give a task up
      description: The buyer reads the reason, and has the unit again for the day it is of.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
      x-scope: tasks
      summary: The packages of one's courses
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema:
                type: object
                required: [packages]
                properties:
                  packages:
                    type: array
                    items: {$ref: '#/components/schemas/WorkPackage'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/packages/{package_id}:
    parameters:
      - {name: package_id, in: path, required: true, description: Chosen by the caller., schema: {type: string, format: uuid}}
    put:
      tags: [tasks]
      operationId: putPackage
      x-scope: tasks
      summary: Create or change a package
      description: It is sold by a product that contains it.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/PackageWish'}
            example:
              course_id: 247644
              title: Homework reviews
              category: reviews
              units_a_day: 2
              features: [An answer within a day]
              address_kinds: [github]
              takes_file: true
              required_fields: [Group]
              due_seconds: 86400
      responses:
        '200':
          description: The package.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WorkPackage'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: Somebody has bought more units a day, or the id belongs to another course or to other goods.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/packages:
    get:
      tags: [tasks]
      operationId: listOwnPackages
      x-scope: me
      summary: The packages that one has, and how many units are left today
      responses:
        '200':
          description: The one that ends first is the first.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/units:
    get:
      tags: [tasks]
      operationId: listOwnUnits
      x-scope: me
      summary: What became of each unit, the newest first
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}}
      responses:
        '200':
          description: Found.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [tasks]
      operationId: useUnit
      x-scope: me
      summary: Use a unit
      description: With a `task_id` of one's own it can be sent again, and is one task. Files go by the site alone.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
                address: {type: string, description: 'A link, of a kind that the package takes.'}
                words: {type: string, maxLength: 2000}
                lesson_id: {type: integer, format: int64, description: A lesson of the package's course. The work and its answer stand below it.}
                reply_to: {type: string, format: uuid, description: 'One''s own task that is done. A reply uses a unit, needs only `words`, and keeps that task''s lesson and link.'}
                fields: {type: object, additionalProperties: {type: string}, description: What else the package asks for.}
            example: {package_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, address: github.com/anna/homework, words: Only the second exercise., fields: {Group: B2}}
      responses:
        '201':
          description: Somebody will do it.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: '#/components/schemas/Quota'}
                  - type: object
                    required: [task]
                    properties:
                      task: {$ref: '#/components/schemas/OwnTask'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: >-
            `no_unit_left`: `next_at` says when there is one again. `too_many_tries`: three times the day's units were sent
            today, cancelled ones included. `no_room`: a storage quota is used up.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [no_unit_left, too_many_tries, no_room, duplicate]}
                  message: {type: string}
                  units_a_day: {type: integer}
                  left: {type: integer}
                  next_at: {type: string, format: date-time, nullable: true}
                  until: {type: string, format: date-time, nullable: true}
              example: {error: no_unit_left, message: No unit is left now., next_at: '2026-01-02T21:00:00.000000Z'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /api/tasks/pending:
    get:
      tags: [tasks]
      operationId: getPendingTasksOfOlderSystem
      x-scope: tasks
      summary: For workers of an older system, take tasks
      description: |
        The listed tasks are kept for this key as long as a lease lasts, and are listed again until a status is written.
        Below `/api`, unknown fields and parameters are ignored. Two more routes need no key, and answer 503 when tasks can't
        be taken: `GET /api/bot/status` gives `{"status": "running"}`, and `GET /health` gives `{"status": "healthy"}`.
      parameters:
        - {name: limit, in: query, description: More than 50 counts as 50., schema: {type: integer, minimum: 1, default: 10}}
      responses:
        '200':
          description: Tasks to do.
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
                    items: {$ref: '#/components/schemas/OlderTask'}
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
      operationId: putStatusOfOlderSystem
      x-scope: tasks
      summary: For workers of an older system, say what became of a task
      description: '`created`, `sent` and `processing` renew the lease. After `failed` the task is tried again, as its package says.'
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
                response_data: {type: object, description: 'The buyer reads it as names and values, up to 10,000 characters.'}
            example: {status: completed, external_task_id: their_task_77, response_data: {reviewed: 1, note: well done}}
      responses:
        '200':
          description: The status was taken.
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
      operationId: getStatisticsOfOlderSystem
      x-scope: tasks
      summary: For programs of an older system, people, orders and tasks in numbers
      description: Posts are tasks. A member of a team sees orders only with the right `sales`.
      responses:
        '200':
          description: Of the caller's courses.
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

components:
  responses:
    OlderRefusal:
      description: A refusal, as programs of the older system read it.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [success, error]
            properties:
              success: {type: boolean, enum: [false]}
              error: {type: string}
          example: {success: false, error: There is no such task.}
  parameters:
    TaskId: {name: task_id, in: path, required: true, schema: {type: string, format: uuid}}
  schemas:
    TaskState: {type: string, enum: [waiting, leased, done, failed, cancelled]}
    Task:
      type: object
      required: [task_id, number, package_id, course_id, title, category, address, words, fields, file, state, tries, created_at, due_at, ended_at,
        said, token, leased_until]
      properties:
        task_id: {type: string, format: uuid}
        number: {type: integer, format: int64, description: As people name it.}
        package_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string, description: The package's.}
        category: {type: string}
        address: {type: string, nullable: true, description: The link that the buyer gave.}
        words: {type: string, description: The buyer's.}
        fields: {type: object, additionalProperties: {type: string}, description: What else the buyer filled in.}
        file: {type: string, nullable: true, description: Name of the file that came with it.}
        lesson_id: {type: integer, format: int64, nullable: true, description: The lesson that the work belongs to.}
        reply_to: {type: string, format: uuid, nullable: true, description: The earlier task whose result the buyer replies to.}
        state: {$ref: '#/components/schemas/TaskState'}
        tries: {type: integer, description: Leases that came to nothing.}
        created_at: {type: string, format: date-time}
        due_at: {type: string, format: date-time, nullable: true, description: When it should be done.}
        ended_at: {type: string, format: date-time, nullable: true}
        said: {type: string, nullable: true, description: 'The result, or why there is none.'}
        token: {type: integer, format: int64, nullable: true, description: Of the lease that runs; each report brings it along.}
        leased_until: {type: string, format: date-time, nullable: true}
    OwnTask:
      type: object
      required: [task_id, number, package_id, title, state, created_at, due_at, ended_at, answer]
      properties:
        task_id: {type: string, format: uuid}
        number: {type: integer, format: int64}
        package_id: {type: string, format: uuid}
        title: {type: string, description: The package's.}
        state: {$ref: '#/components/schemas/TaskState'}
        created_at: {type: string, format: date-time}
        due_at: {type: string, format: date-time, nullable: true}
        ended_at: {type: string, format: date-time, nullable: true}
        answer: {type: string, nullable: true}
        lesson_id: {type: integer, format: int64, nullable: true, description: The lesson that the work belongs to.}
        reply_to: {type: string, format: uuid, nullable: true, description: The earlier task whose result the buyer replies to.}
    Quota:
      type: object
      required: [units_a_day, left, next_at, until]
      properties:
        units_a_day: {type: integer}
        left: {type: integer, description: Of today's.}
        next_at: {type: string, format: date-time, nullable: true, description: 'When there is a unit again; null: now, or never.'}
        until: {type: string, format: date-time, nullable: true, description: When it ends.}
    TaskError:
      type: object
      required: [error, message]
      properties:
        error: {type: string, enum: [lease_lost, task_state, invalid_value, duplicate]}
        message: {type: string}
        field: {type: string}
      example: {error: lease_lost, message: 'This lease is over: somebody else has the task, or will have it.', field: token}
    TaskCounts:
      type: object
      required: [waiting, leased, done, failed, cancelled, late, p95_ms]
      properties:
        waiting: {type: integer}
        leased: {type: integer}
        done: {type: integer}
        failed: {type: integer}
        cancelled: {type: integer}
        late: {type: integer, description: 'Open, and their time is over; or done after it.'}
        p95_ms: {type: integer, format: int64, nullable: true, description: From the order to the result.}
    WorkerScore:
      type: object
      required: [worker_id, name, has, leased, done, failed, p95_ms, last_seen_at, silent_since]
      properties:
        worker_id: {type: string, format: uuid}
        name: {type: string}
        has: {type: integer, description: Tasks at this moment.}
        leased: {type: integer}
        done: {type: integer}
        failed: {type: integer, description: Those that ran out among them.}
        p95_ms: {type: integer, format: int64, nullable: true, description: From lease to result.}
        last_seen_at: {type: string, format: date-time}
        silent_since: {type: string, format: date-time, nullable: true, description: 'It let a lease run out, and was not heard of for two.'}
    PackageWish:
      type: object
      required: [course_id, title]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string, minLength: 1, maxLength: 100}
        about: {type: string, maxLength: 1000}
        category: {type: string, maxLength: 50, description: Workers may ask for one.}
        units_a_day: {type: integer, minimum: 1, maximum: 1000, default: 1}
        features: {type: array, items: {type: string}, description: Lines that buyers read.}
        ranges: {type: array, items: {type: string}}
        address_kinds:
          type: array
          items: {type: string, enum: [t.me, youtube, instagram, tiktok, github, any]}
          description: 'Of the link that a buyer gives; empty: none is asked for.'
        takes_file: {type: boolean, default: false}
        required_fields: {type: array, items: {type: string}, description: What else the buyer fills in.}
        optional_fields: {type: array, items: {type: string}}
        lease_seconds: {type: integer, minimum: 5, default: 3600, description: How long a worker has a task.}
        most_tries: {type: integer, minimum: 1, maximum: 100, default: 3}
        retry_seconds: {type: integer, minimum: 0, default: 60, description: How long a task rests after it failed; twice as long each time.}
        due_seconds: {type: integer, minimum: 60, nullable: true, description: 'When it should be done, counted from the order.'}
    WorkPackage:
      allOf:
        - {$ref: '#/components/schemas/PackageWish'}
        - type: object
          required: [package_id, about, category, units_a_day, features, ranges, address_kinds, takes_file, required_fields, optional_fields,
            lease_seconds, most_tries, retry_seconds, due_seconds]
          properties:
            package_id: {type: string, format: uuid}
    OlderTask:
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
