// Package sqltx commits a transaction in several SQL databases or in none, for
// applications. It supports PostgreSQL, MySQL and MariaDB through database/sql,
// and embeds a [coordinator.Coordinator], which recovers from crashes.
//
//	orders := sqltx.OpenDB(ordersConnector, sqltx.Options{})
//	stock := sqltx.OpenDB(stockConnector, sqltx.Options{})
//	m, err := sqltx.Open(ctx, coordinator.Config{Dir: "data", Name: "shop"},
//		map[string]*sql.DB{"orders": orders, "stock": stock})
//	err = m.Run(ctx, func(ctx context.Context, tx *sqltx.Tx) error {
//		if _, err := tx.DB["orders"].Exec("INSERT ..."); err != nil {
//			return err
//		}
//		_, err := tx.DB["stock"].Exec("UPDATE ...")
//		return err
//	})
//
// Transactions are atomic, but not isolated across databases: a reader can see
// one database committed and another not yet. Only a deadline ends a deadlock
// across databases. See [docs/build/transactions.md].
//
// [docs/build/transactions.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/transactions.md
package sqltx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

const (
	probeTimeout = 2 * time.Second
	// leftoverTimeout limits finishLeftovers, which looks at its progress after each leftoverPause.
	leftoverTimeout = 10 * time.Second
	leftoverPause   = 100 * time.Millisecond
)

// Manager runs transactions across databases. It is safe for concurrent use.
// Shutdown and Close leave the pools open.
type Manager struct {
	*coordinator.Coordinator
	databases map[string]*database
	names     []string // sorted
}

// Tx is a transaction in progress. Its Branch method enlists resources other
// than the databases.
type Tx struct {
	*coordinator.Tx
	// DB has the transaction of each database, by name. It is valid until the
	// function returns. Its Commit and Rollback abort the whole transaction.
	DB map[string]*sql.Tx
}

// Open starts a coordinator for the databases and for any config.Resources. A
// name must mean the same database on all nodes and across restarts. Configure
// the pools first. They must be from [OpenDB].
//
// Open fails if a database cannot take part, as with max_prepared_transactions
// = 0, or if its settings let a crash or a failover break atomicity: see
// [Options]. If it cannot connect within 2 s, even because of a wrong password,
// the check is postponed, and Run and Health report the error.
func Open(ctx context.Context, config coordinator.Config, databases map[string]*sql.DB) (*Manager, error) {
	m, err := newManager(&config, databases)
	if err != nil {
		return nil, err
	}
	if err = m.probe(ctx); err == nil {
		m.Coordinator, err = coordinator.Open(ctx, config)
	} else if errors.Is(err, errRisky) {
		finishLeftovers(ctx, config)
	}
	if err != nil {
		m.release()
		return nil, err
	}
	go func() {
		<-m.Done()
		m.release()
	}()
	return m, nil
}

// finishLeftovers lets recovery finish the branches that a crash has left, before Open refuses
// a setting. They would otherwise keep their locks in all databases until that is corrected.
// With a replicated log, the other nodes do that. Its errors add nothing to the refusal.
func finishLeftovers(ctx context.Context, config coordinator.Config) {
	ctx, cancel := context.WithTimeout(ctx, leftoverTimeout)
	defer cancel()
	// Without leftovers, a refusal must not even create the data directory.
	if list, _ := coordinator.Inspect(ctx, config); !slices.ContainsFunc(list, endsByItself) {
		return
	}
	c, err := coordinator.Open(ctx, config)
	if err != nil {
		return
	}
	defer func() { _ = c.Close() }()
	for ctx.Err() == nil {
		if list, err := c.InDoubt(ctx); err == nil && !slices.ContainsFunc(list, endsByItself) {
			_ = c.Shutdown(ctx)
			return
		}
		time.Sleep(leftoverPause)
	}
}

func endsByItself(t coordinator.Transaction) bool {
	return t.State != coordinator.Unvouched && t.State != coordinator.Damaged
}

// Inspect lists the transactions in doubt of a stopped application, and changes
// nothing. See [coordinator.Inspect].
func Inspect(ctx context.Context, config coordinator.Config, databases map[string]*sql.DB) ([]coordinator.Transaction, error) {
	m, err := newManager(&config, databases)
	if err != nil {
		return nil, err
	}
	defer m.release()
	for _, d := range m.databases {
		d.onlyLists = true
	}
	return coordinator.Inspect(ctx, config)
}

