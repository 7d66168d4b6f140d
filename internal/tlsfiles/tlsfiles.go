// Package tlsfiles lets a process start while its TLS files are being replaced.
// A certificate and its key cannot be replaced atomically, and a process that
// has just started has no earlier pair to fall back on.
package tlsfiles

import (
	"context"
	"errors"
	"io/fs"
	"time"
)

const (
	// Timeout is how long a replacement may take.
	Timeout  = 3 * time.Second
	interval = 20 * time.Millisecond
)

// Await calls load until it succeeds, [Timeout] has passed or ctx ends, and
// returns its last error. It does not retry if a file cannot be opened or read,
// so that a wrong path is reported at once.
func Await(ctx context.Context, load func() error) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	for {
		// If the process stalls past the deadline, there is one more attempt.
		last := ctx.Err() != nil
		if err := load(); err == nil || last || errors.As(err, new(*fs.PathError)) {
			return err
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
		}
	}
}
