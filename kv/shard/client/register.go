package client

import (
	"context"
	"crypto/sha256"
	"strings"

	"github.com/tenet-go/tenet/internal/private"
)

// The first shard has a compare-and-swap register, in which package kv/cluster
// decides its members.
const (
	// registerTag begins a command, before the hash of the old value and the new
	// value. No command of a shard or of the directory begins with it.
	registerTag = "\xD2"
	// registerFormat begins the register's section of a snapshot.
	registerFormat = "tenet register, format 1\n"
)

// register is a replicated string, which is empty at first.
type register = interface {
	// Value returns the last value that this node has applied. It does not block.
	Value() string
	// Swap replaces old with next, and reports whether old was still current. It
	// fails with replicated.ErrVersion until all members support it.
	Swap(ctx context.Context, old, next string) (bool, error)
}

// Register is for Tenet's own kv/cluster. It returns the register of a store from
// [Start].
func (s *Store) Register(private.Key) register { return s.node.first }

// Swap implements register.
func (r *replica) Swap(ctx context.Context, old, next string) (bool, error) {
	result, err := r.node.DoVersion(ctx, latestVersion, swapPrefix(old)+next)
	return result != "", err
}

func swapPrefix(old string) string {
	hash := sha256.Sum256([]byte(old))
	return registerTag + string(hash[:])
}

// Value implements register.
func (r *replica) Value() string {
	value, _ := r.register.Load().(string)
	return value
}

func (r *replica) applySwap(command string) string {
	next, current := strings.CutPrefix(command, swapPrefix(r.Value()))
	if !current {
		return ""
	}
	r.register.Store(strings.Clone(next))
	return "swapped"
}
