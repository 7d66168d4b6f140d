package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/lock"
)

// batch is the number of samples that one request reads or deletes. After a long
// outage, all of them together would exceed the limits of a transaction.
const batch = 1000

// journal is a leader's view of the keys of a loop:
//
//	scale/NAME/state          a storedState
//	scale/NAME/samples/TIME   a storedSample, by its Unix time in nanoseconds
//
// Each write requires that the state is the one that this leader has last seen. So
// there is one sequence of rosters, however many instances think that they lead.
// After an error the outcome is unknown, and the journal must not be used again.
type journal struct {
	store   kv.Store
	prefix  string
	timeout time.Duration
	token   lock.Token

	// state is the value of the state's key, or "" if there is none.
	state   string
	roster  roster
	history History
}

type storedState struct {
	// Leader differs for each term, so the first write of a term fences earlier ones.
	Leader lock.Token `json:"leader"`
	roster
}

type storedSample struct {
	Replicas int `json:"replicas"`
	Starting int `json:"starting"`
	// Load is null if it is unknown. JSON has no NaN.
	Load *float64 `json:"load"`
}

var errSuperseded = errors.New("another instance or an operator has changed the stored state")

func (j *journal) stateKey() string     { return j.prefix + "state" }
func (j *journal) samplePrefix() string { return j.prefix + "samples/" }

// sampleKey pads the time, so that the keys sort by it.
func (j *journal) sampleKey(at time.Time) string {
	return fmt.Sprintf("%s%019d", j.samplePrefix(), at.UnixNano())
}

// claim reads the roster, and makes all later writes of earlier leaders fail.
func (j *journal) claim(ctx context.Context) error {
	pairs, err := j.get(ctx, kv.Span{Key: j.stateKey()})
	if err != nil {
		return err
	}
	if len(pairs) == 0 {
		return j.write(ctx, roster{Next: 1})
	}
	j.state = pairs[0].Value
	var s storedState
	if err := json.Unmarshal([]byte(j.state), &s); err != nil || !s.valid() {
		return fmt.Errorf("the key %q has the value %.100q, which is not the state of a loop: "+
			"choose another Loop.Name, or delete the key to adopt the running replicas", j.stateKey(), j.state)
	}
	return j.write(ctx, s.roster)
}

// readSamples reads the history. If a sample is unreadable or later than limit, it
// discards all samples and returns the reason: the others alone could hide a peak.
func (j *journal) readSamples(ctx context.Context, limit time.Time) (discarded, err error) {
	var batches []kv.Span
	for rest := kv.Prefix(j.samplePrefix()); ; {
		pairs, err := j.get(ctx, rest)
		if err != nil {
			return nil, err
		}
		if len(pairs) == 0 {
			break
		}
		for _, p := range pairs {
			s, ok := j.decode(p)
			if !ok {
				discarded = fmt.Errorf("the key %.200q is not a sample", p.Key)
			} else if s.At.After(limit) {
				discarded = fmt.Errorf("a sample is from the future (%v): synchronize the clocks of the instances", s.At)
			}
			j.history = append(j.history, s)
		}
		end := pairs[len(pairs)-1].Key + "\x00"
		batches = append(batches, kv.Span{Key: rest.Key, End: end})
		rest.Key = end
	}
	if discarded == nil {
		return nil, nil
	}
	j.history = nil
	// The oldest go first, so a leader that follows a crash sees no hole.
	for _, span := range batches {
		if err := j.write(ctx, j.roster, kv.Delete(span)); err != nil {
			return nil, err
		}
	}
	return discarded, nil
}

func (j *journal) decode(p kv.Pair) (s Sample, ok bool) {
	nanoseconds, err := strconv.ParseInt(strings.TrimPrefix(p.Key, j.samplePrefix()), 10, 64)
	if err != nil {
		return s, false
	}
	var stored storedSample
	if err := json.Unmarshal([]byte(p.Value), &stored); err != nil {
		return s, false
	}
	s = Sample{At: time.Unix(0, nanoseconds), Replicas: stored.Replicas, Starting: stored.Starting, Load: math.NaN()}
	if stored.Load != nil {
		s.Load = *stored.Load
	}
	return s, true
}

// record stores the result of a round: the roster, and the last sample of history,
// which is that of the journal plus this sample. It deletes samples that the policy
// does not need any more.
func (j *journal) record(ctx context.Context, r roster, history History, p Policy) error {
	s := history.latest()
	stored := storedSample{Replicas: s.Replicas, Starting: s.Starting}
	if finite(s.Load) {
		stored.Load = &s.Load
	}
	value, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	ops := []kv.Op{kv.Put(j.sampleKey(s.At), string(value))}
	if old := min(len(history)-len(p.Trim(history)), batch); old > 0 {
		history = history[old:]
		ops = append(ops, kv.Delete(kv.Span{Key: j.samplePrefix(), End: j.sampleKey(history[0].At)}))
	}
	if err := j.write(ctx, r, ops...); err != nil {
		return err
	}
	j.history = history
	return nil
}

// write stores a roster and executes ops, in one transaction.
func (j *journal) write(ctx context.Context, r roster, ops ...kv.Op) error {
	state, err := json.Marshal(storedState{j.token, r})
	if err != nil {
		return err
	}
	// Values are compared, because a transaction across shards cannot name a revision.
	unchanged := kv.Condition{Span: kv.Span{Key: j.stateKey()}, Target: kv.Value, Relation: kv.Equal, Text: j.state}
	if j.state == "" {
		unchanged = kv.Missing(j.stateKey())
	}
	ctx, cancel := context.WithTimeout(ctx, j.timeout)
	defer cancel()
	a, err := j.store.Txn(ctx, kv.Txn{If: []kv.Condition{unchanged}, Then: append(ops, kv.Put(j.stateKey(), string(state)))})
	if err != nil {
		return fmt.Errorf("write to the store: %w", err)
	}
	if a.Outcome != kv.Done {
		return errSuperseded
	}
	j.state = string(state)
	j.roster = r
	return nil
}

// get returns the first batch of a span.
func (j *journal) get(ctx context.Context, span kv.Span) ([]kv.Pair, error) {
	get := kv.Get(span)
	get.Limit = batch
	ctx, cancel := context.WithTimeout(ctx, j.timeout)
	defer cancel()
	a, err := j.store.Get(ctx, get, 0)
	if err != nil {
		return nil, fmt.Errorf("read from the store: %w", err)
	}
	return a.Results[0].Pairs, nil
}
