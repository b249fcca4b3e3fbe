# The JSON API of billing, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: sales
    description: >-
      What a shop sells, who bought it, and each movement of its money. A member of the seller's team needs the right
      `sales`, and beside it `refunds` for refunds, `exports` for the ledger, `free_access` for gifts and prices near 0,
      and `large_codes` to see or make codes above 50 %. Without that tick, `code` of an order with such a code is null.

paths:
  /v1/me/purchases:
    post:
      tags: [sales]
      operationId: buy
      x-scope: me
      summary: Order something, and get the address to pay at
      description: For somebody's own program. The price is the one that its page shows; when it has changed, nothing is ordered.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [product_id, currency, amount]
              additionalProperties: false
              properties:
                product_id: {type: string, format: uuid}
                way: {type: string, enum: [yookassa, stripe, crypto_pay, stars, transfer], description: What costs 0 needs none.}
                currency: {type: string}
                amount: {type: string, description: The price of all pieces together.}
                quantity:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: More than one only of goods that are sold by the piece, within their limits (else 409 too_many_pieces).
                from: {type: string, description: 'Where the buyer came from: a short word, which the order keeps as came_by.'}
                opens:
                  type: string
                  enum: [no_videos, at_once, by_passing, mixed]
                  description: How the videos open, as the buyer was shown. When that has changed, nothing is ordered (409 opening_changed).
            example: {product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02, way: yookassa, currency: RUB, amount: '1500'}
      responses:
        '201':
          description: The order.
          content:
            application/json:
              schema:
                type: object
                required: [order_id, number, title, how_it_opens, path, pay_url]
                properties:
                  state: {$ref: '#/components/schemas/OrderState'}
                  quantity: {type: integer}
                  order_id: {type: string, format: uuid}
                  number: {type: integer, format: int64}
                  title: {type: string}
                  how_it_opens: {type: string, description: A sentence to show before the buyer pays; empty without videos.}
                  path: {type: string, description: Its page on the site.}
                  held_until: {type: string, format: date-time, nullable: true, description: 'Until when the place is held; null: nothing runs out.'}
                  pay_url: {type: string, description: 'Where it is paid; empty: its page says how, or it is free and paid already.'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                title: Python from the beginning
                how_it_opens: All videos open at once.
                path: /purchases/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                pay_url: https://yoomoney.example/pay?order=1
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409':
          description: It is theirs already, is not on sale, is sold out, was held too long without paying, or costs something else by now.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [price_changed, opening_changed, bought_already, not_on_sale, sold_out, held_too_long]}
                  message: {type: string}
              example: {error: bought_already, message: 'It can''t be bought so, or is theirs already.'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/sellers:
    get:
      tags: [sales]
      operationId: listSellers
      x-scope: sales
      summary: The shops that one sees
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema:
                type: object
                required: [sellers]
                properties:
                  sellers: {type: array, items: {$ref: '#/components/schemas/Seller'}}
              example: {sellers: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/products:
    get:
      tags: [sales]
      operationId: listProducts
      x-scope: sales
      summary: What a shop sells
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: The newest first.
          content:
            application/json:
              schema:
                type: object
                required: [products]
                properties:
                  products: {type: array, items: {$ref: '#/components/schemas/Product'}}
              example: {products: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/products/{product_id}:
    parameters:
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}, description: Yours to make for a new one.}
    put:
      tags: [sales]
      operationId: putProduct
      x-scope: sales
      summary: Add or change a product
      description: Whole, as it is to be. What was ordered before stays as it was agreed.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title, contents, prices]
              additionalProperties: false
              properties:
                seller_id: {type: string, format: uuid, description: 'Left out: the only shop that you see.'}
                title: {type: string, minLength: 1, maxLength: 120}
                about: {type: string, maxLength: 4000}
                term: {$ref: '#/components/schemas/Term'}
                days: {type: integer, minimum: 1, maximum: 3650, description: Of the term `days`.}
                until: {type: string, format: date-time, description: Of the term `until`.}
                places: {type: integer, minimum: 0, maximum: 10000, description: 'Left out: unlimited. Earlier orders count, too.'}
                shares_places_with: {type: string, format: uuid, description: Another product whose places a buyer of this product also takes.}
                opens:
                  type: string
                  enum: [at_once, by_passing]
                  description: >-
                    `by_passing` needs a course for buyers. Left out, it stays as it is; a new product then opens by passing
                    in courses for buyers, and at once elsewhere.
                state: {$ref: '#/components/schemas/ProductState'}
                contents:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required: [course_id]
                    additionalProperties: false
                    properties:
                      course_id: {type: integer, format: int64, minimum: 1}
                      module_id: {type: integer, format: int64, nullable: true}
                      lesson_id: {type: integer, format: int64, nullable: true}
                      item_id: {type: string, format: uuid, nullable: true, description: 'Instead of lessons: what another part of Coursegate gives, such as a package of work.'}
                prices: {type: array, maxItems: 7, items: {$ref: '#/components/schemas/Money'}}
            example:
              title: Python from the beginning
              term: year
              state: on_sale
              contents: [{course_id: 247644}]
              prices: [{currency: RUB, amount: '1500'}]
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Product'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                title: Python from the beginning
                about: ''
                term: year
                days: null
                until: null
                state: on_sale
                contents: [{course_id: 247644, module_id: null, lesson_id: null, item_id: null}]
                prices: [{currency: RUB, amount: '1500.00'}]
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/waiting:
    get:
      tags: [sales]
      operationId: listWishes
      x-scope: me
      summary: The waiting lists that one is on
      responses:
        '200':
          description: At most 20, the oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [wishes]
                properties:
                  wishes: {type: array, items: {$ref: '#/components/schemas/Wish'}}
              example: {wishes: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/waiting/{product_id}:
    parameters:
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [sales]
      operationId: joinWaitingList
      x-scope: me
      summary: Wait for places of a product that is sold out
      description: >-
        A person in line keeps the place and changes the quantity. When the wish fits, it becomes an order. To take that
        offer, also a free one, order the product with `POST /v1/me/purchases`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quantity: {type: integer, minimum: 1, maximum: 10, default: 1}
                from: {type: string, description: Becomes the order's `came_by`.}
            example: {quantity: 2}
      responses:
        '200':
          description: The wish.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Wish'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                title: 'Premiere: Stalls'
                quantity: 2
                joined_at: '2027-01-05T10:00:00Z'
                lapses: 0
                place_in_line: 3
                places_left: 1
                order_id: null
                offered_until: null
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409':
          description: The places can be ordered at once, the caller has an unpaid order, or can't wait for this product.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [not_sold_out, has_order, bought_already, not_on_sale, line_full, too_many_lines]}
                  message: {type: string}
              example: {error: not_sold_out, message: 'Enough places are free: you can order them now.'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [sales]
      operationId: leaveWaitingList
      x-scope: me
      summary: Leave a waiting list, or decline its offer
      responses:
        '204': {description: 'The caller is not on the list, now or before.'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/products/{product_id}/waiting:
    get:
      tags: [sales]
      operationId: getWaitingList
      x-scope: sales
      summary: Who waits for a product, and why they have no offer yet
      parameters:
        - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Those with an offer, then the line; at most 1,000 people.
          content:
            application/json:
              schema:
                type: object
                required: [places_left, held, people]
                properties:
                  places_left: {type: integer, nullable: true}
                  held: {type: integer, description: Places that unpaid orders and offers hold.}
                  people:
                    type: array
                    items:
                      type: object
                      required: [email, quantity, joined_at, lapses, place_in_line, order_id, offered_until, reason]
                      properties:
                        email: {type: string}
                        quantity: {type: integer}
                        joined_at: {type: string, format: date-time}
                        lapses: {type: integer}
                        place_in_line: {type: integer, nullable: true}
                        order_id: {type: string, format: uuid, nullable: true}
                        offered_until: {type: string, format: date-time, nullable: true}
                        reason:
                          type: string
                          nullable: true
                          description: '`paused`, `no_place`, `too_few_places`, `is_ordering`, or `due`: an offer is being made.'
              example: {places_left: 0, held: 2, people: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/codes:
    get:
      tags: [sales]
      operationId: listCodes
      x-scope: sales
      summary: The promo codes of a shop
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: The newest first.
          content:
            application/json:
              schema:
                type: object
                required: [codes]
                properties:
                  codes: {type: array, items: {$ref: '#/components/schemas/PromoCode'}}
              example: {codes: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/codes/{code_id}:
    parameters:
      - {name: code_id, in: path, required: true, schema: {type: string, format: uuid}, description: Yours to make for a new one.}
    put:
      tags: [sales]
      operationId: putCode
      x-scope: sales
      summary: Add or change a promo code
      description: Whole, as it is to be.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [code]
              additionalProperties: false
              properties:
                seller_id: {type: string, format: uuid, description: 'Left out: the only shop that you see.'}
                code: {type: string, minLength: 3, maxLength: 32}
                percent: {type: integer, minimum: 1, maximum: 100, description: One of this and `less`.}
                less: {$ref: '#/components/schemas/Money'}
                product_id: {type: string, format: uuid, description: 'Left out: for all products.'}
                most_uses: {type: integer, minimum: 1}
                most_per_person: {type: integer, minimum: 1, default: 1}
                until: {type: string, format: date-time}
                is_on: {type: boolean, default: true}
            example:
              code: SPRING-20
              percent: 20
              most_uses: 100
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PromoCode'}
              example:
                code_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e03
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                code: SPRING-20
                percent: 20
                less: null
                product_id: null
                most_uses: 100
                most_per_person: 1
                until: null
                taken: 3
                is_on: true
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/orders:
    get:
      tags: [sales]
      operationId: listOrders
      x-scope: sales
      summary: Orders of a shop
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: q, in: query, schema: {type: string}, description: 'A number (36, #36, № 36), the id of an order, a payment or a refund, here or at the provider, a promo code, or a part of an e-mail or a title.'}
        - {name: state, in: query, schema: {$ref: '#/components/schemas/OrderState'}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
      responses:
        '200':
          description: The newest first.
          content:
            application/json:
              schema:
                type: object
                required: [orders, next_cursor]
                properties:
                  orders: {type: array, items: {$ref: '#/components/schemas/Order'}}
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
              example: {orders: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    post:
      tags: [sales]
      operationId: giveProduct
      x-scope: sales
      summary: Give somebody a product without money
      description: |
        An order needs an account, so the answer tells whether somebody has the address. An author therefore has 10 such
        answers in 24 hours about addresses that are none of the author's students or buyers, then 429; each leaves an
        audit row. An address that another author wrote down counts once its owner has proved it.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [product_id, email]
              additionalProperties: false
              properties:
                product_id: {type: string, format: uuid}
                email: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Email'}
            example:
              product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
              email: anna@example.org
      responses:
        '201':
          description: An order of nothing, and what it opens is open.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WholeOrder'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_given: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/orders/{order_id}:
    parameters:
      - {name: order_id, in: path, required: true, schema: {type: string, format: uuid}}
    get:
      tags: [sales]
      operationId: getOrder
      x-scope: sales
      summary: One order with its payments and refunds
      responses:
        '200':
          description: Found.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WholeOrder'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_given: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/orders/{order_id}/refund:
    parameters:
      - {name: order_id, in: path, required: true, schema: {type: string, format: uuid}}
    post:
      tags: [sales]
      operationId: refundOrder
      x-scope: sales
      summary: Give money back
      description: Where all goes back, what was bought closes with the answer; the money follows, and `refunds` says how far it is.
      parameters:
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              additionalProperties: false
              properties:
                amount: {type: string, description: In the order's currency. 0 only closes.}
                pieces:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: Instead of amount and closes. So many pieces go back, for their share of the money that is left.
                closes: {type: boolean, description: 'What was bought, at once. Left out: all that is left closes it, and a part does not.'}
                reason: {type: string, minLength: 1, maxLength: 500}
            example:
              amount: '1500'
              reason: bought twice
      responses:
        '200':
          description: The order as it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WholeOrder'}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                user_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f
                email: anna@example.org
                title: Python from the beginning
                total: {currency: RUB, amount: '1500.00'}
                code: null
                state: paid
                is_given: false
                created_at: '2026-01-02T03:04:05.678901Z'
                paid_at: '2026-01-02T03:05:01.000000Z'
                ends_at: '2027-01-02T03:05:01.000000Z'
                payments:
                  - {payment_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e05, provider: yookassa, amount: {currency: RUB, amount: '1500.00'}, state: succeeded, created_at: '2026-01-02T03:04:06.000000Z', succeeded_at: '2026-01-02T03:05:01.000000Z'}
                refunds: []
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/ledger:
    get:
      tags: [sales]
      operationId: listLedger
      x-scope: sales
      summary: Each movement of a shop's money
      description: Double entry. The entries of one booking add up to 0.
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Not included.}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
      responses:
        '200':
          description: The newest first.
          content:
            application/json:
              schema:
                type: object
                required: [entries, next_cursor]
                properties:
                  entries: {type: array, items: {$ref: '#/components/schemas/LedgerEntry'}}
                  next_cursor: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NextCursor'}
              example: {entries: [], next_cursor: null}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  parameters:
    SellerId:
      name: seller_id
      in: query
      schema: {type: string, format: uuid}
      description: 'Left out: the only shop that you see.'
  responses:
    NothingSold:
      description: '`not_found`: no such shop, product, code or order that you see.'
      content:
        application/json:
          schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
          example: {error: not_found, message: There is no such order., field: order_id}
  schemas:
    Wish:
      type: object
      description: A wish has a place in line, or else an offer.
      required: [product_id, title, quantity, joined_at, lapses, place_in_line, places_left, order_id, offered_until]
      properties:
        product_id: {type: string, format: uuid}
        title: {type: string}
        quantity: {type: integer}
        joined_at: {type: string, format: date-time}
        lapses: {type: integer, description: Offers that ran out. The second one ends the wish.}
        place_in_line: {type: integer, nullable: true}
        places_left: {type: integer, nullable: true}
        order_id: {type: string, format: uuid, nullable: true}
        offered_until: {type: string, format: date-time, nullable: true}
    Money:
      type: object
      required: [currency, amount]
      additionalProperties: false
      properties:
        currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON, XTR], description: XTR are Telegram's Stars.}
        amount: {type: string, description: "A plain decimal: 1500 or 1500.50."}
    Term: {type: string, enum: [forever, days, until, month, year], description: Buyers renew months and years by hand.}
    Opening:
      type: string
      enum: [at_once, by_passing, mixed, no_videos]
      description: How videos open. `mixed` is by passing in the courses for buyers, and at once in the other courses.
    ProductState: {type: string, enum: [draft, on_sale, withdrawn]}
    OrderState: {type: string, enum: [open, paid, expired, cancelled, refunded]}
    Seller:
      type: object
      required: [seller_id, name, contact, courses]
      properties:
        seller_id: {type: string, format: uuid}
        name: {type: string}
        contact: {type: string}
        courses:
          type: array
          items:
            type: object
            required: [course_id, title, for_buyers_since, free_lessons]
            properties:
              course_id: {type: integer, format: int64}
              title: {type: string}
              for_buyers_since: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
              free_lessons: {type: array, items: {type: integer, format: int64}, description: Those that need no purchase.}
    Product:
      type: object
      required: [product_id, seller_id, title, about, term, days, until, state, contents, prices]
      properties:
        product_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        title: {type: string}
        about: {type: string, description: CommonMark without HTML and pictures.}
        term: {$ref: '#/components/schemas/Term'}
        days: {type: integer, nullable: true}
        opens: {$ref: '#/components/schemas/Opening'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        state: {$ref: '#/components/schemas/ProductState'}
        places: {type: integer, nullable: true}
        shares_places_with: {type: string, format: uuid, nullable: true}
        places_left: {type: integer, nullable: true, description: 'Neither sold nor held; null: unlimited.'}
        contents:
          type: array
          items:
            type: object
            required: [course_id, module_id, lesson_id, item_id]
            properties:
              course_id: {type: integer, format: int64}
              module_id: {type: integer, format: int64, nullable: true}
              lesson_id: {type: integer, format: int64, nullable: true, description: 'Neither module, lesson nor item: the whole course.'}
              item_id: {type: string, format: uuid, nullable: true}
        prices: {type: array, items: {$ref: '#/components/schemas/Money'}}
    PromoCode:
      type: object
      required: [code_id, seller_id, code, percent, less, product_id, most_uses, most_per_person, until, taken, is_on]
      properties:
        code_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        code: {type: string}
        percent: {type: integer, nullable: true}
        less: {nullable: true, allOf: [{$ref: '#/components/schemas/Money'}]}
        product_id: {type: string, format: uuid, nullable: true}
        most_uses: {type: integer, nullable: true}
        most_per_person: {type: integer}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        taken: {type: integer, description: By orders that are open or paid.}
        is_on: {type: boolean}
    Order:
      type: object
      required: [order_id, number, seller_id, product_id, user_id, email, title, total, code, state, is_given, created_at, paid_at, ends_at]
      properties:
        order_id: {type: string, format: uuid}
        number: {type: integer, format: int64, description: What people name to each other. Each seller counts from 1.}
        opens: {$ref: '#/components/schemas/Opening'}
        seller_id: {type: string, format: uuid}
        product_id: {type: string, format: uuid}
        user_id: {type: string, format: uuid}
        email: {type: string, description: Empty once the buyer has left.}
        title: {type: string}
        total: {$ref: '#/components/schemas/Money'}
        code: {type: string, nullable: true}
        state: {$ref: '#/components/schemas/OrderState'}
        quantity: {type: integer, description: Pieces; total is the price of all of them.}
        returned: {type: integer, description: Pieces that were given back one by one.}
        came_by: {type: string, nullable: true, description: 'The word of ?from= in the link that the buyer followed.'}
        is_test: {type: boolean, description: 'Staff pay it through an account in test mode, so no real money moves.'}
        is_given: {type: boolean, description: 'By hand, without money.'}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        paid_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
        ends_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
    WholeOrder:
      allOf:
        - $ref: '#/components/schemas/Order'
        - type: object
          required: [payments, refunds]
          properties:
            payments: {type: array, items: {$ref: '#/components/schemas/Payment'}}
            refunds: {type: array, items: {$ref: '#/components/schemas/Refund'}}
    Payment:
      type: object
      required: [payment_id, provider, amount, state, created_at, succeeded_at]
      properties:
        payment_id: {type: string, format: uuid}
        provider: {type: string}
        amount: {$ref: '#/components/schemas/Money'}
        state: {type: string, enum: [wanted, asked, open, succeeded, cancelled, failed]}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        succeeded_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
    Refund:
      type: object
      required: [refund_id, payment_id, amount, state, reason, decided_at, returned_at]
      properties:
        refund_id: {type: string, format: uuid}
        payment_id: {type: string, format: uuid}
        amount: {$ref: '#/components/schemas/Money'}
        state: {type: string, enum: [decided, sent, returned, stuck], description: 'stuck: a person has to send it.'}
        reason: {type: string}
        decided_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        returned_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/MaybeTime'}
    LedgerEntry:
      type: object
      required: [entry_id, booking, account, provider, amount, order_id, at]
      properties:
        entry_id: {type: integer, format: int64}
        booking: {type: string}
        account: {type: string, enum: [provider, buyer, sales, fees, disputes]}
        provider: {type: string, nullable: true}
        amount: {$ref: '#/components/schemas/Money'}
        order_id: {type: string, format: uuid}
        at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
