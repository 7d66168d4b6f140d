package server

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/rsm"
)

// sharedEntriesVersion is the application version from which concurrent commands
// share log entries. Revisions come from the store, so nothing here needs a log index
// for each command.
//
// A new cluster begins with this version. An upgraded one activates it once its
// upgrade is final, because that ends the possibility of a rollback.
const sharedEntriesVersion = 4

var _ rsm.EntrySharer = withMetadata{}

func (withMetadata) SharedEntriesVersion() uint64 { return sharedEntriesVersion }

func (withMetadata) ActivatedWhenFinal(private.Key) {}
