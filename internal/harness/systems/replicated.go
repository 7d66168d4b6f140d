package systems

import "github.com/tenet-go/tenet/internal/harness/services/ledger"

// The systems of package replicated.
var (
	Replicated = ledger.System
	Persistent = ledger.PersistentSystem
)
