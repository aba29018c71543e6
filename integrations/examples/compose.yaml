services:
  web:
    image: whoami
    ports: ["8080:80"]
    deploy:
      replicas: 2
