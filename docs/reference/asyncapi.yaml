# Who publishes and who listens. Written by docs/write from every services/*/slice.json and the events' schemas.
# Channels are routing keys on the topic exchange <AMQP_PREFIX>.events (default coursegate.events).
asyncapi: 2.6.0
info:
  title: Coursegate events
  version: 1.0.0
  description: >-
    Daemons tell each other what happened by JSON events over RabbitMQ. Every body is a CloudEvents 1.0 structured
    JSON object (proto-schemas/events/envelope.v1.schema.json) around the event itself. Messages are persistent, mandatory and
    confirmed; a queue's reader acknowledges by hand. What no queue wants goes to <AMQP_PREFIX>.unrouted.
defaultContentType: application/cloudevents+json
servers:
  broker:
    url: '{AMQP_URL}'
    protocol: amqp
    protocolVersion: 0.9.1
    description: RabbitMQ 3.10 or later; amqps:// for TLS.
    variables:
      AMQP_URL:
        default: localhost:5672
        description: Host and port of the broker.
components:
  channelBindings:
    events:
      is: routingKey
      exchange: {name: coursegate.events, type: topic, durable: true, autoDelete: false}
      bindingVersion: 0.2.0
channels:
  entitlement_changed.v1:
    description: >-
      An entitlement to a course or lessons (bought, gifted or won) started or ended.
    x-published-by: [billing, guest-list, monitor, web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: box-office, queue: box-office.tickets}
      - {service: rewards, queue: rewards.certificates}
      - {service: stage, queue: stage.tips}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_entitlement_changed
      message:
        name: entitlement_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/entitlement_changed.v1.schema.json'}
  access_rule_changed.v1:
    description: >-
      An author set or removed the rule that unlocks a lesson, a module or the whole course.
    x-published-by: [billing, web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_access_rule_changed
      message:
        name: access_rule_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/access_rule_changed.v1.schema.json'}
  notification_requested.v1:
    description: >-
      Requests a notification, which is sent once, through the user's channel and outside their quiet hours.
    x-published-by: [billing, box-office, fulfilment, guest-list, publisher, rewards, stage, stepik-sync, web-gateway, webhook-sender]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.notifications}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_notification_requested
      message:
        name: notification_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/notification_requested.v1.schema.json'}
  audit_entry_created.v1:
    description: >-
      A user made a change in a daemon that does not own the audit log. web-gateway records it there exactly once.
    x-published-by: [billing, box-office, fulfilment, guest-list, publisher, rewards, stage, telegram-bot, webhook-sender]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.audit}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_audit_entry_created
      message:
        name: audit_entry_created
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/audit_entry_created.v1.schema.json'}
  order_paid.v1:
    description: >-
      An order was paid or was free, and access has been granted. Once per order.
    x-published-by: [billing]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_order_paid
      message:
        name: order_paid
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/billing/events/order_paid.v1.schema.json'}
  refund_succeeded.v1:
    description: >-
      A full or partial refund of a paid order was completed. Once per refund.
    x-published-by: [billing]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_refund_succeeded
      message:
        name: refund_succeeded
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/billing/events/refund_succeeded.v1.schema.json'}
  stars_invoice_requested.v1:
    description: >-
      A buyer wants to pay for an order with Telegram Stars. The seller's bot creates the invoice.
    x-published-by: [billing]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.stars}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stars_invoice_requested
      message:
        name: stars_invoice_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stars_invoice_requested.v1.schema.json'}
  stars_refund_requested.v1:
    description: >-
      Requests a full refund of a Telegram Stars payment from the bot that received it.
    x-published-by: [billing]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.stars}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stars_refund_requested
      message:
        name: stars_refund_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stars_refund_requested.v1.schema.json'}
  stars_cancellation_requested.v1:
    description: >-
      Asks the bot that received the first payment of a subscription to stop its renewal at Telegram.
    x-published-by: [billing]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.stars}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stars_cancellation_requested
      message:
        name: stars_cancellation_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stars_cancellation_requested.v1.schema.json'}
  name_entered.v1:
    description: >-
      A user whose account has no name entered one in a form. web-gateway saves it to the account.
    x-published-by: [billing]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.email-matches}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_name_entered
      message:
        name: name_entered
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/name_entered.v1.schema.json'}
  grant_issued.v1:
    description: >-
      Boomstream confirmed a grant, and the lesson's videos are unlocked. Emitted once per grant.
    x-published-by: [boomstream-grant]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.notifications}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_grant_issued
      message:
        name: grant_issued
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/grant_issued.v1.schema.json'}
  grant_failed.v1:
    description: >-
      Boomstream rejected a grant.
    x-published-by: [boomstream-grant]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_grant_failed
      message:
        name: grant_failed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/grant_failed.v1.schema.json'}
  grant_revoked.v1:
    description: >-
      A grant was revoked, manually or because its cause ended, and Boomstream has confirmed it.
    x-published-by: [boomstream-grant]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_grant_revoked
      message:
        name: grant_revoked
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/grant_revoked.v1.schema.json'}
  audit_completed.v1:
    description: >-
      A requested or daily reconciliation has compared a course's grants with Boomstream's buyers.
    x-published-by: [boomstream-grant]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_audit_completed
      message:
        name: audit_completed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/audit_completed.v1.schema.json'}
  listings_changed.v1:
    description: >-
      The items that a daemon sells through billing have changed, such as a ticket type.
    x-published-by: [box-office, stage]
    x-read-by:
      - {service: billing, queue: billing.listings}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_listings_changed
      message:
        name: listings_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/listings_changed.v1.schema.json'}
  goods_returned.v1:
    description: >-
      Items from one or more orders were returned, and billing refunds them.
    x-published-by: [box-office]
    x-read-by:
      - {service: billing, queue: billing.returns}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_goods_returned
      message:
        name: goods_returned
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/goods_returned.v1.schema.json'}
  show_changed.v1:
    description: >-
      A ticketed event (show) was published, updated or cancelled. Not emitted for drafts.
    x-published-by: [box-office]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_show_changed
      message:
        name: show_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/box-office/events/show_changed.v1.schema.json'}
  homework_submitted.v1:
    description: >-
      A buyer used a unit of a package to submit a task.
    x-published-by: [fulfilment]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_homework_submitted
      message:
        name: homework_submitted
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/fulfilment/events/homework_submitted.v1.schema.json'}
  task_completed.v1:
    description: >-
      A task submitted by a buyer was completed. Once per task.
    x-published-by: [fulfilment]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_task_completed
      message:
        name: task_completed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/fulfilment/events/task_completed.v1.schema.json'}
  sync_requested.v1:
    description: >-
      Requests an immediate sync of one student's progress, ahead of the sweep.
    x-published-by: [monitor, web-gateway]
    x-read-by:
      - {service: stepik-sync, queue: stepik-sync.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_sync_requested
      message:
        name: sync_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/sync_requested.v1.schema.json'}
  post_requested.v1:
    description: >-
      Requests that a channel post be published, edited or deleted. Only a higher revision takes effect.
    x-published-by: [publisher]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.posts}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_post_requested
      message:
        name: post_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/post_requested.v1.schema.json'}
  exam_finished.v1:
    description: >-
      An exam attempt was submitted and graded.
    x-published-by: [rewards]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_exam_finished
      message:
        name: exam_finished
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/rewards/events/exam_finished.v1.schema.json'}
  certificate_issued.v1:
    description: >-
      A certificate was issued, or restored after revocation. Emitted once for each of its courses.
    x-published-by: [rewards]
    x-read-by:
      - {service: rewards, queue: rewards.gifts}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_certificate_issued
      message:
        name: certificate_issued
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/rewards/events/certificate_issued.v1.schema.json'}
  certificate_revoked.v1:
    description: >-
      A certificate was revoked by staff or by a refund. Emitted once for each of its courses.
    x-published-by: [rewards]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_certificate_revoked
      message:
        name: certificate_revoked
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../services/rewards/events/certificate_revoked.v1.schema.json'}
  gift_requested.v1:
    description: >-
      Asks a bot to buy one gift and send it to a user or a channel. Each purchase is paid at most once.
    x-published-by: [rewards]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.gifts}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_gift_requested
      message:
        name: gift_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/gift_requested.v1.schema.json'}
  questions_requested.v1:
    description: >-
      An author requested an import of exam questions from a course's steps. Events never include the steps or their correct answers.
    x-published-by: [rewards]
    x-read-by:
      - {service: stepik-sync, queue: stepik-sync.questions}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_questions_requested
      message:
        name: questions_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/questions_requested.v1.schema.json'}
  course_structure_synced.v1:
    description: >-
      A sync from Stepik found changes in the course's modules, lessons or steps, or ran for the first time.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: billing, queue: billing.courses}
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: rewards, queue: rewards.certificates}
      - {service: rewards, queue: rewards.leaderboard}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_course_structure_synced
      message:
        name: course_structure_synced
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/course_structure_synced.v1.schema.json'}
  student_enrolled.v1:
    description: >-
      A student's row appeared in the course's gradebook, for the first time or again.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_student_enrolled
      message:
        name: student_enrolled
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/student_enrolled.v1.schema.json'}
  student_left.v1:
    description: >-
      A student is no longer in the course's gradebook: refunded, or left the course. Unlocked videos stay unlocked.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_student_left
      message:
        name: student_left
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/student_left.v1.schema.json'}
  stepik_account_found.v1:
    description: >-
      Exactly one student of a Stepik course matches the email address of an account that has no Stepik ID.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
      - {service: web-gateway, queue: web-gateway.email-matches}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stepik_account_found
      message:
        name: stepik_account_found
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stepik_account_found.v1.schema.json'}
  lesson_passed.v1:
    description: >-
      Every gradable step of a lesson is passed; exactly once per student and lesson.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.passes}
      - {service: rewards, queue: rewards.certificates}
      - {service: rewards, queue: rewards.leaderboard}
      - {service: telegram-bot, queue: telegram-bot.notifications}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_lesson_passed
      message:
        name: lesson_passed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/lesson_passed.v1.schema.json'}
  lesson_sent_for_review.v1:
    description: >-
      Every task of a lesson that the student has not solved now waits for its review on Stepik. This is not a pass.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.passes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_lesson_sent_for_review
      message:
        name: lesson_sent_for_review
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/lesson_sent_for_review.v1.schema.json'}
  sync_completed.v1:
    description: >-
      A requested sync finished, successfully or not.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.notifications}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_sync_completed
      message:
        name: sync_completed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/sync_completed.v1.schema.json'}
  sweep_page_due.v1:
    description: >-
      A sweep started. One message per gradebook page spreads the work across instances.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: stepik-sync, queue: stepik-sync.work}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_sweep_page_due
      message:
        name: sweep_page_due
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/sweep_page_due.v1.schema.json'}
  structure_sync_due.v1:
    description: >-
      A course structure sync is due.
    x-published-by: [stepik-sync]
    x-read-by:
      - {service: stepik-sync, queue: stepik-sync.work}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_structure_sync_due
      message:
        name: structure_sync_due
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/structure_sync_due.v1.schema.json'}
  notification_sent.v1:
    description: >-
      A student was notified about unlocked videos. Emitted once per notification and course.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_notification_sent
      message:
        name: notification_sent
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/notification_sent.v1.schema.json'}
  stars_paid.v1:
    description: >-
      An invoice was paid with Telegram Stars. Emitted once per charge.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: billing, queue: billing.stars}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stars_paid
      message:
        name: stars_paid
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stars_paid.v1.schema.json'}
  stars_request_completed.v1:
    description: >-
      Telegram reported the outcome of a Stars invoice or refund. Read it from the slice's views; the event only signals the change.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: billing, queue: billing.stars}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_stars_request_completed
      message:
        name: stars_request_completed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/stars_request_completed.v1.schema.json'}
  post_status_changed.v1:
    description: >-
      A post request has an outcome. Read it from the slice's views; the event only signals the change.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: publisher, queue: publisher.post-statuses}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_post_status_changed
      message:
        name: post_status_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/post_status_changed.v1.schema.json'}
  gift_status_changed.v1:
    description: >-
      A gift request has an outcome: done, refused, unknown or not done. Read it from the slice's views; the event only signals the change.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: rewards, queue: rewards.gifts}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_gift_status_changed
      message:
        name: gift_status_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/gift_status_changed.v1.schema.json'}
  gift_list_changed.v1:
    description: >-
      A bot's gift catalog or balance changed since the last poll. Read them from the slice's views; the event only signals the change.
    x-published-by: [telegram-bot]
    x-read-by:
      - {service: rewards, queue: rewards.gifts}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_gift_list_changed
      message:
        name: gift_list_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/gift_list_changed.v1.schema.json'}
  course_connected.v1:
    description: >-
      An author connected a course or changed its keys, or the gateway started with a course in its environment.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: stepik-sync, queue: stepik-sync.work}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_course_connected
      message:
        name: course_connected
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/course_connected.v1.schema.json'}
  lesson_media_changed.v1:
    description: >-
      Videos were attached to lessons, moved or removed.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_lesson_media_changed
      message:
        name: lesson_media_changed
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/lesson_media_changed.v1.schema.json'}
  access_ended.v1:
    description: >-
      The access period for a course's videos has ended.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_access_ended
      message:
        name: access_ended
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/access_ended.v1.schema.json'}
  account_linked.v1:
    description: >-
      A user was created or deleted, or their Stepik ID or email address changed.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: billing, queue: billing.accounts}
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: box-office, queue: box-office.accounts}
      - {service: fulfilment, queue: fulfilment.accounts}
      - {service: guest-list, queue: guest-list.accounts}
      - {service: publisher, queue: publisher.accounts}
      - {service: rewards, queue: rewards.accounts}
      - {service: stage, queue: stage.accounts}
      - {service: telegram-bot, queue: telegram-bot.accounts}
      - {service: web-gateway, queue: web-gateway.event-log}
      - {service: webhook-sender, queue: webhook-sender.accounts}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_account_linked
      message:
        name: account_linked
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/account_linked.v1.schema.json'}
  boom_code_rotated.v1:
    description: >-
      A user got a new Boomstream code (the code is not included).
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.changes}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_boom_code_rotated
      message:
        name: boom_code_rotated
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/boom_code_rotated.v1.schema.json'}
  sign_in_link_issued.v1:
    description: >-
      Staff created a sign-in link for a student's account (the link is not included).
    x-published-by: [web-gateway]
    x-read-by:
      - {service: telegram-bot, queue: telegram-bot.notifications}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_sign_in_link_issued
      message:
        name: sign_in_link_issued
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/sign_in_link_issued.v1.schema.json'}
  grant_requested.v1:
    description: >-
      A staff member manually unlocks a lesson's videos for a user.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_grant_requested
      message:
        name: grant_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/grant_requested.v1.schema.json'}
  grant_revoke_requested.v1:
    description: >-
      A staff member manually locks a lesson's videos for a user.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_grant_revoke_requested
      message:
        name: grant_revoke_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/grant_revoke_requested.v1.schema.json'}
  undo_requested.v1:
    description: >-
      A staff member undoes a recent manual request, as if it had never been made.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_undo_requested
      message:
        name: undo_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/undo_requested.v1.schema.json'}
  audit_requested.v1:
    description: >-
      A user requested a reconciliation of the course's grants with Boomstream's buyers.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_audit_requested
      message:
        name: audit_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/audit_requested.v1.schema.json'}
  device_reset_requested.v1:
    description: >-
      A student's access at Boomstream must be repaired because playback failed, or staff reset the device limit.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_device_reset_requested
      message:
        name: device_reset_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/device_reset_requested.v1.schema.json'}
  buyer_import_requested.v1:
    description: >-
      A staff member imports or ignores Boomstream buyers that were created outside Coursegate.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: boomstream-grant, queue: boomstream-grant.requests}
      - {service: web-gateway, queue: web-gateway.event-log}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_buyer_import_requested
      message:
        name: buyer_import_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/buyer_import_requested.v1.schema.json'}
  free_order_requested.v1:
    description: >-
      Staff added a guest, and billing gives that person the product.
    x-published-by: [web-gateway]
    x-read-by:
      - {service: billing, queue: billing.listings}
    bindings:
      amqp: {$ref: '#/components/channelBindings/events'}
    subscribe:
      operationId: receive_free_order_requested
      message:
        name: free_order_requested
        schemaFormat: application/schema+json;version=draft-07
        payload:
          allOf:
            - $ref: '../../proto-schemas/events/envelope.v1.schema.json'
            - properties:
                data: {$ref: '../../proto-schemas/events/free_order_requested.v1.schema.json'}
