package processes

import (
	"context"
	"errors"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/linearizability/history"
)

// session is a client that carries its token from node to node.
type session struct {
	name   string
	random *rand.Rand
	token  string
	writes int // attempted so far

	recorder *history.Recorder
	client   *history.Client
	tally
}

// tally counts the operations of sessions.
type tally struct{ answered, unknown, moves, siblings int }

// run reads and writes until the context ends. It completes the operation in
// progress.
func (s *session) run(ctx context.Context, nodes []*processtest.Member) {
	at, served := s.random.IntN(len(nodes)), -1
	for ctx.Err() == nil {
		err := s.operate(nodes[at])
		if err == nil {
			if served >= 0 && served != at {
				s.moves++
			}
			served = at
		}
		wait := 8 * time.Millisecond
		if err != nil {
			wait = 20 * time.Millisecond // the node may be down
		}
		if err != nil || s.random.IntN(4) == 0 {
			at = s.random.IntN(len(nodes))
		}
		processtest.Sleep(ctx, processtest.Between(s.random, 0, wait))
	}
}

// operate reads a key, or overwrites it, or replaces what it reads.
func (s *session) operate(m *processtest.Member) error {
	key, kind := strconv.Itoa(s.random.IntN(keyCount)), s.random.IntN(4)
	if kind == 0 {
		return s.write(m, kv.Write{Key: key, Blind: true})
	}
	found, err := s.read(m, key)
	if err != nil || kind > 1 {
		return err
	}
	return s.write(m, kv.Write{Key: key, Context: found.Context})
}

// read records the last of the values, as a register would return it. Operations
// are recorded when they have ended: the checker does not look at times.
func (s *session) read(m *processtest.Member, key string) (kv.Siblings, error) {
	a, err := ask(context.Background(), m, request{Token: s.token, Key: key})
	if err != nil {
		return a.Siblings, err
	}
	last := history.Nil
	if len(a.Values) > 0 {
		last = history.String(a.Values[len(a.Values)-1])
	}
	if len(a.Values) > 1 {
		s.siblings++
	}
	s.client.Invoke("read", history.String(key), history.Nil)
	s.client.OK(last)
	s.token = a.Token
	s.answered++
	return a.Siblings, nil
}

func (s *session) write(m *processtest.Member, w kv.Write) error {
	s.writes++
	w.Value = s.name + "." + strconv.Itoa(s.writes)
	a, err := ask(context.Background(), m, request{Token: s.token, Write: &w})
	switch {
	case err == nil:
		s.client.Invoke("write", history.String(w.Key), history.String(w.Value))
		s.client.OK(history.Nil)
		s.token = a.Token
		s.answered++
	case !errors.Is(err, processtest.ErrNoEffect): // the session goes on without it
		s.recorder.Client().Invoke("write", history.String(w.Key), history.String(w.Value))
		s.unknown++
	}
	return err
}
