package logs_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"time"
)

// call is what a script knows about one request.
type call struct {
	client int
	// txn numbers the transactions from 1. It is 0 outside of them.
	txn     int
	op, key string
	// arg and result are nil, or a string, int, bool or []string.
	arg, result any
	// aborted is true if the request failed with errConflict.
	aborted    bool
	start, end time.Time
}

// recorder collects the calls of a run in the order of their ends.
type recorder struct {
	began time.Time

	mu    sync.Mutex
	calls []call
	txns  int
	// err has the errors that a healthy server does not return.
	err error
}

// now returns a time that a step of the system's clock does not affect.
func (r *recorder) now() time.Time { return r.began.Add(time.Since(r.began)).UTC() }

func (r *recorder) record(c call, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c.end = r.now()
	c.aborted = errors.Is(err, errConflict)
	r.calls = append(r.calls, c)
	if !c.aborted {
		r.err = errors.Join(r.err, err)
	}
}

func (r *recorder) nextTxn() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.txns++
	return r.txns
}

// client is one worker of a script.
type client struct {
	id    int
	store store
	// prefix separates the keys of this run from those of others. It is not logged.
	prefix string
	log    *recorder
	random *rand.Rand
	values int
	txn    int
	// popped is the result of the last pop.
	popped any
}

// do logs a request, which gets the key with its prefix.
func (c *client) do(op, key string, arg any, request func(key string) (any, error)) (result any, ok bool) {
	start := c.log.now()
	result, err := request(c.prefix + key)
	c.log.record(call{client: c.id, txn: c.txn, op: op, key: key, arg: arg, result: result, start: start}, err)
	return result, err == nil
}

// fresh returns a value that is unique within a run. The next run repeats it.
func (c *client) fresh() string {
	c.values++
	return fmt.Sprintf("w%d-%d", c.id, c.values)
}

func (c *client) put(key, value string) {
	c.do("put", key, value, func(key string) (any, error) { return "OK", c.store.put(key, value) })
}

func (c *client) get(key string) { c.do("get", key, nil, c.store.get) }

func (c *client) remove(key string) {
	c.do("delete", key, nil, func(key string) (any, error) { return c.store.remove(key) })
}

func (c *client) increment(key string, by int) {
	op := "incr"
	if by < 0 {
		op = "decr"
	}
	c.do(op, key, nil, func(key string) (any, error) { return c.store.increment(key, by) })
}

func (c *client) count(key string) {
	c.do("get", key, nil, func(key string) (any, error) { return number(c.store.get(key)) })
}

// number parses a text that a store has returned.
func number(value any, err error) (any, error) {
	if value == nil || err != nil {
		return nil, err
	}
	return strconv.Atoi(fmt.Sprint(value))
}

func (c *client) push(key, value string) {
	c.do("push", key, value, func(key string) (any, error) { return "OK", c.store.push(key, value) })
}

func (c *client) pop(key string) (found bool) {
	value, ok := c.do("pop", key, nil, c.store.pop)
	c.popped = value
	return ok && value != nil
}

func (c *client) add(key, member string) {
	c.do("add", key, member, func(key string) (any, error) { return c.store.add(key, member) })
}

func (c *client) members(key string) {
	c.do("members", key, nil, func(key string) (any, error) {
		members, err := c.store.members(key)
		return append([]string{}, members...), err // JSON has [] for an empty set
	})
}

func (c *client) lock(key string) (acquired bool) {
	result, _ := c.do("lock", key, nil, func(key string) (any, error) { return c.store.lock(key, strconv.Itoa(c.id)) })
	return result == true
}

func (c *client) unlock(key string) {
	c.do("unlock", key, nil, func(key string) (any, error) { return c.store.remove(key) })
}

// transaction is an open transaction. After a conflict, its steps do nothing.
type transaction struct {
	*client
	aborted  bool
	balances map[string]int
}

// begin starts a transaction, and reads some accounts.
func (c *client) begin(level isolation, accounts ...string) *transaction {
	c.txn = c.log.nextTxn()
	t := &transaction{client: c, balances: map[string]int{}}
	t.step("begin", "", nil, func(string) (any, error) { return nil, c.store.begin(level) })
	t.read(accounts...)
	return t
}

func (t *transaction) step(op, key string, arg any, request func(key string) (any, error)) any {
	if t.aborted {
		return nil
	}
	result, ok := t.do(op, key, arg, request)
	t.aborted = !ok
	return result
}

func (t *transaction) read(accounts ...string) {
	for _, account := range accounts {
		balance := t.step("select", account, nil, func(key string) (any, error) { return number(t.store.read(key)) })
		t.balances[account], _ = balance.(int)
	}
}

func (t *transaction) write(account string, balance int) {
	t.step("update", account, balance, func(key string) (any, error) { return nil, t.store.write(key, strconv.Itoa(balance)) })
}

// list reads a list, which the store has as words in one value.
func (t *transaction) list(key string) {
	t.step("select", key, nil, func(key string) (any, error) {
		value, err := t.store.read(key)
		text, _ := value.(string)
		return strings.Fields(text), err
	})
}

func (t *transaction) append(key, element string) {
	t.step("append", key, element, func(key string) (any, error) {
		value, err := t.store.read(key)
		if err != nil {
			return nil, err
		}
		text, _ := value.(string)
		return nil, t.store.write(key, text+" "+element)
	})
}

// transfer moves money between two accounts that t has read, and ends t.
func (t *transaction) transfer(from, to string, amount int) {
	t.write(from, t.balances[from]-amount)
	t.write(to, t.balances[to]+amount)
	t.end()
}

// end commits t, or rolls it back after a conflict.
func (t *transaction) end() {
	t.step("commit", "", nil, func(string) (any, error) { return nil, t.store.commit() })
	if t.aborted {
		t.do("rollback", "", nil, func(string) (any, error) { return nil, t.store.rollback() })
	}
}
