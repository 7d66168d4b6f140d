//go:build linux

package transfer

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sqlserver"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// This file has the applications of a story. Each has its own log and account, and
// one transfer that stops at its commit in the database under test.

const poolSize = 3

// A variant is how one application meets a story.
type variant struct {
	isFirst    bool // the database under test has the first branch
	hasMarkers bool // even in PostgreSQL
	isSent     bool // the server gets the commit, so only the response is lost
	restarts   bool // the application crashes too
}

func variants() (all []variant) {
	for i := range 16 {
		all = append(all, variant{i&1 != 0, i&2 != 0, i&4 != 0, i&8 != 0})
	}
	return all
}

type stage struct {
	*site
	other      source
	otherAdmin *sql.DB
	actors     []*actor
	isFlooded  bool
	noFailover bool // the applications claim that, to start despite a risk
	// The transfers wait for these at their commits.
	maySend, mayFail chan struct{}
	release          func() // closes mayFail
	background       sync.WaitGroup
}

// An actor is an application, across its restarts.
type actor struct {
	variant
	id       int
	dir      string
	life     *life // nil while it is down
	prepared atomic.Bool
	hasSent  atomic.Bool
}

// A life lasts from a start of an application to its crash.
type life struct {
	*sqltx.Manager
	ctx         context.Context // ends with the crash
	crash       context.CancelFunc
	pool, other *sql.DB
	rounds      roundCounter
}

// A roundCounter is a resource without branches, which counts its scans.
type roundCounter struct {
	coordinator.Resource
	atomic.Int64
}

func (r *roundCounter) Recover(context.Context) ([]string, error) {
	r.Add(1)
	return nil, nil
}

func newStage(t *testing.T, p *product, r replication, other *sqlserver.Server) *stage {
	s := &stage{site: newSite(t, p, r), other: asApp(direct(other)), otherAdmin: direct(other).open(t)}
	s.maySend = make(chan struct{})
	s.mayFail = make(chan struct{})
	s.release = sync.OnceFunc(func() { close(s.mayFail) })
	t.Cleanup(func() {
		s.stop(s.actors)
		s.background.Wait()
	})
	return s
}

// startApplications first checks that the risk, if there is one, is refused.
func (s *stage) startApplications(ids *atomic.Int64, risk string) {
	if risk != "" {
		b := &bank{T: s.T, sources: [2]source{asApp(s.address.source), s.other}}
		require.ErrorContains(s, b.refusal(b.pools(nil)), risk)
		s.noFailover = true
	}
	for _, v := range variants() {
		a := &actor{variant: v, id: int(ids.Add(1) - 1), dir: s.TempDir()}
		s.actors = append(s.actors, a)
		s.begin(a)
	}
	for _, a := range s.actors {
		s.until(a, "it can transfer", func() bool { return s.transfer(a, a.life, s.spareID()) == nil })
		s.until(a, "Health is clean", func() bool { return len(a.life.Health(s.Context()).Problems) == 0 })
	}
	// Those transfers would otherwise take part in the story.
	s.awaitRounds()
	s.awaitNoMarkers()
}

var spareIDs atomic.Int64

// spareID returns an ID for the journal that is not an actor's.
func (*stage) spareID() int { return -int(spareIDs.Add(1)) }

// until is like await, and shows the application's problems if it fails.
func (s *stage) until(a *actor, what string, condition func() bool) {
	s.Helper()
	for start := time.Now(); !condition(); time.Sleep(100 * time.Millisecond) {
		if time.Since(start) > timeout {
			require.FailNow(s, "waiting until "+what, "%+v: %q", a.variant, a.life.Health(s.Context()).Problems)
		}
	}
}

func (a *actor) names() (tested, other string) {
	if a.isFirst {
		return "a", "b"
	}
	return "b", "a"
}

func (s *stage) begin(a *actor) {
	l := &life{}
	l.ctx, l.crash = context.WithCancel(context.Background())
	c := stagedConnector{asApp(s.address.source).connector(), s, a, l}
	options := sqltx.Options{NoFailover: s.noFailover}
	if a.hasMarkers {
		options.MarkerTable = markerTable
	}
	l.pool = sqltx.OpenDB(c, options)
	l.pool.SetMaxOpenConns(poolSize)
	l.other = sqltx.OpenDB(s.other.connector(), sqltx.Options{NoFailover: true})
	if s.isFlooded {
		s.flood(a, l)
	}
	tested, other := a.names()
	var err error
	l.Manager, err = sqltx.Open(s.Context(), coordinator.Config{
		Dir: a.dir, Name: fmt.Sprint(a.id),
		Resources: map[string]coordinator.Resource{"rounds": &l.rounds},
	}, map[string]*sql.DB{tested: l.pool, other: l.other})
	require.NoError(s, err)
	a.life = l
}

