package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// Splits returns the shard boundaries that the store must use.
func Splits() []string { return []string{"b", "c"} }

// Store is a store with transactions.
type Store interface {
	kv.Source
	// Txn runs a function as a transaction, and View as one that only reads.
	Txn(ctx context.Context, f func(*kv.Txn) error) error
	View(ctx context.Context, f func(*kv.Txn) error) error
}

// cell is the value of a key.
type cell struct {
	// Stamps name the writes that have made the value: all appends, or the last
	// write. No two writes have the same stamp.
	Stamps []int64 `json:",omitempty"`
	// Gain is what an account has more than it had in the beginning.
	Gain int64 `json:",omitempty"`
}

// opening is the balance of each account in the beginning.
const opening = 10

// The verbs of steps, which are those of Jepsen's histories.
const read, write, add = "r", "w", "append"

// step reads or changes a key. After a read, its cell is what was read.
type step struct {
	Verb, Key string
	cell
}

// request is a transaction, and also the answer: the steps that it took.
type request struct {
	Steps []step
	// Alone means that the one step is taken outside of a transaction.
	Alone bool `json:",omitempty"`
	// Ranges means that a key is read by reading all keys up to its last slash.
	Ranges bool `json:",omitempty"`
	// IfEmpty declines the writes if a read has found something.
	IfEmpty bool `json:",omitempty"`
	// Amount goes from the account that is read first to the second one. The
	// writes are declined if that would overdraw the first.
	Amount int64 `json:",omitempty"`
}

// errDeclined is the error of a transaction's function that does not want to
// write. What it has read must be serializable all the same.
var errDeclined = errors.New("declined")

// Ready is a request that succeeds once all shards are serving.
const Ready = `{"Steps":[{"Verb":"r","Key":"a"},{"Verb":"r","Key":"b"},{"Verb":"r","Key":"c"}]}`

// Serve executes a client's request on a store and returns the response or the
// store's error.
func Serve(ctx context.Context, s Store, text string) (string, error) {
	var r request
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return "", fmt.Errorf("workload: the request %.100q: %w", text, err)
	}
	var done []step
	run := s.View
	for _, step := range r.Steps {
		if step.Verb != read {
			run = s.Txn
		}
	}
	var err error
	if r.Alone {
		done, err = r.take(ctx, s)
	} else {
		err = run(ctx, func(t *kv.Txn) (err error) {
			done, err = r.take(ctx, t)
			return err
		})
	}
	if err != nil && !errors.Is(err, errDeclined) {
		return "", err
	}
	answer, err := json.Marshal(request{Steps: done})
	return string(answer), err
}

// take takes the steps, and returns those that were taken.
func (r *request) take(ctx context.Context, s kv.Source) (done []step, err error) {
	for _, step := range r.Steps {
		ref := kv.RefTo[cell](step.Key)
		switch step.Verb {
		case read:
			step.cell, err = r.read(ctx, s, step.Key)
		case add:
			_, err = ref.Update(ctx, s, func(c cell) (cell, error) { return cell{Stamps: append(c.Stamps, step.Stamps...)}, nil })
		default:
			if step.Gain, err = r.decide(done, step.Key); err == nil {
				err = ref.Put(ctx, s, step.cell)
			}
		}
		if err != nil {
			break
		}
		done = append(done, step)
	}
	return done, err
}

func (r *request) read(ctx context.Context, s kv.Source, key string) (cell, error) {
	if !r.Ranges {
		c, err := kv.RefTo[cell](key).Get(ctx, s)
		if errors.Is(err, kv.ErrNotFound) {
			err = nil
		}
		return c, err
	}
	prefix := key[:strings.LastIndex(key, "/")+1]
	all, _, err := kv.In[cell](s, prefix).All(ctx)
	for _, e := range all {
		if prefix+e.Key == key {
			return e.Value, err
		}
	}
	return cell{}, err
}

// decide returns the gain that is written to a key after the steps so far, or
// errDeclined.
func (r *request) decide(done []step, key string) (gain int64, err error) {
	switch {
	case r.IfEmpty && len(done[0].Stamps)+len(done[1].Stamps) > 0, r.Amount > 0 && opening+done[0].Gain < r.Amount:
		return 0, errDeclined
	case r.Amount == 0:
		return 0, nil
	case key == done[0].Key:
		return done[0].Gain - r.Amount, nil
	}
	return done[1].Gain + r.Amount, nil
}
