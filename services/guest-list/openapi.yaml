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
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        invited_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
