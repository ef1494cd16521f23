services:
  default:
    build: .
    command: sleep infinity
    init: true
    network_mode: none
    mem_limit: 4g
    stop_grace_period: 1s