// stop crashes applications: from then on, they send no commit.
func (s *stage) stop(actors []*actor) {
	var closing sync.WaitGroup
	for _, a := range actors {
		l := a.life
		if l == nil {
			continue
		}
		a.life = nil
		l.crash()
		closing.Go(func() {
			_ = l.Close() // on a busy machine, it may not wait for Done
			<-l.Done()
			_ = errors.Join(l.pool.Close(), l.other.Close()) // it fails for connections to a killed server
		})
	}
	closing.Wait()
}

func (s *stage) crashApplications() {
	s.stop(slices.DeleteFunc(slices.Clone(s.actors), func(a *actor) bool { return !a.restarts }))
}

type pausesKey struct{}

func (s *stage) transfer(a *actor, l *life, id int) error {
	return l.Run(l.ctx, func(ctx context.Context, tx *sqltx.Tx) error {
		if id == a.id {
			// The statement with this value marks the connection whose commit stops.
			ctx = context.WithValue(ctx, pausesKey{}, true)
		}
		for name, amount := range map[string]int{"a": -1, "b": 1} {
			if _, err := tx.DB[name].ExecContext(ctx, fmt.Sprintf("UPDATE accounts SET balance = balance + %d WHERE id = %d", amount, a.id)); err != nil {
				return err
			}
			if _, err := tx.DB[name].ExecContext(ctx, fmt.Sprintf("INSERT INTO journal VALUES (%d)", id)); err != nil {
				return err
			}
		}
		return nil
	})
}

