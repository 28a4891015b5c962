# Three servers on one machine, for clients at localhost:2181,localhost:2182,localhost:2183.
#   docker compose -f deploy/compose.yaml up --build --wait
name: zookeeper

x-server: &server
  build:
    context: ..
    dockerfile: deploy/Dockerfile
  restart: unless-stopped
  healthcheck:
    test: "echo srvr | nc -w 4 localhost 2181 | grep -q '^Mode: '"
    interval: 5s
    timeout: 5s
    start_period: 60s

x-environment: &environment
  ZOO_SERVERS: >-
    server.1=zoo1:2888:3888;2181
    server.2=zoo2:2888:3888;2181
    server.3=zoo3:2888:3888;2181
  ZOO_AUTOPURGE_PURGEINTERVAL: 1
  ZOO_4LW_COMMANDS_WHITELIST: srvr, ruok, mntr

services:
  zoo1:
    <<: *server
    hostname: zoo1
    environment: { <<: *environment, ZOO_MY_ID: 1 }
    ports: ["127.0.0.1:2181:2181"]
    volumes: [data1:/data, datalog1:/datalog]
  zoo2:
    <<: *server
    hostname: zoo2
    environment: { <<: *environment, ZOO_MY_ID: 2 }
    ports: ["127.0.0.1:2182:2181"]
    volumes: [data2:/data, datalog2:/datalog]
  zoo3:
    <<: *server
    hostname: zoo3
    environment: { <<: *environment, ZOO_MY_ID: 3 }
    ports: ["127.0.0.1:2183:2181"]
    volumes: [data3:/data, datalog3:/datalog]

volumes: { data1: {}, data2: {}, data3: {}, datalog1: {}, datalog2: {}, datalog3: {} }
