# The section prove, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_prove() {
  heading "the certificates, and Z3's opinion of each"
  command -v z3 >/dev/null || provide z3
  z3 --version # without it, the test would be skipped
  TENET_FULL=1 go test -vet=off ./spec -run 'TestCertificatesAreCurrent|TestSecondOpinion/z3' -deep
}
