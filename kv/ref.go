package kv

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// Ref is a reference to a Strong key that holds a T encoded as JSON. A Ref is
// comparable and can be stored inside other values. Its methods take a store or
// a running transaction. The zero Ref refers to nothing.
//
// A Ref does not prevent the deletion of its key. Get then returns ErrNotFound.
type Ref[T any] struct {
	key string
	// problem is the reason the Ref cannot be used, or "".
	problem string
}

// ErrNoRef means that a [Ref] is zero or invalid.
var ErrNoRef = errors.New("invalid reference")

// RefTo returns a reference to a key. The key must include its prefix.
func RefTo[T any](key string) Ref[T] { return Ref[T]{key: key} }

// Ref returns a reference to a key of the map. If the map is not Strong or does
// not use JSON, using or marshaling the reference fails with ErrNoRef.
func (m *Map[T]) Ref(key string) Ref[T] {
	r := RefTo[T](m.prefix + key)
	if _, isJSON := m.codec.(JSON[T]); !isJSON || m.consistency != Strong {
		r.problem = fmt.Sprintf("its map is %v and has the codec %T, expected strong and JSON", m.consistency, m.codec)
	}
	return r
}

// Key returns the key, including its prefix, or "" for the zero Ref.
func (r Ref[T]) Key() string { return r.key }

func (r Ref[T]) String() string { return r.key }

func (r Ref[T]) in(s Source) *Map[T] {
	m := In[T](s, "")
	if r.key == "" || r.problem != "" {
		m.err = r.refused()
	}
	return m
}

func (r Ref[T]) refused() error {
	if r.problem == "" {
		return ErrNoRef
	}
	return fmt.Errorf("%w: %s", ErrNoRef, r.problem)
}

// Get reads the value. It returns ErrNotFound if the key does not exist.
func (r Ref[T]) Get(ctx context.Context, s Source) (T, error) {
	e, err := r.in(s).Get(ctx, r.key)
	return e.Value, err
}

// Put sets the value.
func (r Ref[T]) Put(ctx context.Context, s Source, value T) error {
	_, err := r.in(s).Put(ctx, r.key, value)
	return err
}

// Update modifies the value like [Map.Update] and returns the new value.
func (r Ref[T]) Update(ctx context.Context, s Source, change func(T) (T, error)) (T, error) {
	e, err := r.in(s).Update(ctx, r.key, change)
	return e.Value, err
}

// Delete deletes the key. It returns ErrNotFound if the key does not exist.
func (r Ref[T]) Delete(ctx context.Context, s Source) error {
	_, err := r.in(s).Delete(ctx, r.key)
	return err
}

// MarshalText implements encoding.TextMarshaler. It escapes the key like a Go
// string literal, because a key need not be valid UTF-8.
func (r Ref[T]) MarshalText() ([]byte, error) {
	if r.problem != "" {
		return nil, r.refused()
	}
	quoted := strconv.QuoteToASCII(r.key)
	return []byte(quoted[1 : len(quoted)-1]), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Ref[T]) UnmarshalText(text []byte) error {
	key, err := strconv.Unquote(`"` + string(text) + `"`)
	if err != nil {
		return fmt.Errorf("the reference %.100q: %w", text, err)
	}
	*r = RefTo[T](key)
	return nil
}
