package client

import (
	"errors"

	"github.com/tenet-go/tenet/internal/outcome"
)

// The errors of locks, for errors.Is. The first three say why a lock is held no
// more, and are the cause of its context's end.
var (
	// ErrLost means that the session could not be renewed in time. The service
	// may believe in it for a little longer, and then others may get the lock.
	ErrLost = errors.New("contact with the lock service was lost")
	// ErrExpired means that the service has ended the session. Others may have
	// the lock already.
	ErrExpired = errors.New("the session has expired")
	// ErrReleased means that Unlock or Close was called.
	ErrReleased = errors.New("the lock was released")
	// ErrBusy means that a lock is not free, for who does not want to wait.
	ErrBusy = errors.New("the lock is not free")
	// ErrClosed means that Locks.Close was called, or that the node or client
	// below it was closed.
	ErrClosed = outcome.Closed("closed")
)
