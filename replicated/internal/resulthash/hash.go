// Package resulthash keeps the hashes of an application's recent results, by
// which replicas compare themselves. A [Hasher] computes them, a [Window] holds
// them in memory, and a [Page] stores them in a database or beside a snapshot.
package resulthash

import (
	"hash/crc32"

	"github.com/tenet-go/tenet/rsm"
)

// Format stands for the exact hash, and for the encoding of a Page without loose ones.
const Format = 1

// commandBits are the bits of a hash that identify the command.
const commandBits = 1<<16 - 1

// exactBit is set in the exact hash of a command, which distinguishes it from a loose one,
// and from an entry without a result.
const exactBit = 1

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Hasher is a buffer that saves Hash an allocation for each result.
type Hasher [256]byte

// Hash returns the exact hash of an outcome. It is 0 unless the application has
// just applied a command: a retry only repeats a result.
func (h *Hasher) Hash(index uint64, o rsm.Outcome) uint64 {
	if o.Kind != rsm.Applied || o.Cached {
		return 0
	}
	length := uint64(len(o.Result))
	result := Mix(Mix(index) ^ length<<32 ^ uint64(h.checksum(o.Result)))
	return result&^commandBits | commandHash(o.Session, o.Seq)
}

// commandHash returns the commandBits of an exact hash.
func commandHash(session, seq uint64) uint64 {
	return Mix(Mix(session)^seq)&commandBits | exactBit
}

func (h *Hasher) checksum(text string) (crc uint32) {
	for text != "" {
		n := copy(h[:], text)
		crc = crc32.Update(crc, castagnoli, h[:n])
		text = text[n:]
	}
	return crc
}

// CommandsDiffer reports whether two hashes of one index belong to different
// commands. If so, the logs differ, and not only the results.
func CommandsDiffer(a, b uint64) bool { return WithoutResult(a) != WithoutResult(b) }

// ResultsDiffer reports whether two hashes of one index have different results, whatever
// their commands.
func ResultsDiffer(a, b uint64) bool { return (a^b)&^commandBits != 0 }

// WithoutResult returns a hash that identifies the command of another, and no result.
func WithoutResult(hash uint64) uint64 {
	if hash == 0 {
		return 0
	}
	return hash&commandBits | exactBit
}

// HasResult is false for 0, and for what WithoutResult returns.
func HasResult(hash uint64) bool { return hash&^commandBits != 0 }

// Mix is the output function of SplitMix64, a bijection. It keeps two wrong
// results from canceling each other in a sum.
func Mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
