# The JSON API of rewards, behind web-gateway; proto-schemas/http/merge puts it beside that of the others.
tags:
  - name: places
    description: Points and the ranking of the month in a course, without names.

paths:
  /v1/me/places:
    get:
      tags: [places]
      operationId: listOwnPlaces
      x-scope: me
      summary: One's own points and place, in each course that has places
      responses:
        '200':
          description: By the courses' titles.
          content:
            application/json:
              schema:
                type: object
                required: [places]
                properties:
                  places: {type: array, items: {$ref: '#/components/schemas/OwnPlace'}}
              example: {places: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/me/places/{course_id}:
    put:
      tags: [places]
      operationId: hideFromPlaces
      x-scope: me
      summary: Leave the ranking of a course, or return to it
      description: A hidden student is in nobody's answer, and is not counted in anybody's place.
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
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OwnPlace'}
              example: {course_id: 247644, title: Python, points: 70, month_points: 10, is_hidden: true, place: null, around: [], medals: [First steps]}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/places:
    get:
      tags: [places]
      operationId: listPlaceSwitches
      x-scope: rewards
      summary: In which of one's own courses places are on
      responses:
        '200':
          description: By the courses' titles.
          content:
            application/json:
              schema:
                type: object
                required: [courses]
                properties:
                  courses: {type: array, items: {$ref: '#/components/schemas/PlaceSwitch'}}
              example: {courses: []}
        '304': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/NotModified'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}
  /v1/places/{course_id}:
    put:
      tags: [places]
      operationId: switchPlaces
      x-scope: rewards
      summary: Switch places on or off in a course
      description: The ranking is complete some seconds after switching on.
      parameters:
        - {name: course_id, in: path, required: true, schema: {type: integer, format: int64, minimum: 1}, example: 247644}
        - $ref: '../../proto-schemas/http/openapi.yaml#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [is_on]
              additionalProperties: false
              properties:
                is_on: {type: boolean}
            example: {is_on: true}
      responses:
        '200':
          description: As it is now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PlaceSwitch'}
              example: {course_id: 247644, title: Python, is_on: true, ranked: 0}
        '400': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/BadInput'}
        '401': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unauthorized'}
        '403': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Forbidden'}
        '404': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/CourseNotFound'}
        '409': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/KeyReused'}
        '429': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/TooManyRequests'}
        '503': {$ref: '../../proto-schemas/http/openapi.yaml#/components/responses/Unavailable'}

components:
  schemas:
    OwnPlace:
      type: object
      required: [course_id, title, points, month_points, is_hidden, place, around, medals]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string}
        points: {type: integer, description: '10 for a lesson, 50 for a module, 100 for the course, 50 for an exam.'}
        month_points: {type: integer, description: Months begin at midnight UTC.}
        is_hidden: {type: boolean}
        place: {type: integer, nullable: true, description: 'Null: hidden, or without points this month.'}
        around:
          type: array
          description: The student, five before and five behind, without names.
          items:
            type: object
            required: [place, points, is_me]
            properties:
              place: {type: integer}
              points: {type: integer, description: Of this month.}
              is_me: {type: boolean}
        medals: {type: array, items: {type: string}, description: The titles of the finished modules.}
    PlaceSwitch:
      type: object
      required: [course_id, title, is_on, ranked]
      properties:
        course_id: {type: integer, format: int64}
        title: {type: string}
        is_on: {type: boolean}
        ranked: {type: integer, description: Students who have a place this month.}
