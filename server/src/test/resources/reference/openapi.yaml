# The template of docs/reference/openapi.yaml. OpenApiDocument adds a path for each of the `methods`, and generates
# each schema that is referenced but not defined here from the proto message of that name.
openapi: 3.1.0
info:
  title: Skein HTTP API
  description: >-
    The server API, the admin API, the feeds and the client transports of a gateway. Both APIs exist only on
    nodes with `node.access`.
    Responses leave out most fields that are zero, false or empty, and later releases may add fields.
    The console and the metrics port are not described.
  license: {name: Apache License 2.0, identifier: Apache-2.0}
servers:
  - url: "{scheme}://{gateway}"
    variables:
      scheme: {default: http, enum: [http, https]}
      gateway: {default: "127.0.0.1:7203"}
security: [{apiKey: []}, {apiKeyInAuthorization: []}, {apiKeyInQuery: []}]

# OpenApiIT sends the examples to a node, in this order.
methods:
  publish:
    summary: Publish a message, or change an earlier one
    result: ApiPublishResult
    example: {channel: "chat:lobby", data: {text: hello}, user: alice, tags: {lang: en}, idempotency_key: m1}
  broadcast:
    summary: Publish a message to several channels
    result: ApiBroadcastResult
    example: {channels: ["chat:lobby", "chat:news"], b64data: /w==}
  history:
    summary: Read a channel's messages
    result: ApiHistoryResult
    example: {channel: "chat:lobby", limit: 10}
  folded_history:
    summary: Read a channel's messages with their changes applied
    result: ApiFoldedHistoryResult
    example: {channel: "chat:lobby", user: bob}
  unread:
    summary: Count a user's unread messages
    result: ApiUnreadResult
    example: {channels: ["chat:lobby"], user: bob}
  reactions:
    summary: List the users who have added one reaction to a message
    result: ApiReactionsResult
    example: {channel: "chat:lobby", target: 1, reaction: "+1"}
  room:
    summary: Describe a room of a namespace with participants
    result: ApiRoomResult
    example: {channel: "teams:design", user: alice}
  participants:
    summary: List a room's participants or banned users
    result: ApiParticipantsResult
    example: {channel: "teams:design", limit: 10}
  rooms:
    summary: List a user's rooms by latest activity
    result: ApiRoomsResult
    example: {namespace: teams, user: alice}
  directory:
    summary: List a namespace's open rooms, or all its rooms
    result: ApiDirectoryResult
    example: {namespace: teams, limit: 10}
  totals:
    summary: Count a user's unread messages and mentions in all rooms
    result: ApiTotalsResult
    example: {namespace: teams, user: alice}
  mark_all_read:
    summary: Mark all of a user's rooms as read
    result: ApiMarkAllReadResult
    example: {namespace: teams, user: alice}
  presence:
    summary: List a channel's members
    result: PresenceResult
    example: {channel: "chat:lobby"}
  presence_stats:
    summary: Count a channel's members
    result: PresenceStatsResult
    example: {channel: "chat:lobby"}
  subscribe:
    summary: Subscribe a user's sessions to a channel
    result: ApiSteerResult
    example: {user: alice, channel: "chat:news"}
  unsubscribe:
    summary: Unsubscribe a user's sessions from a channel
    result: ApiSteerResult
    example: {user: alice, channel: "chat:news"}
  refresh:
    summary: Change when a user's sessions expire
    result: ApiSteerResult
    example: {user: alice, expired: true}
  disconnect:
    summary: Close a user's sessions
    result: ApiSteerResult
    example: {user: alice}
  channels:
    summary: List the channels that have subscribers at a gateway
    result: ApiChannelsResult
    example: {pattern: "chat:*"}
  info:
    summary: Count the clients of each node
    result: ApiInfoResult
    example: {}
  delete:
    summary: Delete one message
    result: ApiDeleteResult
    example: {channel: "chat:lobby", offset: 2, notice: {deleted: 2}}
  history_remove:
    summary: Delete all messages of a channel
    result: ApiHistoryRemoveResult
    example: {channel: "chat:news"}
  revoke_tokens:
    summary: Revoke one token, or all of a user's
    result: Empty
    example: {user: carol}
  erase_user:
    summary: Run one step of erasing a user; repeat with the returned cursor
    result: EraseUserResponse
    example: {user: carol}
  rpc:
    summary: Always returns error 104; exists for Centrifugo's clients
    example: {method: any}

