package quorum

import "math/bits"

// Set is a bitmask of the members of one [System]. Bit i stands for element i
// of [System.Members].
type Set uint64

// MostMembers is the maximum number of members of a System.
const MostMembers = 64

// Len counts the members in the set.
func (s Set) Len() int { return bits.OnesCount64(uint64(s)) }

// holds reports whether all members of t are in s.
func (s Set) holds(t Set) bool { return s&t == t }
