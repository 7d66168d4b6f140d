package main

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// claimTTL is the TTL of leases and of the sessions of locks.
const claimTTL = 10 * time.Second

// handleClaims serves leases or locks that this process keeps alive until it exits.
// claim returns a context that ends when the claim is lost. exists asks the service.
func handleClaims(
	claim func(ctx context.Context, name string) (context.Context, error),
	exists func(ctx context.Context, name string) (bool, error),
) {
	var claims sync.Map // names and their contexts
	handle("/claim", func(ctx context.Context, name string) (string, error) {
		held, err := claim(ctx, name)
		if err != nil {
			return "", err
		}
		claims.Store(name, held)
		return "", nil
	})
	handle("/claimed", func(ctx context.Context, name string) (string, error) {
		if held, own := claims.Load(name); own {
			if cause := context.Cause(held.(context.Context)); cause != nil {
				return fmt.Sprint("lost: ", cause), nil
			}
		}
		found, err := exists(ctx, name)
		return fmt.Sprint(found), err
	})
}