# The admin API has a path for each of AdminApi.METHODS. OpenApiIT sends these examples, in this order.
adminExamples:
  create_namespace: {spec: {name: acme, shards: 1, changes: true, quota: {stored_bytes: 1073741824}}}
  alter_namespace: {name: acme, preset: PRESET_CHAT, quota: {writes_per_second: 200}}
  list_namespaces: {name: acme}
  get_usage: {namespace: acme}
  create_key: {key: {label: acme, capabilities: [{channels: "acme:*", permissions: [PERMISSION_ADMIN]}]}}
  list_keys: {namespace: acme}
  create_group: {spec: {name: acme.push, channels: "acme:*", webhook: {url: "https://push.example.com/"}}, paused: true}
  list_groups: {namespace: acme}
  describe_group: {name: acme.push}
  delete_group: {name: acme.push}
  read_audit: {limit: 10}
  delete_namespace: {name: acme, dry_run: true}

# OpenApiIT checks that an example fails without each of these.
required:
  ApiPublishRequest: [channel]
  ApiBroadcastRequest: [channels]
  HistoryRequest: [channel]
  ApiFoldedHistoryRequest: [channel]
  ApiUnreadRequest: [channels, user]
  ApiReactionsRequest: [channel, target, reaction]
  ApiRoomRequest: [channel]
  ApiParticipantsRequest: [channel]
  ApiRoomsRequest: [user]
  ApiTotalsRequest: [user]
  ApiSubscribeRequest: [channel]
  ApiUnsubscribeRequest: [channel]
  ApiDeleteRequest: [channel, offset]
  ApiHistoryRemoveRequest: [channel]
  ApiChange: [kind]
  ApiRoomChange: [action]
  EraseUserRequest: [user]
  AdminCreateNamespaceRequest: [spec]
  AdminNamespaceSpec: [name]
  AdminAlterNamespaceRequest: [name]
  AdminDeleteNamespaceRequest: [name]
  AdminCreateKeyRequest: [key]
  AdminCreateKeyResponse: [key, secret]
  AdminApiKey: [capabilities]
  AdminCapability: [channels, permissions]
  AdminRevokeKeyRequest: [id]
  AdminRevokeTokensRequest: [revocation]
  AdminCreateGroupRequest: [spec]
  AdminGroupSpec: [name, channels]
  AdminDescribeGroupRequest: [name]
  AdminResetGroupRequest: [name]
  AdminPauseGroupRequest: [name]
  AdminResumeGroupRequest: [name]
  AdminUpdateGroupRequest: [name]
  AdminUpdateWebhookRequest: [name]
  AdminFailingMessagesRequest: [name]
  AdminDeleteGroupRequest: [name]

