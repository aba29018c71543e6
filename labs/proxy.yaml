# yaml-language-server: $schema=lab.schema.json
#
# nginx in front of the shop: TLS with secrets, no way around it, a redirect, and a new certificate.
name: proxy
description:
  en: Put the shop behind HTTPS, and renew its certificate.
  fr: Placer la boutique derrière HTTPS, et renouveler son certificat.
lesson:
  title: {en: A reverse proxy with TLS, fr: Un reverse proxy avec TLS}
  part: applications
  picture: diagrams/proxy.svg
  order: 120
  level: intermediate
  duration: 25m
  restartable: true
  goals:
    en: |
      * Let one service take all requests, and encrypt them.
      * Replace a certificate without building a new image.
    fr: |
      * Faire recevoir et chiffrer toutes les requêtes par un seul service.
      * Remplacer un certificat sans construire de nouvelle image.
  summary:
    en: |
      * Only the **proxy** publishes ports. It reaches the other services by their names.
      * Its settings are a config, and its key is a secret. To change them, create new ones.
      * Proxies such as Traefik read their routes from the labels of services, and fetch certificates by themselves.
    fr: |
      * Seul le **proxy** publie des ports. Il atteint les autres services par leur nom.
      * Ses réglages sont une config, et sa clé un secret. Pour les changer, créez-en de nouveaux.
      * Des proxys comme Traefik lisent leurs routes dans les étiquettes des services, et obtiennent eux-mêmes leurs certificats.

standIns: true
defaults: {memory: 768}
managers: 1
workers: 1

