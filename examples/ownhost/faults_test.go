//go:build extended && linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/faulttest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// TestMain makes the test binary act as the program if its first argument is "node".
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "node" {
		os.Args = os.Args[1:]
		main()
		return
	}
	m.Run()
}

const replaceMember faulttest.Fault = "replace member"

// Three founders, and one spare node for each round of faults.
func TestLinearizableUnderFaults(t *testing.T) {
	t.Setenv("GORACE", "halt_on_error=1") // a race in a node fails the run
	program, err := os.Executable()
	require.NoError(t, err)
	command := func(n *faulttest.Node) []string {
		var peers []string
		for _, peer := range n.Cluster {
			peers = append(peers, peerAddress(peer))
		}
		return []string{
			program, "node", "-id", strconv.Itoa(n.ID), "-peers", strings.Join(peers, ","),
			"-file", "map", "-listen", clientAddress(n),
		}
	}
	round := []faulttest.Fault{
		faulttest.KillAll, faulttest.Kill, faulttest.AtLeader(faulttest.Kill),
		faulttest.AtLeader(faulttest.Partition), faulttest.AtLeader(faulttest.Pause), faulttest.AtLeader(replaceMember),
	}
	rounds := sample.Of(4)
	members := &replacer{members: []machine.NodeID{1, 2, 3}, spare: 4}

	faulttest.CheckWith(t, faulttest.Config{
		Nodes:    3 + rounds,
		Init:     func(n *faulttest.Node) []string { return append(command(n), "-init") },
		Command:  command,
		Workload: faulttest.Register(connect),
		Faults:   slices.Repeat(round, rounds),
		Seed:     sample.Seed(t),
	}, faulttest.Options{
		Leader: func(ctx context.Context, n *faulttest.Node) (bool, error) {
			view, err := statusOf(ctx, n)
			return int(view.Leader) == n.ID, err
		},
		CustomFaults: map[faulttest.Fault]faulttest.Injector{replaceMember: members.replace},
	})
	require.EqualValues(t, 4+rounds, members.spare, "every spare node has replaced a member")
	t.Log("the last members:", members.members)
}

// replacer replaces members while the workload runs.
type replacer struct {
	members []machine.NodeID
	spare   machine.NodeID
}

// replace swaps the leader for a spare node. It fails unless the leader has a
// snapshot, the spare node has installed one, and both nodes have seen the change.
func (r *replacer) replace(ctx context.Context, leader *faulttest.Node) (func(context.Context) error, error) {
	spare := leader.Cluster[r.spare-1]
	r.members = slices.DeleteFunc(append(r.members, r.spare), func(id machine.NodeID) bool { return int(id) == leader.ID })
	r.spare++
	admin := &client{cluster: leader.Cluster}

	if err := await(ctx, leader, "a compacted log", func(s status) bool { return s.SnapshotIndex > snapshotEntries }); err != nil {
		return nil, err
	}
	if err := admin.change(ctx, r.members); err != nil {
		return nil, err
	}
	// The spare node has never had data, so it cannot have restored its own snapshot.
	if err := await(ctx, spare, "an installed snapshot", func(s status) bool { return s.SnapshotsRestored > 0 }); err != nil {
		return nil, err
	}
	if err := await(ctx, leader, "its removal", func(s status) bool { return s.Membership.Removed }); err != nil {
		return nil, err
	}
	return nil, await(ctx, spare, "the new members", func(s status) bool {
		return !s.Membership.Changing && slices.Equal(s.Membership.Members, replog.Voters(r.members...))
	})
}

func await(ctx context.Context, n *faulttest.Node, what string, holds func(status) bool) error {
	return retry(ctx, func() error {
		view, err := statusOf(ctx, n)
		if err == nil && !holds(view) {
			return fmt.Errorf("node %d does not report %s: %+v", n.ID, what, view)
		}
		return err
	})
}

func retry(ctx context.Context, attempt func() error) error {
	var previous error
	for {
		err := attempt()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(previous, err) // the last error may only be the timeout
		case <-time.After(50 * time.Millisecond):
			previous = err
		}
	}
}

func clientAddress(n *faulttest.Node) string { return "127.0.0.1:" + n.Port("http") }
func peerAddress(n *faulttest.Node) string   { return "127.0.0.1:" + n.ProxyPort("http") }

func statusOf(ctx context.Context, n *faulttest.Node) (view status, err error) {
	r, err := request(ctx, http.MethodGet, clientAddress(n), "/status", "")
	if err != nil {
		return view, err
	}
	err = json.Unmarshal([]byte(r.body), &view)
	return view, err
}

// client stays with a node until that node refuses a request, as one does that
// is not a member.
type client struct {
	cluster []*faulttest.Node
	at      int
}

func connect(_ context.Context, n *faulttest.Node) (*client, error) {
	return &client{cluster: n.Cluster, at: n.ID - 1}, nil
}

func (c *client) do(ctx context.Context, method, path, body string) (response, error) {
	r, err := request(ctx, method, clientAddress(c.cluster[c.at]), path, body)
	var network *net.OpError
	switch {
	case errors.As(err, &network) && network.Op == "dial", r.status == http.StatusServiceUnavailable:
		c.at = (c.at + 1) % len(c.cluster)
		return r, fmt.Errorf("%w: %s", errors.Join(faulttest.ErrNotApplied, err), strings.TrimSpace(r.body))
	case err == nil && r.status >= 300 && r.status != http.StatusNotFound:
		return r, fmt.Errorf("status %d: %s", r.status, r.body)
	}
	return r, err
}

func (c *client) Write(ctx context.Context, key, value int) error {
	_, err := c.do(ctx, http.MethodPut, fmt.Sprint("/keys/", key), strconv.Itoa(value))
	return err
}

func (c *client) Read(ctx context.Context, key int) (int, error) {
	r, err := c.do(ctx, http.MethodGet, fmt.Sprint("/keys/", key), "")
	if err != nil || r.status == http.StatusNotFound {
		return 0, err
	}
	return strconv.Atoi(r.body)
}

// change retries after any error, because the request is idempotent.
func (c *client) change(ctx context.Context, members []machine.NodeID) error {
	body, err := json.Marshal(members)
	if err != nil {
		return err
	}
	return retry(ctx, func() error {
		_, err := c.do(ctx, http.MethodPut, "/members", string(body))
		return err
	})
}
