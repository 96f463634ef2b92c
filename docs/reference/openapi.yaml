# This file is generated from the code. Do not edit it; run scripts/reference to rewrite it.
openapi: 3.1.0
info:
  title: Skein HTTP API
  description: The server API, the feeds and the client transports of a gateway. The
    server API exists only on nodes with `node.access`. Responses leave out most fields
    that are zero, false or empty, and later releases may add fields. The console
    and the metrics port are not described.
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
      description: Frames hold the `Command` and `Reply` messages of skein/edge/v1/edge.proto.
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
      description: Frames hold the `Command` and `Reply` messages of skein/edge/v1/edge.proto.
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
      description: Frames hold the `Command` and `Reply` messages of skein/edge/v1/edge.proto.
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
      description: Frames hold the `Command` and `Reply` messages of skein/edge/v1/edge.proto.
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
  schemas:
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
    ApiChange:
      type: object
      description: See skein.client.v1.Change. Subscribers get it as the tags skein-edge-change,
        skein-edge-target and skein-edge-reaction. A moderator's removal of a reaction
        for all users also has skein-edge-moderator.
      properties:
        kind:
          type: string
          description: edit, append, delete, react, unreact, read or room.
        target:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the original message.
        reaction:
          type: string
        expected_version:
          type: integer
          format: int64
          minimum: 0
        moderator:
          type: boolean
        epoch:
          type: string
        room:
          $ref: '#/components/schemas/ApiRoomChange'
          description: With the kind `room`, which has no target.
    ApiRoomChange:
      type: object
      description: See skein.client.v1.RoomChange. A subscriber gets it as the data
        of a publication with skein-edge-change `room`.
      properties:
        action:
          type: string
          description: create, open_direct, update, delete, add, join, leave, remove,
            set_role, hand_over, mute, ban, unban, pin, unpin, mark_unread, prefer
            or forget.
        user:
          type: string
        role:
          type: string
          description: member, moderator or owner.
        mute_ms:
          type: integer
          format: int64
          minimum: 0
        open:
          type: boolean
        hide_history:
          type: boolean
        description:
          description: Any JSON value; {} for one without content.
        slow_mode_ms:
          type: integer
          format: int64
          minimum: 0
        moderators_only:
          type: boolean
        expected_version:
          type: integer
          format: int64
          minimum: 0
        message:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the message to pin or unpin.
        stay_out:
          type: boolean
        favorite:
          type: boolean
        silenced:
          type: boolean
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
          description: The rest is set only in folded history; see skein.client.v1.FoldedMessage.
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
      description: See skein.client.v1.ReactionTotal.
      properties:
        reaction:
          type: string
        count:
          type: integer
          format: int64
          minimum: 0
        own:
          type: boolean
    ApiFoldedHistoryRequest:
      type: object
      description: See skein.client.v1.FoldedHistoryRequest. Over gRPC, use skein.client.v1.Changes.
      properties:
        channel:
          type: string
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 50.
        before:
          type: integer
          format: int64
          minimum: 0
        local:
          type: boolean
        includes:
          type: integer
          format: int64
          minimum: 0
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
    ApiFoldedHistoryResult:
      type: object
      description: See skein.client.v1.FoldedHistoryResponse.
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
        read:
          type: integer
          format: int64
          minimum: 0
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
      description: See skein.client.v1.CountUnreadRequest.
      properties:
        channels:
          type: array
          items:
            type: string
        local:
          type: boolean
        user:
          type: string
          description: Only in the server API.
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
      description: See skein.client.v1.UnreadCount.
      properties:
        channel:
          type: string
        read:
          type: integer
          format: int64
          minimum: 0
        unread:
          type: integer
          format: int64
          minimum: 0
        more:
          type: boolean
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
      description: See skein.client.v1.ListReactionsRequest.
      properties:
        channel:
          type: string
        target:
          type: integer
          format: int64
          minimum: 0
        reaction:
          type: string
        after:
          type: integer
          format: int64
          minimum: 0
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 100.
        user:
          type: string
          description: 'Only in the server API: read with this user''s rights in the
            room.'
    ApiReactionsResult:
      type: object
      description: See skein.client.v1.ListReactionsResponse.
      properties:
        users:
          type: array
          items:
            type: string
        next:
          type: integer
          format: int64
          minimum: 0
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
    ApiRoomResult:
      type: object
      description: See skein.client.v1.DescribeRoomResponse.
      properties:
        room:
          $ref: '#/components/schemas/ApiRoom'
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
    ApiRoom:
      type: object
      description: See skein.client.v1.Room.
      properties:
        channel:
          type: string
        open:
          type: boolean
        hide_history:
          type: boolean
        direct:
          type: boolean
        description:
          description: Any JSON value.
        participants:
          type: integer
          format: int64
          minimum: 0
        own:
          $ref: '#/components/schemas/ApiParticipant'
        direct_with:
          type: string
        slow_mode_ms:
          type: integer
          format: int64
          minimum: 0
        moderators_only:
          type: boolean
        version:
          type: integer
          format: int64
          minimum: 0
        pins:
          type: array
          items:
            type: integer
            format: int64
            minimum: 0
        blocked:
          type: boolean
        blocking:
          type: boolean
        direct_users:
          type: array
          items:
            type: string
    ApiParticipant:
      type: object
      description: See skein.client.v1.Participant.
      properties:
        user:
          type: string
        role:
          type: string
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
        first_offset:
          type: integer
          format: int64
          minimum: 0
          description: 'The first offset that they may read: 1, unless the room hid
            its history when they joined.'
    ApiParticipantsRequest:
      type: object
      description: See skein.client.v1.ListParticipantsRequest.
      properties:
        channel:
          type: string
        after:
          type: string
        limit:
          type: integer
          format: int64
          minimum: 0
          description: 1 to 300; 0 means 100.
        seen:
          type: integer
          format: int64
          minimum: 0
        banned:
          type: boolean
        user:
          type: string
          description: 'Only in the server API: read with this user''s rights in the
            room.'
    ApiParticipantsResult:
      type: object
      description: See skein.client.v1.ListParticipantsResponse.
      properties:
        participants:
          type: array
          items:
            $ref: '#/components/schemas/ApiParticipant'
        next:
          type: string
        offset:
          type: integer
          format: int64
          minimum: 0
        epoch:
          type: string
    ApiRoomsRequest:
      type: object
      description: See skein.client.v1.ListRoomsRequest.
      properties:
        namespace:
          type: string
        user:
          type: string
        after:
          type: string
        limit:
          type: integer
          format: int64
          minimum: 0
        consistent:
          type: boolean
    ApiRoomsResult:
      type: object
      description: See skein.client.v1.ListRoomsResponse.
      properties:
        rooms:
          type: array
          items:
            $ref: '#/components/schemas/ApiListedRoom'
        next:
          type: string
        partial:
          type: boolean
    ApiListedRoom:
      type: object
      description: See skein.client.v1.ListedRoom.
      properties:
        room:
          $ref: '#/components/schemas/ApiRoom'
        activity:
          type: integer
          format: int64
          minimum: 0
        last_message:
          $ref: '#/components/schemas/ApiPublication'
        last_message_omitted:
          type: boolean
        unread:
          type: integer
          format: int64
          minimum: 0
        more_unread:
          type: boolean
        marked_unread:
          type: boolean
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
        first_mention:
          type: integer
          format: int64
          minimum: 0
        first_mention_thread:
          type: integer
          format: int64
          minimum: 0
        favorite:
          type: boolean
        silenced:
          type: boolean
    ApiDirectoryRequest:
      type: object
      description: See skein.client.v1.ListDirectoryRequest.
      properties:
        namespace:
          type: string
        prefix:
          type: string
        after:
          type: string
        limit:
          type: integer
          format: int64
          minimum: 0
        all:
          type: boolean
        user:
          type: string
    ApiDirectoryResult:
      type: object
      description: See skein.client.v1.ListDirectoryResponse.
      properties:
        rooms:
          type: array
          items:
            $ref: '#/components/schemas/ApiRoom'
        next:
          type: string
    ApiTotalsRequest:
      type: object
      description: See skein.client.v1.TotalsRequest.
      properties:
        namespace:
          type: string
        user:
          type: string
    ApiTotalsResult:
      type: object
      description: See skein.client.v1.Totals.
      properties:
        unread:
          type: integer
          format: int64
          minimum: 0
        mentions:
          type: integer
          format: int64
          minimum: 0
        rooms:
          type: integer
          format: int64
          minimum: 0
        more_unread:
          type: boolean
        partial:
          type: boolean
    ApiMarkAllReadResult:
      type: object
      description: See skein.client.v1.MarkAllReadResponse.
      properties:
        rooms:
          type: integer
          format: int64
          minimum: 0
        more:
          type: boolean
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
      description: Deletes one message. Over gRPC, use skein.admin.v1.Deletion.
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
    ApiHistoryRemoveResult:
      type: object
      properties: {}
    ApiRevokeTokensRequest:
      type: object
      description: Revokes one token, or all that a user has so far. Over gRPC, use
        skein.admin.v1.Admin.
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
      description: See skein.client.v1.SummaryOptions.
      properties:
        every_change:
          type: boolean
        behind_max:
          type: integer
          format: int64
          minimum: 0
          description: A subscription that is further behind is not recovered.
        count_viewers:
          type: boolean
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
      description: See skein.client.v1.Summary.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        outdated:
          type: boolean
        removed:
          type: array
          items:
            $ref: '#/components/schemas/OffsetRange'
        totals:
          type: array
          items:
            $ref: '#/components/schemas/MessageOutline'
          description: Each has only the reactions that have changed.
        own:
          type: array
          items:
            $ref: '#/components/schemas/UserChange'
        totals_offset:
          type: integer
          format: int64
          minimum: 0
        viewers:
          type: integer
          format: int64
          minimum: 0
        expiries:
          type: array
          items:
            $ref: '#/components/schemas/MessageOutline'
          description: Each has only the expiry.
        room_events:
          type: array
          items:
            $ref: '#/components/schemas/ApiRoomEvent'
        more_room_events:
          type: boolean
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
      description: See skein.client.v1.RoomEvent.
      properties:
        offset:
          type: integer
          format: int64
          minimum: 0
        author:
          type: string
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
