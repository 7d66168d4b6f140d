package monitor

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/tenet-go/tenet/replicated"
)

// Node is the subset of *replicated.Node that the handler uses.
type Node interface {
	Status() (replicated.Status, error)
	Ready(context.Context) error
	Done() <-chan struct{}
	Err() error
}

// catchUp is how long /ready waits until the application has applied everything
// that was committed at the time of the request.
const catchUp = 250 * time.Millisecond

// Handler serves GET requests for /live, /ready, /status and /metrics. It has
// no authentication, and its responses reveal the addresses of the cluster's
// nodes.
func Handler(n Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /live", func(w http.ResponseWriter, _ *http.Request) { answer(w, stopped(n)) })
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), catchUp)
		defer cancel()
		err := stopped(n)
		if err == nil {
			err = n.Ready(ctx)
		}
		answer(w, err)
	})
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		s, err := n.Status()
		if err != nil {
			answer(w, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		text := json.NewEncoder(w)
		text.SetIndent("", "  ")
		_ = text.Encode(s) // the client sees that the connection is lost
	})
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, _ *http.Request) {
		s, err := n.Status()
		known := &s
		if err != nil {
			known = nil
		}
		w.Header().Set("Content-Type", contentType)
		_, _ = w.Write(appendMetrics(nil, known))
	})
	return mux
}

// stopped returns why the node does not run, or nil.
func stopped(n Node) error {
	select {
	case <-n.Done():
		return fmt.Errorf("the node has stopped: %w", n.Err())
	default:
		return nil
	}
}

func answer(w http.ResponseWriter, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}
