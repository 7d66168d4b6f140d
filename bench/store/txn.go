package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/kv"
	shard "github.com/tenet-go/tenet/kv/shard/client"
)

const (
	// accounts is how many keys each shard has.
	accounts = 1024
	// split is the first key of the second shard.
	split = "b"
)

// account returns the keys with a number: one in each shard.
func account(i int) [2]string { return [2]string{"a/" + strconv.Itoa(i), "b/" + strconv.Itoa(i)} }

// bank is a system with transactions.
type bank interface {
	// update reads two keys and writes what change makes of their values, in one
	// transaction. It tries until that commits. A key that is not there has "".
	update(ctx context.Context, keys [2]string, change func([2]string) [2]string) (tries int, err error)
	Close() error
}

// bankKind starts a bank with its data below dir.
type bankKind struct {
	name  string
	start func(ctx context.Context, dir string) (bank, error)
}

// peerBanks are set by the files with the build tag "peers": first one that
// replicates, then one that does not.
var peerBanks [2][]bankKind

func bankKinds() []bankKind {
	return slices.Concat(
		[]bankKind{{"Tenet, 2 shards, 3 nodes", setup{nodes: 3}.bank(split)}, {"Tenet, 2 shards, factor 3", setup{nodes: 3, factor: 3}.bank(split)}},
		[]bankKind{{"Tenet, 1 shard, 3 nodes", setup{nodes: 3}.bank()}}, peerBanks[0],
		[]bankKind{{"Tenet, 2 shards, 1 node, no sync", setup{nodes: 1, unsynced: true}.bank(split)}}, peerBanks[1])
}

// tenet is a cluster whose clients are at the node that leads.
type tenet struct {
	*cluster
	store *shard.Store
}

func (s setup) bank(splits ...string) func(context.Context, string) (bank, error) {
	return func(ctx context.Context, dir string) (bank, error) {
		c, err := s.open(dir)
		if err != nil {
			return nil, err
		}
		stores, err := c.shards(ctx, splits...)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return tenet{c, stores[0]}, nil
	}
}

func (b tenet) update(ctx context.Context, keys [2]string, change func([2]string) [2]string) (tries int, err error) {
	err = b.store.Txn(ctx, func(t *kv.Txn) error {
		tries++
		pairs, err := t.ReadKeys(ctx, keys[:]...)
		if err != nil {
			return err
		}
		values := change([2]string{pairs[0].Value, pairs[1].Value})
		return errors.Join(t.Put(keys[0], values[0]), t.Put(keys[1], values[1]))
	})
	return tries, err
}

// ledger counts what is done to a bank.
type ledger struct {
	bank
	commits, tries atomic.Int64
}

// number reads a balance. Any other text than a number is 0, and fails the audit.
func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// transfer moves 1 from an account of the first shard to one of the second.
func (l *ledger) transfer(ctx context.Context, from, to int) error {
	tries, err := l.update(ctx, [2]string{account(from)[0], account(to)[1]}, func(old [2]string) [2]string {
		return [2]string{strconv.FormatInt(number(old[0])-1, 10), strconv.FormatInt(number(old[1])+1, 10)}
	})
	if err == nil {
		l.commits.Add(1)
		l.tries.Add(int64(tries))
	}
	return err
}

// audit checks that each transfer has taken effect once, in both shards. It
// writes all accounts, so at the start it makes them.
func (l *ledger) audit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	const clients = 64
	var taken, given atomic.Int64
	err := drive.Together(ctx, clients, func(ctx context.Context, client int) (err error) {
		for i := client; i < accounts && err == nil; i += clients {
			var last [2]int64
			_, err = l.update(ctx, account(i), func(old [2]string) [2]string {
				last = [2]int64{number(old[0]), number(old[1])}
				return [2]string{strconv.FormatInt(last[0], 10), strconv.FormatInt(last[1], 10)}
			})
			taken.Add(-last[0])
			given.Add(last[1])
		}
		return err
	})
	if want := l.commits.Load(); err == nil && (taken.Load() != want || given.Load() != want) {
		err = fmt.Errorf("%d transfers have taken %d and given %d", want, taken.Load(), given.Load())
	}
	return err
}

