# The JSON API of stage, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - {name: studio, description: "A live stream: its key, its state and its encoder."}
  - name: recordings
    description: The recordings of live streams.
  - name: stream-chat
    description: A live stream's messages and reactions, and their moderation.
  - name: stream-tokens
    description: Tokens with which a player loads a live stream, its chat and its recording.
  - name: stream-sales
    description: Product offers and tips during a live stream.
  - name: stream-analytics
    description: The viewers and ratings of a live stream.

paths:
  /v1/streams/{show_id}:
    get:
      tags: [studio]
      operationId: getStream
      x-stability: beta
      x-scope: sales
      summary: Get the stream state and encoder statistics
      description: The statistics are at most a few seconds old.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/key:
    get:
      tags: [studio]
      operationId: getStreamKey
      x-stability: beta
      x-scope: sales
      summary: Get the server URL and stream key
      description: Requires permission to edit the course. Anyone with the key can stream to the viewers.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: The two OBS fields. For ffmpeg, join them with a slash.
          content:
            application/json:
              schema:
                type: object
                required: [server, key]
                properties:
                  server: {type: string}
                  key: {type: string, nullable: true, description: Null while the stream does not accept an encoder.}
              example: {server: 'rtmp://school.example/live', key: '01900000-0000-7000-8000-000000000035?key=00000000000000000000000000000000'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/start:
    post:
      tags: [studio]
      operationId: startStream
      x-stability: beta
      x-scope: sales
      summary: Go live
      description: >-
        An encoder starts a private preview (the state `rehearsal`), and only this call or the studio's button ends it.
        Does nothing if the stream is live. Returns 409 while no video arrives.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/end:
    post:
      tags: [studio]
      operationId: endStream
      x-stability: beta
      x-scope: sales
      summary: End a stream
      description: >-
        Disconnects the encoder and revokes the key. A stream that never went live can be ended after its start time.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/reopen:
    post:
      tags: [studio]
      operationId: reopenStream
      x-stability: beta
      x-scope: sales
      summary: Reopen a stream
      description: Possible for six hours after the end of the stream or of the show. Generates a new key.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/new-key:
    post:
      tags: [studio]
      operationId: resetStreamKey
      x-stability: beta
      x-scope: sales
      summary: Disconnect the encoder and reset the stream key
      description: A live stream is `interrupted` until an encoder connects with the new key.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/StreamNow'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoLiveShow'}
        '409': {$ref: '#/components/responses/StreamConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/streams/{show_id}/recording:
    get:
      tags: [recordings]
      operationId: getRecording
      x-stability: beta
      x-scope: sales
      summary: Get the recording status and free disk space
      description: A recording is created automatically when the stream ends.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [recordings]
      operationId: deleteRecording
      x-stability: beta
      x-scope: sales
      summary: Permanently delete a recording
      description: Viewers lose access. A video added to a lesson is kept.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/retry:
    post:
      tags: [recordings]
      operationId: retryRecording
      x-stability: beta
      x-scope: sales
      summary: Retry processing a failed recording
      description: Changes nothing in any other state.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/keep:
    post:
      tags: [recordings]
      operationId: keepRecording
      x-stability: beta
      x-scope: sales
      summary: Keep a recording for at least 90 days from now
      description: Viewer access is unchanged.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200': {$ref: '#/components/responses/Recording'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{show_id}/recording/download:
    post:
      tags: [recordings]
      operationId: downloadRecording
      x-stability: beta
      x-scope: sales
      summary: Get an MP4 download URL
      description: >-
        Open the URL within a minute. It works for the IP address and the User-Agent that use it first. The admin token
        has no user and gets 403.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/RecordingDownload'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/recording:
    get:
      tags: [recordings]
      operationId: getOwnRecording
      x-stability: beta
      x-scope: me
      summary: Get your access to a recording
      description: Returns `none` if the show does not exist or you have no ticket.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200': {$ref: '#/components/responses/OwnRecording'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{id}/chat:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    get:
      tags: [stream-chat]
      operationId: getOwnChat
      x-stability: beta
      x-scope: me
      summary: Get the live chat
      responses:
        '200':
          description: The last 50 messages.
          content:
            application/json:
              schema:
                type: object
                required: [rules, reactions, messages, is_banned]
                properties:
                  rules: {$ref: '#/components/schemas/ChatRules'}
                  reactions: {$ref: '#/components/schemas/ChatReactions'}
                  pinned: {type: object, nullable: true, description: 'The pinned message, as in `messages`.'}
                  messages: {type: array, items: {$ref: '#/components/schemas/ChatMessage'}}
                  is_banned: {type: boolean}
              example:
                rules: {slow_mode_seconds: 0, is_questions_only: false, is_open: true}
                reactions: {heart: 12, clap: 3, fire: 0, laugh: 0}
                messages: []
                is_banned: false
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{id}/messages:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: sendChatMessage
      x-stability: beta
      x-scope: me
      summary: Send a chat message
      description: >-
        A ban, a closed chat and “questions only” return 400. Slow mode and the limits (5 messages in 10 seconds, 300 in
        a chat) return 409.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {type: string, minLength: 1, maxLength: 300}
            example: {text: Hello}
      responses:
        '201':
          description: The message.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChatMessage'}
              example: {number: 7, speaker: 3, name: Anna P., is_staff: false, text: Hello, sent_at: '2026-12-26T18:00:00Z', tip: null}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{id}/reactions:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: reactInChat
      x-stability: beta
      x-scope: me
      summary: Send reactions
      description: A second request within a second returns 409.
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
                heart: {type: integer, minimum: 0, maximum: 30}
                clap: {type: integer, minimum: 0, maximum: 30}
                fire: {type: integer, minimum: 0, maximum: 30}
                laugh: {type: integer, minimum: 0, maximum: 30}
            example: {heart: 3}
      responses:
        '204': {description: The reactions were counted.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{id}/chat:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    get:
      tags: [stream-chat]
      operationId: getChat
      x-stability: beta
      x-scope: sales
      summary: List all chat messages, including hidden ones, and course bans
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Messages, oldest first, and the latest 1,000 bans.
          content:
            application/json:
              schema:
                type: object
                required: [rules, reactions, messages, bans, next_cursor]
                properties:
                  rules: {$ref: '#/components/schemas/ChatRules'}
                  reactions: {$ref: '#/components/schemas/ChatReactions'}
                  pinned: {type: object, nullable: true, description: 'The pinned message, as in `messages`.'}
                  messages: {type: array, items: {$ref: '#/components/schemas/ChatMessage'}}
                  bans: {type: array, items: {$ref: '#/components/schemas/ChatBan'}}
                  next_cursor: {type: string, nullable: true}
              example:
                rules: {slow_mode_seconds: 0, is_questions_only: false, is_open: true}
                reactions: {heart: 12, clap: 3, fire: 0, laugh: 0}
                messages: []
                bans: []
                next_cursor: null
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{id}/chat/rules:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    put:
      tags: [stream-chat]
      operationId: setChatRules
      x-stability: beta
      x-scope: sales
      summary: Set slow mode and “questions only”
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [slow_mode_seconds, is_questions_only]
              properties:
                slow_mode_seconds: {type: integer, minimum: 0, maximum: 600}
                is_questions_only: {type: boolean, description: A message needs a question mark.}
            example: {slow_mode_seconds: 30, is_questions_only: false}
      responses:
        '204': {description: The settings were applied.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{id}/chat/pin:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    put:
      tags: [stream-chat]
      operationId: pinChatMessage
      x-stability: beta
      x-scope: sales
      summary: Pin a staff message above the chat, replacing the previous one
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [number]
              properties:
                number: {type: integer, minimum: 1}
            example: {number: 7}
      responses: &pin_responses
        '204': {description: The pin was changed.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [stream-chat]
      operationId: unpinChatMessage
      x-stability: beta
      x-scope: sales
      summary: Unpin the message
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses: *pin_responses
  /v1/streams/{id}/messages/{number}:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
      - {name: number, in: path, required: true, schema: {type: integer, minimum: 1}}
    delete:
      tags: [stream-chat]
      operationId: hideChatMessage
      x-stability: beta
      x-scope: sales
      summary: Hide a message from all viewers
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The message is hidden.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{id}/bans:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
    post:
      tags: [stream-chat]
      operationId: banFromChat
      x-stability: beta
      x-scope: sales
      summary: Ban a message's sender from all chats of the course
      description: The sender's messages in this chat are hidden. The sender can still watch.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [number]
              properties:
                number: {type: integer, minimum: 1, description: The message's number.}
            example: {number: 7}
      responses:
        '201':
          description: The ban.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChatBan'}
              example: {ban_id: 018f3c1e-7b1a-7c3d-9a55-3f6f2b1c0d01, name: Anna P., speaker: 3, banned_at: '2026-12-26T18:00:00Z'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{id}/bans/{ban_id}:
    parameters:
      - {name: id, in: path, required: true, description: The show's ID., schema: {type: string, format: uuid}}
      - {name: ban_id, in: path, required: true, schema: {type: string, format: uuid}}
    delete:
      tags: [stream-chat]
      operationId: liftChatBan
      x-stability: beta
      x-scope: sales
      summary: Lift a ban
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The ban was removed.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/token:
    post:
      tags: [stream-tokens]
      operationId: getStreamToken
      x-stability: beta
      x-scope: me
      summary: Get a playback URL for one device
      description: >-
        The URL is bound to the first IP address and User-Agent that use it, and expires after a minute of inactivity.
        If it returns 403, call again with `token`. An unknown show returns `no_ticket`.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                token: {type: string, description: The previous token of this device. The viewing session continues with a new one.}
                take_over: {type: boolean, description: Ends the session of another device if the device limit is reached.}
            example: {take_over: true}
      responses:
        '200':
          description: The URL, or why there is none.
          content:
            application/json:
              schema:
                type: object
                required: [verdict]
                properties:
                  verdict: {type: string, enum: [allowed, other_device, taken_over, no_ticket, access_revoked, ended, cancelled, rate_limited]}
                  token: {type: string}
                  base: {type: string, description: "`index.m3u8`, `batch/<n>` and `recording/index.m3u8` are relative to this URL."}
                  sentence: {type: string, description: 'Why there is no token, in the language of the account.'}
                  button: {type: string, description: The label of a button that retries with `take_over`.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
  /v1/streams/{show_id}/sales:
    get:
      tags: [stream-sales]
      operationId: getStreamSales
      x-stability: beta
      x-scope: sales
      summary: Get the offer, available products and orders of a stream
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The stream's offer, tip setting and orders.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamSales'}
              example: {offer: null, products: [], accepts_tips: true, orders: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    patch:
      tags: [stream-sales]
      operationId: updateStreamSales
      x-stability: beta
      x-scope: sales
      summary: Set or remove the offer, or enable or disable tips
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                product_id: {type: string, nullable: true, format: uuid, description: One of `products`. Null hides the card.}
                code_id: {type: string, format: uuid, description: An existing promo code that the card applies.}
                percent:
                  type: integer
                  minimum: 1
                  maximum: 100
                  description: >-
                    With `minutes`, instead of `code_id`: creates a promo code for the product, with the permissions that
                    promo codes need. The card appears when the code exists, usually within a second.
                minutes: {type: integer, minimum: 1, maximum: 43200, description: How long the new code is valid. Its end is rounded up to a whole minute.}
                accepts_tips: {type: boolean}
            example: {accepts_tips: false}
      responses:
        '200':
          description: The stream's offer, tip setting and orders.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamSales'}
              example: {offer: null, products: [], accepts_tips: true, orders: []}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/offer:
    get:
      tags: [stream-sales]
      operationId: getOwnStreamOffer
      x-stability: beta
      x-scope: me
      summary: Get the product card of a stream
      description: A product that would add nothing to what you have is not offered.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The card.
          content:
            application/json:
              schema: {type: object, required: [offer], properties: {offer: {$ref: '#/components/schemas/StreamOffer'}}}
              example: {offer: {title: The whole course, path: '/shop/0b6f1a52-7c1e-4f0a-9d55-3f2a8c7e6b10?from=live-42', prices: {RUB: '5000.00'}, seats_left: 12, discount: null}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/tips:
    post:
      tags: [stream-sales]
      operationId: setTipMessage
      x-stability: beta
      x-scope: me
      summary: Set the message for a tip
      description: >-
        Then buy `product_id` for any amount with `POST /v1/me/purchases`. When that order is paid, the chat shows the
        amount and the last message set before the order.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                comment: {type: string, maxLength: 300}
                is_anonymous: {type: boolean, default: false}
            example: {comment: Thank you for the lesson}
      responses:
        '200':
          description: The product to buy.
          content:
            application/json:
              schema:
                type: object
                required: [product_id, currencies]
                properties:
                  product_id: {type: string, format: uuid}
                  currencies: {type: array, items: {type: string}}
              example: {product_id: 0b6f1a52-7c1e-4f0a-9d55-3f2a8c7e6b10, currencies: [RUB, XTR]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{show_id}/analytics:
    get:
      tags: [stream-analytics]
      operationId: getStreamAnalytics
      x-stability: beta
      x-scope: sales
      summary: Get stream analytics
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: Available while the stream is live. Excludes staff and contains no names.
          content:
            application/json:
              schema:
                type: object
                required: [audience, peak_viewer_count, revenue_totals, minutes, offers, stars, comments]
                properties:
                  audience:
                    type: object
                    required: [eligible_viewer_count, total_viewer_count, live_viewer_count, recording_viewer_count, live_seconds, recording_seconds, offer_viewer_count, buyer_count, viewers_now]
                    properties:
                      eligible_viewer_count: {type: integer, description: 'People who may watch, or have watched.'}
                      total_viewer_count: {type: integer}
                      live_viewer_count: {type: integer}
                      recording_viewer_count: {type: integer}
                      live_seconds: {type: integer}
                      recording_seconds: {type: integer}
                      offer_viewer_count: {type: integer}
                      buyer_count: {type: integer, description: Viewers who have bought an offered product through its card.}
                      viewers_now: {type: integer}
                  peak_viewer_count: {type: integer, description: Peak viewers per minute.}
                  revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  minutes:
                    type: array
                    items:
                      type: object
                      required: [minute, clock, viewers, offer, revenue_totals]
                      properties:
                        minute: {type: string, format: date-time}
                        clock: {type: string, description: In the show's time zone.}
                        viewers: {type: integer}
                        offer: {type: string, description: "The title of the offered product, or empty."}
                        revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  offers:
                    type: array
                    items:
                      type: object
                      required: [offer_id, title, shown_at, hidden_at, clock, viewers, revenue_totals]
                      properties:
                        offer_id: {type: integer}
                        title: {type: string}
                        shown_at: {type: string, format: date-time}
                        hidden_at: {type: string, format: date-time, nullable: true}
                        clock: {type: string}
                        viewers: {type: integer}
                        revenue_totals: {$ref: '#/components/schemas/StreamRevenue'}
                  stars: {type: array, items: {type: integer}, description: Rating counts for one to five stars.}
                  comments: {type: array, items: {$ref: '#/components/schemas/StreamRating'}, description: The last 20 ratings with feedback.}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/streams/{show_id}/people:
    get:
      tags: [stream-analytics]
      operationId: listStreamViewers
      x-stability: beta
      x-scope: sales
      summary: List viewers and their watch time
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: only, in: query, schema: {type: string, enum: [all, watched, absent, offer, bought, rated], default: all}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: '`next_cursor` of the previous page.'}
      responses:
        '200':
          description: Sorted by watch time, longest first, so the order changes during the stream.
          content:
            application/json:
              schema:
                type: object
                required: [people, next_cursor]
                properties:
                  people:
                    type: array
                    items:
                      type: object
                      required: [name, email, since, live_seconds, recording_seconds, has_seen_offer, has_bought, stars, comment]
                      properties:
                        name: {type: string}
                        email: {type: string}
                        since: {type: string, format: date-time, nullable: true, description: 'Null: has not watched.'}
                        live_seconds: {type: integer}
                        recording_seconds: {type: integer}
                        has_seen_offer: {type: boolean}
                        has_bought: {type: boolean, nullable: true, description: Null without the `sales` permission.}
                        stars: {type: integer, nullable: true}
                        comment: {type: string}
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/streams/{show_id}/rating:
    put:
      tags: [stream-analytics]
      operationId: rateStream
      x-stability: beta
      x-scope: me
      summary: Rate a stream, or update your rating
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [stars]
              additionalProperties: false
              properties:
                stars: {type: integer, minimum: 1, maximum: 5}
                comment: {type: string, maxLength: 500}
            example: {stars: 5, comment: Clear and lively.}
      responses:
        '200':
          description: The saved rating.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StreamRating'}
        '409':
          description: '`stream_not_over`'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  responses:
    StreamNow:
      description: The current stream.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Stream'}
          example: {show_id: 01900000-0000-7000-8000-000000000035, state: waiting, started_at: null, ended_at: null, is_origin_down: false, encoder_statistics: null}
    NoLiveShow:
      description: No published show with this ID and a live stream is visible to the caller.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [not_found]}
              message: {type: string}
              field: {type: string}
          example: {error: not_found, message: Event not found.}
    StreamConflict:
      description: The stream's state does not allow this.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [stream_state, idempotency_key_reused]}
              message: {type: string}
              field: {type: string}
          example: {error: stream_state, message: No video signal. Start streaming in OBS first.}
    Recording:
      description: The current recording.
      content:
        application/json:
          schema:
            type: object
            required: [state, problem, seconds, bytes, delete_at, hours_left, is_paused, upload]
            properties:
              state: {type: string, enum: [none, pending, processing, ready, failed, deleted]}
              problem: {type: string, nullable: true, description: 'Why it has failed: `nothing`, `storage_full` or `broken`.'}
              version: {type: string, format: uuid, nullable: true, description: Changes when the recording is reprocessed.}
              seconds: {type: integer}
              bytes: {type: integer, format: int64}
              skipped_segment_count: {type: integer, description: Segments that were empty or damaged.}
              reencoded_segment_count: {type: integer, description: Segments with a different resolution or codec.}
              paused_seconds: {type: integer, description: How long the stream ran while the disk was full.}
              watched_until: {type: string, format: date-time, nullable: true, description: When the last viewer's access expires.}
              delete_at: {type: string, format: date-time, nullable: true}
              hours_left: {type: integer, nullable: true, description: "Free disk space. Null: recording is not set up."}
              is_paused: {type: boolean, description: The disk is too full to record.}
              upload:
                type: string
                nullable: true
                description: >
                  After `POST /v1/courses/{course_id}/uploads`: `sending`, `processing`, `done`, `not_arrived`,
                  `not_processed` or `not_attached`.
              lesson_id: {type: integer, format: int64, nullable: true}
              boom_media: {type: string, nullable: true}
          example: {state: ready, problem: null, seconds: 3605, bytes: 1100000000, delete_at: '2027-02-01T18:00:00Z',
            hours_left: 40, is_paused: false, upload: null}
    RecordingDownload:
      description: The URL on an edge server.
      content:
        application/json:
          schema: {type: object, required: [url], properties: {url: {type: string}}}
          example: {url: 'https://school.example/media/TOKEN/SHOW/recording/VERSION.mp4?download=1'}
    OwnRecording:
      description: A ready recording is `recording/index.m3u8` relative to the playback URL.
      content:
        application/json:
          schema:
            type: object
            required: [state, until]
            properties:
              state: {type: string, enum: [none, processing, ready, expired, not_included]}
              until: {type: string, format: date-time, nullable: true}
          example: {state: ready, until: '2027-01-02T18:00:00Z'}
  schemas:
    Stream:
      type: object
      required: [show_id, state, started_at, ended_at, is_origin_down, encoder_statistics]
      properties:
        show_id: {type: string, format: uuid}
        state:
          type: string
          enum: [waiting, rehearsal, live, interrupted, ended]
          description: A `rehearsal` is the private preview, which only staff see. A stream is `interrupted` while its encoder is disconnected.
        started_at: {type: string, nullable: true, format: date-time}
        ended_at: {type: string, nullable: true, format: date-time}
        is_origin_down: {type: boolean, description: The stream server is not responding.}
        encoder_statistics:
          type: object
          nullable: true
          description: Encoder statistics; null without an encoder.
          required: [width, height, frame_rate, video_codec, audio_codec, kbit_per_second, keyframe_seconds, peak_db, findings]
          properties:
            width: {type: integer}
            height: {type: integer}
            frame_rate: {type: integer, nullable: true}
            video_codec: {type: string, description: 'Empty: none, or an unknown one.'}
            audio_codec: {type: string}
            kbit_per_second: {type: integer}
            keyframe_seconds: {type: number, nullable: true, description: 1 for any interval up to a second; null until it is known.}
            peak_db: {type: integer, nullable: true, description: The loudest sample of the last three segments; 0 is the maximum.}
            findings:
              type: array
              description: Recommended changes to the encoder settings.
              items: {type: string, enum: [video_codec, video_profile, slow_encoder, rare_keyframes, large_picture, high_bit_rate, no_sound, audio_codec, audio_format, silence, too_loud]}
    ChatRules:
      type: object
      required: [slow_mode_seconds, is_questions_only, is_open]
      properties:
        slow_mode_seconds: {type: integer}
        is_questions_only: {type: boolean}
        is_open: {type: boolean}
    ChatReactions:
      type: object
      required: [heart, clap, fire, laugh]
      properties:
        heart: {type: integer}
        clap: {type: integer}
        fire: {type: integer}
        laugh: {type: integer}
    ChatMessage:
      type: object
      required: [number, speaker, name, is_staff, text, sent_at, tip]
      properties:
        number: {type: integer}
        speaker: {type: integer, description: The number of the sender's first message in this chat.}
        name: {type: string, nullable: true}
        is_staff: {type: boolean}
        text: {type: string, description: Plain text.}
        html: {type: string, nullable: true, description: The escaped text with links. Only staff messages have it.}
        sent_at: {type: string, format: date-time}
        tip: {type: object, nullable: true, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
        is_hidden: {type: boolean, description: Only in the list for staff.}
    ChatBan:
      type: object
      required: [ban_id, name, speaker, banned_at]
      properties:
        ban_id: {type: string, format: uuid}
        name: {type: string, nullable: true}
        speaker: {type: integer}
        banned_at: {type: string, format: date-time}
    StreamOffer:
      type: object
      nullable: true
      description: Null while no product is shown, or the product is off sale.
      required: [title, path, prices, seats_left, discount]
      properties:
        title: {type: string}
        path: {type: string, description: "The product's page, with `from=live-<number>`."}
        prices: {type: object, additionalProperties: {type: string}, description: A decimal for each currency that can be paid.}
        seats_left: {type: integer, nullable: true, description: Null for an unlimited product.}
        terms_version: {type: string, description: 'Of a product with a price in Stars. Send it with `POST /v1/me/purchases`.'}
        renewal_terms: {type: object, additionalProperties: {type: string, enum: [month, year]}, description: The period for each currency in which the product is a subscription.}
        discount:
          type: object
          nullable: true
          description: Null unless the offer has a promo code that is valid now. Append `&code=` with the code to `path`.
          required: [code, prices, until]
          properties:
            code: {type: string}
            prices: {type: object, additionalProperties: {type: string}, description: The discounted prices in the currencies that the code applies to.}
            until: {type: string, nullable: true, format: date-time}
    StreamSales:
      type: object
      required: [offer, products, accepts_tips, orders]
      properties:
        offer: {$ref: '#/components/schemas/StreamOffer'}
        products:
          type: array
          items:
            type: object
            required: [product_id, title, is_whole_course, is_shown, is_on_sale]
            properties:
              product_id: {type: string, format: uuid}
              title: {type: string}
              is_whole_course: {type: boolean}
              is_shown: {type: boolean}
              is_on_sale: {type: boolean}
        accepts_tips: {type: boolean}
        orders:
          type: array
          description: Paid orders of the course's seller, newest first.
          items:
            type: object
            required: [order_id, title, paid_at, currency, amount, refunded, is_tip]
            properties:
              order_id: {type: string, format: uuid}
              title: {type: string}
              paid_at: {type: string, format: date-time}
              currency: {type: string}
              amount: {type: string, description: A decimal.}
              refunded: {type: string, description: A decimal.}
              is_tip: {type: boolean}
    StreamRating:
      type: object
      required: [stars, comment]
      properties:
        stars: {type: integer}
        comment: {type: string}
    StreamRevenue:
      type: object
      description: Paid orders less refunds, with a sum for each currency.
      required: [orders, sales, tip]
      properties:
        orders: {type: integer, description: Excludes tips.}
        sales: {$ref: '#/components/schemas/StreamTotals'}
        tip: {$ref: '#/components/schemas/StreamTotals'}
    StreamTotals:
      type: array
      items:
        type: object
        required: [currency, amount]
        properties:
          currency: {type: string}
          amount: {type: string}
