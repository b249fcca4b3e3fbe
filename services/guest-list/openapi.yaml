# The JSON API of guest-list, behind web-gateway; proto-schemas/http/merge combines it with the other specifications.
tags:
  - name: guests
    description: Guests can watch all videos in a course without passing its lessons.

paths:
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [guests]
      operationId: inviteGuest
      x-stability: beta
      x-scope: grants
      summary: Invite a guest
      description: Grants access to the course videos to the current or future user with this email address. Inviting an existing guest updates their end date.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
                email: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Email'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404':
          description: '`not_found`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: not_found, message: Guest not found., field: id}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [guests]
      operationId: createGuestLink
      x-stability: beta
      x-scope: grants
      summary: Create an invite link
      description: Anyone who opens `url` and accepts gets access to the course videos. No email is sent. Limited to 200 new links per course in 24 hours.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [guests]
      operationId: closeGuestLink
      x-stability: beta
      x-scope: grants
      summary: Disable an invite link
      description: Existing guests keep their access, and the link remains listed.
      responses:
        '204': {description: The link was disabled.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  schemas:
    Guest:
      type: object
      required: [guest_id, course_id, email, has_account, until, invited_at]
      properties:
        guest_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        email: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Email'}
        has_account: {type: boolean, description: 'Whether the invitation has taken effect: immediately for a user visible to the inviter, otherwise when the guest verifies the email address or accepts. False does not reveal whether an account exists.'}
        url: {type: string, description: 'A single-use link, returned only when creating a pending invitation. Send it yourself: people without an account are not emailed.'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        invited_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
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
        expires_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        state: {type: string, enum: [open, used_up, expired, disabled]}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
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
              arrived_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
