package processes

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/rsm"
)

func start(s *processtest.Settings) (processtest.Node, error) {
	return faultrun.OnHost(s, func(h *host.Host) (faultrun.Handler, error) {
		// A node that misses about 30 writes needs a snapshot of several chunks.
		store, err := group.Start(h, group.Config{Interval: 30 * time.Millisecond, Patience: 500 * time.Millisecond, LogBytes: 4 << 10, MessageBytes: 512})
		return node{store}.serve, err
	})
}

type node struct{ store *group.Store }

// request is a read of a key, or a write. Requests and answers are JSON.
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

func (n node) serve(ctx context.Context, text string) (string, error) {
	var r request
	session := &kv.Session{}
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return "", faultrun.NoEffect(err)
	}
	if err := session.Resume(r.Token); err != nil {
		return "", faultrun.NoEffect(err)
	}
	a, err := n.do(kv.WithSession(ctx, session), &r)
	if errors.Is(err, rsm.ErrNotApplied) {
		return "", faultrun.NoEffect(err)
	} else if err != nil {
		return "", err
	}
	a.Token = session.Token()
	b, err := json.Marshal(a)
	return string(b), err
}

func (n node) do(ctx context.Context, r *request) (a answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, sessionTime)
	defer cancel()
	if r.Write != nil {
		return a, n.store.Write(ctx, *r.Write)
	}
	a.Siblings, err = n.store.Read(ctx, r.Key)
	return a, err
}

// ask sends a request to a node.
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
