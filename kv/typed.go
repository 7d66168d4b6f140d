package kv

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"time"
)

// Codec turns values of a Go type into those of a store.
type Codec[T any] interface {
	Encode(value T) (string, error)
	Decode(s string) (T, error)
}

// JSON is the codec that In uses.
type JSON[T any] struct{}

// Encode implements Codec.
func (JSON[T]) Encode(value T) (string, error) {
	b, err := json.Marshal(value)
	return string(b), err
}

// Decode implements Codec.
func (JSON[T]) Decode(s string) (value T, err error) {
	return value, json.Unmarshal([]byte(s), &value)
}

// Map is a part of a store with values of one Go type: the keys that begin with a
// prefix, which is left out everywhere.
//
// Keys that are Causal or Eventual have no revisions, so these are 0. For them
// Create, Replace, GetWithin and Watch return ErrConsistency.
type Map[T any] struct {
	prefix      string
	consistency Consistency
	codec       Codec[T]
	merge       func(older, newer T) T
	// keeper is nil if each call fails, with err.
	keeper keeper
	err    error
}

// In returns the part of a store below a prefix, such as "users/". Its keys are
// Strong, unless one other consistency is given.
func In[T any](s Source, prefix string, c ...Consistency) *Map[T] {
	return InWith(s, prefix, Codec[T](JSON[T]{}), c...)
}

// InWith is In with a codec other than JSON.
func InWith[T any](s Source, prefix string, codec Codec[T], c ...Consistency) *Map[T] {
	m := &Map[T]{prefix: prefix, codec: codec}
	switch len(c) {
	case 0:
	case 1:
		m.consistency = c[0]
	default:
		m.err = fmt.Errorf("the consistencies %v were given, expected one", c)
		return m
	}
	m.keeper, m.err = keeperOf(s, m.consistency)
	return m
}

// In returns the map as a running transaction sees and changes it.
func (m *Map[T]) In(t *Txn) *Map[T] {
	inside := *m
	if m.err == nil {
		inside.keeper, inside.err = keeperOf(t, m.consistency)
	}
	return &inside
}

// Merging returns the map with a function that makes one value of two that were
// written concurrently. Reads call it with such values in the same order at every
// node. Both may stem from one earlier value, so merge must not count that twice:
// the union of sets is right, the sum of numbers is not.
//
// Without such a function the last writer wins: reads do not show the other
// values, and the next write removes them, although they were acknowledged. Keys
// that are Strong never have two values.
func (m *Map[T]) Merging(merge func(older, newer T) T) *Map[T] {
	merging := *m
	merging.merge = merge
	return &merging
}

// Entry is a key with its value.
type Entry[T any] struct {
	Key   string
	Value T
	// Revision is the last that has changed the key.
	Revision uint64
	// Deleted says that it has deleted the key. Only watches tell such entries.
	Deleted bool
}

func (m *Map[T]) entry(h *held) (e Entry[T], err error) {
	e.Key, e.Revision, e.Deleted = h.key[len(m.prefix):], h.revision, len(h.Values) == 0
	values := h.Values
	if m.merge == nil && len(values) > 1 {
		values = values[len(values)-1:]
	}
	for i, text := range values {
		value, err := m.codec.Decode(text)
		switch {
		case err != nil && m.consistency == Strong:
			return e, fmt.Errorf("the value of revision %d: %w", h.revision, err)
		case err != nil:
			return e, fmt.Errorf("the value: %w", err)
		case i > 0:
			value = m.merge(e.Value, value)
		}
		e.Value = value
	}
	return e, nil
}

func (m *Map[T]) fail(do, key string, err error) error {
	return fmt.Errorf("kv: %s %.100q: %w", do, m.prefix+key, err)
}

// Get reads a key. The error is ErrNotFound if it is not there.
func (m *Map[T]) Get(ctx context.Context, key string) (Entry[T], error) {
	return m.GetWithin(ctx, key, 0)
}

// GetWithin is Get, but the state may be as old as age: see Store.
func (m *Map[T]) GetWithin(ctx context.Context, key string, age time.Duration) (Entry[T], error) {
	e, _, err := m.get(ctx, key, age)
	if err == nil && e.Deleted {
		e, err = Entry[T]{}, ErrNotFound
	}
	if err != nil {
		err = m.fail("get", key, err)
	}
	return e, err
}

// get returns an entry that is Deleted if the key is not there.
func (m *Map[T]) get(ctx context.Context, key string, age time.Duration) (e Entry[T], h held, err error) {
	if m.err != nil {
		return e, h, m.err
	}
	if h, err = m.keeper.get(ctx, m.prefix+key, age); err == nil {
		e, err = m.entry(&h)
	}
	return e, h, err
}

