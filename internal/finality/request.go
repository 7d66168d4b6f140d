package finality

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// Kind is the kind of connection on which a tool asks a host to finalize its upgrade. The
// connection is the request.
const Kind = "host: finalize the upgrade"

const (
	// Timeout is how long a host works on such a request.
	Timeout = 20 * time.Second
	// responseTimeout is how long it then tries to send the response.
	responseTimeout = 5 * time.Second
	// maxResponse bounds the size of a response, in bytes.
	maxResponse = 1 << 20
)

// response is sent as JSON.
type response struct {
	Final bool   `json:"final"`
	Error string `json:"error,omitempty"`
}

// Respond sends the outcome of a request.
func Respond(rt *sched.Scheduler, conn net.Conn, err error) {
	r := response{Final: err == nil}
	if err != nil {
		r.Error = err.Error()
	}
	_ = conn.SetDeadline(rt.Now().Add(responseTimeout))
	_ = json.NewEncoder(conn).Encode(r) // the tool reports what is missing
}

// Await returns the outcome of a request, and closes the connection.
func Await(ctx context.Context, conn net.Conn) error {
	defer conn.Close()
	// A read does not observe ctx, but ends when the connection is closed.
	stop := sched.Of(conn).OnDone(ctx, func() { conn.Close() })
	defer stop()

	var r response
	err := json.NewDecoder(io.LimitReader(conn, maxResponse)).Decode(&r)
	switch {
	case err == nil && r.Final:
		return nil
	case err == nil:
		return errors.New(r.Error)
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		return errors.New("the node closed the connection: it runs release 7, or is starting or stopping")
	}
}
