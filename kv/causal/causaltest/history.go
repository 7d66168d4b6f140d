package causaltest

import (
	"context"

	"github.com/tenet-go/tenet/internal/check/protocols/ccv"
	"github.com/tenet-go/tenet/linearizability/history"
)

// judge gives what the sessions have seen to the checker of histories, as that of
// registers in which the last writer wins. Keys of which values are deleted are left
// out: a deletion has no place in the order of values.
func (g *Ghost) judge() error {
	deleted := make([]bool, mostKeys+1)
	for _, op := range g.config.Ops {
		deleted[op.Key] = deleted[op.Key] || op.Kind == Delete
	}
	recorder := history.NewRecorder()
	sessions := make([]*history.Client, len(g.tokens))
	for i := range sessions {
		sessions[i] = recorder.Client()
	}
	for k, op := range g.config.Ops {
		f, session, key := g.fates[k], sessions[op.Session-1], history.Int(int64(op.Key))
		switch {
		case deleted[op.Key] || f.status == waiting:
		case op.Kind == Read:
			last := history.Nil
			if len(f.values) > 0 {
				last = history.Int(int64(f.values[len(f.values)-1]))
			}
			session.Invoke("read", key, history.Nil)
			session.OK(last)
		case f.status == told:
			session.Invoke("write", key, history.Int(int64(k+1)))
			session.OK(history.Nil)
		default: // the session goes on without it
			recorder.Client().Invoke("write", key, history.Int(int64(k+1)))
		}
	}
	return ccv.Check(context.Background(), recorder.History())
}
