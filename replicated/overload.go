package replicated

import "github.com/tenet-go/tenet/internal/admission"

// A command passes two gates. The session's gate bounds what one node or client
// has on the links to the leader. The leader's gate bounds what all sessions
// together have in the log and in front of Apply. A slot is freed when the
// command completes, not when its caller gives up.

// ErrOverloaded means that Do rejected a command that would have queued too
// long to meet its deadline. The error also matches ErrNotApplied. Retry later,
// or reduce the load.
var ErrOverloaded = admission.ErrOverloaded
