package server

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// handshakes runs the TLS handshakes of clients. They call Config.AdjustTLS and the
// functions that it sets, so any client can trigger a fault in those.
type handshakes struct {
	stuck atomic.Int64 // the handshakes that run has given up on, until they end

	mu     sync.Mutex
	panics uint64
	logged time.Time // of the last panic in the log
}

// maxStuckHandshakes is the number of stuck handshakes at which no new one begins.
const maxStuckHandshakes = 1024

var errHandshakeStuck = errors.New("a handshake is stuck in this server: check that Config.AdjustTLS and the functions that it sets return, and that the TLS files can be read")

// run does a handshake, and returns a panic as an error. The connection's deadline
// ends any handshake that waits for the client. run gives up on any other.
func (h *handshakes) run(conn *tls.Conn, logger *slog.Logger) error {
	if h.stuck.Load() >= maxStuckHandshakes {
		return errHandshakeStuck
	}
	result := make(chan error, 1)
	go func() {
		defer func() {
			if value := recover(); value != nil {
				result <- h.report(value, logger)
			}
		}()
		result <- conn.Handshake()
	}()
	select {
	case err := <-result:
		return err
	case <-time.After(handshakeTimeout + time.Second):
	}
	h.stuck.Add(1)
	go func() {
		<-result //nolint:errcheck // the connection has failed already
		h.stuck.Add(-1)
	}()
	return errHandshakeStuck
}

// report counts a panic that was just recovered, and logs one stack in a minute.
func (h *handshakes) report(value any, logger *slog.Logger) error {
	err := fmt.Errorf("the application's Config.AdjustTLS, or a function that it sets, panicked: %.512s", fmt.Sprint(value))
	h.mu.Lock()
	defer h.mu.Unlock()
	h.panics++
	if time.Since(h.logged) >= time.Minute {
		h.logged = time.Now()
		logger.Error("a callback of the application panicked, and the node continues", "error", err, "panics", h.panics, "stack", string(debug.Stack()))
	}
	return err
}