// newManager adds the databases to a copy of config.Resources.
func newManager(config *coordinator.Config, pools map[string]*sql.DB) (*Manager, error) {
	m := &Manager{databases: map[string]*database{}, names: slices.Sorted(maps.Keys(pools))}
	resources := map[string]coordinator.Resource{}
	maps.Copy(resources, config.Resources)
	seen := map[*sql.DB]bool{}
	var wrong []error
	for _, name := range m.names {
		pool := pools[name]
		if pool == nil {
			wrong = append(wrong, fmt.Errorf("sqltx: database %q is nil", name))
			continue
		}
		c, isOwn := pool.Driver().(*connector)
		if !isOwn {
			wrong = append(wrong, fmt.Errorf("sqltx: database %q: the statements of this pool cannot be checked: "+
				"open it with sqltx.OpenDB, from the driver's Connector", name))
			continue
		}
		switch table := c.options.MarkerTable; {
		case resources[name] != nil:
			wrong = append(wrong, fmt.Errorf("sqltx: %q is also in Config.Resources: use another name", name))
		case seen[pool]:
			wrong = append(wrong, fmt.Errorf("sqltx: database %q shares its *sql.DB with another: list each once", name))
		case table != "" && !validMarkerTable.MatchString(table):
			wrong = append(wrong, fmt.Errorf("sqltx: database %q: invalid MarkerTable %q: use table or schema.table, "+
				"each of up to 63 letters, digits and underscores", name, table))
		}
		seen[pool] = true
		m.databases[name] = newDatabase(pool, c)
		resources[name] = m.databases[name]
	}
	if len(wrong) > 0 {
		m.release()
		return nil, errors.Join(wrong...)
	}
	config.Resources = resources
	return m, nil
}

func (m *Manager) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	errs := make([]error, len(m.names))
	var probes sync.WaitGroup
	for i, name := range m.names {
		probes.Go(func() {
			if err := m.databases[name].admit(ctx); errors.Is(err, errUnsuitable) {
				errs[i] = fmt.Errorf("sqltx: database %q: %w", name, err)
			}
		})
	}
	probes.Wait()
	return errors.Join(errs...)
}

func (m *Manager) release() {
	for _, d := range m.databases {
		d.close()
	}
}

// Run begins a transaction in each of the named databases, or in all if none is
// named, and calls f once. If f returns nil, Run commits them all. If f returns
// an error or panics, or a database cannot commit, Run rolls them all back.
//
// An error matches either [coordinator.ErrAborted], which is safe to retry, or
// [coordinator.ErrUnknown]. See [coordinator.Coordinator.Run].
//
// The statements of f are canceled when its context ends, and f must then
// return. Run closes the Rows and Stmts that f leaves open. f should neither
// call Run nor use the pools, which may have no connection left.
//
// In PostgreSQL, a query that would end the transaction is not sent, and the
// transaction aborts. That check assumes standard_conforming_strings = on, and
// also refuses the END of a BEGIN ATOMIC body. After SET LOCAL ROLE, deferred
// triggers use that role, but the branch is prepared under the role that
// connections had at Open.
func (m *Manager) Run(ctx context.Context, f func(ctx context.Context, tx *Tx) error, databases ...string) error {
	return m.RunTx(ctx, sql.TxOptions{}, f, databases...)
}

// RunTx is like [Manager.Run], and begins each branch with the options. The
// isolation level applies within each database, and not across them.
func (m *Manager) RunTx(ctx context.Context, options sql.TxOptions, f func(ctx context.Context, tx *Tx) error, databases ...string) error {
	// Taking connections in one order prevents a deadlock between pools.
	names := m.names
	if len(databases) > 0 {
		names = slices.Compact(slices.Sorted(slices.Values(databases)))
	}
	return m.Coordinator.Run(ctx, func(ctx context.Context, global *coordinator.Tx) error {
		modes, err := modesOf(options)
		if err != nil {
			return err
		}
		begin := func(d *database, id string) (*branch, error) { return d.begin(ctx, id, modes, options.ReadOnly) }
		return m.enlist(ctx, &Tx{Tx: global, DB: map[string]*sql.Tx{}}, names, begin, f)
	})
}

// Health is [coordinator.Coordinator.Health]. Its problems also name the settings
// of each database that can keep a branch prepared, and those that Open would
// refuse, such as a new asynchronous replica.
func (m *Manager) Health(ctx context.Context) host.Health {
	h := m.Coordinator.Health(ctx)
	for _, name := range m.names {
		for _, risk := range m.databases[name].knownRisks() {
			h.Problems = append(h.Problems, fmt.Sprintf("database %q: %s", name, risk))
		}
	}
	return h
}

// enlist adds the databases to tx, and calls f. It is recursive because each
// connection is lent only for the duration of a call.
func (m *Manager) enlist(ctx context.Context, tx *Tx, names []string, begin func(*database, string) (*branch, error), f func(context.Context, *Tx) error) error {
	if len(names) == 0 {
		return f(ctx, tx)
	}
	name := names[0]
	d := m.databases[name]
	if d == nil {
		return fmt.Errorf("sqltx: unknown database %q: Open was given %q", name, m.names)
	}
	id, err := tx.Branch(name)
	if err != nil {
		return err
	}
	b, err := begin(d, id)
	if err != nil {
		return fmt.Errorf("sqltx: begin in database %q: %w", name, err)
	}
	return d.lend(ctx, b, func(local *sql.Tx) error {
		tx.DB[name] = local
		return m.enlist(ctx, tx, names[1:], begin, f)
	})
}
