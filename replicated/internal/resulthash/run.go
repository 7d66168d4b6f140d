package resulthash

import (
	"math/bits"

	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/rsm"
)

// A shared entry has one hash for all of its commands. But a replay must know exactly
// which of them could not be decoded at first. So if there are any, the hash lists them:
//
//	bits 60 to 63   all set; in the hash of any other shared entry, one is clear
//	bits 28 to 59   the Skips
//	bits 16 to 27   what is left of the hash of the results
//	bits  0 to 15   the commandBits
const (
	skipsMarker = 0xf << 60
	skipsShift  = 28
	// restBits are what is left of the hash of the results.
	restBits = (1<<skipsShift - 1) &^ commandBits
)

// Skips is a set of positions in a run. Bit 0 stands for the first command.
type Skips uint32

// Has reports whether the command at a position is in the set.
func (s Skips) Has(position int) bool { return s>>position&1 != 0 }

// Len returns the number of positions.
func (s Skips) Len() int { return bits.OnesCount32(uint32(s)) }

// SkipsIn returns the commands that have the result of an undecodable one.
func SkipsIn(results []string) (skips Skips) {
	for i, result := range results {
		if result == undecoded.Result {
			skips |= 1 << i
		}
	}
	return skips
}

// SkipsOf returns the undecodable commands that the hash of a shared entry lists.
func SkipsOf(hash uint64) Skips {
	if hash&skipsMarker != skipsMarker {
		return 0
	}
	return Skips(hash >> skipsShift) // the conversion drops the marker
}

// withSkips makes a hash that of a shared entry.
func withSkips(hash uint64, skips Skips) uint64 {
	if skips != 0 {
		return skipsMarker | uint64(skips)<<skipsShift | hash&(restBits|commandBits)
	}
	if hash&skipsMarker == skipsMarker {
		return hash &^ (1 << 63)
	}
	return hash
}

// HashRun is Hash for a shared entry whose commands have had these results.
func (h *Hasher) HashRun(index uint64, o rsm.Outcome, results []string) uint64 {
	return withSkips(h.Hash(index, o), SkipsIn(results))
}

// LooseRun is Loose for a shared entry.
func (h *Hasher) LooseRun(index, exact uint64, results []string) uint64 {
	anyTyped := false
	sum := Mix(index)
	for _, result := range results {
		if meaning, isTyped := typedresult.Meaning(result); isTyped {
			anyTyped = true
			sum = Mix(sum ^ meaning)
		} else {
			sum = Mix(sum ^ uint64(len(result))<<32 ^ uint64(h.checksum(result)))
		}
	}
	if !anyTyped {
		return exact
	}
	return withSkips(WithMeaning(exact, sum), SkipsOf(exact))
}

// IsOf reports whether a hash may belong to the command with this number in a session.
func IsOf(hash, session, seq uint64) bool { return !CommandsDiffer(hash, commandHash(session, seq)) }

// OnlySkips is WithoutResult for the hash of an entry that may be a shared one. It keeps
// what would be the Skips. That makes it a loose hash.
func OnlySkips(hash uint64) uint64 {
	if SkipsOf(hash) == 0 {
		return WithoutResult(hash)
	}
	return hash &^ (restBits | exactBit)
}

// OnlySkipsAsRecorded is OnlySkips, but Skips that were not certain stay so. Release 7 would take
// the result for an exact hash. See CertainSkip.
func OnlySkipsAsRecorded(hash uint64) uint64 { return OnlySkips(hash) | hash&exactBit }

// IsOnlySkips reports whether a hash looks like a result of OnlySkips, and so has no
// result to compare. That is also true for 0, and for one in 65,536 other hashes.
func IsOnlySkips(hash uint64) bool { return hash == OnlySkipsAsRecorded(hash) }
