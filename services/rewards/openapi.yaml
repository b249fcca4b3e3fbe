# The JSON API of rewards, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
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

paths:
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`outdated`, with the message of a `GiftReason`; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: outdated, message: The gift now costs 25 ⭐ instead of 15 ⭐., field: gifts}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/gifts/skips:
    post:
      tags: [gifts]
      operationId: skipGifts
      x-stability: beta
      x-scope: gifts
      summary: Skip pending gifts
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`limit_reached`: the bot has 20 rules; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: limit_reached, message: A bot has at most 20 rules. Delete one first., field: bot}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [gifts]
      operationId: deleteGiftRule
      x-stability: beta
      x-scope: gifts
      summary: Delete a rule
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Its purchases stay.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/gifts/new-gift-notifications:
    put:
      tags: [gifts]
      operationId: watchGifts
      x-stability: beta
      x-scope: gifts
      summary: Enable or disable notifications about new gifts
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/exams/{id}/attempts:
    post:
      tags: [attempts]
      operationId: startAttempt
      x-stability: beta
      x-scope: me
      summary: Start an attempt
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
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
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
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
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/attempts/{id}/submit:
    post:
      tags: [attempts]
      operationId: submitAttempt
      x-stability: beta
      x-scope: me
      summary: Submit an attempt
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The result. A second call gets the same.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnAttemptWithQuestions'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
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
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
                language: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Locale'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [certificates]
      operationId: deleteCertificateTemplate
      x-stability: beta
      x-scope: rewards
      summary: Delete a disabled template that was never issued or purchased
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The template is deleted.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/HeldCertificate'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/CertificateConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/certificates/{code}:
    patch:
      tags: [own-certificates]
      operationId: updateOwnCertificate
      x-stability: beta
      x-scope: me
      summary: Update the name or visibility of your certificate
      parameters:
        - {name: code, in: path, required: true, schema: {type: string}, example: 4kX9vQ2mTz7N}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The name was corrected before, or the certificate is revoked or not issued yet; or `idempotency_key_reused`.
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [signatures]
      operationId: rotateCertificateKey
      x-stability: beta
      x-scope: rewards
      summary: Rotate the certificate signing key
      description: For admins.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [exams]
      operationId: createExam
      x-stability: beta
      x-scope: rewards
      summary: Create an exam
      description: Omitted settings default to the values in the example response.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409':
          description: '`limit_reached`: the course has 20 exams; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: limit_reached, message: A course has at most 20 exams.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    patch:
      tags: [exams]
      operationId: updateExam
      x-stability: beta
      x-scope: rewards
      summary: Update an exam's title or settings
      description: Attempts in progress and past results are not affected.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [exams]
      operationId: deleteExam
      x-stability: beta
      x-scope: rewards
      summary: Delete an exam with its questions and results
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Done.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`exam_in_use`: a certificate requires the exam, or someone is taking it; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: exam_in_use, message: Someone is taking this exam right now.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`duplicate`; `limit_reached`: the exam has 500 questions; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: duplicate, message: This question is already in the exam.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`duplicate`; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: duplicate, message: This question is already in the exam.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [exams]
      operationId: deleteExamQuestion
      x-stability: beta
      x-scope: rewards
      summary: Delete a question
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: Done.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`exam_in_use`: it is the last question of an exam that a certificate requires; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: exam_in_use, message: This is the last question of an exam that a certificate requires.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [exams]
      operationId: loadStepikQuestions
      x-stability: beta
      x-scope: rewards
      summary: Load the course steps from Stepik
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The steps are being read or were read a moment ago.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`limit_reached`: the person was given 20 attempts; or `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: limit_reached, message: One person can be given at most 20 tries.}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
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
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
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
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  schemas:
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
  responses:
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
          schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
          example: {error: limit_reached, message: A course may have 20 certificates. Change or delete one of them., field: courses}
