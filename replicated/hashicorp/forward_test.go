package hashicorp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// deploymentSetting has a value that only the servers of one cluster share. Requests
// carry it, since Tenet does not see the application's own connections, and the address
// of a former leader may by now be that of another cluster's server.
const deploymentSetting = "deployment"

var errOtherDeployment = errors.New("the request is from another deployment")

// apiRequest is what only the leader can do. One field is set besides Deployment and Deadline.
type apiRequest struct {
	Deployment string
	Deadline   time.Time
	Command    string
	Voters     []raft.Server
	Demoted    raft.ServerID
	// Returning asks whether a server has moved, and Moved readmits it.
	Returning, Moved raft.Server
}

type apiResponse struct {
	Result, Error string
	NotApplied    bool
}

// apiAddress returns where the server at an address takes requests.
func apiAddress(address raft.ServerAddress) string {
	host, _, _ := net.SplitHostPort(string(address)) // a mistake shows when it is dialed
	return net.JoinHostPort(host, "8000")
}

// forward passes a request to the leader, until it may have had an effect.
func (s *server) forward(ctx context.Context, q apiRequest) (string, error) {
	for {
		result, err := s.execute(ctx, q)
		if leader := s.raft.Leader(); errors.Is(err, raft.ErrNotLeader) && leader != "" {
			result, err = s.send(ctx, leader, q)
		}
		if !errors.Is(err, machine.ErrNotApplied) || s.Err() != nil {
			return result, err
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return "", err
		}
	}
}

func (s *server) execute(ctx context.Context, q apiRequest) (string, error) {
	switch {
	case q.Command != "":
		return s.apply(ctx, []byte(q.Command))
	case s.raft.State() != raft.Leader:
		return "", outcome.NotApplied(raft.ErrNotLeader)
	case q.Voters != nil:
		return "", s.change(ctx, q.Voters)
	case q.Demoted != "":
		return "", s.demote(ctx, q.Demoted)
	case q.Moved.ID != "":
		return "", s.readmit(ctx, q.Moved)
	case s.hasMoved(q.Returning):
		return "moved", nil
	}
	return "", nil
}

// send makes a request on a connection of its own.
func (s *server) send(ctx context.Context, to raft.ServerAddress, q apiRequest) (string, error) {
	dialing, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := s.process.Config.Network.Dial(dialing, apiAddress(to))
	if err != nil {
		return "", outcome.NotApplied(err)
	}
	defer conn.Close()
	q.Deployment = s.process.Settings[deploymentSetting]
	q.Deadline, _ = ctx.Deadline()
	var r apiResponse
	switch err := cmp.Or(conn.SetDeadline(q.Deadline), json.NewEncoder(conn).Encode(q), json.NewDecoder(conn).Decode(&r)); {
	case err != nil:
		return "", outcome.Unknown(err)
	case r.NotApplied:
		return "", outcome.NotApplied(errors.New(r.Error))
	case r.Error != "":
		return "", outcome.Unknown(errors.New(r.Error))
	}
	return r.Result, nil
}

func (s *server) serve() {
	for {
		conn, err := s.listener.Accept()
		if err != nil {
			return
		}
		go s.respond(conn)
	}
}

// executeOwn refuses a request from another cluster, whose sender may then try elsewhere.
func (s *server) executeOwn(ctx context.Context, q apiRequest) (string, error) {
	if q.Deployment != s.process.Settings[deploymentSetting] {
		return "", outcome.NotApplied(errOtherDeployment)
	}
	return s.execute(ctx, q)
}

func (s *server) respond(conn net.Conn) {
	defer conn.Close()
	var q apiRequest
	if conn.SetDeadline(time.Now().Add(time.Minute)) != nil || json.NewDecoder(conn).Decode(&q) != nil {
		return
	}
	ctx, cancel := context.WithDeadline(context.Background(), q.Deadline)
	defer cancel()
	result, err := s.executeOwn(ctx, q)
	r := apiResponse{Result: result, NotApplied: errors.Is(err, machine.ErrNotApplied)}
	if err != nil {
		r.Error = err.Error()
	}
	_ = json.NewEncoder(conn).Encode(r) // or else the outcome is unknown
}
