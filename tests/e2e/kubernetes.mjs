// The resources on stdin (a JSON list) against the schemas of Kubernetes and CloudNativePG. Called by tests/lint/kubernetes.
import {readFileSync} from "node:fs";

const packages = {"postgresql.cnpg.io": "@kubernetes-models/cloudnative-pg"};
const resources = JSON.parse(readFileSync(0, "utf8"));
let errors = 0;
for (let resource of resources) {
  const name = `${resource.kind} ${resource.metadata.name}`;
  // No package has RabbitMQ's own schema, so only its pod template is validated.
  if (resource.kind === "RabbitmqCluster")
    resource = {apiVersion: "v1", kind: "Pod", metadata: resource.metadata, spec: resource.spec.override.statefulSet.spec.template.spec};
  const group = resource.apiVersion.includes("/") ? resource.apiVersion.split("/")[0] : "";
  try {
    const models = await import(`${packages[group] ?? "kubernetes-models"}/${resource.apiVersion}/${resource.kind}`);
    new models[resource.kind](resource).validate();
  } catch (error) {
    console.log(`${name}: ${error.message}`);
    errors++;
  }
}
console.log(`${resources.length} resources for Kubernetes, ${errors} faults`);
process.exit(errors ? 1 : 0);
