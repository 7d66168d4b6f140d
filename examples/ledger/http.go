package ledger

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// timeout ends a request if there is no quorum.
const timeout = 10 * time.Second

// Handler returns the HTTP API of a node that runs l:
//
//	POST /commands         apply the command in the body
//	GET  /accounts/{name}  read a balance
//	GET  /node/...         health, status and metrics
func Handler(node *replicated.Node, l *Ledger) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /commands", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<10))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		result, err := Do(ctx, node, string(body))
		respond(w, result, err)
	})
	mux.HandleFunc("GET /accounts/{name}", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		var amount uint64
		var failed error
		err := node.Read(ctx, func() { amount, failed = l.Balance(r.PathValue("name")) })
		respond(w, fmt.Sprint(amount), errors.Join(err, failed))
	})
	mux.Handle("GET /node/", http.StripPrefix("/node", monitor.Handler(node)))
	return mux
}

// Do applies a command, provided that every member's build knows it.
func Do(ctx context.Context, node *replicated.Node, command string) (string, error) {
	if strings.HasPrefix(strings.TrimSpace(command), "interest") {
		return node.DoVersion(ctx, interestVersion, command)
	}
	return node.Do(ctx, command)
}

func respond(w http.ResponseWriter, result string, err error) {
	switch {
	case errors.Is(err, replicated.ErrUnknown): // a retry could apply the command twice
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case strings.HasPrefix(result, rejected):
		http.Error(w, result, http.StatusUnprocessableEntity)
	default:
		_, _ = fmt.Fprintln(w, result) // the client is gone
	}
}
