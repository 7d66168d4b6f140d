package transport

import (
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// A protocol repeats a message after a timeout, whatever its size. If the link
// needs longer than that, the copies pile up. Only the transport knows that the
// original is not lost, so it drops them.

// retryKey identifies a message and its copies. The zero value is for messages
// whose copies are not dropped.
type retryKey struct {
	channel uint64
	message any
}

func retryKeyOf(channel uint64, m machine.Data) retryKey {
	retried, ok := m.(private.Retried)
	if !ok {
		return retryKey{}
	}
	if key := retried.RetryKey(private.Key{}, m); key != nil {
		return retryKey{channel, key}
	}
	return retryKey{}
}

// maxLinger bounds how long a message counts as in transit after it was written.
const maxLinger = time.Second

// transit records which messages of a queue are in transit.
type transit struct {
	queued map[retryKey]time.Time // since when
	// last was written last. Its end and its response are presumably in flight
	// for as long again as it took to write, so hardly at all on a fast link.
	last  retryKey
	until time.Time
}

func (t *transit) has(now time.Time, k retryKey) bool {
	_, queued := t.queued[k]
	return queued || k == t.last && now.Before(t.until)
}

func (t *transit) add(now time.Time, k retryKey) {
	if t.queued == nil {
		t.queued = map[retryKey]time.Time{}
	}
	t.queued[k] = now
}

// restart forgets how long the queued messages have waited. It is for a new connection:
// the wait for it says nothing about the speed of the link.
func (t *transit) restart(now time.Time) {
	for k := range t.queued {
		t.queued[k] = now
	}
}

// remove records that messages were written, or else lost.
func (t *transit) remove(now time.Time, written bool, keys ...retryKey) {
	for _, k := range keys {
		if since, queued := t.queued[k]; queued && written {
			t.last, t.until = k, now.Add(min(now.Sub(since), maxLinger))
		}
		delete(t.queued, k)
	}
}
