# What the chat needs in the `node:` part of every Skein node.
access:
  tokens: {secret: '${SKEIN_TOKEN_SECRET}', audience: skein}
  apiKeys:
    - {name: operator, key: '${SKEIN_OPERATOR_KEY}', clientPort: true}
    - {name: backend, key: '${SKEIN_API_KEY}', allow: ['publish,history=chat:*']}
edge:
  hooks:
    - {event: publish, endpoint: 'http://127.0.0.1:${PORT}/hooks/publish', channels: 'chat:*'}
webhooks:
  allow: ['http://127.0.0.1:${PORT}/hooks/']
