# This file is generated from the code. Do not edit it; run scripts/reference to rewrite it.
openapi: 3.1.0
info:
  title: Skein HTTP API
  description: The server API, the admin API, the feeds and the client transports
    of a gateway. Both APIs exist only on nodes with `node.access`. Responses leave
    out most fields that are zero, false or empty, and later releases may add fields.
    The console and the metrics port are not described.
  license:
    name: Apache License 2.0
    identifier: Apache-2.0
  version: 0.3.0
servers:
- url: '{scheme}://{gateway}'
  variables:
    scheme:
      default: http
      enum:
      - http
      - https
    gateway:
      default: 127.0.0.1:7203
security:
- apiKey: []
- apiKeyInAuthorization: []
- apiKeyInQuery: []
paths:
  /api/publish:
    post:
      operationId: publish
      summary: Publish a message, or change an earlier one
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiPublishRequest'
            example:
              channel: chat:lobby
              data:
                text: hello
              user: alice
              tags:
                lang: en
              idempotency_key: m1
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiPublishResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/broadcast:
    post:
      operationId: broadcast
      summary: Publish a message to several channels
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiBroadcastRequest'
            example:
              channels:
              - chat:lobby
              - chat:news
              b64data: /w==
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiBroadcastResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/history:
    post:
      operationId: history
      summary: Read a channel's messages
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HistoryRequest'
            example:
              channel: chat:lobby
              limit: 10
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiHistoryResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/folded_history:
    post:
      operationId: folded_history
      summary: Read a channel's messages with their changes applied
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiFoldedHistoryRequest'
            example:
              channel: chat:lobby
              user: bob
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiFoldedHistoryResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/unread:
    post:
      operationId: unread
      summary: Count a user's unread messages
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiUnreadRequest'
            example:
              channels:
              - chat:lobby
              user: bob
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiUnreadResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/reactions:
    post:
      operationId: reactions
      summary: List the users who have added one reaction to a message
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiReactionsRequest'
            example:
              channel: chat:lobby
              target: 1
              reaction: '+1'
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiReactionsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/room:
    post:
      operationId: room
      summary: Describe a room of a namespace with participants
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiRoomRequest'
            example:
              channel: teams:design
              user: alice
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiRoomResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/participants:
    post:
      operationId: participants
      summary: List a room's participants or banned users
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiParticipantsRequest'
            example:
              channel: teams:design
              limit: 10
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiParticipantsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/rooms:
    post:
      operationId: rooms
      summary: List a user's rooms by latest activity
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiRoomsRequest'
            example:
              namespace: teams
              user: alice
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiRoomsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/directory:
    post:
      operationId: directory
      summary: List a namespace's open rooms, or all its rooms
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiDirectoryRequest'
            example:
              namespace: teams
              limit: 10
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiDirectoryResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/totals:
    post:
      operationId: totals
      summary: Count a user's unread messages and mentions in all rooms
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiTotalsRequest'
            example:
              namespace: teams
              user: alice
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiTotalsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/mark_all_read:
    post:
      operationId: mark_all_read
      summary: Mark all of a user's rooms as read
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiTotalsRequest'
            example:
              namespace: teams
              user: alice
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiMarkAllReadResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/presence:
    post:
      operationId: presence
      summary: List a channel's members
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PresenceRequest'
            example:
              channel: chat:lobby
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/PresenceResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/presence_stats:
    post:
      operationId: presence_stats
      summary: Count a channel's members
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PresenceStatsRequest'
            example:
              channel: chat:lobby
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/PresenceStatsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/subscribe:
    post:
      operationId: subscribe
      summary: Subscribe a user's sessions to a channel
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiSubscribeRequest'
            example:
              user: alice
              channel: chat:news
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiSteerResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/unsubscribe:
    post:
      operationId: unsubscribe
      summary: Unsubscribe a user's sessions from a channel
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiUnsubscribeRequest'
            example:
              user: alice
              channel: chat:news
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiSteerResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/refresh:
    post:
      operationId: refresh
      summary: Change when a user's sessions expire
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiRefreshRequest'
            example:
              user: alice
              expired: true
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiSteerResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/disconnect:
    post:
      operationId: disconnect
      summary: Close a user's sessions
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiDisconnectRequest'
            example:
              user: alice
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiSteerResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/channels:
    post:
      operationId: channels
      summary: List the channels that have subscribers at a gateway
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiChannelsRequest'
            example:
              pattern: chat:*
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiChannelsResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/info:
    post:
      operationId: info
      summary: Count the clients of each node
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiInfoRequest'
            example: {}
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiInfoResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/delete:
    post:
      operationId: delete
      summary: Delete one message
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiDeleteRequest'
            example:
              channel: chat:lobby
              offset: 2
              notice:
                deleted: 2
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiDeleteResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/history_remove:
    post:
      operationId: history_remove
      summary: Delete all messages of a channel
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiHistoryRemoveRequest'
            example:
              channel: chat:news
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/ApiHistoryRemoveResult'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/revoke_tokens:
    post:
      operationId: revoke_tokens
      summary: Revoke one token, or all of a user's
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiRevokeTokensRequest'
            example:
              user: carol
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/Empty'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/erase_user:
    post:
      operationId: erase_user
      summary: Run one step of erasing a user; repeat with the returned cursor
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EraseUserRequest'
            example:
              user: carol
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  result:
                    $ref: '#/components/schemas/EraseUserResponse'
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/rpc:
    post:
      operationId: rpc
      summary: Always returns error 104; exists for Centrifugo's clients
      parameters:
      - $ref: '#/components/parameters/ErrorMode'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RPCRequest'
            example:
              method: any
      responses:
        '200':
          description: A result or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Failed'
        5XX:
          $ref: '#/components/responses/Failed'
  /api/batch:
    post:
      operationId: batch
      summary: Call several methods
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ApiBatchRequest'
            example:
              commands:
              - publish:
                  channel: chat:batch
                  data: 1
              - info: {}
      responses:
        '200':
          description: One reply for each command, in their order.
          content:
            application/json:
              schema:
                type: object
                required:
                - replies
                properties:
                  replies:
                    type: array
                    items:
                      $ref: '#/components/schemas/BatchReply'
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /api:
    post:
      operationId: command
      summary: Call a method that the body names
      description: The body may have several objects, one per line. The response then
        has a line for each.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                id:
                  type: integer
                  format: int64
                  minimum: 0
                  description: Repeated in the reply.
                method:
                  type: string
                  default: publish
                params:
                  type: object
                  description: The request body of /api/METHOD.
            example:
              id: 1
              method: info
              params: {}
      responses:
        '200':
          description: The result of /api/METHOD, or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  id:
                    type: integer
                    format: int64
                  result:
                    type: object
                  error:
                    $ref: '#/components/schemas/Error'
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /poll:
    get:
      operationId: poll
      summary: Wait up to 25 seconds for a channel's next messages
      description: Without `after`, it returns the current position at once.
      security:
      - token: []
      - tokenInQuery: []
      - apiKeyInAuthorization: []
      - {}
      parameters:
      - name: channel
        in: query
        required: true
        schema:
          type: string
      - name: after
        in: query
        description: A poll's position or an event's id.
        schema:
          type: string
      responses:
        '200':
          description: What follows the position, if anything.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Poll'
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /events:
    get:
      operationId: events
      summary: Read a channel as server-sent events
      security:
      - token: []
      - tokenInQuery: []
      - apiKeyInAuthorization: []
      - {}
      parameters:
      - name: channel
        in: query
        required: true
        schema:
          type: string
      - name: after
        in: query
        description: A poll's position or an event's id.
        schema:
          type: string
      - name: envelope
        in: query
        description: Sends each message as /poll does, with its author, in place of
          the bare payload.
        schema:
          type: boolean
          default: false
      - name: Last-Event-ID
        in: header
        description: Overrides `after`.
        schema:
          type: string
      responses:
        '200':
          description: A message is an unnamed event with its position as the id and
            its payload as the data. The named events are `open`, `base64` for a payload
            that is not text, `change` and `gap` as in /poll, `reset` and `refused`.
          content:
            text/event-stream:
              schema:
                type: string
        4XX:
          $ref: '#/components/responses/Refused'
  /health:
    get:
      operationId: health
      summary: Check that the gateway accepts sessions
      security: []
      responses:
        '200':
          description: An empty object.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Empty'
        '503':
          $ref: '#/components/responses/Unavailable'
  /ready:
    get:
      operationId: ready
      summary: Check that the node is ready
      security: []
      responses:
        '200':
          description: The text `ok`.
          content:
            text/plain:
              schema:
                type: string
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/init:
    get:
      operationId: init
      summary: Open an HTTP connection ahead of a session
      security: []
      responses:
        '200':
          description: An empty object.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Empty'
        4XX:
          $ref: '#/components/responses/Refused'
  /connection/websocket:
    get:
      operationId: websocket
      summary: Open a session over a WebSocket
      description: Frames hold messages of the schemas `Command` and `Reply`.
      security: []
      parameters:
      - name: format
        in: query
        schema:
          type: string
          enum:
          - json
          - protobuf
          default: json
      responses:
        '101':
          description: The WebSocket is open.
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/http_stream:
    post:
      operationId: http_stream
      summary: Open a session over a streamed response; later commands go to /emulation
      description: Frames hold messages of the schemas `Command` and `Reply`.
      security: []
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Command'
          application/octet-stream: {}
      responses:
        '200':
          description: A stream of replies, in the encoding of the request. In JSON,
            each is one line.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Reply'
            application/octet-stream: {}
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/http_poll:
    post:
      operationId: http_poll
      summary: Open a session that is served by long polling; later commands go to
        /emulation
      description: Frames hold messages of the schemas `Command` and `Reply`.
      security: []
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Command'
      responses:
        '200':
          description: The next bytes of the session's replies, each of which is one
            line of JSON. They can end within a line, and are empty if no reply came
            in time.
          content:
            application/octet-stream: {}
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/http_poll/next:
    post:
      operationId: http_poll_next
      summary: Wait for further replies of a session, at any node
      description: In the request, `data` is the number of bytes received so far,
        in decimal. A poll can be repeated.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EmulationRequest'
          application/octet-stream: {}
      responses:
        '200':
          description: The next bytes of the session's replies, each of which is one
            line of JSON. They can end within a line, and are empty if no reply came
            in time.
          content:
            application/octet-stream: {}
        4XX:
          $ref: '#/components/responses/Refused'
  /connection/sse:
    get:
      operationId: sse
      summary: Open a session over server-sent events; later commands go to /emulation
      description: Frames hold messages of the schemas `Command` and `Reply`.
      security: []
      parameters:
      - name: cf_connect
        in: query
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Command'
      responses:
        '200':
          description: A stream of events with JSON data.
          content:
            text/event-stream:
              schema:
                type: string
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      operationId: sse_post
      summary: Open a session over server-sent events, with the first commands in
        the body
      security: []
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Command'
      responses:
        '200':
          description: A stream of events with JSON data.
          content:
            text/event-stream:
              schema:
                type: string
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /emulation:
    post:
      operationId: emulation
      summary: Send commands to a session that has no WebSocket
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EmulationRequest'
          application/octet-stream: {}
      responses:
        '204':
          description: The replies follow in the session's stream.
        4XX:
          $ref: '#/components/responses/Refused'
  /connection/uni_websocket:
    get:
      operationId: uni_websocket
      summary: Open a receive-only session over a WebSocket
      security: []
      parameters:
      - name: cf_connect
        in: query
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConnectRequest'
      responses:
        '101':
          description: The WebSocket is open.
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/uni_http_stream:
    post:
      operationId: uni_http_stream
      summary: Open a receive-only session over a streamed response
      security: []
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConnectRequest'
      responses:
        '200':
          description: A stream with one push per line.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Push'
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /connection/uni_sse:
    get:
      operationId: uni_sse
      summary: Open a receive-only session over server-sent events
      security: []
      parameters:
      - name: cf_connect
        in: query
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConnectRequest'
      responses:
        '200':
          description: A stream of events with JSON data.
          content:
            text/event-stream:
              schema:
                type: string
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
    post:
      operationId: uni_sse_post
      summary: Open a receive-only session over server-sent events, with the request
        in the body
      security: []
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConnectRequest'
      responses:
        '200':
          description: A stream of events with JSON data.
          content:
            text/event-stream:
              schema:
                type: string
        4XX:
          $ref: '#/components/responses/Refused'
        '503':
          $ref: '#/components/responses/Unavailable'
  /api/admin/create_namespace:
    post:
      operationId: create_namespace
      summary: Create namespace
      description: ''
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminCreateNamespaceRequest'
            example:
              spec:
                name: acme
                shards: 1
                changes: true
                quota:
                  stored_bytes: 1073741824
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminNamespace'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/alter_namespace:
    post:
      operationId: alter_namespace
      summary: Alter namespace
      description: ''
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminAlterNamespaceRequest'
            example:
              name: acme
              preset: PRESET_CHAT
              quota:
                writes_per_second: 200
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminNamespace'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/list_namespaces:
    post:
      operationId: list_namespaces
      summary: List namespaces
      description: ''
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminListNamespacesRequest'
            example:
              name: acme
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminListNamespacesResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/get_usage:
    post:
      operationId: get_usage
      summary: Get usage
      description: What namespaces store and use now, and how many messages they have
        had.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminGetUsageRequest'
            example:
              namespace: acme
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminGetUsageResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/create_key:
    post:
      operationId: create_key
      summary: Create key
      description: Makes an API key. Its secret is in the answer and nowhere else,
        ever.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminCreateKeyRequest'
            example:
              key:
                label: acme
                capabilities:
                - channels: acme:*
                  permissions:
                  - PERMISSION_ADMIN
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminCreateKeyResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/list_keys:
    post:
      operationId: list_keys
      summary: List keys
      description: All keys, without their secrets, and what tokens are revoked.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminListKeysRequest'
            example:
              namespace: acme
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminListKeysResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/create_group:
    post:
      operationId: create_group
      summary: Create group
      description: Creates a group, which needs a leader in every shard if it starts
        at the latest message. Refused with ALREADY_EXISTS if the name is taken.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminCreateGroupRequest'
            example:
              spec:
                name: acme.push
                channels: acme:*
                webhook:
                  url: https://push.example.com/
              paused: true
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/list_groups:
    post:
      operationId: list_groups
      summary: List groups
      description: All groups, by name.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminListGroupsRequest'
            example:
              namespace: acme
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminListGroupsResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/describe_group:
    post:
      operationId: describe_group
      summary: Describe group
      description: A group with its lag and workers, as the leaders of its shards
        report them.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminDescribeGroupRequest'
            example:
              name: acme.push
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminGroupDescription'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/delete_group:
    post:
      operationId: delete_group
      summary: Delete group
      description: Deletes a group and its progress. Its workers' streams end with
        NOT_FOUND.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminDeleteGroupRequest'
            example:
              name: acme.push
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminDeleteGroupResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/read_audit:
    post:
      operationId: read_audit
      summary: Read audit
      description: A page of records, newest first. Needs the permission AUDIT.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminReadAuditRequest'
            example:
              limit: 10
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminReadAuditResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/delete_namespace:
    post:
      operationId: delete_namespace
      summary: Delete namespace
      description: Deletes a namespace and all its messages. Its name can be used
        again.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminDeleteNamespaceRequest'
            example:
              name: acme
              dry_run: true
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminDeleteNamespaceResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/pause_group:
    post:
      operationId: pause_group
      summary: Pause group
      description: Stops deliveries. Messages that are in flight can still be acknowledged.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminPauseGroupRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/reset_group:
    post:
      operationId: reset_group
      summary: Reset group
      description: Discards a group's progress and starts it again. All leases end;
        workers stay connected.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminResetGroupRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/resume_group:
    post:
      operationId: resume_group
      summary: Resume group
      description: Continues deliveries.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminResumeGroupRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/retry_messages:
    post:
      operationId: retry_messages
      summary: Retry messages
      description: Delivers failing messages now, without using an attempt.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminFailingMessagesRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminFailingMessagesResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/revoke_key:
    post:
      operationId: revoke_key
      summary: Revoke key
      description: Ends a key for good, and all sessions that came with it.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminRevokeKeyRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminRevokeKeyResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/revoke_tokens:
    post:
      operationId: revoke_tokens
      summary: Revoke tokens
      description: Ends signed tokens before they expire, and all sessions that came
        with them.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminRevokeTokensRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminRevokeTokensResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/skip_message:
    post:
      operationId: skip_message
      summary: Skip message
      description: 'Gives up on one failing message: it becomes a dead letter, or
        without a dead-letter channel counts as done. Refused with NOT_FOUND unless
        the message is failing.'
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminFailingMessagesRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminFailingMessagesResponse'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/update_group:
    post:
      operationId: update_group
      summary: Update group
      description: Changes the named settings, and keeps the others and the progress.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminUpdateGroupRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
  /api/admin/update_webhook:
    post:
      operationId: update_webhook
      summary: Update webhook
      description: Changes the settings of a webhook, and keeps its progress.
      tags:
      - admin
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminUpdateWebhookRequest'
      responses:
        '200':
          description: The result.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AdminConsumerGroup'
        4XX:
          $ref: '#/components/responses/AdminFailed'
        5XX:
          $ref: '#/components/responses/AdminFailed'
