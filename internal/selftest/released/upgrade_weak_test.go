//go:build extended

package released

// This file has the workloads of the services that only converge.

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stretchr/testify/require"
)

// keysLoad writes unique keys to a causal or an eventual store.
type keysLoad struct {
	c    *processes
	path string

	mu           sync.Mutex
	acknowledged []string
	checked      int // how many of those have had their values checked
}

func weakLoad(path string) func(*processes) workload {
	return func(c *processes) workload { return &keysLoad{c: c, path: path} }
}

func (l *keysLoad) round(ctx context.Context, client loadClient, key string) error {
	if _, err := client.post(ctx, l.path+"/put", key); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acknowledged = append(l.acknowledged, key)
	return nil
}

func (l *keysLoad) keys(ctx context.Context, client loadClient) (map[string]bool, error) {
	text, err := client.post(ctx, l.path+"/keys", "")
	keys := map[string]bool{}
	for key := range strings.FieldsSeq(text) {
		keys[key] = true
	}
	return keys, err
}

// check waits until each client lists every acknowledged key. A key has two values if
// its write was applied twice.
func (l *keysLoad) check() string {
	clients := l.c.load.clients
	for _, client := range clients {
		l.c.await("all keys", func(ctx context.Context) error {
			keys, err := l.keys(ctx, client)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(l.acknowledged, func(key string) bool { return !keys[key] }); i >= 0 {
				return fmt.Errorf("client %v lacks %s/%s", client, l.path, l.acknowledged[i])
			}
			return nil
		})
	}
	for i, key := range l.acknowledged[l.checked:] {
		l.c.awaitResponse(clients[i%len(clients)], l.path+"/get", key, key)
	}
	l.checked = len(l.acknowledged)
	return fmt.Sprintf("all clients have the %d keys of %s", l.checked, l.path)
}

// causalLoad also requires that no node shows a key without its causes.
type causalLoad struct {
	keysLoad
	// causes has, for each key, the keys that its writer saw for the first time just
	// before the write. The others are causes of that writer's earlier keys.
	causes sync.Map
	seen   map[loadClient]map[string]bool
}

func newCausalLoad(c *processes) workload {
	l := &causalLoad{keysLoad: keysLoad{c: c, path: "/causal"}, seen: map[loadClient]map[string]bool{}}
	for _, client := range c.load.clients {
		l.seen[client] = map[string]bool{}
	}
	return l
}

func (l *causalLoad) round(ctx context.Context, client loadClient, newKey string) error {
	keys, err := l.keys(ctx, client)
	if err != nil {
		return err
	}
	var fresh []string
	for key := range keys {
		if l.seen[client][key] {
			continue
		}
		fresh = append(fresh, key)
		causes, _ := l.causes.Load(key)
		for _, cause := range causes.([]string) {
			if !keys[cause] {
				l.c.Errorf("node %d shows %s without its cause %s", client.node, key, cause)
			}
		}
	}
	maps.Copy(l.seen[client], keys)
	l.causes.Store(newKey, fresh)
	return l.keysLoad.round(ctx, client, newKey)
}

// counterLoad updates a counter.
type counterLoad struct {
	c       *processes
	path    string
	bounded bool
	updates atomic.Int64

	mu sync.Mutex
	// least and most bound the value. They differ by the updates with an unknown outcome.
	least, most int64
}

func newViewsLoad(c *processes) workload { return &counterLoad{c: c, path: "/views"} }

func newStockLoad(c *processes) workload { return &counterLoad{c: c, path: "/stock", bounded: true} }

// round reads first, so that a node that is down causes few updates with an unknown
// outcome.
func (l *counterLoad) round(ctx context.Context, client loadClient, _ string) error {
	if _, err := l.value(ctx, client); err != nil {
		return err
	}
	amount := int64(1)
	if l.bounded {
		// Demand exceeds supply, so nodes need each other's rights, and sell out.
		amount = []int64{3, -1, -1, -1, -1}[l.updates.Add(1)%5]
	}
	_, err := l.add(ctx, client, amount)
	return err
}

