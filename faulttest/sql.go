package faulttest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// SQLClient is a client for all built-in workloads. Each operation is one
// transaction on the table faulttest, which has a row for each key.
//
// Transactions take no explicit locks, so the isolation level alone must keep them
// correct. An error before COMMIT, or SQLSTATE 40001 or 40P01 from it, matches
// [ErrNotApplied]. Any other error of COMMIT is an unknown outcome.
type SQLClient struct {
	db    *sql.DB
	level sql.IsolationLevel
}

// SQL returns the connect function of a workload for a database/sql driver. It
// creates the table if necessary. It is tested with PostgreSQL.
func SQL(driver string, level sql.IsolationLevel, dsn func(*Node) string) func(context.Context, *Node) (*SQLClient, error) {
	return func(ctx context.Context, n *Node) (*SQLClient, error) {
		db, err := sql.Open(driver, dsn(n))
		if err != nil {
			return nil, err
		}
		if _, err := db.ExecContext(ctx, "CREATE TABLE IF NOT EXISTS faulttest (k INTEGER PRIMARY KEY, v TEXT NOT NULL)"); err != nil {
			return nil, errors.Join(err, db.Close())
		}
		return &SQLClient{db, level}, nil
	}
}

// Close closes the connection.
func (c *SQLClient) Close() error { return c.db.Close() }

// Write sets a [Register].
func (c *SQLClient) Write(ctx context.Context, key, value int) error {
	return c.transact(ctx, func(t *table) { t.put(key, value) })
}

// Read returns the value of a [Register] or [Counter].
func (c *SQLClient) Read(ctx context.Context, key int) (value int, err error) {
	err = c.transact(ctx, func(t *table) { value = t.value(key) })
	return value, err
}

// CompareAndSet replaces the value of a [CompareAndSet] register, if it is the
// expected one.
func (c *SQLClient) CompareAndSet(ctx context.Context, key, expected, value int) (swapped bool, err error) {
	err = c.transact(ctx, func(t *table) {
		if swapped = t.value(key) == expected; swapped {
			t.put(key, value)
		}
	})
	return swapped, err
}

// Increment adds 1 to a [Counter].
func (c *SQLClient) Increment(ctx context.Context, key int) (value int, err error) {
	err = c.transact(ctx, func(t *table) {
		value = t.value(key) + 1
		t.put(key, value)
	})
	return value, err
}

// Add adds an element to a [Set].
func (c *SQLClient) Add(ctx context.Context, key, element int) error {
	return c.transact(ctx, func(t *table) { t.append(key, element) })
}

// Elements returns a [Set].
func (c *SQLClient) Elements(ctx context.Context, key int) (elements []int, err error) {
	err = c.transact(ctx, func(t *table) { elements = t.list(key) })
	return elements, err
}

// Enqueue appends a value to a [Queue].
func (c *SQLClient) Enqueue(ctx context.Context, key, value int) error { return c.Add(ctx, key, value) }

// Dequeue removes the oldest value of a [Queue].
func (c *SQLClient) Dequeue(ctx context.Context, key int) (value int, err error) {
	err = c.transact(ctx, func(t *table) {
		if queue := t.list(key); len(queue) > 0 {
			value = queue[0]
			t.put(key, queue[1:]...)
		}
	})
	return value, err
}

// TryLock acquires a [Lock] if it is free.
func (c *SQLClient) TryLock(ctx context.Context, key, owner int) (acquired bool, err error) {
	err = c.transact(ctx, func(t *table) {
		if acquired = t.value(key) == 0; acquired {
			t.put(key, owner)
		}
	})
	return acquired, err
}

// Unlock releases a [Lock] if the owner holds it.
func (c *SQLClient) Unlock(ctx context.Context, key, owner int) error {
	return c.transact(ctx, func(t *table) {
		if t.value(key) == owner {
			t.put(key, 0)
		}
	})
}

// Transfer moves an amount between two accounts of a [Bank].
func (c *SQLClient) Transfer(ctx context.Context, from, to, amount int) error {
	return c.transact(ctx, func(t *table) {
		t.put(from, t.value(from)-amount)
		t.put(to, t.value(to)+amount)
	})
}

// Balances reads the accounts of a [Bank], with one query each.
func (c *SQLClient) Balances(ctx context.Context, n int) (balances []int, err error) {
	err = c.transact(ctx, func(t *table) {
		for account := range n {
			balances = append(balances, t.value(account))
		}
	})
	return balances, err
}

// Transact executes a [ListAppend] transaction.
func (c *SQLClient) Transact(ctx context.Context, steps []Step) error {
	return c.transact(ctx, func(t *table) {
		for i, s := range steps {
			if s.Append == 0 {
				steps[i].List = t.list(s.Key)
			} else {
				t.append(s.Key, s.Append)
			}
		}
	})
}

// rolledBack are the SQLSTATEs of a serialization failure and a deadlock. Their
// class also has 40003, "statement completion unknown".
var rolledBack = []string{"40001", "40P01"}

func (c *SQLClient) transact(ctx context.Context, body func(*table)) error {
	tx, err := c.db.BeginTx(ctx, &sql.TxOptions{Isolation: c.level})
	if err != nil {
		return notApplied(err)
	}
	t := &table{ctx: ctx, tx: tx}
	body(t)
	if t.err != nil {
		_ = tx.Rollback() // even if it fails, nothing commits
		return notApplied(t.err)
	}
	err = tx.Commit()
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) && slices.Contains(rolledBack, coded.SQLState()) {
		return notApplied(err)
	}
	return err
}

func notApplied(cause error) error { return fmt.Errorf("%w: %w", ErrNotApplied, cause) }
