// Package raft has the API of github.com/hashicorp/raft v1.7.3, on Tenet's proved
// Raft core. It is for applications, which move by changing their import:
//
//	import "github.com/tenet-go/tenet/compat/raft"
//
// It keeps its FSM, its stores, its transport and its data directory, which
// hashicorp/raft can open again later. All servers of a cluster must move together.
//
// Nearly all types are aliases of those of hashicorp/raft, whose documentation
// applies. [docs/build/compat-raft.md] has the steps of a move, the differences,
// and what is proved.
//
// [docs/build/compat-raft.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/compat-raft.md
package raft
