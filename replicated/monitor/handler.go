package monitor

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/tenet-go/tenet/replicated"
)

// Node is the subset of *replicated.Node that the handler uses. [Of] adapts the
// other services.
type Node interface {
	Status() (replicated.Status, error)
	Ready(context.Context) error
	Done() <-chan struct{}
	Err() error
}

// catchUp is how long /ready waits until the application has applied everything
// that was committed at the time of the request. That takes a follower two round
// trips, which may cross continents. The response is in time for a probe of 2 s.
const catchUp = 1500 * time.Millisecond

// Handler serves GET requests for /live, /ready, /problems, /status and
// /metrics. It has no authentication, and its responses reveal the addresses of
// the cluster's nodes.
func Handler(n Node) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /live", func(w http.ResponseWriter, _ *http.Request) { answer(w, stopped(n)) })
	mux.HandleFunc("GET /ready", func(w http.ResponseWriter, r *http.Request) { answer(w, ready(r.Context(), n)) })
	mux.HandleFunc("GET /problems", func(w http.ResponseWriter, r *http.Request) {
		s, err := inspect(r.Context(), n)
		if err != nil {
			answer(w, err)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		for _, problem := range s.problems {
			fmt.Fprintln(w, strings.ReplaceAll(problem, "\n", "; "))
		}
	})
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, r *http.Request) {
		s, err := inspect(r.Context(), n)
		if err != nil {
			answer(w, err)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		text := json.NewEncoder(w)
		text.SetIndent("", "  ")
		_ = text.Encode(s.body) // the client sees that the connection is lost
	})
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", contentType)
		_, _ = w.Write(metrics(r.Context(), n))
	})
	return mux
}

// ready returns why the node cannot serve, or nil.
func ready(ctx context.Context, n Node) error {
	if err := stopped(n); err != nil {
		return err
	}
	if s, ok := n.(service); ok {
		return s.Ready(ctx) // it has its own timeout
	}
	ctx, cancel := context.WithTimeout(ctx, catchUp)
	defer cancel()
	return n.Ready(ctx)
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
