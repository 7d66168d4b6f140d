//go:build proof

package rsm

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
)

var tightLimits = Limits{Sessions: 3, Outstanding: 3, Idle: 30}

// The steps of the proof run on logs that real clients have written, once for each
// of their commands. Between batches, Restore and Resume replace the replica's
// state. Resume is outside the proof, and must keep the invariant too.
func TestTheoremsHoldInRuns(t *testing.T) {
	calls := &prooftest.Calls{}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		log, commands := clientsLog(t, random)
		calls.Numbers = nil
		for index := range log {
			calls.Numbers = append(calls.Numbers, uint64(index))
		}
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			for _, c := range commands {
				for _, batches := range []bool{false, true} {
					// A run erases the entries that it passes.
					log := slices.Clone(log)
					w := newWatcher(log, c, random)
					var app StateMachine = (*plainApp)(w)
					if batches {
						app = (*batchApp)(w)
					}
					calls.Run(t, func() { replay(t, random, log, app, w) })
				}
			}
		})
	}
	calls.Check(t)
}

// clientsLog returns the data at each index from 1, and one attempt of each command.
// The network repeats and reorders entries, and loses most outcomes.
func clientsLog(t *testing.T, random *rand.Rand) (log []string, commands []Command) {
	sessions, err := NewSessions(tightLimits)
	require.NoError(t, err)
	log = []string{""}
	var clients []*Client
	var sent []Entry
	for now := range uint64(120) {
		switch choice := random.IntN(20); {
		case choice == 0 || len(clients) == 0:
			sent = append(sent, Register{Now: now})
		case choice == 1:
			sent = append(sent, RequireVersion{Version: random.Uint64N(3)})
		case choice < 10:
			c := clients[max(0, len(clients)-1-random.IntN(3))]
			if seq, err := c.Begin(fmt.Sprint("command ", now)); err == nil {
				first, _ := c.Attempt(seq, now)
				sent = append(sent, first)
				commands = append(commands, first)
			}
		}
		e := sent[max(0, len(sent)-1-random.IntN(6))]
		log = append(log, string(e.AppendTo(nil)))
		o := sessions.Apply(uint64(len(log)-1), log[len(log)-1], echo{})
		if o.Kind == Registered {
			// The client overestimates the limit, so that some commands are Crowded.
			clients = append(clients, NewClient(o.Session, Limits{Outstanding: 5}))
		}
		if at := slices.IndexFunc(clients, func(c *Client) bool { return c.Session() == o.Session }); at >= 0 && random.IntN(3) == 0 {
			clients[at].Settle(o.Seq, o)
		}
	}
	return append(log, "malformed"), commands
}

func newWatcher(log []string, c Command, random *rand.Rand) *watcher {
	failsAt := random.Uint64N(10 * uint64(len(log)))
	w := &watcher{
		session: c.Session,
		seq:     c.Seq,
		build:   1 + random.Uint64N(8), // some builds are outdated
		view:    []*LogView{nil, {}, {}}[random.IntN(3)],
		model:   model{uses: uses{used: func(uint64) uint64 { return 0 }}},
		log:     func(index uint64) string { return log[index] },
		results: func(index uint64) string { return fmt.Sprint("result ", index) },
		fails:   func(index uint64) bool { return index == failsAt },
		decoded: func(data string) decoding {
			tag, e, _ := readEntry(data) // the tag is 0 after an error
			return decoding{tag, e}
		},
	}
	w.moments = func(last uint64) (m moment) {
		for index := range last {
			m = w.momentAfter(m, index+1)
		}
		return m
	}
	return w
}

// In the proof, the contract of private.VersionOf does this.
func (a *plainApp) ApplicationVersion() uint64 { return a.build }
func (a *batchApp) ApplicationVersion() uint64 { return a.build }

