package meta

import "encoding/binary"

// FenceKey is the key of the auth generation, a decimal number that increases
// whenever permissions change. A write that was authorized in one generation
// has no effect if it is applied in another.
const FenceKey = "auth/generation"

// fenced marks a value of kv.Command.Seen as an auth generation. No tick is that
// large, so every version of the store ignores the value. A member can
// therefore fence its writes before it knows that all members have the table.
const fenced = 1 << 62

// Fence returns the kv.Command.Seen of a command that must be applied only in
// the given auth generation. In any other, its result is Stale.
func Fence(generation uint64) uint64 { return fenced | generation }

// fences reports whether an encoded kv.Command has another generation's Fence.
// The encoding begins with the kind, the user if the kind's top bit is set, and
// Seen.
func (t *Table) fences(command string) bool {
	if command == "" {
		return false
	}
	rest := command[1:]
	if command[0]&0x80 != 0 {
		length, name := uvarint(rest)
		rest = name[min(length, uint64(len(name))):]
	}
	seen, _ := uvarint(rest)
	return seen&fenced != 0 && seen != Fence(t.AuthGeneration())
}

// AuthGeneration returns the value of FenceKey, or 0 if there is none.
func (t *Table) AuthGeneration() uint64 { return t.authGeneration }

// uvarint returns 0 if s is malformed. The store rejects such a command.
func uvarint(s string) (value uint64, rest string) {
	value, n := binary.Uvarint([]byte(s[:min(len(s), binary.MaxVarintLen64)]))
	return value, s[max(n, 0):]
}