func (l *counterLoad) value(ctx context.Context, client loadClient) (int64, error) {
	text, err := client.post(ctx, l.path+"/value", "")
	if err != nil {
		return 0, err
	}
	value := must(strconv.ParseInt(text, 10, 64))
	if value < 0 {
		l.c.Errorf("%s is oversold: client %v reads %d", l.path, client, value)
	}
	return value, nil
}

func (l *counterLoad) add(ctx context.Context, client loadClient, amount int64) (added bool, _ error) {
	result, err := client.post(ctx, l.path+"/add", fmt.Sprint(amount))
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case err != nil:
		l.least += min(amount, 0)
		l.most += max(amount, 0)
		return false, err
	case result == "added":
		l.least += amount
		l.most += amount
		return true, nil
	case result == "sold out":
		return false, nil
	default:
		return false, fmt.Errorf("the update was %s", result)
	}
}

// check waits until all clients read one value, which the updates explain. All of a
// stock can then be sold, so no rights were lost.
func (l *counterLoad) check() string {
	l.awaitAgreement()
	if l.bounded {
		for _, supplier := range l.c.load.clients {
			l.c.await("a delivery", func(ctx context.Context) error {
				_, err := l.add(ctx, supplier, 2)
				return err
			})
		}
		l.awaitAgreement()
		l.c.await("the sale of the stock", l.sellOut)
		require.Zero(l.c, l.awaitAgreement())
	}
	return fmt.Sprintf("all clients agree on %s, between %d and %d", l.path, l.least, l.most)
}

func (l *counterLoad) awaitAgreement() (agreed int64) {
	l.c.await("agreement on "+l.path, func(ctx context.Context) error {
		var values []int64
		for _, client := range l.c.load.clients {
			value, err := l.value(ctx, client)
			if err != nil {
				return err
			}
			values = append(values, value)
		}
		agreed = values[0]
		if slices.Min(values) != slices.Max(values) || agreed < l.least || agreed > l.most {
			return fmt.Errorf("the values are %v, expected one from %d to %d", values, l.least, l.most)
		}
		return nil
	})
	return agreed
}

// sellOut lets each client sell what it can, and returns an error if any stock is left.
func (l *counterLoad) sellOut(ctx context.Context) error {
	clients := l.c.load.clients
	for _, client := range clients {
		for sold := true; sold; {
			var err error
			if sold, err = l.add(ctx, client, -1); err != nil {
				return err
			}
			require.GreaterOrEqual(l.c, l.most, int64(0), "more is sold than was delivered")
		}
	}
	for _, client := range clients {
		left, err := l.value(ctx, client)
		if err != nil {
			return err
		}
		if left > 0 {
			return fmt.Errorf("client %v has %d left, which no client can sell", client, left)
		}
	}
	return nil
}

// membersLoad asks the members of a failure detection group for their views. A round
// succeeds if the view is right, so progress is the whole promise.
type membersLoad struct{ c *processes }

func newMembersLoad(c *processes) workload { return membersLoad{c} }

func (l membersLoad) truth() string {
	var lines []string
	for _, id := range l.c.peers.IDs() {
		lines = append(lines, fmt.Sprint(id, " ", l.c.state(id)))
	}
	return strings.Join(lines, "\n")
}

func (l membersLoad) round(ctx context.Context, client loadClient, _ string) error {
	truth := l.truth()
	view, err := client.post(ctx, "/members", "")
	if err == nil && view != truth {
		err = fmt.Errorf("the view is %q, expected %q", view, truth)
	}
	return err
}

func (l membersLoad) check() string {
	for _, client := range l.c.load.clients {
		l.c.awaitResponse(client, "/members", "", l.truth())
	}
	return "all members see each other alive"
}
