package discovery

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"time"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// ValueError reports a stored value that cannot be used.
type ValueError struct {
	// Key includes the prefix.
	Key string
	Err error
}

func (e *ValueError) Error() string {
	return fmt.Sprintf("discovery: invalid value of %.100q: %v", e.Key, e.Err)
}

// Unwrap returns Err.
func (e *ValueError) Unwrap() error { return e.Err }

// tooLargeError replaces the text of a store's error, whose remedy is to read in
// parts. A follower cannot do that.
type tooLargeError struct{ cause error }

func (tooLargeError) Error() string {
	return fmt.Sprintf("the keys and values exceed the %d MiB of one response from another process: "+
		"follow a longer prefix, or store smaller values", maxResponseMiB)
}

func (e tooLargeError) Unwrap() []error { return []error{kv.ErrTooLarge, e.cause} }

// maxResponseMiB is the limit of both stores, rounded up.
const maxResponseMiB = (replicated.MaxResult + 1<<20 - 1) >> 20

// tooLarge reports whether err means that a response exceeds the limit of either store.
func tooLarge(err error) bool {
	return errors.Is(err, kv.ErrTooLarge) || errors.Is(err, replicated.ErrResultTooLarge)
}

// Follow yields the values under a prefix, at once and then after each change.
// Each map belongs to the caller, and its keys omit the prefix. A follower that
// falls behind the store's history skips to the current content.
//
// An error comes with a nil map, and Follow continues after it. A value that
// cannot be decoded yields a [*ValueError] and is left out of the maps. The
// sequence ends when ctx is done, when the store is closed, or when a remote
// store was restored (replicated.ErrReplaced). It yields that error last.
//
// If the content of the prefix exceeds one response from another process, about
// 256 MiB, the error matches [kv.ErrTooLarge]. Follow then tries again only about
// every 30 s, and yields that error each time until the content fits.
func Follow[T any](ctx context.Context, store kv.Source, prefix string) iter.Seq2[map[string]T, error] {
	return followPrefix(ctx, store, prefix, kv.JSON[T]{}.Decode)
}

func followPrefix[T any](ctx context.Context, store kv.Source, prefix string, decode func(string) (T, error)) iter.Seq2[map[string]T, error] {
	return func(yield func(map[string]T, error) bool) {
		values := map[string]T{}
		follow(ctx, store, kv.Prefix(prefix), func(pairs []kv.Pair, whole bool) bool {
			if whole {
				clear(values)
			}
			for _, p := range pairs {
				name := p.Key[len(prefix):]
				if delete(values, name); p.Version == 0 {
					continue
				}
				if value, err := decode(p.Value); err == nil {
					values[name] = value
				} else if !yield(nil, &ValueError{p.Key, err}) {
					return false
				}
			}
			return yield(maps.Clone(values), nil)
		}, func(err error) bool { return yield(nil, err) })
	}
}

// FollowValue is like [Follow] for one key. If the key does not exist, it yields
// an error that matches [kv.ErrNotFound]. A caller that ignores the values that
// come with errors keeps the last valid one.
func FollowValue[T any](ctx context.Context, store kv.Source, key string) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var zero T
		follow(ctx, store, kv.Span{Key: key}, func(pairs []kv.Pair, _ bool) bool {
			if len(pairs) == 0 || pairs[0].Version == 0 {
				return yield(zero, fmt.Errorf("discovery: follow %.100q: %w", key, kv.ErrNotFound))
			}
			value, err := kv.JSON[T]{}.Decode(pairs[0].Value)
			if err != nil {
				return yield(zero, &ValueError{key, err})
			}
			return yield(value, nil)
		}, func(err error) bool { return yield(zero, err) })
	}
}

// follow passes the whole content of a span to update, and then its changes.
// After an error it starts over. It stops when a callback returns false.
func follow(ctx context.Context, store kv.Source, span kv.Span, update func(pairs []kv.Pair, whole bool) bool, report func(error) bool) {
	fail := func(err error) bool { return report(fmt.Errorf("discovery: follow %.100q: %w", span.Key, err)) }
	if err := kv.Get(span).CheckGet(); err != nil {
		fail(err)
		return
	}
	for again := true; again; {
		whole := true
		delay := retryDelay
		for change, err := range kv.Follow(ctx, store, span) {
			switch {
			case err == nil:
				again, whole = update(change.Pairs, whole), false
			case tooLarge(err):
				again = fail(tooLargeError{err})
				delay = tooLargeDelay
			case ctx.Err() == nil && !errors.Is(err, kv.ErrCompacted):
				again = fail(err) && !closed(err)
			}
			if !again {
				return
			}
		}
		again = pause(ctx, sched.Of(store), delay)
	}
	fail(ctx.Err())
}

// closed reports whether err means that the store has stopped for good.
func closed(err error) bool { return errors.Is(err, outcome.Closed("closed")) }

const (
	// retryDelay is the mean delay before a retry.
	retryDelay = 200 * time.Millisecond
	// tooLargeDelay takes its place after a tooLargeError, because the store encodes
	// the whole content for each attempt.
	tooLargeDelay = 30 * time.Second
)

// pause waits for about delay, and reports whether ctx is still active.
func pause(ctx context.Context, rt *sched.Scheduler, delay time.Duration) bool {
	select {
	case <-sched.Case(rt, rt.After(delay/2+rt.Jitter(delay))):
	case <-sched.Wait(rt, ctx.Done()):
	}
	return ctx.Err() == nil
}
