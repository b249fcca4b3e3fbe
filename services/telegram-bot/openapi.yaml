# The JSON API of telegram-bot, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: channel members
    description: Membership of private Telegram channels and groups.
  - name: messages
    description: Messages to one or more students, by Telegram or email.
  - name: channels
    description: Telegram channels and groups in which a bot is an administrator. They are connected in Telegram.

paths:
  /v1/me/channels:
    get:
      tags: [channel members]
      operationId: listOwnChannels
      x-stability: beta
      x-scope: me
      summary: List your channels
      responses:
        '200':
          description: Up to 200 channels, sorted by title.
          content:
            application/json:
              schema:
                type: object
                required: [has_telegram, channels]
                properties:
                  has_telegram: {type: boolean, description: Only the linked Telegram account can join.}
                  channels:
                    type: array
                    items:
                      type: object
                      required: [channel_id, title, course_id, course_title, status, link, until]
                      properties:
                        channel_id: {type: string, format: uuid}
                        title: {type: string}
                        course_id: {type: integer, format: int64}
                        course_title: {type: string}
                        status: {$ref: '#/components/schemas/OwnChannelStatus'}
                        link: {type: string, nullable: true, description: Creates a join request. Null if the bot cannot add members now.}
                        until: {type: string, format: date-time, nullable: true}
              example: {has_telegram: true, channels: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/channels/{id}/members:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [channel members]
      operationId: listChannelMembers
      x-stability: beta
      x-scope: sales
      summary: List the known members of a channel
      description: >-
        Telegram does not share member lists with bots. The bot knows members it added, saw join or who have access.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Members without access come first.
          content:
            application/json:
              schema:
                type: object
                required: [title, course_id, identified_member_count, join_request_count, pending_removal_count, unidentified_member_count, members, next_cursor]
                properties:
                  title: {type: string}
                  course_id: {type: integer, format: int64}
                  identified_member_count: {type: integer, description: Known members.}
                  join_request_count: {type: integer, description: Pending join requests.}
                  pending_removal_count: {type: integer, description: Removals awaiting approval.}
                  unidentified_member_count: {type: integer, nullable: true, description: 'Unidentified members, updated hourly.'}
                  members:
                    type: array
                    items:
                      type: object
                      required: [telegram_id, name, username, status, has_access, is_managed, is_held, checked_at]
                      properties:
                        telegram_id: {type: integer, format: int64}
                        name: {type: string}
                        username: {type: string}
                        status: {$ref: '#/components/schemas/ChannelMemberStatus'}
                        has_access: {type: boolean}
                        is_managed: {type: boolean, description: The member is removed when access ends.}
                        is_held: {type: boolean}
                        checked_at: {type: string, format: date-time, nullable: true}
                  next_cursor: {type: string, nullable: true}
              example: {title: Club, course_id: 247644, identified_member_count: 0, join_request_count: 0, pending_removal_count: 0, unidentified_member_count: 12, members: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/channels/{id}/member-decisions:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [channel members]
      operationId: decideOnChannelMembers
      x-stability: beta
      x-scope: sales
      summary: Set whether members without access are removed
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_managed]
              additionalProperties: false
              properties:
                telegram_id: {type: integer, format: int64, description: One member.}
                all_pending_removals: {type: boolean, description: All members whose removal awaits approval. Use instead of `telegram_id`.}
                is_managed: {type: boolean, description: 'True: remove when access ends. False: never remove.'}
            example: {telegram_id: 7000000001, is_managed: true}
      responses:
        '200':
          description: The number of affected members.
          content:
            application/json:
              schema: {type: object, required: [people], properties: {people: {type: integer}}}
              example: {people: 1}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/broadcasts:
    get:
      tags: [messages]
      operationId: listBroadcasts
      x-stability: beta
      x-scope: read
      summary: List broadcasts in your courses
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Newest first.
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
      tags: [messages]
      operationId: sendBroadcast
      x-stability: beta
      x-scope: people
      summary: Send a broadcast
      description: >-
        The recipient list is fixed immediately. Recipients get the message after their quiet hours, unless they have
        unsubscribed by then.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastInput'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {{name}}! We meet at ten.'}
      responses:
        '202':
          description: The broadcast is being sent.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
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
      tags: [messages]
      operationId: previewBroadcast
      x-stability: beta
      x-scope: people
      summary: Preview a broadcast and count its recipients
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BroadcastInput'}
            example: {course_id: 247644, audience: everybody, subject: Live tomorrow, text: 'Hello, {{name}}! We meet at ten.'}
      responses:
        '200':
          description: The recipient counts and a preview for one recipient.
          content:
            application/json:
              schema:
                type: object
                required: [reach, without_account, subject, text]
                properties:
                  reach: {$ref: '#/components/schemas/Reach'}
                  without_account: {type: integer, description: 'The students of these courses who have no account, and so are left out. 0 for an audience that needs an account anyway, such as buyers.'}
                  subject: {type: string}
                  text: {type: string}
              example:
                reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}
                without_account: 6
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
      tags: [messages]
      operationId: getBroadcast
      x-stability: beta
      x-scope: read
      summary: Get a broadcast and its delivery statuses
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Recipients are retained for a year.
          content:
            application/json:
              schema:
                allOf:
                  - $ref: '#/components/schemas/Broadcast'
                  - type: object
                    required: [recipients, next_cursor]
                    properties:
                      recipients:
                        type: array
                        items:
                          type: object
                          required: [user_id, outcome]
                          properties:
                            user_id: {type: string, format: uuid, nullable: true, description: Null if the account was deleted.}
                            outcome: {$ref: '#/components/schemas/RecipientOutcome'}
                      next_cursor: {type: string, nullable: true}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: sending
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
                recipients: [{user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f, outcome: waiting}]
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
      tags: [messages]
      operationId: stopBroadcast
      x-stability: beta
      x-scope: people
      summary: Stop a broadcast
      description: >-
        Sent messages are not recalled. Has no effect on a finished broadcast.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The broadcast.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Broadcast'}
              example:
                broadcast_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e96
                course_ids: [247644]
                audience: everybody
                subject: Live tomorrow
                text: 'Hello, {{name}}! We meet at ten.'
                is_offer: false
                is_automatic: false
                state: stopping
                send_at: null
                has_lost_permissions: false
                recipient_count: 1
                outcomes: {by_telegram: 0, by_email: 0, unreachable: 0, limited: 0, failed: 0}
                created_at: '2026-01-02T03:04:05.678901Z'
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/automated-messages/{course_id}:
    parameters:
      - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/CourseId'
    get:
      tags: [messages]
      operationId: listAutomatedMessages
      x-stability: beta
      x-scope: read
      summary: List the automated messages of a course
      responses:
        '200':
          description: One per trigger.
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  messages: {type: array, items: {$ref: '#/components/schemas/AutomatedMessage'}}
              example:
                messages:
                  - {occasion: stuck, is_enabled: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    put:
      tags: [messages]
      operationId: updateAutomatedMessage
      x-stability: beta
      x-scope: people
      summary: Update, enable or disable an automated message
      description: >-
        A student gets it once per trigger, and only within 30 days of their last visit to the course. When enabled, it
        is sent immediately to the students counted in `reach`.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AutomatedMessageInput'}
            example: {occasion: stuck, is_enabled: false}
      responses:
        '200':
          description: The updated message.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AutomatedMessage'}
              example: {occasion: stuck, is_enabled: false, subject: null, text: null, is_offer: false, reach: {by_telegram: 9, by_email: 12, unreachable: 1, limited: 0}}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/channels:
    get:
      tags: [channels]
      operationId: listChannels
      x-stability: beta
      x-scope: sales
      summary: List channels of your courses and channels you added the bot to
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Sorted by title.
          content:
            application/json:
              schema:
                type: object
                required: [channels, next_cursor]
                properties:
                  channels: {type: array, items: {$ref: '#/components/schemas/Channel'}}
                  next_cursor: {type: string, nullable: true}
              example: {channels: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/channels/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [channels]
      operationId: getChannel
      x-stability: beta
      x-scope: sales
      summary: Get a channel
      responses:
        '200': &channel
          description: The channel.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Channel'}
              example:
                channel_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e97
                bot: main
                kind: channel
                title: Club
                username: null
                course_id: 247644
                bot_status: administrator
                missing_permissions: []
                is_sellable: true
                is_included_with_course: true
                show_ids: []
                buyers: 0
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    patch:
      tags: [channels]
      operationId: updateChannel
      x-stability: beta
      x-scope: sales
      summary: Set the course of a channel and who has free access
      description: >-
        Omitted fields are unchanged. The course can be set only once. A channel that belonged to another course
        gets a new `channel_id`. Access to a public channel cannot be granted.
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
                course_id: {type: integer, format: int64}
                is_included_with_course: {type: boolean}
                show_ids: {type: array, items: {type: string, format: uuid}, description: Upcoming events of the course.}
            example: {is_included_with_course: true}
      responses:
        '200': *channel
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [channels]
      operationId: disconnectChannel
      x-stability: beta
      x-scope: sales
      summary: Disconnect a channel from its course and products
      description: No members are removed. Rejected while the channel has buyers and the bot is active in it.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The channel is disconnected.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
components:
  schemas:
    Channel:
      type: object
      required: [channel_id, bot, kind, title, username, course_id, bot_status, missing_permissions, is_sellable, is_included_with_course, show_ids, buyers]
      properties:
        channel_id: {type: string, format: uuid, description: Also the `item_id` in a product.}
        bot: {type: string, description: The bot's name in the settings.}
        kind: {type: string, enum: [channel, group]}
        title: {type: string}
        username: {type: string, nullable: true, description: Null for a private chat.}
        course_id: {type: integer, format: int64, nullable: true, description: Null until it is chosen.}
        bot_status:
          type: string
          enum: [administrator, removed, held]
          description: '`held`: the bot is inactive because it was re-added by someone without the sales permission.'
        missing_permissions: {type: array, items: {type: string, enum: [post, invite, restrict]}}
        is_sellable: {type: boolean, description: The channel can be sold now. Products of this channel alone pause while it is false.}
        is_included_with_course: {type: boolean, description: Students in the course have access.}
        show_ids: {type: array, items: {type: string, format: uuid}, description: Attendees of these events have access.}
        buyers: {type: integer, description: Buyers and ticket holders whose access has not expired.}
    OwnChannelStatus: {type: string, enum: [member, requested, banned, not_member]}
    ChannelMemberStatus: {type: string, enum: [member, administrator, requested, banned]}
    MessageText:
      type: string
      minLength: 1
      maxLength: 3000
      description: >-
        Markdown. `{{name}}`, `{{lesson}}` and `{{course}}` are filled in for each recipient. If omitted for stuck, away and
        finishing, the default template is sent in each recipient's language.
    IsOffer: {type: boolean, default: false, description: A marketing message. It is emailed only to people who opted in.}
    MessageTrigger: {type: string, enum: [stuck, away, finishing], description: 'Stuck for a week, inactive for two weeks, or one lesson left.'}
    RecipientOutcome: {type: string, enum: [waiting, by_telegram, by_email, unreachable, limited, failed, stopped]}
    Reach:
      type: object
      required: [by_telegram, by_email, unreachable, limited]
      properties:
        by_telegram: {type: integer}
        by_email: {type: integer}
        unreachable: {type: integer, description: 'Unsubscribed, or reached by neither Telegram nor email, as with an address that awaits verification or has bounced.'}
        limited: {type: integer, description: Over the limit of 50 messages a day to people who have never signed in or paid.}
        failed: {type: integer, description: Delivery failed or is unconfirmed.}
    BroadcastInput:
      type: object
      additionalProperties: false
      properties:
        course_id: {type: integer, format: int64, minimum: 1, description: Defaults to all courses in which the caller may write.}
        audience:
          type: string
          pattern: '^-?[a-z_0-9]+(:[0-9a-f-]+)?(,-?[a-z_0-9]+(:[0-9a-f-]+)?){0,4}$'
          description: >-
            Up to five filters, all of which must match; `-` means "not". For example `students`, `contacts`, `stuck`,
            `quiet:7` (days), `passed:501` (a lesson) or `attended:<event>,-event_buyers:<event>`. The URL of the list at
            `/admin/students` shows the others. `everybody`, `quiet_7`, `passed_501` and `unpassed_501` work, too.
        send_at:
          type: string
          format: date-time
          description: Schedules the broadcast, up to 90 days ahead. Its recipients are chosen then. Stopping cancels it.
        user_id: {type: string, format: uuid, description: 'One student, instead of `audience`.'}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/MessageText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    Broadcast:
      type: object
      required: [broadcast_id, course_ids, audience, subject, text, is_offer, is_automatic, state, recipient_count, outcomes, created_at]
      properties:
        broadcast_id: {type: string, format: uuid}
        course_ids: {type: array, items: {type: integer, format: int64}}
        audience: {type: string, description: 'As it was sent, or `one`.'}
        subject: {type: string}
        text: {type: string}
        is_offer: {type: boolean}
        is_automatic: {type: boolean}
        state: {type: string, enum: [scheduled, accepted, sending, stopping, done, stopped]}
        send_at: {type: string, format: date-time, nullable: true}
        has_lost_permissions: {type: boolean, description: It was stopped because its author may no longer message this audience.}
        recipient_count: {type: integer}
        outcomes: {$ref: '#/components/schemas/Reach'}
        created_at: {type: string, format: date-time}
    AutomatedMessageInput:
      type: object
      required: [occasion, is_enabled]
      additionalProperties: false
      properties:
        occasion: {$ref: '#/components/schemas/MessageTrigger'}
        is_enabled: {type: boolean}
        subject: {type: string, maxLength: 100}
        text: {$ref: '#/components/schemas/MessageText'}
        is_offer: {$ref: '#/components/schemas/IsOffer'}
    AutomatedMessage:
      type: object
      required: [occasion, is_enabled, subject, text, is_offer, reach]
      properties:
        occasion: {$ref: '#/components/schemas/MessageTrigger'}
        is_enabled: {type: boolean}
        subject: {type: string, nullable: true, description: 'Null: use the default template.'}
        text: {type: string, nullable: true, description: 'Null: use the default template.'}
        is_offer: {type: boolean}
        reach: {$ref: '#/components/schemas/Reach'}
