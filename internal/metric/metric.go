// Package metric passes the metrics of a service without a host to package monitor,
// for Tenet's own packages. It adds nothing to the service's API.
package metric

// Sample is a metric, as in monitor.Figure, with its current value.
type Sample struct {
	Name, Unit, Help string
	Counter          bool
	Value            uint64
}

// Source returns the same metrics in each call. A service embeds it.
type Source func() []Sample

func (s Source) samples() []Sample { return s() }

// Of returns the samples of a service that embeds a Source, or nil.
func Of(service any) []Sample {
	if s, ok := service.(interface{ samples() []Sample }); ok {
		return s.samples()
	}
	return nil
}
