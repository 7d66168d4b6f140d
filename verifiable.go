package tenet

import (
	"io"

	"github.com/tenet-go/tenet/internal/longpoll"
	"github.com/tenet-go/tenet/internal/private"
	kv "github.com/tenet-go/tenet/kv/client"
	lock "github.com/tenet-go/tenet/lock/client"
)

// These wrappers add rsm.Digester to the services. The services themselves must
// not have it: a state machine that embeds one would inherit a digest of only a
// part of its state.
//
// A node does not start the clock of a wrapped service. Service.At does.

type verifiableKV struct{ *kv.Service }

// Digest implements rsm.Digester. Equal states have equal snapshots.
func (s verifiableKV) Digest() io.WriterTo { return s.Snapshot() }

// sharedKVVersion is the version from which the commands of StartKV share log entries.
// The store counts its own revisions, and ignores the log index.
const sharedKVVersion = 1

// ApplicationVersion and SharedEntriesVersion implement rsm.EntrySharer.
func (verifiableKV) ApplicationVersion() uint64   { return sharedKVVersion }
func (verifiableKV) SharedEntriesVersion() uint64 { return sharedKVVersion }

// ActivatedByHand keeps a new cluster at version 0. Programs open the store's data and
// backups with state machines of their own, which would stop at a required version.
func (verifiableKV) ActivatedByHand(private.Key) {}

type verifiableLocks struct{ *lock.Service }

func newVerifiableLocks(service *lock.Service) verifiableLocks {
	s := verifiableLocks{service}
	longpoll.Adopt(s) // otherwise a node serves no long polls for a wrapper
	return s
}

// Digest implements rsm.Digester. Equal states have equal snapshots.
func (s verifiableLocks) Digest() io.WriterTo { return s.Snapshot() }

// ApplicationVersion implements rsm.Versioned. A wrapper does not inherit the
// service's version, without which it could not apply batches.
func (s verifiableLocks) ApplicationVersion() uint64 { return private.VersionOf(s.Service) }
