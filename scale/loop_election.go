package scale

import (
	"context"
	"reflect"

	"github.com/tenet-go/tenet/lock"
)

// Election chooses the instance of a [Loop] that acts. [ElectedBy] returns one.
type Election struct {
	lead func(ctx context.Context, election, note string) (Leadership, error)
	who  func(ctx context.Context, election string) (lock.Holding, error)
}

// Locks is what a loop uses of the type Locks in package lock/client. This package
// does not import that one, so that a program with only a [Policy] links no cluster.
type Locks[L Leadership] interface {
	Lead(ctx context.Context, election, note string) (L, error)
	Who(ctx context.Context, name string) (lock.Holding, error)
}

// Leadership is what a loop uses of the type Held in package lock/client.
type Leadership interface {
	Token() lock.Token
	Run(ctx context.Context, work func(ctx context.Context) error) error
}

// ElectedBy returns an election by a client of the lock service. After a crash of the
// acting instance, the next one takes over when the TTL of that client has passed.
func ElectedBy[L Leadership](locks Locks[L]) Election {
	// Loop.Run refuses the zero Election, which is better than a panic in a goroutine.
	if v := reflect.ValueOf(locks); !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		return Election{}
	}
	lead := func(ctx context.Context, election, note string) (Leadership, error) {
		return locks.Lead(ctx, election, note)
	}
	return Election{lead: lead, who: locks.Who}
}
