# The JSON API of box-office, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - {name: doors, description: Links that scan tickets.}

paths:
  /v1/shows/{show_id}/doors:
    get:
      tags: [doors]
      operationId: listDoors
      x-scope: sales
      summary: A show's doors, and the report of who came in
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: The oldest door first.
          content:
            application/json:
              schema:
                type: object
                required: [doors, report]
                properties:
                  doors: {type: array, items: {$ref: '#/components/schemas/Door'}}
                  report: {$ref: '#/components/schemas/EntryReport'}
              example: {doors: [], report: {tickets: 200, came_in: 0, by_door: [], by_time: [], doubles: [], invalid: []}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [doors]
      operationId: addDoor
      x-scope: sales
      summary: Make a link that opens a scanner
      description: The scanner shows names if the caller may read the holders' names.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title]
              additionalProperties: false
              properties:
                title: {type: string, minLength: 1, maxLength: 60, description: Differs from those of the doors that are not ended.}
            example: {title: Main entrance}
      responses:
        '201':
          description: The new door.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Door'}
              example:
                door_id: 01900000-0000-7000-8000-000000000036
                show_id: 01900000-0000-7000-8000-000000000035
                title: Main entrance
                shows_names: true
                opens_at: '2027-01-14T16:00:00Z'
                closes_at: '2027-01-16T00:00:00Z'
                state: early
                url: https://school.example/door/00112233445566778899aabbccddeeff
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409':
          description: '`limit_reached`: the show has 50 doors. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: limit_reached, message: An event may have 50 doors. Several phones can share one link., field: title}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/doors/{door_id}:
    delete:
      tags: [doors]
      operationId: endDoor
      x-scope: sales
      summary: End a door's link for good
      description: Its scans stay in the report. Scans that a device has not sent yet are refused.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: door_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000036}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: 'The door is ended, now or before.'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  responses:
    NoShowOrDoor:
      description: '`not_found`: there is no such show or door, or the caller may not see its course.'
      content:
        application/json:
          schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
          example: {error: not_found, message: This show has no such door., field: door_id}
  schemas:
    Door:
      type: object
      required: [door_id, show_id, title, shows_names, opens_at, closes_at, state, url]
      properties:
        door_id: {type: string, format: uuid}
        show_id: {type: string, format: uuid}
        title: {type: string}
        shows_names: {type: boolean}
        opens_at: {type: string, format: date-time, description: 24 hours before the show.}
        closes_at: {type: string, format: date-time, description: 6 hours after its end.}
        state: {type: string, enum: [early, open, over, ended], description: A door that is over takes late scans for a week.}
        url: {type: string, nullable: true, description: 'Null once the door has closed, and for a caller who could not make this door.'}
    WrongEntry:
      type: object
      required: [ticket_id, number, name, kind, why, scanned_at, door, first_at, first_door]
      properties:
        ticket_id: {type: string, format: uuid}
        number: {type: integer}
        name: {type: string, description: Empty for a caller who may not read the holders' names.}
        kind: {type: string}
        why: {type: string, enum: [double, returned, replaced], description: '`replaced`: the ticket had a newer code.'}
        scanned_at: {type: string, format: date-time}
        door: {type: string}
        first_at: {type: string, format: date-time, nullable: true, description: The first entry of a double.}
        first_door: {type: string, nullable: true}
    EntryReport:
      type: object
      required: [tickets, came_in, by_door, by_time, doubles, invalid]
      properties:
        tickets: {type: integer, description: 'Valid, or let in.'}
        came_in: {type: integer, description: Each ticket counts once.}
        by_door:
          type: array
          items:
            type: object
            required: [door_id, title, came_in, turned_away]
            properties:
              door_id: {type: string, format: uuid}
              title: {type: string}
              came_in: {type: integer, description: Tickets whose first entry was here.}
              turned_away: {type: integer, description: Refused scans of this show's tickets.}
        by_time:
          type: array
          description: Each quarter of an hour in which somebody came.
          items:
            type: object
            required: [since, came_in]
            properties:
              since: {type: string, format: date-time}
              came_in: {type: integer}
        doubles: {type: array, items: {$ref: '#/components/schemas/WrongEntry'}, description: Each entry after a ticket's first.}
        invalid: {type: array, items: {$ref: '#/components/schemas/WrongEntry'}, description: Returned tickets and old codes that were let in.}
