package server

import (
	"cmp"
	"context"

	"github.com/tenet-go/tenet/replicated"
)

// Shutdown calls [Server.Close]. Every Tenet service has a Shutdown method.
func (s *Server) Shutdown(ctx context.Context) error { return s.Close(ctx) }

// Done returns a channel that is closed when the server stops serving clients.
func (s *Server) Done() <-chan struct{} { return s.running.Done() }

// Err returns why the server has stopped, or nil while it runs.
func (s *Server) Err() error {
	if s.running.Err() == nil {
		return nil
	}
	return cmp.Or(s.failure(), s.node.Err(), replicated.ErrClosed)
}