// transfers is a load. With hot accounts, all clients draw from so many in each
// shard. Without, no two clients use the same account.
type transfers struct {
	name         string
	clients, hot int
}

var transferLoads = []transfers{{"1 client", 1, 0}, {"16 clients", 16, 0}, {"256 clients", 256, 0}, {"16 clients on 4 + 4 keys", 16, 4}}

func (t transfers) on(l *ledger) load {
	draw := func(client int) int {
		if t.hot > 0 {
			return rand.IntN(t.hot)
		}
		return client + t.clients*rand.IntN(accounts/t.clients)
	}
	return load{clients: t.clients, call: func(ctx context.Context, client int) error { return l.transfer(ctx, draw(client), draw(client)) }}
}

// with starts a bank, makes its accounts, calls f, audits the bank, and stops it.
func (k bankKind) with(ctx context.Context, dir string, f func(*ledger) error) (err error) {
	if dir, err = os.MkdirTemp(dir, "bank"); err != nil {
		return err
	}
	starting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	b, err := k.start(starting, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Close(), os.RemoveAll(dir)) }()
	l := &ledger{bank: b}
	if err := l.audit(ctx); err != nil {
		return err
	}
	if err := f(l); err != nil {
		return err
	}
	return l.audit(ctx)
}

// transactions starts each system anew for each load, because TiKV's mock gets
// slower with each version that it keeps.
func (b *bench) transactions(ctx context.Context) error {
	b.heading(2, slices.Concat([]string{"load", "system"}, sampleColumns, []string{"attempts per op"})...)
	for _, t := range transferLoads {
		var rows table
		for _, kind := range bankKinds() {
			if !b.wants(kind.name + ", " + t.name) {
				continue
			}
			err := kind.with(ctx, b.dir, func(l *ledger) error {
				s, err := b.measure(ctx, t.on(l))
				rows.add(t.name, fmt.Sprintf("%s | %v | %.2f", kind.name, s, float64(l.tries.Load())/float64(l.commits.Load())))
				return err
			})
			if err != nil {
				return fmt.Errorf("%s, %s: %w", kind.name, t.name, err)
			}
		}
		rows.print(b.out)
	}
	return nil
}

// reads measures one transaction that reads many keys of two shards, alternating
// between them, and then writes one key.
func (b *bench) reads(ctx context.Context) error {
	kind := bankKinds()[0]
	if !b.wants(kind.name) {
		return nil
	}
	b.heading(0, "reads in one transaction", "time per read, µs", "CPU per read, µs")
	return kind.with(ctx, b.dir, func(l *ledger) error {
		for _, n := range []int{100, 1000, 10_000} {
			s, err := b.measure(ctx, load{clients: 1, call: func(ctx context.Context, _ int) error { return l.bank.(tenet).readMany(ctx, n) }})
			if err != nil {
				return fmt.Errorf("%d reads: %w", n, err)
			}
			reads := float64(n * s.calls)
			fmt.Fprintf(b.out, "| %d | %s | %s |\n", n, short(1e6*s.took.Seconds()/reads), short(1e6*s.cpu.Seconds()/reads))
		}
		return nil
	})
}

// readMany reads n distinct keys. Those beyond the accounts do not exist.
func (b tenet) readMany(ctx context.Context, n int) error {
	return b.store.Txn(ctx, func(t *kv.Txn) error {
		for i := range n {
			if _, err := t.Value(ctx, account(i / 2)[i%2]); err != nil && !errors.Is(err, kv.ErrNotFound) {
				return err
			}
		}
		return t.Put("a/last", "")
	})
}
