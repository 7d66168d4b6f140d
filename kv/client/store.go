package client

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
)

// Store is a client of a key-value store: a kv.Store. Its methods may be called by
// several goroutines at once.
type Store struct {
	rt  *sched.Scheduler
	log Log
	// near is log if it is a node in this process, or nil.
	near *local
}

var _ kv.Store = (*Store)(nil)

// New returns a client of the store behind a log.
func New(log Log) *Store {
	near, _ := log.(*local)
	return &Store{sched.Of(log), log, near}
}

// Txn implements kv.Store. If its error is replicated.ErrUnknown, the transaction
// may have taken effect, or may yet: see replicated.Node.Do. Any other error is
// replicated.ErrNotApplied.
func (s *Store) Txn(ctx context.Context, t kv.Txn) (kv.Answer, error) { return s.Do(ctx, &t) }

// Do carries out any action, such as kv.Compact and kv.Resize.
func (s *Store) Do(ctx context.Context, action kv.Action) (kv.Answer, error) {
	c := kv.Command{Do: action}
	if err := c.Check(); err != nil {
		return kv.Answer{}, outcome.NotApplied(err)
	}
	result, err := s.log.Do(ctx, c.Encode())
	if err != nil {
		return refused(kv.Answer{}, err)
	}
	a, err := kv.DecodeAnswer(result)
	if err != nil {
		return refused(a, outcome.Unknown(err))
	}
	return refused(a, outcome.NotApplied(a.Err()))
}

// answered reads an answer.
func answered(result string, err error) (kv.Answer, error) {
	var a kv.Answer
	if err == nil {
		a, err = kv.DecodeAnswer(result)
	}
	return refused(a, err)
}

func refused(a kv.Answer, err error) (kv.Answer, error) {
	if err == nil {
		err = a.Err()
	}
	if err != nil {
		return a, fmt.Errorf("kv: %w", err)
	}
	return a, nil
}

// Get implements kv.Store. With an age, it reads the state of the node in this
// process, which asks the leader only if it has not done so for that long. A client
// outside of the cluster always reads the present state.
func (s *Store) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	if err := get.CheckGet(); err != nil {
		return kv.Answer{}, err
	}
	if s.near != nil {
		return refused(s.near.get(ctx, get, age))
	}
	return answered(s.log.Query(ctx, get.Question()))
}
