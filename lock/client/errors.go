package client

import (
	"errors"

	"github.com/tenet-go/tenet/internal/outcome"
)

// Errors returned by this package. Test for them with [errors.Is]. ErrLost,
// ErrExpired and ErrReleased explain why a lock is no longer held;
// context.Cause of [Held.Context] returns one of them.
var (
	// ErrLost means that the session could not be renewed in time. The service may
	// keep the session a little longer. Once the session expires, other clients
	// can acquire the lock.
	ErrLost = errors.New("contact with the lock service was lost")
	// ErrExpired means that the service has ended the session, or that another
	// cluster has taken its place. Another client may already hold the lock.
	ErrExpired = errors.New("the session has expired")
	// ErrReleased means that Unlock or Close was called.
	ErrReleased = errors.New("the lock was released")
	// ErrBusy means that a non-blocking request found the lock unavailable.
	ErrBusy = errors.New("the lock is not free")
	// ErrClosed means that [Locks.Close] was called, or that the underlying node
	// or connection was closed.
	ErrClosed = outcome.Closed("closed")
)
