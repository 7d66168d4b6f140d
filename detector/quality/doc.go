// Package quality measures the quality of service of a failure detector, for
// protocol authors; applications read the result from
// [github.com/tenet-go/tenet/detector/group]. The metrics are those of Chen,
// Toueg and Aguilera (On the Quality of Service of Failure Detectors, 2002):
//
//   - detection time: from a crash until the node is permanently suspected;
//   - mistake rate: how often a live node becomes suspected;
//   - mistake duration: how long such a suspicion lasts.
//
// Pass each change that a detector reports to a [Meter], which returns the
// metrics as a [Quality]. Tests also pass each crash. In production, crash
// times are unknown, so a suspicion that was never withdrawn counts as the
// detection of a crash at the node's last heartbeat.
//
// Package [github.com/tenet-go/tenet/detector/quality/tradeoff] compares
// detection methods by these metrics.
package quality
