# The JSON API of publisher, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - {name: posts, description: Posts in Telegram channels whose facts come from the database.}

paths:
  /v1/posts:
    get:
      tags: [posts]
      operationId: listPosts
      x-scope: sales
      summary: The posts of one's courses
      parameters:
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: until, in: query, schema: {type: string, format: date-time}}
        - {name: state, in: query, schema: {type: string, enum: [draft, approved, held, done, cancelled]}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: By their time.
          content:
            application/json:
              schema:
                type: object
                required: [posts, next_cursor]
                properties:
                  posts: {type: array, items: {$ref: '#/components/schemas/PostEntry'}}
                  next_cursor: {type: [string, 'null']}
              example: {posts: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [posts]
      operationId: createPost
      x-scope: sales
      summary: Write a post
      description: >-
        A draft, unless `approve` is true. By default it has a poster, goes out at approval, and is sent late if it misses its time.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course_id, subject_kind, subject_id, locale, texts]
              properties:
                course_id: {type: integer}
                subject_kind: {type: string, enum: [product, course, show, lesson]}
                subject_id: {type: string}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: With slots. Two texts are dealt to the channels at approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'Null, or a time that has passed: at approval.'}
                time_zone: {type: string, description: In which the form shows the time.}
                if_late: {type: string, enum: [send, skip, ask]}
                ad_mark: {type: string, maxLength: 200, description: The post's last line.}
                has_poster: {type: boolean}
                is_trusted: {type: boolean, description: An unchanged template goes out although its facts have changed.}
                approve: {type: boolean, description: Approves in the same transaction; a refused approval saves nothing.}
                facts_digest: {type: string, description: 'As it was read; approval is refused if the facts have changed since.'}
                confirms_marks: {type: boolean, description: Required to approve a text with marks.}
            example: {course_id: 67, subject_kind: course, subject_id: '67', locale: en, texts: ['{{title}}: {{link}}']}
      responses:
        '201': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}:
    get:
      tags: [posts]
      operationId: getPost
      x-scope: sales
      summary: A post, its look, and what the rules have found
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    patch:
      tags: [posts]
      operationId: changePost
      x-scope: sales
      summary: Change or correct a post
      description: >-
        What is left out stays. A change takes the approval back. Of a post that is out only `texts`, `ad_mark` and
        `has_poster` change, and only with `approve`; the bot then edits the messages.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [revision]
              properties:
                revision: {type: integer, minimum: 1, description: As it was read.}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: With slots. Two texts are dealt to the channels at approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'Null, or a time that has passed: at approval.'}
                time_zone: {type: string, description: In which the form shows the time.}
                if_late: {type: string, enum: [send, skip, ask]}
                ad_mark: {type: string, maxLength: 200, description: The post's last line.}
                has_poster: {type: boolean}
                is_trusted: {type: boolean, description: An unchanged template goes out although its facts have changed.}
                approve: {type: boolean, description: Approves in the same transaction; a refused approval saves nothing.}
                facts_digest: {type: string, description: 'As it was read; approval is refused if the facts have changed since.'}
                confirms_marks: {type: boolean, description: Required to approve a text with marks.}
            example: {revision: 1, has_poster: false}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '412': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Outdated'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/approve:
    post:
      tags: [posts]
      operationId: approvePost
      x-scope: sales
      summary: Approve a draft or a held post
      description: >-
        Approving the same revision again changes nothing.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [revision]
              properties:
                revision: {type: integer, minimum: 1, description: As it was read.}
                facts_digest: {type: string, description: 'As it was read; approval is refused if the facts have changed since.'}
                confirms_marks: {type: boolean, description: Required to approve a text with marks.}
            example: {revision: 1}
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '412': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Outdated'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/copy:
    post:
      tags: [posts]
      operationId: copyPost
      x-scope: sales
      summary: Make a draft of the post for the next day
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '201': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/cancel:
    post:
      tags: [posts]
      operationId: cancelPost
      x-scope: sales
      summary: Cancel a post, and withdraw what is out
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/WholePost'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/PostConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/post-subjects:
    get:
      tags: [posts]
      operationId: listPostSubjects
      x-scope: sales
      summary: What a post may be about
      responses:
        '200':
          description: At most 500.
          content:
            application/json:
              schema:
                type: object
                required: [subjects]
                properties:
                  subjects:
                    type: array
                    items:
                      type: object
                      required: [subject_kind, subject_id, course_id, title]
                      properties: {subject_kind: {type: string}, subject_id: {type: string}, course_id: {type: integer}, title: {type: string}}
              example: {subjects: [{subject_kind: course, subject_id: '67', course_id: 67, title: Algebra}]}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/post-templates:
    get:
      tags: [posts]
      operationId: listPostTemplates
      x-scope: sales
      summary: Ready texts
      responses:
        '200':
          description: For each kind of subject, in each language.
          content:
            application/json:
              schema:
                type: object
                required: [templates]
                properties:
                  templates:
                    type: array
                    items:
                      type: object
                      required: [subject_kind, locale, name, text]
                      properties: {subject_kind: {type: string}, locale: {type: string}, name: {type: string}, text: {type: string}}
              example: {templates: [{subject_kind: course, locale: en, name: Announcement, text: '{{title}}: {{link}}'}]}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/placements:
    get:
      tags: [posts]
      operationId: listPostOutcomes
      x-scope: sales
      summary: What became of a post in each channel
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', is_changing: false, decisions: []}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/placements/{placement}/decisions:
    post:
      tags: [posts]
      operationId: decideOnPlacement
      x-scope: sales
      summary: Try again, confirm that a post is there, or leave it
      description: Takes one of the placement's `decisions`; 412 if the placement does not offer it now.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: placement, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000020}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [decision]
              additionalProperties: false
              properties:
                decision: {type: string, enum: [retry, is_there, dismiss]}
            example: {decision: retry}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', is_changing: false, decisions: []}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '412': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Outdated'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/picture:
    put:
      tags: [posts]
      operationId: setPostPicture
      x-scope: sales
      summary: Set the picture on which the poster is drawn
      description: The post gets its next revision and needs an approval again. 400 once the post is out or cancelled.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [picture]
              properties:
                picture: {type: string, description: A JPEG or a PNG of at most 16 megapixels in Base64.}
            example: {picture: iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==}
      responses:
        '204': {description: The poster is drawn on this picture.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [posts]
      operationId: removePostPicture
      x-scope: sales
      summary: Remove the picture of the poster
      description: A post that had a picture needs an approval again. 400 once the post is out or cancelled.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '204': {description: The poster is drawn on the show's picture or on a plain background.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/post-results:
    get:
      tags: [posts]
      operationId: listPostResults
      x-scope: sales
      summary: What posts have brought
      description: The posts that went out or were copied within `days`, the newest first; 2,000 at most. A bot sees no views and no reactions.
      parameters:
        - {name: days, in: query, schema: {type: integer, minimum: 1, maximum: 3650, default: 30}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: The `next_cursor` of the page before.}
      responses:
        '200':
          description: A page of posts.
          content:
            application/json:
              schema:
                type: object
                required: [results, next_cursor]
                properties:
                  results: {type: array, items: {$ref: '#/components/schemas/PostResult'}}
                  next_cursor: {type: string, nullable: true}
              example: {results: [{post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, variant: 1, place: vk, channel_id: null, clicks: 40, orders: 2, money: [{currency: RUB, amount: '3000.00'}]}]}], next_cursor: null}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/results:
    get:
      tags: [posts]
      operationId: getPostResult
      x-scope: sales
      summary: What one post has brought, with its clicks by hour
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post's result.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PostResult'}
              example: {post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, variant: 1, place: vk, channel_id: null, clicks: 40, orders: 2, money: [{currency: RUB, amount: '3000.00'}]}], hours: [{hour: '2030-01-10T10:00:00.000000Z', clicks: 40}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/plain-texts:
    post:
      tags: [posts]
      operationId: copyPostText
      x-scope: sales
      summary: A post as plain text for MAX, VK or elsewhere
      description: >-
        Each place and text has one link that counts by itself. Asking again gives the same link, and the facts of now.
        400 if the post is cancelled, its subject is not on sale, or a text has faults.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [place]
              additionalProperties: false
              properties:
                place: {type: string, enum: [max, vk, other]}
                variant: {type: integer, minimum: 1, maximum: 2, default: 1, description: Which of the post's texts.}
            example: {place: vk}
      responses:
        '200':
          description: The text to paste.
          content:
            application/json:
              schema:
                type: object
                required: [place, variant, code, link, text]
                properties:
                  place: {type: string}
                  variant: {type: integer}
                  code: {type: string}
                  link: {type: string}
                  text: {type: string}
              example: {place: vk, variant: 1, code: c3f2a8c7e6b10, link: 'https://school.example/p/c3f2a8c7e6b10', text: 'Algebra: https://school.example/p/c3f2a8c7e6b10'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/look:
    get:
      tags: [posts]
      operationId: getPostLook
      x-scope: sales
      summary: A post as it will look in Telegram
      description: What an approver has to see. An approval names the `revision` and `facts_digest` of this answer.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: lang, in: query, schema: {type: string, enum: [en, ru, uk]}, description: Of faults and marks.}
      responses:
        '200':
          description: The look. It has no `texts` if the subject is over or not on sale.
          content:
            application/json:
              schema:
                type: object
                required: [title, state, is_out, held_because, revision, facts_digest, send_at, poster_url, channels, button, link, texts]
                properties:
                  title: {type: string}
                  state: {type: string}
                  is_out: {type: boolean, description: 'Some channel has the post, so cancelling withdraws it there.'}
                  held_because: {type: string, nullable: true}
                  revision: {type: integer}
                  facts_digest: {type: string, nullable: true}
                  send_at: {type: string, format: date-time}
                  poster_url: {type: string, nullable: true, description: 'Needs no sign-in. That of a draft ends with the next change.'}
                  channels: {type: array, items: {type: string}, description: Their titles. Two texts are dealt to them at the approval.}
                  button: {type: string}
                  link: {type: string, nullable: true, description: Of the button in the first channel.}
                  texts:
                    type: array
                    items:
                      type: object
                      required: [html, faults, marks]
                      properties:
                        html: {type: string, description: Telegram's HTML.}
                        faults: {type: array, items: {type: string}, description: The post can't be approved.}
                        marks: {type: array, items: {type: string}, description: The approver confirms them.}
              example: {title: Algebra, state: draft, is_out: false, held_because: null, revision: 1, facts_digest: 5d41402abc4b2a76, send_at: '2030-01-10T10:00:00.000000Z', poster_url: null, channels: [News], button: Open, link: 'https://school.example/p/3f2a8c7e6b10', texts: [{html: '<b>Algebra</b>', faults: [], marks: []}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts:
    get:
      tags: [posts]
      operationId: listDrafts
      x-scope: sales
      summary: A model's drafts for a post
      description: The latest ten, the open ones first. A draft is kept for seven days.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The drafts.
          content:
            application/json:
              schema: {type: object, required: [drafts], properties: {drafts: {type: array, items: {$ref: '#/components/schemas/Draft'}}}}
              example: {drafts: [{draft_id: 01900000-0000-7000-8000-000000000040, kind: text, wish: For beginners, state: ready, text: 'Begin with {{title}}: {{link}}', failure: null, calls: 1, tokens: 640, asked_at: '2030-01-10T10:00:00.000000Z'}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [posts]
      operationId: askForDraft
      x-scope: sales
      summary: Ask the model for a text or a background
      description: Answers at once; the list shows the result. 404 where no such model is set up; 409 if the author's tokens are spent, or other drafts are still open.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                kind: {type: string, enum: [text, picture], default: text}
                wish: {type: string, maxLength: 500, description: Tone and audience. The model's provider reads it.}
            example: {wish: For beginners}
      responses:
        '202':
          description: The draft waits for the model.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              example: {draft_id: 01900000-0000-7000-8000-000000000040, kind: text, wish: For beginners, state: waiting, text: null, failure: null, calls: 0, tokens: 5000, asked_at: '2030-01-10T10:00:00.000000Z'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/DraftConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts/{draft_id}/take:
    post:
      tags: [posts]
      operationId: takeDraft
      x-scope: sales
      summary: Put a ready draft into the post
      description: The post needs a new approval afterwards.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: draft_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000040}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [revision]
              additionalProperties: false
              properties:
                revision: {type: integer, description: 'Of the post, as the caller has seen it.'}
                variant: {type: integer, minimum: 1, maximum: 2, default: 1, description: Which of the post's texts is replaced.}
            example: {revision: 1}
      responses:
        '200':
          description: The post's new revision.
          content:
            application/json:
              schema: {type: object, required: [revision], properties: {revision: {type: integer}}}
              example: {revision: 2}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/DraftConflict'}
        '412': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Outdated'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts/{draft_id}/picture:
    get:
      tags: [posts]
      operationId: getDraftPicture
      x-scope: sales
      summary: The picture of a ready draft
      description: 404 for a draft without a picture.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: draft_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000040}
      responses:
        '200':
          description: The picture.
          content:
            image/jpeg:
              schema: {type: string, format: binary}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  responses:
    PostConflict:
      description: The post is out or cancelled, its subject is gone, a limit is reached, or the key was used for another request.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: post_closed, field: id, message: This post is cancelled. Copy it to plan it again.}
    WholePost:
      description: The post.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Post'}
          example: {post_id: 01900000-0000-7000-8000-000000000037, course_id: 67, subject_kind: course, subject_id: '67', subject_title: Algebra, locale: en, time_zone: UTC, texts: ['{{title}}: {{link}}'], ad_mark: '', has_poster: true, is_trusted: false, send_at: '2030-01-10T10:00:00.000000Z', if_late: send, state: draft, status: draft, held_because: null, revision: 1, approved_at: null, path: /admin/posts/01900000-0000-7000-8000-000000000037, placements: [], twins: [], facts_digest: 0123456789ab, looks: [{html: 'Algebra: https://school.example/p/xxxxxxxxxxxx', length: 46, faults: [], marks: []}]}
    DraftConflict:
      description: A limit is reached, or the post is out or cancelled.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: limit_reached, field: wish, message: 'Your daily share of the model is used up. Write the text yourself, or ask tomorrow.'}
  schemas:
    PostStatus:
      type: string
      enum: [draft, held, approved, sent, partly_sent, unsent, unsure, cancelled]
      description: The state, and for a post whose time has come what became of it in its channels.
    PostEntry:
      type: object
      required: [post_id, course_id, subject_title, send_at, status]
      properties:
        post_id: {type: string, format: uuid}
        course_id: {type: integer}
        subject_title: {type: string}
        send_at: {type: string, format: date-time}
        status: {$ref: '#/components/schemas/PostStatus'}
    PostFindings:
      type: array
      items: {type: object, required: [rule, found, message], properties: {rule: {type: string}, found: {type: string}, message: {type: string}}}
    Post:
      type: object
      required: [post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts, ad_mark, has_poster, is_trusted, send_at, if_late, state, status, held_because, revision, approved_at, path, placements, twins, facts_digest, looks]
      properties:
        post_id: {type: string, format: uuid}
        course_id: {type: integer}
        subject_kind: {type: string, enum: [product, course, show, lesson]}
        subject_id: {type: string}
        subject_title: {type: string}
        locale: {type: string}
        time_zone: {type: string}
        texts: {type: array, items: {type: string}}
        ad_mark: {type: string}
        has_poster: {type: boolean}
        is_trusted: {type: boolean}
        send_at: {type: string, format: date-time}
        if_late: {type: string, enum: [send, skip, ask]}
        state: {type: string, enum: [draft, approved, held, done, cancelled]}
        status: {$ref: '#/components/schemas/PostStatus'}
        held_because: {type: [string, 'null'], description: '`facts_changed`, `subject_gone` or `late`.'}
        revision: {type: integer}
        approved_at: {type: [string, 'null'], format: date-time}
        path: {type: string, description: Of the post's page.}
        placements:
          type: array
          items:
            type: object
            required: [placement_id, channel_id, variant, code, state, reason, sent_at, url]
            properties:
              placement_id: {type: string, format: uuid}
              channel_id: {type: string, format: uuid}
              variant: {type: integer, description: 'Which text, 1 or 2.'}
              code: {type: string, description: The post's link there is /p/<code>.}
              state: {type: string}
              reason: {type: string}
              sent_at: {type: [string, 'null'], format: date-time}
              url: {type: [string, 'null']}
        twins: {type: array, items: {$ref: '#/components/schemas/PostEntry'}, description: Posts about the same subject in the same channel within a day.}
        facts_digest: {type: [string, 'null'], description: Null if the subject is gone.}
        looks:
          type: array
          description: Each text with the current facts; empty if the subject is gone.
          items:
            type: object
            required: [html, length, faults, marks]
            properties:
              html: {type: string}
              length: {type: integer}
              faults: {$ref: '#/components/schemas/PostFindings'}
              marks: {$ref: '#/components/schemas/PostFindings'}
    PostOutcome:
      type: object
      required: [placement_id, channel_id, channel, state, reason, sent_at, url, is_changing, decisions]
      properties:
        placement_id: {type: string, format: uuid}
        channel_id: {type: string, format: uuid}
        channel: {type: string, nullable: true, description: The title; null once the channel is disconnected.}
        state:
          type: string
          enum: [waiting, asked, sent, refused, missed, unsure, withdrawn]
          description: '`asked`: on its way. `unsure`: Telegram did not answer, and the bot could not find out.'
        reason:
          type: string
          description: >-
            Empty, Telegram's own words, or one of `channel_gone`, `late_skipped`, `show_began`, `show_cancelled`,
            `skipped`, `deleted_by_hand` and `unknown_message`. With `sent` it says why the post can't be changed.
        sent_at: {type: string, format: date-time, nullable: true}
        url: {type: string, nullable: true, description: The message in Telegram.}
        is_changing: {type: boolean, description: An edit or the withdrawal is on its way.}
        decisions:
          type: array
          items: {type: string, enum: [retry, is_there, dismiss]}
          description: >-
            What a person may decide now. `retry` sends the post again, or repeats a failed edit; for an `unsure` post it
            means "it is not there". `dismiss` takes the trouble off Today; where a held post is out in other channels, it
            skips the `waiting` channel.
    PostMoney:
      type: array
      description: By currency, less refunds.
      items: {type: object, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
    PostResult:
      type: object
      required: [post_id, clicks, orders, money, links, comparison]
      properties:
        post_id: {type: string, format: uuid}
        clicks: {type: integer, description: A visitor counts once a day for each link.}
        orders: {type: integer, description: 'Paid orders of the course''s own seller, also free and refunded ones.'}
        money: {$ref: '#/components/schemas/PostMoney'}
        links:
          type: array
          description: One for each channel that the post has reached, and one for each copied text.
          items:
            type: object
            required: [code, variant, place, channel_id, clicks, orders, money]
            properties:
              code: {type: string}
              variant: {type: integer}
              place: {type: string, enum: [telegram, max, vk, other]}
              channel_id: {type: string, format: uuid, nullable: true}
              clicks: {type: integer}
              orders: {type: integer}
              money: {$ref: '#/components/schemas/PostMoney'}
        comparison:
          type: object
          nullable: true
          description: >-
            Over all posts with the same subject and the same two texts; null unless both texts are out. A difference may
            come from the channels' audiences, too.
          required: [better, texts]
          properties:
            better: {type: integer, nullable: true, description: 'The text whose clicks lead to orders more often. Null: too few to say.'}
            texts:
              type: array
              items:
                type: object
                required: [variant, clicks, orders, buyers, money, low, high]
                properties:
                  variant: {type: integer}
                  clicks: {type: integer}
                  orders: {type: integer}
                  buyers: {type: integer}
                  money: {$ref: '#/components/schemas/PostMoney'}
                  low: {type: number, description: 'With `high`, the 95 % interval of buyers for each click.'}
                  high: {type: number}
        hours:
          type: array
          description: Only for one post. The hours of the last 90 days that have clicks.
          items: {type: object, required: [hour, clicks], properties: {hour: {type: string, format: date-time}, clicks: {type: integer}}}
    Draft:
      type: object
      required: [draft_id, kind, wish, state, text, failure, calls, tokens, asked_at]
      properties:
        draft_id: {type: string, format: uuid}
        kind: {type: string, enum: [text, picture]}
        wish: {type: string}
        state: {type: string, enum: [waiting, running, ready, failed]}
        text: {type: string, nullable: true, description: With slots; it has passed the rules.}
        failure: {type: string, nullable: true, description: 'One of `rules`, `refusal`, `unavailable`, `key`, `quota`, `budget` and `gone`.'}
        calls: {type: integer}
        tokens: {type: integer, description: 'Spent, and reserved for an open call.'}
        asked_at: {type: string, format: date-time}
