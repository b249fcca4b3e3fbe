# Your installation. docs/operations/kubernetes.md says what to edit; this file and .env carry over to later versions.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: coursegate
components: [base]
resources: [] # modules/NAME.yaml for each module that MODULES names
images:
  - {name: coursegate, newName: registry.example.org/coursegate, newTag: 1.0.0}
  - {name: coursegate-media, newName: registry.example.org/coursegate-media, newTag: 1.0.0}
replicas:
  - {name: stepik-sync, count: 2}
  - {name: boomstream-grant, count: 2}
secretGenerator:
  - {name: coursegate, envs: [.env], options: {labels: {app.kubernetes.io/component: settings}}} # for ./apply
patches:
  - target: {kind: Ingress}
    patch: |
      - {op: replace, path: /spec/ingressClassName, value: traefik}
      - {op: replace, path: /spec/rules/0/host, value: learn.example.org}
      - {op: replace, path: /spec/tls/0/hosts/0, value: learn.example.org}
