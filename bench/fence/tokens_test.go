//go:build linux

package fence

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/fence"
)

func TestTokens(t *testing.T) {
	for name, start := range map[string]func(*testing.T) server{"PostgreSQL": postgres, "MariaDB": mariaDB} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := start(t)
			for _, level := range []string{"READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"} {
				t.Run(level, func(t *testing.T) {
					d := open(t, s, level)
					t.Run("interleaved", d.interleaved)
					t.Run("contended", d.contended)
				})
			}
		})
	}
}

// database is a token table, used at one isolation level.
type database struct {
	server
	level  string
	db     *sql.DB
	tokens fence.Tokens
}

func open(t *testing.T, s server, level string) *database {
	t.Helper()
	d := &database{server: s, level: level, tokens: fence.Tokens{Table: strings.ReplaceAll(level, " ", "_") + "_tokens", Parameter: s.parameter}}
	d.db = sql.OpenDB(d)
	d.db.SetMaxIdleConns(8)
	t.Cleanup(func() { require.NoError(t, d.db.Close()) })
	_, err := d.db.ExecContext(t.Context(), "CREATE TABLE "+d.tokens.Table+" (name CHAR(64) PRIMARY KEY, token BIGINT NOT NULL)")
	require.NoError(t, err)
	return d
}

// Connect implements driver.Connector.
func (d *database) Connect(ctx context.Context) (driver.Conn, error) {
	c, err := d.server.Connect(ctx)
	if err == nil {
		_, err = c.(driver.ExecerContext).ExecContext(ctx, d.isolate+d.level, nil)
	}
	return stepped{c}, err
}

// stepped calls the function in a statement's context before the statement.
type stepped struct{ driver.Conn }

type stepKey struct{}

func (c stepped) PrepareContext(ctx context.Context, statement string) (driver.Stmt, error) {
	if step, ok := ctx.Value(stepKey{}).(func()); ok {
		step()
	}
	return c.Prepare(statement)
}

// resource is what one name protects.
type resource struct {
	*database
	name string

	mu     sync.Mutex
	writes []lock.Token // 0 if the transaction failed
	errs   []error      // other than lock.ErrOldToken
}

// write records a token at the end of its transaction, after calling during.
func (r *resource) write(ctx context.Context, token lock.Token, during func()) error {
	at := -1
	err := r.tokens.Do(ctx, r.db, r.name, token, func(*sql.Tx) error {
		during()
		r.mu.Lock()
		defer r.mu.Unlock()
		at, r.writes = len(r.writes), append(r.writes, 0)
		return nil
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.writes[at] = token
	} else if !errors.Is(err, lock.ErrOldToken) {
		r.errs = append(r.errs, err)
	}
	return err
}

// check requires that the committed tokens never decrease, and that the table
// has the last one.
func (r *resource) check(t *testing.T) {
	t.Helper()
	if strings.HasPrefix(r.level, "READ") {
		require.Empty(t, r.errs, "%s: no transaction has to be retried at this level", r.name)
	}
	committed := slices.DeleteFunc(slices.Clone(r.writes), func(token lock.Token) bool { return token == 0 })
	require.NotEmpty(t, committed, "%s: %v", r.name, r.errs)
	require.True(t, slices.IsSorted(committed), "%s: committed %v", r.name, committed)
	last := slices.Max(committed)
	require.ErrorIs(t, r.write(t.Context(), last-1, func() {}), lock.ErrOldToken, r.name)
	require.NoError(t, r.write(t.Context(), last, func() {}), r.name)
}

// interleaved lets a rival write before each statement of a call with token 10
// in turn, and perhaps another one while the call is in its function.
func (d *database) interleaved(t *testing.T) {
	for _, stored := range []lock.Token{0, 5, 10} {
		for _, rival := range []lock.Token{5, 10, 15} {
			for _, late := range []lock.Token{0, 20} {
				for at := 1; d.interleave(t, stored, rival, late, at); {
					at++
				}
			}
		}
	}
}

// interleave reports whether the call has a statement with the number at.
func (d *database) interleave(t *testing.T, stored, rival, late lock.Token, at int) bool {
	t.Helper()
	r := &resource{database: d, name: fmt.Sprintf("stored %d, %d before statement %d, then %d", stored, rival, at, late)}
	var others sync.WaitGroup
	// other returns when a write has ended or seems to wait for a lock. A wrong
	// guess only tests another interleaving.
	other := func(token lock.Token) {
		if token == 0 {
			return
		}
		done := make(chan struct{})
		others.Go(func() {
			defer close(done)
			_ = r.write(t.Context(), token, func() {}) // recorded
		})
		select {
		case <-done:
		case <-time.After(40 * time.Millisecond):
		}
	}
	other(stored)
	others.Wait()
	statements := 0
	ctx := context.WithValue(t.Context(), stepKey{}, func() {
		if statements++; statements == at {
			other(rival)
		}
	})
	_ = r.write(ctx, 10, func() { other(late) }) // recorded
	others.Wait()
	r.check(t)
	return statements >= at
}

// contended lets several holders use new names at once.
func (d *database) contended(t *testing.T) {
	for i := range 100 {
		r := &resource{database: d, name: fmt.Sprint("orders/", i)}
		var all sync.WaitGroup
		for _, token := range []lock.Token{5, 10, 10, 15} {
			all.Go(func() {
				_ = r.write(t.Context(), token, func() { time.Sleep(time.Duration(i%20) * 50 * time.Microsecond) }) // recorded
			})
		}
		all.Wait()
		r.check(t)
	}
}
