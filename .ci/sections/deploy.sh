# The section deploy, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_deploy() {
  local prefix=$root/.tools/kubernetes-$kubernetes
  heading "the Kubernetes manifests"
  if [ "$(go env GOOS)" != linux ]; then
    incomplete "only Linux has all of 127.0.0.0/8 on loopback"
    return
  fi
  command -v openssl >/dev/null || provide openssl
  if [ ! -x "$prefix/bin/kube-apiserver" ] && command -v micromamba >/dev/null; then
    micromamba create -qy -p "$prefix" -c conda-forge --override-channels "kubernetes-server=$kubernetes"
  fi
  if ! PATH=$prefix/bin:$PATH command -v kube-apiserver >/dev/null; then
    [ -z "${CI:-}" ] || fail "kube-apiserver is missing: put it or micromamba in PATH (in a workflow, use mamba-org/setup-micromamba)"
    # On a developer's machine, one test is skipped instead, and says how to get it.
    incomplete "not installed: kube-apiserver"
  fi
  PATH=$prefix/bin:$PATH go test -vet=off -count=1 -timeout 20m -parallel 3 ./internal/selftest/kubetest -deploy -v
}
