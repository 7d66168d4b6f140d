package processes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/rsm"
)

// program is what the processes run.
var program = processtest.Register("causal", start)

func start(s *processtest.Settings) (processtest.Node, error) {
	h, err := host.Open(host.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		SegmentBytes: 64 << 10, // so that old files are removed
	})
	if err != nil {
		return nil, err
	}
	// A node that misses some 30 writes needs an image, which has several parts.
	store, err := group.Start(h, group.Config{Interval: 30 * time.Millisecond, Patience: 500 * time.Millisecond, LogBytes: 4 << 10, MessageBytes: 512})
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return &node{h, store}, nil
}

// node is a node in its process.
type node struct {
	*host.Host
	store *group.Store
}

// request is a read of a key, or a write. It travels as JSON, like its answer.
type request struct {
	Token string
	Key   string
	Write *kv.Write
}

type answer struct {
	Token string
	kv.Siblings
}

// sessionTime is how long a request waits for a node that is behind its session.
const sessionTime = 100 * time.Millisecond

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, text string) (string, error) {
	var r request
	session := &kv.Session{}
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return "", fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	}
	if err := session.Resume(r.Token); err != nil {
		return "", fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	}
	a, err := n.do(kv.WithSession(ctx, session), &r)
	if errors.Is(err, rsm.ErrNotApplied) {
		return "", fmt.Errorf("%w: %w", processtest.ErrNoEffect, err)
	} else if err != nil {
		return "", err
	}
	a.Token = session.Token()
	b, err := json.Marshal(a)
	return string(b), err
}

func (n *node) do(ctx context.Context, r *request) (a answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, sessionTime)
	defer cancel()
	if r.Write != nil {
		return a, n.store.Write(ctx, *r.Write)
	}
	a.Siblings, err = n.store.Read(ctx, r.Key)
	return a, err
}

// Close implements processtest.Node.
func (n *node) Close(context.Context) error { return n.Host.Close() }

// ask lets a node answer a request.
func ask(ctx context.Context, m *processtest.Member, r request) (a answer, err error) {
	b, err := json.Marshal(r)
	if err != nil {
		return a, err
	}
	text, err := m.Ask(ctx, string(b))
	if err != nil {
		return a, err
	}
	err = json.Unmarshal([]byte(text), &a)
	return a, err
}
