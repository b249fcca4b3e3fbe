# The JSON API of telegram-bot, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: letters
    description: Letters to one student or many, by Telegram or e-mail, whichever each has.

paths:
  /v1/broadcasts:
    get:
      tags: [letters]
      operationId: listBroadcasts
      x-scope: read
      summary: The letters that were sent in one's own courses
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: The newest first.
          content:
            application/json:
              schema:
                type: object
                required: [broadcasts, next_cursor]
                properties:
                  broadcasts: {type: array, items: {$ref: '#/components/schemas/Broadcast'}}
                  next_cursor: {type: string, nullable: true}
              example: {broadcasts: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [letters]
      operationId: sendBroadcast
      x-scope: people
      summary: Send a letter
      description: >-
        The recipients are fixed at once. Each gets the letter after their quiet hours, unless they have refused such
        letters by then.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastWish'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {name}! We meet at ten.'}
      responses:
        '202':
          description: The letter is on its way.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {name}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                recipients: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/broadcast-previews:
    post:
      tags: [letters]
      operationId: previewBroadcast
      x-scope: people
      summary: See a letter and its count without sending it
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastWish'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {name}! We meet at ten.'}
      responses:
        '200':
          description: The count, and the letter filled in for one of its readers.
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/broadcasts/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [letters]
      operationId: getBroadcast
      x-scope: read
      summary: A letter, and what became of it for each reader
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: The readers are kept for a year.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/Broadcast'
                  - type: object
                    required: [readers, next_cursor]
                    properties:
                      readers:
                        type: array
                        items:
                          type: object
                          required: [user_id, outcome]
                          properties:
                            user_id: {type: string, format: uuid, nullable: true, description: 'Null: the person has left.'}
                            outcome: {type: string, enum: [waiting, by_telegram, by_email, unreachable, limited, failed, withdrawn]}
                      next_cursor: {type: string, nullable: true}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {name}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                recipients: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
                readers: [{user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, outcome: waiting}]
                next_cursor: null
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/broadcasts/{id}/stop:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [letters]
      operationId: stopBroadcast
      x-scope: people
      summary: Stop a letter
      description: >-
        What has gone out stays. A letter that is over does not change.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The letter.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {name}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: stopping
                recipients: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/automatic-letters/{course_id}:
    parameters:
      - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/CourseId'
    get:
      tags: [letters]
      operationId: listAutomaticLetters
      x-scope: read
      summary: The automatic letters of a course
      responses:
        '200':
          description: One for each occasion.
          content:
            application/json:
              schema:
                type: object
                required: [letters]
                properties:
                  letters: {type: array, items: {$ref: '#/components/schemas/AutomaticLetter'}}
              example:
                letters:
                  - {occasion: stuck, is_on: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    put:
      tags: [letters]
      operationId: setAutomaticLetter
      x-scope: people
      summary: Change or switch one automatic letter
      description: >-
        A student gets it once for each occasion, and only within 30 days of the last visit to the course. Switched on, it
        goes at once to the students whom `reach` has counted.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AutomaticLetterWish'}
            example: {occasion: stuck, is_on: false}
      responses:
        '200':
          description: The letter as it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutomaticLetter'}
              example: {occasion: stuck, is_on: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  schemas:
    LetterText:
      type: string
      minLength: 1
      maxLength: 3000
      description: >-
        Plain text. `{name}`, `{lesson}` and `{course}` are filled in for each reader. Left out for stuck, away and
        finishing: the ready letter, in each reader's language.
    IsOffer: {type: boolean, default: false, description: By e-mail an offer goes only to people who have agreed to offers.}
    Occasion: {type: string, enum: [stuck, away, finishing], description: 'Stuck for a week, not seen for two, one lesson before the end.'}
    Reach:
      type: object
      required: [by_telegram, by_email, unreachable, limited]
      properties:
        by_telegram: {type: integer}
        by_email: {type: integer}
        unreachable: {type: integer, description: 'Have neither the bot nor an e-mail, or want no such letters.'}
        limited: {type: integer, description: 'Have neither signed in nor paid; an author sends such people 50 letters a day.'}
        failed: {type: integer, description: 'After sending: not delivered, or nobody knows.'}
    BroadcastWish:
      type: object
      required: [course_id]
      additionalProperties: false
      properties:
        course_id: {type: integer, format: int64, minimum: 1}
        audience:
          type: string
          pattern: '^(everybody|stuck|away|finishing|(quiet|passed|unpassed)_[0-9]+)$'
          description: '`quiet_7`: not seen for 7 days. `passed_501`, `unpassed_501`: by a lesson.'
        user_id: {type: string, format: uuid, description: 'One student, in place of `audience`.'}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/LetterText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    Broadcast:
      type: object
      required: [broadcast_id, course_ids, audience, subject, text, is_offer, is_automatic, state, recipients, outcomes, created_at]
      properties:
        broadcast_id: {type: string, format: uuid}
        course_ids: {type: array, items: {type: integer, format: int64}}
        audience: {type: string, description: 'As it was sent, or `one`.'}
        subject: {type: string}
        text: {type: string}
        is_offer: {type: boolean}
        is_automatic: {type: boolean}
        state: {type: string, enum: [accepted, sending, stopping, done, stopped]}
        recipients: {type: integer}
        outcomes: {$ref: '#/components/schemas/Reach'}
        created_at: {type: string, format: date-time}
    AutomaticLetterWish:
      type: object
      required: [occasion, is_on]
      additionalProperties: false
      properties:
        occasion: {$ref: '#/components/schemas/Occasion'}
        is_on: {type: boolean}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/LetterText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    AutomaticLetter:
      type: object
      required: [occasion, is_on, subject, text, is_offer, reach]
      properties:
        occasion: {$ref: '#/components/schemas/Occasion'}
        is_on: {type: boolean}
        subject: {type: string, nullable: true, description: 'Null: the ready one.'}
        text: {type: string, nullable: true, description: 'Null: the ready one.'}
        is_offer: {type: boolean}
        reach: {$ref: '#/components/schemas/Reach'}
