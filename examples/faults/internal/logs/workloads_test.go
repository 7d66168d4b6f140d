package logs_test

import (
	"fmt"
	"time"
)

// workload is a test script.
type workload struct {
	name string
	// model is the value of --model that the script's author would choose.
	model string
	// create, if set, is the script's first step on an empty store.
	create func(c *client)
	// seed fills the store before the script starts, and seeded is the value of
	// --init that describes the result.
	seed   func(c *client)
	seeded string
	// resume, if set, is the script's first step on a seeded store.
	resume func(c *client)
	// step is what each client repeats.
	step func(c *client)
	// finish, if set, runs when all clients are done.
	finish func(c *client)
	// stale makes a replica return a result that no initial value explains. freeze
	// returns a client of the replica, which gets no further writes.
	stale func(primary *client, freeze func() *client)
	// writesToReplica is true if stale needs a replica that accepts writes.
	writesToReplica bool
	// hasUniqueValues is true if no run writes a value that another has written.
	hasUniqueValues bool
	layouts         []layout
}

var workloads = []*workload{&keys, &counter, &deficit, &queue, &jobs, &set, &lock, &bank, &lists}

// pause separates two calls by more than the resolution of the coarsest layout. A log
// shows calls within one millisecond as concurrent.
func pause() { time.Sleep(3 * time.Millisecond) }

var users = []string{"user:0", "user:1", "user:2"}

var keys = workload{
	name: "keys", model: "kv", layouts: callLayouts,
	seed: func(c *client) {
		for _, key := range users {
			c.put(key, "old")
		}
	},
	seeded: `"old"`,
	step: func(c *client) {
		key := users[c.random.IntN(len(users))]
		switch n := c.random.IntN(10); {
		case n < 4:
			c.put(key, c.fresh())
		case n < 5:
			c.remove(key)
		default:
			c.get(key)
		}
	},
	stale: func(primary *client, freeze func() *client) {
		primary.put(users[0], "before")
		replica := freeze()
		pause()
		primary.put(users[0], "after")
		pause()
		replica.get(users[0])
	},
}

var counter = workload{
	name: "counter", model: "counter", layouts: callLayouts,
	seed:   func(c *client) { c.increment("stock", 1000) },
	seeded: "1000",
	step: func(c *client) {
		switch n := c.random.IntN(10); {
		case n < 4:
			c.increment("stock", 1)
		case n < 6:
			c.increment("stock", -1)
		default:
			c.count("stock")
		}
	},
	stale: func(primary *client, freeze func() *client) {
		primary.count("stock")
		replica := freeze()
		pause()
		primary.increment("stock", 1)
		pause()
		replica.count("stock")
	},
}

// deficit is a counter that starts below 0, although its log has no negative number.
var deficit = workload{
	name: "deficit", model: "counter", layouts: []layout{events, jepsenCounter},
	seed: func(c *client) { c.increment("stock", -3) },
	resume: func(c *client) {
		for range 4 {
			c.increment("stock", 1)
		}
		pause()
	},
	step: func(c *client) {
		if c.random.IntN(10) < 6 {
			c.increment("stock", 1)
			return
		}
		c.count("stock")
	},
	stale: counter.stale,
}

// In queue, the elements that a fixture or an earlier run has left equal new ones.
var queue = workload{
	name: "queue", model: "queue", layouts: append([]layout{jepsenQueue}, callLayouts...),
	seed: func(c *client) {
		for _, value := range []string{"w1-1", "old", "w0-2"} {
			c.push("jobs", value)
		}
	},
	step: func(c *client) {
		if c.random.IntN(10) < 6 {
			c.push("jobs", c.fresh())
			return
		}
		c.pop("jobs")
	},
	stale: func(primary *client, freeze func() *client) {
		// Once the queue was empty, no initial content can explain the duplicate.
		for found := true; found; {
			found = primary.pop("jobs")
		}
		pause()
		deliverTwice(primary, freeze)
	},
	writesToReplica: true,
}

// jobs is a queue of unique IDs, which is seldom empty.
var jobs = workload{
	name: "jobs", model: "queue", layouts: []layout{table, events}, hasUniqueValues: true,
	seed: func(c *client) {
		c.push("jobs", "old1")
		c.push("jobs", "old2")
	},
	step: func(c *client) {
		if c.random.IntN(10) < 6 {
			c.push("jobs", fmt.Sprintf("job-%x", c.random.Uint64()))
			return
		}
		c.pop("jobs")
	},
	stale:           deliverTwice,
	writesToReplica: true,
}

func deliverTwice(primary *client, freeze func() *client) {
	primary.push("jobs", "last")
	replica := freeze()
	// Whatever the queue held, both pop the new element in the end.
	for _, c := range []*client{primary, replica} {
		for c.popped = nil; c.popped != "last" && c.pop("jobs"); {
			pause()
		}
	}
}

