package applier

import (
	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
	"github.com/tenet-go/tenet/rsm"
)

// dropAmbiguousHashes replaces the exact hash by the loose one for each result of Typed that
// has two spellings. Otherwise it would contradict what a peer has stored under Go 1.26.
func (a *Applier) dropAmbiguousHashes(entries []rsm.Logged, exact, loose []uint64) {
	for i := range entries {
		e := &entries[i]
		isTyped := exact[i] != loose[i]
		if !isTyped || !resulthash.HasTwoSpellings(typedresult.Compared(e.Outcome.Result)) {
			continue
		}
		// Release 6 had no shared entries.
		if a.config.Runs.Find(e.Index) == nil {
			exact[i] = loose[i]
		}
	}
}
