# Where people and Telegram come in. Certificates are the ingress controller's business.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: site
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: 32m # web-gateway has a limit of its own for each page
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600" # pages that follow what happens
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
spec:
  tls: [{hosts: [learn.example.org], secretName: site-certificate}]
  rules:
    - host: learn.example.org
      http:
        paths:
          - {path: /telegram/, pathType: Prefix, backend: {service: {name: telegram-bot, port: {number: 8443}}}}
          - {path: /, pathType: Prefix, backend: {service: {name: web-gateway, port: {number: 8080}}}}
