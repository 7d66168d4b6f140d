package server

import (
	"net"
	"net/http"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// A start can wait for long: for room on the disk, for a migration, or for a cluster.
// This file answers probes meanwhile, so that no supervisor takes the process for hung.
// All other requests wait for the end of the start.

// slowStart is how long after its beginning a start makes probes wait too. A usual start
// then gives them the real response.
const slowStart = time.Second

const stillStarting = "the member is still starting: its log says what it waits for"

// answerProbes starts the HTTP server, and accepts connections at the ports.
func (s *Server) answerProbes(ports []clientPort) {
	var address net.Addr
	if s.config.Listener != nil { // otherwise the start is about to fail
		address = s.Addr()
	}
	s.grpcConns, s.httpConns = newHandoff(address), newHandoff(address)
	s.started = make(chan struct{})
	s.http = s.newHTTP(s.onceStarted(time.Now().Add(slowStart)))
	// A handoff fails only when it is closed.
	s.background.Go(func() { _ = s.http.Serve(s.httpConns) })
	s.acceptAll(ports)
}

// abandonStart undoes answerProbes.
func (s *Server) abandonStart() {
	s.stop(rpctypes.ErrGRPCStopped)
	// Neither a handoff nor a server with only that listener can fail.
	_ = s.grpcConns.Close()
	_ = s.httpConns.Close()
	_ = s.http.Close()
	s.background.Wait()
}

// onceStarted passes requests to s.routes. From the time slow on, probes do not wait for that.
func (s *Server) onceStarted(slow time.Time) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-s.started: // first, since select takes any case that is ready
			s.routes.ServeHTTP(w, r)
			return
		default:
		}
		var isSlow <-chan time.Time
		probe := startingProbe(r.URL.Path)
		if probe != nil {
			isSlow = time.After(time.Until(slow))
		}
		select {
		case <-s.started:
			s.routes.ServeHTTP(w, r)
		case <-isSlow:
			probe(w)
		case <-r.Context().Done():
		}
	}
}

// startingProbe returns the response to a health check during a start, or nil for another path.
func startingProbe(path string) func(http.ResponseWriter) {
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	switch first {
	case "livez": // a restart would only begin the wait anew
		return func(w http.ResponseWriter) { _, _ = w.Write([]byte("ok\n")) }
	case "readyz":
		return func(w http.ResponseWriter) { http.Error(w, stillStarting, http.StatusServiceUnavailable) }
	case "health":
		return func(w http.ResponseWriter) {
			writeJSON(w, http.StatusServiceUnavailable, map[string]string{"health": "false", "reason": stillStarting})
		}
	}
	return nil
}
