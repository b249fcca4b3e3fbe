# The JSON API of box-office, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - {name: wallet, description: Your tickets and calendar feed.}
  - {name: shows, description: Events and webinars (`shows` in the API) and their ticket types.}
  - {name: ticket-actions, description: 'Ticket transfers, returns and signing keys.'}
  - {name: attendance, description: Event analytics and attendees.}
  - {name: entrances, description: Check-in and scanner links.}

paths:
  /v1/me/tickets:
    get:
      tags: [wallet]
      operationId: listOwnTickets
      x-stability: beta
      x-scope: me
      summary: List the tickets you hold or bought
      responses:
        '200':
          description: Sorted by event start time.
          content:
            application/json:
              schema:
                type: object
                required: [tickets, pending_events]
                properties:
                  tickets: {type: array, items: {$ref: '#/components/schemas/WalletTicket'}}
                  pending_events: {type: array, items: {type: string}, description: Titles of events whose tickets are paid for but not issued yet.}
              example: {tickets: [], pending_events: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/ticket-calendar:
    post:
      tags: [wallet]
      operationId: createTicketCalendar
      x-stability: beta
      x-scope: me
      summary: Create a private calendar feed URL for your events
      description: The previous URL stops working.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The URL is returned only once.
          content:
            application/json:
              schema: {type: object, required: [address], properties: {address: {type: string}}}
              example: {address: 'https://school.example/ticket-calendar/00112233445566778899aabbccddeeff/events.ics'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [wallet]
      operationId: deleteTicketCalendar
      x-stability: beta
      x-scope: me
      summary: Disable your calendar feed
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The feed is disabled.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/transfer:
    post:
      tags: [ticket-actions]
      operationId: createTicketTransfer
      x-stability: beta
      x-scope: me
      summary: Create a ticket transfer link
      description: >-
        An older link stops working. The ticket stays the caller's until someone accepts it.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '201':
          description: The link. It is returned only once.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketTransfer'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The ticket is used or returned, or its event is over or cancelled; or `limit_reached` after 20 transfers.
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [ticket-actions]
      operationId: cancelTicketTransfer
      x-stability: beta
      x-scope: me
      summary: Cancel a ticket transfer
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '204': {description: The transfer link is revoked.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/accepted-tickets:
    post:
      tags: [ticket-actions]
      operationId: acceptTicket
      x-stability: beta
      x-scope: me
      summary: Accept a ticket transfer
      description: >-
        The ticket gets a new code, and scanners reject the old one. A link works once.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [secret]
              additionalProperties: false
              properties:
                secret: {type: string, description: The last part of the link.}
            example: {secret: 6f1c0a9be2d34c7781f05a3d9c2b4e10}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The ticket is the caller's own.
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/name:
    put:
      tags: [ticket-actions]
      operationId: setAttendeeName
      x-stability: beta
      x-scope: me
      summary: Set the attendee name on a ticket
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              additionalProperties: false
              properties:
                name: {type: string, maxLength: 100, description: Empty if the holder attends.}
            example: {name: Boris Petrov}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: The ticket is used or returned, or its event is over or cancelled.
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/tickets/{id}/return:
    get:
      tags: [ticket-actions]
      operationId: getTicketReturnTerms
      x-stability: beta
      x-scope: me
      summary: Preview a ticket refund
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: The refund terms, or why the ticket cannot be returned.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketReturnTerms'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [ticket-actions]
      operationId: returnTicket
      x-stability: beta
      x-scope: me
      summary: Return a ticket or request a refund
      description: >-
        The body repeats the terms that the holder has read. The money goes to the buyer.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [currency, amount, needs_approval]
              additionalProperties: false
              properties:
                currency: {type: string}
                amount: {type: string}
                needs_approval: {type: boolean}
            example: {currency: RUB, amount: '500.00', needs_approval: false}
      responses:
        '200':
          description: The updated ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedTicket'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: '`outdated`: the terms have changed, or the ticket can no longer be returned.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{id}/refund-requests:
    get:
      tags: [ticket-actions]
      operationId: listTicketRefundRequests
      x-stability: beta
      x-scope: sales
      summary: List pending ticket refund requests
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Oldest first; at most one for each ticket.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketRefundRequests'}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{id}/refund-requests/{ticket_id}:
    post:
      tags: [ticket-actions]
      operationId: resolveTicketRefundRequest
      x-stability: beta
      x-scope: sales
      summary: Approve a full refund or decline the request
      parameters:
        - {name: id, in: path, required: true, schema: {type: string, format: uuid}}
        - {name: ticket_id, in: path, required: true, schema: {type: string, format: uuid}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_granted]
              additionalProperties: false
              properties:
                is_granted: {type: boolean}
            example: {is_granted: true}
      responses:
        '204': {description: The holder is notified.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409':
          description: This ticket has no pending request, or a former author of the course has sold it.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [outdated, sold_by_former_author, idempotency_key_reused]}
                  message: {type: string}
                  field: {type: string}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/ticket-keys:
    post:
      tags: [ticket-actions]
      operationId: rotateTicketKey
      x-stability: beta
      x-scope: sales
      summary: Rotate the ticket signing key
      description: >-
        Admins only. Scanners receive the key on their next sync.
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
                is_compromised: {type: boolean, description: 'Scanners refuse all older keys: every ticket gets a new code, and printed ones stop working.'}
            example: {is_compromised: false}
      responses:
        '201':
          description: The new key.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TicketKey'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409':
          description: '`limit_reached` after 255 keys.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/entrances:
    get:
      tags: [entrances]
      operationId: listEntrances
      x-stability: beta
      x-scope: sales
      summary: List the entrances of an event, with its check-in report
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: The oldest entrance first.
          content:
            application/json:
              schema:
                type: object
                required: [entrances, report]
                properties:
                  entrances: {type: array, items: {$ref: '#/components/schemas/Entrance'}}
                  report: {$ref: '#/components/schemas/CheckInReport'}
              example: {entrances: [], report: {tickets: 200, checked_in: 0, by_entrance: [], by_time: [], duplicates: [], invalid: []}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [entrances]
      operationId: createEntrance
      x-stability: beta
      x-scope: sales
      summary: Create a scanner link
      description: The scanner shows names if the caller may view attendee names.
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
                title: {type: string, minLength: 1, maxLength: 60, description: Must be unique among active entrances.}
            example: {title: Main entrance}
      responses:
        '201':
          description: The new entrance.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Entrance'}
              example:
                entrance_id: 01900000-0000-7000-8000-000000000036
                show_id: 01900000-0000-7000-8000-000000000035
                title: Main entrance
                shows_attendee_names: true
                opens_at: '2027-01-14T16:00:00Z'
                closes_at: '2027-01-16T00:00:00Z'
                state: scheduled
                url: https://school.example/entrance/00112233445566778899aabbccddeeff
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409':
          description: '`limit_reached`: the event has 50 entrances. `idempotency_key_reused`.'
          content:
            application/json:
              schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
              example: {error: limit_reached, message: An event can have up to 50 entrances. Several phones can share one link., field: title}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/analytics:
    get:
      tags: [attendance]
      operationId: getShowAnalytics
      x-stability: beta
      x-scope: sales
      summary: Get event analytics (seats, revenue, sales by source and the funnel)
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema:
                type: object
                required: [sold, held, free, waiting, season_pass_tickets, checked_in, orders_without_ticket, ticket_types, totals, days, sources, funnel]
                properties:
                  sold: {type: integer, description: 'Seats that are paid for or given, less those that were returned.'}
                  held: {type: integer, description: Seats reserved by unpaid orders and waitlist offers.}
                  free: {type: integer, nullable: true, description: 'Null: no limit.'}
                  waiting: {type: integer, description: People on the waitlist.}
                  season_pass_tickets: {type: integer, description: Tickets that came with a season pass.}
                  checked_in: {type: integer, description: Tickets checked in.}
                  orders_without_ticket: {type: integer, description: Paid orders that lack a ticket.}
                  ticket_types:
                    type: array
                    items:
                      type: object
                      required: [ticket_type_id, title, sold, held, free, waiting]
                      properties:
                        ticket_type_id: {type: string, format: uuid}
                        title: {type: string}
                        sold: {type: integer}
                        held: {type: integer}
                        free: {type: integer, nullable: true}
                        waiting: {type: integer}
                  totals: {type: array, items: {$ref: '#/components/schemas/ShowSales'}}
                  days: {type: array, description: Newest first., items: {$ref: '#/components/schemas/ShowSales'}}
                  sources: {type: array, description: The 50 with the most seats., items: {$ref: '#/components/schemas/ShowSales'}}
                  funnel:
                    type: object
                    description: >-
                      People, each step a part of the one before. The null members need the `sales` permission in all
                      courses of the seller.
                    required: [clicked, registered, attended, bought, bought_without_attending, tickets, tips, products]
                    properties:
                      clicked: {type: integer, description: 'Visitors of the page, once a day; at least `registered`.'}
                      registered: {type: integer}
                      attended: {type: integer, description: 'Checked in, or watched the stream or its recording.'}
                      bought: {type: integer, nullable: true, description: Attendees who paid for another product.}
                      bought_without_attending: {type: integer, nullable: true}
                      tickets: {$ref: '#/components/schemas/ShowRevenue'}
                      tips: {$ref: '#/components/schemas/ShowRevenue'}
                      products: {$ref: '#/components/schemas/ShowRevenue'}
              example: {sold: 0, held: 2, free: 98, waiting: 0, season_pass_tickets: 0, checked_in: 0, orders_without_ticket: 0, ticket_types: [], totals: [], days: [], sources: [], funnel: {clicked: 9, registered: 0, attended: 0, bought: 0, bought_without_attending: 0, tickets: {orders: 0, revenue: []}, tips: {orders: 0, revenue: []}, products: {orders: 0, revenue: []}}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/attendees:
    get:
      tags: [attendance]
      operationId: listAttendees
      x-stability: beta
      x-scope: sales
      summary: List attendees and no-shows
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: q, in: query, schema: {type: string, maxLength: 100}, description: 'A ticket''s number, or a part of a name or an email address.'}
        - {name: absent, in: query, schema: {type: boolean}, description: Only tickets that are not checked in.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 100}}
        - {name: cursor, in: query, schema: {type: string}, description: '`next_cursor` of the previous page.'}
      responses:
        '200':
          description: Valid tickets, by their numbers. The counts are those of the whole event.
          content:
            application/json:
              schema:
                type: object
                required: [attendees, next_cursor, tickets, absent, total_free_no_shows, orders_without_ticket]
                properties:
                  attendees:
                    type: array
                    items:
                      type: object
                      required: [ticket_id, number, name, email, kind, is_free, arrived_at, missed_free_event_count]
                      properties:
                        ticket_id: {type: string, format: uuid}
                        number: {type: integer}
                        name: {type: string}
                        email: {type: string}
                        kind: {type: string}
                        is_free: {type: boolean}
                        arrived_at: {type: string, format: date-time, nullable: true}
                        missed_free_event_count:
                          type: integer
                          description: Other past events of the course with check-in for which the attendee had a free ticket. 0 if they ever attended.
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
                  tickets: {type: integer}
                  absent: {type: integer}
                  total_free_no_shows: {type: integer}
                  orders_without_ticket:
                    type: array
                    description: Paid orders that lack a ticket.
                    items:
                      type: object
                      required: [order_id, email, paid_at]
                      properties:
                        order_id: {type: string, format: uuid}
                        email: {type: string}
                        paid_at: {type: string, format: date-time}
              example: {attendees: [], next_cursor: null, tickets: 0, absent: 0, total_free_no_shows: 0, orders_without_ticket: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/entrances/{entrance_id}:
    delete:
      tags: [entrances]
      operationId: revokeEntrance
      x-stability: beta
      x-scope: sales
      summary: Revoke a scanner link
      description: Its scans stay in the report. Scans that a device has not sent yet are refused.
      parameters:
        - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
        - {name: entrance_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000036}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: 'The link is revoked, or already was.'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NoShowOrDoor'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

  /v1/shows:
    get:
      tags: [shows]
      operationId: listShows
      x-stability: beta
      x-scope: sales
      summary: List the events of your courses
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 50}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
      responses:
        '200':
          description: Upcoming events, soonest first, then past and cancelled ones.
          content:
            application/json:
              schema:
                type: object
                required: [shows, next_cursor]
                properties:
                  shows: {type: array, items: {$ref: '#/components/schemas/Show'}}
                  next_cursor: {type: string, nullable: true}
              example: {shows: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}:
    parameters:
      - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
    get:
      tags: [shows]
      operationId: getShow
      x-stability: beta
      x-scope: sales
      summary: Get an event with its ticket types and totals
      responses:
        '200':
          description: The event.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Show'}
              example: {show_id: 01900000-0000-7000-8000-000000000035, number: 1, course_id: 247644, title: Open evening, description: '', starts_at: '2030-01-15T16:00:00.000000Z', ends_at: '2030-01-15T18:00:00.000000Z', time_zone: Europe/Moscow, is_online: false, is_live: false, recording_days: 7, venue: Main Street 1, join_url: '', capacity: 100, audience: tickets, state: announced, sequence: 0, version: 1, updated_at: '2029-12-01T10:00:00.000000Z', path: /events/01900000-0000-7000-8000-000000000035, poster_path: null, ticket_types: [{ticket_type_id: 01900000-0000-7000-8000-000000000036, number: 1, title: Stalls, currency: RUB, amount: '500.00', capacity: null, is_enabled: true, admits_to: both, recording_days: null}], sold: 2, held: 0, waiting: 0, income: [{currency: RUB, amount: '1000.00'}], missing: [entrance]}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    put:
      tags: [shows]
      operationId: saveShow
      x-stability: beta
      x-scope: sales
      summary: Create or update an event
      description: >-
        The caller chooses the ID. A change of time, venue or link of a published event notifies holders, buyers and the
        waitlist once, and increments `sequence`. A ticket type that is omitted is no longer sold, and its tickets stay
        valid.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [course_id, title, starts_at, ends_at, time_zone, ticket_types]
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                title: {type: string, minLength: 1, maxLength: 100}
                description: {type: string, maxLength: 4000, description: Markdown.}
                starts_at: {type: string, format: date-time, description: Seconds are dropped.}
                ends_at: {type: string, format: date-time, description: At most 14 days later.}
                time_zone: {type: string, description: The IANA name of the event's zone.}
                is_online: {type: boolean, default: false}
                is_live: {type: boolean, default: false, description: 'Streamed here, which needs the module stage. An event that is not online then has a venue and a stream. Stays on once tickets with the stream are sold.'}
                recording_days: {type: integer, minimum: 0, maximum: 3650, default: 7, description: 'From the end of the stream; 0: no recording. Not fewer than sold tickets have.'}
                venue: {type: string, maxLength: 200, description: Required unless the event is online.}
                host: {type: string, maxLength: 100, description: Who presents the event.}
                join_url: {type: string, maxLength: 500, description: Visible only to attendees. Not used for live streams.}
                capacity: {type: integer, nullable: true, minimum: 1, maximum: 1000000, description: 'Capacity, excluding stream-only tickets. At least the number of seats sold or reserved.'}
                audience: {type: string, enum: [tickets, course], default: tickets, description: An event for the course's students has no ticket types.}
                state: {type: string, enum: [draft, announced], default: draft}
                version: {type: integer, minimum: 0, description: The version the caller last read; 0 for a new event. Omit to skip the check.}
                poster: {type: string, nullable: true, description: "A JPEG, PNG or WebP of up to 25 MB and 50 megapixels in Base64. Null removes the poster; omit it to keep the current one."}
                ticket_types:
                  type: array
                  maxItems: 8
                  description: All in one currency; at most one is free.
                  items:
                    type: object
                    additionalProperties: false
                    required: [title, currency, amount]
                    properties:
                      ticket_type_id: {type: string, format: uuid, description: 'Default: the ticket type with this title, or a new one.'}
                      title: {type: string, minLength: 1, maxLength: 40}
                      currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON, XTR]}
                      amount: {type: string}
                      capacity: {type: integer, nullable: true, minimum: 1, maximum: 1000000}
                      admits_to: {type: string, enum: [entrance, stream, both], default: both, description: Applies only to in-person events with a live stream. Cannot change once tickets are sold.}
                      recording_days: {type: integer, nullable: true, minimum: 0, maximum: 3650, description: 'Null: the event default.'}
            example: {course_id: 247644, title: Open evening, starts_at: '2030-01-15T16:00:00Z', ends_at: '2030-01-15T18:00:00Z', time_zone: Europe/Moscow, venue: Main Street 1, capacity: 100, state: announced, ticket_types: [{title: Stalls, currency: RUB, amount: '500'}]}
      responses:
        '200':
          description: The event as it is stored.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Show'}
              example: {show_id: 01900000-0000-7000-8000-000000000035, number: 1, course_id: 247644, title: Open evening, description: '', starts_at: '2030-01-15T16:00:00.000000Z', ends_at: '2030-01-15T18:00:00.000000Z', time_zone: Europe/Moscow, is_online: false, is_live: false, recording_days: 7, venue: Main Street 1, join_url: '', capacity: 100, audience: tickets, state: announced, sequence: 0, version: 1, updated_at: '2029-12-01T10:00:00.000000Z', path: /events/01900000-0000-7000-8000-000000000035, poster_path: null, ticket_types: [{ticket_type_id: 01900000-0000-7000-8000-000000000036, number: 1, title: Stalls, currency: RUB, amount: '500.00', capacity: null, is_enabled: true, admits_to: both, recording_days: null}], sold: 2, held: 0, waiting: 0, income: [{currency: RUB, amount: '1000.00'}], missing: [entrance]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '412': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Outdated'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [shows]
      operationId: deleteShow
      x-stability: beta
      x-scope: sales
      summary: Delete a draft
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The draft is deleted.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/shows/{show_id}/cancellation:
    parameters:
      - {name: show_id, in: path, required: true, schema: {type: string, format: uuid}, example: 01900000-0000-7000-8000-000000000035}
    get:
      tags: [shows]
      operationId: getShowCancellation
      x-stability: beta
      x-scope: sales
      summary: Preview a cancellation, or get its refund progress
      responses:
        '200':
          description: The counts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShowCancellation'}
              example: {is_cancelled: true, people_to_notify: 1, tickets: 2, money: [{currency: RUB, amount: '1000.00'}], is_refund_ordered: true, orders: {returned: 0, in_progress: 0, not_started: 1, stuck_orders: []}}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [shows]
      operationId: cancelShow
      x-stability: beta
      x-scope: sales
      summary: Cancel an event, and refund its tickets
      description: Everybody is notified once. A later call can still order the refunds.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [refund]
              properties:
                refund: {type: boolean, description: A member of a team needs the `refunds` permission for true.}
            example: {refund: true}
      responses:
        '200':
          description: This event has been cancelled.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ShowCancellation'}
              example: {is_cancelled: true, people_to_notify: 1, tickets: 2, money: [{currency: RUB, amount: '1000.00'}], is_refund_ordered: true, orders: {returned: 0, in_progress: 0, not_started: 1, stuck_orders: []}}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/season-passes:
    get:
      tags: [shows]
      operationId: listSeasonPasses
      x-stability: beta
      x-scope: sales
      summary: List the season passes of your courses
      description: A season pass admits to all events with tickets for a month or a year.
      responses:
        '200':
          description: Those on sale first.
          content:
            application/json:
              schema:
                type: object
                required: [season_passes]
                properties:
                  season_passes: {type: array, items: {$ref: '#/components/schemas/SeasonPass'}}
              example: {season_passes: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/season-passes/{season_id}:
    put:
      tags: [shows]
      operationId: saveSeasonPass
      x-stability: beta
      x-scope: sales
      summary: Create or update a season pass
      description: The caller chooses the ID. `course_id`, `term` and `covers` never change. Season passes cannot be sold for Stars.
      parameters:
        - {name: season_id, in: path, required: true, schema: {type: string, format: uuid}, example: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d8501}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [course_id, title, term, currency, amount]
              additionalProperties: false
              properties:
                course_id: {type: integer, format: int64, minimum: 1}
                title: {type: string, maxLength: 100}
                term: {type: string, enum: [month, year]}
                covers: {type: string, enum: [course, seller], description: '`seller` needs permission in each of the seller''s courses.'}
                currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON]}
                amount: {type: string, description: A decimal above 0.}
                is_enabled: {type: boolean, description: 'false: no longer sold; its holders keep it.'}
            example: {course_id: 247644, title: Every evening of the month, term: month, currency: RUB, amount: '1500'}
      responses:
        '200':
          description: The season pass.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SeasonPass'}
              example:
                season_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d8501
                course_id: 247644
                title: Every evening of the month
                term: month
                covers: course
                currency: RUB
                amount: '1500.00'
                is_enabled: true
                holder_count: 0
                missing: ''
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409': {$ref: '#/components/responses/ShowConflict'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/season-passes:
    get:
      tags: [shows]
      operationId: listOwnSeasonPasses
      x-stability: beta
      x-scope: me
      summary: List the season passes you hold or can buy
      description: A `season_id` is the product to order. A holder finds a free ticket type in `/v1/me/shows` where a seat is needed.
      responses:
        '200':
          description: At most 20, the held ones first.
          content:
            application/json:
              schema:
                type: object
                required: [season_passes]
                properties:
                  season_passes: {type: array, items: {$ref: '#/components/schemas/OfferedSeasonPass'}}
              example: {season_passes: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/shows:
    get:
      tags: [shows]
      operationId: listOwnShows
      x-stability: beta
      x-scope: me
      summary: List upcoming events visible to you
      description: A ticket type's `ticket_type_id` is the product to order.
      responses:
        '200':
          description: At most 100, the next one first.
          content:
            application/json:
              schema:
                type: object
                required: [shows]
                properties:
                  shows: {type: array, items: {$ref: '#/components/schemas/OfferedShow'}}
              example: {shows: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
components:
  responses:
    ShowConflict:
      description: The event's state does not allow this, a limit is reached, or the ID is in use.
      content:
        application/json:
          schema:
            type: object
            required: [error, message]
            properties:
              error: {type: string, enum: [show_cancelled, show_announced, show_not_announced, sold_by_former_author, limit_reached, idempotency_key_reused]}
              message: {type: string}
              field: {type: string}
          example: {error: show_announced, message: 'A published event can be cancelled, but not deleted.'}
    NoShowOrDoor:
      description: '`not_found`: there is no such event or entrance, or the caller may not see its course.'
      content:
        application/json:
          schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
          example: {error: not_found, message: Entrance not found for this event., field: entrance_id}
  schemas:
    WalletTicket:
      type: object
      required: [ticket_id, number, show_id, title, starts_at, ends_at, venue, kind, status, attendee_name, is_used, can_transfer,
        can_return, address, join_url]
      properties:
        ticket_id: {type: string, format: uuid}
        number: {type: integer}
        show_id: {type: string, format: uuid}
        title: {type: string}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        venue: {type: string, description: Empty for an online event.}
        kind: {type: string}
        status: {type: string, enum: [valid, returned, transferred, cancelled, ended]}
        attendee_name: {type: string, nullable: true, description: 'The attendee, if not the holder.'}
        is_used: {type: boolean, description: The ticket was checked in or used to watch the stream.}
        can_transfer: {type: boolean}
        can_return: {type: boolean}
        address:
          type: string
          nullable: true
          description: >-
            What the QR code of a valid ticket says. It opens the ticket's page; `/ticket.pdf` and `/event.ics` lie below it.
        join_url: {type: string, nullable: true, description: 'Of an online or live event, for a valid ticket; also while the recording lasts.'}
    SeasonPass:
      type: object
      required: [season_id, course_id, title, term, covers, currency, amount, is_enabled, holder_count, missing]
      properties:
        season_id: {type: string, format: uuid}
        course_id: {type: integer, format: int64}
        title: {type: string}
        term: {type: string, enum: [month, year]}
        covers: {type: string, enum: [course, seller]}
        currency: {type: string}
        amount: {type: string}
        is_enabled: {type: boolean}
        holder_count: {type: integer}
        missing: {type: string, description: 'Why nobody can pay: `seller`, `terms` or `payment_method`. Empty: nothing.'}
    OfferedSeasonPass:
      type: object
      required: [season_id, title, description, term, currency, amount, is_on_sale]
      properties:
        season_id: {type: string, format: uuid}
        title: {type: string}
        description: {type: string}
        term: {type: string, enum: [month, year]}
        currency: {type: string}
        amount: {type: string}
        is_on_sale: {type: boolean}
        held_until: {type: string, format: date-time, nullable: true}
    ShowDetails:
      type: object
      required: [show_id, number, course_id, title, description, starts_at, ends_at, time_zone, is_online, is_live, recording_days, venue, join_url, capacity, audience, state, sequence, version, updated_at, path, poster_path]
      properties:
        show_id: {type: string, format: uuid}
        number: {type: integer}
        course_id: {type: integer, format: int64}
        title: {type: string}
        description: {type: string}
        starts_at: {type: string, format: date-time}
        ends_at: {type: string, format: date-time}
        time_zone: {type: string}
        is_online: {type: boolean}
        is_live: {type: boolean}
        recording_days: {type: integer}
        venue: {type: string}
        host: {type: string, maxLength: 100, description: Who presents the event.}
        join_url: {type: string, description: Empty unless the caller is an attendee or may edit the event.}
        capacity: {type: integer, nullable: true}
        audience: {type: string, enum: [tickets, course]}
        state: {type: string, enum: [draft, announced, cancelled]}
        sequence: {type: integer, description: Increments with each change that people are notified of.}
        version: {type: integer, description: Increments with each change.}
        updated_at: {type: string, format: date-time}
        path: {type: string}
        poster_path: {type: string, nullable: true}
    ShowTotals:
      type: array
      items: {type: object, required: [currency, amount], properties: {currency: {type: string}, amount: {type: string}}}
    Show:
      allOf:
        - $ref: '#/components/schemas/ShowDetails'
        - type: object
          required: [ticket_types, sold, held, waiting, income, missing]
          properties:
            ticket_types:
              type: array
              items:
                type: object
                required: [ticket_type_id, number, title, currency, amount, capacity, is_enabled, admits_to, recording_days]
                properties:
                  ticket_type_id: {type: string, format: uuid}
                  number: {type: integer}
                  title: {type: string}
                  currency: {type: string}
                  amount: {type: string}
                  capacity: {type: integer, nullable: true}
                  is_enabled: {type: boolean, description: 'False: no longer sold.'}
                  admits_to: {type: string, enum: [entrance, stream, both], description: '`both`: all that the event has.'}
                  recording_days: {type: integer, nullable: true, description: 'Null: the event default.'}
            sold: {type: integer}
            held: {type: integer, description: Seats of unpaid orders.}
            waiting: {type: integer, description: People on the waitlist.}
            income: {$ref: '#/components/schemas/ShowTotals'}
            missing: {type: array, items: {type: string, enum: [announcement, seller, terms, payment_method, link, stream, entrance, poster]}}
    OfferedShow:
      allOf:
        - $ref: '#/components/schemas/ShowDetails'
        - type: object
          required: [ticket_types, tickets]
          properties:
            tickets: {type: integer, description: Valid tickets you hold.}
            ticket_types:
              type: array
              items:
                type: object
                required: [ticket_type_id, title, currency, amount, seats_left, can_be_ordered, open_order_id, waitlist_position, admits_to, recording_days]
                properties:
                  ticket_type_id: {type: string, format: uuid}
                  title: {type: string}
                  currency: {type: string}
                  amount: {type: string}
                  seats_left: {type: integer, nullable: true}
                  can_be_ordered: {type: boolean}
                  open_order_id: {type: string, format: uuid, nullable: true}
                  waitlist_position: {type: integer, nullable: true}
                  admits_to: {type: string, enum: [entrance, stream, both], description: '`both`: all that the event has.'}
                  recording_days: {type: integer, nullable: true, description: 'Null: the ticket has no stream.'}
    ShowCancellation:
      type: object
      required: [is_cancelled, people_to_notify, tickets, money, is_refund_ordered, orders]
      properties:
        is_cancelled: {type: boolean}
        people_to_notify: {type: integer}
        tickets: {type: integer, description: Tickets that are still valid.}
        money: {$ref: '#/components/schemas/ShowTotals'}
        is_refund_ordered: {type: boolean}
        orders:
          type: object
          description: Paid ones only.
          required: [returned, in_progress, not_started, stuck_orders]
          properties:
            returned: {type: integer}
            in_progress: {type: integer}
            not_started: {type: integer}
            stuck_orders: {type: array, items: {type: string, format: uuid}, description: The seller has to act.}
    ChangedTicket:
      type: object
      required: [ticket_id, show_id, number, name, state, has_pending_transfer, request]
      properties:
        ticket_id: {type: string, format: uuid}
        show_id: {type: string, format: uuid}
        number: {type: integer}
        name: {type: string, description: The attendee name; may be empty.}
        state: {type: string, enum: [valid, returned]}
        has_pending_transfer: {type: boolean, description: A transfer is pending.}
        request: {type: string, enum: ['', requested, declined], description: The refund request.}
      example:
        {ticket_id: 018f3c6e-7b1a-7c3d-9e2f-0a1b2c3d4e5f, show_id: 018f3c6e-7b1a-7c3d-9e2f-0a1b2c3d4e60, number: 17,
         name: '', state: valid, has_pending_transfer: false, request: ''}
    TicketTransfer:
      type: object
      required: [secret, url]
      properties:
        secret: {type: string}
        url: {type: string}
      example: {secret: 6f1c0a9be2d34c7781f05a3d9c2b4e10, url: 'https://school.example.org/accept-ticket/6f1c0a9be2d34c7781f05a3d9c2b4e10'}
    TicketReturnTerms:
      type: object
      required: [is_possible]
      properties:
        is_possible: {type: boolean}
        blocked_reason: {type: string, description: 'Why not, in English. The other members are then omitted.'}
        needs_approval: {type: boolean, description: The refund requires seller approval; otherwise it is immediate.}
        percent: {type: integer, description: 'Percentage of the price, according to the refund schedule.'}
        currency: {type: string}
        amount: {type: string, description: The refund amount.}
      example: {is_possible: true, needs_approval: false, percent: 50, currency: RUB, amount: '250.00'}
    TicketRefundRequests:
      type: object
      required: [requests]
      properties:
        requests:
          type: array
          items:
            type: object
            required: [ticket_id, number, order_id, requested_at, currency, amount]
            properties:
              ticket_id: {type: string, format: uuid}
              number: {type: integer}
              order_id: {type: string, format: uuid}
              requested_at: {type: string, format: date-time}
              currency: {type: string}
              amount: {type: string}
      example: {requests: []}
    TicketKey:
      type: object
      required: [number]
      properties:
        number: {type: integer}
      example: {number: 2}
    ShowRevenue:
      type: object
      nullable: true
      required: [orders, revenue]
      properties:
        orders: {type: integer, description: 'Paid orders, without free and fully refunded ones.'}
        revenue:
          type: array
          description: Net of refunds, for each currency.
          items:
            type: object
            required: [currency, amount]
            properties:
              currency: {type: string}
              amount: {type: string}
    ShowSales:
      type: object
      description: Paid orders of one currency. A refund counts where its order does. Bundles count as seats, not as money.
      required: [currency, seats, paid, refunded]
      properties:
        day: {type: string, format: date, description: 'In `days`: the day of payment, in the event''s zone.'}
        tracking_tag: {type: string, description: 'In `sources`: the value of `?from=`, or empty.'}
        currency: {type: string}
        seats: {type: integer}
        paid: {type: string, description: A decimal amount.}
        refunded: {type: string}
    Entrance:
      type: object
      required: [entrance_id, show_id, title, shows_attendee_names, opens_at, closes_at, state, url]
      properties:
        entrance_id: {type: string, format: uuid}
        show_id: {type: string, format: uuid}
        title: {type: string}
        shows_attendee_names: {type: boolean, description: False if the link was shown to someone who lacks the `students` permission now.}
        opens_at: {type: string, format: date-time, description: 24 hours before the event.}
        closes_at: {type: string, format: date-time, description: 6 hours after its end.}
        state: {type: string, enum: [scheduled, open, closed, inactive], description: A closed entrance accepts late scans for a week. The link of an inactive one no longer works.}
        url: {type: string, nullable: true, description: 'Null once the entrance has closed, and for a caller who could not create this entrance.'}
    InvalidCheckIn:
      type: object
      required: [ticket_id, number, name, kind, reason, scanned_at, entrance, first_at, first_entrance]
      properties:
        ticket_id: {type: string, format: uuid}
        number: {type: integer}
        name: {type: string, description: Empty for a caller who may not read the holders' names.}
        kind: {type: string}
        reason: {type: string, enum: [duplicate, returned, replaced], description: '`replaced`: the ticket had a newer code.'}
        scanned_at: {type: string, format: date-time}
        entrance: {type: string}
        first_at: {type: string, format: date-time, nullable: true, description: 'For a duplicate, the first check-in.'}
        first_entrance: {type: string, nullable: true}
    CheckInReport:
      type: object
      required: [tickets, checked_in, by_entrance, by_time, duplicates, invalid]
      properties:
        tickets: {type: integer, description: 'Valid, or admitted.'}
        checked_in: {type: integer, description: Each ticket counts once.}
        by_entrance:
          type: array
          items:
            type: object
            required: [entrance_id, title, checked_in, rejected_scans]
            properties:
              entrance_id: {type: string, format: uuid}
              title: {type: string}
              checked_in: {type: integer, description: Tickets whose first entry was here.}
              rejected_scans: {type: integer, description: Refused scans of this event's tickets.}
        by_time:
          type: array
          description: Check-ins per 15-minute interval.
          items:
            type: object
            required: [since, checked_in]
            properties:
              since: {type: string, format: date-time}
              checked_in: {type: integer}
        duplicates: {type: array, items: {$ref: '#/components/schemas/InvalidCheckIn'}, description: Duplicate check-ins.}
        invalid: {type: array, items: {$ref: '#/components/schemas/InvalidCheckIn'}, description: Returned tickets and old codes that were admitted.}
