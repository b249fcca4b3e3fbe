# The JSON API of billing, behind web-gateway. proto-schemas/http/merge combines it with the other services' APIs.
tags:
  - name: sales
    description: >-
      Products, orders, promo codes and the ledger of a shop. Team members need the permission
      `sales`, plus `refunds` for refunds, `exports` for the ledger, `free_access` for gifts and prices near 0,
      and `large_codes` to view or create codes above 50%. Without `large_codes`, `code` is null for orders with such a code.

paths:
  /v1/me/purchases:
    post:
      tags: [sales]
      operationId: buy
      x-stability: beta
      x-scope: me
      summary: Create an order and get its payment URL
      description: Orders on behalf of the current user. Send the price shown on the product page. If it has changed, no order is created.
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
                payment_method: {type: string, enum: [yookassa, stripe, crypto_pay, stars, transfer], description: The payment method. Not required for free orders.}
                currency: {type: string}
                amount: {type: string, description: The total price for the whole quantity.}
                quantity:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: Can exceed 1 only for items sold by the unit, within their limits (otherwise 409 quantity_too_large).
                renews:
                  type: boolean
                  description: Starts a subscription at the regular price. Send it only after the user has agreed to that. Where renewal is not offered, the response is 409 cannot_renew.
                term: {type: string, enum: [month, year], description: 'Required with `renews`: the period that the user has agreed to. If it has changed, the response is 409 terms_changed.'}
                terms_version: {type: string, description: 'That of the product as it was shown. If it has changed, no order is created (409 terms_changed).'}
                from: {type: string, description: 'A short tracking tag, stored on the order as tracking_tag.'}
                unlock_mode:
                  type: string
                  enum: [no_videos, immediate, on_progress, mixed]
                  description: The unlock mode shown to the buyer. If it has changed, no order is created (409 unlock_mode_changed).
            example: {product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02, payment_method: yookassa, currency: RUB, amount: '1500'}
      responses:
        '201':
          description: The order.
          content:
            application/json:
              schema:
                type: object
                required: [order_id, number, title, unlock_description, path, pay_url]
                properties:
                  state: {$ref: '#/components/schemas/OrderState'}
                  quantity: {type: integer}
                  order_id: {type: string, format: uuid}
                  number: {type: integer, format: int64}
                  title: {type: string}
                  can_renew: {type: boolean, description: Whether this purchase can be ordered with `renews`.}
                  unlock_description: {type: string, description: A sentence to show before the buyer pays; empty without videos.}
                  path: {type: string, description: The path of the order page.}
                  held_until: {type: string, format: date-time, nullable: true, description: When the seat reservation expires. Null if capacity is unlimited.}
                  pay_url: {type: string, description: The payment URL. Empty if the order is free or its page has payment instructions.}
              example:
                order_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                number: 1042
                title: Python from the beginning
                unlock_description: All videos unlock immediately.
                path: /purchases/018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e04
                pay_url: https://yoomoney.example/pay?order=1
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '409':
          description: The product is already owned, not on sale, sold out or was reserved too long without payment, or its price or terms have changed.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [price_changed, terms_changed, unlock_mode_changed, bought_already, not_on_sale, sold_out, held_too_long, cannot_renew, blocked]}
                  message: {type: string}
              example: {error: bought_already, message: 'The product cannot be purchased with these options, or the user already owns it.'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/subscriptions/{subscription_id}:
    delete:
      tags: [sales]
      operationId: cancelSubscription
      x-stability: beta
      x-scope: me
      summary: Cancel a subscription of the current user
      description: Access lasts until the paid period ends.
      parameters:
        - {name: subscription_id, in: path, required: true, description: The ID of any of its orders., schema: {type: string, format: uuid}}
      responses:
        '204': {description: 'The subscription is cancelled, or was before.'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/sellers:
    get:
      tags: [sales]
      operationId: listSellers
      x-stability: beta
      x-scope: sales
      summary: List sellers
      responses:
        '200':
          description: Success.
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
      x-stability: beta
      x-scope: sales
      summary: List products
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: Newest first.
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
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}, description: Generate a new UUID to create one.}
    put:
      tags: [sales]
      operationId: putProduct
      x-stability: beta
      x-scope: sales
      summary: Create or update a product
      description: Replaces the whole product. Existing orders are not affected.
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
                seller_id: {type: string, format: uuid, description: Optional if you have access to only one shop.}
                title: {type: string, minLength: 1, maxLength: 120}
                description: {type: string, maxLength: 4000}
                term: {$ref: '#/components/schemas/Term'}
                days: {type: integer, minimum: 1, maximum: 3650, description: The access duration for the term `days`.}
                until: {type: string, format: date-time, description: The end of access for the term `until`.}
                capacity: {type: integer, minimum: 0, maximum: 10000, description: 'The capacity, including existing orders. Unlimited if omitted.'}
                shares_capacity_with: {type: string, format: uuid, description: Another product whose capacity this product shares.}
                unlock_mode:
                  type: string
                  enum: [immediate, on_progress]
                  description: >-
                    `on_progress` requires a course restricted to buyers. If omitted, the mode is unchanged; a new product defaults to
                    `on_progress` in restricted courses and `immediate` elsewhere.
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
                      item_id: {type: string, format: uuid, nullable: true, description: 'An item from another module instead of lessons, such as a homework review package.'}
                prices: {type: array, maxItems: 7, items: {$ref: '#/components/schemas/Money'}}
            example:
              title: Python from the beginning
              term: year
              state: on_sale
              contents: [{course_id: 247644}]
              prices: [{currency: RUB, amount: '1500'}]
      responses:
        '200':
          description: The saved product.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Product'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                title: Python from the beginning
                description: ''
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
  /v1/me/waitlist:
    get:
      tags: [sales]
      operationId: listOwnWaitlistEntries
      x-stability: beta
      x-scope: me
      summary: List your waitlist entries
      responses:
        '200':
          description: Up to 20 entries, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [waitlist_entries]
                properties:
                  waitlist_entries: {type: array, items: {$ref: '#/components/schemas/WaitlistEntry'}}
              example: {waitlist_entries: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/waitlist/{product_id}:
    parameters:
      - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
    put:
      tags: [sales]
      operationId: joinWaitlist
      x-stability: beta
      x-scope: me
      summary: Join the waitlist of a sold-out product
      description: >-
        Joining again updates the quantity and keeps your position. When enough seats are available, the entry becomes an order. To accept that
        offer, even a free one, order the product with `POST /v1/me/purchases`.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                quantity: {type: integer, minimum: 1, maximum: 10, default: 1}
                from: {type: string, description: Becomes the order's `tracking_tag`.}
            example: {quantity: 2}
      responses:
        '200':
          description: The waitlist entry.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/WaitlistEntry'}
              example:
                product_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e02
                title: 'Premiere: Stalls'
                quantity: 2
                joined_at: '2027-01-05T10:00:00Z'
                expired_offer_count: 0
                waitlist_position: 3
                seats_left: 1
                order_id: null
                offered_until: null
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '409':
          description: Seats are available now, or the caller has an unpaid order or cannot join this waitlist.
          content:
            application/json:
              schema:
                type: object
                required: [error, message]
                properties:
                  error: {type: string, enum: [not_sold_out, has_order, bought_already, not_on_sale, held_too_long, waitlist_full, too_many_waitlists]}
                  message: {type: string}
              example: {error: not_sold_out, message: 'Enough seats are available. You can order them now.'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
    delete:
      tags: [sales]
      operationId: leaveWaitlist
      x-stability: beta
      x-scope: me
      summary: Leave a waitlist or decline its offer
      responses:
        '204': {description: The caller was removed or was not on the waitlist.}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/products/{product_id}/waitlist:
    get:
      tags: [sales]
      operationId: getWaitlist
      x-stability: beta
      x-scope: sales
      summary: Get the waitlist of a product
      parameters:
        - {name: product_id, in: path, required: true, schema: {type: string, format: uuid}}
      responses:
        '200':
          description: Up to 1,000 entries, starting with those that have an offer.
          content:
            application/json:
              schema:
                type: object
                required: [seats_left, held, people]
                properties:
                  seats_left: {type: integer, nullable: true}
                  held: {type: integer, description: Seats reserved by unpaid orders and offers.}
                  people:
                    type: array
                    items:
                      type: object
                      required: [email, quantity, joined_at, expired_offer_count, waitlist_position, order_id, offered_until, reason]
                      properties:
                        email: {type: string}
                        quantity: {type: integer}
                        joined_at: {type: string, format: date-time}
                        expired_offer_count: {type: integer}
                        waitlist_position: {type: integer, nullable: true}
                        order_id: {type: string, format: uuid, nullable: true}
                        offered_until: {type: string, format: date-time, nullable: true}
                        reason:
                          type: string
                          nullable: true
                          description: '`paused`, `no_place`, `too_few_seats`, `is_ordering`, or `due`: an offer is being made.'
              example: {seats_left: 0, held: 2, people: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/NothingSold'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/promo-codes:
    get:
      tags: [sales]
      operationId: listPromoCodes
      x-stability: beta
      x-scope: sales
      summary: List promo codes
      parameters:
        - $ref: '#/components/parameters/SellerId'
      responses:
        '200':
          description: Newest first.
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
  /v1/promo-codes/{code_id}:
    parameters:
      - {name: code_id, in: path, required: true, schema: {type: string, format: uuid}, description: Generate a new UUID to create one.}
    put:
      tags: [sales]
      operationId: putPromoCode
      x-stability: beta
      x-scope: sales
      summary: Create or update a promo code
      description: Replaces the whole promo code.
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
                seller_id: {type: string, format: uuid, description: Optional if you have access to only one shop.}
                code: {type: string, minLength: 3, maxLength: 32}
                percent: {type: integer, minimum: 1, maximum: 100, description: Specify either this or `amount_off`.}
                amount_off: {$ref: '#/components/schemas/Money'}
                product_id: {type: string, format: uuid, description: Applies to all products if omitted.}
                max_redemptions: {type: integer, minimum: 1}
                max_per_person: {type: integer, minimum: 1, default: 1}
                until: {type: string, format: date-time}
                is_enabled: {type: boolean, default: true}
            example:
              code: SPRING-20
              percent: 20
              max_redemptions: 100
      responses:
        '200':
          description: The saved promo code.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PromoCode'}
              example:
                code_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e03
                seller_id: 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e01
                code: SPRING-20
                percent: 20
                amount_off: null
                product_id: null
                max_redemptions: 100
                max_per_person: 1
                until: null
                redemption_count: 3
                is_enabled: true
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
      x-stability: stable
      x-scope: sales
      summary: List orders
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: q, in: query, schema: {type: string}, description: 'An order number (36, #36, № 36), an order, payment or refund ID (local or from the provider), a promo code, or part of an email address or title.'}
        - {name: state, in: query, schema: {$ref: '#/components/schemas/OrderState'}}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
      responses:
        '200':
          description: Newest first.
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
      operationId: grantProduct
      x-stability: stable
      x-scope: sales
      summary: Grant a product for free
      description: |
        An order requires an account, so the response reveals whether the email address is registered. Authors are therefore
        limited to 10 requests per 24 hours for people who are not their students or buyers (then 429), and each is recorded in the
        audit log. An email address entered by another author counts only after its owner has verified it.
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
          description: A free order. Access has been granted.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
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
                is_complimentary: false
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
      x-stability: stable
      x-scope: sales
      summary: Get an order with its payments and refunds
      responses:
        '200':
          description: Success.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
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
                is_complimentary: false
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
      x-stability: stable
      x-scope: sales
      summary: Refund an order
      description: A full refund revokes access immediately. The money is sent asynchronously, and `refunds` shows its status.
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
                amount: {type: string, description: In the order's currency. Use 0 to revoke access without a refund.}
                unit_count:
                  type: integer
                  minimum: 1
                  maximum: 10
                  description: The number of items to refund, pro rata from the remaining balance. Replaces amount and revokes_access.
                revokes_access: {type: boolean, description: Whether to revoke access immediately. Defaults to true for a full refund and false for a partial one.}
                reason: {type: string, minLength: 1, maxLength: 500}
            example:
              amount: '1500'
              reason: bought twice
      responses:
        '200':
          description: The updated order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OrderDetails'}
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
                is_complimentary: false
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
      x-stability: beta
      x-scope: sales
      summary: List ledger entries
      description: A double-entry ledger. The entries of each transaction add up to 0.
      parameters:
        - $ref: '#/components/parameters/SellerId'
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}, description: Exclusive.}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Cursor'
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/Limit'
      responses:
        '200':
          description: Newest first.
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
      description: Optional if you have access to only one shop.
  responses:
    NothingSold:
      description: '`not_found`: the shop, product, promo code or order does not exist or is not accessible.'
      content:
        application/json:
          schema: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Error'}
          example: {error: not_found, message: Order not found., field: order_id}
  schemas:
    WaitlistEntry:
      type: object
      description: A waitlist entry has either a position or an offer.
      required: [product_id, title, quantity, joined_at, expired_offer_count, waitlist_position, seats_left, order_id, offered_until]
      properties:
        product_id: {type: string, format: uuid}
        title: {type: string}
        quantity: {type: integer}
        joined_at: {type: string, format: date-time}
        expired_offer_count: {type: integer, description: The number of expired offers. The entry is removed after the second.}
        waitlist_position: {type: integer, nullable: true}
        seats_left: {type: integer, nullable: true}
        order_id: {type: string, format: uuid, nullable: true}
        offered_until: {type: string, format: date-time, nullable: true}
    Money:
      type: object
      required: [currency, amount]
      additionalProperties: false
      properties:
        currency: {type: string, enum: [RUB, UAH, USD, EUR, USDT, TON, XTR], description: XTR is Telegram Stars.}
        amount: {type: string, description: "A plain decimal: 1500 or 1500.50."}
    Term: {type: string, enum: [forever, days, until, month, year], description: Buyers renew monthly and yearly access manually.}
    UnlockMode:
      type: string
      enum: [immediate, on_progress, mixed, no_videos]
      description: How videos unlock. `mixed` means `on_progress` in courses restricted to buyers and `immediate` in the others.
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
            required: [course_id, title, purchase_required_since, free_lessons]
            properties:
              course_id: {type: integer, format: int64}
              title: {type: string}
              purchase_required_since: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
              free_lessons: {type: array, items: {type: integer, format: int64}, description: Lessons that require no purchase.}
    Product:
      type: object
      required: [product_id, seller_id, title, description, term, days, until, state, contents, prices]
      properties:
        product_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        title: {type: string}
        description: {type: string, description: CommonMark without HTML or images.}
        term: {$ref: '#/components/schemas/Term'}
        days: {type: integer, nullable: true}
        terms_version: {type: string, description: 'Changes with the title, access period, contents, event date, venue or terms of sale.'}
        unlock_mode: {$ref: '#/components/schemas/UnlockMode'}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        state: {$ref: '#/components/schemas/ProductState'}
        capacity: {type: integer, nullable: true}
        shares_capacity_with: {type: string, format: uuid, nullable: true}
        seats_left: {type: integer, nullable: true, description: Available seats. Null if unlimited.}
        contents:
          type: array
          items:
            type: object
            required: [course_id, module_id, lesson_id, item_id]
            properties:
              course_id: {type: integer, format: int64}
              module_id: {type: integer, format: int64, nullable: true}
              lesson_id: {type: integer, format: int64, nullable: true, description: 'If module, lesson and item are all null, the whole course is included.'}
              item_id: {type: string, format: uuid, nullable: true}
        prices: {type: array, items: {$ref: '#/components/schemas/Money'}}
    PromoCode:
      type: object
      required: [code_id, seller_id, code, percent, amount_off, product_id, max_redemptions, max_per_person, until, redemption_count, is_enabled]
      properties:
        code_id: {type: string, format: uuid}
        seller_id: {type: string, format: uuid}
        code: {type: string}
        percent: {type: integer, nullable: true}
        amount_off: {nullable: true, allOf: [{$ref: '#/components/schemas/Money'}]}
        product_id: {type: string, format: uuid, nullable: true}
        max_redemptions: {type: integer, nullable: true}
        max_per_person: {type: integer}
        until: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        redemption_count: {type: integer, description: Uses by open or paid orders.}
        is_enabled: {type: boolean}
    Order:
      type: object
      required: [order_id, number, seller_id, product_id, user_id, email, title, total, code, state, is_complimentary, created_at, paid_at, ends_at]
      properties:
        order_id: {type: string, format: uuid}
        number: {type: integer, format: int64, description: The order number. Starts at 1 for each seller.}
        unlock_mode: {$ref: '#/components/schemas/UnlockMode'}
        seller_id: {type: string, format: uuid}
        product_id: {type: string, format: uuid}
        user_id: {type: string, format: uuid}
        email: {type: string, description: Empty if the buyer account was deleted.}
        title: {type: string}
        total: {$ref: '#/components/schemas/Money'}
        code: {type: string, nullable: true}
        state: {$ref: '#/components/schemas/OrderState'}
        quantity: {type: integer, description: The number of items. The total covers all of them.}
        returned: {type: integer, description: The number of items refunded individually.}
        tracking_tag: {type: string, nullable: true, description: 'The ?from= tag of the tracking link that the buyer followed.'}
        is_test: {type: boolean, description: 'Paid by staff in test mode, with no real money.'}
        is_complimentary: {type: boolean, description: Granted manually for free.}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        paid_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
        ends_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
    OrderDetails:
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
        state: {type: string, enum: [pending, requested, open, succeeded, cancelled, failed]}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        succeeded_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
    Refund:
      type: object
      required: [refund_id, payment_id, amount, state, reason, created_at, refunded_at]
      properties:
        refund_id: {type: string, format: uuid}
        payment_id: {type: string, format: uuid}
        amount: {$ref: '#/components/schemas/Money'}
        state: {type: string, enum: [pending, requested, succeeded, failed], description: '`requested`: the provider has been called. A failed refund must be retried or sent manually.'}
        reason: {type: string}
        created_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
        refunded_at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/NullableTime'}
    LedgerEntry:
      type: object
      required: [entry_id, transaction_key, account, provider, amount, order_id, at]
      properties:
        entry_id: {type: integer, format: int64}
        transaction_key: {type: string}
        account: {type: string, enum: [provider, buyer, sales, fees, disputes]}
        provider: {type: string, nullable: true}
        amount: {$ref: '#/components/schemas/Money'}
        order_id: {type: string, format: uuid}
        at: {$ref: '../../proto-schemas/http/openapi.yaml#/components/schemas/Time'}
