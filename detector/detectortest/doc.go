// Package detectortest has the models, properties and injected bugs of the
// failure detectors, for protocol authors; applications use
// [github.com/tenet-go/tenet/detector/group].
//
// [Evidence] returns everything that tenet verify checks. [System] builds a
// system from a [Config], to search, simulate or fuzz it in your own tests.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/detector.
package detectortest
