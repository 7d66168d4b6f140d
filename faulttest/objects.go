package faulttest

import (
	"context"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

var startsAtZero = model.Options{Init: integer(0), HasInit: true}

// Register checks that reads and writes of each key are linearizable. Read
// returns 0 for a key that was not written.
func Register[C interface {
	Write(ctx context.Context, key, value int) error
	Read(ctx context.Context, key int) (int, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	read := returningInt("read", C.Read)
	return mix(linearizable("register", startsAtZero), connect, writing("write", C.Write), read, read)
}

// CompareAndSet is like [Register], with a third operation. CompareAndSet stores
// value if the key has the expected one, and reports whether it has done so. A key
// that was not written has the value 0. A run passes only if a swap has succeeded.
func CompareAndSet[C interface {
	Write(ctx context.Context, key, value int) error
	Read(ctx context.Context, key int) (int, error)
	CompareAndSet(ctx context.Context, key, expected, value int) (bool, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	get := func(ctx context.Context, c *client, conn C, key int) (value int, err error) {
		err = c.call(ctx, "read", integer(key), history.Nil, func(ctx context.Context) (history.Value, error) {
			value, err = conn.Read(ctx, key)
			return integer(value), err
		})
		return value, err
	}
	read := func(ctx context.Context, c *client, conn C, key int) error {
		_, err := get(ctx, c, conn, key)
		return err
	}
	update := func(ctx context.Context, c *client, conn C, key int) error {
		expected, err := get(ctx, c, conn, key)
		if err != nil {
			return err
		}
		// Half of the swaps follow at once, and are likely to succeed. The others wait, so
		// that they overlap with other calls, or find that the value has changed.
		if c.coin() {
			c.awaitTick(ctx)
		}
		value := c.run.uniqueValue()
		input := integers([]int{expected, value})
		return c.call(ctx, "cas", integer(key), input, func(ctx context.Context) (history.Value, error) {
			swapped, err := conn.CompareAndSet(ctx, key, expected, value)
			c.observe(swapped && expected != 0, err)
			return history.Bool(swapped), err
		})
	}
	w := mix(linearizable("cas-register", startsAtZero), connect, writing("write", C.Write), update, read)
	w.unobserved = "no CompareAndSet replaced a written value"
	return w
}

// Counter checks that each key is a linearizable counter that starts at 0.
// Increment adds 1 and returns the new value.
func Counter[C interface {
	Increment(ctx context.Context, key int) (int, error)
	Read(ctx context.Context, key int) (int, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	read := returningInt("read", C.Read)
	return mix(linearizable("counter", startsAtZero), connect, returningInt("increment", C.Increment), read, read)
}

// Set checks that each key is a linearizable, growing set. Elements returns it in
// any order.
func Set[C interface {
	Add(ctx context.Context, key, element int) error
	Elements(ctx context.Context, key int) ([]int, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	read := func(ctx context.Context, c *client, conn C, key int) error {
		return c.call(ctx, "read", integer(key), history.Nil, func(ctx context.Context) (history.Value, error) {
			elements, err := conn.Elements(ctx, key)
			c.observe(len(elements) > 0, err)
			return integers(elements), err
		})
	}
	return mix(linearizable("set", model.Options{}), connect, writing("add", C.Add), read, read)
}

// Queue checks that each key is a linearizable FIFO queue. Dequeue returns 0 if
// the queue is empty.
func Queue[C interface {
	Enqueue(ctx context.Context, key, value int) error
	Dequeue(ctx context.Context, key int) (int, error)
}](connect func(context.Context, *Node) (C, error)) Workload {
	dequeue := func(ctx context.Context, c *client, conn C, key int) (value int, err error) {
		err = c.call(ctx, "dequeue", integer(key), history.Nil, func(ctx context.Context) (history.Value, error) {
			if value, err = conn.Dequeue(ctx, key); value == 0 {
				return history.Nil, err
			}
			return integer(value), err
		})
		c.observe(value != 0, err)
		return value, err
	}
	once := func(ctx context.Context, c *client, conn C, key int) error {
		_, err := dequeue(ctx, c, conn, key)
		return err
	}
	drain := func(ctx context.Context, c *client, conn C, key int) error {
		for range keyBudget + c.run.Clients + 1 { // more than were enqueued
			if value, err := dequeue(ctx, c, conn, key); value == 0 || err != nil {
				return err
			}
		}
		return nil
	}
	return mix(linearizable("queue", model.Options{}), connect, writing("enqueue", C.Enqueue), once, drain)
}

// Lock checks that no key has two holders at a time. TryLock reports whether it
// has acquired the lock for an owner, which is unique to the call. The lock must
// be held until Unlock: one that expires, or ends with a connection, fails.
func Lock[C interface {
	TryLock(ctx context.Context, key, owner int) (bool, error)
	Unlock(ctx context.Context, key, owner int) error
}](connect func(context.Context, *Node) (C, error)) Workload {
	hold := func(ctx context.Context, c *client, conn C, key int) error {
		owner, acquired := c.run.uniqueValue(), false
		err := c.call(ctx, "try-lock", integer(key), history.Nil, func(ctx context.Context) (_ history.Value, err error) {
			acquired, err = conn.TryLock(ctx, key, owner)
			return history.Bool(acquired), err
		})
		c.observe(acquired, err)
		// Some locks are never released, and must survive all later faults.
		if err != nil || !acquired || c.random.IntN(8) == 0 {
			return err
		}
		c.awaitTick(ctx)
		return c.call(ctx, "unlock", integer(key), history.Nil, func(ctx context.Context) (history.Value, error) {
			return history.Nil, conn.Unlock(ctx, key, owner)
		})
	}
	return mix(linearizable("mutex", model.Options{}), connect, hold, hold, hold)
}

// writing returns an operation that passes a unique value to a method.
func writing[C any](f string, method func(C, context.Context, int, int) error) operation[C] {
	return func(ctx context.Context, c *client, conn C, key int) error {
		value := c.run.uniqueValue()
		return c.call(ctx, f, integer(key), integer(value), func(ctx context.Context) (history.Value, error) {
			return integer(value), method(conn, ctx, key, value)
		})
	}
}

// returningInt returns an operation that records the result of a method.
func returningInt[C any](f string, method func(C, context.Context, int) (int, error)) operation[C] {
	return func(ctx context.Context, c *client, conn C, key int) error {
		return c.call(ctx, f, integer(key), history.Nil, func(ctx context.Context) (history.Value, error) {
			value, err := method(conn, ctx, key)
			c.observe(value != 0, err)
			return integer(value), err
		})
	}
}
