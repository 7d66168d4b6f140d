package hashicorp

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/tenet-go/tenet/faulttest"
)

// client sends commands to the leader, and reads from its own node. So a follower
// that has diverged, or that never catches up, fails the test too.
type client struct{ node *faulttest.Node }

func connect(_ context.Context, n *faulttest.Node) (client, error) { return client{n}, nil }

func (c client) Write(ctx context.Context, key, value int) error {
	_, err := c.apply(ctx, command{Key: key, Value: value})
	return err
}

func (c client) CompareAndSet(ctx context.Context, key, expected, value int) (bool, error) {
	r, err := c.apply(ctx, command{Key: key, Value: value, Expected: &expected})
	return r.Stored, err
}

// Read is linearizable, because the empty command follows all completed writes.
func (c client) Read(ctx context.Context, key int) (int, error) {
	r, err := c.apply(ctx, command{})
	if err != nil {
		return 0, err
	}
	return post[int](ctx, c.node, "read", query{Key: key, Index: r.Index})
}

func (c client) apply(ctx context.Context, cmd command) (result, error) {
	s, err := post[status](ctx, c.node, "status", struct{}{})
	if err != nil {
		return result{}, fmt.Errorf("%w: %w", faulttest.ErrNotApplied, err)
	}
	id, err := strconv.Atoi(string(s.Leader))
	if err != nil {
		return result{}, fmt.Errorf("%w: node %d knows no leader", faulttest.ErrNotApplied, c.node.ID)
	}
	return post[result](ctx, c.node.Cluster[id-1], "apply", cmd)
}

func isLeader(ctx context.Context, n *faulttest.Node) (bool, error) {
	s, err := post[status](ctx, n, "status", struct{}{})
	return s.Leading, err
}

func post[Out any](ctx context.Context, n *faulttest.Node, path string, in any) (out Out, err error) {
	body, err := json.Marshal(in)
	if err != nil {
		return out, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+loopback(n.Port("http"))+"/"+path, bytes.NewReader(body))
	if err != nil {
		return out, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return out, err
	}
	defer response.Body.Close() //nolint:errcheck // it is only read
	if body, err = io.ReadAll(response.Body); err != nil {
		return out, err
	}
	switch response.StatusCode {
	case http.StatusOK:
		err = json.Unmarshal(body, &out)
		return out, err
	case statusRefused:
		return out, fmt.Errorf("%w: node %d: %s", faulttest.ErrNotApplied, n.ID, body)
	}
	return out, fmt.Errorf("node %d: %s", n.ID, body)
}

func loopback(port string) string { return "127.0.0.1:" + port }
