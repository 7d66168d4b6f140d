package datadir

import "strings"

// detachedLabel precedes, in the origin of a detached copy, the ID of the data
// directory that was copied.
const detachedLabel = "-copy-of-"

// DetachedOrigin returns the origin of the cluster that a copy of a data directory
// becomes. directory is the ID of the original, in hexadecimal.
func DetachedOrigin(origin, random, directory string) string {
	return RecoveredOrigin(origin, random+detachedLabel+directory)
}

// DetachedFrom returns the directory that was passed to DetachedOrigin, or "" for any
// other origin.
func DetachedFrom(origin string) string {
	if Recoveries(origin) == 0 {
		return "" // the origin of an imported backup can be any text
	}
	_, directory, _ := strings.Cut(strings.TrimSuffix(origin, shortSuffix), detachedLabel)
	return directory
}