components:
  securitySchemes:
    apiKey:
      type: apiKey
      in: header
      name: X-API-Key
    apiKeyInAuthorization:
      type: apiKey
      in: header
      name: Authorization
      description: '`apikey KEY`'
    apiKeyInQuery:
      type: apiKey
      in: query
      name: api_key
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
    tokenInQuery:
      type: apiKey
      in: query
      name: token
  parameters:
    ErrorMode:
      name: X-Centrifugo-Error-Mode
      in: header
      description: Reports a method's error by the HTTP status, with the error as
        the body.
      schema:
        type: string
        enum:
        - transport
  responses:
    Refused:
      description: The request is malformed, not authorized or over a limit.
      content:
        text/plain:
          schema:
            type: string
    Unavailable:
      description: This node cannot serve the request now. Try another.
      content:
        text/plain:
          schema:
            type: string
    Failed:
      description: Text if the request was not accepted; on 503, try another node.
        JSON for a method's error in the error mode `transport`.
      content:
        text/plain:
          schema:
            type: string
        application/json:
          schema:
            $ref: '#/components/schemas/Error'
    AdminFailed:
      description: The request has failed. After 503 or 504 it may have taken effect.
      content:
        text/plain:
          schema:
            type: string
        application/json:
          schema:
            type: object
            required:
            - reason
            - message
            properties:
              reason:
                type: string
                examples:
                - PERMISSION_DENIED
                - ALREADY_EXISTS
                - QUOTA_EXCEEDED
              message:
                type: string
  schemas:
    Int64:
      description: A 64-bit integer. A response has it as a string, and a request
        as either.
      type:
      - string
      - integer
    Empty:
      type: object
      properties: {}
    ApiCommand:
      type: object
      description: One request of a batch, under the name of its method.
      properties:
        publish:
          $ref: '#/components/schemas/ApiPublishRequest'
        broadcast:
          $ref: '#/components/schemas/ApiBroadcastRequest'
        history:
          $ref: '#/components/schemas/HistoryRequest'
        folded_history:
          $ref: '#/components/schemas/ApiFoldedHistoryRequest'
        unread:
          $ref: '#/components/schemas/ApiUnreadRequest'
        reactions:
          $ref: '#/components/schemas/ApiReactionsRequest'
        room:
          $ref: '#/components/schemas/ApiRoomRequest'
        participants:
          $ref: '#/components/schemas/ApiParticipantsRequest'
        rooms:
          $ref: '#/components/schemas/ApiRoomsRequest'
        directory:
          $ref: '#/components/schemas/ApiDirectoryRequest'
        totals:
          $ref: '#/components/schemas/ApiTotalsRequest'
        mark_all_read:
          $ref: '#/components/schemas/ApiTotalsRequest'
        presence:
          $ref: '#/components/schemas/PresenceRequest'
        presence_stats:
          $ref: '#/components/schemas/PresenceStatsRequest'
        subscribe:
          $ref: '#/components/schemas/ApiSubscribeRequest'
        unsubscribe:
          $ref: '#/components/schemas/ApiUnsubscribeRequest'
        refresh:
          $ref: '#/components/schemas/ApiRefreshRequest'
        disconnect:
          $ref: '#/components/schemas/ApiDisconnectRequest'
        channels:
          $ref: '#/components/schemas/ApiChannelsRequest'
        info:
          $ref: '#/components/schemas/ApiInfoRequest'
        delete:
          $ref: '#/components/schemas/ApiDeleteRequest'
        history_remove:
          $ref: '#/components/schemas/ApiHistoryRemoveRequest'
        revoke_tokens:
          $ref: '#/components/schemas/ApiRevokeTokensRequest'
        erase_user:
          $ref: '#/components/schemas/EraseUserRequest'
        rpc:
          $ref: '#/components/schemas/RPCRequest'
    BatchReply:
      type: object
      description: Either the result, under the name of its method, or an error.
      properties:
        error:
          $ref: '#/components/schemas/Error'
        publish:
          $ref: '#/components/schemas/ApiPublishResult'
        broadcast:
          $ref: '#/components/schemas/ApiBroadcastResult'
        history:
          $ref: '#/components/schemas/ApiHistoryResult'
        folded_history:
          $ref: '#/components/schemas/ApiFoldedHistoryResult'
        unread:
          $ref: '#/components/schemas/ApiUnreadResult'
        reactions:
          $ref: '#/components/schemas/ApiReactionsResult'
        room:
          $ref: '#/components/schemas/ApiRoomResult'
        participants:
          $ref: '#/components/schemas/ApiParticipantsResult'
        rooms:
          $ref: '#/components/schemas/ApiRoomsResult'
        directory:
          $ref: '#/components/schemas/ApiDirectoryResult'
        totals:
          $ref: '#/components/schemas/ApiTotalsResult'
        mark_all_read:
          $ref: '#/components/schemas/ApiMarkAllReadResult'
        presence:
          $ref: '#/components/schemas/PresenceResult'
        presence_stats:
          $ref: '#/components/schemas/PresenceStatsResult'
        subscribe:
          $ref: '#/components/schemas/ApiSteerResult'
        unsubscribe:
          $ref: '#/components/schemas/ApiSteerResult'
        refresh:
          $ref: '#/components/schemas/ApiSteerResult'
        disconnect:
          $ref: '#/components/schemas/ApiSteerResult'
        channels:
          $ref: '#/components/schemas/ApiChannelsResult'
        info:
          $ref: '#/components/schemas/ApiInfoResult'
        delete:
          $ref: '#/components/schemas/ApiDeleteResult'
        history_remove:
          $ref: '#/components/schemas/ApiHistoryRemoveResult'
        revoke_tokens:
          $ref: '#/components/schemas/Empty'
        erase_user:
          $ref: '#/components/schemas/EraseUserResponse'
    EmulationRequest:
      type: object
      properties:
        node:
          type: string
          description: From the reply to `connect`.
        session:
          type: string
          description: From the reply to `connect`.
        data:
          type: string
          description: Commands in JSON, one per line.
    Poll:
      type: object
      required:
      - position
      properties:
        position:
          type: string
          description: The `after` of the next poll.
        reset:
          type: boolean
          description: The given position belongs to another epoch of the channel.
        messages:
          type: array
          items:
            type: object
            required:
            - offset
            - time
            properties:
              offset:
                type: integer
                format: int64
                description: The message's serial.
              time:
                type: integer
                format: int64
                description: Milliseconds since 1970.
              data:
                description: The payload, if it is JSON.
              b64data:
                type: string
                contentEncoding: base64
                description: Any other payload.
              info:
                $ref: '#/components/schemas/ClientInfo'
              change:
                $ref: '#/components/schemas/ApiChange'
              key:
                type: string
              tags:
                type: object
                additionalProperties:
                  type: string
        gap:
          type: object
          description: A range of serials that will never be delivered.
          required:
          - first
          - last
          - cause
          properties:
            first:
              type: integer
              format: int64
            last:
              type: integer
              format: int64
            cause:
              type: string
    ApiPublishRequest:
      type: object
      description: Publishes to one channel.
      properties:
        channel:
          type: string
        data:
          description: Any JSON value.
        b64data:
          type: string
        skip_history:
          type: boolean
          description: Deliver to who is there, keep nothing.
        tags:
          type: object
          additionalProperties:
            type: string
        idempotency_key:
          type: string
          description: Of all publishes of a channel with the same key within the
            namespace's window only the first takes effect; at most 64 bytes.
        delta:
          type: boolean
          description: Differences are made for whoever asks for them, whatever is
            said here.
        version:
          type: integer
          format: int64
          minimum: 0
          description: Not offered.
        version_epoch:
          type: string
        key:
          type: string
          description: The message key, for retention by key; at most 256 bytes.
        ttl_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'How long the message may be read, in milliseconds; 0: as long
            as retention keeps it.'
        change:
          $ref: '#/components/schemas/ApiChange'
          description: Makes it a change of an earlier message, in a namespace with
            `changes`.
        user:
          type: string
          description: The author, in a namespace with `changes`.
        thread:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the message that it replies to. Readers get it
            as the tag skein-edge-thread.
        mentions:
          type: array
          items:
            type: string
          description: Up to 50 users. Readers get them as a JSON array in the tag
            skein-edge-mentions.
        mentions_everybody:
          type: boolean
          description: Readers get the tag skein-edge-everybody.
        time:
          type: integer
          format: int64
          minimum: 0
          description: Imports the message with this time, in milliseconds since 1970.
            Needs the permission `import`. Readers get the tag skein-edge-imported.
      required:
      - channel
    ApiChange:
      type: object
      description: What a message does to an earlier one of its channel. A change
        is the only message of its section, and has no key or time to live. If it
        would change nothing, it is not stored and gets the earlier change's receipt
        as a duplicate. Subscribers get it as the tags skein-edge-change, skein-edge-target
        and skein-edge-reaction. A moderator's removal of a reaction for all users
        also has skein-edge-moderator.
      properties:
        kind:
          type: string
          enum:
          - edit
          - append
          - delete
          - react
          - unreact
          - read
          - room
          description: edit, append, delete, react, unreact, read or room.
        target:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the original message.
        reaction:
          type: string
          description: 'With REACT and UNREACT: any text of 1 to 64 bytes, such as
            an emoji.'
        expected_version:
          type: integer
          format: int64
          minimum: 0
          description: 'With EDIT, APPEND and DELETE: refuse with VERSION_CONFLICT
            unless the message has this version. 0: any.'
        moderator:
          type: boolean
          description: 'With EDIT, APPEND and DELETE: the message may be another author''s.
            With UNREACT: remove the reaction for all users. Needs the permission
            `delete`.'
        epoch:
          type: string
          description: 'The epoch in which the target was seen, since a restore or
            a forced recovery may reuse serials. 0: any.'
        room:
          $ref: '#/components/schemas/ApiRoomChange'
          description: With the kind `room`, which has no target.
      required:
      - kind
    ApiRoomChange:
      type: object
      description: Needs a namespace with `rooms.participants`. If it would change
        nothing, it is not stored, and its receipt is a duplicate with the room's
        last serial. A subscriber gets it as the data of a publication with skein-edge-change
        `room`.
      properties:
        action:
          type: string
          enum:
          - create
          - open_direct
          - update
          - add
          - join
          - leave
          - remove
          - set_role
          - mute
          - ban
          - unban
          - mark_unread
          - forget
          - delete
          - hand_over
          - prefer
          - pin
          - unpin
          description: create, open_direct, update, delete, add, join, leave, remove,
            set_role, hand_over, mute, ban, unban, pin, unpin, mark_unread, prefer
            or forget.
        user:
          type: string
          description: Whom it concerns, 1 to 256 bytes. Not with an action on the
            room itself, or one that concerns its author.
        role:
          type: string
          enum:
          - member
          - moderator
          - owner
          description: member, moderator or owner.
        mute_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'With MUTE: for how many milliseconds, at most a year. 0 ends
            a mute.'
        open:
          type: boolean
          description: 'With CREATE and UPDATE: any user may join. A new room is private
            unless this is set.'
        hide_history:
          type: boolean
          description: 'With CREATE and UPDATE: users who join from now on see only
            what follows.'
        description:
          description: Any JSON value; {} for one without content.
        slow_mode_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'With CREATE and UPDATE: the least time between two messages
            of a member, at most 6 hours. 0: none.'
        moderators_only:
          type: boolean
          description: 'With CREATE and UPDATE: members may read and react, but send
            no text.'
        expected_version:
          type: integer
          format: int64
          minimum: 0
          description: 'With UPDATE: refuse with VERSION_CONFLICT unless the room
            has this version. 0: any.'
        message:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the message to pin or unpin.
        stay_out:
          type: boolean
          description: 'With LEAVE: no other user may add the author again. They can
            still join, and a service can add them.'
        favorite:
          type: boolean
          description: 'With PREFER: the room comes before the others in the author''s
            list.'
        silenced:
          type: boolean
          description: 'With PREFER: the room''s unread messages do not count towards
            the author''s totals. Its mentions do.'
      required:
      - action
    ApiPublishResult:
      type: object
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
          description: 0 when nothing is kept.
        epoch:
          type: string
    Error:
      type: object
      description: Why something was refused.
      properties:
        code:
          type: integer
          format: int64
          minimum: 0
        message:
          type: string
        temporary:
          type: boolean
          description: It may be tried again.
        retry_after_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'Skein''s addition, for a rate limit or slow mode: the milliseconds
            after which a retry can succeed.'
    ApiBroadcastRequest:
      type: object
      description: Publishes the same to several channels.
      properties:
        channels:
          type: array
          items:
            type: string
        data:
          description: Any JSON value.
        b64data:
          type: string
        skip_history:
          type: boolean
        tags:
          type: object
          additionalProperties:
            type: string
        idempotency_key:
          type: string
        delta:
          type: boolean
        version:
          type: integer
          format: int64
          minimum: 0
        version_epoch:
          type: string
        key:
          type: string
        ttl_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'How long the message may be read, in milliseconds; 0: as long
            as retention keeps it.'
        change:
          $ref: '#/components/schemas/ApiChange'
          description: Refused, because a target belongs to one channel.
        user:
          type: string
          description: The author, in a namespace with `changes`.
      required:
      - channels
    ApiBroadcastResult:
      type: object
      properties:
        responses:
          type: array
          items:
            $ref: '#/components/schemas/ApiPublishResponse'
          description: In the order of the channels.
    ApiPublishResponse:
      type: object
      description: One of both.
      properties:
        error:
          $ref: '#/components/schemas/Error'
        result:
          $ref: '#/components/schemas/ApiPublishResult'
    HistoryRequest:
      type: object
      description: Asks for a channel's past.
      properties:
        channel:
          type: string
        limit:
          type: integer
          format: int32
          description: '0: the position only; negative: as many as one answer may
            hold.'
        since:
          $ref: '#/components/schemas/StreamPosition'
        reverse:
          type: boolean
      required:
      - channel
    StreamPosition:
      type: object
      description: A place in a channel's history.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
    ApiHistoryResult:
      type: object
      properties:
        publications:
          type: array
          items:
            $ref: '#/components/schemas/ApiPublication'
        epoch:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
    ApiPublication:
      type: object
      properties:
        data:
          description: Any JSON value.
        b64data:
          type: string
        info:
          $ref: '#/components/schemas/ClientInfo'
        offset:
          type: integer
          format: int64
          minimum: 0
        tags:
          type: object
          additionalProperties:
            type: string
        time:
          type: integer
          format: int64
          description: Log time, or an imported message's own, in milliseconds since
            1970.
        key:
          type: string
          description: 'The message''s key; empty: none.'
        version:
          type: integer
          format: int64
          minimum: 0
          description: The rest is set only in folded history.
        edited:
          type: integer
          format: int64
          minimum: 0
          description: When it was last edited, in milliseconds since 1970.
        appends:
          type: array
          items:
            $ref: '#/components/schemas/ApiAppend'
        reactions:
          type: array
          items:
            $ref: '#/components/schemas/ApiReaction'
        editor:
          type: string
          description: Who edited it last; empty for a service that named no user.
        kept_tags:
          type: object
          additionalProperties:
            type: string
          description: 'After an edit or append: the tags that the next edit keeps.'
        expires_in_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'Milliseconds until it expires; 0: never.'
        edit_offset:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the last edit; 0 if there is none.
        replies:
          type: integer
          format: int64
          minimum: 0
          description: How many replies it has.
        last_reply:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the last of them.
        last_reply_time:
          type: integer
          format: int64
          minimum: 0
          description: The time of that reply, in milliseconds since 1970.
    ClientInfo:
      type: object
      description: Who published, or is there.
      properties:
        user:
          type: string
        client:
          type: string
        conn_info:
          description: Any JSON value.
        chan_info:
          description: Any JSON value.
    ApiAppend:
      type: object
      description: A payload that was appended.
      properties:
        data:
          description: Any JSON value.
        b64data:
          type: string
    ApiReaction:
      type: object
      description: The users who have added one reaction to a message.
      properties:
        reaction:
          type: string
          description: See Change.reaction.
        count:
          type: integer
          format: int64
          minimum: 0
          description: How many they are, at least 1.
        own:
          type: boolean
          description: Whether the request's user is one of them.
    ApiFoldedHistoryRequest:
      type: object
      description: Which page to read. It names at most one of `before`, `after`,
        `around`, `at_ms` and `first_unread`.
      properties:
        channel:
          type: string
          description: '`namespace:name`, or a name in the namespace `default`.'
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 50.
        before:
          type: integer
          format: int64
          minimum: 0
          description: 'Only messages with a lower serial; 0: the newest.'
        local:
          type: boolean
          description: Read the nearest replica without asking the leader. The page
            may lack the latest messages, changes and deletions.
        includes:
          type: integer
          format: int64
          minimum: 0
          description: 'With `local`: the leader is asked after all if the replica
            lacks this serial, such as the caller''s last receipt.'
        user:
          type: string
          description: Only in the server API.
        outline:
          type: boolean
          description: Return `outlines` in place of `publications`.
        after:
          type: integer
          format: int64
          minimum: 0
          description: The oldest messages with a higher offset.
        around:
          type: integer
          format: int64
          minimum: 0
          description: The page around this offset.
        at:
          type: integer
          format: int64
          minimum: 0
          description: The page around this time, in milliseconds since 1970.
        first_unread:
          type: boolean
          description: The page around the user's first unread message.
        thread:
          type: integer
          format: int64
          minimum: 0
          description: The replies to the message with this offset.
        pinned:
          type: boolean
          description: Only the room's pinned messages.
      required:
      - channel
    ApiFoldedHistoryResult:
      type: object
      description: A page of folded history.
      properties:
        publications:
          type: array
          items:
            $ref: '#/components/schemas/ApiPublication'
          description: Oldest first.
        offset:
          type: integer
          format: int64
          minimum: 0
          description: Subscribe from here.
        epoch:
          type: string
        before:
          type: integer
          format: int64
          minimum: 0
          description: The `before` of the next older page; 0 if there is none.
        read:
          type: integer
          format: int64
          minimum: 0
          description: 'The user''s read marker; 0: none.'
        outlines:
          type: array
          items:
            $ref: '#/components/schemas/MessageOutline'
          description: Oldest first.
        after:
          type: integer
          format: int64
          minimum: 0
          description: The `after` of the next newer page, if there is one.
        anchor:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the message that `around`, `at` or `first_unread`
            has found.
    MessageOutline:
      type: object
      description: A folded message without what its author wrote.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        version:
          type: integer
          format: int64
          minimum: 0
          description: Of the last edit or append; 0 if there is none.
        appends:
          type: integer
          format: int64
          minimum: 0
          description: How many follow the last edit.
        reactions:
          type: object
          additionalProperties:
            type: integer
            format: int64
            minimum: 0
          description: Users by reaction.
        own:
          type: array
          items:
            type: string
          description: The reactions of the reading user.
        expires_in_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'Milliseconds until it expires; 0: never.'
        edit_offset:
          type: integer
          format: int64
          minimum: 0
          description: Of the last edit; 0 if there is none.
        replies:
          type: integer
          format: int64
          minimum: 0
          description: See ApiPublication.
        last_reply:
          type: integer
          format: int64
          minimum: 0
        last_reply_time:
          type: integer
          format: int64
          minimum: 0
    ApiUnreadRequest:
      type: object
      description: Whose unread messages to count.
      properties:
        channels:
          type: array
          items:
            type: string
          description: 1 to 1,000, of any namespaces.
        local:
          type: boolean
          description: Read the nearest replicas without asking the leaders.
        user:
          type: string
          description: Only in the server API.
      required:
      - channels
      - user
    ApiUnreadResult:
      type: object
      description: The counts, in the order of the request.
      properties:
        counts:
          type: array
          items:
            $ref: '#/components/schemas/ApiUnread'
    ApiUnread:
      type: object
      description: What a user has not read in one channel.
      properties:
        channel:
          type: string
          description: As the request wrote it.
        read:
          type: integer
          format: int64
          minimum: 0
          description: 'The read marker; 0: none.'
        unread:
          type: integer
          format: int64
          minimum: 0
          description: Readable messages after the marker. Changes, replies, imports
            and the user's own messages do not count.
        more:
          type: boolean
          description: 'Counting stopped early: at 1,000, or at 100 in a request with
            more than 100 channels.'
        offset:
          type: integer
          format: int64
          minimum: 0
          description: The end of the channel when it was counted.
        epoch:
          type: string
        error:
          $ref: '#/components/schemas/Error'
          description: Why this channel was not counted. If none can be, the call
            fails instead.
    ApiReactionsRequest:
      type: object
      description: Whose reactions to list.
      properties:
        channel:
          type: string
          description: '`namespace:name`.'
        target:
          type: integer
          format: int64
          minimum: 0
          description: The serial of the message.
        reaction:
          type: string
          description: See Change.reaction.
        after:
          type: integer
          format: int64
          minimum: 0
          description: 'The `next` of the previous page; 0: the first page.'
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 100.
        user:
          type: string
          description: 'Only in the server API: read with this user''s rights in the
            room.'
      required:
      - channel
      - target
      - reaction
    ApiReactionsResult:
      type: object
      description: A page of users, confirmed with the leader.
      properties:
        users:
          type: array
          items:
            type: string
          description: A page may be empty and still have `next`.
        next:
          type: integer
          format: int64
          minimum: 0
          description: 0 on the last page.
    ApiRoomRequest:
      type: object
      description: Names `channel`, or else `namespace` and `direct_with`.
      properties:
        channel:
          type: string
        namespace:
          type: string
        direct_with:
          type: string
        user:
          type: string
      required:
      - channel
    ApiRoomResult:
      type: object
      description: A room, confirmed with its leader.
      properties:
        room:
          $ref: '#/components/schemas/ApiRoom'
          description: It has only the channel for a direct conversation that the
            user is not in, and for a room that is closed to the user whom a service
            has named.
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
    ApiRoom:
      type: object
      description: A room as one user sees it.
      properties:
        channel:
          type: string
          description: Full name.
        open:
          type: boolean
          description: Any user may join.
        hide_history:
          type: boolean
          description: Users who join see only what follows.
        direct:
          type: boolean
          description: A conversation of two users.
        description:
          description: 'JSON; empty: none.'
        participants:
          type: integer
          format: int64
          minimum: 0
          description: How many there are.
        own:
          $ref: '#/components/schemas/ApiParticipant'
          description: The request's user; unset if they are no participant.
        direct_with:
          type: string
          description: 'In a direct conversation: the other user, unless they were
            erased.'
        slow_mode_ms:
          type: integer
          format: int64
          minimum: 0
          description: See RoomChange.
        moderators_only:
          type: boolean
          description: See RoomChange.
        version:
          type: integer
          format: int64
          minimum: 0
          description: Changes whenever a setting or the description does.
        pins:
          type: array
          items:
            type: integer
            format: int64
            minimum: 0
          description: The serials of the pinned messages that the user may read,
            ascending. Only DescribeRoom sets it.
        blocked:
          type: boolean
          description: 'In a direct conversation: the other user has blocked this
            one.'
        blocking:
          type: boolean
          description: 'In a direct conversation: this user has blocked the other.'
        direct_users:
          type: array
          items:
            type: string
          description: 'For a service that names no user: both users of a direct conversation,
            even if they have left. None once one is erased.'
    ApiParticipant:
      type: object
      description: A user in a room.
      properties:
        user:
          type: string
          description: The name.
        role:
          type: string
          enum:
          - member
          - moderator
          - owner
          description: member, moderator or owner; empty for a banned user.
        joined_offset:
          type: integer
          format: int64
          minimum: 0
        muted_until:
          type: integer
          format: int64
          minimum: 0
        read:
          type: integer
          format: int64
          minimum: 0
          description: 'Their read marker; 0: none.'
        first_offset:
          type: integer
          format: int64
          minimum: 0
          description: 'The first offset that they may read: 1, unless the room hid
            its history when they joined.'
    ApiParticipantsRequest:
      type: object
      description: Which participants to list.
      properties:
        channel:
          type: string
          description: '`namespace:name`.'
        after:
          type: string
          description: 'The `next` of the previous page; empty: the first page.'
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 100.
        seen:
          type: integer
          format: int64
          minimum: 0
          description: Only those who may read this serial, and whose read marker
            has reached it.
        banned:
          type: boolean
          description: List the banned users instead. Only for moderators and services.
        user:
          type: string
          description: 'Only in the server API: read with this user''s rights in the
            room.'
      required:
      - channel
    ApiParticipantsResult:
      type: object
      description: A page of participants, confirmed with the leader.
      properties:
        participants:
          type: array
          items:
            $ref: '#/components/schemas/ApiParticipant'
          description: In the order of their names' bytes. With `seen` or `banned`,
            a page may be empty and still have `next`.
        next:
          type: string
          description: Empty on the last page.
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
    ApiRoomsRequest:
      type: object
      description: Whose rooms to list.
      properties:
        namespace:
          type: string
          description: A namespace with `rooms.participants`.
        user:
          type: string
          description: 'Empty: the caller, which must be a user. Only a service may
            name another.'
        after:
          type: string
          description: 'The `next` of the previous page; empty: the first page.'
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 100; 0 means 30.
        consistent:
          type: boolean
          description: Ask each shard's leader. Otherwise the nearest replicas respond,
            and may lack the latest changes.
      required:
      - user
    ApiRoomsResult:
      type: object
      description: A page of a user's rooms.
      properties:
        rooms:
          type: array
          items:
            $ref: '#/components/schemas/ApiListedRoom'
          description: Favorites first, then by falling `activity_ms`, and then by
            channel.
        next:
          type: string
          description: Empty on the last page.
        partial:
          type: boolean
          description: A shard was unavailable, so rooms may be missing.
    ApiListedRoom:
      type: object
      description: A room in a user's list. If the caller may not read the room's
        history, it has only channel, role and activity.
      properties:
        room:
          $ref: '#/components/schemas/ApiRoom'
          description: With the user as `own`.
        activity:
          type: integer
          format: int64
          minimum: 0
        last_message:
          $ref: '#/components/schemas/ApiPublication'
          description: The newest message that the user may read and that is no reply,
            without reactions; unset if there is none.
        last_message_omitted:
          type: boolean
          description: That message has more than 4 KiB, 64 appends, or 32 KiB of
            changes, so its content is left out.
        unread:
          type: integer
          format: int64
          minimum: 0
          description: Other users' messages after the user's read marker, and after
            they joined. Replies and imports do not count.
        more_unread:
          type: boolean
          description: 'Counting stopped early: at 100, or after 500 messages including
            the user''s own.'
        marked_unread:
          type: boolean
          description: See ROOM_ACTION_MARK_UNREAD.
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
        mentions:
          type: integer
          format: int64
          minimum: 0
          description: Other users' messages and replies after the marker that mention
            the user or everybody. It is exact up to 1,000.
        first_mention:
          type: integer
          format: int64
          minimum: 0
          description: 'The serial of the oldest of them; 0: none.'
        first_mention_thread:
          type: integer
          format: int64
          minimum: 0
          description: 'The thread in which that one is a reply; 0: none.'
        favorite:
          type: boolean
          description: See RoomChange.
        silenced:
          type: boolean
          description: See RoomChange.
    ApiDirectoryRequest:
      type: object
      description: Which rooms of a namespace to list.
      properties:
        namespace:
          type: string
          description: A namespace with `rooms.participants`.
        prefix:
          type: string
          description: Only rooms whose name, without the namespace, begins with this.
        after:
          type: string
          description: 'The `next` of the previous page; empty: the first page.'
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 100; 0 means 30.
        all:
          type: boolean
          description: Also private rooms and direct conversations. Only for a service
            that names no user.
        user:
          type: string
          description: 'Whose `own` to report. Empty: the caller''s, if it is a user.
            Only a service may name another.'
    ApiDirectoryResult:
      type: object
      description: A page of a directory, confirmed with the leaders.
      properties:
        rooms:
          type: array
          items:
            $ref: '#/components/schemas/ApiRoom'
          description: In the order of their names' bytes.
        next:
          type: string
          description: Empty on the last page.
    ApiTotalsRequest:
      type: object
      description: Whose rooms to count or to mark.
      properties:
        namespace:
          type: string
          description: A namespace with `rooms.participants`.
        user:
          type: string
          description: 'Empty: the caller, which must be a user. Only a service may
            name another.'
      required:
      - user
    ApiTotalsResult:
      type: object
      description: The sums of a user's list, confirmed with the leaders.
      properties:
        unread:
          type: integer
          format: int64
          minimum: 0
          description: Unread messages in the rooms that are not silenced.
        mentions:
          type: integer
          format: int64
          minimum: 0
          description: Unread mentions in all rooms.
        rooms:
          type: integer
          format: int64
          minimum: 0
          description: Rooms that add to either, or are marked as unread.
        more_unread:
          type: boolean
          description: A room has more unread messages than a list counts.
        partial:
          type: boolean
          description: A shard was unavailable, so rooms may be missing.
    ApiMarkAllReadResult:
      type: object
      description: What one call has marked.
      properties:
        rooms:
          type: integer
          format: int64
          minimum: 0
          description: How many rooms.
        more:
          type: boolean
          description: Rooms are left, because a call marks at most 1,000. Call again.
    PresenceRequest:
      type: object
      description: Asks who is there.
      properties:
        channel:
          type: string
    PresenceResult:
      type: object
      description: By the session's id.
      properties:
        presence:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/ClientInfo'
    PresenceStatsRequest:
      type: object
      description: Asks how many are there.
      properties:
        channel:
          type: string
    PresenceStatsResult:
      type: object
      properties:
        num_clients:
          type: integer
          format: int64
          minimum: 0
        num_users:
          type: integer
          format: int64
          minimum: 0
    ApiSubscribeRequest:
      type: object
      description: Makes a user's sessions follow a channel.
      properties:
        user:
          type: string
        channel:
          type: string
        info:
          description: Any JSON value.
        b64info:
          type: string
        data:
          description: Any JSON value.
        b64data:
          type: string
        client:
          type: string
          description: Only the session of this id.
        session:
          type: string
          description: Only the session of this secret.
        expire_at:
          type: integer
          format: int64
          description: 'Seconds since 1970; 0: as long as the session.'
        recover_since:
          $ref: '#/components/schemas/StreamPosition'
          description: 'What comes after it is delivered first; unset: what is published
            from now on. Refused where the user may not recover.'
        override:
          $ref: '#/components/schemas/ApiOverride'
        namespace:
          type: string
          description: 'Only sessions whose capabilities name this namespace. Default
            for a tenant''s key: its own.'
      required:
      - channel
    ApiOverride:
      type: object
      description: What differs from what channels are like.
      properties:
        force_recovery:
          $ref: '#/components/schemas/ApiFlag'
        force_positioning:
          $ref: '#/components/schemas/ApiFlag'
        presence:
          $ref: '#/components/schemas/ApiFlag'
          description: Whether the sessions are among the channel's members.
        force_push_join_leave:
          $ref: '#/components/schemas/ApiFlag'
          description: Whether they are told who comes and goes.
    ApiFlag:
      type: object
      properties:
        value:
          type: boolean
    ApiSteerResult:
      type: object
      description: What was asked has been done.
      properties:
        unreached:
          type: array
          items:
            type: string
          description: Nodes that didn't answer, and whose sessions may not have heard
            of it.
    ApiUnsubscribeRequest:
      type: object
      description: Makes a user's sessions follow a channel no longer.
      properties:
        user:
          type: string
        channel:
          type: string
        client:
          type: string
        session:
          type: string
        namespace:
          type: string
          description: 'Only sessions whose capabilities name this namespace. Default
            for a tenant''s key: its own.'
      required:
      - channel
    ApiRefreshRequest:
      type: object
      description: Changes when a user's sessions end, or what others are told of
        them.
      properties:
        user:
          type: string
        client:
          type: string
        session:
          type: string
        expired:
          type: boolean
          description: They end now.
        expire_at:
          type: integer
          format: int64
          description: 'Seconds since 1970; 0: they don''t.'
        info:
          description: Any JSON value.
    ApiDisconnectRequest:
      type: object
      description: Ends a user's sessions.
      properties:
        user:
          type: string
        client:
          type: string
        session:
          type: string
        whitelist:
          type: array
          items:
            type: string
          description: Ids of sessions that go on.
        disconnect:
          $ref: '#/components/schemas/Disconnect'
          description: 'Unset: 3503.'
        namespace:
          type: string
          description: 'Only sessions whose capabilities name this namespace. Default
            for a tenant''s key: its own.'
    Disconnect:
      type: object
      description: The session ends; where the transport can't say so itself.
      properties:
        code:
          type: integer
          format: int64
          minimum: 0
        reason:
          type: string
    ApiChannelsRequest:
      type: object
      description: Channels that clients of the edge follow now.
      properties:
        pattern:
          type: string
          description: 'With * for any characters and ? for one; empty: all.'
    ApiChannelsResult:
      type: object
      properties:
        channels:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/ApiChannel'
        unreached:
          type: array
          items:
            type: string
    ApiChannel:
      type: object
      properties:
        num_clients:
          type: integer
          format: int64
          minimum: 0
    ApiInfoRequest:
      type: object
      properties: {}
    ApiInfoResult:
      type: object
      properties:
        nodes:
          type: array
          items:
            $ref: '#/components/schemas/ApiNode'
        unreached:
          type: array
          items:
            type: string
    ApiNode:
      type: object
      properties:
        uid:
          type: string
        name:
          type: string
        version:
          type: string
        num_clients:
          type: integer
          format: int64
          minimum: 0
        num_users:
          type: integer
          format: int64
          minimum: 0
        num_subs:
          type: integer
          format: int64
          minimum: 0
        num_channels:
          type: integer
          format: int64
          minimum: 0
        uptime:
          type: integer
          format: int64
          minimum: 0
          description: Seconds.
    ApiDeleteRequest:
      type: object
      description: Deletes one message.
      properties:
        channel:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
          description: The message's serial.
        epoch:
          type: string
          description: 'Refuse unless the channel has this epoch; empty: any.'
        notice:
          description: 'A payload that is published in the same step, so that subscribers
            can remove the message; empty: none.'
        idempotency_key:
          type: string
          description: At most 64 bytes. A retry with the same key publishes no second
            notice. It is refused with another offset.
      required:
      - channel
      - offset
    ApiDeleteResult:
      type: object
      properties:
        deleted:
          type: boolean
          description: False if the message was gone already.
        notice_offset:
          type: integer
          format: int64
          minimum: 0
          description: 0 without a notice.
    ApiHistoryRemoveRequest:
      type: object
      description: Removes all messages of a channel. The next offset continues.
      properties:
        channel:
          type: string
      required:
      - channel
    ApiHistoryRemoveResult:
      type: object
      properties: {}
    ApiRevokeTokensRequest:
      type: object
      description: Revokes one token, or all that a user has so far.
      properties:
        id:
          type: string
          description: The token's `jti`.
        expire_at:
          type: integer
          format: int64
          description: 'With `id`: the token''s `exp`, after which the revocation
            is forgotten.'
        user:
          type: string
          description: Instead of `id`.
        namespace:
          type: string
          description: 'Only tokens whose capabilities name this namespace. Default
            for a tenant''s key: its own.'
    EraseUserRequest:
      type: object
      description: Whom to erase.
      properties:
        user:
          type: string
          description: The subject of their tokens, and the author of their messages.
        cursor:
          type: string
          description: 'From the last response; empty: begin.'
        namespace:
          type: string
          description: 'Only in this namespace. Empty: in all.'
      required:
      - user
    EraseUserResponse:
      type: object
      description: How far the erasure of a user is.
      properties:
        cursor:
          type: string
          description: 'For the next request; empty: the erasure is complete.'
        wait_ms:
          type: integer
          format: int64
          minimum: 0
          description: Wait this long before the next request, in milliseconds.
        deleted:
          type: integer
          format: int64
          minimum: 0
          description: Messages deleted so far. The changes that went with them are
            not counted.
        scanned:
          type: integer
          format: int64
          minimum: 0
          description: Messages read so far.
        shards_done:
          type: integer
          format: int64
          minimum: 0
          description: Shards that have been searched.
        shards:
          type: integer
          format: int64
          minimum: 0
          description: All shards.
        pending:
          type: array
          items:
            $ref: '#/components/schemas/PendingErasure'
          description: 'After the search: the nodes that may still have the bytes.'
        not_reached:
          type: array
          items:
            type: string
          description: 'When it is complete: where the user''s data may remain, for
            people.'
    PendingErasure:
      type: object
      description: A node that may still have the bytes.
      properties:
        node:
          type: string
          description: The node's name.
        shard:
          type: string
          description: 'The replica, as `namespace/number`. Empty: the node as a whole.'
        reason:
          type: string
          description: Why, for people.
    RPCRequest:
      type: object
      properties:
        data:
          description: Any JSON value.
        method:
          type: string
    ApiBatchRequest:
      type: object
      description: 'Several requests in one, over HTTP only: over gRPC they needn''t
        wait for each other anyway.'
      properties:
        commands:
          type: array
          items:
            $ref: '#/components/schemas/ApiCommand'
          description: At most 100.
        parallel:
          type: boolean
          description: All at once; else each when the one before it is answered.
    Command:
      type: object
      description: 'One thing that a client wants. Without any field: the answer to
        a ping.'
      properties:
        id:
          type: integer
          format: int64
          minimum: 0
          description: Chosen by the client, from 1; 0 where no answer is wanted.
        connect:
          $ref: '#/components/schemas/ConnectRequest'
        subscribe:
          $ref: '#/components/schemas/SubscribeRequest'
        unsubscribe:
          $ref: '#/components/schemas/UnsubscribeRequest'
        publish:
          $ref: '#/components/schemas/PublishRequest'
        presence:
          $ref: '#/components/schemas/PresenceRequest'
        presence_stats:
          $ref: '#/components/schemas/PresenceStatsRequest'
        history:
          $ref: '#/components/schemas/HistoryRequest'
        ping:
          $ref: '#/components/schemas/PingRequest'
        send:
          $ref: '#/components/schemas/SendRequest'
        rpc:
          $ref: '#/components/schemas/RPCRequest'
        refresh:
          $ref: '#/components/schemas/RefreshRequest'
        sub_refresh:
          $ref: '#/components/schemas/SubRefreshRequest'
    ConnectRequest:
      type: object
      description: First command of a session.
      properties:
        token:
          type: string
        data:
          description: Any JSON value.
        subs:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/SubscribeRequest'
        name:
          type: string
        version:
          type: string
        headers:
          type: object
          additionalProperties:
            type: string
        flag:
          type: integer
          format: int64
    SubscribeRequest:
      type: object
      description: Starts a subscription.
      properties:
        channel:
          type: string
        token:
          type: string
        recover:
          type: boolean
        epoch:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
        data:
          description: Any JSON value.
        positioned:
          type: boolean
        recoverable:
          type: boolean
        join_leave:
          type: boolean
        delta:
          type: string
        tf:
          $ref: '#/components/schemas/FilterNode'
        flag:
          type: integer
          format: int64
        type:
          type: integer
          format: int32
        skein_summaries:
          $ref: '#/components/schemas/SummaryRequest'
          description: Asks for publications with `skein_summary`. Ignored in a namespace
            without `changes`.
    FilterNode:
      type: object
      description: A filter of tags, which is not offered.
      properties:
        op:
          type: string
    SummaryRequest:
      type: object
      description: How a subscription is summarised.
      properties:
        every_change:
          type: boolean
          description: Deliver every reaction, read marker and ephemeral message too.
            Summaries then have no totals and no own changes.
        behind_max:
          type: integer
          format: int64
          minimum: 0
          description: A subscription that is further behind is not recovered.
        count_viewers:
          type: boolean
          description: Count this subscription as a viewer. With the permission `presence`,
            it also gets `Summary.viewers`.
    UnsubscribeRequest:
      type: object
      description: Ends a subscription.
      properties:
        channel:
          type: string
    PublishRequest:
      type: object
      description: Publishes a message.
      properties:
        channel:
          type: string
        data:
          description: Any JSON value.
        type:
          type: integer
          format: int32
    PingRequest:
      type: object
      properties: {}
    SendRequest:
      type: object
      properties:
        data:
          description: Any JSON value.
    RefreshRequest:
      type: object
      description: A new token for the session.
      properties:
        token:
          type: string
    SubRefreshRequest:
      type: object
      description: A new token for a subscription.
      properties:
        channel:
          type: string
        token:
          type: string
        type:
          type: integer
          format: int32
    Reply:
      type: object
      description: 'An answer, with its command''s id, or a push. Without any field:
        a ping.'
      properties:
        id:
          type: integer
          format: int64
          minimum: 0
        error:
          $ref: '#/components/schemas/Error'
        push:
          $ref: '#/components/schemas/Push'
        connect:
          $ref: '#/components/schemas/ConnectResult'
        subscribe:
          $ref: '#/components/schemas/SubscribeResult'
        unsubscribe:
          $ref: '#/components/schemas/UnsubscribeResult'
        publish:
          $ref: '#/components/schemas/PublishResult'
        presence:
          $ref: '#/components/schemas/PresenceResult'
        presence_stats:
          $ref: '#/components/schemas/PresenceStatsResult'
        history:
          $ref: '#/components/schemas/HistoryResult'
        ping:
          $ref: '#/components/schemas/PingResult'
        rpc:
          $ref: '#/components/schemas/RPCResult'
        refresh:
          $ref: '#/components/schemas/RefreshResult'
        sub_refresh:
          $ref: '#/components/schemas/SubRefreshResult'
    Push:
      type: object
      description: What the server says by itself.
      properties:
        id:
          type: integer
          format: int64
        channel:
          type: string
        pub:
          $ref: '#/components/schemas/Publication'
        join:
          $ref: '#/components/schemas/Join'
        leave:
          $ref: '#/components/schemas/Leave'
        unsubscribe:
          $ref: '#/components/schemas/Unsubscribe'
        message:
          $ref: '#/components/schemas/Message'
        subscribe:
          $ref: '#/components/schemas/Subscribe'
        connect:
          $ref: '#/components/schemas/ConnectResult'
        disconnect:
          $ref: '#/components/schemas/Disconnect'
        refresh:
          $ref: '#/components/schemas/Refresh'
    Publication:
      type: object
      description: A message of a channel.
      properties:
        data:
          description: Any JSON value.
        info:
          $ref: '#/components/schemas/ClientInfo'
        offset:
          type: integer
          format: int64
          minimum: 0
          description: Its serial; 0 for an ephemeral message.
        tags:
          type: object
          additionalProperties:
            type: string
        delta:
          type: boolean
          description: Whether the data is a difference.
        time:
          type: integer
          format: int64
          description: Log time, milliseconds since 1970.
        channel:
          type: string
        epoch:
          type: string
          description: Of the channel's history; with the first publication only.
        key:
          type: string
          description: 'The message''s key; empty: none.'
        skein_summary:
          $ref: '#/components/schemas/ChannelSummary'
          description: In place of everything else, after `SubscribeRequest.skein_summaries`.
    ChannelSummary:
      type: object
      description: What has happened in a channel besides its messages, edits, appends
        and deletions. Once the subscription has caught up, at most four come per
        second, and one with `viewers` every two seconds.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        outdated:
          type: boolean
          description: Totals, own changes or removals may have been missed. Read
            the messages that you hold again, from the leader; `FoldedHistoryRequest.outline`
            does that cheaply. Every subscription gets this once it has caught up.
        removed:
          type: array
          items:
            $ref: '#/components/schemas/OffsetRange'
          description: Messages that are gone without a DELETE change.
        totals:
          type: array
          items:
            $ref: '#/components/schemas/MessageOutline'
          description: Each has only the reactions that have changed.
        own:
          type: array
          items:
            $ref: '#/components/schemas/UserChange'
          description: The user's reactions and last read marker, from any device,
            in order.
        totals_offset:
          type: integer
          format: int64
          minimum: 0
        viewers:
          type: integer
          format: int64
          minimum: 0
          description: The channel's subscriptions with `count_viewers`, on all nodes,
            a few seconds ago. Such a summary has nothing else.
        expiries:
          type: array
          items:
            $ref: '#/components/schemas/MessageOutline'
          description: Each has only the expiry.
        room_events:
          type: array
          items:
            $ref: '#/components/schemas/ApiRoomEvent'
          description: The first 16 changes of participants since the last summary.
            Those that concern the user are also in `own`.
        more_room_events:
          type: boolean
          description: There were more of them.
    OffsetRange:
      type: object
      description: Inclusive.
      properties:
        first:
          type: integer
          format: int64
          minimum: 0
        last:
          type: integer
          format: int64
          minimum: 0
    UserChange:
      type: object
      description: A reaction or read marker of the connection's user.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        kind:
          type: string
          enum:
          - edit
          - append
          - delete
          - react
          - unreact
          - read
          - room
          description: react, unreact or read.
        target:
          type: integer
          format: int64
          minimum: 0
        reaction:
          type: string
        room:
          $ref: '#/components/schemas/ApiRoomChange'
          description: With the kind `room`.
    ApiRoomEvent:
      type: object
      description: A room change that a summary stands in for.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        author:
          type: string
          description: Who sent it; empty for a service that named no user.
        room:
          $ref: '#/components/schemas/ApiRoomChange'
    Join:
      type: object
      properties:
        info:
          $ref: '#/components/schemas/ClientInfo'
    Leave:
      type: object
      properties:
        info:
          $ref: '#/components/schemas/ClientInfo'
    Unsubscribe:
      type: object
      description: A subscription was ended by the server.
      properties:
        code:
          type: integer
          format: int64
          minimum: 0
        reason:
          type: string
    Message:
      type: object
      properties:
        data:
          description: Any JSON value.
    Subscribe:
      type: object
      description: A subscription was made by the server.
      properties:
        recoverable:
          type: boolean
        epoch:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
        positioned:
          type: boolean
        data:
          description: Any JSON value.
    ConnectResult:
      type: object
      description: The session is open.
      properties:
        client:
          type: string
        version:
          type: string
        expires:
          type: boolean
        ttl:
          type: integer
          format: int64
          minimum: 0
          description: Seconds until the credential expires.
        data:
          description: Any JSON value.
        subs:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/SubscribeResult'
        ping:
          type: integer
          format: int64
          minimum: 0
          description: Seconds between pings.
        pong:
          type: boolean
          description: Whether pings are to be answered.
        session:
          type: string
        node:
          type: string
        time:
          type: integer
          format: int64
        skein:
          $ref: '#/components/schemas/ConnectIdentity'
          description: Skein's addition. Only a client with the name skein-js gets
            it, from a node with access control.
    SubscribeResult:
      type: object
      description: A subscription has started.
      properties:
        expires:
          type: boolean
        ttl:
          type: integer
          format: int64
          minimum: 0
        recoverable:
          type: boolean
        epoch:
          type: string
        publications:
          type: array
          items:
            $ref: '#/components/schemas/Publication'
        recovered:
          type: boolean
        offset:
          type: integer
          format: int64
          minimum: 0
        positioned:
          type: boolean
        data:
          description: Any JSON value.
        was_recovering:
          type: boolean
        delta:
          type: boolean
        skein_last_offset:
          type: integer
          format: int64
          minimum: 0
          description: The channel's last offset when a recovery began. Only a client
            with the name skein-js gets it.
    ConnectIdentity:
      type: object
      description: Who a connection acts as.
      properties:
        user:
          type: string
          description: 'Empty: a guest.'
    Refresh:
      type: object
      properties:
        expires:
          type: boolean
        ttl:
          type: integer
          format: int64
          minimum: 0
    UnsubscribeResult:
      type: object
      properties: {}
    PublishResult:
      type: object
      properties: {}
    HistoryResult:
      type: object
      properties:
        publications:
          type: array
          items:
            $ref: '#/components/schemas/Publication'
        epoch:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
          description: The last publication's.
    PingResult:
      type: object
      properties: {}
    RPCResult:
      type: object
      properties:
        data:
          description: Any JSON value.
    RefreshResult:
      type: object
      properties:
        client:
          type: string
        version:
          type: string
        expires:
          type: boolean
        ttl:
          type: integer
          format: int64
          minimum: 0
    SubRefreshResult:
      type: object
      description: The subscription goes on.
      properties:
        expires:
          type: boolean
        ttl:
          type: integer
          format: int64
          minimum: 0
    AdminCreateNamespaceRequest:
      type: object
      properties:
        spec:
          $ref: '#/components/schemas/AdminNamespaceSpec'
      required:
      - spec
    AdminNamespaceSpec:
      type: object
      description: Policy of a namespace.
      properties:
        name:
          type: string
          description: Lower-case letters, digits, '-' and '_', 1 to 64, starting
            with a letter.
        shards:
          type: integer
          format: int64
          minimum: 0
          description: Fixed at creation, 1 to 1,024; 0 means 24.
        survival_goal:
          $ref: '#/components/schemas/AdminSurvivalGoal'
          description: 'Unset: REGION with three or more regions, else ZONE.'
        home_region:
          type: string
          description: 'Empty: the first region of the configuration.'
        voters:
          type: integer
          format: int64
          minimum: 0
          description: '3 or 5; 0: 5 where the nodes allow it for REGION, else 3.
            ZONE always has 3.'
        fsync:
          $ref: '#/components/schemas/AdminFsyncMode'
          description: Unset means ALWAYS.
        retention:
          $ref: '#/components/schemas/AdminRetention'
        dedup_window_ms:
          $ref: '#/components/schemas/Int64'
          description: How long a message id is remembered, in milliseconds of log
            time; 0 means 600,000.
        message_bytes_max:
          $ref: '#/components/schemas/Int64'
          description: Largest message; 0 means 262,144.
        presence:
          $ref: '#/components/schemas/AdminPresence'
          description: 'Who is in its channels; unset: off.'
        edge:
          $ref: '#/components/schemas/AdminEdgeOptions'
          description: 'What clients of the edge may do in its channels; unset: everything
            that their credentials allow.'
        payload:
          $ref: '#/components/schemas/AdminPayloadFormat'
          description: What every publisher must send; unset means ANY.
        regions:
          type: array
          items:
            type: string
          description: 'Data residency: the only regions that may store the namespace.
            Empty: all.'
        auto_home:
          type: boolean
          description: Each shard's home follows its publishers, starting in home_region.
        changes:
          type: boolean
          description: Messages can be edited, appended to, deleted by their authors,
            reacted to and marked as read. Not with `latest_per_key`.
        rooms:
          $ref: '#/components/schemas/AdminRoomOptions'
          description: Limits for users, and how rooms keep their state.
        quota:
          $ref: '#/components/schemas/AdminNamespaceQuota'
          description: What its clients may use together.
      required:
      - name
    AdminSurvivalGoal:
      type: string
      description: What a namespace's messages must outlive.
      enum:
      - SURVIVAL_GOAL_UNSPECIFIED
      - SURVIVAL_GOAL_ZONE
      - SURVIVAL_GOAL_REGION
    AdminFsyncMode:
      type: string
      description: When an acknowledged message is on disk.
      enum:
      - FSYNC_MODE_UNSPECIFIED
      - FSYNC_MODE_ALWAYS
      - FSYNC_MODE_INTERVAL
    AdminRetention:
      type: object
      description: How long messages are kept. 0 always means unlimited.
      properties:
        age_ms:
          $ref: '#/components/schemas/Int64'
          description: Age in milliseconds of log time.
        bytes_per_channel:
          $ref: '#/components/schemas/Int64'
          description: Bytes of message bodies per channel.
        messages_per_channel:
          $ref: '#/components/schemas/Int64'
          description: Messages per channel.
        forget_channels_after_ms:
          $ref: '#/components/schemas/Int64'
          description: 'A channel that retains no message is forgotten this many milliseconds
            of log time after its last message. Once a shard has forgotten a channel,
            its new and forgotten channels start above every forgotten serial, not
            at 1. 0: never.'
        latest_per_key:
          type: boolean
          description: A message with a key replaces the earlier message with that
            key in its channel.
    AdminPresence:
      type: object
      description: Whether and how channels know who is in them.
      properties:
        enabled:
          type: boolean
        lease_ms:
          $ref: '#/components/schemas/Int64'
          description: How long members stay whose node isn't heard of, in milliseconds;
            0 means 15,000.
        members_max:
          type: integer
          format: int64
          minimum: 0
          description: Members of a channel; 0 means 50,000.
        join_leave:
          type: boolean
          description: Whether subscribers that ask for it are told who comes and
            goes.
        force_join_leave:
          type: boolean
          description: All subscribers that may see presence are told.
    AdminEdgeOptions:
      type: object
      description: What clients of the edge may do and get in a namespace's channels.
        It only narrows what their credentials allow; clients of other protocols and
        applications' servers aren't concerned, unless it says so. What is unset is
        as the first named value.
      properties:
        subscribe:
          $ref: '#/components/schemas/AdminEdgeClients'
          description: 'Who may subscribe by their own wish: ANYONE, USERS or NOBODY.
            A channel''s token, a connection''s token and the server''s word stand
            above it.'
        publish:
          $ref: '#/components/schemas/AdminEdgeClients'
          description: 'Who may publish: ANYONE to NOBODY.'
        presence:
          $ref: '#/components/schemas/AdminEdgeClients'
          description: 'Who may ask for members, and be told who comes and goes, where
            presence is on: ANYONE to NOBODY.'
        history:
          $ref: '#/components/schemas/AdminEdgeClients'
          description: 'Who may read what was published: ANYONE to NOBODY, or OFF.'
        positioning:
          $ref: '#/components/schemas/AdminEdgeGrant'
          description: Whether subscriptions are told where they are. NEVER only when
            nothing recovers.
        recovery:
          $ref: '#/components/schemas/AdminEdgeGrant'
          description: Whether subscriptions may go on where they were. ALWAYS only
            when history isn't OFF.
        differences:
          $ref: '#/components/schemas/AdminEdgeGrant'
          description: 'Whether messages may be sent as differences to the one before:
            ASKED or NEVER.'
        payload:
          $ref: '#/components/schemas/AdminEdgePayload'
          description: What clients may publish.
        user_limited:
          type: boolean
          description: 'Whether a channel name#u1,u2 is for the users u1 and u2 only;
            unset: false.'
    AdminEdgeClients:
      type: string
      description: Some of the edge's clients.
      enum:
      - EDGE_CLIENTS_UNSPECIFIED
      - EDGE_CLIENTS_ANYONE
      - EDGE_CLIENTS_USERS
      - EDGE_CLIENTS_SUBSCRIBERS
      - EDGE_CLIENTS_SUBSCRIBED_USERS
      - EDGE_CLIENTS_NOBODY
      - EDGE_CLIENTS_OFF
    AdminEdgeGrant:
      type: string
      description: When a subscription gets something.
      enum:
      - EDGE_GRANT_UNSPECIFIED
      - EDGE_GRANT_ASKED
      - EDGE_GRANT_ALWAYS
      - EDGE_GRANT_NEVER
    AdminEdgePayload:
      type: string
      description: Payloads.
      enum:
      - EDGE_PAYLOAD_UNSPECIFIED
      - EDGE_PAYLOAD_ANY
      - EDGE_PAYLOAD_JSON
      - EDGE_PAYLOAD_JSON_OBJECT
    AdminPayloadFormat:
      type: string
      description: The payloads that a namespace accepts. Others are refused with
        INVALID_ARGUMENT.
      enum:
      - PAYLOAD_FORMAT_UNSPECIFIED
      - PAYLOAD_FORMAT_ANY
      - PAYLOAD_FORMAT_JSON
      - PAYLOAD_FORMAT_JSON_OBJECT
    AdminRoomOptions:
      type: object
      description: What keeps the rooms of a namespace cheap, and fair among users.
        Unset, 0 and false all mean off, unless the field says otherwise.
      properties:
        user_connections_max:
          type: integer
          format: int64
          minimum: 0
          description: Connections that a user may have on one node, if their credential
            has a permission in this namespace.
        user_writes_per_second:
          type: integer
          format: int64
          minimum: 0
          description: Messages and changes that a user may publish in this namespace
            through one node. Five seconds' worth may come at once.
        slow_mode_ms:
          $ref: '#/components/schemas/Int64'
          description: Least time between two messages of a user in a channel, through
            any node. Moderators are exempt. At most 6 hours.
        slow_mode_ms_by_channel:
          type: object
          additionalProperties:
            $ref: '#/components/schemas/Int64'
          description: Replaces `slow_mode_ms` for up to 256 channels, named without
            the namespace.
        marker_interval_ms:
          $ref: '#/components/schemas/Int64'
          description: 'Least time between two read markers of a user in a channel.
            At most 6 hours. 0: a node takes 30 at once, and then one a second.'
        compact_after_ms:
          $ref: '#/components/schemas/Int64'
          description: 'Withdrawn reactions and deletions leave the history after
            this time, once all consumer groups are done with them. 0: one day.'
        ephemeral_in_memory:
          type: boolean
          description: Ephemeral messages without a producer or condition bypass the
            log. They are then not ordered with stored ones.
        normalize_reactions:
          type: boolean
          description: Has no effect from feature level 9 on, where every emoji in
            a reaction is stored in its fully qualified form.
        slow_mode_resets:
          type: array
          items:
            type: string
          description: 'In a change: channels that lose their entry in `slow_mode_ms_by_channel`.'
        participants:
          type: boolean
          description: Each channel is a room, which only its participants and services
            may read and write. Fixed at creation. Needs `changes`, and a retention
            that forgets no channels.
    AdminNamespaceQuota:
      type: object
      description: Limits of a namespace as a whole. Unset and 0 mean none. Needs
        feature level 9.
      properties:
        stored_bytes:
          $ref: '#/components/schemas/Int64'
          description: 'Bytes of retained messages. Each shard may store an equal
            part. Reached: STORAGE_QUOTA_EXCEEDED.'
        writes_per_second:
          type: integer
          format: int64
          minimum: 0
          description: 'Messages and changes through one node. A second''s worth may
            come at once. Reached: QUOTA_EXCEEDED.'
        connections:
          type: integer
          format: int64
          minimum: 0
          description: 'Connections to one node, of users whose capabilities are all
            in this namespace. Reached: QUOTA_EXCEEDED.'
    AdminNamespace:
      type: object
      description: A namespace as it is.
      properties:
        spec:
          $ref: '#/components/schemas/AdminNamespaceSpec'
        version:
          $ref: '#/components/schemas/Int64'
          description: Grows with every change.
        epoch:
          $ref: '#/components/schemas/Int64'
          description: Epoch of its shards.
        placements:
          type: array
          items:
            $ref: '#/components/schemas/AdminShardPlacement'
          description: Where each shard is.
        generation:
          $ref: '#/components/schemas/Int64'
          description: 'Distinguishes namespaces that had the same name: how many
            the cluster had deleted when this one was created.'
        restoring:
          type: boolean
          description: The namespace is being filled from a backup. Clients can neither
            see nor use it.
        restore_id:
          type: string
          description: 'The restore that created it; empty: none did.'
        backup_ms:
          $ref: '#/components/schemas/Int64'
          description: 'When its last complete backup began, in milliseconds since
            1970. 0: one was attempted. Unset: none was.'
        created_ms:
          $ref: '#/components/schemas/Int64'
          description: 'When it was created, or its restore began, in milliseconds
            since 1970. 0: below feature level 8.'
        access:
          $ref: '#/components/schemas/AdminNamespaceAccess'
          description: Unset below feature level 9.
    AdminShardPlacement:
      type: object
      description: Where a shard should be.
      properties:
        shard:
          type: integer
          format: int64
          minimum: 0
        voters:
          type: array
          items:
            type: string
          description: Node ids; the first is the preferred leader.
        learners:
          type: array
          items:
            type: string
        birth_voters:
          type: array
          items:
            type: string
          description: The first configuration of the shard's Raft group, written
            node:storage_incarnation; never changes. A replica whose identity isn't
            among them starts empty and waits until the leader adds it.
        birth_learners:
          type: array
          items:
            type: string
        home_region:
          type: string
          description: 'With auto_home: the region that leads this shard. Empty: the
            namespace''s home region.'
        quorum_region:
          type: string
          description: 'With auto_home and the goal REGION: the region that holds
            a majority of the voters together with the home region. Empty: any.'
        move_requested:
          type: boolean
          description: The namespace was altered, and the balancer has not started
            this shard's move yet.
    AdminNamespaceAccess:
      type: object
      description: What access control remembers of a namespace. A restore carries
        it over.
      properties:
        origin:
          $ref: '#/components/schemas/Int64'
          description: The epoch of the namespace, or of the first one that it descends
            from by restores.
        dead_letter_channels:
          type: array
          items:
            type: string
          description: The channels that consumer groups have named for their dead
            letters, without the namespace. Users cannot use them.
    AdminAlterNamespaceRequest:
      type: object
      description: Changes the fields that are set; shards can't change.
      properties:
        name:
          type: string
        survival_goal:
          $ref: '#/components/schemas/AdminSurvivalGoal'
        home_region:
          type: string
        fsync:
          $ref: '#/components/schemas/AdminFsyncMode'
        retention:
          $ref: '#/components/schemas/AdminRetention'
          description: 'Replaces all retention settings: those that are not set are
            switched off.'
        dedup_window_ms:
          $ref: '#/components/schemas/Int64'
        message_bytes_max:
          $ref: '#/components/schemas/Int64'
        presence:
          $ref: '#/components/schemas/AdminPresence'
          description: As a whole.
        edge:
          $ref: '#/components/schemas/AdminEdgeOptions'
          description: Changes what is set in it; to go back to a default, name its
            value.
        payload:
          $ref: '#/components/schemas/AdminPayloadFormat'
          description: 'Applies to later publishes; stored messages are not checked.
            Unset: unchanged.'
        residency:
          $ref: '#/components/schemas/AdminResidency'
          description: 'Replaces NamespaceSpec.regions. Unset: unchanged.'
        auto_home:
          type: boolean
          description: 'Unset: false if home_region is set, otherwise unchanged.'
        retention_change:
          $ref: '#/components/schemas/AdminRetentionChange'
          description: Instead of `retention`.
        presence_change:
          $ref: '#/components/schemas/AdminPresenceChange'
          description: Instead of `presence`.
        enable_changes:
          type: boolean
          description: Enables NamespaceSpec.changes for later messages, permanently.
        rooms:
          $ref: '#/components/schemas/AdminRoomOptions'
          description: Changes what is set in it. A channel whose slow mode is set
            to the namespace's loses its own.
        preset:
          $ref: '#/components/schemas/AdminPreset'
          description: Adopts the values of a preset that are stricter than the namespace's.
            The other fields take precedence. Needs feature level 9; a node of an
            earlier release ignores it.
        quota:
          $ref: '#/components/schemas/AdminNamespaceQuota'
          description: Changes what is set in it.
      required:
      - name
    AdminResidency:
      type: object
      description: The regions that may store a namespace.
      properties:
        regions:
          type: array
          items:
            type: string
          description: 'Empty: all.'
    AdminRetentionChange:
      type: object
      description: Changes the fields of Retention that are set here, and keeps the
        others.
      properties:
        age_ms:
          $ref: '#/components/schemas/Int64'
        bytes_per_channel:
          $ref: '#/components/schemas/Int64'
        messages_per_channel:
          $ref: '#/components/schemas/Int64'
        forget_channels_after_ms:
          $ref: '#/components/schemas/Int64'
        latest_per_key:
          type: boolean
    AdminPresenceChange:
      type: object
      description: Changes the fields of Presence that are set here, and keeps the
        others.
      properties:
        enabled:
          type: boolean
        lease_ms:
          $ref: '#/components/schemas/Int64'
        members_max:
          type: integer
          format: int64
          minimum: 0
        join_leave:
          type: boolean
        force_join_leave:
          type: boolean
    AdminPreset:
      type: string
      description: 'Options for a kind of product: changes, JSON payloads, a message
        size, and limits for users.'
      enum:
      - PRESET_UNSPECIFIED
      - PRESET_CHAT
      - PRESET_LIVE
    AdminListNamespacesRequest:
      type: object
      properties:
        name:
          type: string
          description: 'Only the namespace of this name. Empty: all.'
    AdminListNamespacesResponse:
      type: object
      properties:
        namespaces:
          type: array
          items:
            $ref: '#/components/schemas/AdminNamespace'
      required:
      - namespaces
    AdminGetUsageRequest:
      type: object
      properties:
        namespace:
          type: string
          description: 'Empty: all namespaces.'
    AdminGetUsageResponse:
      type: object
      properties:
        namespaces:
          type: array
          items:
            $ref: '#/components/schemas/AdminNamespaceUsage'
          description: By name.
        unreachable_nodes:
          type: array
          items:
            type: string
          description: Nodes that did not respond. Their connections are missing.
      required:
      - namespaces
      - unreachable_nodes
    AdminNamespaceUsage:
      type: object
      description: What a namespace uses.
      properties:
        namespace:
          type: string
        epoch:
          $ref: '#/components/schemas/Int64'
          description: Tells it from an earlier namespace of the same name.
        stored_bytes:
          $ref: '#/components/schemas/Int64'
          description: Bytes of retained messages, counted once. A deleted message
            counts until those before it in its channel are gone.
        messages:
          $ref: '#/components/schemas/Int64'
          description: Messages and changes that it has ever stored. Deletion and
            retention do not lower it.
        connections:
          type: integer
          format: int64
          minimum: 0
          description: Open connections of its users, on all nodes.
        shards_not_counted:
          type: integer
          format: int64
          minimum: 0
          description: Shards of which no replica responded. They are missing from
            the counts.
        quota:
          $ref: '#/components/schemas/AdminNamespaceQuota'
    AdminCreateKeyRequest:
      type: object
      properties:
        key:
          $ref: '#/components/schemas/AdminApiKey'
          description: Without id and created_ms.
      required:
      - key
    AdminApiKey:
      type: object
      description: An API key without its secret.
      properties:
        id:
          type: string
          description: 16 characters, made by the cluster; the part of the key before
            the dot.
        label:
          type: string
          description: For people, at most 128 bytes.
        capabilities:
          type: array
          items:
            $ref: '#/components/schemas/AdminCapability'
          description: 1 to 64.
        quota:
          $ref: '#/components/schemas/AdminQuota'
        created_ms:
          $ref: '#/components/schemas/Int64'
          description: Wall-clock milliseconds.
        expires_ms:
          $ref: '#/components/schemas/Int64'
          description: '0: never.'
      required:
      - capabilities
    AdminCapability:
      type: object
      description: Permissions on channels.
      properties:
        channels:
          type: string
          description: namespace:name, namespace:prefix* or * for every channel.
        permissions:
          type: array
          items:
            $ref: '#/components/schemas/AdminPermission'
          description: At least one.
        namespace_origin:
          $ref: '#/components/schemas/Int64'
          description: 'In an API key: the NamespaceAccess.origin of the one namespace
            in which it applies. Set by the cluster from feature level 9 on, as soon
            as a namespace of that name exists. Only in the control state and in backups.'
      required:
      - channels
      - permissions
    AdminPermission:
      type: string
      description: What a credential may allow.
      enum:
      - PERMISSION_UNSPECIFIED
      - PERMISSION_PUBLISH
      - PERMISSION_SUBSCRIBE
      - PERMISSION_HISTORY
      - PERMISSION_PRESENCE
      - PERMISSION_ADMIN
      - PERMISSION_DELETE
      - PERMISSION_DELETE_NAMESPACE
      - PERMISSION_BACKUP
      - PERMISSION_RESTORE
      - PERMISSION_RECOVER
      - PERMISSION_AUDIT
      - PERMISSION_IMPORT
    AdminQuota:
      type: object
      description: 'What all that use a key may have together, on each node. 0: without
        limit.'
      properties:
        messages_per_second:
          $ref: '#/components/schemas/Int64'
        bytes_per_second:
          $ref: '#/components/schemas/Int64'
        streams:
          type: integer
          format: int64
          minimum: 0
          description: Sessions at once.
    AdminCreateKeyResponse:
      type: object
      properties:
        key:
          $ref: '#/components/schemas/AdminApiKey'
        secret:
          type: string
          description: The part of the key after the dot. The cluster keeps only a
            hash of it.
      required:
      - key
      - secret
    AdminListKeysRequest:
      type: object
      properties:
        page:
          type: integer
          format: int64
          minimum: 0
          description: 'The next_page of the previous response, from any node. 0:
            the first page, which alone has the API keys.'
        namespace:
          type: string
          description: 'Only the keys whose capabilities are all in this namespace,
            and no revocations. Empty: all.'
    AdminListKeysResponse:
      type: object
      properties:
        keys:
          type: array
          items:
            $ref: '#/components/schemas/AdminApiKey'
        revocations:
          type: array
          items:
            $ref: '#/components/schemas/AdminTokenRevocation'
          description: About 1 MiB on each page, in no particular order.
        next_page:
          type: integer
          format: int64
          minimum: 0
          description: '0: this is the last page.'
      required:
      - keys
      - revocations
      - next_page
    AdminTokenRevocation:
      type: object
      description: Revoked credentials. Exactly one of token_id, subject and key_id
        is set.
      properties:
        token_id:
          type: string
          description: The token with this `jti`.
        subject:
          type: string
          description: The tokens with this `sub` that were issued (`iat`) before
            `before_ms`.
        before_ms:
          $ref: '#/components/schemas/Int64'
          description: 'Wall-clock milliseconds; 0 in a request: now. With key_id:
            when the key was removed; 0 if that is unknown, or the cluster never had
            it.'
        until_ms:
          $ref: '#/components/schemas/Int64'
          description: When the revocation may be forgotten, because no such token
            is valid any more; set by the cluster. Without expires_ms, it is kept
            beyond this time while any node accepts tokens of unlimited lifetime.
        expires_ms:
          $ref: '#/components/schemas/Int64'
          description: 'With token_id: the token''s `exp`, in wall-clock milliseconds.
            The revocation then expires an hour after the token. 0: unknown.'
        key_id:
          type: string
          description: A revoked API key, which a restore must not add again. Only
            in backups.
        erased_user:
          type: string
          description: 'A user whose erasure had deleted their messages at `before_ms`:
            the first 16 bytes of the name''s SHA-256, in lower-case hexadecimal.
            Only in backups.'
        namespace:
          type: string
          description: 'With token_id or subject: only the tokens whose capabilities
            name this namespace. Empty: all.'
    AdminCreateGroupRequest:
      type: object
      properties:
        spec:
          $ref: '#/components/schemas/AdminGroupSpec'
        start:
          $ref: '#/components/schemas/AdminGroupStart'
        paused:
          type: boolean
          description: The group begins paused.
      required:
      - spec
    AdminGroupSpec:
      type: object
      description: The settings of a group. In a response, all defaults are filled
        in.
      properties:
        name:
          type: string
          description: 'Unique in the cluster: 1 to 64 ASCII letters, digits, `.`,
            `_` and `-`, beginning with a letter or a digit.'
        channels:
          type: string
          description: '`namespace:name`, `namespace:prefix*` or `namespace:*`. Without
            a colon, the namespace is `default`.'
        unordered:
          type: boolean
          description: Messages of one channel may be with several workers at once,
            and a failing message blocks no other.
        lease_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'How long a worker may hold a message without extending its
            lease, in milliseconds: 1 second to 1 hour. 0: 30,000, or twice a webhook''s
            timeout if that is more.'
        attempts_max:
          type: integer
          format: int64
          minimum: 0
          description: 'Deliveries of a message before it goes to the dead-letter
            channel: 1 to 1,000. 0: 5, or 20 for a webhook. Without such a channel
            it must be 0, and a message is delivered until it is acknowledged. Deliveries
            that were interrupted by a lost worker or an expired lease count only
            once the message has been retried apart.'
        backoff_min_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'The delay before the second delivery, in milliseconds. It
            doubles with each further one. 0: 1,000, or `backoff_max_ms` if that is
            less.'
        backoff_max_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'The longest such delay, in milliseconds, at most 1 day. 0:
            60,000, or 1 hour for a webhook, or `backoff_min_ms` if that is more.'
        dead_letter_channel:
          type: string
          description: 'Where messages go after their last attempt. `channels` must
            not match it. Empty: none.'
        webhook:
          $ref: '#/components/schemas/AdminWebhookSpec'
          description: 'Set: the cluster consumes the group and sends its messages
            to a URL, and no worker can join.'
      required:
      - name
      - channels
    AdminWebhookSpec:
      type: object
      description: An HTTP endpoint that receives a group's messages in batches, signed
        as the Standard Webhooks specification says.
      properties:
        url:
          type: string
          description: An http or https URL without user information. It must match
            an entry of node.webhooks.allow.
        secret:
          type: string
          description: 'The signing key: "whsec_" and 24 to 64 bytes in base64. Empty
            in a request: the server generates one. Only the response to the request
            that sets it contains it.'
        batch_messages_max:
          type: integer
          format: int64
          minimum: 0
          description: 'The most messages in one request, up to 1,000. 0: 100.'
        timeout_ms:
          type: integer
          format: int64
          minimum: 0
          description: 'The time limit of one request, from 100 ms to 2 minutes. 0:
            15 seconds.'
        concurrency:
          type: integer
          format: int64
          minimum: 0
          description: 'The most requests that each node has in progress, up to 64.
            0: 4.'
        previous_secret:
          type: string
          description: The key that the last change of `secret` replaced. Ignored
            in requests, and in no response.
        previous_secret_expires_ms:
          $ref: '#/components/schemas/Int64'
          description: Until this time, in milliseconds since 1970, requests are also
            signed with the previous key. Ignored in requests.
    AdminGroupStart:
      type: object
      description: The first message that a group delivers.
      properties:
        latest:
          type: boolean
          description: The next message to be published.
        earliest:
          type: boolean
          description: The oldest retained message.
        since_ms:
          $ref: '#/components/schemas/Int64'
          description: The first message whose time is not before this, in milliseconds
            since 1970. It must not be in the future.
        after_indexes:
          type: array
          items:
            $ref: '#/components/schemas/Int64'
          description: 'Internal: with `latest`, for each of the group''s shards the
            Raft index after which it starts. Ignored in a request, and empty in a
            response.'
        after_epochs:
          type: array
          items:
            $ref: '#/components/schemas/Int64'
          description: 'Internal: the epoch of each of those indexes. From feature
            level 7 on.'
    AdminConsumerGroup:
      type: object
      description: A group as the control group stores it.
      properties:
        spec:
          $ref: '#/components/schemas/AdminGroupSpec'
        id:
          $ref: '#/components/schemas/Int64'
          description: Never used again, also not for a group of the same name. A
            later group has a higher id.
        generation:
          $ref: '#/components/schemas/Int64'
          description: Identifies the progress since the creation or the last reset.
            It equals `id` at first, and each reset raises it above every earlier
            id and generation of the cluster.
        start:
          $ref: '#/components/schemas/AdminGroupStart'
          description: Where this generation starts.
        paused:
          type: boolean
        created_ms:
          $ref: '#/components/schemas/Int64'
          description: When the group was created, and when this generation began,
            in milliseconds since 1970.
        started_ms:
          $ref: '#/components/schemas/Int64'
        namespace:
          type: string
          description: The namespace of `spec.channels`. Deleting it deletes the group.
    AdminListGroupsRequest:
      type: object
      properties:
        with_lag:
          type: boolean
          description: Also ask the leaders of the shards how far each group is behind.
        namespace:
          type: string
          description: 'Only the groups whose channels are in this namespace. Empty:
            all.'
    AdminListGroupsResponse:
      type: object
      properties:
        groups:
          type: array
          items:
            $ref: '#/components/schemas/AdminGroupDescription'
          description: Without `shards`, `workers` and `failing`. `total` and `worker_count`
            are set only if the request asks for the lag.
      required:
      - groups
    AdminGroupDescription:
      type: object
      properties:
        group:
          $ref: '#/components/schemas/AdminConsumerGroup'
        total:
          $ref: '#/components/schemas/AdminGroupLag'
          description: The sum over the shards that have answered; `lag_ms` is their
            maximum.
        shards:
          type: array
          items:
            $ref: '#/components/schemas/AdminGroupShard'
          description: Every shard that can hold a matching channel, in ascending
            order.
        workers:
          type: array
          items:
            $ref: '#/components/schemas/AdminGroupWorker'
          description: By name; at most 1,000.
        worker_count:
          type: integer
          format: int64
          minimum: 0
          description: All connected workers.
        shards_unavailable:
          type: integer
          format: int64
          minimum: 0
          description: Shards whose leader has not answered.
        failing:
          type: array
          items:
            $ref: '#/components/schemas/AdminFailingMessage'
          description: At most 100 of the messages that `total.retrying` counts, those
            with the most attempts first.
    AdminGroupLag:
      type: object
      description: How far a group is behind.
      properties:
        messages:
          $ref: '#/components/schemas/Int64'
          description: Matching messages that are not acknowledged, including those
            in flight.
        lag_ms:
          $ref: '#/components/schemas/Int64'
          description: The age of the oldest of them, in milliseconds; 0 if there
            is none.
        in_flight:
          $ref: '#/components/schemas/Int64'
          description: Messages that workers hold.
        retrying:
          $ref: '#/components/schemas/Int64'
          description: Messages that wait for another attempt.
        estimated:
          type: boolean
          description: '`messages` is not exact, because a leader has not finished
            counting or has not answered.'
        dead_letters:
          $ref: '#/components/schemas/Int64'
          description: Messages that have gone to the dead-letter channel since the
            creation or the last reset.
        lost:
          $ref: '#/components/schemas/Int64'
          description: Messages that retention removed before they were acknowledged,
            since the creation or the last reset.
    AdminGroupShard:
      type: object
      description: A group in one shard.
      properties:
        shard:
          type: integer
          format: int64
          minimum: 0
        leader:
          type: string
          description: The node that has answered.
        lag:
          $ref: '#/components/schemas/AdminGroupLag'
        problem:
          type: string
          description: Why there is no answer; empty if there is one.
    AdminGroupWorker:
      type: object
      description: A connected worker.
      properties:
        name:
          type: string
          description: As it has named itself.
        node:
          type: string
          description: The node that serves its stream.
        in_flight:
          $ref: '#/components/schemas/Int64'
          description: Messages that it holds.
    AdminFailingMessage:
      type: object
      description: A message whose delivery has failed, and that is neither acknowledged
        nor a dead letter yet.
      properties:
        channel:
          type: string
          description: With its namespace.
        serial:
          $ref: '#/components/schemas/Int64'
        attempts:
          type: integer
          format: int64
          minimum: 0
          description: Deliveries that have failed.
        reason:
          type: string
          description: Why the last one failed; may be empty.
        retry_ms:
          $ref: '#/components/schemas/Int64'
          description: 'When its next delivery is due, in milliseconds since 1970.
            0: never, because it is becoming a dead letter.'
        problem:
          type: string
          description: Why its dead letter cannot be published; otherwise empty.
        failed_ms:
          $ref: '#/components/schemas/Int64'
          description: 'When the last delivery failed, in milliseconds since 1970.
            0: the shard''s present leader does not know.'
    AdminDescribeGroupRequest:
      type: object
      properties:
        name:
          type: string
      required:
      - name
    AdminDeleteGroupRequest:
      type: object
      properties:
        name:
          type: string
      required:
      - name
    AdminDeleteGroupResponse:
      type: object
      properties: {}
    AdminReadAuditRequest:
      type: object
      description: Unset filters match every record.
      properties:
        since_ms:
          $ref: '#/components/schemas/Int64'
          description: Wall-clock milliseconds, inclusive.
        until_ms:
          $ref: '#/components/schemas/Int64'
          description: Wall-clock milliseconds, exclusive.
        actor:
          type: string
        action:
          type: string
          description: An action, or its part before the dot.
        target:
          type: string
          description: A target, or the namespace of channels.
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 500; 0 means 100.
        page_token:
          type: string
          description: 'From the previous response; empty: the first page.'
        namespace:
          type: string
          description: The `namespace` of the records.
    AdminReadAuditResponse:
      type: object
      properties:
        records:
          type: array
          items:
            $ref: '#/components/schemas/AdminAuditRecord'
        next_page_token:
          type: string
          description: 'Empty: this is the last page.'
        unreachable_nodes:
          type: array
          items:
            type: string
          description: Nodes whose newest records may be missing, because they could
            not be fetched. First page only.
        dropped_through_ms:
          $ref: '#/components/schemas/Int64'
          description: 'Records up to this time may have been dropped to bound the
            log. 0: none were.'
      required:
      - records
      - next_page_token
      - unreachable_nodes
      - dropped_through_ms
    AdminAuditRecord:
      type: object
      description: One admin action. It holds no payload and no secret.
      properties:
        id:
          type: string
          description: Unique in the cluster.
        time_ms:
          $ref: '#/components/schemas/Int64'
          description: When it began, in wall-clock milliseconds of `node`.
        node:
          type: string
          description: The node that received the request.
        actor:
          type: string
          description: The holder of the credential; empty without access control.
        address:
          type: string
          description: The caller's network address; empty if unknown.
        action:
          type: string
          description: For example namespace.delete.
        target:
          type: string
          description: The channel, namespace, node or key; empty if there is none.
        details:
          type: string
          description: The arguments, for people.
        outcome:
          $ref: '#/components/schemas/AdminAuditOutcome'
        result:
          type: string
          description: The response or the error, for people; empty until the action
            ends.
        namespace:
          type: string
          description: The tenant that the actor belongs to, or whose channel was
            moderated; empty if there is none.
    AdminAuditOutcome:
      type: string
      description: How an action ended.
      enum:
      - AUDIT_OUTCOME_UNSPECIFIED
      - AUDIT_OUTCOME_UNKNOWN
      - AUDIT_OUTCOME_SUCCEEDED
      - AUDIT_OUTCOME_FAILED
      - AUDIT_OUTCOME_DENIED
    AdminDeleteNamespaceRequest:
      type: object
      properties:
        name:
          type: string
        epoch:
          $ref: '#/components/schemas/Int64'
          description: 'Deletes the namespace only if it has this epoch, which makes
            a retry safe. 0: whatever its epoch.'
        dry_run:
          type: boolean
          description: Only reports what would be deleted.
      required:
      - name
    AdminDeleteNamespaceResponse:
      type: object
      properties:
        namespace:
          $ref: '#/components/schemas/AdminNamespace'
          description: The namespace as it was.
        channels:
          $ref: '#/components/schemas/Int64'
          description: Channels that retain messages, and their messages. Only a dry
            run counts them.
        messages:
          $ref: '#/components/schemas/Int64'
        shards_not_counted:
          type: integer
          format: int64
          minimum: 0
          description: Shards that are missing from the counts, or only partly counted.
      required:
      - channels
      - messages
      - shards_not_counted
    AdminPauseGroupRequest:
      type: object
      properties:
        name:
          type: string
      required:
      - name
    AdminResetGroupRequest:
      type: object
      properties:
        name:
          type: string
        start:
          $ref: '#/components/schemas/AdminGroupStart'
          description: Required.
      required:
      - name
    AdminResumeGroupRequest:
      type: object
      properties:
        name:
          type: string
      required:
      - name
    AdminFailingMessagesRequest:
      type: object
      description: Selects failing messages of a group. SkipMessage needs all fields.
      properties:
        name:
          type: string
        channel:
          type: string
          description: 'Empty: all channels.'
        serial:
          $ref: '#/components/schemas/Int64'
          description: 'Needs a channel. 0: all of its failing messages.'
      required:
      - name
    AdminFailingMessagesResponse:
      type: object
      properties:
        messages:
          $ref: '#/components/schemas/Int64'
          description: How many messages were retried or skipped.
      required:
      - messages
    AdminRevokeKeyRequest:
      type: object
      properties:
        id:
          type: string
      required:
      - id
    AdminRevokeKeyResponse:
      type: object
      properties:
        existed:
          type: boolean
          description: Whether the cluster had the key, now or before an earlier revocation.
      required:
      - existed
    AdminRevokeTokensRequest:
      type: object
      properties:
        revocation:
          $ref: '#/components/schemas/AdminTokenRevocation'
          description: Without until_ms.
      required:
      - revocation
    AdminRevokeTokensResponse:
      type: object
      properties: {}
    AdminUpdateGroupRequest:
      type: object
      properties:
        name:
          type: string
        update:
          $ref: '#/components/schemas/AdminGroupUpdate'
      required:
      - name
    AdminGroupUpdate:
      type: object
      description: New values for fields of GroupSpec. Fields that are 0 or unset
        keep their present values.
      properties:
        lease_ms:
          type: integer
          format: int64
          minimum: 0
          description: A connected worker keeps a longer lease until it joins again.
        attempts_max:
          type: integer
          format: int64
          minimum: 0
        backoff_min_ms:
          type: integer
          format: int64
          minimum: 0
        backoff_max_ms:
          type: integer
          format: int64
          minimum: 0
        dead_letter_channel:
          type: string
          description: 'Empty: the group no longer has one, nor a limit of attempts.'
        webhook:
          $ref: '#/components/schemas/AdminWebhookSpec'
          description: Only for a group that was created with a webhook.
    AdminUpdateWebhookRequest:
      type: object
      properties:
        name:
          type: string
        webhook:
          $ref: '#/components/schemas/AdminWebhookSpec'
          description: Fields that are 0 or empty keep their present values.
      required:
      - name
