package datadir

import (
	"fmt"
	"strings"
)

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

// formerLabel precedes, in an origin, the ID of the cluster that the data comes from.
const formerLabel = "-after-"

// After returns the unique part of an origin for data of the cluster with an ID, which may be "".
func After(random, clusterID string) string {
	if clusterID == "" {
		return random
	}
	return random + formerLabel + clusterID
}

// Succeeds reports whether an origin was made by After for the cluster with an ID.
func Succeeds(origin, clusterID string) bool {
	return clusterID != "" && strings.Contains(origin, formerLabel+clusterID)
}
