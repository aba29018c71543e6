services:
  web:
    image: busybox
    env_file: .env
    configs: [{source: reach, target: /reach.sh}]
    command: [sh, -c, 'sh /reach.sh >/tmp/reached; exec httpd -f -p 80 -h /tmp']
    healthcheck: {test: 'wget -qO- 127.0.0.1/reached', interval: 1s, start_period: 1m}
    stop_signal: SIGKILL
    ports: ['8080:80']
configs:
  reach: {file: ./reach.sh}
