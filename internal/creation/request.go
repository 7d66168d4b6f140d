package creation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/sched"
)

// Kind is the kind of connection that carries one Request.
const Kind = "host: create the cluster"

const (
	// transferTimeout is how long a node waits to read a request, or to write a response.
	transferTimeout = 5 * time.Second
	// maxMessage bounds the size of each, in bytes.
	maxMessage = 1 << 20
)

// Request is one step of an init. It is sent as JSON.
type Request struct {
	// Accepted is the Response.Proposal that the node may create. With "", it only asks its
	// members.
	Accepted string `json:"accepted,omitempty"`
}

// Response is sent as JSON.
type Response struct {
	// Exists means that the node has a cluster, and ClusterID is its ID, if it has one.
	Exists    bool   `json:"exists,omitempty"`
	ClusterID string `json:"cluster_id,omitempty"`
	// Proposal is the ID of the cluster that the node could create, or "".
	Proposal string `json:"proposal,omitempty"`
	// Delay is Rule.Delay, beside a Proposal.
	Delay time.Duration `json:"delay,omitempty"`
	// Obstacle says why the init is not complete, and IsLasting that waiting will not help.
	Obstacle  string `json:"obstacle,omitempty"`
	IsLasting bool   `json:"lasting,omitempty"`
}

// Waits returns the response of a node that has decided to stay empty.
func (r Rule) Waits(d clusterid.Decision) Response {
	if d.Proposal != "" {
		return Response{Proposal: d.Proposal, Delay: r.Delay}
	}
	return Response{Obstacle: d.Reason.Error(), IsLasting: errors.Is(d.Reason, clusterid.ErrNoInit)}
}

// Serve handles a connection, and closes it. refusal is why the caller may not ask, or nil.
func Serve(rt *sched.Scheduler, conn net.Conn, refusal error, handle func(Request) Response) {
	defer conn.Close()
	_ = conn.SetDeadline(rt.Now().Add(transferTimeout)) // or else the read fails
	var request Request
	if err := json.NewDecoder(io.LimitReader(conn, maxMessage)).Decode(&request); err != nil {
		return // the caller reports it
	}
	var response Response
	if refusal != nil {
		response = Response{Obstacle: refusal.Error(), IsLasting: true}
	} else {
		response = handle(request)
	}
	_ = conn.SetDeadline(rt.Now().Add(transferTimeout))
	_ = json.NewEncoder(conn).Encode(response) // the caller reports what is missing
}

// Call sends a request, and closes the connection.
func Call(ctx context.Context, conn net.Conn, request Request) (Response, error) {
	defer conn.Close()
	// A read does not observe ctx, but ends when the connection is closed.
	stop := sched.Of(conn).OnDone(ctx, func() { conn.Close() })
	defer stop()

	var response Response
	err := json.NewEncoder(conn).Encode(request)
	if err == nil {
		err = json.NewDecoder(io.LimitReader(conn, maxMessage)).Decode(&response)
	}
	if err != nil {
		return Response{}, fmt.Errorf("the node has not responded, so it is starting, stopping or of release 7: %w", err)
	}
	return response, nil
}
