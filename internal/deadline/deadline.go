// Package deadline lets Tenet's own services exempt their internal commands
// from load shedding, which applies only to calls with a deadline.
package deadline

import (
	"context"
	"time"
)

// Hide returns a context that ends with ctx, but reports no deadline.
func Hide(ctx context.Context) context.Context { return hidden{ctx} }

type hidden struct{ context.Context }

func (hidden) Deadline() (time.Time, bool) { return time.Time{}, false }
