package workload

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
)

// workload is one kind of transactions, with keys and a history of its own.
type workload struct {
	name  string
	model transaction.Model
	// draw draws the n-th request of all clients, from 1. n is its stamp too.
	draw func(w *workload, random *rand.Rand, n int64) request

	round    int
	requests atomic.Int64
	recorder *history.Recorder
}

func workloads() []*workload {
	return []*workload{
		{name: "bank", model: transaction.RWRegister, draw: (*workload).bank},
		{name: "write-skew", model: transaction.RWRegister, draw: (*workload).writeSkew},
		{name: "long-fork", model: transaction.RWRegister, draw: (*workload).longFork},
		{name: "append", model: transaction.ListAppend, draw: (*workload).appends},
	}
}

const shards, accounts = 3, 5

// key returns the i-th key of a group. Neighbors are in different shards.
func (w *workload) key(group, i int64) string {
	return fmt.Sprintf("%c/%d/%s/%d/%d", 'a'+rune((group+i)%shards), w.round, w.name, group, i)
}

func reading(key string) step { return step{Verb: read, Key: key} }

func changing(verb, key string, stamp int64) step {
	return step{Verb: verb, Key: key, cell: cell{Stamps: []int64{stamp}}}
}

func (w *workload) bank(random *rand.Rand, n int64) (r request) {
	order := random.Perm(accounts)
	if random.IntN(3) == 0 {
		for _, i := range order {
			r.Steps = append(r.Steps, reading(w.key(0, int64(i))))
		}
		return r
	}
	from, to := w.key(0, int64(order[0])), w.key(0, int64(order[1]))
	return request{Steps: []step{reading(from), reading(to), changing(write, from, n), changing(write, to, n)}, Amount: 1 + random.Int64N(opening)}
}

// audit returns what is wrong with the balances that were read, or "".
func audit(done []step) string {
	if len(done) != accounts {
		return ""
	}
	var gain int64
	for _, s := range done {
		if gain += s.Gain; opening+s.Gain < 0 {
			return fmt.Sprintf("an audit has found %d in the account %s", opening+s.Gain, s.Key)
		}
	}
	if gain != 0 {
		return fmt.Sprintf("an audit has found %d in all accounts, expected %d", accounts*opening+gain, accounts*opening)
	}
	return ""
}

func (w *workload) writeSkew(_ *rand.Rand, n int64) request {
	group := n / 2
	return request{Steps: []step{reading(w.key(group, 0)), reading(w.key(group, 1)), changing(write, w.key(group, n%2), n)}, Ranges: true, IfEmpty: true}
}

func (w *workload) longFork(random *rand.Rand, n int64) request {
	group, place := n/6, n%6
	if place == 1 || place == 2 {
		return request{Steps: []step{changing(write, w.key(group, place-1), n)}, Alone: true}
	}
	first := random.Int64N(2)
	return request{Steps: []step{reading(w.key(group, first)), reading(w.key(group, 1-first))}}
}

func (w *workload) appends(random *rand.Rand, n int64) (r request) {
	const mostSteps, keys, life = 4, 4, 32 // other keys after so many requests, so that lists stay short
	for i := range 1 + random.Int64N(mostSteps) {
		s := reading(w.key(n/life, random.Int64N(keys)))
		if random.IntN(2) == 0 {
			s = changing(add, s.Key, n*mostSteps+i)
		}
		r.Steps = append(r.Steps, s)
	}
	r.Alone = len(r.Steps) == 1
	return r
}

// value returns steps as a history has them.
func (w *workload) value(steps []step) history.Value {
	all := make([]history.Value, len(steps))
	for i, s := range steps {
		stamps := make([]history.Value, len(s.Stamps))
		for j, stamp := range s.Stamps {
			stamps[j] = history.Int(stamp)
		}
		v := history.Nil
		switch {
		case len(stamps) == 0:
		case w.model == transaction.ListAppend && s.Verb == read:
			v = history.List(stamps...)
		default:
			v = stamps[0]
		}
		all[i] = history.List(history.Keyword(s.Verb), history.String(s.Key), v)
	}
	return history.List(all...)
}
