package datadir

import "strings"

// Release 5 and earlier ones make a restored or recovered cluster continue
// at numbers with 16 digits. Shorter numbers are safe only for data for which no
// such release can have done that. The data cannot tell, because a backup or a
// lagging survivor lacks the latest numbers. So the origin records it.
const (
	// shortSuffix ends the origin of data that may continue at short numbers.
	// Older releases treat it as a part of the random text.
	shortSuffix = "-s"
	// importPrefix begins the origin of data from a snapshot of etcd. An import
	// keeps the revisions.
	importPrefix = "etcd"
)

// DerivedOrigin returns the origin for a backup or recovery of a cluster whose own
// origin is source. unique tells it from all others.
func DerivedOrigin(source, unique string) string {
	if source == "" || strings.HasPrefix(source, importPrefix) || AllowsShortNumbers(source) {
		return unique + shortSuffix
	}
	return unique
}

// AllowsShortNumbers reports whether a cluster with this origin may continue at
// numbers below those that release 5 would choose.
func AllowsShortNumbers(origin string) bool { return strings.HasSuffix(origin, shortSuffix) }
