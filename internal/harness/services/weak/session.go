package weak

import (
	"context"
	"math/big"
	"slices"

	"github.com/tenet-go/tenet/internal/check/protocols/ccv"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/machine"
)

// session carries its token from node to node, and makes one call at a time.
type session struct {
	// caller has no Client between calls.
	caller
	servedAt machine.NodeID
	steps    []step
}

// step is a read or write of a register: a key whose last value counts, and which
// only sessions use. The value is nil if a read has found none.
type step struct {
	key   string
	reads bool
	value *write
}

const sessionCount = 5

var registers = []string{"r/1", "r/2", "r/3"}

func newSessions() (all []*session) {
	for range sessionCount {
		all = append(all, &session{caller: caller{past: new(big.Int), token: emptyToken}})
	}
	return all
}

func (s *session) busy() bool { return s.Client != nil && !s.Killed() }

// resume continues a session at a client.
func (w *causalWorkload) resume(s *session, c *service.Client, f func(*caller) error) error {
	s.Client = c
	err := f(&s.caller)
	if s.Client = nil; err != nil {
		return err
	}
	if s.servedAt != 0 && s.servedAt != c.ID {
		w.moves++
	}
	s.servedAt = c.ID
	w.pastOf(c.ID).Or(w.pastOf(c.ID), s.past)
	return nil
}

// useRegister reads a register, or overwrites it, or replaces what it reads.
func (w *causalWorkload) useRegister(ctx context.Context, c *caller, s *session) (err error) {
	kind := c.Rand().IntN(4)
	next := &write{Write: kv.Write{Key: pick(c.Client, registers...), Blind: kind == 0}}
	if !next.Blind {
		if next.read, next.Context, err = w.readRegister(ctx, s, next.Key); err != nil || kind > 1 {
			return err
		}
	}
	s.steps = append(s.steps, step{key: next.Key, value: next})
	return w.write(ctx, c, next, 0)
}

func (w *causalWorkload) readRegister(ctx context.Context, s *session, key string) ([]*write, string, error) {
	found, seen, err := w.read(ctx, &s.caller, Read, key)
	if err != nil {
		return nil, "", err
	}
	read := step{key: key, reads: true}
	if len(found) > 0 {
		read.value = found[len(found)-1]
	}
	s.steps = append(s.steps, read)
	return found, seen, nil
}

// checkSessions waits until each node serves each session, and checks their history.
func (w *causalWorkload) checkSessions() {
	for _, s := range w.sessions {
		for _, key := range registers {
			read := func(ctx context.Context, c *service.Client) error {
				return w.resume(s, c, func(*caller) error {
					_, _, err := w.readRegister(ctx, s, key)
					return err
				})
			}
			w.Eventually(func() error { return w.Everywhere(read) })
		}
	}
	recorder := history.NewRecorder()
	for _, s := range slices.Concat(w.ended, w.sessions) {
		s.record(recorder)
	}
	if err := ccv.Check(context.Background(), recorder.History()); err != nil {
		w.Failf("causal consistency", "%v", err)
	}
}

// record adds the steps to a history. The checker does not look at times.
func (s *session) record(recorder *history.Recorder) {
	client := recorder.Client()
	for _, step := range s.steps {
		key, value := history.String(step.key), history.Nil
		if step.value != nil {
			value = history.String(step.value.String())
		}
		switch {
		case step.reads:
			client.Invoke("read", key, history.Nil)
			client.OK(value)
		case step.value.acknowledged:
			client.Invoke("write", key, value)
			client.OK(history.Nil)
		case step.value.refused == nil: // the session has gone on without it
			recorder.Client().Invoke("write", key, value)
		}
	}
}