// replay applies a log in random batches.
func replay(t *testing.T, random *rand.Rand, log []string, app StateMachine, w *watcher) {
	r, err := replicaStarts(app, tightLimits, w)
	require.NoError(t, err)
	invariant(r, w)
	db := &database{records: map[uint32]string{}}
	r = resumed(t, db, app)
	for r.broken == nil && r.applied+1 < uint64(len(log)) {
		invariant(r, w)
		w.asked = r.applied + 1 + random.Uint64N(3)
		switch random.IntN(20) {
		case 0:
			log[r.applied+1] = ""
			replicaPasses(r, r.applied+1, w)
		case 1:
			require.NoError(t, r.Commit())
			r = resumed(t, db, app)
		case 2:
			restore(t, r, db, w)
		case 3:
			replicaReportsExpiry(r, private.Key{}, w.session, w)
			replicaReportsResult(r, private.Key{}, w.session, w.seq, w)
			replicaReportsTime(r, w)
			replicaReportsVersion(r, w)
		case 4:
			// Apply panics if the application fails, or is outdated.
			if index := r.applied + 1; !w.fails(index) && w.moments(index).version <= w.build {
				w.position = 0
				followBatch(r, []Logged{{Index: index, Data: log[index]}}, w)
				replicaAppliesOne(r, index, log[index], w)
			}
		default:
			var batch []Logged
			for index := r.applied + 1; index < uint64(len(log)) && (batch == nil || random.IntN(5) > 0); index++ {
				decodes(log[index], w)
				batch = append(batch, Logged{Index: index, Data: log[index]})
			}
			w.position = random.IntN(len(batch))
			followBatch(r, batch, w)
			_ = replicaApplies(r, batch, w) // an error sets r.broken
		}
	}
	invariant(r, w)
}

// followBatch advances the model, as appliesEntry does in the middle of a batch.
// It takes the evictions from a copy of the sessions, which has no batches.
func followBatch(r *Replica, batch []Logged, w *watcher) {
	s := r.Sessions()
	for i, e := range batch {
		if d := w.decoded(e.Data); d.tag == tagRegister {
			s.advance(d.entry.Now)
			w.decideEviction(s, d.entry.Now)
		}
		s.Apply(e.Index, e.Data, echo{})
		if kind := w.follow(e.Index); i == w.position {
			w.decided = kind
		}
	}
}

// resumed returns a replica of app that continues from the records of a database.
func resumed(t *testing.T, db *database, app StateMachine) *Replica {
	r, err := NewReplica(db, tightLimits)
	require.NoError(t, err)
	require.NoError(t, r.Resume("owner"))
	r.app = app
	return r
}

// restore replaces the state with a snapshot of its copy.
func restore(t *testing.T, r *Replica, db *database, w *watcher) {
	var snapshot bytes.Buffer
	clone := r.Clone(r.app)
	w.encoded = clone.sessions // compiled code does not run the contract of AppendTo
	_, err := replicaSaves(clone, w).WriteTo(&snapshot)
	require.NoError(t, err)
	w.saved = saved{executed: w.executed, model: w.model}
	readsHead(&frameReader{in: bytes.NewReader(snapshot.Bytes())}, w)

	truncated := bytes.NewReader(snapshot.Bytes()[:snapshot.Len()-1])
	require.ErrorIs(t, replicaRestores(r, truncated, w), ErrDamaged)
	invariant(r, w)

	app := r.app
	r.app = db
	r.Reset("owner")
	r.app = app
	require.NoError(t, replicaRestores(r, &snapshot, w))
}

// database keeps the replica's records. The application's state is in the watcher.
type database struct {
	BatchOnly
	records map[uint32]string
}

func (*database) ApplyBatch([]Call) error             { panic("the commands go to the watcher") }
func (*database) Snapshot() io.WriterTo               { return strings.NewReader("") }
func (*database) Sync() error                         { return nil }
func (*database) ApplicationVersion() uint64          { return math.MaxUint64 }
func (d *database) Record(key uint32) (string, error) { return d.records[key], nil }

func (*database) Restore(r io.Reader) error {
	_, err := io.ReadAll(r)
	return err
}

func (d *database) Commit(records []Record) error {
	for _, r := range records {
		d.records[r.Key] = r.Value
	}
	return nil
}
