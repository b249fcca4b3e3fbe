# The JSON API of telegram-bot, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: channel members
    description: Who is let into a closed channel or group in Telegram, and who is taken out.
  - name: letters
    description: Letters to one student or many, by Telegram or e-mail, whichever each has.
  - name: channels
    description: Telegram channels and groups in which a bot is an administrator. They are connected in Telegram.

paths:
  /v1/me/channels:
    get:
      tags: [channel members]
      operationId: listOwnChannels
      x-scope: me
      summary: The channels that one has now
      responses:
        '200':
          description: By title, at most 200.
          content:
            application/json:
              schema:
                type: object
                required: [has_telegram, channels]
                properties:
                  has_telegram: {type: boolean, description: The bot lets in only the linked Telegram account.}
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
                        status: {type: string, enum: [inside, asked, banned, outside]}
                        link: {type: string, nullable: true, description: "Asks to join. Null: the bot can't let anybody in now."}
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
      x-scope: sales
      summary: The people of a channel whom the bot knows
      description: >-
        Telegram gives bots no list of members. The bot knows whom it let in, whom it saw join, and who has the channel.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: People without the right come first.
          content:
            application/json:
              schema:
                type: object
                required: [title, course_id, inside, asking, held, unknown, members, next_cursor]
                properties:
                  title: {type: string}
                  course_id: {type: integer, format: int64}
                  inside: {type: integer, description: Known members.}
                  asking: {type: integer, description: Requests to join without an answer.}
                  held: {type: integer, description: Removals that wait for a decision.}
                  unknown: {type: integer, nullable: true, description: "The rest of Telegram's count, up to an hour old."}
                  members:
                    type: array
                    items:
                      type: object
                      required: [telegram_id, name, username, status, has_right, is_managed, is_held, checked_at]
                      properties:
                        telegram_id: {type: integer, format: int64}
                        name: {type: string}
                        username: {type: string}
                        status: {type: string, enum: [inside, manager, asked, banned]}
                        has_right: {type: boolean}
                        is_managed: {type: boolean, description: The bot takes the person out without the right.}
                        is_held: {type: boolean}
                        checked_at: {type: string, format: date-time, nullable: true}
                  next_cursor: {type: string, nullable: true}
              example: {title: Club, course_id: 247644, inside: 0, asking: 0, held: 0, unknown: 12, members: [], next_cursor: null}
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
      x-scope: sales
      summary: Decide whether people leave a channel without the right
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
                all_held: {type: boolean, description: 'Everybody whose removal is held, in place of `telegram_id`.'}
                is_managed: {type: boolean, description: 'True: taken out as soon as the right is missing. False: never.'}
            example: {telegram_id: 7000000001, is_managed: true}
      responses:
        '200':
          description: How many people the decision concerns.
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

  /v1/channels:
    get:
      tags: [channels]
      operationId: listChannels
      x-scope: sales
      summary: The channels of one's own courses, and those to which one's Telegram has added the bot
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: By title.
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
      x-scope: sales
      summary: One channel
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
                bot_is: administrator
                missing_rights: []
                is_goods: true
                with_course: true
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
      operationId: changeChannel
      x-scope: sales
      summary: Choose the channel's course, and who gets the channel without buying it
      description: >-
        Fields that are left out stay as they are. The course is chosen once. A channel that another course had before
        gets a new `channel_id`. A public channel can't be given.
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
                with_course: {type: boolean}
                show_ids: {type: array, items: {type: string, format: uuid}, description: Coming events of the course.}
            example: {with_course: true}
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
      x-scope: sales
      summary: Take the channel from its course and its products
      description: Nobody is taken out of the chat. Refused while the channel has buyers and the bot works there.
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
      required: [channel_id, bot, kind, title, username, course_id, bot_is, missing_rights, is_goods, with_course, show_ids, buyers]
      properties:
        channel_id: {type: string, format: uuid, description: Also the `item_id` in a product.}
        bot: {type: string, description: The bot's name in the settings.}
        kind: {type: string, enum: [channel, group]}
        title: {type: string}
        username: {type: string, nullable: true, description: Null for a closed chat.}
        course_id: {type: integer, format: int64, nullable: true, description: Null until it is chosen.}
        bot_is:
          type: string
          enum: [administrator, removed, held]
          description: '`held`: somebody who may not sell the course has added the bot again, so the bot does nothing there.'
        missing_rights: {type: array, items: {type: string, enum: [post, invite, restrict]}}
        is_goods: {type: boolean, description: The channel can be sold now. Products of this channel alone pause while it is false.}
        with_course: {type: boolean, description: The course's students have the channel.}
        show_ids: {type: array, items: {type: string, format: uuid}, description: Everybody with a place at these events has the channel.}
        buyers: {type: integer, description: People whose purchase has not ended.}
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
