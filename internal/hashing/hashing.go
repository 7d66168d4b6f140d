// Package hashing is the hash with which Tenet's own packages place keys on
// backends and nodes. It is the same in every process and version, and stored
// data depends on it. It is not cryptographic: an attacker who chooses the keys
// can make them collide.
package hashing

// Golden is 2^64 divided by the golden ratio. Its multiples, given to [Mix],
// are the numbers of SplitMix64.
const Golden = 0x9e3779b97f4a7c15

// Text returns the hash of a text: FNV-1a, then mixed, because FNV alone leaves
// similar texts close together.
func Text(text string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * 1099511628211
	}
	return Mix(h)
}

// Mix is the finalizer of SplitMix64 (Steele, Lea and Flood, 2014). Different
// arguments have different results.
func Mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