// All reads all keys in their order, as they are in one revision: watch from the
// next one to follow them. Keys that are not Strong are read one by one.
func (m *Map[T]) All(ctx context.Context) (entries []Entry[T], revision uint64, err error) {
	var keys []held
	if err = m.err; err == nil {
		keys, revision, err = m.keeper.all(ctx, m.prefix)
	}
	if err != nil {
		return nil, 0, m.fail("get all of", "", err)
	}
	entries = make([]Entry[T], len(keys))
	for i := range entries {
		if entries[i], err = m.entry(&keys[i]); err != nil {
			return nil, 0, m.fail("get", entries[i].Key, err)
		}
	}
	return entries, revision, nil
}

// Put sets a key and returns the revision.
func (m *Map[T]) Put(ctx context.Context, key string, value T) (revision uint64, err error) {
	return m.write("put", key, value, func(text string) (uint64, error) { return m.keeper.put(ctx, m.prefix+key, text) })
}

// Create sets a key that is not there. The error is ErrChanged if it is.
func (m *Map[T]) Create(ctx context.Context, key string, value T) (revision uint64, err error) {
	return m.write("create", key, value, func(text string) (uint64, error) { return m.keeper.replace(ctx, m.prefix+key, text, 0) })
}

// Replace sets a key if the revision was the last to change it: that of an Entry
// that was read. Otherwise the error is ErrChanged.
func (m *Map[T]) Replace(ctx context.Context, key string, value T, revision uint64) (newRevision uint64, err error) {
	return m.write("replace", key, value, func(text string) (uint64, error) { return m.keeper.replace(ctx, m.prefix+key, text, revision) })
}

// write encodes a value, and lets put write it.
func (m *Map[T]) write(do, key string, value T, put func(text string) (uint64, error)) (revision uint64, err error) {
	var text string
	if err = m.err; err == nil {
		text, err = m.codec.Encode(value)
	}
	if err == nil {
		revision, err = put(text)
	}
	if err != nil {
		return 0, m.fail(do, key, err)
	}
	return revision, nil
}

// Update changes a key by a function, which is given the present value, or the
// zero value if the key is not there. An error of change ends Update.
//
// If the key is Strong, change is called again when somebody else has changed the
// key meanwhile. Otherwise it is called once, and both values are kept: see
// Merging.
func (m *Map[T]) Update(ctx context.Context, key string, change func(T) (T, error)) (Entry[T], error) {
	for {
		e, old, err := m.get(ctx, key, 0)
		if err == nil {
			e.Deleted = false
			e.Value, err = change(e.Value)
		}
		if err != nil {
			return Entry[T]{}, m.fail("update", key, err)
		}
		e.Revision, err = m.write("update", key, e.Value, func(text string) (uint64, error) { return m.keeper.update(ctx, &old, text) })
		if !errors.Is(err, ErrChanged) {
			return e, err
		}
	}
}

// Delete deletes a key and returns the revision. The error is ErrNotFound if it is
// not there. If the key is not Strong, the values that a read returns are deleted,
// and those that are written concurrently stay.
func (m *Map[T]) Delete(ctx context.Context, key string) (revision uint64, err error) {
	if err = m.err; err == nil {
		revision, err = m.keeper.delete(ctx, m.prefix+key)
	}
	if err != nil {
		return 0, m.fail("delete", key, err)
	}
	return revision, nil
}

// Watch tells all changes from a revision on, or from now on if it is 0: see
// Store. After ErrCompacted, read All again and watch from the revision after it.
// An entry whose value cannot be decoded has an error, and the watch goes on.
// Changes of one revision come one after the other: a watch that goes on from the
// revision of an entry tells all of them again.
func (m *Map[T]) Watch(ctx context.Context, from uint64) iter.Seq2[Entry[T], error] {
	return func(yield func(Entry[T], error) bool) {
		if m.err != nil {
			yield(Entry[T]{}, m.fail("watch", "", m.err))
			return
		}
		for change, err := range m.keeper.watch(ctx, m.prefix, from) {
			if err != nil {
				yield(Entry[T]{}, m.fail("watch", "", err))
				return
			}
			for i := range change.Pairs {
				h := heldOf(&change.Pairs[i])
				e, err := m.entry(&h)
				if err != nil {
					err = m.fail("watch", e.Key, err)
				}
				if !yield(e, err) {
					return
				}
			}
		}
	}
}
