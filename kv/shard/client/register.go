package client

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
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

// Decision returns the last value of [Store.Decide] that this node has applied, or
// "". It is for package kv/cluster, and does not block.
func (s *Store) Decision() string {
	if s.node == nil {
		return ""
	}
	return s.node.first.decision()
}

// Decide replaces the decision old with next in the log of the first shard, and
// reports whether old was still current. It is for package kv/cluster, and fails
// with replicated.ErrVersion until all members support it.
func (s *Store) Decide(ctx context.Context, old, next string) (bool, error) {
	if s.node == nil {
		return false, notApplied(errors.New("only a node can decide, not a client from Dial"))
	}
	result, err := s.node.first.node.DoVersion(ctx, latestVersion, swapPrefix(old)+next)
	return result != "", err
}

func swapPrefix(old string) string {
	hash := sha256.Sum256([]byte(old))
	return registerTag + string(hash[:])
}

func (r *replica) decision() string {
	value, _ := r.register.Load().(string)
	return value
}

func (r *replica) applySwap(command string) string {
	next, current := strings.CutPrefix(command, swapPrefix(r.decision()))
	if !current {
		return ""
	}
	r.register.Store(strings.Clone(next))
	return "swapped"
}