var set = workload{
	name: "set", model: "set", layouts: append([]layout{jepsenSet}, callLayouts...),
	seed: func(c *client) {
		c.add("tags", "old")
		c.add("tags", "tag0")
	},
	seeded: `#{"old" "tag0"}`,
	step: func(c *client) {
		if c.random.IntN(10) < 6 {
			c.add("tags", fmt.Sprint("tag", c.random.IntN(40)))
			return
		}
		c.members("tags")
	},
	finish: func(c *client) { c.members("tags") },
	stale: func(primary *client, freeze func() *client) {
		replica := freeze()
		primary.add("tags", "last")
		pause()
		replica.members("tags")
	},
}

var lock = workload{
	name: "lock", model: "mutex", layouts: callLayouts,
	// The first worker holds the lock from before the log begins.
	seed:   func(c *client) { c.lock("job") },
	resume: func(c *client) { c.unlock("job") },
	step: func(c *client) {
		if c.lock("job") {
			c.unlock("job")
		}
	},
	stale: func(primary *client, freeze func() *client) {
		replica := freeze()
		primary.lock("job")
		replica.lock("job")
	},
	writesToReplica: true,
}

var accounts = []string{"alice", "bob", "carol", "dave"}

// With few and round amounts, the balances repeat.
var bank = workload{
	name: "bank", model: "multi-register", layouts: bankLayouts,
	create: openAccounts,
	seed:   openAccounts,
	seeded: "100",
	step: func(c *client) {
		if c.random.IntN(5) == 0 {
			audit(c)
			return
		}
		order := c.random.Perm(len(accounts))
		from, to := accounts[order[0]], accounts[order[1]]
		amount := 5 + 5*c.random.IntN(2)
		t := c.begin(serializable, from, to)
		// The forced anomalies need some money too, and must overdraw no account.
		if t.balances[from] < amount+reserve {
			t.end()
			return
		}
		t.transfer(from, to, amount)
	},
	// All concurrent audits may have been aborted.
	finish: audit,
	stale: func(primary *client, freeze func() *client) {
		replica := freeze()
		pause()
		primary.begin(serializable, "alice", "bob").transfer("alice", "bob", 10)
		pause()
		// PostgreSQL's standby refuses serializable transactions.
		replica.begin(readCommitted, accounts...).end()
	},
}

var topics = []string{"news", "sport", "weather"}

// In lists, transactions append to lists whose old elements equal new ones.
var lists = workload{
	name: "lists", model: "list-append", layouts: []layout{stepLists},
	seed: func(c *client) {
		for _, topic := range topics {
			c.put(topic, " old w0-1 w1-1 w2-2")
		}
	},
	step: func(c *client) {
		order := c.random.Perm(len(topics))
		appendTo(c, topics[order[0]], topics[order[1]])
	},
	finish: func(c *client) { readLists(c, serializable) },
	stale: func(primary *client, freeze func() *client) {
		replica := freeze()
		pause()
		appendTo(primary, topics[0], topics[1])
		pause()
		readLists(primary, serializable)
		pause()
		readLists(replica, readCommitted)
	},
}

// appendTo appends to a list, in a transaction that also reads another.
func appendTo(c *client, topic, other string) {
	t := c.begin(serializable)
	t.list(other)
	t.append(topic, c.fresh())
	t.end()
}

func readLists(c *client, level isolation) {
	t := c.begin(level)
	for _, topic := range topics {
		t.list(topic)
	}
	t.end()
}

// reserve is the balance that the random transfers leave in an account.
const reserve = 20

func audit(c *client) { c.begin(serializable, accounts...).end() }

func openAccounts(c *client) {
	t := c.begin(serializable)
	for _, account := range accounts {
		t.write(account, 100)
	}
	t.end()
}

// anomalies are orders of a bank's statements that read committed allows.
var anomalies = []struct {
	name  string
	force func(one, other *client)
	// keepsTotal is true if every audit still finds the right sum.
	keepsTotal bool
}{
	{name: "lost update", force: func(one, other *client) {
		slow := one.begin(readCommitted, "alice", "bob")
		other.begin(readCommitted, "alice", "carol").transfer("alice", "carol", 5)
		slow.transfer("alice", "bob", 10)
	}},
	{name: "read skew", force: func(one, other *client) {
		slow := one.begin(readCommitted, "alice")
		other.begin(readCommitted, "alice", "bob").transfer("alice", "bob", 10)
		slow.read("bob", "carol", "dave")
		slow.end()
	}},
	{name: "write skew", keepsTotal: true, force: func(one, other *client) {
		// Each transfer first checks the account that the other one debits.
		slow := one.begin(readCommitted, "alice", "carol", "bob")
		other.begin(readCommitted, "bob", "dave", "alice").transfer("bob", "dave", 5)
		slow.transfer("alice", "carol", 10)
	}},
}
