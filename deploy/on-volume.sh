#!/usr/bin/env bash
# Runs a command in a pod that has the volume of a stopped pod at /data. See docs/operate/kubernetes.md.
set -eu
[ $# -ge 3 ] || { echo "usage: $0 POD IMAGE COMMAND [ARGUMENT...]" >&2; exit 2; }
pod=$1 image=$2
shift 2
running=$(kubectl get pod "$pod" --ignore-not-found -o name)
[ -z "$running" ] || { echo "the pod $pod still exists: scale its StatefulSet to 0, and wait until it is gone" >&2; exit 2; }

# The security context is that of the manifests, so that the pod can use the files afterwards.
exec kubectl run "$pod-rescue" --rm --stdin --quiet --restart=Never --image="$image" --override-type=strategic --overrides='{"spec": {
  "automountServiceAccountToken": false,
  "securityContext": {"runAsNonRoot": true, "runAsUser": 65532, "runAsGroup": 65532, "fsGroup": 65532, "seccompProfile": {"type": "RuntimeDefault"}},
  "containers": [{
    "name": "'"$pod"'-rescue",
    "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}},
    "volumeMounts": [{"name": "data", "mountPath": "/data"}, {"name": "tmp", "mountPath": "/tmp"}]
  }],
  "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data-'"$pod"'"}}, {"name": "tmp", "emptyDir": {}}]
}}' --command -- "$@"
