# The JSON API of publisher, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - {name: posts, description: 'Scheduled posts in Telegram channels, with prices and dates from the database.'}

paths:
  /v1/posts:
    get:
      tags: [posts]
      operationId: listPosts
      x-stability: beta
      x-scope: sales
      summary: List posts in your courses
      parameters:
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: until, in: query, schema: {type: string, format: date-time}}
        - {name: state, in: query, schema: {type: string, enum: [draft, approved, held, done, cancelled]}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Sorted by scheduled time.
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
      x-stability: beta
      x-scope: sales
      summary: Create a post
      description: >-
        A draft, unless `approve` is true. By default it has a poster, is published on approval, and is sent late if it misses its time.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course_id, locale, texts]
              properties:
                course_id: {type: integer}
                subject_kind: {type: string, enum: [product, course, show, lesson, none], description: 'The default `none` is a plain post, without a `subject_id`.'}
                subject_id: {type: string}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: May contain placeholders. Two variants are split between the channels on approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'If null or in the past, the post is published on approval.'}
                time_zone: {type: string, description: The time zone shown in the editor.}
                late_policy: {type: string, enum: [send, skip, ask]}
                ad_label: {type: string, maxLength: 200, description: 'Ad disclosure, added as the last line.'}
                has_poster: {type: boolean}
                skips_reapproval: {type: boolean, description: 'True for a new post: it is published with the current facts. If false, it is held as soon as its price, time or venue changes.'}
                approve: {type: boolean, description: Approves in the same transaction; a rejected approval saves nothing.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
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
      x-stability: beta
      x-scope: sales
      summary: Get a post with its preview and validation results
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
      operationId: updatePost
      x-stability: beta
      x-scope: sales
      summary: Update a post
      description: >-
        Omitted fields are unchanged. An edit removes the approval. In a published post, only `texts`, `ad_label` and
        `has_poster` can change, and only with `approve`; the bot then edits the messages.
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
                revision: {type: integer, minimum: 1, description: The revision last read.}
                locale: {type: string, enum: [en, ru, uk]}
                texts: {type: array, minItems: 1, maxItems: 2, items: {type: string}, description: May contain placeholders. Two variants are split between the channels on approval.}
                channel_ids: {type: array, maxItems: 20, items: {type: string, format: uuid}}
                send_at: {type: [string, 'null'], format: date-time, description: 'If null or in the past, the post is published on approval.'}
                time_zone: {type: string, description: The time zone shown in the editor.}
                late_policy: {type: string, enum: [send, skip, ask]}
                ad_label: {type: string, maxLength: 200, description: 'Ad disclosure, added as the last line.'}
                has_poster: {type: boolean}
                skips_reapproval: {type: boolean, description: 'True for a new post: it is published with the current facts. If false, it is held as soon as its price, time or venue changes.'}
                approve: {type: boolean, description: Approves in the same transaction; a rejected approval saves nothing.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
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
      x-stability: beta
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
                revision: {type: integer, minimum: 1, description: The revision last read.}
                facts_digest: {type: string, description: The value last read. Approval is rejected if the facts have changed since.}
                confirms_warnings: {type: boolean, description: Required to approve a text with `warnings`.}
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
      x-stability: beta
      x-scope: sales
      summary: Copy a post to the next day as a draft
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
      x-stability: beta
      x-scope: sales
      summary: Cancel or unpublish a post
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
      x-stability: beta
      x-scope: sales
      summary: List items that a post can promote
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
      x-stability: beta
      x-scope: sales
      summary: List post templates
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
      x-stability: beta
      x-scope: sales
      summary: List the delivery status of a post by channel
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', has_pending_edit: false, decisions: []}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/placements/{placement}/decisions:
    post:
      tags: [posts]
      operationId: resolvePlacement
      x-stability: beta
      x-scope: sales
      summary: Retry, confirm or dismiss a delivery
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
                decision: {type: string, enum: [retry, mark_published, dismiss]}
            example: {decision: retry}
      responses:
        '200':
          description: The post in each of its channels.
          content:
            application/json:
              schema: {type: object, required: [placements], properties: {placements: {type: array, items: {$ref: '#/components/schemas/PostOutcome'}}}}
              example: {placements: [{placement_id: 01900000-0000-7000-8000-000000000020, channel_id: 01900000-0000-7000-8000-000000000021, channel: Algebra, state: sent, reason: '', sent_at: '2030-01-10T10:00:00.000000Z', url: 'https://t.me/algebra/17', has_pending_edit: false, decisions: []}]}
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
      x-stability: beta
      x-scope: sales
      summary: Set the poster background
      description: Creates a revision that needs reapproval. 400 if the post is published or cancelled.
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
                picture: {type: string, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64."}
            example: {picture: iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==}
      responses:
        '204': {description: The background was saved.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [posts]
      operationId: removePostPicture
      x-stability: beta
      x-scope: sales
      summary: Remove the poster background
      description: A post that had a background needs reapproval. 400 if the post is published or cancelled.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '204': {description: The poster uses the event image or a plain background.}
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
      x-stability: beta
      x-scope: sales
      summary: List post analytics
      description: Up to 2,000 posts published or copied within `days`, newest first. Views and reactions are not available to bots.
      parameters:
        - {name: days, in: query, schema: {type: integer, minimum: 1, maximum: 3650, default: 30}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
        - {name: cursor, in: query, schema: {type: string}, description: The `next_cursor` of the previous page.}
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
              example: {results: [{post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, text_variant_number: 1, platform: vk, channel_id: null, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}]}]}], next_cursor: null}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/results:
    get:
      tags: [posts]
      operationId: getPostResult
      x-stability: beta
      x-scope: sales
      summary: Get the analytics of a post, with hourly clicks
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The post's analytics.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PostResult'}
              example: {post_id: 01900000-0000-7000-8000-000000000037, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}], comparison: null, links: [{code: c3f2a8c7e6b10, text_variant_number: 1, platform: vk, channel_id: null, clicks: 40, orders: 2, registrations: 0, money: [{currency: RUB, amount: '3000.00'}]}], hours: [{hour: '2030-01-10T10:00:00.000000Z', clicks: 40}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/text-exports:
    post:
      tags: [posts]
      operationId: copyPostText
      x-stability: beta
      x-scope: sales
      summary: Export a post as plain text for MAX, VK or other platforms
      description: >-
        Each platform and variant has its own tracking link. A repeated request returns the same link with current facts.
        400 if the post is cancelled, its subject is not on sale, or a text has errors.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [platform]
              additionalProperties: false
              properties:
                platform: {type: string, enum: [max, vk, other]}
                text_variant_number: {type: integer, minimum: 1, maximum: 2, default: 1, description: The text variant.}
            example: {platform: vk}
      responses:
        '200':
          description: The text to paste.
          content:
            application/json:
              schema:
                type: object
                required: [platform, text_variant_number, code, link, text]
                properties:
                  platform: {type: string}
                  text_variant_number: {type: integer}
                  code: {type: string}
                  link: {type: string}
                  text: {type: string}
              example: {platform: vk, text_variant_number: 1, code: c3f2a8c7e6b10, link: 'https://school.example/p/c3f2a8c7e6b10', text: 'Algebra: https://school.example/p/c3f2a8c7e6b10'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/preview:
    get:
      tags: [posts]
      operationId: previewPost
      x-stability: beta
      x-scope: sales
      summary: Preview a post as it will appear in Telegram
      description: Everything an approver must review. Approve with the `revision` and `facts_digest` of this response.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: lang, in: query, schema: {type: string, enum: [en, ru, uk]}, description: The language of errors and warnings.}
      responses:
        '200':
          description: The preview. It has no `texts` if the subject is not on sale.
          content:
            application/json:
              schema:
                type: object
                required: [title, state, is_published, hold_reason, revision, facts_digest, send_at, poster_url, channels, button, link, texts]
                properties:
                  title: {type: string}
                  state: {type: string}
                  is_published: {type: boolean, description: 'Published in at least one channel, so cancelling unpublishes it there.'}
                  hold_reason: {type: string, nullable: true}
                  revision: {type: integer}
                  facts_digest: {type: string, nullable: true}
                  send_at: {type: string, format: date-time}
                  poster_url: {type: string, nullable: true, description: 'Requires no sign-in. For a draft, it expires with the next edit.'}
                  channels: {type: array, items: {type: string}, description: Channel titles. Two variants are split between them on approval.}
                  button: {type: string}
                  link: {type: string, nullable: true, description: The button URL in the first channel.}
                  texts:
                    type: array
                    items:
                      type: object
                      required: [html, errors, warnings]
                      properties:
                        html: {type: string, description: Telegram's HTML.}
                        errors: {type: array, items: {type: string}, description: Errors that prevent approval.}
                        warnings: {type: array, items: {type: string}, description: Warnings that the approver must confirm.}
              example: {title: Algebra, state: draft, is_published: false, hold_reason: null, revision: 1, facts_digest: 5d41402abc4b2a76, send_at: '2030-01-10T10:00:00.000000Z', poster_url: null, channels: [News], button: Open, link: 'https://school.example/p/3f2a8c7e6b10', texts: [{html: '<b>Algebra</b>', errors: [], warnings: []}]}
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
      x-stability: beta
      x-scope: sales
      summary: List the AI drafts of a post
      description: The latest ten, pending ones first. A draft is kept for seven days.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
      responses:
        '200':
          description: The drafts.
          content:
            application/json:
              schema: {type: object, required: [drafts], properties: {drafts: {type: array, items: {$ref: '#/components/schemas/Draft'}}}}
              example: {drafts: [{draft_id: 01900000-0000-7000-8000-000000000040, kind: text, prompt: For beginners, state: ready, text: 'Begin with {{title}}: {{link}}', failure: null, calls: 1, tokens: 640, requested_at: '2030-01-10T10:00:00.000000Z'}]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [posts]
      operationId: generateDraft
      x-stability: beta
      x-scope: sales
      summary: Generate a text or background with AI
      description: Returns immediately; poll the list for the result. 404 if no such model is configured; 409 if the token quota is exhausted or too many drafts are pending.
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
                prompt: {type: string, maxLength: 500, description: A prompt for tone and audience. It is sent to the AI provider.}
            example: {prompt: For beginners}
      responses:
        '202':
          description: The draft is queued.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              example: {draft_id: 01900000-0000-7000-8000-000000000040, kind: text, prompt: For beginners, state: pending, text: null, failure: null, calls: 0, tokens: 5000, requested_at: '2030-01-10T10:00:00.000000Z'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/DraftConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/posts/{id}/drafts/{draft_id}/apply:
    post:
      tags: [posts]
      operationId: applyDraft
      x-stability: beta
      x-scope: sales
      summary: Apply a finished draft to the post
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
                revision: {type: integer, description: The post revision last read.}
                text_variant_number: {type: integer, minimum: 1, maximum: 2, default: 1, description: The text variant to replace.}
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
      x-stability: beta
      x-scope: sales
      summary: Get the image of a finished draft
      description: 404 for a draft without an image.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000037}
        - {name: draft_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000040}
      responses:
        '200':
          description: The image.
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
      description: The post is published or cancelled, its subject is gone, a limit is reached, or the key was used for another request.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: post_closed, field: id, message: This post was cancelled. Copy it to schedule it again.}
    WholePost:
      description: The post.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Post'}
          example: {post_id: 01900000-0000-7000-8000-000000000037, course_id: 67, subject_kind: course, subject_id: '67', subject_title: Algebra, locale: en, time_zone: UTC, texts: ['{{title}}: {{link}}'], ad_label: '', has_poster: true, skips_reapproval: false, send_at: '2030-01-10T10:00:00.000000Z', late_policy: send, state: draft, status: draft, hold_reason: null, revision: 1, approved_at: null, path: /admin/posts/01900000-0000-7000-8000-000000000037, placements: [], similar_posts: [], facts_digest: 0123456789ab, previews: [{html: 'Algebra: https://school.example/p/xxxxxxxxxxxx', length: 46, errors: [], warnings: []}]}
    DraftConflict:
      description: A limit is reached, or the post is published or cancelled.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [limit_reached, post_closed, idempotency_key_reused]}
              field: {type: string}
              message: {type: string}
          example: {error: limit_reached, field: prompt, message: 'You have reached your daily AI quota. Write the text yourself or try again tomorrow.'}
  schemas:
    PostStatus:
      type: string
      enum: [draft, held, approved, sent, partly_sent, unsent, unconfirmed, cancelled]
      description: The state of the post or, once it is due, its overall delivery status.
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
      required: [post_id, course_id, subject_kind, subject_id, subject_title, locale, time_zone, texts, ad_label, has_poster, skips_reapproval, send_at, late_policy, state, status, hold_reason, revision, approved_at, path, placements, similar_posts, facts_digest, previews]
      properties:
        post_id: {type: string, format: uuid}
        course_id: {type: integer}
        subject_kind: {type: string, enum: [product, course, show, lesson, none], description: 'The default `none` is a plain post, without a `subject_id`.'}
        subject_id: {type: string}
        subject_title: {type: string}
        locale: {type: string}
        time_zone: {type: string}
        texts: {type: array, items: {type: string}}
        ad_label: {type: string}
        has_poster: {type: boolean}
        skips_reapproval: {type: boolean}
        send_at: {type: string, format: date-time}
        late_policy: {type: string, enum: [send, skip, ask]}
        state: {type: string, enum: [draft, approved, held, done, cancelled]}
        status: {$ref: '#/components/schemas/PostStatus'}
        hold_reason: {type: [string, 'null'], description: '`facts_changed`, `subject_gone` or `late`.'}
        revision: {type: integer}
        approved_at: {type: [string, 'null'], format: date-time}
        path: {type: string, description: The path of the post page.}
        placements:
          type: array
          items:
            type: object
            required: [placement_id, channel_id, text_variant_number, code, state, reason, sent_at, url]
            properties:
              placement_id: {type: string, format: uuid}
              channel_id: {type: string, format: uuid}
              text_variant_number: {type: integer, description: 'The text variant, 1 or 2.'}
              code: {type: string, description: The post's link there is /p/<code>.}
              state: {type: string}
              reason: {type: string}
              sent_at: {type: [string, 'null'], format: date-time}
              url: {type: [string, 'null']}
        similar_posts: {type: array, items: {$ref: '#/components/schemas/PostEntry'}, description: Posts about the same subject in the same channel within a day.}
        facts_digest: {type: [string, 'null'], description: Null if the subject is gone.}
        previews:
          type: array
          description: Each text with the current facts; empty if the subject is gone.
          items:
            type: object
            required: [html, length, errors, warnings]
            properties:
              html: {type: string}
              length: {type: integer}
              errors: {$ref: '#/components/schemas/PostFindings'}
              warnings: {$ref: '#/components/schemas/PostFindings'}
    PostOutcome:
      type: object
      required: [placement_id, channel_id, channel, state, reason, sent_at, url, has_pending_edit, decisions]
      properties:
        placement_id: {type: string, format: uuid}
        channel_id: {type: string, format: uuid}
        channel: {type: string, nullable: true, description: The title; null once the channel is disconnected.}
        state:
          type: string
          enum: [pending, requested, sent, refused, missed, unconfirmed, unpublished]
          description: '`requested`: being sent. `unconfirmed`: Telegram did not respond, and delivery could not be verified.'
        reason:
          type: string
          description: >-
            Empty, Telegram's error message, or one of `channel_gone`, `late_skipped`, `show_began`, `show_cancelled`,
            `skipped`, `deleted_manually` and `unknown_message`. With `sent` it says why the post can't be changed.
        sent_at: {type: string, format: date-time, nullable: true}
        url: {type: string, nullable: true, description: The message in Telegram.}
        has_pending_edit: {type: boolean, description: An edit or removal is in progress.}
        decisions:
          type: array
          items: {type: string, enum: [retry, mark_published, dismiss]}
          description: >-
            The available actions. `retry` sends the post again, or repeats a failed edit; for an `unconfirmed` post it
            means "it is not there". `dismiss` removes the problem from Today; where a held post is published in other channels, it
            skips the `pending` channel.
    PostRevenue:
      type: array
      description: By currency, net of refunds.
      items: {type: object, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
    PostResult:
      type: object
      required: [post_id, clicks, orders, registrations, money, links, comparison]
      properties:
        post_id: {type: string, format: uuid}
        clicks: {type: integer, description: A visitor counts once a day for each link.}
        orders: {type: integer, description: 'Paid orders of the course''s own seller, without free and fully refunded ones.'}
        registrations: {type: integer, description: Free orders that still hold.}
        money: {$ref: '#/components/schemas/PostRevenue'}
        links:
          type: array
          description: One for each channel that the post has reached, and one for each copied text.
          items:
            type: object
            required: [code, text_variant_number, platform, channel_id, clicks, orders, registrations, money]
            properties:
              code: {type: string}
              text_variant_number: {type: integer}
              platform: {type: string, enum: [telegram, max, vk, other]}
              channel_id: {type: string, format: uuid, nullable: true}
              clicks: {type: integer}
              orders: {type: integer}
              registrations: {type: integer}
              money: {$ref: '#/components/schemas/PostRevenue'}
        comparison:
          type: object
          nullable: true
          description: >-
            Over all posts with the same subject and the same two texts; null unless both texts are published. A difference may
            come from the channels' audiences, too.
          required: [winning_variant_number, texts]
          properties:
            winning_variant_number: {type: integer, nullable: true, description: 'The variant with the higher conversion rate. Null: not enough data.'}
            texts:
              type: array
              items:
                type: object
                required: [text_variant_number, clicks, orders, registrations, buyers, money, conversion_rate_low, conversion_rate_high]
                properties:
                  text_variant_number: {type: integer}
                  clicks: {type: integer}
                  orders: {type: integer}
                  registrations: {type: integer}
                  buyers: {type: integer}
                  money: {$ref: '#/components/schemas/PostRevenue'}
                  conversion_rate_low: {type: number, description: 'With `conversion_rate_high`, the 95% confidence interval of buyers per click.'}
                  conversion_rate_high: {type: number}
        hours:
          type: array
          description: Only for one post. The hours of the last 90 days that have clicks.
          items: {type: object, required: [hour, clicks], properties: {hour: {type: string, format: date-time}, clicks: {type: integer}}}
    Draft:
      type: object
      required: [draft_id, kind, prompt, state, text, failure, calls, tokens, requested_at]
      properties:
        draft_id: {type: string, format: uuid}
        kind: {type: string, enum: [text, picture]}
        prompt: {type: string}
        state: {type: string, enum: [pending, running, ready, failed]}
        text: {type: string, nullable: true, description: 'The validated text, with placeholders.'}
        failure: {type: string, nullable: true, description: 'One of `rules`, `refusal`, `unavailable`, `key`, `quota`, `budget` and `gone`.'}
        calls: {type: integer}
        tokens: {type: integer, description: 'Tokens used, plus those reserved for a pending call.'}
        requested_at: {type: string, format: date-time}
