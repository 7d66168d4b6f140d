// Package kubetest checks the manifests in deploy/. It is for Tenet's own tests,
// and has no other code. docs/operate/kubernetes.md says what they cover.
package kubetest
