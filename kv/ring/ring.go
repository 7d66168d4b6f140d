package ring

import (
	"math/bits"

	"github.com/tenet-go/tenet/internal/hashing"
	"github.com/tenet-go/tenet/machine"
)

// Ring maps keys to partitions and partitions to nodes. It is immutable and
// safe for concurrent use.
type Ring struct {
	nodes, replicas, partitions int
	// table has a row of all nodes for each partition: its owners, then its
	// fallbacks.
	table       []machine.NodeID
	fingerprint uint64
}

// New builds the ring for c. If c is invalid, the error lists every problem.
func New(c Config) (*Ring, error) {
	c, err := c.complete()
	if err != nil {
		return nil, err
	}
	pl := rank(c)
	pl.bound()
	return pl.ring(), nil
}

// ring writes the placement down for lookups.
func (pl *placement) ring() *Ring {
	r := &Ring{nodes: len(pl.Nodes), replicas: pl.Replicas, partitions: pl.Partitions}
	r.table = make([]machine.NodeID, 0, r.partitions*r.nodes)
	for p, order := range pl.order {
		for _, owners := range []bool{true, false} {
			for _, n := range order {
				if pl.owns[n][p] == owners {
					r.table = append(r.table, pl.Nodes[n].ID)
				}
			}
		}
	}
	r.fingerprint = hashing.Mix(uint64(r.partitions)<<32 | uint64(r.replicas))
	for _, id := range r.table {
		r.fingerprint = hashing.Mix(r.fingerprint + hashing.Golden + uint64(id))
	}
	return r
}

// Partitions returns the number of partitions.
func (r *Ring) Partitions() int { return r.partitions }

// Replicas returns the number of owners of each partition.
func (r *Ring) Replicas() int { return r.replicas }

// Partition returns the partition of a key, from 0 to Partitions()-1. It
// depends on the key and the number of partitions, not on the nodes.
func (r *Ring) Partition(key string) int {
	p, _ := bits.Mul64(hashing.Text(key), uint64(r.partitions))
	return int(p)
}

// Owners returns the nodes that store a partition, in order of preference, or
// nil if the partition is out of range. It does not allocate; the caller must
// not modify the result.
func (r *Ring) Owners(partition int) []machine.NodeID { return r.row(partition, 0, r.replicas) }

// Fallbacks returns the nodes that do not own a partition, in the order in
// which they substitute for failed owners, or nil if the partition is out of
// range. It does not allocate; the caller must not modify the result.
func (r *Ring) Fallbacks(partition int) []machine.NodeID {
	return r.row(partition, r.replicas, r.nodes)
}

// row returns part of a row without spare capacity, so that append copies it.
func (r *Ring) row(partition, from, to int) []machine.NodeID {
	if partition < 0 || partition >= r.partitions {
		return nil
	}
	return r.table[partition*r.nodes:][from:to:to]
}

// Fingerprint returns a hash of the owners and fallbacks of all partitions.
// Nodes can compare fingerprints to check that they agree on placement.
func (r *Ring) Fingerprint() uint64 { return r.fingerprint }