paths:
  /api/batch:
    post:
      operationId: batch
      summary: Call several methods
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ApiBatchRequest"}
            example: {commands: [{publish: {channel: "chat:batch", data: 1}}, {info: {}}]}
      responses:
        "200":
          description: One reply for each command, in their order.
          content:
            application/json:
              schema:
                type: object
                required: [replies]
                properties:
                  replies: {type: array, items: {$ref: "#/components/schemas/BatchReply"}}
        4XX: &refused {$ref: "#/components/responses/Refused"}
        "503": &unavailable {$ref: "#/components/responses/Unavailable"}
  /api:
    post:
      operationId: command
      summary: Call a method that the body names
      description: The body may have several objects, one per line. The response then has a line for each.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                id: {type: integer, format: int64, minimum: 0, description: Repeated in the reply.}
                method: {type: string, default: publish}
                params: {type: object, description: The request body of /api/METHOD.}
            example: {id: 1, method: info, params: {}}
      responses:
        "200":
          description: The result of /api/METHOD, or an error.
          content:
            application/json:
              schema:
                type: object
                properties:
                  id: {type: integer, format: int64}
                  result: {type: object}
                  error: {$ref: "#/components/schemas/Error"}
        4XX: *refused
        "503": *unavailable
  /poll:
    get:
      operationId: poll
      summary: Wait up to 25 seconds for a channel's next messages
      description: Without `after`, it returns the current position at once.
      security: &reader [{token: []}, {tokenInQuery: []}, {apiKeyInAuthorization: []}, {}]
      parameters:
        - &channel {name: channel, in: query, required: true, schema: {type: string}}
        - &after {name: after, in: query, description: A poll's position or an event's id., schema: {type: string}}
      responses:
        "200":
          description: What follows the position, if anything.
          content: {application/json: {schema: {$ref: "#/components/schemas/Poll"}}}
        4XX: *refused
        "503": *unavailable
  /events:
    get:
      operationId: events
      summary: Read a channel as server-sent events
      security: *reader
      parameters:
        - *channel
        - *after
        - name: envelope
          in: query
          description: Sends each message as /poll does, with its author, in place of the bare payload.
          schema: {type: boolean, default: false}
        - {name: Last-Event-ID, in: header, description: Overrides `after`., schema: {type: string}}
      responses:
        "200":
          description: >-
            A message is an unnamed event with its position as the id and its payload as the data. The named events
            are `open`, `base64` for a payload that is not text, `change` and `gap` as in /poll, `reset` and `refused`.
          content: &events {text/event-stream: {schema: {type: string}}}
        4XX: *refused
  /health:
    get:
      operationId: health
      summary: Check that the gateway accepts sessions
      security: []
      responses:
        "200": &empty
          description: An empty object.
          content: {application/json: {schema: {$ref: "#/components/schemas/Empty"}}}
        "503": *unavailable
  /ready:
    get:
      operationId: ready
      summary: Check that the node is ready
      security: []
      responses:
        "200": {description: The text `ok`., content: &text {text/plain: {schema: {type: string}}}}
        "503": *unavailable
  /connection/init:
    get:
      operationId: init
      summary: Open an HTTP connection ahead of a session
      security: []
      responses: {"200": *empty, 4XX: *refused}
  /connection/websocket:
    get:
      operationId: websocket
      summary: Open a session over a WebSocket
      description: &frames Frames hold messages of the schemas `Command` and `Reply`.
      security: []
      parameters: [{name: format, in: query, schema: {type: string, enum: [json, protobuf], default: json}}]
      responses: &upgrade {"101": {description: The WebSocket is open.}, 4XX: *refused, "503": *unavailable}
  /connection/http_stream:
    post:
      operationId: http_stream
      summary: Open a session over a streamed response; later commands go to /emulation
      description: *frames
      security: []
      requestBody:
        content:
          application/json: &command {schema: {$ref: "#/components/schemas/Command"}}
          application/octet-stream: {}
      responses:
        "200":
          description: A stream of replies, in the encoding of the request. In JSON, each is one line.
          content: {application/json: {schema: {$ref: "#/components/schemas/Reply"}}, application/octet-stream: {}}
        4XX: *refused
        "503": *unavailable
  /connection/http_poll:
    post:
      operationId: http_poll
      summary: Open a session that is served by long polling; later commands go to /emulation
      description: *frames
      security: []
      requestBody: {content: {application/json: *command}}
      responses:
        "200": &polled
          description: >-
            The next bytes of the session's replies, each of which is one line of JSON. They can end within a line, and
            are empty if no reply came in time.
          content: {application/octet-stream: {}}
        4XX: *refused
        "503": *unavailable
  /connection/http_poll/next:
    post:
      operationId: http_poll_next
      summary: Wait for further replies of a session, at any node
      description: In the request, `data` is the number of bytes received so far, in decimal. A poll can be repeated.
      security: []
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/EmulationRequest"}}
          application/octet-stream: {}
      responses: {"200": *polled, 4XX: *refused}
  /connection/sse:
    get:
      operationId: sse
      summary: Open a session over server-sent events; later commands go to /emulation
      description: *frames
      security: []
      parameters: [{name: cf_connect, in: query, required: true, content: {application/json: *command}}]
      responses: &stream
        "200": {description: A stream of events with JSON data., content: *events}
        4XX: *refused
        "503": *unavailable
    post:
      operationId: sse_post
      summary: Open a session over server-sent events, with the first commands in the body
      security: []
      requestBody: {content: {application/json: *command}}
      responses: *stream
  /emulation:
    post:
      operationId: emulation
      summary: Send commands to a session that has no WebSocket
      security: []
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/EmulationRequest"}}
          application/octet-stream: {}
      responses: {"204": {description: The replies follow in the session's stream.}, 4XX: *refused}
  /connection/uni_websocket:
    get:
      operationId: uni_websocket
      summary: Open a receive-only session over a WebSocket
      security: []
      parameters: &connectInQuery
        - name: cf_connect
          in: query
          content: &connect {application/json: {schema: {$ref: "#/components/schemas/ConnectRequest"}}}
      responses: *upgrade
  /connection/uni_http_stream:
    post:
      operationId: uni_http_stream
      summary: Open a receive-only session over a streamed response
      security: []
      requestBody: {content: *connect}
      responses:
        "200":
          description: A stream with one push per line.
          content: {application/json: {schema: {$ref: "#/components/schemas/Push"}}}
        4XX: *refused
        "503": *unavailable
  /connection/uni_sse:
    get:
      operationId: uni_sse
      summary: Open a receive-only session over server-sent events
      security: []
      parameters: *connectInQuery
      responses: *stream
    post:
      operationId: uni_sse_post
      summary: Open a receive-only session over server-sent events, with the request in the body
      security: []
      requestBody: {content: *connect}
      responses: *stream

components:
  securitySchemes:
    apiKey: {type: apiKey, in: header, name: X-API-Key}
    apiKeyInAuthorization: {type: apiKey, in: header, name: Authorization, description: "`apikey KEY`"}
    apiKeyInQuery: {type: apiKey, in: query, name: api_key}
    token: {type: http, scheme: bearer, bearerFormat: JWT}
    tokenInQuery: {type: apiKey, in: query, name: token}
  parameters:
    ErrorMode:
      name: X-Centrifugo-Error-Mode
      in: header
      description: Reports a method's error by the HTTP status, with the error as the body.
      schema: {type: string, enum: [transport]}
  responses:
    Refused: {description: "The request is malformed, not authorized or over a limit.", content: *text}
    Unavailable: {description: This node cannot serve the request now. Try another., content: *text}
    Failed:
      description: >-
        Text if the request was not accepted; on 503, try another node. JSON for a method's error in the error mode
        `transport`.
      content:
        <<: *text
        application/json: {schema: {$ref: "#/components/schemas/Error"}}
    AdminFailed:
      description: The request has failed. After 503 or 504 it may have taken effect.
      content:
        <<: *text
        application/json:
          schema:
            type: object
            required: [reason, message]
            properties:
              reason: {type: string, examples: [PERMISSION_DENIED, ALREADY_EXISTS, QUOTA_EXCEEDED]}
              message: {type: string}
  schemas:
    Int64:
      description: A 64-bit integer. A response has it as a string, and a request as either.
      type: [string, integer]
    Empty: {type: object, properties: {}}
    ApiCommand:
      type: object
      description: One request of a batch, under the name of its method.
      properties: {}
    BatchReply:
      type: object
      description: Either the result, under the name of its method, or an error.
      properties:
        error: {$ref: "#/components/schemas/Error"}
    EmulationRequest:
      type: object
      properties:
        node: {type: string, description: From the reply to `connect`.}
        session: {type: string, description: From the reply to `connect`.}
        data: {type: string, description: "Commands in JSON, one per line."}
    Poll:
      type: object
      required: [position]
      properties:
        position: {type: string, description: The `after` of the next poll.}
        reset: {type: boolean, description: The given position belongs to another epoch of the channel.}
        messages:
          type: array
          items:
            type: object
            required: [offset, time]
            properties:
              offset: {type: integer, format: int64, description: The message's serial.}
              time: {type: integer, format: int64, description: Milliseconds since 1970.}
              data: {description: "The payload, if it is JSON."}
              b64data: {type: string, contentEncoding: base64, description: Any other payload.}
              info: {$ref: "#/components/schemas/ClientInfo"}
              change: {$ref: "#/components/schemas/ApiChange"}
              key: {type: string}
              tags: {type: object, additionalProperties: {type: string}}
        gap:
          type: object
          description: A range of serials that will never be delivered.
          required: [first, last, cause]
          properties:
            first: {type: integer, format: int64}
            last: {type: integer, format: int64}
            cause: {type: string}
