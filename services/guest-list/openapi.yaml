# The JSON API of guest-list, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: guests
    description: Who sees all videos of a course without passing its lessons.

paths:
  /v1/guests:
    get:
      tags: [guests]
      operationId: listGuests
      x-scope: grants
      summary: The guests of one's own courses
      responses:
        '200':
          description: The newest first.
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
      x-scope: grants
      summary: Invite a guest
      description: Whoever has this e-mail here, now or later, sees the course's videos. Who is invited already gets the new end.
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
                until: {type: string, format: date-time, description: 'None: without end.'}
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
      x-scope: grants
      summary: Remove a guest
      description: Videos that nothing else has opened close within seconds.
      responses:
        '204': {description: Nobody is a guest by this any more.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404':
          description: '`not_found`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: not_found, message: There is no such guest., field: id}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/guest-links:
    get:
      tags: [guests]
      operationId: listGuestLinks
      x-scope: grants
      summary: The invitation links of one's own courses
      responses:
        '200':
          description: The newest first.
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
      operationId: makeGuestLink
      x-scope: grants
      summary: Make an invitation link
      description: Whoever opens `url` and accepts sees the course's videos. Nothing is sent to anybody. A course gets at most 200 new links in 24 hours.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, uses]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                uses: {type: integer, minimum: 1, maximum: 1000, description: How many people it lets in.}
                name: {type: string, maxLength: 100, description: A note for the staff.}
                expires_at: {type: string, format: date-time, description: 'Later it lets nobody in. None: no such time.'}
                until: {type: string, format: date-time, description: 'When access ends for its guests. None: without end.'}
            example: {course_id: 247644, uses: 3, name: Reviewers, expires_at: '2090-01-31T00:00:00Z'}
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
                uses: 3
                used: 0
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
      x-scope: grants
      summary: A link, and who came by it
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
                uses: 3
                used: 1
                expires_at: '2090-01-31T00:00:00.000000Z'
                until: null
                state: open
                created_at: '2026-01-02T03:04:05.678901Z'
                guests:
                  - guest_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e98
                    name: Anna Ivanova
                    email: anna@example.org
                    state: in
                    came_at: '2026-01-03T03:04:05.678901Z'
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
      x-scope: grants
      summary: Close a link
      description: Its guests stay, and so does the link in the list.
      responses:
        '204': {description: The link lets nobody in any more.}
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
      x-scope: grants
      summary: Remove a guest who came by a link
      description: The use stays spent, and this link does not let the person in again.
      responses:
        '204': {description: The person is no guest by this link any more.}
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
        has_account: {type: boolean, description: 'Whether the invitation has taken effect: at once for somebody whom the inviter sees, else when the owner proves the address or accepts. False does not say whether somebody here has the e-mail.'}
        url: {type: string, description: 'Only in the answer to an invitation that waits: a link that lets one person in. Send it yourself: people without an account get no letter.'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        invited_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
    GuestLink:
      type: object
      required: [link_id, course_id, name, url, uses, used, expires_at, until, state, created_at]
      properties:
        link_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        name: {type: string}
        url: {type: string, nullable: true, description: Null for staff who may only look at the course.}
        uses: {type: integer}
        used: {type: integer, description: A use stays spent when its guest goes.}
        expires_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        state: {type: string, enum: [open, used_up, expired, closed]}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        guests:
          type: array
          description: Only where one link is asked for. The newest first.
          items:
            type: object
            required: [guest_id, name, email, state, came_at]
            properties:
              guest_id: {type: string, format: uuid}
              name: {type: string}
              email: {type: string, nullable: true}
              state: {type: string, enum: [in, declined, removed]}
              came_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
