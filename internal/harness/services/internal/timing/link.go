package timing

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/outcome"
)

// ErrLink is the cause of the errors that a Link injects.
var ErrLink = errors.New("the link has failed")

// Link fails and delays the calls of one client in all ways that their contract
// allows. Package replicated retries until a call's context ends, so faults of the
// cluster seldom reach a client's error paths.
type Link struct {
	Thread service.Thread
	// TTL is the scale of delays and outages.
	TTL time.Duration
	// Steady says that its only faults are those of Interrupt.
	Steady bool

	downUntil time.Time
}

// Interrupt fails all calls for a random time, which may exceed the TTL.
func (l *Link) Interrupt() {
	t := l.Thread
	l.downUntil = t.Scheduler.Now().Add(t.Jitter(4 * l.TTL >> (2 * t.Rand().IntN(3))))
}

// Call makes a call over a link.
func Call[T any](ctx context.Context, l *Link, call func(context.Context) (T, error)) (none T, _ error) {
	t, rt := l.Thread, l.Thread.Scheduler
	if rt.Now().Before(l.downUntil) {
		t.Linger(ctx, l.TTL>>t.Rand().IntN(8))
		return none, outcome.NotApplied(ErrLink)
	}
	if l.Steady {
		return call(ctx)
	}
	switch t.Rand().IntN(24) {
	case 0:
		l.Interrupt()
	case 1:
		return none, outcome.NotApplied(ErrLink)
	case 2: // the request arrives after later ones
		rt.AfterFunc(t.Jitter(2*l.TTL>>t.Rand().IntN(4)), func() {
			late, cancel := t.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_, _ = call(late) // no one waits for the response
		})
		return none, outcome.Unknown(ErrLink)
	case 3:
		_, _ = call(ctx) // the response is lost
		return none, outcome.Unknown(ErrLink)
	case 4, 5: // the response is slow
		result, err := call(ctx)
		t.Linger(ctx, l.TTL/2)
		return result, err
	}
	return call(ctx)
}
