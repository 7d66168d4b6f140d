package faulttest

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

const (
	accounts, maxAmount = 5, 100
	// A list-append transaction has up to maxSteps steps on the latest activeKeys keys.
	activeKeys, maxSteps = 4, 4
)

// Bank checks that transfers are atomic and isolated: the balances always sum to
// 0. Accounts start at 0 and may be overdrawn. Balances reads the accounts 0 to
// n-1 in one transaction.
func Bank[C interface {
	Transfer(ctx context.Context, from, to, amount int) error
	Balances(ctx context.Context, n int) ([]int, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	transfer := func(ctx context.Context, c *client, conn C, _ int) error {
		order := c.random.Perm(accounts)
		from, to, amount := order[0], order[1], 1+c.random.IntN(maxAmount)
		field := func(name string, n int) history.Entry {
			return history.Entry{Key: history.Keyword(name), Value: integer(n)}
		}
		input := history.Map(field("from", from), field("to", to), field("amount", amount))
		return c.call(ctx, "transfer", history.Nil, input, func(ctx context.Context) (history.Value, error) {
			return input, conn.Transfer(ctx, from, to, amount)
		})
	}
	read := func(ctx context.Context, c *client, conn C, _ int) error {
		return c.call(ctx, "read", history.Nil, history.Nil, func(ctx context.Context) (history.Value, error) {
			balances, err := conn.Balances(ctx, accounts)
			entries := make([]history.Entry, max(accounts, len(balances)))
			for account := range entries {
				entries[account].Key = integer(account) // a missing balance is a violation
			}
			for account, balance := range balances {
				entries[account].Value = integer(balance)
				c.observe(balance != 0, err)
			}
			return history.Map(entries...), err
		})
	}
	return mix(balanced, connect, transfer, read, read)
}

// Step is a part of a [ListAppend] transaction.
type Step struct {
	Key int
	// Append is the element to append to the key's list. If it is 0, the client
	// reads the list into List instead.
	Append int
	List   []int
}

// ListAppend checks that transactions on lists satisfy an isolation level, such as
// "snapshot-isolation", "serializable" or "strict-serializable". Transact
// executes the steps in order, in one transaction.
func ListAppend[C interface {
	Transact(ctx context.Context, steps []Step) error
}](level string, connect func(context.Context, *Node) (C, error)) Workload {
	transact := func(ctx context.Context, c *client, conn C, steps []Step) error {
		input := encodeSteps(steps, func([]int) history.Value { return history.Nil })
		return c.call(ctx, "txn", history.Nil, input, func(ctx context.Context) (history.Value, error) {
			err := conn.Transact(ctx, steps)
			c.observe(readsFromOthers(steps), err)
			return encodeSteps(steps, integers), err
		})
	}
	random := func(ctx context.Context, c *client, conn C, key int) error {
		return transact(ctx, c, conn, c.randomSteps(key))
	}
	write := func(ctx context.Context, c *client, conn C, key int) error {
		steps := c.randomSteps(key)
		steps[len(steps)-1].Append = c.run.uniqueValue()
		return transact(ctx, c, conn, steps)
	}
	read := func(ctx context.Context, c *client, conn C, key int) error {
		return transact(ctx, c, conn, []Step{{Key: key}})
	}
	return mix(isolated(level), connect, write, random, read)
}

func (c *client) randomSteps(latestKey int) []Step {
	steps := make([]Step, 1+c.random.IntN(maxSteps))
	for i := range steps {
		steps[i].Key = max(0, latestKey-c.random.IntN(activeKeys))
		if c.coin() {
			steps[i].Append = c.run.uniqueValue()
		}
	}
	return steps
}

// readsFromOthers reports whether a list starts with another transaction's element.
func readsFromOthers(steps []Step) bool {
	for _, read := range steps {
		if len(read.List) > 0 && !slices.ContainsFunc(steps, func(s Step) bool { return s.Append == read.List[0] }) {
			return true
		}
	}
	return false
}

func encodeSteps(steps []Step, result func([]int) history.Value) history.Value {
	values := make([]history.Value, len(steps))
	for i, s := range steps {
		if s.Append == 0 {
			values[i] = history.List(history.Keyword("r"), integer(s.Key), result(s.List))
		} else {
			values[i] = history.List(history.Keyword("append"), integer(s.Key), integer(s.Append))
		}
	}
	return history.List(values...)
}