steps:
  - name: open the shop, and make two certificates
    files:
      https.conf: |
        server {
          listen 443 ssl;
          ssl_certificate /run/secrets/shop.crt;
          ssl_certificate_key /run/secrets/shop.key;
          location / {
            # With a variable, nginx asks the swarm's DNS again and again, and not only when it starts.
            resolver 127.0.0.11 valid=5s ipv6=off;
            set $backend http://shop;
            proxy_pass $backend;
          }
        }
    on: manager-1
    run: |-
      docker network create --driver overlay front
      docker service create --detach --name shop --network front --publish 8080:80 swarmlab/shop:1
      for name in shop renewed; do
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=manager-1 -addext subjectAltName=DNS:manager-1 \
          -keyout $name.key -out $name.crt 2>/dev/null
      done
      docker config create https https.conf
      docker secret create shop.crt shop.crt
      docker secret create shop.key shop.key

  - name: create the proxy
    text:
      en: |
        # One entrance
        `shop` only speaks HTTP. A **reverse proxy** in front of it can encrypt the requests.

        ![Customers reach the proxy with HTTPS, and the proxy reaches the shop with HTTP](diagrams/proxy.svg)

        Create the service `proxy` from the image `nginx`, and publish its port 443. It needs the network `front`, the secrets `shop.crt`
        and `shop.key`, and the config `https` at `/etc/nginx/conf.d/https.conf`. You can read that config in `https.conf`.
      fr: |
        # Une seule entrée
        `shop` ne parle que HTTP. Un **reverse proxy** placé devant lui peut chiffrer les requêtes.

        ![Les clients atteignent le proxy en HTTPS, et le proxy atteint la boutique en HTTP](diagrams/proxy.svg)

        Créez le service `proxy` à partir de l'image `nginx`, et publiez son port 443. Il lui faut le réseau `front`, les secrets `shop.crt`
        et `shop.key`, et la config `https` sous `/etc/nginx/conf.d/https.conf`. Vous pouvez lire cette config dans `https.conf`.
    hint:
      en: ["`--secret` can be repeated. `--config` takes `source=…,target=…`.", "If its tasks fail, `docker service logs proxy` says why."]
      fr: ["`--secret` peut être répété. `--config` accepte `source=…,target=…`.", "Si ses tâches échouent, `docker service logs proxy` dit pourquoi."]
    on: manager-1
    run: >-
      docker service create --name proxy --network front --publish 443:443 --secret shop.crt --secret shop.key
      --config source=https,target=/etc/nginx/conf.d/https.conf nginx
    check:
      - {service: proxy, image: nginx, networks: front, ports: "443:443"}
      - &https
        on: manager-1
        run: curl --silent --show-error --max-time 5 --cacert shop.crt https://manager-1/
        expect: {stdout: {contains: Shop 1}}
        missing:
          en: "`https://manager-1/` does not show the shop. Does `proxy` have its config, in the right place? `${output}`"
          fr: "`https://manager-1/` n'affiche pas la boutique. `proxy` a-t-il sa config, au bon endroit ? `${output}`"
    alternatives:
      - run: >-
          docker service create --detach --name proxy --mode global --network front -p mode=host,published=443,target=443 --secret shop.crt
          --secret source=shop.key,mode=0400 --config source=https,target=/etc/nginx/conf.d/default.conf nginx:latest
    mistakes:
      - {run: "docker service create --detach --name proxy --network front -p 443:443 --secret shop.crt --secret shop.key --config https nginx", says: in the right place, undo: docker service rm proxy}
    afterwards:
      en: Try `curl --cacert shop.crt https://manager-1/`. No authority has signed this certificate, so a client has to be given it.
      fr: Essayez `curl --cacert shop.crt https://manager-1/`. Aucune autorité n'a signé ce certificat, il faut donc le fournir au client.

  - name: close the side door
    text:
      en: |
        # The side door
        http://${machine.manager-1.ip}:8080/ still answers, without any encryption. Leave the proxy as the only way to the shop.
      fr: |
        # La porte de service
        http://${machine.manager-1.ip}:8080/ répond toujours, sans aucun chiffrement. Faites du proxy le seul chemin vers la boutique.
    hint: {en: "`--publish-rm` takes the port of the container.", fr: "`--publish-rm` attend le port du conteneur."}
    on: manager-1
    run: docker service update --publish-rm 80 shop
    check:
      - on: manager-1
        run: docker service inspect --format '{{json .Spec.EndpointSpec}}' shop
        expect: {stdout: {lacks: TargetPort}}
        missing:
          en: "`shop` still publishes a port. To remove one, name the port of the container."
          fr: "`shop` publie toujours un port. Pour en retirer un, indiquez le port du conteneur."
      - *https
    alternatives:
      - run: docker service rm shop && docker service create --detach --name shop --network front swarmlab/shop:1
        undo: docker service update --publish-add 8080:80 shop
    mistakes:
      - {run: docker service update --detach --publish-rm 8080 shop, says: name the port of the container}

  - name: whose address the proxy sees
    text:
      en: |
        # A question
        `docker service logs proxy` begins each request with an address. Whose is it?
      fr: |
        # Une question
        Dans `docker service logs proxy`, chaque requête commence par une adresse. À qui appartient-elle ?
    answers:
      - text: {en: "A node's, in the network `ingress`.", fr: "À un nœud, dans le réseau `ingress`."}
        right: true
        why:
          en: Yes. The routing mesh replaces the sender. A proxy that needs the customer's address publishes its port in the mode `host`.
          fr: Oui. Le routing mesh remplace l'expéditeur. Un proxy qui a besoin de l'adresse du client publie son port en mode `host`.
      - text: {en: The customer's., fr: Au client.}
        why: {en: "No. Compare it with the addresses of the machines.", fr: "Non. Comparez-la aux adresses des machines."}

  - name: renew the certificate
    text:
      en: |
        # A new certificate
        The certificate will soon expire. Its successor is in `renewed.crt` and `renewed.key`. Let `proxy` use it, and remove the two old
        secrets from the swarm.
      fr: |
        # Un nouveau certificat
        Le certificat expire bientôt. Son successeur se trouve dans `renewed.crt` et `renewed.key`. Faites-le utiliser par `proxy`, et
        supprimez du swarm les deux anciens secrets.
    hint:
      en: ["A secret cannot be changed: create two new ones.", "nginx still expects the files `shop.crt` and `shop.key`: `--secret-add source=…,target=…`."]
      fr: ["Un secret ne se modifie pas : créez-en deux nouveaux.", "nginx attend toujours les fichiers `shop.crt` et `shop.key` : `--secret-add source=…,target=…`."]
    on: manager-1
    run: |-
      for part in crt key; do docker secret create renewed.$part renewed.$part; done
      docker service update --secret-rm shop.crt --secret-rm shop.key --secret-add source=renewed.crt,target=shop.crt \
        --secret-add source=renewed.key,target=shop.key proxy
      docker secret rm shop.crt shop.key
    check:
      - {service: proxy}
      - on: manager-1
        run: curl --silent --max-time 5 --cacert renewed.crt https://manager-1/
        expect: {stdout: {contains: Shop 1}}
        missing: {en: "`proxy` does not show the shop with the new certificate.", fr: "`proxy` n'affiche pas la boutique avec le nouveau certificat."}
      - on: manager-1
        run: docker secret ls --format '{{.Name}}' | grep -x -e shop.crt -e shop.key
        expect: {exit: 1}
        missing: {en: "The swarm still keeps `${output}`.", fr: "Le swarm garde toujours `${output}`."}
    alternatives:
      - run: |-
          cat renewed.crt renewed.key | docker secret create both -
          docker secret create certificate renewed.crt
          docker service update --secret-rm shop.crt --secret-rm shop.key --secret-add src=certificate,target=shop.crt --secret-add src=both,target=shop.key proxy
          docker secret rm shop.key shop.crt
    mistakes:
      - {run: cp shop.crt old.crt && cp renewed.crt shop.crt, says: with the new certificate, undo: mv old.crt shop.crt}