// prepare returns when each transfer has its commit record, and is about to commit
// in the database under test.
func (s *stage) prepare() {
	for _, a := range s.actors {
		l := a.life
		s.background.Go(func() {
			// On a busy machine, an attempt can miss its deadline.
			for l.ctx.Err() == nil && errors.Is(s.transfer(a, l, a.id), coordinator.ErrAborted) {
				assert.False(s, a.prepared.Load(), "Run reports an abort after the commit record")
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	for _, a := range s.actors {
		s.until(a, "it is prepared", a.prepared.Load)
	}
}

// commit sends the commits that the server gets, and crashes the applications that restart.
func (s *stage) commit() {
	close(s.maySend)
	for _, a := range s.actors {
		s.until(a, "it has sent its commit", a.hasSent.Load)
	}
	s.crashApplications()
}

// resume breaks the connections of the commits, and starts the crashed applications.
func (s *stage) resume() {
	s.release()
	for _, a := range s.actors {
		if a.life == nil {
			s.begin(a)
		}
	}
}

// fillPools lets other queries of each application wait for its account, now and
// after its restart.
func (s *stage) fillPools() {
	s.isFlooded = true
	for _, a := range s.actors {
		if a.life != nil {
			s.flood(a, a.life)
		}
	}
}

func (s *stage) flood(a *actor, l *life) {
	if a.isSent {
		return // its account is not locked
	}
	for range 3 * poolSize {
		s.background.Go(func() {
			for l.ctx.Err() == nil {
				if _, err := l.pool.ExecContext(l.ctx, fmt.Sprint("UPDATE accounts SET balance = balance WHERE id = ", a.id)); err == nil {
					return
				}
			}
		})
	}
	s.await("the pool is full", func() bool { return l.pool.Stats().InUse == poolSize })
}

// awaitProblem waits for each application that is up.
func (s *stage) awaitProblem(text string) {
	for _, a := range s.actors {
		if a.life == nil {
			continue
		}
		s.until(a, "Health reports "+text, func() bool { return strings.Contains(fmt.Sprint(a.life.Health(s.Context()).Problems), text) })
	}
}

// awaitRounds waits until each application has begun and ended a round of recovery.
func (s *stage) awaitRounds() {
	var goals []int64
	for _, a := range s.actors {
		goals = append(goals, a.life.rounds.Load()+2)
	}
	for i, a := range s.actors {
		s.until(a, "recovery has had a round", func() bool { return a.life.rounds.Load() >= goals[i] })
	}
}

func (s *stage) awaitNoMarkers() {
	s.await("the markers are deleted", func() bool { return s.ints(s.admin, "SELECT 1 FROM "+markerTable) == nil })
}

// isSettled reports whether all that is left is for an operator.
func (s *stage) isSettled(a *actor) bool {
	list, err := a.life.InDoubt(s.Context())
	needsRecovery := slices.ContainsFunc(list, func(t coordinator.Transaction) bool { return t.State != coordinator.Damaged })
	// Health has one line for all damaged transactions.
	return err == nil && !needsRecovery && len(a.life.Health(s.Context()).Problems) == min(len(list), 1)
}

// results waits until recovery is done, and resolves what it has reported.
func (s *stage) results() map[variant]result {
	// Only a round without trouble shows that no report is yet to come.
	for quiet := false; !quiet; {
		for _, a := range s.actors {
			// A further transfer shows that the account is free.
			s.until(a, "it has recovered", func() bool { return s.isSettled(a) || s.transfer(a, a.life, s.spareID()) == nil && s.isSettled(a) })
		}
		s.awaitRounds()
		quiet = !slices.ContainsFunc(s.actors, func(a *actor) bool { return !s.isSettled(a) })
	}
	results := map[variant]result{}
	for _, a := range s.actors {
		results[a.variant] = s.result(a)
		s.until(a, "it can transfer again", func() bool { return s.transfer(a, a.life, s.spareID()) == nil })
	}
	s.awaitNoMarkers()
	return results
}

func (s *stage) result(a *actor) result {
	var list []coordinator.Transaction
	s.until(a, "both databases respond", func() bool {
		var err error
		list, err = a.life.InDoubt(s.Context())
		return err == nil
	})
	require.LessOrEqual(s, len(list), 1, "%+v", a.variant)
	for _, t := range list {
		require.NoError(s, a.life.Resolve(s.Context(), t.ID, true))
	}
	query := fmt.Sprint("SELECT 1 FROM journal WHERE id = ", a.id)
	commits := len(s.ints(s.admin, query)) + len(s.ints(s.otherAdmin, query))
	switch isReported := len(list) > 0; {
	case commits == 2 && isReported:
		return doubted
	case commits == 2:
		return committed
	case commits == 1 && isReported:
		return damaged
	}
	return unnoticed
}

// A stagedConnector makes the connections of a life to the database under test.
type stagedConnector struct {
	driver.Connector
	stage *stage
	actor *actor
	life  *life
}

func (c stagedConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &stagedConn{resettableConn: conn.(resettableConn), of: c}, nil
}

type resettableConn interface {
	fullConn
	driver.SessionResetter
}

type stagedConn struct {
	resettableConn
	of     stagedConnector
	pauses bool // its branch is that of the story
}

func (c *stagedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	isCommit := strings.HasPrefix(query, "COMMIT PREPARED") || strings.HasPrefix(query, "XA COMMIT")
	switch {
	case strings.HasPrefix(query, "UPDATE"):
		c.pauses = ctx.Value(pausesKey{}) != nil
	case isCommit && c.of.life.ctx.Err() != nil:
		return nil, errLost
	case isCommit && c.pauses && !c.of.actor.prepared.Swap(true):
		c.pause(query)
		return nil, errLost
	}
	return c.resettableConn.ExecContext(ctx, query, args)
}

// pause holds a commit until the story resumes, or the application crashes.
func (c *stagedConn) pause(commit string) {
	s, a, alive := c.of.stage, c.of.actor, c.of.life.ctx
	select {
	case <-s.maySend:
	case <-alive.Done():
		return
	}
	if a.isSent {
		c.send(commit)
	}
	a.hasSent.Store(true)
	select {
	case <-s.mayFail:
	case <-alive.Done():
	}
}

func (c *stagedConn) send(commit string) {
	s, ctx := c.of.stage, c.of.life.ctx
	if s.isDisconnected {
		// The commit may wait for the replica.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
	}
	if _, err := c.resettableConn.ExecContext(ctx, commit, nil); ctx.Err() == nil {
		assert.NoError(s, err)
	}
}
