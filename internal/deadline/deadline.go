// Package deadline translates between a context and the deadline for load shedding,
// which the stages of a service take as an argument. Only calls with a deadline are
// shed. It also carries a deadline across the wire, so that no link is kept busy with
// responses for callers that have left: see [Expiring].
package deadline

import (
	"context"
	"time"
)

// Of returns the deadline for load shedding of a call, or zero for none. A service
// reads it where the call enters, and uses ctx only for cancellation from there on.
func Of(ctx context.Context) time.Time {
	deadline, _ := ctx.Deadline()
	return deadline
}

// Hide returns a context that ends with ctx, but reports no deadline. It exempts an
// internal command from load shedding where that has to pass through a public method.
func Hide(ctx context.Context) context.Context { return hidden{ctx} }

type hidden struct{ context.Context }

func (hidden) Deadline() (time.Time, bool) { return time.Time{}, false }

// Renewal returns a context for the renewal of a lease. As with Hide, the command is
// not shed. It may also overtake the commands that wait at its node or client, because
// they can wait for longer than the lease lasts. Only a context can carry that mark
// through a user's wrapper of a node.
func Renewal(ctx context.Context) context.Context {
	return context.WithValue(Hide(ctx), renewalKey{}, true)
}

// IsRenewal reports whether ctx is derived from a result of Renewal.
func IsRenewal(ctx context.Context) bool { return ctx.Value(renewalKey{}) != nil }

type renewalKey struct{}
