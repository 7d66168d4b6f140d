// Package queueproof is the proof of [machine.Queue]. Its files have the build
// tag "proof". They cannot stand beside the code, as those of other proofs do,
// because package proof imports package machine.
//
// [machine.Queue]: https://pkg.go.dev/github.com/tenet-go/tenet/machine#Queue
package queueproof
