package discovery

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/kv"
)

// GracePrefix precedes a server's key in the key of its grace record. See
// [RegisterWithGrace].
const GracePrefix = "tenet/grace/"

// maxGrace limits how long the record of a dead server stays in the store.
const maxGrace = 24 * time.Hour

// graceRecord is a server's statement that it has not deregistered. A missing key
// cannot show that: expiry and Close both delete it, and a client may have missed
// the event.
//
// The record is outside the service's prefix, so that clients that do not ask for
// it, or that are too old to know it, never see it.
type graceRecord struct {
	Backend balance.Backend
	Grace   time.Duration
}

// registeredServer is the value of a server's own key. Other readers decode it as a
// balance.Backend.
type registeredServer struct {
	balance.Backend
	// HasGrace is set by RegisterWithGrace. Without it, a record under the same key
	// was left by a predecessor.
	HasGrace bool
}

// RegisterWithGrace is like [Register] for a server that clients may keep using
// for the time grace after its registration has expired, as long as it responds.
// That keeps a service up while its servers are partitioned from the store. Only
// clients with a [Probe] do so: see [FeedWithProbe]. grace is at most 24 hours.
//
// The server puts a second key, [GracePrefix] + key, under a lease of twice the
// sum of ttl and grace. [Registration.Close] deletes both keys, so a server that
// deregisters gets no grace. To remove a server by hand, also delete both.
func RegisterWithGrace(ctx context.Context, store Store, key string, backend balance.Backend, ttl, grace time.Duration) (*Registration, error) {
	record := graceRecord{Backend: backend, Grace: grace}
	if err := record.check(); err != nil {
		return nil, fmt.Errorf("discovery: register %.100q: %w", key, err)
	}
	// The record comes last, so that a failure leaves none without a registration.
	r, err := Register(ctx, store, key, registeredServer{Backend: backend, HasGrace: true}, ttl)
	if err != nil {
		return nil, err
	}
	// A lease is renewed after a third of its time, so a partition can begin with
	// only two thirds left.
	r.record, err = Register(ctx, store, GracePrefix+key, record, 2*(ttl+grace))
	if err != nil {
		_ = r.Close(ctx) // if that fails too, the key expires
		return nil, err
	}
	return r, nil
}

func (r graceRecord) check() error {
	var problems []error
	if r.Backend.Address == "" {
		problems = append(problems, errNoAddress)
	}
	if r.Grace <= 0 || r.Grace > maxGrace {
		problems = append(problems, fmt.Errorf("grace is %v, expected more than 0 and at most %v", r.Grace, maxGrace))
	}
	return errors.Join(problems...)
}

func decodeRegisteredServer(text string) (registeredServer, error) {
	server, err := kv.JSON[registeredServer]{}.Decode(text)
	if err == nil && server.Address == "" {
		err = errNoAddress
	}
	return server, err
}

func decodeGraceRecord(text string) (graceRecord, error) {
	record, err := kv.JSON[graceRecord]{}.Decode(text)
	if err != nil {
		return record, err
	}
	return record, record.check()
}
