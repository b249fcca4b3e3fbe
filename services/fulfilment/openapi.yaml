# The JSON API of fulfilment, behind web-gateway. proto-schemas/http/merge combines it with the other services' APIs.
tags:
  - name: tasks
    description: Homework submissions and other paid tasks. Workers lease tasks, complete them and report the result.

paths:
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The lease has expired or the task has ended. Nothing changed, and the attempt is recorded in the audit log.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
      x-stability: stable
      x-scope: tasks
      summary: Get a task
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
      x-stability: stable
      x-scope: tasks
      summary: Download the attachment of a task
      responses:
        '200':
          description: The file as uploaded. Its name is in the task.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/tasks/{task_id}/retry:
    parameters: [{$ref: '#/components/parameters/TaskId'}]
    post:
      tags: [tasks]
      operationId: retryTask
      x-stability: beta
      x-scope: tasks
      summary: Retry a failed task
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
          description: The current state of the task does not allow this.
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
      x-stability: beta
      x-scope: tasks
      summary: Cancel a task
      description: The buyer sees the reason, and the unit is returned to the quota of the day it was used.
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
      x-stability: beta
      x-scope: tasks
      summary: Create or update a package
      description: To sell a package, include it in a product.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The package was already sold with a higher daily limit, or the ID belongs to another course or item.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TaskError'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [tasks]
      operationId: createSubmission
      x-stability: beta
      x-scope: me
      summary: Create a submission
      description: Uses one unit. Supply your own `task_id` to make retries idempotent. Files can be uploaded only on the website.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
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
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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

components:
  responses:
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
  parameters:
    TaskId: {name: task_id, in: path, required: true, schema: {type: string, format: uuid}}
  schemas:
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
