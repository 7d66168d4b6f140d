# The section install, which .ci/run sources.
# shellcheck shell=bash disable=SC2154

run_install() {
  heading "installation from outside"
  is_clean || incomplete "it installs HEAD, and there are uncommitted changes"
  lazy .ci/install -quick
}
