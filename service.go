package tenet

import (
	"context"
	"errors"
	"time"
)

// Service is one running node of any of Tenet's services. Its methods are safe
// for concurrent use.
type Service interface {
	// Shutdown stops the node gracefully: it rejects new requests, waits for those
	// in flight, and transfers leadership if it has it. If ctx ends first, the node
	// stops without them, though a stalled disk can still delay it by several
	// seconds. Call Shutdown after a failure too, to unlock the data directory. It
	// may be called more than once.
	//
	// A service's own Shutdown lists the calls that it fails instead of waiting,
	// such as waits for locks.
	Shutdown(ctx context.Context) error
	// Done returns a channel that is closed when the node has stopped.
	Done() <-chan struct{}
	// Err returns nil while the node runs. After Done is closed, it returns the
	// failure that stopped the node, such as a disk error, or else ErrClosed.
	Err() error
}

// shutdownTimeout limits the graceful part of Wait.
const shutdownTimeout = 10 * time.Second

// Wait blocks until ctx ends or the service stops, and then shuts it down, with
// 10 seconds for requests in flight and for work under a lock. It returns the
// failure that stopped the service, or else the result of Shutdown. Call it at the
// end of main.
func Wait(ctx context.Context, s Service) error {
	select {
	case <-ctx.Done():
	case <-s.Done():
	}
	failure := s.Err()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	err := s.Shutdown(ctx)
	if failure != nil && !errors.Is(failure, ErrClosed) {
		return failure
	}
	return err
}
