package client

import (
	"context"
	"crypto/sha256"
	"strings"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/internal/register"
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

// Register is for Tenet's own kv/cluster. It returns the register of a store from
// [Start].
func (s *Store) Register(private.Key) register.Register { return s.node.first }

// Swap implements register.Register.
func (r *replica) Swap(ctx context.Context, old, next string) (bool, error) {
	result, err := r.node.DoVersion(ctx, latestVersion, swapPrefix(old)+next)
	return result != "", err
}

func swapPrefix(old string) string {
	hash := sha256.Sum256([]byte(old))
	return registerTag + string(hash[:])
}

// Value implements register.Register.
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
