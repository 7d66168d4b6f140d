package datadir

import "fmt"

// recoveredOrigin is the format of the origin of a recovered cluster. It begins
// with the number of recoveries that the cluster's data has been through.
const recoveredOrigin = "recovery-%d-%s"

// RecoveredOrigin returns the origin that a cluster gets by one more recovery.
// random tells it from other recoveries of the same cluster.
func RecoveredOrigin(origin, random string) string {
	return DerivedOrigin(origin, fmt.Sprintf(recoveredOrigin, Recoveries(origin)+1, random))
}

// Recoveries returns how often the cluster with this origin has been recovered.
func Recoveries(origin string) int {
	var count int
	var random string
	if _, err := fmt.Sscanf(origin, recoveredOrigin, &count, &random); err != nil {
		return 0 // it was founded, or restored from a backup
	}
	return count
}
