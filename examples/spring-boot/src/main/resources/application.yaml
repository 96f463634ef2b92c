server:
  address: 127.0.0.1
  port: 8081
spring:
  main.banner-mode: "off"
  webflux.problemdetails.enabled: true
skein:
  # Comma-separated client addresses. This is the address of skein dev.
  endpoints: 127.0.0.1:7201
