package main

import (
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// monitorConns limits the connections of the monitoring port, so that they
	// cannot take the file descriptors of the store.
	monitorConns = 16
	// monitorGrace is how long a connection is sure to have for its request.
	monitorGrace = 50 * time.Millisecond
	// monitorTimeout ends the connections of clients that are stuck.
	monitorTimeout = 10 * time.Second
)

// monitorRoutes answers the probes also while the start waits, as for room on the disk.
type monitorRoutes struct {
	started atomic.Pointer[http.Handler]
}

func (m *monitorRoutes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch handler := m.started.Load(); {
	case handler != nil:
		(*handler).ServeHTTP(w, r)
	case r.URL.Path == "/live": // a restart would only begin the wait anew
		_, _ = io.WriteString(w, "ok\n") // the client is gone
	default:
		http.Error(w, "the member is still starting: its log says what it waits for", http.StatusServiceUnavailable)
	}
}

// serveMonitor serves the monitoring port until its listener is closed.
func serveMonitor(l net.Listener, handler http.Handler) {
	limited := &monitorListener{Listener: l, open: map[net.Conn]time.Time{}}
	server := &http.Server{Handler: handler, ConnState: limited.track, ReadTimeout: monitorTimeout, WriteTimeout: monitorTimeout}
	server.SetKeepAlivesEnabled(false)
	_ = server.Serve(limited) // it always returns an error
}

// monitorListener has at most monitorConns connections. A new one replaces one
// that has sent no request, because idle clients must not make a probe fail.
type monitorListener struct {
	net.Listener
	mu sync.Mutex
	// open has the time at which each connection was admitted, or zero once its
	// request has arrived.
	open map[net.Conn]time.Time
}

func (l *monitorListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	for !l.admit(conn) {
		time.Sleep(monitorGrace / 10)
	}
	return conn, nil
}

// admit adds a connection, and reports whether there was room for it.
func (l *monitorListener) admit(conn net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.open) == monitorConns {
		idle := l.longestIdle()
		if idle == nil {
			return false
		}
		_ = idle.Close() // nothing was written
		delete(l.open, idle)
	}
	l.open[conn] = time.Now()
	return true
}

// longestIdle returns the oldest connection that has sent no request within
// monitorGrace, or nil.
func (l *monitorListener) longestIdle() (idle net.Conn) {
	oldest := time.Now().Add(-monitorGrace)
	for conn, since := range l.open {
		if !since.IsZero() && since.Before(oldest) {
			idle, oldest = conn, since
		}
	}
	return idle
}

// track is the server's ConnState hook.
func (l *monitorListener) track(conn net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, admitted := l.open[conn]
	switch {
	case state == http.StateClosed:
		delete(l.open, conn)
	case state == http.StateActive && admitted:
		l.open[conn] = time.Time{}
	}
}
